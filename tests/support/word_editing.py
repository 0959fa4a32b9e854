"""Edit a Word file as a person does: by typing over, with tracked changes, and with comments."""

import subprocess
from copy import deepcopy
from io import BytesIO
from pathlib import Path

import docx
from docx.opc.packuri import PackURI
from docx.opc.part import Part
from docx.oxml import OxmlElement, parse_xml
from docx.oxml.ns import qn
from docx.text.paragraph import Paragraph

from app.documents.pdf.libreoffice import find_executable
from tests.factories.office_xml import NAMESPACES


class WordFile:
    """Each method finds its paragraph by words in it; the last one, so that a list of contents is passed over."""

    def __init__(self, content: bytes) -> None:
        self.document = docx.Document(BytesIO(content))

    def find(self, words: str) -> Paragraph:
        paragraphs = (Paragraph(element, self.document) for element in self.document.element.body.iter(qn("w:p")))
        return [paragraph for paragraph in paragraphs if words in paragraph.text][-1]

    def replace(self, old: str, new: str, *, tracked: bool = False) -> WordFile:
        run = next(run for run in self.find(old).runs if old in run.text)
        before, _, after = run.text.partition(old)
        run.text = before
        for text, change in reversed([(old * tracked, "w:del"), (new, "w:ins" * tracked), (after, "")]):
            piece = deepcopy(run.element)
            piece.text = text
            if text:
                run.element.addnext(_track(change, piece) if change else piece)
        return self

    def add(self, text: str, *, after: str, like: str = "") -> WordFile:
        added = Paragraph(deepcopy(self.find(like or after)._p), self.document)
        added.text = text
        self.find(after)._p.addnext(added._p)
        return self

    def add_xml(self, xml: str, *, after: str, numbering: str = "") -> WordFile:
        anchor = self.find(after)._p
        for block in reversed(parse_xml(f"<all {NAMESPACES}>{xml}</all>")):
            anchor.addnext(block)
        lists = self.document.part.numbering_part.element
        position = len(lists.findall(qn("w:abstractNum")))
        lists[position:position] = list(parse_xml(f"<all {NAMESPACES}>{numbering}</all>"))
        return self

    def delete(self, first: str, *, until: str = "") -> WordFile:
        """Delete a paragraph, or all from it up to another."""
        element = self.find(first)._p
        end = self.find(until)._p if until else element.getnext()
        while element is not end:
            following = element.getnext()
            element.getparent().remove(element)
            element = following
        return self

    def comment(self, text: str, *, at: str, author: str) -> WordFile:
        self.document.add_comment(self.find(at).runs, text=text, author=author)
        return self

    def add_part(self, name: str, xml: str) -> WordFile:
        part = Part(PackURI(f"/word/{name}.xml"), "application/xml", xml.encode(), self.document.part.package)
        self.document.part.relate_to(part, f"urn:{name}")
        return self

    def save(self) -> bytes:
        stream = BytesIO()
        self.document.save(stream)
        return stream.getvalue()


def _track(tag, run):
    change = OxmlElement(tag, {qn("w:id"): str(id(run) % 10**6), qn("w:author"): "Ordföranden"})
    for text in run.findall(qn("w:t")) if tag == "w:del" else ():
        text.tag = qn("w:delText")
    change.append(run)
    return change


def save_in_libreoffice(content: bytes, folder: Path, target: str = "docx") -> bytes:
    file = folder / "edited.docx"
    file.write_bytes(content)
    program = [find_executable(), f"-env:UserInstallation={(folder / 'profile').as_uri()}", "--headless"]
    subprocess.run(
        [*program, "--convert-to", target, "--outdir", folder / "saved", file], check=True, capture_output=True
    )
    return (folder / "saved" / f"edited.{target.partition(':')[0]}").read_bytes()
