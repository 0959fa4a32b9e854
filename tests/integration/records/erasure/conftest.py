"""A registered letter with a participant's certificate."""

import io

import pytest
from sqlalchemy import select

from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.kernel.database import audit_chain
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.site.search import wiring as search

NAME, DIAGNOSIS = "Påhittsdotter", "Hittepasjukan"
FILENAME, TITLE = f"Intyg {NAME}.txt", f"Läkarintyg för {NAME}"
CERTIFICATE = f"Diagnos: {DIAGNOSIS}".encode()
GROUND = Ground(GroundKind.NOT_A_RECORD, "Uppladdad av misstag")


@pytest.fixture
def letter(db_session, office, director):
    """Registered through the form, and sealed, with its file in the search index."""
    case = register_cases.open_case(db_session, actor=director, heading="Fråga om en insats")
    office.post(
        f"/diarium/{case.id}/ny-handling",
        data={
            "direction": "in",
            "dated": "2017-02-14",
            "counterpart": f"Petra {NAME}",
            "content": TITLE,
            "file": (io.BytesIO(CERTIFICATE), FILENAME),
        },
    )
    audit_chain.seal_new_rows(db_session)
    record = db_session.scalars(select(Record).filter_by(case_id=case.id)).one()
    db_session.commit()
    while search.read_files():
        pass
    return record
