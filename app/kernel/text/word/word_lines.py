"""The lines and comments that are read from a Word file that a reviewer has edited and uploaded."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Remark:
    """A comment in Word's margin."""

    author: str
    text: str
    marked: tuple[str, ...] = ()  # the text that the comment is attached to, one string for each paragraph
    replies_to: str | None = None  # the author of the comment that it answers
    is_resolved: bool = False


@dataclass(frozen=True, slots=True)
class Line:
    """A paragraph up to a line break, or a table's row with tabs between its cells."""

    text: str
    style: str = ""
    is_heading: bool = False
    label: str = ""  # the number or bullet that Word generates in front of the text
    remarks: tuple[Remark, ...] = ()
    authors: tuple[str, ...] = ()  # of its tracked changes
    footnotes: tuple[str, ...] = ()  # the texts of its footnotes and endnotes
    level: int = 0  # how deeply it is nested in a list
