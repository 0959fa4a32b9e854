"""Who gets the signed minutes, and in what form. Pure."""

from dataclasses import dataclass
from enum import StrEnum

from app.kernel.core.actor import is_office, permission

SENTENCES = {
    "circulation.nobody": "Protokollet är redan skickat till dem som har en e-postadress.",
    "circulation.unpublished": "Protokollet innehåller uppgifter som ska prövas. Publicera det maskat först.",
    "circulation.uncorrected": "Det publicerade protokollet saknar rättelsen. Publicera den först.",
}


class Audience(StrEnum):
    BODY = "body"  # the members and substitutes of the body that met
    AUDITORS = "auditors"
    MEMBERS = "members"


class Delivery(StrEnum):
    """How the e-mail gives access to the minutes."""

    ATTACHED = "attached"
    AFTER_LOGIN = "after_login"
    PUBLISHED = "published"


def choose_delivery(audience: Audience, *, is_sensitive: bool) -> Delivery:
    """Keep sensitive minutes out of e-mail (rules O3, GDPR). The member organisations have no login."""
    if not is_sensitive:
        return Delivery.ATTACHED
    return Delivery.PUBLISHED if audience is Audience.MEMBERS else Delivery.AFTER_LOGIN


@dataclass(frozen=True, slots=True)
class Recipient:
    name: str
    email: str  # empty if none is known
    member_id: int | None = None  # of a member organisation
    person_id: int | None = None


# Send the signed minutes, and see to whom they have gone.
CIRCULATE_MINUTES = permission("circulation.send", is_office)
