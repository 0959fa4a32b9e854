"""The sentences that the minutes print about jäv, and the statutes that they cite (rules K12, K13). Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from app.association.organisation.domain.bodies import strip_abbreviation
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.attendance import attendance_sentences
from app.meetings.minutes.domain.attendance.presence import Attendee, Change, PresenceTable
from app.meetings.minutes.domain.facts import MinutesFacts, format_question_suffix
from app.meetings.minutes.domain.terms import ChangeKind, RecusalGround, Ruling

# The grounds that are offered: the four points of KL 6:28 as worded by SFS 2022:638.
GROUND_WORDS = {
    RecusalGround.PARTY: "Personen eller någon närstående är part eller kan antas bli påverkad av beslutet i en inte "
    "oväsentlig utsträckning",
    RecusalGround.REPRESENTS: "Personen eller någon närstående är eller har varit ställföreträdare eller ombud för en "
    "part eller för någon annan som påverkas på det sättet",
    RecusalGround.SUPERVISION: "Ärendet rör tillsyn över kommunal verksamhet som personen själv är knuten till",
    RecusalGround.OTHER: "Någon annan särskild omständighet gör att personens opartiskhet kan ifrågasättas",
}
_CITATION_BY_GROUND = {
    RecusalGround.PARTY: "6 kap. 28 § 1 kommunallagen",
    RecusalGround.REPRESENTS: "6 kap. 28 § 2 kommunallagen",
    RecusalGround.SUPERVISION: "6 kap. 28 § 3 kommunallagen",
    RecusalGround.OTHER: "6 kap. 28 § 4 kommunallagen",
    # An agent falls under point 2 and a paid assistant under point 4. Which it was is not stored.
    RecusalGround.ASSISTS: "6 kap. 28 § 2 eller 4 kommunallagen",
}
# What 0.1.0–0.3.0 printed instead. It is only compared with §§ that they froze.
_FORMER_CITATION_BY_GROUND = _CITATION_BY_GROUND | {
    RecusalGround.ASSISTS: "6 kap. 28 § 4 kommunallagen",
    RecusalGround.OTHER: "6 kap. 28 § 5 kommunallagen",
}
RULING_WORDS = {
    Ruling.UNDISPUTED: "Jävet är ostridigt, ingen prövning",
    Ruling.RECUSED: "Prövat, jäv föreligger",
    Ruling.NOT_RECUSED: "Prövat, ej jäv",
}
Recusal = tuple[Attendee, Change]


def format_recusal_ground(change: Change, citations: Mapping[RecusalGround, str] = _CITATION_BY_GROUND) -> str:
    """Return "6 kap. 28 § 1 kommunallagen, ordförande i föreningen"; nothing without a ground."""
    kind = None if "28 §" in change.ground else change.ground_kind
    return ", ".join(filter(None, (citations[kind] if kind else "", change.ground)))


def former_recusal_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the text on recusals at a § as 0.1.0–0.3.0 printed it, with their numbers of the points."""
    people = []
    for person in facts.attendees:
        changes = tuple(
            replace(c, ground=format_recusal_ground(c, _FORMER_CITATION_BY_GROUND), ground_kind=None)
            for c in person.changes
        )
        people.append(replace(person, changes=changes))
    return recusal_sentences(replace(facts, attendees=tuple(people)), place)


def recusal_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the text on recusals that begin at a §; identical ones share a text (K12).

    It is followed by who chairs or takes the minutes instead of a recused person.
    """
    groups: dict[tuple[object, ...], list[Recusal]] = {}
    for person, change in list_recusals_at(facts, place):
        if change.first != place:
            continue
        group_key = (format_recusal_ground(change), change.raised_by_id, change.ruling, change.last, change.question)
        groups.setdefault(group_key, []).append((person, change))
    lines = [_describe_recusal_group(facts, group) for group in groups.values()]
    if attendance_sentences.is_duty_holder_recused(facts, place):
        lines += attendance_sentences.leading_sentences(facts, place)
    return lines


def list_recusals_at(facts: MinutesFacts, place: int) -> list[Recusal]:
    """Return every question of recusal raised at a §, whatever the ruling."""
    return [
        (person, change)
        for person in facts.attendees
        for change in person.changes
        if change.kind is ChangeKind.RECUSED and change.covers(place, change.question)
    ]


def _describe_recusal_group(facts: MinutesFacts, group: Sequence[Recusal]) -> str:
    people = [person for person, _ in group]
    change = group[0][1]
    names = join_words([person.name for person in people])
    raised = _describe_how_raised(facts, names, change)
    if change.ruling is Ruling.NOT_RECUSED:
        return f"{raised}. {strip_abbreviation(facts.body_name)} finner att jäv inte föreligger."
    leaves = f"lämnar sammanträdet under handläggningen{_format_recusal_span(facts, change)}."
    if change.question:
        leaves = "lämnar sammanträdet medan frågan handläggs."
    self_reported = facts.attendee(change.raised_by_id) is None
    if change.ruling is Ruling.RECUSED:
        text = f"{raised}. {strip_abbreviation(facts.body_name)} finner att jäv föreligger. {names} {leaves}"
    elif self_reported:
        text = f"{raised} och {leaves}"
    else:
        text = f"{raised}. {names} {leaves}"
    return " ".join([text, *_describe_stand_ins(facts.table, people, change)])


def _describe_how_raised(facts: MinutesFacts, names: str, change: Change) -> str:
    """Describe how the question of recusal was raised, without the final full stop."""
    ground_text = format_recusal_ground(change)
    ground = f" ({ground_text})" if ground_text else ""
    ground += format_question_suffix(change.question)
    raised_by = facts.attendee(change.raised_by_id)
    if raised_by is not None:
        return f"Fråga om jäv för {names}{ground} väcks av {raised_by.name}"
    if change.ruling is Ruling.NOT_RECUSED:
        return f"{names} väcker fråga om eget jäv{ground}"
    return f"{names} anmäler jäv{ground}"


def _format_recusal_span(facts: MinutesFacts, change: Change) -> str:
    """Return " av §§ 64–66" for a recusal from several §§."""
    last = change.last or len(facts.paragraphs)
    return f" av {facts.span_of(change.first, last)}" if last > change.first else ""


def _describe_stand_ins(table: PresenceTable, people: Sequence[Attendee], change: Change) -> list[str]:
    """Return sentences naming the substitutes who serve for the recused people."""
    services = table.serving(change.first, change.question)
    substitute_names = {s.replaces.id: s.person.name for s in services if s.replaces}
    matter = "frågan" if change.question else "ärendet"
    name_pairs = [(substitute_names[person.id], person.name) for person in people if person.id in substitute_names]
    if len(people) == 1:
        return [f"{name} tjänstgör i {matter}." for name, _ in name_pairs]
    pairs = [f"{name} för {regular}" for name, regular in name_pairs]
    return [f"I {matter} tjänstgör {join_words(pairs)}."] if pairs else []


def list_recused_at(facts: MinutesFacts, place: int) -> list[tuple[Attendee, str]]:
    """Return who is recused at a place, each with " i frågan om …" when it is only in a part."""
    recused_people = []
    for person in facts.attendees:
        questions = [c.question for c in person.changes if c.takes_out and c.covers(place, c.question)]
        if questions:
            recused_people.append((person, "" if "" in questions else format_question_suffix(join_words(questions))))
    return recused_people
