"""Let an application's proposal, agenda items and unlocked §§ follow its facts and its group's position.

Each wrapper computes what the application gives them before and after a change. What still has the old value gets the
new. What a person has edited stays, and the application is marked so that the office is asked to check it.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling
from app.funding.applications.domain.states import RECEIVED_TITLE
from app.funding.applications.models import Application
from app.funding.applications.queries import find_application_for_case, get_case_id
from app.funding.preparation.services.board import briefs
from app.funding.preparation.services.board.agenda import build_default_background, list_application_papers
from app.funding.rulings import queries
from app.funding.rulings.domain import terms
from app.funding.rulings.domain.positions import follow_position
from app.funding.rulings.domain.ruling import AppliedLine, Ruling, Subject, normalise_ruling
from app.funding.rulings.queries.agenda import find_placement, is_unsent
from app.funding.rulings.queries.positions import find_position
from app.funding.rulings.services import agenda_updates, proposals
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.text.generated_text import follow_paragraphs
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.queries import list_items_about_case
from app.meetings.agenda.queries.items.agenda import list_annex_entities, list_item_annexes
from app.meetings.agenda.services import update_item
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.queries import list_open_treatments, list_paragraphs
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit, reload_paragraph_facts
from app.meetings.minutes.services.paragraphs.matter_updates import reword_rulings

if TYPE_CHECKING:
    from app.meetings.agenda.models import AgendaItem, Annex
    from app.meetings.minutes.models import MinutesVersion, Paragraph


@dataclass(frozen=True, slots=True)
class _Source:
    """What an application gives an agenda item. ``papers`` has the annexes' titles by file version id."""

    heading: str
    background: str
    papers: Mapping[int, str]
    subject: Subject
    lines: tuple[AppliedLine, ...]


def _read_source(session: Session, application: Application) -> _Source:
    return _Source(
        application.heading,
        build_default_background(session, application),
        {paper.file_version_id: paper.title for paper in list_application_papers(session, application)},
        queries.build_subject(application),
        queries.list_applied_lines(session, application.id),
    )


@contextmanager
def refreshing_agendas(session: Session, actor: Actor, application: Application) -> Iterator[None]:
    """Wrap a change of the application, and then update its proposal, its open agenda items and its unlocked §§."""
    old = _read_source(session, application)
    yield
    if application.case_id is None:  # a draft
        return
    new = _read_source(session, application)
    if (new.subject, new.lines) != (old.subject, old.lines):
        _refresh_proposal(session, actor, application)
        _follow_in_minutes(session, application, old, new)
    for item in list_items_about_case(session, application.case_id):
        if item.meeting.state not in AGENDA_OPEN:
            continue
        if new.background != old.background:
            heading, background = _follow_texts(application, item, old, new)
            update_item(session, actor, item, heading=heading, background=background)
        _follow_titles(list_item_annexes(session, item), old, new)
        _follow_papers(session, actor, item, old, new)
        briefs.renew_attached_brief(session, actor, application, item)


def _follow_in_minutes(session: Session, application: Application, old: _Source, new: _Source) -> None:
    for treatment in list_open_treatments(session, get_case_id(application)):
        row = treatment.paragraph
        is_writable = treatment.meeting.state in WRITING_STATES
        if row and is_writable and reload_paragraph_facts(session, row)[1].immediate_version is None:
            row, _, facts = lock_decision_for_edit(session, treatment.meeting, row.id)
            row.heading, row.background = _follow_texts(application, row, old, new)
            reword_rulings(session, row, facts.draft, lambda ruling: _reword(ruling, old, new))
            _follow_titles(list_annex_entities(session, row.meeting_id), old, new)


def follow_names_after_unlocking(session: Session, _actor: Actor | None, version: MinutesVersion) -> None:
    """Give the §§ of unlocked minutes the names that were corrected while they were locked."""
    session.flush()
    for row in list_paragraphs(session, version.meeting_id):
        application = find_application_for_case(session, row.case_id) if row.case_id else None
        if application is None or not application.former_names:
            continue
        new = _read_source(session, application)
        for name in application.former_names:
            heading, background = (text.replace(application.name, name) for text in (new.heading, new.background))
            papers = {file_id: title.replace(application.name, name) for file_id, title in new.papers.items()}
            old = _Source(heading, background, papers, replace(new.subject, name=name), new.lines)
            _follow_in_minutes(session, application, old, new)


