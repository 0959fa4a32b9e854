"""Edit a survey's groups and questions while a draft, and translations until published."""

import secrets
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.funding.payments.domain.requests import require_no_personal_numbers
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, edit_conflicts
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.survey import AskedQuestion, Group, filter_group_questions, require_valid_question
from app.reporting.surveys.domain.wording import Language, translation_field_name
from app.reporting.surveys.models import Survey, SurveyQuestion
from app.reporting.surveys.services import (
    add_link,
    create_group_links,
    create_survey,
    lock_editable_survey,
    record_audit,
)


def create_standard_survey(session: Session, *, actor: Actor, year: int, title: str, national: bool) -> Survey:
    """Make a draft for the usual groups: empty, or with the national questions and their links.

    Participants get a link for each of the year's initiatives, other groups one each.
    """
    questions = (*catalogue.QUESTIONS, *catalogue.SUGGESTED) if national else ()
    survey = create_survey(session, actor=actor, year=year, title=title, groups=catalogue.GROUPS, questions=questions)
    for group in dict.fromkeys(question.group for question in questions):
        create_group_links(session, survey, group, (), by_initiative=group in catalogue.PARTICIPANTS)
    return survey


def _generate_custom_key() -> str:
    return f"own.{secrets.token_hex(4)}"


def save_group(session: Session, *, actor: Actor, survey: Survey, group: Group) -> Group:
    """Change a group, or add one that has no key; raises ``survey.group_twice``, ``.not_draft``."""
    lock_editable_survey(session, survey, draft=True)
    groups, name = survey.groups, group.name.casefold()
    if any(other.name.casefold() == name and other.key != group.key for other in groups.values()):
        raise DomainError("survey.group_twice", field="name")
    if not group.key:
        standard_keys = (standard.key for standard in catalogue.GROUPS if standard.name.casefold() == name)
        group = replace(group, key=next((key for key in standard_keys if key not in groups), _generate_custom_key()))
    verb = "ändrade" if group.key in groups else "lade till"
    survey.group_list = [asdict(saved_group) for saved_group in (groups | {group.key: group}).values()]
    record_audit(session, actor, survey, "group_saved", f"{verb} gruppen {group.name}")
    return group


def remove_group(session: Session, *, actor: Actor, survey: Survey, key: str) -> None:
    """Remove a group with its questions and links; raises ``survey.not_draft``."""
    lock_editable_survey(session, survey, draft=True)
    name = db.or_404(survey.groups.get(key)).name
    removed_questions = [("Fråga", question.text) for question in filter_group_questions(key, survey.questions)]
    survey.group_list = [group_fields for group_fields in survey.group_list if group_fields["key"] != key]
    _set_questions(survey, [row for row in survey.question_rows if row.group != key])
    record_audit(session, actor, survey, "group_removed", f"tog bort gruppen {name}", replaced=removed_questions)


def _set_questions(survey: Survey, rows: Sequence[SurveyQuestion]) -> None:
    """Set the survey's questions in order, and drop the links of groups that have none."""
    survey.question_rows = list(rows)
    for position, row in enumerate(rows):
        row.place = position
    asked_groups = {question_row.group for question_row in rows}
    survey.invitations = [link for link in survey.invitations if link.group in asked_groups]


def save_question(session: Session, *, actor: Actor, survey: Survey, question: AskedQuestion, version: int) -> None:
    """Change a question, or add one; a group's first question gives it a link.

    Raises:
        DomainError: ``survey.not_draft``, what :func:`domain.require_valid_question` raises, a
            conflict.
    """
    lock_editable_survey(session, survey)
    # How a question is counted is never shown to those who answer, and can be put right later.
    positive, indicator = question.positive, question.indicator
    if question not in (replace(existing, positive=positive, indicator=indicator) for existing in survey.questions):
        lock_editable_survey(session, survey, draft=True)
    group = db.or_404(survey.groups.get(question.group))
    question = replace(question, key=question.key or _generate_custom_key())
    require_valid_question(question, survey.questions)
    require_no_personal_numbers(text=question.text, help=question.help, answers="; ".join(question.answers))
    row = next((candidate for candidate in survey.question_rows if candidate.key == question.key), None)
    if row is None:
        if not filter_group_questions(group.key, survey.questions):
            add_link(survey, group.key, None, "")
        _set_questions(survey, [*survey.question_rows, SurveyQuestion(**asdict(question))])
        record_audit(session, actor, survey, "question_added", f"lade till frågan ”{question.text}”")
    elif row.question != question:
        conflict_field = ("text", "Fråga", question.text, row.text)
        edit_conflicts.ensure_current(session, survey, version=version, fields=[conflict_field])
        previous_texts = [("Fråga", row.text), ("Svarsalternativ", ", ".join(row.answers))]
        previous_texts.append(("Nyckeltal", ", ".join(row.question.highest)))
        for name, value in asdict(question).items():
            setattr(row, name, value)
        # bump the version, so that pages with the old wording become stale
        flag_modified(survey, "title")
        message = f"ändrade frågan ”{question.text}”"
        record_audit(session, actor, survey, "question_changed", message, replaced=previous_texts)


def remove_question(session: Session, *, actor: Actor, survey: Survey, key: str) -> None:
    """Remove a draft's question, and its group's links if it was the group's last."""
    lock_editable_survey(session, survey, draft=True)
    row = db.or_404(next((candidate for candidate in survey.question_rows if candidate.key == key), None))
    _set_questions(survey, [other for other in survey.question_rows if other is not row])
    record_audit(session, actor, survey, "question_removed", f"tog bort frågan ”{row.text}”")


def order_questions(session: Session, *, actor: Actor, survey: Survey, keys: Sequence[str]) -> None:
    """Put some questions in this order; raises ``survey.not_draft``."""
    lock_editable_survey(session, survey, draft=True)
    rows = survey.question_rows
    reordered = iter(sorted((row for row in rows if row.key in keys), key=lambda row: keys.index(row.key)))
    _set_questions(survey, [next(reordered) if row.key in keys else row for row in rows])
    record_audit(session, actor, survey, "ordered", "ändrade frågornas ordning")


def save_translations(
    session: Session, *, actor: Actor, survey: Survey, language: Language, texts: Mapping[str, str], version: int
) -> None:
    """Replace a language's translations; an empty set removes the language.

    Raises:
        DomainError: ``survey.published``, a conflict.
    """
    lock_editable_survey(session, survey)
    stored = survey.translations.get(language.code, {})
    changed = [
        (translation_field_name(text), text, new, stored.get(text, ""))
        for text, new in texts.items()
        if new != stored.get(text, "")
    ]
    if not changed:
        return
    require_no_personal_numbers(**{name: new for name, _, new, _ in changed})
    # Two people who share the work each leave the other's rows empty.
    conflict_rows = [(name, text, entered or stored_text, stored_text) for name, text, entered, stored_text in changed]
    all_translations = survey.translations | {language.code: {text: new for text, new in texts.items() if new}}
    values = {"translations": {code: translations for code, translations in all_translations.items() if translations}}
    edit_conflicts.save(session, survey, values, version=version, texts=conflict_rows)
    replaced_texts = [(text, old) for _, text, _, old in changed if old]
    record_audit(session, actor, survey, "translated", f"översatte till {language.name}", replaced=replaced_texts)
