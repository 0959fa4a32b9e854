"""The vocabulary of minutes: capacities, modes, changes, signers, methods, § numbers. Pure."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import Any

from app.association.organisation.domain.number_patterns import fill_pattern
from app.kernel.core.panels import PanelLink
from app.meetings.agenda.domain.meeting.states import MeetingState

# The lines under "Expedieras till" that stand for several recipients. Signed minutes hold them word for word.
ALL_MEMBERS = "Förbundets medlemmar"
AUDITORS = "Revisorerna"


class Capacity(StrEnum):
    """In which capacity somebody is at the meeting."""

    CHAIR = "chair"
    VICE_CHAIR = "vice_chair"
    REGULAR = "regular"
    SUBSTITUTE = "substitute"
    OFFICIAL = "official"
    CO_OPTED = "co_opted"
    PRESENTER = "presenter"
    GUEST = "guest"


CAPACITY_WORDS = {
    Capacity.CHAIR: "ordförande",
    Capacity.VICE_CHAIR: "vice ordförande",
    Capacity.REGULAR: "ledamot",
    Capacity.SUBSTITUTE: "ersättare",
    Capacity.OFFICIAL: "tjänsteperson",
    Capacity.CO_OPTED: "adjungerad",
    Capacity.PRESENTER: "föredragande",
    Capacity.GUEST: "gäst",
}

SEATED = frozenset({Capacity.CHAIR, Capacity.VICE_CHAIR, Capacity.REGULAR})
BOARD = SEATED | {Capacity.SUBSTITUTE}  # those who may lead and attest


class Mode(StrEnum):
    """How somebody takes part (rule F16)."""

    IN_ROOM = "in_room"
    VIDEO = "video"
    AUDIO = "audio"


class ChangeKind(StrEnum):
    """An exception from somebody's default presence, from one § to another."""

    ARRIVED = "arrived"
    LEFT = "left"
    PRESENT = "present"
    ABSENT = "absent"
    SERVING = "serving"
    RECUSED = "recused"
    CHAIRING = "chairing"  # leads these §§ in the ordinary chair's place
    WRITING = "writing"  # takes the minutes of these §§
    ATTESTING = "attesting"  # attests these §§ only, as when the elected attester is recused
    ASIDE = "aside"  # is there, and takes no part in the decision of one question


MOVEMENTS = frozenset({ChangeKind.ARRIVED, ChangeKind.LEFT})


class RecusalGround(StrEnum):
    """Why somebody may be recused (KL 6:28)."""

    PARTY = "party"
    REPRESENTS = "represents"
    SUPERVISION = "supervision"
    ASSISTS = "assists"  # has been an agent or a paid assistant; stored by 0.1.0–0.3.0, no longer offered
    OTHER = "other"


class Ruling(StrEnum):
    """How a matter of recusal ended: undisputed, or tried by the body (rules K12/K13)."""

    UNDISPUTED = "undisputed"
    RECUSED = "recused"
    NOT_RECUSED = "not_recused"


class Outcome(StrEnum):
    """What became of the matter at a §."""

    NONE = "none"  # nothing said yet, or nothing to say
    DECIDED = "decided"
    REFERRED_BACK = "referred_back"
    TABLED = "tabled"
    WITHDRAWN = "withdrawn"  # the matter is taken off
    FILED = "filed"
    NOTED = "noted"
    UNTREATED = "untreated"  # no quorum, or never resumed, so nothing was decided, not even to table it


class MotionKind(StrEnum):
    """What is moved (rule K3)."""

    APPROVAL = "approval"
    REJECTION = "rejection"
    AMENDMENT = "amendment"
    ADDITION = "addition"
    REFERRAL_BACK = "referral_back"
    TABLING = "tabling"


class OptionKind(StrEnum):
    """One side of a question that the chair puts."""

    PROPOSAL = "proposal"
    MOTION = "motion"
    REJECTION = "rejection"  # of the other side
    TODAY = "today"  # to decide the matter at this meeting
    ORDER_FOR = "order_for"  # the two sides of a point of order, which changes no decision
    ORDER_AGAINST = "order_against"


class ClauseSource(StrEnum):
    """What an att-sats was generated from; only free text is typed as a sentence."""

    FREE = "free"
    RULING = "ruling"
    MOTION = "motion"
    REJECTION = "rejection"
    TABLING = "tabling"
    REFERRAL = "referral"
    NOTED = "noted"
    FILED = "filed"
    ASSIGNMENT = "assignment"
    IMMEDIATE = "immediate"


class BallotKind(StrEnum):
    """A vote on yes and no, or between candidates."""

    QUESTION = "question"
    ELECTION = "election"


class Choice(StrEnum):
    """How somebody voted; not taking part in the decision is no vote at all (rule K1)."""

    YES = "yes"
    NO = "no"
    ABSTAINS = "abstains"


