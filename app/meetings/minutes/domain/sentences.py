"""The Swedish sentences that Klubba generates for the minutes. Pure."""

from collections.abc import Iterator, Sequence
from datetime import date, time

from app.association.organisation.domain import strip_abbreviation
from app.kernel.text.swedish import format_day, format_time, join_words
from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes.domain import presence
from app.meetings.minutes.domain.facts import ASKS_FOR_DECISION, MinutesFacts, ParagraphFacts, about
from app.meetings.minutes.domain.presence import Attendee, Change, PresenceTable, Service
from app.meetings.minutes.domain.terms import ChangeKind, Mode, Run

_MODES = {
    Mode.VIDEO: "deltar på distans med ljud och bild",
    Mode.AUDIO: "deltar på distans med enbart ljud",
}
OPENING = "Ordföranden hälsar välkommen och förklarar sammanträdet öppnat."
APPROVE_AGENDA = "godkänna dagordningen"


def at_words(at: time | None) -> str:
    """Return " kl. 10.15", or nothing."""
    return f" kl. {format_time(at)}" if at else ""


def presence_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return a §'s sentences on arrivals, departures, substitutes, distance and the chair."""
    return [
        *_vacant(facts, place),
        *_moves(facts, place),
        *_serving(facts, place),
        *_distance(facts, place),
        *([] if duty_recused(facts, place) else leading_sentences(facts, place)),
        *_no_quorum(facts, place),
    ]


def duty_recused(facts: MinutesFacts, place: int) -> bool:
    """Return whether the chair or the secretary is recused at a §.

    The recusal is then printed before the sentence on who steps in.
    """
    on_duty = (person for person in facts.attendees if person.chairs or person.takes_minutes)
    return any(presence.recused_in_part(person, place) for person in on_duty)


def leading_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return sentences on who steps in as chair or secretary at a § (rule ATT)."""
    table, found = facts.table, []
    if begun := _steps_in(table.chairs, facts.chair, place):
        found.append(f"{begun[0].name} inträder som ordförande under {facts.span_of(*begun[1])}.")
    if facts.secretary and (begun := _steps_in(table.secretaries, facts.secretary, place)):
        found.append(f"{begun[0].name} för protokollet vid {facts.span_of(*begun[1])}.")
    for question in table.asked(place)[1:]:
        leader, writer = table.chair(place, question), table.secretary(place, question)
        if leader and leader != table.chair(place):
            found.append(f"{leader.name} inträder som ordförande{about(question)}.")
        if writer and writer != table.secretary(place):
            found.append(f"{writer.name} för protokollet{about(question)}.")
    return found


def _steps_in(
    turns: Sequence[tuple[Attendee, list[Run]]], usual: Attendee | None, place: int
) -> tuple[Attendee, Run] | None:
    """Return the stand-in whose run of §§ begins at this place, and the run, or None."""
    others = ((person, run) for person, runs in turns if person != usual for run in runs)
    return next(((person, run) for person, run in others if run[0] == place), None)


_NUMBERS = ("noll", "en", "två", "tre", "fyra", "fem", "sex", "sju", "åtta", "nio", "tio")


def vacant_words(number: int) -> str:
    """Return "en vakant plats", "två vakanta platser"."""
    return f"{_number(number)} {'vakant plats' if number == 1 else 'vakanta platser'}"


def _number(number: int) -> str:
    return _NUMBERS[number] if number < len(_NUMBERS) else str(number)


def _vacant(facts: MinutesFacts, place: int) -> Iterator[str]:
    """At the first §, yield how many seats are vacant; they count in the quorum (F13/K11)."""
    if place == 1 and facts.table.vacant:
        are = "vakant" if facts.table.vacant == 1 else "vakanta"
        seats = f"{strip_abbreviation(facts.body_name)} har {facts.table.seats} platser"
        yield f"{seats}, varav {_number(facts.table.vacant)} är {are}."


def leaving_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the sentences at the end of a § on who leaves the meeting after it."""
    return list(_moves(facts, place, after=True))


