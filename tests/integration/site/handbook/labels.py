"""Collects the labels of the interface from its templates, modules and scripts.

A label is a whole string or the whole text of an element. "…" stands for a value that is filled in.
"""

import html
import re
from collections.abc import Iterator
from functools import cache

from jinja2 import Environment

from app.config import ROOT

VALUE = "…"
_BREAK = "\0"
# Running text may quote a label that no longer exists, and only screen readers get "visually-hidden".
_NOT_A_LABEL = re.compile(r'<(em|strong|i)>.*?</\1>|<span class="visually-hidden">.*?</span>', re.DOTALL)
# Skips comments and docstrings, and captures strings. Parsing every module would take seconds.
_PYTHON_TOKEN = re.compile(r'''#.*|"""[\s\S]*?"""|'(?:\\.|[^'\n])*'|"((?:\\.|[^"\n])*)"''')
_SCRIPT_LABEL = re.compile(r'\blabel: "([^"]*)"')
_NOT_INTERFACE = {"devtools", "kinds", "handbook", "notifications", "notifications.py", "cli.py"}


@cache
def collect_labels() -> frozenset[str]:
    texts = []
    for pattern, extract in (
        ("templates/**/*.html", extract_from_template),
        ("app/**/*.py", extract_from_module),
        ("static/js/**/*.js", _SCRIPT_LABEL.findall),
    ):
        for path in ROOT.glob(pattern):
            if _NOT_INTERFACE.isdisjoint(path.relative_to(ROOT).parts):
                texts += extract(path.read_text("utf-8"))
    return frozenset(map(normalize, texts))


def normalize(text: str) -> str:
    text = " ".join(html.unescape(text).replace("\u00ad", "").split())
    return re.sub(rf"{VALUE}(?: ?{VALUE})+", VALUE, re.sub(r"%[ds]|\{\}", VALUE, text))


def extract_from_template(source: str) -> Iterator[str]:
    markup = []
    for _line, kind, value in Environment().lex(source):
        if kind == "string":  # "Påminn " ~ name
            yield value[1:-1] + (VALUE if value[-2] == " " else "")
        else:
            markup.append({"data": value, "variable_begin": VALUE, "block_begin": _BREAK}.get(kind, ""))
    yield from re.split(rf"<[^<>]*>|{_BREAK}", _NOT_A_LABEL.sub(_BREAK, "".join(markup)))


def extract_from_module(source: str) -> Iterator[str]:
    for text in _PYTHON_TOKEN.findall(source):
        yield re.sub(r"\{[^{}]*\}", VALUE, text.replace(r"\u00ad", ""))
