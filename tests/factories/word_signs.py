"""Generated Word paragraphs of figures and signs, each with the text that a person sees."""

from random import Random

from tests.factories.office_xml import field, paragraph, run, symbol

PLAIN_SIGNS = [
    (run("−"), "−"),
    (run(" % "), " % "),
    ("<w:r><w:noBreakHyphen/></w:r>", "-"),
    ("<w:r><w:tab/></w:r>", " "),
    ("<w:r><w:br/></w:r>", " "),
    ('<w:proofErr w:type="spellStart"/>', ""),
    (run("30", '<w:vertAlign w:val="superscript"/>'), "³⁰"),
    (symbol("Wingdings", "F0E0"), "→"),
    (symbol("Wingdings", "F0FC"), "✓"),
    (symbol("Wingdings", "F0FB"), "✗"),
    (symbol("Symbol", "F02D"), "−"),
    (symbol("Symbol", "F0B3"), "≥"),
    (run("\uf0b1", '<w:rFonts w:ascii="Symbol" w:hAnsi="Symbol"/>'), "±"),
]
"""LibreOffice's text export has one character for each of these characters."""

SIGNS = [
    *PLAIN_SIGNS,
    (run("à", '<w:rFonts w:ascii="Wingdings"/>'), "→"),
    (symbol("Calibri", "2212"), "−"),
    (symbol("Egen", "F041"), "[okänt tecken]"),
    (symbol("Symbol", "D800"), "[okänt tecken]"),
    (field("FORMCHECKBOX", form='<w:checkBox><w:default w:val="0"/><w:checked/></w:checkBox>'), "☒"),
    (field("FORMCHECKBOX", form='<w:checkBox><w:default w:val="1"/><w:checked w:val="0"/></w:checkBox>'), "☐"),
    (field("", form='<w:ddList><w:result w:val="1"/><w:listEntry/><w:listEntry w:val="ja"/></w:ddList>'), "ja"),
    (field("SYMBOL 45"), "[okänt tecken]"),
    ("<w:r><w:ptab/></w:r>", " "),
    ("<w:r><w:drawing/></w:r>", "[bild]"),
    ("<w:r><w:future/></w:r>", "[okänt tecken]"),
    (f"<w:future>{run('+')}</w:future>", "[okänt tecken]+"),
    ("<w:del><w:r><w:delText>7</w:delText><w:noBreakHyphen/></w:r></w:del>", ""),
    ("<m:oMath><m:r><m:t>−</m:t></m:r><m:f/></m:oMath><m:oMath/>", "−[formel] "),
    (f"<w:r><w:ruby><w:rt>{run('2')}</w:rt><w:rubyBase>{run('1')}</w:rubyBase></w:ruby></w:r>", "1[2]"),
    ("<w:r><mc:AlternateContent><mc:Choice/><mc:Fallback><w:t>☺</w:t></mc:Fallback></mc:AlternateContent></w:r>", "☺"),
]
_WRAPPERS = ("{}", '<w:ins w:id="1" w:author="Åsa Ek">{}</w:ins>', "<w:smartTag>{}</w:smartTag>")


def generate_paragraph(seed: int, signs: list[tuple[str, str]]) -> tuple[str, str]:
    random = Random(seed)
    text = str(seed)
    xml = run(text)
    for markup, sign in random.sample(signs, 10):
        figure = str(random.randrange(1000))
        xml += random.choice(_WRAPPERS).format(markup + run(figure))
        text += sign + figure
    return paragraph(xml), text
