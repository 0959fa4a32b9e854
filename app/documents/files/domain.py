"""Upload validation (name, size, content matching the extension) and filename helpers. Pure."""

import hashlib
import lzma
import re
import unicodedata
import zipfile
import zlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from io import BytesIO
from pathlib import PurePath
from urllib.parse import unquote

from lxml import etree

from app.kernel.core.errors import DomainError
from app.kernel.core.read_ahead import reusable
from app.kernel.text.charsets import detect_encoding
from app.kernel.text.old_office import DOC, PPT, XLS, sniff_compound_file
from app.kernel.text.safe_xml import parse_untrusted_xml
from app.kernel.text.spreadsheets import table_reader
from app.kernel.text.swedish import capfirst

MAX_UPLOAD_SIZE = 25 * 1024 * 1024  # bytes
MAX_UNPACKED = 500 * 1024 * 1024  # bytes; anything larger is treated as a zip bomb
MAX_FILENAME_LENGTH = 120  # characters, the extension included
_MAX_MANIFEST_SIZE = 1024 * 1024  # bytes of [Content_Types].xml

_OOXML = "application/vnd.openxmlformats-officedocument."
DOCX = f"{_OOXML}wordprocessingml.document"
XLSX = f"{_OOXML}spreadsheetml.sheet"
PPTX = f"{_OOXML}presentationml.presentation"
_ODF = "application/vnd.oasis.opendocument."
ODT, ODS, ODP = f"{_ODF}text", f"{_ODF}spreadsheet", f"{_ODF}presentation"
PDF, PNG, JPEG = "application/pdf", "image/png", "image/jpeg"
TIFF, HEIC = "image/tiff", "image/heic"
TXT, CSV = "text/plain", "text/csv"
LOGOTYPE, LETTERHEAD = "logotype", "letterhead"
EMAIL_KIND, EMAIL_ATTACHMENT_KIND = "epost", "epostbilaga"  # a saved e-mail, and a file that was taken out of one
RECEIVED_KIND = "inkommen_ansokan"  # uploaded by the office, to be registered as an application


@dataclass(frozen=True, slots=True)
class FileKind:
    """An accepted file type. ``words`` is its Swedish description, used in error messages."""

    extension: str
    media_type: str
    words: str


_KINDS = (
    FileKind("pdf", PDF, "en PDF-fil"),
    FileKind("docx", DOCX, "ett Word-dokument (.docx)"),
    FileKind("xlsx", XLSX, "en Excel-fil (.xlsx)"),
    FileKind("pptx", PPTX, "en PowerPoint-fil (.pptx)"),
    FileKind("doc", DOC, "ett äldre Word-dokument (.doc)"),
    FileKind("xls", XLS, "en äldre Excel-fil (.xls)"),
    FileKind("ppt", PPT, "en äldre PowerPoint-fil (.ppt)"),
    FileKind("odt", ODT, "ett OpenDocument-dokument (.odt)"),
    FileKind("ods", ODS, "ett OpenDocument-kalkylark (.ods)"),
    FileKind("odp", ODP, "en OpenDocument-presentation (.odp)"),
    FileKind("png", PNG, "en PNG-bild"),
    FileKind("jpg", JPEG, "en JPEG-bild"),
    FileKind("jpeg", JPEG, "en JPEG-bild"),
    FileKind("tif", TIFF, "en TIFF-bild"),
    FileKind("tiff", TIFF, "en TIFF-bild"),
    FileKind("heic", HEIC, "en HEIC-bild"),
    FileKind("txt", TXT, "en textfil (.txt)"),
    FileKind("csv", CSV, "en CSV-fil (.csv)"),
)
KINDS_BY_EXTENSION: Mapping[str, FileKind] = {kind.extension: kind for kind in _KINDS}
_DESCRIPTIONS = {kind.media_type: kind.words for kind in reversed(_KINDS)}
ACCEPT = ",".join(f".{kind.extension}" for kind in _KINDS)
"""For the ``accept`` attribute of a file field."""

