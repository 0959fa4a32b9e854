"""Goes through the demonstration's pages, and sends each form with a marker of its own in every free text."""

import fnmatch
import io
import re
from collections import Counter
from datetime import timedelta
from enum import IntEnum
from functools import cache
from itertools import product
from typing import Any
from urllib.parse import urljoin

from PIL import Image
from sqlalchemy import select, text
from wtforms import BooleanField, FieldList, FileField, FormField, PasswordField, SelectFieldBase

from app.devtools.seed_files import one_page_pdf
from app.devtools.seed_people import PASSWORD
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http import fields as kinds
from app.kernel.http.autosave import own_errors, walk_fields
from app.kernel.mail.outbox import OutboxMessage
from tests.integration.kernel.http.rights import objects
from tests.integration.records.erasure.markers import fields, itinerary
from tests.integration.records.erasure.markers.browser import (
    ANONYMOUS,
    LETTERS,
    MARKER,
    OFFICE,
    PEOPLE,
    WORD,
    Answer,
    Browser,
    Upload,
)
from tests.integration.records.erasure.markers.itinerary import Step, Visit
from tests.support.html_client import form_values

_CORRECTIONS = 6  # of one form
_ROW_BUTTONS = ("remove", "up:", "down:")


class Phase(IntEnum):
    """Texts are typed first, so that they get into what is sent and locked. What ends a matter comes last."""

    WRITING, SENDING, ENDING = range(3)


