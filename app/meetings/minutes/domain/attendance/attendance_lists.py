"""The attendance lists of the front page. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from app.association.organisation.domain.offices import Office
from app.association.organisation.domain.quorum import Quorum
from app.kernel.text.swedish import mentions_name
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.attendance.presence import Attendee, Presence, PresenceTable, Service
from app.meetings.minutes.domain.decision.chair_election import read_elections
from app.meetings.minutes.domain.facts import MinutesFacts, format_question_suffix
from app.meetings.minutes.domain.terms import Capacity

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
