"""The lines and comments of a Word file that has come back."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Remark:
    """A comment in Word's margin."""

    author: str
    text: str


@dataclass(frozen=True, slots=True)
class Line:
    """A paragraph up to a line break, or a table's row with tabs between its cells."""

    text: str
    style: str = ""
    is_heading: bool = False
    label: str = ""  # what automatic numbering puts in front
    remarks: tuple[Remark, ...] = ()
