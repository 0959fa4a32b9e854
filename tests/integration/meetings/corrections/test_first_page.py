"""A rättelse of the first page, and what follows from it (rules UNL, F13)."""

import json
from datetime import timedelta
from io import BytesIO
from zipfile import ZipFile

import pytest
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.decisions.matters.services import audit
from app.kernel.core.errors import DomainError
from app.kernel.database.exchange.transfer import ImportRefused
from app.meetings.agenda.queries import get_meeting_on
from app.meetings.attendance_list.domain import HEADER
from app.meetings.attendance_list.queries import list_rows
from app.meetings.corrections import queries
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.domain.first_page import FirstPageChange
from app.meetings.corrections.services import drafts, notes
from app.meetings.minutes import exchange
from app.meetings.minutes.queries import load_minutes
from app.meetings.minutes.queries.draft_rows import list_attendances
from tests.factories import cycle, immediately
from tests.factories.deciding import mark_secret
from tests.factories.people import PASSWORD
from tests.integration.meetings.corrections.test_exchange import export_round_trip
from tests.support.second_factor import build_signing_credentials

DAY = "/sammantraden/2016-11-18"
URL = f"{DAY}/paragraf/0/ratta"


@pytest.fixture
def meeting(db_session, world):
    return cycle.create_attested_minutes(db_session, world)[0]


@pytest.fixture
def people(db_session, meeting):
    return load_minutes(db_session, meeting.id).attendees


@pytest.fixture
def regulars(people):
    """The indexes of the ledamöter who were present and did not sign."""
    return [i for i, each in enumerate(people) if each.seated and each.present and not (each.chairs or each.attests)]


def review(client, values):
    return client.post(URL, data=client.get(URL).form(URL) | {"reason": "Närvarolistan visar annat."} | values)


@pytest.fixture
def correct(db_session, world, meeting, as_user):
    def sign(client, user, page, action):
        credentials = build_signing_credentials(db_session, user, PASSWORD)
        db_session.commit()
        response = client.post(action, data=page.form(action) | credentials)
        assert response.status_code == 303, response.words

    def write_and_sign(values):
        before = list_rows(db_session, [meeting])
        chair = as_user(world.chair)
        sign(chair, world.chair, review(chair, values), f"{URL}/underteckna")
        assert list_rows(db_session, [meeting]) == before
        user = cycle.signers(world)[-1]
        attester = as_user(user)
        page = attester.get(f"{URL}/vantar")
        sign(attester, user, page, f"{URL}/vantar")
        return page

    return write_and_sign


def map_fees(session, meeting, column):
    return {row[HEADER.index("Namn")]: row[HEADER.index(column)] for row in list_rows(session, [meeting])}


def list_without_quorum(session):
    return [finding.paragraph for finding in audit.list_findings(session) if finding.invariant == "I20"]


@pytest.mark.both_databases
def test_the_file_for_arvoden_follows_and_the_minutes_stay(
    db_session, world, meeting, people, regulars, correct, as_user
):
    absent = regulars[0]
    substitute = next(index for index, person in enumerate(people) if person.substitute)
    office = as_user(world.director)
    signed = office.get(f"{DAY}/justering/justerat.docx").data

    correct(
        {
            f"page_{absent}_presence": "absent",
            f"page_{substitute}_presence": str(absent),
            "page_guest_name": "Tora Vinge",
            "page_closed_at": "16.45",
        }
    )

    served = map_fees(db_session, meeting, "Tjänstgjorde")
    assert [served.get(name) for name in (people[absent].name, people[substitute].name, "Tora Vinge")] == [
        None,
        "Ja",
        "Nej",
    ]
    assert set(map_fees(db_session, meeting, "Avslutat kl.").values()) == {"16.45"}
    assert list_without_quorum(db_session) == []
    with ZipFile(BytesIO(office.get(f"{DAY}/justering/justerat.docx").data)) as with_correction:
        assert with_correction.read(with_correction.namelist()[0]) == signed
    assert load_minutes(db_session, meeting.id).attendees == people
    (sentence,) = notes.list_extract_texts(db_session, meeting.id, [5])
    for path in ("protokoll", "rattelser/1"):
        assert " ".join(sentence.split()) in office.get(f"{DAY}/{path}").words


def test_rule_f13_the_quorum_is_checked_after_each_rattelse(db_session, regulars, correct):
    def build_values(presence):
        fields = {"presence": presence, "first": "5", "last": "5"}
        return {f"page_{index}_{name}": value for index in regulars for name, value in fields.items()}

    assert "saknades beslutsförhet vid § 5." in correct(build_values("absent")).words
    assert list_without_quorum(db_session) == ["§ 5"]

    correct(build_values("present"))
    assert list_without_quorum(db_session) == []


def test_a_name_that_is_already_fixed_in_the_register_is_quoted_as_signed(
    db_session, meeting, people, regulars, correct
):
    wrong = people[regulars[0]]
    person = next(row.person for row in list_attendances(db_session, meeting.id) if row.id == wrong.id)
    person.family_name = "Rättstavad"

    correct({f"page_{regulars[0]}_name": person.name})

    (row,) = queries.list_meeting_corrections(db_session, meeting.id)
    assert (row.was, row.should_be) == tuple(f"Beslutande: {name}, {wrong.role}" for name in (wrong.name, person.name))