class Typist:
    """Visits every page that takes a POST at its own address, and those of the itinerary."""

    def __init__(self, browser: Browser) -> None:
        self.browser = browser
        self.fields = fields.list_declared_fields()  # and those that pages turn out to have
        self.stored: dict[str, str] = {}  # the name of the field, by marker
        self.obstacles: dict[str, str] = {}  # what was last said, by the name of a field
        self._endings = product(LETTERS, repeat=4)
        self._reached: set[str] = set()
        self._first_read: dict[str, str] = {}  # by marker; a pasted row is stored through another field
        self._given_up: set[str] = set()
        self._steps_taken: set[str] = set()
        self._waiting: dict[Phase, list[tuple[Visit, str, list[str]]]] = {phase: [] for phase in Phase}

    @property
    def unreached(self) -> set[str]:
        return self.fields - self._reached

    def make_marker(self) -> str:
        return WORD + "".join(next(self._endings))

    def type_everywhere(self) -> None:
        with self.browser.app.app_context(), db.new_session() as session:
            samples = objects.map_urls_by_endpoint(self.browser.app, session)
        rules = list(self.browser.app.url_map.iter_rules())
        posted = {rule.rule for rule in rules if "POST" in rule.methods}
        endpoints = dict.fromkeys(rule.endpoint for rule in rules if "GET" in rule.methods and rule.rule in posted)
        last = [endpoint for endpoint in endpoints if endpoint.startswith(itinerary.LAST)]

        self.follow(itinerary.FIRST)
        for addresses in self._list_personal_links():
            self._visit(Visit(ANONYMOUS), ANONYMOUS, addresses, Phase.WRITING)
        for endpoint in (endpoint for endpoint in endpoints if endpoint not in last):
            self._visit(Visit(OFFICE), OFFICE, samples.get(endpoint, []), Phase.WRITING)
        self.follow(itinerary.AFTER_WRITING)
        self._resume(Phase.SENDING)
        self._resume(Phase.ENDING)
        self.follow(itinerary.AFTER_ENDING)
        self.follow(itinerary.RARE)
        for endpoint in last:
            self._visit(Visit(OFFICE), OFFICE, samples.get(endpoint, []), Phase.SENDING)

    def _list_personal_links(self) -> list[list[str]]:
        """List the links in e-mail, newest first, by the page that they lead to."""
        with self.browser.app.app_context(), db.new_session(read_only=True) as session:
            letters = " ".join(session.scalars(select(OutboxMessage.body).order_by(OutboxMessage.id.desc())))
        links: dict[str, list[str]] = {}
        for link in re.findall(r"https?://[^/\s]+(/[\w/-]*[\w-]{40})[?\s]", letters):
            links.setdefault(link.rpartition("/")[0], []).append(link)
        return list(links.values())

    def follow(self, steps: list[Step]) -> None:
        for visit in steps:
            if not isinstance(visit, Visit):
                with self.browser.app.app_context(), db.new_transaction() as session:
                    visit(session)
                continue
            addresses = self._look_up(visit.address)
            if visit.links and addresses:
                hrefs = self.browser.open(visit.who, addresses[0]).tree.xpath("//a/@href")
                found = (
                    urljoin(addresses[0], href).partition("#")[0] for href in hrefs if re.search(visit.links, href)
                )
                addresses = list(dict.fromkeys(found))
            for group in ([address] for address in addresses) if visit.each else [addresses]:
                self._visit(visit, visit.who, group, Phase.ENDING if visit.press or visit.values else Phase.WRITING)

    def _look_up(self, value: str) -> list[str]:
        if not value.startswith("SELECT"):
            return [value]
        with self.browser.app.app_context(), db.new_session(read_only=True) as session:
            return list(map(str, session.scalars(text(value))))

    def _resume(self, phase: Phase) -> None:
        for visit, who, addresses in self._waiting[phase]:
            self._visit(visit, who, addresses, phase)

    def _visit(self, visit: Visit, who: str, addresses: list[str], phase: Phase) -> None:
        """Try the addresses in turn, until one has forms and nothing is left to do in them."""
        for place, address in enumerate(addresses):
            page = self.browser.open(who, address)
            for label, typed in visit.via.items():
                page = send(self.browser, who, page, label, **{n: self._look_up(v)[0] for n, v in typed.items()})
            for form in page.forms:
                self.fields |= fields.list_fields_of(fields.find_defined_class(type(form)))
            if page.status == 403 and who == OFFICE and not place:
                for other in PEOPLE[1:-1]:
                    self._visit(visit, other, addresses, phase)
            if self._fill_in_page(visit, who, page, addresses[place:], phase):
                return

    def _fill_in_page(self, visit: Visit, who: str, page: Answer, addresses: list[str], phase: Phase) -> bool:
        """Send the page's forms, or put them off until their phase. False if the next address is needed."""
        is_done = bool(page.list_post_forms()) and not (visit.press or visit.values)
        for number in range(len(page.list_post_forms())):
            forms = page.list_post_forms()
            if number >= len(forms) or not self._is_worth_sending(visit, page, forms[number]):
                continue
            if (due := _find_phase(forms[number])) > phase:
                if (visit, who, addresses) not in self._waiting[due]:
                    self._waiting[due].append((visit, who, addresses))
            elif not self._fill_in(visit, who, page, forms[number]):
                is_done &= not self._is_worth_sending(visit, page, forms[number])
            elif visit.press or visit.values:
                return True
            elif any(self._is_worth_sending(visit, page, other) for other in forms[number + 1 :]):
                page = self.browser.open(who, page.address)  # its other forms have older versions
        return is_done

    def _name_controls(self, page: Answer, form: Any) -> dict[str, str]:
        """Map the name of each free-text control to that of its field."""
        built = {f.name for built_form in page.forms for _, f in walk_fields(built_form)}
        texts = [(name, f) for built_form in page.forms for name, f in fields.list_text_fields(built_form)]
        names = {}
        for control in form.xpath(
            ".//textarea[@name] | .//input[@name][not(@type) or @type='text' or @type='url' or @type='tel']"
        ):
            if control.get("disabled") is not None or control.get("readonly") is not None:
                continue
            matches = [(f.id != control.get("id"), name) for name, f in texts if f.name == control.name]
            if matches:
                names[control.name] = min(matches)[1]
            elif control.name not in built:  # the view reads it without a form class
                route = self.browser.find_route(urljoin(page.address, form.get("action", "")), "POST")
                names[control.name] = f"{route[0]}:{re.sub(r'[0-9]+', 'N', control.name)}"
        return names

    def _find_endpoint(self, page: Answer, form: Any) -> str:
        route = self.browser.find_route(urljoin(page.address, form.get("action", "")), "POST")
        return route[0] if route else ""

    def _is_worth_sending(self, visit: Visit, page: Answer, form: Any) -> bool:
        """Tell whether the form is asked for, has a field without a marker, or is a step not yet taken."""
        names = set(self._name_controls(page, form).values())
        self.fields |= names
        if visit.press:
            return bool(_find_button(form, visit.press))
        if visit.values:
            return all(fnmatch.filter(form.xpath(".//@name"), name) for name in visit.values)
        is_step = form.get("data-final-step") is not None
        is_new_step = is_step and self._find_endpoint(page, form) not in self._steps_taken
        return is_new_step or bool(names & self.unreached - self._given_up)

    def _fill_in(self, visit: Visit, who: str, page: Answer, form: Any) -> bool:
        """Press the form's buttons in turn. True if one of them stored a marker or took the step."""
        names, endpoint = self._name_controls(page, form), self._find_endpoint(page, form)
        wanted = self.unreached - (set() if visit.values else self._given_up)
        controls = {name: control for control, name in reversed(names.items()) if name in wanted}
        present = form_values(form)
        # In a text of several lines the marker goes last, so that the rest must survive its erasure.
        long_texts = {name: present[name] for name in form.xpath(".//textarea/@name") if present.get(name)}
        patterns = {control: f"{long_texts.get(control, '')} {{}}".strip() for control in controls.values()}
        patterns |= itinerary.VALUES.get(endpoint, {})
        patterns |= visit.unseen
        for name, value in visit.values.items():
            patterns |= dict.fromkeys(fnmatch.filter(form.xpath(".//@name"), name), value)
        for button in _find_button(form, visit.press) if visit.press else list_buttons(form):
            markers = {control: self.make_marker() for control in patterns if "{}" in patterns[control]}
            typed = patterns | {control: patterns[control].replace("{}", markers[control]) for control in markers}
            if self._send(who, press(page, form, button), typed, markers, names):
                self._steps_taken.add(endpoint)
                return True
        return False

    def _send(self, who: str, pressed, typed: dict[str, Any], markers: dict[str, str], names: dict[str, str]) -> bool:
        """Send, correct what is refused, and confirm where that is asked for."""
        address, original = pressed
        values, guesses = original | typed, Counter()
        for _ in range(_CORRECTIONS):
            answer = self.browser.open(who, address, values)
            self._note(who, answer, markers, names)
            if answer.stored & set(markers.values()) or answer.location:
                return bool(answer.stored) or not markers
            if ticks := answer.list_ticks(values):
                values |= {"reviewed_text": ticks}
                continue
            built = [f for form in answer.forms for _, f in walk_fields(form) if f.name in values or own_errors(f)]
            refused = [f for f in built if own_errors(f)]
            self._given_up |= {
                names.get(f.name, "") for f in refused if f.name in markers and values.get(f.name) == typed[f.name]
            }
            if "belopp på minst en rad" in answer.errors:
                refused = [f for f in built if isinstance(f, kinds.MoneyField)][guesses[""] :][:1]
                values |= {f.name: "" for f in built if isinstance(f, kinds.MoneyField)}
                guesses[""] += 1
            changes = {}
            for f in refused:
                if options := _suggest_values(f, original.get(f.name))[guesses[f.name] :]:
                    changes[f.name] = options[0]
                    guesses[f.name] += 1
            following = [form for form in answer.list_post_forms() if MARKER.search(str(form_values(form)))]
            if changes:
                values |= changes
            elif answer.status == 200 and following:
                sent = address, values
                address, values = press(answer, following[0], list_buttons(following[0])[0])
                if (address, values) == sent:  # a search, which shows its form again
                    break
            else:
                break
        return False

    def _note(self, who: str, answer: Answer, markers: dict[str, str], names: dict[str, str]) -> None:
        texts = [pair for form in answer.forms for pair in fields.list_text_fields(form)]
        names = {control: control for control in markers} | names  # a field that the page does not show yet
        for control, marker in markers.items():
            if marker not in self._first_read:
                self._first_read[marker] = next((name for name, f in texts if marker in (f.data or "")), "")
            if marker in answer.stored:  # a page may have several forms with such a field; the view knows which
                self.stored[marker] = next((name for name, f in texts if marker in (f.data or "")), names[control])
                self._given_up.add(names[control])
                if ":" in names[control]:  # the page has the control without its form
                    self._reached.add(names[control])
                self._reached |= {self.stored[marker], self._first_read[marker]}
            else:
                self.obstacles[names[control]] = f"{who} {answer.address} {answer.status} {answer.errors}"


