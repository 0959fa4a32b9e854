"""Fonts, sizes and colours: read from a letterhead's styles and theme, and given to a template."""

import colorsys
import math
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from copy import deepcopy
from typing import Any, TypeAlias

from docx.document import Document as WordDocument
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.opc.part import Part
from docx.parts.numbering import NumberingPart

from app.documents.engine.package import Element, find, name, parsed, remove, value
from app.documents.stationery.wordxml import is_on, made, measure

Look: TypeAlias = dict[tuple[str, str], str]
"""``look["heading 1", "colour"]``: "font", "size" in half points and "colour" of some styles."""

_HEADINGS = ("heading 1", "heading 2", "heading 3")
_WORDS_OWN = {  # the blues that headings have in Word until somebody chooses
    *("365F91", "4F81BD", "243F60", "2E74B5", "1F4D78", "2F5496", "1F3763", "0F4761"),
}
_OF_THEME = {"text1": "dk1", "text2": "dk2", "dark1": "dk1", "dark2": "dk2", "hyperlink": "hlink"}
_RGB = re.compile("[0-9A-F]{6}")
_LIGHTEST = 0.36  # luminance; lighter text is hard to read on white
_SIZES = {"normal": (18, 26), "heading 1": (24, 48), "heading 2": (22, 36), "heading 3": (20, 30)}
_ROUNDING = 0.02
_ENOUGH = 40  # letters of sample text that show how the office writes
_IN_COLUMNS = {"tabelltext", "header", "footer"}
_SMALLEST = 16  # half points
_PREFIX = "Brevmall"
_PLAIN = (  # what Word takes where a file says nothing
    '<w:pPr><w:spacing w:before="0" w:after="0" w:line="240" w:lineRule="auto"/></w:pPr>'
    '<w:rPr><w:color w:val="auto"/><w:sz w:val="20"/></w:rPr>'
)


def theme_of(document: WordDocument) -> Part | None:
    """Return the part that says which fonts and colours the theme has."""
    found = (rel for rel in document.part.rels.values() if rel.reltype == RT.THEME)
    return next((rel.target_part for rel in found if not rel.is_external), None)


