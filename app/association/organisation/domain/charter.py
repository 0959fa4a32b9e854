"""The association's settings with their defaults, and the term of office that follows from them. Pure."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, fields, replace
from datetime import date, timedelta
from typing import Any, NamedTuple, Self

from app.association.organisation.domain import agreement_clauses, number_patterns
from app.association.organisation.domain.bodies import strip_abbreviation
from app.association.organisation.domain.grant_terms import USUAL_FINAL_REPORT_DAYS, USUAL_REPORT_DATES
from app.association.organisation.domain.number_patterns import BodyPattern

MAX_TERM_YEARS = 4  # rule F11
_ELECTION_YEAR = 2018  # of any general election; terms are counted from it
_ELECTION_MONTH = 9


APPEAL_TEXT = (
    "Beslutet kan prövas genom laglighetsprövning enligt 13 kap. kommunallagen. Den som är medlem "
    "i en kommun eller region som ingår i förbundet har rätt att överklaga. Medlem är den som är "
    "folkbokförd, äger fast egendom eller ska betala kommunalskatt i kommunen eller i en kommun inom regionen. "
    "Kommunerna, regionen och myndigheterna har inte den rätten som förbundsmedlemmar. "
    "Överklagandet ska vara skriftligt och ha kommit in till förvaltningsrätten inom tre veckor "
    "från den dag då det tillkännagavs på kommunernas och regionens anslagstavlor att protokollet "
    "justerats. Ange i överklagandet vilket beslut som överklagas och vilka omständigheter det grundas på."
)

_DECIDES = re.compile(r"\b(?:(?:Förbundss|S)tyrelsen|(?:Samordningsf|F)örbundet)\b")


@dataclass(frozen=True, slots=True)
class Charter:
    """Everything that the charter and the rules of procedure decide, with defaults.

    A stored setting has the field's name; lists are lines of text in the form.
    """

    summons_days: int = 7  # rule SUM
    summons_reminder_days: int = 3  # before the meeting, to those who have not opened it
    papers_by_link: bool = False  # each one's link in the summons opens them without a login
    application_days: int = 42  # before a meeting: the last day to apply
    group_days: int = 21  # before a meeting: the preparatory group meets
    paragraph_pattern: str = "§ {number}"  # rule NUM
    decision_first: bool = False  # the order inside a § in the minutes
    decision_words: str = "Styrelsen beslutar:"
    proposal_words: str = "Styrelsen föreslås besluta:"
    qualified_majorities: str = ""  # rule F15: what needs one, by the charter; none when empty
    arrivals_by_mail: bool = True  # whether the office is mailed about what comes in
    payment_rhythm: str = ""  # a PaymentRhythm; empty until the office has said how it pays
    report_dates: str = USUAL_REPORT_DATES  # of interim reports, unless the call has another rhythm
    final_report_days: int = USUAL_FINAL_REPORT_DAYS  # after the initiative's last day
    clauses_duties: str = agreement_clauses.DUTIES
    clauses_reporting: str = agreement_clauses.REPORTING
    clauses_payment: str = agreement_clauses.PAYMENT
    clauses_audit: str = agreement_clauses.AUDIT
    clauses_changes: str = agreement_clauses.CHANGES
    clauses_repayment: str = agreement_clauses.REPAYMENT
    clauses_ending: str = agreement_clauses.ENDING
    clauses_validity: str = agreement_clauses.VALIDITY
    report_days_before: int = 14  # rule LATE
    report_days_after: int = 7
    smallest_group: int = 5  # rule SMALL
    smallest_answers: int = 10  # rule SMALL, in the results of surveys
    move_percent: int = 10  # rule MOVE: of a year's grant, what the office may move between costs
    interim_report: bool = True  # whether the year has a delårsrapport
    equity_percent: int = 20  # rule EQ: of the year's contributions
    case_pattern: str = "{year}/{serial:04d}"  # rule O9
    register_on_web: bool = False  # no law demands it
    appeal_text: str = APPEAL_TEXT  # rule F28
    appeal_court: str = ""  # name and address, in lines; which one depends on where the seat is
    decisions_by_mail: bool = True  # whether everybody may ask for the notices by mail
    minutes_kept_at: str = "Förbundets kansli"
    board_seats: int = 0  # rule F13: the number confirmed last, or 0; only BoardRegister counts with it
    term_years: int = 4  # rule F11
    term_starts: str = "04-01"
    attestation_days: int = 14  # rule K7
    attestation_reminder_days: int = 10
    signs_on_paper: bool = False  # nobody is asked by e-mail to sign in Klubba
    opening_items: str = "Sammanträdet öppnas\nGodkännande av dagordning\nFöregående protokoll\nVal av justerare"
    closing_items: str = "Informationsärenden\nÖvriga frågor"
    board_shown_tolerance_hours: int = 12  # rule K20: a longer gap breaks the appeal period
    published_months: int = 60  # rule GDPR: a term of office and a year; 0: until somebody ends it
    login_second_factor: str = "enrolled"  # a LoginFactor; a signature asks for it always
    per_capsulam: bool = False  # rule PC: the form lacks clear support in statute
    data_protection_contact: str = ""  # rule GDPR: whom to ask; empty: the association's address
    data_protection_officer: str = ""  # rule GDPR: name, address and telephone, in lines
    data_processor: str = ""  # who runs the server and the e-mail for the association
    archive_authority: str = ""
    records_kept_elsewhere: str = ""  # what the association keeps outside Klubba
    paragraph_patterns: tuple[BodyPattern, ...] = ()  # rows of their own, no setting (rule NUM)

    def get_paragraph_pattern(self, body_id: int, year: int) -> str:
        """Return a body's § number pattern for a year; its own takes precedence (rule NUM)."""
        body_pattern = number_patterns.find_body_pattern(self.paragraph_patterns, body_id, year)
        return body_pattern.pattern if body_pattern else self.paragraph_pattern

    @property
    def how_to_appeal(self) -> str:
        """Return how a decision is appealed, and to what address when it is known (rule F28)."""
        lines = [line.strip() for line in self.appeal_court.splitlines() if line.strip()]
        court_sentence = f"Överklagandet skickas till {', '.join(lines)}." if lines else ""
        return "\n".join(filter(None, [self.appeal_text.strip(), court_sentence]))

    @property
    def fixed_items(self) -> str:
        """The opening and closing headings of every new agenda, one per line."""
        return f"{self.opening_items}\n{self.closing_items}"

    def adapt_to_body(self, body_name: str) -> Self:
        """Return the charter with this body's name in the decision and proposal wording."""
        name = strip_abbreviation(body_name)
        return replace(
            self,
            decision_words=_DECIDES.sub(name, self.decision_words),
            proposal_words=_DECIDES.sub(name, self.proposal_words),
        )


