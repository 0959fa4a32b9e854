"""Which substitute serves for an absent member or in a vacant seat, and who may serve at a § (rule SUB). Pure."""

from collections.abc import Container

from app.association.organisation.domain.substitute_order import rank_substitute
from app.meetings.minutes.domain.attendance.arrivals import is_attending
from app.meetings.minutes.domain.attendance.presence import Attendee, Presence, PresenceTable, has_recusal
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind


def match_substitute_at(table: PresenceTable, place: int, attendance_id: int) -> tuple[Attendee, Attendee] | None:
    """Return a free substitute and an absent regular from the same organisation. One of them is the given attendee."""
    replaced = [service.replaces for service in table.serving(place)]
    for regular in table.attendees:
        # ``seated`` means that the person holds an ordinary seat, whether present or not.
        if not regular.seated or regular in replaced or is_attending(regular, place):
            continue
        member_id = regular.member_organisation_id
        for substitute in list_available_substitutes(table, place, regular):
            is_same_member = member_id is not None and substitute.member_organisation_id == member_id
            if is_same_member and attendance_id in {substitute.id, regular.id}:
                return substitute, regular
    return None


def match_substitutes(table: PresenceTable, changed_ids: Container[int]) -> dict[int, int]:
    """Pair free substitutes with missing regulars of their own organisation (rule SUB).

    Only pairs with somebody whose presence has just changed are made, so that an earlier choice to
    leave a seat empty is kept. Returns the regular's id for each substitute's id.
    """
    attending = [p for p in table.attendees if p.substitute and table.ever_present(p)]
    replaced_ids = {p.replaces_id for p in attending} | {change.replaces_id for p in attending for change in p.changes}
    missing = [
        p
        for p in table.attendees
        if p.seated
        and p.id not in replaced_ids
        and any(table.presence_of(p, place) is Presence.AWAY and not has_recusal(p, place) for place in table.every)
    ]
    pairs: dict[int, int] = {}
    for substitute in sorted(attending, key=lambda p: p.position):
        organisation_id = substitute.member_organisation_id
        if organisation_id is None or substitute.replaces_id or table.places_served(substitute):
            continue
        for regular in missing:
            just_changed = substitute.id in changed_ids or regular.id in changed_ids
            if just_changed and regular.member_organisation_id == organisation_id:
                pairs[substitute.id] = regular.id
                missing.remove(regular)
                break
    return pairs


def match_vacancies(facts: MinutesFacts, changed_ids: Container[int], taken_ids: Container[int]) -> list[int]:
    """Return the free substitutes who have just come, and whose own member has a vacant seat (rule SUB)."""
    table = facts.table
    vacant = list(facts.vacant_member_ids[: table.vacant])
    attending = sorted((p for p in table.attendees if p.substitute and table.ever_present(p)), key=lambda p: p.position)
    serving = [p for p in attending if any(c.kind is ChangeKind.SERVING and c.replaces_id is None for c in p.changes)]
    free = [p for p in attending if p.id in changed_ids and p.id not in taken_ids and not table.places_served(p)]
    matched = []
    for person in (*serving, *(p for p in free if p not in serving)):
        if person.member_organisation_id in vacant:
            vacant.remove(person.member_organisation_id)
            matched.append(person)
    return [person.id for person in matched if person not in serving][: max(0, table.vacant - len(serving))]


def list_available_substitutes(
    table: PresenceTable, place: int, absent: Attendee, question: str = "", *, called: bool = False
) -> list[Attendee]:
    """List the substitutes who may serve for an absent regular, in call order (rule SUB).

    Only those not already serving are listed, and only those present unless they are ``called`` in.
    """
    serving_ids = {service.person.id for service in table.serving(place, question)}
    available = [
        person
        for person in table.attendees
        if person.substitute
        and person.id not in serving_ids
        and (called or table.presence_of(person, place, question) is Presence.WHOLE)
    ]
    member_id = absent.member_organisation_id
    return sorted(available, key=lambda each: rank_substitute(each.member_organisation_id, each.position, member_id))


def list_returned_to_service(table: PresenceTable) -> list[Attendee]:
    """Return the people who left, not for recusal, and later served again (rule SUB warns)."""
    returned = []
    for person in table.attendees:
        served = [place for place, _ in table.places_served(person)]
        if served and left_after_serving(table, person, served[-1]):
            returned.append(person)
    return returned


def left_after_serving(table: PresenceTable, person: Attendee, place: int) -> bool:
    """Return whether a person served and then left before a §, other than recused (SUB)."""
    served = [earlier_place for earlier_place, _ in table.places_served(person)]
    return any(
        table.presence_of(person, earlier_place) is Presence.AWAY and not has_recusal(person, earlier_place)
        for earlier_place in range(min(served, default=place), place)
    )
