"""A writer's browser and a colleague, with the test's own record of what they typed.

Every piece of text is one unique word, so the record can look for it anywhere without knowing how Klubba stores it.
"""

import random
import re
import sqlite3
from collections import Counter
from contextlib import closing, suppress
from dataclasses import dataclass

from playwright.sync_api import Error, Page

from app.devtools.demo.people import load_association
from app.kernel.database import engines
from app.meetings.minutes.services.lifecycle import open_and_close
from tests.factories import seed_minutes_play, seed_summons
from tests.support.paper import confirm_attendance, decline_follow_up

MINUTES, AGENDA = "/sammantraden/2016-11-18", "/sammantraden/2017-02-24"
FIELDS = ("background", "clauses-0")  # running text, and a plain field in a list
FORM = "form[data-autosave]:has([name=background])"
CONFLICT = "form.conflict"
PIECE = re.compile(r"zq[a-p]{32}")
_TEXT_TABLES = ("paragraph", "decision_clause", "agenda_item", "proposal_clause")
_MAX_TABS = 2

# Counts the page's requests, so that the test can wait for them instead of for the clock.
_COUNT_REQUESTS = """(() => {
  const send = window.fetch
  window.underWay = 0
  window.fetch = (...args) => {
    window.underWay += 1
    return send(...args)
      .then(async (response) => { await response.clone().arrayBuffer(); return response })
      .finally(() => setTimeout(() => { window.underWay -= 1 }, 15))
  }
  addEventListener('beforeunload', () => { window.isLeaving = true })
  addEventListener('pageshow', () => { window.isLeaving = false })
})()"""
_IS_IDLE = """() => !document.querySelector('script[src*="main.js"]') || (
  document.documentElement.matches('.js-ready') && !window.underWay && !window.isLeaving
  && !document.querySelector('[aria-busy]'))"""
# Autosave's own signal to save now, which spares the wait after typing.
_SAVE_NOW = "async () => { dispatchEvent(new Event('online')); await new Promise((done) => setTimeout(done)) }"
_READ_FIELDS = "() => [...document.querySelectorAll('textarea, input')].map((field) => field.value).join(' ')"


class BrokenRuleError(AssertionError):
    """A rule of writing does not hold."""


@dataclass(frozen=True)
class Row:
    """A § or an agenda item: its page, its form, and the final step of its document."""

    page: str
    form: str
    action: str
    final_step: str
    paragraph_id: int | None = None


def load_two_meetings(session):
    """Load a meeting in session, and the next one with its agenda."""
    cast = load_association(session)
    meeting = seed_minutes_play.plan_meeting(cast)
    seed_minutes_play.mark_summoned(cast, meeting)
    open_and_close.open_meeting(session, actor=cast.director, meeting=meeting)
    seed_minutes_play.mark_attendance(cast, meeting)
    seed_summons.plan_meeting(session, actor=cast.director, body_id=cast.board.id)


