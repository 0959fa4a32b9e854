"""Frozen facts about a year's package: meetings, cases, their documents, who signed them, the files."""

import re
import unicodedata
import uuid
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum

from app.kernel.core.actor import is_auditor, is_office, permission


class RecordKind(StrEnum):
    """What a document in the package is."""

    MINUTES = "Protokoll"
    IMMEDIATE = "Omedelbart justerad paragraf"
    CORRECTION = "Rättelse"
    PROOF = "Bevis om anslag"
    DELEGATED = "Beslut utanför sammanträde"
    PER_CAPSULAM = "Beslut per capsulam"
    YEAR_DOCUMENT = "Årets dokument"
    EARLIER = "Importerat protokoll"  # Archived unchanged: no PDF is made of it
    INCOMING = "Inkommen handling"
    OUTGOING = "Utgående handling"
    INTERNAL = "Upprättad handling"
    ROWS = "Uppgifter ur databasen"


@dataclass(frozen=True, slots=True)
class FileFacts:
    """A file's path in the representation, its description and its checksum."""

    path: str  # "data/2016-11/2016-11-18-styrelsen/01-protokoll/arkivexemplar.pdf"
    words: str  # "Arkivexemplar med förbundets sigill (PDF/A)"
    sha256: str
    size: int
    media_type: str
    created: datetime
    content: bytes | None = None  # of a file that is made for the package


@dataclass(frozen=True, slots=True)
class AgentFacts:
    """A person or body involved; ``kind`` is an ERMS term such as "main_signatory"."""

    kind: str
    name: str
    role: str = ""


@dataclass(frozen=True, slots=True)
class ActFacts:
    """An action on a document: a signature, or a posting with its appeal period."""

    text: str
    kind: str
    # Pairs of an ERMS date type ("main_signature") and a date
    days: tuple[tuple[str, date], ...]
    agents: tuple[AgentFacts, ...] = ()


@dataclass(frozen=True, slots=True)
class MarkFacts:
    """A confidentiality mark (rule O3): the provision, who marked it, what and when."""

    regulation: str
    explanation: str


@dataclass(frozen=True, slots=True)
class RecordFacts:
    """One document with its files; ``corrects`` is the key of what a rättelse is about."""

    key: str  # "minutes_version 3"
    kind: RecordKind
    title: str
    created: datetime
    decided_on: date
    identifier: str = ""  # Set, like ``files``, when the package is built
    files: tuple[FileFacts, ...] = ()
    agents: tuple[AgentFacts, ...] = ()
    acts: tuple[ActFacts, ...] = ()
    notes: tuple[str, ...] = ()
    corrects: str = ""
    e_signed: bool = False  # At least one signature was not made on paper
    sha256: str = ""  # of the very bytes that were signed
    number: str = ""  # in the register
    date_type: str = "decision_date"  # what ``decided_on`` is, in ERMS
    marks: tuple[MarkFacts, ...] = ()  # besides those of its aggregation


@dataclass(frozen=True, slots=True)
class AggregationFacts:
    """A meeting, a decision outside meetings or a case, with its documents."""

    identifier: str
    title: str
    body_name: str
    held_on: date
    case_number: str
    folder: str
    records: tuple[RecordFacts, ...]
    marks: tuple[MarkFacts, ...] = ()
    date_type: str = "decision_date"  # what ``held_on`` is, in ERMS
    is_open: bool = False


@dataclass(frozen=True, slots=True)
class PackageFacts:
    """The contents of a package; ``missing`` lists in Swedish what was not ready."""

    name: str
    year: int
    association: str
    organisation_number: str
    made_at: datetime
    aggregations: tuple[AggregationFacts, ...]  # of attested documents
    missing: tuple[str, ...] = ()
    cases: tuple[AggregationFacts, ...] = ()
    holdings: tuple[AggregationFacts, ...] = ()  # the preserved rows, and their files that are nowhere else

    @property
    def all_aggregations(self) -> tuple[AggregationFacts, ...]:
        return *self.aggregations, *self.cases, *self.holdings

    @property
    def files(self) -> list[FileFacts]:
        """List every file of the representation once, in order."""
        files_by_path: dict[str, FileFacts] = {}
        for aggregation in self.all_aggregations:
            for record in aggregation.records:
                for file in record.files:
                    files_by_path.setdefault(file.path, file)
        return list(files_by_path.values())

    @property
    def moment(self) -> str:
        """The creation time in XML format; the only thing that differs between exports."""
        return format_xml_datetime(self.made_at)

    @property
    def months(self) -> dict[date, list[AggregationFacts]]:
        """Return the aggregations by the first day of their month, in order."""
        aggregations_by_month: dict[date, list[AggregationFacts]] = {}
        for aggregation in sorted(self.aggregations, key=lambda aggregation: (aggregation.held_on, aggregation.folder)):
            aggregations_by_month.setdefault(aggregation.held_on.replace(day=1), []).append(aggregation)
        return aggregations_by_month


def format_xml_datetime(moment: datetime) -> str:
    """Format a UTC time for XML, to the second."""
    return f"{moment:%Y-%m-%dT%H:%M:%SZ}"


def slugify(text: str) -> str:
    """Return a name that every file system can hold: "Sammanträde §§ 1–2" as "sammantrade-1-2"."""
    ascii_text = unicodedata.normalize("NFKD", text).encode("ascii", "ignore").decode().lower()
    # The dash of a span of §§ is no ASCII, and would join the numbers.
    dashed = ascii_text if "–" not in text else slugify(text.replace("–", "-"))
    return re.sub(r"[^a-z0-9]+", "-", dashed).strip("-")


def format_package_name(organisation_number: str, year: int, *, complete: bool = True) -> str:
    """Return the package's name, which is also its folder: "arkiv-222000-0000-2016"."""
    owner = slugify(organisation_number) or "forbundet"
    return f"arkiv-{owner}-{year}" + ("" if complete else "-ofullstandigt")


def compute_stable_uuid(organisation_number: str, key: str) -> str:
    """Compute a UUID for the association's key that is the same in every export."""
    return str(uuid.uuid5(uuid.NAMESPACE_URL, f"klubba:{organisation_number}:{key}"))


def format_meeting_folder(held_on: date, name: str) -> str:
    """Return the folder of a meeting's documents: "data/2016-11/2016-11-18-styrelsen"."""
    return f"data/{held_on:%Y-%m}/{held_on.isoformat()}-{slugify(name)}"


SENTENCES = {
    "archive.nothing": "Det finns inga handlingar från {year} att arkivera.",
    "archive.incomplete": (
        "Arkivpaketet för {year} kan inte göras ännu: {missing}. Vänta tills PDF-filerna är "
        "gjorda, eller ange --incomplete för ett paket som märks som ofullständigt."
    ),
    "archive.faulty": "Arkivpaketet följer inte sitt schema och sparades inte: {fault}",
    "archive.not_ours": "Mappen {path} finns redan och är inget arkivpaket. Ange en annan plats.",
}


# See the last verification, the newest seal and the packages that have been made.
READ_TRUST = permission("archive.read", is_office, is_auditor)
# Get a task in "Att göra" when a verification has found a fault.
MEND = permission("archive.mend", is_office)
