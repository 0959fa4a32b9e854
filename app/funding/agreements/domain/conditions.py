"""A ruling's conditions beside an agreement's own terms. They are joined only when printed. Pure."""

from dataclasses import dataclass
from itertools import takewhile

from app.association.register.domain.wording import format_as_subclause
from app.kernel.text.rich.notation import Block, Notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.swedish import capfirst


@dataclass(frozen=True, slots=True)
class Conditions:
    """The conditions as the ruling words them. ``whose`` is who decided, in the genitive."""

    texts: tuple[str, ...] = ()
    whose: str = ""

    @property
    def sentences(self) -> list[str]:
        return [capfirst(format_as_subclause(text)) for text in self.texts]

    @property
    def blocks(self) -> list[Block]:
        """The conditions as a list under the name of who decided; nothing if there are none."""
        points: list[Block] = [{"punkt": _end_sentence(sentence)} for sentence in self.sentences]
        return [{"mellanrubrik": f"{self.whose} villkor"}, *points] if points else []


def _end_sentence(sentence: str) -> str:
    return sentence if sentence.endswith(("!", "?")) else f"{sentence}."


def _read(terms: str) -> RichText:
    return RichText.from_text(terms, Notation.PASTED)


def _fold(sentence: str) -> str:
    return format_as_subclause(sentence).casefold()


def join_with_terms(conditions: Conditions, terms: str) -> list[Block]:
    """Return all that is printed under Villkor: the ruling's conditions, then the agreement's own."""
    own = _read(terms).blocks
    needs_heading = conditions.texts and own and "mellanrubrik" not in own[0]
    return [*conditions.blocks, *([{"mellanrubrik": "Övriga villkor"}] if needs_heading else []), *own]


def remove_copy(terms: str, conditions: Conditions) -> str:
    """Remove the copy of the conditions that 0.1.0–0.3.0 put first in a draft's terms.

    Only points that equal a condition go, so whatever the office has added or reworded stays.
    """
    first, *rest = _read(terms).blocks or [{}]
    if not first.get("stycke", "").endswith(" villkor:"):
        return terms
    points = list(takewhile(lambda block: "punkt" in block, rest))
    copied = set(map(_fold, conditions.texts))
    typed = [point for point in points if _fold(point["punkt"]) not in copied]
    if typed == points:
        return terms
    return RichText.from_blocks([*([first, *typed] if typed else []), *rest[len(points) :]])


def add_earlier_conditions(terms: str, conditions: Conditions, citation: str) -> str:
    """Add the conditions of an earlier ruling to the terms, unless these already quote them."""
    words = " ".join(terms.split()).casefold()
    missing = [sentence for sentence in conditions.sentences if sentence.casefold() not in words]
    return _read(terms).append(*({"punkt": f"{sentence} (enligt {citation})."} for sentence in missing))
