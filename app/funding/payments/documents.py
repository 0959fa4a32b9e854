"""Template data for a payment request, and Excel tables for the accounting firm."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import build_letterhead
from app.documents.word import parse_prose
from app.funding.initiatives import queries as initiatives
from app.funding.payments import queries
from app.funding.payments.domain import AMOUNT_WORDS, RequestState
from app.funding.payments.domain.account import Account, Key, LineAccount, drawn
from app.funding.payments.domain.years import YearAccount, list_columns
from app.funding.payments.models import Payment, PaymentList, PaymentRequest
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.text.table_writer import Cell, Ore, to_xlsx

if TYPE_CHECKING:
    from app.funding.applications.models import Application

ASSURANCE = (
    "Uppgifterna är riktiga, beloppet hör till insatsen och samma kostnader ersätts inte av "
    "någon annan."
)


def _cited(grants: Iterable[Application]) -> str:
    return "; ".join(one.decision_words for one in grants)


def grants_of(session: Session, row: PaymentRequest) -> list[Application]:
    """List the applications whose grants pay a request, or would if approved today."""
    if row.payment:
        return row.payment.grants
    found = row.initiative
    paying = {one.application_id for one in drawn(queries.account(session, found), row.amounts)}
    every = [one.application for one in initiatives.grants(session, found)]
    return [one for one in every if one.id in paying] or every


def _figures(lines: Sequence[LineAccount], amounts: Mapping[Key, int]) -> dict[str, str]:
    now = sum(amounts.get(one.key, 0) for one in lines)
    return {
        "beviljat": format_kronor(sum(one.in_force for one in lines)),
        "tidigare": format_kronor(sum(one.taken for one in lines)),
        "nu": format_kronor(now),
        "kvar": format_kronor(sum(one.free for one in lines) - now),
    }


def table(money: Account, amounts: Mapping[Key, int]) -> dict[str, Any]:
    """Build the table of every budget line in a request's years, with a totals row."""
    years = {key.year for key in amounts}
    keys = dict.fromkeys([*(one.key for one in money.lines if one.key.year in years), *amounts])
    lines = [money.line(key) for key in keys]
    return {
        "rader": [{"kostnad": str(one.key), **_figures([one], amounts)} for one in lines],
        "summa": _figures(lines, amounts),
    }


def _amount_heading(row: PaymentRequest) -> str:
    return AMOUNT_WORDS.get(row.state, "Rekvirerat") + (" utan moms" if row.vat_ore else "")


def _describe_invoice(row: PaymentRequest) -> Iterator[str]:
    """Yield paragraphs for ``avser``, so that an association's own template prints them too."""
    if row.invoice_number:
        yield f"Fakturanummer: {row.invoice_number}"
    if row.vat_ore:
        yield f"Belopp med moms: {row.amount_words}"
    if row.project_code:
        yield f"Projektkod: {row.project_code}"


def request_context(session: Session, row: PaymentRequest, sent: str = "") -> dict[str, Any]:
    """Build the REKVISITION template data for a request that is not yet a payment."""
    found = row.initiative
    return {
        "forbund": build_letterhead(organisation.get_association(session)),
        "dokumenttyp": "Rekvisition" if sent else "Rekvisition, utkast",
        "organ": "Kansliet",
        "datum": clock.today().isoformat(),
        "dnr": found.case.number,
        "rubrik": f"Rekvisition {row.number} för {found.name}",
        "belopp_rubrik": _amount_heading(row),
        "mottagare": row.payee,
        "orgnr": row.organisation_number,
        "konto": row.giro,
        "referens": row.reference,
        "beslutet": _cited(grants_of(session, row)),
        **table(queries.account(session, found), row.amounts),
        "avser": parse_prose("\n\n".join([row.purpose, *_describe_invoice(row)])),
        "underlag": [one.file_version.filename for one in row.files],
        "intyg": ASSURANCE,
        "foretradare": row.signatory,
        "inskickad": sent,
        "granskad": f"{row.checked_on} av {row.checked_by.name}" if row.checked_by else "",
        "attesterad": f"{row.approved_on} av {row.approved_by.name}" if row.approved_by else "",
    }


def afterwards(row: PaymentRequest) -> dict[str, Any]:
    """Return a closed request's frozen template data, retitled with its outcome."""
    paid_on = row.payment.paid_on if row.payment else None
    ended = {RequestState.PAID: f"utbetald {paid_on}", RequestState.WITHDRAWN: "återtagen"}
    how = ended.get(row.state, "stoppad" if row.payment else "avslagen")
    said: dict[str, Any] = {
        "dokumenttyp": f"Rekvisition, {how}",
        "belopp_rubrik": _amount_heading(row),
    }
    if not paid_on:  # nothing was taken from what is left
        said["rader"] = [one | {"kvar": "–"} for one in row.frozen["rader"]]
        said["summa"] = row.frozen["summa"] | {"kvar": "–"}
    return row.frozen | said


