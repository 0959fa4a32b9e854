"""What those who check and approve a request should know, and may let pass."""

from collections.abc import Iterator
from datetime import timedelta

from sqlalchemy.orm import Session

from app.economy import queries
from app.economy.domain.account import Account
from app.economy.models import PaymentRequest
from app.kernel import clock
from app.kernel.actor import Actor
from app.kernel.money import kronor

_OVERDUE = timedelta(days=30)


def cautions(session: Session, actor: Actor, row: PaymentRequest, money: Account) -> list[str]:
    """Return a sentence for each."""
    return [*_payee(session, actor, row), *_amount(session, row, money), *_evidence(session, row)]


def _payee(session: Session, actor: Actor, row: PaymentRequest) -> Iterator[str]:
    found = row.initiative
    if row.payee != found.owner:
        yield f"Pengarna går till {row.payee}, men huvudman är nu {found.owner}."
    elif row.giro not in queries.payee(session, found).giros:
        checked = f" {row.checked_by.name} har stämt av det." if row.checked_by else ""
        yield f"{row.giro} står inte i ansökan och har inte använts förut.{checked}"
    for seat in queries.presidium(session):
        member = (seat.member_organisation or "").casefold()
        if seat.person_id == actor.person_id and member and member in row.payee.casefold():
            yield (
                f"Du företräder {seat.member_organisation}, som får pengarna. Lämna rekvisitionen "
                "till någon annan om du är jävig."
            )
    for claim in queries.claims(session, found):
        yield f"Huvudmannen har {kronor(claim.outstanding)} kvar att betala tillbaka."


def _amount(session: Session, row: PaymentRequest, money: Account) -> Iterator[str]:
    found = row.initiative
    for change, years in queries.lowering(session, found).items():
        for year in sorted(years & {key.year for key in row.amounts}):
            yield f"En ansökan om {change.kind_words.lower()} sänker beloppen för {year}."
    for key, used in queries.reported(session, found).items():
        if key in row.amounts and (after := money.line(key).taken + row.amounts[key]) > used:
            yield (
                f"{key}: enligt senaste rapporten har {kronor(used)} använts, men sammanlagt "
                f"{kronor(after)} skulle bli utbetalt."
            )
    due = queries.due_now(session, found, money)
    if row.ore > due.ore:
        yield f"Beloppet är {kronor(row.ore - due.ore)} mer än utbetalningsplanen anger hittills."
    if money.owed and not queries.claims(session, found):
        yield f"{kronor(money.owed)} för mycket är utbetalt för andra kostnader. Slutreglera först."
    if money.unknown:
        yield (
            "Det är inte registrerat vad insatsen har fått tidigare. Kontrollera i bokföringen att "
            "pengarna inte redan har betalats."
        )
    elif not money.parts and due.day and clock.today() - due.day > _OVERDUE:
        yield (
            f"Planens första utbetalning var {due.day}, men ingen är registrerad. Kontrollera i "
            "bokföringen att pengarna inte redan har betalats."
        )


def _evidence(session: Session, row: PaymentRequest) -> Iterator[str]:
    own = {one.file_version.sha256 for one in row.files}
    if not own:
        yield "Inget underlag är bifogat."
    for other in queries.requests(session, row.initiative):
        same = own & {one.file_version.sha256 for one in other.files}
        alike = (other.amounts, other.purpose) == (row.amounts, row.purpose)
        if other.payment and not other.payment.struck_on and (same or alike):
            what = "underlag" if same else "belopp och text"
            yield f"Rekvisition {other.number} hade samma {what}."
