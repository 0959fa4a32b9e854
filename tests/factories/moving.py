"""The office whose files are in tests/data/moving_in, and helpers to import them."""

import re
from datetime import date
from io import BytesIO
from pathlib import Path

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.organisation.domain.bodies import PartyType
from app.imports.existing_data import documents
from app.imports.existing_data.domain.source import Source
from app.kernel.core.actor import Role
from tests.factories import people
from tests.support.html_client import HtmlClient, Page
from tests.support.snapshots import snapshot

DATA = Path(__file__).parents[1] / "data" / "moving_in"
START = "/forbundet/flytta-in"
KIND_OF_FOLDER = dict(zip("12345", ["people", "minutes", "register", "initiatives", "calendar"], strict=True))
BOARD_LIST = DATA / "1-personer-och-platser" / "Styrelsen 2023-2026.xlsx"
MEMBERS = {
    "Arbetsförmedlingen": PartyType.STATE_AF,
    "Försäkringskassan": PartyType.STATE_FK,
    "Region Norrmark": PartyType.REGION,
    "Björkå kommun": PartyType.MUNICIPALITY,
    "Tallviks kommun": PartyType.MUNICIPALITY,
}


@snapshot
def new_association(session: Session, password: str | None = None) -> User:
    """Make the association as it is on its first day; return its director."""
    people.create_association(session, name="Samordningsförbundet Björkådalen", town="Björkå", shows_first_steps=True)
    for name, party in MEMBERS.items():
        people.create_member(session, name, party)
    people.create_body(session)
    tuva = people.create_person(session, "Tuva Lindelöf", email="tuva@bjorkadalen.example")
    people.create_seat(session, tuva, Role.DIRECTOR, valid_from=date(2023, 1, 1))
    return people.create_login(session, tuva, password=password)


def read_pasted_text(text: str) -> Source:
    """Read text as an import source pasted from Excel, Word or Outlook."""
    return documents.read_source(documents.PASTED, text.encode())


def upload_for_import(client: HtmlClient, *files: Path | tuple, kind="people", text="") -> Page:
    """Upload files and pasted text into one import draft, and return the resulting page.

    A file is (name, content), (name, content, kind), or a path whose folder gives its kind.
    """
    by_kind = {}
    for file in files:
        if isinstance(file, Path):
            name, content, *file_kind = (file.name, file.read_bytes(), KIND_OF_FOLDER[file.parent.name[0]])
        else:
            name, content, *file_kind = file
        by_kind.setdefault(file_kind[0] if file_kind else kind, []).append((BytesIO(content), name))
    if text or not files:
        by_kind.setdefault(kind, [])
    path = START
    for file_kind, uploads in by_kind.items():
        form_data = {"files": uploads, "kind": file_kind, "text": text if file_kind == kind else ""}
        page = client.post(path, data=form_data, follow_redirects=True)
        path = START if page.request.path == START else f"{page.request.path}/fler"
    return page


def submit_review(client: HtmlClient, review: Page, act: str = "save", **changed: str) -> Page:
    """Send the review with its totals and minutes confirmed; ``changed`` names fields as "0.email"."""
    form_data = review.form() | {"do": act}
    form_data["totals"] = "".join(re.findall(r'name="totals" value="([^"]*)"', review.text))
    if act == "save":
        form_data |= dict.fromkeys(re.findall(r'name="(r\d+-\d+\.confirmed)"', review.text), "ja")
    for field_key, value in changed.items():
        place, _, field = field_key.partition(".")
        row = next(name for name in form_data if name.endswith(f"-{place}.shown"))
        form_data[row.replace("shown", field)] = value
    return client.post(review.request.full_path, data=form_data, follow_redirects=True)