def _follow_texts(application: Application, row: AgendaItem | Paragraph, old: _Source, new: _Source) -> tuple[str, str]:
    """Return the heading and the background that an item or a § should have, and mark one that cannot follow."""
    heading = new.heading if row.heading == old.heading else row.heading
    background, is_rewritten = follow_paragraphs(row.background, old.background, new.background)
    if is_rewritten or (old.subject.name in heading and new.subject.name not in heading):
        application.has_unchecked_background = True
    return heading, background


def _reword(ruling: MatterRuling, old: _Source, new: _Source) -> MatterRuling:
    """Word a ruling with the new facts. A full grant stays full; a partial one keeps its amounts."""
    if ruling.verdict.postpones:
        return ruling
    decided = terms.from_terms(ruling.verdict, ruling.terms, old.subject, old.lines)
    return terms.to_matter_ruling(normalise_ruling(decided, new.lines), new.subject, new.lines)


def _follow_titles(annexes: Iterable[Annex], old: _Source, new: _Source) -> None:
    """Give the application's annexes their new titles, except where the office has typed its own."""
    for annex in annexes:
        title = old.papers.get(annex.file_version_id)
        if title is None or annex.file_version_id not in new.papers:
            continue
        former_titles = {f"{each}, {old.subject.name}" for each in (title, RECEIVED_TITLE)}  # of earlier releases
        if annex.title in {title, *former_titles}:
            annex.title = new.papers[annex.file_version_id]


def _follow_papers(session: Session, actor: Actor, item: AgendaItem, old: _Source, new: _Source) -> None:
    """Replace, remove and add annexes. A sent annex without a successor stays until the office withdraws it."""
    added = {file_id: title for file_id, title in new.papers.items() if file_id not in old.papers}
    successors = set(added.values())
    for annex in reversed(list_item_annexes(session, item)):
        title = old.papers.get(annex.file_version_id)
        if title is None or annex.file_version_id in new.papers:
            continue
        if title.replace(old.subject.name, new.subject.name) in successors or is_unsent(item):
            annex_files.remove_annex(session, actor=actor, meeting=item.meeting, number=annex.number)
    papers = [(title, file_id, "") for file_id, title in added.items()]
    annex_files.attach_stored_files(session, actor=actor, meeting=item.meeting, item_id=item.id, papers=papers)


def _refresh_proposal(session: Session, actor: Actor, application: Application) -> None:
    """Save the proposal again, and update its agenda item. A full grant stays full; a partial one keeps its amounts."""
    row = queries.find_proposal(session, application.id)
    if row is None or application.state not in proposals.PROPOSABLE:
        return
    try:
        _save_proposal(session, actor, application, row.version_id, queries.read_ruling(row))
    except DomainError as error:
        raise DomainError("registering.proposal", fault=format_error(error)) from error


def _save_proposal(session: Session, actor: Actor, application: Application, version: int, ruling: Ruling) -> None:
    """Save on the office's behalf, which checks nothing for it, and update an agenda item that is still open."""
    is_unchecked = application.has_unchecked_proposal
    row = proposals.save_proposal(
        session, actor=actor, application_id=application.id, version=version, proposed_ruling=ruling
    )
    row.conditions = "\n".join(ruling.conditions)  # a rejection prints none, but may be corrected to a grant again
    application.has_unchecked_proposal = is_unchecked
    placement = find_placement(session, application)
    if placement and placement.item.meeting.state in AGENDA_OPEN:
        agenda_updates.update_item(session, actor=actor, application_id=application.id)


@contextmanager
def following_position(session: Session, actor: Actor, application: Application) -> Iterator[None]:
    """Wrap a change of the group's position, and let the proposal and the agenda items follow it."""
    before = find_position(session, application.id)
    with refreshing_agendas(session, actor, application):
        yield
        after, row = find_position(session, application.id), queries.find_proposal(session, application.id)
        if row is None or after == before:
            return
        own = queries.read_ruling(row)
        ruling, must_check = follow_position(own, before, after, queries.list_applied_lines(session, application.id))
        try:
            if ruling != own:
                _save_proposal(session, actor, application, row.version_id, ruling)
        except DomainError:  # it does not fit a part that the office has edited, such as an earlier end
            must_check = True
        application.has_unchecked_proposal |= must_check
