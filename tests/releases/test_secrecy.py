"""What release 4 let out is off the web after the upgrade, and the office is told who received it.

``secrecy/4.tar.xz`` has one SQL dump of a SQLite database, and its files. It was made with the services of release 4
(commit a7867d569) on the tests' association, one meeting for each case. Never make it anew with later code.

| Meeting in 2017 | What was done |
|---|---|
| 20 January | § 5 is marked on the agenda and was published. Its extract and the summons were released on request |
| 17 February | § 12 grants Vägen vidare behind closed doors. Nothing was published |
| 17 March | § 19 reports a delegated decision in a marked case. It was summoned, circulated and published |
| 21 April | § 26 is in a marked case, and was published wholly masked |
| 19 May | § 33 is in a marked case and § 34 had closed doors. A person let both stand |
| 16 June | § 41 was circulated and published. Its case was marked later, and the office left the minutes on the web |
| 18 August | § 48 is marked. Its summons, an extract and the minutes were e-mailed, each with a reason |
| 15 September | Nothing is secret |
| 20 October | The summons has an uppdrag from § 5 and a rättelse of it |
| 27 October | A marked item was removed. The revised summons named it, and the first was released on request |
"""

import sqlite3
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime

import pytest
from sqlalchemy import select

from app import create_app
from app.decisions.public_minutes import services as publishing
from app.decisions.public_minutes.domain.findings import Verdict
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import record_act
from app.records.erasure.services.emails import blank_email
from app.records.exposure.services import disclosure_check
from tests.conftest import build_settings, prepare_app
from tests.releases.test_decisions import SIGNED, Installation
from tests.support import releases
from tests.support.html_client import form_values
from tests.support.installations import run

ARCHIVE = releases.ALL[3].parent / "secrecy" / "4.tar.xz"
pytestmark = [] if releases.ALL[3] == releases.ALL[-1] else releases.OLDER
UPGRADED = datetime(2017, 10, 16, 15, tzinfo=UTC)
PAGE = "/diarium/sekretesskontroll"
SECRETS = ("Tuva", "utmattning", "alkoholberoende", "Vägen vidare", "Medlefors", "Struken", "Maskadsson", "Prövadsson")
WEB, LISTS, REQUEST = "Publicerat protokoll", "Publika listor över beslut", "Svar på begäran om allmän handling"
# How many lines the command has for each thing, way and day.
FOUND = {
    ("§ 5 den 20 januari 2017", WEB, "2017-01-23/2017-10-16"): 1,
    ("§ 5 den 20 januari 2017", REQUEST, "2017-01-25"): 2,
    ("§ 12 den 17 februari 2017", LISTS, "2017-02-17/2017-10-16"): 1,
    ("§ 19 den 17 mars 2017", WEB, "2017-03-20/2017-10-16"): 1,
    ("§ 19 den 17 mars 2017", "Kallelse", "2017-03-07"): 12,
    ("§ 19 den 17 mars 2017", "Protokoll", "2017-03-20"): 14,
    ("Ärende 5 i kallelsen till den 20 oktober 2017", "Kallelse", "2017-10-10"): 12,
    ("Ärende 6 i kallelsen till den 20 oktober 2017", "Kallelse", "2017-10-10"): 12,
    ("Ärende 5 i kallelsen till den 27 oktober 2017 (utgått)", "Kallelse", "2017-10-12"): 12,
    ("Ärende 5 i kallelsen till den 27 oktober 2017 (utgått)", REQUEST, "2017-10-13"): 1,
}


class Release4(Installation):
    upgrade_output = ""

    def list_lines(self):
        result = run(self.app, "audit", "secrecy")
        lines = [tuple(line.split("\t")) for line in result.stdout.splitlines()]
        assert result.exit_code == bool(lines), result.output
        return lines

    def list_tasks(self):
        links = self.office.get("/oversikt/att-gora").tree.iter("a")
        return [" ".join(link.text_content().split()) for link in links if link.get("href").startswith(f"{PAGE}#")]

    def blank_emails(self):
        with self.app.app_context(), db.new_transaction() as session:
            act = record_act(session, None, "e-post från 2017", Ground(GroundKind.PLAN, "1.2"))
            for message in session.scalars(select(OutboxMessage)).all():
                blank_email(session, act, message)


