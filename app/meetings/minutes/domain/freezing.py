"""What must be there before minutes are frozen, who signs, why numbers are missing. Pure."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from app.association.organisation.domain import Charter
from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain import MeetingState, StandingPart
from app.meetings.minutes.domain.acts import deliberation_problems
from app.meetings.minutes.domain.attending import duties_at, roster_problems
from app.meetings.minutes.domain.decision_checks import decision_problems
from app.meetings.minutes.domain.facts import (
    ASKS_FOR_DECISION,
    NOTHING,
    MinutesFacts,
    ParagraphFacts,
    about,
)
from app.meetings.minutes.domain.outcomes import break_problems, outcome_problems
from app.meetings.minutes.domain.presence import Attendee, PresenceTable, recused
from app.meetings.minutes.domain.terms import (
    SIGNER_WORDS,
    MendedAt,
    Outcome,
    Problem,
    SignerRole,
    Weight,
)
from app.meetings.minutes.domain.wall import decides, is_unread, lacks_decision


@dataclass(frozen=True, slots=True)
class SignerFacts:
    """Somebody who is to sign, and why (rule ATT)."""

    person_id: int
    name: str
    role: SignerRole


def freezing_problems(
    facts: MinutesFacts, left_out: Sequence[tuple[int, str]] = ()
) -> list[Problem]:
    """List the errors and warnings to see to before freezing the minutes (rules K6, F13, ATT).

    ``left_out`` is (position, heading) of the items on the agenda that no § is about.
    """
    return [
        *_roles(facts),
        *roster_problems(facts),
        *(problem for one in facts.paragraphs for problem in paragraph_problems(facts, one)),
        *_attested_by_the_absent(facts),
        *_left_out(left_out),
        *_unwritten(facts),
        *_whole(facts),
    ]


@dataclass(frozen=True, slots=True)
class Unfinished:
    """An earlier meeting whose minutes are not locked, or that was never held."""

    day: date
    held: bool


def out_of_order(earlier: Iterable[Unfinished]) -> list[Problem]:
    """Warn of earlier meetings that were not held or whose minutes are not frozen (rule NUM)."""
    return [_not_frozen(one.day) if one.held else _not_held(one.day) for one in earlier]


def _not_frozen(day: date) -> Problem:
    return Problem(
        "freeze.earlier_not_frozen",
        1,
        f"Protokollet från den {format_day(day)} är inte låst. Lås det först, annars får "
        "det sammanträdet högre paragrafnummer än det här.",
        MendedAt.PARAGRAPH,
        Weight.WARNING,
        held_on=day,
    )


def _not_held(day: date) -> Problem:
    return Problem(
        "freeze.earlier_not_held",
        None,
        f"Sammanträdet den {format_day(day)} har inte hållits. "
        "Ställ in det om det inte blev av, så "
        "att paragrafen om föregående protokoll nämner rätt sammanträde.",
        MendedAt.MEETING,
        Weight.WARNING,
        held_on=day,
    )


def stops(problems: Iterable[Problem]) -> list[Problem]:
    """Return the problems that stop the freezing."""
    return [problem for problem in problems if problem.weight is Weight.ERROR]


def signers(facts: MinutesFacts) -> list[SignerFacts]:
    """List the minutes' signers, once each: chairs, secretaries and attesters (rule ATT).

    Somebody who both chaired and took the minutes signs as chair. An attester who chaired or took
    the minutes for a few §§ signs as attester.
    """
    table = facts.table
    led = [table.chair(place, one) for place in table.every for one in table.asked(place)]
    wrote = [table.secretary(place, one) for place in table.every for one in table.asked(place)]
    found = [
        SignerFacts(person.person_id, person.name, role)
        for person in facts.attendees
        if (role := _role(person, led=person in led, wrote=person in wrote)) is not None
    ]
    return sorted(found, key=lambda signer: list(SignerRole).index(signer.role))


def _role(person: Attendee, *, led: bool, wrote: bool) -> SignerRole | None:
    if person.attests and not person.takes_minutes:
        return SignerRole.ATTESTER
    if led:
        return SignerRole.CHAIR
    return SignerRole.SECRETARY if wrote else None


def signed_spans(facts: MinutesFacts, signer: SignerFacts) -> str:
    """Return the §§ that a signature covers, "§§ 57–63, 65–70"; empty when it covers all.

    Chairs and secretaries sign the §§ they chaired or recorded. Nobody signs a § they were recused
    from (rule ATT).
    """
    table = facts.table
    person = next(p for p in facts.attendees if p.person_id == signer.person_id)
    own = [at for at in table.every if person in table.on_duty(at)]
    places = table.every if signer.role is SignerRole.ATTESTER else own
    signed = [place for place in places if not recused(person, place)]
    return "" if len(signed) == len(facts.paragraphs) else facts.spans(signed)


def also_wrote(facts: MinutesFacts, signer: SignerFacts) -> bool:
    """Return whether a signing chair also took the minutes (rule ATT)."""
    wrote = [person.person_id for person, _ in facts.table.secretaries]
    return signer.role is SignerRole.CHAIR and signer.person_id in wrote


def signature_row(signer: SignerFacts, *, wrote_too: bool, spans: str = "") -> dict[str, Any]:
    """Build a document's signature line; the role may be "ordförande och sekreterare"."""
    role = SIGNER_WORDS[signer.role]
    if wrote_too:
        role = f"{role} och {SIGNER_WORDS[SignerRole.SECRETARY]}"
    return {
        "namn": signer.name,
        "roll": role,
        "organisation": "",
        "text": f"{signer.name}, {role}",
        "paragrafer": spans,
        "justerat": "",
    }


