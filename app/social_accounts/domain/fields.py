"""The fields that the prose of a socialt bokslut may hold, read from its own tables. Pure."""

from collections.abc import Iterator, Mapping, Sequence

from app.figures.domain import Gender, showing
from app.figures.domain.goals import Outcome
from app.figures.domain.prose import Field
from app.social_accounts.domain import chapters, gender
from app.social_accounts.domain.gender import Compared
from app.social_accounts.domain.goals import NOTHING
from app.social_accounts.domain.participants import Participants

# Called as in the årsredovisning, so that a text can be moved between the two.
_COUNTED = {
    "deltagare": (("participants", Gender.ALL), "Antal deltagare"),
    "deltagare.kvinnor": (("participants", Gender.WOMEN), "Antal kvinnor bland deltagarna"),
    "deltagare.man": (("participants", Gender.MEN), "Antal män bland deltagarna"),
    "deltagare.nya": (("new", Gender.ALL), "Antal nya deltagare"),
    "deltagare.avslutade": (("ended", Gender.ALL), "Antal deltagare som har avslutats"),
}


def fields(
    year: int,
    goals: Mapping[int, Outcome],
    participants: Participants | None,
    measures: Sequence[Compared],
) -> dict[str, Field]:
    """Return the fields by name; ``goals`` are by id. What is hidden has no value (rule SMALL)."""

    def every() -> Iterator[Field]:
        yield Field("ar", "Året", str(year))
        for name, (cell, explanation) in _COUNTED.items():
            shown = participants.shown[cell] if participants else None
            yield Field(name, explanation, None if shown is None else showing.number(shown))
        index = gender.index(measures)
        yield Field("index", "Jämställdhetsindex", None if index is NOTHING else index.words)
        yield Field("mal", "Hur många mål som är uppnådda", chapters.summary([*goals.values()]))
        for key, goal in goals.items():
            result = None if goal.result == NOTHING.words else goal.result
            yield Field(f"mal.{key}", f"Resultatet för ”{goal.text}”", result)

    return {one.name: one for one in every()}