@pytest.fixture(scope="module")
def upgraded(tmp_path_factory: pytest.TempPathFactory):
    """Upgrade once, and keep a copy of the result. Afterwards all signed files must be as they were."""
    home = releases.unpack(ARCHIVE, tmp_path_factory.mktemp("secrecy"))
    files = {file: file.read_bytes() for file in (home / "files").rglob("*") if file.is_file()}
    with closing(sqlite3.connect(home / "klubba.sqlite3")) as database, closing(sqlite3.connect(":memory:")) as copy:
        database.executescript(f"PRAGMA synchronous = OFF; {(home / 'cases.sql').read_text('utf-8')}")
        checksums = "SELECT id, sha256 FROM file_version"
        signed, stored = (set(database.execute(statement)) for statement in (SIGNED, checksums))
        app = create_app(build_settings(f"sqlite:///{home / 'klubba.sqlite3'}", home))
        prepare_app(app)
        with clock.frozen_at(UPGRADED):
            result = run(app, "db", "upgrade")
            assert result.exit_code == 0, result.output
            site = Release4(app, "maj.lindell", "inga.stolt")
        site.upgrade_output = result.stdout
        database.backup(copy)

        def check_and_restore():
            assert (set(site.query(SIGNED)), stored - set(site.query(checksums))) == (signed, set())
            assert [file.name for file, content in files.items() if file.read_bytes() != content] == []
            app.extensions["engine"].dispose()
            copy.backup(database)

        yield site, check_and_restore
        app.extensions["engine"].dispose()


@pytest.fixture
def site(upgraded) -> Iterator[Release4]:
    installation, check_and_restore = upgraded
    with clock.frozen_at(UPGRADED):
        yield installation
        check_and_restore()


@pytest.mark.parametrize(("day", "number"), [("2017-01-20", 5), ("2017-03-17", 19)])
def test_rule_o3_secret_minutes_are_off_the_web_before_the_worker_has_run(site, day, number):
    visitor, minutes = site.app.test_client(), f"/protokoll/2017/{day}"
    paths = (minutes, f"{minutes}/version/1", f"{minutes}/version/1/protokoll.docx", f"/beslut/{day}/{number}")
    assert site.query("SELECT count(unpublished_at) FROM published_version") == [(0,)]

    answers = [visitor.get(path, follow_redirects=True) for path in paths]

    assert [answer.status_code for answer in answers] == [410] * 4
    assert [word for word in SECRETS for answer in answers if word in answer.text] == []


@pytest.mark.parametrize(
    "path",
    [
        *("/", "/beslut", "/beslut/2017", "/beslut/2017-02-17/12", "/protokoll", "/protokoll/2017"),
        *("/protokoll?sok=omplacera", "/protokoll?sok=ledighet", "/beviljade-insatser", "/beviljade-insatser.csv"),
        *("/beviljade-insatser.json", "/sok?q=omplacera", "/anslagstavla"),
    ],
)
def test_rule_o3_no_public_list_has_the_secrets(site, path):
    answer = site.app.test_client().get(path, follow_redirects=True)

    assert answer.status_code == (404 if path.endswith("/12") else 200)
    assert [word for word in SECRETS if word in answer.text] == []


@pytest.mark.parametrize(
    ("day", "words"),
    [
        ("2017-04-21", ["[maskat: "]),
        ("2017-05-19", ["Skurhinken", "Kajutan"]),
        ("2017-06-16", ["Friskvårdarna"]),
        ("2017-09-15", ["fredagar"]),
    ],
)
def test_what_a_person_has_decided_about_stays_on_the_web(site, day, words):
    answer = site.app.test_client().get(f"/protokoll/2017/{day}")

    assert (answer.status_code, [word for word in words if word not in answer.text]) == (200, [])


