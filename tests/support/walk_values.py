"""What the walk types into a form: plausible values, bad ones, and slips in a day, a time or an amount."""

import io
import re
from datetime import date, timedelta
from random import Random
from typing import Any
from xml.etree.ElementTree import Element

from app.kernel.core import clock
from tests.support.html_client import Page, form_values

_TEXTS = ("Östra ängen", "Se över hyran.\n\n- före juni\n- efter juni", "bevilja 20 000 kr")
_NUMBERS = ("0", "1", "7", "45", "2018", "2019", "100 000")
_BAD_VALUES = (
    *("", " ", "-5", "1,5", "²", "1e9", "9" * 10, "9" * 25, "NaN", "12 %"),
    *("0001-01-01", "9999-12-31", "2018-02-30", "24.61", "a@", "å" * 400),
    *("<b>&\"'", "{{ 1 }} {0} %s", "rad\x00bruten", "😀", "19121212-1212"),
)
_FILES = (
    ("tom.pdf", b""),
    ("trasig.pdf", b"%PDF-1.7\n"),
    ("trasig.docx", b"PK\x03\x04"),
    ("tabell.csv", "Konto;Belopp\n3010;1 000\nå;\n".encode()),
    ("anteckning.txt", b"En anteckning."),
)
_DAY = re.compile(r"20\d\d-\d\d-\d\d")
_DAY_SLIPS = (-365, -100, -30, -14, -7, -1, 1, 7, 30, 100)
_TIMES = ("08.00", "08.30", "09.30", "10.15", "11.00", "11.45", "13.30", "15.00")
_AMOUNTS = ("2 000", "5 000", "100 000")


def list_inputs(form: Element) -> list[Element]:
    """List the controls that a person can change."""
    controls = [control for control in form.iter() if control.get("name") and "disabled" not in control.attrib]
    return [control for control in controls if control.tag != "button" and control.get("type") != "hidden"]


def list_buttons(form: Element) -> list[Element]:
    return [button for button in form.iter("button") if button.get("type") != "button"]


def list_figures(form: Element) -> list[Element]:
    """List the fields for a day, a time or an amount."""
    return [c for c in list_inputs(form) if _is_day(c) or _is_time(c) or _is_amount(c)]


def open_uploads(values: dict[str, Any]) -> dict[str, Any]:
    """Give each chosen file a stream of its own, since sending it closes the stream."""
    return values | {name: (io.BytesIO(file[1]), file[0]) for name, file in values.items() if file in _FILES}


def _is_day(control: Element) -> bool:
    return "data-date-picker" in control.getparent().attrib  # type: ignore[attr-defined]  # the tree is lxml's


def _is_amount(control: Element) -> bool:
    return control.get("inputmode") == "decimal"


def _is_time(control: Element) -> bool:
    return (
        "width-xs" in control.get("class", "") and control.get("autocomplete") == "off" and not control.get("inputmode")
    )


