"""The attendance lists of the front page, and the wording of recusals (K12, K13). Pure."""

from collections.abc import Sequence
from dataclasses import dataclass

from app.association.organisation.domain import strip_abbreviation
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain import sentences, terms
from app.meetings.minutes.domain.facts import MinutesFacts, about
from app.meetings.minutes.domain.presence import (
    Attendee,
    Change,
    Presence,
    PresenceTable,
    Quorum,
    Service,
)
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, RecusalGround, Ruling

_RANK = {
    Capacity.CHAIR: 0,
    Capacity.VICE_CHAIR: 1,
    Capacity.REGULAR: 2,
    Capacity.SUBSTITUTE: 3,
    Capacity.OFFICIAL: 4,
}
_GUESTS = 5


@dataclass(frozen=True, slots=True)
class RosterLine:
    """One line on the front page: "Rolf Hedqvist, ersättare för Anneli Nyhlén, §§ 57–60"."""

    person: Attendee
    role: str  # "vice ordförande"; a title for those who do not decide
    spans: str = ""  # "§§ 61–70"; empty for the whole meeting
    replaces: tuple[tuple[str, str], ...] = ()  # (name of the regular, spans when not all)

    @property
    def name(self) -> str:
        """Return the name as it is printed."""
        return self.person.name

    @property
    def organisation(self) -> str:
        """Return the member organisation, or where somebody from outside works."""
        return self.person.where


@dataclass(frozen=True, slots=True)
class Roster:
    """The attendance lists of the front page; each person is in exactly one."""

    deciding: tuple[RosterLine, ...]
    not_serving: tuple[RosterLine, ...]
    others: tuple[RosterLine, ...]
    absent: tuple[RosterLine, ...] = ()  # those with a seat who never came


def roster(facts: MinutesFacts) -> Roster:
    """Build the front page's attendance lists, the chair first, substitutes in call order."""
    there = sorted(
        (person for person in facts.attendees if facts.table.ever_present(person)),
        key=_order,
    )
    away = sorted((p for p in facts.attendees if p.seated and p not in there), key=_order)
    deciding = [p for p in there if facts.table.places_served(p)]
    idle = [p for p in there if p.substitute and p not in deciding]
    rest = [p for p in there if p not in deciding and p not in idle]
    return Roster(
        tuple(_deciding(facts, person) for person in deciding),
        tuple(RosterLine(p, _with_duties(facts, p, _role(p)), spans_of(facts, p)) for p in idle),
        tuple(RosterLine(p, _with_duties(facts, p, p.role), spans_of(facts, p)) for p in rest),
        tuple(RosterLine(p, _role(p)) for p in away),
    )


def _order(person: Attendee) -> tuple[int, int, int]:
    return _RANK.get(person.capacity, _GUESTS), person.position, person.id


def roster_at(facts: MinutesFacts, place: int) -> Roster:
    """Build the attendance lists for one § alone, as an extract prints them."""
    seats: dict[int, list[Service]] = {}
    for question in facts.table.asked(place):
        for service in facts.table.serving(place, question):
            seats.setdefault(service.person.id, []).append(service)
    serving = [found[0].person for found in seats.values()]
    rest = [person for person in facts.table.present(place) if person.id not in seats]
    here = f"del av {facts.spans([place])}"
    return Roster(
        tuple(
            RosterLine(
                p,
                _with_duties(facts, p, _role(p, serving=True), place),
                here if facts.table.serves_partly(p, place) else "",
                tuple(dict.fromkeys((s.replaces.name, "") for s in seats[p.id] if s.replaces)),
            )
            for p in sorted(serving, key=lambda p: (_RANK[p.capacity], p.position))
        ),
        tuple(RosterLine(p, _role(p), _part(facts, p, place)) for p in rest if p.substitute),
        tuple(
            RosterLine(p, _with_duties(facts, p, p.role, place), _part(facts, p, place))
            for p in rest
            if not p.substitute
        ),
    )


def quorum_runs(facts: MinutesFacts) -> list[tuple[str, Quorum, tuple[Service, ...]]]:
    """Return (§§, quorum, who serves) for each run of §§ where the same people serve.

    The questions of a § where other people serve follow after the runs.
    """
    found: list[tuple[list[int], tuple[Service, ...]]] = []
    for place in facts.table.every:
        serving = facts.table.serving(place)
        if found and found[-1][1] == serving:
            found[-1][0].append(place)
        else:
            found.append(([place], serving))
    return [
        (facts.span_of(places[0], places[-1]), facts.table.quorum(places[0]), serving)
        for places, serving in found
    ] + [
        (
            f"{facts.span_of(place, place)}{about(question)}",
            facts.table.quorum(place, question),
            one.services,
        )
        for (place, question), one in facts.table.questions.items()
    ]


