"""The page where the office writes the agenda: a row for each item, one of them open."""

from collections.abc import Iterator
from datetime import date
from http import HTTPStatus
from typing import Any, cast

from flask import Response, redirect, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts.services.send_check import check_before_send
from app.association.organisation.queries import settings as settings_queries
from app.association.register.services import hooks as register_hooks
from app.association.register.services import readers
from app.documents.confirmations.queries import list_open
from app.documents.files.domain import ACCEPT
from app.kernel.core import clock
from app.kernel.core.settings import settings
from app.kernel.database import db, secrecy
from app.kernel.http import web
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import Form
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import forms, queries, services
from app.meetings.agenda.domain.annexes.annex_offers import OfferButton
from app.meetings.agenda.domain.annexes.annex_withdrawal import STATUS_WORDS
from app.meetings.agenda.domain.items.agenda import KIND_WORDS
from app.meetings.agenda.domain.meeting import progress, states
from app.meetings.agenda.domain.meeting.panels import PanelLack
from app.meetings.agenda.domain.summons import deadline
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.queries.annexes.shared_annexes import list_shared_annexes
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.items import earlier_items
from app.meetings.agenda.queries.meeting.meetings import MeetingWhole
from app.meetings.agenda.queries.summons import accepted_warnings, deliveries
from app.meetings.agenda.queries.summons.personal_links import list_link_reader_ids
from app.meetings.agenda.routes import page_helpers
from app.meetings.agenda.routes.items import case_links
from app.meetings.agenda.routes.meeting import planning
from app.meetings.agenda.services.items.agenda import find_new_position


def redirect_to_item(day: date, item_id: int | None) -> Response:
    """Redirect to the agenda with this item open."""
    return cast("Response", redirect(page_helpers.item_url(day, item_id), HTTPStatus.SEE_OTHER))


def redirect_to_row(day: date, item_id: int | str) -> Response:
    """Redirect to an item's row. The item that the request's ``?oppen=`` names stays open."""
    open_id = request.args.get("oppen", type=int)
    anchor = f"arende-{item_id}" if item_id else None
    return web.redirect_to("meetings.agenda", day=day, oppen=open_id, _anchor=anchor)


def build_item_form(item: AgendaItem | None, **kwargs: Any) -> forms.ItemForm:
    cases = queries.map_case_choices(db.session(), item)
    return forms.ItemForm.for_item(item, cases, subordinate=is_under_other_questions(), **kwargs)


def is_under_other_questions() -> bool:
    """Return whether new items go last, as sub-items of Övriga frågor."""
    return request.args.get("under") == "ovriga"


def render_sheet(
    meeting: Meeting,
    open_id: int | None = None,
    *,
    item_form: forms.ItemForm | None = None,
    new_form: forms.NewHeadingsForm | None = None,
    refused: Form | None = None,
) -> web.ViewResponse:
    """Render the agenda editor; the status is 422 if a given form has errors.

    A submitted form is shown in place of the one that would be built. An ``item_form`` without
    ``open_id`` is an item that is not stored yet. ``refused`` is another form about the open item,
    whose errors are shown in its row.
    """
    session = db.session()
    whole = deliveries.load_meeting_whole(session, meeting)
    items, facts = whole.items, _build_facts(session, whole)
    open_item = next((item for item in items if item.id == open_id), None)
    stored_item = None
    if open_item:
        stored_item = item_queries.get_item(session, meeting_id=meeting.id, item_id=open_item.id)
        item_form = item_form or build_item_form(stored_item, formdata=None)
    under = is_under_other_questions()
    charter = settings_queries.get_charter(session)
    added_ids = request.args.getlist("nya", type=int)
    offers: dict[int, list[OfferButton]] = {}
    for offer in services.list_offers(session, meeting, items, open_id):
        offers.setdefault(offer.item_id, []).append(offer)
    html = render_template(
        "meetings/agenda/sheet.html",
        meeting=meeting,
        items=items,
        open_item=open_item,
        item_form=item_form,
        refused=refused or item_form,
        heading_versions=forms.HeadingForm.list_versions(items),
        new_form=new_form or forms.NewHeadingsForm(formdata=None),
        new_position=find_new_position(session, items, subordinate=under),
        under=under,
        has_close=any(item.is_close for item in items),
        pasted=[item.id for item in items if item.id in added_ids],
        times=page_helpers.list_item_start_times(items, meeting.starts_at),
        kinds=KIND_WORDS,
        since=page_helpers.get_changes_since_summons(whole),
        offers=offers,
        link_notes=list_open(session, f"summons:{meeting.id}", case_links.list_link_notes(session, meeting, items)),
        left_annexes=[annex for annex in list_shared_annexes(session, meeting) if annex.is_left_readable],
        differences=earlier_items.list_differences(session, items),
        status_words=STATUS_WORDS,
        exposures=_list_readers_if_marked(stored_item) if stored_item else (),
        doubtful_ids={item.id for item in facts.items if progress.has_open_doubt(facts, item)},
        waiting=planning.list_waiting_rows(session, meeting),
        lead=charter.proposal_words,
        last_day=deadline.last_summons_day(meeting.day, charter.summons_days),
        awaits_record=progress.awaits_record(meeting.state, meeting.hours.last_day, clock.today()),
        accept=ACCEPT,
        max_upload=settings().max_upload,
        checks=_list_checks(session, whole, facts),
        details=_load_item_details(session, stored_item) if stored_item else None,
    )
    has_errors = any(form and form.summary_errors for form in (item_form, new_form, refused))
    return html, HTTPStatus.UNPROCESSABLE_ENTITY if has_errors else HTTPStatus.OK


