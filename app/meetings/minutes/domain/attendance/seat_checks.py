"""Check that the quorum does not depend on people who are recorded as serving but had no seat (rules F11, F13). Pure.

That happens when a member's term ended before the meeting. A ``place`` is a §'s position in the minutes.
"""

from collections.abc import Container, Iterator, Sequence
from datetime import date

from app.association.organisation.domain.offices import covers
from app.association.organisation.domain.quorum import Quorum
from app.association.organisation.domain.seats import SeatFacts
from app.kernel.text.swedish import format_day, join_words
from app.meetings.minutes.domain.attendance.presence import PresenceTable
from app.meetings.minutes.domain.decision.paragraph_status import needs_quorum
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import FixLocation, Problem


def collect_seated_ids(seats: Sequence[SeatFacts], day: date) -> set[int]:
    return {seat.person_id for seat in seats if covers(seat, day)}


def collect_former_ids(seats: Sequence[SeatFacts], day: date) -> set[int]:
    """Return the people who had left the body by a day.

    People whose first seat begins later are not included, since the register may lack their earlier seats.
    """
    return {seat.person_id for seat in seats if (seat.valid_to or date.max) < day} - collect_seated_ids(seats, day)


def count_lawfully_serving(table: PresenceTable, place: int, unseated_ids: Container[int]) -> int:
    """Count the people who serve at a § and have a seat. If that differs between its questions, return the lowest."""
    counts = []
    for question in table.questions_at(place):
        serving_ids = [service.person.person_id for service in table.serving(place, question)]
        counts.append(len([person_id for person_id in serving_ids if person_id not in unseated_ids]))
    return min(counts)


def describe_unseated(table: PresenceTable, place: int, unseated_ids: Container[int], day: date) -> str:
    """Return a sentence that names the people who serve at a § without a seat, or "" if there are none."""
    names = [person.name for person in table.servers(place) if person.person_id in unseated_ids]
    return f"{join_words(names)} hade inget uppdrag den {format_day(day)} och räknas inte." if names else ""


def check_quorum(
    facts: MinutesFacts, paragraphs: Sequence[ParagraphFacts], seats: Sequence[SeatFacts]
) -> Iterator[Problem]:
    """Yield an error for the first day's §§ that lack a quorum without the unseated. ``seats`` are all the body's."""
    day = facts.held_on
    if seated_ids := collect_seated_ids(seats, day):
        unseated_ids = {seat.person_id for seat in seats} - seated_ids
    else:  # no seat is registered for that day, so the register is incomplete: doubt only those known to have left
        unseated_ids = collect_former_ids(seats, day)
    paragraphs_by_sentence: dict[str, list[ParagraphFacts]] = {}  # §§ with the same message share one error
    for paragraph in paragraphs:
        place = paragraph.place
        # A § that was signed by itself (omedelbar justering) cannot be changed, so it is not checked.
        is_attested = paragraph.immediate_version is not None and paragraph.immediate_version.attested_on is not None
        unseated = describe_unseated(facts.table, place, unseated_ids, day)
        if not unseated or is_attested or facts.day_of(place) != day or not needs_quorum(facts, paragraph):
            continue
        quorum = Quorum(count_lawfully_serving(facts.table, place, unseated_ids), facts.table.seats)
        if not quorum.reached:
            sentence = (
                f"{facts.body_name.lower()} är inte beslutsför ({quorum.serving} av {quorum.seats}). {unseated} "
                "Uppdatera närvarolistan, eller rätta uppdraget under Förbundet."
            )
            paragraphs_by_sentence.setdefault(sentence, []).append(paragraph)
    for sentence, (first, *others) in paragraphs_by_sentence.items():
        also = f" Detsamma gäller {join_words([other.label for other in others])}." if others else ""
        yield first.problem("unseated_quorum", sentence + also, FixLocation.ATTENDANCE)