def _roles(facts: MinutesFacts) -> Iterator[Problem]:
    if not facts.table.chairs:
        sentence = "Ingen är ordförande för sammanträdet. Ange i närvaron vem som ledde det."
        yield Problem("freeze.no_chair", None, sentence)
    if facts.secretary is None:
        sentence = "Ingen är sekreterare. Ange i närvaron vem som förde protokollet."
        yield Problem("freeze.no_secretary", None, sentence)
    if not facts.attesters:
        sentence = "Ange i närvaron vem som justerar tillsammans med ordföranden."
        yield Problem("freeze.no_attester", None, f"Ingen är utsedd att justera. {sentence}")
    for person in facts.attesters:
        yield from _attester(facts.table, person)


def _attester(table: PresenceTable, person: Attendee) -> Iterator[Problem]:
    """Check that an elected attester attended and did not take the minutes (rule ATT)."""
    if person.takes_minutes:
        sentence = f"{person.name} kan inte underteckna i två roller. Utse någon annan justerare."
        yield Problem("freeze.two_roles", None, sentence)
    if not table.ever_present(person):
        yield Problem(
            "freeze.attester_absent",
            None,
            f"{person.name} ska justera men var inte närvarande. Ändra närvaron eller utse någon "
            "annan.",
            MendedAt.ATTENDANCE,
            attendee_id=person.id,
        )


def paragraph_problems(facts: MinutesFacts, one: ParagraphFacts) -> Iterator[Problem]:
    """Yield the problems that one § has before freezing (rules K6, F13, ATT)."""
    if lacks_decision(one):
        yield one.problem("no_decision", "beslutet saknas. Skriv minst en att-sats.")
    if any(not text.strip() for text in one.clauses):
        yield one.problem("empty_clause", "en att-sats är tom. Fyll i den eller ta bort den.")
    for question in facts.table.asked(one.place) if decides(facts, one) else ():
        quorum = facts.table.quorum(one.place, question)
        if not quorum.reached:
            yield one.problem(
                "no_quorum",
                f"{facts.body_name.lower()} är inte beslutsför{about(question)} ({quorum.text}). "
                "Rätta närvaron om den är fel. Annars kan ärendet bara bordläggas eller antecknas.",
            )
    yield from duties_at(facts, one)
    if facts.attesters and not _can_attest(facts, one.place):
        sentence = (
            "den som justerar ledde ärendet, förde protokollet eller var jävig. Utse ytterligare "
            "en justerare."
        )
        yield one.problem("nobody_to_attest", sentence, MendedAt.DUTIES)
    yield from outcome_problems(one)
    yield from break_problems(facts, one.place)
    yield from deliberation_problems(facts, one)
    yield from decision_problems(facts, one)


