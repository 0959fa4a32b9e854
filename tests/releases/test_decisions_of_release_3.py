"""Decisions that release 3 stored wrongly are found after the upgrade, and can be put right.

``decisions/3.tar.xz`` has one SQL dump of a SQLite database, and its files. It was made with release
3 (commit 3915e5fca), whose own audit found nothing in it. Never make it anew with later code.

The meeting of 2017-02-24 had four budgets, and applications for 150 000 kr in each of 2017–2020 with
all of it proposed. ``WRONG`` and ``RIGHT`` say what was done in each.
"""

import hashlib
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import UTC, date, datetime
from pathlib import Path

import pytest
from sqlalchemy import select

from app import create_app
from app.association.accounts.models import User
from app.association.organisation.queries import get_board
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.kernel.core import clock
from app.kernel.database import db
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items import agenda
from tests.conftest import build_settings, prepare_app
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting
from tests.factories.people import World
from tests.releases.test_decisions import FINDINGS, SIGNED, Installation, list_links, submit
from tests.support import audit_trace, releases
from tests.support.installations import run

pytestmark = releases.OLDER
ARCHIVE = Path(__file__).parent / "decisions" / "3.tar.xz"
LATER = datetime(2017, 3, 3, 9, tzinfo=UTC)
WRONG = {
    # Avslag won 3–2, and the director's rättelse granted everything.
    "Omkastad": [("§ 5", "I1", "violation")],
    # 400 000 kr won 3–2, and her rättelse raised it.
    "Höjd": [("§ 6", "I1", "violation"), ("§ 6", "I1", "correction")],
    # No question was put, and her rättelse cut it to 560 000 kr.
    "Sänkt": [("§ 7", "I1", "correction")],
    # "beloppet sänks till 400 000 kr" won, with the proposal's amounts in its fields.
    "Orden": [("§ 8", "I4", "deliberation")],
    # The chair found for bifall, moved with "beloppet dock sätts till högst 400 000 kr".
    "Förbehållet": [("§ 9", "I4", "deliberation")],
    # It was rejected per capsulam, and the meeting granted it.
    "Kapsel": [(None, "I3", "later_paragraph")],
    # The director granted 90 000 kr, and so did the chair in an urgent decision. Neither had any effect.
    "Delegerad": [(None, "I3", "later_paragraph")],
    "Brådskande": [(None, "I3", "later_paragraph")],
    # An amendment beat the proposal 4–1 and then lost to avslag. The proposal was granted.
    "Fallen": [("§ 11", "I4", "violation")],
    # The same without ballots, after a second amendment had beaten the first.
    "Kedjan": [("§ 12", "I4", "violation")],
    # An addition with a condition carried, and never became a condition.
    "Villkoret": [("§ 13", "I4", "deliberation")],
    # "bevilja högst 500 000 kr" was typed beside the ruling, and confirmed to change nothing.
    "Beloppen": [("§ 14", "I1", "other_wording")],
    # The § did not adopt it, and the office registered that it did.
    "Budget 2015": [("§ 22", "I3", "violation")],
    # "ramen för ansökningar sänks till 8 000 000 kr" won, and 9 000 000 kr was adopted.
    "Budget 2016": [("§ 23", "I4", "deliberation")],
    # The proposal won. Before the lock, 500 000 kr was moved from Teamen to the frame.
    "Budget 2018": [("§ 25", "I1", "other_wording")],
}
RIGHT = {
    "Enkel": 600_000,  # as proposed
    "Ändrad": 400_000,  # an amendment won, with its amounts in its words and its fields
    "Avslagen": 0,  # avslag won
    "Motförslag": 600_000,  # one amendment beat another, and lost to the proposal
    "Återkomst": 600_000,  # as Fallen, but the proposal was then put again and won
    "Villkorad": 600_000,  # as Villkoret, but the condition was entered
    "Skälen": 0,  # avslag won, and a rättelse mended the reasons
}
GRANTED = "SELECT name, granted_ore / 100 FROM application"


class Release3(Installation):
    def map_findings(self):
        by_name = {}
        for finding in self.audit():
            by_name.setdefault(finding["title"].rpartition(", ")[2], []).append(finding)
        return by_name

    def map_tasks(self):
        rows = self.query("SELECT title, key FROM decision_finding ORDER BY id DESC")
        return {title.rpartition(", ")[2]: f"{FINDINGS}/{key}" for title, key in rows}

    def find_ruling_page(self, task):
        (path,) = list_links(self.office.get(task), "/sammantraden/beslut/arende/")
        return path

    def state(self, task, verdict, **terms):
        path = self.find_ruling_page(task)
        fields = {f"ruling_{name}": value for name, value in {"verdict": verdict, **terms}.items()}
        return self.office.post(path, data=self.office.get(path).form() | fields)

    def confirm(self, task):
        path = self.find_ruling_page(task)
        submit(self.colleague, path, f"{path}/bekrafta")


