"""The standard sentences and att-satser of the opening, the agenda's approval and the choice of attesters. Pure."""

from collections.abc import Container, Sequence
from datetime import date, time

from app.kernel.text.swedish import format_day, join_words, pluralize
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.attendance.attendance_sentences import format_time_suffix
from app.meetings.minutes.domain.facts import ParagraphFacts

OPENING = "Ordföranden förklarar sammanträdet öppnat."
APPROVE_AGENDA = "godkänna dagordningen"


# Standing items


def attesters_clause(names: Sequence[str]) -> str:
    """Return "utse Rolf Hedqvist att tillsammans med ordföranden justera protokollet"."""
    return f"utse {join_words(names)} att tillsammans med ordföranden justera protokollet"


_PREPOSITIONS = frozenset({"hos", "i", "på", "via", "vid"})


def attestation_sentence(place: str, day: date | None, at: time | None) -> str:
    """Return "Justeringen äger rum den 28 november 2016 kl. 13.00 på kansliet." or nothing."""
    if day is None:
        return ""
    clock = format_time_suffix(at)
    separator = "" if not place else " " if place.split(maxsplit=1)[0].lower() in _PREPOSITIONS else ", "
    return f"Justeringen äger rum den {format_day(day)}{clock}{separator}{place}."


def agenda_clause(
    added: Sequence[ParagraphFacts], paragraphs: Sequence[ParagraphFacts], secret_ids: Container[int] = ()
) -> str:
    """Return the decision on the agenda, naming what was added at the meeting."""
    if not added:
        return APPROVE_AGENDA
    other_questions_place = next((p.place for p in paragraphs if p.standing is StandingPart.OTHER_QUESTIONS), None)
    separate_items = [p for p in added if other_questions_place is None or p.place < other_questions_place]
    other_questions = [p for p in added if p not in separate_items]
    parts = []
    if separate_items:
        phrase = "som eget ärende" if len(separate_items) == 1 else "som egna ärenden"
        parts.append(f"{join_words(_name_additions(separate_items, secret_ids))} tas upp {phrase}")
    if other_questions:
        parts.append(f"{join_words(_name_additions(other_questions, secret_ids))} tas upp under Övriga frågor")
    word = "tillägget" if len(added) == 1 else "tilläggen"
    return f"{APPROVE_AGENDA} med {word} att {' och att '.join(parts)}"


def _name_additions(paragraphs: Sequence[ParagraphFacts], secret_ids: Container[int]) -> list[str]:
    """Quote the headings of the §§, and only count the secret ones (rule O3)."""
    quoted = [f"”{paragraph.heading}”" for paragraph in paragraphs if paragraph.id not in secret_ids]
    count = len(paragraphs) - len(quoted)
    return [*quoted, f"ytterligare {pluralize(count, 'ett ärende', 'ärenden')}"] if count else quoted


def list_added_paragraphs(paragraphs: Sequence[ParagraphFacts]) -> list[ParagraphFacts]:
    """Return the §§ that were not on the agenda that was sent."""
    return [p for p in paragraphs if p.added and p.standing is StandingPart.NONE]
