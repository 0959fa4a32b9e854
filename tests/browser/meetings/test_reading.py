"""The page of papers in chromium: without network, by keyboard, on a small screen, on paper."""

import re
import threading
from collections.abc import Sequence
from datetime import date, time, timedelta
from typing import Any

import pytest
from playwright.sync_api import Page, expect
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.organisation.models import Seat
from app.devtools.seed_files import one_page_pdf
from app.meetings.agenda import queries
from app.meetings.agenda.models import Annex, WithdrawnAnnex
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.reader.models import PrivateNote
from app.meetings.reader.routes import file_texts
from tests.browser import acts
from tests.factories import meetings as make
from tests.factories.people import create_world
from tests.support import browser
from tests.unit.meetings.packets.test_concatenation import build_pdf

pytestmark = pytest.mark.thorough(reason="each test saves a meeting's papers in a new browser")

# The browser has its own clock, so the meeting is one that neither it nor the server has reached.
HELD = date(2037, 2, 20)
DAY = f"/sammantraden/{HELD}"
PAGE = f"{DAY}/las-handlingar"
# One grey point.
PNG = bytes.fromhex(
    "89504e470d0a1a0a0000000d4948445200000001000000010800000000"
    "3a7e9b550000000a49444154789c636800000082008177cd72b60000000049454e44ae426082"
)
PAPERS = (("underlag.txt", b"Underlaget i sin helhet"), ("karta.png", PNG), ("rapport.pdf", one_page_pdf("Rapport")))
# What the page gets when it asks for a paper: the status and the bytes.
FETCHED = """async (link) => {
  const answer = await fetch(link.href);
  return [answer.status, [...new Uint8Array(await answer.arrayBuffer())]];
}"""
IDLE = "export function start() {}"
READY = re.compile("Allt på sidan kan läsas utan nät")
SAVED = re.compile(r"^Sparat kl\. \d\d\.\d\d$")


def load_board_with_papers(session: Session, papers: Sequence[tuple[str, bytes]] = PAPERS) -> None:
    """Load a board that has been summoned to a meeting with a text, a picture and a PDF."""
    world = create_world(session)
    session.execute(update(Seat).values(valid_to=None))
    actor = make.director(world)
    meeting = make.create_meeting(session, world, held_on=HELD, starts_at=time(9))
    for number in range(1, 9):
        item = agenda.add_item(
            session,
            actor=actor,
            meeting=meeting,
            heading=f"Ärende om samverkan {number}",
            background="Bakgrunden beskrivs i några meningar. " * 12,
            clauses=["bifalla förslaget"],
        )
        if number <= len(papers):
            name, content = papers[number - 1]
            annex_files.add_annex(
                session, actor=actor, meeting=meeting, item_id=item.id, filename=name, content=content
            )
    make.send_summons(session, world, meeting, link=f"https://klubba.example{DAY}")


def get_user(app: Any, name: str) -> Any:
    """Return the user account of the board member with this given name."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        user = session.scalars(select(Person).where(Person.given_name == name)).one().user
        assert user is not None
        session.expunge_all()
        return user


def list_stored_notes(app: Any) -> list[str]:
    with app.app_context(), Session(app.extensions["engine"]) as session:
        return list(session.scalars(select(PrivateNote.text).order_by(PrivateNote.id)))


def change_item_and_resend_summons(app: Any, **values: Any) -> None:
    """Change the first item of the meeting's own, and send the summons again."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        meeting = queries.get_meeting_on(session, HELD)
        item = next(i for i in list_item_entities(session, meeting.id) if "samverkan 1" in i.heading)
        for name, value in values.items():
            setattr(item, name, value)
        session.flush()
        newest = deliveries.find_last_summons(session, meeting.id)
        send_summons.send_summons(
            session, actor=None, meeting=meeting, after_version=newest.version, late_accepted=True
        )
        session.commit()


def list_paper_caches(page: Page) -> list[str]:
    """Return the names of the browser's offline caches of papers."""
    cache_names: list[str] = page.evaluate("caches.keys()")
    return [name for name in cache_names if name.startswith("klubba-las:")]


