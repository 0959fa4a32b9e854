"""The people of an association at their browsers. They use only the links and forms that the pages offer."""

import re
from io import BytesIO
from urllib.parse import urljoin, urlsplit

from sqlalchemy import update

from app.kernel.core.clock import now
from app.kernel.jobs import worker
from app.kernel.mail.outbox import OutboxMessage
from tests.conftest import create_client
from tests.factories.people import PASSWORD, create_member_boards
from tests.support import people
from tests.support.html_client import form_values
from tests.support.second_factor import build_signing_credentials, enrol

OFFICE, COLLEAGUE, CHAIR, MEMBER, GROUP, AUDITOR, PUBLIC = ROLES = (
    "office",
    "colleague",
    "chair",
    "member",
    "group",
    "auditor",
    "public",
)


def get_text(element) -> str:
    return " ".join(" ".join(element.itertext()).split())


def upload(content: bytes, name: str) -> tuple[BytesIO, str]:
    return BytesIO(content), name


class Visitor:
    def __init__(self, app, session, world, clock):
        self.app, self.session, self.world, self.clock = app, session, world, clock
        self.users = {
            OFFICE: world.director,
            COLLEAGUE: world.administrator,
            CHAIR: world.chair,
            MEMBER: world.board_users[2],
            GROUP: world.group_users[0],
            AUDITOR: world.auditor,
        }
        self.clients = {}
        self.seen_fields: set[str] = set()  # of every form that has been sent, as "endpoint:name"
        create_member_boards(session, world)
        for member in world.members:
            member.email = f"medlem{member.id}@alvbygden.example"
        self.submit(self.open("/forbundet/forvaltningsratt"), "Spara", appeal_court="Förvaltningsrätten i Älvby")
        self.seen_fields.clear()

    def go_to(self, moment: str) -> None:
        """Move the clock, and let the worker do its periodic tasks. Everybody logs in again."""
        self.clock.stop(moment)
        self.clients.clear()
        self.session.commit()
        for name in ("worked_at", "worked_for"):
            self.app.extensions.pop(name, None)
        for task in worker.periodic_tasks:
            worker.run_in_transaction(task)

    def mark_mail_sent(self) -> None:
        self.session.execute(update(OutboxMessage).filter_by(sent_at=None, failed_at=None).values(sent_at=now()))

    def get_client(self, who: str):
        if who not in self.clients:
            client = self.clients[who] = create_client(self.app, self.session)
            client._lint_page = lambda _page: None  # other tests do that, and it would double the time
            if who != PUBLIC:
                enrol(self.session, self.users[who])
                people.sign_in(self.session, client, self.users[who])
        return self.clients[who]

    def find_endpoint(self, address: str, method: str = "GET") -> str:
        return self.app.url_map.bind("").match(urlsplit(address).path, method=method)[0]

    def open(self, address: str, who: str = OFFICE):
        page = self.get_client(who).get(address, follow_redirects=True)
        assert page.status_code == 200, f"{who} gets {page.status_code} at {address}"
        page.who = who
        return page

    def follow(self, page, label: str, *, beside: str = ""):
        """Follow the first link that begins with the label, in the row that has the words ``beside``."""
        links = [link for link in page.tree.xpath("//main//a[@href]") if get_text(link).startswith(label)]
        if beside:
            rows = [row for row in page.tree.xpath("//main//li | //main//tr") if beside in get_text(row)]
            links = [link for link in links if any(row in rows for row in link.iterancestors())]
        assert links, f"no link {label!r} {beside} at {page.request.path}: {describe(page)}"
        return self.open(urljoin(page.request.full_path, links[0].get("href")).partition("#")[0], page.who)

    def send(self, page, label: str, values=None, *, at: str = "", **more):
        """Send the form whose button has the label or the value, and return the answer, also if it is a refusal."""
        form, button = next(iter(list_buttons(page, label, at)), (None, None))
        assert form is not None, f"no button {label!r} {at} at {page.request.path}: {describe(page)}"
        address = urljoin(page.request.full_path, button.get("formaction") or form.get("action", ""))
        controls = [*form.iter("input", "select", "textarea"), *form.xpath("//*[@form=$id]", id=form.get("id", "-"))]
        names = {control.get("name") for control in controls if control.get("name")}
        typed = (values or {}) | more
        assert typed.keys() <= names, f"no field {typed.keys() - names} at {page.request.path}: {sorted(names)}"
        self._note_fields(address, controls)

        data = form_values(form) | typed
        if button.get("name"):
            data[button.get("name")] = button.get("value", "")
        for name in names:
            if name.endswith("password"):
                credentials = build_signing_credentials(self.session, self.users[page.who], PASSWORD)
                data |= {name.removesuffix("password") + key: value for key, value in credentials.items()}
        for name in typed:
            data.pop(f"{name}-tree", None)  # the editor's copy of a formatted text
        answer = self.get_client(page.who).post(address.partition("#")[0], data=data, follow_redirects=True)
        answer.who = page.who
        return answer

    def submit(self, page, label: str, values=None, *, at: str = "", **more):
        answer = self.send(page, label, values, at=at, **more)
        assert answer.status_code == 200, f"{label!r} at {page.request.path} is refused: {describe(answer)}"
        return answer

    def submit_if_offered(self, address: str, label: str, **values) -> None:
        if list_buttons(page := self.open(address), label):
            self.submit(page, label, values)

    def rectify(self, url: str, signers: list[str], values=None, **more) -> None:
        """Make a rättelse of the § or the first page at ``url``, and have it signed by all who must."""
        page = self.submit(self.open(url), "Granska", values, reason="Uppenbart skrivfel.", **more)
        page = self.submit(page, "Underteckna")
        for who in signers:
            if page.request.path.endswith("/vantar"):
                page = self.submit(self.open(f"{url}/vantar", who), "Underteckna")
        assert "/rattelser/" in page.request.path

    def _note_fields(self, address: str, controls) -> None:
        endpoint = self.find_endpoint(address, "POST")
        for control in controls:
            if control.get("name") and control.get("type") not in {"hidden", "submit"} and control.tag != "button":
                self.seen_fields.add(f"{endpoint}:{re.sub(r'[0-9]+', 'N', control.get('name'))}")


