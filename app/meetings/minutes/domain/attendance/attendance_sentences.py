"""The sentences in a § on who arrives, leaves, serves, chairs or attends remotely, and on a missing quorum. Pure."""

from collections.abc import Iterator, Sequence
from datetime import time

from app.association.organisation.domain.bodies import strip_abbreviation
from app.kernel.text.swedish import format_time, join_words
from app.meetings.minutes.domain.attendance import presence
from app.meetings.minutes.domain.attendance.presence import Attendee, Change, PresenceTable, Service
from app.meetings.minutes.domain.facts import ASKS_FOR_DECISION, MinutesFacts, format_question_suffix
from app.meetings.minutes.domain.terms import ChangeKind, Mode, Run

_MODES = {Mode.VIDEO: "deltar på distans med ljud och bild", Mode.AUDIO: "deltar på distans med enbart ljud"}
BY_THE_REGISTER = " enligt förbundets förteckning över uppdrag"


def format_time_suffix(at: time | None) -> str:
    """Return " kl. 10.15", or nothing."""
    return f" kl. {format_time(at)}" if at else ""


def presence_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return a §'s sentences on vacancies, movements, stand-ins, distance and no quorum."""
    return [
        *_describe_vacancies(facts, place),
        *_describe_movements(facts, place),
        *_describe_substitutions(facts, place),
        *_describe_remote_attendance(facts, place),
        *([] if is_duty_holder_recused(facts, place) else leading_sentences(facts, place)),
        *_describe_missing_quorum(facts, place),
    ]


def is_duty_holder_recused(facts: MinutesFacts, place: int) -> bool:
    """Return whether the chair or the secretary is recused at a §.

    The recusal is then printed before the sentence on who steps in.
    """
    on_duty = (person for person in facts.attendees if person.chairs or person.takes_minutes)
    return any(presence.is_recused_in_any_part(person, place) for person in on_duty)


def leading_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return sentences on who steps in as chair or secretary at a § (rule ATT)."""
    table, lines = facts.table, []
    if stand_in := _find_stand_in_run(table.chairs, facts.chair, place):
        lines.append(f"{stand_in[0].name} inträder som ordförande under {facts.span_of(*stand_in[1])}.")
    if facts.secretary and (stand_in := _find_stand_in_run(table.secretaries, facts.secretary, place)):
        lines.append(f"{stand_in[0].name} för protokollet vid {facts.span_of(*stand_in[1])}.")
    for question in table.questions_at(place)[1:]:
        chair, secretary = table.chair(place, question), table.secretary(place, question)
        if chair and chair != table.chair(place):
            lines.append(f"{chair.name} inträder som ordförande{format_question_suffix(question)}.")
        if secretary and secretary != table.secretary(place):
            lines.append(f"{secretary.name} för protokollet{format_question_suffix(question)}.")
    return lines


def _find_stand_in_run(
    holders: Sequence[tuple[Attendee, list[Run]]], usual_holder: Attendee | None, place: int
) -> tuple[Attendee, Run] | None:
    """Return the stand-in whose run of §§ begins at this place, and the run, or None."""
    others = ((person, run) for person, runs in holders if person != usual_holder for run in runs)
    return next(((person, run) for person, run in others if run[0] == place), None)


_NUMBER_WORDS = ("noll", "en", "två", "tre", "fyra", "fem", "sex", "sju", "åtta", "nio", "tio")


def describe_vacant_seats(number: int) -> str:
    """Return "en vakant plats", "två vakanta platser"."""
    return f"{_spell_number(number)} {'vakant plats' if number == 1 else 'vakanta platser'}"


def _spell_number(number: int) -> str:
    return _NUMBER_WORDS[number] if number < len(_NUMBER_WORDS) else str(number)


def _describe_vacancies(facts: MinutesFacts, place: int) -> Iterator[str]:
    """At the first §, yield how many seats are vacant; they count in the quorum (F13/K11)."""
    if place == 1 and facts.table.vacant:
        adjective = "vakant" if facts.table.vacant == 1 else "vakanta"
        source = BY_THE_REGISTER if facts.seats_are_proposed else ""
        seats = f"{strip_abbreviation(facts.body_name)} har {facts.table.seats} platser{source}"
        yield f"{seats}, varav {_spell_number(facts.table.vacant)} är {adjective}."


def leaving_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the sentences at the end of a § on who leaves the meeting after it."""
    return list(_describe_movements(facts, place, after=True))


def _describe_movements(facts: MinutesFacts, place: int, *, after: bool = False) -> Iterator[str]:
    """Yield a §'s arrivals and absences; with ``after``, only departures after the §."""
    for person in facts.attendees:
        for change in person.changes:
            if change.first != place or after != (change.kind is ChangeKind.LEFT and not change.partly):
                continue
            if text := _describe_movement(facts, person, change):
                yield text


def _describe_movement(facts: MinutesFacts, person: Attendee, change: Change) -> str:
    label = facts.spans([change.first])
    time_text = format_time_suffix(change.clock)
    if change.kind is ChangeKind.ARRIVED:
        where = f"under {label}" if change.partly else f"före {label}"
        return f"{person.name} anländer{time_text}, {where}." if time_text else f"{person.name} anländer {where}."
    if change.kind is ChangeKind.LEFT:
        where = f"under {label}" if change.partly else f"efter {label}"
        leaves = f"{person.name} lämnar sammanträdet{time_text}"
        return f"{leaves}, {where}." if time_text else f"{leaves} {where}."
    if change.kind is ChangeKind.ATTESTING:
        return f"{person.name} utses att justera {_format_change_span(facts, change)}."
    where = format_question_suffix(change.question) or f" under {_format_change_span(facts, change)}"
    if change.kind is ChangeKind.ABSENT:
        return f"{person.name} är inte närvarande{where}."
    if change.kind is ChangeKind.PRESENT and (person.seated or person.substitute):
        return f"{person.name} är närvarande{where}."
    return ""


