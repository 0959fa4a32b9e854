"""What the check of a template says, in Swedish, with place and suggestion."""

import zipfile
from io import BytesIO

import pytest

from app.documents.word import Vocabulary, validate_template
from app.documents.word.validation import find_leftover_braces
from app.documents.word.vocabulary import Empty, Flag, Group, Rows, Text
from tests.unit.documents.word.small_word import FOOTER, PAGES, STYLES, filled, p, row, table, texts, word, xpath

MIXED = "stycket blandar fält ur flera listor (gaster, personer) – dela upp det"
WORDS = Vocabulary(
    {
        "dnr": Text(""),
        "forst": Flag(""),
        "tid": Group("", {"plats": Text("")}),
        "personer": Rows("", {"namn": Text(""), "roll": Text("")}),
        "gaster": Rows("", {"namn": Text("")}, Empty.OPTIONAL),
    }
)


def list_template_errors(*body: str, **more: object) -> list[str]:
    return validate_template(word(*body, header=PAGES), WORDS, **more)  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Nr {{dnrr}}", "brödtexten, stycke 1: okänt fält ”dnrr” – menade du ”dnr”?"),
        ("{{roll}}", "brödtexten, stycke 1: okänt fält ”roll” – menade du ”personer.roll”?"),
        ("{{xyzzy}}", "brödtexten, stycke 1: okänt fält ”xyzzy”"),
        ("{{dnr", "brödtexten, stycke 1: ofullständig klammer i ”{{dnr” – skriv {{fältnamn}}"),
        ("{{d nr}}", "brödtexten, stycke 1: ofullständig klammer i ”{{d nr}}” – skriv {{fältnamn}}"),
        ("{dnr}", "brödtexten, stycke 1: enkel klammer kring ”dnr” – skriv {{dnr}}"),
        ("text {{#personer}}", "brödtexten, stycke 1: märket i ”text {{#personer}}” ska stå ensamt i ett eget stycke"),
        ("{{personer}}", "brödtexten, stycke 1: ”personer” är en lista – skriv till exempel {{personer.namn}}"),
        ("{{tid}}", "brödtexten, stycke 1: ”tid” är en grupp – skriv till exempel {{tid.plats}}"),
        ("{{forst}}", "brödtexten, stycke 1: ”forst” är ett villkor – skriv {{#forst}} i ett eget stycke"),
        ("{{personer.namn}} {{gaster.namn}}", f"brödtexten, stycke 1: {MIXED}"),
        ("{{#gaster}}", "brödtexten: blocket ”gaster” har inget slutmärke {{/gaster}}"),
        ("{{/gaster}}", "brödtexten: slutmärket {{/gaster}} saknar start"),
    ],
)
def test_template_error_gives_its_location(text: str, expected: str) -> None:
    assert list_template_errors(p(text)) == [expected]


COMMENTED = (
    '<w:p><w:commentRangeStart w:id="0"/><w:r><w:t>{{dnr}}</w:t></w:r><w:commentRangeEnd w:id="0"/>'
    '<w:r><w:commentReference w:id="0"/></w:r></w:p>'
)
CHANGED = (
    '<w:p><w:pPr><w:rPr><w:ins w:id="3"/></w:rPr></w:pPr><w:r><w:t>{{dnr}}</w:t></w:r>'
    '<w:ins w:id="1"><w:r><w:t> av Helena</w:t></w:r></w:ins>'
    '<w:del w:id="2"><w:r><w:delText>utkast</w:delText></w:r></w:del></w:p>'
)


def test_comments_and_tracked_changes_are_reported_and_not_rendered() -> None:
    assert list_template_errors(COMMENTED, p("Hej")) == ["brödtexten, stycke 1: kommentar vid ”{{dnr}}” – ta bort den"]
    assert list_template_errors(p("Hej"), CHANGED) == [
        "brödtexten, stycke 2: spårad ändring i ”{{dnr}} av Helena” – godta eller avvisa den i Word"
    ]

    content = filled(word(COMMENTED, CHANGED), {"dnr": "1/2"}).content

    assert texts(content) == ["1/2", "1/2 av Helena"]
    assert not xpath(content, "//w:ins | //w:del | //w:commentReference | //w:commentRangeStart")


def test_blocks_that_are_closed_are_no_fault() -> None:
    block = [p("{{#gaster}}"), p("{{^dnr}}"), p("{{gaster.namn}}"), p("{{/dnr}}"), p("{{/gaster}}")]
    assert list_template_errors(*block) == []


def test_a_block_may_not_begin_in_one_cell_and_end_in_another() -> None:
    errors = list_template_errors(table(row("{{#gaster}}", "{{/gaster}}")))
    assert errors == [
        "brödtexten: blocket ”gaster” har inget slutmärke {{/gaster}}",
        "brödtexten: slutmärket {{/gaster}} saknar start",
    ]


def test_a_token_split_over_runs_is_read_whole() -> None:
    assert list_template_errors(p("{", "{d", "nr}}")) == []


