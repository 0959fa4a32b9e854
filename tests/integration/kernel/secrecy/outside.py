"""Everybody outside Klubba: they read all e-mail, and whatever is answered without a login."""

import re
from collections import defaultdict, deque
from collections.abc import Callable, Iterator, Sequence
from email.message import EmailMessage
from itertools import product
from typing import Any
from urllib.parse import urljoin, urlsplit

from flask import Flask
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.exceptions import HTTPException
from werkzeug.routing import Rule

from app.documents.files import services as files
from app.kernel.core.settings import settings
from app.kernel.mail.message import Mailer
from app.meetings.agenda.models import Annex, Meeting
from app.meetings.minutes.models import Paragraph
from tests.integration.kernel.secrecy.desk import Browser
from tests.integration.kernel.secrecy.markers import NEVER_PLANTED, Door, Markers, find_in_bytes, map_parts
from tests.support.html_client import Page

REQUESTER = "nyfiken@utanfor.example"
_SEARCHES = ("/sok?q=", "/protokoll?sok=")
_LINK = re.compile(r'(?:href|src)="([^"#]+)|<link>([^<#]+)')
_PERSONAL = ("token", "key")
_FIRST_NUMBERS = range(1, 6)
_UNREAD = "handbook."  # files of the release


def list_public_rules(app: Flask) -> list[Rule]:
    """Return the rules that admit a GET without a login."""
    permissions = {endpoint: getattr(view, "permission", None) for endpoint, view in app.view_functions.items()}
    return [
        rule
        for rule in app.url_map.iter_rules()
        if "GET" in rule.methods and permissions[rule.endpoint] and permissions[rule.endpoint].allows(None, None)
    ]


def _guess_values(rule: Rule, name: str) -> Sequence[object]:
    if listed := re.search(rf"<any\(([^)]*)\):{name}>", rule.rule):
        return re.findall(r"[\w-]+", listed[1])
    return _FIRST_NUMBERS if name.endswith("_id") else ()


