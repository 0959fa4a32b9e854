"""Possibly secret content is not e-mailed; it is read after logging in (rule O3)."""

from datetime import date

import pytest

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.documents.screening.models import FileScan
from app.kernel.core import clock
from app.meetings.agenda.queries.items import agenda
from tests.factories import meetings as make
from tests.factories.people import create_person
from tests.integration.meetings.agenda.samples import DAY, item_form

OSL = "26 kap. 1 § OSL"


def mark_item(office, db_session, meeting):
    item = next(row for row in agenda.load_agenda(db_session, meeting.id) if row.annexes)
    address = f"{DAY}/dagordning/{item.id}"
    form = item_form(office, address) | {"secrecy": OSL, "do": "save"}
    assert office.post(address, data=form).status_code == 303


def mark_annex(office, _session, _meeting):
    form = office.get(f"{DAY}/bilaga/1/andra").form() | {"secrecy": OSL}
    assert office.post(f"{DAY}/bilaga/1/andra", data=form).status_code == 303


def mark_case(office, db_session, meeting):
    item = next(row for row in agenda.load_agenda(db_session, meeting.id) if row.case_id)
    register_marks.mark_case(
        db_session, actor=None, case_id=item.case_id, mark=Confidentiality(OSL, "Förbundet", date(2017, 2, 15))
    )


@pytest.mark.parametrize("mark", [mark_item, mark_annex, mark_case])
def test_rule_o3_a_summons_with_something_secret_is_read_after_logging_in(
    office, as_user, db_session, world, seed, outbox, mark
):
    mark(office, db_session, seed)
    page = office.get(f"{DAY}/kallelse")
    assert "Kallelsen skickas utan bilaga" in page.words
    assert OSL in page.words

    assert office.post(f"{DAY}/kallelse", data=page.form()).status_code == 303

    assert len(outbox()) == 12
    for email in outbox():
        assert email.attachments == []
        assert "Kallelsen läses efter inloggning" in email.body
    words = as_user(world.board_users[2]).get(DAY).words
    assert f"Sekretess: {OSL}" in words


def test_content_released_with_a_reason_is_attached_and_not_flagged_again(office, db_session, world, seed, outbox):
    mark_item(office, db_session, seed)
    form = office.get(f"{DAY}/kallelse").form() | {"release_reason": "Prövat: inget skyddas."}
    assert office.post(f"{DAY}/kallelse", data=form).status_code == 303
    assert all(email.attachments for email in outbox())

    item = agenda.load_agenda(db_session, seed.id)[0]
    url = f"{DAY}/dagordning/{item.id}"
    office.post(url, data=item_form(office, url) | {"heading": "Nytt", "do": "save"})

    assert "utan bilaga" not in office.get(f"{DAY}/kallelse").words


def test_a_personnummer_in_a_summons_is_read_after_logging_in(office, db_session, world, seed, outbox):
    item = agenda.load_agenda(db_session, seed.id)[0]
    url = f"{DAY}/dagordning/{item.id}"
    fields = {"background": "Anna, 811228‑­9874, föredrar.", "do": "save"}
    office.post(url, data=item_form(office, url) | fields)

    page = office.get(f"{DAY}/kallelse")
    office.post(f"{DAY}/kallelse", data=page.form())

    assert "personnummer (811228" in page.words
    assert "9874…" not in page.words
    assert outbox()
    assert not [email for email in outbox() if email.attachments]


def test_another_number_with_the_same_beginning_is_asked_about_again(office, db_session, seed):
    item = agenda.load_agenda(db_session, seed.id)[0]
    address = f"{DAY}/dagordning/{item.id}"

    def write(number):
        typed = {"background": f"Projekt {number} avslutas.", "do": "save"}
        office.post(address, data=item_form(office, address) | typed)

    write("811228-9874")
    form = office.get(f"{DAY}/kallelse").form() | {"release_reason": "Det är ett projektnummer."}
    assert office.post(f"{DAY}/kallelse", data=form).status_code == 303
    write("8112289874")
    assert "personnummer (" not in office.get(f"{DAY}/kallelse").words

    write("811228-9171")

    assert "personnummer (811228-…)" in office.get(f"{DAY}/kallelse").words


def test_hidden_content_in_an_annex_is_flagged_before_sending(office, db_session, seed):
    paper = agenda.list_annexes(db_session, seed.id)[0]
    db_session.add(FileScan(sha256=paper.sha256, looked_at=clock.now(), finds=[["comment", "sidan 3", ""]]))

    page = office.get(f"{DAY}/kallelse")

    assert f"Bilaga 1, {paper.title}, sidan 3: kommentar" in page.words
    assert "utan bilaga" not in page.words


def test_revised_summons_email_omits_the_changes_when_something_is_secret(office, db_session, world, seed, outbox):
    mark_item(office, db_session, seed)
    make.send_summons(db_session, world, seed)
    item = next(row for row in agenda.load_agenda(db_session, seed.id) if row.secrecy)
    url = f"{DAY}/dagordning/{item.id}"
    office.post(url, data=item_form(office, url) | {"heading": "Om Anna", "do": "save"})

    make.send_summons(db_session, world, seed)

    assert not [email for email in outbox() if "Om Anna" in email.body or email.attachments]


def test_sender_sees_which_recipients_cannot_log_in(office, db_session, seed):
    guest = create_person(db_session, "Siv Gäst", email="siv@gast.example")
    mark_item(office, db_session, seed)
    form = office.get(f"{DAY}/kallade").form()
    office.post(f"{DAY}/kallade", data=form | {f"person-{guest.id}": "other"})

    assert "på annat sätt: Siv Gäst" in office.get(f"{DAY}/kallelse").words


def test_without_marks_the_document_is_attached(office, seed, outbox):
    page = office.get(f"{DAY}/kallelse")
    office.post(f"{DAY}/kallelse", data=page.form())

    assert "utan bilaga" not in page.words
    assert all(len(email.attachments) == 1 for email in outbox())