class Styles:
    """The styles of a document, with what each has from those that it is based on."""

    def __init__(self, document: WordDocument) -> None:
        self.body: Element = document.element.body
        self.root: Element = document.styles.element
        lists = [
            part for part in document.part.related_parts.values() if isinstance(part, NumberingPart)
        ]
        self.lists: Element = lists[0].element if lists else made("<w:numbering/>")
        theme = theme_of(document)
        self.theme = parsed(theme.blob if theme else None)
        self.by_id = {value(one, "@w:styleId"): one for one in find(self.root, "./w:style")}
        self.ids = {value(one, "w:name/@w:val").lower(): key for key, one in self.by_id.items()}
        plain = value(self.root, "w:style[@w:type = 'paragraph'][@w:default]/@w:styleId")
        self.ids["normal"] = plain or self.ids.get("normal", "")

    def chain(self, key: str) -> list[Element]:
        """Return a style and those that it is based on, the nearest first."""
        found: list[Element] = []
        while key in self.by_id and self.by_id[key] not in found:
            found.append(self.by_id[key])
            key = value(found[-1], "w:basedOn/@w:val")
        return found

    def in_columns(self, key: str) -> bool:
        """Say whether a style is for tables, header or footer, where words have to fit."""
        return any(value(one, "w:name/@w:val").lower() in _IN_COLUMNS for one in self.chain(key))

    def look(self) -> Look:
        """Return how plain text and the headings that it has look."""
        return {
            (style, what): said
            for style in ("normal", *(one for one in _HEADINGS if one in self.ids))
            for what, said in self._look(self.chain(self.ids[style])).items()
        }

    def as_written(self) -> Look:
        """Return the look that a letterhead asks for.

        Its sample text goes before the style, and a heading that nobody has touched follows the
        first one.
        """
        look, counted = self.look(), Counter[tuple[str, str]]()
        for run, seen in self._sample():
            counted[seen["font"], seen["size"]] += len(value(run, "w:t"))
        if counted.total() >= _ENOUGH:
            look["normal", "font"], look["normal", "size"] = counted.most_common(1)[0][0]
        for style in _HEADINGS[1:]:
            used = self.ids.get(style) in {
                value(p, "@w:val") for p in find(self.body, ".//w:pStyle")
            }
            if not used and self._untouched(style, look):
                look[style, "font"] = look.get(("heading 1", "font"), "")
                look[style, "size"] = look[style, "colour"] = ""
        first = look.get(("heading 1", "colour"), look["normal", "colour"])
        look["heading 1", "colour"] = first
        look["heading 2", "colour"] = look.get(("heading 2", "colour")) or first
        return look

    def _untouched(self, style: str, look: Look) -> bool:
        if style not in self.ids:
            return True
        stated = value(self.by_id[self.ids[style]], "w:rPr/w:color/@w:val").upper()
        return stated in _WORDS_OWN and look[style, "colour"] in {stated, *_WORDS_OWN}

    def _sample(self) -> Iterator[tuple[Element, dict[str, str]]]:
        for run in find(self.body, "./w:p/w:r[w:t]")[:200]:
            chain = self.chain(value(run, "../w:pPr/w:pStyle/@w:val") or self.ids["normal"])
            heading = any(
                find(one, "./w:pPr/w:outlineLvl | ./w:name[@w:val = 'Title']") for one in chain
            )
            if not (heading or is_on(run, "./w:rPr/w:b")):
                yield run, self._look([run, *chain])

    def _look(self, chain: Sequence[Element]) -> dict[str, str]:
        layers = [*chain, *find(self.root, "./w:docDefaults/w:rPrDefault")]

        def nearest(path: str) -> Element:
            found = (one for layer in layers for one in find(layer, f"./w:rPr/{path}"))
            return next(found, made("<w:rPr/>"))

        fonts = nearest("w:rFonts[@w:ascii or @w:asciiTheme]")
        which = "major" if value(fonts, "@w:asciiTheme").startswith("major") else "minor"
        of_theme = value(self.theme, f".//a:{which}Font/a:latin/@typeface")
        return {
            "font": value(fonts, "@w:ascii") or of_theme,
            "size": value(nearest("w:sz"), "@w:val"),
            "colour": self._colour(nearest("w:color")),
        }

    def _colour(self, colour: Element) -> str:
        """Return a colour as six digits; Word follows the theme where one is named."""
        named = value(colour, "@w:themeColor")
        slots = find(self.theme, ".//a:clrScheme/*")
        slot = next(
            (s for s in slots if str(s.tag).endswith("}" + _OF_THEME.get(named, named))), None
        )
        base = "" if slot is None else value(slot, "a:srgbClr/@val | a:sysClr/@lastClr").upper()
        stated = value(colour, "@w:val").upper()
        if not _RGB.fullmatch(base):
            return stated if _RGB.fullmatch(stated) else "000000"
        hue, light, strength = colorsys.rgb_to_hls(*_shares(base))
        shade, tint = (_share(value(colour, f"@w:theme{one}")) for one in ("Shade", "Tint"))
        mixed = colorsys.hls_to_rgb(hue, light * shade * tint + 1 - tint, strength)
        # Word rounds in a way of its own, and has written down what it came to.
        if _RGB.fullmatch(stated) and math.dist(mixed, _shares(stated)) < _ROUNDING:
            return stated
        return "".join(f"{round(255 * share):02X}" for share in mixed)


def _share(digits: str) -> float:
    return int(digits, 16) / 255 if re.fullmatch("[0-9A-Fa-f]{2}", digits) else 1.0


def _shares(colour: str) -> list[float]:
    return [_share(colour[at : at + 2]) for at in (0, 2, 4)]


def _readable(colour: str) -> bool:
    red, green, blue = (share**2.2 for share in _shares(colour))
    return bool(0.2126 * red + 0.7152 * green + 0.0722 * blue <= _LIGHTEST)


def take_look(styles: Styles, wanted: Look, delivered: Look) -> None:
    """Give a template a look, but for what the office has changed in that template itself."""
    own = styles.look()
    taken = {
        (style, what): _within(style, said) if what == "size" else said
        for (style, what), said in wanted.items()
        if said
        and (style, what) in own
        and own[style, what] == delivered.get((style, what))
        and (what != "colour" or _readable(said))
    }
    before = measure(own["normal", "size"], 1)
    grown = measure(taken.get(("normal", "size")), before) / before
    for key, style in styles.by_id.items():
        for size in () if styles.in_columns(key) else find(style, "./w:rPr/w:sz"):
            size.set(name("w:val"), str(round(measure(value(size, "@w:val")) * grown)))
        accent = taken.get(("heading 1", "colour"))
        if accent and value(style, "w:rPr/w:color/@w:val") == own["heading 1", "colour"]:
            _set(style, "colour", accent)
    for (style_name, what), said in taken.items():
        _set(styles.by_id[styles.ids[style_name]], what, said)
        for default in find(styles.root, ".//w:rPrDefault") if style_name == "normal" else ():
            _set(default, what, said)
    for fonts in find(styles.lists, ".//w:rFonts") if ("normal", "font") in taken else ():
        if value(fonts, "@w:ascii") == own["normal", "font"]:  # "att", and the points of lists
            remove(fonts)
    _below_the_first(styles)


