"""Builds a user's menu from the entries in ``app/site/navigation``.

A section of the main menu has tabs, and a tab is one page, at one or more URLs. A section or tab leads to the first
that the user may open, and is left out if there is none.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import NamedTuple

from flask import Flask, request, url_for

from app.kernel.core.actor import Actor, Permission
from app.kernel.core.features import Feature, is_shown
from app.kernel.http.authz import current_actor
from app.kernel.http.ui import association_of_page

USER_MENU = "Under namnet"  # opened from the user's initials
PUBLIC_PAGES = "Publika sidor"


@dataclass(frozen=True)
class Page:
    """A page that a menu links to. Its label is also its heading."""

    label: str
    endpoint: str
    lists: tuple[str, ...] = ()  # further endpoints of the same page, such as for other years
    covers: tuple[str, ...] = ()  # endpoints, or endpoint prefixes, of the pages below it
    listed_for: Permission | None = None  # if fewer people need the link than may open the page
    fallback_for: Feature | None = None  # listed only while this feature is on and the page's own is off
    shown_if: Callable[[], bool] | None = None  # called on every page, error pages included

    def match_length(self, endpoint: str) -> int:
        """Return the length of the longest prefix that matches the endpoint, or 0."""
        prefixes = (self.endpoint, *self.lists, *self.covers)
        return max((len(prefix) for prefix in prefixes if endpoint.startswith(prefix)), default=0)


@dataclass(frozen=True, kw_only=True)
class MenuItem(Page):
    """A page in its place in the menu."""

    section: str
    tab: str
    permission: Permission


Tabs = Mapping[str, Sequence[Page]]


class MenuLink(NamedTuple):
    """A section, tab or page, ready to render."""

    label: str
    href: str
    current: bool


class Menu(NamedTuple):
    """One user's menu on one page. Only the pages that the menu links to have tabs."""

    sections: Sequence[MenuLink]
    user_links: Sequence[MenuLink] = ()
    tabs: Sequence[MenuLink] = ()


def add_tabs(app: Flask, section: str, tabs: Tabs) -> None:
    for tab, pages in tabs.items():
        add_pages(app, section, pages, tab)


def add_pages(app: Flask, section: str, pages: Sequence[Page], tab: str = "") -> None:
    items = app.extensions.setdefault("menu", [])
    for page in pages:
        permission = page.listed_for or app.view_functions[page.endpoint].permission  # type: ignore[union-attr]
        items.append(MenuItem(**vars(page), section=section, tab=tab, permission=permission))


def _hidden_features() -> frozenset[Feature]:
    association = association_of_page()
    return association.hidden if association else frozenset()


def _list_enabled_items(app: Flask, hidden: frozenset[Feature]) -> list[MenuItem]:
    """Return the items of the features that the association uses."""
    items = []
    for item in app.extensions.get("menu", []):
        is_enabled = is_shown(app.view_functions[item.endpoint], hidden)
        if item.fallback_for:
            is_enabled = not is_enabled and item.fallback_for not in hidden
        if is_enabled:
            items.append(item)
    return items


def _find_current_item(items: Sequence[MenuItem], endpoint: str) -> MenuItem | None:
    matches = [item for item in items if item.match_length(endpoint)]
    return max(matches, key=lambda item: item.match_length(endpoint), default=None)


def _build_links(
    items: Sequence[MenuItem], current: MenuItem | None, get_label: Callable[[MenuItem], str]
) -> list[MenuLink]:
    """Build one link for each label, to the first item that has it."""
    groups: dict[str, list[MenuItem]] = {}
    for item in items:
        groups.setdefault(get_label(item), []).append(item)
    return [MenuLink(label, url_for(group[0].endpoint), current in group) for label, group in groups.items()]


def _build_menu(items: Sequence[MenuItem], endpoint: str) -> Menu:
    current = _find_current_item(items, endpoint)
    main_items = [item for item in items if item.section not in {USER_MENU, PUBLIC_PAGES}]
    sections = _build_links(main_items, current, lambda item: item.section)
    user_items = [item for item in items if item.section == USER_MENU]
    user_links = _build_links(user_items, current, lambda item: item.label)
    if current is None or endpoint not in {current.endpoint, *current.lists}:
        return Menu(sections, user_links)
    section_items = [item for item in main_items if item.section == current.section]
    tabs = _build_links(section_items, current, lambda item: item.tab)
    # A row with a single link offers no choice.
    return Menu(sections, user_links, tabs if len(tabs) > 1 else ())


def init_app(app: Flask) -> None:
    """Register the template globals ``menu``, ``public_menu`` and ``page_url``."""

    @cache
    def href(endpoint: str) -> str:
        return url_for(endpoint)

    @lru_cache(maxsize=1024)
    def build_menu(actor: Actor | None, endpoint: str, hidden: frozenset[Feature], unused: tuple[str, ...]) -> Menu:
        items = [item for item in _list_enabled_items(app, hidden) if item.endpoint not in unused]
        return _build_menu([item for item in items if item.permission.allows(actor)], endpoint)

    def menu(endpoint: str = "") -> Menu:
        """Build the menu of this page, or of the endpoint that it stands under."""
        items = app.extensions.get("menu", [])
        unused = tuple(item.endpoint for item in items if item.shown_if and not item.shown_if())
        return build_menu(current_actor(), endpoint or request.endpoint or "", _hidden_features(), unused)

    @lru_cache(maxsize=1024)
    def build_public_menu(endpoint: str, hidden: frozenset[Feature]) -> Menu:
        items = [item for item in _list_enabled_items(app, hidden) if item.section == PUBLIC_PAGES]
        return Menu(_build_links(items, _find_current_item(items, endpoint), lambda item: item.label))

    def public_menu() -> Menu:
        return build_public_menu(request.endpoint or "", _hidden_features())

    app.jinja_env.globals.update(page_url=href, menu=menu, public_menu=public_menu)
