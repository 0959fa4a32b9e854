"""Medlemssamråd: by link, by letter, and on to the board's item."""

import io
import re
from datetime import date

import docx
import pytest
from sqlalchemy import select

from app.association.outgoing.queries import find_case_id_of_sent
from app.finance.budget import queries
from app.finance.budget.domain import SENTENCES
from app.finance.budget.services import consultation
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.models import Annex
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.models import DutyDone
from app.reporting.annual_report.services import drafts
from tests.factories.leaving import record_leaving
from tests.factories.meetings import create_meeting
from tests.factories.people import actor_for
from tests.support.returned_links import assert_replaced

HOME, ACT = "/samrad/2018", "/samrad/2018/andra"


def extract_answer_link(mail):
    return re.search(r"/samrad/svar/\S+", mail.body)[0]


def post_answer(client, link, **form_values):
    data = client.get(link).form() | {"stance": "remarks", "answered_by": "Siv Alm, chef"} | form_values
    return client.post(link, data=data, follow_redirects=True)


def test_members_answer_once_each_and_the_board_gets_the_views_as_an_annex(desk, new_client, outbox):
    meeting, member = create_meeting(desk.session, desk.world), new_client()
    desk.draft()
    desk.fill(HOME, {f"email-{desk.ids[-1]}": "kansli@norrsele.example"})
    assert "redan utskickat" in desk.send(HOME, desk.sent).words
    (mail,) = outbox()
    link = extract_answer_link(mail)
    desk.fill("/budget/2018/1/andra", {"individual-0": "1"})
    assert "har ändrats sedan förslaget skickades ut" in desk.client.get(HOME).words
    assert "utskickad på samråd" in desk.press("ta-bort").words

    assert "5 000 000" in " ".join(member.get(link).words.split())
    assert member.get(f"{link}/forslag.docx").data == desk.client.get(f"{HOME}/forslag.docx").data
    assert "Skriv medlemmens synpunkter" in post_answer(member, link).words
    assert "personnummer" in post_answer(member, link, text="Om 19121212-1212").words
    post_answer(member, link, text="Mer till kusten.")
    post_answer(member, link, text="Mer till kusten.", version=0)
    assert "Svaret har ändrats" in post_answer(member, link, text="Sent", version=0).words
    post_answer(member, link, text="Mer till inlandet.")
    assert [email.heading[:8] for email in outbox()[1:]] == ["Ert svar"] * 2
    member_url = f"{HOME}/medlemmar/{desk.ids[0]}"
    assert "skickades ut" in post_answer(desk.client, member_url, stance="agrees", answered_on="1/2 2017").words
    assert "eller ett tidigare" in post_answer(desk.client, member_url, stance="agrees", answered_on="16/2 2017").words
    post_answer(desk.client, member_url, stance="agrees")
    assert "redan svarat" in desk.send(ACT, {"do": "ta-tillbaka"}).words
    assert desk.client.get(f"{HOME}/svar.docx").data.startswith(b"PK")

    assert "2 av 5 medlemmar har svarat" in desk.send(ACT, {"do": "avsluta"}).words
    assert [*desk.duties()] == ["consultation"]
    assert "är redan avslutat." in desk.send(ACT, {"do": "avsluta"}).words
    late = {"stance": "agrees", "answered_by": "Siv"}
    assert "Samrådet är avslutat" in member.post(link, data=late).words
    desk.fill("/budget/2018/1/styrelsen", meeting=meeting.id)
    case_id = queries.find_budget_year(desk.session, 2018).case_id
    assert find_case_id_of_sent(desk.session, [mail.message_id]) == case_id
    item = agenda_queries.find_item_about_case(desk.session, meeting_id=meeting.id, case_id=case_id)
    titles = desk.session.scalars(select(Annex.title).order_by(Annex.id))
    assert [title[:13] for title in titles] == ["Förslag till ", "Medlemssamråd"]
    assert "2 av 5 medlemmar har svarat" in item.background
    annex = docx.Document(io.BytesIO(desk.client.get(f"{HOME}/svar.docx").data))
    assert [paragraph.text for paragraph in annex.paragraphs if "Mer till" in paragraph.text] == ["Mer till inlandet."]


def test_new_link_replaces_old_and_budget_decision_ends_consultation(desk, client, outbox, clock):
    assert "inget budgetförslag" in desk.send(HOME, {"due_on": "2017-03-01"}).words
    desk.draft()
    assert "i dag eller senare" in desk.fill(HOME, due_on="2017-02-14").words
    desk.fill(HOME)
    for _ in range(2):
        desk.fill(f"{HOME}/medlemmar/{desk.ids[0]}/lank", email="af@example.se")
        clock.move(minutes=2)  # sooner, it counts as a double click
    old, new = map(extract_answer_link, outbox())
    assert [client.get(link).status_code for link in (old, new)] == [404, 200]
    desk.send(ACT, {"do": "ta-tillbaka"})
    assert client.get(new).status_code == 404

    desk.fill(HOME)
    desk.send(ACT, {"do": "avsluta"})
    desk.send(ACT, {"do": "oppna"})
    assert desk.duties() == {}
    desk.enter()
    assert [*desk.duties()] == ["consultation", "budget"]
    assert "har ändrats" in desk.send(ACT, {"do": "oppna"}).words


