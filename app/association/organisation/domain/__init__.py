"""Charter settings, number patterns, letterhead and error messages. Pure.

People write ``{år}/{nummer:4}``; it is stored as ``{year}/{serial:04d}``.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from datetime import date, timedelta
from enum import StrEnum
from typing import Any, NamedTuple, Protocol, Self

from app.association.organisation.domain import agreement_clauses
from app.association.organisation.domain.grant_terms import USUAL_FINAL_REPORT_DAYS, USUAL_REPORT_DATES
from app.kernel.core.actor import Role, is_auditor, is_office, permission
from app.kernel.core.errors import DomainError


class PartyType(StrEnum):
    """The four kinds of members (rule F1, FinsamL 3 §)."""

    STATE_AF = "state_af"
    STATE_FK = "state_fk"
    REGION = "region"
    MUNICIPALITY = "municipality"


PARTY_WORDS = {
    PartyType.STATE_AF: "Arbetsförmedlingen",
    PartyType.STATE_FK: "Försäkringskassan",
    PartyType.REGION: "Region",
    PartyType.MUNICIPALITY: "Kommun",
}

# The members on whose notice boards minutes are announced (rule F7).
PARTIES_WITH_BOARD = (PartyType.REGION, PartyType.MUNICIPALITY)

MAX_TERM_YEARS = 4  # rule F11
_ELECTION_YEAR = 2018  # of any general election; terms are counted from it
_ELECTION_MONTH = 9

# In "saknas …": authorities by name, the others by kind.
MISSING_WORDS = PARTY_WORDS | {PartyType.REGION: "en region", PartyType.MUNICIPALITY: "en kommun"}


class BodyKind(StrEnum):
    """What a body is for: a board decides, a presidium or a preparatory body never does."""

    BOARD = "board"
    PRESIDIUM = "presidium"
    COMMITTEE = "committee"  # arbetsutskott and others that meet with minutes of their own
    PREPARATORY = "preparatory"


BODY_WORDS = {
    BodyKind.BOARD: "Styrelse",
    BodyKind.PRESIDIUM: "Presidium",
    BodyKind.COMMITTEE: "Arbetsutskott eller annat utskott",
    BodyKind.PREPARATORY: "Beredande grupp",
}


ROLE_WORDS = {
    Role.DIRECTOR: "förbundschef",
    Role.ADMINISTRATOR: "administratör",
    Role.CHAIR: "ordförande",
    Role.VICE_CHAIR: "vice ordförande",
    Role.REGULAR: "ledamot",
    Role.SUBSTITUTE: "ersättare",
    Role.MEMBER: "gruppmedlem",
    Role.APPLICANT: "sökande",
    Role.AUDITOR: "revisor",
}


ROLES_IN: Mapping[BodyKind, tuple[Role, ...]] = {
    BodyKind.BOARD: (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE),
    BodyKind.PRESIDIUM: (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR),
    BodyKind.COMMITTEE: (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE),
    BodyKind.PREPARATORY: (Role.CHAIR, Role.VICE_CHAIR, Role.MEMBER, Role.SUBSTITUTE),
}


# Those that meet with a summons and minutes; a presidium and the preparatory groups keep notes.
MEETS = frozenset({BodyKind.BOARD, BodyKind.COMMITTEE})
# Those that the board appoints among its own. A seat counts in that body only.
COMMITTEES = frozenset({BodyKind.PRESIDIUM, BodyKind.COMMITTEE})


ROLES_OUTSIDE = (Role.DIRECTOR, Role.ADMINISTRATOR, Role.AUDITOR, Role.APPLICANT)


BODY_ROLES = frozenset({Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE, Role.MEMBER})


REGULAR_SEATS = frozenset({Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR})


_SHORT_NAME = re.compile(r"\s*\([^()]*\)\s*$")


def strip_abbreviation(body_name: str) -> str:
    """Return "Arbetsutskottet" for "Arbetsutskottet (AU)"."""
    return _SHORT_NAME.sub("", body_name) or body_name


def format_mid_sentence(body_name: str) -> str:
    """Return "styrelsen" for "Styrelsen"; a name with capitals of its own keeps them."""
    name = strip_abbreviation(body_name)
    return name if name[1:2].isupper() else name[:1].lower() + name[1:]


def format_genitive(body_name: str) -> str:
    """Return the genitive: "Styrelsens", "arbetsutskottets", "LSG:s"."""
    name = strip_abbreviation(body_name)
    if name.isupper():
        return f"{name}:s"
    return name if name.endswith(("s", "x", "z")) else f"{name}s"


# The placeholders and their widths; used both to validate and to fill patterns.
_FIELD = re.compile(r"\{(number|serial|year)(?::0?([1-9])d?)?\}")
_YEAR_DIGITS = {None, "2", "4"}
_DIGITS = re.compile(r"\d+")

Series = tuple[int, int]  # body id and year


@dataclass(frozen=True, slots=True)
class BodyPattern:
    """The pattern of one body, from a year until the body's next pattern."""

    body_id: int
    from_year: int
    pattern: str
    id: int = 0


