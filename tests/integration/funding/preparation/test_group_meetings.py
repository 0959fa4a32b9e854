"""The groups' meetings: who was there, which matters, the report; and the brief's content."""

from datetime import date
from io import BytesIO

import docx
import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.association.register import queries as register
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState, Stance
from app.funding.applications.models import GroupMeeting
from app.funding.applying.services.submissions import create_submission
from app.funding.preparation import queries
from app.funding.preparation.domain import Ground
from app.funding.preparation.queries import for_board as board_queries
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.group_meeting import meetings
from app.funding.preparation.services.opinions import member_opinions, rounds
from app.funding.preparation.services.opinions.personal_links import check_request
from app.kernel.core.errors import DomainError, EditConflict, NotFound
from app.kernel.database import audit_log
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries.items import agenda
from tests.factories import board
from tests.factories.meetings import create_meeting
from tests.factories.people import create_body, create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    director_actor,
    get_latest_round,
    member,
    send_opinion_for_member,
    snapshot_opinion,
)

pytestmark = pytest.mark.usefixtures("clock")
DAY = date(2017, 2, 10)


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


@pytest.fixture
def meeting(db_session, world):
    group_meeting = meetings.create_meeting(
        db_session, actor=director_actor(world), body_id=world.group.id, held_on=DAY, place="Hörnellgatan"
    )
    db_session.flush()
    return group_meeting


def save_meeting(db_session, world, meeting, **values):
    meetings.save_meeting(
        db_session,
        actor=director_actor(world),
        meeting_id=meeting.id,
        **{
            "version": meeting.version_id,
            "held_on": meeting.held_on,
            "place": meeting.place,
            "present": "Gun Gruppmana, Arbetsförmedlingen",
            **values,
        },
    )
    db_session.flush()


def mark_confidential(application):
    application.case.confidentiality_provision = "26 kap. 1 § OSL"
    application.case.confidentiality_authority = "Förbundet"
    application.case.confidentiality_marked_on = DAY


def add_application_to_meeting(db_session, world, meeting):
    application = create_application_in_preparation(db_session, world, days_old=10)
    meetings.add_matter(
        db_session,
        actor=director_actor(world),
        meeting_id=meeting.id,
        preparation_id=get_latest_round(db_session, application).id,
    )
    db_session.flush()
    return application


def read_docx_text(version):
    document = docx.Document(BytesIO(files.read_content(version)))
    cells = [cell.text for table in document.tables for row in table.rows for cell in row.cells]
    return "\n".join([paragraph.text for paragraph in document.paragraphs] + cells)


def test_a_group_meets_once_a_day(db_session, world, meeting):
    for values in ({"held_on": DAY}, {"held_on": DAY, "place": "Annanstans"}):
        with pytest.raises(DomainError, match=r"group\.day_taken"):
            meetings.create_meeting(db_session, actor=director_actor(world), body_id=world.group.id, **values)
    other = meetings.create_meeting(
        db_session, actor=director_actor(world), body_id=world.group.id, held_on=date(2017, 2, 11)
    )
    with pytest.raises(DomainError, match=r"group\.day_taken"):
        save_meeting(db_session, world, other, held_on=DAY)
    with pytest.raises(DomainError, match=r"preparation\.not_preparatory"):
        meetings.create_meeting(db_session, actor=director_actor(world), body_id=world.board.id, held_on=DAY)


def test_two_who_write_the_notes_see_both_texts(db_session, world, meeting):
    old = meeting.version_id
    save_meeting(db_session, world, meeting, other_points="Det ena")
    with pytest.raises(EditConflict) as conflict:
        save_meeting(db_session, world, meeting, version=old, other_points="Det andra")

    assert conflict.value.fields[-1] == ("other_points", "Övriga punkter", "Det andra", "Det ena")


def test_rule_f4_no_personal_number_in_the_notes(db_session, world, meeting):
    with pytest.raises(DomainError, match=r"opinion\.personal_number"):
        save_meeting(db_session, world, meeting, other_points="850709-9805")


