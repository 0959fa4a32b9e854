"""The rules of writing in every form that autosaves, and what becomes of the texts that are kept."""

import json
from dataclasses import dataclass
from urllib.parse import urljoin, urlsplit

import pytest
from sqlalchemy import select

from app.config import ROOT
from app.funding.applications.forms.section import SectionForm
from app.funding.applying.forms.budget import BudgetForm
from app.funding.applying.services import drafts
from app.funding.preparation.forms import OpinionForm
from app.funding.preparation.forms.group_meetings import GroupMeetingForm
from app.funding.reports.forms import ReportForm
from app.kernel.core.actor import Role
from app.kernel.database import wordings
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.wordings import EarlierWording
from app.meetings.agenda.forms import AuthorForm, HeadingForm, ItemForm
from app.meetings.agenda.models import AgendaItem
from app.meetings.minutes.forms import ParagraphForm
from app.meetings.reader.routes.note_form import NoteForm
from app.records.erasure import services as erasure
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.retention.services.unsent import delete_draft
from app.reporting.annual_report import forms as annual_report
from tests.factories import cycle, meetings, year_documents
from tests.factories.applications import create_application
from tests.factories.people import create_login, create_person, create_seat
from tests.factories.reports import create_initiative
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation, get_latest_round
from tests.integration.funding.preparation.test_meeting_page import create_round_of_three
from tests.support.html_client import HtmlClient, form_values
from tests.support.writing import list_form_classes

pytestmark = pytest.mark.usefixtures("clock")
JSON = {"Accept": "application/json"}
TEXT = "En bakgrund som tog lång tid att skriva."
AGENDA, MINUTES = "/sammantraden/2017-02-24", "/sammantraden/2016-11-18"


@dataclass
class Writing:
    """A page with a form that autosaves, and the pages that must name its draft."""

    client: HtmlClient
    page: str
    final_steps: tuple[str, ...]
    form_id: str | None = None
    lists: tuple[str, ...] = ()

    def find_form(self):
        forms = self.client.get(self.page).tree.xpath("//form[@data-autosave]")
        return next(form for form in forms if self.form_id in {None, form.get("id")})

    def save(self, **values):
        form = self.find_form()
        action = urlsplit(urljoin(self.page, form.get("action"))).path
        return self.client.post(action, data=form_values(form) | values, headers=JSON)


def get_item(session):
    return session.scalars(select(AgendaItem).order_by(AgendaItem.id)).first()


def write_item(session, world, as_user, form_id="arende", page="?oppen={}"):
    meetings.create_meeting(session, world)
    item, agenda = get_item(session), f"{AGENDA}/dagordning"
    steps = (f"{AGENDA}/kallelse",)
    return Writing(as_user(world.director), agenda + page.format(item.id), steps, form_id.format(item.id), (agenda,))


def write_heading(session, world, as_user):
    return write_item(session, world, as_user, "rubrik-{}", "")


def write_as_author(session, world, as_user):
    return write_item(session, world, as_user, page="/{}/skriv")


def write_paragraph(session, world, as_user):
    paragraph = cycle.load_minutes_facts(session, cycle.create_closed_meeting(session, world)).at(2)
    editor, form_id = f"{MINUTES}/protokoll/skriv", f"paragraf-{paragraph.id}"
    return Writing(as_user(world.director), f"{editor}?oppen=2", (f"{MINUTES}/las",), form_id, (editor,))


def write_rough_note(session, world, as_user):
    text = write_paragraph(session, world, as_user)
    return Writing(text.client, text.page, (), text.form_id.replace("paragraf", "paragrafanteckning"))


def write_in_meeting_mode(session, world, as_user):
    cycle.open_with_duties(session, world, cycle.create_summoned_meeting(session, world))
    return Writing(as_user(world.director), f"{MINUTES}/motet", (), lists=(f"{MINUTES}/las",))


def write_note(session, world, as_user):
    meetings.send_summons(session, world, meetings.create_meeting(session, world))
    return Writing(as_user(world.chair), f"{AGENDA}/las-handlingar", ())  # a note is never sent


def create_applicant(session):
    person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
    create_seat(session, person, Role.APPLICANT)
    return person


