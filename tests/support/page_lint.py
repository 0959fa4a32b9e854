"""Reads a page as a browser would and lists what is wrong with it."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator
from typing import cast
from xml.etree.ElementTree import Element

import lxml.html
import markupever
from lxml import etree

_NOT_REMEMBERED = {"off", "one-time-code", "username"}  # credentials are not saved with the form
_UNLABELLED = {"hidden", "submit", "button", "reset", "image"}
_REFERENCES = ("aria-describedby", "aria-labelledby", "aria-controls", "aria-owns")
_ENGLISH = re.compile(
    r"\b(the|submit|cancel|delete|invalid|required|password|username|please|loading|warning|"
    r"this field|not found|log ?in|log ?out|save|edit|search|yes|settings|upload|download|"
    r"meeting|minutes|summons|agenda item|draft|unknown|undefined|null|true|false)\b",
    re.IGNORECASE,
)
_NONE = re.compile(r"\bNone\b")
_SOFT_HYPHEN = "\u00ad"  # where a long heading may break; a title never does
_NOT_READ = {"script", "style", "template"}
_RETIRED_LABELS = {
    "Beslutsdag": "Beslutsdatum",
    "Flytta in": "Importera",
    "Huvudman": "Insatsägare",
    "Inskickning": "Version",
    "Kassera": "Ta bort",
    "Kodapp": "Autentiseringsapp",
    "Läge": "Status",
    "Mejl": "E-post",
    "Pengar": "Medel or Ekonomi",
    "Skriv under": "Underteckna or Justera",
    "Ta tillbaka": "Återkalla, Ångra or Avpublicera",
    "Ärendenummer": "Diarienummer",
}
_LABEL_TAGS = {"button", "caption", "dt", "h1", "h2", "h3", "label", "legend", "summary"}
_USERS_TEXT_CLASSES = {"document", "mapping", "prose"}

Resolves = Callable[[str, str], bool]


def parse(html: str) -> Element:
    """Return the page as a tree. The parser forgives the faults that ``list_problems`` finds."""
    return cast("Element", lxml.html.document_fromstring(html))


def list_problems(html: str, *, resolves: Resolves, foreign_words: bool = False) -> list[str]:
    """List every fault of a page; ``resolves(path, method)`` says whether a route answers."""
    faults = _check_syntax(html)
    root = cast("Element", etree.HTML(html))  # plain elements are quicker to walk than lxml.html's
    translated = any(link.get("hreflang") == "sv" for link in root.iter("a"))
    if root.get("lang") != "sv" and not (translated and root.get("lang")):
        faults.append("the page does not say lang=sv")
    faults += _check_headings(root)
    faults += _check_ids(root)
    faults += _check_labels(root)
    faults += _check_targets(root, resolves)
    faults += _check_versioned_forms(root)
    faults += _check_inline_code(root)
    faults += _check_images_and_tables(root)
    faults += _check_wording(root, foreign_words=foreign_words)
    faults += _find_retired_labels(root)
    return faults


def text_of(element: Element) -> str:
    """Return the visible text with single spaces."""
    return " ".join(" ".join(element.itertext()).split())


def _check_syntax(html: str) -> list[str]:
    """List the parse errors of the HTML standard, as Servo's parser reports them."""
    parser = markupever.Parser(markupever.HtmlOptions(exact_errors=True))
    return [f"invalid HTML: {error}" for error in parser.process(html).finish().errors()]


def _check_headings(root: Element) -> Iterator[str]:
    headings = [text_of(h) for h in root.iter("h1")]
    title = " ".join((root.findtext("head/title") or "").split())
    if len(headings) != 1:
        yield f"{len(headings)} H1: {headings}"
    elif not headings[0]:
        yield "the H1 is empty"
    elif not title.startswith(headings[0].replace(_SOFT_HYPHEN, "")):
        yield f"the title {title!r} does not begin with the H1 {headings[0]!r}"
    elif title.count(" – ") >= len(set(title.split(" – "))):
        yield f"the title {title!r} says the same twice"


def _check_ids(root: Element) -> Iterator[str]:
    ids = Counter(e.get("id", "") for e in root.iter() if "id" in e.attrib)
    yield from (f"id {name!r} occurs {count} times" for name, count in ids.items() if count > 1)
    for element in root.iter():
        for attribute in _REFERENCES:
            for name in element.get(attribute, "").split():
                if name not in ids:
                    yield f"{attribute} points at {name!r}, which is not there"
        href = element.get("href", "")
        if element.tag == "a" and href.startswith("#") and href[1:] not in ids:
            yield f"a link points at {href!r}, which is not there"
        if element.tag == "label" and (target := element.get("for")) and target not in ids:
            yield f"a label points at {target!r}, which is not there"