def _format_change_span(facts: MinutesFacts, change: Change) -> str:
    last = change.last or len(facts.paragraphs)
    text = facts.span_of(change.first, max(change.first, last))
    return f"en del av {text}" if change.partly else text


def _describe_substitutions(facts: MinutesFacts, place: int) -> Iterator[str]:
    """Yield who serves for whom, once, with all §§; recusals have their own sentence."""
    for service in facts.table.serving(place):
        if not service.person.substitute:
            continue
        places = [
            other_place
            for other_place in facts.table.every
            if service in facts.table.serving(other_place)
            and not (service.replaces and presence.has_recusal(service.replaces, other_place))
        ]
        if places and places[0] == place:
            is_whole_meeting = len(places) == facts.table.places
            yield _describe_service(service, "" if is_whole_meeting else f" {facts.spans(places)}")
    for question in facts.table.questions_at(place)[1:]:
        for service in facts.table.serving(place, question):
            serves_whole_paragraph = service in facts.table.serving(place)
            for_recused = service.replaces and presence.has_recusal(service.replaces, place, question)
            if service.person.substitute and not serves_whole_paragraph and not for_recused:
                yield _describe_service(service, format_question_suffix(question))


def _describe_service(service: Service, span: str) -> str:
    return f"{service.person.with_where} tjänstgör {_format_seat(service.replaces)}{span}."


def _describe_remote_attendance(facts: MinutesFacts, place: int) -> Iterator[str]:
    """Yield who attends remotely, once each, and the decision that allows it (rule F16)."""
    first_places = {person.id: _first_place(facts.table, person) for person in list_remote_attendees(facts.table)}
    if facts.is_remote and place == min(first_places.values(), default=0):
        has_exceptions = any(person.mode is Mode.AUDIO for person in list_remote_attendees(facts.table))
        yield "Alla deltar på distans med ljud och bild" + (", om inget annat anges." if has_exceptions else ".")
    groups: dict[str, list[str]] = {}
    for person in list_remote_attendees(facts.table):
        if first_places[person.id] == place and (person.mode is Mode.AUDIO or not facts.is_remote):
            groups.setdefault(_describe_mode(person), []).append(person.name)
    for mode_text, names in groups.items():
        yield f"{join_words(names)} {mode_text}."
    if facts.distance_basis and place == min(first_places.values(), default=0):
        yield f"Deltagandet på distans sker med stöd av {facts.distance_basis.rstrip('.')}."


def list_remote_attendees(table: PresenceTable) -> list[Attendee]:
    """Return everybody who takes part from elsewhere, if only in a part (rule F16)."""
    return [p for p in table.attendees if p.mode in _MODES and table.ever_present(p)]


def _first_place(table: PresenceTable, person: Attendee) -> int:
    return next(place for place in table.every if table.overall_presence(person, place))


def _describe_mode(person: Attendee) -> str:
    reason = person.mode is Mode.AUDIO and person.mode_reason.strip().rstrip(".")
    mode_text = _MODES[person.mode]
    return f"{mode_text} med hänvisning till {reason}" if reason else mode_text


def _describe_missing_quorum(facts: MinutesFacts, place: int) -> Iterator[str]:
    """Yield a sentence for each question without quorum at a § that needs a decision."""
    if facts.at(place).kind not in ASKS_FOR_DECISION:
        return
    for question in facts.table.questions_at(place):
        quorum = facts.table.quorum(place, question)
        if not quorum.reached:
            yield (
                f"{strip_abbreviation(facts.body_name)} är inte "
                f"beslutsför{format_question_suffix(question) or ' i ärendet'}: "
                f"{quorum.serving} av {quorum.seats} platser är besatta."
            )


def describe_change(facts: MinutesFacts, change: Change) -> str:
    """Describe an attendance exception briefly: "kom före § 61 kl. 10.15"."""
    label = facts.spans([change.first])
    time_text = format_time_suffix(change.clock)
    span = f" {_format_change_span(facts, change)}"
    at_span = f" vid{span}"
    if change.question:
        span = at_span = f"{format_question_suffix(change.question)}, {label}"
    regular = facts.attendee(change.replaces_id)
    texts_by_kind = {
        ChangeKind.ARRIVED: f"kom {'under' if change.partly else 'före'} {label}{time_text}",
        ChangeKind.LEFT: f"gick {'under' if change.partly else 'efter'} {label}{time_text}",
        ChangeKind.PRESENT: f"med{at_span}",
        ChangeKind.ABSENT: f"inte med{at_span}",
        ChangeKind.SERVING: f"tjänstgör {_format_seat(regular)}{span}",
        ChangeKind.RECUSED: f"jäv{at_span}" if change.takes_out else f"prövat, ej jäv{at_span}",
        ChangeKind.CHAIRING: f"leder{span}",
        ChangeKind.ATTESTING: f"justerar{span}",
        ChangeKind.ASIDE: f"deltar inte i beslutet{at_span}",
        ChangeKind.WRITING: f"för protokollet{at_span}",
    }
    return texts_by_kind[change.kind]


def _format_seat(regular: Attendee | None) -> str:
    return f"för {regular.name}" if regular else "på vakant plats"
