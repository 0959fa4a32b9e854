"""The life of a survey: made, described, given links, opened, closed and published."""

import secrets
from collections.abc import Iterable
from dataclasses import asdict
from datetime import date

from sqlalchemy import update
from sqlalchemy.orm import Session

from app.funding.initiatives import queries as initiatives
from app.funding.payments.domain import require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, editing
from app.reporting.surveys import domain, queries
from app.reporting.surveys.domain import AskedQuestion, Group, SurveyEvent, SurveyState, counting
from app.reporting.surveys.models import Survey, SurveyInvitation, SurveyQuestion

note = audit_log.Recorder("survey")
# no characters that are easily confused on paper
_LETTERS = "abcdefghjkmnpqrstuvwxyz23456789"
_CODE = 10
_DONE = {
    SurveyEvent.OPEN: "öppnade",
    SurveyEvent.CLOSE: "stängde",
    SurveyEvent.PUBLISH: "publicerade",
    SurveyEvent.WITHDRAW: "avpublicerade",
}


def lock(session: Session, survey: Survey, *, draft: bool = False) -> None:
    """Lock a survey; reject it if published or, with ``draft``, if it is not a draft."""
    queries.lock(session, survey)
    if draft and survey.state is not SurveyState.DRAFT:
        raise DomainError("survey.not_draft")
    if survey.state is SurveyState.PUBLISHED:
        raise DomainError("survey.published")


def create(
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
    if queries.named(session, year, title):
        raise DomainError("survey.twice", field="title")
    made = Survey(year=year, title=title, group_list=[asdict(one) for one in groups])
    made.question_rows = [
        SurveyQuestion(place=at, **asdict(one)) for at, one in enumerate(questions)
    ]
    session.add(made)
    note(session, actor, made, "created", f"skapade enkäten {title} för {year}")
    return made


def copy(session: Session, *, actor: Actor, source: Survey, year: int, title: str) -> Survey:
    """Create a draft from an earlier survey, with new links to its own year's initiatives."""
    groups, questions = source.groups.values(), source.questions
    made = create(session, actor=actor, year=year, title=title, groups=groups, questions=questions)
    made.intro, made.translations = source.intro, source.translations
    for group in dict.fromkeys(link.group for link in source.invitations):
        earlier = [link for link in source.invitations if link.group == group]
        names = [link.name for link in earlier if link.initiative_id is None]
        link_group(session, made, group, names, by_initiative=len(names) < len(earlier))
    return made


def link_group(
    session: Session, survey: Survey, group: str, names: Iterable[str], *, by_initiative: bool
) -> None:
    """Create a group's links: named ones, one per initiative, or else a single one."""
    running = queries.with_participants(session, survey.year) if by_initiative else ()
    parts = dict.fromkeys(names) | {one.name: one.id for one in running}
    for name, initiative_id in (parts or {"": None}).items():
        add_link(survey, group, initiative_id, name)
    session.flush()


def describe(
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
    lock(session, survey)
    require_no_personal_numbers(title=title, intro=intro)
    if queries.named(session, year, title) not in {None, survey}:
        raise DomainError("survey.twice", field="title")
    values = {"year": year, "title": title, "intro": intro, "last_day": last_day}
    labels = {"title": "Namn", "intro": "Inledning"}
    if earlier := editing.save(session, survey, values, version=version, labels=labels):
        note(session, actor, survey, "described", f"ändrade uppgifterna om {title}", **earlier)


def remove(session: Session, *, actor: Actor, survey: Survey) -> None:
    """Remove a survey with all its counts, a trial for instance; raises ``survey.published``."""
    lock(session, survey)
    what = "utkastet" if survey.state is SurveyState.DRAFT else "alla svar och enkäten"
    note(session, actor, survey, "removed", f"tog bort {what} {survey.title}", gone=True)
    session.delete(survey)


def invite(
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
    lock(session, survey)
    if not domain.questions_to(group, survey.questions):
        raise DomainError("survey.group_unasked", field="group")
    require_no_personal_numbers(name=name)
    if initiative_id:
        name = initiatives.get_initiative(session, initiative_id).name
    if any((one.group, one.name) == (group, name) for one in survey.invitations):
        raise DomainError("survey.link_twice")
    link = add_link(survey, group, initiative_id, name)
    link.asked = link.asked_by_office = asked
    if survey.state is not SurveyState.DRAFT:
        _lay_out(link)
    note(session, actor, survey, "invited", f"lade till länken {link.label}")
    return link


def add_link(survey: Survey, group: str, initiative_id: int | None, name: str) -> SurveyInvitation:
    """Append a link with a new random code; the caller writes the audit entry."""
    code = "".join(secrets.choice(_LETTERS) for _ in range(_CODE))
    link = SurveyInvitation(group=group, initiative_id=initiative_id, name=name, code=code)
    survey.invitations.append(link)
    return link


def _lay_out(link: SurveyInvitation) -> None:
    """Store all counts as zeros before anybody answers (rule ANON)."""
    questions = domain.questions_to(link.group, link.survey.questions)
    link.counts = counting.nothing(link.survey.groups[link.group], questions)


def remove_link(session: Session, *, actor: Actor, link: SurveyInvitation) -> None:
    """Remove a link and its counts; not after closing, when the difference would reveal them."""
    survey = link.survey
    lock(session, survey)
    if survey.state is SurveyState.CLOSED:
        raise DomainError("survey.closed")
    if link not in survey.invitations:
        raise NotFound
    note(session, actor, survey, "uninvited", f"tog bort länken {link.label}")
    survey.invitations = [one for one in survey.invitations if one is not link]


def set_asked(session: Session, *, actor: Actor, link: SurveyInvitation, asked: int | None) -> None:
    """Set how many people a link was given to. Only the office's number moves its ceiling.

    Raises:
        DomainError: ``survey.published``; ``survey.over_ceiling`` on ``asked``.
    """
    lock(session, link.survey)
    if actor.may(domain.HANDLE_SURVEYS):
        link.asked_by_office = asked
    elif asked and asked > link.max_web_answers:
        raise DomainError("survey.over_ceiling", field="asked", most=link.max_web_answers)
    if asked != link.asked:
        before, link.asked = link.asked, asked
        told = f"angav {'inget antal' if asked is None else asked} tillfrågade: {link.label}"
        note(session, actor, link.survey, "asked", told, before=before)


def readiness(survey: Survey) -> domain.Readiness:
    """Return what decides whether the survey can be opened."""
    return domain.Readiness(
        asked=frozenset(one.group for one in survey.question_rows),
        linked=frozenset(one.group for one in survey.invitations),
        overdue=domain.is_overdue(survey.last_day, clock.today()),
    )


def advance(session: Session, *, actor: Actor, survey: Survey, event: SurveyEvent) -> None:
    """Open, close, publish or unpublish a survey (rule ANON)."""
    queries.lock(session, survey)
    done = f"{_DONE[event]} enkäten {survey.title}"
    audit_log.Transitioner(domain.SURVEY_MACHINE)(
        session, actor, survey, event, done, readiness(survey)
    )
    if event is SurveyEvent.OPEN:
        for link in survey.invitations:
            _lay_out(link)
    # This also waits for the answers that are being counted: none arrives after the closing.
    links = update(SurveyInvitation).where(SurveyInvitation.survey_id == survey.id)
    session.execute(links.values(marks=""))
