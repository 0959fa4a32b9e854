"""Choose the mail transport (SMTP, files or none) and check that the server accepts e-mail."""

import re
from collections.abc import Iterator
from contextlib import closing, suppress
from datetime import timedelta
from email.message import EmailMessage
from email.utils import format_datetime, make_msgid, parseaddr
from pathlib import Path

from sqlalchemy.exc import SQLAlchemyError

from app.config import Settings
from app.kernel.core import clock
from app.kernel.core.settings import settings
from app.kernel.health import conditions
from app.kernel.health.checks import read_only_session
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.mail import outbox
from app.kernel.mail.message import Mailer, WholeTextPolicy, encode_domain
from app.kernel.mail.smtp import SmtpMailer, Timeouts
from app.kernel.mail.smtp_errors import HaltedError, MailError, RefusedError

NO_SERVER_MESSAGE = "Ingen e-postserver är inställd. Ange den i SMTP_HOST och starta om Klubba."


class FolderMailer(Mailer):
    """Write messages as .eml files, named by Message-ID so that a resend overwrites the file."""

    saves_to_file = True

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def send(self, message: EmailMessage) -> None:
        self._folder.mkdir(parents=True, exist_ok=True)
        file_stem = str(message["Message-ID"]).strip("<>").partition("@")[0]
        needs_utf8 = any(not address.addr_spec.isascii() for address in message["To"].addresses)
        content = message.as_bytes(policy=WholeTextPolicy(utf8=needs_utf8))
        (self._folder / f"{file_stem}.eml").write_bytes(content)


class UnconfiguredMailer(Mailer):
    """Leave all messages queued until an SMTP server is configured.

    Used in production instead of ``FolderMailer``, because nobody reads files on a server.
    """

    def open(self) -> None:
        raise HaltedError(NO_SERVER_MESSAGE, retry_after=timedelta(minutes=1))


def get_mail_folder(settings: Settings) -> Path:
    """Return the folder that receives e-mail in development when there is no SMTP server."""
    return settings.storage_dir.parent / "mail"


def create_mailer(settings: Settings) -> Mailer:
    if settings.smtp_host:
        return SmtpMailer(settings)
    return UnconfiguredMailer() if settings.production else FolderMailer(get_mail_folder(settings))


def send_test_mail(config: Settings, recipient: str) -> None:
    """Send a fixed message. It bypasses the outbox, so that a failure is raised here as MailError."""
    if not config.smtp_host:
        raise HaltedError(NO_SERVER_MESSAGE)
    if not re.fullmatch(r"[\w.+'-]+@[\w-]+(\.[\w-]+)*", recipient):
        raise RefusedError(f"{recipient} är ingen e-postadress.")
    sender = encode_domain(config.mail_from)
    message = EmailMessage(policy=WholeTextPolicy())
    message["From"] = sender
    message["To"] = encode_domain(recipient)
    message["Subject"] = "Testmeddelande från Klubba"
    message["Date"] = format_datetime(clock.now())
    message["Message-ID"] = make_msgid(domain=parseaddr(sender)[1].rpartition("@")[2] or "localhost")
    message["Auto-Submitted"] = "auto-generated"
    message.set_content(
        f"Klubba på {config.base_url} kan skicka e-post. Du behöver inte svara.\n\n"
        "Om meddelandet hamnade i skräpposten behöver avsändarens SPF och DKIM kontrolleras.\n"
    )
    with closing(SmtpMailer(config, Timeouts.uniform(30))) as mailer:
        mailer.send(message)


COMPONENT = "E-post"
_CHECK_TIMEOUT = 3.0  # seconds, per server reply
_QUEUED_ADVICE = "Meddelandena väntar, och skickas av sig själva när det är åtgärdat."


@conditions.component(COMPONENT)
def check_mail() -> Iterator[CheckResult]:
    """Check that an SMTP server is set and accepts our login and sender. Sends nothing."""
    config = settings()
    if not config.smtp_host:
        if config.production:
            yield CheckResult(COMPONENT, HealthState.STOPPED, NO_SERVER_MESSAGE, _QUEUED_ADVICE)
        else:
            summary = f"E-post skickas inte, utan sparas som filer i {get_mail_folder(config)}."
            yield CheckResult(COMPONENT, HealthState.WARNING, summary, "Ange en e-postserver i SMTP_HOST.")
        return
    mailer = SmtpMailer(config, Timeouts.uniform(_CHECK_TIMEOUT))
    try:
        mailer.check_sender(parseaddr(encode_domain(config.mail_from))[1])
    except MailError as error:
        yield CheckResult(COMPONENT, HealthState.STOPPED, str(error), _QUEUED_ADVICE)
    else:
        yield _outbox_condition(f"{config.smtp_host} tar emot e-post från {config.mail_from}")
    finally:
        mailer.close()


def _outbox_condition(summary: str) -> CheckResult:
    """Report a working server, with a warning if the outbox is postponed all the same.

    The worker may be running with other settings than the process that runs this check.
    """
    outage = None
    with suppress(SQLAlchemyError), read_only_session() as session:  # the database has its own check
        outage = outbox.get_outage(session)
    if outage is None:
        return CheckResult(COMPONENT, HealthState.OK, f"{summary}.")
    reason, retry_at = outage
    advice = (
        f"Nästa försök är kl. {retry_at.astimezone(clock.STOCKHOLM):%H.%M}. Har inställningarna "
        "ändrats? Starta om worker, så skickas meddelandena genast."
    )
    return CheckResult(COMPONENT, HealthState.WARNING, f"{summary}, men meddelanden väntar: {reason}", advice)
