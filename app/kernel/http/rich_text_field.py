"""The form field for running text: plain words in a textarea, their look in a hidden tree."""

import json
from typing import Any

from wtforms.utils import unset_value
from wtforms.validators import StopValidation, ValidationError

from app.kernel.http.fields import LongTextField, MaxLength
from app.kernel.text import cleaning
from app.kernel.text.rich import editor_tree
from app.kernel.text.rich.notation import Block, Notation
from app.kernel.text.rich.rich_text import RichText, has_words
from app.kernel.text.rich.stored_text import count_characters, is_plain

TREE_SUFFIX = "-tree"
MAX_COLUMNS = 30
MAX_CELLS = 5000  # of one table
MAX_FORMATS = 2000  # bold, italic and linked ranges in one paragraph or table
_MAX_TREE_LENGTH = 3_000_000  # characters of JSON
_UNREADABLE = "Formateringen gick inte att läsa. Texten finns kvar. Spara igen för att spara den utan formatering."
_TOO_LARGE = (
    f"En tabell får ha högst {MAX_COLUMNS} kolumner och {MAX_CELLS} celler. Dela upp den eller lägg den som bilaga."
)
_TOO_MANY_FORMATS = "Ett stycke eller en tabell har för mycket formatering. Dela upp texten."


class _VisibleLength(MaxLength):
    """Limits the characters that the writer sees."""

    def __call__(self, _form: Any, field: Any) -> None:
        if count_characters(field.data or "") > self.max:
            raise ValidationError(self.message or "")


class RichTextField(LongTextField):
    """Text with headings, lists, tables, links and emphasis. Its data is a ``RichText``.

    The posted words decide what the text says. They keep the look that the posted tree gives them,
    or without a tree the stored text (ADR 56).
    """

    data: str | None
    object_data: str | None
    length_validator = _VisibleLength
    parts_paragraphs = False

    def __init__(self, label: str, required: str | None = None, **kwargs: Any) -> None:
        super().__init__(label, required, **kwargs)
        self.filters = ()  # they would return the words alone
        self._posted_tree = self._problem = ""

    @property
    def tree_name(self) -> str:
        return f"{self.name}{TREE_SUFFIX}"

    @property
    def tree(self) -> str:
        """The JSON that the editor opens with."""
        if self._posted_tree and not isinstance(self.data, RichText):  # the words were refused
            return self._posted_tree[:_MAX_TREE_LENGTH]
        tree = editor_tree.build_tree(self._text.blocks)
        return json.dumps(tree, ensure_ascii=False, separators=(",", ":"))

    @property
    def has_formatting(self) -> bool:
        return not is_plain(self._text.blocks)

    @property
    def _text(self) -> RichText:
        return RichText.from_text(self.data or "", Notation.NONE)

    def _value(self) -> str:
        return self._text.words

    def process(self, formdata: Any, data: Any = unset_value, extra_filters: Any = None) -> None:
        self._posted_tree = formdata.get(self.tree_name, "") if formdata else ""
        self._problem = ""
        super().process(formdata, data, extra_filters)

    def process_data(self, value: str | None) -> None:
        self.data = value and RichText.from_text(value)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Combine the posted words with the posted or stored formatting; note any error."""
        if not valuelist:
            return
        stored, words = self._text, _clean_words(valuelist[0])
        if len(words) > 2 * self.limit:  # too long whatever its labels: refused at once, as it was posted
            self.data = words
            return
        displayed_text = self._read_tree() if self._posted_tree else stored
        if words == stored and displayed_text.normalized == stored.normalized:
            return  # older text, posted with its signs
        is_from_editor = bool(self._posted_tree) and has_words(displayed_text.blocks, words)
        if not (is_from_editor or self._problem) and words in (stored, stored.words):
            return  # the saved text, which the conflict page posts beside the writer's own tree
        text = displayed_text.retype(words)
        if is_from_editor and self.parts_paragraphs and is_plain(text.blocks):
            text = RichText("\n\n".join(block["stycke"] for block in text.blocks), text.blocks)
        if text.normalized != stored.normalized or text != cleaning.remove_unprintable(text):
            self.data = text
            self._problem = self._problem or next(filter(None, map(_check_size, text.blocks)), "")

    def _read_tree(self) -> RichText:
        """Parse the posted tree; if that fails, note the error and return empty text."""
        try:
            if len(self._posted_tree) <= _MAX_TREE_LENGTH:
                return RichText.from_blocks(editor_tree.parse_tree(json.loads(self._posted_tree)))
        except ValueError, RecursionError:
            pass
        self._problem = _UNREADABLE
        return RichText()

    def pre_validate(self, _form: Any) -> None:
        if self._problem:
            raise StopValidation(self._problem)


class ProseField(RichTextField):
    """Running text that pages show as it was typed when it has no blocks (``running_text``).

    The editor's plain paragraphs need none: blank lines part them. A plain string is read as older
    forms stored it.
    """

    parts_paragraphs = True

    def process_data(self, value: str | None) -> None:
        self.data = value and RichText.from_text(value, Notation.PASTED)


def _clean_words(text: str) -> str:
    """Normalize as other text, but keep tabs at the ends: they are empty cells."""
    return cleaning.clean_text(f".{text} .")[1:-1].strip(" \n") if text.strip() else ""


def _check_size(block: Block) -> str:
    """Return an error message if a block has too many cells or formats, otherwise ""."""
    if "tabell" in block:
        rows = block["stycke"].split("\n")
        columns = rows[0].count("\t") + 1
        if columns > MAX_COLUMNS or columns * len(rows) > MAX_CELLS:
            return _TOO_LARGE
    return _TOO_MANY_FORMATS if len(block.get("utseende", ())) > MAX_FORMATS else ""
