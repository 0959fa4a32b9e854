"""A keyboard and nothing else: everything is reached by Tab, and what has focus can be seen."""

import re
from typing import Any

from playwright.sync_api import Locator, expect

from tests.browser.acts import Visitor

_FOCUSED = "element => element === document.activeElement"
# The mark may be on the field itself or, for large choices, on the box around it.
_MARKED = """element => {
  const marked = (one) => {
    const style = getComputedStyle(one);
    return (style.outlineStyle !== "none" && parseFloat(style.outlineWidth) > 0)
      || style.boxShadow !== "none";
  };
  return [element, element.parentElement, element.labels?.[0]].some((one) => one && marked(one));
}"""
FAR = 60  # presses of Tab that somebody may need at most


class Keys:
    """Keyboard-only control of a visitor's page."""

    def __init__(self, visitor: Visitor) -> None:
        self.visitor = visitor
        self.page = visitor.page

    def press(self, key: str) -> None:
        """Press one key."""
        self.page.keyboard.press(key)

    def tab_to(self, role: Any, name: str | re.Pattern[str], *, within: Any = None) -> Locator:
        """Tab to the element with this role and name, and assert that its focus is visible."""
        target: Locator = (within or self.page).get_by_role(role, name=name).first
        return self.tab_to_locator(target)

    def tab_to_locator(self, target: Locator) -> Locator:
        """Tab to the element and assert that its focus is visible."""
        expect(target).to_be_visible()
        for _ in range(FAR):
            if target.evaluate(_FOCUSED):
                break
            self.press("Tab")
        expect(target).to_be_focused()
        expect(target).to_be_in_viewport()
        assert target.evaluate(_MARKED), f"nobody sees that {target} has the focus"
        return target

    def follow(self, name: str | re.Pattern[str], heading: str | re.Pattern[str]) -> None:
        """Follow a link."""
        self.tab_to("link", name, within=self.page.get_by_role("main"))
        self.enter(heading)

    def send(self, name: str | re.Pattern[str], heading: str | re.Pattern[str]) -> None:
        """Press a button that leads to another page."""
        self.tab_to("button", name)
        self.enter(heading)

    def enter(self, heading: str | re.Pattern[str]) -> None:
        """Press Enter where the focus is, and wait for the page."""
        with self.visitor.turning(heading):
            self.press("Enter")

    def tick(self, name: str) -> None:
        """Mark a checkbox."""
        box = self.tab_to("checkbox", name)
        self.press("Space")
        expect(box).to_be_checked()

    def choose(self, group: str | re.Pattern[str], name: str) -> None:
        """Choose one of a group of radio buttons with the arrows."""
        buttons = self.page.get_by_role("group", name=group).get_by_role("radio")
        checked_indexes = [n for n in range(buttons.count()) if buttons.nth(n).is_checked()]
        focused = self.tab_to_locator(buttons.nth(checked_indexes[0] if checked_indexes else 0))
        target = self.page.get_by_role("group", name=group).get_by_role("radio", name=name, exact=True)
        if not checked_indexes:
            self.press("Space")
        for _ in range(buttons.count()):
            if target.is_checked():
                return
            self.press("ArrowRight")
        raise AssertionError((focused, name))

    def write(self, label: str, text: str) -> None:
        """Replace the text of the field with this label."""
        self.tab_to_locator(self.visitor.field(label))
        self.press("Control+a")
        self.page.keyboard.type(text)
