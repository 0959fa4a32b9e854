"""Which annex each number in an item's text means (ADR 64). Pure.

The text holds ordinary words. Beside it the item stores one ``Reference`` for each mention.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from enum import StrEnum
from operator import attrgetter
from typing import Any, NamedTuple, Self

from app.meetings.agenda.domain.annexes.annex_mentions import Mention, Wording, find_mentions, write_numbers

Numbering = Mapping[int, int]
"""The numbers of one item's annexes, by the annexes' ids."""

_IN_CONTEXT = attrgetter("number", "is_plain", "context")
_ANYWHERE = attrgetter("number", "is_plain")


class Tie(StrEnum):
    """How a number in the text is tied to an annex."""

    FOLLOWS = "follows"
    REMOVED = "removed"  # it followed an annex that the item no longer has
    AWAITS = "awaits"  # typed before the item had an annex with that number
    EARLY = "early"  # typed or pasted before it had any annex, so the writer saw none of Klubba's numbers
    TEXT = "text"  # older text, text from elsewhere, or worded as another document's annex
    KEPT = "kept"  # the writer has said that it stays as it is


_UNTIED = frozenset({Tie.AWAITS, Tie.EARLY})


@dataclass(frozen=True, slots=True)
class Reference:
    """What is known about one mention. It holds no typed words."""

    number: int  # as the text has it
    typed: int  # as the writer had it
    is_plain: bool
    context: int
    tie: Tie
    annex_id: int | None  # of mere text: the item's annex that had the number, to notice a change

    @property
    def key(self) -> str:
        """Names the reference in a button, whatever else is edited meanwhile."""
        return f"{self.context}-{self.typed}-{self.tie}"

    def is_doubtful(self, numbering: Numbering) -> bool:
        """Return whether a reader of the number may be led to the wrong document, or to none."""
        if self.tie is Tie.KEPT:
            return False
        return self.tie is Tie.REMOVED or self.annex_id is None or numbering.get(self.annex_id) != self.number


def parse_references(stored: Iterable[Mapping[str, Any]] | None) -> tuple[Reference, ...]:
    return tuple(Reference(**{**fields, "tie": Tie(fields["tie"])}) for fields in stored or ())


class Remark(NamedTuple):
    """A reference that the writer is told about: a doubtful one, or one that Klubba has renumbered."""

    mention: Mention
    reference: Reference
    is_warning: bool

    @property
    def text(self) -> str:
        """A sentence that goes on from the item's name."""
        number = self.reference.number
        if not self.is_warning:
            return f"hänvisar nu till bilaga {number}, som tidigare var bilaga {self.reference.typed}"
        if self.reference.tie is Tie.REMOVED:
            return f"hänvisar till en borttagen bilaga (bilaga {number})"
        return f"nämner bilaga {number}, som inte är kopplad till någon av ärendets bilagor"


