"""Every template may call a macro of ``templates/components`` by its name.

The imports are written in when a template is compiled, for the names that it calls and does not
define or import itself. Globals would not do: a value that a view calls ``table`` or ``notice``
would hide the component, and a component would stand in for a value that the view left out.
"""

import re
from functools import cached_property

from jinja2.ext import Extension

_COMMENT = re.compile(r"\{#.*?#\}", re.DOTALL)
_MACRO = re.compile(r"\{%-? macro (\w+)\(")
_OFFERED = re.compile(r"^\{% macro ([a-z]\w*)\(", re.MULTILINE)
_IMPORTED = re.compile(r"\{%-? from \S+ import (.*?)%\}")
_CALLED = re.compile(r"(?<![\w.|])(\w+)\(")


class Components(Extension):
    """Import the components that a template calls."""

    @cached_property
    def _homes(self) -> dict[str, str]:
        """The file of each component, by its name."""
        loader = self.environment.loader
        assert loader is not None  # noqa: S101 -- Flask always gives one
        return {
            macro: name
            for name in loader.list_templates()
            if name.startswith("components/")
            for macro in _OFFERED.findall(loader.get_source(self.environment, name)[0])
        }

    def preprocess(self, source: str, name: str | None, filename: str | None = None) -> str:  # noqa: ARG002
        """Put the imports before the first line, so that every line keeps its number."""
        if not (name or "").endswith(".html"):
            return source
        code = _COMMENT.sub("", source)
        own = {*_MACRO.findall(code), *re.findall(r"\w+", " ".join(_IMPORTED.findall(code)))}
        called = sorted(self._homes.keys() & set(_CALLED.findall(code)) - own)
        return "".join(f'{{% from "{self._homes[m]}" import {m} %}}' for m in called) + source
