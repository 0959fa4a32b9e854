"""Reads a page as a browser would and lists what is wrong with it."""

import re
from collections import Counter
from collections.abc import Callable, Iterator
from functools import lru_cache
from typing import cast
from urllib.parse import unquote
from xml.etree.ElementTree import Element

import lxml.html
import markupever
from lxml import etree

_NOT_REMEMBERED = {"off", "one-time-code", "username"}  # credentials are not saved with the form
_UNLABELLED = {"hidden", "submit", "button", "reset", "image"}
_REFERENCES = frozenset({"aria-describedby", "aria-labelledby", "aria-controls", "aria-owns"})
_ENGLISH = re.compile(
    r"\b(the|submit|cancel|delete|invalid|required|password|username|please|loading|warning|"
    r"this field|not found|log ?in|log ?out|save|edit|search|yes|settings|upload|download|"
    r"meeting|minutes|summons|agenda item|draft|unknown|undefined|null|true|false)\b",
    re.IGNORECASE,
)
_find_english = lru_cache(maxsize=20_000)(_ENGLISH.search)  # most texts recur on many pages
_FOREIGN = etree.XPath("//@lang[. != 'sv']/..")
_NONE = re.compile(r"\bNone\b")
_SOFT_HYPHEN = "\u00ad"  # where a long heading may break; a title never does
_NOT_READ = {"script", "style", "template"}
_READ_ATTRIBUTES = frozenset({"placeholder", "title", "alt", "aria-label", "value"})
_RETIRED_LABELS = {
    "Beslutsdag": "Beslutsdatum",
    "Flytta in": "Importera",
    "Huvudman": "Insatsägare",
    "Hämta som Word-dokument": "Hämta som Word",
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

Elements = list[tuple[str, dict[str, str]]]  # tag and attributes, which lxml makes anew at each access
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
    elements = [(element.tag, dict(attributes)) for element in root.iter() if (attributes := element.items())]
    faults += _check_headings(root)
    faults += _check_ids(elements)
    faults += _check_labels(root)
    faults += _check_targets(root, resolves)
    faults += _check_versioned_forms(root)
    faults += _check_inline_code(root, elements)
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


def _check_ids(elements: Elements) -> Iterator[str]:
    ids = Counter(attributes["id"] for _, attributes in elements if "id" in attributes)
    yield from (f"id {name!r} occurs {count} times" for name, count in ids.items() if count > 1)
    for tag, attributes in elements:
        for attribute in _REFERENCES.intersection(attributes):
            for name in attributes[attribute].split():
                if name not in ids:
                    yield f"{attribute} points at {name!r}, which is not there"
        if tag == "a" and (href := attributes.get("href", "")).startswith("#") and unquote(href[1:]) not in ids:
            yield f"a link points at {href!r}, which is not there"
        if tag == "label" and (target := attributes.get("for")) and target not in ids:
            yield f"a label points at {target!r}, which is not there"


def _check_labels(root: Element) -> Iterator[str]:
    named = {e.get("for") for e in root.iter("label") if text_of(e)}
    wrapped = {inner for e in root.iter("label") if text_of(e) for inner in e.iter() if inner is not e}
    for element in root.iter("input", "select", "textarea"):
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


def _check_inline_code(root: Element, elements: Elements) -> Iterator[str]:
    for tag, attributes in elements:
        for name, value in attributes.items():
            if name == "style" or name.startswith("on"):
                yield f"{tag} has an inline {name}"
            elif name == "href" and value.lower().startswith("javascript:"):
                yield "a link runs script"
    yield from ("a style element stands in the page" for _ in root.iter("style"))
    yield from ("a script stands in the page" for e in root.iter("script") if text_of(e) or not e.get("src"))


def _check_images_and_tables(root: Element) -> Iterator[str]:
    yield from (f"the picture {i.get('src')} has no alt" for i in root.iter("img") if "alt" not in i.attrib)
    for table in root.iter("table"):
        caption = table.find("caption")
        if caption is None or not text_of(caption):
            yield "a table has no caption"


def _check_wording(root: Element, *, foreign_words: bool) -> Iterator[str]:
    translated = {text for element in _FOREIGN(root) for text in _iter_visible_texts(element)}
    for text in _iter_visible_texts(root):
        if "None" in text and _NONE.search(text):
            yield f"the text {text!r} shows an empty value as None"
        if not foreign_words and text not in translated and (english := _find_english(text)):
            yield f"the text {text!r} holds the English {english[0]!r}"


def _find_retired_labels(root: Element) -> Iterator[str]:
    """Compare whole labels only, and skip users' text: documents, prose and a file's columns."""
    for element in root.iter(*_LABEL_TAGS, "th", "a"):
        if (label := text_of(element).replace(_SOFT_HYPHEN, "")) in _RETIRED_LABELS and _is_label(element):
            yield f"the label {label!r} is retired: write {_RETIRED_LABELS[label]}"


def _is_label(element: Element) -> bool:
    ancestors = list(element.iterancestors())
    if any(_USERS_TEXT_CLASSES.intersection(e.get("class", "").split()) for e in (element, *ancestors)):
        return False
    if element.tag == "a":
        return any(e.tag == "nav" for e in ancestors) or "button" in element.get("class", "").split()
    return element.tag != "th" or element.get("scope") == "col"


def _iter_visible_texts(root: Element) -> Iterator[str]:
    """Yield texts that a person reads or hears, piece by piece."""
    for element in root.iter(etree.Element):
        if (text := element.text) and (words := text.split()) and element.tag not in _NOT_READ:
            yield " ".join(words)
        if (tail := element.tail) and (words := tail.split()):
            yield " ".join(words)
        for name in _READ_ATTRIBUTES.intersection(element.keys()):
            # Nobody reads what a radio button or a checkbox sends, only its label.
            unread = {"hidden", "radio", "checkbox"} if name == "value" else {"hidden"}
            if (value := element.get(name)) and element.get("type") not in unread:
                yield value if name != "value" or element.tag == "input" else ""
