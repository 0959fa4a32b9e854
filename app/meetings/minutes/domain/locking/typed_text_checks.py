"""Search the typed text of a § for things to ask about before the minutes are locked. Pure.

One search finds leftover working notes, such as "XX kr", and one att-satser that only read as an outcome. The third
finds sentences in which a board member declares jäv (a conflict of interest), leaves or arrives, although the
attendance does not record it. Only the attendance decides who served and whether there was a quorum.

Regular expressions give the kind of event, names in the sentence give the people, and the attendance at the § is then
checked for each of them. A ``place`` is a §'s position in the minutes.
"""

import re
from dataclasses import dataclass

from app.kernel.text.swedish import mentions_name
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.attendance.arrivals import is_attending
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.attendance.recusal_text import list_recusals_at
from app.meetings.minutes.domain.decision.decision_result import Clause, Decision
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import BOARD, Capacity, ChangeKind, ClauseSource, Outcome

_SENTENCE_BREAK = re.compile(r"\n|(?<=[.!?]) (?=[A-ZÅÄÖ])")
_LEFTOVER = re.compile(
    r"\?{2,}|\(\?\)|!{2,}|_{3,}|\[[^\[\]\n]{0,80}\]|\b(?:TODO|TBD|FYLL I|FIXA|KONTROLLERA|KOMPLETTERA|NN)\b"
    r"|(?i:\b(?:x{2,}|(?:dubbel)?kolla)\b)"
)

