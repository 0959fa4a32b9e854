"""Describes an item that was shown or sent although it is confidential, and words the office's task about it. Pure."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from app.kernel.core.actor import is_office, permission
from app.kernel.text.swedish import join_words

HANDLE_EXPOSURES = permission("exposure.handle", is_office)
TITLE_KEY_PREFIX = "title:"  # of a finding about a title in the public register
_NAMES_IN_A_TASK = 3


class Period(NamedTuple):
    first: date
    last: date


@dataclass(frozen=True, slots=True)
class Finding:
    """The disclosures of one confidential item: on the web, in the public lists of grants, or by e-mail."""

    key: str  # identifies the item from one check to the next
    reference: str  # its number and date; never its heading, which may be confidential
    last_version_id: int = 0  # the last published version that showed it
    meeting_id: int | None = None
    case_id: int | None = None
    on_web: Period | None = None
    in_grant_list: Period | None = None
    message_ids: frozenset[int] = frozenset()
    quotes: tuple[str, ...] = ()  # the words that were copied into e-mail; never stored


def span(periods: Iterable[Period]) -> Period | None:
    """Return the shortest period that covers all the periods, or None if there are none."""
    days = [day for period in periods for day in period]
    return Period(min(days), max(days)) if days else None


def format_task(reference: str, *, was_public: bool, recipients: Sequence[str]) -> str:
    """Return the text of the task. A long list of recipients is cut short with "och N andra"."""
    names = list(recipients)
    if len(names) > _NAMES_IN_A_TASK + 1:  # a single extra name is as short as "1 andra"
        names[_NAMES_IN_A_TASK:] = [f"{len(names) - _NAMES_IN_A_TASK} andra"]
    ways = []
    if was_public:
        ways.append("visats på webben")
    if names:
        ways.append(f"skickats till {join_words(names)}")
    return f"Bedöm om sekretess har röjts: {reference} har {' och '.join(ways) or 'skickats med e-post'}"
