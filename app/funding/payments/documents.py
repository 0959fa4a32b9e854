"""Template data for a payment request, and Excel tables for the accounting firm."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.letterhead import build_letterhead
from app.documents.word import parse_prose
from app.funding.applications.queries.doubts import list_doubt_errors
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import queries
from app.funding.payments.domain.account import Account, Key, LineAccount, allocate_to_grants
from app.funding.payments.domain.columns import sum_column
from app.funding.payments.domain.requests import AMOUNT_WORDS, RequestState
from app.funding.payments.domain.vat import sum_paid
from app.funding.payments.domain.years import YearAccount, list_columns
from app.funding.payments.models import Payment, PaymentList, PaymentPart, PaymentRequest
from app.funding.payments.queries.citations import Citation, cite_budgets, cite_latest, map_citations
from app.funding.rulings.queries.conditions import list_conditions_in_effect
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.text.spreadsheets.table_writer import Cell, Ore, Total, to_xlsx

if TYPE_CHECKING:
    from app.funding.applications.models import Application

ASSURANCE = "Uppgifterna är riktiga, beloppet hör till insatsen och samma kostnader ersätts inte av någon annan."


def _cite_decisions(citations: Iterable[Citation]) -> str:
    return "; ".join(citation.decision_words for citation in citations)


def list_paying_decisions(session: Session, request: PaymentRequest) -> list[Citation]:
    """List the decisions that a request was approved under, or would be today."""
    if request.payment:
        return map_citations(session, [request.payment])[request.payment.id]
    initiative = request.initiative
    if initiative.budgeted_from:
        return cite_budgets(session, initiative.first_application, (key.year for key in request.amounts), clock.today())
    paying_ids = {
        part.application_id for part in allocate_to_grants(queries.get_account(session, initiative), request.amounts)
    }
    citations = [cite_latest(grant.application) for grant in grant_queries.list_grants(session, initiative)]
    return [citation for citation in citations if citation.application_id in paying_ids] or citations


def _sum_line_figures(lines: Sequence[LineAccount], amounts: Mapping[Key, int]) -> dict[str, str]:
    requested = sum(amounts.get(line.key, 0) for line in lines)
    return {
        "beviljat": format_kronor(sum(line.in_force for line in lines)),
        "tidigare": format_kronor(sum(line.taken for line in lines)),
        "nu": format_kronor(requested),
        "kvar": format_kronor(sum(line.free for line in lines) - requested),
    }


def build_request_table(account: Account, amounts: Mapping[Key, int]) -> dict[str, Any]:
    """Build the table of every budget line in a request's years, with a totals row."""
    years = {key.year for key in amounts}
    keys = dict.fromkeys([*(line.key for line in account.lines if line.key.year in years), *amounts])
    lines = [account.get_line(key) for key in keys]
    return {
        "rader": [{"kostnad": str(line.key), **_sum_line_figures([line], amounts)} for line in lines],
        "summa": _sum_line_figures(lines, amounts),
    }


def _get_amount_heading(request: PaymentRequest) -> str:
    return AMOUNT_WORDS.get(request.state, "Rekvirerat") + (" utan moms" if request.vat_ore else "")


def _describe_invoice(request: PaymentRequest) -> Iterator[str]:
    """Yield lines for invoice number, amount with moms and project code, where set.

    They go in ``avser``, so that an association's own template prints them too.
    """
    if request.invoice_number:
        yield f"Fakturanummer: {request.invoice_number}"
    if request.vat_ore:
        yield f"Belopp med moms: {request.amount_words}"
    if request.project_code:
        yield f"Projektkod: {request.project_code}"


def _iter_review_blocks(session: Session, request: PaymentRequest) -> Iterator[dict[str, str]]:
    """Yield the reason for early money and the conditions in effect. A secret decision is only cited."""
    if request.early_reason:
        yield {"stycke": f"Skäl till förskott: {request.early_reason}"}
    for decided in list_conditions_in_effect(session, request.initiative.application_ids):
        if decided.is_secret:
            yield {"stycke": f"Villkor finns i {decided.citation}, som har en sekretessmarkering."}
        else:
            yield {"stycke": f"Villkor enligt {decided.citation}:"}
            yield from ({"punkt": text} for text in decided.texts)
    if request.approved_conditions:
        yield {"stycke": "Villkoren är bekräftade vid attesten."}


