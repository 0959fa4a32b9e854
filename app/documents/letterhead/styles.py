"""Read fonts, sizes and colours from a letterhead's styles and theme; apply them to a template."""

import colorsys
import math
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from copy import deepcopy
from typing import Any

from docx.document import Document as WordDocument
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.opc.part import Part
from docx.parts.numbering import NumberingPart

from app.documents.letterhead.wordxml import is_on, make_element, parse_length
from app.documents.word.ooxml import Element, find, find_text, parse_part, qname, remove

type Typography = dict[tuple[str, str], str]
"""By (style, property), as ``["heading 1", "colour"]``: "font", "size" (half points), "colour"."""

_HEADINGS = ("heading 1", "heading 2", "heading 3")
_DEFAULT_BLUES = {  # Word's default heading blues
    *("365F91", "4F81BD", "243F60", "2E74B5", "1F4D78", "2F5496", "1F3763", "0F4761")
}
_THEME_SLOTS = {"text1": "dk1", "text2": "dk2", "dark1": "dk1", "dark2": "dk2", "hyperlink": "hlink"}
_RGB = re.compile("[0-9A-F]{6}")
_MAX_LUMINANCE = 0.36  # luminance; lighter text is hard to read on white
_SIZE_LIMITS = {"normal": (18, 26), "heading 1": (24, 48), "heading 2": (22, 36), "heading 3": (20, 30)}
_COLOUR_TOLERANCE = 0.02
_MIN_SAMPLE_CHARS = 40  # less sample text than this is not representative
_FIXED_WIDTH_STYLES = {"tabelltext", "header", "footer"}
_MIN_SIZE = 16  # half points
_PREFIX = "Brevmall"
_WORD_DEFAULTS = (  # what Word assumes when a file specifies nothing
    '<w:pPr><w:spacing w:before="0" w:after="0" w:line="240" w:lineRule="auto"/></w:pPr>'
    '<w:rPr><w:color w:val="auto"/><w:sz w:val="20"/></w:rPr>'
)


def find_theme(document: WordDocument) -> Part | None:
    theme_rels = (rel for rel in document.part.rels.values() if rel.reltype == RT.THEME)
    return next((rel.target_part for rel in theme_rels if not rel.is_external), None)


