"""A confirmation can be taken back."""

from sqlalchemy import select

from app.documents.confirmations.models import NoteConfirmation
from app.documents.confirmations.services import confirm, take_back
from app.kernel.text.margin_notes import digest_value


def test_taking_back_twice_removes_only_the_confirmation_of_that_value(db_session, director):
    note = {"actor": director, "subject": "minutes:12", "key": "closed_at"}
    for value in ("11.50", "23.50"):
        confirm(db_session, **note, value=value)

    for _ in range(2):
        take_back(db_session, **note, digest=digest_value("23.50"))

    assert db_session.scalars(select(NoteConfirmation.digest)).all() == [digest_value("11.50")]
