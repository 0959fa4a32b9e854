"""Put the demonstration's e-mails into the inbox (Inkommet), as if they had been fetched from a mailbox."""

from datetime import date, timedelta
from email.message import EmailMessage
from email.policy import SMTP
from hashlib import sha256

from sqlalchemy.orm import Session

from app.association.inbox.services.download import Fetched, build_row
from app.association.inbox.services.new_messages import add_message
from app.devtools.demo import frozen_on
from app.devtools.seed_files import one_page_pdf, read_seed
from app.kernel.core import clock
from app.kernel.core.days import working_day_on_or_before


def receive_messages(session: Session, today: date) -> None:
    """Let the messages arrive on the last working day, so that none is overdue."""
    day = working_day_on_or_before(today - timedelta(days=1))
    for number, seed in enumerate(read_seed("inbox")["messages"], start=1):
        with frozen_on(day, seed["hour"]):
            message = EmailMessage(SMTP)
            message["From"] = seed["sender"]
            message["To"] = "kansli@klubba.example"
            message["Subject"] = seed["subject"]
            message["Date"] = clock.local_now()
            message["Message-ID"] = f"<{number}@demonstration.example>"
            message.set_content(seed["text"])
            if title := seed.get("attachment"):
                message.add_attachment(one_page_pdf(title), "application", "pdf", filename=f"{title}.pdf")
            content = message.as_bytes()
            # A real fetch numbers its passes over the mailbox, and has the server's uid. Here both are made up.
            row = build_row(Fetched(clock.now(), content, sha256(content).hexdigest()), pass_number=0)
            add_message(session, row, content, uid=number)