def _find_phase(form: Any) -> Phase:
    buttons = [button.get("class", "") for button in form.iter("button")]
    if buttons and all("danger" in classes for classes in buttons) and form.get("data-final-step") is None:
        return Phase.ENDING
    return Phase.SENDING if form.xpath("@data-final-step | .//input[@type='password']") else Phase.WRITING


def list_buttons(form: Any) -> list[Any]:
    """List the buttons that may save, the main one first."""
    outside = form.xpath("//button[@form=$id]", id=form.get("id", "-"))
    buttons = [
        button
        for button in (*form.iter("button"), *outside)
        if button.get("type") != "button" and not button.get("value", "").startswith(_ROW_BUTTONS)
    ]
    return sorted(buttons, key=lambda button: "primary" not in button.get("class", ""))[:2] or [None]


def _find_button(form: Any, label: str) -> list[Any]:
    return [button for button in form.iter("button") if label in button.text_content()][:1]


def press(page: Answer, form: Any, button: Any) -> tuple[str, dict[str, Any]]:
    attributes = {} if button is None else button.attrib
    address = urljoin(page.address, attributes.get("formaction") or form.get("action", "")).partition("#")[0]
    pressed = {attributes["name"]: attributes.get("value", "")} if "name" in attributes else {}
    if ticks := page.list_ticks({}):
        pressed["reviewed_text"] = ticks
    return address, form_values(form) | pressed


