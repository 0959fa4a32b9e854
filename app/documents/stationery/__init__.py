"""The office's own look in the Word templates: logotype, letterhead and restyled templates.

Pure functions of bytes. What is uploaded is checked and cleaned once (``received``, ``letterhead``,
``pictures``); ``dress`` then lays it over a template, and what comes out is one like any other.
The letterhead's header stands above Klubba's own lines and its footer below them, so page numbers
and the marks of attestation stay whatever the letterhead is like.
"""

import hashlib
from copy import deepcopy
from dataclasses import dataclass
from functools import lru_cache
from itertools import count
from typing import Any

from docx.document import Document as WordDocument
from docx.image.image import Image
from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.opc.packuri import PackURI
from docx.opc.part import Part, XmlPart
from docx.oxml import parse_xml
from docx.oxml.shape import CT_Inline
from docx.shared import Emu
from lxml import etree

from app.documents.engine.package import NAMES, Element, find, name, remove
from app.documents.engine.vocabulary import clean
from app.documents.stationery import boxes, placing, received, wordxml
from app.documents.stationery.letterhead import SAYS_AN_ADDRESS, references, shows_anything
from app.documents.stationery.looks import Styles, bring_styles, narrow_columns, take_look, theme_of
from app.documents.stationery.placing import Page, shows_logotype

_WIDEST, _HIGHEST = 2_160_000, 648_000  # EMU of a logotype: 6 cm by 1.8
_GAP = 120  # twips between the letterhead's lines and Klubba's
_TO_THE_TEXT = {"header": 280, "footer": 120}  # twips from one that has grown
_IGNORABLE = f"{{{NAMES['mc']}}}Ignorable"
_FIRST_DRAWING = 9000  # each has a number of its own in the document
_OWN_ADDRESSES = "./w:tbl[w:tblPr/w:tblCaption/@w:val = 'Förbundets adresser']"


@dataclass(frozen=True, slots=True)
class Dress:
    """What the office has uploaded, as it was cleaned; ``name`` is the association's."""

    name: str
    logotype: bytes | None = None
    letterhead: bytes | None = None


@lru_cache(maxsize=32)
def dress(template: bytes, delivered: bytes, worn: Dress) -> bytes:
    """Return a template with the office's look.

    What the office has changed in the template itself, seen against the ``delivered`` one, stays:
    a font, the margins, a header with a picture.
    """
    if worn.logotype is None and worn.letterhead is None:
        return template
    document = received.opened(template)
    _Dressing(document, worn).run(received.opened(delivered))
    return received.saved(document)


class _Letterhead:
    """What the pages of a letterhead show: the first as its first section, others as its last."""

    def __init__(self, content: bytes) -> None:
        self.document = received.opened(content)
        found = list(wordxml.sections(self.document))
        self.page = Page.of(found[0][0])
        self.styles = Styles(self.document)
        self.stories = found[-1][1] | {
            (side, "first"): found[0][1][side, "first"] for side in wordxml.SIDES
        }