def build_request_context(session: Session, request: PaymentRequest, sent: str = "") -> dict[str, Any]:
    """Build the REKVISITION template data for a request that is not yet a payment."""
    initiative = request.initiative
    return {
        "forbund": build_letterhead(organisation.get_association(session)),
        "dokumenttyp": "Rekvisition" if sent else "Rekvisition, utkast",
        "organ": "Kansliet",
        "datum": clock.today().isoformat(),
        "dnr": initiative.case_number,
        "rubrik": f"Rekvisition {request.number} för {initiative.name}",
        "belopp_rubrik": _get_amount_heading(request),
        "mottagare": request.payee,
        "orgnr": request.organisation_number,
        "konto": request.giro,
        "referens": request.reference,
        "beslutet": _cite_decisions(list_paying_decisions(session, request)),
        **build_request_table(queries.get_account(session, initiative), request.amounts),
        "avser": [
            *parse_prose("\n\n".join([request.purpose, *_describe_invoice(request)])),
            *_iter_review_blocks(session, request),
        ],
        "underlag": [attachment.file_version.filename for attachment in request.files],
        "intyg": ASSURANCE,
        "foretradare": request.signatory,
        "inskickad": sent,
        "granskad": f"{request.checked_on} av {request.checked_by.name}" if request.checked_by else "",
        "attesterad": f"{request.approved_on} av {request.approved_by.name}" if request.approved_by else "",
    }


def build_closed_request_context(request: PaymentRequest) -> dict[str, Any]:
    """Return a closed request's frozen template data, retitled with its outcome."""
    paid_on = request.payment.paid_on if request.payment else None
    outcome_by_state = {RequestState.PAID: f"utbetald {paid_on}", RequestState.WITHDRAWN: "återtagen"}
    outcome_text = outcome_by_state.get(request.state, "stoppad" if request.payment else "avslagen")
    overrides: dict[str, Any] = {
        "dokumenttyp": f"Rekvisition, {outcome_text}",
        "belopp_rubrik": _get_amount_heading(request),
    }
    if not paid_on:  # nothing was taken from what is left
        overrides["rader"] = [line | {"kvar": "–"} for line in request.frozen["rader"]]
        overrides["summa"] = request.frozen["summa"] | {"kvar": "–"}
    return request.frozen | overrides


def _list_approver_names(request: PaymentRequest | None) -> list[Cell]:
    approvers = (request.checked_by, request.approved_by) if request else (None, None)
    return [person.name if person else None for person in approvers]


_LIST_HEAD = (
    "Mottagare", "Organisationsnummer", "Konto", "Att betala, kr", "Referens", "Insats",
    "Diarienummer", "Rekvisition", "Avser år", "Beslut", "Granskad av", "Attesterad av",
    "Attestdag", "Anmärkning", "Fakturanummer", "Varav moms, kr", "Projektkod",
)  # fmt: skip


def _describe_new_account(request: PaymentRequest) -> str:
    confirmer = request.account_confirmed_by
    return f"Nytt konto, avstämt av {confirmer.name}" if confirmer else ""


def _explain_no_transfer(session: Session, payment: Payment, request: PaymentRequest) -> str:
    """Say why a payment on a list is not to be transferred, or return ""."""
    if payment.paid_on:
        return f"Redan betald {payment.paid_on}: {request.amount_words}"
    if payment.struck_on or queries.check_request(session, request):
        return f"Ska inte betalas: {request.amount_words}"
    if list_doubt_errors(session, payment.initiative.application_ids):
        return f"Ska inte betalas tills vidare: {request.amount_words}"
    return ""


def sum_to_transfer(session: Session, payment_list: PaymentList) -> int:
    """Sum what a list asks the accounting firm to pay now, including moms."""
    return sum(
        payment.gross_ore
        for payment in payment_list.payments
        if payment.request and not _explain_no_transfer(session, payment, payment.request)
    )


