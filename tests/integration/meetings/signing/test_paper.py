"""Signing on paper: one scan for several signers, and the PDF to print."""

from io import BytesIO

import pytest

from app.decisions.notice_board import queries as notice_queries
from app.documents.sealing import queries as sealing
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError, NotFound
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing import services
from app.meetings.signing.queries import find_attested_document
from tests.factories import cycle
from tests.factories.people import create_member_boards
from tests.integration.decisions.after_meeting.page import fill_press

PDF = b"%PDF-1.4\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"
DAY = "/sammantraden/2016-11-18"


def sign_on_paper(session, version, person_ids, **values):
    return services.register_paper(
        session,
        actor=None,
        version_id=version.id,
        person_ids=person_ids,
        attested_on=kernel_clock.today(),
        filename="underskrifter.pdf",
        content=PDF,
        sha256=version.sha256,
        **values,
    )


def test_rule_att_one_scan_holds_the_signatures_of_several(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    everybody = [user.person_id for user in cycle.signers(world)]

    attestations = sign_on_paper(db_session, version, everybody)

    assert {attestation.method for attestation in attestations} == {AttestationMethod.ON_PAPER}
    assert len({attestation.scan_id for attestation in attestations}) == 1
    assert find_attested_document(db_session, version.id) is not None
    assert meeting.state.value == "attested"


def test_rule_att_nothing_is_registered_if_a_chosen_person_is_not_a_signer(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    db_session.commit()
    with pytest.raises(DomainError) as nobody:
        sign_on_paper(db_session, version, [])
    with pytest.raises(DomainError) as stranger, db_session.begin_nested():
        sign_on_paper(db_session, version, [world.chair.person_id, world.vice_chair.person_id])

    assert (nobody.value.code, nobody.value.field) == ("signing.nobody_chosen", "person_ids")
    assert stranger.value.code == "attest.not_signer"
    assert minutes.find_current_version(db_session, meeting.id).attestations == []


def test_the_office_chooses_several_on_the_page_and_asks_for_a_pdf_to_print(db_session, world, as_user):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    page = office.get(f"{DAY}/justering")

    pdf_response = office.post(f"{DAY}/justering/pdf", data=page.form(f"{DAY}/justering/pdf") | {"till": ""})
    form = office.get(f"{DAY}/justering").form(f"{DAY}/justering/papper")
    people = [str(user.person_id) for user in cycle.signers(world)[:2]]
    form |= {"papper-person_ids": people, "papper-file": (BytesIO(PDF), "sidor.pdf")}
    paper_response = office.post(f"{DAY}/justering/papper", data=form, content_type="multipart/form-data")

    assert pdf_response.location == f"{DAY}/justering#papper"
    export = sealing.find_export(db_session, version.file_version_id, sealed=False)
    assert not export.sealed
    assert paper_response.status_code == 303
    after = office.get(f"{DAY}/justering")
    assert "2 underskrifter är registrerade." in after.words
    assert "2 av 3 har justerat" in after.words
    frozen = office.get(f"{DAY}/justering/last.docx")
    assert frozen.data[:2] == b"PK"
    assert office.get(f"{DAY}/justering/justerat.docx").status_code == 404
    assert len(minutes.find_current_version(db_session, meeting.id).attestations) == 2


def test_last_paper_signatures_need_confirmation_and_a_wrong_scan_is_replaceable(db_session, world, as_user):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    page = f"{DAY}/justering"
    people = [str(user.person_id) for user in cycle.signers(world)]

    def send(**more):
        form = office.get(page).form(f"{page}/papper") | {"papper-person_ids": people, **more}
        form["papper-file"] = (BytesIO(PDF), "fel.pdf")
        return office.post(f"{page}/papper", data=form, content_type="multipart/form-data")

    unconfirmed = send()
    assert unconfirmed.status_code == 422
    assert "protokollet blir slutligt när de registreras" in unconfirmed.words
    assert minutes.find_current_version(db_session, meeting.id).attestations == []
    assert send(**{"papper-checked": "y"}).status_code == 303
    assert meeting.state.value == "attested"

    scan = f"{page}/underskrift/{people[0]}"
    right = PDF + b"% den ratta sidan"
    form = office.get(f"{scan}/byt").form()
    form |= {"file": (BytesIO(right), "ratt.pdf"), "reason": "Fel fil valdes."}
    response = office.post(f"{scan}/byt", data=form, content_type="multipart/form-data")

    assert response.status_code == 303
    assert [office.get(f"{page}/underskrift/{person_id}").data for person_id in people] == [right] * 3
    assert office.get(f"{scan}?fil=1").data == PDF
    assert "fel.pdf" in office.get(f"{scan}/byt").words
    assert "Fel fil valdes." in office.get(f"{DAY}/handelser").words
    assert as_user(world.chair).get(f"{scan}/byt").status_code == 403


def test_last_signer_sees_that_the_signature_is_the_last(db_session, world, as_user):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    *others, last = cycle.signers(world)
    notice = "Din underskrift är den sista."

    assert notice not in as_user(last).get(f"{DAY}/justering").words
    for user in others:
        cycle.sign(db_session, meeting, version, user)
    assert notice in as_user(last).get(f"{DAY}/justering").words


def test_replacing_a_scan_needs_a_reason_and_an_existing_scan(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    scan = {"version_id": version.id, "filename": "ny.pdf", "content": PDF}
    scan |= {"actor": cycle.office(world), "person_id": world.chair.person_id}

    with pytest.raises(DomainError, match=r"signing\.replace_reason"):
        services.replace_scan(db_session, reason=" ", **scan)
    with pytest.raises(NotFound):
        services.replace_scan(db_session, reason="Fel sida", **scan)


def test_three_pages_lead_from_an_open_meeting_to_the_posted_notice(db_session, world, office, clock):
    create_member_boards(db_session, world)
    meeting = cycle.create_summoned_meeting(db_session, world)
    cycle.open_with_duties(db_session, world, meeting)
    cycle.take_roll(db_session, world, meeting)
    cycle.read_every_decision(db_session, world, meeting)

    def press(page, action, **values):
        data = page.form(action) | values
        return office.post(action or f"{DAY}/las", data=data, follow_redirects=True)

    lock = office.get(f"{DAY}/las")
    stale = press(lock, None, closed_at="14.00", version="0" * 64)
    early = press(lock, None, closed_at="")
    db_session.refresh(meeting)
    assert (stale.status_code, early.status_code, meeting.state.value) == (422, 422, "in_session")
    db_session.commit()

    signing = press(lock, None, closed_at="14.00")
    scan = {"papper-file": (BytesIO(PDF), "sidor.pdf"), "do": "alla"}
    notices = press(signing, f"{DAY}/justering/papper", **scan)
    office.post(f"{DAY}/efter/utfor", data=fill_press(notices, only="notice"))

    assert [page.request.path for page in (signing, notices)] == [f"{DAY}/justering", f"{DAY}/efter"]
    db_session.expire_all()
    version = minutes.find_current_version(db_session, meeting.id)
    assert version.data["plats_och_tid"].endswith("14.00")
    assert (len(version.attestations), meeting.state.value) == (3, "posted")
    postings = notice_queries.list_postings_about(db_session, meeting.id)
    by_members = [row for row in postings if not row.notice_board.digital]
    assert len(by_members) > 1
    assert {row.proof.data["overklagande_sista_dag"] for row in by_members} == {by_members[0].last_day.isoformat()}
