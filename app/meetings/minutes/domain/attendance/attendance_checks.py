"""Checks on attendance before the minutes are frozen (rules F16, K12, ATT). Pure."""

from collections.abc import Iterator
from dataclasses import replace

from app.meetings.minutes.domain.attendance.arrivals import is_attending, list_repeats
from app.meetings.minutes.domain.attendance.attendance_sentences import describe_change, list_remote_attendees
from app.meetings.minutes.domain.attendance.presence import Attendee, Change, Presence, PresenceTable, has_recusal
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, format_question_suffix
from app.meetings.minutes.domain.terms import ChangeKind, FixLocation, Mode, Problem, Severity

_DUTIES = {
    ChangeKind.CHAIRING: ("leda", Presence.WHOLE),
    ChangeKind.WRITING: ("föra protokollet vid", Presence.PARTLY),
    ChangeKind.ATTESTING: ("justera", Presence.WHOLE),
    ChangeKind.SERVING: ("tjänstgöra vid", Presence.PARTLY),
}


# The law on who takes part and on recusal (KL 6:28–30) speaks of a matter, never of a part of it.
PARTIAL_MATTER_ADVICE = (
    "Kommunallagen säger vem som får delta i ett ärende, men inget om en del av det. Hänger "
    "frågorna ihop bör den som är jävig lämna hela ärendet. Annars är en paragraf för varje fråga "
    "tydligast."
)


def check_roster(facts: MinutesFacts) -> Iterator[Problem]:
    """Yield problems with remote attendance, absentees' duties and unseated substitutes."""
    yield from _check_remote_attendance(facts)
    for person in facts.table.attendees:
        for change in person.changes:
            yield from _check_duty_while_away(facts, person, change)
            yield from _check_substitute_gets_seat(facts, person, change)


def is_link_unexplained(facts: MinutesFacts) -> bool:
    """Return whether the meeting has a link, nobody is remote, and nobody has said that this is right (rule F16)."""
    return facts.has_link and not facts.is_link_unused and not list_remote_attendees(facts.table)


def warn_of_unused_link(facts: MinutesFacts) -> Iterator[Problem]:
    if is_link_unexplained(facts):
        sentence = "Sammanträdet har en länk, men ingen står som deltagare på distans."
        yield Problem("freeze.link_unused", None, sentence, FixLocation.DISTANCE, Severity.WARNING)


def _check_remote_attendance(facts: MinutesFacts) -> Iterator[Problem]:
    """Check that remote attendance has a board decision, and audio only a reason (rule F16)."""
    people = list_remote_attendees(facts.table)
    if people and not facts.distance_basis.strip():
        yield Problem(
            "freeze.distance_basis",
            None,
            f"{'Alla' if facts.is_remote else 'Någon'} deltar på distans men det framgår inte vilket beslut som "
            "tillåter det. Ange beslutet.",
            FixLocation.DISTANCE,
        )
    for person in people:
        if person.mode is Mode.AUDIO and not person.mode_reason.strip():
            yield Problem(
                "freeze.mode_reason",
                None,
                f"{person.name} deltar med enbart ljud. Ange varför.",
                FixLocation.DISTANCE,
                attendee_id=person.id,
            )


def _check_duty_while_away(facts: MinutesFacts, person: Attendee, change: Change) -> Iterator[Problem]:
    """Yield a problem if a person is to chair, write or serve while absent or recused."""
    places = list_places_away(facts.table, person, change)
    if places:
        verb = _DUTIES[change.kind][0]
        is_recused = has_recusal(person, places[0], change.question)
        reason = "är jävig" if is_recused else "är inte med"
        yield Problem(
            "freeze.duty_while_away",
            places[0],
            f"{person.name} ska {verb} {facts.spans(places)} men {reason} då. Välj någon annan "
            "eller ta bort närvaroändringen.",
            FixLocation.ATTENDANCE,
            attendee_id=person.id,
        )


def list_places_away(table: PresenceTable, person: Attendee, change: Change) -> list[int]:
    """Return the §§ where somebody is to chair, write or serve but is absent (ATT, SUB).

    A serving substitute may step out when recused, and "until the end" means as long as they
    attend.
    """
    if change.kind not in _DUTIES:
        return []
    needed = _DUTIES[change.kind][1]
    places = table.places_covered_by(change)
    away = [place for place in places if table.presence_of(person, place, change.question) < needed]
    if change.kind is not ChangeKind.SERVING:
        return away
    if change.last is None and len(away) < len(places):
        return []
    return [place for place in away if not has_recusal(person, place, change.question)]


def _check_substitute_gets_seat(facts: MinutesFacts, person: Attendee, change: Change) -> Iterator[Problem]:
    """Report a substitute who is marked as serving but never gets a seat (rule SUB)."""
    if change.kind is not ChangeKind.SERVING or list_places_away(facts.table, person, change):
        return
    places = facts.table.places_covered_by(change)
    question = change.question
    serving_ids = {s.person.id for place in places for s in facts.table.serving(place, question)}
    if person.id not in serving_ids and not all(has_recusal(person, place, question) for place in places):
        regular = facts.attendee(change.replaces_id)
        regular_attends = regular is not None and any(
            facts.table.presence_of(regular, place, question) for place in places
        )
        reason = f"{regular.name} är själv med" if regular and regular_attends else "platsen är inte ledig"
        yield Problem(
            "freeze.serves_in_vain",
            places[0],
            f"{person.name} ska tjänstgöra vid {facts.spans(places)} men {reason} då. "
            "Ange vem som inte var med, eller ta bort närvaroändringen.",
            FixLocation.ATTENDANCE,
            attendee_id=person.id,
        )


def check_paragraph_duties(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Report a § without chair or secretary; warn if its questions have different people.

    See rule ATT.
    """
    questions = facts.table.questions_at(paragraph.place)
    for question in questions:
        if facts.table.chairs and facts.table.chair(paragraph.place, question) is None:
            sentence = f"ingen ledde ärendet{format_question_suffix(question)}. Rätta närvaron."
            yield paragraph.problem("nobody_led", sentence, FixLocation.ATTENDANCE)
    if len(questions) > 1:
        sentence = f"olika personer deltar i olika frågor. {PARTIAL_MATTER_ADVICE}"
        yield paragraph.warning("part_of_matter", sentence, FixLocation.ATTENDANCE)
    if facts.secretary is not None and not all(facts.table.secretary(paragraph.place, q) for q in questions):
        sentence = f"{facts.secretary.name} är inte med. Ange i närvaron vem som förde protokollet."
        yield paragraph.problem("nobody_wrote", sentence, FixLocation.ATTENDANCE)


def check_contradictions(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Report a repeated arrival or departure at a §, and a recusal or an abstention by somebody who is not there."""
    for person in facts.attendees if paragraph.immediate_version is None else ():
        repeats = [change for run in list_repeats(person) for change in run[1:]]
        for change in (change for change in person.changes if change.first == paragraph.place):
            is_away = change.kind in {ChangeKind.RECUSED, ChangeKind.ASIDE} and not is_attending(person, change.first)
            if is_away or change in repeats:
                sentence = f"”{describe_change(facts, change)}” strider mot närvaron för {person.name}. Rätta närvaron."
                yield replace(paragraph.problem("contradicts", sentence, FixLocation.ATTENDANCE), attendee_id=person.id)
