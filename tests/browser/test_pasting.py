"""The editor for running text: what is typed or pasted is what is stored, and the rest is named."""

import re
from typing import Any

import pytest
from playwright.sync_api import Locator, Page, expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.text.rich.editor_tree import parse_tree
from app.meetings.minutes.models import Paragraph
from tests.browser.acts import SAVED
from tests.browser.meetings.test_minutes_editor import WRITE, get_secretary_user, open_meeting


def word_item(label: str, text: str, level: int = 1) -> str:
    return (
        f"<p class=MsoListParagraphCxSpMiddle style='text-indent:-18.0pt;mso-list:l0 level{level} "
        f"lfo1'><![if !supportLists]><span><span\nstyle='mso-list:Ignore'>{label}<span "
        "style='font:7.0pt \"Times New Roman\"'>&nbsp;&nbsp;\n</span></span></span><![endif]>"
        f"{text}<o:p></o:p></p>\n"
    )


WORD = f"""<html><head><meta name=ProgId content=Word.Document><style><!--
 /* Style Definitions */ span.Dold {{mso-style-name:Dold; display:none; mso-hide:all;}}
 span.msoDel {{text-decoration:line-through; color:red;}} --></style></head>
<body lang=SV style='tab-interval:65.2pt'><!--StartFragment--><h2>Utfall<o:p></o:p></h2>
<p class=MsoNormal><b>Sam</b><b><span style='color:black'>ordning</span></b> <a
style='mso-comment-reference:AE_1'>föreslår</a><span class=MsoCommentReference><![if
!supportAnnotations]><a class=msocomanchor href="#_msocom_1">[AE1]</a><![endif]><span
style='mso-special-character:comment'>&nbsp;</span></span> <s>600</s><s>&nbsp;000</s> 450 000 kr
<span class=Dold>hemligt </span>till 45<sup>1</sup> på <a
href="https://x.example/år(1)">webben</a><img src="file:///C:/clip_image002.png">.</p>
{word_item("a)", "Förlänga")}{word_item("o", "i <i>tre</i> år", 2)}{word_item("b)", "Avsluta")}
{word_item("3.", "Tre")}{word_item("3.1", "Del", 2)}{word_item("II.", "Två")}
<p class=MsoNormal>- 120 000 kr<br>2*12*40 000</p>
<table><tr><td><p><b>Post</b></p></td><td><p><b>Vem</b></p></td></tr>
<tr><td><p>Lön</p><p>och OB</p></td><td><p>Ada</p></td></tr></table><p><o:p>&nbsp;</o:p></p>
<table><tr><td><p>A</p></td><td><p>B</p></td></tr></table>
<div style='mso-element:comment-list'><div style='mso-element:comment'>
<p class=MsoCommentText>Stryk detta</p></div></div><!--EndFragment--></body></html>"""
EXCEL = """<html><head><style><!--table {mso-displayed-decimal-separator:"\\,";}
.xl65 {font-weight:700;} .xl66 {text-decoration:line-through;} --></style></head><body><table>
<!--StartFragment--><col width=64><col width=0 style='display:none'><col width=64 span=2>
<tr><td rowspan=2 class=xl65>Post</td><td>Lön för Eva</td><td colspan=2 class=xl65>Belopp</td></tr>
<tr><td></td><td>2026</td><td>2027</td></tr>
<tr height=0 style='display:none'><td>Reserv</td><td></td><td>9</td><td>9</td></tr>
<tr><td>Hyra</td><td>1</td><td class=xl66>5</td><td align=right>-120 000</td></tr>
<!--EndFragment--></table></body></html>"""
OUTLOOK = """<style>@list l1:level1 {mso-level-text:"%1\\)";}</style><b style="font-weight:normal">
<table><tr><td><div>Ett <span style="font-weight:700">fetare </span>ord</div>
<ul><li>a<ol start=2 style="list-style-type:lower-alpha"><li>b</li><li><p>c</p></li></ol></li></ul>
<ol type=I><li>Ett</li></ol><ol><li style='mso-list:l1 level1 lfo1'>Först</li></ol>
<p><a href="javascript:alert(1)">Ingen länk</a></p></td></tr></table></b><script>x</script>"""
WEBKIT_SPACE = '<span class="Apple-converted-space">&nbsp;</span>'
TAB = "<span style='mso-tab-count:1'>&nbsp;&nbsp; </span>"
NUMBERS_AND_SIGNS = f"""<p>Lön{TAB}2027{TAB}450 000</p>
<p>Kostnad <span style='font-family:Symbol'>£</span> 50 <span
style='font-family:Wingdings'>à!</span> klart</p>
<table><tr><td>Rad</td><td><p>100</p><p>200</p></td></tr></table>"""
PASTE = """(editor, [html, text]) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  if (html) clipboardData.setData("text/html", html);
  const options = {clipboardData, bubbles: true, cancelable: true};
  editor.dispatchEvent(new ClipboardEvent("paste", options));
}"""


