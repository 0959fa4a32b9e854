"""A personal link comes back in a reply, and its owner asks for a new one."""

import re
from collections.abc import Callable, Sequence

from sqlalchemy.orm import Session

from app.association.personal_links.services import replace_returned_links
from app.kernel.mail.outbox import OutboxMessage
from tests.support.emails import build_eml
from tests.support.html_client import HtmlClient

STOPPED = "Länken är spärrad"
SEND = "/svara/ny-lank/skicka"


def quote_in_reply(session: Session, *paths: str) -> None:
    quoted = "".join(f"> https://klubba.example{path}\n" for path in paths)
    replace_returned_links(session, build_eml(f"Tack!\n\n{quoted}"), actor=None)


def find_path(email: OutboxMessage, prefix: str = "/") -> str:
    return re.findall(rf"https?://[^/\s]+({prefix}\S+)", email.body)[0]


def assert_replaced(
    session: Session, client: HtmlClient, outbox: Callable[[], Sequence[OutboxMessage]], path: str, owner: str
) -> str:
    """Check that a reply stops the link, and that one press sends its owner one to the same page. Return that."""
    before = client.get(path)
    count = len(outbox())
    quote_in_reply(session, path)
    page = client.get(path)
    assert (before.status_code, page.status_code, page.heading) == (200, 410, STOPPED)
    assert owner not in page.text
    assert client.post(SEND, data=page.form(SEND)).status_code == 303
    (email,) = outbox()[count:]
    new_path = find_path(email)
    after = client.get(new_path)
    assert (email.recipient, after.status_code, after.heading) == (owner, 200, before.heading)
    assert client.get(path).status_code == 410
    return new_path
