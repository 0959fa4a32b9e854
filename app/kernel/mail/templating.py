"""Render e-mails from the text templates in ``templates/AREA/PACKAGE/email/``.

A template sets ``subject`` and ``reason``, and what it prints is the text of the message.
``layouts/email.txt`` adds the greeting, the sign-off and the footer.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Self

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from sqlalchemy.orm import Session

from app.config import ROOT
from app.kernel.core.money import format_kronor
from app.kernel.core.settings import absolute_url
from app.kernel.mail.outbox import OutboxMessage, queue_mail
from app.kernel.text import swedish
from app.kernel.text.sensitive import mask_personal_numbers


@dataclass(frozen=True, slots=True)
class Email:
    """The parts of an e-mail that are the same for all its recipients."""

    subject: str
    text: str
    reason: str  # completes the footer: "Du får det här meddelandet eftersom …"
    greeting: str = ""  # replaces "Hej" and the recipient's name

    def with_paragraphs(self, *paragraphs: str) -> Self:
        """Return a copy whose text ends with those of the paragraphs that are not empty."""
        return replace(self, text="\n\n".join(filter(None, (self.text, *paragraphs))))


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
    module = _environment().get_template(template).make_module(context)
    variables = vars(module)
    return Email(
        subject=_clean_subject(variables["subject"]),
        text=str(module).strip(),
        reason=variables["reason"].strip(),
        greeting=variables.get("greeting", ""),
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
) -> OutboxMessage:
    """Queue the e-mail for one recipient, filed under the row that it is about."""
    return queue_mail(
        session,
        recipient=address,
        heading=email.subject,
        body=format_body(email, sender=sender, name=name),
        subject_type=subject_type,
        subject_id=subject_id,
        attachments=attachments,
    )
