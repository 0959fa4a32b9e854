"""Counting answers: one person's at a time, or a bundle of paper forms (rule ANON)."""

import secrets
from collections.abc import Iterator, Mapping
from typing import Any

from sqlalchemy import bindparam, exists, or_, select, update
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.funding.figures.domain.measures import GENDERS, Gender
from app.funding.figures.domain.small_groups import is_small
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db, edit_conflicts
from app.reporting.surveys.domain import counts as count_rules
from app.reporting.surveys.domain.counts import SHEETS, Counts
from app.reporting.surveys.domain.survey import SurveyState, filter_group_questions
from app.reporting.surveys.models import Survey, SurveyBundle, SurveyInvitation
from app.reporting.surveys.services import lock_editable_survey, record_audit

# Built once and run without the ORM's entity tracking: thousands may answer at once.
_IS_THIS_LINK = SurveyInvitation.code == bindparam("link")  # an id may be used again after a removal
_SELECT_COUNTS_FOR_UPDATE = (
    select(SurveyInvitation.counts, SurveyInvitation.marks, SurveyInvitation.asked_by_office)
    .where(_IS_THIS_LINK)
    .with_for_update()
)
_UPDATE_COUNTS = update(SurveyInvitation).where(_IS_THIS_LINK)
# Runs while we hold the link's lock, so a closing has either happened or waits for us.
_UPDATE_COUNTS_IF_OPEN = _UPDATE_COUNTS.where(
    exists().where(
        Survey.id == SurveyInvitation.survey_id,
        Survey.state == SurveyState.OPEN,
        or_(Survey.last_day.is_(None), Survey.last_day >= bindparam("today")),
    )
)


def record_answers(session: Session, *, code: str, gender: Gender, chosen: Mapping[str, int], ticket: str) -> bool:
    """Add one person's answers to the counts; return False if the form was already counted.

    Unlike every other action it writes no audit entry and takes no actor (rule ANON).

    Raises:
        DomainError: ``survey.not_open``, ``.link_full``.
    """
    update_params = _lock_and_add_counts(
        session, code, count_rules.build_single_form_counts(gender, chosen), ticket, is_on_web=True
    )
    if update_params is None:
        return False
    if not session.connection().execute(_UPDATE_COUNTS_IF_OPEN, update_params | {"today": clock.today()}).rowcount:
        raise DomainError("survey.not_open")
    return True


def _lock_and_add_counts(
    session: Session, code: str, counts: Counts, ticket: str, *, is_on_web: bool = False
) -> dict[str, Any] | None:
    """Lock a link and return update parameters with the counts added, without saving.

    Returns None for a used ticket, and raises DomainError for a web answer to a full link.
    """
    link_param = {"link": code}
    stored_counts, stored_marks, asked_by_office = db.or_404(
        session.connection().execute(_SELECT_COUNTS_FOR_UPDATE, link_param).first()
    )
    marks = count_rules.add_ticket_mark(stored_marks, ticket)
    if marks and is_on_web and count_rules.count_forms(stored_counts) >= count_rules.max_web_answers(asked_by_office):
        raise DomainError("survey.link_full")
    return link_param | {"counts": count_rules.merge_counts(stored_counts, counts), "marks": marks} if marks else None


def _validate_bundle_counts(link: SurveyInvitation, counts: Counts) -> int:
    """Validate a bundle's entered counts, and return the number of forms."""
    if link.survey.state is SurveyState.DRAFT:
        raise DomainError("survey.not_opened")
    if count_rules.find_invalid_rows(counts, filter_group_questions(link.group, link.survey.questions)):
        raise DomainError("survey.counts")
    if not (form_count := count_rules.count_forms(counts)):
        raise DomainError("survey.no_sheets")
    if not any(any(row) for rows in counts.values() for key, row in rows.items() if key != SHEETS):
        raise DomainError("survey.no_ticks")
    return form_count


def _require_no_small_change(session: Session, survey: Survey, before: Counts, after: Counts) -> None:
    """Reject a change after closing that would reveal a small group (rules ANON, SMALL)."""
    min_group_size = settings_queries.get_charter(session).smallest_answers
    if survey.state is SurveyState.CLOSED and count_rules.reveals_small_change(before, after, min_group_size):
        raise DomainError("survey.few_late", least=min_group_size)


def _sum_counts(link: SurveyInvitation) -> Counts:
    return count_rules.merge_counts(link.counts, *(bundle.counts for bundle in link.bundles))


def _snapshot_closing_counts(link: SurveyInvitation) -> None:
    """Snapshot a closed link's counts before a change, so small groups stay hidden (SMALL)."""
    if link.survey.state is SurveyState.CLOSED and link.counts_at_closing is None:
        link.counts_at_closing = _sum_counts(link)