@pytest.fixture
def page(live_server: Any, open_page: Any, enter: Any, app: Any) -> Page:
    opened: Page = open_page(live_server(open_meeting))
    enter(opened, get_secretary_user(app))
    opened.goto(f"{WRITE}?oppen=5")
    expect(opened.locator("html.js-ready")).to_be_attached()
    return opened


def get_host(page: Page) -> Locator:
    return page.locator("running-text:has([name=background])")


def paste(page: Page, html: str, text: str = "ord") -> None:
    """Paste in place of the whole text."""
    editor = get_host(page).get_by_role("textbox")
    editor.press("Control+a")
    editor.evaluate(PASTE, [html, text])


def write(page: Page, keys: str) -> None:
    """Type text, and press the keys that are named in angle brackets."""
    for index, part in enumerate(re.split("[<>]", keys)):
        (page.keyboard.press if index % 2 else page.keyboard.type)(part)


def line_break(start: int, length: int = 1) -> dict:
    return {"fran": start, "till": start + length, "radbrytning": True}


def read_blocks(page: Page) -> list[dict]:
    field = get_host(page).locator("[name=background-tree]")
    return parse_tree(field.evaluate("field => JSON.parse(field.value)"))


def expect_saved(page: Page, app: Any) -> None:
    """Assert that the server stored the formatting, which requires it to parse the same text."""
    expect(page.locator("form[data-unsaved]")).to_have_count(0)
    expect(page.get_by_text(SAVED).first).to_be_visible()
    with Session(app.extensions["engine"]) as session:
        stored = [row.background.normalized for row in session.scalars(select(Paragraph))]
    assert read_blocks(page) in stored


def test_a_paste_keeps_what_would_print_and_names_the_rest(page, app):
    status = get_host(page).get_by_role("status")
    paste(page, WORD)
    assert read_blocks(page) == [
        {"mellanrubrik": "Utfall"},
        {
            "stycke": "Samordning föreslår 450 000 kr till 45¹ på webben.",
            "utseende": [
                {"fran": 0, "till": 10, "fet": True},
                {"fran": 43, "till": 49, "lank": "https://x.example/%C3%A5r(1)"},
            ],
        },
        {"punkt": "Förlänga", "nummer": 1, "bokstav": True},
        {"punkt": "i tre år", "utseende": [{"fran": 2, "till": 5, "kursiv": True}], "niva": 1},
        {"punkt": "Avsluta", "nummer": 2, "bokstav": True},
        {"punkt": "Tre", "nummer": 3},
        *({"stycke": line} for line in ("3.1 Del", "II. Två", "- 120 000 kr", "2*12*40 000")),
        {"stycke": "Post\tVem\nLön och OB\tAda", "utseende": [line_break(12)], "tabell": {"rubrikrad": True}},
        {"stycke": "A\tB", "tabell": {"rubrikrad": False}},
    ]
    expect(status).to_contain_text("kommentarer, dold text, bilder och överstruken text (”600 000”)")
    get_host(page).get_by_role("textbox").blur()
    expect_saved(page, app)

    paste(page, NUMBERS_AND_SIGNS)
    assert [block["stycke"] for block in read_blocks(page)] == [
        *("Lön\t2027\t450 000", "Kostnad ≤ 50 → klart", "Rad\t100; 200")
    ]
    expect(status).to_contain_text("symboler")
    get_host(page).get_by_role("textbox").blur()
    expect_saved(page, app)

    paste(page, EXCEL)
    table = "Post\t\tBelopp\t\n\t\t2026\t2027\nHyra\t\t\t-120 000"
    assert read_blocks(page) == [{"stycke": table, "tabell": {"rubrikrad": True}}]
    expect(status).to_contain_text("dold text, dolda rader och överstruken text (”5”)")
    expect(page.get_by_role("cell", name="-120 000")).to_have_css("text-align", "right")

    paste(page, OUTLOOK)
    assert read_blocks(page) == [
        {"stycke": "Ett fetare ord", "utseende": [{"fran": 4, "till": 11, "fet": True}]},
        {"punkt": "a"},
        {"punkt": "b", "nummer": 2, "bokstav": True, "niva": 1},
        {"punkt": "c", "nummer": 3, "bokstav": True, "niva": 1},
        *({"stycke": line} for line in ("I. Ett", "1) Först", "Ingen länk")),
    ]
    expect(status).to_have_text("Det här togs inte med: länkar som inte är webbadresser.")

    paste(page, "", '\tBelopp\r\n"Lön\nsamordnare"\t100\tpreliminärt\r\n\r\n- 120 000 kr\r\n')
    from_plain_text = [
        {
            "stycke": "\tBelopp\t\nLön samordnare\t100\tpreliminärt",
            "utseende": [line_break(12)],
            "tabell": {"rubrikrad": True},
        },
        {"stycke": "- 120 000 kr"},
    ]
    assert read_blocks(page) == from_plain_text

    paste(page, "", "ord " * 25_001)
    expect(status).to_contain_text("högst 100 000 tecken")
    assert read_blocks(page) == from_plain_text
    get_host(page).get_by_role("textbox").blur()
    expect_saved(page, app)


