"""Motions, elections, and how the chair put the question: sentences and suggestions. Pure.

Rule K3: motions, the order in which they were put and the outcome stand in the minutes; a motion
that was withdrawn is kept, and never printed.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial

from app.association.organisation.domain import in_text
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day, join_words
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    MinutesFacts,
    MotionFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.presence import Attendee, Presence, PresenceTable
from app.meetings.minutes.domain.terms import MotionKind

MOTION_WORDS = {
    MotionKind.APPROVAL: "Bifall",
    MotionKind.REJECTION: "Avslag",
    MotionKind.AMENDMENT: "Ändring",
    MotionKind.ADDITION: "Tillägg",
    MotionKind.REFERRAL_BACK: "Återremiss",
    MotionKind.TABLING: "Bordläggning",
}
# What is moved when nothing else is written; a change and an addition must say what they are.
_USUAL = {
    MotionKind.APPROVAL: "bifall till förslaget",
    MotionKind.REJECTION: "avslag",
    MotionKind.REFERRAL_BACK: "att ärendet återremitteras",
    MotionKind.TABLING: "att ärendet bordläggs",
}
NEEDS_TEXT = frozenset({MotionKind.AMENDMENT, MotionKind.ADDITION})
_ON_A_PROPOSAL = frozenset({MotionKind.APPROVAL, MotionKind.REJECTION})
# "yrkandet från Malm bifalls", which reads better as "bifall till yrkandet från Malm".
_TRIED = re.compile(r"(?P<what>.+?)(?: från (?P<whose>.+))? (?P<verb>bifalls|avslås)")
ON_THE_PROPOSAL = "bifall till förslaget"
_TODAY = "avgörande i dag"


@dataclass(frozen=True, slots=True)
class Suggestion:
    """A question as the chair usually puts it, and what yes and no mean should votes be counted."""

    asked: str  # "bifall respektive avslag"
    found_yes: str  # "styrelsen bifaller förslaget"
    found_no: str = ""
    yes_means: str = "bifall till förslaget"
    no_means: str = ""
    motion: MotionFacts | None = None  # that it is about, when it is not the proposal itself

    @property
    def findings(self) -> tuple[str, ...]:
        """Return what the chair may find."""
        return tuple(filter(None, (self.found_yes, self.found_no)))


def may_move(table: PresenceTable, place: int) -> list[Attendee]:
    """Return who may move something at a place: whoever serves, or has a seat and was there partly.

    Substitutes who do not serve, co-opted persons and guests have no motions (rule K10).
    """
    serving = table.servers(place)
    return [
        person
        for person in table.attendees
        if person in serving or (person.seated and table.through(person, place) is Presence.PARTLY)
    ]


def motion_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the motions at a § that were not withdrawn, one sentence each (rule K3)."""
    return [motion_sentence(facts, one) for one in facts.at(place).deliberation.standing_motions]


def motion_sentence(facts: MinutesFacts, motion: MotionFacts) -> str:
    """Return "Karin Wallmark och Göran Lidgren yrkar avslag."."""
    movers = facts.names(motion.movers)
    return f"{names(facts, motion.movers)} yrkar {_moved(motion.kind, motion.text, movers)}."


def withdrawn_sentence(facts: MinutesFacts, motion: MotionFacts) -> str:
    """Return what the editor shows for a motion that was withdrawn; the minutes never do (K3)."""
    own = "sitt yrkande" if len(motion.movers) == 1 else "sitt gemensamma yrkande"
    what = f"{_noun(motion.kind)}: {motion.text}" if motion.text else ""
    return f"{names(facts, motion.movers)} återtar {own} om {what or _noun(motion.kind)}."


def _noun(kind: MotionKind) -> str:
    return MOTION_WORDS[kind].lower()


def _moved(kind: MotionKind, text: str, movers: Sequence[str]) -> str:
    if not text:
        return _USUAL.get(kind, _noun(kind))
    if kind in _ON_A_PROPOSAL and (found := _TRIED.fullmatch(text)):
        return _on_a_proposal(found, movers)
    if kind in _ON_A_PROPOSAL and text.startswith(("bifall till ", "avslag på ")):
        return text
    return f"som tillägg att {text}" if kind is MotionKind.ADDITION else f"att {text}"


