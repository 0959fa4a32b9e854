"""Pictures of the demonstration: ``python -m scripts.screenshots [readme|handbook [NAME ...]]``.

Needs the developer's packages, a chromium and LibreOffice; the pictures come out the same on the same machine.
"""

import argparse
import io
import os
import shutil
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple
from zipfile import ZipFile

from flask import Flask
from PIL import Image, ImageOps
from sqlalchemy.orm import Session
from werkzeug.serving import make_server

from app.config import ROOT
from app.devtools import bench, seed_people
from app.devtools.demo import loading
from app.documents.pdf import page_images, to_pdf
from app.kernel.core import clock
from app.kernel.health import heartbeat
from app.site.handbook.domain.chapters import PICTURE_HEIGHT, PICTURE_WIDTH
from app.site.handbook.queries import PICTURE_FOLDER
from tests.support import crowded

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

TODAY = datetime(2026, 10, 14, 9, 40, tzinfo=clock.STOCKHOLM)
FOLDER = ROOT / "docs" / "images"
WIDTH, HEIGHT = 1280, 900
# The README's picture: a page, and beside it the first page of a Word document.
FRONT_PAGE = f"/sammantraden/{TODAY.date()}/protokoll/skriv"
FRONT_DOCUMENT = "/sammantraden/2026-05-07/protokoll.docx"
_FRONT_GAP = 24
_BROWSERS = ("chromium", "chromium-browser", "google-chrome")


class Shot(NamedTuple):
    """A picture of a page. The ids in the paths are those of the demonstration."""

    name: str
    login: str
    path: str
    scroll_to: str = ""  # a CSS selector
    typed: tuple[tuple[str, str], ...] = ()  # a field's name and its text
    is_crowded: bool = False  # its state is only in the tests' version of the demonstration


TOUR_PICTURES = (
    Shot("tour-application", "helena", "/ansokningar/5"),
    Shot("tour-group", "helena", "/ansokningar/grupper/1"),
    Shot("tour-decision", "helena", "/sammantraden/2026-05-07/protokoll", scroll_to="h2:has-text('Stegen vidare')"),
    Shot("tour-agreement", "helena", "/ansokningar/5/overenskommelse"),
    Shot("tour-payment", "helena", "/insatser/10/rekvisitioner/2"),
)
HANDBOOK_PICTURES = (
    Shot("oversikt", "helena", "/oversikt"),
    Shot("forbundet", "helena", "/forbundet"),
    Shot("sammantrade", "helena", "/sammantraden/2026-12-09"),
    Shot("dagordning", "helena", "/sammantraden/2026-12-09/dagordning"),
    Shot("kallelse", "helena", "/sammantraden/2026-12-09/kallelse"),
    Shot("protokoll", "helena", "/sammantraden/2026-10-14/protokoll/skriv"),
    Shot("justering", "jonas", "/sammantraden/2026-10-06-presidiet/justering"),
    Shot("anslag", "helena", "/sammantraden/2026-09-29/efter", is_crowded=True, scroll_to="#anslag"),
    Shot("expediering", "helena", "/sammantraden/2026-09-29/efter", is_crowded=True),
    Shot("diarium", "helena", "/diarium"),
    Shot("arende", "helena", "/diarium/5"),
    Shot("handlingar", "karin", "/sammantraden/2026-10-14/las-handlingar"),
    Shot("justera", "karin", "/sammantraden/2026-10-06-presidiet/justering", scroll_to="#justera"),
    Shot("yttrande", "david", "/ansokningar/13"),
    Shot("sok-medel", "", "/sok-medel/1"),
    Shot("ansokan", "fatima", "/ansokningar/12"),
    Shot("utlysning", "helena", "/ansokningar/utlysningar/1"),
    Shot("handlaggning", "helena", "/ansokningar/13"),
    Shot("forslag", "helena", "/ansokningar/9/forslag", is_crowded=True),
    Shot("overenskommelse", "helena", "/ansokningar/8/overenskommelse", is_crowded=True),
    Shot("rapporter", "helena", "/rapporter"),
    Shot("utbetalningar", "helena", "/utbetalningar"),
    Shot("budget", "helena", "/budget/2027"),
    Shot("bokforing", "helena", "/bokforing"),
    Shot("aret", "helena", "/aret/2027"),
    Shot("revision", "margareta", "/aret/2024/revision"),
    Shot("mal", "helena", "/mal/2026"),
    Shot("enkat", "helena", "/enkater/2026/3"),
    Shot("import", "helena", "/forbundet/flytta-in"),
    Shot("mallar", "helena", "/forbundet/brevpapper"),
    Shot(  # last, since what is typed is saved
        "gruppmote",
        "helena",
        "/ansokningar/grupper/5",
        typed=(("round5-ore_2027", "240 000"), ("round5-ore_2028", "320 000"), ("round6-ore_2027", "140 000")),
    ),
)


