"""A ruling as data, and what a meeting may ask of the matter that it rules on (ADR 52). Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, StrEnum, auto
from typing import Any, Protocol, Self

from app.association.register.domain.wording import word_as_release_4
from app.kernel.core.actor import Actor

Terms = Mapping[str, int | str | None]
"""The values of a ruling's fields by name: whole öre, text, or an ISO date."""

CONDITIONS = "conditions"
"""The term that holds a ruling's conditions, one on each line. Their paragraphs come last."""


class Verdict(StrEnum):
    ADOPT = "adopt"
    REJECT = "reject"
    REFER_BACK = "refer_back"
    TABLE = "table"

    @property
    def postpones(self) -> bool:
        """Whether the verdict refers the matter back or tables it."""
        return self in {Verdict.REFER_BACK, Verdict.TABLE}


@dataclass(frozen=True, slots=True)
class MatterRuling:
    """What is proposed, moved or decided about a matter, and the att-satser generated from it.

    ``version`` identifies the content of the budget or document that was ruled on. A ruling that
    postpones has the terms ``reason`` and ``until``.
    """

    verdict: Verdict
    terms: Terms = field(default_factory=dict)
    clauses: tuple[str, ...] = ()
    version: str = ""
    # Of a motion to change a decision, in a § without a proposal: that decision, "beslutet i § 5 den 3 mars 2027".
    replaces: str = field(default="", compare=False)

    def has_same_effect(self, other: MatterRuling | None) -> bool:
        """Return whether verdict, terms and version are equal; the wording is ignored."""
        effect = (self.verdict, self.terms, self.version)
        return other is not None and effect == (other.verdict, other.terms, other.version)

    def with_conditions(self, added: MatterRuling) -> Self:
        """Return the ruling with the conditions of another, except those that it has already."""
        own = str(self.terms.get(CONDITIONS) or "").splitlines()
        pairs = zip(str(added.terms[CONDITIONS]).splitlines(), added.clauses, strict=True)
        worded = set(word_as_release_4(self.clauses))  # which ignores a capital and a full stop
        new = {
            clause: condition
            for condition, clause in pairs
            if worded.isdisjoint(word_as_release_4([clause])) and condition not in own
        }
        terms = {**self.terms, CONDITIONS: "\n".join([*own, *new.values()])}
        return replace(self, terms=terms, clauses=(*self.clauses, *new))

    def to_json(self) -> dict[str, Any]:
        return {
            "verdict": str(self.verdict),
            "terms": dict(self.terms),
            "clauses": list(self.clauses),
            "version": self.version,
            **({"replaces": self.replaces} if self.replaces else {}),
        }

    @classmethod
    def from_json(cls, stored: Mapping[str, Any] | None) -> Self | None:
        if stored is None:
            return None
        verdict, clauses = Verdict(stored["verdict"]), tuple(map(str, stored["clauses"]))
        return cls(verdict, dict(stored["terms"]), clauses, str(stored["version"]), stored.get("replaces", ""))


def ruling_to_json(ruling: MatterRuling | None) -> dict[str, Any] | None:
    return ruling.to_json() if ruling else None


class TermType(Enum):
    MONEY = auto()
    TEXT = auto()
    DATE = auto()


@dataclass(frozen=True, slots=True)
class TermField:
    """One field of a ruling, and the verdicts that use it."""

    name: str
    label: str
    type: TermType
    verdicts: tuple[Verdict, ...]
    help: str = ""
    default: int | str | None = None
    row: int = 0  # Amounts with the same row number are shown side by side.
    is_change: bool = False  # The terms hold it only if it differs from the default. It is folded away.
    section: str = ""  # Such changes are folded once more under this heading, if they have one.


@dataclass(frozen=True, slots=True)
class FrameUse:
    """The öre that a ruling would take from a year's frame, and what decisions have left of that."""

    year: int
    ore: int
    left: int


class MatterStage(Enum):
    """The life cycle that applications, budgets and the year's documents share."""

    PREPARING = auto()
    WAITING = auto()
    ON_AGENDA = auto()
    DECIDED = auto()
    ENDED = auto()


class RuledMatter(Protocol):
    """The part of a matter that agendas and minutes use; ``decisions.matters`` has the rest."""

    @property
    def title(self) -> str:
        """The matter in running text: "ansökan Nästa steg"."""

    @property
    def names(self) -> tuple[str, ...]:
        """The names in its att-satser. Their spelling is no part of a ruling."""

    @property
    def path(self) -> str:
        """The path of its own page."""

    @property
    def stage(self) -> MatterStage: ...

    @property
    def version(self) -> str: ...

    @property
    def accepts_ruling(self) -> bool: ...

    @property
    def has_amendable_wording(self) -> bool:
        """Whether it is a file that the office corrects afterwards, if the board changes its wording."""

    @property
    def is_annulled(self) -> bool:
        """Whether a court has annulled its decision, so that the board may also postpone it."""

    @property
    def verdict_labels(self) -> Mapping[Verdict, str]:
        """What adopting and rejecting are called."""

    @property
    def fields(self) -> tuple[TermField, ...]: ...

    def is_decided_by(self, body_id: int) -> bool: ...

    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling:
        """Word an adoption or a rejection, whether or not its terms are valid."""

    def check_ruling(self, ruling: MatterRuling) -> None:
        """Raise a DomainError, on the name of a term if one is wrong, unless it can take effect."""

    def summarize(self, ruling: MatterRuling) -> str:
        """Return a line that helps to check the terms, such as their sum."""

    def list_frame_uses(self, ruling: MatterRuling) -> list[FrameUse]:
        """List what an adoption takes from each year that has a frame, beyond the ruling in effect."""

    def list_cautions(self, ruling: MatterRuling) -> list[str]:
        """Say where an adoption goes against what others have decided, or may not be what is meant."""

    def describe_between_meetings(self) -> list[str]:
        """Say what has been asked or decided between meetings without settling it, while it is pending."""

    def find_changed_proposal(self) -> MatterRuling | None:
        """Return the office's proposal, if it is no longer the one on the agenda."""

    def needs_annex(self, ruling: MatterRuling, proposed: MatterRuling | None) -> bool:
        """Say whether an adoption is of something else than the proposal's annex shows."""

    def store_annex(self, actor: Actor, ruling: MatterRuling) -> tuple[str, int]:
        """Return the title and file version id of the paper that shows what a ruling adopts."""

    def approve_numbers(self, actor: Actor, ruling: MatterRuling, reason: str) -> None:
        """Record why something in the terms only looks like a personnummer."""

    def list_worded_rulings(self) -> list[MatterRuling]:
        """List the rulings that a § of 0.1.0 and 0.2.0 may have been given, the proposal last."""

    def find_worded_ruling(self, clauses: Sequence[str]) -> MatterRuling | None:
        """Return the stated or proposed ruling whose exact att-satser a text begins with.

        It is for agenda items and §§ that 0.1.0 and 0.2.0 stored as text alone.
        """

    def find_latest_ruling(self) -> MatterRuling | None:
        """Return the ruling that has settled it, which a later § starts from."""

    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None:
        """Return the ruling in effect, if it rests on the § with this record."""
