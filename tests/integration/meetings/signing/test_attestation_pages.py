"""The pages where minutes are read, frozen, signed and unlocked."""

from datetime import date
from io import BytesIO

import docx
import pytest
from flask import render_template_string
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.documents.files import services as files
from app.kernel.core.todo import tasks
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import queries, services
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.signing.queries import find_attested_document
from tests.factories import cycle
from tests.factories.people import PASSWORD
from tests.support.paper import map_notes
from tests.support.second_factor import build_signing_credentials, enrol

DAY = "/sammantraden/2016-11-18"
PDF = b"%PDF-1.4\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"


def get_current_version(session, meeting):
    return queries.find_current_version(session, meeting.id)


def test_the_office_reads_the_draft_freezes_it_and_is_led_to_the_attestation(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    office = as_user(world.director)

    draft = office.get(f"{DAY}/protokoll")
    page = office.get(f"{DAY}/las")
    done = office.post(f"{DAY}/las", data=page.form())

    assert "Det här är ett utkast." in draft.words
    assert "Lås protokollet och numrera §§ 1–8" in page.words
    assert (done.status_code, done.location) == (303, f"{DAY}/justering")
    assert get_current_version(db_session, meeting).number == 1
    assert office.get(f"{DAY}/las").location == f"{DAY}/justering"


def test_the_checklist_leads_to_each_place_and_shows_no_button(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    fifth = cycle.load_minutes_facts(db_session, meeting).paragraphs[4]
    paragraph_edits.save_paragraph(
        db_session, actor=None, meeting=meeting, paragraph_id=fifth.id, version=fifth.version, heading=fifth.heading
    )
    office = as_user(world.director)

    page = office.get(f"{DAY}/las")
    note = map_notes(page.text)[f"no_decision:{fifth.id}"]

    assert (note.kind, note.text) == ("blocking", "§ 5: beslutet saknas. Skriv minst en att-sats.")
    assert note.links == {"Rätta": f"{DAY}/protokoll/skriv?oppen=5#clauses"}
    assert "Lås protokollet och numrera" not in page.words
    refused = office.post(f"{DAY}/las", data={"version": "whatever"})
    assert refused.status_code == 422
    assert "§ 5: beslutet saknas." in refused.words


def test_the_checklist_of_an_open_meeting_leads_to_duties_and_attendance(db_session, world, as_user):
    meeting = cycle.create_summoned_meeting(db_session, world)
    open_meeting(db_session, actor=None, meeting=meeting)

    page = as_user(world.director).get(f"{DAY}/las")

    links = {a.get("href").split("#")[0] for a in page.tree.iter("a")}
    assert f"{DAY}/narvaro/uppdrag" in links
    assert f"{DAY}/narvaro/avsluta" not in links  # the lock closes the meeting
    assert "Ingen är utsedd att justera." in page.words
    assert as_user(world.director).get(f"{DAY}/narvaro/uppdrag").status_code == 200


def test_a_text_that_changed_after_it_was_read_is_not_frozen_by_the_button(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    office = as_user(world.director)
    form = office.get(f"{DAY}/las").form()
    first = cycle.load_minutes_facts(db_session, meeting).paragraphs[0]
    paragraph_edits.save_paragraph(
        db_session, actor=None, meeting=meeting, paragraph_id=first.id, version=first.version, heading="En annan rubrik"
    )

    refused = office.post(f"{DAY}/las", data=form)
    again = office.post(f"{DAY}/las", data=refused.form())

    assert refused.status_code == 422
    assert "någon har ändrat det, eller så har Klubba uppdaterats." in refused.words
    assert again.status_code == 303


def test_the_last_signer_reads_the_title_and_the_posting_and_is_told_that_it_is_done(db_session, world, as_user, clock):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    *others, last = cycle.signers(world)
    for user in others:
        cycle.sign(db_session, meeting, version, user)
    credentials = build_signing_credentials(db_session, last, PASSWORD)
    signer = as_user(last)

    page = signer.get(f"{DAY}/justering")
    done = signer.post(f"{DAY}/justering", data=page.form() | credentials)

    (title,) = page.tree.find_class("document-title")
    assert title.text == "Protokoll från styrelsens sammanträde den 18 november 2016"
    word = docx.Document(BytesIO(files.read_content(version.file_version)))
    (sentence,) = (text for text in word.element.xpath("//w:t/text()") if text.startswith("Justeringen av protokollet"))
    assert sentence in page.words
    assert "Protokollet är justerat. Din underskrift var den sista." in signer.get(done.location).words


def test_the_attendance_table_keeps_each_span_whole(app):
    source = '{% from "documents/kinds/_parts.html" import present %}{{ present(d) }}'
    with app.test_request_context():
        html = render_template_string(source, d={"beslutande": [{"namn": "Ingrid", "paragrafer": "§§ 1–4, 6–13"}]})

    assert '<span class="nowrap">§§ 1–4,</span> <span class="nowrap">6–13</span>' in html


def test_a_signer_finds_the_task_reads_and_signs_with_the_password(db_session, world, as_user, clock):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    signer = as_user(world.board_users[2])
    actor = cycle.Actor(world.board_users[2].id, world.board_users[2].person_id, "Kent Arvidsson")
    with signer.application.test_request_context():
        signer_tasks = [t for task_list in tasks(db_session, actor, date(2016, 11, 21)) for t in task_list]

    page_without_totp = signer.get(f"{DAY}/justering")
    enrol(db_session, world.board_users[2])
    page = signer.get(f"{DAY}/justering")
    form = page.form() | build_signing_credentials(db_session, world.board_users[2], PASSWORD)
    wrong = signer.post(f"{DAY}/justering", data={**form, "password": "fel lösenord helt"})
    response = signer.post(f"{DAY}/justering", data=form)

    assert set(page_without_totp.form(f"{DAY}/justering/forsta")) >= {"code", "sha256"}
    assert "Förlängning av tre insatser" in page_without_totp.words, "the minutes are read where they are signed"
    assert "Det är inte en avancerad elektronisk underskrift av dig som person." in page.words

    assert [(t.text, t.href, t.due, t.mine) for t in signer_tasks] == [
        ("Justera protokollet från den 18 november 2016", f"{DAY}/justering", date(2016, 12, 2), True)
    ]
    assert form["sha256"] == version.sha256
    assert wrong.status_code == 422
    assert "Lösenordet stämmer inte." in wrong.words
    assert (response.status_code, response.location) == (303, f"{DAY}/protokoll")
    assert "Du har justerat protokollet." in signer.get(response.location).words
    after = signer.get(f"{DAY}/justering")
    assert "1 av 3 har justerat protokollet, §§ 1–8." in after.words
    assert "Justerat i Klubba 2016-11-21 kl. 14.00, med lösenord och engångskod" in after.words
    assert len(get_current_version(db_session, meeting).attestations) == 1


def list_meeting_links(page):
    return {a.get("href") for a in page.tree.iter("a") if DAY in (a.get("href") or "")}


def test_a_secretary_whose_seat_has_ended_since_still_comes_in_to_sign(db_session, world, as_user):
    cycle.create_frozen_minutes(db_session, world)
    for seat in db_session.scalars(select(Seat).where(Seat.person_id == world.director.person_id)):
        seat.valid_to = date(2016, 11, 20)

    assert as_user(world.director).get(f"{DAY}/justering").status_code == 200


def test_a_signer_whose_seat_has_ended_since_still_reads_and_signs(db_session, world, as_user):
    cycle.create_frozen_minutes(db_session, world)
    user = world.board_users[2]
    enrol(db_session, user)
    seat = db_session.scalars(select(Seat).where(Seat.person_id == user.person_id)).one()
    seat.valid_to = date(2016, 11, 20)
    db_session.flush()
    signer = as_user(user)

    assert f"{DAY}/justering" in list_meeting_links(signer.get(DAY))
    page = signer.get(f"{DAY}/justering")
    opened = {link: signer.get(link).status_code for link in list_meeting_links(page)}
    done = signer.post(f"{DAY}/justering", data=page.form() | build_signing_credentials(db_session, user, PASSWORD))

    assert opened
    assert set(opened.values()) <= {200, 303}
    assert "Du har justerat protokollet." in signer.get(done.location).words
    assert "Läs och justera" not in signer.get(DAY).words
    other = as_user(world.board_users[3])
    assert other.get(f"{DAY}/justering").status_code == 200


def test_rule_att_second_signature_by_the_same_person_shows_an_error(db_session, world, as_user):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    signer = as_user(world.chair)
    credentials = build_signing_credentials(db_session, world.chair, PASSWORD)
    form = signer.get(f"{DAY}/justering").form() | credentials
    signer.post(f"{DAY}/justering", data=form)

    form |= build_signing_credentials(db_session, world.chair, PASSWORD)
    again = signer.post(f"{DAY}/justering", data=form)

    assert again.status_code == 422
    assert "har redan justerat protokollet" in again.words
    assert len(get_current_version(db_session, meeting).attestations) == 1


def test_rule_att_an_older_text_on_the_screen_is_not_signed(db_session, world, as_user):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    signer = as_user(world.chair)
    credentials = build_signing_credentials(db_session, world.chair, PASSWORD)
    form = signer.get(f"{DAY}/justering").form() | credentials
    services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")
    first = cycle.load_minutes_facts(db_session, meeting).paragraphs[0]
    paragraph_edits.save_paragraph(
        db_session, actor=None, meeting=meeting, paragraph_id=first.id, version=first.version, heading="En annan rubrik"
    )
    minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    refused = signer.post(f"{DAY}/justering", data=form)

    assert refused.status_code == 422
    assert "en ny lydelse sedan du läste det" in refused.words


def test_the_sha256_is_shown_in_groups(db_session, world, as_user):
    _, version = cycle.create_frozen_minutes(db_session, world)
    sha = version.sha256

    page = as_user(world.chair).get(f"{DAY}/justering")

    assert " ".join(sha[at : at + 8] for at in range(0, 32, 8)) in page.words


def test_rule_k7_the_page_says_when_the_time_is_out(db_session, world, as_user, clock):
    cycle.create_frozen_minutes(db_session, world)

    def words_on(day):
        clock.stop(f"{day}T14:00")
        return as_user(world.board_users[3]).get(f"{DAY}/justering").words

    early, soon, late = map(words_on, ("2016-11-21", "2016-11-28", "2016-12-03"))
    assert "senast 2 december 2016" in early
    assert "Snart sista dagen" not in early
    assert "Snart sista dagen" in soon
    assert "Tiden har gått ut" in late


def test_the_office_registers_a_signature_on_paper_and_the_scan_can_be_read(db_session, world, as_user):
    cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    form = office.get(f"{DAY}/justering").form(f"{DAY}/justering/papper")
    form |= {"papper-person_ids": str(world.chair.person_id), "papper-file": (BytesIO(PDF), "Sida 1, åäö.pdf")}

    done = office.post(f"{DAY}/justering/papper", data=form, content_type="multipart/form-data")

    assert done.status_code == 303
    page = office.get(f"{DAY}/justering")
    assert "Undertecknat på papper 2016-11-21, registrerat av Inga Stolt." in page.words
    scan = office.get(f"{DAY}/justering/underskrift/{world.chair.person_id}")
    assert scan.data == PDF
    nobody = office.get(f"{DAY}/justering/underskrift/{world.director.person_id}")
    assert nobody.status_code == 404


def test_invalid_paper_signature_shows_a_field_error(db_session, world, as_user):
    cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    form = office.get(f"{DAY}/justering").form(f"{DAY}/justering/papper")
    form |= {
        "papper-person_ids": str(world.chair.person_id),
        "papper-attested_on": "2016-11-31",
        "papper-file": (BytesIO(b"inget"), "sida.pdf"),
    }

    wrong_day = office.post(f"{DAY}/justering/papper", data=form, content_type="multipart/form-data")
    form |= {"papper-attested_on": "2016-11-21", "papper-file": (BytesIO(b"inget"), "sida.pdf")}
    wrong_file = office.post(f"{DAY}/justering/papper", data=form, content_type="multipart/form-data")

    assert wrong_day.status_code == wrong_file.status_code == 422
    assert "Datumet 2016-11-31 finns inte." in wrong_day.words
    assert "Filen sida.pdf" in wrong_file.words


def test_rule_unl_the_office_unlocks_with_a_reason_that_is_kept(db_session, world, as_user):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)
    office = as_user(world.director)

    empty = office.post(f"{DAY}/justering/las-upp", data={"las-upp-reason": ""})
    done = office.post(f"{DAY}/justering/las-upp", data={"las-upp-reason": "Fel belopp i § 5"})
    minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    assert empty.status_code == 422
    assert "Skriv varför protokollet låses upp." in empty.words
    assert (done.status_code, done.location) == (303, DAY)
    page = office.get(f"{DAY}/justering")
    assert "Fel belopp i § 5" in page.words
    assert "0 av 3 har justerat" in page.words


def test_rule_unl_attested_minutes_show_no_way_to_unlock_or_sign(db_session, world, as_user):
    cycle.create_attested_minutes(db_session, world)
    office = as_user(world.director)

    page = office.get(f"{DAY}/justering")
    refused = office.post(f"{DAY}/justering/las-upp", data={"las-upp-reason": "Ändra"})

    assert "Lås upp" not in page.words
    assert f"{DAY}/justering/papper" not in [form.get("action") for form in page.tree.iter("form")]
    assert "Alla har justerat protokollet" in page.words
    assert refused.status_code == 422


def test_the_word_document_is_given_byte_by_byte_as_it_was_frozen(db_session, world, as_user):
    _, version = cycle.create_frozen_minutes(db_session, world)

    answer = as_user(world.chair).get(f"{DAY}/protokoll.docx")

    assert answer.data == files.read_content(version.file_version)
    assert 'filename="protokoll-2016-11-18.docx"' in answer.headers["Content-Disposition"]


def test_the_word_document_of_attested_minutes_has_the_signatures(db_session, world, as_user):
    _, version = cycle.create_attested_minutes(db_session, world)
    signed = find_attested_document(db_session, version.id)

    answer = as_user(world.chair).get(f"{DAY}/protokoll.docx")

    assert signed is not None
    assert answer.data == files.read_content(signed) != files.read_content(version.file_version)


def test_the_page_shows_the_frozen_text_whatever_is_written_afterwards(db_session, world, as_user):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    world.chair.person.family_name = "Nynamn"
    db_session.flush()

    page = as_user(world.director).get(f"{DAY}/protokoll")

    assert meeting.state is MeetingState.ATTESTED
    assert "Bo Almqvist" in page.words
    assert "Nynamn" not in page.words


def test_the_meetings_page_says_what_waits_and_links_to_the_minutes(db_session, world, as_user, clock):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)

    office = as_user(world.director).get(DAY)
    other = as_user(world.board_users[3]).get(DAY)

    assert "Protokollet väntar på din justering." in office.words
    assert "Kent Arvidsson har inte justerat" in office.words
    assert "Läs och justera protokollet" in office.words
    assert "1 av 3 har justerat protokollet." in other.words
    assert "Läs och justera" not in other.words
    assert any(a.get("href") == f"{DAY}/protokoll" for a in office.tree.iter("a"))
    auditor = as_user(world.auditor).get(DAY)
    assert not any(a.get("href") == f"{DAY}/justering" for a in auditor.tree.iter("a"))


@pytest.mark.parametrize(("path", "budget"), [("/protokoll", 11), ("/justering", 30), ("/las", 34), ("", 14)])
def test_pages_stay_within_their_statement_budgets(db_session, world, as_user, counting, path, budget):
    if path == "/las":
        cycle.create_closed_meeting(db_session, world)
    else:
        cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.director)
    office.get(DAY + path)

    with counting() as statements:
        page = office.get(DAY + path)

    assert page.status_code == 200
    assert len(statements) <= budget, "\n".join(statements)
