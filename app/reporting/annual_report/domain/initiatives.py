"""The annex on initiatives: the overview, then a section for each. Pure.

Participants and goals are taken from the computed tables, which have been through rule SMALL.
"""

import hashlib
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from app.finance.statements.domain.initiatives import AWAITED_GOALS_PREFIX, describe_attendance
from app.funding.figures.domain.exhibits import Cell, Chapter, Part, Table, iter_tables
from app.funding.figures.domain.small_groups import HIDDEN, format_count
from app.funding.ledger.domain.activities import Activity
from app.funding.reports.domain.results import COLUMNS
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText, has_own_blocks
from app.kernel.text.rich.stored_text import join_texts, read_value
from app.kernel.text.swedish import capfirst, format_day, join_words

TEXT_HEADINGS = {
    "description": "Om insatsen",
    "target_group": "Målgrupp",
    "events": "Det här har hänt",
    "outcome": "Resultat och fortsättning",
}
_FROM_REPORTS = ("events", "outcome")


@dataclass(frozen=True, slots=True)
class AcceptedReport:
    starts_on: date
    ends_on: date
    answers: Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class InitiativeFacts:
    """One initiative of a document's period; ``texts`` are the owner's, by ``TEXT_HEADINGS``."""

    id: int
    name: str
    owner: str
    direction: str
    starts_on: date
    ends_on: date
    texts: Mapping[str, str] = field(default_factory=dict)
    is_secret: bool = False  # its case is marked, or the minutes mask its name
    has_secret_papers: bool = False  # then it has no texts, and its goals are not printed
    activity: Activity | None = None
    is_own: bool = False  # the association's own project, which has no application
    participants_note: str = ""  # says that they cover part of the year, or are not accepted

    @property
    def checksum(self) -> str:
        """A hash of the owner's texts, to tell whether the office has reviewed this version."""
        content = json.dumps([self.texts, self.has_secret_papers], sort_keys=True)
        return hashlib.sha256(content.encode()).hexdigest()


def collect_texts(
    application: Mapping[str, Mapping[str, Any]], reports: Sequence[AcceptedReport], last_day: date
) -> dict[str, str]:
    """Collect the owner's texts from the application and the year's reports to ``last_day``."""
    reports = [report for report in reports if report.ends_on.year == last_day.year and report.ends_on <= last_day]
    events: dict[str, AcceptedReport] = {}
    for report in reports:
        if happened := (read_value(report.answers, "happened") or "").strip():
            events.setdefault(happened, report)
    paragraphs = [
        join_texts((f"**{_describe_months(report)}**", text), Notation.MARKED, "\n") if len(events) > 1 else text
        for text, report in events.items()
    ]
    outcome = (read_value(report.answers, name) for report in reports for name in ("learned", "taken_over"))
    about = application.get("initiative", {})
    texts = {
        "description": read_value(about, "summary") or about.get("in_short") or "",
        "target_group": read_value(application.get("target_group", {}), "description") or "",
        "events": join_texts(paragraphs, Notation.MARKED, "\n"),
        "outcome": join_texts(outcome, Notation.MARKED, "\n"),
    }
    return {name: normalise_text(text) for name, text in texts.items()}


def normalise_text(text: str) -> str:
    """Strip a plain text and unify its line breaks; rich text is returned unchanged."""
    return text if has_own_blocks(text) else "\n".join(text.strip().splitlines())


def _describe_months(report: AcceptedReport) -> str:
    pattern = "MMMM" if report.starts_on.year == report.ends_on.year else "MMMM y"
    months = dict.fromkeys(format_day(day, pattern) for day in (report.starts_on, report.ends_on))
    return capfirst("–".join(months))


