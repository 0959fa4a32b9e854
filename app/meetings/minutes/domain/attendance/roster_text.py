"""The attendance lists of the front page, and the wording of recusals (K12, K13). Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from app.association.organisation.domain import strip_abbreviation
from app.association.organisation.domain.offices import Office
from app.kernel.text.swedish import join_words, mentions_name
from app.meetings.minutes.domain import sentences, terms
from app.meetings.minutes.domain.attendance.presence import Attendee, Change, Presence, PresenceTable, Quorum, Service
from app.meetings.minutes.domain.decision.chair_election import read_elections
from app.meetings.minutes.domain.facts import MinutesFacts, format_question_suffix
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, RecusalGround, Ruling

_RANK = {Capacity.CHAIR: 0, Capacity.VICE_CHAIR: 1, Capacity.REGULAR: 2, Capacity.SUBSTITUTE: 3, Capacity.OFFICIAL: 4}
_GUEST_RANK = 5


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
    """The attendance lists of the front page; a substitute who served in part of the time is in two."""

    deciding: tuple[RosterLine, ...]
    not_serving: tuple[RosterLine, ...]
    others: tuple[RosterLine, ...]
    absent: tuple[RosterLine, ...] = ()  # those with a seat who never came


def build_roster(facts: MinutesFacts) -> Roster:
    """Build the front page's attendance lists, the chair first, substitutes in call order."""
    present = sorted((person for person in facts.attendees if facts.table.ever_present(person)), key=_roster_sort_key)
    absent = sorted((p for p in facts.attendees if p.seated and p not in present), key=_roster_sort_key)
    deciding = [p for p in present if facts.table.places_served(p)]
    not_serving = [p for p in present if p.substitute and (p not in deciding or any(_list_idle_presences(facts, p)))]
    others = [p for p in present if p not in deciding and p not in not_serving]
    return Roster(
        tuple(_build_deciding_line(facts, person) for person in deciding),
        tuple(_build_line(facts, p, _format_role(p), _format_idle_spans(facts, p)) for p in not_serving),
        tuple(_build_line(facts, p, p.role, format_presence_spans(facts, p)) for p in others),
        tuple(RosterLine(p, _format_role(p)) for p in absent),
    )


def _build_line(facts: MinutesFacts, person: Attendee, role: str, spans: str) -> RosterLine:
    """Build a line of the front page. If a duty covers the same §§ as the line, they are printed once."""
    return RosterLine(person, _format_role_with_duties(facts, person, role).removesuffix(f" {spans}"), spans)


def _roster_sort_key(person: Attendee) -> tuple[int, int, int]:
    return _RANK.get(person.capacity, _GUEST_RANK), person.position, person.id


def build_roster_at(facts: MinutesFacts, place: int) -> Roster:
    """Build the attendance lists for one § alone, as an extract prints them."""
    services_by_person: dict[int, list[Service]] = {}
    for question in facts.table.questions_at(place):
        for service in facts.table.serving(place, question):
            services_by_person.setdefault(service.person.id, []).append(service)
    serving = [services[0].person for services in services_by_person.values()]
    not_deciding = [person for person in facts.table.present(place) if person.id not in services_by_person]
    partial_span = f"del av {facts.spans([place])}"
    deciding, not_serving, others = [], [], []
    for person in sorted(serving, key=lambda p: (_RANK[p.capacity], p.position)):
        role = _format_role_with_duties(facts, person, _format_role(person, serving=True), place)
        spans = partial_span if facts.table.serves_partly(person, place) else ""
        replaces = dict.fromkeys((s.replaces.name, "") for s in services_by_person[person.id] if s.replaces)
        deciding.append(RosterLine(person, role, spans, tuple(replaces)))
    for person in not_deciding:
        spans = partial_span if facts.table.overall_presence(person, place) is Presence.PARTLY else ""
        if person.substitute:
            not_serving.append(RosterLine(person, _format_role(person), spans))
        else:
            others.append(RosterLine(person, _format_role_with_duties(facts, person, person.role, place), spans))
    return Roster(tuple(deciding), tuple(not_serving), tuple(others))


def list_quorum_runs(facts: MinutesFacts) -> list[tuple[str, Quorum, tuple[Service, ...]]]:
    """Return (§§, quorum, who serves) for each run of §§ where the same people serve.

    The questions of a § where other people serve follow after the runs.
    """
    place_runs: list[tuple[list[int], tuple[Service, ...]]] = []
    for place in facts.table.every:
        serving = facts.table.serving(place)
        if place_runs and place_runs[-1][1] == serving:
            place_runs[-1][0].append(place)
        else:
            place_runs.append(([place], serving))
    runs = [(facts.spans(places), facts.table.quorum(places[0]), serving) for places, serving in place_runs]
    for (place, question), question_presence in facts.table.questions.items():
        label = f"{facts.spans([place])}{format_question_suffix(question)}"
        runs.append((label, facts.table.quorum(place, question), question_presence.services))
    return runs


