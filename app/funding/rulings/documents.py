"""The letter about the board's decision, as a document."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import strip_abbreviation
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.wording import states_reasons
from app.decisions.matters.queries.appeals import is_record_annulled
from app.documents.word import parse_prose
from app.funding.agreements.queries.drafts import build_default_terms
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context, build_header, find_contact
from app.funding.applications.domain.form import DisplayTable
from app.funding.applications.domain.grant_changes import format_table_markup
from app.funding.applications.domain.sentences import format_years, stress_amount
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.notifications import get_addressee
from app.funding.rulings import models, queries
from app.funding.rulings.domain.clauses import BOARD_INITIATED_SENTENCE, OUTCOME_SENTENCES, iter_change_clauses
from app.funding.rulings.domain.ruling import GRANTING, OUTCOMES, Ruling
from app.funding.rulings.queries.cases import list_earlier_entries, list_own_clauses
from app.kernel.core import clock, money
from app.kernel.core.actor import Role
from app.kernel.text.rich.notation import Block
from app.kernel.text.swedish import format_day, join_words


def format_comparison(table: DisplayTable | None) -> list[Any]:
    return parse_prose(format_table_markup(table), marked=True) if table else []


_OPENINGS = {
    **{kind: OUTCOME_SENTENCES[outcome] for kind, outcome in OUTCOMES.items()},
    DecisionKind.REFER_BACK: "{body} har återremitterat ärendet om er ansökan.",
    DecisionKind.TABLE: "{body} har bordlagt ärendet om er ansökan.",
}
_AGREEMENT_COMES = (
    "Överenskommelsen skickas separat. Den ska vara undertecknad innan insatsen börjar och innan något betalas ut.",
    "Kontakta oss om ni vill ändra insatsens upplägg efter beslutet.",
)
_CHANGE_COMES = (
    "En ny överenskommelse skickas separat. Ändringen gäller när båda parter har undertecknat den.",
    "Till dess gäller den tidigare överenskommelsen.",
)
_CHANGE_APPLIES = (
    "Ändringen gäller från och med det här meddelandet. Ingen ny överenskommelse behöver undertecknas.",
    "I övrigt fortsätter överenskommelsen att gälla.",
)
_AGREEMENT_STAYS = (
    "Överenskommelsen fortsätter att gälla, med de belopp och villkor som anges i beslutet.",
    "Om mer än det beviljade beloppet har betalats ut återkräver vi mellanskillnaden.",
)
_GRANT_REVOKED = (
    "Inga fler utbetalningar görs enligt det tidigare beslutet.",
    "Medel som redan har betalats ut enligt det beslutet återkrävs.",
)
_NEXT = {
    DecisionKind.GRANT: _AGREEMENT_COMES,
    DecisionKind.GRANT_IN_PART: _AGREEMENT_COMES,
    DecisionKind.REJECT: ("Ärendet avslutas hos oss. Ni kan lämna en ny ansökan om förutsättningarna ändras.",),
    DecisionKind.REFER_BACK: (
        "Ärendet bereds igen. Vi hör av oss om något behöver kompletteras.",
        "Styrelsen tar upp ärendet på nytt när beredningen är klar.",
    ),
    DecisionKind.TABLE: ("Styrelsen tar upp ärendet på nytt. Ni behöver inte göra något.",),
}
UNNAMED_SIGNATORY = {"namn": "Kansliet", "roll": ""}


def get_office_signatory(session: Session, application: Application) -> dict[str, str]:
    """Return the director's name and title, or "Kansliet" if there is no director or she is recused in the case."""
    seats = seat_queries.list_office_seats(session, clock.today())
    director = next((seat for seat in seats if seat.role is Role.DIRECTOR), None)
    recused_ids = {recusal.person_id for recusal in queries.list_application_recusals(session, application)}
    if director is None or director.person_id in recused_ids:
        return dict(UNNAMED_SIGNATORY)
    return {"namn": director.name, "roll": director.title or director.role_word}


def format_amounts_by_year(amounts: Mapping[int, int]) -> list[dict[str, str]]:
    return [{"ar": str(year), "belopp": money.format_kronor(ore)} for year, ore in sorted(amounts.items())]


def format_period(application: Application) -> str:
    if application.starts_on is None or application.ends_on is None:
        return ""
    return f"{application.starts_on.isoformat()} till {application.ends_on.isoformat()}"


def format_period_in_words(application: Application) -> str:
    if application.starts_on is None or application.ends_on is None:
        return ""
    return f"{format_day(application.starts_on)} – {format_day(application.ends_on)}"