def test_a_matter_is_taken_up_in_its_own_group_and_off_again(db_session, world, meeting):
    application = add_application_to_meeting(db_session, world, meeting)
    preparation = get_latest_round(db_session, application)
    assert preparation.meets_on == DAY
    assert queries.list_addable_rounds(db_session, meeting) == []
    values = {"actor": director_actor(world), "preparation_id": preparation.id}
    meetings.remove_matter(db_session, meeting_id=meeting.id, **values)
    db_session.flush()
    assert queries.list_addable_rounds(db_session, meeting) == [preparation]
    with pytest.raises(DomainError, match=r"group\.matter_elsewhere"):
        meetings.remove_matter(db_session, meeting_id=meeting.id, **values)

    other = create_body(db_session, "Utvecklingsgruppen", BodyKind.PREPARATORY)
    elsewhere = meetings.create_meeting(db_session, actor=director_actor(world), body_id=other.id, held_on=DAY)
    with pytest.raises(DomainError, match=r"group\.matter_elsewhere"):
        meetings.add_matter(db_session, meeting_id=elsewhere.id, **values)


def test_report_lists_attendees_and_group_position(db_session, world, meeting):
    application = add_application_to_meeting(db_session, world, meeting)
    recused = snapshot_opinion(db_session, application, 4)
    member_opinions.submit_opinion(db_session, actor=member(world, 4), opinion_id=recused.id, ground=Ground.OTHER)
    rounds.set_position(
        db_session,
        actor=director_actor(world),
        application_id=application.id,
        version=get_latest_round(db_session, application).version_id,
        stance=Stance.GRANT_IN_PART,
        ore=45_000_000,
        text="Tre år räcker.",
        notes="- Behovet är stort",
    )
    save_meeting(
        db_session, world, meeting, absent="Gun Gruppmanb, Försäkringskassan", other_points="Nästa möte är i april."
    )
    report = meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)
    db_session.flush()
    text = read_docx_text(report)

    for words in (
        "Gun Gruppmana, Arbetsförmedlingen",
        "Gun Gruppmanb, Försäkringskassan",
        "1. Vägen vidare",
        "Norrsele kommun har anmält jäv.",
        "LSG föreslår styrelsen:",
        "delvis bevilja ansökan om medfinansiering av Vägen vidare, med högst 450 000 kr",
        "Behovet är stort",
        "Nästa möte är i april.",
    ):
        assert words in text.replace("\u00a0", " ")
    contents = [r.content for r in register.list_records(db_session, application.case_id)]
    assert "Rapport från LSG 2017-02-10" in contents


def test_a_later_report_is_a_new_version_of_the_same_document(db_session, world, meeting):
    add_application_to_meeting(db_session, world, meeting)
    save_meeting(db_session, world, meeting)
    first = meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)
    db_session.flush()
    db_session.expire(meeting)
    second = meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)

    assert (second.document_id, second.number) == (first.document_id, 2)


def test_the_latest_report_is_offered_to_the_item_of_that_kind_with_its_secrecy(db_session, world, meeting):
    application = add_application_to_meeting(db_session, world, meeting)
    save_meeting(db_session, world, meeting)
    board_meeting = create_meeting(db_session, world)
    by_heading, by_kind = board_meeting.items[:2]
    by_heading.heading, by_kind.kind = "Rapport från LSG", ItemKind.GROUP_REPORT

    def list_offers():
        items = agenda.load_agenda(db_session, board_meeting.id, [])
        offers = agenda_services.list_offers(db_session, board_meeting, items)
        return [(*map(int, offer.key.split(":")), offer.secrecy) for offer in offers]

    assert list_offers() == []
    report = meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)
    assert list_offers() == [(by_kind.id, report.id, "")]
    mark_confidential(application)
    assert list_offers() == [(by_kind.id, report.id, "26 kap. 1 § OSL")]
    assert meeting_queries.list_latest_reports(db_session, until=date(2017, 2, 9)) == []


