"""The signing checks of ``flask audit verify`` report any changed byte (rule ATT)."""

from __future__ import annotations

import pytest

from app.documents.files import queries as files
from app.documents.files import services as file_services
from app.documents.sealing import queries as sealing
from app.kernel.core import clock as kernel_clock
from app.meetings.minutes.queries.frozen import list_all_versions
from app.meetings.minutes.services.attestation import _check_versions
from app.meetings.signing import queries
from app.meetings.signing.domain import SigningState
from app.meetings.signing.queries import find_attested_document
from app.meetings.signing.routes import may_read_pdf
from app.meetings.signing.services import outside, returned
from tests.factories import asked, cycle
from tests.integration.meetings.signing.test_upload import NAMES, ask, look
from tests.support.tampering import change_a_byte


def findings(session):
    return [
        (f.place, f.sentence) for one in returned.verify_signed_files(session) for f in one.findings
    ]


def test_when_nothing_is_changed_nothing_is_found(db_session, world):
    cycle.attested(db_session, world)

    looked = [one.what for one in returned.verify_signed_files(db_session)]

    assert looked == [
        "1 låsta filer som har justerats",
        "1 dokument med underskrifterna ifyllda",
        "0 filer som visar en underskrift",
    ]
    assert findings(db_session) == []


def test_a_changed_byte_in_what_was_signed_and_in_what_was_filled_in_is_named(db_session, world):
    _, version = cycle.attested(db_session, world)
    made = find_attested_document(db_session, version.id)

    change_a_byte(version.sha256)
    change_a_byte(made.sha256)

    assert findings(db_session) == [
        (f"minutes_version {version.id}", "Filen protokoll-2016-11-18.docx är ändrad eller borta."),
        (
            "attested_document 1",
            "Filen protokoll-2016-11-18-justerat.docx är ändrad eller borta.",
        ),
    ]


def test_a_frozen_row_that_names_another_file_is_named(db_session, world):
    _, version = cycle.attested(db_session, world)
    made = find_attested_document(db_session, version.id)
    [row] = list_all_versions(db_session)
    db_session.expunge(row)
    row.file_version = made

    from app.meetings.signing.services.returned import _check_frozen_file

    assert [f.sentence for f in _check_frozen_file(row)] == [
        "Kontrollsumman är en annan än den låsta filens."
    ]
    assert [f.sentence for f in _check_versions(db_session, [row], row.attestations)] == [
        "Protokollet från 2016-11-18, version 1, avser en annan fil än den som låstes."
    ]


@pytest.fixture
def signed_there(db_session, world, remote):
    """The chair's signature over the digest, made by a service."""
    _, version = cycle.frozen(db_session, world)
    made = asked.of_person(db_session, version, world.chair)
    form = outside.build_remote_form(db_session, made, return_to="https://klubba.example/x").form
    answer = remote.answer(form, kernel_clock.now())
    outside.handle_remote_response(db_session, reference=made.reference, response=answer)
    return version, made


def test_a_signature_over_other_bytes_and_a_changed_one_are_named(db_session, remote, signed_there):
    from dataclasses import replace

    from app.meetings.signing.services.returned import _check_evidence

    assert findings(db_session) == []
    [one] = queries.list_evidence(db_session)
    assert list(_check_evidence(replace(one, sha256="0" * 64))) == [
        "Underskriften gäller en annan fil än den låsta."
    ]
    change_a_byte(one.file.sha256)
    assert findings(db_session) == [
        (f"attestation {one.attestation_id}", f"Filen {one.file.filename} är ändrad eller borta.")
    ]


def test_a_signed_pdf_that_does_not_begin_with_what_was_sent_is_named(
    db_session, world, upload, printed, clock
):
    from app.meetings.signing.services.returned import _check_evidence

    _, version = cycle.frozen(db_session, world)
    made = ask(db_session, version)
    sent = printed(version)
    look(db_session, clock, made)
    upload.sign(made.reference, *NAMES)
    look(db_session, clock, made)
    assert made.state is SigningState.DONE
    assert findings(db_session) == []
    [one, *_] = queries.list_evidence(db_session)

    assert one.sent.id == sent.id
    one.sent.__dict__["sha256"] = "0" * 64
    assert list(_check_evidence(one)) == [
        "Den undertecknade filen är inte det protokoll som skickades till tjänsten."
    ]


def test_who_may_see_the_signing_may_read_its_pdfs(db_session, world):
    meeting, version = cycle.attested(db_session, world)
    made = find_attested_document(db_session, version.id)
    export = sealing.find_export(db_session, made.id, sealed=True)
    assert files.get_file_version(db_session, export.source_id).id == made.id
    assert file_services.read_content(made)[:2] == b"PK"

    assert may_read_pdf(db_session, cycle.office(world), export)
    assert not may_read_pdf(db_session, None, export)
    export.source_id = 999999
    with db_session.no_autoflush:
        assert not may_read_pdf(db_session, cycle.office(world), export)
    db_session.expire(export)
    assert meeting.id
