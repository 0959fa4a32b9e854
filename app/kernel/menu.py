"""The doors of the site: what each leads to, and what a page shows of them."""

from dataclasses import dataclass
from functools import cache, lru_cache
from typing import NamedTuple

from flask import Flask, request, url_for

from app.kernel.actor import Actor, Permission
from app.kernel.authz import current_actor


@dataclass(frozen=True, slots=True)
class MenuPlace:
    """A page that a door leads to; shown to those who may see something behind it."""

    door: str
    order: int
    label: str
    endpoint: str
    permission: Permission
    lists: tuple[str, ...]  # the endpoints that show the door's row of places
    covers: tuple[str, ...]  # the endpoints, or beginnings of them, that lie behind it

    def covered(self, endpoint: str) -> int:
        """Return how closely it covers an endpoint: the longest beginning, 0 for none."""
        return max((len(one) for one in self.covers if endpoint.startswith(one)), default=0)


class MenuLink(NamedTuple):
    """A door or a place as a page shows it."""

    label: str
    href: str
    current: bool


class Menu(NamedTuple):
    """The doors that somebody sees, the places behind the present one, and what is one's own."""

    doors: tuple[MenuLink, ...]
    places: tuple[MenuLink, ...]  # only on the lists themselves
    own: tuple[MenuLink, ...]


DOORS = ("Översikt", "Möten", "Insatser", "Ekonomi", "Året", "Diarium")
OWN = "Under namnet"  # what one reaches by one's own initials
PUBLIC_PAGES = "Publika sidor"


def add_place(
    app: Flask,
    door: str,
    label: str,
    endpoint: str,
    *,
    order: int,
    needed: Permission,
    lists: tuple[str, ...] = (),
    covers: tuple[str, ...] = (),
) -> None:
    """Put a page behind a door; the first that somebody may see is where the door leads.

    ``lists`` are further endpoints of the same page, of other years say, and ``covers`` the
    endpoints that lie behind it, or beginnings of them.
    """
    lists = (endpoint, *lists)
    place = MenuPlace(door, order, label, endpoint, needed, lists, (*lists, *covers))
    places: list[MenuPlace] = app.extensions.setdefault("menu", [])
    places.append(place)
    places.sort(key=lambda one: one.order)


def init_app(app: Flask) -> None:
    """Let every template name the menu."""

    @cache
    def href(endpoint: str) -> str:
        return url_for(endpoint)

    @lru_cache(maxsize=1024)
    def menu_of(actor: Actor | None, endpoint: str) -> Menu:
        seen = [one for one in app.extensions.get("menu", []) if one.permission.allows(actor)]
        closest = max(seen, key=lambda one: one.covered(endpoint), default=None)
        here = closest if closest and closest.covered(endpoint) else None
        behind = {
            door: tuple(
                MenuLink(one.label, href(one.endpoint), one is here)
                for one in seen
                if one.door == door
            )
            for door in (*DOORS, OWN)
        }
        own = behind.pop(OWN)
        doors = tuple(
            MenuLink(door, places[0].href, any(one.current for one in places))
            for door, places in behind.items()
            if places
        )
        places = behind.get(here.door, ()) if here and endpoint in here.lists else ()
        return Menu(doors, places if len(places) > 1 else (), own)

    def menu() -> Menu:
        return menu_of(current_actor(), request.endpoint or "")

    @lru_cache(maxsize=1024)
    def public_menu_at(endpoint: str) -> Menu:
        places = [one for one in app.extensions.get("menu", []) if one.door == PUBLIC_PAGES]
        links = (
            MenuLink(one.label, href(one.endpoint), one.covered(endpoint) > 0) for one in places
        )
        return Menu(tuple(links), (), ())

    def public_menu() -> Menu:
        return public_menu_at(request.endpoint or "")

    app.jinja_env.globals.update(menu=menu, public_menu=public_menu)