@pytest.fixture(scope="module")
def upgraded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Release3, Callable[[], None]]]:
    """Upgrade once, and keep a copy of the result. Afterwards all signed files must be as they were."""
    home = releases.unpack(ARCHIVE, tmp_path_factory.mktemp("decisions"))
    files = {file: file.read_bytes() for file in (home / "files").rglob("*") if file.is_file()}
    with closing(sqlite3.connect(home / "klubba.sqlite3")) as database, closing(sqlite3.connect(":memory:")) as copy:
        database.executescript(f"PRAGMA synchronous = OFF; {(home / 'cases.sql').read_text('utf-8')}")
        signed = database.execute(SIGNED).fetchall()
        assert {row[1] for row in signed} <= {hashlib.sha256(content).hexdigest() for content in files.values()}
        app = create_app(build_settings(f"sqlite:///{home / 'klubba.sqlite3'}", home))
        prepare_app(app)
        with clock.frozen_at(LATER):
            result = run(app, "db", "upgrade")
            assert result.exit_code == 0, result.output
            site = Release3(app, "maj.lindell", "inga.stolt")
        database.backup(copy)

        def check_and_restore():
            assert set(signed) <= set(site.query(SIGNED))
            assert [file.name for file, content in files.items() if file.read_bytes() != content] == []
            app.extensions["engine"].dispose()
            copy.backup(database)

        yield site, check_and_restore
        app.extensions["engine"].dispose()


@pytest.fixture
def site(upgraded) -> Iterator[Release3]:
    installation, check_and_restore = upgraded
    with clock.frozen_at(LATER):
        yield installation
        check_and_restore()


def test_the_wrong_decisions_are_found_and_shown_and_the_right_ones_are_not(site):
    findings = site.map_findings()

    assert {
        name: [(finding["paragraph"], finding["invariant"], finding["kind"]) for finding in rows]
        for name, rows in findings.items()
    } == WRONG
    assert RIGHT.items() <= dict(site.query(GRANTED)).items()
    assert "”Teamen”" in findings["Budget 2018"][0]["sentence"]
    tasks = {f"{FINDINGS}/{rows[0]['key']}": rows for rows in findings.values()}
    assert set(list_links(site.office.get(FINDINGS), f"{FINDINGS}/")) == set(site.list_tasks()) == set(tasks)
    for task, rows in tasks.items():
        words = " ".join(site.office.get(task).words.split())
        assert [row["sentence"] for row in rows if row["sentence"] not in words] == []


def test_the_audit_runs_none_of_the_locks_code(site):
    with site.app.app_context(), db.new_session(read_only=True) as session:
        assert audit_trace.check_independence(session) == set()


def test_a_closed_finding_stays_closed_though_its_sentence_has_changed(site):
    """Release 3 worded I4 as its lock did, and the key is a hash of the sentence."""
    submit(site.office, site.map_tasks()["Fallen"], note="Läst.")
    site.execute("UPDATE decision_finding SET key = '0123456789abcdef' WHERE note = 'Läst.'")

    assert site.map_findings().keys() == WRONG.keys() - {"Fallen"}


def grant(kronor_per_year):
    return {f"ore_{year}_0": str(kronor_per_year) for year in range(2017, 2021)}


REJECTION = {"verdict": "reject", "reasons": "Avslag vann."}
CONDITION = "medlen för 2018 betalas ut först när styrelsen har godkänt en delrapport"
# What two people state, and the kronor that are then granted.
MENDED = {
    "Omkastad": (REJECTION, 0),
    "Höjd": ({"verdict": "adopt", **grant(100_000)}, 400_000),
    "Sänkt": ({"verdict": "adopt", **grant(150_000)}, 600_000),
    "Orden": ({"verdict": "adopt", **grant(100_000)}, 400_000),
    "Förbehållet": ({"verdict": "adopt", **grant(100_000)}, 400_000),
    "Fallen": (REJECTION, 0),
    "Villkoret": ({"verdict": "adopt", "conditions": CONDITION}, 600_000),
    "Beloppen": ({"verdict": "adopt", **grant(125_000)}, 500_000),
}