@dataclass(frozen=True, slots=True)
class InitiativePage:
    """What is printed about one initiative.

    ``review`` is what the office saved: the ``checksum`` of the words it read, and its ``edits``,
    with the ``blocks`` of those that have their own.
    """

    facts: InitiativeFacts
    participants: Mapping[str, Cell]  # by the keys of COLUMNS
    goals: Table | None
    review: Mapping[str, Any]
    amounts: Table | None = None
    attended: int | None = None  # at its courses and other activities

    @property
    def is_reviewed(self) -> bool:
        return self.review.get("checksum") == self.facts.checksum

    @property
    def has_small_groups(self) -> bool:
        return any(cell.text == HIDDEN for cell in self.participants.values())

    @property
    def offered_texts(self) -> dict[str, str]:
        """The owner's words with the office's edits, as the office gets them to review."""
        return {
            **dict.fromkeys(TEXT_HEADINGS, ""),
            **self.facts.texts,
            **self.review.get("edits", {}),
            **{
                name: RichText.from_blocks(blocks, self.review["edits"][name])
                for name, blocks in self.review.get("blocks", {}).items()
            },
        }

    @property
    def printed_texts(self) -> dict[str, str]:
        """The texts to print, withholding unreviewed ones that may identify people (rule SMALL)."""
        withheld: Collection[str] = ()
        if not self.is_reviewed and self.facts.has_secret_papers:
            withheld = TEXT_HEADINGS
        elif not self.is_reviewed and self.has_small_groups:
            withheld = _FROM_REPORTS
        return {name: text for name, text in self.offered_texts.items() if text and name not in withheld}

    @property
    def needs_review(self) -> bool:
        return not self.is_reviewed and any(self.offered_texts.values())

    @property
    def chapter(self) -> Chapter:
        """The printed page; participants and goals are left out if papers are secret."""
        facts = self.facts
        period = f"{format_day(facts.starts_on)}–{format_day(facts.ends_on)}"
        parts: list[Part] = [
            f"{facts.direction} insats, {period}. Insatsägare: {facts.owner}.",
            *(_add_heading(TEXT_HEADINGS[name], text) for name, text in self.printed_texts.items()),
        ]
        if not facts.has_secret_papers:
            if sentences := " ".join(_describe_participants(self.participants, self.attended)):
                parts.append(f"# Deltagare\n{sentences} {facts.participants_note}".rstrip())
            parts += [self.goals] if self.goals else []
        parts += [self.amounts] if self.amounts else []
        return Chapter(facts.name, tuple(parts), level=2)


def carry_over_edits(reviews: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Keep the office's edits of the lasting texts for the next year, where they count as not yet reviewed."""
    carried: dict[str, Any] = {}
    for initiative_id, review in reviews.items():
        for part in ("edits", "blocks"):
            if lasting := {name: text for name, text in review.get(part, {}).items() if name not in _FROM_REPORTS}:
                carried.setdefault(initiative_id, {})[part] = lasting
    return carried


def _add_heading(heading: str, text: str) -> str:
    if has_own_blocks(text):
        return RichText.from_blocks([{"mellanrubrik": heading}, *text.blocks])
    return f"# {heading}\n{text}"


def _describe_participants(cells: Mapping[str, Cell], attended: int | None) -> Iterator[str]:
    """Yield Swedish sentences about the participant counts, skipping hidden ones."""
    counts = {name: cell.text for name, cell in cells.items() if cell.value}
    if "participants" in counts:
        genders = join_words(
            f"{counts[name]} {word}" for name, word in (("women", "kvinnor"), ("men", "män")) if name in counts
        )
        breakdown = f", varav {genders}" if genders else ""
        yield (f"Under redovisningsperioden hade insatsen {counts['participants']} deltagare{breakdown}.")
    if "ended" in counts:
        breakdown = f", varav {counts['to_work']} till arbete eller studier" if "to_work" in counts else ""
        yield f"Av deltagarna avslutades {counts['ended']}{breakdown}."
    if "volume" in counts:
        yield f"{counts['volume']} deltagare är redovisade bara som antal."
    if attended:
        yield describe_attendance(format_count(attended))


def build_pages(
    initiatives: Sequence[InitiativeFacts],
    computed: Sequence[Part],
    reviews: Mapping[str, Mapping[str, Any]],
    amounts: Mapping[int, Table],
    attended: Mapping[int, int | None] | None = None,
) -> list[InitiativePage]:
    """Return a page for each initiative that is not secret (rule O3)."""
    tables = {table.key: table for table in iter_tables([Chapter("", tuple(computed))])}
    return [
        InitiativePage(
            facts,
            _find_participants(tables.get("participants"), facts.id),
            tables.get(f"goals-{facts.id}") or tables.get(f"{AWAITED_GOALS_PREFIX}{facts.id}"),
            reviews.get(str(facts.id), {}),
            amounts.get(facts.id),
            attended.get(facts.id) if attended else None,
        )
        for facts in initiatives
        if not facts.is_secret
    ]


def _find_participants(table: Table | None, initiative_id: int) -> dict[str, Cell]:
    for row in table.rows if table else ():
        if table and row.key == f"initiative-{initiative_id}":
            cells = dict(zip(table.columns[1:], table.get_padded_cells(row), strict=True))
            return {name: cells[heading] for name, heading in COLUMNS.items() if heading in cells}
    return {}


def build_annex(heading: str, computed: Sequence[Part], pages: Sequence[InitiativePage]) -> tuple[Chapter, ...]:
    """Build the annex: the overview without its goal tables, then a section per initiative."""
    overview = tuple(part for part in computed if not (isinstance(part, Table) and part.key.startswith("goals-")))
    chapters = [page.chapter for page in pages]
    return (Chapter(heading, overview), *chapters) if overview or chapters else ()