def describe_quorum(table: PresenceTable, place: int) -> str:
    """Return "8 av 8, beslutsför", then the quorum of each question where others take part."""
    questions = table.questions_at(place)
    parts = [f"{table.quorum(place, question).text}{format_question_suffix(question)}" for question in questions]
    return "; ".join(parts)


def format_presence_spans(facts: MinutesFacts, person: Attendee) -> str:
    """Return the §§ a person attended: "§§ 61–70", "del av § 63"; empty if all of them."""
    presences = [facts.table.overall_presence(person, place) for place in facts.table.every]
    return _format_presences(facts, presences)


def _list_idle_presences(facts: MinutesFacts, person: Attendee) -> list[Presence]:
    """Return a substitute's presence at each §, with the §§ where they served left out as away."""
    served = {place for place, _ in facts.table.places_served(person)}
    return [
        Presence.AWAY if place in served else facts.table.overall_presence(person, place) for place in facts.table.every
    ]


def _format_idle_spans(facts: MinutesFacts, person: Attendee) -> str:
    return _format_presences(facts, _list_idle_presences(facts, person))


def _format_presences(facts: MinutesFacts, presences: Sequence[Presence]) -> str:
    whole_places = [place for place, presence in enumerate(presences, 1) if presence is Presence.WHOLE]
    partial_places = [place for place, presence in enumerate(presences, 1) if presence is Presence.PARTLY]
    return _format_spans(facts, whole_places, partial_places)


def _format_spans(facts: MinutesFacts, whole_places: Sequence[int], partial_places: Sequence[int]) -> str:
    """Return the §§ as "§§ 61–62, del av § 63"; empty if all §§ are covered in whole."""
    if len(whole_places) == len(facts.paragraphs):
        return ""
    parts = [facts.spans(whole_places)] if whole_places else []
    return ", ".join(parts + [f"del av {facts.span_of(*run)}" for run in terms.group_into_runs(partial_places)])


def _build_deciding_line(facts: MinutesFacts, person: Attendee) -> RosterLine:
    """Build the front-page line of someone who served: role, §§ and whom they replaced."""
    served = facts.table.places_served(person)
    places_by_regular: dict[str, list[int]] = {}
    for place, regular in served:
        if regular is not None:
            places_by_regular.setdefault(regular.name, []).append(place)
    places = list(dict.fromkeys(place for place, _ in served))
    partial_places = [place for place in places if facts.table.serves_partly(person, place)]
    replaced_several = len(places_by_regular) > 1
    spans = _format_spans(facts, [place for place in places if place not in partial_places], partial_places)
    replaces = [(name, facts.spans(places) if replaced_several else "") for name, places in places_by_regular.items()]
    return replace(_build_line(facts, person, _format_role(person, serving=True), spans), replaces=tuple(replaces))


def _format_role(person: Attendee, *, serving: bool = False) -> str:
    if serving and person.substitute:
        return "tjänstgörande ersättare"
    return terms.CAPACITY_WORDS[person.capacity]


def _is_elected_chair(facts: MinutesFacts, person: Attendee, place: int) -> bool:
    """Return whether she chairs a § as the chair that the meeting has elected. The seats do not show that yet."""
    if person.capacity is Capacity.CHAIR or facts.table.chair(place) != person:
        return False
    return any(
        election.office is Office.CHAIR and mentions_name(election.names, person.name)
        for paragraph in facts.paragraphs[:place]
        for clause in paragraph.clauses
        for election in read_elections(clause)
        if (election.first_day or facts.held_on) <= facts.held_on
    )


def _format_role_with_duties(facts: MinutesFacts, person: Attendee, role: str, place: int | None = None) -> str:
    """Return the role with the person's duties: "ledamot, ordförande §§ 61–63" (rule ATT).

    ``place`` limits it to one §.
    """
    if place is not None and _is_elected_chair(facts, person, place):
        role = terms.CAPACITY_WORDS[Capacity.CHAIR]
    parts = [role]
    duties = (
        ("ordförande", "tjänstgörande ordförande", facts.table.chairs, facts.table.chair),
        ("sekreterare", "sekreterare", facts.table.secretaries, facts.table.secretary),
    )
    for duty_name, full_time_name, holders, find_holder in duties:
        duty_runs = next((places for holder, places in holders if holder.id == person.id), [])
        if place is not None:
            duty_runs = [(1, facts.table.places)] * any(a <= place <= b for a, b in duty_runs)
        if duty_runs == [(1, facts.table.places)]:
            parts += [full_time_name] if role.startswith("vice") or duty_name not in role else []
        elif duty_runs and duty_name != role:
            parts.append(
                f"{duty_name} {facts.spans(duty_place for a, b in duty_runs for duty_place in range(a, b + 1))}"
            )
        question_places = [
            duty_place
            for duty_place, question in facts.table.questions
            if place in {None, duty_place} and find_holder(duty_place, question) == person != find_holder(duty_place)
        ]
        if question_places:
            parts.append(f"{duty_name} del av {facts.spans(question_places)}")
    return ", ".join(parts)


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
    if sentences.is_duty_holder_recused(facts, place):
        lines += sentences.leading_sentences(facts, place)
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
