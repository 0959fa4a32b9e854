"""A visitor's first minutes: from the first ``klubba run`` to signed minutes, by the English guide's bar alone."""

import re
import sqlite3
from contextlib import closing

import docx
import pytest
from playwright.sync_api import expect

from tests.browser.acts import Visitor
from tests.browser.counting import Counter, Installation

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

MOMENT = "2027-01-12T14:00+01:00"
MAX_CLICKS = 18
LONG_WAIT = 300_000  # ms, for the first start and for LibreOffice
WITH_LIBREOFFICE = pytest.param("pdf", marks=pytest.mark.libreoffice)


def take_step(visitor):
    """Click the bar's button, or else the control that it names in bold."""
    bar = visitor.page.get_by_role("region", name="Guide")
    expect(bar).to_be_in_viewport(ratio=1)
    if bar.get_by_role("button").count():
        expect(visitor.page.get_by_role("link", name="Gå till justeringen")).to_have_count(0)  # it would lead back
        with visitor.turning():
            bar.get_by_role("button").click()
        return
    if (code := visitor.page.locator("[data-demonstration-code]")).count():
        visitor.field("Kod från autentiseringsappen").click()
        visitor.page.keyboard.type(code.inner_text())
    visitor.press(bar.locator("b").inner_text())


def follow_guide(visitor, counter, axe):
    """Follow the bar to the signed Word file, and return its download."""
    page = visitor.page
    visitor.tab("Demonstration", "Guide in English")
    bar, main = page.get_by_role("region", name="Guide"), page.get_by_role("main")
    while "Step 7 of 7" not in bar.inner_text():
        assert counter.total.clicks < MAX_CLICKS
        axe(page)
        take_step(visitor)
        expect(main).to_contain_text("Nästa steg")
        assert "/demonstration" not in page.url
    expect(page.locator(".notice-warning, .notice-late")).to_have_count(0)
    with page.expect_download() as minutes:
        main.get_by_role("link", name=bar.locator("b").inner_text()).click()
    assert counter.total.clicks <= MAX_CLICKS
    visitor.tab("Demonstration", "Guide in English")
    expect(main.get_by_text("Done")).to_have_count(6)
    axe(page)
    with visitor.turning():
        bar.get_by_role("link", name="Close").click()
    expect(bar).to_have_count(0)
    return minutes


def kill_first_start(installation, page):
    with installation.starting(MOMENT) as process:
        assert page.goto("/").status == 503
        expect(page.locator("progress")).to_have_attribute("value", re.compile("^[1-9]"), timeout=LONG_WAIT)
        process.kill()  # the block ends when its children too have closed their output


@pytest.mark.parametrize("attached_as", ["docx", WITH_LIBREOFFICE])
def test_a_visitor_follows_the_guide_after_an_interrupted_start(attached_as, open_page, axe, tmp_path, monkeypatch):
    installation = Installation(tmp_path)
    page = open_page(installation.address)
    page.set_viewport_size({"width": 1280, "height": 720})
    visitor = Visitor(page, look=lambda _page: None)
    counter = Counter(visitor)
    if attached_as == "docx":
        monkeypatch.setenv("PATH", str(tmp_path / "no programs"))
    kill_first_start(installation, open_page(installation.address))

    with installation.starting(MOMENT):
        assert page.goto("/").status == 503
        expect(page.get_by_role("navigation", name="Demonstration")).to_be_visible(timeout=LONG_WAIT)
        visitor.wait_for_page()
        axe(page)
        minutes = follow_guide(visitor, counter, axe)

        with visitor.turning():
            page.get_by_role("button", name="förbundschef", exact=True).click()
        visitor.goto("/sammantraden/2027-03-09/kallelse")
        visitor.press("Skicka kallelsen")
        visitor.tab("Demonstration", "Skickad e-post")
        expect(page.locator("[data-job-progress]")).to_have_count(0, timeout=LONG_WAIT)
        visitor.goto(page.url)
        axe(page)
        with visitor.turning():
            page.get_by_role("row", name=re.compile("^Kallelse.*karin@")).get_by_role("link").click()
        axe(page)
        with page.expect_download() as summons:
            page.get_by_role("link", name=re.compile(rf"[Kk]allelse.*\.{attached_as}$")).click()
        assert summons.value.path().read_bytes().startswith({"docx": b"PK", "pdf": b"%PDF"}[attached_as])
        visitor.link("/sammantraden/svar/")
        expect(page.get_by_role("button", name="Jag kommer")).to_be_visible()

    text = "".join(docx.Document(str(minutes.value.path())).element.xpath("//w:t/text()"))
    assert all(words in text for words in ("2027-01-12", "Nästa steg", "Ingrid Sandahl", "Karin Wallmark"))
    with closing(sqlite3.connect(tmp_path / "klubba.sqlite3")) as database:
        [(state,)] = database.execute("SELECT state FROM meeting WHERE held_on = '2027-01-12'")
    assert state in {"attested", "posted"}
