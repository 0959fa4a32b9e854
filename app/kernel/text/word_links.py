"""The addresses of a Word file's links, and how they are written in plain text."""

import posixpath
import re
import zipfile
from collections.abc import Iterable, Iterator, Mapping

from lxml import etree

from app.kernel.text.notation import is_valid_link, normalize_link
from app.kernel.text.office_archive import parse_part
from app.kernel.text.word_styles import W

LINK_ID = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
WRITTEN_ADDRESS = re.compile(r" \((?:https?|mailto|tel):\S+\)")
_FIELD = re.compile(r'\s*HYPERLINK\s+"?([^"\s][^"\\]*)"?(?:\s*\\l\s+"([^"]*)")?')
_SHOWN_ADDRESS = re.compile(r"@|://|www\.")
_MAX_LENGTH = 2_083  # Word's own limit


def format_address(words: str, address: str) -> str:
    """Return the text that follows a link's words; none if they are an address, or the link leads to a local file."""
    if not address or not words.strip() or _SHOWN_ADDRESS.search(words):
        return ""
    address = normalize_link(address[:_MAX_LENGTH])
    address = re.sub(r"^(\w+://[^/]+)/(?=$|[?#])", r"\1", address)  # word processors add this slash when they save
    return f" ({address})" if is_valid_link(address) else ""


def read_targets(archive: zipfile.ZipFile, path: str) -> dict[str | None, str]:
    folder, name = posixpath.split(path)
    links = parse_part(archive, f"{folder}/_rels/{name}.rels").iterchildren("*")
    return {link.get("Id", ""): link.get("Target", "")[:_MAX_LENGTH] for link in links}


def iter_addresses(runs: Iterable[etree._Element], targets: Mapping[str | None, str]) -> Iterator[str]:
    """Yield the address of each run in a paragraph. A link is an element around its runs, or a field among them."""
    codes: list[str] = []  # of the open fields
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
