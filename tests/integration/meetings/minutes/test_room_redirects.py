"""Forms opened from meeting mode redirect back to meeting mode."""

from typing import Any

from tests.factories.minutes import SeedMeeting
from tests.support.html_client import HtmlClient, Page
from tests.support.paragraphs import page_of

DAY = "/sammantraden/2016-11-18"
ROOM = f"{DAY}/motet"
PARAGRAPH_URL = f"{DAY}/protokoll/skriv/1"


def list_action_urls(page: Page) -> list[str]:
    """Return the URLs of the links under "Anteckna det som händer"."""
    (acts,) = page.tree.findall(".//ul[@class='room-actions']")
    return [link.attrib["href"] for link in acts.iter("a")]


def submit_form(browser: HtmlClient, url: str, **values: Any) -> Page:
    """Fill in a page's form and post it to the same URL."""
    return browser.post(url, data=browser.get(url).form() | values)


def test_cancel_returns_to_meeting_mode_from_every_form(office: HtmlClient) -> None:
    urls = list_action_urls(office.get(ROOM))
    assert len(urls) == 11
    for link in urls:
        page = office.get(link)
        cancel = next(a for a in page.tree.iter("a") if (a.text or "").strip() == "Avbryt")
        assert cancel.attrib["href"] == ROOM, link
        plain = office.get(link.split("?")[0])
        cancel = next(a for a in plain.tree.iter("a") if (a.text or "").strip() == "Avbryt")
        assert cancel.attrib["href"] == f"{DAY}/protokoll/skriv?oppen=1#rad-1", link


def test_saving_redirects_to_meeting_mode(office: HtmlClient, opened: SeedMeeting) -> None:
    karin = opened.attendee("karin")
    motion = {"movers": [karin], "kind": "approval"}
    url = f"{PARAGRAPH_URL}/yrkande?fran=motet"
    assert submit_form(office, url, do="more", **motion).location == url
    assert submit_form(office, url, do="save", **motion).location == ROOM
    url = f"{PARAGRAPH_URL}/deltar-inte?fran=motet"
    assert submit_form(office, url, people=[karin]).location == ROOM
    url = f"{PARAGRAPH_URL}/ajournering?fran=motet"
    assert submit_form(office, url, starts_at="10:00", ends_at="10:15").location == ROOM
    url = f"{DAY}/narvaro/jav?paragraf={opened.paragraph(57)}&fran=motet"
    assert submit_form(office, url, person=str(karin)).location == ROOM


def test_tied_ballot_keeps_the_return_url(office: HtmlClient) -> None:
    url = f"{PARAGRAPH_URL}/omrostning?slag=sluten&fran=motet"
    values = {"yes_means": "bifall", "no_means": "avslag", "yes_count": "2", "no_count": "2"}
    response = submit_form(office, url, do="save", **values)
    assert "?fran=motet#avgors" in response.location
    response = submit_form(office, response.location.split("#")[0], do="save", casting="ja")
    assert response.location == ROOM


def test_removing_redirects_to_meeting_mode(office: HtmlClient, opened: SeedMeeting) -> None:
    url = f"{PARAGRAPH_URL}/yrkande?fran=motet"
    motion = {"movers": [opened.attendee("karin")], "kind": "approval"}
    submit_form(office, url, do="save", **motion)
    motion_link = next(
        link for link in office.get(page_of(PARAGRAPH_URL)).tree.iter("a") if "/yrkande/" in link.get("href", "")
    )
    page = office.get(f"{motion_link.attrib['href']}?fran=motet")
    removal = next(f.attrib["action"] for f in page.tree.iter("form") if "ta-bort" in f.get("action", ""))
    assert removal.endswith("?fran=motet")
    assert office.post(removal, data=page.form(removal)).location == ROOM
