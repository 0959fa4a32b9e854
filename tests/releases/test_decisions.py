"""Decisions that release 2 stored wrongly are found after the upgrade, and can be put right.

``decisions/2.tar.xz`` has one SQL dump of a SQLite database for each case, the minutes that were
locked in it, and the letterhead.

Each was made with release 2 (commit 82e65b9d): the demonstration was loaded on
2026-12-26, and the meeting of 2027-01-05 was held through the pages' forms. Its § 5 is the
application Nästa steg, with 770 000 kr applied for and 616 000 kr proposed; § 8 is the budget for
2027, with a frame of 1 450 000 kr. The tests say what was done in each. Never make it anew with
later code.
"""

import hashlib
import io
import json
import shutil
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from flask import Flask
from PIL import Image
from sqlalchemy import select, text

from app import create_app
from app.association.accounts.models import User
from app.decisions.matters.services import audit
from app.kernel.core import clock
from app.kernel.database import db, storage
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import Severity
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from tests.conftest import build_settings, prepare_app
from tests.support import people, releases
from tests.support.html_client import HtmlClient, Page, form_values
from tests.support.installations import empty_app, run
from tests.support.paper import confirm_attendance, decline_follow_up
from tests.support.paragraphs import page_of

pytestmark = releases.OLDER
ARCHIVE = Path(__file__).parent / "decisions" / "2.tar.xz"
LATER = datetime(2027, 3, 3, 9, tzinfo=UTC)
AT_THE_MEETING = datetime(2027, 1, 5, 12, tzinfo=UTC)
FINDINGS = "/sammantraden/beslut/kontroll"
MEETING = "/sammantraden/2027-01-05"
GRANT = "SELECT outcome, granted_ore / 100, paragraph_label FROM application WHERE id = 9"
AS_PROPOSED = ("granted_in_part", 616_000, "§ 5")
PROPOSED_AMOUNTS = {
    "ore_2027_1": "218 400", "ore_2027_2": "33 600", "ore_2027_3": "28 000",
    "ore_2028_1": "262 080", "ore_2028_2": "40 320", "ore_2028_3": "33 600",
}  # fmt: skip
FRAME = "SELECT ore / 100 FROM fund_frame WHERE year = 2027"
SIGNED = """SELECT v.id, v.sha256, f.sha256 FROM minutes_version AS v
    JOIN file_version AS f ON f.id = v.file_version_id
    UNION ALL SELECT id, sha256, should_be FROM correction"""


def list_links(page: Page, prefix: str) -> list[str]:
    links = (link.get("href", "") for link in page.tree.iter("a"))
    return list(dict.fromkeys(href for href in links if href.startswith(prefix)))


def submit(client: HtmlClient, path: str, action: str | None = None, **values: Any) -> None:
    response = client.post(action or path, data=client.get(path, follow_redirects=True).form(action) | values)
    assert response.status_code in {302, 303}, response.words


