"""The kinds of member organisations and bodies, the roles in each, and their Swedish names. Pure."""

import re
from collections.abc import Mapping
from enum import StrEnum

from app.kernel.core.actor import Role


class PartyType(StrEnum):
    """The four kinds of members (rule F1, FinsamL 3 §)."""

    STATE_AF = "state_af"
    STATE_FK = "state_fk"
    REGION = "region"
    MUNICIPALITY = "municipality"


PARTY_WORDS = {
    PartyType.STATE_AF: "Arbetsförmedlingen",
    PartyType.STATE_FK: "Försäkringskassan",
    PartyType.REGION: "Region",
    PartyType.MUNICIPALITY: "Kommun",
}

# The members on whose notice boards minutes are announced (rule F7).
PARTIES_WITH_BOARD = (PartyType.REGION, PartyType.MUNICIPALITY)

# In "saknas …": authorities by name, the others by kind.
MISSING_WORDS = PARTY_WORDS | {PartyType.REGION: "en region", PartyType.MUNICIPALITY: "en kommun"}


class BodyKind(StrEnum):
    """What a body is for: a board decides, a presidium or a preparatory body never does."""

    BOARD = "board"
    PRESIDIUM = "presidium"
    COMMITTEE = "committee"  # arbetsutskott and others that meet with minutes of their own
    PREPARATORY = "preparatory"


BODY_WORDS = {
    BodyKind.BOARD: "Styrelse",
    BodyKind.PRESIDIUM: "Presidium",
    BodyKind.COMMITTEE: "Arbetsutskott eller annat utskott",
    BodyKind.PREPARATORY: "Beredande grupp",
}


ROLE_WORDS = {
    Role.DIRECTOR: "förbundschef",
    Role.ADMINISTRATOR: "administratör",
    Role.CHAIR: "ordförande",
    Role.VICE_CHAIR: "vice ordförande",
    Role.REGULAR: "ledamot",
    Role.SUBSTITUTE: "ersättare",
    Role.MEMBER: "gruppmedlem",
    Role.APPLICANT: "sökande",
    Role.AUDITOR: "revisor",
}


ROLES_IN: Mapping[BodyKind, tuple[Role, ...]] = {
    BodyKind.BOARD: (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE),
    BodyKind.PRESIDIUM: (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR),
    BodyKind.COMMITTEE: (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE),
    BodyKind.PREPARATORY: (Role.CHAIR, Role.VICE_CHAIR, Role.MEMBER, Role.SUBSTITUTE),
}


# Those that meet with a summons and minutes; a presidium and the preparatory groups keep notes.
MEETS = frozenset({BodyKind.BOARD, BodyKind.COMMITTEE})
# Those that the board appoints among its own. A seat counts in that body only.
COMMITTEES = frozenset({BodyKind.PRESIDIUM, BodyKind.COMMITTEE})


ROLES_OUTSIDE = (Role.DIRECTOR, Role.ADMINISTRATOR, Role.AUDITOR, Role.APPLICANT)


BODY_ROLES = frozenset({Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE, Role.MEMBER})


REGULAR_SEATS = frozenset({Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR})


_SHORT_NAME = re.compile(r"\s*\([^()]*\)\s*$")


def strip_abbreviation(body_name: str) -> str:
    """Return "Arbetsutskottet" for "Arbetsutskottet (AU)"."""
    return _SHORT_NAME.sub("", body_name) or body_name


def format_mid_sentence(body_name: str) -> str:
    """Return "styrelsen" for "Styrelsen"; a name with capitals of its own keeps them."""
    name = strip_abbreviation(body_name)
    return name if name[1:2].isupper() else name[:1].lower() + name[1:]


def format_genitive(body_name: str) -> str:
    """Return the genitive: "Styrelsens", "arbetsutskottets", "LSG:s"."""
    name = strip_abbreviation(body_name)
    if name.isupper():
        return f"{name}:s"
    return name if name.endswith(("s", "x", "z")) else f"{name}s"