def _can_attest(facts: MinutesFacts, place: int) -> list[Attendee]:
    """Return the attesters who neither led nor wrote the § nor were recused (rule ATT)."""
    signs = facts.table.on_duty(place)
    return [p for p in facts.attesters if p not in signs and not recused(p, place)]


def _attested_by_the_absent(facts: MinutesFacts) -> Iterator[Problem]:
    """Warn of §§ that no attester attended, as when one of them left early (ATT)."""
    places = [
        one.place
        for one in facts.paragraphs
        if (able := [p for p in _can_attest(facts, one.place) if facts.table.ever_present(p)])
        and not any(person in able for person in facts.table.present(one.place))
    ]
    if places:
        yield Problem(
            "freeze.attester_gone",
            None,
            f"{facts.spans(places)}: den som ska justera var inte med. Utse också någon som "
            "var det.",
            MendedAt.DUTIES,
            Weight.WARNING,
        )


def _left_out(items: Sequence[tuple[int, str]]) -> Iterator[Problem]:
    for position, heading in items:
        yield Problem(
            "freeze.item_left_out",
            position,
            f"Ärendet ”{heading}” på dagordningen har ingen paragraf.",
            MendedAt.NEW_PARAGRAPH,
            Weight.WARNING,
        )


def _unwritten(facts: MinutesFacts) -> Iterator[Problem]:
    """Warn of decisions unreviewed since the agenda, and of §§ with only a heading."""
    untouched = [one.place for one in facts.paragraphs if is_unread(facts, one) and one.clauses]
    empty = [one.place for one in facts.paragraphs if _only_heading(one)]
    for code, places, words in (
        (
            "untouched",
            untouched,
            "beslutet är oförändrat från förslaget. Kontrollera att det stämmer.",
        ),
        (
            "empty",
            empty,
            "bara rubriken kommer med. Skriv vad som togs upp, eller ta bort paragrafen.",
        ),
    ):
        if places:
            sentence = f"{facts.spans(places)}: {words}"
            yield Problem(f"freeze.{code}", places[0], sentence, MendedAt.PARAGRAPH, Weight.WARNING)


def _only_heading(one: ParagraphFacts) -> bool:
    """Return whether only the heading would be printed; standing §§ generate their own text."""
    return (
        one.standing is StandingPart.NONE
        and one.outcome is Outcome.NONE
        and one.kind not in ASKS_FOR_DECISION
        and not (one.background.strip() or one.notes.strip() or one.clauses or one.annexes)
        and one.deliberation == NOTHING
    )


def _whole(facts: MinutesFacts) -> Iterator[Problem]:
    if not facts.paragraphs:
        sentence = "Protokollet har inga paragrafer."
        yield Problem("freeze.no_paragraphs", None, sentence, MendedAt.NEW_PARAGRAPH)
    if facts.closed_at is None:
        sentence = "Det saknas klockslag för när sammanträdet avslutades."
        yield Problem("freeze.not_closed", None, sentence, MendedAt.CLOSING)
    if not facts.attestation_place:
        sentence = "Platsen för justeringen saknas. Den står på protokollets första sida."
        yield Problem("freeze.no_attestation_place", None, sentence, weight=Weight.WARNING)
    if facts.attestation_on is None or facts.attestation_time is None:
        sentence = "Dag och klockslag för justeringen saknas på protokollets första sida."
        yield Problem("freeze.no_attestation_time", None, sentence, weight=Weight.WARNING)
    last_day = attestation_dates(facts.hours.last_day, facts.charter).last_day
    if facts.attestation_on is not None and facts.attestation_on > last_day:
        sentence = (
            f"Justeringen är planerad till den {facts.attestation_on}, men protokollet ska vara "
            f"justerat senast den {last_day}."
        )
        yield Problem("freeze.late_attestation", None, sentence, weight=Weight.WARNING)


