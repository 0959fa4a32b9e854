"""The packages of all years hold what the retention table preserves, as plain SQL finds it."""

import hashlib
import json
import os
import re
from collections import defaultdict
from collections.abc import Iterator
from datetime import date
from pathlib import Path

import pytest
from lxml import etree
from sqlalchemy import text

from app.association.accounts.models import OutsideAttempt
from app.association.register.domain.records import Confidentiality, RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import CompletionRequest
from app.funding.payments.services import requests
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.mail.outbox import queue_mail
from app.records.archive import services
from app.records.archive.queries import rows
from app.records.retention.domain.kinds import KINDS
from app.records.retention.queries.holdings import find_kind
from tests.factories import people
from tests.factories.applications import create_application
from tests.integration.funding.payments.cashier import Cashier

E = "{https://DILCIS.eu/XML/ERMS}"
DATA = "representations/rep1/data"
DRAFTS = "SELECT id FROM application WHERE state = 'draft'"
UNSENT = "SELECT id FROM payment_request WHERE sent_on IS NULL"
NO_RECORDS = {
    "application": f"id IN ({DRAFTS})",
    "application_collaborator": f"application_id IN ({DRAFTS})",
    "application_place": f"application_id IN ({DRAFTS})",
    "applied_year": f"application_id IN ({DRAFTS})",
    "payment_request": f"id IN ({UNSENT})",
    **dict.fromkeys(("request_line", "request_file", "request_writer"), f"request_id IN ({UNSENT})"),
}


def export(session, year: int, out: Path) -> Path:
    """Export a year, and check it against the published ERMS schema too if a copy is at hand."""
    root = services.export_package(session, year=year, out=out, incomplete=True).path
    erms = etree.parse(root / services.ERMS_PATH)
    assert erms.xpath("//@recordPhysicalOrDigital") == []  # the published schema misspells its value
    if published := os.environ.get("KLUBBA_TEST_ERMS_XSD"):
        etree.XMLSchema(file=published).assertValid(erms)
    return root


def read_rows(root: Path) -> dict[str, list[dict]]:
    tables = (path for path in root.glob(f"{DATA}/uppgifter/*/*.json") if not path.name.startswith("fil-"))
    return {path.stem.replace("-", "_"): json.loads(path.read_bytes()) for path in tables}


def hash_files(root: Path) -> set[str]:
    return {hashlib.sha256(path.read_bytes()).hexdigest() for path in root.rglob("*") if path.is_file()}


@pytest.mark.thorough(reason="done once a year; CI's whole year does it once")
@pytest.mark.slow
def test_every_preserved_row_and_file_of_the_demonstration_is_in_a_package(demonstrated, tmp_path):
    preserved = [kind for kind in KINDS if kind.fixed_term.startswith("Bevaras")]
    tables = [t for t in db.Base.metadata.sorted_tables if find_kind(t) in preserved]
    archived, hashes, numbers, missing, kinds = defaultdict(set), set(), set(), {}, set()
    with demonstrated.app_context(), db.new_session(read_only=True) as session:
        for root in export_all(session, tmp_path):
            hashes |= hash_files(root)
            numbers |= {element.text for element in etree.parse(root / services.ERMS_PATH).iter(f"{E}extraId")}
            for name, found in read_rows(root).items():
                archived[name] |= {json.dumps(row, sort_keys=True) for row in found}

        for table in (table for table in tables if table.name not in rows.LEFT_OUT_TABLES):
            kept = f"FROM {table.name} WHERE NOT ({NO_RECORDS.get(table.name, '1 = 0')})"
            if (count := session.scalar(text(f"SELECT count(*) {kept}"))) != len(archived[table.name]):
                missing[table.name] = count - len(archived[table.name])
            for key in (key for key in table.foreign_keys if key.column.table.name == "file_version"):
                stored = "SELECT sha256, kind FROM file_version JOIN document ON document.id = document_id"
                for sha256, kind in session.execute(
                    text(f"{stored} WHERE file_version.id IN (SELECT {key.parent.name} {kept})")
                ):
                    kinds.add(kind)
                    if sha256 not in hashes:
                        missing[sha256] = kind
        registered = "SELECT number || '-' || serial FROM record JOIN case_file ON case_file.id = case_id"
        assert set(session.scalars(text(f"{registered} UNION SELECT number FROM case_file"))) <= numbers

    assert missing == {}
    assert list(tmp_path.glob(f"*/{DATA}/uppgifter/indikatorrapport.docx"))
    assert {"ansokan", "overenskommelse", "insatsrapport", "rapport", "protokoll", "rekvisition"} <= kinds


def export_all(session, out: Path) -> Iterator[Path]:
    for year in range(2010, 2027):
        try:
            yield export(session, year, out)
        except DomainError as error:
            if error.code != "archive.nothing":
                raise


def test_every_column_that_may_open_something_is_left_out(app):
    names = {f"{table.name}.{column.name}" for _, table in rows.list_tables() for column in table.c}

    assert rows.LEFT_OUT_COLUMNS.keys() <= names
    assert rows.LEFT_OUT_TABLES.keys() <= db.Base.metadata.tables.keys()
    suspect = {name for name in names if re.search(r"\..*(token|password|secret|_hash|verifier|nonce|code)", name)}
    assert suspect - rows.LEFT_OUT_COLUMNS.keys() == {"ballot.secret", "payment_request.project_code"}


