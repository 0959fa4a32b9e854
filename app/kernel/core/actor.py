"""Roles, the signed-in user, and the predicates that permissions are built from. Pure."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from enum import StrEnum


class Role(StrEnum):
    """The role that a seat gives its holder. Only seats that are valid today count."""

    DIRECTOR = "director"
    ADMINISTRATOR = "administrator"
    CHAIR = "chair"
    VICE_CHAIR = "vice_chair"
    REGULAR = "regular"
    SUBSTITUTE = "substitute"
    MEMBER = "member"
    APPLICANT = "applicant"
    AUDITOR = "auditor"


OFFICE_ROLES = frozenset({Role.DIRECTOR, Role.ADMINISTRATOR})
BOARD_ROLES = frozenset({Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE})


@dataclass(frozen=True, slots=True)
class ComingSeat:
    """A seat in a deciding body that has not begun. It gives no role until it does."""

    body_id: int | None
    valid_from: date
    valid_to: date | None

    def covers(self, body_id: int, day: date) -> bool:
        return self.body_id == body_id and self.valid_from <= day <= (self.valid_to or day)


@dataclass(frozen=True, slots=True)
class Actor:
    """A signed-in user and the roles they hold today.

    ``seats`` holds (role, body id) pairs; the body is None for roles outside any body.
    ``committee_ids`` are those of the bodies that meet but are not the board.
    ``presidium_ids`` are those of them that only prepare, and keep notes.
    """

    user_id: int
    person_id: int
    name: str
    seats: frozenset[tuple[Role, int | None]] = frozenset()
    coming_seats: frozenset[ComingSeat] = frozenset()
    committee_ids: frozenset[int] = frozenset()
    presidium_ids: frozenset[int] = frozenset()

    @property
    def roles(self) -> frozenset[Role]:
        """The user's roles in the association. A committee's seat counts in that body only."""
        return frozenset(role for role, body_id in self.seats if body_id not in self.committee_ids)

    def may(self, permission: Permission, obj: object | None = None) -> bool:
        return permission.allows(self, obj)


Predicate = Callable[[Actor | None, object | None], bool]


@dataclass(frozen=True, slots=True)
class Permission:
    """A named permission, declared in a package's policies.

    It is granted when every predicate of at least one of ``grants`` holds.
    """

    name: str
    grants: tuple[tuple[Predicate, ...], ...]

    def allows(self, actor: Actor | None, obj: object | None = None) -> bool:
        return any(all(predicate(actor, obj) for predicate in grant) for grant in self.grants)


def permission(name: str, *grants: Predicate | tuple[Predicate, ...]) -> Permission:
    """Build a permission. Any one grant is enough; a tuple requires all of its predicates."""
    return Permission(name, tuple(grant if isinstance(grant, tuple) else (grant,) for grant in grants))


def allow_anyone(_actor: Actor | None, _obj: object | None) -> bool:
    return True


def is_signed_in(actor: Actor | None, _obj: object | None) -> bool:
    return actor is not None


def has_role(*roles: Role) -> Predicate:
    """Build a predicate that holds for a user with any of the roles, outside committees."""
    accepted_roles = frozenset(roles)

    def predicate(actor: Actor | None, _obj: object | None) -> bool:
        return actor is not None and bool(actor.roles & accepted_roles)

    return predicate


def has_meeting_seat(actor: Actor | None, _obj: object | None) -> bool:
    """Return whether the user has a seat in the board, a presidium or a committee.

    Combine it with a check of which body.
    """
    return actor is not None and any(role in BOARD_ROLES for role, _ in actor.seats)


is_office = has_role(*OFFICE_ROLES)
is_board = has_role(*BOARD_ROLES)
is_auditor = has_role(Role.AUDITOR)
is_preparatory_member = has_role(Role.MEMBER)
is_applicant = has_role(Role.APPLICANT)
