"""What must be there before minutes are frozen, who signs, why numbers are missing. Pure."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from app.association.organisation.domain import Charter
from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain import MeetingState, StandingPart
from app.meetings.minutes.domain.attendance.presence import Attendee, PresenceTable, has_recusal
from app.meetings.minutes.domain.attendance.roster_checks import (
    check_contradictions,
    check_paragraph_duties,
    check_roster,
    warn_of_unused_link,
)
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.decision.outcomes import break_problems, outcome_problems, untreated_problems
from app.meetings.minutes.domain.facts import (
    ASKS_FOR_DECISION,
    NO_DELIBERATION,
    MinutesFacts,
    ParagraphFacts,
    format_question_suffix,
)
from app.meetings.minutes.domain.lifecycle.adjournment_days import check_sittings, warn_of_times
from app.meetings.minutes.domain.room.big_screen import is_unread, lacks_decision, needs_quorum
from app.meetings.minutes.domain.terms import (
    SIGNER_WORDS,
    Capacity,
    ChangeKind,
    FixLocation,
    Outcome,
    Problem,
    Severity,
    SignerAbsence,
    SignerRole,
    format_signer_title,
)
from app.meetings.minutes.domain.voting.deliberation_text import check_deliberation, warn_of_missing_propositions


@dataclass(frozen=True, slots=True)
class SignerFacts:
    """Somebody who is to sign, and why (rule ATT)."""

    person_id: int
    name: str
    role: SignerRole
    replaced: Attendee | None = None  # whose role it is, when this person signs instead

    @property
    def replaced_name(self) -> str:
        return self.replaced.name if self.replaced else ""

    @property
    def replaced_because(self) -> SignerAbsence | None:
        return self.replaced.unsigned_because if self.replaced else None

    @property
    def title(self) -> str:
        """What stands after the name: the role, or whose place the person signs in and why."""
        return format_signer_title(self.role, self.replaced_name, self.replaced_because)


def freezing_problems(facts: MinutesFacts, left_out: Sequence[tuple[int, str]] = ()) -> list[Problem]:
    """List the errors and warnings to see to before freezing the minutes (rules K6, F13, ATT).

    ``left_out`` is (position, heading) of the items on the agenda that no § is about.
    """
    return [
        *_check_roles(facts),
        *check_roster(facts),
        *warn_of_unused_link(facts),
        *(problem for paragraph in facts.paragraphs for problem in paragraph_problems(facts, paragraph)),
        *(problem for paragraph in facts.paragraphs for problem in warn_of_missing_propositions(facts, paragraph)),
        *_check_attester_presence(facts),
        *warn_of_items_left_out(left_out),
        *_check_unwritten_paragraphs(facts),
        *check_sittings(facts),
        *warn_of_times(facts),
        *_check_closing_and_attestation(facts),
    ]


@dataclass(frozen=True, slots=True)
class Unfinished:
    """An earlier meeting whose minutes are not locked, or that was never held."""

    day: date
    was_held: bool


def check_earlier_meetings(earlier: Iterable[Unfinished]) -> list[Problem]:
    """Warn of earlier meetings that were not held or whose minutes are not frozen (rule NUM)."""
    problems = []
    position: int | None
    for meeting in earlier:
        if meeting.was_held:
            code, position, place = "freeze.earlier_not_frozen", 1, FixLocation.PARAGRAPH
            sentence = (
                f"Protokollet från den {format_day(meeting.day)} är inte låst. Lås det först, annars får "
                "det sammanträdet högre paragrafnummer än det här."
            )
        else:
            code, position, place = "freeze.earlier_not_held", None, FixLocation.MEETING
            sentence = (
                f"Sammanträdet den {format_day(meeting.day)} har inte hållits. "
                "Ställ in det, eller registrera att det inte kunde hållas, så "
                "att paragrafen om föregående protokoll nämner rätt sammanträde."
            )
        problems.append(Problem(code, position, sentence, place, Severity.WARNING, held_on=meeting.day))
    return problems


def filter_blocking(problems: Iterable[Problem]) -> list[Problem]:
    """Return the problems that stop the freezing."""
    return [problem for problem in problems if problem.weight is Severity.ERROR]


def list_signers(facts: MinutesFacts) -> list[SignerFacts]:
    """List those who are to sign the minutes: the appointed signers, or their stand-ins (rule ATT)."""
    return with_stand_ins(facts, list_appointed_signers(facts))


def with_stand_ins(facts: MinutesFacts, appointed: Iterable[SignerFacts]) -> list[SignerFacts]:
    """Return the signers, with each stand-in in the place of the one who cannot sign."""
    signers = []
    for signer in appointed:
        attendee = facts.by_person(signer.person_id)
        stand_in = facts.attendee(attendee.signing_stand_in_id)
        signers.append(SignerFacts(stand_in.person_id, stand_in.name, signer.role, attendee) if stand_in else signer)
    return signers


def list_appointed_signers(facts: MinutesFacts) -> list[SignerFacts]:
    """List the signers that the meeting made, once each: chairs, secretaries and attesters (rule ATT).

    Somebody who both chaired and took the minutes signs as chair. An attester who chaired or took
    the minutes for a few §§ signs as attester.
    """
    table = facts.table
    chairs = [table.chair(place, question) for place in table.every for question in table.questions_at(place)]
    secretaries = [table.secretary(place, question) for place in table.every for question in table.questions_at(place)]
    signer_facts = [
        SignerFacts(person.person_id, person.name, role)
        for person in facts.attendees
        if (role := _choose_signer_role(person, led=person in chairs, wrote=person in secretaries)) is not None
    ]
    return sorted(signer_facts, key=lambda signer: list(SignerRole).index(signer.role))


def _choose_signer_role(person: Attendee, *, led: bool, wrote: bool) -> SignerRole | None:
    if person.attests and not person.takes_minutes:
        return SignerRole.ATTESTER
    if led:
        return SignerRole.CHAIR
    if wrote:
        return SignerRole.SECRETARY
    return SignerRole.ATTESTER if any(change.kind is ChangeKind.ATTESTING for change in person.changes) else None


def format_signed_spans(facts: MinutesFacts, signer: SignerFacts) -> str:
    """Return the §§ that a signature covers, "§§ 57–63, 65–70"; empty when it covers all."""
    places = list_places_to_sign(facts, signer)
    return "" if len(places) == len(facts.paragraphs) else facts.spans(places)


def list_places_to_sign(facts: MinutesFacts, signer: SignerFacts) -> list[int]:
    """List the §§ that a signature covers (rule ATT).

    Chairs and secretaries sign the §§ they chaired or recorded, and a stand-in those of them that
    they served at. Nobody signs a § they were recused from.
    """
    table = facts.table
    person = signer.replaced or facts.by_person(signer.person_id)
    places = [place for place in table.every if person in (*table.on_duty(place), *facts.attesters_at(place))]
    if signer.replaced:
        witnessed = list_places_witnessed(facts, facts.by_person(signer.person_id), signer.role)
        places = [place for place in places if place in witnessed]
    return [place for place in places if not has_recusal(person, place)]


def list_places_witnessed(facts: MinutesFacts, person: Attendee, role: SignerRole) -> list[int]:
    """List the §§ that somebody could sign in another's place. An official serves only in a secretary's."""
    table = facts.table
    if role is SignerRole.SECRETARY and person.capacity is Capacity.OFFICIAL:
        places = [place for place in table.every if table.overall_presence(person, place)]
    else:
        places = [place for place in table.every if person in table.servers(place)]
    return [place for place in places if not has_recusal(person, place)]


def is_chair_and_secretary(facts: MinutesFacts, signer: SignerFacts) -> bool:
    """Return whether a signing chair also took the minutes (rule ATT)."""
    secretary_ids = [person.person_id for person, _ in facts.table.secretaries]
    return signer.role is SignerRole.CHAIR and signer.person_id in secretary_ids


def build_signature_row(signer: SignerFacts, *, wrote_too: bool, spans: str = "") -> dict[str, Any]:
    """Build a document's signature line; the role may be "ordförande och sekreterare"."""
    role = signer.title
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


