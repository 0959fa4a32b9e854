"""Text pasted from other programs keeps its lists, tables, links and emphasis."""

from __future__ import annotations

from typing import Any

import pytest
from playwright.sync_api import Page, expect

from tests.browser.acts import SAVED
from tests.browser.meetings.test_minutes_editor import WRITE, open_meeting, secretary

WORD = """<html><head><style>p {margin: 0}</style></head><body><!--StartFragment-->
<h2>Utfall<o:p></o:p></h2>
<p class=MsoNormal>Se <b>hela
utfallet</b> på <a href="https://x.example/ar(1)">webben</a>.<o:p></o:p></p>
<p class=MsoListParagraph style='mso-list:l0 level1 lfo1'><![if !supportLists]><span
style='mso-list:Ignore'>·<span>&nbsp;&nbsp; </span></span><![endif]>Insatser</p>
<p class=MsoListParagraph style='mso-list:l0 level2 lfo1'><span style='mso-list:Ignore'>o<span>
&nbsp; </span></span>Arena <i>Ungdom</i></p>
<p class=MsoListParagraph style='mso-list:l1 level1 lfo2'><span style='mso-list:Ignore'>2.<span>
&nbsp; </span></span>Två</p>
<table><tr><td><p>Post</p></td><td><p>Budget</p></td></tr>
<tr><td><p>Lön</p></td><td><p align=right>1&nbsp;100</p></td></tr></table>
<!--EndFragment--></body>
"""
WEB = """<div><b style="font-weight:normal">
<p>Ett <span style="font-weight:700">fetare </span>ord</p>
<ul><li>a<ol><li>b</li><li><p>c</p></li></ol></li></ul></b><script>alert(1)</script></div>"""
SPANNING = """<p><s><del>Styrgruppen</del></s><ins>Utskottet</ins> föreslår</p><table>
<tr><td rowspan=2>Post</td><td colspan=2>Belopp</td><td rowspan=2>Not</td></tr>
<tr><td>2026</td><td>2027</td></tr><tr><td>Lön</td><td>1</td><td>2</td><td>a</td></tr></table>"""
PASTE = """(area, [html, text]) => {
  const carried = new DataTransfer();
  carried.setData("text/plain", text);
  if (html) carried.setData("text/html", html);
  const about = {clipboardData: carried, bubbles: true, cancelable: true};
  area.focus();
  area.select();
  return area.dispatchEvent(new ClipboardEvent("paste", about));
}"""


@pytest.fixture
def page(live_server: Any, open_page: Any, enter: Any, app: Any) -> Page:
    """Return the editor of the minutes."""
    opened: Page = open_page(live_server(open_meeting))
    enter(opened, secretary(app))
    opened.goto(WRITE)
    expect(opened.locator("html.js-ready")).to_be_attached()
    return opened


def test_what_is_pasted_from_word_and_the_web_becomes_signs_and_is_saved(page):
    field = page.get_by_label("Bakgrund")

    assert field.evaluate(PASTE, [WORD, "utan tecken"]) is False
    expect(field).to_have_value(
        "# Utfall\nSe **hela utfallet** på [webben](https://x.example/ar%281%29).\n- Insatser\n"
        "  - Arena _Ungdom_\n2. Två\nPost\tBudget\nLön\t1 100"
    )
    expect(page.get_by_text(SAVED).first).to_be_visible()

    field.evaluate(PASTE, [WEB, "utan tecken"])
    expect(field).to_have_value("Ett **fetare** ord\n- a\n  1. b\n  2. c")


def test_cells_stay_in_their_columns_and_what_was_struck_out_stays_away(page):
    field = page.get_by_label("Bakgrund")
    field.evaluate(PASTE, [SPANNING, "utan tecken"])
    expect(field).to_have_value(
        "Utskottet föreslår\nPost\tBelopp\t\tNot\n\t2026\t2027\t\nLön\t1\t2\ta"
    )


def test_plain_text_is_left_to_the_browser(page):
    field = page.get_by_label("Bakgrund")
    assert field.evaluate(PASTE, ["", "Post\tBudget"]) is True
    assert field.evaluate(PASTE, ["<p>bara <span>ord</span></p>", "bara ord"]) is True