class Styles:
    """A document's styles, with inheritance through ``basedOn`` resolved."""

    def __init__(self, document: WordDocument) -> None:
        self.body: Element = document.element.body
        self.root: Element = document.styles.element
        lists = [part for part in document.part.related_parts.values() if isinstance(part, NumberingPart)]
        self.lists: Element = lists[0].element if lists else make_element("<w:numbering/>")
        theme = find_theme(document)
        self.theme = parse_part(theme.blob if theme else None)
        self.by_id = {find_text(style, "@w:styleId"): style for style in find(self.root, "./w:style")}
        self.ids = {find_text(style, "w:name/@w:val").lower(): style_id for style_id, style in self.by_id.items()}
        default_id = find_text(self.root, "w:style[@w:type = 'paragraph'][@w:default]/@w:styleId")
        self.ids["normal"] = default_id or self.ids.get("normal", "")

    def inheritance_chain(self, style_id: str) -> list[Element]:
        """Return a style followed by the styles it is based on, nearest first."""
        chain: list[Element] = []
        while style_id in self.by_id and self.by_id[style_id] not in chain:
            chain.append(self.by_id[style_id])
            style_id = find_text(chain[-1], "w:basedOn/@w:val")
        return chain

    def is_fixed_width(self, style_id: str) -> bool:
        """True for table, header and footer styles, whose text must fit a fixed width."""
        return any(
            find_text(style, "w:name/@w:val").lower() in _FIXED_WIDTH_STYLES
            for style in self.inheritance_chain(style_id)
        )

    def read_typography(self) -> Typography:
        """Return the typography of body text and of the heading styles that exist."""
        return {
            (style, prop): setting
            for style in ("normal", *(heading for heading in _HEADINGS if heading in self.ids))
            for prop, setting in self._resolve_format(self.inheritance_chain(self.ids[style])).items()
        }

    def infer_typography(self) -> Typography:
        """Infer the typography that a letterhead's author intended.

        The formatting of its sample text overrides the Normal style, and a heading style that was
        never customised follows Heading 1.
        """
        typography, char_counts = self.read_typography(), Counter[tuple[str, str]]()
        for run, run_format in self._iter_sample_runs():
            char_counts[run_format["font"], run_format["size"]] += len(find_text(run, "w:t"))
        if char_counts.total() >= _MIN_SAMPLE_CHARS:
            typography["normal", "font"], typography["normal", "size"] = char_counts.most_common(1)[0][0]
        for style in _HEADINGS[1:]:
            used = self.ids.get(style) in {
                find_text(reference, "@w:val") for reference in find(self.body, ".//w:pStyle")
            }
            if not used and self._is_uncustomised(style, typography):
                typography[style, "font"] = typography.get(("heading 1", "font"), "")
                typography[style, "size"] = typography[style, "colour"] = ""
        accent = typography.get(("heading 1", "colour"), typography["normal", "colour"])
        typography["heading 1", "colour"] = accent
        typography["heading 2", "colour"] = typography.get(("heading 2", "colour")) or accent
        return typography

    def _is_uncustomised(self, style: str, typography: Typography) -> bool:
        if style not in self.ids:
            return True
        colour = find_text(self.by_id[self.ids[style]], "w:rPr/w:color/@w:val").upper()
        return colour in _DEFAULT_BLUES and typography[style, "colour"] in {colour, *_DEFAULT_BLUES}

    def _iter_sample_runs(self) -> Iterator[tuple[Element, dict[str, str]]]:
        """Yield the body's first runs with their formats, skipping headings and bold."""
        for run in find(self.body, "./w:p/w:r[w:t]")[:200]:
            chain = self.inheritance_chain(find_text(run, "../w:pPr/w:pStyle/@w:val") or self.ids["normal"])
            is_heading = any(find(style, "./w:pPr/w:outlineLvl | ./w:name[@w:val = 'Title']") for style in chain)
            if not (is_heading or is_on(run, "./w:rPr/w:b")):
                yield run, self._resolve_format([run, *chain])

    def _resolve_format(self, chain: Sequence[Element]) -> dict[str, str]:
        layers = [*chain, *find(self.root, "./w:docDefaults/w:rPrDefault")]

        def nearest(path: str) -> Element:
            matches = (element for layer in layers for element in find(layer, f"./w:rPr/{path}"))
            return next(matches, make_element("<w:rPr/>"))

        fonts = nearest("w:rFonts[@w:ascii or @w:asciiTheme]")
        which = "major" if find_text(fonts, "@w:asciiTheme").startswith("major") else "minor"
        theme_font = find_text(self.theme, f".//a:{which}Font/a:latin/@typeface")
        return {
            "font": find_text(fonts, "@w:ascii") or theme_font,
            "size": find_text(nearest("w:sz"), "@w:val"),
            "colour": self._resolve_colour(nearest("w:color")),
        }

    def _resolve_colour(self, colour: Element) -> str:
        """Resolve a colour to hex RGB. As in Word, a theme colour takes precedence."""
        theme_name = find_text(colour, "@w:themeColor")
        slots = find(self.theme, ".//a:clrScheme/*")
        slot = next((s for s in slots if str(s.tag).endswith("}" + _THEME_SLOTS.get(theme_name, theme_name))), None)
        base = "" if slot is None else find_text(slot, "a:srgbClr/@val | a:sysClr/@lastClr").upper()
        explicit = find_text(colour, "@w:val").upper()
        if not _RGB.fullmatch(base):
            return explicit if _RGB.fullmatch(explicit) else "000000"
        hue, lightness, saturation = colorsys.rgb_to_hls(*_parse_rgb(base))
        shade, tint = (_parse_channel(find_text(colour, f"@w:theme{suffix}")) for suffix in ("Shade", "Tint"))
        mixed = colorsys.hls_to_rgb(hue, lightness * shade * tint + 1 - tint, saturation)
        # Word rounds differently, so prefer the value it stored when the two nearly agree.
        if _RGB.fullmatch(explicit) and math.dist(mixed, _parse_rgb(explicit)) < _COLOUR_TOLERANCE:
            return explicit
        return "".join(f"{round(255 * channel):02X}" for channel in mixed)


