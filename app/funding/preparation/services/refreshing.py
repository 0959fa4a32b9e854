"""Update an application's proposed ruling and agenda items when the office changes its registered facts."""

from collections.abc import Iterator
from contextlib import contextmanager

from sqlalchemy.orm import Session

from app.funding.applications.models import Application
from app.funding.applications.queries import get_case_id
from app.funding.preparation.services import briefs
from app.funding.preparation.services.agenda import build_default_background, list_application_papers
from app.funding.rulings import queries
from app.funding.rulings.queries.agenda import find_placement
from app.funding.rulings.services import following, proposals
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.text.notation import Notation
from app.kernel.text.stored_text import join_texts
from app.meetings.agenda.domain import AGENDA_OPEN
from app.meetings.agenda.queries import list_items_about_case
from app.meetings.agenda.services import edit_item
from app.meetings.agenda.services.annexes import attach_stored_files


@contextmanager
def refreshing_agendas(session: Session, actor: Actor, application: Application) -> Iterator[None]:
    """Wrap a change of the facts, and then bring the proposal and the items on open agendas up to date.

    The heading, background and files that the application would give an item are computed before and after the change.
    An item that still has the old generated text gets the new. If a person has edited its background, the new text is
    appended instead. New files become annexes.
    """
    old_heading = application.heading
    old_text = build_default_background(session, application)
    old_file_ids = {paper.file_version_id for paper in list_application_papers(session, application)}
    # A ruling's wording is built from the application's main facts and from the amounts applied for.
    old_facts = queries.build_matter(application), queries.list_applied_lines(session, application.id)

    yield

    new_facts = queries.build_matter(application), queries.list_applied_lines(session, application.id)
    if new_facts != old_facts:
        _refresh_proposal(session, actor, application)
    text = build_default_background(session, application)
    papers = list_application_papers(session, application)
    # Each is (title, file, secrecy provision).
    added = [(paper.title, paper.file_version_id, "") for paper in papers if paper.file_version_id not in old_file_ids]
    for item in list_items_about_case(session, get_case_id(application)):
        if item.meeting.state not in AGENDA_OPEN:
            continue
        if text != old_text:
            texts = [text]
            if item.background not in ("", old_text):
                texts = [item.background, "Uppgifterna har därefter ändrats.", text]
            edit_item(
                session,
                actor=actor,
                meeting=item.meeting,
                item_id=item.id,
                version=item.version_id,
                heading=application.heading if item.heading == old_heading else item.heading,
                background=join_texts(texts, Notation.MARKED),
            )
        attach_stored_files(session, actor=actor, meeting=item.meeting, item_id=item.id, papers=added)
        briefs.renew_attached_brief(session, actor, application, item)


def _refresh_proposal(session: Session, actor: Actor, application: Application) -> None:
    """Save the proposal again, and update its agenda item. A full grant stays full; a partial one keeps its amounts."""
    row = queries.find_proposal(session, application.id)
    if row is None or application.state not in proposals.PROPOSABLE:
        return
    ruling = queries.read_ruling(row)
    try:
        proposals.save_proposal(
            session, actor=actor, application_id=application.id, version=row.version_id, proposed_ruling=ruling
        )
    except DomainError as error:
        raise DomainError("registering.proposal", fault=format_error(error)) from error
    if find_placement(session, application):  # it is on an agenda
        following.update_item(session, actor=actor, application_id=application.id)