def wait_until_true(page: Page, expression: str) -> None:
    """Poll a JavaScript expression on the page until it is true."""
    for _ in range(browser.PATIENCE // 100):
        if page.evaluate(expression):
            return
        page.wait_for_timeout(100)
    raise AssertionError(expression)


def expect_papers_unavailable_offline(page: Page) -> None:
    """Assert that loading the papers offline fails, in the browser or the service worker."""
    with pytest.raises(Exception, match=r"net::ERR_(INTERNET_DISCONNECTED|FAILED)"):
        page.goto(PAGE)


@pytest.fixture
def reader(live_server: Any, open_page: Any, enter: Any, app: Any, clock: Any) -> Any:
    """``reader(width=1280)`` gives a page signed in as a member, on the page of papers."""
    address = live_server(load_board_with_papers)

    def open_as(name: str = "Kent", **options: Any) -> Page:
        page: Page = open_page(address, **options)
        enter(page, get_user(app, name))
        page.goto(PAGE)
        return page

    return open_as


def locate_item(page: Page, number: int) -> Any:
    """Return one item of the page."""
    return page.get_by_role("region", name=re.compile(f"samverkan {number}$"))


def open_note_field(page: Page, number: int) -> Any:
    """Return the field of one's own note, opened when there is nothing in it yet."""
    field = page.get_by_label(f"Min anteckning till ärende {number}", exact=True)
    if not field.is_visible():
        page.get_by_text(f"Anteckna, ärende {number}", exact=True).click()
    return field


def test_everything_can_be_read_without_network_and_what_is_written_is_sent_later(
    reader: Any, app: Any, axe: Any
) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    axe(page)
    page.context.set_offline(True)
    expect(page.locator("[data-worker]")).to_have_text(re.compile("^Ingen kontakt"))
    page.reload()
    expect(page.locator("html.js-ready")).to_be_attached()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Handlingar till styrelsen")
    expect(page.locator("[data-worker]")).to_have_text(re.compile("^Ingen kontakt"))
    assert page.evaluate("getComputedStyle(document.querySelector('.reading')).maxWidth") != "none"

    picture = locate_item(page, 2).locator("img")
    expect(picture).to_be_visible()
    picture.evaluate("image => image.decode()")
    assert picture.evaluate("image => image.naturalWidth") == 1
    locate_item(page, 1).get_by_role("link", name="Läs bilaga").click()
    expect(page.locator("body")).to_contain_text("Underlaget i sin helhet")
    page.go_back()
    # Without a screen chromium downloads a PDF rather than showing it: its bytes are what counts.
    paper = locate_item(page, 3).get_by_role("link", name=re.compile("bilaga 3", re.IGNORECASE)).first
    assert paper.evaluate(FETCHED) == [200, list(PAPERS[2][1])]

    note = open_note_field(page, 5)
    note.fill("Fråga hur det går")
    note.press("Tab")
    expect(page.locator("[data-save-state]")).to_contain_text("Ingen kontakt")
    page.reload()
    expect(page.locator("html.js-ready")).to_be_attached()
    note = open_note_field(page, 5)
    expect(note).to_have_value("Fråga hur det går")
    assert list_stored_notes(app) == []

    page.context.set_offline(False)
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    assert list_stored_notes(app) == ["Fråga hur det går"]
    page.reload()
    expect(note).to_have_value("Fråga hur det går")


def test_a_note_without_network_is_sent_from_whichever_page_is_opened_next(reader: Any, app: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    page.context.set_offline(True)
    open_note_field(page, 5).fill("Fråga hur det går")
    open_note_field(page, 5).press("Tab")
    expect(page.locator("[data-save-state]")).to_contain_text("Ingen kontakt")
    page.goto("about:blank")
    page.context.set_offline(False)
    assert list_stored_notes(app) == []

    page.goto("/oversikt")
    wait_until_true(page, f"async () => (await (await caches.match('{PAGE}')).text()).includes('hur det går')")
    assert list_stored_notes(app) == ["Fråga hur det går"]
    assert "hur det går" not in page.evaluate("JSON.stringify(localStorage)")


def test_saving_goes_on_after_the_browser_has_stopped_the_worker(reader: Any, app: Any, monkeypatch: Any) -> None:
    serve, is_line_free = app.wsgi_app, threading.Event()

    def serve_slowly(environ: dict[str, Any], start_response: Any) -> Any:
        if "/bilaga/" in environ["PATH_INFO"] and environ.get("HTTP_SEC_FETCH_DEST") == "empty":
            is_line_free.wait(browser.PATIENCE / 1000)
        return serve(environ, start_response)

    monkeypatch.setattr(app, "wsgi_app", serve_slowly)
    page = reader()
    expect(page.locator("[data-worker]")).to_contain_text("Sparar handlingarna")
    devtools = page.context.new_cdp_session(page)
    devtools.send("ServiceWorker.enable")
    devtools.send("ServiceWorker.stopAllWorkers")
    is_line_free.set()

    expect(page.locator("[data-worker]")).to_have_text(READY)
    # Playwright cannot take a worker offline once it has been stopped, so the cache is asked.
    are_saved = page.locator("[data-paper]").evaluate_all(
        "(papers) => Promise.all(papers.map(async (paper) => (await caches.match(paper.href ?? paper.src))?.ok))"
    )
    assert set(are_saved) == {True}


def test_page_warns_that_the_browser_may_clear_its_cache(reader: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    expect(page.locator("[data-worker]")).to_contain_text("Öppna sidan igen dagen före")


def test_cached_page_includes_the_saved_note(reader: Any, app: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    page.reload()  # from now on what is written goes through the worker
    expect(page.locator("[data-worker]")).to_have_text(READY)
    note = open_note_field(page, 5)
    note.fill("Skrivet med nät")
    note.press("Tab")
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    wait_until_true(
        page,
        """async () => {
            const name = (await caches.keys()).find((one) => one.startsWith("klubba-las:"));
            const kept = await (await caches.open(name)).match(location.pathname);
            return (await kept.text()).includes("Skrivet med nät");
        }""",
    )
    page.context.set_offline(True)
    page.reload()
    expect(note).to_have_value("Skrivet med nät")
    note.fill("Skrivet utan nät")
    note.press("Tab")
    page.context.set_offline(False)
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    assert list_stored_notes(app) == ["Skrivet utan nät"]


def test_logout_clears_the_offline_cache(reader: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    assert len(list_paper_caches(page)) == 1
    acts.open_user_menu(page)
    page.get_by_role("button", name="Logga ut").click()
    expect(page.get_by_text("Du är utloggad.")).to_be_visible()
    wait_until_true(page, "async () => (await caches.keys()).length === 0")
    assert page.evaluate("navigator.serviceWorker.getRegistrations().then((all) => all.length)") == 0
    expect(page.locator("html.js-ready")).to_be_attached()
    page.context.set_offline(True)
    expect_papers_unavailable_offline(page)


def test_offline_cache_is_not_shared_between_users(reader: Any, enter: Any, app: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    (first,) = list_paper_caches(page)
    page.context.clear_cookies()  # the login has lapsed, nobody has logged out
    enter(page, get_user(app, "Mia"))
    page.goto("/oversikt")
    wait_until_true(page, "async () => (await caches.keys()).length === 0")
    expect(page.locator("html.js-ready")).to_be_attached()
    page.context.set_offline(True)
    expect_papers_unavailable_offline(page)
    page.context.set_offline(False)
    page.goto(PAGE)
    expect(page.locator("[data-worker]")).to_have_text(READY)
    (second,) = list_paper_caches(page)
    assert first != second


@pytest.mark.parametrize("withdrawn", ["annex", "seat"])
def test_what_is_withdrawn_goes_although_the_login_has_lapsed(reader: Any, app: Any, withdrawn: str) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    page.context.clear_cookies()
    with page.expect_response("**/sparad-kopia"):
        page.goto(PAGE)
    expect(page.get_by_role("heading", level=1)).to_contain_text("Logga in")
    assert len(list_paper_caches(page)) == 1

    with app.app_context(), Session(app.extensions["engine"]) as session:
        if withdrawn == "seat":
            session.execute(update(Seat).values(valid_to=date(2017, 2, 14)))
        else:
            annex = session.scalars(select(Annex)).first()
            session.add(WithdrawnAnnex(meeting_id=annex.meeting_id, file_version_id=annex.file_version_id))
        session.commit()
    page.goto("/anslagstavla")

    expect(page.get_by_text("gäller inte längre och har tagits bort")).to_be_visible()
    assert list_paper_caches(page) == []


def test_the_old_link_leads_to_the_copy_after_a_move(reader: Any, app: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    with app.app_context(), Session(app.extensions["engine"]) as session:
        meeting = queries.get_meeting_on(session, HELD)
        values = {name: getattr(meeting, name) for name in planning.MeetingValues.__required_keys__}
        values["held_on"] = HELD + timedelta(days=7)
        planning.edit_meeting(session, actor=None, meeting=meeting, version=meeting.version_id, **values)
        session.commit()
    # The worst order: the old copy is deleted after the new page's workers are registered, and before it is saved.
    page.add_init_script("""const workers = window.ServiceWorker?.prototype ?? {};
        const post = workers.postMessage;
        workers.postMessage = function (data) { setTimeout(() => post.call(this, data), 2000); };
        const ask = fetch;
        window.fetch = async (url, options) => {
          if (String(url).endsWith("sparad-kopia")) await navigator.serviceWorker.ready.then(
            () => new Promise((resolve) => setTimeout(resolve, 1000)));
          return ask(url, options);
        };""")

    page.goto(f"{PAGE}/kallelse")
    expect(page.get_by_text("till den 20 februari 2037 gäller inte längre")).to_be_visible()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    assert page.evaluate("navigator.serviceWorker.getRegistrations().then((all) => all.length)") == 2

    page.context.set_offline(True)
    for link in (f"{PAGE}/kallelse", "/handlingar/1/egen"):
        page.goto(link)
        expect(page.get_by_role("heading", level=1)).to_contain_text("27 feb")
    page.evaluate("navigator.serviceWorker.getRegistration().then((own) => own.unregister())")
    page.goto("about:blank")
    page.goto(f"{PAGE}/kallelse")
    expect(page.get_by_role("heading", level=1)).to_contain_text("27 feb")


def test_logout_without_network_clears_the_offline_cache(reader: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    page.context.set_offline(True)
    acts.open_user_menu(page)
    page.get_by_role("button", name="Logga ut").click()
    page.wait_for_url("chrome-error://**")
    page.context.set_offline(False)
    page.goto("/anslagstavla")
    wait_until_true(page, "async () => (await caches.keys()).length === 0")


def test_papers_of_a_meeting_of_two_days_stay_until_the_second_has_ended(reader: Any, app: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    with app.app_context(), Session(app.extensions["engine"]) as session:
        queries.get_meeting_on(session, HELD).ends_on = HELD + timedelta(days=1)
        session.commit()
    page.reload()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    page.clock.set_fixed_time("2037-02-21T08:00:00+01:00")
    page.goto("/oversikt")
    page.goto(PAGE)
    expect(page.locator("[data-worker]")).to_have_text(READY)
    assert len(list_paper_caches(page)) == 1
    page.clock.set_fixed_time("2037-02-22T08:00:00+01:00")
    page.goto("/oversikt")
    wait_until_true(page, "async () => (await caches.keys()).length === 0")


def test_offline_cache_is_cleared_after_the_meeting(reader: Any) -> None:
    page = reader()
    expect(page.locator("[data-worker]")).to_have_text(READY)
    page.clock.set_fixed_time("2037-02-21T08:00:00+01:00")
    page.goto("/oversikt")
    wait_until_true(page, "async () => (await caches.keys()).length === 0")


@pytest.mark.parametrize("width", [1280, 820, 320])
def test_the_page_fits_and_the_list_follows(reader: Any, axe: Any, width: int) -> None:
    page = reader(width=width)
    expect(page.locator("html.js-ready")).to_be_attached()
    page.get_by_role("button", name="Störst text", exact=True).click()
    axe(page)
    if width < 900:
        page.get_by_role("button", name="Innehåll").first.click()
    contents = page.get_by_role("navigation", name="Innehåll")
    contents.get_by_role("link", name="samverkan 6").click()
    expect(page.locator("[data-contents] a[aria-current]")).to_contain_text("samverkan 6")
    expect(locate_item(page, 6).get_by_role("heading", level=2)).to_be_in_viewport()
    page.reload()
    expect(page.get_by_role("button", name="Störst text")).to_have_attribute("aria-pressed", "true")


def test_note_is_written_by_keyboard_alone(reader: Any, app: Any) -> None:
    page = reader()
    expect(page.locator("html.js-ready")).to_be_attached()
    page.get_by_role("navigation", name="Innehåll").get_by_role("link", name="samverkan 4").focus()
    page.keyboard.press("Enter")
    page.keyboard.press("Tab")
    while page.evaluate("document.activeElement.tagName") != "SUMMARY":
        page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    page.keyboard.press("Tab")
    page.keyboard.type("Skrivet med tangenterna")
    page.keyboard.press("Tab")
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    assert list_stored_notes(app) == ["Skrivet med tangenterna"]
    expect(page.locator("[data-save-state]")).to_have_css("opacity", "0")  # it lies over the text


def test_what_has_changed_is_marked_until_it_is_read(reader: Any, app: Any, axe: Any) -> None:
    page = reader()
    change_item_and_resend_summons(app, background="Något helt annat.")
    page.reload()
    expect(locate_item(page, 1)).to_contain_text("Ändrat sedan du läste: bakgrunden")
    axe(page)
    page.get_by_role("button", name="Markera allt som läst").click()
    expect(page.get_by_text("Allt är markerat som läst.")).to_be_visible()
    expect(page.get_by_text("Ändrat sedan du läste")).to_have_count(0)


def test_without_script_a_note_is_saved_by_its_button(reader: Any, app: Any) -> None:
    page = reader(javascript=False, width=320)
    open_note_field(page, 5).fill("Utan skript")
    page.get_by_role("button", name="Spara anteckningen till ärende 5", exact=True).click()
    expect(page.get_by_text("Anteckningen är sparad.")).to_be_visible()
    assert list_stored_notes(app) == ["Utan skript"]
    page.get_by_role("button", name="Större text").click()
    expect(page.locator(".reading-storre")).to_be_visible()


def test_notes_are_printed_only_when_wanted(reader: Any) -> None:
    page = reader()
    expect(page.locator("html.js-ready")).to_be_attached()
    open_note_field(page, 5).fill("Till pappret")
    on_paper = page.get_by_text("Till pappret").and_(page.locator("[data-paper-of]"))
    page.emulate_media(media="print")
    expect(on_paper).to_be_hidden()
    expect(page.get_by_role("button", name="Skriv ut")).to_be_hidden()
    page.emulate_media(media="screen")
    page.get_by_label("Ta med mina anteckningar när jag skriver ut").check()
    page.emulate_media(media="print")
    expect(on_paper).to_be_visible()


@pytest.mark.parametrize("is_offline", [False, True], ids=["on the page", "in the saved copy"])
def test_the_texts_of_long_annexes_follow_the_page(
    live_server: Any, open_page: Any, enter: Any, app: Any, axe: Any, monkeypatch: Any, is_offline: bool
) -> None:
    words = ("Lingonris", "Hjortron", "Tranbär")
    papers = [(f"{word}.pdf", build_pdf(*[f"Om {word.lower()}"] * 11)) for word in words]
    page = open_page(live_server(lambda session: load_board_with_papers(session, papers)))
    enter(page, get_user(app, "Kent"))
    file_texts._read.cache_clear()
    monkeypatch.setattr(file_texts, "_SECONDS_PER_WAIT", 0.002)  # one file for each request
    if is_offline:  # so that the service worker alone must ask for the texts
        page.route("**/pending-texts.js", lambda route: route.fulfill(body=IDLE, content_type="text/javascript"))

    assert page.goto(PAGE).text().count("data-pending-text") == len(words)
    if is_offline:
        expect(page.locator("[data-worker]")).to_have_text(READY)
        page.context.set_offline(True)
        page.reload()

    expect(page.locator(".reading-file-text")).to_contain_text([f"Om {word.lower()}" for word in words])
    expect(page.locator("[data-pending-text]")).to_have_count(0)
    axe(page)
