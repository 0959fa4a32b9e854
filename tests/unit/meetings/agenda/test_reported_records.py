"""What is said and shared of a record that is reported to the board."""

from app.meetings.agenda.domain.items.reported_records import describe_report
from app.meetings.agenda.services.annexes.annex_content import as_shared
from tests.support.emails import build_eml


def test_a_record_that_waits_is_not_said_to_be_reported():
    assert describe_report(None) == "Ska anmälas till styrelsen, men står ännu inte på någon dagordning."


def test_an_email_that_is_cut_off_is_shared_as_its_headers_and_never_as_it_is():
    cut_off = build_eml(subject="Yttrande", files={"Intyg.txt": b"Hemligt" * 50})[:-100]

    content, filename, media_type = as_shared(cut_off, "brev.eml", "message/rfc822")

    assert (filename, media_type) == ("brev.txt", "text/plain")
    assert (b"Yttrande" in content, b"Intyg" in content) == (True, False)
