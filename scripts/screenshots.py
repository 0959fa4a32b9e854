"""Pictures of the demonstration: ``python -m scripts.screenshots [readme|handbook [NAME ...]]``.

Needs the developer's packages, a chromium and LibreOffice; the pictures come out the same on the same machine.
"""

from __future__ import annotations

import argparse
import io
import os
import shutil
import sys
import tempfile
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from flask import Flask
from PIL import Image, ImageOps
from werkzeug.serving import make_server

from app.config import ROOT
from app.devtools import bench, seed_people
from app.devtools.demo import loading
from app.documents.pdf import page_images, to_pdf
from app.kernel.core import clock
from app.kernel.health import heartbeat
from app.site.handbook.domain.chapters import PICTURE_HEIGHT, PICTURE_WIDTH
from app.site.handbook.queries import PICTURE_FOLDER

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

TODAY = datetime(2018, 10, 17, 9, 40, tzinfo=clock.STOCKHOLM)
FOLDER = ROOT / "docs" / "images"
WIDTH, HEIGHT = 1280, 900
# File name, who looks, address.
PICTURES = (
    ("overview", "helena", "/oversikt"),
    ("editor", "helena", f"/sammantraden/{TODAY.date()}/protokoll/skriv?oppen=5"),
    ("decisions", "", "/beslut"),
)
# The README's picture: a page, and beside it the first page of a Word document.
FRONT_PAGE = f"/sammantraden/{(TODAY + timedelta(days=9)).date()}"
FRONT_DOCUMENT = "/sammantraden/2016-11-18/protokoll.docx"
_FRONT_GAP = 24
_BROWSERS = ("chromium", "chromium-browser", "google-chrome")


class Shot(NamedTuple):
    """A picture in the handbook. The ids in the paths are those of the demonstration."""

    name: str
    login: str
    path: str
    scroll_to: str = ""  # a CSS selector
    typed: tuple[tuple[str, str], ...] = ()  # a field's name and its text


HANDBOOK_PICTURES = (
    Shot("oversikt", "helena", "/oversikt"),
    Shot("forbundet", "helena", "/forbundet"),
    Shot("sammantrade", "helena", "/sammantraden/2018-11-23"),
    Shot("dagordning", "helena", "/sammantraden/2018-11-23/dagordning"),
    Shot("kallelse", "helena", "/sammantraden/2018-11-23/kallelse"),
    Shot("protokoll", "helena", "/sammantraden/2018-10-17/protokoll/skriv"),
    Shot("justering", "jonas", "/sammantraden/2018-10-05/justering"),
    Shot("anslag", "helena", "/sammantraden/2018-10-02/efter", scroll_to="#anslag"),
    Shot("expediering", "helena", "/sammantraden/2018-10-02/efter"),
    Shot("diarium", "helena", "/diarium"),
    Shot("arende", "helena", "/diarium/9"),
    Shot("handlingar", "karin", "/sammantraden/2018-10-26/las-handlingar"),
    Shot("justera", "karin", "/sammantraden/2018-10-05/justering", scroll_to="#justera"),
    Shot("yttrande", "david", "/ansokningar/11"),
    Shot("sok-medel", "", "/sok-medel/1"),
    Shot("ansokan", "fatima", "/ansokningar/10"),
    Shot("utlysning", "helena", "/ansokningar/utlysningar/1"),
    Shot("handlaggning", "helena", "/ansokningar/11"),
    Shot("forslag", "helena", "/ansokningar/5/forslag"),
    Shot("overenskommelse", "helena", "/ansokningar/4/overenskommelse"),
    Shot("rapporter", "helena", "/rapporter"),
    Shot("utbetalningar", "helena", "/utbetalningar"),
    Shot("budget", "helena", "/budget/2019"),
    Shot("bokforing", "helena", "/bokforing"),
    Shot("aret", "helena", "/aret/2019"),
    Shot("revision", "margareta", "/aret/2017/revision"),
    Shot("mal", "helena", "/mal/2018"),
    Shot("enkat", "helena", "/enkater/2018/3"),
    Shot("import", "helena", "/forbundet/flytta-in"),
    Shot("mallar", "helena", "/forbundet/brevpapper"),
    Shot(  # last, since what is typed is saved
        "gruppmote",
        "helena",
        "/ansokningar/grupper/7",
        typed=(("round7-ore_2019", "240 000"), ("round7-ore_2020", "320 000"), ("round8-ore_2019", "140 000")),
    ),
)


def main() -> None:
    """Regenerate the README's screenshots, or the handbook's if the argument says so."""
    parser = argparse.ArgumentParser()
    parser.add_argument("target", nargs="?", choices=("readme", "handbook"), default="readme")
    parser.add_argument("names", nargs="*", help="the handbook's pictures to take; all by default")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - {shot.name for shot in HANDBOOK_PICTURES}:
        parser.error(f"The handbook has no picture called {', '.join(sorted(unknown))}.")
    shots = [shot for shot in HANDBOOK_PICTURES if shot.name in arguments.names or not arguments.names]
    with (
        tempfile.TemporaryDirectory() as folder,
        clock.frozen_at(TODAY),
        _serve(_create_demo_app(Path(folder))) as address,
        _launch_chromium() as chromium,
    ):
        if arguments.target == "handbook":
            _take_handbook_pictures(chromium, address, shots)
        else:
            _take_readme_screenshots(chromium, address)


