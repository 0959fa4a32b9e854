"""Translates the characters of Word's symbol fonts, whose codes mean other signs than in Unicode."""

import re

UNKNOWN_MARK = "[okänt tecken]"
_PRIVATE_START = 0xF000  # Word stores a symbol's code either as it is or added to this
_CODED = re.compile("[!-\x9f\xa1-\xff\uf020-\uf0ff]")  # the codes in either range, except ordinary spaces


def _map_codes(series: dict[int, str]) -> dict[int, str]:
    """Map each code to its sign. ``series`` maps a first code to the signs for it and the codes that follow."""
    signs = {0x20: " "}
    for start, characters in series.items():
        signs.update(enumerate(characters, start))
    return signs


_FONTS = {
    "symbol": _map_codes(
        {
            0x21: "!∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_",
            0x61: "αβχδεφγηιϕκλμνοπθρστυϖωξψζ{|}∼",
            0xA0: "€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…|—↵",
            0xD2: "®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓◊⟨®©™∑",
        }
    ),
    "wingdings": _map_codes(
        {0x28: "☎✆✉✉", 0x4A: "☺😐☹", 0x6C: "●❍■☐☐☐☐", 0x76: "❖", 0x78: "☒", 0x81: "①②③④⑤⑥⑦⑧⑨⑩", 0x9F: "•▪○"}
        | {0xA7: "▪☐", 0xAB: "★", 0xD8: "➢", 0xDF: "←→↑↓↖↗↙↘←→↑↓↖↗↙↘⇦⇨⇧⇩⇔⇕", 0xFB: "✗✓☒☑"}
    ),
    "wingdings 2": _map_codes({0x4F: "✗✓☒☑☒☒", 0xA3: "☐"}),
    "wingdings 3": _map_codes({0x21: "←→↑↓"}),
    "webdings": _map_codes({0x61: "✓", 0x63: "☐", 0x72: "✗"}),
}


def translate_text(text: str, font: str) -> str:
    """Return the signs that a text shows in a font. Text in an ordinary font is unchanged."""
    signs = _FONTS.get(font.lower())
    if signs is None:
        return text
    return _CODED.sub(lambda match: signs.get(ord(match[0]) % _PRIVATE_START, UNKNOWN_MARK), text)


def translate_code(code: str, font: str) -> str:
    """Return the sign for a hexadecimal code in a font, which is how Word stores an inserted symbol (w:sym)."""
    if not re.fullmatch(r"[0-9A-Fa-f]{1,4}", code):
        return UNKNOWN_MARK
    sign = translate_text(chr(int(code, 16)), font)
    return sign if sign.isprintable() else UNKNOWN_MARK
