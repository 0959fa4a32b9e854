"""Apply the office's logotype and letterhead to Word templates. Pure functions of bytes.

Uploads are validated and cleaned once (``uploads``, ``cleaning``, ``images``). ``apply_branding``
then merges them into a template, and the result is an ordinary template. The letterhead's header
goes above Klubba's own lines and its footer below them, so page numbers and attestation marks
survive any letterhead.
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

from app.documents.letterhead import page_layout, text_boxes, uploads, wordxml
from app.documents.letterhead.cleanup import CONTACT_DETAILS, find_references, has_visible_content
from app.documents.letterhead.page_layout import Page, has_logotype
from app.documents.letterhead.styles import (
    Styles,
    apply_typography,
    find_theme,
    import_styles,
    shrink_fixed_width_fonts,
)
from app.documents.word.ooxml import NAMESPACES, Element, find, qname, remove
from app.kernel.text.cleaning import remove_unprintable

_MAX_LOGO_WIDTH, _MAX_LOGO_HEIGHT = 2_160_000, 648_000  # EMU: 6 by 1.8 cm
_GAP = 120  # twips between the letterhead's lines and Klubba's
_BODY_GAP = {"header": 280, "footer": 120}  # twips, when a header or footer has grown
_IGNORABLE = f"{{{NAMESPACES['mc']}}}Ignorable"
_FIRST_DRAWING_ID = 9000  # drawing ids must be unique in the document
_ADDRESS_TABLE = "./w:tbl[w:tblPr/w:tblCaption/@w:val = 'Förbundets adresser']"


@dataclass(frozen=True, slots=True)
class Branding:
    """The office's cleaned uploads. ``name`` is the association's name."""

    name: str
    logotype: bytes | None = None
    letterhead: bytes | None = None


@lru_cache(maxsize=32)
def apply_branding(template: bytes, default_template: bytes, branding: Branding) -> bytes:
    """Return the template with the office's logotype and letterhead applied.

    Anything the office has changed in the template itself, compared with the ``default_template``,
    is preserved: a font, the margins, a header with an image.
    """
    if branding.logotype is None and branding.letterhead is None:
        return template
    document = uploads.open_docx(template)
    _BrandingApplier(document, branding).apply(uploads.open_docx(default_template))
    return uploads.to_bytes(document)


class _Letterhead:
    """An opened letterhead. The first page follows its first section, other pages its last."""

    def __init__(self, content: bytes) -> None:
        self.document = uploads.open_docx(content)
        sections = list(wordxml.iter_sections(self.document))
        self.page = Page.from_section(sections[0][0])
        self.styles = Styles(self.document)
        self.stories = sections[-1][1] | {(side, "first"): sections[0][1][side, "first"] for side in wordxml.SIDES}


class _BrandingApplier:
    def __init__(self, document: WordDocument, branding: Branding) -> None:
        self.document, self.branding = document, branding
        self.styles = Styles(document)
        self.letterhead = _Letterhead(branding.letterhead) if branding.letterhead else None
        self.images: dict[str, Part] = {}
        self.drawing_ids = count(_FIRST_DRAWING_ID)

    def apply(self, default_template: WordDocument) -> None:
        """Apply the letterhead's fonts and margins, then rebuild headers and footers.

        They are not rebuilt if the template's own headers or footers have a logotype.
        """
        sections = list(wordxml.iter_sections(self.document))
        if self.letterhead:
            typography = self.letterhead.styles.infer_typography()
            apply_typography(self.styles, typography, Styles(default_template).read_typography())
            self._apply_margins(
                self.letterhead.page, Page.from_section(next(wordxml.iter_sections(default_template))[0])
            )
        template_parts = [part for _, stories in sections for part in stories.values() if part]
        if any(has_logotype(part.element) for part in template_parts):
            return
        if self.letterhead:
            template_theme, letterhead_theme = (find_theme(self.document), find_theme(self.letterhead.document))
            if template_theme and letterhead_theme and not letterhead_theme.rels:
                template_theme._blob = letterhead_theme.blob  # noqa: SLF001 -- it has no setter
            if wordxml.has_even_pages(self.letterhead.document):
                self.document.settings.odd_and_even_pages_header_footer = True
        rels = self.document.part.rels
        for key in [key for key, rel in rels.items() if rel.reltype in {RT.HEADER, RT.FOOTER}]:
            del rels[key]
        for index, (section, stories) in enumerate(sections):
            self._rebuild_section(section, stories, is_first=index == 0)

    def _apply_margins(self, page: Page, default: Page) -> None:
        """Adopt the letterhead's margins and rescale, unless the template has its own."""
        sections = [section for section, _ in wordxml.iter_sections(self.document)]
        before = Page.from_section(sections[0])
        if not before.has_same_side_margins(default) or any(Page.from_section(other) != before for other in sections):
            return
        after = page.with_paper_size(before)
        stories = {part for _, by_page in wordxml.iter_sections(self.document) for part in by_page.values() if part}
        for root in (self.document.element, self.styles.root, *(part.element for part in stories)):
            page_layout.scale_widths(root, before, after)
        shrink_fixed_width_fonts(self.styles, after.text_width / before.text_width)
        for section in sections:
            after.write_margins(section)

    def _rebuild_section(self, section: Any, template_stories: wordxml.Stories, *, is_first: bool) -> None:
        """Create a new header and footer for each page type that the section uses."""
        for reference in find(section, "./w:headerReference | ./w:footerReference"):
            remove(reference)
        section.titlePg_val = is_first or wordxml.is_on(section, "./w:titlePg")
        used = {"default": True, "first": section.titlePg_val, "even": wordxml.has_even_pages(self.document)}
        for kind in (kind for kind in wordxml.PAGE_TYPES if used[kind]):
            source_kind = kind if is_first or kind != "first" else "default"
            parts = {side: self._add_part(section, side, kind) for side in wordxml.SIDES}
            for side, part in parts.items():
                self._copy_letterhead(part, side, source_kind, Page.from_section(section))
            header, footer = parts["header"].element, parts["footer"].element
            clearance = page_layout.measure_clearance(header, footer, Page.from_section(section))
            if source_kind == "first" and self.branding.logotype and not has_logotype(header):
                self._add_logotype(parts["header"], self.branding.logotype, clearance["header"])
                clearance["header"] = 0
            for side, part in parts.items():
                self._label_drawings(part.element, side)
                self._add_template_lines(part, side, template_stories[side, kind], clearance[side])

    def _add_part(self, section: Element, side: str, kind: str) -> XmlPart:
        added: tuple[XmlPart, str] = getattr(self.document.part, f"add_{side}_part")()
        part, rel_id = added
        # After the earlier ones: LibreOffice 25.2 drops a footer that precedes its header.
        section.insert(
            len(find(section, "./w:headerReference | ./w:footerReference")),
            wordxml.make_element(f'<w:{side}Reference w:type="{kind}" r:id="{rel_id}"/>'),
        )
        del part.element[:]
        return part

    def _copy_letterhead(self, part: XmlPart, side: str, kind: str, page: Page) -> None:
        """Copy the letterhead's header or footer into a new part."""
        source = self.letterhead.stories[side, kind] if self.letterhead else None
        if self.letterhead is None or source is None or not has_visible_content(source.element):
            return
        copies = self._copy_content(source, part)
        part.element.extend(copies)
        new_styles = import_styles(part.element, self.letterhead.styles, self.styles)
        for root in (part.element, *new_styles):
            page_layout.scale_widths(root, self.letterhead.page, page)
        page_layout.move_floats(part.element, self.letterhead.page, page)
        page_layout.wrap_text(part.element, page)

    def _copy_content(self, source: XmlPart, part: XmlPart) -> list[Element]:
        """Copy the content of ``source``, adding its images, links and namespaces to ``part``."""
        roots = (part.element, source.element)
        merged_root = etree.Element(roots[0].tag, nsmap=roots[1].nsmap | roots[0].nsmap)
        ignorable = {prefix for root in roots for prefix in root.get(_IGNORABLE, "").split()}
        if ignorable:
            merged_root.set(_IGNORABLE, " ".join(sorted(ignorable)))
        merged_root.extend(roots[0])
        part._element = parse_xml(etree.tostring(merged_root))  # noqa: SLF001 -- it has no setter
        copy = deepcopy(source.element)
        for element, attribute, rel_id in find_references(copy):
            if (rel := source.rels.get(rel_id)) is None:
                continue
            target = rel.target_ref if rel.is_external else self._get_or_add_image(rel.target_part)
            element.set(attribute, part.relate_to(target, rel.reltype, rel.is_external))
        return list(copy)

    def _get_or_add_image(self, image: Part) -> Part:
        digest = hashlib.sha256(image.blob).hexdigest()[:16]
        partname = PackURI(f"/word/media/brevmall-{digest}.{image.partname.ext}")
        return self.images.setdefault(digest, Part(partname, image.content_type, image.blob))

    def _add_logotype(self, header: XmlPart, content: bytes, clearance: int) -> None:
        image = Image.from_blob(content)
        scale = min(_MAX_LOGO_WIDTH / image.px_width, _MAX_LOGO_HEIGHT / image.px_height)
        width, height = (Emu(int(pixels * scale)) for pixels in (image.px_width, image.px_height))
        image_part = self._get_or_add_image(Part(PackURI("/logotyp.png"), CT.PNG, content))
        rel_id = header.relate_to(image_part, RT.IMAGE)
        paragraph = wordxml.make_element("<w:p><w:r><w:drawing/></w:r></w:p>")
        inline = CT_Inline.new_pic_inline(1, rel_id, "Logotyp", width, height)
        for side in "TBLR":  # LibreOffice's default is 3 mm
            inline.set(f"dist{side}", "0")
        paragraph[0][0].append(inline)
        # Insert it below any floating objects, which would otherwise be moved or covered.
        floats = find(header.element, ".//wp:anchor | .//w:pict | .//w:framePr")
        index = len(header.element) if floats else 0
        header.element[index:index] = [*([_make_spacer(clearance)] if clearance else []), paragraph]

    def _label_drawings(self, root: Element, side: str) -> None:
        """Give drawings unique ids and alt text, and convert text boxes to VML."""
        association_name = remove_unprintable(self.branding.name)
        for drawing in find(root, ".//wp:docPr"):
            is_logotype = side == "header" and has_logotype(find(drawing, "../../..")[0])
            alt_text = "" if is_logotype else drawing.get("descr", "")
            drawing.set("descr", " ".join(alt_text.replace("{", "").split()) or association_name)
            drawing.set("id", str(next(self.drawing_ids)))
            drawing.attrib.pop("title", "")
        text_boxes.convert_to_vml(root)
        for shape in find(root, ".//w:pict/v:*[@style][not(@alt)]"):
            shape.set("alt", association_name)

    def _add_template_lines(self, part: XmlPart, side: str, template_part: XmlPart | None, clearance: int) -> None:
        """Insert the template's own lines, minus any name or address in the letterhead.

        They go between the letterhead's lines and the body text.
        """
        letterhead_text = wordxml.plain_text(part.element)
        lines = wordxml.make_element("<w:body/>")
        lines.extend(self._copy_content(template_part, part) if template_part else [])
        if CONTACT_DETAILS.search(letterhead_text) and side == "footer":
            for table in find(lines, _ADDRESS_TABLE):
                remove(table)
        if self.branding.name and self.branding.name.casefold() in letterhead_text.casefold() and side == "header":
            for run in find(lines, "./w:p/w:r[count(w:t | w:tab) = 1][w:t = '{{forbund.namn}}']"):
                remove(run)
        blocks = list(lines)
        if len(part.element) or clearance:
            visible = blocks if has_visible_content(lines) else []
            outer, inner = _make_spacer(clearance + _GAP), _make_spacer(_BODY_GAP[side])
            blocks = [outer, *visible, inner] if side == "header" else [inner, *visible, outer]
        index = len(part.element) if side == "header" else 0
        part.element[index:index] = blocks
        if not len(part.element) or part.element[-1].tag != qname("w:p"):
            part.element.append(_make_spacer(20))


def _make_spacer(twips: int) -> Element:
    return wordxml.make_element(f'<w:p><w:pPr><w:spacing w:line="{twips}" w:lineRule="exact"/></w:pPr></w:p>')
