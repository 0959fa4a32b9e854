"""Find the addresses of a Word file's links, so that its plain text can show a link as "words (address)"."""

import posixpath
import re
import zipfile
from collections.abc import Iterable, Iterator, Mapping

from lxml import etree

from app.kernel.text.office_archive import parse_part
from app.kernel.text.rich.notation import is_valid_link, normalize_link
from app.kernel.text.word.word_styles import W

LINK_ID = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
WRITTEN_ADDRESS = re.compile(r" \((?:https?|mailto|tel):\S+\)")
# A link's field code: HYPERLINK "address" \l "anchor"
_FIELD = re.compile(r'\s*HYPERLINK\s+"?([^"\s][^"\\]*)"?(?:\s*\\l\s+"([^"]*)")?')
_SHOWN_ADDRESS = re.compile(r"@|://|www\.")
_MAX_LENGTH = 2_083  # Word's own limit


def format_address(words: str, address: str) -> str:
    """Return " (address)" to follow a link's words; "" if they already show an address, or it is a local file."""
    if not address or not words.strip() or _SHOWN_ADDRESS.search(words):
        return ""
    address = normalize_link(address[:_MAX_LENGTH])
    address = re.sub(r"^(\w+://[^/]+)/(?=$|[?#])", r"\1", address)  # word processors add this slash when they save
    return f" ({address})" if is_valid_link(address) else ""


def read_targets(archive: zipfile.ZipFile, path: str) -> dict[str | None, str]:
    """Map the relationship ids of the part at ``path`` to their addresses. A w:hyperlink has only such an id."""
    folder, name = posixpath.split(path)
    links = parse_part(archive, f"{folder}/_rels/{name}.rels").iterchildren("*")
    return {link.get("Id", ""): link.get("Target", "")[:_MAX_LENGTH] for link in links}


def iter_addresses(runs: Iterable[etree._Element], targets: Mapping[str | None, str]) -> Iterator[str]:
    """Yield the address of each run of text in a paragraph, or "" for a run outside any link.

    A link is either an element around its runs (w:hyperlink or w:fldSimple), or a field among them. Such a field
    reaches from a "begin" to an "end" w:fldChar, has its code in pieces of w:instrText, and may contain other fields.
    """
    codes: list[str] = []  # of the fields that have begun but not ended, the outermost first
    for run in runs:
        for child in run.iterchildren(f"{W}fldChar", f"{W}instrText"):
            step = child.get(f"{W}fldCharType")
            if step == "begin":
                codes.append("")
            elif codes and step == "end":
                codes.pop()
            elif codes:
                codes[-1] = (codes[-1] + (child.text or ""))[:_MAX_LENGTH]
        link = next(run.iterancestors(f"{W}hyperlink", f"{W}fldSimple"), None)
        if link is None:
            yield _parse_field(codes[0]) if codes else ""
        elif link.tag == f"{W}fldSimple":
            yield _parse_field(link.get(f"{W}instr", ""))
        else:
            yield _add_anchor(targets.get(link.get(LINK_ID), ""), link.get(f"{W}anchor"))


def _parse_field(code: str) -> str:
    match = _FIELD.match(code[:_MAX_LENGTH])
    return _add_anchor(match[1].strip(), match[2]) if match else ""


def _add_anchor(address: str, anchor: str | None) -> str:
    return f"{address}#{anchor[:_MAX_LENGTH]}" if address and anchor else address