def narrow_columns(styles: Styles, share: float) -> None:
    """Make the letters in tables smaller where the text has only a share of its width left."""
    for key, style in styles.by_id.items():
        for size in find(style, "./w:rPr/w:sz") if styles.in_columns(key) else ():
            now = measure(value(size, "@w:val"))
            size.set(name("w:val"), str(min(now, max(_SMALLEST, math.ceil(now * share)))))


def _within(style: str, size: str) -> str:
    least, most = _SIZES[style]
    return str(min(most, max(least, measure(size))))


def _below_the_first(styles: Styles) -> None:
    """Let no heading be larger than the one above it."""
    look = styles.look()
    largest = measure(look.get(("heading 1", "size")), _SIZES["heading 1"][1])
    for style in _HEADINGS[1:]:
        if measure(look.get((style, "size"))) >= largest:
            _set(styles.by_id[styles.ids[style]], "size", str(largest - 2))


def _set(style: Element, what: str, said: str) -> None:
    holder: Any = style
    properties = next(iter(find(style, "./w:rPr")), None)
    properties = holder.get_or_add_rPr() if properties is None else properties
    tag = {"font": "rFonts", "size": "sz", "colour": "color"}[what]
    element = getattr(properties, f"get_or_add_{tag}")()
    element.attrib.clear()
    for attribute in ("ascii", "hAnsi", "eastAsia", "cs") if what == "font" else ("val",):
        element.set(name(f"w:{attribute}"), said)


def bring_styles(root: Element, source: Styles, target: Styles) -> list[Element]:
    """Let a letterhead's header look as at home, by its styles under names of their own.

    Returns:
        The styles that the template has got now.
    """
    paragraphs: list[Any] = find(root, ".//w:p")
    for paragraph in paragraphs:
        if paragraph.style not in source.by_id:
            paragraph.style = source.ids["normal"]
        _spaced_as_in_its_table(paragraph, source)
    wanted = {_PREFIX: _defaults(source)}
    for reference in find(root, ".//w:pStyle | .//w:rStyle | .//w:tblStyle"):
        chain = source.chain(value(reference, "@w:val"))
        wanted |= {_PREFIX + value(style, "@w:styleId"): _renamed(style, source) for style in chain}
        reference.set(name("w:val"), _PREFIX + (value(reference, "@w:val") if chain else ""))
        if not chain and reference.tag != name("w:pStyle"):
            remove(reference)
    new = {key: style for key, style in wanted.items() if key not in target.by_id}
    target.by_id |= new
    target.root.extend(new.values())
    return list(new.values())


def _spaced_as_in_its_table(paragraph: Any, source: Styles) -> None:
    """A table's style goes before the document's defaults, which here become a style above it."""
    table = source.chain(value(paragraph, "ancestor::w:tbl[1]/w:tblPr/w:tblStyle/@w:val"))
    layers = [paragraph, *source.chain(paragraph.style), *table]
    nearest = next((one for one in layers if find(one, "./w:pPr/w:spacing")), None)
    if nearest in table:
        spacing = paragraph.get_or_add_pPr().get_or_add_spacing()
        spacing.attrib.update(find(nearest, "./w:pPr/w:spacing")[0].attrib)


def _defaults(source: Styles) -> Element:
    style = made(
        f'<w:style w:type="paragraph" w:customStyle="1" w:styleId="{_PREFIX}">'
        f'<w:name w:val="{_PREFIX}"/>{_PLAIN}</w:style>'
    )
    for properties in find(style, "./w:pPr | ./w:rPr"):
        for said in find(source.root, "./w:docDefaults/*/*/*"):
            adding = getattr(properties, f"get_or_add_{str(said.tag).partition('}')[2]}", None)
            if adding and find(said, "..")[0].tag == properties.tag:
                adding().attrib.update(said.attrib)
    return style


def _renamed(original: Element, source: Styles) -> Element:
    style = deepcopy(original)
    key, based_on = value(style, "@w:styleId"), value(style, "w:basedOn/@w:val")
    for element in find(style, "./*[not(contains(local-name(), 'Pr'))] | .//w:numPr | .//w:lang"):
        remove(element)
    style.attrib.pop(name("w:default"), "")
    style.set(name("w:customStyle"), "1")
    style.set(name("w:styleId"), _PREFIX + key)
    heads = {"name": f"{_PREFIX} {key}"}
    if based_on in source.by_id or value(style, "@w:type") == "paragraph":
        heads["basedOn"] = _PREFIX + (based_on if based_on in source.by_id else "")
    for place, (tag, said) in enumerate(heads.items()):
        style.insert(place, made(f"<w:{tag}/>"))
        style[place].set(name("w:val"), said)
    return style