class Majority(StrEnum):
    """How many of the votes a yes needs (rule F15)."""

    SIMPLE = "simple"
    TWO_THIRDS = "two_thirds"
    THREE_QUARTERS = "three_quarters"
    UNANIMOUS = "unanimous"


class StatementKind(StrEnum):
    """What is noted for somebody after the decision (rule K2)."""

    PARTICULAR = "particular"  # särskilt yttrande
    NOTE = "note"  # protokollsanteckning


class SignerRole(StrEnum):
    """Why somebody signs the minutes (rule ATT)."""

    CHAIR = "chair"
    SECRETARY = "secretary"
    ATTESTER = "attester"


SIGNER_WORDS = {SignerRole.CHAIR: "ordförande", SignerRole.SECRETARY: "sekreterare", SignerRole.ATTESTER: "justerare"}


class SignerAbsence(StrEnum):
    """Why somebody does not sign. It is public, so no choice tells of anybody's health."""

    PREVENTED = "prevented"
    LEFT = "left"
    UNREACHABLE = "unreachable"
    DECLINES = "declines"
    DECEASED = "deceased"


ABSENCE_WORDS = {
    SignerAbsence.PREVENTED: "har förhinder",
    SignerAbsence.LEFT: "har lämnat sitt uppdrag",
    SignerAbsence.UNREACHABLE: "inte går att nå",
    SignerAbsence.DECLINES: "avstår från att justera",
    SignerAbsence.DECEASED: "har avlidit",
}
_DEFINITE_SIGNER_WORDS = {
    SignerRole.CHAIR: "ordföranden",
    SignerRole.SECRETARY: "sekreteraren",
    SignerRole.ATTESTER: "justeraren",
}


def format_signer_title(role: SignerRole, replaced_name: str = "", reason: SignerAbsence | None = None) -> str:
    """Return "justerare", or "i stället för justeraren Karin Ek, som har förhinder"."""
    if not replaced_name:
        return SIGNER_WORDS[role]
    title = f"i stället för {_DEFINITE_SIGNER_WORDS[role]} {replaced_name}"
    return f"{title}, som {ABSENCE_WORDS[reason]}" if reason else title


class AttestationMethod(StrEnum):
    """How the same frozen bytes were confirmed."""

    IN_TOOL = "in_tool"
    ON_PAPER = "on_paper"
    REMOTE = "remote"  # a signature service signed the digest
    UPLOADED = "uploaded"  # a signing service was sent the document and returned it signed


METHOD_WORDS = {
    AttestationMethod.IN_TOOL: "Justerat i Klubba",
    AttestationMethod.ON_PAPER: "Undertecknat på papper",
    AttestationMethod.REMOTE: "Undertecknat hos en e-underskriftstjänst",
    AttestationMethod.UPLOADED: "Undertecknat hos en extern e-underskriftstjänst",
}

# As the log says it.
METHOD_SHORT = {
    AttestationMethod.IN_TOOL: "i Klubba",
    AttestationMethod.ON_PAPER: "på papper",
    AttestationMethod.REMOTE: "hos en e-underskriftstjänst",
    AttestationMethod.UPLOADED: "hos en extern e-underskriftstjänst",
}

# Attested minutes are public records (rule O5); before that they are working material.
ATTESTED = frozenset({MeetingState.ATTESTED, MeetingState.POSTED, MeetingState.FINAL})


@dataclass(frozen=True, slots=True)
class ParagraphPanel:
    """What another package shows in an open §, and links that add to it."""

    heading: str = ""
    rows: tuple[PanelLink, ...] = ()  # ``note`` is the word before the text
    links: tuple[PanelLink, ...] = ()


@dataclass(frozen=True, slots=True)
class ParagraphNote:
    """A note added to a § after everybody had signed it: a rättelse (rule UNL)."""

    paragraph_id: int
    number: int  # of the note, in a series per meeting
    title: str  # "Rättelse 1"
    text: str


class FixLocation(StrEnum):
    """The page or section where a problem is fixed."""

    PARAGRAPH = "paragraph"
    ATTENDANCE = "attendance"
    DISTANCE = "distance"  # who takes part from elsewhere, and with what support
    DUTIES = "duties"  # who leads, takes the minutes and attests, where and when
    STAND_IN = "stand_in"  # who signs in the place of another
    CLOSING = "closing"
    NEW_PARAGRAPH = "new_paragraph"
    MEETING = "meeting"  # on the page of the meeting itself


class Severity(StrEnum):
    """Whether a problem stops the freezing or is only a warning."""

    ERROR = "error"
    WARNING = "warning"