def write_application(session, _world, as_user, key="need"):
    person = create_applicant(session)
    user = create_login(session, person)
    url = f"/ansokningar/{create_application(session, applicant=person).id}"
    return Writing(as_user(user), f"{url}/del/{key}", (f"{url}/skicka-in",), lists=(f"{url}/kontroll",))


def write_budget(session, world, as_user):
    return write_application(session, world, as_user, "budget")


def write_opinion(session, world, as_user):
    application = create_application_in_preparation(session, world)
    url = f"/ansokningar/{application.id}"
    opinion = get_latest_round(session, application).opinions[0]
    return Writing(as_user(world.group_users[0]), url, (f"{url}/beredning/yttrande/{opinion.id}/skicka",))


def write_group_meeting(session, world, as_user):
    create_round_of_three(session, world)
    return Writing(as_user(world.director), "/ansokningar/grupper/1", ())  # the form itself hands it over


def write_report(session, world, as_user):
    person = create_applicant(session)
    url = f"/insatser/{create_initiative(session, cycle.office(world), owner=person).id}/rapporter/1"
    return Writing(as_user(create_login(session, person)), f"{url}/skriv", (), lists=(f"{url}/skicka",))


def write_annual_report(session, world, as_user):
    year_documents.import_books(session, world)
    document = year_documents.create_written_document(session, world)
    page = f"{document.path}/avsnitt/{document.sections[0].id}"
    return Writing(as_user(world.director), page, (f"{document.path}/las",))


CASES = {
    write_item: ("meetings/agenda/_rows.html", ItemForm),
    write_heading: ("meetings/agenda/_rows.html", HeadingForm),
    write_as_author: ("meetings/agenda/write_item.html", AuthorForm),
    write_paragraph: ("meetings/minutes/editor.html", ParagraphForm),
    write_in_meeting_mode: ("meetings/minutes/_room_sheet.html", ParagraphForm),
    write_note: ("meetings/reader/_parts.html", NoteForm),
    write_rough_note: ("meetings/minutes/_rough_note.html", NoteForm),
    write_application: ("funding/applying/section.html", SectionForm),
    write_budget: ("funding/applying/budget.html", BudgetForm),
    write_opinion: ("funding/preparation/_own_opinion.html", OpinionForm),
    write_group_meeting: ("funding/preparation/group_meeting.html", GroupMeetingForm),
    write_report: ("funding/reports/write.html", ReportForm),
    write_annual_report: ("reporting/annual_report/section.html", annual_report.SectionForm),
}


def list_kept(session):
    return list(session.scalars(select(EarlierWording.words).order_by(EarlierWording.id)))


@pytest.mark.sqlite_only
def test_every_form_that_autosaves_has_a_case():
    folder = ROOT / "templates"
    templates = {
        path.relative_to(folder).as_posix()
        for path in folder.rglob("*.html")
        if any(sign in path.read_text() for sign in ("autosave=", "data-autosave"))
    }
    assert {name for name in templates if not name.startswith(("components/", "devtools/"))} == {
        template for template, _ in CASES.values()
    }
    classes = {form for form in list_form_classes() if form.autosaved}
    assert classes - {form for _, form in CASES.values()} == set()


@pytest.mark.sqlite_only
@pytest.mark.parametrize("case", CASES, ids=lambda case: case.__name__)
def test_the_rules_hold(case, db_session, world, as_user):
    writing = case(db_session, world, as_user)
    form = writing.find_form()
    assert form.get("autocomplete") == "off"

    if CASES[case][1].text_owner and (texts := form.xpath(".//textarea[@name != 'heading']/@name")):
        name = str(texts[0])
        assert writing.save(**{name: TEXT}).status_code == 200
        saved = writing.save(**{name: "x"})
        assert list_kept(db_session)[-1] == TEXT
        assert TEXT in saved.json["wordings"]
        assert writing.find_form().xpath(f".//*[@data-wording='{name}']/*[@data-words]/text()")[0] == TEXT

    draft = form_values(form).get("copy") or urlsplit(urljoin(writing.page, form.get("action"))).path
    for address in (*writing.final_steps, *writing.lists):
        page = writing.client.get(address)
        [rows] = page.tree.xpath("//@data-unsent-drafts")
        [href] = [href for name, _, href in json.loads(rows) if name == draft]
        assert writing.client.get(href).tree.xpath("//form[@data-autosave]")
        assert address in writing.lists or page.tree.xpath("//form[@data-final-step]")


