"""The search for text to erase finds what is in post, and says what it has not searched."""

from dataclasses import replace
from io import BytesIO

import pytest
from sqlalchemy import update

from app.association.inbox.services.screening_job import screen_next_message
from app.association.saved_mail import services as saved_mail_services
from app.documents.screening.models import FileScan
from app.documents.screening.services.scan_job import scan_next_file
from app.kernel.text.emails import read_message
from app.records.erasure.domain.grounds import Fate
from app.records.erasure.domain.passages import Passage
from app.records.erasure.queries import passage_search
from app.records.erasure.queries.hits import find_passage
from app.records.erasure.queries.unindexed_mail import count_unsearched
from app.records.erasure.services.passages import blank_passage
from app.site.search import wiring as search
from tests.factories import saved_mail
from tests.factories.inbox import create_inbox_message
from tests.integration.records.erasure.conftest import GROUND
from tests.support.emails import build_eml

NUMBER, SAME_BIRTHDAY = "640823-3234", "640823-3242"
ATTACHED = build_eml(forwarded=build_eml(files={"lista.txt": f"Gudmar {NUMBER}".encode()}))


def run_worker(session):
    session.commit()
    while screen_next_message() or scan_next_file() or search.read_files():
        pass


def list_hits(session, actor, text=NUMBER):
    findings = find_passage(session, actor, Passage(text))
    return sorted((hit.within, hit.excerpt.after, hit.fate) for group in findings.groups for hit in group.hits)


def search_page(office, text):
    with office.foreign_words_allowed():
        return office.post("/diarium/text", data={"text": text})


@pytest.mark.both_databases
def test_a_personnummer_is_found_in_subject_text_and_attachments_in_any_spelling(db_session, director):
    for content in (build_eml(subject="Om 196408233234"), build_eml("Född 1964-08-23-3234."), ATTACHED):
        saved_mail.register(db_session, director, content)
    run_worker(db_session)

    for spelling in (NUMBER, "6408233234", "19640823-3234", "64 08 23 - 3234"):
        assert list_hits(db_session, director, spelling) == [
            ("Meddelande.eml", " (bilaga 1)", Fate.FILE),
            ("Meddelande.eml", " (i texten)", Fate.FILE),
            ("Meddelande.eml", " (i texten)", Fate.FILE),
            ("lista.txt", " (i texten)", Fate.FILE),
        ]
    assert list_hits(db_session, director, SAME_BIRTHDAY) == []


def test_a_personnummer_is_found_in_an_attachment_in_inkommet(db_session, office):
    row = create_inbox_message(db_session, ATTACHED)
    run_worker(db_session)

    assert f"/diarium/inkommet/{row.id}" in search_page(office, NUMBER).tree.xpath("//main//a/@href")


@pytest.mark.both_databases
@pytest.mark.parametrize("cause", ["upgrade", "another key"])
def test_earlier_scans_are_made_again_and_the_page_says_so_meanwhile(
    app, db_session, office, director, cause, monkeypatch
):
    saved_mail.register(db_session, director, build_eml(NUMBER))
    saved_mail.register(db_session, director, build_eml("Inget särskilt."))
    run_worker(db_session)
    if cause == "upgrade":
        db_session.execute(update(FileScan).values(numbers=None, key_id=None))
    else:
        monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], secret_key="k" * 40))
    assert count_unsearched(db_session, Passage(NUMBER)).waiting_count == 1
    if cause == "upgrade":
        words = search_page(office, NUMBER).words
        assert ("Inga träffar" in words, "All e-post är inte genomsökt ännu" in words) == (False, True)

    run_worker(db_session)

    assert count_unsearched(db_session, Passage(NUMBER)).waiting_count == 0
    assert len(list_hits(db_session, director)) == 1


def test_a_message_is_found_by_its_text_as_soon_as_it_is_registered(db_session, director):
    saved_mail.register(db_session, director, build_eml(f"Drevmalm, {NUMBER}"))

    assert [len(list_hits(db_session, director, text)) for text in (NUMBER, "Drevmalm")] == [1, 1]


def test_what_the_worker_scans_during_a_search_is_found_or_said_to_wait(db_session, director, monkeypatch):
    saved_mail.register(db_session, director, ATTACHED)
    scan = passage_search.scan

    def scan_before_the_worker(session, passage):
        found = scan(session, passage)
        run_worker(session)
        return found

    monkeypatch.setattr(passage_search, "scan", scan_before_the_worker)
    findings = find_passage(db_session, director, Passage(NUMBER))

    assert (findings.count, findings.unsearched_post.waiting_count) == (0, 2)


def test_words_in_post_that_awaits_the_index_are_not_said_to_be_missing(db_session, office, director):
    saved_mail.register(db_session, director, ATTACHED)

    assert "Inga träffar" not in search_page(office, "Drevmalm").words
    run_worker(db_session)
    assert "Inga träffar" in search_page(office, "Drevmalm").words


def test_a_number_that_is_blanked_in_the_files_name_is_still_found_in_the_message(db_session, director):
    content = build_eml(subject=f"Om {NUMBER}")
    original = saved_mail_services.store_original(
        db_session, actor=director, content=content, filename=f"Om {NUMBER}.eml"
    )
    facts = saved_mail_services.propose_record(db_session, read_message(content)).facts
    saved_mail_services.register_message(
        db_session, actor=director, file_version_id=original.id, case_id=None, facts=facts
    )
    run_worker(db_session)

    blank_passage(
        db_session, actor=director, findings=find_passage(db_session, director, Passage(NUMBER)), ground=GROUND
    )

    assert list_hits(db_session, director) == [("Om (texten är gallrad).eml", " (i texten)", Fate.FILE)]


@pytest.mark.both_databases
def test_a_dropped_message_is_found_until_it_is_cancelled(db_session, office):
    upload = (BytesIO(build_eml("Det gäller Drevmalm.")), "brev.eml")
    path = office.post("/diarium/e-post", data={"message": upload}).location

    page = search_page(office, "Drevmalm")
    office.post(f"{path}/avbryt")

    assert path in page.tree.xpath("//main//a/@href")
    assert "Öppna det och välj Avbryt" in page.words
    assert "Inga träffar" in search_page(office, "Drevmalm").words


def test_the_pages_name_the_mailbox_and_the_copy_from_an_upgrade(db_session, office, director):
    record = saved_mail.register(db_session, director, ATTACHED)
    case = f"/diarium/{record.case_id}"
    paths = [f"{case}/handling/1/gallra", f"{case}/fil/{record.files[1].file_version_id}/gallra"]

    for page in (*map(office.get, paths), search_page(office, "Drevmalm")):
        assert "i förbundets brevlåda" in page.words
        assert "kopior från uppgraderingar" in page.words
