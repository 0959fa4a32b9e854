"""Warnings to show before a ruling on an application is proposed or signed. None of them blocks it."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.funding.agreements.queries.in_force import describe_change_leaving_money, find_in_force_in_chain
from app.funding.applications.models import Application
from app.funding.rulings.domain.ruling import GRANTING, AppliedLine, Ruling, compute_grant_after, describe_unfunded_end
from app.funding.rulings.queries import build_subject

_BELOW_PAID = (
    "beslutet sänker {text} {year} till {remaining}, men {paid} är redan utbetalt, flyttat eller återfört. "
    "Insatsägaren kan behöva betala tillbaka {shortfall} innan överenskommelsen kan skickas."
)


def list_ruling_cautions(
    session: Session, application: Application, ruling: Ruling, lines: Sequence[AppliedLine]
) -> list[str]:
    """List the warnings in Swedish. There are three kinds.

    A partial grant may give nothing for the initiative's last years. A change may cut a budget line below what has
    been paid (rule CHANGE). An extension may leave unused money in an earlier year.
    """
    subject = build_subject(application)
    if sentence := describe_unfunded_end(ruling, subject, lines):
        return [sentence]
    change = application.form.change  # set if the application asks to alter an existing grant
    if change is None or ruling.kind not in GRANTING:
        return []
    current = find_in_force_in_chain(session, application)
    # ``current`` is the grant under its signed agreements. If this change is among them, it has already been applied.
    if current is None or application in current.applications:
        return []
    after = compute_grant_after(change, subject, ruling, lines)
    cautions = [_BELOW_PAID.format(**details) for details in current.list_shortfalls(change, after)]
    is_moved_by_office = application.is_board_initiated and after.amounts != change.before.amounts
    if not is_moved_by_office and (sentence := describe_change_leaving_money(session, current, change, after)):
        cautions.append(sentence)
    return cautions