def find_body_pattern(patterns: Iterable[BodyPattern], body_id: int, year: int) -> BodyPattern | None:
    """Return the pattern that a body has in a year; None: the association's own (rule NUM)."""
    applicable = [
        body_pattern for body_pattern in patterns if body_pattern.body_id == body_id and body_pattern.from_year <= year
    ]
    return max(applicable, key=lambda body_pattern: body_pattern.from_year, default=None)


def parse_pattern_fields(pattern: str) -> set[str] | None:
    """Return a pattern's placeholder names, or None if the pattern is invalid."""
    matches = list(_FIELD.finditer(pattern))
    years = {match[2] for match in matches if match[1] == "year"}
    if set("{}") & set(_FIELD.sub("", pattern)) or not years <= _YEAR_DIGITS:
        return None
    return {match[1] for match in matches}


def fill_pattern(pattern: str, numbers: str, year: int) -> str:
    """Return the pattern with a number, or several as text, and the year: "§ 57/2016"."""

    def format_placeholder(match: re.Match[str]) -> str:
        width = int(match[2] or 0)
        if match[1] == "year":
            return str(year)[-width:]
        return _DIGITS.sub(lambda digits: digits[0].zfill(width), numbers)

    return _FIELD.sub(format_placeholder, pattern)


def list_reformatted_series(
    before: Sequence[BodyPattern], after: Sequence[BodyPattern], used_series: Iterable[Series]
) -> list[Series]:
    """List the used series whose numbers a pattern change would alter (forbidden by NUM)."""
    return [
        (body_id, year)
        for body_id, year in sorted(used_series)
        if (old_pattern := _find_pattern_text(before, body_id, year)) != _find_pattern_text(after, body_id, year)
        and (old_pattern is None or parse_pattern_fields(old_pattern) is not None)
    ]


def _find_pattern_text(patterns: Sequence[BodyPattern], body_id: int, year: int) -> str | None:
    body_pattern = find_body_pattern(patterns, body_id, year)
    return body_pattern.pattern if body_pattern else None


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
        body_pattern = find_body_pattern(self.paragraph_patterns, body_id, year)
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


_IN_WORDS = {"number": "nummer", "serial": "nummer", "year": "år"}


def check_pattern(field: str, pattern: str, number: str = "number") -> None:
    """Reject an invalid number pattern; ``number`` names its placeholder (rule NUM).

    Raises:
        DomainError: on the field: ``association.pattern_needs``, ``…pattern_unreadable``.
    """
    names = parse_pattern_fields(pattern)
    if names is None or not names <= {number, "year"}:
        allowed = "{nummer} eller {år}"
        raise DomainError("association.pattern_unreadable", field=field, allowed=allowed)
    if number not in names:
        raise DomainError("association.pattern_needs", field=field, needed="{nummer}")


def diff_from_defaults(charter: Charter) -> dict[str, Any]:
    """Return the settings that differ from their defaults."""
    default, values = Charter(), {name: getattr(charter, name) for name in SETTING_NAMES}
    return {name: value for name, value in values.items() if value != getattr(default, name)}


_PART = re.compile(r"\{(\w+)(?::0?(\d)d?)?\}")