_ROOM = r"(?:\w*mötet|sammanträdet|\w*rummet|\w*lokalen|\w*salen)\b"
_WHEN = r"(?:kl\b|klockan|\d\d?[.:]\d\d|(?:efter|före|innan|under|vid|till) (?:§|punkt|denna|paus|lunch|beslut|ärende))"
# Up to three words between a verb and its object: an adverb, or the name in
# "Därefter lämnar Ann Ek mötet". Prepositions are excluded, so "lämnar rapport från mötet" does not match.
_FILLER = r"(?:(?!(?:om|från|till|på|vid|för|inför|under|efter) )[\w-]+ ){0,3}"
_EVENTS = {
    ChangeKind.RECUSED: re.compile(
        rf"\w*jäv(?:et|ig|iga|sskäl)?\b|\bdelt(?:ar|og) {_FILLER}(?:inte|ej) i (?:\w*behandling|handlägg|överlägg)",
        re.IGNORECASE,
    ),
    ChangeKind.LEFT: re.compile(
        rf"\b(?:lämna(?:r|de|t)? {_FILLER}{_ROOM}|(?:lämna(?:r|de)?|går?|gick|avviker|avvek) "
        rf"(?:{_WHEN}|hem\b|ut(?:\.| ur | under )|från {_ROOM})|avvek\.|avviker\.)",
        re.IGNORECASE,
    ),
    ChangeKind.ARRIVED: re.compile(
        rf"\b(?:anländ(?:er|e)\b|(?:ansluter|anslöt|kommer|kom) (?:in )?(?:{_WHEN}|sent\b|till {_ROOM}))", re.IGNORECASE
    ),
}
_NO_RECUSAL = re.compile(
    r"\b(?:inge[nt]|inga|om någon) (?:\w+ ){0,3}jäv|\b(?:inte|ej) (?:är |var |vara |föreligger |något )*jäv"
    r"|\b(?:om|för|kring) jäv|\bjäv (?:föreligger |förelåg )?(?:inte|ej)\b",
    re.IGNORECASE,
)
_DECLARED_RECUSAL = re.compile(
    r"\b(?:anmäl(?:er|de|t|s|des) (?:sig )?|på grund av |p\.?g\.?a\.? |är |var )jäv", re.IGNORECASE
)
_OPENING = re.compile(r"\W*(?:att\s+)?(.*)", re.DOTALL)
_OPENINGS_BY_SOURCE = {
    ClauseSource.TABLING: re.compile(r"bordlägga\b"),
    ClauseSource.REFERRAL: re.compile(r"återremittera\b"),
    ClauseSource.ASSIGNMENT: re.compile(r"uppdra(?:ga)?\b|ge .{1,120} i uppdrag\b"),
}
_CITED_NUMBER = re.compile(r"§\s?(\d+)")
_CHAIR = re.compile(r"\b(vice )?ordföranden?\b", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class UnrecordedEvent:
    """A recusal, departure or arrival that only the text has. ``people`` is empty if the text names nobody."""

    kind: ChangeKind
    sentence: str
    people: tuple[Attendee, ...]


def list_sentences(paragraph: ParagraphFacts) -> list[str]:
    deliberation = paragraph.deliberation
    texts = [paragraph.heading, paragraph.background, *paragraph.clauses, paragraph.notes, paragraph.dispatch_to]
    texts += [act.text for act in deliberation.active_motions]
    texts += [act.text for act in deliberation.statements]
    texts += [act.motivation for act in deliberation.dissents]
    sentences = _SENTENCE_BREAK.split("\n".join(texts))
    return [sentence.strip().removeprefix("• ") for sentence in sentences if sentence.strip()]


def list_leftovers(paragraph: ParagraphFacts) -> list[str]:
    """List the sentences that look unfinished, such as "för högt??" or "XX kr"."""
    return [sentence for sentence in list_sentences(paragraph) if _LEFTOVER.search(sentence)]


def list_unrecorded_outcomes(decision: Decision) -> list[tuple[Clause, ClauseSource]]:
    """List the free att-satser that table, refer back or give an uppdrag only in words, each with what it reads as."""
    recorded = {
        ClauseSource.TABLING if postponement.ending.outcome is Outcome.TABLED else ClauseSource.REFERRAL
        for postponement in decision.postponements
    }
    found = []
    for clause in dict.fromkeys(decision.clauses):
        words = _OPENING.findall(clause.text.casefold())[0]
        source = next((each for each, opening in _OPENINGS_BY_SOURCE.items() if opening.match(words)), None)
        if source is None or source in recorded:
            continue
        # An uppdrag replaces the typed att-sats that it is entered from, but a motion's words stay beside it.
        if clause.source is ClauseSource.FREE or (
            clause.source is ClauseSource.MOTION and source not in decision.sources
        ):
            found.append((clause, source))
    return found


def list_unrecorded_events(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[UnrecordedEvent]:
    """List the sentences that describe a recusal, departure or arrival which the attendance lacks."""
    events = []
    for sentence in dict.fromkeys(list_sentences(paragraph)):
        kind = _find_event_kind(sentence)
        if kind is None:
            continue
        places = _list_meant_places(facts, paragraph, sentence, kind)
        named = _list_named(facts, paragraph.place, sentence)
        unrecorded = [
            person
            for person in named
            if person.capacity in BOARD and not any(_is_recorded(facts, person, kind, place) for place in places)
        ]
        is_unnamed_recusal = not named and kind is ChangeKind.RECUSED and _DECLARED_RECUSAL.search(sentence)
        if unrecorded or (is_unnamed_recusal and not any(list_recusals_at(facts, place) for place in places)):
            events.append(UnrecordedEvent(kind, sentence, tuple(unrecorded)))
    return events


def _list_meant_places(facts: MinutesFacts, paragraph: ParagraphFacts, sentence: str, kind: ChangeKind) -> list[int]:
    """List the §§ that a sentence may be about. Jäv in any matter may be declared under the standing items."""
    numbers = _CITED_NUMBER.findall(sentence)
    if cited := [other.place for other in facts.paragraphs if str(other.number) in numbers]:
        return cited
    if kind is ChangeKind.RECUSED and paragraph.standing is not StandingPart.NONE:
        return list(facts.table.every)  # all places
    return [paragraph.place]


def _find_event_kind(sentence: str) -> ChangeKind | None:
    for kind, pattern in _EVENTS.items():
        is_denied = kind is ChangeKind.RECUSED and _NO_RECUSAL.search(sentence)
        if pattern.search(sentence) and not is_denied:
            return kind
    return None


def _list_named(facts: MinutesFacts, place: int, sentence: str) -> list[Attendee]:
    """List the attendees whom a sentence names: by full name, by first or last name, or else by the title of chair."""
    named = [person for person in facts.attendees if mentions_name(sentence, person.name)]
    remaining_text = sentence
    for person in named:  # so that a namesake is not named too
        remaining_text = remaining_text.replace(person.name, "")
    words = set(re.findall(r"[\w-]+", remaining_text))
    for person in facts.attendees:
        names = person.name.split()
        if person not in named and words & {names[0], names[-1]}:
            named.append(person)
    title = _CHAIR.search(sentence)
    if named or title is None:
        return named
    if title[1]:  # "vice"
        return [person for person in facts.attendees if person.capacity is Capacity.VICE_CHAIR]
    chair = facts.chair or facts.table.chair(place)
    return [chair] if chair else []


def _is_recorded(facts: MinutesFacts, person: Attendee, kind: ChangeKind, place: int) -> bool:
    """Return whether the attendance has the event, or otherwise explains why the sentence names the person."""
    table = facts.table  # who is present, serves and chairs at each place
    if kind is ChangeKind.RECUSED:
        recused = [other for other, _ in list_recusals_at(facts, place)]
        steps_in = any(service.person == person and service.replaces in recused for service in table.serving(place))
        takes_chair = facts.chair in recused and table.chair(place) == person
        return person in recused or steps_in or takes_chair or not table.ever_present(person)

    # The sentence may be in the § before or after the event, and may name a substitute or a new chair. Any change in
    # the person's state across these three §§ therefore explains it.
    states = set()
    for nearby in (place - 1, place, place + 1):
        if nearby in table.every:
            is_substituting = person.substitute and person in table.servers(nearby)
            states.add((is_attending(person, nearby), is_substituting, table.chair(nearby) == person))
    has_change_here = any(change.first == place for change in person.changes)  # ``first``: the § where it begins
    return len(states) > 1 or has_change_here
