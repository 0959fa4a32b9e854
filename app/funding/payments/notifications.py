"""Letters about money: to the owner, to whoever is to approve, and reminders."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.reminders.services import Awaited, ReminderLetter, queue_letter
from app.funding.payments import queries
from app.funding.payments.domain import NEXT_STEP, STEP_WORDS, RequestState
from app.funding.payments.models import Payment, PaymentRequest, RepaymentClaim
from app.funding.reports import queries as reports
from app.kernel.core.money import format_kronor
from app.kernel.core.settings import absolute_url
from app.kernel.text.sensitive import mask_personal_numbers
from app.kernel.text.swedish import format_day

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_TO_CHANGE = timedelta(days=14)
_TO_APPROVE = timedelta(days=5)


def _money_page(found: Initiative) -> str:
    return f"/insatser/{found.id}/pengar"


def _to_owner(
    session: Session, found: Initiative, heading: str, text: str, place: str
) -> ReminderLetter:
    name = mask_personal_numbers(found.name)
    return ReminderLetter(
        people=reports.recipients(session, found),
        heading=f"{heading}: {name}",
        text=f"{text}\n\nLäs mer här: {absolute_url(place)}",
        why=f"du företräder insatsen {name.rstrip('.')}",
    )


def mail_owner(session: Session, found: Initiative, heading: str, text: str) -> None:
    """Mail the owner what the office has done with the initiative's money."""
    queue_letter(session, _to_owner(session, found, heading, text, _money_page(found)), found)


def _about(session: Session, row: PaymentRequest, what: str, text: str) -> ReminderLetter:
    name = f"Rekvisition {row.number}"
    text = f"{name} på {row.amount_words} {what}. {text}"
    letter = _to_owner(session, row.initiative, f"{name} {what}", text, row.place)
    former = [(one.name, one.email) for one in queries.former_payees(session, row)]
    return replace(letter, people=[*letter.people, *former])


def mail_about_request(session: Session, row: PaymentRequest, what: str, text: str) -> None:
    """Mail the owner that a request ``what``: "är utbetald"."""
    queue_letter(session, _about(session, row, what, text), row.initiative)


def _turn(session: Session, row: PaymentRequest, _today: date | None = None) -> ReminderLetter:
    verb, name = STEP_WORDS[NEXT_STEP[row.state]], mask_personal_numbers(row.initiative.name)
    checked = f" {row.checked_by.name} har granskat rekvisitionen." if row.checked_by else ""
    return ReminderLetter(
        people=[(one.name, one.email) for one in queries.in_turn(session, row)],
        heading=f"{verb} rekvisition {row.number}: {name}",
        text=(
            f"{mask_personal_numbers(row.payee)} rekvirerar {row.amount_words}.{checked}\n\n"
            f"{verb} den här: {absolute_url(row.place)}"
        ),
        why="varje utbetalning granskas och attesteras av två olika personer",
    )


def ask_next(session: Session, row: PaymentRequest) -> None:
    """Mail those whose turn it is."""
    queue_letter(session, _turn(session, row), row.initiative)


def ask_to_strike(session: Session, row: Payment, wish: str) -> None:
    """Mail those who can confirm that a payment is struck."""
    found = row.initiative
    place = f"{_money_page(found)}/stryk/betalning/{row.id}"
    letter = ReminderLetter(
        people=[(one.name, one.email) for one in queries.second_persons(session, row)],
        heading=f"Ta ställning till en strykning: {mask_personal_numbers(found.name)}",
        text=f"{wish}. Skäl: {row.doubt}\n\nTa ställning här: {absolute_url(place)}",
        why="en betalning stryks av två olika personer",
    )
    queue_letter(session, letter, found)


def claim_text(claim: RepaymentClaim) -> str:
    """Return what a claim asks for, in the letter and in the register."""
    return (
        f"Förbundet begär att ni betalar tillbaka {format_kronor(claim.outstanding)} till "
        f"{claim.account_words} senast den {format_day(claim.due_on)}. Märk betalningen med "
        f"{claim.initiative.case.number}.\n\nSkäl: {claim.note}"
    )


def _of_claim(session: Session, claim: RepaymentClaim, _today: date) -> ReminderLetter:
    found = claim.initiative
    heading = "Påminnelse om återbetalning"
    return _to_owner(session, found, heading, claim_text(claim), _money_page(found))


def _of_returned(session: Session, row: PaymentRequest, _today: date) -> ReminderLetter:
    return _about(session, row, "väntar på er ändring", f"Förbundet skrev:\n\n{row.remark}")


def _awaited(session: Session, row: PaymentRequest, today: date) -> Awaited:
    returned = row.state is RequestState.RETURNED
    since = (row.returned_on if returned else row.checked_on) or today
    names = [row.payee] if returned else [one.name for one in queries.in_turn(session, row)]
    return Awaited(
        subject=row,
        title=row.initiative.name,
        thing=f"{'ändringen' if returned else 'attesten'} av rekvisition {row.number}",
        who=" eller ".join(names),
        since=since,
        due_on=since + (_TO_CHANGE if returned else _TO_APPROVE),
        days=(0, 7),
        place=row.place,
        letter=partial(_of_returned if returned else _turn, session, row),
        filed=row.initiative,
    )


def awaited(session: Session, today: date) -> list[Awaited]:
    """Return the changes, approvals and repayments that somebody is to be reminded of."""
    waiting = [
        _awaited(session, row, today)
        for row in queries.requests_in(session, {RequestState.RETURNED, RequestState.CHECKED})
        if not queries.awaited_reports(session, row.initiative)
    ]
    return waiting + [
        Awaited(
            subject=claim,
            title=claim.initiative.name,
            thing="återbetalningen",
            who=claim.initiative.owner,
            since=claim.made_on,
            due_on=claim.due_on,
            days=(7, 21),  # the office learns of a payment some days after it is made
            place=_money_page(claim.initiative),
            letter=partial(_of_claim, session, claim),
            filed=claim.initiative,
        )
        for claim in queries.claims(session)
    ]