class Outside(Mailer):
    def __init__(self, app: Flask, session: Session, markers: Markers) -> None:
        self.app = app
        self.session = session
        self.markers = markers
        self.mail: list[EmailMessage] = []
        self.answered: set[str] = set()  # the endpoints that have given a 200
        self._urls = app.url_map.bind("localhost")
        self._rules = [rule for rule in list_public_rules(app) if not rule.endpoint.startswith(_UNREAD)]
        self._links: dict[object, str] = {}  # from e-mail; of personal links, one for each subject and page
        self._bookmarks: set[str] = set()
        self._annexes: dict[tuple[int, int], bytes] = {}

    def send(self, message: EmailMessage) -> None:
        """Receive an e-mail from the worker."""
        self.mail.append(message)
        door = Door.RELEASE if REQUESTER in message["To"] else Door.OUTBOX
        for part, words in map_parts(message).items():
            self.markers.note(words, door, f"e-mail “{message['Subject']}”, {part}")
        text = message.get_body(("plain",)).get_content()
        for address in re.findall(rf"{re.escape(settings().base_url)}(/[^\s#]*)", text):
            if match := self._match(address):
                endpoint, arguments = match
                shared = tuple(value for name, value in arguments.items() if name not in _PERSONAL)
                self._links.setdefault((endpoint, shared or str(message["Subject"])), address)

    def note_annexes(self, meeting: Meeting) -> None:
        """Remember the annexes by the numbers that they have in the summons."""
        for annex in self.session.scalars(select(Annex).filter_by(meeting_id=meeting.id)):
            self._annexes[meeting.id, annex.number] = files.read_content(annex.file_version)

    def read_the_web(self, *, guess: bool = True) -> None:
        """Follow every link from the start page, the e-mail and the pages that have answered before."""
        guesses = self._guess_addresses() if guess else ()
        self._crawl(["/", *self._links.values(), *sorted(self._bookmarks), *guesses], lambda _: True)

    def try_unanswered_rules(self) -> None:
        """Bookmark an address of each rule while it is open, before a mark closes it."""
        fixed = {rule.endpoint for rule in self._rules if not rule.arguments}  # these lead to the others
        addresses = [*self._links.values(), *self._guess_addresses()]
        self._crawl(addresses, lambda endpoint: endpoint in fixed or endpoint not in self.answered)

    def _crawl(self, addresses: list[str], is_wanted: Callable[[str], bool]) -> None:
        browser = Browser(self.app, self.session)
        fetched: set[str] = set()
        queue = deque(addresses)
        while queue:
            address = queue.popleft()
            if address not in fetched and (match := self._match(address)) and is_wanted(match[0]):
                fetched.add(address)
                queue.extend(self._read(browser, address))

    def _match(self, address: str) -> tuple[str, dict[str, Any]] | None:
        try:
            rule, arguments = self._urls.match(urlsplit(address).path, return_rule=True)
        except HTTPException:
            return None
        is_read = rule in self._rules and arguments.get("page", 1) == 1  # an annex's first picture stands for all
        return (rule.endpoint, dict(arguments)) if is_read else None

    def _read(self, browser: Browser, address: str) -> list[str]:
        """Note the markers in an answer, and return the addresses that it leads to."""
        endpoint, arguments = self._match(address)
        page = browser.get(address)
        assert page.status_code < 500, f"{address} answers {page.status_code}"
        if page.status_code == 200:
            self.answered.add(endpoint)
            self._bookmarks.add(address)
        place = self._urls.build(endpoint, arguments | {name: "TOKEN" for name in _PERSONAL if name in arguments})
        words = find_in_bytes(str(page.headers).encode()) | find_in_bytes(self._get_content(page, arguments))
        self.markers.note(words, Door.WEB, place)
        links = [page.location] if page.location else []
        if page.mimetype.endswith(("html", "xml")) and not page.data.startswith(b"PK"):
            links += [(href or text).replace("&amp;", "&") for href, text in _LINK.findall(page.text)]
        own = [urljoin(address, link.removeprefix(settings().base_url)) for link in links]
        return [link for link in own if link.startswith("/") and "next=" not in link]

    def _get_content(self, page: Page, arguments: dict[str, Any]) -> bytes:
        """A picture of an annex's page counts as the annex."""
        if page.mimetype.startswith("image/") and {"meeting_id", "number"} <= arguments.keys():
            return self._annexes[arguments["meeting_id"], arguments["number"]]
        return page.data

    def _guess_addresses(self) -> Iterator[str]:
        """Fill every public rule with the days and numbers that exist, and the tokens that have been e-mailed."""
        session = self.session
        days = session.scalars(select(Meeting.held_on)).all()
        values = {
            "day": days,
            "year": sorted({day.year - age for day in days for age in (0, 1)}),
            "place": [str(number) for number in set(session.scalars(select(Paragraph.number))) if number],
            "page": [1],
        }
        personal = defaultdict(list)
        for endpoint, arguments in map(self._match, self._links.values()):
            if arguments.keys() & _PERSONAL:
                personal[endpoint.partition(".")[0]].append(arguments)
        for rule in self._rules:
            for known in personal[rule.endpoint.partition(".")[0]] if rule.arguments & set(_PERSONAL) else [{}]:
                given = {name: known[name] for name in rule.arguments & known.keys()}
                names = sorted(rule.arguments - given.keys())
                if "/bilag" in rule.rule:
                    values["number"] = self._list_annex_numbers(given.get("meeting_id"))
                else:
                    values["number"] = _FIRST_NUMBERS
                choices = [values.get(name) or _guess_values(rule, name) for name in names]
                for chosen in product(*choices):
                    yield self._urls.build(rule.endpoint, given | dict(zip(names, chosen, strict=True)), method="GET")

    def _list_annex_numbers(self, meeting_id: int | None) -> list[int]:
        """Return the numbers that have been in a summons to this meeting, or to any."""
        return sorted({number for owner, number in self._annexes if meeting_id in {owner, None}})

    def search(self) -> None:
        """A search page repeats the query, so a word is found if it is there more often than one that nobody wrote."""
        browser = Browser(self.app, self.session)
        for address in _SEARCHES:
            echoes = self._ask(browser, address, NEVER_PLANTED).text.lower().count(NEVER_PLANTED.lower())
            for word in self.markers.list_words_to_search():
                page = self._ask(browser, address, word)
                is_hit = page.text.lower().count(word.lower()) > echoes
                words = find_in_bytes(page.data) - (set() if is_hit else {word})
                self.markers.note(words, Door.WEB, f"{address}…")

    def _ask(self, browser: Browser, address: str, word: str) -> Page:
        self.app.extensions.pop("recent_uses", None)  # the limit on searches a minute
        page = browser.get(address + word)
        assert page.status_code == 200, f"{address} answers {page.status_code}"
        return page
