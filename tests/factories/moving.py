"""The office whose files are in tests/data/moving_in, and how it brings them to the page."""

from __future__ import annotations

from datetime import date
from io import BytesIO
from pathlib import Path

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.organisation.domain import PartyType
from app.kernel.core.actor import Role
from app.site.imports import documents
from app.site.imports.domain.source import Source
from tests.factories import people
from tests.support.html_client import HtmlClient, Page
from tests.support.kept import kept

DATA = Path(__file__).parents[1] / "data" / "moving_in"
START = "/forbundet/flytta-in"
BOARD_LIST = DATA / "1-personer-och-platser" / "Styrelsen 2023-2026.xlsx"
MEMBERS = {
    "Arbetsförmedlingen": PartyType.STATE_AF,
    "Försäkringskassan": PartyType.STATE_FK,
    "Region Norrmark": PartyType.REGION,
    "Björkå kommun": PartyType.MUNICIPALITY,
    "Tallviks kommun": PartyType.MUNICIPALITY,
}


@kept
def new_association(session: Session, password: str | None = None) -> User:
    """Make the association as it is on its first day; return its director."""
    people.create_association(
        session, name="Samordningsförbundet Björkådalen", town="Björkå", shows_first_steps=True
    )
    for name, party in MEMBERS.items():
        people.create_member(session, name, party)
    people.create_body(session)
    tuva = people.create_person(session, "Tuva Lindelöf", email="tuva@bjorkadalen.example")
    people.create_seat(session, tuva, Role.DIRECTOR, valid_from=date(2023, 1, 1))
    return people.create_login(session, tuva, password=password)


def as_pasted(text: str) -> Source:
    """Return what was pasted from Excel, Word or Outlook."""
    return documents.read(documents.PASTED, text.encode())


def bring(client: HtmlClient, *files: Path | tuple[str, bytes], **fields: str) -> Page:
    """Bring files or pasted text, and return the page that follows."""
    named = [(one.name, one.read_bytes()) if isinstance(one, Path) else one for one in files]
    sent = [(BytesIO(content), name) for name, content in named]
    return client.post(START, data={"files": sent, **fields}, follow_redirects=True)


def press(client: HtmlClient, review: Page, act: str = "save", **changed: str) -> Page:
    """Send the review as it stands; ``changed`` names fields by their ends: "0.email"."""
    data = review.form() | {"do": act}
    for end, value in changed.items():
        place, _, field = end.partition(".")
        row = next(name for name in data if name.endswith(f"-{place}.shown"))
        data[row.replace("shown", field)] = value
    return client.post(review.request.full_path, data=data, follow_redirects=True)
