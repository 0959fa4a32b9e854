"""An application's ruling in a §: a number that the secretary explains, and a rättelse that comes too late."""

import pytest

from app.association.register.domain.authority import SignedCorrection
from app.decisions.matters import queries
from app.decisions.matters.services.signed_paragraphs import on_corrected
from app.kernel.core.errors import DomainError
from app.meetings.minutes.forms.rulings import NUMBER_FIELD
from tests.factories import cycle
from tests.factories.people import create_world
from tests.integration.decisions.matters.sitting import Sitting, hold_on_application


@pytest.fixture
def world(db_session, clock):
    """An association whose board can sign minutes."""
    return create_world(db_session)


@pytest.fixture
def sitting(db_session, world, office):
    application, meeting = hold_on_application(db_session, world)
    return Sitting(db_session, world, office, meeting, application.case_id)


def test_what_only_looks_like_a_personnummer_is_saved_once_it_is_explained(sitting, office):
    rejection = {"ruling_verdict": "reject", "ruling_reasons": "Faktura 850709-9805 är redan betald."}

    refused = office.post(sitting.editor, data=sitting.read_form() | rejection)
    assert refused.status_code == 422
    assert NUMBER_FIELD in refused.form(sitting.editor)
    assert "850709-9805" not in " ".join(sitting.paragraph.clauses)

    sitting.save(**rejection, **{NUMBER_FIELD: "Ett fakturanummer"})
    assert "850709-9805" in " ".join(sitting.paragraph.clauses)


def test_a_rattelse_is_refused_if_its_paragraph_has_no_ruling_in_effect(db_session, world, sitting):
    sitting.save(ruling_verdict="table")
    sitting.attest()
    stored = queries.list_applied(db_session, sitting.case_id)
    paragraph = sitting.paragraph

    with pytest.raises(DomainError, match=r"matter\.later_ruling"):
        on_corrected(db_session, cycle.office(world), paragraph.id, paragraph.proposed_ruling, SignedCorrection(), "")

    assert queries.list_applied(db_session, sitting.case_id) == stored