class _Dressing:
    def __init__(self, document: WordDocument, worn: Dress) -> None:
        self.document, self.worn = document, worn
        self.styles = Styles(document)
        self.letterhead = _Letterhead(worn.letterhead) if worn.letterhead else None
        self.pictures: dict[str, Part] = {}
        self.numbers = count(_FIRST_DRAWING)

    def run(self, delivered: WordDocument) -> None:
        found = list(wordxml.sections(self.document))
        if self.letterhead:
            wanted = self.letterhead.styles.as_written()
            take_look(self.styles, wanted, Styles(delivered).look())
            self._take_margins(self.letterhead.page, Page.of(next(wordxml.sections(delivered))[0]))
        own = [part for _, shown in found for part in shown.values() if part]
        if any(shows_logotype(part.element) for part in own):
            return
        if self.letterhead:
            ours, theirs = theme_of(self.document), theme_of(self.letterhead.document)
            if ours and theirs and not theirs.rels:
                ours._blob = theirs.blob  # noqa: SLF001 -- it has no setter
            if wordxml.has_even_pages(self.letterhead.document):
                self.document.settings.odd_and_even_pages_header_footer = True
        rels = self.document.part.rels
        for key in [key for key, rel in rels.items() if rel.reltype in {RT.HEADER, RT.FOOTER}]:
            del rels[key]
        for number, (section, shown) in enumerate(found):
            self._section(section, shown, opens=number == 0)

    def _take_margins(self, wanted: Page, delivered: Page) -> None:
        found = [section for section, _ in wordxml.sections(self.document)]
        before = Page.of(found[0])
        if not before.has_sides_of(delivered) or any(Page.of(one) != before for one in found):
            return
        after = wanted.on(before)
        stories = {
            part for _, shown in wordxml.sections(self.document) for part in shown.values() if part
        }
        for root in (self.document.element, self.styles.root, *(part.element for part in stories)):
            placing.stretch(root, before, after)
        narrow_columns(self.styles, after.text / before.text)
        for section in found:
            after.write(section)

    def _section(self, section: Any, own: wordxml.Stories, *, opens: bool) -> None:
        """Give every kind of page in a section a new header and footer."""
        for old in find(section, "./w:headerReference | ./w:footerReference"):
            remove(old)
        section.titlePg_val = opens or wordxml.is_on(section, "./w:titlePg")
        used = {
            "default": True,
            "first": section.titlePg_val,
            "even": wordxml.has_even_pages(self.document),
        }
        for kind in (kind for kind in wordxml.PAGES if used[kind]):
            theirs = kind if opens or kind != "first" else "default"
            parts = {side: self._new_part(section, side, kind) for side in wordxml.SIDES}
            for side, part in parts.items():
                self._letterheads(part, side, theirs, Page.of(section))
            header, footer = parts["header"].element, parts["footer"].element
            room = placing.room(header, footer, Page.of(section))
            if theirs == "first" and self.worn.logotype and not shows_logotype(header):
                self._add_logotype(parts["header"], self.worn.logotype, room["header"])
                room["header"] = 0
            for side, part in parts.items():
                self._describe(part.element, side)
                self._add_own(part, side, own[side, kind], room[side])

    def _new_part(self, section: Element, side: str, kind: str) -> XmlPart:
        part: XmlPart
        part, key = getattr(self.document.part, f"add_{side}_part")()
        section.insert(0, wordxml.made(f'<w:{side}Reference w:type="{kind}" r:id="{key}"/>'))
        del part.element[:]
        return part

    def _letterheads(self, part: XmlPart, side: str, kind: str, page: Page) -> None:
        """Begin a header or footer with what the letterhead has there."""
        source = self.letterhead.stories[side, kind] if self.letterhead else None
        if self.letterhead is None or source is None or not shows_anything(source.element):
            return
        copies = self._copied(source, part)
        part.element.extend(copies)
        brought = bring_styles(part.element, self.letterhead.styles, self.styles)
        for root in (part.element, *brought):
            placing.stretch(root, self.letterhead.page, page)
        placing.move_floats(part.element, self.letterhead.page, page)

    def _copied(self, source: XmlPart, part: XmlPart) -> list[Element]:
        """Return copies of all in one part for another, with its pictures, links and prefixes."""
        roots = (part.element, source.element)
        wider = etree.Element(roots[0].tag, nsmap=roots[1].nsmap | roots[0].nsmap)
        ignorable = {prefix for root in roots for prefix in root.get(_IGNORABLE, "").split()}
        if ignorable:
            wider.set(_IGNORABLE, " ".join(sorted(ignorable)))
        wider.extend(roots[0])
        part._element = parse_xml(etree.tostring(wider))  # noqa: SLF001 -- it has no setter
        copy = deepcopy(source.element)
        for element, attribute, key in references(copy):
            if (rel := source.rels.get(key)) is None:
                continue
            target = rel.target_ref if rel.is_external else self._picture(rel.target_part)
            element.set(attribute, part.relate_to(target, rel.reltype, rel.is_external))
        return list(copy)

    def _picture(self, found: Part) -> Part:
        digest = hashlib.sha256(found.blob).hexdigest()[:16]
        place = PackURI(f"/word/media/brevmall-{digest}.{found.partname.ext}")
        return self.pictures.setdefault(digest, Part(place, found.content_type, found.blob))

    def _add_logotype(self, header: XmlPart, content: bytes, room: int) -> None:
        picture = Image.from_blob(content)
        scale = min(_WIDEST / picture.px_width, _HIGHEST / picture.px_height)
        wide, high = (Emu(int(dots * scale)) for dots in (picture.px_width, picture.px_height))
        kept = self._picture(Part(PackURI("/logotyp.png"), CT.PNG, content))
        key = header.relate_to(kept, RT.IMAGE)
        line = wordxml.made("<w:p><w:r><w:drawing/></w:r></w:p>")
        line[0][0].append(CT_Inline.new_pic_inline(1, key, "Logotyp", wide, high))
        # Below what floats, which would else be moved or covered.
        floats = find(header.element, ".//wp:anchor | .//w:pict | .//w:framePr")
        place = len(header.element) if floats else 0
        header.element[place:place] = [*([_space(room)] if room else []), line]

    def _describe(self, root: Element, side: str) -> None:
        """Give every picture and shape a number, and words for those who do not see it."""
        called = clean(self.worn.name)
        for drawing in find(root, ".//wp:docPr"):
            logotype = side == "header" and shows_logotype(find(drawing, "../../..")[0])
            said = "" if logotype else drawing.get("descr", "")
            drawing.set("descr", " ".join(said.replace("{", "").split()) or called)
            drawing.set("id", str(next(self.numbers)))
            drawing.attrib.pop("title", "")
        boxes.steady_boxes(root)
        for shape in find(root, ".//w:pict/v:*[@style][not(@alt)]"):
            shape.set("alt", called)

    def _add_own(self, part: XmlPart, side: str, own: XmlPart | None, room: int) -> None:
        """Put the template's own lines between the letterhead's and the text."""
        theirs = wordxml.words(part.element)
        lines = wordxml.made("<w:body/>")
        lines.extend(self._copied(own, part) if own else [])
        if SAYS_AN_ADDRESS.search(theirs) and side == "footer":
            for table in find(lines, _OWN_ADDRESSES):
                remove(table)
        if self.worn.name and self.worn.name.casefold() in theirs.casefold() and side == "header":
            for run in find(lines, "./w:p/w:r[count(w:t | w:tab) = 1][w:t = '{{forbund.namn}}']"):
                remove(run)
        blocks = list(lines)
        if len(part.element) or room:
            kept = blocks if shows_anything(lines) else []
            outer, inner = _space(room + _GAP), _space(_TO_THE_TEXT[side])
            blocks = [outer, *kept, inner] if side == "header" else [inner, *kept, outer]
        place = len(part.element) if side == "header" else 0
        part.element[place:place] = blocks
        if not len(part.element) or part.element[-1].tag != name("w:p"):
            part.element.append(_space(20))


def _space(twips: int) -> Element:
    return wordxml.made(
        f'<w:p><w:pPr><w:spacing w:line="{twips}" w:lineRule="exact"/></w:pPr></w:p>'
    )