def _check_roles(facts: MinutesFacts) -> Iterator[Problem]:
    """Yield problems for a missing chair, secretary or attester, or an unfit attester."""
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
        yield from _check_attester(facts.table, person)
    yield from warn_of_changed_duties(facts)


def warn_of_changed_duties(facts: MinutesFacts) -> Iterator[Problem]:
    if facts.has_unexplained_duties:
        sentence = (
            "Ordförande, sekreterare eller justerare har ändrats i efterhand. Bekräfta att det rättar en felskrivning. "
            "Kan någon inte justera ändrar du tillbaka och anger vem som justerar i stället."
        )
        yield Problem("freeze.duties_changed", None, sentence, weight=Severity.WARNING, field="change")


def _check_attester(table: PresenceTable, person: Attendee) -> Iterator[Problem]:
    """Check that an elected attester attended and did not take the minutes (rule ATT)."""
    if person.takes_minutes:
        sentence = f"{person.name} kan inte underteckna i två roller. Utse någon annan justerare."
        yield Problem("freeze.two_roles", None, sentence)
    if not table.ever_present(person):
        yield Problem(
            "freeze.attester_absent",
            None,
            f"{person.name} ska justera men var inte närvarande. Ändra närvaron eller utse någon annan.",
            FixLocation.ATTENDANCE,
            attendee_id=person.id,
        )


