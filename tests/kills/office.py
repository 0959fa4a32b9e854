"""The people at the office, each with one kind of work that is done over and over."""

import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from http.client import HTTPException
from threading import Event, Thread

from app.devtools.seed_people import PASSWORD
from tests.kills.browser import Browser, FormResponse, UnclearError

PATIENCE = 120


@dataclass
class Work:
    """The texts one simulated user has sent, those confirmed saved, and status counts."""

    name: str
    sent: list[str] = field(default_factory=list)
    saved: list[str] = field(default_factory=list)
    answers: Counter[int] = field(default_factory=Counter)


@dataclass
class Places:
    """The meetings of the demonstration that the work is done in."""

    in_session: str
    frozen: str


Task = Callable[[Browser, Places, str], FormResponse]


def _write_paragraph(browser: Browser, places: Places, words: str) -> FormResponse:
    page = f"/sammantraden/{places.in_session}/protokoll/skriv?oppen=3"
    return browser.send(page, "skriv/3", background=words)


def _open_case(browser: Browser, _places: Places, words: str) -> FormResponse:
    return browser.send("/diarium/nytt", heading=words)


def _register_record(browser: Browser, _places: Places, words: str) -> FormResponse:
    return browser.send("/diarium/1/ny-handling", content=words, counterpart="Norsjö kommun")


def _record_delegated_decision(browser: Browser, places: Places, words: str) -> FormResponse:
    return browser.send(
        "/delegationsbeslut/nytt",
        decided_on=places.in_session,
        decided_by_id="1",
        heading=words,
        ground="Delegationsordningen punkt 3",
        **{"clauses-0": "anta förslaget"},
    )


def _relock_minutes(browser: Browser, places: Places, words: str) -> FormResponse:
    """Unlock the minutes that are to be attested, and lock them again as a new version."""
    meeting = f"/sammantraden/{places.frozen}"
    browser.send(f"{meeting}/justering", "las-upp", **{"las-upp-reason": words})
    response = browser.send(f"{meeting}/las")
    if "Stämmer närvaron?" in response.text:  # the demonstration locks without answering it
        browser.send(f"{meeting}/las", "svar-i-marginalen")
    return response


def _ask_for_pdf(browser: Browser, places: Places, _words: str) -> FormResponse:
    browser.send(f"/sammantraden/{places.frozen}/justering", "justering/pdf")
    return browser.send(f"/sammantraden/{places.in_session}/handlingspaket", "handlingspaket")


TASKS: dict[str, tuple[str, Task]] = {
    "text": ("helena", _write_paragraph),
    "ärende": ("jonas", _open_case),
    "handling": ("jonas", _register_record),
    "beslut": ("helena", _record_delegated_decision),
    "lås": ("helena", _relock_minutes),
    "pdf": ("jonas", _ask_for_pdf),
}


class Office:
    """Simulated users who work concurrently until they are stopped."""

    def __init__(self, address: str, places: Places) -> None:
        self.works = {name: Work(name) for name in TASKS}
        self._closing = Event()
        self._threads = [Thread(target=self._run_user, args=(address, places, work)) for work in self.works.values()]
        for thread in self._threads:
            thread.start()

    def work_on(self, answers: int, *, then: float) -> None:
        """Wait for this many more responses, then sleep for ``then`` seconds."""
        deadline = time.monotonic() + PATIENCE
        target_count = self._count_responses() + answers
        while self._count_responses() < target_count:
            if time.monotonic() > deadline:
                raise TimeoutError(f"the server did not answer {answers} times")
            time.sleep(0.01)
        time.sleep(then)

    def wait_until_all_have_saved(self) -> None:
        """Wait until each task has saved once, so a changed form cannot go unnoticed."""
        deadline = time.monotonic() + PATIENCE
        while idle := [work for work in self.works.values() if not work.saved]:
            if time.monotonic() > deadline:
                raise TimeoutError(f"never saved: {[(work.name, work.answers) for work in idle]}")
            time.sleep(0.05)

    def _count_responses(self) -> int:
        return sum(work.answers.total() for work in self.works.values())

    def stop(self) -> None:
        """Stop the users after their current requests."""
        self._closing.set()
        for thread in self._threads:
            thread.join()

    def _run_user(self, address: str, places: Places, work: Work) -> None:
        user_key, task = TASKS[work.name]
        browser = Browser(address)
        logged_in = False
        while not self._closing.is_set():
            try:
                if not logged_in:
                    email = f"{user_key}@klubba.example"
                    logged_in = browser.send("/logga-in", email=email, password=PASSWORD).saved
                    continue
                words = f"{work.name} {len(work.sent) + 1}"
                work.sent.append(words)
                response = task(browser, places, words)
            except UnclearError, HTTPException:
                self._closing.wait(0.2)
                continue
            work.answers[response.status] += 1
            if response.saved:
                work.saved.append(words)