class Desk:
    """The actions. Each takes plain values, so that a printed run can be replayed with ``do``."""

    def __init__(self, app, page: Page, log_in, colleague):
        self.file, self.context = engines.sqlite_path(app.extensions["engine"]), page.context
        self.sign_in, self.colleague = log_in, colleague
        self.context.add_init_script(_COUNT_REQUESTS)
        self.tabs, self.page = [page], page
        self.is_online = self.is_logged_in = True
        self.rows = self._find_rows()
        self.words = random.Random(0)
        self.history: list[tuple] = []
        self.seen: Counter[str] = Counter()
        self.row_of: dict[str, Row] = {}  # every piece that was typed
        self.shown_as_saved: set[str] = set()
        self.given_up: set[str] = set()  # replaced or discarded by somebody who was looking at it
        self.stored: set[str] = set()
        log_in(page)

    def query(self, statement):
        with closing(sqlite3.connect(self.file)) as connection:
            return connection.execute(statement).fetchall()

    def _find_rows(self):
        rows = []
        for row_id, place in self.query("SELECT id, position FROM paragraph WHERE kind = 'decision'")[-2:]:
            editor = f"{MINUTES}/protokoll/skriv"
            rows.append(
                Row(f"{editor}?oppen={place}", f"#paragraf-{row_id}", f"{editor}/{place}", f"{MINUTES}/las", row_id)
            )
        [(item_id,)] = self.query("SELECT max(id) FROM agenda_item WHERE kind = 'decision'")
        action = f"{AGENDA}/dagordning/{item_id}"
        page = f"{AGENDA}/dagordning?oppen={item_id}"
        return [*rows, Row(page, f"#arende-{item_id} #arende", action, f"{AGENDA}/kallelse")]

    def find_stored(self):
        return set(PIECE.findall(str([self.query(f"SELECT * FROM {table}") for table in _TEXT_TABLES])))

    def find_kept(self):
        return set(PIECE.findall(str(self.query("SELECT words FROM earlier_wording"))))

    def find_on_device(self):
        return set(PIECE.findall(str(self.context.storage_state()["origins"])))

    def _has(self, selector):
        return self.page.locator(selector).count() > 0

    def _new_piece(self, row):
        piece = "zq" + "".join(self.words.choices("abcdefghijklmnop", k=32))
        self.row_of[piece] = row
        return piece

    def _read_field(self, name):
        return set(PIECE.findall(self.page.locator(f"{FORM} textarea[name={name}]").input_value()))

    def choose(self, dice: random.Random):
        """Return one of the actions that are possible now."""
        row, field = dice.randrange(len(self.rows)), dice.choice(FIELDS)
        has_form, is_connected = self._has(f".js-ready {FORM}"), self.is_online and self.is_logged_in
        weights = {
            ("type", field): 10 * has_form,
            ("replace", field): 3 * has_form,
            ("type_and_leave", field): 2 * has_form,
            ("bring_back",): 4 * self._has(f".js-ready {FORM} [data-bring-back]"),
            ("take_draft",): 8 * self._has("button:text-is('Hämta tillbaka texten')"),
            ("resolve", dice.random() < 0.5): 30 * (is_connected and self._has(CONFLICT)),
            ("open", row): (3 if has_form else 10) * self.is_online,
            ("open_room", row % 2): 3 * is_connected,
            ("back",): 7,
            ("forward",): 3,
            ("reload",): 2,
            ("switch_tab",): 2,
            ("go_offline",): 1.5 * self.is_online,
            ("go_online",): 8 * (not self.is_online),
            ("end_session",): 1 * self.is_logged_in,
            ("log_in",): 6 * (not self.is_logged_in),
            ("colleague_writes", row, field, dice.random() < 0.3): 4,
            ("try_final_step", row): 3 * is_connected,
        }
        return dice.choices(list(weights), list(weights.values()))[0]

    def do(self, *actions):
        """Run the actions, and check the rules after each."""
        for name, *values in actions:
            self.history.append((name, *values))
            self.seen[name] += 1
            had_nothing_to_send = not self._find_unsent() and not self.find_on_device()
            getattr(self, name)(*values)
            self.settle()
            is_load = name in {"open", "open_room", "back", "forward", "reload", "switch_tab"}
            if is_load and had_nothing_to_send and self.find_stored() != self.stored:
                raise BrokenRuleError("loading a page changed the stored text")
            self.check()

    def settle(self):
        """Wait until every tab has saved what it can, and has reached the page that this leads to."""
        for tab in self.tabs:
            tab.wait_for_function(_IS_IDLE, polling=20)
            with suppress(Error):  # a conflict replaces the page
                tab.evaluate(_SAVE_NOW)
            tab.wait_for_function(_IS_IDLE, polling=20)

    def _find_unsent(self):
        return self.row_of.keys() - self.shown_as_saved - self.stored - self.given_up

    def check(self):
        stored, kept = self.find_stored(), self.find_kept()
        if replaced := self.stored - stored - self.given_up:
            raise BrokenRuleError(f"newer text was replaced without the conflict page: {replaced}")
        self.stored = stored
        self.shown_as_saved |= stored
        if lost := self.shown_as_saved - stored - kept:
            raise BrokenRuleError(f"saved text is neither stored nor can be brought back: {lost}")
        if (unsent := self._find_unsent()) and (lost := unsent - self.find_on_device()):
            in_tabs = set(PIECE.findall(" ".join(tab.evaluate(_READ_FIELDS) for tab in self.tabs)))
            if lost - in_tabs:
                raise BrokenRuleError(f"typed text is nowhere: {lost - in_tabs}")

    def _enter_piece(self, name, key):
        row = next((row for row in self.rows if self._has(row.form)), None)
        if row is None:  # meeting mode stands at another §
            return None
        editor = f"running-text:has([name={name}]) [contenteditable=true]"
        field = self.page.locator(f"{FORM} :is({editor}, textarea[name={name}]:not([hidden]))")
        field.evaluate("(field) => field.closest('details')?.setAttribute('open', '')")
        field.press(key)
        piece = self._new_piece(row)
        self.page.keyboard.insert_text(f" {piece} ")
        self.page.wait_for_function(f"() => ({_READ_FIELDS})().includes('{piece}')", polling=20)
        return piece

    def _await_status(self, piece):
        self.settle()
        if piece and self._has(FORM) and self._has("[data-save-state][data-kind=saved]"):
            self.shown_as_saved.add(piece)

    def type(self, name):
        self._await_status(self._enter_piece(name, "Control+End"))

    def replace(self, name):
        self.given_up |= self._read_field(name)
        self._await_status(self._enter_piece(name, "Control+a"))

    def type_and_leave(self, name):
        self._enter_piece(name, "Control+End")
        self.back()

    def bring_back(self):
        wording = self.page.locator(f"{FORM} [data-wording]").first
        pieces, name = set(PIECE.findall(wording.text_content())), wording.get_attribute("data-wording")
        if name == "background":  # a text from a list gets a row of its own
            self.given_up |= self._read_field(name)
        self.page.locator(f"{FORM} [data-wordings] details").evaluate("(list) => { list.open = true }")
        with suppress(Error):  # the save that follows may lead to the conflict page
            wording.get_by_role("button").click()
        self.settle()
        if not pieces <= set(PIECE.findall(self.page.evaluate(_READ_FIELDS))):
            raise BrokenRuleError("one press did not bring the text back")

    def take_draft(self):
        self.given_up |= set(PIECE.findall(self.page.evaluate(_READ_FIELDS))) - self.stored
        self.page.get_by_role("button", name="Hämta tillbaka texten").first.click()

    def resolve(self, keeps_mine):
        self.seen["the conflict page"] += 1
        theirs = self.page.locator(f"{CONFLICT} .side-by-side > div:last-child .side-text").all_text_contents()
        self.given_up |= set(PIECE.findall(str(theirs) if keeps_mine else self.page.evaluate(_READ_FIELDS)))
        label = "Spara min text" if keeps_mine else "Behåll den sparade texten"
        with self.page.expect_navigation():
            self.page.locator(f"{CONFLICT} .button", has_text=label).click()

    def _navigate(self, go):
        try:
            go()
        except Error as error:
            # Offline the browser shows its error page, and a page that came from a POST must be sent again.
            if not re.search(r"net::ERR_|interrupted by another navigation", error.message):
                raise
            self.page.wait_for_timeout(100)

    def open(self, number):
        self._navigate(lambda: self.page.goto(self.rows[number].page))

    def open_room(self, number):
        self._navigate(lambda: self.page.goto(f"{MINUTES}/motet"))
        self.settle()
        row = self.rows[number]
        if not self._has(row.form) and self._has("[data-room-list]"):
            self.page.locator(f"[data-room-list] [data-room-go='{row.paragraph_id}']").dispatch_event("click")

    def back(self):
        self._navigate(self.page.go_back)

    def forward(self):
        self._navigate(self.page.go_forward)

    def reload(self):
        self._navigate(self.page.reload)

    def switch_tab(self):
        if len(self.tabs) < _MAX_TABS:
            self.tabs.append(self.context.new_page())
        self.page = next(tab for tab in self.tabs if tab is not self.page)
        self.page.bring_to_front()

    def go_offline(self):
        self.is_online = False
        self.context.set_offline(True)

    def go_online(self):
        self.is_online = True
        self.context.set_offline(False)

    def end_session(self):
        self.is_logged_in = False
        self.context.clear_cookies()

    def log_in(self):
        self.is_logged_in = True
        self.sign_in(self.page)

    def colleague_writes(self, number, name, replaces):
        row = self.rows[number]
        values = self.colleague.get(row.page).form()
        if replaces:
            self.given_up |= set(PIECE.findall(values[name]))
        piece = self._new_piece(row)
        values[name] = piece if replaces else f"{values[name]} {piece}"
        response = self.colleague.post(row.action, data=values, headers={"Accept": "application/json"})
        assert response.status_code == 200, response.text
        self.shown_as_saved.add(piece)

    def try_final_step(self, number):
        """Open the final step, which must name each row with unsent text, and must not be sent meanwhile."""
        final_step = self.rows[number].final_step
        confirm_attendance(self.colleague, final_step)
        decline_follow_up(self.colleague, final_step)
        self._navigate(lambda: self.page.goto(final_step))
        self.settle()
        self.check()
        waiting = {self.row_of[piece] for piece in self._find_unsent() & self.find_on_device()}
        waiting = {row for row in waiting if row.final_step == final_step}
        if not waiting or not self.page.url.endswith(final_step):
            return
        self.seen["a final step with a draft"] += 1
        for row in waiting:
            if not self._has(f"main .notice:visible a[href^='{row.page}#']"):
                raise BrokenRuleError(f"the final step does not name the row with a draft: {row.page}")
        if self._has("form[data-final-step]"):
            self.page.locator("form[data-final-step] .button-primary").click()
            self.settle()
            if not self._has("[data-unsent-drafts]:focus"):
                raise BrokenRuleError("the final step did not wait for the draft")