def quorum_words(table: PresenceTable, place: int) -> str:
    """Return "8 av 8, beslutsför", then the quorum of each question where others take part."""
    asked = table.asked(place)
    told = [f"{table.quorum(place, one).text}{about(one)}" for one in asked]
    return "; ".join(told)


def spans_of(facts: MinutesFacts, person: Attendee) -> str:
    """Return the §§ a person attended: "§§ 61–70", "del av § 63"; empty if all of them."""
    there = [facts.table.through(person, place) for place in facts.table.every]
    whole = [place for place, how in enumerate(there, 1) if how is Presence.WHOLE]
    partly = [place for place, how in enumerate(there, 1) if how is Presence.PARTLY]
    return _spans(facts, whole, partly)


def _spans(facts: MinutesFacts, whole: Sequence[int], partly: Sequence[int]) -> str:
    if len(whole) == len(facts.paragraphs):
        return ""
    parts = [facts.spans(whole)] if whole else []
    return ", ".join(parts + [f"del av {facts.span_of(*run)}" for run in terms.runs(partly)])


def _part(facts: MinutesFacts, person: Attendee, place: int) -> str:
    partly = facts.table.through(person, place) is Presence.PARTLY
    return f"del av {facts.spans([place])}" if partly else ""


def _deciding(facts: MinutesFacts, person: Attendee) -> RosterLine:
    served = facts.table.places_served(person)
    replaced: dict[str, list[int]] = {}
    for place, regular in served:
        if regular is not None:
            replaced.setdefault(regular.name, []).append(place)
    places = list(dict.fromkeys(place for place, _ in served))
    partly = [place for place in places if facts.table.serves_partly(person, place)]
    several = len(replaced) > 1
    return RosterLine(
        person,
        _with_duties(facts, person, _role(person, serving=True)),
        _spans(facts, [place for place in places if place not in partly], partly),
        tuple((name, facts.spans(places) if several else "") for name, places in replaced.items()),
    )


def _role(person: Attendee, *, serving: bool = False) -> str:
    if serving and person.substitute:
        return "tjänstgörande ersättare"
    return terms.CAPACITY_WORDS[person.capacity]


def _with_duties(facts: MinutesFacts, person: Attendee, role: str, place: int | None = None) -> str:
    """Return the role with the person's duties: "ledamot, ordförande §§ 61–63" (rule ATT).

    ``place`` limits it to one §.
    """
    done = [role]
    duties = (
        ("ordförande", "tjänstgörande ordförande", facts.table.chairs, facts.table.chair),
        ("sekreterare", "sekreterare", facts.table.secretaries, facts.table.secretary),
    )
    for word, whole, people, who in duties:
        found = next((places for one, places in people if one.id == person.id), [])
        if place is not None:
            found = [(1, facts.table.places)] * any(a <= place <= b for a, b in found)
        if found == [(1, facts.table.places)]:
            done += [whole] if role.startswith("vice") or word not in role else []
        elif found and word != role:
            done.append(f"{word} {facts.spans(at for a, b in found for at in range(a, b + 1))}")
        apart = [
            at
            for at, question in facts.table.questions
            if place in {None, at} and who(at, question) == person != who(at)
        ]
        if apart:
            done.append(f"{word} del av {facts.spans(apart)}")
    return ", ".join(done)


GROUND_WORDS = {
    RecusalGround.PARTY: "Saken angår personen själv eller någon närstående",
    RecusalGround.REPRESENTS: "Personen eller någon närstående företräder den som saken angår",
    RecusalGround.SUPERVISION: "Ärendet rör tillsyn över verksamhet som personen är knuten till",
    RecusalGround.ASSISTS: "Personen har fört talan som ombud eller biträtt någon mot ersättning",
    RecusalGround.OTHER: "Något annat som kan rubba förtroendet för opartiskheten",
}
_POINTS = {ground: number for number, ground in enumerate(RecusalGround, start=1)}
RULING_WORDS = {
    Ruling.UNDISPUTED: "Jävet är ostridigt, ingen prövning",
    Ruling.RECUSED: "Prövat, jäv föreligger",
    Ruling.NOT_RECUSED: "Prövat, ej jäv",
}
Told = tuple[Attendee, Change]


