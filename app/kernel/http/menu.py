"""The navigation menu: top-level sections and the pages in each."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cache, lru_cache
from typing import NamedTuple

from flask import Flask, request, url_for

from app.kernel.core.actor import Actor, Permission
from app.kernel.core.features import Feature, is_shown
from app.kernel.http.authz import current_actor
from app.kernel.http.ui import association_of_page


class Fallback(NamedTuple):
    """Where a page is listed, and for whom, when its own feature is hidden and another one needs it."""

    feature: Feature
    section: str
    order: int
    permission: Permission


@dataclass(frozen=True, slots=True)
class MenuItem:
    """A page in a menu section, shown to those who have its permission."""

    section: str
    order: int
    label: str
    endpoint: str
    permission: Permission
    lists: tuple[str, ...]  # endpoints that show the section's submenu
    covers: tuple[str, ...]  # endpoints, or endpoint prefixes, that highlight this item
    own_section_for: Callable[[Actor | None], bool] | None = None
    fallback: Fallback | None = None
    shown_if: Callable[[], bool] | None = None

    def match_length(self, endpoint: str) -> int:
        """Return the length of the longest prefix that matches the endpoint, or 0."""
        return max((len(prefix) for prefix in self.covers if endpoint.startswith(prefix)), default=0)


class MenuLink(NamedTuple):
    """A section or an item, ready to render."""

    label: str
    href: str
    current: bool


class Menu(NamedTuple):
    """One user's menu: the sections, the current section's submenu and the user menu."""

    sections: tuple[MenuLink, ...]
    submenu: tuple[MenuLink, ...]  # empty except on an item's own list pages
    user_links: tuple[MenuLink, ...]


SECTIONS = ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår", "Diarium")
USER_MENU = "Under namnet"  # opened from the user's initials
PUBLIC_PAGES = "Publika sidor"


def add_item(
    app: Flask,
    section: str,
    label: str,
    endpoint: str,
    *,
    order: int,
    permission: Permission,
    lists: tuple[str, ...] = (),
    covers: tuple[str, ...] = (),
    own_section_for: Callable[[Actor | None], bool] | None = None,
    fallback: Fallback | None = None,
    shown_if: Callable[[], bool] | None = None,
) -> None:
    """Add a page to a menu section. The section links to the first page that the user may see.

    ``lists`` are further endpoints of the same page, such as for other years. ``covers`` are the
    endpoints, or endpoint prefixes, below it. To those whom ``own_section_for`` picks, the page is
    a section by itself, after the others. ``shown_if`` is asked on every page, error pages included.
    """
    lists = (endpoint, *lists)
    covers = (*lists, *covers)
    item = MenuItem(section, order, label, endpoint, permission, lists, covers, own_section_for, fallback, shown_if)
    items: list[MenuItem] = app.extensions.setdefault("menu", [])
    items.append(item)
    items.sort(key=lambda entry: entry.order)


def _hidden_features() -> frozenset[Feature]:
    association = next(iter(association_of_page()), None)
    return association.hidden if association else frozenset()


def init_app(app: Flask) -> None:
    """Register the template globals ``menu``, ``public_menu`` and ``page_url``."""

    @cache
    def href(endpoint: str) -> str:
        return url_for(endpoint)

    def list_items(hidden: frozenset[Feature]) -> list[MenuItem]:
        items = []
        for entry in app.extensions.get("menu", []):
            if is_shown(app.view_functions[entry.endpoint], hidden):
                items.append(entry)
            elif (place := entry.fallback) and place.feature not in hidden:
                items.append(replace(entry, section=place.section, order=place.order, permission=place.permission))
        return sorted(items, key=lambda entry: entry.order)

    @lru_cache(maxsize=1024)
    def build_menu(actor: Actor | None, endpoint: str, hidden: frozenset[Feature], unused: tuple[str, ...]) -> Menu:
        visible = [
            replace(entry, section=entry.label) if entry.own_section_for and entry.own_section_for(actor) else entry
            for entry in list_items(hidden)
            if entry.permission.allows(actor) and entry.endpoint not in unused
        ]
        own_sections = [entry.section for entry in visible if entry.own_section_for and entry.section not in SECTIONS]
        best_match = max(visible, key=lambda entry: entry.match_length(endpoint), default=None)
        current = best_match if best_match and best_match.match_length(endpoint) else None
        by_section = {
            section: tuple(
                MenuLink(entry.label, href(entry.endpoint), entry is current)
                for entry in visible
                if entry.section == section
            )
            for section in (*SECTIONS, *own_sections, USER_MENU)
        }
        user_links = by_section.pop(USER_MENU)
        sections = tuple(
            MenuLink(section, links[0].href, any(entry.current for entry in links))
            for section, links in by_section.items()
            if links
        )
        links = by_section.get(current.section, ()) if current and endpoint in current.lists else ()
        return Menu(sections, links if len(links) > 1 else (), user_links)

    def menu() -> Menu:
        items = app.extensions.get("menu", [])
        unused = tuple(entry.endpoint for entry in items if entry.shown_if and not entry.shown_if())
        return build_menu(current_actor(), request.endpoint or "", _hidden_features(), unused)

    @lru_cache(maxsize=1024)
    def build_public_menu(endpoint: str, hidden: frozenset[Feature]) -> Menu:
        entries = [entry for entry in list_items(hidden) if entry.section == PUBLIC_PAGES]
        links = (MenuLink(entry.label, href(entry.endpoint), entry.match_length(endpoint) > 0) for entry in entries)
        return Menu(tuple(links), (), ())

    def public_menu() -> Menu:
        return build_public_menu(request.endpoint or "", _hidden_features())

    app.jinja_env.globals.update(page_url=href, menu=menu, public_menu=public_menu)
