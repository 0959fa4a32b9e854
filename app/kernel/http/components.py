"""Jinja extension that auto-imports the macros in ``templates/components``.

When a template is compiled, an import is added for each component that it calls but does not
define or import itself. Globals would not work: a context variable named ``table`` or ``notice``
would shadow the component, and a component would stand in for a variable that the view omitted.
"""

import re
from collections.abc import Callable
from functools import cached_property
from typing import Any

from jinja2.ext import Extension
from jinja2.runtime import Context, Macro

_COMMENT = re.compile(r"\{#.*?#\}", re.DOTALL)
_MACRO = re.compile(r"\{%-? macro (\w+)\(")
_PUBLIC_MACRO = re.compile(r"^\{% macro ([a-z]\w*)\(", re.MULTILINE)
_IMPORTED = re.compile(r"\{%-? from \S+ import (.*?)%\}")
_CALLED = re.compile(r"(?<![\w.|])(\w+)\(")


class ComponentContext(Context):
    """Calls a macro directly. Jinja first asks every callable what it takes, and a page has hundreds of calls."""

    def call(self, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        if type(function) is not Macro:
            return super().call(function, *args, **kwargs)
        kwargs.pop("_block_vars", None)
        kwargs.pop("_loop_vars", None)
        return function(self.eval_ctx, *args, **kwargs)


class ComponentsExtension(Extension):
    """Import the components that a template calls."""

    @cached_property
    def _paths(self) -> dict[str, str]:
        """Map each component's macro name to the template that defines it."""
        loader = self.environment.loader
        assert loader is not None  # noqa: S101 -- Flask always gives one
        return {
            macro: name
            for name in loader.list_templates()
            if name.startswith("components/")
            for macro in _PUBLIC_MACRO.findall(loader.get_source(self.environment, name)[0])
        }

    def preprocess(self, source: str, name: str | None, filename: str | None = None) -> str:  # noqa: ARG002
        """Prepend the imports without a newline, so that line numbers are preserved."""
        if not (name or "").endswith(".html"):
            return source
        code = _COMMENT.sub("", source)
        defined = {*_MACRO.findall(code), *re.findall(r"\w+", " ".join(_IMPORTED.findall(code)))}
        called = sorted(self._paths.keys() & set(_CALLED.findall(code)) - defined)
        return "".join(f'{{% from "{self._paths[macro]}" import {macro} %}}' for macro in called) + source