@dataclass(frozen=True, slots=True)
class AttestationDates:
    """When the minutes are to be attested (rule K7, KL 6:35)."""

    remind_on: date
    last_day: date
    rule: str  # "14 dagar efter sammanträdet"

    def late(self, today: date) -> bool:
        """Return whether the last day for attestation has passed."""
        return today > self.last_day

    def soon(self, today: date) -> bool:
        """Return whether today is between the reminder day and the last day."""
        return self.remind_on <= today <= self.last_day


def attestation_dates(over_on: date, charter: Charter | None = None) -> AttestationDates:
    """Return the reminder and the last day, counted from the day that the meeting ended (K7)."""
    rules = charter or Charter()
    return AttestationDates(
        over_on + timedelta(days=rules.attestation_reminder_days),
        over_on + timedelta(days=rules.attestation_days),
        f"{rules.attestation_days} dagar efter sammanträdet",
    )


@dataclass(frozen=True, slots=True)
class AttestedMinutes:
    """What others need to know about minutes that everybody has signed."""

    version_id: int
    meeting_id: int
    case_id: int
    case_number: str
    body_name: str
    meeting_on: date
    paragraphs: str  # "§§ 57–70"
    attested_on: date  # the day of the last signature
    kept_at: str
    sha256: str
    signers: tuple[str, ...]  # "Bo Almqvist, ordförande"
    letterhead: Mapping[str, str]  # the association as it was printed
    dates: str  # as printed: "2016-11-18", or from the first day to the last
    paragraph_id: int | None = None  # the § of an immediate attestation (rule IMM)


@dataclass(frozen=True, slots=True)
class UnlistedNumber:
    """A § number left out of the list of decisions, because its minutes are unfinished."""

    body_id: int
    number: int
    held_on: date
    state: MeetingState
    unlocked: bool  # the minutes have been frozen and opened again


@dataclass(frozen=True, slots=True)
class Gap:
    """A run of a body's § numbers that are missing for the same reason."""

    body_id: int
    first: int
    last: int
    reason: str


_BEFORE = "Numren gavs innan protokollen började föras här."
_NOT_HERE = (
    "Numret finns inte i något protokoll här. Ett nummer som har getts används aldrig en gång till."
)


def gaps(listed: Iterable[tuple[int, int]], unlisted: Iterable[UnlistedNumber]) -> list[Gap]:
    """List the gaps in each body's series of § numbers, with the reason for each (NUM).

    ``listed`` is (body id, number) of every § in the list.
    """
    shown: dict[int, set[int]] = {}
    for body_id, number in listed:
        shown.setdefault(body_id, set()).add(number)
    hidden: dict[int, dict[int, str]] = {}
    for one in unlisted:
        hidden.setdefault(one.body_id, {})[one.number] = _reason(one)
    return [
        gap
        for body_id in sorted({*shown, *hidden})
        for gap in _of_body(body_id, shown.get(body_id, set()), hidden.get(body_id, {}))
    ]


def _reason(one: UnlistedNumber) -> str:
    when = f"Protokollet från den {format_day(one.held_on)}"
    if one.state is MeetingState.FROZEN:
        return f"{when} är låst men inte justerat."
    if one.unlocked:
        return f"{when} är upplåst och skrivs igen. Paragraferna behåller sina nummer."
    return (
        f"{when} skrivs. Numren gavs när en paragraf skulle justeras omedelbart, tillsammans med "
        "dem som står före."
    )


def _of_body(body_id: int, shown: set[int], hidden: Mapping[int, str]) -> list[Gap]:
    known = shown | set(hidden)
    found: list[Gap] = []
    for number in range(1, max(known) + 1):
        if number in shown:
            continue
        reason = hidden.get(number) or (_BEFORE if number < min(known) else _NOT_HERE)
        if found and found[-1].last == number - 1 and found[-1].reason == reason:
            found[-1] = Gap(body_id, found[-1].first, number, reason)
        else:
            found.append(Gap(body_id, number, number, reason))
    return found