def send(browser: Browser, who: str, page: Answer, label: str, **typed: str) -> Answer:
    """Press the page's first button whose label begins so, with every place of a search ticked."""
    button = next(button for button in page.tree.iter("button") if button.text_content().strip().startswith(label))
    address, values = press(page, next(button.iterancestors("form")), button)
    if places := page.tree.xpath("//input[@type='checkbox'][@name='place']/@value"):
        values["place"] = "|".join(places)
    return browser.open(who, address, values | typed)


def _suggest_values(refused: Any, original: Any) -> list[Any]:
    """List what to try in a field that was refused."""
    if isinstance(refused, SelectFieldBase):
        return [str(choice[0]) for choice in refused.iter_choices() if choice[0] not in {"", 0, None}]
    days = [str(clock.today() + timedelta(days=days)) for days in (0, 45, 400, -30)]
    by_kind = {
        BooleanField: ["y"],
        FileField: [Upload("Underlag.pdf", one_page_pdf("Underlag")), Upload("Bild.png", _draw_picture())],
        PasswordField: [PASSWORD],
        FieldList | FormField: [],
        kinds.DateField: days,
        kinds.TimeField: ["09.10", "11.00", "23.00"],
        kinds.MoneyField: ["1000", "1"],
        kinds.WholeNumberField: ["1", str(clock.today().year + 1), "12"],
        kinds.EmailField: ["ny@example.org"],
    }
    return next(
        (values for kind, values in by_kind.items() if isinstance(refused, kind)), [original or "", "Text", "1"]
    )


@cache
def _draw_picture() -> bytes:
    Image.new("RGB", (1600, 900), "white").save(file := io.BytesIO(), "PNG")
    return file.getvalue()
