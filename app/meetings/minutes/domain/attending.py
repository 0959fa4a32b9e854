"""Checks on attendance before the minutes are frozen (rules F16, K12, ATT). Pure."""

from collections.abc import Container, Iterator

from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, about
from app.meetings.minutes.domain.presence import Attendee, Change, Presence, PresenceTable, recused
from app.meetings.minutes.domain.sentences import at_distance
from app.meetings.minutes.domain.terms import BOARD, ChangeKind, MendedAt, Mode, Problem, Weight

_DUTIES = {
    ChangeKind.CHAIRING: ("leda", Presence.WHOLE),
    ChangeKind.WRITING: ("föra protokollet vid", Presence.PARTLY),
    ChangeKind.SERVING: ("tjänstgöra vid", Presence.PARTLY),
}


# The law on who takes part and on recusal (KL 6:28–30) speaks of a matter, never of a part of it.
SILENT = (
    "Kommunallagen säger vem som får delta i ett ärende, men inget om en del av det. Hänger "
    "frågorna ihop bör den som är jävig lämna hela ärendet. Annars är en paragraf för varje fråga "
    "tydligast."
)


def roster_problems(facts: MinutesFacts) -> Iterator[Problem]:
    """Yield problems with remote attendance, and with duties given to absent people."""
    yield from _distance(facts)
    for person in facts.table.attendees:
        for change in person.changes:
            yield from _while_away(facts, person, change)
            yield from _in_vain(facts, person, change)


def unseated(facts: MinutesFacts, sitting: Container[int]) -> Iterator[Problem]:
    """Warn of attendees listed as members who have no seat on the meeting's day (rule F11)."""
    for one in facts.attendees:
        if one.capacity in BOARD and one.person_id not in sitting and facts.table.ever_present(one):
            sentence = (
                f"{one.name} står som närvarande, men har inget uppdrag som gäller på "
                "sammanträdesdagen. Rätta närvaron, eller uppdraget under Förbundet."
            )
            where = MendedAt.ATTENDANCE
            yield Problem("freeze.unseated", None, sentence, where, Weight.WARNING, one.id)


def _distance(facts: MinutesFacts) -> Iterator[Problem]:
    """Check that remote attendance has a board decision, and audio only a reason (rule F16)."""
    people = at_distance(facts.table)
    if people and not facts.distance_basis.strip():
        yield Problem(
            "freeze.distance_basis",
            None,
            "Någon deltar på distans men det framgår inte vilket beslut som tillåter det. Ange "
            "beslutet.",
            MendedAt.DISTANCE,
        )
    for person in people:
        if person.mode is Mode.AUDIO and not person.mode_reason.strip():
            yield Problem(
                "freeze.mode_reason",
                None,
                f"{person.name} deltar med enbart ljud. Ange varför.",
                MendedAt.DISTANCE,
                attendee_id=person.id,
            )


def _while_away(facts: MinutesFacts, person: Attendee, change: Change) -> Iterator[Problem]:
    places = places_away(facts.table, person, change)
    if places:
        verb = _DUTIES[change.kind][0]
        out = recused(person, places[0], change.question)
        why = "är jävig" if out else "är inte med"
        yield Problem(
            "freeze.duty_while_away",
            places[0],
            f"{person.name} ska {verb} {facts.spans(places)} men {why} då. Välj någon annan "
            "eller ta bort närvaroändringen.",
            MendedAt.ATTENDANCE,
            attendee_id=person.id,
        )


def places_away(table: PresenceTable, person: Attendee, change: Change) -> list[int]:
    """Return the §§ where somebody is to chair, write or serve but is absent (ATT, SUB).

    A serving substitute may step out when recused, and "until the end" means as long as they
    attend.
    """
    if change.kind not in _DUTIES:
        return []
    needed = _DUTIES[change.kind][1]
    places = table.covered(change)
    away = [place for place in places if table.of(person, place, change.question) < needed]
    if change.kind is not ChangeKind.SERVING:
        return away
    if change.last is None and len(away) < len(places):
        return []
    return [place for place in away if not recused(person, place, change.question)]


def _in_vain(facts: MinutesFacts, person: Attendee, change: Change) -> Iterator[Problem]:
    """Report a substitute who is marked as serving but never gets a seat (rule SUB)."""
    if change.kind is not ChangeKind.SERVING or places_away(facts.table, person, change):
        return
    places = facts.table.covered(change)
    asked = change.question
    served = {s.person.id for place in places for s in facts.table.serving(place, asked)}
    if person.id not in served and not all(recused(person, place, asked) for place in places):
        regular = facts.attendee(change.replaces_id)
        there = regular is not None and any(
            facts.table.of(regular, place, asked) for place in places
        )
        why = f"{regular.name} är själv med" if regular and there else "platsen är inte ledig"
        yield Problem(
            "freeze.serves_in_vain",
            places[0],
            f"{person.name} ska tjänstgöra vid {facts.spans(places)} men {why} då. "
            "Ange vem som inte var med, eller ta bort närvaroändringen.",
            MendedAt.ATTENDANCE,
            attendee_id=person.id,
        )


def duties_at(facts: MinutesFacts, one: ParagraphFacts) -> Iterator[Problem]:
    """Report a § that had no chair, or no secretary present (rule ATT)."""
    asked = facts.table.asked(one.place)
    for question in asked:
        if facts.table.chairs and facts.table.chair(one.place, question) is None:
            sentence = f"ingen ledde ärendet{about(question)}. Rätta närvaron."
            yield one.problem("nobody_led", sentence, MendedAt.ATTENDANCE)
    if len(asked) > 1:
        sentence = f"olika personer deltar i olika frågor. {SILENT}"
        yield one.warning("part_of_matter", sentence, MendedAt.ATTENDANCE)
    if facts.secretary is not None and not all(facts.table.secretary(one.place, q) for q in asked):
        sentence = f"{facts.secretary.name} är inte med. Ange i närvaron vem som förde protokollet."
        yield one.problem("nobody_wrote", sentence, MendedAt.ATTENDANCE)


def match_substitutes(table: PresenceTable, changed_ids: Container[int]) -> dict[int, int]:
    """Pair free substitutes with missing regulars of their own organisation (rule SUB).

    Only pairs with somebody whose presence has just changed are made, so that an earlier choice to
    leave a seat empty is kept. Returns the regular's id for each substitute's id.
    """
    attending = [p for p in table.attendees if p.substitute and table.ever_present(p)]
    taken = {p.replaces_id for p in attending} | {
        change.replaces_id for p in attending for change in p.changes
    }
    missing = [
        p
        for p in table.attendees
        if p.seated
        and p.id not in taken
        and any(table.of(p, at) is Presence.AWAY and not recused(p, at) for at in table.every)
    ]
    pairs: dict[int, int] = {}
    for substitute in sorted(attending, key=lambda p: p.position):
        own = substitute.member_organisation_id
        if own is None or substitute.replaces_id or table.places_served(substitute):
            continue
        for regular in missing:
            is_news = substitute.id in changed_ids or regular.id in changed_ids
            if is_news and regular.member_organisation_id == own:
                pairs[substitute.id] = regular.id
                missing.remove(regular)
                break
    return pairs
