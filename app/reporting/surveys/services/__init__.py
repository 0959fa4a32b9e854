"""The life of a survey: made, described, given links, opened, closed and published."""

import secrets
from collections.abc import Iterable
from dataclasses import asdict
from datetime import date

from sqlalchemy import update
from sqlalchemy.orm import Session

from app.funding.initiatives import queries as initiatives
from app.funding.payments.domain.requests import require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, edit_conflicts
from app.reporting.surveys import queries
from app.reporting.surveys.domain import counts
from app.reporting.surveys.domain.survey import (
    HANDLE_SURVEYS,
    SURVEY_MACHINE,
    AskedQuestion,
    Group,
    Readiness,
    SurveyEvent,
    SurveyState,
    filter_group_questions,
    is_overdue,
)
from app.reporting.surveys.models import Survey, SurveyInvitation, SurveyQuestion

record_audit = audit_log.Recorder("survey")
# no characters that are easily confused on paper
_CODE_ALPHABET = "abcdefghjkmnpqrstuvwxyz23456789"
_CODE_LENGTH = 10
_EVENT_VERBS = {
    SurveyEvent.OPEN: "öppnade",
    SurveyEvent.CLOSE: "stängde",
    SurveyEvent.PUBLISH: "publicerade",
    SurveyEvent.WITHDRAW: "avpublicerade",
}


def lock_editable_survey(session: Session, survey: Survey, *, draft: bool = False) -> None:
    """Lock a survey; reject it if published or, with ``draft``, if it is not a draft."""
    queries.lock_survey_row(session, survey)
    if draft and survey.state is not SurveyState.DRAFT:
        raise DomainError("survey.not_draft")
    if survey.state is SurveyState.PUBLISHED:
        raise DomainError("survey.published")


def create_survey(
    session: Session,
    *,
    actor: Actor,
    year: int,
    title: str,
    groups: Iterable[Group],
    questions: Iterable[AskedQuestion],
) -> Survey:
    """Make a draft that has no links yet; raises ``survey.twice``."""
    require_no_personal_numbers(title=title)
    if queries.find_survey_by_title(session, year, title):
        raise DomainError("survey.twice", field="title")
    survey = Survey(year=year, title=title, group_list=[asdict(group) for group in groups])
    survey.question_rows = [
        SurveyQuestion(place=position, **asdict(question)) for position, question in enumerate(questions)
    ]
    session.add(survey)
    record_audit(session, actor, survey, "created", f"skapade enkäten {title} för {year}")
    return survey


def copy_survey(session: Session, *, actor: Actor, source: Survey, year: int, title: str) -> Survey:
    """Create a draft from an earlier survey, with new links to its own year's initiatives."""
    groups, questions = source.groups.values(), source.questions
    survey = create_survey(session, actor=actor, year=year, title=title, groups=groups, questions=questions)
    survey.intro, survey.translations = source.intro, source.translations
    for group in dict.fromkeys(link.group for link in source.invitations):
        source_links = [link for link in source.invitations if link.group == group]
        names = [link.name for link in source_links if link.initiative_id is None]
        create_group_links(session, survey, group, names, by_initiative=len(names) < len(source_links))
    return survey


def create_group_links(
    session: Session, survey: Survey, group: str, names: Iterable[str], *, by_initiative: bool
) -> None:
    """Create a group's links: named ones, one per initiative, or else a single one."""
    running = queries.list_initiatives_with_participants(session, survey.year) if by_initiative else ()
    initiative_ids_by_name = dict.fromkeys(names) | {initiative.name: initiative.id for initiative in running}
    for name, initiative_id in (initiative_ids_by_name or {"": None}).items():
        add_link(survey, group, initiative_id, name)
    session.flush()


def update_details(
    session: Session,
    *,
    actor: Actor,
    survey: Survey,
    version: int,
    year: int,
    title: str,
    intro: str,
    last_day: date | None,
) -> None:
    """Update a survey's details; raises ``survey.twice``, ``.published`` or a conflict."""
    lock_editable_survey(session, survey)
    require_no_personal_numbers(title=title, intro=intro)
    if queries.find_survey_by_title(session, year, title) not in {None, survey}:
        raise DomainError("survey.twice", field="title")
    values = {"year": year, "title": title, "intro": intro, "last_day": last_day}
    labels = {"title": "Namn", "intro": "Inledning"}
    if changes := edit_conflicts.save(session, survey, values, version=version, labels=labels):
        record_audit(session, actor, survey, "described", f"ändrade uppgifterna om {title}", **changes)