def test_what_cannot_be_right_is_refused(world, people, regulars, as_user):
    chair = next(index for index, person in enumerate(people) if person.chairs)
    substitute = next(index for index, person in enumerate(people) if person.substitute)
    regular = f"page_{regulars[0]}"
    refusals = {
        "blir oförändrad": {},
        "före starttiden": {"page_closed_at": "01.00"},
        "kan inte rättas till frånvarande": {f"page_{chair}_presence": "absent"},
        "kan inte tjänstgöra": {f"page_{substitute}_presence": str(regulars[0])},
        "anger redan": {f"{regular}_presence": "present", f"{regular}_first": "3", "page_place": "Stadshuset"},
        "Välj vilken närvaro": {f"{regular}_first": "3"},
        "före den första": {f"{regular}_presence": "absent", f"{regular}_first": "3", f"{regular}_last": "2"},
    }
    client = as_user(world.chair)
    for words, values in refusals.items():
        response = review(client, values)
        assert (response.status_code, words in response.words) == (422, True), words


def test_it_survives_an_export_but_a_damaged_one_is_refused(
    app, db_session, shared_database, meeting, regulars, correct
):
    correct({f"page_{regulars[0]}_presence": "absent"})
    rows = list_rows(db_session, [meeting])

    first, second = export_round_trip(app, db_session, shared_database)

    assert first == second
    assert list_rows(db_session, [get_meeting_on(db_session, cycle.HELD)]) == rows
    document = json.loads(first)
    document["corrections"][0]["first_page"]["people"][0]["index"] = 99
    with pytest.raises(ImportRefused) as refused:
        exchange.import_meeting(db_session, actor=None, content=json.dumps(document).encode())
    assert [problem.path for problem in refused.value.problems] == ["$.corrections[0].first_page"]


def test_extracts_do_not_quote_it_when_a_paragraph_is_secret(db_session, meeting, correct):
    correct({"page_guest_name": "Tora Vinge"})
    mark_secret(db_session, immediately.get_case_paragraph(db_session, meeting).case_id)

    assert notes.list_extract_texts(db_session, meeting.id, [2]) == [
        "Rättelse 1 gäller protokollets första sida och återges inte här."
    ]


def test_a_correction_of_the_first_page_needs_a_reason(db_session, world, meeting):
    request = CorrectionRequest("", "", reason="", first_page=FirstPageChange(place="Folkets hus"))

    with pytest.raises(DomainError, match=r"correction\.no_reason"):
        drafts.prepare_correction(db_session, actor=cycle.office(world), meeting=meeting, number=0, request=request)


def test_a_role_and_a_member_are_corrected(db_session, meeting, people, regulars, correct):
    index = next(index for index in regulars if people[index].capacity == "vice_chair")
    person = people[index]
    member = next(each.where for each in people if each.seated and each.where != person.where)

    correct({f"page_{index}_role": "regular", f"page_{index}_organisation": member})

    (row,) = queries.list_meeting_corrections(db_session, meeting.id)
    assert row.was == f"Beslutande: {person.name}, vice ordförande, {person.where}"
    assert row.should_be == f"Beslutande: {person.name}, ledamot, {member}"
    assert [map_fees(db_session, meeting, column)[person.name] for column in ("Roll", "Medlem")] == ["ledamot", member]


def test_a_corrected_role_makes_no_more_seats(world, people, as_user):
    substitute = next(index for index, person in enumerate(people) if person.substitute)

    refused = review(as_user(world.chair), {f"page_{substitute}_role": "regular"})

    assert (refused.status_code, "fler ledamöter än det fanns platser" in refused.words) == (422, True)


def test_the_meeting_is_shown_with_the_corrected_place_and_time(db_session, world, meeting, correct, as_user):
    correct({"page_place": "Rättsalen", "page_opened_at": "08.10", "page_closed_at": "16.45"})

    office = as_user(world.director)
    for url in (DAY, "/sammantraden?ar=2016"):
        assert "08.10–16.45, Rättsalen" in office.get(url).words
    assert "LOCATION:Rättsalen" in office.get("/kalender/sammantraden.ics").text


@pytest.mark.parametrize("has_chair_left", [False, True])
def test_rule_unl_a_ledamot_signs_for_one_who_has_left(db_session, world, meeting, as_user, has_chair_left):
    def sign(user, action):
        client = as_user(user)
        if action == waiting:
            token = client.get("/kalender").form()["csrf_token"]
            (proposal,) = queries.list_open_proposals(db_session)
            data = {"csrf_token": token, "sha256": proposal.sha256}
        else:
            data = review(client, {"page_place": "Rättsalen"}).form(action)
        credentials = build_signing_credentials(db_session, user, PASSWORD)
        db_session.commit()
        return client.post(action, data=data | credentials).status_code

    leavers = [cycle.signers(world)[-1], *([world.chair] if has_chair_left else [])]
    for seat in db_session.scalars(select(Seat).where(Seat.person_id.in_([user.person_id for user in leavers]))):
        seat.valid_to = cycle.HELD - timedelta(days=1)
    first = world.vice_chair if has_chair_left else world.chair
    stand_in, substitute, waiting = world.board_users[3], world.board_users[8], f"{URL}/vantar"
    assert sign(world.director, f"{URL}/underteckna") == 303

    assert [sign(user, waiting) for user in (first, first, substitute, stand_in)] == [303, 422, 422, 303]

    (row,) = queries.list_meeting_corrections(db_session, meeting.id)
    title = "ledamot i ordförandens ställe" if has_chair_left else "ordförande"
    assert row.made_by == f"{first.person.name}, {title}, och {stand_in.person.name}, ledamot i justerarens ställe"
