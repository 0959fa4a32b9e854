"""Sending mail: by SMTP or as files, and whether letters can leave, asked of the server itself."""

from collections.abc import Iterator
from contextlib import suppress
from datetime import timedelta
from email.message import EmailMessage
from email.utils import parseaddr
from pathlib import Path

from sqlalchemy.exc import SQLAlchemyError

from app.config import Settings
from app.kernel import clock, health, outbox
from app.kernel.conditions import reading
from app.kernel.health import Condition, HealthState
from app.kernel.mail.letters import Mailer, WholeHeadings, ascii_domain
from app.kernel.mail.problems import HaltedError, MailError
from app.kernel.mail.smtp import Patience, SmtpMailer
from app.kernel.settings import settings

NO_SERVER = "Ingen e-postserver är inställd. Ange den i SMTP_HOST och starta om Klubba."


class FolderMailer(Mailer):
    """Keep letters as .eml files, named by Message-ID so that a repeated sending is one file."""

    keeps = True

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def send(self, message: EmailMessage) -> None:
        """Write the letter to the folder."""
        self._folder.mkdir(parents=True, exist_ok=True)
        name = str(message["Message-ID"]).strip("<>").partition("@")[0]
        beyond = any(not one.addr_spec.isascii() for one in message["To"].addresses)
        content = message.as_bytes(policy=WholeHeadings(utf8=beyond))
        (self._folder / f"{name}.eml").write_bytes(content)


class WaitingMailer(Mailer):
    """Let every letter wait until there is a server: nobody reads files in a server's folder."""

    def open(self) -> None:
        """Say that there is no server."""
        raise HaltedError(NO_SERVER, rest=timedelta(minutes=1))


def mail_folder(settings: Settings) -> Path:
    """Return where letters are kept as files when one develops without a server."""
    return settings.storage_dir.parent / "mail"


def mailer_for(settings: Settings) -> Mailer:
    """Return the mailer that the settings ask for."""
    if settings.smtp_host:
        return SmtpMailer(settings)
    return WaitingMailer() if settings.production else FolderMailer(mail_folder(settings))


PART = "E-post"
_SECONDS = 3.0  # for each answer of the server
_WAITING = "Breven väntar, och skickas av sig själva när det är åtgärdat."


@health.part(PART)
def condition() -> Iterator[Condition]:
    """Connect, log in, ask whether the server takes letters from our address, and leave."""
    wanted = settings()
    if not wanted.smtp_host:
        if wanted.production:
            yield Condition(PART, HealthState.STOPPED, NO_SERVER, _WAITING)
        else:
            sentence = f"Brev skickas inte, utan sparas som filer i {mail_folder(wanted)}."
            yield Condition(
                PART, HealthState.WARNING, sentence, "Ange en e-postserver i SMTP_HOST."
            )
        return
    mailer = SmtpMailer(wanted, Patience.brief(_SECONDS))
    try:
        mailer.try_sender(parseaddr(ascii_domain(wanted.mail_from))[1])
    except MailError as error:
        yield Condition(PART, HealthState.STOPPED, str(error), _WAITING)
    else:
        yield _taken(f"{wanted.smtp_host} tar emot brev från {wanted.mail_from}")
    finally:
        mailer.close()


def _taken(sentence: str) -> Condition:
    """Tell also of letters that wait: the worker may have other settings than whoever asks."""
    resting = None
    with suppress(SQLAlchemyError), reading() as session:  # told of the database itself
        resting = outbox.at_rest(session)
    if resting is None:
        return Condition(PART, HealthState.RIGHT, f"{sentence}.")
    why, until = resting
    advice = (
        f"Nästa försök är kl. {until.astimezone(clock.STOCKHOLM):%H.%M}. Har inställningarna "
        "ändrats? Starta om worker, så skickas breven genast."
    )
    return Condition(PART, HealthState.WARNING, f"{sentence}, men brev väntar: {why}", advice)
