"""An agreement and an årsredovisning are printed from a PDF, and compared when they come back (ADR 80)."""

from dataclasses import replace
from io import BytesIO

import pytest

from app.documents.files import services as files
from app.documents.pdf import to_pdf
from app.documents.sealing import services as sealing
from app.documents.sealing.queries import find_export
from app.funding.agreements import services as agreements
from app.funding.agreements.queries.drafts import read_terms
from tests.factories import board, cycle, year_documents
from tests.factories.people import create_applicant, create_world
from tests.support import scans

pytestmark = pytest.mark.libreoffice


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


def sign_another_text(office, path, locked, change, fields):
    """Return the differences that were shown, once they are confirmed."""
    edited = to_pdf(scans.edit(files.read_content(locked), change), suffix=".docx")
    refused = office.post(path, data=fields | {"file": (BytesIO(edited), "papper.pdf")})
    assert refused.status_code == 422
    [key] = refused.tree.xpath("//input[@name='accepts_differences']/@value")
    confirmed = fields | {"file": (BytesIO(edited), "papper.pdf"), "accepts_differences": key}
    assert office.post(path, data=confirmed).status_code == 303
    return refused.tree.xpath("//td//strong/text()")


def test_an_agreement(db_session, world, new_client, sign_in, clock):
    application = board.create_ready_application(db_session, world, applicant=create_applicant(db_session))
    board.create_decided_application(db_session, world, application=application)
    board.choose_to_pay_in_advance(db_session)
    clock.stop("2017-02-28T12:00")
    common = {"actor": cycle.office(world), "application_id": application.id}
    agreement = agreements.begin_agreement(db_session, **common)
    terms = replace(read_terms(agreement), owner_signatory="Bo Ek", our_signatory="Maj Lund")
    agreements.save_agreement(db_session, version=agreement.version_id, terms=terms, **common)
    office, page = new_client(), f"/ansokningar/{application.id}/overenskommelse"
    sign_in(office, world.director)
    assert office.post(f"{page}/pdf").status_code == 404  # a draft
    locked = agreements.offer_agreement(db_session, **common).file_version

    for path in (page, f"{page}/las"):
        words = office.get(path).words
        assert words.index("PDF att skriva ut") < words.index("Word")
    ordered = office.post(f"{page}/pdf")
    export = find_export(db_session, locked.id, sealed=False)
    assert ordered.location == f"/pdf/{export.id}"
    assert sealing.may_read(db_session, cycle.office(world), export)
    assert not sealing.may_read(db_session, None, export)

    fields = {"signed_on": "2017-02-27", "signed_by": "on_paper"}
    shown = sign_another_text(office, f"{page}/underskrift", locked, {"600 000": "950 000"}, fields)

    assert shown == ["600", "950"]
    for path in (page, f"{page}/las"):
        assert f"{world.director.person.name} har läst dem" in office.get(path).words


def test_an_annual_report(db_session, world, new_client, sign_in):
    document = year_documents.create_adopted_report(db_session, world)
    office, page = new_client(), "/aret/2016/arsredovisning"
    sign_in(office, world.director)

    words = office.get(f"{page}/pa-papper").words
    assert words.index("PDF att skriva ut") < words.index("Word")
    ordered = office.post(f"{page}/pdf")
    export = find_export(db_session, document.frozen_id, sealed=False)
    assert ordered.location == f"/pdf/{export.id}"
    assert sealing.may_read(db_session, cycle.office(world), export)

    fields = {"person_ids": [world.chair.person_id], "day": "2017-02-15"}
    shown = sign_another_text(office, f"{page}/pa-papper", document.frozen, {"rättvisande": "felaktig"}, fields)

    assert shown == ["rättvisande", "felaktig"]
    assert f"{world.director.person.name} har läst dem" in office.get(page).words