CURRENT_FORMATS = {DOC: DOCX, XLS: XLSX, PPT: PPTX}
CONVERTED_PICTURES = frozenset({TIFF, HEIC})
COPIED_TYPES = frozenset({DOCX, XLSX, PPTX, ODT, ODS, ODP, *CURRENT_FORMATS, *CONVERTED_PICTURES})
"""What is shown and printed from a PDF copy."""
SCAN_TYPES = frozenset({PDF, JPEG, PNG, *CONVERTED_PICTURES})
"""What a scanned or photographed paper can be."""

OCTET_STREAM = "application/octet-stream"
_INCOMING_TYPES = {
    "msg": "application/vnd.ms-outlook",
    "eml": "message/rfc822",
    "rtf": "application/rtf",
    "zip": "application/zip",
}
_MACRO_EXTENSIONS = {"docm": "docx", "dotm": "docx", "xlsm": "xlsx", "xltm": "xlsx",
                     "pptm": "pptx", "potm": "pptx"}  # fmt: skip
_LEGACY_EXTENSIONS = {"dot": "docx", "rtf": "docx"}
_MAGIC = ((b"%PDF-", PDF), (b"\x89PNG\r\n\x1a\n", PNG), (b"\xff\xd8\xff", JPEG),
          (b"II*\x00", TIFF), (b"MM\x00*", TIFF))  # fmt: skip
_HEIC_HEAD = re.compile(rb".{4}ftyp(?:.{4}){0,8}?hei[cx]", re.DOTALL)  # as the main brand or a compatible one
_MAIN_PARTS = {
    f"{_OOXML}wordprocessingml.document.main+xml": DOCX,
    f"{_OOXML}spreadsheetml.sheet.main+xml": XLSX,
    f"{_OOXML}presentationml.presentation.main+xml": PPTX,
}
_MACRO_PARTS = re.compile(r"vbaproject|vbadata|macrosheets/|^basic/|^scripts/", re.IGNORECASE)
_PDF_END_MARKERS = (b"%%EOF", b"startxref")  # a complete PDF has one near its end
_PDF_TAIL_SIZE = 4096  # bytes searched; some programs write data after the end marker
_EXTENSION = re.compile(r"\.\w{1,10}$")
_WINDOWS_RESERVED = re.compile(r"con|prn|aux|nul|com\d|lpt\d", re.IGNORECASE)
_BINARY_CHARS = re.compile("[\x00-\x08\x0b\x0e-\x1f\x7f\ufffe\uffff]")

ALLOWED_TYPES_TEXT = (
    "PDF, Word, Excel, PowerPoint, OpenDocument, bild (.png, .jpg, .tiff, .heic) eller text (.txt, .csv)"
)

