"""The keys that a Word user presses in the editor do what they do in Word, and destroy nothing."""

import os
import random

import pytest
from playwright.sync_api import Page, expect

from app.kernel.text.rich.rich_text import has_words
from tests.browser.test_pasting import PASTE, expect_saved, get_host, line_break, page, paste, read_blocks, write

pytestmark = pytest.mark.thorough(reason="CI has the rules of writing and autosave in the browser")

__all__ = ["page"]

BUDGET = "<table><tr><td>Post</td><td>2027</td></tr><tr><td>Personal</td><td>480 000</td></tr></table>"
# The editor learns of a click by the event selectionchange, which may come after the next key.
PUT_CARET = """(element, isAtStart) => {
  element.closest("[contenteditable]").focus();
  const line = element.querySelector("p") ?? element;
  getSelection().collapse(line, isAtStart ? 0 : line.childNodes.length);
  document.dispatchEvent(new Event("selectionchange"));
}"""
SHOWN_NUMBERS = """editor => [...editor.querySelectorAll("ol")].filter((list) => list.textContent.trim())
  .map((list) => list.start)"""


def put_caret(page: Page, text: str, *, at_start: bool = False) -> None:
    line = get_host(page).get_by_role("textbox").locator("li, p, h3").filter(has_text=text).first
    line.evaluate(PUT_CARET, at_start)


def expect_words(page: Page, *lines: str) -> None:
    expect(get_host(page).locator("textarea")).to_have_value("\n".join(lines))


def start_over(page: Page) -> None:
    paste(page, "<p>x</p>")
    write(page, "<Backspace>")


def test_keys_in_a_table_change_only_the_cell_at_the_caret(page, app, axe):
    host = get_host(page)
    paste(page, BUDGET)
    put_caret(page, "Personal")
    expect(host.get_by_text("Esc lämnar tabellen")).to_be_visible()
    write(page, "<Enter>två tjänster<Tab><Shift+Enter>20 000<Tab>Lokal<Tab>77 000<Shift+Tab>er")
    write(page, "<Shift+Tab>" * 5 + "er")
    axe(page)
    write(page, "<Escape><Backspace><Backspace>Under")
    stored = [
        {
            "stycke": "Poster\t2027\nPersonal två tjänster\t480 000; 20 000\nLokaler\t77 000",
            "utseende": [line_break(20), line_break(41, 2)],
            "tabell": {"rubrikrad": True},
        },
        {"stycke": "Under"},
    ]
    assert read_blocks(page) == stored

    put_caret(page, "Lokaler")
    write(page, "<Alt+F10>")
    expect(host.get_by_role("button", name="Ny rad")).to_be_focused()
    write(page, "<Escape><Escape><Tab>")
    expect(host.locator(":focus")).to_have_count(0)
    expect_saved(page, app)
    page.reload()
    expect(host.get_by_role("textbox").locator("td", has_text="Personal")).to_have_js_property(
        "innerText", "Personal\ntvå tjänster"
    )
    assert read_blocks(page) == stored


def test_a_list_is_counted_as_one_across_paragraphs(page, app):
    host = get_host(page)
    paste(page, "<ol><li>Alfa</li><li>Beta</li></ol><p>Förklaring</p><ol start=3><li>Gamma</li><li>Delta</li></ol>")
    put_caret(page, "Alfa")
    write(page, "<Enter>Ny<Shift+Enter>rad")
    expect_words(page, "1. Alfa", "2. Ny rad", "3. Beta", "Förklaring", "4. Gamma", "5. Delta")
    host.get_by_role("textbox").blur()
    expect_saved(page, app)

    page.reload()
    put_caret(page, "Beta")
    write(page, "<Backspace>" * 4)
    expect_words(page, "1. Alfa", "2. Ny rad", "Förklaring", "3. Gamma", "4. Delta")
    put_caret(page, "Gamma")
    host.get_by_role("button", name="Börja om numreringen").click()
    expect_words(page, "1. Alfa", "2. Ny rad", "Förklaring", "1. Gamma", "2. Delta")
    host.get_by_role("button", name="Fortsätt numreringen").click()
    expect_words(page, "1. Alfa", "2. Ny rad", "Förklaring", "3. Gamma", "4. Delta")

    put_caret(page, "Delta", at_start=True)
    write(page, "<Tab>")
    assert read_blocks(page)[-1] == {"punkt": "Delta", "nummer": 1, "niva": 1}
    write(page, "<Shift+Tab>")
    put_caret(page, "Alfa")
    write(page, "<Enter>")
    host.get_by_role("textbox").evaluate(PASTE, ["<ol><li>X</li><li>Y</li></ol>", "X Y"])
    expect_words(page, "1. Alfa", "2. X", "3. Y", "4. Ny rad", "Förklaring", "5. Gamma", "6. Delta")
    host.get_by_role("textbox").blur()
    expect_saved(page, app)