def paragraph_problems(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Yield the problems that one § has before freezing (rules K6, F13, ATT)."""
    if lacks_decision(paragraph):
        yield paragraph.problem("no_decision", "beslutet saknas. Skriv minst en att-sats.")
    if any(not text.strip() for text in paragraph.clauses):
        yield paragraph.problem("empty_clause", "en att-sats är tom. Fyll i den eller ta bort den.")
    # A § that is attested cannot be changed. If it lacked a quorum, the audit of decisions says so.
    is_attested = paragraph.immediate_version is not None and paragraph.immediate_version.attested_on is not None
    assumed = ""
    if facts.seats_are_proposed and facts.table.vacant:
        assumed = " Antalet platser är ett antagande, som bekräftas under Förbundet."
    checks_quorum = needs_quorum(facts, paragraph) and not is_attested
    for question in facts.table.questions_at(paragraph.place) if checks_quorum else ():
        quorum = facts.table.quorum(paragraph.place, question)
        if not quorum.reached:
            yield paragraph.problem(
                "no_quorum",
                f"{facts.body_name.lower()} är inte "
                f"beslutsför{format_question_suffix(question)} ({quorum.text}). "
                "Rätta närvaron om den är fel. "
                f"Annars kan ärendet bara bordläggas, antecknas eller lämnas obehandlat.{assumed}",
            )
    yield from check_paragraph_duties(facts, paragraph)
    yield from check_contradictions(facts, paragraph)
    if facts.attesters and not _list_eligible_attesters(facts, paragraph.place):
        advice = "Välj Ändra på raden för den ledamot som justerar i stället, och sedan Justerar paragrafen."
        sentence = f"den som justerar ledde ärendet, förde protokollet eller var jävig. {advice}"
        yield paragraph.problem("nobody_to_attest", sentence, FixLocation.ATTENDANCE)
    yield from outcome_problems(paragraph)
    yield from untreated_problems(facts, paragraph)
    yield from break_problems(facts, paragraph.place)
    yield from check_deliberation(facts, paragraph)
    yield from decision_problems(facts, paragraph)


def _list_eligible_attesters(facts: MinutesFacts, place: int) -> list[Attendee]:
    """Return the attesters who neither led nor wrote the § nor were recused (rule ATT)."""
    on_duty = facts.table.on_duty(place)
    return [person for person in facts.attesters_at(place) if person not in on_duty]


def _check_attester_presence(facts: MinutesFacts) -> Iterator[Problem]:
    """Warn of §§ that no attester attended, as when one of them left early (ATT)."""
    places = []
    for place in facts.table.every:
        eligible = [person for person in _list_eligible_attesters(facts, place) if facts.table.ever_present(person)]
        if eligible and not any(person in eligible for person in facts.table.present(place)):
            places.append(place)
    if places:
        yield Problem(
            "freeze.attester_gone",
            None,
            f"{facts.spans(places)}: den som ska justera var inte med. Utse också någon som var det.",
            FixLocation.DUTIES,
            Severity.WARNING,
        )


def warn_of_items_left_out(items: Sequence[tuple[int, str]]) -> Iterator[Problem]:
    for position, heading in items:
        yield Problem(
            "freeze.item_left_out",
            position,
            f"Ärendet ”{heading}” på dagordningen har ingen paragraf.",
            FixLocation.NEW_PARAGRAPH,
            Severity.WARNING,
        )


def _check_unwritten_paragraphs(facts: MinutesFacts) -> Iterator[Problem]:
    """Warn of decisions unreviewed since the agenda, and of §§ with only a heading."""
    untouched = [paragraph.place for paragraph in facts.paragraphs if is_unread(facts, paragraph) and paragraph.clauses]
    empty = [paragraph.place for paragraph in facts.paragraphs if _has_only_heading(paragraph)]
    for code, places, advice in (
        ("untouched", untouched, "beslutet är oförändrat från förslaget. Kontrollera att det stämmer."),
        ("empty", empty, "bara rubriken kommer med. Skriv vad som togs upp, eller ta bort paragrafen."),
    ):
        if places:
            sentence = f"{facts.spans(places)}: {advice}"
            yield Problem(f"freeze.{code}", places[0], sentence, FixLocation.PARAGRAPH, Severity.WARNING)


def _has_only_heading(paragraph: ParagraphFacts) -> bool:
    """Return whether only the heading would be printed.

    The other standing §§ generate their own text, and Övriga frågor may head the §§ of its sub-items.
    """
    heads_others = paragraph.is_lettered and not paragraph.sub_items
    if paragraph.is_lettered and not paragraph.from_proposal and paragraph.sub_items:
        return False  # its sub-items are printed, and the secretary has marked it as done
    is_other_questions = paragraph.standing is StandingPart.OTHER_QUESTIONS and not heads_others
    return (
        (paragraph.standing is StandingPart.NONE or is_other_questions)
        and paragraph.outcome is Outcome.NONE
        and paragraph.kind not in ASKS_FOR_DECISION
        and not (paragraph.has_text or paragraph.clauses or paragraph.annexes)
        and paragraph.deliberation == NO_DELIBERATION
    )


def _check_closing_and_attestation(facts: MinutesFacts) -> Iterator[Problem]:
    """Report no §§ or no closing time; warn of a late attestation appointment."""
    if not facts.paragraphs:
        sentence = "Protokollet har inga paragrafer."
        yield Problem("freeze.no_paragraphs", None, sentence, FixLocation.NEW_PARAGRAPH)
    if facts.closed_at is None:
        sentence = "Det saknas klockslag för när sammanträdet avslutades."
        yield Problem("freeze.not_closed", None, sentence, FixLocation.CLOSING)
    last_day = attestation_dates(facts.hours.last_day, facts.charter).last_day
    if facts.attestation_on is not None and facts.attestation_on > last_day:
        sentence = (
            f"Justeringen är planerad till den {format_day(facts.attestation_on)}, men protokollet ska vara "
            f"justerat senast den {format_day(last_day)}."
        )
        yield Problem("freeze.late_attestation", None, sentence, weight=Severity.WARNING)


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


def attestation_dates(ended_on: date, charter: Charter | None = None) -> AttestationDates:
    """Return the reminder and the last day, counted from the day that the meeting ended (K7)."""
    rules = charter or Charter()
    return AttestationDates(
        ended_on + timedelta(days=rules.attestation_reminder_days),
        ended_on + timedelta(days=rules.attestation_days),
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
    is_transcript: bool = False  # they were signed outside Klubba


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


_REASON_BEFORE_KLUBBA = "Numren gavs innan protokollen började föras här."
_REASON_NOT_IN_MINUTES = (
    "Numret finns inte i något protokoll här. Ett nummer som har getts används aldrig en gång till."
)


def find_number_gaps(listed: Iterable[tuple[int, int]], unlisted: Iterable[UnlistedNumber]) -> list[Gap]:
    """List the gaps in each body's series of § numbers, with the reason for each (NUM).

    ``listed`` is (body id, number) of every § in the list.
    """
    listed_by_body: dict[int, set[int]] = {}
    for body_id, number in listed:
        listed_by_body.setdefault(body_id, set()).add(number)
    reasons_by_body: dict[int, dict[int, str]] = {}
    for unlisted_number in unlisted:
        reasons = reasons_by_body.setdefault(unlisted_number.body_id, {})
        reasons[unlisted_number.number] = _describe_unlisted(unlisted_number)
    gaps = []
    for body_id in sorted({*listed_by_body, *reasons_by_body}):
        gaps += _find_body_gaps(body_id, listed_by_body.get(body_id, set()), reasons_by_body.get(body_id, {}))
    return gaps


def _describe_unlisted(unlisted: UnlistedNumber) -> str:
    subject = f"Protokollet från den {format_day(unlisted.held_on)}"
    if unlisted.state is MeetingState.FROZEN:
        return f"{subject} är låst men inte justerat."
    if unlisted.unlocked:
        return f"{subject} är upplåst och skrivs igen. Paragraferna behåller sina nummer."
    return (
        f"{subject} skrivs. Numren gavs när en paragraf skulle justeras omedelbart, tillsammans med dem som står före."
    )


def _find_body_gaps(body_id: int, listed_numbers: set[int], reasons_by_number: Mapping[int, str]) -> list[Gap]:
    known_numbers = listed_numbers | set(reasons_by_number)
    body_gaps: list[Gap] = []
    for number in range(1, max(known_numbers) + 1):
        if number in listed_numbers:
            continue
        reason = reasons_by_number.get(number) or (
            _REASON_BEFORE_KLUBBA if number < min(known_numbers) else _REASON_NOT_IN_MINUTES
        )
        if body_gaps and body_gaps[-1].last == number - 1 and body_gaps[-1].reason == reason:
            body_gaps[-1] = Gap(body_id, body_gaps[-1].first, number, reason)
        else:
            body_gaps.append(Gap(body_id, number, number, reason))
    return body_gaps