def list_buttons(page, label: str, at: str = "") -> list:
    """List the (form, button) pairs with a label or a value, whose address contains ``at``."""
    pairs = []
    for form in page.tree.xpath("//form[@method='post']"):
        for button in [*form.iter("button"), *form.xpath("//button[@form=$id]", id=form.get("id", "-"))]:
            is_named = get_text(button).startswith(label) or button.get("value") == label
            if (
                is_named
                and button.get("type") != "button"
                and at in (button.get("formaction") or form.get("action", ""))
            ):
                pairs.append((form, button))
    return pairs


def list_names(page, pattern: str) -> list[str]:
    names = page.tree.xpath("//main//*[self::input or self::select or self::textarea]/@name")
    return [name for name in dict.fromkeys(names) if re.fullmatch(pattern, name)]


def find_choice(page, name: str, label: str) -> str:
    """Return the value of the option, radio button or tick box whose label contains some words."""
    for option in page.tree.xpath("//select[@name=$name]//option", name=name):
        if label in get_text(option):
            return option.get("value")
    for box in page.tree.xpath("//input[@name=$name]", name=name):
        labels = box.xpath("ancestor::label | //label[@for=$id]", id=box.get("id", "-"))
        if any(label in get_text(each) for each in labels):
            return box.get("value")
    raise AssertionError(f"no choice {label!r} in {name} at {page.request.path}")


def tick_all(page, pattern: str) -> dict[str, list[str]]:
    boxes = dict.fromkeys(list_names(page, pattern), "//input[@type='checkbox'][@name=$name]/@value")
    return {name: values for name, path in boxes.items() if (values := page.tree.xpath(path, name=name))}


def describe(page) -> str:
    """Say what a page complains of and offers, for the message of a failure."""
    errors = [get_text(each) for each in page.tree.xpath("//*[contains(@class, 'error-summary')]")]
    controls = dict.fromkeys(get_text(each)[:45] for each in page.tree.xpath("//main//button | //main//a"))
    return f"{page.status_code} {errors or page.words[:600]} {list(controls)}"