LOSSES = {  # by what is pasted: the words that are kept, and the message
    "<p>Ett <u>viktigt</u> <mark>ord</mark></p>": (
        "Ett viktigt ord",
        "togs inte med: understrykning och färgmarkering.",
    ),
    "<p><span style='background:yellow;mso-highlight:yellow'>Gult</span> <font color=red>rött</font></p>": (
        "Gult rött",
        "togs inte med: färgmarkering och textfärg.",
    ),
    "<input type=checkbox checked> Ja <input type=checkbox> Nej": ("☒ Ja ☐ Nej", "blev vanlig text: kryssrutor."),
    "Beslut: <select><option>Bifall<option selected>Avslag</select> <input value='480 000'>kr": (
        "Beslut: Avslag 480 000 kr",
        "blev vanlig text: listrutor och formulärfält.",
    ),
    word_item("þ", "Klart") + word_item("☐", "Kvar"): ("☑ Klart\n☐ Kvar", ""),
    "<p>Klart till <meter value=0.7></meter> <blink>nu</blink></p>": (
        "Klart till nu",
        "togs inte med: annat innehåll och annan formatering.",
    ),
    "<p>A<span style='mso-tab-count:1'>dolt ord</span>B</p>": ("A\tB", "togs inte med: annan text (”dolt ord”)."),
    # What browsers and Word put on all text is no loss.
    "<p style='color:rgb(32,33,34);background-color:rgb(255,255,255);font-variant-caps:normal;text-transform:none;"
    "text-decoration-color:initial'><span style='color:windowtext;border:none windowtext 1.0pt'>Se</span> <a "
    "href='https://x.example'><span style='color:blue;text-decoration:underline'><u>här</u></span></a><o:p/></p>": (
        "Se här",
        "",
    ),
}
FROM_PDF = """Styrelsen föreslås bevilja insatsen Vägen in ett bidrag om högst 1 250
000 kr för år 2027. Medlen ska användas till två tjänster inom verksam-
heten och till lokaler.
Beslutet gäller från årsskiftet."""


def test_a_paste_names_every_loss_and_keeps_the_meaning(page, app):
    host = get_host(page)
    for html, (words, message) in LOSSES.items():
        paste(page, html)
        expect(host.locator("textarea")).to_have_value(words)
        expect(host.get_by_role("status")).to_have_text(message and f"Det här {message}")

    paste(page, "<ol><li>Ett<br>rad två<p>rad tre</p><ul><li>under</li></ul></li><li>Två</li></ol>")
    assert read_blocks(page) == [
        {"punkt": "Ett rad två rad tre", "utseende": [line_break(3), line_break(11)], "nummer": 1},
        {"punkt": "under", "niva": 1},
        {"punkt": "Två", "nummer": 2},
    ]

    paste(page, "", "Ord")
    host.get_by_role("textbox").evaluate(PASTE, ["", " till\nNästa "])
    write(page, "rad")
    assert read_blocks(page) == [{"stycke": "Ord till"}, {"stycke": "Nästa rad"}]

    paste(page, "", f"{FROM_PDF}\nGrupp\tKvinnor\tMän\nNorsjö\t31\t44\n1.\tKartläggning\n2.\tPraktik")
    assert read_blocks(page) == [
        {
            "stycke": "Styrelsen föreslås bevilja insatsen Vägen in ett bidrag om högst 1 250 000 kr för år 2027. "
            "Medlen ska användas till två tjänster inom verksamheten och till lokaler."
        },
        {"stycke": "Beslutet gäller från årsskiftet."},
        {"stycke": "Grupp\tKvinnor\tMän\nNorsjö\t31\t44", "tabell": {"rubrikrad": True}},
        {"punkt": "Kartläggning", "nummer": 1},
        {"punkt": "Praktik", "nummer": 2},
    ]
    expect(host.get_by_role("status")).to_contain_text("har fogats ihop")
    host.get_by_role("textbox").blur()
    expect_saved(page, app)