def to_display_patterns(charter: Charter) -> Charter:
    """Return the settings with their patterns as people write them."""
    return replace(
        charter,
        paragraph_pattern=format_pattern_for_display(charter.paragraph_pattern),
        case_pattern=format_pattern_for_display(charter.case_pattern),
    )


def to_stored_patterns(charter: Charter) -> Charter:
    """Return the settings with their patterns converted to the stored form."""
    return replace(
        charter,
        paragraph_pattern=parse_typed_pattern(charter.paragraph_pattern),
        case_pattern=parse_typed_pattern(charter.case_pattern, "serial"),
    )


def format_pattern_for_display(pattern: str) -> str:
    """Convert a stored pattern to the Swedish placeholders that people write."""

    def translate(match: re.Match[str]) -> str:
        digits = f":{match[2]}" if match[2] else ""
        return f"{{{_IN_WORDS.get(match[1], match[1])}{digits}}}"

    return _PART.sub(translate, pattern)


def parse_typed_pattern(pattern: str, number: str = "number") -> str:
    """Convert a typed pattern to the stored form; ``number`` names its number field."""
    names = {"nummer": number, "år": "year"}

    def translate(match: re.Match[str]) -> str:
        digits = f":0{match[2]}d" if match[2] else ""
        return f"{{{names.get(match[1], match[1])}{digits}}}"

    return _PART.sub(translate, pattern)


class Letterhead(Protocol):
    """An association as far as documents print it."""

    name: Any
    town: Any
    organisation_number: Any
    postal_address: Any
    visiting_address: Any
    telephone: Any
    email: Any
    web_page: Any


def build_letterhead(association: Letterhead) -> dict[str, str]:
    """Return the association as the templates' ``forbund`` wants it."""
    return {
        "namn": association.name,
        "postadress": association.postal_address,
        "besoksadress": association.visiting_address,
        "telefon": association.telephone,
        "epost": association.email,
        "webb": association.web_page,
        "orgnr": association.organisation_number,
    }


