"""What other packages tell about a case: its decisions, its panels and its matter on an agenda. Pure."""

from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from app.association.register.domain.rulings import MatterRuling
from app.kernel.core.panels import PanelLink


@dataclass(frozen=True, slots=True)
class DecisionRecorded:
    """An attested § about a case.

    ``text_only`` is true of a § that was locked before rulings were stored with it.
    """

    case_id: int
    record_id: int
    meeting_on: date
    body_id: int
    body_name: str
    paragraph_label: str
    clauses: tuple[str, ...]
    paragraph_id: int | None = None
    ruling: MatterRuling | None = None
    text_only: bool = False


class DecisionCited(NamedTuple):
    """A decision as others name it: its record in the case, and the § ("§ 63")."""

    record_id: int
    paragraph_label: str
    # A decision from before Klubba has no record, and is identified by its date.
    earlier_on: date | None = None


@dataclass(frozen=True, slots=True)
class CasePanel:
    """What another package shows on the case's page; without links it is not shown."""

    heading: str = ""
    links: tuple[PanelLink, ...] = ()


@dataclass(frozen=True, slots=True)
class MeetingAhead:
    """A meeting whose agenda can still be written."""

    meeting_id: int
    held_on: date
    body_id: int
    body_name: str
    summoned: bool = False  # others read its agenda as it was sent
    is_board: bool = True


@dataclass(frozen=True, slots=True)
class MatterPaper:
    """A stored file that follows a case to a meeting, and what it is called there."""

    title: str
    file_version_id: int


@dataclass(frozen=True, slots=True)
class AgendaMatter:
    """A case as an agenda item; ``clauses`` are att-satser without the word "att".

    ``clauses`` follow those of the ``ruling``. ``lacks`` says in a few words what keeps a
    waiting one from being taken up.
    """

    case_id: int
    heading: str
    background: str = ""
    presenter: str = ""
    clauses: tuple[str, ...] = ()
    papers: tuple[MatterPaper, ...] = ()
    lacks: str = ""
    ruling: MatterRuling | None = None
    starts_anew: bool = False  # nothing follows from the item that its case last had


@dataclass(frozen=True, slots=True)
class RecusalHint:
    """Somebody who may be recused in a case, and what points to it (rules K12, K13)."""

    person_id: int
    name: str
    reason: str
    is_recorded: bool = False  # earlier in the case, and not only suspected