def test_members_without_a_login_are_locked_out_only_of_a_confidential_application(db_session, world):
    application = create_application_in_preparation(db_session, world)

    ordinary = check_request(db_session, application, [world.group.id])
    mark_confidential(application)
    confidential = check_request(db_session, application, [world.group.id])

    assert (len(ordinary.locked_out), len(confidential.locked_out)) == (0, 5)


def test_a_meeting_without_matters_gets_a_case_of_its_own_once(db_session, world, meeting):
    save_meeting(db_session, world, meeting)
    report = meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)
    db_session.flush()
    cases = board_queries.list_case_ids_with_document(db_session, report.document_id)
    db_session.expire(meeting)
    meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)
    db_session.flush()

    assert len(cases) == 1
    assert board_queries.list_case_ids_with_document(db_session, report.document_id) == cases


def test_report_requires_attendees_and_past_meeting_date(db_session, world, meeting, clock):
    with pytest.raises(DomainError, match=r"group\.nobody_present"):
        meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)
    save_meeting(db_session, world, meeting, held_on=date(2017, 3, 1))
    with pytest.raises(DomainError, match=r"group\.in_future"):
        meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)


def test_what_is_not_there_is_not_found(db_session, world):
    for missing in (meeting_queries.get_group_meeting, queries.get_round, queries.get_opinion):
        with pytest.raises(NotFound):
            missing(db_session, 999_999)


def meeting_url(meeting, suffix=""):
    return f"/ansokningar/grupper/{meeting.id}{suffix}"


def test_the_office_notes_a_meeting_and_makes_the_report(client, sign_in, db_session, world):
    sign_in(client, world.director)
    assert "Inga kommande möten" in client.get("/ansokningar/grupper").words
    page = client.get("/ansokningar/grupper/ny")
    response = client.post("/ansokningar/grupper/ny", data=page.form() | {"held_on": "2017-02-10"})
    meeting = db_session.query(GroupMeeting).one()
    page = client.get(response.location)
    values = page.form(action="")
    assert len(values["seated"]) == 5
    values["seated"] = values["seated"][:3]
    saved = client.post(meeting_url(meeting), data=values | {"others": "Ann Ek, Norrsele kommun", "place": "Älvby"})
    assert saved.status_code == 303
    db_session.expire_all()
    assert meeting.present.splitlines()[-1] == "Ann Ek, Norrsele kommun"
    assert len(meeting.absent.splitlines()) == 2

    report = client.get(meeting_url(meeting, "/rapport"))
    assert "Ann Ek" in report.words
    assert client.get(meeting_url(meeting, "/rapport.docx")).status_code == 404
    client.post(meeting_url(meeting, "/rapport"))
    assert "och registrerad" in client.get(meeting_url(meeting, "/rapport")).words
    assert client.get(meeting_url(meeting, "/rapport.docx")).status_code == 200
    assert "Rapport klar" in client.get("/ansokningar/grupper").words
    client.post(meeting_url(meeting), data=client.get(meeting_url(meeting)).form(action="") | {"place": "Norrsele"})
    assert "Något har ändrats" in client.get(meeting_url(meeting, "/rapport")).words


def test_somebody_who_has_changed_her_name_is_still_present_once(client, sign_in, db_session, world, meeting):
    sign_in(client, world.director)
    client.post(meeting_url(meeting), data=client.get(meeting_url(meeting)).form(action=""))
    world.group_users[0].person.family_name = "Nyhlén"
    client.post(meeting_url(meeting), data=client.get(meeting_url(meeting)).form(action=""))
    db_session.expire_all()
    assert (len(meeting.present.splitlines()), meeting.absent) == (6, "")  # with the director
    assert "Nyhlén" in meeting.present


def test_a_refused_report_says_why(client, sign_in, world, meeting):
    sign_in(client, world.director)
    answered = client.post(meeting_url(meeting, "/rapport"))
    assert answered.status_code == 422
    assert "Fyll i vilka som var med" in answered.words


def test_the_day_of_another_meeting_is_refused_beside_the_field(client, sign_in, world, meeting):
    sign_in(client, world.director)
    page = client.get("/ansokningar/grupper/ny")
    answered = client.post("/ansokningar/grupper/ny", data=page.form() | {"held_on": "2017-02-10"})
    assert answered.status_code == 422
    assert "LSG har redan ett möte" in answered.words