def _check_labels(root: Element) -> Iterator[str]:
    named = {e.get("for") for e in root.iter("label") if text_of(e)}
    wrapped = {inner for e in root.iter("label") if text_of(e) for inner in e.iter() if inner is not e}
    for element in root.iter():
        if element.tag not in {"input", "select", "textarea"}:
            continue
        if element.get("type") in _UNLABELLED:
            continue
        if not (
            element.get("id") in named
            or element in wrapped
            or element.get("aria-label")
            or element.get("aria-labelledby")
        ):
            yield f"{element.tag} {element.get('name')!r} has no label"
    for button in root.iter("button"):
        if not (text_of(button) or button.get("aria-label")):
            yield "a button has no text"
    for link in root.iter("a"):
        pictures = "".join(i.get("alt", "") for i in link.iter("img"))
        if link.get("href") and not (text_of(link) or link.get("aria-label") or pictures):
            yield f"the link to {link.get('href')} has no text"


def _check_targets(root: Element, resolves: Resolves) -> Iterator[str]:
    for form in root.iter("form"):
        method = form.get("method", "get").upper()
        for button in [form, *form.iter("button"), *form.iter("input")]:
            action = button.get("action") if button is form else button.get("formaction")
            if action and not resolves(action, button.get("formmethod", method).upper()):
                yield f"the form action {method} {action} leads nowhere"
        has_token = any(i.get("name") == "csrf_token" for i in form.iter("input"))
        if form.get("action", "").startswith("https://"):
            if has_token:
                yield f"the form {form.get('action')!r} gives our CSRF token to another site"
        elif method == "POST" and not has_token and not _is_anonymous_form(form):
            yield f"the form {form.get('action')!r} has no CSRF token"
    for link in root.iter("a"):
        href = link.get("href", "")
        if href.startswith("/") and not resolves(href, "GET"):
            yield f"the link {href} leads nowhere"


def _check_versioned_forms(root: Element) -> Iterator[str]:
    """After Back, a browser would put old values beside the newest version, which then passes as current."""
    for form in root.iter("form"):
        controls = [*form.iter("input"), *form.iter("select"), *form.iter("textarea")]
        if "data-autosave" not in form.attrib and not any(c.get("name", "").endswith("version") for c in controls):
            continue
        for control in controls:
            is_remembered = control.get("autocomplete", form.get("autocomplete")) not in _NOT_REMEMBERED
            if is_remembered and control.get("type") not in {*_UNLABELLED, "password", "file"}:
                yield f"the browser may restore {control.get('name')!r} without the version of its form"


def _is_anonymous_form(form: Element) -> bool:
    return form.get("action", "").startswith("/svara/")


def _check_inline_code(root: Element) -> Iterator[str]:
    for element in root.iter():
        if not isinstance(element.tag, str):
            continue
        if "style" in element.attrib:
            yield f"{element.tag} has an inline style"
        yield from (
            f"{element.tag} has an inline {name}"
            for name in element.attrib
            if isinstance(name, str) and name.startswith("on")
        )
        if element.tag == "style":
            yield "a style element stands in the page"
        if element.tag == "script" and (text_of(element) or not element.get("src")):
            yield "a script stands in the page"
        if element.get("href", "").lower().startswith("javascript:"):
            yield "a link runs script"


def _check_images_and_tables(root: Element) -> Iterator[str]:
    yield from (f"the picture {i.get('src')} has no alt" for i in root.iter("img") if "alt" not in i.attrib)
    for table in root.iter("table"):
        caption = table.find("caption")
        if caption is None or not text_of(caption):
            yield "a table has no caption"


def _check_wording(root: Element, *, foreign_words: bool) -> Iterator[str]:
    translated = {
        text for element in root.iter() if element.get("lang", "sv") != "sv" for text in _iter_visible_texts(element)
    }
    for text in _iter_visible_texts(root):
        if _NONE.search(text):
            yield f"the text {text!r} shows an empty value as None"
        if not foreign_words and text not in translated and (english := _ENGLISH.search(text)):
            yield f"the text {text!r} holds the English {english[0]!r}"


def _find_retired_labels(element: Element, *, in_menu: bool = False) -> Iterator[str]:
    """Compare whole labels only, and skip users' text: documents, prose and a file's columns."""
    classes = set(element.get("class", "").split())
    if not isinstance(element.tag, str) or classes & _USERS_TEXT_CLASSES:
        return
    is_label = (
        element.tag in _LABEL_TAGS
        or (element.tag == "th" and element.get("scope") == "col")
        or (element.tag == "a" and (in_menu or "button" in classes))
    )
    if is_label and (label := text_of(element).replace(_SOFT_HYPHEN, "")) in _RETIRED_LABELS:
        yield f"the label {label!r} is retired: write {_RETIRED_LABELS[label]}"
    for child in element:
        yield from _find_retired_labels(child, in_menu=in_menu or element.tag == "nav")


def _iter_visible_texts(root: Element) -> Iterator[str]:
    """Yield texts that a person reads or hears, piece by piece."""
    for element in root.iter():
        if not isinstance(element.tag, str):
            continue
        if element.tag not in _NOT_READ and element.text and element.text.strip():
            yield " ".join(element.text.split())
        if element.tail and element.tail.strip():
            yield " ".join(element.tail.split())
        for name in ("placeholder", "title", "alt", "aria-label", "value"):
            # Nobody reads what a radio button or a checkbox sends, only its label.
            unread = {"hidden", "radio", "checkbox"} if name == "value" else {"hidden"}
            if (value := element.get(name)) and element.get("type") not in unread:
                yield value if name != "value" or element.tag == "input" else ""