def _build_payment_list_row(session: Session, payment: Payment, request: PaymentRequest) -> list[Cell]:
    initiative, years = payment.initiative, list(payment.by_year)
    remark = _explain_no_transfer(session, payment, request)
    shares = [f"{year}: {format_kronor(ore)}" for year, ore in payment.by_year.items()]
    return [
        request.payee,
        request.organisation_number,
        request.giro,
        None if remark else Ore(request.gross_ore),
        request.reference or f"{initiative.case_number} rekv {request.number}",
        initiative.name,
        initiative.case_number,
        str(request.number),
        "; ".join(shares) if years[1:] else str(years[0]),
        _cite_decisions(list_paying_decisions(session, request)),
        *_list_approver_names(request),
        request.approved_on,
        remark or request.account_warning or _describe_new_account(request),
        request.invoice_number,
        Ore(request.vat_ore) if request.vat_ore and not remark else None,
        request.project_code,
    ]


def render_payment_list(session: Session, payment_list: PaymentList) -> bytes:
    """Render a payment list in Excel; paid or stopped transfers have no amount."""
    rows = [
        _build_payment_list_row(session, payment, payment.request)
        for payment in payment_list.payments
        if payment.request
    ]
    column = _LIST_HEAD.index("Att betala, kr")
    total = sum_to_transfer(session, payment_list)
    payer = organisation.get_association(session).name
    # Beside its label, so that neither a sum of the amounts' column nor an import takes it for one more transfer.
    foot: list[list[Cell | Total]] = [["Summa att betala, kr", Total(Ore(total), column)], [f"Betalare: {payer}"]]
    return to_xlsx(
        f"Utbetalningslista {payment_list.number}", _LIST_HEAD, rows, made_on=payment_list.made_on, foot=foot
    )


_BOOK_HEAD = (
    "Betald", "Insats", "Diarienummer", "Huvudman", "Post", "Kostnad", "Avser år", "Belopp, kr",
    "Moms, kr", "Med moms, kr",
    "Beslut", "Granskad av", "Attesterad av", "Registrerad av", "Lista", "Anteckning",
)  # fmt: skip


def _list_bank_cells(payment: Payment, part: PaymentPart) -> list[Cell]:
    """Return the moms and the amount on the bank statement, once for each transfer: on its first row."""
    if part is payment.parts[0] and payment.gross_ore:
        return [Ore(payment.vat_ore), Ore(payment.gross_ore)]
    return [None, None]


def render_paid_payments(session: Session, title: str, payments: Sequence[Payment]) -> bytes:
    """Render paid payments in Excel, a row per line and §, to reconcile with the books and the bank."""
    citations = map_citations(session, payments)
    rows: list[list[Cell]] = [
        [
            payment.paid_on,
            payment.initiative.name,
            payment.initiative.case_number,
            payment.approved_request.payee if payment.approved_request else payment.initiative.owner,
            payment.name,
            part.text,
            part.year,
            Ore(part.ore),
            *_list_bank_cells(payment, part),
            _cite_decisions(each for each in citations[payment.id] if each.application_id == part.application_id),
            *_list_approver_names(payment.approved_request),
            None if payment.request else payment.made_by,
            payment.listed.number if payment.listed else None,
            payment.note,
        ]
        for payment in payments
        if payment.paid_on and not payment.struck_on
        for part in payment.parts
    ]
    totals: list[Cell] = ["Summa", *[None] * (_BOOK_HEAD.index("Belopp, kr") - 1), *map(Ore, sum_paid(payments))]
    return to_xlsx(title, _BOOK_HEAD, rows, made_on=clock.today(), foot=[totals])


def _build_amount_cell(accounts: Sequence[YearAccount], name: str) -> Cell:
    ore = sum_column(accounts, name)
    return "Okänt" if ore is None else Ore(ore)


def render_year_summary(title: str, year: int, activities: Sequence[tuple[Application, str, YearAccount]]) -> bytes:
    """Render a year's amounts in Excel, a row per initiative."""
    columns = list_columns(year)
    rows: list[list[Cell]] = [
        [
            account.activity.name,
            owner,
            application.case_number,
            *(_build_amount_cell([account], name) for _, name, _ in columns),
        ]
        for application, owner, account in activities
    ]
    headings = ("Insats", "Huvudman", "Diarienummer", *(f"{heading}, kr" for heading, *_ in columns))
    accounts = [account for *_, account in activities]
    totals: list[Cell] = ["Summa", None, None, *(_build_amount_cell(accounts, name) for _, name, _ in columns)]
    return to_xlsx(title, headings, rows, made_on=clock.today(), foot=[totals])