def ground_words(change: Change) -> str:
    """Return "6 kap. 28 § 1 kommunallagen, ordförande i föreningen"; nothing without a ground."""
    kind = None if "28 §" in change.ground else change.ground_kind
    law = f"6 kap. 28 § {_POINTS[kind]} kommunallagen" if kind else ""
    return ", ".join(filter(None, (law, change.ground)))


def recusal_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the text on recusals that begin at a §; identical ones share a text (K12).

    It is followed by who chairs or takes the minutes instead of a recused person.
    """
    groups: dict[tuple[object, ...], list[Told]] = {}
    for person, change in recusals_at(facts, place):
        if change.first != place:
            continue
        alike = (
            ground_words(change),
            change.raised_by_id,
            change.ruling,
            change.last,
            change.question,
        )
        groups.setdefault(alike, []).append((person, change))
    found = [_group_sentence(facts, group) for group in groups.values()]
    if sentences.duty_recused(facts, place):
        found += sentences.leading_sentences(facts, place)
    return found


def recusals_at(facts: MinutesFacts, place: int) -> list[Told]:
    """Return every question of recusal raised at a §, whatever the ruling."""
    return [
        (person, change)
        for person in facts.attendees
        for change in person.changes
        if change.kind is ChangeKind.RECUSED and change.covers(place, change.question)
    ]


def _group_sentence(facts: MinutesFacts, group: Sequence[Told]) -> str:
    people = [person for person, _ in group]
    change = group[0][1]
    names = join_words([person.name for person in people])
    raised = _raised(facts, names, change)
    if change.ruling is Ruling.NOT_RECUSED:
        return f"{raised}. {strip_abbreviation(facts.body_name)} finner att jäv inte föreligger."
    leaves = f"lämnar sammanträdet under handläggningen{_of(facts, change)}."
    if change.question:
        leaves = "lämnar sammanträdet medan frågan handläggs."
    itself = facts.attendee(change.raised_by_id) is None
    if change.ruling is Ruling.RECUSED:
        text = (
            f"{raised}. {strip_abbreviation(facts.body_name)} finner att jäv föreligger. "
            f"{names} {leaves}"
        )
    elif itself:
        text = f"{raised} och {leaves}"
    else:
        text = f"{raised}. {names} {leaves}"
    return " ".join([text, *_instead(facts.table, people, change)])


def _raised(facts: MinutesFacts, names: str, change: Change) -> str:
    """Describe how the question of recusal was raised, without the final full stop."""
    words = ground_words(change)
    ground = f" ({words})" if words else ""
    ground += about(change.question)
    other = facts.attendee(change.raised_by_id)
    if other is not None:
        return f"Fråga om jäv för {names}{ground} väcks av {other.name}"
    if change.ruling is Ruling.NOT_RECUSED:
        return f"{names} väcker fråga om eget jäv{ground}"
    return f"{names} anmäler jäv{ground}"


def _of(facts: MinutesFacts, change: Change) -> str:
    """Return " av §§ 64–66" for a recusal from several §§."""
    last = change.last or len(facts.paragraphs)
    return f" av {facts.span_of(change.first, last)}" if last > change.first else ""


def _instead(table: PresenceTable, people: Sequence[Attendee], change: Change) -> list[str]:
    """Return sentences naming the substitutes who serve for the recused people."""
    there = table.serving(change.first, change.question)
    serving = {s.replaces.id: s.person.name for s in there if s.replaces}
    matter = "frågan" if change.question else "ärendet"
    found = [(serving[person.id], person.name) for person in people if person.id in serving]
    if len(people) == 1:
        return [f"{name} tjänstgör i {matter}." for name, _ in found]
    pairs = [f"{name} för {regular}" for name, regular in found]
    return [f"I {matter} tjänstgör {join_words(pairs)}."] if pairs else []


def out_at(facts: MinutesFacts, place: int) -> list[tuple[Attendee, str]]:
    """Return who is recused at a place, each with " i frågan om …" when it is only in a part."""
    found = []
    for person in facts.attendees:
        out = [c.question for c in person.changes if c.takes_out and c.covers(place, c.question)]
        if out:
            found.append((person, "" if "" in out else about(join_words(out))))
    return found