def _on_a_proposal(found: re.Match[str], movers: Sequence[str]) -> str:
    """Return "bifall till yrkandet från Malm", or "till sitt eget yrkande" for Malm."""
    noun = "bifall till" if found["verb"] == "bifalls" else "avslag på"
    what, whose = found["what"], found["whose"]
    if whose and any(f" {name}".endswith(f" {whose}") for name in movers):
        own = re.sub(r"(ande|förslag)e?t$", r"\1", what)
        return f"{noun} sitt eget {own}"
    return f"{noun} {what} från {whose}" if whose else f"{noun} {what}"


def names(facts: MinutesFacts, ids: Sequence[int]) -> str:
    """Return "Karin Wallmark och Göran Lidgren", in the order of the roster; a dash for nobody."""
    return join_words(facts.names(ids)) or "–"


def owner(name: str) -> str:
    """Return the genitive: "Karin Wallmarks", "Anders Marcus"."""
    return name if name.endswith(("s", "x", "z")) else f"{name}s"


def body_words(facts: MinutesFacts) -> str:
    """Return the body in running text: "styrelsen", "LSG"."""
    return in_text(facts.body_name)


def proposition_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return how the chair put the question at a §, in order (rule K3)."""
    put = facts.at(place).deliberation.propositions
    return [_proposition(one, at, len(put)) for at, one in enumerate(put)]


def _proposition(one: PropositionFacts, at: int, number: int) -> str:
    order = "" if number == 1 else "först " if at == 0 else "därefter "
    return f"Ordföranden ställer {order}proposition på {one.asked} och finner att {one.found}."


def suggestions(facts: MinutesFacts, place: int) -> list[Suggestion]:
    """Return the questions in the usual order of putting, from the motions that stand.

    Whether the matter is to be decided today comes first; then what is moved against the proposal;
    last additions, which are tried when the main question is settled.
    """
    motions = facts.at(place).deliberation.standing_motions
    body = body_words(facts)
    changes = _of(motions, MotionKind.AMENDMENT)
    on_proposal = partial(
        Suggestion, found_yes=f"{body} bifaller förslaget", no_means="avslag på förslaget"
    )
    found = [
        *_postponing(motions),
        *(_against_the_proposal(facts, body, one, changes) for one in changes),
    ]
    if rejected := _of(motions, MotionKind.REJECTION):
        found.append(on_proposal("bifall respektive avslag", found_no=f"{body} avslår förslaget"))
    found += [_added(facts, body, one, motions) for one in _of(motions, MotionKind.ADDITION)]
    return found if rejected or changes else [*found, on_proposal(ON_THE_PROPOSAL)]


def still_to_put(facts: MinutesFacts, place: int) -> list[Suggestion]:
    """Return the usual questions that the chair has not put yet, in the order of putting."""
    put = {one.asked for one in facts.at(place).deliberation.propositions}
    return [each for each in suggestions(facts, place) if each.asked not in put]


def offered(facts: MinutesFacts, place: int) -> list[Suggestion]:
    """Return the usual questions for the next proposition: those already put come last."""
    left = still_to_put(facts, place)
    return [*left, *(each for each in suggestions(facts, place) if each not in left)]


def _of(motions: Sequence[MotionFacts], kind: MotionKind) -> list[MotionFacts]:
    return [motion for motion in motions if motion.kind is kind]


def _postponing(motions: Sequence[MotionFacts]) -> Iterator[Suggestion]:
    words = {
        MotionKind.TABLING: ("bordläggning", "bordläggas"),
        MotionKind.REFERRAL_BACK: ("återremiss", "återremitteras"),
    }
    for kind, (noun, verb) in words.items():
        if moved := _of(motions, kind):
            yield Suggestion(
                asked=f"{noun} mot {_TODAY}",
                found_yes="ärendet ska avgöras i dag",
                found_no=f"ärendet ska {verb}",
                yes_means=_TODAY,
                no_means=noun,
                motion=moved[0],
            )


def _against_the_proposal(
    facts: MinutesFacts, body: str, motion: MotionFacts, changes: Sequence[MotionFacts]
) -> Suggestion:
    whose = _whose(facts, motion, "ändringsyrkande", several=len(changes) > 1)
    return Suggestion(
        asked=f"förslaget mot {whose}",
        found_yes=f"{body} bifaller förslaget",
        found_no=f"{body} bifaller {whose}",
        no_means=f"bifall till {whose}",
        motion=motion,
    )


def _whose(facts: MinutesFacts, motion: MotionFacts, noun: str, *, several: bool) -> str:
    """Return "Karin Wallmarks ändringsyrkande", with what is moved when there are several."""
    mover = names(facts, motion.movers)
    whose = f"{owner(mover)} {noun}"
    return f"{whose} att {motion.text}" if several and motion.text else whose


def _added(
    facts: MinutesFacts, body: str, motion: MotionFacts, motions: Sequence[MotionFacts]
) -> Suggestion:
    several = len(_of(motions, MotionKind.ADDITION)) > 1
    whose = _whose(facts, motion, "tilläggsyrkande", several=several)
    return Suggestion(
        asked=f"bifall respektive avslag på {whose}",
        found_yes=f"{body} bifaller tillägget",
        found_no=f"{body} avslår tillägget",
        yes_means="bifall till tillägget",
        no_means="avslag på tillägget",
        motion=motion,
    )


def meanings(facts: MinutesFacts, place: int, asked: str = "") -> tuple[str, str]:
    """Return what yes and no would mean in the next ballot of a §, from its motions.

    A vote is called on the question that is ``asked``, or else on the one that was just put; before
    any is written in, on the next one.
    """
    happened, questions = facts.at(place).deliberation, suggestions(facts, place)
    last = next(reversed(happened.in_turn), None)
    just_put = asked or (last.asked if isinstance(last, PropositionFacts) else None)
    chosen = next((each for each in questions if each.asked == just_put), None)
    if chosen is None:
        left = still_to_put(facts, place) or questions[-1:]
        unasked = max(len(happened.ballots) - len(happened.propositions), 0)
        chosen = left[min(unasked, len(left) - 1)]
    return chosen.yes_means, chosen.no_means


def put_before(facts: MinutesFacts, place: int, ballot: BallotFacts) -> int | None:
    """Return how many propositions had been put when a new ballot of a § was held (rule K3).

    None is all that are written in; fewer when its words are those of an earlier one.
    """
    put = facts.at(place).deliberation.propositions
    means = (ballot.yes_means, ballot.no_means)
    fits = {s.asked for s in suggestions(facts, place) if (s.yes_means, s.no_means) == means}
    found = max((at for at, one in enumerate(put, start=1) if one.asked in fits), default=len(put))
    return found if found < len(put) else None


def voted_before(facts: MinutesFacts, place: int, asked: str) -> list[int]:
    """Return the ballots that settled earlier questions than the first one that is written in."""
    happened, questions = facts.at(place).deliberation, suggestions(facts, place)
    at = next((at for at, one in enumerate(questions) if one.asked == asked), 0)
    earlier = {(one.yes_means, one.no_means) for one in questions[:at]}
    found = [one.id for one in happened.ballots if (one.yes_means, one.no_means) in earlier]
    return [] if happened.propositions else found


def election_clause(
    people: Iterable[str],
    *,
    office: str,
    first: date | None = None,
    last: date | None = None,
    term: str = "",
) -> str:
    """Return "utse Karin Wallmark till vice ordförande för tiden 1 april 2017–31 mars 2021".

    ``term`` are the association's own words ("för mandatperioden 2019–2022"), used when there is
    no first day; without an end the election is "från och med" the first day.

    Raises:
        DomainError: ``election.nobody`` on ``people``, ``election.no_office`` on ``office``,
            ``election.backwards`` on ``last``, ``election.no_first`` on ``first``.
    """
    names = [" ".join(name.split()) for name in people if name.strip()]
    if not names:
        raise DomainError("election.nobody", field="people")
    if not office.strip():
        raise DomainError("election.no_office", field="office")
    if last is not None and first is None:
        raise DomainError("election.no_first", field="first")
    if first is not None and last is not None and last < first:
        raise DomainError("election.backwards", field="last")
    office, term = (" ".join(text.split()).rstrip(".") for text in (office, term))
    return f"utse {join_words(names)} till {office} {_term(first, last) or term}".rstrip()


def _term(first: date | None, last: date | None) -> str:
    if first is None:
        return ""
    if last is None:
        return f"från och med den {format_day(first)}"
    return f"för tiden {format_day(first)}–{format_day(last)}"
