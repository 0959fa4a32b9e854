"""Findings in files, and which files are scanned while a page waits. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from app.documents.files.domain import CURRENT_FORMATS
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind

MAX_BYTES_AT_ONCE = 2_000_000  # of all the files that one page has to scan
PICTURE_ROW = (SensitiveKind.UNREAD, "", "bild")  # the result for every picture
COVERED_TEXT = "övertäckt text"  # stored in scans, and part of the keys of approvals
UNAPPLIED_REDACTION = "maskning som inte är verkställd"  # likewise
_HOW_TO_REDACT = (
    "Texten finns kvar i filen och kan kopieras, också om den är osynlig eller bortskuren. "
    "Radera orden i en kopia av originalet, eller skriv ut de maskade sidorna och skanna dem."
)

ScanRows = Sequence[Sequence[str]]  # [what, place in the file, text]


class Scan(NamedTuple):
    rows: ScanRows
    numbers: Sequence[Sequence[str]] = ()  # [place in the file, keyed hash] of each personnummer


UNREAD_SCAN = Scan([(SensitiveKind.UNREAD, "", "")])


class MessageFinding(NamedTuple):
    """``place`` is "bilaga 1, sidan 3", or empty for the message itself."""

    place: str
    text: str

    @property
    def where(self) -> str:
        return f"meddelandet, {self.place}" if self.place else "meddelandet"

    def find_filename(self, filenames: Sequence[str]) -> str:
        """Return the name of the attachment that it is in, or "". A scan has no names, since one may be sensitive."""
        for number, filename in enumerate(filenames, start=1):
            if f"{self.place},".startswith(f"{name_attachment(number)},"):
                return filename
        return ""


class MessageScreening(NamedTuple):
    """What the office is told about an e-mail and its attachments."""

    numbers: Sequence[MessageFinding] = ()
    unread: Sequence[MessageFinding] = ()
    is_waiting: bool = False


def name_attachment(number: int) -> str:
    return f"bilaga {number}"


def summarize_message(rows: ScanRows | None) -> MessageScreening:
    """Sort a message's scan. Comments and hidden content matter only when a file goes out."""
    if rows is None:
        return MessageScreening(is_waiting=True)
    return MessageScreening(
        numbers=[MessageFinding(place, text) for kind, place, text in rows if kind == SensitiveKind.PERSONAL_NUMBER],
        unread=[MessageFinding(place, text) for kind, place, text in rows if kind == SensitiveKind.UNREAD],
    )


@dataclass(frozen=True, slots=True)
class FileFinding(SensitiveFinding):
    """Something that a scan found in a file."""

    sha256: str = field(kw_only=True)

    @property
    def is_covered_text(self) -> bool:
        return self.what is SensitiveKind.HIDDEN and self.text in {COVERED_TEXT, UNAPPLIED_REDACTION}

    @property
    def advice(self) -> str:
        return _HOW_TO_REDACT if self.is_covered_text else super(FileFinding, self).advice

    @property
    def remedy(self) -> str:
        return _HOW_TO_REDACT if self.is_covered_text else super(FileFinding, self).remedy


@dataclass(frozen=True, slots=True)
class Unscreened(FileFinding):
    """Stands in for the findings of a file that has not been scanned. It cannot be approved."""

    @property
    def description(self) -> str:
        return f"{self.where}: inte kontrollerad ännu"

    @property
    def why(self) -> str:
        return "Filen läses bara efter inloggning tills kontrollen är klar."

    @property
    def advice(self) -> str:
        return "Ladda om sidan om en stund för att se resultatet."


@dataclass(frozen=True, slots=True)
class CopiedText(FileFinding):
    """Confidential words in a file. No scan stores them, so an erasure finds the approval by how its key begins."""

    def key(self, secret: str) -> str:
        return format_copy_prefix(self.sha256, secret) + super(CopiedText, self).key(secret)


def format_copy_prefix(sha256: str, secret: str) -> str:
    return SensitiveFinding(SensitiveKind.SECRECY, f"copy:{sha256}", "").key(secret)


def to_copied_text(sha256: str, finding: SensitiveFinding) -> CopiedText:
    return CopiedText(finding.what, finding.place, finding.where, finding.text, finding.whole, sha256=sha256)


def to_file_finding(sha256: str, name: str, kind: str, place: str, text: str) -> FileFinding:
    where = f"{name}, {place}" if place else name
    return FileFinding(SensitiveKind(kind), f"file:{sha256}:{place}", where, text, sha256=sha256)


def to_unscreened(sha256: str, name: str) -> Unscreened:
    return Unscreened(SensitiveKind.UNREAD, f"unscreened:{sha256}", name, sha256=sha256)


def is_picture(media_type: str) -> bool:
    """Whether the file is a picture, whose text the scan cannot read."""
    return media_type.startswith("image/")


def weigh(media_type: str, size: int) -> int:
    """Return what a file counts as against :data:`MAX_BYTES_AT_ONCE`. No page waits for a conversion."""
    if media_type in CURRENT_FORMATS:
        return MAX_BYTES_AT_ONCE + 1
    return 0 if is_picture(media_type) else size


def choose_files_to_scan_at_once(sizes: Mapping[str, int]) -> set[str]:
    """Return the smallest files that together fit in :data:`MAX_BYTES_AT_ONCE`, given sizes by SHA-256."""
    chosen, total = set(), 0
    for sha256 in sorted(sizes, key=lambda sha256: (sizes[sha256], sha256)):
        total += sizes[sha256]
        if total <= MAX_BYTES_AT_ONCE:
            chosen.add(sha256)
    return chosen
