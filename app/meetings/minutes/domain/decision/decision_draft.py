"""What the secretary has entered of a decision, before motions and votes are applied. Pure.

The parts of a decision have keys that stay the same while it is edited, so that a motion or a
postponement can name them. The ruling is one part, however many att-satser it generates.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from app.association.register.domain.rulings import MatterRuling, ruling_to_json
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.terms import ClauseSource, Outcome

RULING_KEY = 0
_STANDARD = {standard_clauses.NOTED_CLAUSE: ClauseSource.NOTED, standard_clauses.FILED_CLAUSE: ClauseSource.FILED}


@dataclass(frozen=True, slots=True)
class DraftClause:
    """An att-sats that was proposed or typed, or that gives an assignment.

    One that is ``additional`` was typed beside a rejection or a postponement of the whole matter,
    and is no part of what was rejected or postponed.
    """

    key: int
    text: str
    source: ClauseSource = ClauseSource.FREE
    additional: bool = False


@dataclass(frozen=True, slots=True)
class Postponement:
    """A tabling or a referral back of some parts; without ``keys``, of the whole matter.

    One that is ``text_only`` comes from a § that says in free text what is postponed.
    """

    ending: Ending
    keys: tuple[int, ...] = ()
    text_only: bool = False

    @property
    def is_of_whole_matter(self) -> bool:
        return not self.keys


@dataclass(frozen=True, slots=True)
class Confirmation:
    """Somebody's answer about free text; ``digest`` is that of the decision that they read."""

    digest: str
    name: str
    statement: str
    upholds: bool = False  # it says that an earlier decision stands, and the § prints that


@dataclass(frozen=True, slots=True)
class Draft:
    clauses: tuple[DraftClause, ...] = ()
    ruling: MatterRuling | None = None
    ruling_if_rejected: MatterRuling | None = None
    outcome: Outcome = Outcome.NONE  # never a postponement
    postponements: tuple[Postponement, ...] = ()
    confirmation: Confirmation | None = None
    last_key: int = 0  # a key is never used again
    outcome_before: Outcome = Outcome.NONE  # what an untreated § gets back
    is_reworded: bool = False  # the secretary has said that the decision is the proposal in other words

    @property
    def parts(self) -> dict[int, str]:
        """What a motion or a postponement can be about: the first att-sats of each, by key."""
        ruling = {RULING_KEY: self.ruling.clauses[0]} if self.ruling else {}
        return ruling | {
            clause.key: clause.text
            for clause in self.clauses
            if not clause.additional and clause.source is not ClauseSource.ASSIGNMENT
        }

    @property
    def upholding(self) -> str:
        """The sentence that an earlier decision stands, if somebody has confirmed that."""
        return f"{self.confirmation.statement}." if self.confirmation and self.confirmation.upholds else ""

    def narrow(self, keys: Iterable[int]) -> tuple[int, ...]:
        """Return the keys in the order of the parts, or () if they cover the whole matter."""
        chosen = tuple(key for key in self.parts if key in set(keys))
        return () if len(chosen) == len(self.parts) else chosen

    def with_clause(self, text: str, source: ClauseSource, *, additional: bool = False) -> Self:
        """Append an att-sats; its key is the new ``last_key``."""
        clause = DraftClause(self.last_key + 1, text, source, additional)
        return replace(self, clauses=(*self.clauses, clause), last_key=clause.key)

    def without_clause(self, key: int | None) -> Self:
        return replace(self, clauses=tuple(clause for clause in self.clauses if clause.key != key))

    def with_typed(
        self, typed: Sequence[tuple[int | None, str]], *, shown_keys: Collection[int], additional: bool
    ) -> Self:
        """Replace the att-satser shown in the editor with the submitted (key, text) pairs.

        A text without a key is new, unless it is an unchanged one. All others keep their places.
        """
        editable = {c.key: c for c in self.clauses if c.source is not ClauseSource.ASSIGNMENT}
        claimed = {key for key, _ in typed}
        clauses: list[DraftClause] = []
        last_key = self.last_key
        for key, text in typed:
            unclaimed = (c for c in editable.values() if c.key in shown_keys and c.key not in claimed)
            stored = editable.get(key or 0) or next((c for c in unclaimed if c.text == text), None)
            if stored is None:
                last_key += 1
                clauses.append(DraftClause(last_key, text, additional=additional))
                continue
            del editable[stored.key]
            edited = replace(stored, text=text, source=ClauseSource.FREE)
            clauses.append(stored if stored.text == text else edited)
        placed = {clause.key for clause in clauses}
        for index, clause in enumerate(self.clauses):
            if clause.key not in placed and clause.key not in shown_keys:
                clauses.insert(index, clause)
        return replace(self, clauses=tuple(clauses), last_key=last_key)

    def with_postponement(self, ending: Ending, keys: Iterable[int] = ()) -> Self:
        """Postpone parts or the whole; parts postponed in another way stay as they are."""
        chosen = self.narrow(keys)
        others = [
            replace(other, keys=rest)
            for other in (self.postponements if chosen else ())
            if other.ending.outcome is not ending.outcome
            and (rest := tuple(key for key in other.keys if key not in chosen))
        ]
        postponements = (Postponement(ending, chosen), *others)
        return replace(self.with_outcome(Outcome.NONE), postponements=postponements)

    def with_outcome(self, outcome: Outcome) -> Self:
        """Return the draft with this outcome, and without its postponements."""
        return replace(self, outcome=outcome, postponements=(), outcome_before=Outcome.NONE)

    def as_untreated(self) -> Self:
        """Return the draft without a decision. It keeps an outcome that its att-satser alone would not bring back."""
        is_kept = self.outcome in {Outcome.FILED, Outcome.NOTED}
        before = self.outcome if is_kept else self.outcome_before
        return replace(self.with_outcome(Outcome.UNTREATED), outcome_before=before)

    def to_json(self) -> dict[str, Any]:
        confirmed = self.confirmation
        return {
            "clauses": [
                {"key": c.key, "text": c.text, "source": str(c.source), "additional": c.additional}
                for c in self.clauses
            ],
            "ruling": ruling_to_json(self.ruling),
            "ruling_if_rejected": ruling_to_json(self.ruling_if_rejected),
            "outcome": str(self.outcome),
            "postponements": [
                {"ending": p.ending.to_json(), "keys": list(p.keys), "text_only": p.text_only}
                for p in self.postponements
            ],
            "confirmation": confirmed
            and {"digest": confirmed.digest, "name": confirmed.name, "statement": confirmed.statement}
            | ({"upholds": True} if confirmed.upholds else {}),
            "last_key": self.last_key,
            **({} if self.outcome_before is Outcome.NONE else {"outcome_before": str(self.outcome_before)}),
            **({"is_reworded": True} if self.is_reworded else {}),
        }

    @classmethod
    def from_json(cls, stored: Mapping[str, Any]) -> Self:
        return cls(
            clauses=tuple(
                DraftClause(int(c["key"]), str(c["text"]), ClauseSource(c["source"]), c["additional"])
                for c in stored["clauses"]
            ),
            ruling=MatterRuling.from_json(stored["ruling"]),
            ruling_if_rejected=MatterRuling.from_json(stored["ruling_if_rejected"]),
            outcome=Outcome(stored["outcome"]),
            postponements=tuple(
                Postponement(Ending.from_json(p["ending"]), tuple(p["keys"]), p["text_only"])
                for p in stored["postponements"]
            ),
            confirmation=Confirmation(**stored["confirmation"]) if stored["confirmation"] else None,
            last_key=int(stored["last_key"]),
            outcome_before=Outcome(stored.get("outcome_before", Outcome.NONE)),
            is_reworded=bool(stored.get("is_reworded")),
        )


