"""What must be there before the minutes are frozen (rule K6). Pure."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.attendance import attendance_checks
from app.meetings.minutes.domain.attendance.presence import Attendee, PresenceTable
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.decision.outcomes import outcome_problems, untreated_problems
from app.meetings.minutes.domain.decision.paragraph_status import is_unread, lacks_decision, needs_quorum
from app.meetings.minutes.domain.facts import (
    ASKS_FOR_DECISION,
    NO_DELIBERATION,
    MinutesFacts,
    ParagraphFacts,
    format_question_suffix,
)
from app.meetings.minutes.domain.lifecycle.adjournment_days import check_sittings, warn_of_times
from app.meetings.minutes.domain.lifecycle.breaks import break_problems
from app.meetings.minutes.domain.signatures.signing_deadline import attestation_dates
from app.meetings.minutes.domain.terms import FixLocation, Outcome, Problem, Severity
from app.meetings.minutes.domain.voting.vote_checks import check_deliberation, warn_of_missing_propositions


def freezing_problems(facts: MinutesFacts, left_out: Sequence[tuple[int, str]] = ()) -> list[Problem]:
    """List the errors and warnings to see to before freezing the minutes (rules K6, F13, ATT).

    ``left_out`` is (position, heading) of the items on the agenda that no § is about.
    """
    return [
        *_check_roles(facts),
        *attendance_checks.check_roster(facts),
        *attendance_checks.warn_of_unused_link(facts),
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
    yield from attendance_checks.check_paragraph_duties(facts, paragraph)
    yield from attendance_checks.check_contradictions(facts, paragraph)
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
