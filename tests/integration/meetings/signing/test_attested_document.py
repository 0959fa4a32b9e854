"""The Word file with the signatures, created once after the last signature (rule ATT)."""

import re
from io import BytesIO

import pytest
from docx import Document
from sqlalchemy import func, insert, select
from sqlalchemy.exc import DBAPIError

from app.documents.files import services as files
from app.documents.files.services import find_code
from app.documents.sealing import queries as sealing
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.signing import services
from app.meetings.signing.models import AttestedDocument
from app.meetings.signing.queries import find_attested_document
from tests.factories import cycle


def read_document_text(file_version):
    document = Document(BytesIO(files.read_content(file_version)))
    cells = [cell.text for table in document.tables for row in table.rows for cell in row.cells]
    return "\n".join([*cells, *(paragraph.text for paragraph in document.paragraphs)])


def test_rule_att_nothing_is_made_before_the_last_one_has_signed(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    for user in cycle.signers(world)[:2]:
        cycle.sign(db_session, meeting, version, user)

    assert find_attested_document(db_session, version.id) is None


def test_rule_att_the_document_tells_who_signed_when_how_and_which_text(db_session, world):
    _, version = cycle.create_attested_minutes(db_session, world)

    signed_file = find_attested_document(db_session, version.id)

    assert signed_file.filename == "protokoll-2016-11-18-justerat.docx"
    assert signed_file.sha256 != version.sha256
    text = read_document_text(signed_file)
    assert text.count("Undertecknat i Klubba 2016-11-21 kl. 14.00") == 1  # the secretary
    assert text.count("Justerat i Klubba 2016-11-21 kl. 14.00") == 2
    assert text.count(f"samma text: låst version 1, kontrollkod {find_code(version.file_version)}.") == 1
    assert "SHA-256" not in text
    assert "Kontrollsumma" not in read_document_text(version.file_version)
    assert "SHA-256" not in read_document_text(version.file_version)


@pytest.mark.parametrize(
    ("last_day", "notes"),
    [
        ("2016-11-28", []),
        ("2016-11-30", ["Justeringen var planerad till den 28 november 2016 och blev klar den 30 november 2016."]),
    ],
)
def test_the_document_explains_a_day_of_signing_that_was_not_the_appointed_one(
    db_session, world, clock, last_day, notes
):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    for user, day in zip(cycle.signers(world), ("2016-11-22", "2016-11-28", last_day), strict=True):
        clock.stop(f"{day}T14:00")
        cycle.sign(db_session, meeting, version, user)

    text = read_document_text(find_attested_document(db_session, version.id)).replace("\xa0", " ")

    assert re.findall(r"Justeringen var planerad.*", text) == notes


def test_sealed_pdf_is_requested_once(db_session, world):
    _, version = cycle.create_attested_minutes(db_session, world)
    signed_file = find_attested_document(db_session, version.id)
    summary = minutes_services.build_attested_minutes(db_session, version)

    services.make_attested_document(db_session, None, summary)

    export = sealing.find_export(db_session, signed_file.id, sealed=True)
    assert export.file_version_id is None
    assert db_session.scalar(select(func.count(AttestedDocument.id))) == 1


def test_rule_att_the_database_takes_no_document_of_a_version_that_not_all_have_signed(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)
    row = {"minutes_version_id": version.id, "file_version_id": version.file_version_id}

    with pytest.raises(DBAPIError), db_session.begin_nested():
        db_session.execute(insert(AttestedDocument).values(row))

    assert minutes.find_current_version(db_session, meeting.id).id == version.id
    assert find_attested_document(db_session, version.id) is None


def test_the_register_hands_out_the_minutes_with_the_signatures_in(client, sign_in, db_session, world):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    attested_file = find_attested_document(db_session, version.id)
    sign_in(client, world.director)

    case = client.get(f"/diarium/{meeting.case_id}")
    links = [link.get("href") for link in case.tree.iter("a") if "/fil/" in link.get("href", "")]
    link = next(link for link in links if link.endswith("/med-underskrifter"))

    assert client.get(link).data == files.read_content(attested_file)
    signed = client.get(link.removesuffix("/med-underskrifter")).data
    assert signed == files.read_content(version.file_version)
    assert f"{attested_file.filename} (med underskrifterna)" in case.words
    unsigned = next(link for link in links if f"/fil/{version.file_version_id}" not in link)
    assert client.get(f"{unsigned}/med-underskrifter").status_code == 404