def test_the_whole_verksamhetsplan_goes_out_once_nothing_stops_it(desk, outbox):
    desk.share()
    desk.draft()
    document = drafts.create_document(desk.session, actor=desk.actor, kind=PaperKind.PLAN, year=2018)

    def write(text):
        for section in document.sections:
            section_args = {"section_id": section.id, "version": section.version_id, "heading": section.heading}
            drafts.save_section(desk.session, actor=desk.actor, document_id=document.id, text=text, **section_args)

    write("Om 19121212-1212.")
    assert "Bara budgeten skickas ut" in desk.client.get(HOME).words
    write("Förbundet fortsätter som förut.")
    desk.fill(HOME, {f"email-{desk.ids[0]}": "af@example.se"})

    assert outbox()[0].attachments[0]["filename"].startswith("Verksamhetsplan och budget 2018")


def test_a_budget_changed_after_the_page_was_opened_is_not_sent(desk):
    desk.draft()
    older = desk.client.get(HOME).form()
    desk.fill("/budget/2018/1/andra", {"individual-0": "1"})

    refused = desk.send(HOME, older)

    assert queries.find_consultation(desk.session, 2018) is None
    desk.send(HOME, refused.form())
    assert queries.find_consultation(desk.session, 2018) is not None


def test_a_link_takes_ten_answers_and_none_long_after_the_last_day(desk, new_client, outbox, clock):
    member, email = new_client(), "kansli@norrsele.example"
    desk.draft()
    desk.fill(HOME, {f"email-{desk.ids[-1]}": email})
    link = extract_answer_link(outbox()[0])

    responses = [post_answer(member, link, text=f"Synpunkt {n}") for n in range(11)]

    assert [response.status_code for response in responses] == [200] * 10 + [429]
    assert SENTENCES["consultation.link_used_up"] in responses[-1].words  # no day to wait for
    assert len(outbox()) == 11
    form = member.get(link).form() | {"text": "Långt senare"}
    clock.move(days=100)
    assert member.post(link, data=form).status_code == 422
    assert 'name="stance"' not in member.get(link).text
    view = queries.find_consultation(desk.session, 2018).views[0]
    with pytest.raises(DomainError, match="too_late_for_link"):
        consultation.resend_link(desk.session, actor=desk.actor, view=view, version=view.version_id, email=email)
    assert len(outbox()) == 11


def test_a_link_that_comes_back_in_post_is_replaced_and_the_answer_stays(desk, new_client, outbox):
    member = new_client()
    desk.draft()
    desk.fill(HOME, {f"email-{desk.ids[-1]}": "kansli@norrsele.example"})
    link = extract_answer_link(outbox()[0])
    post_answer(member, link, text="Mer till kusten.")

    new_link = assert_replaced(desk.session, member, outbox, link, "kansli@norrsele.example")

    assert member.get(new_link).value("text") == "Mer till kusten."


def test_the_address_of_somebody_who_has_left_is_refused(desk, outbox):
    gone = desk.world.group_users[0]
    record_leaving(desk.session, actor_for(desk.world.director), gone.person_id)
    desk.draft()

    refused = desk.fill(HOME, {f"email-{desk.ids[-1]}": gone.email})

    assert "tillhör någon som har slutat" in refused.words
    assert outbox() == []


def test_a_consultation_that_did_not_arrive_leads_to_the_members_address(desk, outbox):
    desk.draft()
    desk.fill(HOME, {f"email-{desk.ids[-1]}": "kansli@norrsele.example"})
    (mail,) = outbox()
    mail.failed_at = mail.created_at

    assert f"{HOME}/medlemmar/{desk.ids[-1]}/lank" in desk.client.get("/brev").tree.xpath("//a/@href")


def test_a_consultation_held_at_a_meeting_is_named_instead_of_urged(desk):
    desk.draft()
    pages = ("/budget/2018/1", "/budget/2018/1/styrelsen")
    assert ["ska få yttra sig" in desk.client.get(page).words for page in pages] == [True, True]
    desk.session.add(DutyDone(year=2017, kind=DutyKind.CONSULTATION, done_on=date(2017, 2, 1), reference="Ärende 7"))

    for page in pages:
        words = desk.client.get(page).words
        assert ("ska få yttra sig" in words, "1 februari 2017 (Ärende 7)" in words) == (False, True)