def _create_demo_app(folder: Path) -> Flask:
    """Return the application with the demonstration in a database of its own."""
    os.environ.pop("KLUBBA_CLOCK", None)
    app = bench.create_throwaway_app(folder)
    with bench.seeding_session(app) as session:
        loading.load(session)
        heartbeat.record(session, heartbeat.HeartbeatSource.WORKER)  # which `klubba run` would have started
    return app


@contextmanager
def _serve(app: Flask) -> Iterator[str]:
    server = make_server("127.0.0.1", 0, app, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()
        app.extensions["engine"].dispose()


@contextmanager
def _launch_chromium() -> Iterator[Browser]:
    from playwright.sync_api import sync_playwright  # noqa: PLC0415 -- only developers have it

    path = next(filter(None, map(shutil.which, _BROWSERS)), None)
    if path is None:
        sys.exit("No chromium was found on this machine.")
    with (
        sync_playwright() as playwright,
        playwright.chromium.launch(
            executable_path=path, args=["--no-sandbox", "--disable-gpu", "--lang=sv-SE"]
        ) as chromium,
    ):
        yield chromium


def _open_page(chromium: Browser, address: str, login: str, width: int, height: int) -> Page:
    page = chromium.new_page(base_url=address, locale="sv-SE", viewport={"width": width, "height": height})
    if login:
        _log_in(page, login)
    return page


def _take_readme_screenshots(chromium: Browser, base_url: str) -> None:
    FOLDER.mkdir(parents=True, exist_ok=True)
    _take_front_picture(_open_page(chromium, base_url, "helena", WIDTH, HEIGHT))
    for name, login_key, page_path in PICTURES:
        page = _open_page(chromium, base_url, login_key, WIDTH, HEIGHT)
        if name == "editor":
            _decide_first_paragraphs(page)
        page.goto(page_path, wait_until="networkidle")
        page.screenshot(path=FOLDER / f"{name}.png")
        print(FOLDER / f"{name}.png")


def _take_front_picture(page: Page) -> None:
    page.goto(FRONT_PAGE, wait_until="networkidle")
    screen = Image.open(io.BytesIO(page.screenshot()))
    pdf = to_pdf(page.request.get(FRONT_DOCUMENT).body(), suffix=".docx")
    sheet = ImageOps.contain(Image.open(io.BytesIO(page_images.render_page(pdf, 1) or b"")), screen.size)
    left, right = (ImageOps.expand(part, border=2, fill="darkgray") for part in (screen, sheet))
    picture = Image.new("RGB", (left.width + _FRONT_GAP + right.width, left.height), "white")
    picture.paste(left, (0, 0))
    picture.paste(right, (left.width + _FRONT_GAP, 0))
    picture.save(FOLDER / "front.png", optimize=True)
    print(FOLDER / "front.png")


def _take_handbook_pictures(chromium: Browser, address: str, shots: Sequence[Shot]) -> None:
    pages = {
        login: _open_page(chromium, address, login, PICTURE_WIDTH, PICTURE_HEIGHT)
        for login in {shot.login for shot in shots}
    }
    for shot in shots:
        page = pages[shot.login]
        response = page.goto(shot.path, wait_until="networkidle")
        if response is None or not response.ok:
            sys.exit(f"{shot.path} did not open for the picture {shot.name}.")
        for name, text in shot.typed:
            page.locator(f"[name={name}]").fill(text)
        if shot.typed:
            page.wait_for_selector("form[data-autosave]:not([data-unsaved])")
        if shot.scroll_to:
            page.locator(shot.scroll_to).first.evaluate("element => element.scrollIntoView()")
        file = PICTURE_FOLDER / f"{shot.name}.webp"
        Image.open(io.BytesIO(page.screenshot())).save(file, quality=70, method=6)
        print(file)


def _decide_first_paragraphs(page: Page) -> None:
    """Decide the first two §§ as proposed, so that the editor shows some progress."""
    page.goto(f"/sammantraden/{TODAY.date()}/protokoll/skriv")
    for _ in range(2):
        with page.expect_navigation():
            page.get_by_role("button", name="Enligt förslaget").first.click()


def _log_in(page: Page, key: str) -> None:
    page.goto("/logga-in")
    page.get_by_label("E-postadress").fill(f"{key}@klubba.example")
    page.get_by_label("Lösenord", exact=True).fill(seed_people.PASSWORD)
    page.get_by_role("main").get_by_role("button", name="Logga in").click()
    page.wait_for_url("**/oversikt")


if __name__ == "__main__":
    main()