def _moves(facts: MinutesFacts, place: int, *, after: bool = False) -> Iterator[str]:
    for person in facts.attendees:
        for change in person.changes:
            if change.first != place or after != (
                change.kind is ChangeKind.LEFT and not change.partly
            ):
                continue
            if text := _move(facts, person, change):
                yield text


def _move(facts: MinutesFacts, person: Attendee, change: Change) -> str:
    here = facts.spans([change.first])
    at = at_words(change.clock)
    if change.kind is ChangeKind.ARRIVED:
        where = f"under {here}" if change.partly else f"före {here}"
        return f"{person.name} anländer{at}, {where}." if at else f"{person.name} anländer {where}."
    if change.kind is ChangeKind.LEFT:
        where = f"under {here}" if change.partly else f"efter {here}"
        leaves = f"{person.name} lämnar sammanträdet{at}"
        return f"{leaves}, {where}." if at else f"{leaves} {where}."
    where = about(change.question) or f" under {_span(facts, change)}"
    if change.kind is ChangeKind.ABSENT:
        return f"{person.name} är inte närvarande{where}."
    if change.kind is ChangeKind.PRESENT and (person.seated or person.substitute):
        return f"{person.name} är närvarande{where}."
    return ""


def _span(facts: MinutesFacts, change: Change) -> str:
    last = change.last or len(facts.paragraphs)
    text = facts.span_of(change.first, max(change.first, last))
    return f"en del av {text}" if change.partly else text


def _serving(facts: MinutesFacts, place: int) -> Iterator[str]:
    """Yield who serves for whom, once, with all §§; recusals have their own sentence."""
    for service in facts.table.serving(place):
        if not service.person.substitute:
            continue
        places = [
            at
            for at in facts.table.every
            if service in facts.table.serving(at)
            and not (service.replaces and presence.recused(service.replaces, at))
        ]
        if places and places[0] == place:
            whole = len(places) == facts.table.places
            yield _serves(service, "" if whole else f" {facts.spans(places)}")
    for question in facts.table.asked(place)[1:]:
        for service in facts.table.serving(place, question):
            told = service in facts.table.serving(place)
            out = service.replaces and presence.recused(service.replaces, place, question)
            if service.person.substitute and not told and not out:
                yield _serves(service, about(question))


def _serves(service: Service, span: str) -> str:
    return f"{service.person.with_where} tjänstgör {_seat(service.replaces)}{span}."


def _distance(facts: MinutesFacts, place: int) -> Iterator[str]:
    """Yield who attends remotely, once each, and the decision that allows it (rule F16)."""
    begins = {person.id: _first_place(facts.table, person) for person in at_distance(facts.table)}
    groups: dict[str, list[str]] = {}
    for person in at_distance(facts.table):
        if begins[person.id] == place:
            groups.setdefault(_takes_part(person), []).append(person.name)
    for words, names in groups.items():
        yield f"{join_words(names)} {words}."
    if facts.distance_basis and place == min(begins.values(), default=0):
        yield f"Deltagandet på distans sker med stöd av {facts.distance_basis.rstrip('.')}."


def at_distance(table: PresenceTable) -> list[Attendee]:
    """Return everybody who takes part from elsewhere, if only in a part (rule F16)."""
    return [p for p in table.attendees if p.mode in _MODES and table.ever_present(p)]


def _first_place(table: PresenceTable, person: Attendee) -> int:
    return next(at for at in table.every if table.through(person, at))


def _takes_part(person: Attendee) -> str:
    because = person.mode is Mode.AUDIO and person.mode_reason.strip().rstrip(".")
    words = _MODES[person.mode]
    return f"{words} med hänvisning till {because}" if because else words


def _no_quorum(facts: MinutesFacts, place: int) -> Iterator[str]:
    if facts.at(place).kind not in ASKS_FOR_DECISION:
        return
    for question in facts.table.asked(place):
        quorum = facts.table.quorum(place, question)
        if not quorum.reached:
            yield (
                f"{strip_abbreviation(facts.body_name)} är inte "
                f"beslutsför{about(question) or ' i ärendet'}: "
                f"{quorum.serving} av {quorum.seats} platser är besatta."
            )