SENTENCES = {
    "documents.over_quota": (
        "Lagringsutrymmet räcker inte. Ett konto kan ladda upp högst {limit} MB på tolv månader. "
        "Ta bort bilagor som inte är inskickade, välj en mindre fil eller skicka den till kansliet."
    ),
    "documents.too_many_uploads": ("Du har laddat upp {limit} filer det senaste dygnet. Försök igen i morgon."),
    "documents.no_file": "Välj en fil.",
    "documents.empty": (
        "Filen {name} är tom. Öppna den i programmet där den skrevs, spara den på nytt och välj den igen."
    ),
    "documents.too_large": (
        "Filen {name} är {size} MB. Den får vara högst 25 MB. Dela upp den, eller spara den som PDF med mindre bilder."
    ),
    "documents.kind_not_allowed": (
        f"Filen {{name}} kan inte tas emot, eftersom filtypen inte är tillåten. Spara den som {ALLOWED_TYPES_TEXT}."
    ),
    "documents.old_office": ("Filen {name} är i ett äldre format. Öppna den och spara den som .{instead} eller PDF."),
    "documents.macros": (
        "Filen {name} innehåller makron, som kan skada den som öppnar filen. "
        "Spara den som .{instead} utan makron eller som PDF."
    ),
    "documents.not_what_it_says": (
        "Filen {name} är inte {said} utan {found}. Ge filen rätt namn, eller spara den på nytt i rätt format."
    ),
    "documents.unreadable": (
        "Filen {name} går inte att läsa som {said}. Den kan vara skadad eller ha fått fel namn. "
        "Öppna den, spara den på nytt och välj den igen."
    ),
    "documents.cut_off": (
        "Filen {name} går inte att öppna: slutet av den saknas. Hämta eller spara den på nytt och välj den igen."
    ),
    "documents.locked": ("Filen {name} är skyddad med lösenord. Ta bort lösenordet, spara filen och välj den igen."),
    "documents.pdf_no_program": (
        "Filen kan inte göras om till PDF, eftersom LibreOffice inte är installerat på servern. "
        "Be den som sköter servern installera libreoffice-writer-nogui."
    ),
    "documents.pdf_no_part": (
        "Filen kan inte göras om till PDF, eftersom en del av LibreOffice saknas på servern. Be "
        "den som sköter servern installera {package}."
    ),
    "documents.pdf_program_down": (
        "Filen kan inte göras om till PDF just nu, eftersom LibreOffice på servern inte fungerar."
    ),
    "documents.pdf_too_slow": "Filen tog för lång tid att göra om till PDF.",
    "documents.pdf_killed": "Omvandlingen till PDF avbröts på servern. Minnet kan ha tagit slut.",
    "documents.template_omits": (
        "Er egen mall för {kind} skriver inte ut fältet ”{path}”. Rätta mallen, eller gå tillbaka till standardmallen."
    ),
    "documents.pdf_failed": ("Filen gick inte att göra om till PDF. Den kan vara skadad eller skyddad med lösenord."),
    "documents.pdf_text_missing": (
        "En del av texten föll bort när filen gjordes om till PDF, så PDF-filen används inte. Word-filen är "
        "fullständig. Öppna den i Word, spara den som PDF och använd den PDF-filen i stället."
    ),
    "documents.pdf_not_whole": (
        "LibreOffice gjorde en PDF som inte innehåller dokumentets rubrik och början. Försök igen, "
        "och öppna dokumentet i Word om det händer igen."
    ),
    "documents.picture_damaged": "Bilden gick inte att göra om till PDF. Den kan vara skadad.",
    "documents.picture_too_large": (
        "Bilden är för stor för att göras om till PDF. Den får ha högst 200 sidor och 60 megapixlar per sida."
    ),
    "documents.picture_program_down": "Bilden kan inte göras om till PDF just nu, på grund av ett fel på servern.",
    "documents.macros_handed_on": (
        "Filen {name} innehåller makron och kan därför inte skickas vidare. "
        "Spara en kopia som PDF eller utan makron, och använd kopian."
    ),
    "documents.unusable": "{reasons}",
    "documents.no_renderer": ("Dokumentet {kind} går inte att göra från kommandoraden. Välj mellan: {known}."),
}


# Everything the standard library and lxml raise for corrupt, encrypted or unusual archives.
_ZIP_ERRORS = (
    zipfile.BadZipFile,
    zlib.error,
    lzma.LZMAError,
    EOFError,
    NotImplementedError,
    RuntimeError,
    OSError,
    ValueError,
    etree.XMLSyntaxError,
)


_UNSAFE_FILENAME_CHARS = re.compile(r'\s*[/\\:<>"|?*]+\s*')
_ANNEX_NUMBER = re.compile(
    r"^(?P<before>§\s*\d+[\s.,:_–—-]+)?"
    r"(?:bil(?:aga|\.)?[\s_]*(?:nr\.?\s*)?(?:\d{1,3}[a-z]?|(?-i:[A-Z]))|\d{1,2}\.(?=\s))"
    r"(?:[\s.,:_–—-]++|$)(?!\d{1,2}\s|(?:till|av|i)\b)",  # not an annex to another document
    re.IGNORECASE,
)


def clean_filename(name: str) -> str:
    """Make a filename safe for any file system or HTTP header: never empty, at most 120 chars.

    Removes directories, control and text direction characters, and characters Windows rejects.
    """
    basename = re.split(r"[/\\]", unicodedata.normalize("NFC", name))[-1]
    visible = "".join(c for c in basename if unicodedata.category(c) not in {"Cc", "Cf", "Cs", "Co", "Cn"})
    cleaned = re.sub(r"\s+", " ", re.sub(r'[<>:"|?*]', "", visible)).strip().rstrip(" .")
    match = _EXTENSION.search(cleaned)
    suffix = match[0] if match else ""
    stem = cleaned.removesuffix(suffix)[: MAX_FILENAME_LENGTH - len(suffix) - 1].strip(" .") or "fil"
    if _WINDOWS_RESERVED.fullmatch(stem.partition(".")[0].strip()):
        stem = f"_{stem}"
    return stem + suffix