@pytest.fixture
def item(db_session, world, as_user):
    """An agenda item whose background has been replaced."""
    writing = write_item(db_session, world, as_user)
    writing.save(background=TEXT)
    writing.save(background="x")
    assert list_kept(db_session) == [TEXT]
    return writing


def test_a_removed_clause_is_kept_but_a_moved_one_is_not(item, db_session):
    first, second = "avsätta medel till samordnaren under tre år", "uppdra åt kansliet att teckna en överenskommelse"
    item.save(**{"clauses-0": first, "clauses-1": second})
    before = list_kept(db_session)

    item.save(**{"clauses-0": second, "clauses-1": first})
    assert list_kept(db_session) == before
    item.save(**{"clauses-1": ""})
    assert list_kept(db_session) == [*before, first]


def test_a_save_that_is_refused_keeps_nothing(item, db_session):
    stale = form_values(item.find_form())
    item.save(background="Kollegans långa och genomarbetade text om ärendet.")

    assert item.save(**stale | {"background": "y"}).status_code == 409
    assert list_kept(db_session) == [TEXT]


def test_the_conflict_page_marks_and_keeps_a_small_change_that_is_overruled(item, db_session):
    item.save(background=f"{TEXT} Det kostar 480 000 kr.")
    stale, theirs = form_values(item.find_form()), f"{TEXT} Det kostar 380 000 kr."
    item.save(background=theirs)
    action = item.find_form().get("action")

    conflict = item.client.post(action, data=stale | {"background": f"{TEXT} Det kostar 480 000 kr. Bra."})
    assert conflict.tree.xpath("//mark/text()") == ["380 000"]
    [form] = conflict.tree.xpath("//form[@data-leave-warning]")
    assert item.client.post(action, data=form_values(form)).status_code == 303

    assert list_kept(db_session) == [TEXT, theirs]


def test_deleting_piece_by_piece_keeps_the_whole_once(item, db_session):
    for text in (TEXT, TEXT[:15], ""):
        item.save(background=text)
    assert list_kept(db_session) == [TEXT]


def test_a_writer_deletes_a_wording_but_only_of_her_own_form(item, db_session):
    other = wordings.Owner("meeting", get_item(db_session).meeting_id)
    wordings.keep(db_session, other, [wordings.Text("details", "Övrigt", "En annan text.")], user_id=None)

    saved = item.save(delete_wording=list(db_session.scalars(select(EarlierWording.id))))

    assert saved.json["wordings"] == ""
    assert list_kept(db_session) == ["En annan text."]


def test_only_writers_read_a_wording(item, db_session, world, as_user):
    meetings.send_summons(db_session, world, get_item(db_session).meeting)
    member = as_user(world.chair)

    for address in (item.page, f"{AGENDA}/las-handlingar"):
        assert TEXT not in member.get(address, follow_redirects=True).text


def test_wordings_go_with_a_removed_item(item, db_session):
    assert item.client.post(f"{AGENDA}/dagordning/{get_item(db_session).id}/ta-bort").status_code == 303
    assert list_kept(db_session) == []


def test_wordings_go_after_thirty_days(item, db_session, clock):
    clock.move(days=30)
    wordings.delete_expired(db_session)
    assert list_kept(db_session) == [TEXT]
    clock.move(days=1)
    wordings.delete_expired(db_session)
    assert list_kept(db_session) == []


def test_wordings_of_an_application_stay_out_of_the_log_and_go_with_the_draft(db_session, client, sign_in):
    draft = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    db_session.flush()
    writing = Writing(client, f"/ansokningar/{draft.id}/del/need", ())
    name = str(writing.find_form().xpath(".//textarea/@name")[0])
    writing.save(**{name: TEXT})
    writing.save(**{name: ""})
    assert list_kept(db_session) == [TEXT]
    assert TEXT not in str(db_session.execute(select(AuditEntry.sentence, AuditEntry.details)).all())

    delete_draft(db_session, erasure.record_act(db_session, None, "utkast", Ground(GroundKind.NEVER_SENT, "")), draft)

    assert list_kept(db_session) == []
