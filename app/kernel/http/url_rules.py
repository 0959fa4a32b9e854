"""URL rules that build their URLs without compiling code."""

from collections.abc import Callable
from typing import Any
from urllib.parse import quote

from werkzeug.routing import Rule

_PATH_SAFE = "!$&'()*+,/:;=@"


class PlainRule(Rule):
    """Builds a URL by joining its parts.

    Werkzeug compiles two functions for each rule, which is most of the time that creating the
    application takes.
    """

    def _compile_builder(self, append_unknown: bool = True) -> Callable[..., tuple[str, str]]:  # noqa: FBT001, FBT002
        if self.defaults or self.subdomain or self.host:
            return super()._compile_builder(append_unknown)
        parts = [
            (self._converters[text].to_url, text) if is_variable else (None, quote(text, _PATH_SAFE))
            for is_variable, text in self._trace[1:]  # the first one ends the empty domain
        ]

        def build(rule: Rule, /, **values: Any) -> tuple[str, str]:
            path = "".join([to_url(values[text]) if to_url else text for to_url, text in parts])
            if append_unknown and len(values) > len(rule.arguments):
                unknown = {name: values[name] for name in values if name not in rule.arguments}
                if query := self._encode_query_vars(unknown):
                    return "", f"{path}?{query}"
            return "", path

        return build
