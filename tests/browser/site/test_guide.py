"""A visitor's first minutes: from the first ``klubba run`` to signed minutes, by the English guide alone."""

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
MAX_CLICKS = 30
LONG_WAIT = 300_000  # ms, for the first start and for LibreOffice
WITH_LIBREOFFICE = pytest.param("pdf", marks=pytest.mark.libreoffice)


def open_guide(visitor):
    visitor.tab("Demonstration", "Guide in English")
    return visitor.page.locator(".guide > li")


def follow_step(visitor, number):
    """Click the step's button, and then each control that its text names in bold."""
    step = open_guide(visitor).nth(number)
    expect(step.get_by_role("button")).to_be_in_viewport()
    labels = step.locator("b").all_inner_texts()
    with visitor.turning():
        step.get_by_role("button").click()
    main = visitor.page.get_by_role("main")
    if (code := main.locator("[data-demonstration-code]")).count():
        visitor.field("Kod från autentiseringsappen").click()
        visitor.page.keyboard.type(code.inner_text())
    for label in labels:
        if main.get_by_role("radio", name=label, exact=True).count():
            visitor.choose(label)
        elif main.get_by_role("button", name=label).count():
            visitor.press(label)
        else:
            main.get_by_role("link", name=label).click()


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
        for number in range(6):
            follow_step(visitor, number)
        with page.expect_download() as minutes:
            follow_step(visitor, 6)
        assert counter.total.clicks <= MAX_CLICKS
        expect(open_guide(visitor).get_by_text("Done")).to_have_count(6)
        axe(page)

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
    assert all(words in text for words in ("2027-01-12", "Ingrid Sandahl", "Karin Wallmark"))
    with closing(sqlite3.connect(tmp_path / "klubba.sqlite3")) as database:
        [(state,)] = database.execute("SELECT state FROM meeting WHERE held_on = '2027-01-12'")
    assert state in {"attested", "posted"}
