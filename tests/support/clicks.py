"""Move through the pages by their links and buttons, and count the clicks."""

from tests.support.html_client import form_values
from tests.support.page_lint import text_of


class Visitor:
    """Somebody at a page. Each link, button and ticked box is a click; typing is not."""

    def __init__(self, client, address):
        self.client, self.clicks = client, 0
        self.open(address)

    def open(self, address):
        self.page = self.client.get(address, follow_redirects=True)
        assert self.page.status_code == 200, address
        return self

    def _find(self, tag, label):
        found = [each for each in self.page.tree.xpath(f"//main//{tag}") if label in text_of(each)]
        assert found, f"no {label} on {self.page.request.full_path}: {self.page.words}"
        return found[0]

    def follow(self, label):
        self.clicks += 1
        return self.open(self._find("a", label).get("href"))

    def submit(self, label, **typed):
        button = self._find("button", label)
        (form,) = button.xpath(f"//form[@id='{button.get('form')}']" if button.get("form") else "ancestor::form")
        values = form_values(form) | ({button.get("name"): button.get("value")} if button.get("name") else {})
        address = button.get("formaction") or form.get("action") or self.page.request.full_path
        self.clicks += 1
        self.page = self.client.post(address, data=values | typed, follow_redirects=True)
        return self

    @property
    def refused_fields(self):
        return self.page.tree.xpath("//*[@aria-invalid='true']/@name")