def main() -> None:
    """Regenerate the pictures of the README and the tour, or the handbook's if the argument says so."""
    parser = argparse.ArgumentParser()
    parser.add_argument("target", nargs="?", choices=("readme", "handbook"), default="readme")
    parser.add_argument("names", nargs="*", help="the handbook's pictures to take; all by default")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - {shot.name for shot in HANDBOOK_PICTURES}:
        parser.error(f"The handbook has no picture called {', '.join(sorted(unknown))}.")
    shots = [shot for shot in HANDBOOK_PICTURES if shot.name in arguments.names or not arguments.names]
    with clock.frozen_at(TODAY), _launch_chromium() as chromium:
        if arguments.target == "readme":
            with _serve_demonstration(loading.load) as address:
                _take_front_picture(_open_page(chromium, address, "helena", WIDTH, HEIGHT))
                _take_pictures(chromium, address, TOUR_PICTURES, FOLDER)
            return
        for is_crowded in sorted({shot.is_crowded for shot in shots}):
            with _serve_demonstration(crowded.load if is_crowded else loading.load) as address:
                chosen = [shot for shot in shots if shot.is_crowded == is_crowded]
                _take_pictures(chromium, address, chosen, PICTURE_FOLDER)


@contextmanager
def _serve_demonstration(load: Callable[[Session], None]) -> Iterator[str]:
    with tempfile.TemporaryDirectory() as folder, _serve(_create_demo_app(Path(folder), load)) as address:
        yield address


def _create_demo_app(folder: Path, load: Callable[[Session], None]) -> Flask:
    """Return the application with the demonstration in a database of its own."""
    os.environ.pop("KLUBBA_CLOCK", None)
    app = bench.create_throwaway_app(folder)
    with bench.seeding_session(app) as session:
        load(session)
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


def _take_front_picture(page: Page) -> None:
    page.goto(FRONT_PAGE, wait_until="networkidle")
    screen = Image.open(io.BytesIO(page.screenshot()))
    with ZipFile(io.BytesIO(page.request.get(FRONT_DOCUMENT).body())) as files:  # the minutes, then their rättelse
        pdf = to_pdf(files.read(files.namelist()[0]), suffix=".docx")
    sheet = ImageOps.contain(Image.open(io.BytesIO(page_images.render_page(pdf, 1) or b"")), screen.size)
    left, right = (ImageOps.expand(part, border=2, fill="darkgray") for part in (screen, sheet))
    picture = Image.new("RGB", (left.width + _FRONT_GAP + right.width, left.height), "white")
    picture.paste(left, (0, 0))
    picture.paste(right, (left.width + _FRONT_GAP, 0))
    picture.save(FOLDER / "front.png", optimize=True)
    print(FOLDER / "front.png")


def _take_pictures(chromium: Browser, address: str, shots: Sequence[Shot], folder: Path) -> None:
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
        file = folder / f"{shot.name}.webp"
        Image.open(io.BytesIO(page.screenshot())).save(file, quality=70, method=6)
        print(file)


def _log_in(page: Page, key: str) -> None:
    page.goto("/logga-in")
    page.get_by_label("E-postadress").fill(f"{key}@klubba.example")
    page.get_by_label("Lösenord", exact=True).fill(seed_people.PASSWORD)
    page.get_by_role("main").get_by_role("button", name="Logga in").click()
    page.wait_for_url("**/oversikt")


if __name__ == "__main__":
    main()