def draft_from_proposal(proposal: Sequence[str], ruling: MatterRuling | None = None) -> Draft:
    """Return the draft that a § begins with; the ruling's att-satser come first in a proposal."""
    texts = proposal[len(ruling.clauses) :] if ruling else proposal
    clauses = tuple(
        DraftClause(key, text, _STANDARD.get(text, ClauseSource.FREE)) for key, text in enumerate(texts, start=1)
    )
    return Draft(clauses, ruling, last_key=len(clauses))


def draft_from_text(clauses: Sequence[str], ending: Ending, *, proposal: Sequence[str], at_once: bool) -> Draft:
    """Return the draft of a § that is stored as text alone, as 0.1.0 and 0.2.0 stored it.

    An att-sats is linked to the §'s outcome only if it is exactly the one that the outcome
    generates. Everything else is free text.
    """
    texts = [text for text in clauses if not (at_once and text == standard_clauses.IMMEDIATE_CLAUSE)]
    if ending.outcome not in standard_clauses.RETURNS:
        return replace(draft_from_proposal(texts), outcome=ending.outcome)
    for exact in (ending, replace(ending, at_meeting=False)):
        if texts == [standard_clauses.outcome_clause(exact)]:
            return draft_from_proposal(proposal).with_postponement(exact)
        postponed = {standard_clauses.outcome_clause(exact, [text]): text for text in proposal}
        if keys := tuple(key for key, text in enumerate(texts, start=1) if text in postponed):
            draft = draft_from_proposal([postponed.get(text, text) for text in texts])
            return replace(draft, postponements=(Postponement(exact, keys),))
    postponement = Postponement(ending, text_only=True)
    return replace(draft_from_proposal(texts), postponements=(postponement,))