LOGIN_FACTOR_WORDS: Mapping[str, str] = {
    "never": "Fråga aldrig vid inloggning",
    "enrolled": "Fråga dem som har lagt till en autentiseringsapp eller en passnyckel",
    "office": "Fråga dem, och kräv att alla på kansliet har lagt till en",
}

SETTING_NAMES = tuple(field.name for field in fields(Charter) if field.name != "paragraph_patterns")


class Term(NamedTuple):
    """A term of office of the board; both days are included."""

    first_day: date
    last_day: date


def compute_term(day: date, charter: Charter) -> Term:
    """Return the term of office that includes a day (rule F11).

    Terms are counted from the general elections. Shorter terms divide the four years between two elections.
    """
    month, day_of_month = (int(part) for part in charter.term_starts.split("-"))
    year = day.year if date(day.year, month, day_of_month) <= day else day.year - 1
    # A term begins on the first such date after the election: that autumn, or else in the next year.
    known_start = _ELECTION_YEAR if month > _ELECTION_MONTH else _ELECTION_YEAR + 1
    years_since_election = (year - known_start) % MAX_TERM_YEARS
    first_year = year - years_since_election % charter.term_years
    next_year = min(first_year + charter.term_years, year - years_since_election + MAX_TERM_YEARS)
    return Term(date(first_year, month, day_of_month), date(next_year, month, day_of_month) - timedelta(days=1))


def diff_from_defaults(charter: Charter) -> dict[str, Any]:
    """Return the settings that differ from their defaults."""
    default, values = Charter(), {name: getattr(charter, name) for name in SETTING_NAMES}
    return {name: value for name, value in values.items() if value != getattr(default, name)}


def to_display_patterns(charter: Charter) -> Charter:
    """Return the settings with their patterns as people write them."""
    return replace(
        charter,
        paragraph_pattern=number_patterns.format_pattern_for_display(charter.paragraph_pattern),
        case_pattern=number_patterns.format_pattern_for_display(charter.case_pattern),
    )


def to_stored_patterns(charter: Charter) -> Charter:
    """Return the settings with their patterns converted to the stored form."""
    return replace(
        charter,
        paragraph_pattern=number_patterns.parse_typed_pattern(charter.paragraph_pattern),
        case_pattern=number_patterns.parse_typed_pattern(charter.case_pattern, "serial"),
    )
