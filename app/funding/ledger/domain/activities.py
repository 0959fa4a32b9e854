"""What money is for: a funded initiative, an own project or administration (ADR 54)."""

from dataclasses import dataclass, field
from enum import StrEnum

from app.funding.applications.domain import InitiativeDirection


class ActivityKind(StrEnum):
    """The kinds of activity, in the order in which they are listed."""

    FUNDED = "funded"
    PROJECT = "project"
    UNALLOCATED = "unallocated"
    ADMINISTRATION = "administration"


@dataclass(frozen=True, slots=True)
class Activity:
    """One activity. Two are the same when their keys are; a name identifies nothing."""

    key: str
    kind: ActivityKind = field(compare=False)
    name: str = field(compare=False)
    direction: InitiativeDirection = field(compare=False, default=InitiativeDirection.INDIVIDUAL)
    application_id: int | None = field(compare=False, default=None)  # the first one
    initiative_id: int | None = field(compare=False, default=None)  # once the agreement is signed
    project_id: int | None = field(compare=False, default=None)
    payments_missing: bool = field(compare=False, default=False)  # from before a move or upgrade

    @property
    def is_funded(self) -> bool:
        return self.kind is ActivityKind.FUNDED

    @property
    def is_named(self) -> bool:
        """Say whether it is one particular initiative or project."""
        return self.kind in {ActivityKind.FUNDED, ActivityKind.PROJECT}

    @property
    def is_initiative(self) -> bool:
        """Say whether its costs count as "insatser"."""
        return self.kind is not ActivityKind.ADMINISTRATION

    @property
    def sort_key(self) -> tuple[int, str, str]:
        rank = 0 if self.is_named else list(ActivityKind).index(self.kind)
        return rank, self.name.casefold(), self.key


ADMINISTRATION = Activity("administration", ActivityKind.ADMINISTRATION, "Administration")
UNALLOCATED = Activity("unnamed", ActivityKind.UNALLOCATED, "Inte fördelat på någon insats")


def initiative_key(initiative_id: int) -> str:
    return f"initiative-{initiative_id}"


def funded(
    name: str,
    *,
    initiative_id: int | None = None,
    application_id: int | None = None,
    direction: InitiativeDirection | None = None,
    payments_missing: bool = False,
) -> Activity:
    """Return a granted activity. Until its agreement is signed, its application identifies it."""
    return Activity(
        initiative_key(initiative_id) if initiative_id else f"grant-{application_id}",
        ActivityKind.FUNDED,
        name,
        direction or InitiativeDirection.INDIVIDUAL,
        application_id,
        initiative_id,
        payments_missing=payments_missing,
    )


def project(
    name: str,
    project_id: int | None = None,
    direction: InitiativeDirection = InitiativeDirection.INDIVIDUAL,
) -> Activity:
    """Return an activity that has no grant in Klubba. Without an id it is not saved yet."""
    key = f"project-{project_id}" if project_id else f"new-{name}"
    return Activity(key, ActivityKind.PROJECT, name, direction, project_id=project_id)
