"""What each kind of matter supplies to the life cycle that they share."""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import FrameUse, MatterRuling, MatterStage, TermField, Terms, Verdict
from app.association.register.services import hooks as register_hooks
from app.decisions.matters import queries
from app.decisions.matters.queries.appeals import has_annulled_decision
from app.decisions.matters.queries.between_meetings import describe_mentions, list_notes
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import memo


@dataclass(frozen=True, slots=True)
class Effect:
    """A ruling that has taken effect, and the record of the § that it rests on."""

    record_id: int
    ruling: MatterRuling
    ground: str = ""  # the log's sentence, if one person let it differ from the §
    kept_clauses: tuple[str, ...] = ()  # the matter's own copy of the §, for lack of the minutes


class Matter(ABC):
    """An application, a budget or one of the year's documents, seen from the board's table.

    The methods that ``RuledMatter`` has too are described there. A kind only keeps its own state:
    which § counts, and when, is decided in ``gate``, which alone calls the methods that apply a ruling.
    """

    # A budget and the year's documents set the association's goals and scope, or are the board's
    # own by statute, so they cannot be delegated (rule F17/K16).
    needs_meeting = True
    has_amendable_wording = False

    def __init__(self, session: Session, case_id: int) -> None:
        self.session, self.case_id = session, case_id

    @property
    @abstractmethod
    def title(self) -> str: ...

    @property
    @abstractmethod
    def stage(self) -> MatterStage: ...

    @property
    def names(self) -> tuple[str, ...]:
        return ()

    @property
    def version(self) -> str:
        return ""

    @property
    def accepts_ruling(self) -> bool:
        return self.stage in {MatterStage.WAITING, MatterStage.ON_AGENDA, MatterStage.DECIDED}

    @property
    def is_annulled(self) -> bool:
        return has_annulled_decision(self.session, self.case_id)

    @property
    def is_undecided(self) -> bool:
        """Whether it has been put forward and awaits its decision."""
        return self.stage in {MatterStage.WAITING, MatterStage.ON_AGENDA}

    @property
    def is_prepared(self) -> bool:
        return self.is_undecided

    @property
    def submitted_on(self) -> date | None:
        return None

    def describe_between_meetings(self) -> list[str]:
        if not self.is_undecided:
            return []
        sentences = [note.sentence for note in list_notes(self.session, self.case_id)]
        if self.own_name and self.submitted_on:
            sentences += describe_mentions(self.session, self.case_id, self.own_name, self.submitted_on)
        return sentences

    @property
    def own_name(self) -> str:
        """What people call it, if it has a name."""
        return ""

    def find_proposed_ruling(self) -> MatterRuling | None:
        return None

    def find_changed_proposal(self) -> MatterRuling | None:
        return None

    @property
    def verdict_labels(self) -> Mapping[Verdict, str]:
        return {Verdict.ADOPT: "Fastställa", Verdict.REJECT: "Inte fastställa"}

    @property
    def fields(self) -> tuple[TermField, ...]:
        return ()

    def is_decided_by(self, body_id: int) -> bool:
        return body_id == organisation.get_board(self.session).id

    @abstractmethod
    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling: ...

    def check_ruling(self, ruling: MatterRuling) -> None:
        if ruling.version != self.version:
            raise DomainError("matter.outdated")

    def has_moved_on(self, version: str, day: date) -> bool:  # noqa: ARG002
        """Whether a version that the board was given on that day has since been changed, withdrawn or adopted."""
        return (self.stage is MatterStage.PREPARING or version != self.version) and not self.list_effects()

    def summarize(self, ruling: MatterRuling) -> str:  # noqa: ARG002
        return ""

    def list_frame_uses(self, ruling: MatterRuling) -> list[FrameUse]:  # noqa: ARG002
        return []

    def list_cautions(self, ruling: MatterRuling) -> list[str]:  # noqa: ARG002
        return []

    def needs_annex(self, ruling: MatterRuling, proposed: MatterRuling | None) -> bool:
        return proposed is not None and ruling.version != proposed.version

    def store_annex(self, actor: Actor, ruling: MatterRuling) -> tuple[str, int]:
        raise NotImplementedError("a kind of matter that has versions supplies its annex")

    def approve_numbers(self, actor: Actor, ruling: MatterRuling, reason: str) -> None:  # noqa: B027
        """Approve suspect numbers in a ruling's text fields; by default there are none."""

    @abstractmethod
    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None: ...

    @abstractmethod
    def lock(self) -> None:
        """Lock the matter until the commit, and reload it."""

    @abstractmethod
    def call_up(self, actor: Actor, meeting_id: int) -> None:
        """Put the matter on an agenda, with its usual background and papers."""

    @abstractmethod
    def on_placed(self, actor: Actor | None, held_on: date) -> None:
        """Handle the matter being put on the deciding body's agenda for this day."""

    @abstractmethod
    def on_left(self, actor: Actor | None) -> None:
        """Handle the matter leaving the deciding body's agenda, so that it waits again."""

    def on_signed(self, signed: DecisionRecorded, *, is_decisive: bool) -> None:  # noqa: B027
        """Handle an attested § about the matter; ``is_decisive`` if it is the deciding one.

        Such a § gets a ruling, now or from two people.
        """

    @abstractmethod
    def on_adopted(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Put into effect a ruling that settles the matter."""

    @abstractmethod
    def on_returned(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Handle the matter being tabled or referred back."""

    def on_revised(
        self,
        actor: Actor | None,  # noqa: ARG002
        ruling: MatterRuling,  # noqa: ARG002
        signed: DecisionRecorded,  # noqa: ARG002
        *,
        clauses: Sequence[str],  # noqa: ARG002
        cause: str,  # noqa: ARG002
    ) -> None:
        """A new ruling replaces the one in effect. Only a kind that can be DECIDED gets one."""
        raise DomainError("matter.not_open")

    def on_decided_between_meetings(
        self,
        actor: Actor | None,  # noqa: ARG002
        ruling: MatterRuling,  # noqa: ARG002
        decision: DecisionRecorded,  # noqa: ARG002
    ) -> None:
        """Put into effect a ruling that settles the matter, which is on no agenda by now."""
        raise DomainError("authority.needs_meeting")

    def on_registration_undone(self, actor: Actor | None) -> None:  # noqa: ARG002
        """Take back a decision from outside Klubba that was registered by mistake."""
        raise DomainError("matter.not_open")

    @abstractmethod
    def list_printed_rulings(self) -> list[MatterRuling]:
        """List the rulings whose att-satser a § without a ruling of its own may hold exactly."""

    def may_rest_on_text(self, signed: DecisionRecorded) -> bool:  # noqa: ARG002
        """Tell whether a § that was signed as text alone may have decided the matter."""
        return True

    def list_worded_rulings(self) -> list[MatterRuling]:
        """List the rulings that an open item or § of an earlier release may have been given."""
        return self.list_printed_rulings()

    def find_latest_ruling(self) -> MatterRuling | None:
        effects = self.list_effects() if self.stage is MatterStage.DECIDED else []
        return effects[0].ruling if effects else None

    def find_worded_ruling(self, clauses: Sequence[str]) -> MatterRuling | None:
        """Find the ruling whose clauses begin these; None if already decided."""
        rulings = [] if self.stage is MatterStage.DECIDED else self.list_worded_rulings()
        return next((ruling for ruling in rulings if tuple(clauses[: len(ruling.clauses)]) == ruling.clauses), None)

    @abstractmethod
    def await_ruling(self, signed: DecisionRecorded | None) -> None:
        """Keep an attested § whose ruling two people have to state; None forgets it."""

    def stop_awaiting_ruling(self) -> None:
        self.await_ruling(None)

    @abstractmethod
    def find_awaiting(self) -> DecisionRecorded | None: ...

    @abstractmethod
    def list_effects(self) -> list[Effect]:
        """List the rulings that something still rests on, the latest first."""

    @property
    @abstractmethod
    def path(self) -> str:
        """The URL path of the matter's page."""

    @property
    def remedy(self) -> str:
        """Advice to the office on correcting a wrong decision, beyond a new ruling."""
        return ""

    def list_outside_adoptions(self) -> list[tuple[date, str]]:
        """List the days of adoptions that were registered without a §, with how their versions begin."""
        return []

    def compare_with_annexes(self, record_id: int, annexes: Sequence[Mapping[str, Any]]) -> str:  # noqa: ARG002
        """Say in a sentence how what a § put into effect differs from its annexes' data, or ""."""
        return ""

    def list_violations(self) -> list[tuple[str, str]]:
        """List the invariants of its own amounts that are broken, each with a sentence."""
        return []


def find_matter(session: Session, case_id: int | None) -> Matter | None:
    matter = register_hooks.find_matter(session, case_id)
    return matter if isinstance(matter, Matter) else None


def list_matters(session: Session) -> list[Matter]:
    """List the matters of all cases that are not voided, once for all of an audit's checks."""

    def load() -> list[Matter]:
        return [matter for case_id in queries.list_case_ids(session) if (matter := find_matter(session, case_id))]

    return memo.memoize(session, "matters", load)