@dataclass(frozen=True, slots=True)
class CitingText:
    """A wording, with a reference for each of its mentions."""

    wording: Wording
    references: tuple[Reference, ...]

    @classmethod
    def read(cls, wording: Wording, stored: Sequence[Reference], numbering: Numbering) -> Self:
        """Pair a stored text with its references. A mention that has none is mere text."""
        ids = _invert(numbering)
        return cls._pair(wording, stored, lambda mention: _build(mention, Tie.TEXT, ids.get(mention.number)))

    @classmethod
    def _pair(cls, wording: Wording, known: Sequence[Reference], build_new: Callable[[Mention], Reference]) -> Self:
        """Give each mention the known reference with its number, first by context and then without.

        Where it cannot be told which is which, the mentions become mere text, which is warned about.
        """
        mentions, unused = find_mentions(wording), list(known)
        paired: dict[int, Reference] = {}
        for key in (_IN_CONTEXT, _ANYWHERE):
            groups: dict[object, list[int]] = {}
            for index, mention in enumerate(mentions):
                if index not in paired:
                    groups.setdefault(key(mention), []).append(index)
            for group_key, indexes in groups.items():
                candidates = [reference for reference in unused if key(reference) == group_key]
                unused = [reference for reference in unused if key(reference) != group_key]
                is_unedited = key is _IN_CONTEXT and len(candidates) == len(indexes)
                if is_unedited or _are_interchangeable(candidates, len(indexes)):
                    for index, reference in zip(indexes, candidates, strict=False):
                        paired[index] = replace(reference, context=mentions[index].context)
                    unused += candidates[len(indexes) :]
                else:
                    paired |= {index: _build(mentions[index], Tie.TEXT) for index in indexes}
        return cls(wording, tuple(paired.get(index) or build_new(mention) for index, mention in enumerate(mentions)))

    def to_json(self) -> list[dict[str, Any]] | None:
        return [asdict(reference) for reference in self.references] or None

    def _with_references(self, references: Iterable[Reference]) -> Self:
        changed = tuple(references)
        return type(self)(write_numbers(self.wording, [reference.number for reference in changed]), changed)

    def follow(self, numbering: Numbering, *, added_id: int | None = None) -> Self:
        """Print each reference with its annex's current number. ``added_id`` is an annex that is new.

        Files are attached in any order, so an annex may have a cited number only in passing. Untied numbers therefore
        begin to follow once they are exactly those of the annexes that nothing follows. Until then one that matches
        only remembers its annex: it raises no question while that keeps the number, and is never rewritten.
        """
        followed_ids = {reference.annex_id for reference in self.references if reference.tie is Tie.FOLLOWS}
        free_ids = {number: annex_id for annex_id, number in numbering.items() if annex_id not in followed_ids}
        untied = [reference for reference in self.references if reference.tie in _UNTIED]
        has_lost_annex = any(reference.annex_id and reference.annex_id not in numbering for reference in untied)
        is_complete = not has_lost_annex and {reference.number for reference in untied} == free_ids.keys()

        def update(reference: Reference) -> Reference:
            if reference.tie in _UNTIED and is_complete:
                return replace(reference, tie=Tie.FOLLOWS, annex_id=free_ids[reference.number])
            if reference.tie is Tie.AWAITS and added_id and numbering[added_id] == reference.number:
                return replace(reference, tie=Tie.FOLLOWS, annex_id=added_id)
            if reference.annex_id is None and (reference.tie in _UNTIED or not reference.is_plain):
                return replace(reference, annex_id=free_ids.get(reference.number))
            if reference.tie is not Tie.FOLLOWS:
                return reference
            if reference.annex_id is not None and reference.annex_id in numbering:
                return replace(reference, number=numbering[reference.annex_id])
            return replace(reference, tie=Tie.REMOVED)

        return self._with_references(map(update, self.references))

    def as_shown(self, shown: Numbering) -> Self:
        """Return the text as a page has it that was opened while the annexes had these numbers."""

        def update(reference: Reference) -> Reference:
            if reference.tie in {Tie.FOLLOWS, Tie.REMOVED} and reference.annex_id and reference.annex_id in shown:
                return replace(reference, number=shown[reference.annex_id])
            return replace(reference, number=reference.typed) if reference.tie is Tie.FOLLOWS else reference

        return self._with_references(map(update, self.references))

    def edit(self, wording: Wording, shown: Numbering | None, numbering: Numbering) -> Self:
        """Return an edit of the text, which was typed beside annexes with the numbers ``shown``.

        This is where a reference is made. Without ``shown`` the text comes from elsewhere and makes none.
        """
        ids = _invert(numbering) | _invert(shown or {})

        def build_new(mention: Mention) -> Reference:
            annex_id = ids.get(mention.number)
            if not mention.is_plain:
                return _build(mention, Tie.TEXT, annex_id)
            if shown is None:
                return _build(mention, Tie.TEXT)
            if annex_id:
                return _build(mention, Tie.FOLLOWS, annex_id)
            return _build(mention, Tie.AWAITS if ids else Tie.EARLY)

        return self._pair(wording, (self if shown is None else self.as_shown(shown)).references, build_new)

    def carry(self, new_ids: Mapping[int, int]) -> Self:
        """Tie the references to the copies of their annexes; one whose annex was not copied is removed."""

        def update(reference: Reference) -> Reference:
            annex_id = None if reference.tie is Tie.REMOVED else new_ids.get(reference.annex_id or 0)
            return replace(reference, annex_id=annex_id, tie=Tie.TEXT if reference.tie in _UNTIED else reference.tie)

        return type(self)(self.wording, tuple(map(update, self.references)))

    def list_remarks(self, numbering: Numbering) -> list[Remark]:
        """Return what to tell the writer, once for mentions that read alike."""
        remarks: dict[str, Remark] = {}
        for mention, reference in zip(find_mentions(self.wording), self.references, strict=True):
            is_warning = reference.is_doubtful(numbering)
            if is_warning or reference.number != reference.typed:
                remarks.setdefault(reference.key, Remark(mention, reference, is_warning))
        return list(remarks.values())

    def quote_references(self, annex_id: int) -> list[str]:
        """Return the passages that follow an annex."""
        pairs = zip(find_mentions(self.wording), self.references, strict=True)
        return list(dict.fromkeys(m.quote for m, r in pairs if (r.tie, r.annex_id) == (Tie.FOLLOWS, annex_id)))

    def settle(self, key: str, annex_id: int | None, numbering: Numbering) -> Self:
        """Tie the remarked reference to an annex, or with None keep it as its writer had it."""

        def update(mention: Mention, reference: Reference) -> Reference:
            is_warning = reference.is_doubtful(numbering)
            if reference.key != key or not (is_warning or reference.number != reference.typed):
                return reference
            if annex_id is None:
                return _build(mention._replace(number=reference.number if is_warning else reference.typed), Tie.KEPT)
            if mention.is_fixed:
                return reference
            return _build(mention._replace(number=numbering[annex_id]), Tie.FOLLOWS, annex_id)

        return self._with_references(map(update, find_mentions(self.wording), self.references, strict=False))


def _are_interchangeable(candidates: Sequence[Reference], count: int) -> bool:
    """Return whether it makes no difference which of ``count`` mentions get these references."""
    if len({(reference.tie, reference.annex_id) for reference in candidates}) > 1:
        return False
    # A mention that is left over is taken as newly typed, and would follow an annex.
    return count <= len(candidates) or all(r.tie is Tie.FOLLOWS or not r.is_plain for r in candidates)


def _build(mention: Mention, tie: Tie, annex_id: int | None = None) -> Reference:
    return Reference(mention.number, mention.number, mention.is_plain, mention.context, tie, annex_id)


def _invert(numbering: Numbering) -> dict[int, int]:
    return {number: annex_id for annex_id, number in numbering.items()}
