"""Counting answers: one person's at a time, or a bundle of paper forms (rule ANON)."""

import secrets
from collections.abc import Iterator, Mapping
from typing import Any

from sqlalchemy import bindparam, exists, or_, select, update
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.funding.figures.domain import GENDERS, Gender
from app.funding.figures.domain.display import is_small
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db, editing
from app.reporting.surveys import domain
from app.reporting.surveys.domain import SurveyState, counting
from app.reporting.surveys.domain.counting import SHEETS, Counts
from app.reporting.surveys.models import Survey, SurveyBundle, SurveyInvitation
from app.reporting.surveys.services import lock, note

# Built once and run without the ORM's entity tracking: thousands may answer at once.
_THIS = SurveyInvitation.code == bindparam("link")  # an id may be used again after a removal
_KEPT = (
    select(SurveyInvitation.counts, SurveyInvitation.marks, SurveyInvitation.asked_by_office)
    .where(_THIS)
    .with_for_update()
)
_ADDED = update(SurveyInvitation).where(_THIS)
# Runs while we hold the link's lock, so a closing has either happened or waits for us.
_ADDED_IF_OPEN = _ADDED.where(
    exists().where(
        Survey.id == SurveyInvitation.survey_id,
        Survey.state == SurveyState.OPEN,
        or_(Survey.last_day.is_(None), Survey.last_day >= bindparam("today")),
    )
)


def answer(
    session: Session, *, code: str, gender: Gender, chosen: Mapping[str, int], ticket: str
) -> bool:
    """Add one person's answers to the counts; return False if the form was already counted.

    Unlike every other action it writes no audit entry and takes no actor (rule ANON).

    Raises:
        DomainError: ``survey.not_open``, ``.link_full``.
    """
    added = _added(session, code, counting.one_sheet(gender, chosen), ticket, is_on_web=True)
    if added is None:
        return False
    if not session.connection().execute(_ADDED_IF_OPEN, added | {"today": clock.today()}).rowcount:
        raise DomainError("survey.not_open")
    return True


def _added(
    session: Session, code: str, counts: Counts, ticket: str, *, is_on_web: bool = False
) -> dict[str, Any] | None:
    """Lock a link and return the update parameters adding the counts; None for a used ticket."""
    this = {"link": code}
    so_far, earlier, asked = db.or_404(session.connection().execute(_KEPT, this).first())
    marks = counting.marked(earlier, ticket)
    if marks and is_on_web and counting.sheets_in(so_far) >= counting.max_web_answers(asked):
        raise DomainError("survey.link_full")
    return this | {"counts": counting.together(so_far, counts), "marks": marks} if marks else None


def _check(link: SurveyInvitation, counts: Counts) -> int:
    """Validate a bundle's entered counts, and return the number of forms."""
    if link.survey.state is SurveyState.DRAFT:
        raise DomainError("survey.not_opened")
    if counting.faults(counts, domain.questions_to(link.group, link.survey.questions)):
        raise DomainError("survey.counts")
    if not (sheets := counting.sheets_in(counts)):
        raise DomainError("survey.no_sheets")
    if not any(any(row) for rows in counts.values() for key, row in rows.items() if key != SHEETS):
        raise DomainError("survey.no_ticks")
    return sheets


def _refuse_few(session: Session, survey: Survey, before: Counts, after: Counts) -> None:
    """Reject a change after closing that would reveal a small group (rules ANON, SMALL)."""
    least = organisation.get_charter(session).smallest_answers
    if survey.state is SurveyState.CLOSED and counting.gives_away(before, after, least):
        raise DomainError("survey.few_late", least=least)


def _sum_counts(link: SurveyInvitation) -> Counts:
    return counting.together(link.counts, *(bundle.counts for bundle in link.bundles))


def _keep_closing_counts(link: SurveyInvitation) -> None:
    """Snapshot a closed link's counts before a change, so small groups stay hidden (SMALL)."""
    if link.survey.state is SurveyState.CLOSED and link.counts_at_closing is None:
        link.counts_at_closing = _sum_counts(link)