def change_words(facts: MinutesFacts, change: Change) -> str:
    """Describe an attendance exception briefly: "kom före § 61 kl. 10.15"."""
    here = facts.spans([change.first])
    at = at_words(change.clock)
    span = f" {_span(facts, change)}"
    at_span = f" vid{span}"
    if change.question:
        span = at_span = f"{about(change.question)}, {here}"
    regular = facts.attendee(change.replaces_id)
    words = {
        ChangeKind.ARRIVED: f"kom {'under' if change.partly else 'före'} {here}{at}",
        ChangeKind.LEFT: f"gick {'under' if change.partly else 'efter'} {here}{at}",
        ChangeKind.PRESENT: f"med{at_span}",
        ChangeKind.ABSENT: f"inte med{at_span}",
        ChangeKind.SERVING: f"tjänstgör {_seat(regular)}{span}",
        ChangeKind.RECUSED: f"jäv{at_span}" if change.takes_out else f"prövat, ej jäv{at_span}",
        ChangeKind.CHAIRING: f"leder{span}",
        ChangeKind.ASIDE: f"deltar inte i beslutet{at_span}",
        ChangeKind.WRITING: f"för protokollet{at_span}",
    }
    return words[change.kind]


def _seat(regular: Attendee | None) -> str:
    return f"för {regular.name}" if regular else "på vakant plats"


# Standing items


def attesters_clause(names: Sequence[str]) -> str:
    """Return "utse Rolf Hedqvist att tillsammans med ordföranden justera protokollet"."""
    return f"utse {join_words(names)} att tillsammans med ordföranden justera protokollet"


_PREPOSITIONS = frozenset({"hos", "i", "på", "via", "vid"})


def attestation_sentence(place: str, day: date | None, at: time | None) -> str:
    """Return "Justeringen äger rum den 28 november 2016 kl. 13.00 på kansliet." or nothing."""
    if day is None:
        return ""
    clock = at_words(at)
    joint = (
        "" if not place else " " if place.split(maxsplit=1)[0].lower() in _PREPOSITIONS else ", "
    )
    return f"Justeringen äger rum den {format_day(day)}{clock}{joint}{place}."


def closing_sentence(at: time, day: date | None = None) -> str:
    """Return the sentence with the time when the chair closes the meeting.

    ``day`` is the last one, of a meeting that is held for several.
    """
    when = f"den {format_day(day)} " if day else ""
    return (
        "Ordföranden tackar för visat intresse och avslutar sammanträdet "
        f"{when}kl. {format_time(at)}."
    )


def agenda_clause(added: Sequence[ParagraphFacts], paragraphs: Sequence[ParagraphFacts]) -> str:
    """Return the decision on the agenda, naming what was added at the meeting."""
    if not added:
        return APPROVE_AGENDA
    other = next((p.place for p in paragraphs if p.standing is StandingPart.OTHER_QUESTIONS), None)
    own = [p for p in added if other is None or p.place < other]
    under = [p for p in added if p not in own]
    parts = []
    if own:
        words = "som eget ärende" if len(own) == 1 else "som egna ärenden"
        parts.append(f"{join_words(_quoted(own))} tas upp {words}")
    if under:
        parts.append(f"{join_words(_quoted(under))} tas upp under Övriga frågor")
    word = "tillägget" if len(added) == 1 else "tilläggen"
    return f"{APPROVE_AGENDA} med {word} att {' och att '.join(parts)}"


def _quoted(paragraphs: Sequence[ParagraphFacts]) -> list[str]:
    return [f"”{paragraph.heading}”" for paragraph in paragraphs]


def additions(paragraphs: Sequence[ParagraphFacts]) -> list[ParagraphFacts]:
    """Return the §§ that were not on the agenda that was sent."""
    return [p for p in paragraphs if p.added and p.standing is StandingPart.NONE]