def _parse_channel(digits: str) -> float:
    return int(digits, 16) / 255 if re.fullmatch("[0-9A-Fa-f]{2}", digits) else 1.0


def _parse_rgb(colour: str) -> list[float]:
    return [_parse_channel(colour[start : start + 2]) for start in (0, 2, 4)]


def _is_readable(colour: str) -> bool:
    """Return whether a hex colour is dark enough for text on white."""
    red, green, blue = (channel**2.2 for channel in _parse_rgb(colour))
    return bool(0.2126 * red + 0.7152 * green + 0.0722 * blue <= _MAX_LUMINANCE)


def apply_typography(styles: Styles, typography: Typography, default: Typography) -> None:
    """Apply typography to a template, except where it already differs from the ``default``."""
    current = styles.read_typography()
    changes = {
        (style, prop): _clamp_size(style, setting) if prop == "size" else setting
        for (style, prop), setting in typography.items()
        if setting
        and (style, prop) in current
        and current[style, prop] == default.get((style, prop))
        and (prop != "colour" or _is_readable(setting))
    }
    old_size = parse_length(current["normal", "size"], 1)
    scale = parse_length(changes.get(("normal", "size")), old_size) / old_size
    for style_id, style in styles.by_id.items():
        for size in () if styles.is_fixed_width(style_id) else find(style, "./w:rPr/w:sz"):
            size.set(qname("w:val"), str(round(parse_length(find_text(size, "@w:val")) * scale)))
        accent = changes.get(("heading 1", "colour"))
        if accent and find_text(style, "w:rPr/w:color/@w:val") == current["heading 1", "colour"]:
            _set_property(style, "colour", accent)
        for shading in find(style, "./w:pPr/w:shd"):  # the panel of a report's cover
            if accent and find_text(shading, "@w:fill") == current["heading 1", "colour"]:
                shading.set(qname("w:fill"), accent)
    for (style_name, prop), setting in changes.items():
        _set_property(styles.by_id[styles.ids[style_name]], prop, setting)
        for run_defaults in find(styles.root, ".//w:rPrDefault") if style_name == "normal" else ():
            _set_property(run_defaults, prop, setting)
    for fonts in find(styles.lists, ".//w:rFonts") if ("normal", "font") in changes else ():
        if find_text(fonts, "@w:ascii") == current["normal", "font"]:  # "att" and list bullets
            remove(fonts)
    _cap_heading_sizes(styles)


def shrink_fixed_width_fonts(styles: Styles, ratio: float) -> None:
    """Scale down table, header and footer fonts when the text width shrinks by ``ratio``."""
    for style_id, style in styles.by_id.items():
        for size in find(style, "./w:rPr/w:sz") if styles.is_fixed_width(style_id) else ():
            current = parse_length(find_text(size, "@w:val"))
            size.set(qname("w:val"), str(min(current, max(_MIN_SIZE, math.ceil(current * ratio)))))


def _clamp_size(style: str, size: str) -> str:
    minimum, maximum = _SIZE_LIMITS[style]
    return str(min(maximum, max(minimum, parse_length(size))))


def _cap_heading_sizes(styles: Styles) -> None:
    """Keep the lower heading levels smaller than Heading 1."""
    typography = styles.read_typography()
    largest = parse_length(typography.get(("heading 1", "size")), _SIZE_LIMITS["heading 1"][1])
    for style in _HEADINGS[1:]:
        if parse_length(typography.get((style, "size"))) >= largest:
            _set_property(styles.by_id[styles.ids[style]], "size", str(largest - 2))