def leave_out_link(
    session: Session, *, actor: Actor, link: SurveyInvitation, is_left_out: bool
) -> None:
    """Keep a misused link's answers out of a closed survey's results, or count them again.

    Raises:
        DomainError: ``survey.not_closed``, ``.published``, ``.few_in_link``.
    """
    lock(session, link.survey)
    if link.survey.state is not SurveyState.CLOSED:
        raise DomainError("survey.not_closed")
    if is_left_out == (link.left_out_on is not None):
        return
    least = organisation.get_charter(session).smallest_answers
    if is_left_out and is_small(counting.sheets_in(_sum_counts(link)), least):
        raise DomainError("survey.few_in_link", least=least)
    link.left_out_on = clock.today() if is_left_out else None
    action, verb = ("left_out", "uteslöt") if is_left_out else ("counted_again", "tog åter med")
    note(session, actor, link.survey, action, f"{verb} svaren från länken {link.label}")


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
    lock(session, link.survey)
    sheets = _check(link, counts)
    _refuse_few(session, link.survey, {}, counts)
    _keep_closing_counts(link)
    ticket = ticket or secrets.token_hex()
    if (added := _added(session, link.code, counts if sheets == 1 else {}, ticket)) is None:
        return None
    session.connection().execute(_ADDED, added)
    if sheets == 1:
        note(session, actor, link.survey, "typed", f"registrerade en blankett: {link.label}")
        return None
    number = 1 + max((one.number for one in link.bundles), default=0)
    link.bundles.append(bundle := SurveyBundle(number=number, counts=counts))
    told = f"registrerade sammanställning {number} med {sheets} blanketter: {link.label}"
    note(session, actor, link.survey, "typed", told)
    return bundle


def _locked(session: Session, bundle: SurveyBundle) -> SurveyInvitation:
    """Lock the survey and return the bundle's link; raises NotFound if it was removed."""
    link = bundle.invitation
    lock(session, link.survey)
    if bundle not in link.bundles:
        raise NotFound
    _keep_closing_counts(link)
    return link


def _both(bundle: SurveyBundle, counts: Counts) -> Iterator[tuple[str, str, str, str]]:
    """Yield each row of counts as entered and as stored, for the edit conflict page."""
    texts = {one.key: one.text for one in bundle.invitation.survey.questions}
    for gender, rows in counts.items():
        for key, mine in rows.items():
            theirs = bundle.counts.get(gender, {}).get(key) or [0] * len(mine)
            label = f"{GENDERS.get(Gender(gender), 'Alla')}: {texts.get(key, 'Antal blanketter')}"
            yield "", label, ", ".join(map(str, mine)), ", ".join(map(str, theirs))


def correct_bundle(
    session: Session, *, actor: Actor, bundle: SurveyBundle, counts: Counts, version: int
) -> None:
    """Replace a bundle's counts; the audit log keeps neither version (rule ANON).

    Raises:
        DomainError: as :func:`add_bundle`; ``survey.single_sheet``; a conflict.
    """
    link = _locked(session, bundle)
    if (sheets := _check(link, counts)) == 1:
        raise DomainError("survey.single_sheet")
    before, texts = bundle.counts, _both(bundle, counts)
    if editing.save(session, bundle, {"counts": counts}, version=version, texts=texts):
        _refuse_few(session, link.survey, before, counts)
        told = f"rättade sammanställning {bundle.number}, nu {sheets} blanketter: {link.label}"
        note(session, actor, link.survey, "corrected", told)


def remove_bundle(session: Session, *, actor: Actor, bundle: SurveyBundle) -> None:
    """Take a bundle's counts away; raises ``survey.published``, ``.few_late``."""
    link = _locked(session, bundle)
    _refuse_few(session, link.survey, bundle.counts, {})
    note(
        session,
        actor,
        link.survey,
        "untyped",
        f"tog bort sammanställning {bundle.number}: {link.label}",
    )
    link.bundles = [one for one in link.bundles if one is not bundle]
