"""Build the index of pages, settings and handbook sections that the search box can lead to.

``catalogue.toml`` has the search words for each of them. A page that belongs to a meeting is opened for the meeting
that ``find_meeting`` chooses.
"""

import tomllib
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation.domain.settings import BY_HEADING
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.meetings.agenda.domain.meeting.states import NOT_OVER
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes.domain.terms import ATTESTED
from app.site.handbook import queries as handbook
from app.site.navigation.domain import Destination, DestinationIndex

_SETTINGS_VIEW = "association.settings"
_MEETINGS_TRIED = 10  # the user may not be allowed to read the nearest ones


def read_catalogue() -> dict[str, Any]:
    return tomllib.loads(Path(__file__).with_name("catalogue.toml").read_text("utf-8"))


@cache
def load_index(menu_pages: tuple[Destination, ...]) -> DestinationIndex:
    """Index the menu's pages, the catalogue, the settings and the handbook."""
    catalogue = read_catalogue()
    destinations = list(menu_pages)
    for title, page in catalogue["pages"].items():
        phrases = tuple(page["words"].split(","))
        subject, anchor = page.get("subject", ""), page.get("anchor", "")
        destinations.append(Destination(title, page["view"], phrases, subject=subject, anchor=anchor))
    for heading, settings in BY_HEADING.items():
        first_setting = next(iter(settings))  # a heading leads to the first setting under it
        destinations.append(Destination(heading, _SETTINGS_VIEW, setting=first_setting, note="Inställningar"))
        for name, setting in settings.items():
            phrases = tuple(catalogue["settings"].get(name, "").split(","))
            destinations.append(Destination(setting.label, _SETTINGS_VIEW, phrases, setting=name, note=heading))
    destinations += _list_help_sections(catalogue["help"], catalogue["help_views"])
    return DestinationIndex(destinations, catalogue["synonyms"], catalogue["ignored_words"], catalogue["weak_words"])


def _list_help_sections(words: Mapping[str, Mapping[str, str]], views: Mapping[str, str]) -> Iterator[Destination]:
    """Yield the handbook's sections. One is offered to users who may open its view, or else its chapter's."""
    for chapter in map(handbook.load_chapter, handbook.list_chapter_names()):
        for section in (chapter.introduction, *chapter.sections):
            view = views.get(f"{chapter.name}#{section.anchor}") or views.get(chapter.name, "handbook.chapter")
            phrases = tuple(words.get(chapter.name, {}).get(section.heading, "").split(","))
            note = chapter.title if section.anchor else ""
            yield Destination(section.heading, view, phrases, note=note, help_path=section.path, text=section.text)


def find_meeting(session: Session, actor: Actor | None, *, is_coming: bool) -> Meeting | None:
    """Return the actor's next meeting if ``is_coming``, and otherwise the latest one with signed minutes."""
    meetings = select(Meeting).limit(_MEETINGS_TRIED)
    if is_coming:
        meetings = meetings.where(Meeting.state.in_(NOT_OVER), Meeting.held_on >= clock.today())
        meetings = meetings.order_by(Meeting.held_on, Meeting.id)
    else:
        meetings = meetings.where(Meeting.state.in_(ATTESTED)).order_by(Meeting.held_on.desc(), Meeting.id)
    return next((meeting for meeting in session.scalars(meetings).all() if READ_MEETINGS.allows(actor, meeting)), None)