def _set_property(style: Element, prop: str, setting: str) -> None:
    holder: Any = style
    properties = next(iter(find(style, "./w:rPr")), None)
    properties = holder.get_or_add_rPr() if properties is None else properties
    tag = {"font": "rFonts", "size": "sz", "colour": "color"}[prop]
    element = getattr(properties, f"get_or_add_{tag}")()
    element.attrib.clear()
    for attribute in ("ascii", "hAnsi", "eastAsia", "cs") if prop == "font" else ("val",):
        element.set(qname(f"w:{attribute}"), setting)


def import_styles(root: Element, source: Styles, target: Styles) -> list[Element]:
    """Copy a header's or footer's styles under prefixed ids, and repoint it to them.

    The prefix keeps them apart from the template's styles, so the content looks as it did in the
    letterhead. Return the styles that were added.
    """
    paragraphs: list[Any] = find(root, ".//w:p")
    for paragraph in paragraphs:
        if paragraph.style not in source.by_id:
            paragraph.style = source.ids["normal"]
        _apply_table_spacing(paragraph, source)
    styles_by_id = {_PREFIX: _make_defaults_style(source)}
    for reference in find(root, ".//w:pStyle | .//w:rStyle | .//w:tblStyle"):
        chain = source.inheritance_chain(find_text(reference, "@w:val"))
        styles_by_id |= {_PREFIX + find_text(style, "@w:styleId"): _copy_with_prefix(style, source) for style in chain}
        reference.set(qname("w:val"), _PREFIX + (find_text(reference, "@w:val") if chain else ""))
        if not chain and reference.tag != qname("w:pStyle"):
            remove(reference)
    added = {style_id: style for style_id, style in styles_by_id.items() if style_id not in target.by_id}
    target.by_id |= added
    target.root.extend(added.values())
    return list(added.values())


def _apply_table_spacing(paragraph: Any, source: Styles) -> None:
    """Copy the table style's spacing onto the paragraph.

    A table style overrides the document defaults, but those are imported as a paragraph style,
    which would override the table style instead.
    """
    table_styles = source.inheritance_chain(find_text(paragraph, "ancestor::w:tbl[1]/w:tblPr/w:tblStyle/@w:val"))
    layers = [paragraph, *source.inheritance_chain(paragraph.style), *table_styles]
    nearest = next((layer for layer in layers if find(layer, "./w:pPr/w:spacing")), None)
    if nearest in table_styles:
        spacing = paragraph.get_or_add_pPr().get_or_add_spacing()
        spacing.attrib.update(find(nearest, "./w:pPr/w:spacing")[0].attrib)


def _make_defaults_style(source: Styles) -> Element:
    style = make_element(
        f'<w:style w:type="paragraph" w:customStyle="1" w:styleId="{_PREFIX}">'
        f'<w:name w:val="{_PREFIX}"/>{_WORD_DEFAULTS}</w:style>'
    )
    for properties in find(style, "./w:pPr | ./w:rPr"):
        for default in find(source.root, "./w:docDefaults/*/*/*"):
            get_or_add = getattr(properties, f"get_or_add_{str(default.tag).partition('}')[2]}", None)
            if get_or_add and find(default, "..")[0].tag == properties.tag:
                get_or_add().attrib.update(default.attrib)
    return style


def _copy_with_prefix(original: Element, source: Styles) -> Element:
    style = deepcopy(original)
    style_id, based_on = find_text(style, "@w:styleId"), find_text(style, "w:basedOn/@w:val")
    for element in find(style, "./*[not(contains(local-name(), 'Pr'))] | .//w:numPr | .//w:lang"):
        remove(element)
    style.attrib.pop(qname("w:default"), "")
    style.set(qname("w:customStyle"), "1")
    style.set(qname("w:styleId"), _PREFIX + style_id)
    leading = {"name": f"{_PREFIX} {style_id}"}
    if based_on in source.by_id or find_text(style, "@w:type") == "paragraph":
        leading["basedOn"] = _PREFIX + (based_on if based_on in source.by_id else "")
    for index, (tag, setting) in enumerate(leading.items()):
        style.insert(index, make_element(f"<w:{tag}/>"))
        style[index].set(qname("w:val"), setting)
    return style
