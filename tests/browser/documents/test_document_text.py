"""How the text of a document flows on a page."""

from pathlib import Path

CSS = Path(__file__).parents[3] / "static" / "css" / "document.css"
LEFT = """place => {
  const text = document.querySelector('li').childNodes[place], range = document.createRange();
  range.selectNodeContents(text);
  return Math.min(...Array.from(range.getClientRects(), box => box.left));
}"""


def test_masked_text_flows_inline_in_a_decision_clause(chromium):
    page = chromium.new_page(viewport={"width": 400, "height": 600})
    page.set_content(
        '<ol class="att"><li><span class="att-word">att</span> bevilja ansökan från '
        "<mark>[maskat]</mark> med trehundratusen kronor för det kommande året och framåt</li></ol>"
    )
    page.add_style_tag(path=CSS)
    before, after = page.evaluate(LEFT, 1), page.evaluate(LEFT, 3)
    word = page.locator(".att-word").bounding_box()
    page.close()
    assert after == before, "the next line begins where the first one does"
    assert word["x"] + word["width"] < before, "the word stands in the margin"
