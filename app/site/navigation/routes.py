"""Turn a search query into links to the pages, settings and handbook sections that the current user may open.

The links are shown above the search's hits in the content, such as minutes and applications.
"""

import re
from typing import Any, NamedTuple

from flask import current_app, url_for

from app.association.organisation.domain.features import list_labels
from app.association.organisation.domain.settings import group_shown_settings
from app.kernel.core import clock
from app.kernel.core.features import find_features
from app.kernel.database import db
from app.kernel.http import menu, ui
from app.kernel.http.authz import current_actor, url_if_allowed
from app.kernel.text.swedish import format_day
from app.site.navigation import queries
from app.site.navigation.domain import Destination, DestinationIndex, Match

_INDEX = "navigation.index"  # the key under which the index is cached in ``current_app.extensions``
_START_VIEW = "front.start"  # it sends those who are logged in on to Översikt
_MAX_LINKS = 5
# Coverage is the share of the query that a destination matches. Below full coverage, the match is partial.
_FULL_COVERAGE = 0.75
_MIN_COVERAGE_ABOVE_CONTENT = 0.45
_MIN_COVERAGE = 0.33
_MIN_SHARE_OF_BEST_SCORE = 0.7
_HELP_PENALTY, _PUBLIC_PENALTY, _SETTING_PENALTY = 0.05, 0.25, 0.25  # among equals the user's own page comes first
_TITLE_BONUS = 0.24
_ONLY_CONTENT = re.compile(r'["”“„]|§ ?\d|\d[/:-]\d')  # a phrase, a §, a case number or a date


class Link(NamedTuple):
    kind: str
    title: str
    href: str
    note: str = ""
    is_partial: bool = False


def get_index() -> DestinationIndex:
    """Return the index, with each page of the menu under its own label, its tab's and its section's."""
    if _INDEX not in current_app.extensions:
        pages = []
        for item in current_app.extensions["menu"]:
            section = "" if item.section in {menu.USER_MENU, menu.PUBLIC_PAGES} else item.section
            for title in filter(None, dict.fromkeys((item.label, item.tab, section))):
                note = "" if title == section else section
                pages.append(Destination(title, item.endpoint, note=note))
        current_app.extensions[_INDEX] = queries.load_index(tuple(pages))
    index: DestinationIndex = current_app.extensions[_INDEX]
    return index


def find_links(query: str, *, has_content: bool, is_unfinished: bool = False) -> list[Link]:
    """List the best links. If the content has hits too (``has_content``), fewer partial matches are accepted."""
    if not query or _ONLY_CONTENT.search(query):
        return []
    matches = get_index().find(query, allow_typos=not has_content, is_unfinished=is_unfinished)
    min_coverage = _MIN_COVERAGE_ABOVE_CONTENT if has_content else _MIN_COVERAGE
    matches = [match for match in matches if match.coverage >= min_coverage]
    links: dict[str, Link] = {}
    titles: set[tuple[str, str]] = set()  # a tab leads only to the first of its pages that the user may open
    min_score = 0.0  # rises with the best link so far, so that much weaker matches are left out
    for match in sorted(matches, key=lambda match: _rank(match, query), reverse=True):
        if len(links) == _MAX_LINKS or match.score < min_score:
            break
        link = build_link(match.destination)
        if link and (link.kind, link.title) not in titles:
            titles.add((link.kind, link.title))
            links.setdefault(link.href, link._replace(is_partial=match.coverage < _FULL_COVERAGE))
            min_score = max(min_score, match.score * _MIN_SHARE_OF_BEST_SCORE)
    return list(links.values())


def _rank(match: Match, query: str) -> float:
    destination, score = match.destination, match.score
    if destination.help_path:
        score -= _HELP_PENALTY
    if destination.setting:
        score -= _SETTING_PENALTY
    if _is_public(destination):
        score -= _PUBLIC_PENALTY
    if destination.title.lower() == query.lower():
        score += _TITLE_BONUS
    return score


def _is_public(destination: Destination) -> bool:
    view: Any = current_app.view_functions[destination.view]
    return bool(view.permission.allows(None))  # ``@requires`` sets the permission; None is a visitor without a login


def build_link(destination: Destination) -> Link | None:
    """Return the link, or None if the user may not open it. A page that is turned off leads to its switch instead."""
    actor = current_actor()
    view: Any = current_app.view_functions[destination.view]
    association = ui.association_of_page()
    hidden = association.hidden if association else frozenset()  # the features that the association has turned off
    if not view.permission.allows(actor) or (actor and destination.view == _START_VIEW):
        return None
    if turned_off := find_features(view) & hidden:
        href = url_if_allowed("association.features")
        title = f"Delen {list_labels(turned_off)[0]} är avstängd"
        return Link("Inställning", title, href, "Här slår du på den") if href else None
    if destination.setting:
        is_used = any(destination.setting in names for names in group_shown_settings(hidden).values())
        href = url_for(destination.view, visa=destination.setting, _anchor=destination.setting)
        return Link("Inställning", destination.title, href, destination.note) if is_used else None
    if destination.help_path:
        return Link("Hjälp", destination.title, destination.help_path, destination.note)
    for item in current_app.extensions["menu"]:
        if item.endpoint == destination.view and item.shown_if and not item.shown_if():
            return None
    return _build_page_link(destination)


def _build_page_link(destination: Destination) -> Link | None:
    actor = current_actor()
    arguments: dict[str, Any] = {}
    note, meeting = destination.note, None
    if destination.subject in {"this year", "last year"}:
        this_year = clock.today().year
        arguments["year"] = this_year if destination.subject == "this year" else this_year - 1
        note = str(arguments["year"])
    elif destination.subject:
        meeting = queries.find_meeting(db.session(), actor, is_coming=destination.subject == "next meeting")
        if meeting is None:
            return None
        arguments["day"], note = meeting.day, format_day(meeting.held_on)
    href = url_if_allowed(destination.view, meeting, **arguments)
    if href and destination.anchor:
        href += f"#{destination.anchor}"
    kind = "Publik sida" if actor and _is_public(destination) else "Sida"
    return Link(kind, destination.title, href, note) if href else None