TYPED = {
    "- Ett\nTvå": [{"punkt": "Ett"}, {"punkt": "Två"}],
    "- Ett\n- Två\n- 5 kr": [{"punkt": "Ett"}, {"punkt": "Två"}, {"punkt": "- 5 kr"}],
    "a) Ett": [{"punkt": "Ett", "nummer": 1, "bokstav": True}],
    "1. A\n\nB\n2. C\n\n1. D": [
        {"punkt": "A", "nummer": 1},
        {"stycke": "B"},
        {"punkt": "C", "nummer": 2},
        {"punkt": "D", "nummer": 1},
    ],
    "1. majs": [{"punkt": "majs", "nummer": 1}],
    "- <Control+z>Ett": [{"stycke": "- Ett"}],
    "1. Ett<Control+z> till": [{"stycke": "1. Ett till"}],
    "<Control+b>- Ett": [{"punkt": "Ett", "utseende": [{"fran": 0, "till": 3, "fet": True}]}],
    **{line: [{"stycke": line}] for line in ("- 120 000 kr", "– 5", "1. januari 2027", "2027. År", "17. A", "A - b")},
}


def test_a_typed_label_starts_a_list_but_an_amount_or_a_date_does_not(page, app):
    for keys, blocks in TYPED.items():
        start_over(page)
        write(page, keys)
        assert read_blocks(page) == blocks, keys
    start_over(page)
    write(page, "- Ett\n\n- 120 000 kr")
    get_host(page).get_by_role("textbox").blur()
    assert read_blocks(page) == [{"punkt": "Ett"}, {"stycke": "- 120 000 kr"}]
    expect_saved(page, app)


KEYS = (
    "<Enter>",
    "<Enter>",
    "<Shift+Enter>",
    "<Tab>",
    "<Shift+Tab>",
    "<Escape>",
    "<Control+b>",
    "<Enter>1. ",
    "<Enter>- ",
)
BUTTONS = ("Numrerad lista", "Bokstavslista", "Punktlista", "Öka indrag", "Minska indrag", "Tabell", "Rubrik")
BUTTONS_OF_NUMBERS = ("Fortsätt numreringen", "Börja om numreringen")
PRESS = """(host, name) => [...host.querySelectorAll("button:not([hidden])")]
  .find((button) => (button.ariaLabel ?? button.textContent) === name)?.click()"""


def test_random_keys_lose_no_word_and_what_is_shown_is_what_is_stored(page, app):
    """EDITOR_RUNS=100 runs as many texts."""
    host = get_host(page)
    editor = host.get_by_role("textbox")
    for seed in range(int(os.environ.get("EDITOR_RUNS", "1"))):
        chance = random.Random(seed)
        paste(page, f"<ol><li>Alfa</li><li>Beta</li></ol>{BUDGET}")
        words = ["Alfa", "Beta", "Personal", "480 000"]
        for step in range(25):
            put_caret(page, chance.choice(words), at_start=chance.random() < 0.3)
            for action in chance.choices([*KEYS, *BUTTONS, *BUTTONS_OF_NUMBERS], k=2):
                write(page, action) if action in KEYS else host.evaluate(PRESS, action)
                editor.focus()
            words.append(chance.choice([f"o{step}x", f"7{step:02}7"]))
            write(page, words[-1])
            typed, blocks = host.locator("textarea").input_value(), read_blocks(page)
            assert [word for word in words if word not in typed] == [], (seed, step)
            assert has_words(blocks, typed), (seed, step)
        numbers = [block["nummer"] for block in blocks if "nummer" in block]
        assert editor.evaluate(SHOWN_NUMBERS) == numbers, seed
        editor.blur()
        expect_saved(page, app)
        page.reload()
        assert editor.and_(page.locator("[contenteditable]")).evaluate(SHOWN_NUMBERS) == numbers, seed