class Installation:
    """A release's data under today's program, with the director and a colleague signed in."""

    def __init__(self, app: Flask, office: str = "helena", colleague: str = "jonas") -> None:
        self.app = app
        self.office, self.colleague = self.sign_in(office), self.sign_in(colleague)

    def sign_in(self, name: str) -> Any:
        client = self.app.test_client()
        with self.app.app_context(), db.new_session() as session:
            user = session.scalars(select(User).where(User.email.startswith(f"{name}@"))).one()
            people.sign_in(session, client, user)
        return client

    def query(self, statement: str) -> list[tuple[Any, ...]]:
        with self.app.app_context(), db.new_session(read_only=True) as session:
            return [tuple(row) for row in session.execute(text(statement))]

    def execute(self, statement: str) -> None:
        with self.app.app_context(), db.new_transaction() as session:
            session.execute(text(statement))

    def audit(self) -> list[dict[str, Any]]:
        cli_result = run(self.app, "audit", "decisions", "--json")
        findings = json.loads(cli_result.stdout)["findings"]
        assert cli_result.exit_code == bool(findings)
        return findings

    def list_tasks(self) -> list[str]:
        return list_links(self.office.get("/oversikt/att-gora"), f"{FINDINGS}/")

    def assert_found(self, *expected: tuple[str, str, str]) -> list[str]:
        """Check (§, invariant, kind) of every finding, and return the tasks: one for each §."""
        findings, tasks = self.audit(), self.list_tasks()
        assert [(finding["paragraph"], finding["invariant"], finding["kind"]) for finding in findings] == list(expected)
        assert sorted(tasks) == sorted(list_links(self.office.get(FINDINGS), f"{FINDINGS}/"))
        assert len(tasks) == len({finding["paragraph"] for finding in findings})
        return list_links(self.office.get(FINDINGS), f"{FINDINGS}/")

    def assert_settled(self) -> None:
        assert (self.audit(), self.list_tasks()) == ([], [])

    def rule(self, task: str, verdict: str, **terms: str) -> None:
        """Follow a task to its ruling, state one, and let the colleague confirm it."""
        (path,) = list_links(self.office.get(task), "/sammantraden/beslut/arende/")
        before = self.audit()
        fields = {f"ruling_{name}": value for name, value in terms.items()}
        submit(self.office, path, ruling_verdict=verdict, **fields)
        assert self.audit() == before
        submit(self.colleague, path, f"{path}/bekrafta")

    def sign_on_paper(self) -> None:
        scan, path = io.BytesIO(), f"{MEETING}/justering"
        Image.new("RGB", (600, 850), "white").save(scan, "PNG")
        page = self.office.get(path)
        form = next(f for f in page.tree.iter("form") if f.find(".//*[@name='papper-file']") is not None)
        signers = [box.get("value") for box in form.iterfind(".//*[@name='papper-person_ids']")]
        values = {
            "papper-person_ids": signers,
            "papper-file": (io.BytesIO(scan.getvalue()), "underskrifter.png"),
            "papper-attested_on": clock.today().isoformat(),
            "papper-checked": "y",
        }
        response = self.office.post(form.get("action") or path, data=form_values(form) | values)
        assert response.status_code in {302, 303}, response.words
        assert self.query("SELECT state FROM meeting WHERE id = 12") == [("attested",)]

    def close_meeting(self) -> None:
        submit(self.office, f"{MEETING}/narvaro/avsluta", closed_at="12.00")

    def list_obstacles(self) -> set[tuple[int | None, str]]:
        """Return (place, code) for what keeps the minutes from being locked."""
        with self.app.app_context(), db.new_session(read_only=True) as session:
            problems = minutes_lock.list_freezing_problems(session, minutes.load_minutes(session, 12))
        return {(problem.position, problem.code) for problem in problems if problem.weight is Severity.ERROR}