def render_regions(meeting: Meeting) -> dict[str, str]:
    """Return by id the parts of the page that an autosave may have changed."""
    session = db.session()
    whole = deliveries.load_meeting_whole(session, meeting)
    checks = _list_checks(session, whole, _build_facts(session, whole))
    return {"kontroller": render_template("meetings/agenda/_checks.html", checks=checks)}


def render_readers_region(item: AgendaItem) -> dict[str, str]:
    """Return who reads the open item, as a part of the page that autosave renews."""
    return {"lasare": render_template("meetings/agenda/_item_readers.html", exposures=_list_readers_if_marked(item))}


def _list_readers_if_marked(item: AgendaItem) -> list[readers.Exposure]:
    """List who reads an item that has a mark, once the agenda has been sent."""
    session = db.session()
    if not states.is_agenda_shared(item.meeting.state, item.meeting.calendar_sequence):
        return []
    return readers.list_exposures_of(session, item) if secrecy.list_grounds(session, item) else []


def _load_item_details(session: Session, item: AgendaItem) -> dict[str, Any]:
    """Load the open item's ruling, co-authors, source matters, history and case sidebar."""
    author_ids = item_queries.list_author_ids(session, item.id)
    names = item_queries.map_possible_authors(session) if author_ids else {}
    return {
        "ruled": item.ruling_texts,
        "authors": [name for person_id, name in names.items() if person_id in author_ids],
        "notified": queries.list_matters_of_item(session, item.id),
        "entries": item_queries.list_item_events(session, item),
        "beside": register_hooks.list_matter_panels(session, item.case_id, require_actor()),
    }


def _build_facts(session: Session, whole: MeetingWhole) -> progress.AgendaFacts:
    is_unsent = whole.meeting.state in states.UNSENT
    summons_days = settings_queries.get_charter(session).summons_days if is_unsent else None
    return accepted_warnings.add_answers(
        session, whole.meeting.id, page_helpers.build_agenda_facts(whole, summons_days)
    )


def _list_checks(session: Session, whole: MeetingWhole, facts: progress.AgendaFacts) -> list[PanelLack]:
    """Return the lines of "Innan du skickar"; the final review has the details."""
    meeting = whole.meeting
    if progress.awaits_record(meeting.state, meeting.hours.last_day, facts.today):
        return page_helpers.add_fix_links(meeting, progress.check_before_meeting(facts))
    checks = page_helpers.add_fix_links(meeting, progress.summarize_before_sending(facts))
    renumbered = page_helpers.add_fix_links(meeting, progress.list_renumbered_references(facts))
    return [*checks, *renumbered, *_check_recipients(session, whole)]


def _check_recipients(session: Session, whole: MeetingWhole) -> Iterator[PanelLack]:
    """Yield findings on who can open the papers."""
    convenees = whole.convened.everybody
    person_ids = [person.person_id for person in convenees if person.email]
    check = check_before_send(session, person_ids, with_own_link=list_link_reader_ids(session, whole.meeting))
    review_url = url_for("meetings.summons", day=whole.meeting.day, _anchor="skicka")
    is_mail_working = check.has_mail_server and check.has_public_address
    if is_mail_working and not check.locked_out and len(person_ids) == len(convenees) > 1:
        yield PanelLack(f"Alla {len(convenees)} kallade kan öppna handlingarna", "", "done")
    if check.locked_out:
        subject = pluralize(len(check.locked_out), "En kallad", "kallade")
        yield PanelLack(f"{subject} kan inte öppna handlingarna", review_url, "info")