class Typist:
    """Chooses values with the walk's random numbers."""

    def __init__(self, random: Random) -> None:
        self._random = random

    def fill_in(self, form: Element) -> dict[str, Any]:
        """Return the prefilled values: as they are, with plausible changes, or with a bad one."""
        values, inputs = form_values(form), list_inputs(form)
        manner = self._random.choice(("prefilled", "plausible", "plausible", "bad", "bad"))
        for control in inputs if manner != "prefilled" else ():
            name = control.attrib["name"]
            change_share = 2 / max(len(inputs), 4) if values.get(name) else 8 / max(len(inputs), 10)
            if self._random.random() < change_share:
                values[name] = self._plausible_value(control)
        if manner == "bad" and inputs:
            values[self._random.choice(inputs).attrib["name"]] = self._random.choice(_BAD_VALUES)
        return values

    def choose_entry(self, form: Element) -> dict[str, Any]:
        """Return changes that are likely to be accepted: one slip, alone or with a few choices and new figures."""
        shown, inputs = form_values(form), list_inputs(form)
        slip = self._choose_slip(form, shown)
        if slip and self._random.choice((True, False)):
            return slip
        choices = [c for c in inputs if c.tag == "select" or c.get("type") in {"radio", "checkbox"}]
        empty = [c for c in list_figures(form) if not shown.get(c.attrib["name"])]
        changed = self._sample(choices, self._random.randint(1, 3))
        changed += self._sample([control for control in empty if _is_amount(control)], 1)
        changed += self._sample(empty, self._random.choice((0, 1, 1, 2)))
        entry = {control.attrib["name"]: self._change(control, shown) for control in changed}
        return entry | slip

    def choose_correction(self, form: Element, entry: dict[str, Any]) -> dict[str, Any]:
        """Return another value for one figure of an entry, or for one of the form's lists, such as that of the §§."""
        lists = [control for control in list_inputs(form) if control.tag == "select"]
        corrections = [{control.attrib["name"]: self._acceptable_value(control)} for control in lists]
        if slip := self._choose_slip(form, entry):
            corrections.append(slip)
        return self._random.choice(corrections or [{}])

    def _choose_slip(self, form: Element, values: dict[str, Any]) -> dict[str, str]:
        """Return another value for one of the days, times and amounts that are filled in, if there is any."""
        filled = [control for control in list_figures(form) if values.get(control.attrib["name"])]
        return {c.attrib["name"]: self._change_figure(c, values[c.attrib["name"]]) for c in self._sample(filled, 1)}

    def answer_errors(self, form: Element, page: Page, entry: dict[str, Any]) -> dict[str, Any]:
        """Return new values for the fields that the page marks as wrong. Half of the changed ones are changed back."""
        marked = (element for element in page.tree.iter() if "field-invalid" in element.get("class", ""))
        names = {control.get("name") for element in marked for control in element.iter()}
        wrong = [control for control in list_inputs(form) if control.get("name") in names]
        shown, answers = form_values(form), {}
        for control in self._sample(wrong, len(wrong)):
            name = control.attrib["name"]
            is_undone = name in entry and entry[name] != shown.get(name, "") and self._random.choice((True, False))
            answers[name] = shown.get(name, "") if is_undone else self._change(control, shown)
        return answers

    def _change(self, control: Element, shown: dict[str, Any]) -> Any:
        """Return a control's new value. A checkbox is toggled, and the others of its name stay as they are."""
        if control.get("type") != "checkbox":
            return self._acceptable_value(control)
        ticked = shown.get(control.attrib["name"], [])
        return sorted(set(ticked if isinstance(ticked, list) else [ticked]) ^ {control.get("value", "on")})

    def _sample(self, controls: list[Element], most: int) -> list[Element]:
        return self._random.sample(controls, min(most, len(controls)))

    def _acceptable_value(self, control: Element) -> Any:
        name, choose = control.attrib["name"], self._random.choice
        if _is_day(control):
            return str(clock.today() + timedelta(days=choose((0, 0, 0, -2, 14, choose(_DAY_SLIPS)))))
        if _is_time(control):
            return choose(_TIMES)
        if _is_amount(control):
            return choose(_AMOUNTS)
        if control.tag == "select":
            return choose([value for option in control.iter("option") if (value := option.get("value"))] or [""])
        if name.endswith("giro"):
            return "5050-1055"
        return self._plausible_value(control)

    def _change_figure(self, control: Element, value: str) -> str:
        if _DAY.fullmatch(value):
            return str(date.fromisoformat(value) + timedelta(days=self._random.choice(_DAY_SLIPS)))
        if (digits := "".join(value.split())).isdecimal():
            return str(self._random.choice((int(digits) * 10, int(digits) // 10, int(digits) + 1000)))
        return str(self._acceptable_value(control))

    def _plausible_value(self, control: Element) -> Any:
        name, kind, choose = control.attrib["name"], control.get("type"), self._random.choice
        if control.tag == "select":
            return choose([option.get("value", "") for option in control.iter("option")] or [""])
        if kind in {"checkbox", "radio"}:
            return choose([control.get("value", "on")] * 3 + [[]] * (kind == "checkbox"))
        if kind == "file":
            return choose(_FILES)
        return self._plausible_text(name, control)

    def _plausible_text(self, name: str, control: Element) -> str:
        choose = self._random.choice
        hints = " ".join(control.attrib.values()).lower() + " ".join(control.attrib)
        if "date" in hints or name.endswith(("_on", "day", "deadline", "valid_from", "valid_to")):
            return str(clock.today() + timedelta(days=choose((-400, -20, -1, 0, 0, 9, 40, 400))))
        if name.endswith("_at"):
            return choose(("09.00", "13:30", "23.59"))
        if "mail" in hints:
            return f"person{self._random.randrange(50)}@klubba.example"
        return choose(_NUMBERS if "numeric" in hints or "decimal" in hints else _TEXTS)