@pytest.mark.both_databases
def test_a_package_has_marked_records_and_evidence_but_no_drafts_or_tokens(db_session, world, tmp_path):
    def store(kind, filename):
        names = {"kind": kind, "title": "Fil", "filename": filename, "media_type": "text/plain"}
        return files.store(db_session, actor=None, content=filename.encode(), **names)

    year, token = clock.today().year, "Ab3_" * 10 + "xyz"
    case = register_cases.open_case(db_session, actor=None, heading="Intyg <b>")
    letter, evidence = store("handling", "Brev från Åsa.Tx T"), store("underskrift", "e-legitimering.json")
    facts = {"direction": RecordDirection.IN, "counterpart": "Åsa Ek", "file_version_ids": [letter.id]}
    record = register_records.register_record(db_session, actor=None, case_id=case.id, content="Brev", **facts)
    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", date(year, 1, 2))
    register_marks.mark_case(db_session, actor=None, case_id=case.id, serial=1, mark=mark)
    create_application(
        db_session, applicant=people.create_person(db_session), answers={"initiative": {"name": "Osänt"}}
    )
    for statement, evidence_id in (("Bekräftad", evidence.id), ("Avbruten", None)):
        blank = dict.fromkeys(("provider", "bound_to", "salt", "continuation"), "")
        attempt = {"reference_hash": statement + token, "verifier": token, "statement": statement, **blank}
        db_session.add(OutsideAttempt(purpose="login", evidence_id=evidence_id, created_at=clock.now(), **attempt))
    mail = {"recipient": "asa@exempel.example", "heading": "Länk", "subject_type": "case_file", "subject_id": case.id}
    queue_mail(db_session, body=f"Öppna https://klubba.example/svar/{token}", **mail)
    db_session.commit()

    root = export(db_session, year, tmp_path)

    assert {letter.sha256, evidence.sha256} <= hash_files(root)
    [element] = etree.parse(root / services.ERMS_PATH).iterfind(f".//{E}record[{E}extraId='{record.number}']")
    assert element.findtext(f"{E}restriction/{E}regulation") == "26 kap. 1 § OSL"
    assert element.findtext(f"{E}agents/{E}agent[@agentType='sender']/{E}name") == "Åsa Ek"
    path = element.find(f".//{E}appendix").get("path").removeprefix("file:///")
    assert (root / path).read_text() == "Brev från Åsa.Tx T"
    archived = read_rows(root)
    assert [row["statement"] for row in archived["outside_attempt"]] == ["Bekräftad"]
    assert archived["outbox_message"][-1]["body"] == "Öppna https://klubba.example/svar/…"
    assert "application" not in archived
    everything = b"".join(path.read_bytes() for path in root.rglob("*") if path.is_file())
    assert [word for word in (token, "gAAAA", "Intyg <b></h3>") if word.encode() in everything] == []


def test_a_payment_request_is_in_one_years_package_and_an_unsent_one_in_none(db_session, clock):
    cashier = Cashier(db_session, clock)
    approved = cashier.approve(1_000)
    late = cashier.step(requests.mark_request_checked, cashier.send(2_000))
    clock.stop("2018-01-03T12:00")
    late.approved_on, late.approved_by_id, late.state = date(2018, 1, 3), cashier.director.person_id, approved.state
    db_session.flush()
    cashier.save(3_000)
    db_session.flush()

    for name, key in (("payment_request", "id"), ("request_writer", "request_id")):
        table = db.Base.metadata.tables[name]
        ids = [[row[key] for row in rows.list_rows(db_session, table, year)] for year in (2017, 2018, 2019)]
        assert ids == [[approved.id], [late.id], []]
    assert len(rows.list_rows(db_session, db.Base.metadata.tables["request_line"], 2017)) == 2


def test_a_request_for_completion_is_in_the_year_when_it_was_sent_and_not_that_of_its_deadline(db_session):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    facts = {
        "number": 1,
        "due_on": date(2018, 1, 15),
        "sent_at": clock.start_of_year(2017),
        "sent_by": "Kansliet",
        "before_number": 1,
    }
    db_session.add(CompletionRequest(application_id=application.id, **facts))
    db_session.flush()

    table = db.Base.metadata.tables["completion_request"]

    assert [len(rows.list_rows(db_session, table, year)) for year in (2017, 2018)] == [1, 0]


def test_a_saved_email_and_its_attachment_are_only_in_the_year_of_their_record(db_session):
    names = {"kind": "handling", "title": "Fil", "filename": "fil.txt", "media_type": "text/plain"}
    message, attachment, later_message, later_attachment = (
        files.store(db_session, actor=None, content=str(number).encode(), **names) for number in range(4)
    )
    files.link_attachments(db_session, message, [attachment])
    files.link_attachments(db_session, later_message, [later_attachment])
    case = register_cases.open_case(db_session, actor=None, heading="Fråga")
    for file, day in ((message, date(2016, 12, 31)), (later_message, date(2017, 1, 1))):
        facts = {"content": "Brev", "dated": day, "file_version_ids": [file.id]}
        register_records.register_record(db_session, actor=None, case_id=case.id, **facts)
    db_session.flush()

    table = db.Base.metadata.tables["attached_file"]
    file_ids = [rows.list_file_ids(table, rows.list_rows(db_session, table, year)) for year in (2015, 2016, 2017)]

    assert file_ids == [set(), {message.id, attachment.id}, {later_message.id, later_attachment.id}]
