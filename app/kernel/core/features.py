"""The features that an association can turn off, and the code that belongs to each. Pure.

Turning a feature off only hides it. Its data stays and its URLs answer (ADR 55).
"""

from collections.abc import Callable, Iterable, Mapping
from collections.abc import Set as AbstractSet
from enum import StrEnum
from typing import Any


class Feature(StrEnum):
    """What the interface calls a "del" of Klubba."""

    MEETINGS = "meetings"
    APPLICATIONS = "applications"
    MONEY = "money"
    YEAR = "year"
    SURVEYS = "surveys"


# The board decides applications and adopts the annual report, which is made from the books.
# A budget can be registered as decided elsewhere, so money needs nothing.
REQUIRES: Mapping[Feature, tuple[Feature, ...]] = {
    Feature.APPLICATIONS: (Feature.MEETINGS,),
    Feature.YEAR: (Feature.MEETINGS, Feature.MONEY),
    Feature.SURVEYS: (Feature.YEAR,),
}

# The features that a package, module or function needs. The longest matching name applies, and
# code that matches none is always shown.
FEATURES_BY_NAME: Mapping[str, AbstractSet[Feature]] = {
    "app.meetings": {Feature.MEETINGS},
    "app.meetings.calendar": {Feature.YEAR},
    "app.meetings.calendar.routes.list_calendar_entries": {Feature.MEETINGS},
    "app.meetings.calendar.routes.list_plan_tasks": {Feature.MEETINGS},
    "app.decisions": {Feature.MEETINGS},
    "app.funding": {Feature.APPLICATIONS},
    # The presidium meets as a group, also in an association that takes no applications.
    "app.funding.preparation.routes.group_meetings.group_meeting_new": {Feature.MEETINGS},
    "app.funding.preparation.routes.send_summons": {Feature.MEETINGS},
    "app.funding.preparation.services.group_meeting.calendar.list_meetings": {Feature.MEETINGS},
    "app.funding.rulings.routes.frame": {Feature.APPLICATIONS, Feature.MONEY},
    "app.finance": {Feature.MONEY},
    "app.reporting": {Feature.YEAR},
    "app.reporting.surveys": {Feature.SURVEYS},
    "app.reporting.indicators": {Feature.SURVEYS},
    "app.site.public": {Feature.MEETINGS},
}


def find_features(function: Callable[..., Any]) -> AbstractSet[Feature]:
    """Return the features that a view or a subscriber needs."""
    name = f"{function.__module__}.{getattr(function, '__name__', '')}"
    while name and name not in FEATURES_BY_NAME:
        name = name.rpartition(".")[0]
    return FEATURES_BY_NAME.get(name, frozenset())


def is_shown(function: Callable[..., Any], hidden: AbstractSet[Feature]) -> bool:
    return hidden.isdisjoint(find_features(function))


def filter_shown[F: Callable[..., Any]](functions: Iterable[F], hidden: AbstractSet[Feature]) -> list[F]:
    """Leave out the functions, such as a hook's subscribers, that belong to a hidden feature."""
    return [function for function in functions if is_shown(function, hidden)]