def test_headers_and_footers_are_named() -> None:
    template = word(p("x"), header=PAGES + p("{{dnrr}}"), footer=p("{{plats}}"))
    assert validate_template(template, WORDS) == [
        "sidhuvud 1, stycke 2: okänt fält ”dnrr” – menade du ”dnr”?",
        "sidfot 1, stycke 1: okänt fält ”plats” – menade du ”tid.plats”?",
    ]


def test_a_required_field_that_is_missing_is_named() -> None:
    assert list_template_errors(p("{{personer.namn}}"), required=("dnr", "personer.namn")) == [
        "fältet {{dnr}} saknas i mallen men är obligatoriskt"
    ]


def test_a_style_that_is_missing_is_named_with_the_nearest_one() -> None:
    assert list_template_errors(p("x"), styles=("Att-satser", "Lista", "Qwerty")) == [
        "formatmallen ”Att-satser” saknas – närmast finns ”Att-sats”",
        "formatmallen ”Qwerty” saknas",
    ]


@pytest.mark.parametrize("styles", [STYLES.replace("sv-SE", "en-US"), ""])
def test_the_language_has_to_be_swedish(styles: str) -> None:
    template = word(p("x"), header=PAGES, styles=styles)
    assert validate_template(template, WORDS) == ["språket i dokumentets standardformat ska vara svenska (sv-SE)"]


def test_page_numbers_are_asked_for() -> None:
    assert validate_template(word(p("x")), WORDS) == [
        "sidhuvud och sidfot (avsnitt 1, vanliga sidor) saknar fältet PAGE (sidnummer)",
        "sidhuvud och sidfot (avsnitt 1, vanliga sidor) saknar fältet NUMPAGES (antal sidor)",
    ]


def test_the_marks_of_attestation_are_asked_for_in_every_footer() -> None:
    assert list_template_errors(p("x"), signed_footer=True) == [
        "sidfoten (avsnitt 1, vanliga sidor) saknar ”Justering (sign)”",
        "sidfoten (avsnitt 1, vanliga sidor) saknar ”Utdragsbestyrkande”",
    ]
    assert validate_template(word(p("x"), header=PAGES, footer=FOOTER), WORDS, signed_footer=True) == []


def test_a_first_page_of_its_own_needs_its_own_footer() -> None:
    template = word(p("x"), header=PAGES, footer=FOOTER)
    different = _with_title_page(template)
    errors = validate_template(different, WORDS, signed_footer=True)
    assert "sidfoten (avsnitt 1, första sidan) saknar ”Justering (sign)”" in errors
    assert len(errors) == 4


def test_even_pages_of_their_own_need_their_own_footer() -> None:
    template = word(p("x"), header=PAGES, footer=FOOTER)
    even = _replace_in_part(template, "word/settings.xml", b"/>", b"><w:evenAndOddHeaders/></w:settings>")
    errors = validate_template(even, WORDS, signed_footer=True)
    assert "sidfoten (avsnitt 1, jämna sidor) saknar ”Utdragsbestyrkande”" in errors


def test_a_later_section_has_the_footer_of_the_one_before() -> None:
    section = "<w:p><w:pPr><w:sectPr/></w:pPr></w:p>"
    template = word(p("x"), section, p("y"), header=PAGES, footer=FOOTER)
    first_without = validate_template(template, WORDS, signed_footer=True)
    assert len(first_without) == 4
    assert all("avsnitt 1" in error for error in first_without)
    moved = template_with_margins_first(section)
    assert validate_template(moved, WORDS, signed_footer=True) == []


def template_with_margins_first(section: str) -> bytes:
    """Two sections; the last one has no header or footer of its own."""
    references = '<w:headerReference w:type="default" r:id="rId3"/><w:footerReference w:type="default" r:id="rId4"/>'
    first = section.replace("<w:sectPr/>", f"<w:sectPr>{references}</w:sectPr>")
    template = word(p("x"), first, p("y"), header=PAGES, footer=FOOTER)
    tail = f"<w:sectPr>{references}</w:sectPr></w:body>"
    return _replace_in_part(template, "word/document.xml", tail.encode(), b"<w:sectPr/></w:body>")


def test_non_word_file_is_reported() -> None:
    assert validate_template(b"%PDF-1.7", WORDS) == ["filen är inget Word-dokument (.docx)"]


def test_a_sound_template_is_filled_with_the_sample() -> None:
    assert list_template_errors(p("{{dnr}}"), sample={"dnr": "x"}) == []
    errors = list_template_errors(p("{{dnr}}"), sample={"dnr": "{{x}}"})
    assert errors == ["klamrar står kvar i word/document.xml när mallen har fyllts"]


def test_leftover_braces_are_found() -> None:
    assert find_leftover_braces(word(p("{{dnr}}"))) == ["klamrar står kvar i word/document.xml när mallen har fyllts"]


def _with_title_page(template: bytes) -> bytes:
    end = b"</w:sectPr></w:body>"
    return _replace_in_part(template, "word/document.xml", end, b"<w:titlePg/></w:sectPr></w:body>")


def _replace_in_part(template: bytes, name: str, old: bytes, new: bytes) -> bytes:
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(template)) as source, zipfile.ZipFile(stream, "w") as target:
        for entry in source.namelist():
            blob = source.read(entry)
            target.writestr(entry, blob.replace(old, new) if entry == name else blob)
    return stream.getvalue()