def _persons(row: PaymentRequest | None) -> list[Cell]:
    both = (row.checked_by, row.approved_by) if row else (None, None)
    return [one.name if one else None for one in both]


_LIST_HEAD = (
    "Mottagare", "Organisationsnummer", "Konto", "Att betala, kr", "Referens", "Insats",
    "Diarienummer", "Rekvisition", "Avser år", "Beslut", "Granskad av", "Attesterad av",
    "Attestdag", "Anmärkning", "Fakturanummer", "Varav moms, kr", "Projektkod",
)  # fmt: skip


def _describe_new_account(row: PaymentRequest) -> str:
    confirmer = row.account_confirmed_by
    return f"Nytt konto, avstämt av {confirmer.name}" if confirmer else ""


def _listed(session: Session, payment: Payment, row: PaymentRequest) -> list[Cell]:
    found, years = payment.initiative, list(payment.by_year)
    remark = ""
    if payment.paid_on:
        remark = f"Redan betald {payment.paid_on}: {row.amount_words}"
    elif payment.struck_on or queries.faults(session, row):
        remark = f"Ska inte betalas: {row.amount_words}"
    shares = [f"{year}: {format_kronor(ore)}" for year, ore in payment.by_year.items()]
    return [
        row.payee,
        row.organisation_number,
        row.giro,
        None if remark else Ore(row.gross_ore),
        row.reference or f"{found.case.number} rekv {row.number}",
        found.name,
        found.case.number,
        str(row.number),
        "; ".join(shares) if years[1:] else str(years[0]),
        _cited(payment.grants),
        *_persons(row),
        row.approved_on,
        remark or _describe_new_account(row),
        row.invoice_number,
        Ore(row.vat_ore) if row.vat_ore and not remark else None,
        row.project_code,
    ]


def list_as_xlsx(session: Session, listed: PaymentList) -> bytes:
    """Render a payment list in Excel; paid or stopped transfers have no amount."""
    rows = [_listed(session, one, one.request) for one in listed.payments if one.request]
    to_pay = (row[_LIST_HEAD.index("Att betala, kr")] for row in rows)
    total = sum(cell.ore for cell in to_pay if isinstance(cell, Ore))
    # In words, so that neither a sum of the column nor an import takes it for one more transfer.
    payer = organisation.get_association(session).name
    rows += [[], [f"Summa att betala: {format_kronor(total)}"], [f"Betalare: {payer}"]]
    return to_xlsx(f"Utbetalningslista {listed.number}", _LIST_HEAD, rows, made_on=listed.made_on)


_BOOK_HEAD = (
    "Betald", "Insats", "Diarienummer", "Huvudman", "Post", "Kostnad", "Avser år", "Belopp, kr",
    "Beslut", "Granskad av", "Attesterad av", "Registrerad av", "Lista", "Anteckning",
)  # fmt: skip


def payments_as_xlsx(title: str, payments: Iterable[Payment]) -> bytes:
    """Render paid payments in Excel, a row per line and §, to reconcile with the books."""
    rows: list[list[Cell]] = [
        [
            one.paid_on,
            one.initiative.name,
            one.initiative.case.number,
            one.request.payee if one.request else one.initiative.owner,
            one.name,
            part.text,
            part.year,
            Ore(part.ore),
            _cited([part.application]),
            *_persons(one.request),
            None if one.request else one.made_by,
            one.listed.number if one.listed else None,
            one.note,
        ]
        for one in payments
        if one.paid_on and not one.struck_on
        for part in one.parts
    ]
    return to_xlsx(title, _BOOK_HEAD, rows, made_on=clock.today())


def _amount(money: YearAccount, name: str) -> Cell:
    return "Okänt" if name in {"paid", "free"} and money.unknown else Ore(getattr(money, name))


def year_as_xlsx(
    title: str, year: int, activities: Iterable[tuple[Application, str, YearAccount]]
) -> bytes:
    """Render a year's amounts in Excel, a row per initiative."""
    columns = list_columns(year)
    rows: list[list[Cell]] = [
        [
            money.activity.name,
            owner,
            application.case_number,
            *(_amount(money, name) for _, name, _ in columns),
        ]
        for application, owner, money in activities
    ]
    head = ("Insats", "Huvudman", "Diarienummer", *(f"{heading}, kr" for heading, *_ in columns))
    return to_xlsx(title, head, rows, made_on=clock.today())