def test_a_matter_is_taken_up_and_off_on_the_page(client, sign_in, db_session, world, meeting):
    application = create_application_in_preparation(db_session, world, days_old=10)
    sign_in(client, world.director)
    page = client.get(meeting_url(meeting))
    values = page.form(action=meeting_url(meeting, "/arende"))
    client.post(meeting_url(meeting, "/arende"), data=values)
    page = client.get(meeting_url(meeting))
    assert page.tree.xpath("//*[@data-share]//h2/a/text()") == ["Vägen vidare"]
    number = get_latest_round(db_session, application).id
    client.post(meeting_url(meeting, "/arende"), data={"do": f"remove:{number}"})
    assert "Inga ärenden ännu" in client.get(meeting_url(meeting)).words
    assert client.post(meeting_url(meeting, "/arende"), data={"do": "add"}).status_code == 404


def test_concurrent_meeting_edits_conflict_and_can_be_resubmitted(
    client, new_client, sign_in, db_session, world, meeting
):
    sign_in(client, world.director)
    other = new_client()
    sign_in(other, world.administrator)
    first_form = client.get(meeting_url(meeting)).form(action="")
    second_form = other.get(meeting_url(meeting)).form(action="")
    client.post(meeting_url(meeting), data=first_form | {"other_points": "Det ena"})
    conflict = other.post(
        meeting_url(meeting), data=second_form | {"other_points": "Det andra", "seated": second_form["seated"][:1]}
    )
    assert conflict.status_code == 409
    assert other.post(meeting_url(meeting), data=conflict.form()).status_code == 303
    db_session.expire_all()
    assert meeting.other_points == "Det andra"
    assert meeting.present == "Gun Gruppmana, Arbetsförmedlingen\nMaj Lindell, förbundschef, ledde mötet"


def test_an_older_page_keeps_as_present_one_who_has_got_another_name(client, sign_in, db_session, world, meeting):
    sign_in(client, world.director)
    older = client.get(meeting_url(meeting)).form(action="")
    world.group_users[0].person.family_name = "Nygift"
    assert client.post(meeting_url(meeting), data=older | {"place": "Lycksele"}).status_code == 303
    db_session.expire_all()
    assert ("Gun Nygift" in meeting.present, meeting.absent) == (True, "")


def test_the_group_reads_its_meetings_and_no_others(client, sign_in, db_session, world, meeting):
    other = create_body(db_session, "Utvecklingsgruppen", BodyKind.PREPARATORY)
    elsewhere = meetings.create_meeting(db_session, actor=director_actor(world), body_id=other.id, held_on=DAY)
    db_session.flush()
    application = add_application_to_meeting(db_session, world, meeting)
    sign_in(client, world.group_users[0])
    page = client.get("/ansokningar/grupper")
    assert "LSG" in page.words
    assert "Utvecklingsgruppen" not in page.words
    assert "Vägen vidare" in client.get(meeting_url(meeting)).words
    assert "Inget ställningstagande" not in client.get(meeting_url(meeting)).words
    assert client.get(meeting_url(meeting, "/rapport")).status_code == 404
    send_opinion_for_member(db_session, world, application, 0)
    assert "Inget ställningstagande ännu." in client.get(meeting_url(meeting)).words
    assert client.get(meeting_url(meeting, "/rapport")).status_code == 200
    assert client.post(meeting_url(meeting), data={"place": "x"}).status_code == 404
    assert client.post(meeting_url(meeting, "/arende")).status_code == 403
    for rest in ("", "/rapport", "/rapport.docx"):
        assert client.get(meeting_url(elsewhere, rest)).status_code == 404


