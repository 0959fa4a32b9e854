"""E-mail in and out of a case, and the erasure of a name that should never have been written."""

from email.message import EmailMessage
from email.utils import format_datetime

from app.kernel.core.clock import now
from tests.server.whole_year.person import File, Person


def drop_email(director: Person, case: str, *, sender: Person, subject: str, text: str) -> bytes:
    """Register a saved message in a case, and return its bytes."""
    message = EmailMessage()
    message["From"], message["To"] = f"{sender.name} <{sender.email}>", director.email
    message["Subject"], message["Date"] = subject, format_datetime(now())
    message.set_content(text)
    director.start("Diarium", f".*{case}").press("Läs in meddelandet", message=File("Fråga.eml", message.as_bytes()))
    director.press("Diarieför meddelandet")
    return message.as_bytes()


def write_message(director: Person, case: str, *, subject: str, text: str) -> None:
    director.start("Diarium", f".*{case}", "Skriv ett meddelande")
    director.press("Skicka meddelandet", subject=subject, text=text)


def erase(director: Person, text: str) -> None:
    director.start("Diarium", "Gallring", "Sök och gallra text").press("Sök överallt", text=text)
    director.press("Gallra på markerade ställen")
    director.confirm("Gallra texten", kind="Ett gallringsbeslut", reference="Förbundschefens beslut 2027-05-05")