def test_two_people_put_the_grants_right(site):
    tasks = site.map_tasks()

    for name, (ruling, _) in MENDED.items():
        assert site.state(tasks[name], **ruling).status_code == 303, name
    assert dict(site.query(GRANTED))["Omkastad"] == 600_000
    for name in MENDED:
        site.confirm(tasks[name])

    assert {name: kronor for name, (_, kronor) in MENDED.items()}.items() <= dict(site.query(GRANTED)).items()
    conditions = """SELECT conditions FROM application_decision AS d JOIN application AS a ON a.id = d.application_id
        WHERE a.name = 'Villkoret' AND d.record_id IS NOT NULL"""
    assert site.query(conditions) == [(CONDITION,)]
    assert site.map_findings().keys() == WRONG.keys() - MENDED.keys()
    assert len(site.list_tasks()) == len(WRONG) - len(MENDED)


def test_a_finding_lets_two_people_go_no_further_than_the_paragraph(site):
    tasks = site.map_tasks()
    beyond = {
        "Omkastad": {"verdict": "adopt", **grant(1_000)},
        "Höjd": {"verdict": "adopt", **grant(120_000)},
        "Fallen": {"verdict": "adopt", **grant(100_000)},
        "Villkoret": REJECTION,
    }

    for name, ruling in beyond.items():
        assert "Beslutet går emot paragrafen" in site.state(tasks[name], **ruling).words, name

    path = site.find_ruling_page(tasks["Orden"])
    assert site.state(tasks["Orden"], "adopt", **grant(100_000)).status_code == 303
    submit(site.office, tasks["Orden"], note="Styrelsen tar upp ärendet igen.")
    refused = site.office.post(path, data={"ruling_verdict": "reject", "ruling_reasons": "Nej."})
    assert (refused.status_code, "Paragrafen justerades med sitt beslut" in refused.words) == (422, True)
    assert site.query("SELECT count(*) FROM signed_ruling WHERE origin = 'stated'") == [(0,)]


def test_two_people_put_the_budgets_right(site):
    tasks, frames = site.map_tasks(), "SELECT year, ore / 100 FROM fund_frame ORDER BY year"
    assert site.query(frames) == [(2015, 9_000_000), (2016, 9_000_000), (2017, 9_000_000), (2018, 9_500_000)]
    moves = {2016: {9_000_000: 8_000_000}, 2018: {9_500_000: 9_000_000, 2_500_000: 3_000_000}}

    assert site.state(tasks["Budget 2015"], "reject").status_code == 303
    for year, moved in moves.items():
        task = tasks[f"Budget {year}"]
        form = site.office.get(site.find_ruling_page(task)).form()
        cells = {"".join(value.split()): name.removeprefix("ruling_") for name, value in form.items() if "ore_" in name}
        terms = {cells[str(before)]: str(after) for before, after in moved.items()}
        assert site.state(task, "adopt", **terms).status_code == 303
    for year in (2015, *moves):
        site.confirm(tasks[f"Budget {year}"])

    assert site.query(frames) == [(2016, 8_000_000), (2017, 9_000_000), (2018, 9_000_000)]
    assert [name for name in site.map_findings() if name.startswith("Budget")] == []


def test_decisions_without_effect_are_registered_again_with_their_rulings(site):
    path, names = "/delegationsbeslut/nytt", ("Delegerad", "Brådskande")
    assert "registrerar du på nytt" in site.office.get(site.map_tasks()["Delegerad"]).words
    columns = ("heading", "decided_on", "decided_by_id", "case_id", "ground", "urgency")
    amounts = {f"ruling_{name}": value for name, value in (grant(0) | {"ore_2017_0": "90 000"}).items()}
    amounts["ruling_ends_on"] = "2017-12-31"  # the form asks, since the later years get nothing

    for kind, *row in site.query(f"SELECT kind, {', '.join(columns)} FROM delegated_decision"):
        typed = dict(zip(columns, row, strict=True)) | {"kind": kind}
        shown = dict.fromkeys(("ruled_case_id", "warned_case_id"), typed["case_id"])
        submit(site.office, path, **shown, ruling_verdict="adopt", **typed, **amounts)

    assert [dict(site.query(GRANTED))[name] for name in names] == [90_000, 90_000]
    assert site.map_findings().keys() == WRONG.keys() - set(names)


