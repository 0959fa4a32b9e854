"""Edit a survey's groups and questions while a draft, and translations until published."""

import secrets
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.funding.payments.domain import require_no_personal_numbers
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, editing
from app.reporting.surveys import domain
from app.reporting.surveys.domain import AskedQuestion, Group, catalogue
from app.reporting.surveys.domain.wording import Language, field_of
from app.reporting.surveys.models import Survey, SurveyQuestion
from app.reporting.surveys.services import add_link, create, link_group, lock, note


def start(session: Session, *, actor: Actor, year: int, title: str, national: bool) -> Survey:
    """Make a draft for the usual groups: empty, or with the national questions and their links.

    Participants get a link for each of the year's initiatives, other groups one each.
    """
    questions = (*catalogue.QUESTIONS, *catalogue.SUGGESTED) if national else ()
    made = create(
        session, actor=actor, year=year, title=title, groups=catalogue.GROUPS, questions=questions
    )
    for group in dict.fromkeys(one.group for one in questions):
        link_group(session, made, group, (), by_initiative=group in catalogue.PARTICIPANTS)
    return made


def _own_key() -> str:
    return f"own.{secrets.token_hex(4)}"


def save_group(session: Session, *, actor: Actor, survey: Survey, group: Group) -> Group:
    """Change a group, or add one that has no key; raises ``survey.group_twice``, ``.not_draft``."""
    lock(session, survey, draft=True)
    groups, name = survey.groups, group.name.casefold()
    if any(one.name.casefold() == name and one.key != group.key for one in groups.values()):
        raise DomainError("survey.group_twice", field="name")
    if not group.key:
        usual = (one.key for one in catalogue.GROUPS if one.name.casefold() == name)
        group = replace(group, key=next((key for key in usual if key not in groups), _own_key()))
    done = "ändrade" if group.key in groups else "lade till"
    survey.group_list = [asdict(one) for one in (groups | {group.key: group}).values()]
    note(session, actor, survey, "group_saved", f"{done} gruppen {group.name}")
    return group


def remove_group(session: Session, *, actor: Actor, survey: Survey, key: str) -> None:
    """Remove a group with its questions and links; raises ``survey.not_draft``."""
    lock(session, survey, draft=True)
    name = db.or_404(survey.groups.get(key)).name
    gone = [("Fråga", one.text) for one in domain.questions_to(key, survey.questions)]
    survey.group_list = [one for one in survey.group_list if one["key"] != key]
    _keep(survey, [one for one in survey.question_rows if one.group != key])
    note(session, actor, survey, "group_removed", f"tog bort gruppen {name}", replaced=gone)


def _keep(survey: Survey, rows: Sequence[SurveyQuestion]) -> None:
    """Set the survey's questions in order, and drop the links of groups that have none."""
    survey.question_rows = list(rows)
    for place, row in enumerate(rows):
        row.place = place
    asked = {one.group for one in rows}
    survey.invitations = [one for one in survey.invitations if one.group in asked]


def save_question(
    session: Session, *, actor: Actor, survey: Survey, question: AskedQuestion, version: int
) -> None:
    """Change a question, or add one; a group's first question gives it a link.

    Raises:
        DomainError: ``survey.not_draft``, what :func:`domain.check_question` raises, a conflict.
    """
    lock(session, survey)
    # How a question is counted is never shown to those who answer, and can be put right later.
    positive, indicator = question.positive, question.indicator
    if question not in (
        replace(q, positive=positive, indicator=indicator) for q in survey.questions
    ):
        lock(session, survey, draft=True)
    group = db.or_404(survey.groups.get(question.group))
    question = replace(question, key=question.key or _own_key())
    domain.check_question(question, survey.questions)
    require_no_personal_numbers(
        text=question.text, help=question.help, answers="; ".join(question.answers)
    )
    row = next((one for one in survey.question_rows if one.key == question.key), None)
    if row is None:
        if not domain.questions_to(group.key, survey.questions):
            add_link(survey, group.key, None, "")
        _keep(survey, [*survey.question_rows, SurveyQuestion(**asdict(question))])
        note(session, actor, survey, "question_added", f"lade till frågan ”{question.text}”")
    elif row.question != question:
        both = ("text", "Fråga", question.text, row.text)
        editing.ensure_current(session, survey, version=version, fields=[both])
        before = [("Fråga", row.text), ("Svarsalternativ", ", ".join(row.answers))]
        before.append(("Nyckeltal", ", ".join(row.question.highest)))
        for name, value in asdict(question).items():
            setattr(row, name, value)
        # bump the version, so that pages with the old wording become stale
        flag_modified(survey, "title")
        told = f"ändrade frågan ”{question.text}”"
        note(session, actor, survey, "question_changed", told, replaced=before)


def remove_question(session: Session, *, actor: Actor, survey: Survey, key: str) -> None:
    """Remove a question; raises ``survey.not_draft``."""
    lock(session, survey, draft=True)
    row = db.or_404(next((one for one in survey.question_rows if one.key == key), None))
    _keep(survey, [one for one in survey.question_rows if one is not row])
    note(session, actor, survey, "question_removed", f"tog bort frågan ”{row.text}”")


def order_questions(session: Session, *, actor: Actor, survey: Survey, keys: Sequence[str]) -> None:
    """Put some questions in this order; raises ``survey.not_draft``."""
    lock(session, survey, draft=True)
    rows = survey.question_rows
    moved = iter(
        sorted((one for one in rows if one.key in keys), key=lambda one: keys.index(one.key))
    )
    _keep(survey, [next(moved) if one.key in keys else one for one in rows])
    note(session, actor, survey, "ordered", "ändrade frågornas ordning")


def translate(
    session: Session,
    *,
    actor: Actor,
    survey: Survey,
    language: Language,
    texts: Mapping[str, str],
    version: int,
) -> None:
    """Replace a language's translations; an empty set removes the language.

    Raises:
        DomainError: ``survey.published``, a conflict.
    """
    lock(session, survey)
    before = survey.translations.get(language.code, {})
    changed = [
        (field_of(text), text, new, before.get(text, ""))
        for text, new in texts.items()
        if new != before.get(text, "")
    ]
    if not changed:
        return
    require_no_personal_numbers(**{name: new for name, _, new, _ in changed})
    # Of two who share the work, each leaves the other's rows empty.
    kept = [(name, text, mine or theirs, theirs) for name, text, mine, theirs in changed]
    every = survey.translations | {language.code: {text: new for text, new in texts.items() if new}}
    values = {"translations": {code: one for code, one in every.items() if one}}
    editing.save(session, survey, values, version=version, texts=kept)
    earlier = [(text, old) for _, text, _, old in changed if old]
    note(session, actor, survey, "translated", f"översatte till {language.name}", replaced=earlier)