def build_letter_context(
    session: Session,
    application: Application,
    row: models.ApplicationDecision,
    paragraph: models.RecordedDecision,
    *,
    appeal_ends: date | None,
) -> Context:
    """Build the BESLUTSMEDDELANDE template data for a decision in effect."""
    ruling = queries.read_ruling(row)
    charter = settings_queries.get_charter(session)
    addressee = get_addressee(session, application)
    organisation = application_queries.get_answers(session, addressee.id).get("organisation", {})
    contact = find_contact(session, addressee)
    table = queries.build_comparison(session, application) if row.kind in GRANTING else None
    label = paragraph.paragraph_label.replace(" ", money.NBSP)
    decision_reference = f"den {format_day(paragraph.meeting_on)}, {label}"
    delegate = queries.find_delegate(session, paragraph.record_id)
    heading = f"Beslut om {'insatsen' if application.is_board_initiated else 'er ansökan,'} {application.name}"
    clauses = _list_letter_clauses(session, row, paragraph)
    reasons = "" if states_reasons(clauses, ruling.reasons) else ruling.reasons
    return {
        **build_header(session, "Beslutsmeddelande", heading, application.case_number, issuer=paragraph.body_name),
        "mottagare": {
            "namn": addressee.organisation,
            "kontaktperson": contact.get("name", ""),
            "adress": _format_address_lines(organisation.get("postal_address") or ""),
        },
        "insats": application.name,
        "inledning": _format_opening(session, row, paragraph),
        "beslutet": decision_reference,
        "beslut_inledning": f"{delegate} beslutar" if delegate else charter.decision_words.strip().rstrip(":"),
        "beslut": clauses,
        "belopp": format_amounts_by_year(ruling.by_year) if ruling.total and not table else [],
        "summa": money.format_kronor(ruling.total) if ruling.total and not table else "",
        "beviljat": [_describe_grant(ruling, clauses)] if ruling.total and not table else [],
        "andring": format_comparison(table),
        "skal": [{"stycke": " ".join(reasons.split())}] if reasons else [],
        "nu": list(_get_next_steps(session, row, is_change=table is not None)),
        "overklagande": format_appeal_text(session, row, appeal_ends),
        "underskrift": get_office_signatory(session, application),
    }


def _list_letter_clauses(
    session: Session, decision: models.ApplicationDecision, paragraph: models.RecordedDecision
) -> list[str]:
    """List the att-satser. If Klubba words a § that is carried out again, it starts from the grant before that §."""
    clauses, application = list_own_clauses(session, decision, paragraph), decision.application
    earlier = list_earlier_entries(session, application)
    first, change = earlier[0][1].form.change if earlier else None, application.form.change
    if first and change and clauses != queries.get_clauses(decision, paragraph):
        after = queries.get_grant_after_change(session, application, change)
        return list(iter_change_clauses(first, after, application.name))
    return clauses


def _describe_grant(ruling: Ruling, clauses: Sequence[str]) -> Block:
    """State the total, and the amounts by year unless the att-satser do."""
    years = [year for year, ore in ruling.by_year.items() if ore]
    decision = " ".join(clauses)
    if len(years) == 1:
        division = f" för {years[0]}."
    elif all(f"{money.format_kronor(ruling.by_year[year])} {year}" in decision for year in years):
        division = "."
    else:
        division = f", varav {format_years(ruling.by_year)}."
    return stress_amount("Beviljat belopp är högst ", ruling.total, division)


def _format_opening(session: Session, decision: models.ApplicationDecision, paragraph: models.RecordedDecision) -> str:
    kind = DecisionKind.GRANT_IN_PART if decision.ends_on else decision.kind
    opening = BOARD_INITIATED_SENTENCE if decision.application.is_board_initiated else _OPENINGS[kind]
    opening = opening.format(body=strip_abbreviation(paragraph.body_name))
    if earlier := list_earlier_entries(session, decision.application):
        opening += f" Det här rättar och ersätter beskedet om samma beslut i ärende {earlier[-1][1].case_number}."
    if not decision.cause:
        return opening
    replaced = "det tidigare beslutet i ärendet"
    letter = queries.find_replaced_letter(session, decision)
    if letter and letter.sent_at:
        replaced += f" och beslutsmeddelandet den {format_day(clock.local_date(letter.sent_at))}"
    sentences = [opening, f"Det här ersätter {replaced}."]
    if _replaces_annulled(session, decision):
        sentences.append("Domstolen har upphävt det tidigare beslutet.")
    # The letter goes on to cite the decision itself.
    if decision.cause != f"{paragraph.paragraph_label} den {format_day(paragraph.meeting_on)}":
        sentences.append(f"Grund för ändringen: {decision.cause}.")
    return " ".join(sentences)


def _replaces_annulled(session: Session, decision: models.ApplicationDecision) -> bool:
    rows = queries.list_rulings(session, decision.application_id)
    record_ids = {row.id: row.former_record_id for row in rows if row.former_record_id and row.id < decision.id}
    return bool(record_ids) and is_record_annulled(session, record_ids[max(record_ids)])


def _get_next_steps(session: Session, decision: models.ApplicationDecision, *, is_change: bool) -> tuple[str, ...]:
    if queries.get_cause_since_signing(session, decision.application_id):
        return _AGREEMENT_STAYS if decision.kind in GRANTING else _GRANT_REVOKED
    if is_change and decision.application.letter_suffices:
        return _describe_change_by_letter(session, decision.application)
    if not is_change and decision.application.is_board_initiated and decision.kind not in GRANTING:
        return ("Ni behöver inte göra något.",)
    return _CHANGE_COMES if is_change else _NEXT[decision.kind]


def _describe_change_by_letter(session: Session, application: Application) -> tuple[str, ...]:
    """Say that the change applies at once, and give the report dates that a new agreement would have given."""
    reports = [
        f"{'slutrapport' if report.final else 'lägesrapport'} senast den {format_day(report.due_on)}"
        for report in build_default_terms(session, application).reports
        if report.due_on >= clock.today()
    ]
    return (*_CHANGE_APPLIES, f"Ni lämnar {join_words(reports)}.") if reports else _CHANGE_APPLIES


def format_appeal_text(session: Session, row: models.ApplicationDecision, last_day: date | None) -> str:
    """Say how a grant or a refusal is appealed, in the charter's words (rule A5)."""
    if row.kind not in OUTCOMES:
        return ""
    deadline_text = f"Sista dagen att överklaga det här beslutet är den {format_day(last_day)}." if last_day else ""
    return "\n".join(filter(None, [settings_queries.get_charter(session).how_to_appeal, deadline_text]))


def _format_address_lines(address: str) -> str:
    return "\n".join(part.strip() for part in address.replace("\n", ",").split(",") if part.strip())