def test_the_upgrade_and_the_command_say_what_has_left(site):
    lines = site.list_lines()

    assert "i 6 fall." in site.upgrade_output.splitlines()[-1]
    assert Counter(line[:3] for line in lines) == FOUND
    assert [(line[0][:3], *line[3:]) for line in lines if line[1] == REQUEST] == [
        ("§ 5", "–", "utdrag@tidningen.example"),
        ("§ 5", "–", "kallelse@tidningen.example"),
        ("Äre", "–", "struken@tidningen.example"),
    ]
    assert [line[3:] for line in lines if line[1] == "Protokoll"][-4:] == [
        ("Rolf Revelj", "rolf.revelj@alvbygden.example"),
        ("Region Älvlandet", "registrator1@alvbygden.example"),
        ("Älvby kommun", "registrator2@alvbygden.example"),
        ("Norrsele kommun", "registrator3@alvbygden.example"),
    ]


def test_the_office_has_a_task_that_names_the_recipients_but_no_heading(site):
    tasks = [task.removeprefix("Bedöm om sekretess har röjts: ") for task in site.list_tasks()]
    page = site.office.get(PAGE)

    assert len(tasks) == 6
    assert tasks[0] == "§ 12 den 17 februari 2017 har visats på webben"
    assert tasks[1] == (
        "§ 19 den 17 mars 2017 har visats på webben och skickats till registrator1@alvbygden.example, "
        "registrator2@alvbygden.example, registrator3@alvbygden.example och 13 andra"
    )
    assert tasks[2] == (
        "§ 5 den 20 januari 2017 har visats på webben och skickats till utdrag@tidningen.example och "
        "kallelse@tidningen.example"
    )
    assert [line for line in site.list_lines() if line[4] != "–" and line[4] not in page.words] == []
    assert [word for word in (*SECRETS, "Personalärende") if word in page.text] == []
    reviews = [link.get("href") for link in page.tree.iter("a") if link.get("href").endswith("/publicering")]
    assert reviews == [f"/sammantraden/2017-{day}/publicering" for day in ("01-20", "02-17", "03-17")]
    assert [site.office.get(path).status_code for path in reviews] == [200] * 3
    assert site.sign_in("bo.almqvist").get(PAGE).status_code == 403


def test_what_is_handled_stays_handled(site):
    forms = [form for form in site.office.get(PAGE).tree.iter("form") if form.get("action", "").endswith("/hanterad")]

    for form in (*forms, forms[0]):
        assert site.office.post(form.get("action"), data=form_values(form)).status_code == 303
    with site.app.app_context():
        disclosure_check.run_check()

    assert (site.list_lines(), site.list_tasks()) == ([], [])
    assert site.query("SELECT DISTINCT handled_by FROM exposure") == [("Maj Lindell",)]
    assert site.query("SELECT count(*) FROM audit_entry WHERE action = 'exposure.handled'") == [(6,)]
    assert "utdrag@tidningen.example" in site.office.get(PAGE).text


def test_publishing_the_minutes_again_as_masked_gives_no_new_task(site):
    lines = site.list_lines()
    with site.app.app_context():
        with db.new_transaction() as session:
            at = {"actor": Actor(1, 1, "Maj Lindell"), "meeting_id": 3}
            for finding in publishing.load_masking_review(session, 3).left:
                publishing.decide_finding(session, **at, key=finding.key, verdict=Verdict.MASK, provision="39 kap. OSL")
            sha256 = publishing.load_masking_review(session, 3).sha256
            publishing.publish_minutes(session, **at, sha256=sha256, unpublish_on=None)
        disclosure_check.run_check()

    minutes = site.app.test_client().get("/protokoll/2017/2017-03-17")

    assert (minutes.status_code, "Tuva" in minutes.text) == (200, False)
    assert site.list_lines() == lines


def test_the_recipients_are_found_after_the_email_has_been_disposed_of(site):
    site.blank_emails()
    for table in ("exposure_email", "exposure"):
        site.execute(f"DELETE FROM {table}")

    lines = site.list_lines()

    assert Counter(line[:3] for line in lines) == {key: count for key, count in FOUND.items() if key[1] != REQUEST}
    assert ("Bo Almqvist", "bo.almqvist@alvbygden.example") in [line[3:] for line in lines if line[1] == "Kallelse"]
    assert Counter(line[3] for line in lines if line[1] == "Protokoll") == {
        "ledamot eller ersättare": 10,
        **dict.fromkeys(("revisor", "Region Älvlandet", "Älvby kommun", "Norrsele kommun"), 1),
    }