def test_lists_links_and_tables_are_written_by_keyboard(page, app, axe):
    host, keys = get_host(page), page.keyboard
    editor = host.get_by_role("textbox")
    editor.press("Control+a")
    keys.type("- 5*2*3 ")
    keys.press("Control+k")
    page.get_by_label("Webbadress").fill("finsam.se")
    keys.press("Enter")
    expect(editor).to_be_focused()
    keys.press("Enter")
    for key in ("Shift+Tab", *["ArrowRight"] * 5, "Enter"):
        keys.press(key)
    expect(host.get_by_role("button", name="Bokstavslista", pressed=True)).to_be_visible()
    keys.type("Ett\nTvå\n\n")
    host.get_by_role("button", name="Tabell", exact=True).click()
    write(page, "Post<Tab>Kr<Tab>Hyra<Tab>100")
    for name in ("Ny rad", "Ny kolumn", "Rubrikrad", "Ta bort rad", "Ta bort tabell", "Ångra"):
        host.get_by_role("button", name=name).click()
    axe(page)
    write(page, "<Escape><Tab>")
    expect(host.locator(":focus")).to_have_count(0)

    assert read_blocks(page) == [
        {"stycke": "- 5*2*3 finsam.se", "utseende": [{"fran": 8, "till": 17, "lank": "https://finsam.se"}]},
        {"punkt": "Ett", "nummer": 1, "bokstav": True},
        {"punkt": "Två", "nummer": 2, "bokstav": True},
        {"stycke": "Post\tKr\t\n\t\t", "tabell": {"rubrikrad": False}},
    ]
    expect_saved(page, app)


def webkit_item(label: str, text: str, font: str = "Calibri", indent: int = 36) -> str:
    """Return Word's list item as WebKit hands it over: without Word's own properties."""
    return (
        f'<p class="MsoListParagraphCxSpMiddle" style="margin-left: {indent}pt"><span style="font-family: {font}">'
        f'<span>{label}<span style="font-size: 7pt">&nbsp;{WEBKIT_SPACE}</span></span></span>{text}</p>'
    )


def read_lists(page: Page) -> list[Any]:
    """Return the editor's lists as chromium's accessibility tree nests them, with each item's words."""
    tree = page.context.new_cdp_session(page).send("Accessibility.getFullAXTree")["nodes"]
    nodes = {node["nodeId"]: node for node in tree}

    def read(node: dict) -> list[Any]:
        role = node["role"]["value"]
        if role in {"StaticText", "ListMarker"}:
            return [node["name"]["value"].strip()]
        inner = [part for child in node.get("childIds", ()) if child in nodes for part in read(nodes[child])]
        return [inner] if role == "list" else inner

    editors = (node for node in tree if node["role"]["value"] == "textbox")
    return [part for editor in editors for part in read(editor) if isinstance(part, list)]


def test_a_paste_through_webkit_keeps_spaces_and_lists_which_are_read_out_as_lists(page, axe):
    items = (
        webkit_item("·", "Kartläggning", "Symbol"),
        webkit_item("o", "Hembesök", indent=72),
        webkit_item("·", "Uppföljning", "Symbol"),
        webkit_item("1.", "Först"),
    )
    paste(page, f"<p>Vi möter{WEBKIT_SPACE}<b>trettio</b>{WEBKIT_SPACE}i 30&nbsp;dagar.</p>{''.join(items)}")

    words = get_host(page).locator("[name=background]").input_value()
    assert words.splitlines()[0] == "Vi möter trettio i 30\u00a0dagar."
    assert read_lists(page) == [["◦", "Kartläggning", ["–", "Hembesök"], "◦", "Uppföljning"], ["1.", "Först"]]
    write(page, "<Enter>Sedan")
    assert read_lists(page)[1] == ["1.", "Först", "2.", "Sedan"]
    axe(page)
