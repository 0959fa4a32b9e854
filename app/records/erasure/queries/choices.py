"""What the office ticks: one typed text with the copies that stored links tie to it."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from app.records.erasure.queries.links import DOCUMENT, FILE, Ref

if TYPE_CHECKING:
    from app.records.erasure.queries.hits import Hit

COPY_TABLES = {
    FILE,
    DOCUMENT,
    "application_submission",
    "audit_entry",
    "audit_text",
    "earlier_wording",
    "outbox_message",
    "state_change",
}
_LOG_TABLES = {"audit_entry", "audit_text"}


@dataclass(frozen=True, slots=True)
class Choice:
    """A hit and its copies. A copy of several texts, such as a summons, goes with any of them."""

    hit: Hit
    copies: Sequence[Hit]

    @property
    def key(self) -> str:
        return self.hit.cell

    @property
    def hits(self) -> list[Hit]:
        return [self.hit, *self.copies]

    @property
    def folded_copies(self) -> list[tuple[Hit, int]]:
        return fold(self.copies)

    def count_copies_after(self, shown: int) -> int:
        """Count the copies that the first rows of ``folded_copies`` leave out."""
        return sum(count for _, count in self.folded_copies[shown:])


def list_choices(hits: Sequence[Hit]) -> list[Choice]:
    """Give each copy to the texts that share its nearest owner. Those without any are one choice together."""
    originals = [hit for hit in hits if hit.ref.table not in COPY_TABLES]
    by_owner: dict[Ref, list[Hit]] = defaultdict(list)
    for hit in originals:
        for owner in hit.owners:
            by_owner[owner].append(hit)
    copies, loose = defaultdict(list), []
    for copy in (hit for hit in hits if hit.ref.table in COPY_TABLES):
        sources = next((by_owner[owner] for owner in copy.owners if owner in by_owner), [])
        if copy.ref.table in _LOG_TABLES:  # all of a meeting's items are logged on the meeting
            sources = [source for source in sources if _quotes(copy, source)] or sources
        for source in sources:
            copies[source.cell].append(copy)
        if not sources:
            loose.append(copy)
    choices = [Choice(hit, copies[hit.cell]) for hit in originals]
    return [*choices, Choice(loose[0], loose[1:])] if loose else choices


def _quotes(copy: Hit, source: Hit) -> bool:
    if copy.excerpt is None or source.excerpt is None:
        return False
    return source.excerpt.sentence in copy.excerpt.before + copy.excerpt.found + copy.excerpt.after


def fold(hits: Sequence[Hit]) -> list[tuple[Hit, int]]:
    """Return each hit with the number that read alike, such as one e-mail to fourteen people."""
    looks = [(hit.label, hit.within, hit.excerpt, hit.remark, hit.file_case_id and hit.ref) for hit in hits]
    first_hits = dict(zip(reversed(looks), reversed(hits), strict=True))
    return [(first_hits[look], count) for look, count in Counter(looks).items()]