SENTENCES = {
    "association.exists": "Förbundet finns redan. Logga in för att ändra uppgifterna.",
    "association.bad_organisation_number": (
        "Organisationsnumret stämmer inte. Det har tio siffror, till exempel 222000-0000, "
        "och den sista är en kontrollsiffra. Jämför med registreringsbeviset."
    ),
    "association.members_missing": "Skriv minst en medlem.",
    "association.member_exists": "{name} finns redan bland medlemmarna.",
    "association.left_before_joining": "Sista dagen ligger före den första. Rätta en av dem.",
    "association.body_exists": "Det finns redan ett organ som heter {name}.",
    "association.one_board": "Förbundet har redan en styrelse. Ändra den i stället.",
    "association.body_ended": "Sista dag för {body} är {day}. Välj ett tidigare datum, eller ändra organets sista dag.",
    "association.board_kept": "Styrelsen kan inte byta typ av organ eller upphöra.",
    "association.notice_board_used": (
        "Tavlan har haft anslag, så det går inte att ändra var de visas. Ange en sista dag för "
        "tavlan och lägg till en ny."
    ),
    "association.notice_board_exists": "Det finns redan en anslagstavla som heter {name}.",
    "association.board_member_kind": "Välj en kommun eller region.",
    "association.board_member_digital": (
        "Anslagstavlan på den här webbplatsen är förbundets egen och kan inte tillhöra en medlem."
    ),
    "association.board_member_taken": ("{member} har redan {board}. Ange en sista dag för den först."),
    "association.board_member_fixed": (
        "Anslagstavlan har haft anslag och kan inte byta medlem. Ange en sista dag för den och lägg till en ny."
    ),
    "association.outside_region_kind": "Bara en kommun kan stå utanför en region.",
    "association.seat_ends_before_start": (
        "Uppdraget slutar innan det börjar. Välj ett slutdatum som är {valid_from} eller senare."
    ),
    "association.term_too_early": ("{name} har sitt uppdrag från {day}. Den nya mandatperioden måste börja efter det."),
    "association.term_person_twice": "{name} är vald till två uppdrag. Ändra ett av dem.",
    "association.term_role_twice": "Du har också valt {name} som {role}. Ändra en av rollerna.",
    "association.seat_needs_member": "Välj vilken medlem uppdraget hör till.",
    "association.seat_overlaps": (
        "{name} har redan ett uppdrag här som {role} under den tiden ({span}). Ändra datumen eller det andra uppdraget."
    ),
    "association.chair_taken": ("{name} är redan {role} under den tiden ({span}). Avsluta det uppdraget först."),
    "association.vice_chairs_taken": (
        "{names} är redan vice ordförande under den tiden, och de kan vara högst två. Avsluta ett av uppdragen först."
    ),
    "association.no_stepping_in": (
        "Ersättaren kan inte inträda. Platsen är redan tillsatt, uppdraget slutar med mandattiden, "
        "eller så är ersättaren inte utsedd av samma medlem."
    ),
    "association.board_full": "Styrelsen har ingen ledig plats. Välj vem personen efterträder, eller ändra datumen.",
    "association.seats_day": "Välj en dag från {low} till {high}.",
    "association.seats_too_few": "Fler ledamöter än så har uppdrag {day}. Rätta antalet, dagen eller uppdragen.",
    "association.role_not_here": "Den rollen finns inte i {body}. Välj en annan.",
    "association.not_regular": "Personen är inte ledamot i styrelsen {day}. Välj en ledamot eller en annan dag.",
    "association.not_holder": "Personen är inte vice ordförande {day}. Välj vem som ersätts.",
    "association.seat_used": (
        "{name} har redan kallats, deltagit eller arbetat med stöd av uppdraget. Avsluta det med "
        "en sista dag i stället."
    ),
    "association.nobody_left": (
        "Då finns ingen förbundschef eller administratör kvar som kan sköta förbundet. Lägg till en efterträdare först."
    ),
    "association.nobody_left_soon": (
        "Då kan snart ingen förbundschef eller administratör logga in och sköta förbundet. "
        "Ge först någon annan ett uppdrag på kansliet som tar vid direkt, och bjud in den personen."
    ),
    "association.seats_below_members": "Varje medlem har minst en ledamot, så platserna är minst {members}.",
    "association.office_staffed": "{name} hör till kansliet och har ett konto, och kan lägga till andra i Klubba.",
    "association.name_needed": "Ingen i personregistret har adressen {email}. Ange namnet med --name.",
    "association.out_of_range": "Skriv ett tal från {low} till {high}.",
    "association.reminder_after_deadline": ("Påminnelsen skulle skickas efter sista dagen. Skriv högst {high} dagar."),
    "association.pattern_needs": "Mönstret ska innehålla {needed}, där numret skrivs.",
    "association.pattern_unreadable": ("Mönstret går inte att läsa. Inom klamrar får bara stå {allowed}."),
    "association.pattern_exists": (
        "{body} har redan ett mönster från {year}. Ta bort det först, eller välj ett annat år."
    ),
    "association.numbers_given": (
        "{body} har redan numrerade paragrafer {year}, och nummer ändras aldrig. Välj {first} eller ett senare år."
    ),
    "association.pattern_in_use": (
        "{body} har redan numrerade paragrafer {year} enligt mönstret, och nummer ändras aldrig. "
        "Lägg till ett nytt mönster från ett senare år i stället."
    ),
    "association.own_pattern_in_use": (
        "{body} har redan numrerade paragrafer {year} enligt det förra mönstret, och nummer "
        "ändras aldrig. Lägg till ett eget mönster för organet från ett senare år i stället."
    ),
    "association.year_out_of_range": "Skriv ett år från {low} till {high}.",
    "association.report_dates_unreadable": "Skriv månad och dag för varje rapport, till exempel 01-15, 08-15.",
    "association.term_start_unreadable": ("Skriv månad och dag med fyra siffror, till exempel 04-01."),
    "association.number_out_of_range": "Skriv ett nummer från 1 till {high}.",
    "association.number_used": ("{used} finns redan, och inget nummer ges två gånger. Skriv {least} eller högre."),
}

SEE_ASSOCIATION = permission("association.see", is_office, is_auditor)
MANAGE_ASSOCIATION = permission("association.manage", is_office)