@pytest.fixture(scope="module")
def stored(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return releases.unpack(ARCHIVE, tmp_path_factory.mktemp("decisions"))


@contextmanager
def open_upgraded(stored: Path, name: str, home: Path, now: datetime) -> Iterator[Installation]:
    """Upgrade a case; afterwards, all that was signed must be as it was."""
    database = home / "klubba.sqlite3"
    with closing(sqlite3.connect(database)) as connection:
        connection.executescript((stored / f"{name}.sql").read_text("utf-8"))
        signed = connection.execute(SIGNED).fetchall()
    shutil.copytree(stored / "files", home / "files")
    app = create_app(build_settings(f"sqlite:///{database}", home))
    prepare_app(app)
    try:
        with clock.frozen_at(now):
            assert run(app, "db", "upgrade").exit_code == 0
            installation = Installation(app)
            yield installation
            assert set(signed) <= set(installation.query(SIGNED))
    finally:
        app.extensions["engine"].dispose()
    for file in (stored / "files").glob("*/*"):
        stored_file = storage.path_for(home / "files", file.name)
        assert hashlib.sha256(stored_file.read_bytes()).hexdigest() == file.name


@pytest.fixture
def upgrade(stored: Path, tmp_path: Path) -> Iterator[Callable[..., Installation]]:
    with ExitStack() as stack:
        yield lambda name, now=LATER: stack.enter_context(open_upgraded(stored, name, tmp_path, now))


def test_a_lower_amount_in_an_added_clause_cuts_the_grant(upgrade):
    """The § adds "beloppet ändras till 200 000 kr"; 616 000 was agreed and 280 000 approved."""
    site = upgrade("added_clause")
    (task,) = site.assert_found(("§ 5", "I1", "other_wording"), ("§ 5", "I4", "deliberation"))
    lines = [line.split("\t") for line in run(site.app, "audit", "decisions").stdout.splitlines()]
    title = "Ansökan om medfinansiering, Nästa steg"
    assert [line[:4] for line in lines] == [
        ["2026/0020", title, "§ 5 den 5 januari 2027", invariant] for invariant in ("I1", "I4")
    ]

    nothing = {f"ore_{year}_{line}": "0" for year in (2027, 2028) for line in (1, 2, 3)}
    site.rule(task, "adopt", **nothing | {"ore_2027_1": "200 000"})

    assert site.query(GRANT) == [("granted_in_part", 200_000, "§ 5")]
    site.assert_settled()


@pytest.mark.parametrize(
    ("name", "expected_findings", "verdict", "terms", "grant"),
    [
        pytest.param(
            "rejection_won",
            [("§ 5", "I4", "deliberation")],
            "reject",
            {"reasons": "Avslag vann omröstningen."},
            ("rejected", 0, "§ 5"),
            id="avslag won, and 616 000 was granted",
        ),
        pytest.param(
            "referral_won",
            [("§ 5", "I4", "deliberation")],
            "refer_back",
            {"reason": "till kansliet"},
            (None, None, ""),
            id="referral won, and 616 000 was granted",
        ),
        pytest.param(
            "amendment_lost",
            [("§ 5", "I4", "deliberation")],
            "adopt",
            PROPOSED_AMOUNTS,
            AS_PROPOSED,
            id="an amendment for 770 000 lost, and was granted",
        ),
        pytest.param(
            "corrected",
            [("§ 5", "I1", "correction")],
            "adopt",
            {"ore_2028_1": "162 080"},
            ("granted_in_part", 516_000, "§ 5"),
            id="a correction to 516 000 stayed in the minutes",
        ),
        pytest.param(
            "ground",
            [("§ 5", "I1", "other_wording"), ("§ 5", "I1", "ground")],
            "reject",
            {"reasons": "Paragrafen avslår ansökan."},
            ("rejected", 0, "§ 5"),
            id="the minutes reject, and one person granted 770 000",
        ),
        pytest.param(
            "two_agendas",
            [("§ 17", "I3", "later_paragraph")],
            "reject",
            {"reasons": "Paragrafen avslår ansökan."},
            ("rejected", 0, "§ 17"),
            id="January granted, and February's rejection was ignored",
        ),
        pytest.param(
            "presidium_blocks",
            [("§ 5", "I3", "other_body")],
            "adopt",
            PROPOSED_AMOUNTS,
            AS_PROPOSED,
            id="the presidium's advice kept the board's grant from taking effect",
        ),
        pytest.param(
            "presidium_granted",
            [
                ("§ 4", "I1", "other_wording"),
                ("§ 4", "I1", "ground"),
                ("§ 4", "I3", "violation"),
                ("§ 5", "I3", "later_paragraph"),
            ],
            "adopt",
            PROPOSED_AMOUNTS,
            AS_PROPOSED,
            id="the grant rests on the presidium's advice",
        ),
    ],
)
def test_a_wrong_decision_gets_a_new_ruling(upgrade, name, expected_findings, verdict, terms, grant):
    site = upgrade(name)
    tasks = site.assert_found(*expected_findings)
    assert site.query(GRANT) != [grant]

    site.rule(tasks[-1], verdict, **terms)

    assert site.query(GRANT) == [grant]
    site.assert_settled()
    ((content, quoted),) = site.query("SELECT content, clauses FROM signed_ruling")
    assert json.loads(quoted) == json.loads(content)["clauses"]


def test_a_budget_gets_the_frame_that_the_board_added(upgrade):
    """An addition that lowers the frame to 900 000 kr was carried; the old frame was adopted."""
    site = upgrade("budget_addition")
    expected_findings = (("§ 8", "I1", "other_wording"), ("§ 8", "I4", "deliberation"))
    (task,) = site.assert_found(*expected_findings)

    site.office.post("/budget/2027")
    cells = site.office.get("/budget/2027/2/andra").form()
    cell = next(name for name, value in cells.items() if value.split() == ["850", "000"])
    submit(site.office, "/budget/2027/2/andra", **{cell: "300 000"})
    site.assert_found(*expected_findings)  # though the adopted version is no longer the latest
    site.rule(task, "adopt")

    assert site.query(FRAME) == [(900_000,)]
    site.assert_settled()


def test_a_budget_that_the_board_did_not_adopt_becomes_a_draft(upgrade):
    """The secretary typed an att-sats with another frame beside the generated one."""
    site = upgrade("budget_clause")
    (task,) = site.assert_found(("§ 8", "I1", "other_wording"))

    site.rule(task, "reject")

    assert site.query("SELECT state FROM budget WHERE year = 2027") == [("draft",)]
    site.assert_settled()


def test_note_closes_a_finding_permanently(upgrade):
    """A changed amount dropped an assignment's att-sats, and signing deleted the assignment."""
    site = upgrade("assignment_lost")
    (task,) = site.assert_found(("§ 5", "I7", "assignment"))
    form = site.office.get(task).form()

    assert site.office.post(task, data=form | {"note": " "}).status_code == 422
    assert site.office.post(task, data=form | {"note": "Läst.", "shown": ""}).status_code == 422
    assert site.sign_in("karin").post(task, data=form | {"note": "Läst."}).status_code == 403
    assert len(site.audit()) == 1
    submit(site.office, task, note="Styrelsen ger uppdraget på nytt i mars.")
    assert site.office.post(task, data=form | {"note": "För sent."}).status_code == 422
    submit(site.office, FINDINGS, FINDINGS)

    site.assert_settled()
    assert site.query("SELECT closed_by, note FROM decision_finding") == [
        ("Helena Rosvall", "Styrelsen ger uppdraget på nytt i mars.")
    ]


def test_the_worker_finds_a_changed_assignment_and_the_office_ends_it(upgrade):
    """The § was reworded to instruct the chair, and the assignment stayed the director's."""
    site = upgrade("assignment_changed")
    with site.app.app_context():
        with db.new_transaction() as session:
            audit.store_findings(session, [])  # as after a restored backup
        audit.run_check_if_due()
    (task,) = site.assert_found(("§ 6", "I7", "violation"), ("§ 6", "I7", "assignment"))

    (assignment,) = list_links(site.office.get(task), "/uppdrag/")
    submit(site.office, assignment, text="Uppdraget är ordförandens.", reported_on="2027-03-03")
    submit(site.office, task, note="Ordföranden har uppdraget.")

    assert site.query("SELECT reported_by FROM commission WHERE paragraph_id = 113") == [("Helena Rosvall",)]
    site.assert_settled()


def test_other_paragraphs_are_read_by_the_same_rules(upgrade):
    """Faults planted in the demonstration's own §§, in the rows that release 2 would have left."""
    site = upgrade("locked")
    with site.app.app_context(), db.new_transaction() as session:
        for statement in (
            """INSERT INTO decision_clause (paragraph_id, position, text)
            SELECT id, 9, 'not 4 ska skrivas om' FROM paragraph
            WHERE record_id = (SELECT record_id FROM year_document)""",
            """UPDATE paragraph SET outcome = 'tabled'
            WHERE record_id = (SELECT decision_record_id FROM application WHERE id = 8)""",
            """INSERT INTO commission (paragraph_id, what, to_words, given_at, given_by, report,
                reported_on, reported_by)
            SELECT id, 'utreda', 'kansliet', '2026-01-01 12:00:00', 'Helena',
                'Redovisat på sammanträdet den 18 november 2016, § 63.', '2016-11-18', 'Kansliet'
            FROM paragraph WHERE meeting_id = 1 AND number = 63""",
            """INSERT INTO commission (paragraph_id, what, to_words, given_at, given_by, report, reported_by)
            SELECT paragraph_id, 'räkna om', 'kansliet', '2026-01-01 12:00:00', 'Helena', '', '' FROM correction""",
        ):
            session.execute(text(statement))
    submit(site.office, FINDINGS, FINDINGS)

    keys = {finding["kind"]: finding["key"] for finding in site.audit()}

    assert keys.keys() == {"other_wording", "other_outcome", "assignment", "violation", "correction"}
    assert (
        "Rättelse 1 ändrar paragrafen, men inte dess uppdrag."
        in site.office.get(f"{FINDINGS}/{keys['correction']}").words
    )
    annual_report = site.office.get(f"{FINDINGS}/{keys['other_wording']}")
    assert list_links(annual_report, "/sammantraden/beslut/arende/") == []
    assert list_links(annual_report, "/aret/2024/") == ["/aret/2024/arsredovisning"]


def test_minutes_locked_before_the_upgrade_take_effect_when_signed(upgrade):
    """The grant was stated as proposed, and the budget stands as proposed."""
    site = upgrade("locked", AT_THE_MEETING)
    assert site.query(GRANT) == [(None, None, "")]

    site.sign_on_paper()

    assert (site.query(GRANT), site.query(FRAME)) == ([AS_PROPOSED], [(1_450_000,)])
    assert site.query("SELECT state FROM budget WHERE year = 2027") == [("adopted",)]
    site.assert_settled()


def test_a_paragraph_attested_at_once_takes_effect_only_once(upgrade):
    """§ 5 was stated as proposed and attested by itself; the rest of the minutes are open."""
    site = upgrade("at_once", AT_THE_MEETING)
    site.assert_settled()
    records = "SELECT count(*) FROM record WHERE case_id = 29"
    before = site.query(records)

    site.close_meeting()
    confirm_attendance(site.office, f"{MEETING}/las")
    submit(site.office, f"{MEETING}/las")
    site.sign_on_paper()

    assert (site.query(GRANT), site.query(records)) == ([AS_PROPOSED], before)
    site.assert_settled()


def test_an_open_paragraph_is_asked_about_at_the_lock(upgrade):
    """§ 5 has a stated 516 000 kr, an assignment and a vote in words; § 6 is tabled in part."""
    site = upgrade("open_paragraph", AT_THE_MEETING)
    site.assert_settled()
    lock, fifth = f"{MEETING}/las", f"{MEETING}/protokoll/skriv/5"
    site.close_meeting()
    assert site.list_obstacles() == {
        (5, "freeze.question_unknown"),
        (5, "freeze.ruling_missing"),
        (6, "freeze.outcome_not_said"),  # what was tabled had been typed, and is in no proposal
    }

    sixth = f"{MEETING}/protokoll/skriv/6"
    submit(site.office, page_of(sixth), sixth, **{"clauses-1": "hålla ett möte i Lycksele"})
    *_, last_part = site.office.get(f"{sixth}/utfall").tree.iterfind(".//input[@name='part']")
    submit(site.office, f"{sixth}/utfall", outcome="tabled", part=last_part.get("value"))
    submit(site.office, page_of(fifth), fifth, ruling_verdict="adopt")  # the stated amounts are filled in
    for part, table, field in (("proposition", "proposition", "finding"), ("omrostning", "ballot", "sides")):
        ((row_id,),) = site.query(f"SELECT id FROM {table} WHERE paragraph_id = 112")
        path = f"{fifth}/{part}/{row_id}"
        choices = site.office.get(path).tree.iterfind(f".//input[@name='{field}']")
        token = next(c.get("value") for c in choices if c.get("value").startswith("proposal-"))
        submit(site.office, path, **{field: token})
    assert site.list_obstacles() == {(5, "freeze.unconfirmed")}
    submit(site.office, page_of(fifth), fifth, do="confirm")
    confirm_attendance(site.office, lock)
    decline_follow_up(site.office, lock)  # release 2 did not tie the att-sats to its uppdrag, which stays
    submit(site.office, lock)
    site.sign_on_paper()

    assert site.query(GRANT) == [("granted_in_part", 516_000, "§ 5")]
    assert site.query("SELECT what FROM commission WHERE paragraph_id = 112") == [
        ("teckna överenskommelse med huvudmannen",)
    ]
    assert site.query("SELECT count(*) FROM decision_clause WHERE paragraph_id = 112") == [(3,)]
    assert site.query("SELECT reason FROM waiting_matter WHERE paragraph_id = 113") == [("tabled",)]
    site.assert_settled()


@pytest.fixture(scope="module")
def release_2(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return releases.unpack(releases.ALL[1], tmp_path_factory.mktemp("release"))


def test_an_application_on_an_open_agenda_keeps_its_proposal(release_2: Path, tmp_path: Path):
    """In release 2's own demonstration the summons for 2027-01-05 has been sent."""
    with empty_app("sqlite", tmp_path) as app, clock.frozen_at(AT_THE_MEETING):
        assert run(app, "restore", release_2 / "backup-sqlite").exit_code == 0
        prepare_app(app)
        site = Installation(app)
        with app.app_context(), db.new_transaction() as session:
            meeting = agenda_queries.get_meeting(session, 12)
            open_meeting(session, actor=None, meeting=meeting)

        submit(site.office, f"{MEETING}/protokoll/skriv?oppen=5", f"{MEETING}/protokoll/skriv/5", do="as_proposed")

        assert [place for place, _ in site.list_obstacles() if place == 5] == []
        ((stored,),) = site.query("SELECT ruling FROM paragraph WHERE case_id = 29")
        terms = json.loads(stored)["terms"]
        assert sum(terms[name] for name in PROPOSED_AMOUNTS) == 616_000_00
