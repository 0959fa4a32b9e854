"""Makes a page fail its test when it prints a name that nobody gave it."""

from jinja2 import Undefined, UndefinedError


class UnprintableUndefined(Undefined):
    """Unlike StrictUndefined it may be tested and looped over, as the components do with optional attributes."""

    __slots__ = ()

    def __str__(self) -> str:
        raise UndefinedError(
            f"A template prints an undefined value: {self._undefined_message}. "
            'Correct the name, pass it from the view, or write |default("") if it is optional.'
        )