def remove_survey(session: Session, *, actor: Actor, survey: Survey) -> None:
    """Remove a survey with all its counts, a trial for instance; raises ``survey.published``."""
    lock_editable_survey(session, survey)
    subject = "utkastet" if survey.state is SurveyState.DRAFT else "alla svar och enkäten"
    record_audit(session, actor, survey, "removed", f"tog bort {subject} {survey.title}", gone=True)
    session.delete(survey)


def create_invitation(
    session: Session,
    *,
    actor: Actor,
    survey: Survey,
    group: str,
    initiative_id: int | None = None,
    name: str = "",
    asked: int | None = None,
) -> SurveyInvitation:
    """Add a link for a group: for an initiative, a named subset, or the whole group.

    Raises:
        DomainError: ``survey.group_unasked``, ``.link_twice``, ``.published``.
    """
    lock_editable_survey(session, survey)
    if not filter_group_questions(group, survey.questions):
        raise DomainError("survey.group_unasked", field="group")
    require_no_personal_numbers(name=name)
    if initiative_id:
        name = initiatives.get_initiative(session, initiative_id).name
    if any((existing.group, existing.name) == (group, name) for existing in survey.invitations):
        raise DomainError("survey.link_twice")
    link = add_link(survey, group, initiative_id, name)
    link.asked = link.asked_by_office = asked
    if survey.state is not SurveyState.DRAFT:
        _initialize_counts(link)
    record_audit(session, actor, survey, "invited", f"lade till länken {link.label}")
    return link


def add_link(survey: Survey, group: str, initiative_id: int | None, name: str) -> SurveyInvitation:
    """Append a link with a new random code; the caller writes the audit entry."""
    code = "".join(secrets.choice(_CODE_ALPHABET) for _ in range(_CODE_LENGTH))
    link = SurveyInvitation(group=group, initiative_id=initiative_id, name=name, code=code)
    survey.invitations.append(link)
    return link


def _initialize_counts(link: SurveyInvitation) -> None:
    """Store all counts as zeros before anybody answers (rule ANON)."""
    questions = filter_group_questions(link.group, link.survey.questions)
    link.counts = counts.build_zero_counts(link.survey.groups[link.group], questions)


def remove_link(session: Session, *, actor: Actor, link: SurveyInvitation) -> None:
    """Remove a link and its counts; not after closing, when the difference would reveal them."""
    survey = link.survey
    lock_editable_survey(session, survey)
    if survey.state is SurveyState.CLOSED:
        raise DomainError("survey.closed")
    if link not in survey.invitations:
        raise NotFound
    record_audit(session, actor, survey, "uninvited", f"tog bort länken {link.label}")
    survey.invitations = [other for other in survey.invitations if other is not link]


def set_asked(session: Session, *, actor: Actor, link: SurveyInvitation, asked: int | None) -> None:
    """Set how many people a link was given to. Only the office's number moves its ceiling.

    Raises:
        DomainError: ``survey.published``; ``survey.over_ceiling`` on ``asked``.
    """
    lock_editable_survey(session, link.survey)
    if actor.may(HANDLE_SURVEYS):
        link.asked_by_office = asked
    elif asked and asked > link.max_web_answers:
        raise DomainError("survey.over_ceiling", field="asked", most=link.max_web_answers)
    if asked != link.asked:
        previous, link.asked = link.asked, asked
        message = f"angav {'inget antal' if asked is None else asked} tillfrågade: {link.label}"
        record_audit(session, actor, link.survey, "asked", message, before=previous)


def compute_readiness(survey: Survey) -> Readiness:
    """Return what decides whether the survey can be opened."""
    return Readiness(
        with_questions=frozenset(question.group for question in survey.question_rows),
        with_links=frozenset(link.group for link in survey.invitations),
        overdue=is_overdue(survey.last_day, clock.today()),
    )


def transition_survey(session: Session, *, actor: Actor, survey: Survey, event: SurveyEvent) -> None:
    """Change a survey's state, zero its counts on opening, clear ticket marks (ANON)."""
    queries.lock_survey_row(session, survey)
    message = f"{_EVENT_VERBS[event]} enkäten {survey.title}"
    audit_log.Transitioner(SURVEY_MACHINE)(session, actor, survey, event, message, compute_readiness(survey))
    if event is SurveyEvent.OPEN:
        for link in survey.invitations:
            _initialize_counts(link)
    # This also waits for the answers that are being counted: none arrives after the closing.
    links = update(SurveyInvitation).where(SurveyInvitation.survey_id == survey.id)
    session.execute(links.values(marks=""))