def leave_out_link(session: Session, *, actor: Actor, link: SurveyInvitation, is_left_out: bool) -> None:
    """Keep a misused link's answers out of a closed survey's results, or count them again.

    Raises:
        DomainError: ``survey.not_closed``, ``.published``, ``.few_in_link``.
    """
    lock_editable_survey(session, link.survey)
    if link.survey.state is not SurveyState.CLOSED:
        raise DomainError("survey.not_closed")
    if is_left_out == (link.left_out_on is not None):
        return
    min_group_size = settings_queries.get_charter(session).smallest_answers
    if is_left_out and is_small(count_rules.count_forms(_sum_counts(link)), min_group_size):
        raise DomainError("survey.few_in_link", least=min_group_size)
    link.left_out_on = clock.today() if is_left_out else None
    action, verb = ("left_out", "uteslöt") if is_left_out else ("counted_again", "tog åter med")
    record_audit(session, actor, link.survey, action, f"{verb} svaren från länken {link.label}")


def add_bundle(
    session: Session, *, actor: Actor, link: SurveyInvitation, counts: Counts, ticket: str = ""
) -> SurveyBundle | None:
    """Save the counts of some paper forms; with a ``ticket`` only the first time that it is sent.

    A single form would be an answer sheet: it is added to the link's counts, and no bundle is
    returned (rule ANON).

    Raises:
        DomainError: ``survey.not_opened``, ``.published``, ``.counts``, ``.no_sheets``,
            ``.no_ticks``, ``.few_late``.
    """
    lock_editable_survey(session, link.survey)
    form_count = _validate_bundle_counts(link, counts)
    _require_no_small_change(session, link.survey, {}, counts)
    _snapshot_closing_counts(link)
    ticket = ticket or secrets.token_hex()
    if (update_params := _lock_and_add_counts(session, link.code, counts if form_count == 1 else {}, ticket)) is None:
        return None
    session.connection().execute(_UPDATE_COUNTS, update_params)
    if form_count == 1:
        record_audit(session, actor, link.survey, "typed", f"registrerade en blankett: {link.label}")
        return None
    number = 1 + max((existing.number for existing in link.bundles), default=0)
    link.bundles.append(bundle := SurveyBundle(number=number, counts=counts))
    message = f"registrerade sammanställning {number} med {form_count} blanketter: {link.label}"
    record_audit(session, actor, link.survey, "typed", message)
    return bundle


def _lock_bundle_link(session: Session, bundle: SurveyBundle) -> SurveyInvitation:
    """Lock the survey, snapshot its closing counts and return the bundle's link.

    Raises NotFound if the bundle was removed.
    """
    link = bundle.invitation
    lock_editable_survey(session, link.survey)
    if bundle not in link.bundles:
        raise NotFound
    _snapshot_closing_counts(link)
    return link


def _iter_conflict_rows(bundle: SurveyBundle, counts: Counts) -> Iterator[tuple[str, str, str, str]]:
    """Yield each row of counts as entered and as stored, for the edit conflict page."""
    texts = {question.key: question.text for question in bundle.invitation.survey.questions}
    for gender, rows in counts.items():
        for key, entered in rows.items():
            stored = bundle.counts.get(gender, {}).get(key) or [0] * len(entered)
            label = f"{GENDERS.get(Gender(gender), 'Alla')}: {texts.get(key, 'Antal blanketter')}"
            yield "", label, ", ".join(map(str, entered)), ", ".join(map(str, stored))


def correct_bundle(session: Session, *, actor: Actor, bundle: SurveyBundle, counts: Counts, version: int) -> None:
    """Replace a bundle's counts; the audit log keeps neither version (rule ANON).

    Raises:
        DomainError: as :func:`add_bundle`; ``survey.single_sheet``; a conflict.
    """
    link = _lock_bundle_link(session, bundle)
    if (form_count := _validate_bundle_counts(link, counts)) == 1:
        raise DomainError("survey.single_sheet")
    previous_counts, texts = bundle.counts, _iter_conflict_rows(bundle, counts)
    if edit_conflicts.save(session, bundle, {"counts": counts}, version=version, texts=texts):
        _require_no_small_change(session, link.survey, previous_counts, counts)
        message = f"rättade sammanställning {bundle.number}, nu {form_count} blanketter: {link.label}"
        record_audit(session, actor, link.survey, "corrected", message)


def remove_bundle(session: Session, *, actor: Actor, bundle: SurveyBundle) -> None:
    """Take a bundle's counts away; raises ``survey.published``, ``.few_late``."""
    link = _lock_bundle_link(session, bundle)
    _require_no_small_change(session, link.survey, bundle.counts, {})
    record_audit(session, actor, link.survey, "untyped", f"tog bort sammanställning {bundle.number}: {link.label}")
    link.bundles = [other for other in link.bundles if other is not bundle]
