"""The checks of a page: axe with every rule that binds, and no scrolling sideways."""

import hashlib
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from axe_playwright_python.base import AXE_SCRIPT, AxeResults
from playwright.sync_api import Page

from tests.support.browser import HEIGHT, WIDTHS

_TAGS = ("wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22a", "wcag22aa", "best-practice")
_OPTIONS = {
    "resultTypes": ["violations"],
    "runOnly": {"type": "tag", "values": list(_TAGS)},
    "preload": False,  # only for rules about style sheets that are not among the tags
}
_PARTS = Path(__file__).with_name("parts.js").read_text(encoding="utf-8").partition("*/")[2].strip("\n;")
# Each is asked in one go: between two questions the browser may have gone on to the next page.
_SHAPE = """() => {
  const kind = e => [e.tagName, ...e.classList, e.getAttribute('role'), e.getAttribute('type'),
    e.textContent.trim() ? 'with text' : 'without'].join(' ')
  const kinds = [...document.body.querySelectorAll('*')].map(
    e => kind(e.parentElement) + ' > ' + kind(e))
  const heading = document.querySelector('h1').innerText.trim()
  return [[...new Set(kinds)].sort().join(), document.title, heading]
}"""
_MEASURE = f"""([address, withAxe]) => [
  document.documentElement.scrollWidth, document.documentElement.clientWidth,
  withAxe ? ({_PARTS})(address) : '', Boolean(window.axe)]"""
_JUDGE = """async ([options, parts]) => {
  const found = parts.flatMap(part => window.parts?.get(part)?.slice(0, 2) ?? [null])
  if (!window.axe || found.includes(null)) return {violations: [], gone: true}  // to the next page
  const there = found.filter(e => e.isConnected)
  if (!there.length) return {violations: [], gone: true}
  // What lies under a sticky bar can be scrolled out; to axe it is covered for good.
  const stuck = [...document.querySelectorAll('*')].filter(
    e => getComputedStyle(e).position === 'sticky')
  stuck.forEach(e => Object.assign(e.style, {position: 'relative', inset: 'auto'}))
  // The rules that measure take most of axe's time, and get only the parts that are about them.
  const about = word => parts.filter(one => one.startsWith(word)).map(one => window.parts.get(one))
  const painted = about('paint').flatMap(like => like.slice(0, 2))
  const crowded = about('crowded').flat()
  const contrast = axe._audit.rules.find(one => one.id === 'color-contrast')
  contrast.everything ??= contrast.matches
  contrast.matches = (e, ...rest) => painted.includes(e) && contrast.everything(e, ...rest)
  const rules = {'target-size': {enabled: crowded.length > 0}}
  // Whether something lies in a landmark is only answered for the whole page.
  const where = there.some(e => !e.closest('main')) ? document : [...there, ...crowded]
  try {
    const {violations} = await axe.run(where, {...options, rules})
    return {violations, gone: there.length < found.length}
  } finally {
    stuck.forEach(e => Object.assign(e.style, {position: '', inset: ''}))
  }
}"""


@dataclass
class PageChecker:
    """Checks each distinct page layout once, at the three widths.

    Axe takes most of the time, so it only checks parts unlike any that passed in this run;
    ``parts.js`` defines when two parts are alike. ``seen`` is a folder, shared by all processes of
    a run, that records what has passed.
    """

    seen: Path
    with_axe: bool = True
    pictures: Path | None = None
    _judged: set[str] = field(default_factory=set)

    def __call__(self, page: Page, *, leaving: bool = False) -> None:
        """Check the page at every width, unless the same one has been checked.

        The viewport size is restored unless ``leaving`` is set.
        """
        shape, title, heading = page.evaluate(_SHAPE)
        with self.first(_normalize_path(page), shape) as is_new:
            if not is_new:
                return
            heading = heading.replace("\u00ad", "")  # a long word may be parted on a small screen
            title, heading = title.replace("\xa0", " "), heading.replace("\xa0", " ")
            assert title.startswith(heading), (page.url, title, heading)
            size = page.viewport_size
            assert size is not None
            for width in sorted(WIDTHS, key=lambda candidate_width: candidate_width != size["width"]):
                if page.viewport_size != {"width": width, "height": HEIGHT}:
                    page.set_viewport_size({"width": width, "height": HEIGHT})
                self.check_current_width(page)
                self._save_screenshot(page, width)
            if not leaving:
                page.set_viewport_size(size)

    def check_current_width(self, page: Page) -> None:
        """Assert that the page does not scroll sideways, and that axe finds nothing.

        Axe goes by WCAG 2.0-2.2 A and AA and its best practices.
        """
        page_width, window_width, parts, has_axe = page.evaluate(_MEASURE, [_normalize_path(page), self.with_axe])
        assert page_width <= window_width, f"{page.url} is {page_width} px wide in a window of {window_width} px"
        unchecked_parts = self._filter_unchecked(set(parts.split("\n")) - {""})
        if not unchecked_parts:
            return
        if not has_axe:
            page.evaluate(AXE_SCRIPT)
        verdict = page.evaluate(_JUDGE, [_OPTIONS, sorted(unchecked_parts)])
        report = AxeResults(verdict).generate_report()
        assert not verdict["violations"], f"{page.url} {page.viewport_size}\n{report}"
        if not verdict["gone"]:
            with (self.seen / "parts").open("a", encoding="utf-8") as file:
                file.write("\n".join([*unchecked_parts, ""]))
            self._judged |= unchecked_parts

    @contextmanager
    def first(self, *words: str) -> Iterator[bool]:
        """Yield whether this page shape is unchecked in this run; mark it passed afterwards."""
        marker_file = self.seen / hashlib.sha256("\n".join(words).encode()).hexdigest()
        yield not marker_file.exists()
        marker_file.touch()  # not after a failure: the second try has to look again

    def _filter_unchecked(self, parts: set[str]) -> set[str]:
        checked_parts_file = self.seen / "parts"
        if parts - self._judged and checked_parts_file.exists():  # another process may have met them
            self._judged.update(checked_parts_file.read_text("utf-8", errors="replace").split("\n"))
        return parts - self._judged

    def _save_screenshot(self, page: Page, width: int) -> None:
        if self.pictures:
            name = re.sub(r"\W+", "-", page.url.split("/", 3)[3])[:60]
            file = self.pictures / f"{len(list(self.seen.iterdir())):03}-{name}-{width}.png"
            page.screenshot(path=file, full_page=True)


def _normalize_path(page: Page) -> str:
    """Return the page's path with ids and dates replaced by a placeholder."""
    path = re.sub(r"[?#].*", "", page.url.split("/", 3)[-1])
    return re.sub(r"[^/]*\d[^/]*", "n", path)