@pytest.mark.parametrize("answer", ["none", "opinion", "recusal", "on the agenda"])
def test_every_link_that_a_member_of_the_group_is_offered_opens(client, sign_in, db_session, world, meeting, answer):
    application = add_application_to_meeting(db_session, world, meeting)
    if answer == "opinion":
        send_opinion_for_member(db_session, world, application, 0)
    elif answer == "on the agenda":
        application.state = ApplicationState.READY_FOR_BOARD
        board.place_on_agenda(db_session, world, application)
    elif answer == "recusal":
        own = snapshot_opinion(db_session, application, 0)
        member_opinions.submit_opinion(db_session, actor=member(world, 0), opinion_id=own.id, ground=Ground.OTHER)
    sign_in(client, world.group_users[0])
    statuses, links = {}, {meeting_url(meeting)}
    while links:
        page = client.get(url := links.pop(), follow_redirects=True)
        statuses[url] = page.status_code
        if page.mimetype == "text/html" and url.startswith("/ansokningar"):
            hrefs = page.tree.xpath("//main//a[starts-with(@href, '/')]/@href")
            links |= {href.partition("#")[0] for href in hrefs} - statuses.keys()

    assert f"/ansokningar/{application.id}" in statuses
    assert {url: status for url, status in statuses.items() if status != 200} == {}


def test_notes_saved_as_they_were_leave_nothing_in_the_log(db_session, world, meeting):
    save_meeting(db_session, world, meeting)
    before = len(audit_log.list_entries(db_session, meeting))
    save_meeting(db_session, world, meeting)
    assert len(audit_log.list_entries(db_session, meeting)) == before


@pytest.mark.parametrize("chosen", ["²", "9" * 30])
def test_a_matter_that_is_no_number_is_not_found(client, sign_in, world, meeting, chosen):
    sign_in(client, world.director)
    address = f"/ansokningar/grupper/{meeting.id}/arende"
    assert client.post(address, data={"preparation_id": chosen}).status_code == 404


def test_the_report_says_that_the_applicants_official_was_present(db_session, world, meeting):
    application = create_application_in_preparation(db_session, world)
    get_latest_round(db_session, application).meeting = meeting
    save_meeting(db_session, world, meeting, present=f"Gun Berg, {application.organisation}")

    report = meetings.make_report(db_session, actor=director_actor(world), meeting_id=meeting.id)

    lines = [paragraph.text for paragraph in docx.Document(BytesIO(files.read_content(report))).paragraphs]
    [line] = (line for line in lines if line.startswith(f"Gun Berg företräder {application.organisation}"))
    assert line.endswith("som är sökande och insatsägare.")


def correct_meeting_day(db_session, world, application, day):
    rounds.reschedule_round(
        db_session, actor=director_actor(world), application_id=application.id, meets_on=day, due_on=None
    )
    return get_latest_round(db_session, application)


def test_the_notes_stay_when_a_matter_is_moved_to_an_earlier_day(db_session, world, meeting):
    application = add_application_to_meeting(db_session, world, meeting)
    get_latest_round(db_session, application).notes = "Behovet är stort."

    moved = correct_meeting_day(db_session, world, application, date(2017, 2, 9))

    assert (moved.meets_on, moved.notes) == (date(2017, 2, 9), "Behovet är stort.")


def test_a_corrected_day_before_the_completion_starts_no_new_round(db_session, world, meeting):
    application = add_application_to_meeting(db_session, world, meeting)
    first = get_latest_round(db_session, application)
    about = {"actor": director_actor(world), "application_id": application.id, "version": first.version_id}
    rounds.set_position(db_session, **about, stance=Stance.GRANT, ore=None, text="", notes="")
    create_submission(db_session, actor=director_actor(world), application=application)
    assert get_latest_round(db_session, application).is_outdated

    moved = correct_meeting_day(db_session, world, application, date(2017, 2, 13))

    assert (moved.id, moved.meets_on, moved.position) == (first.id, date(2017, 2, 13), Stance.GRANT)


def test_a_committee_gets_no_group_meeting(db_session, world):
    committee = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)

    with pytest.raises(DomainError, match=r"preparation\.not_preparatory"):
        meetings.plan_meetings(
            db_session, actor=director_actor(world), body_id=committee.id, days=[DAY], occasion=meetings.Occasion()
        )