def clean_filename_part(text: str) -> str:
    """Make user text usable in a filename without losing words: "SE/IPS" becomes "SE-IPS"."""
    return _UNSAFE_FILENAME_CHARS.sub("-", " ".join(text.replace('"', "").split())).strip("- ")


def strip_annex_number(text: str) -> str:
    """Strip a leading annex number from a title; annexes are numbered where they are listed."""
    return _ANNEX_NUMBER.sub(r"\g<before>", text.strip()).strip()


def choose_annex_title(title: str, filename: str, default: str = "Bilaga") -> str:
    """Return the typed title or else the filename's stem, without any annex number."""
    stem = PurePath(filename).stem.replace("_", " ")
    return strip_annex_number(title) or strip_annex_number(stem) or default


def get_extension(name: str) -> str:
    """Return the extension in lower case without the dot, or ""."""
    return name.rpartition(".")[2].lower() if "." in name else ""


def get_suffix(media_type: str) -> str:
    """Return the usual ending of an accepted type's files: ".docx"."""
    return next(f".{kind.extension}" for kind in _KINDS if kind.media_type == media_type)


def has_macros(content: bytes) -> bool:
    try:
        return sniff(content) == "macros"
    except _ZIP_ERRORS:
        return False


def validate_upload(filename: str, content: bytes) -> str:
    """Check an upload's size, type, macros and integrity, and return its media type.

    Raises:
        DomainError: on ``file`` if it is empty, larger than 25 MB, of a disallowed type, has
            macros, is password protected, is corrupt, or does not match its extension.
    """
    name = clean_filename(filename)
    check_size(name, content)
    kind = _get_file_kind(name)
    try:
        detected = sniff(content)
    except _ZIP_ERRORS:
        raise _upload_error("unreadable", name, said=kind.words) from None
    if detected == "macros":
        raise _upload_error("macros", name, instead=kind.extension)
    if detected == "locked" or (detected == "ole" and kind.media_type in {DOCX, XLSX, PPTX}):
        raise _upload_error("locked", name)
    if detected == TXT and kind.media_type == CSV:
        return CSV
    if detected == PDF == kind.media_type and not any(
        marker in content[-_PDF_TAIL_SIZE:] for marker in _PDF_END_MARKERS
    ):
        raise _upload_error("cut_off", name)
    if detected == kind.media_type:
        return detected
    if detected in _DESCRIPTIONS:
        raise _upload_error("not_what_it_says", name, said=kind.words, found=_DESCRIPTIONS[detected])
    raise _upload_error("unreadable", name, said=kind.words)


def detect_incoming_type(filename: str, content: bytes) -> str:
    """Return the media type of an incoming document, which is stored as is whatever its type.

    Raises:
        DomainError: on ``file`` if it is empty or larger than 25 MB.
    """
    name = clean_filename(filename)
    check_size(name, content)
    try:
        return validate_upload(name, content)
    except DomainError as error:
        is_truncated = error.code == "documents.cut_off"
        return PDF if is_truncated else _INCOMING_TYPES.get(get_extension(name), OCTET_STREAM)


def format_faults(name: str, faults: Sequence[str]) -> list[str]:
    """Format the reasons why a file was rejected, one Swedish sentence each."""
    first, *others = (fault if fault.endswith("?") else f"{fault}." for fault in faults)
    return [f"Filen {name} kan inte användas: {first}", *map(capfirst, others)]


def _upload_error(code: str, name: str, **details: object) -> DomainError:
    return DomainError(f"documents.{code}", field="file", name=name, **details)


