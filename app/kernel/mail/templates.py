"""Render e-mails from the text templates in ``templates/AREA/PACKAGE/email/``.

A template sets ``subject`` and ``reason``, and what it prints is the text of the message.
``layouts/email.txt`` adds the greeting, the sign-off and the footer.

An e-mail about a confidential case keeps only its links and what the template sets as ``open_subject`` and
``open_text``: amounts, dates and fixed words (rule O3). A template that prints nothing else sets ``is_neutral``.

A template prints a link that needs a login with ``login_link(lead, url, instead=…)``. What each recipient gets of it
is decided when the e-mail is queued.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import NamedTuple, Self

from jinja2 import Environment, FileSystemLoader, StrictUndefined, Template
from sqlalchemy.orm import Session

from app.config import ROOT
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import QuestionHook
from app.kernel.core.money import format_kronor
from app.kernel.core.settings import absolute_url
from app.kernel.database import db, secrecy
from app.kernel.mail.outbox import OutboxMessage, SecretTextError, queue_mail
from app.kernel.text import swedish
from app.kernel.text.clauses import format_clause, list_clause_lines
from app.kernel.text.sensitive_content import mask_personal_numbers


class OwnLines(NamedTuple):
    """What the sender has typed, to stand before the program's own text."""

    writer: str
    text: str


class LoginLink(NamedTuple):
    """A link to a page that needs a login."""

    text: str  # as the e-mail has it: the words that lead to the link, and then the URL
    url: str
    instead: str  # replaces ``text`` for a recipient who cannot open the page


@dataclass(frozen=True, slots=True)
class Email:
    """The parts of an e-mail that are the same for all its recipients."""

    subject: str
    text: str
    reason: str  # completes the footer: "Du får det här meddelandet eftersom …"
    greeting: str = ""  # replaces "Hej" and the recipient's name
    open_subject: str = ""
    open_text: str = ""
    added: tuple[str, ...] = ()  # the last paragraphs of ``text``; they are sent in a confidential case too
    own_lines: OwnLines | None = None
    is_neutral: bool = False
    login_link: LoginLink | None = None

    def with_paragraphs(self, *paragraphs: str) -> Self:
        """Return a copy whose text ends with those of the paragraphs that are not empty. Nobody may have typed them."""
        text = "\n\n".join(filter(None, (self.text, *paragraphs)))
        return replace(self, text=text, added=(*self.added, *filter(None, paragraphs)))


class SecretCase(NamedTuple):
    number: str  # empty for a draft that continues a confidential case


case_numbers: QuestionHook[[Session, str, int], str] = QuestionHook()
"""Answers, for a table and an id, with the number of that row's case, or ""."""

usable_links: QuestionHook[[Session, str, str, tuple[str, int], Actor | None], str] = QuestionHook()
"""Answers, for an address, a URL, the row that the e-mail is about and its sender, with a link that works, or ""."""


@cache
def _environment() -> Environment:
    """All associations of a fleet share this, so it must hold no association's data."""
    environment = Environment(
        loader=FileSystemLoader(ROOT / "templates"),
        autoescape=False,  # noqa: S701 -- plain text
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    environment.globals["url"] = absolute_url
    environment.filters.update(
        capfirst=swedish.capfirst,
        clause=format_clause,
        clause_lines=list_clause_lines,
        datetime=swedish.format_datetime,
        day=swedish.format_day,
        day_month=partial(swedish.format_day, pattern="d MMMM"),
        join_words=swedish.join_words,
        kronor=format_kronor,
        mask=mask_personal_numbers,
        pluralize=swedish.pluralize,
    )
    return environment


def render_email(template: str, /, **context: object) -> Email:
    return _render_module(_environment().get_template(template), context)


def _render_module(template: Template, context: dict[str, object]) -> Email:
    links: list[LoginLink] = []

    def login_link(lead: str, url: str, instead: str = "Svara på det här meddelandet om du har frågor.") -> str:
        links.append(LoginLink(f"{lead} {url}".lstrip(), url, instead))
        return links[-1].text

    module = template.make_module(context | {"login_link": login_link})
    variables = vars(module)
    return Email(
        subject=_clean_subject(variables["subject"]),
        text=str(module).strip(),
        reason=variables["reason"].strip(),
        greeting=variables.get("greeting", ""),
        open_subject=_clean_subject(variables.get("open_subject", "")),
        open_text=variables.get("open_text", "").strip(),
        is_neutral=variables.get("is_neutral", False),
        login_link=links[0] if links else None,
    )


def _clean_subject(subject: str) -> str:
    """Join the subject's lines and break up "=?", to prevent header injection.

    A line break can also be hidden in an RFC 2047 encoded word.
    """
    return " ".join(subject.splitlines()).replace("=?", "= ?").strip()


def render_text(template: str, /, **context: object) -> str:
    """Render a part of an e-mail that is also needed by itself."""
    return _environment().get_template(template).render(context).strip()


def format_body(email: Email, *, sender: str, name: str = "") -> str:
    """Put the text in the layout. ``name`` is the recipient's, if it is known."""
    layout = _environment().get_template("layouts/email.txt")
    return layout.render(email=email, sender=sender, name=name)


def find_secret_case(session: Session, subject_type: str, subject_id: int) -> SecretCase | None:
    """Return the case of a row, if the row is secret."""
    if not secrecy.list_grounds_of(session, subject_type, subject_id):
        return None
    return SecretCase(case_numbers(session, subject_type, subject_id))


def withhold(email: Email, case: SecretCase) -> Email:
    """Return what may be sent of an e-mail about a confidential case."""
    links = re.findall(rf"{re.escape(absolute_url('/'))}\S*", email.text)
    links = [link for link in dict.fromkeys(links) if link not in " ".join(email.added).split()]
    layout = _environment().get_template("layouts/withheld_email.txt")
    return _render_module(layout, {"email": email, "case": case, "links": links}).with_paragraphs(*email.added)


def _put_link(email: Email, usable: str) -> Email:
    """Return the e-mail with the recipient's own link, or with the words for one who has none."""
    if (link := email.login_link) is None:
        return email
    words = link.text.removesuffix(link.url) + usable if usable else link.instead
    return replace(email, text=email.text.replace(link.text, words))


def queue_rendered(
    session: Session,
    email: Email,
    *,
    sender: str,
    address: str,
    name: str = "",
    subject_type: str,
    subject_id: int,
    attachments: Sequence[dict[str, str]] = (),
    approval: secrecy.Approval | None = None,
    actor: Actor | None = None,
) -> OutboxMessage:
    """Queue the e-mail for one recipient, filed under the row that it is about.

    If that row is secret, the name, the typed text and the attachments are withheld (rule O3). Nobody is sent to a
    login that she does not have: she gets a link that creates it, logged as ``actor``'s invitation, or else no link.
    """
    link = email.login_link
    usable = usable_links(session, address, link.url, (subject_type, subject_id), actor) if link else ""

    def queue(email: Email, attachments: Sequence[dict[str, str]]) -> OutboxMessage:
        return queue_mail(
            session,
            recipient=address,
            heading=email.subject,
            body=format_body(_put_link(email, usable), sender=sender, name=name),
            subject_type=subject_type,
            subject_id=subject_id,
            attachments=attachments,
            is_neutral=email.is_neutral,
            approval=approval,
        )

    try:
        return queue(email, attachments)
    except SecretTextError:
        case = db.require(find_secret_case(session, subject_type, subject_id))
        return queue(replace(withhold(email, case), is_neutral=True), ())
