"""Which substitutes may serve at a §, and who has served again after leaving (rule SUB). Pure."""

from app.association.organisation.domain.substitute_order import rank_substitute
from app.meetings.minutes.domain.attendance.presence import Attendee, Presence, PresenceTable, has_recusal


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