def test_the_board_settles_anew_what_it_had_rejected_per_capsulam(site):
    assert "Styrelsen kan ta upp ärendet igen" in site.office.get(site.map_tasks()["Kapsel"]).words

    with site.app.app_context(), db.new_transaction() as session:
        director, administrator, auditor, *members = session.scalars(select(User).order_by(User.id))
        world = World(None, [], get_board(session), None, None, director, administrator, auditor, members)
        application = session.scalars(select(Application).filter_by(name="Kapsel")).one()
        meeting = create_meeting(session, world, held_on=date(2017, 3, 3))
        item = {"heading": "Omprövning", "kind": ItemKind.DECISION, "case_id": application.case_id}
        agenda.add_item(session, actor=cycle.office(world), meeting=meeting, clauses=["underrätta sökanden"], **item)
        board.summon_and_open(session, world, meeting)
        board.enter_ruling(session, world, application, DecisionKind.REJECT, reasons="Avslogs per capsulam.")
        board.close_and_attest(session, world, meeting)

    assert dict(site.query(GRANTED))["Kapsel"] == 0
    assert site.map_findings().keys() == WRONG.keys() - {"Kapsel"}


def add_motion(motion_id, paragraph_id, kind, words, part_keys="NULL"):
    return f"""INSERT INTO motion (id, paragraph_id, position, kind, text, withdrawn, part_keys, is_fallback)
        VALUES ({motion_id}, {paragraph_id}, 9, '{kind}', '{words}', 0, {part_keys}, 0)"""


def let_win(motion_id, paragraph_id, loser):
    return f"""INSERT INTO proposition (paragraph_id, position, asked, found, winner_kind, winner_motion_id, loser_kind)
        VALUES ({paragraph_id}, 9, '', '', 'motion', {motion_id}, '{loser}')"""


FIRST_CLAUSE = "(SELECT json_array(json_extract(draft, '$.clauses[0].key')) FROM paragraph WHERE id = 14)"
# The rows of further faults, and what the audit says that it did not say before.
PLANTED = {
    "Enkel": (
        [
            "DELETE FROM signed_ruling WHERE case_id = 14",
            "UPDATE application_decision SET record_id = NULL WHERE record_id = 21",
        ],
        [
            "Ansökan har beviljat belopp 600 000 kr, men de beslutade beloppen är sammanlagt 0 kr.",
            "Paragrafens beslut är justerat men har inte fått verkan.",
        ],
    ),
    "Delegerad": (
        ["UPDATE application SET state = 'on_agenda' WHERE name = 'Delegerad'"],
        ["Ärendet räknas som uppsatt men står inte på någon dagordning."],
    ),
    "Budget 2015": (
        ["UPDATE paragraph SET case_id = NULL WHERE id = 22"],
        [
            (
                "Beslutet är registrerat som fattat utanför Klubba den 24 februari 2017, men styrelsens "
                "protokoll från den dagen finns här och fastställer inte budgeten för 2015."
            )
        ],
    ),
    "Motförslag": (
        ["UPDATE ballot SET put_before = 1 WHERE paragraph_id = 18", let_win(14, 18, "proposal")],
        ["Efter omröstningen finner ordföranden något annat än omröstningens resultat."],
    ),
    "Beloppen": (
        [add_motion(101, 14, "amendment", "", FIRST_CLAUSE), let_win(101, 14, "proposal")],
        ["Förslaget att bevilja högst 500 000 kr föll, men står i beslutet."],
    ),
    "Ändrad": (
        ["UPDATE motion SET text = 'beloppet sänks till 300 000 kr' WHERE paragraph_id = 16"],
        ["Yrkandet ”beloppet sänks till 300 000 kr” vann. Texten nämner 300 000 kr, men beslutet gäller 400 000 kr."],
    ),
    # Its first addition is a condition already.
    "Villkorad": (
        [add_motion(102, 20, "addition", "rapport lämnas i maj"), let_win(102, 20, "rejection")],
        ["Tillägget ”rapport lämnas i maj” bifölls. Kontrollera om det är ett villkor eller ändrar ett belopp."],
    ),
    # What is in effect is still what the § was signed with.
    "Återkomst": (["DELETE FROM signed_ruling WHERE case_id = 18"], []),
    # Words for the side that lost change nothing.
    "Avslagen": ([add_motion(103, 17, "approval", "beloppet dock sätts till högst 400 000 kr")], []),
}


def test_faults_that_are_planted_in_the_rows_are_found_too(site):
    earlier_keys = {finding["key"] for finding in site.audit()}
    site.execute("DROP TRIGGER signed_ruling_applied_at_stays")
    for statements, _ in PLANTED.values():
        for statement in statements:
            site.execute(statement)

    findings = site.map_findings()

    assert {
        name: [row["sentence"] for row in findings.get(name, ()) if row["key"] not in earlier_keys] for name in PLANTED
    } == {name: sentences for name, (_, sentences) in PLANTED.items()}