def check_size(name: str, content: bytes) -> None:
    """Raise DomainError if the file is empty or larger than 25 MB."""
    if not content:
        raise _upload_error("empty", name)
    if len(content) > MAX_UPLOAD_SIZE:
        raise _upload_error("too_large", name, size=-(-len(content) // (1024 * 1024)))


def _get_file_kind(name: str) -> FileKind:
    """Return the kind for a name's extension; reject macro, legacy and unknown types."""
    extension = get_extension(name)
    if extension in _MACRO_EXTENSIONS:
        raise _upload_error("macros", name, instead=_MACRO_EXTENSIONS[extension])
    if extension in _LEGACY_EXTENSIONS:
        raise _upload_error("old_office", name, instead=_LEGACY_EXTENSIONS[extension])
    if extension not in KINDS_BY_EXTENSION:
        raise _upload_error("kind_not_allowed", name)
    return KINDS_BY_EXTENSION[extension]


@reusable
def sniff(content: bytes) -> str:
    """Detect the media type from the content. May also return "macros", "locked", "ole" or "" (unknown)."""
    for magic, media_type in _MAGIC:
        if content.startswith(magic):
            return media_type
    if content.startswith(table_reader.OLE_MAGIC):
        return sniff_compound_file(content)
    if _HEIC_HEAD.match(content):
        return HEIC
    if content.startswith(table_reader.ZIP_MAGIC):
        return _sniff_zip(content)
    return TXT if _is_text(content) else ""


def _sniff_zip(content: bytes) -> str:
    """Detect a zip's media type or "macros"; raise BadZipFile for a zip bomb."""
    with zipfile.ZipFile(BytesIO(content)) as archive:
        if sum(entry.file_size for entry in archive.infolist()) > MAX_UNPACKED:
            raise zipfile.BadZipFile("it unpacks to more than a document does")
        names = archive.namelist()
        if any(_MACRO_PARTS.search(name) for name in names):
            return "macros"
        if "[Content_Types].xml" in names:
            with archive.open("[Content_Types].xml") as part:
                return _sniff_ooxml(part.read(_MAX_MANIFEST_SIZE), names)
        if "mimetype" in names:
            with archive.open("mimetype") as part:
                return part.read(_MAX_MANIFEST_SIZE).decode("ascii", "replace").strip()
    return ""


def _sniff_ooxml(content_types_xml: bytes, names: Sequence[str]) -> str:
    """Detect the media type from the types that [Content_Types].xml gives to the parts that exist.

    Some programs declare a type for macros in every workbook.
    """
    root = parse_untrusted_xml(content_types_xml)
    by_name = {_normalise_part(e.get("PartName", "")): e.get("ContentType", "") for e in root.iter("{*}Override")}
    by_extension = {e.get("Extension", "").lower(): e.get("ContentType", "") for e in root.iter("{*}Default")}
    types = {by_name.get(_normalise_part(name)) or by_extension.get(get_extension(name), "") for name in names}
    if any("macroenabled" in content_type.lower() or "vbaproject" in content_type.lower() for content_type in types):
        return "macros"
    return next((media_type for part, media_type in _MAIN_PARTS.items() if part in types), "")


def _normalise_part(name: str) -> str:
    return unquote(name).replace("\\", "/").lstrip("/").lower()


def _is_text(content: bytes) -> bool:
    try:
        return not _BINARY_CHARS.search(content.decode(detect_encoding(content)))
    except UnicodeDecodeError:
        return False


def format_size(size: int) -> str:
    """Format a byte count for display: "120 kB", "2,4 MB"."""
    if size < 1_000_000:  # noqa: PLR2004 -- a megabyte
        return f"{max(1, round(size / 1000))}\u00a0kB"
    return f"{size / 1_000_000:.1f}\u00a0MB".replace(".", ",")


# The placeholder for every erased file, so that references still find a file (ADR 58).
MESSAGE_KIND = "meddelande"  # a typed message that Klubba has stored as a text file
ERASED_TITLE = "Gallrad fil"
ERASED_FILENAME = f"{ERASED_TITLE}.txt"
ERASED_CONTENT = "Filen är gallrad och finns inte längre.\n".encode()
ERASED_SHA256 = hashlib.sha256(ERASED_CONTENT).hexdigest()