@dataclass(frozen=True, slots=True)
class Problem:
    """A problem before freezing: a stable code, where to fix it, and a Swedish message."""

    code: str
    position: int | None
    sentence: str
    place: FixLocation = FixLocation.DUTIES
    weight: Severity = Severity.ERROR
    attendee_id: int | None = None  # whom it is about, on a page of several
    held_on: date | None = None  # set when it is fixed in another meeting's minutes
    field: str = ""  # the id of the field that fixes it
    act: tuple[str, int] | None = None  # the kind and id of the motion or question to open


Run = tuple[int, int]

_SECTION_SIGN = "§"
_RUN = re.compile(r"(\d+)(?:–(\d+))?")


def counter_name(series: str) -> str:
    """Return the name of the locked counter behind a series of § numbers."""
    return f"paragraph:{series}"


def series_of(body_id: int, year: int) -> str:
    """Return the series of a body and a calendar year: "1:2016" (rule NUM)."""
    return f"{body_id}:{year}"


def format_label(pattern: str, number: int, year: int) -> str:
    """Format a § number by the body's pattern: "§ 57", "§ 57/2016" or "Nvsf 57"."""
    return fill_pattern(pattern, str(number), year)


def label_to_anchor(paragraph_label: str) -> str:
    """Return the id of a § on the page of the minutes: "p57"."""
    return "p" + paragraph_label.replace("§", "").strip().replace(" ", "-").replace("/", "-")


def format_span_label(pattern: str, first: int, last: int, year: int) -> str:
    """Return "§§ 57–70" (or "§§ 57–70/2016", "Nvsf 57–70"); one alone is its label."""
    if first == last:
        return format_label(pattern, first, year)
    return _double_section_sign(fill_pattern(pattern, f"{first}–{last}", year))


def group_into_runs(numbers: Iterable[int]) -> list[Run]:
    """Return the numbers as runs without gaps: 1, 2, 3, 5 gives (1, 3), (5, 5)."""
    number_runs: list[Run] = []
    for number in sorted(numbers):
        if number_runs and number == number_runs[-1][1] + 1:
            number_runs[-1] = (number_runs[-1][0], number)
        else:
            number_runs.append((number, number))
    return number_runs


def format_runs_label(pattern: str, number_runs: Sequence[Run], year: int) -> str:
    """Return several runs of numbers with one sign: "§§ 57–63, 65–70", "§§ 63, 65"."""
    if not number_runs:
        return ""
    if len(number_runs) == 1:
        return format_span_label(pattern, *number_runs[0], year)
    parts = [str(a) if a == b else f"{a}–{b}" for a, b in number_runs]
    return _double_section_sign(fill_pattern(pattern, ", ".join(parts), year))


def parse_runs_label(pattern: str, text: str, year: int) -> set[int]:
    """Parse a label of §§ back to its numbers: 57, 58, 60 for "§§ 57–58, 60".

    Works also when the pattern has been changed since.
    """
    prefix, suffix = fill_pattern(pattern, "\n", year).split("\n")
    singular = text[len(_SECTION_SIGN) :] if text.startswith(_SECTION_SIGN * 2) else text
    numbers: set[int] = set()
    for first, last in _RUN.findall(singular.removeprefix(prefix).removesuffix(suffix)):
        numbers.update(range(int(first), int(last or first) + 1))
    return numbers


def _double_section_sign(text: str) -> str:
    return f"{_SECTION_SIGN}{text}" if text.startswith(_SECTION_SIGN) else text


Rows = list[dict[str, Any]]

# the lists of people in a document's context
ROSTER_KEYS = ("beslutande", "ej_tjanstgorande", "ovriga")


def list_signed_spans(frozen: Mapping[str, Any]) -> list[str]:
    """Return the §§ of each signer in their order: "§§ 57–63, 65–70", or nothing for all."""
    return [str(row.get("paragrafer", "")) for row in frozen["underskrifter"]]


def build_extract_signatures(
    frozen: Mapping[str, Any], numbers: Collection[int], *, attested: Sequence[date], pattern: str, year: int
) -> dict[str, Rows]:
    """Build the signature lines of the people who signed any of these §§.

    A line names its §§ unless it covers all of them. ``attested`` is the date of each signature in
    the order of the signers.
    """
    chosen = set(numbers)
    rows: Rows = []
    footer: Rows = []
    signers = zip(frozen["underskrifter"], frozen["signatarer"], attested, strict=True)
    for row, initials, day in signers:
        spans = row.get("paragrafer", "")
        signed_numbers = chosen & parse_runs_label(pattern, spans, year) if spans else chosen
        if signed_numbers:
            spans_label = (
                "" if signed_numbers == chosen else format_runs_label(pattern, group_into_runs(signed_numbers), year)
            )
            verb = "Undertecknat" if row["roll"].lower().startswith("sekreterare") else "Justerat"
            rows.append({**row, "paragrafer": spans_label, "justerat": f"{verb} {day.isoformat()}"})
            footer.append(initials)
    return {"underskrifter": rows, "signatarer": footer}
