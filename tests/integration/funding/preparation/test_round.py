"""A round of applications as the board gets it: the table in the summons, and a withdrawal."""

from datetime import date

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.documents import kinds
from app.funding.applications.domain.states import ApplicationState, DecisionKind, Stance
from app.funding.applications.models import GroupMeeting, Preparation
from app.funding.applications.queries import filter_readable_ids
from app.funding.applying.services.submissions import withdraw_application
from app.funding.casework.queries.workspace import list_events
from app.funding.preparation.services.board import briefs
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.domain.summons.personal_links import Withheld, redact_summons
from app.meetings.agenda.services import build_draft_context
from tests.factories import board
from tests.factories.applications import create_application
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import create_body
from tests.integration.funding.preparation.preparing_acts import director_actor
from tests.integration.funding.preparation.test_brief import read_docx_text, use_own_template
from tests.integration.funding.preparation.test_meeting_page import TODAY, TYPED, applications, post, world

__all__ = ["applications", "world"]
pytestmark = pytest.mark.usefixtures("clock")


@pytest.fixture
def meeting(client, db_session, world, applications):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    assert post(client, TYPED | {"do": f"agenda:{meeting.id}"}).status_code == 303
    db_session.expire_all()
    return meeting


def read_table(blocks):
    return [line.split("\t") for line in blocks[0]["stycke"].replace("\xa0", " ").splitlines()]


def get_report(session):
    session.expire_all()
    return session.get_one(GroupMeeting, 1).file_version


def find_item(meeting, application):
    return next(item for item in meeting.items if item.case_id == application.case_id)


def test_rule_frame_the_summons_has_the_round_in_one_table(db_session, world, applications, meeting, as_user):
    earlier = create_body(db_session, "Utvecklingsgruppen", BodyKind.PREPARATORY)
    now = kernel_clock.now()
    times = {"assigned_at": now, "position_at": now, "closed_at": now}
    db_session.add(
        Preparation(id=0, application=applications[1], number=0, body=earlier, position=Stance.GRANT, **times)
    )
    board.propose(db_session, world, applications[1], DecisionKind.GRANT_IN_PART, amounts={(2017, 0): 200_000_00})

    summons = send_summons(db_session, world, meeting)

    assert read_table(summons.data["ansokningar"]) == [
        ["Ärende", "Sökt", "LSG", "Utvecklingsgruppen", "Förslag"],
        ["6. Steg för steg", "600 000", "600 000", "–", "600 000"],
        ["7. Tidig kontakt", "380 000", "300 000", "380 000", "200 000"],
        ["8. Skapande vardag", "310 000", "Avstyrker", "–", "Avslag"],
        ["Summa", "1 290 000", "900 000", "380 000", "800 000"],
        ["Varav för 2017", "", "", "", "450 000"],
        ["Varav för 2018", "", "", "", "350 000"],
        ["Kvar av ramen för 2017", "", "", "", "250 000"],
        ["Kvar av ramen för 2018", "", "", "", "50 000"],
    ]
    assert "Kvar av ramen för 2018" in read_docx_text(summons.file_version)
    sent = [briefs.find_sent_brief(db_session, application) for application in applications]
    assert [(brief.number, brief.data["medel"]) for brief in sent] == [(1, []), (2, []), (1, [])]
    page = as_user(world.chair).get("/sammantraden/2017-03-24/las-handlingar")
    assert len(page.tree.xpath("//section[@aria-labelledby='ansokningar']//tr")) == 9


def test_rule_o3_a_confidential_application_is_in_no_row_and_no_sum(db_session, applications, meeting):
    case = applications[0].case
    case.confidentiality_provision, case.confidentiality_authority = "26 kap. 1 § OSL", "Förbundet"
    case.confidentiality_marked_on = TODAY
    find_item(meeting, applications[1]).heading = "Ansökan från en medlem"
    db_session.commit()

    context = build_draft_context(db_session, meeting)

    assert read_table(context["ansokningar"])[1:] == [
        ["7. Ansökan från en medlem", "380 000", "300 000", "300 000"],
        ["8. Skapande vardag", "310 000", "Avstyrker", "Avslag"],
        ["Summa", "690 000", "300 000", "300 000"],
        ["Kvar av ramen för 2017", "", "", "400 000"],
    ]
    assert context["ansokningar"][1]["stycke"].endswith("sekretessmarkering ingår inte i något av beloppen.")
    marked_since = Withheld(items=frozenset({find_item(meeting, applications[2]).id}))
    assert redact_summons(context, marked_since)["ansokningar"] == []


def test_briefs_keep_the_money_where_the_offices_summons_has_no_table(db_session, world, applications, meeting):
    use_own_template(db_session, world, kinds.KALLELSE, without="ansokningar")

    send_summons(db_session, world, meeting)

    sent = [briefs.find_sent_brief(db_session, application).data for application in applications]
    assert [read_table(brief["medel"])[1] for brief in sent] == [["2017", "700 000", "0", "700 000", "150 000"]] * 3
    assert {brief["ram"][0]["enligt_forslaget"] for brief in sent} == {"150\xa0000\xa0kr"}


def test_a_withdrawal_is_told_in_the_summons_the_report_the_events_and_the_steps(
    db_session, world, applications, meeting, as_user
):
    withdrawn = applications[1]
    send_summons(db_session, world, meeting)
    writer = world.group_users[0]
    withdraw_application(
        db_session, actor=world.actor(writer, Role.APPLICANT), application_id=withdrawn.id, reason="Lokal saknas."
    )

    revised = send_summons(db_session, world, meeting).data

    gone = "Ärendet Ansökan om medfinansiering, Tidig kontakt har utgått. Sökanden har återtagit ansökan."
    assert revised["andringar"][1:] == [gone]  # the first is about the new report
    assert read_table(revised["ansokningar"])[-2] == ["Kvar av ramen för 2017", "", "", "450 000"]
    report = get_report(db_session).data
    assert read_table(report["sammanstallning"])[2::2] == [
        ["Tidig kontakt", "Återtagen", "–", "–"],
        ["Summa", "", "910 000 kr", "600 000 kr"],
    ]
    assert read_table(report["sammanstallning"][2:])[1][-1] == "450 000"
    item = report["arenden"][1]
    assert (item["stallning"], item["utan_stallning"]) == ([], "Sökanden har återtagit ansökan.")
    latest, before = [event.sentence for event in list_events(db_session, withdrawn.id)[:2]]
    assert (latest, "åter klart" in before) == ("återtog ansökan", False)
    pages = [as_user(reader).get(f"/ansokningar/{withdrawn.id}") for reader in (world.director, world.chair)]
    assert [page.text.count("återtog ansökan") for page in pages] == [1, 1]
    assert [page.text.count("Lokal saknas.") for page in pages] == [1, 0]
    assert as_user(world.chair).get(f"/ansokningar/{withdrawn.id}").status_code == 200
    assert filter_readable_ids(db_session, world.actor(world.chair, Role.CHAIR), [withdrawn.id]) == {withdrawn.id}


def test_the_board_does_not_see_what_was_withdrawn_before_it_reached_an_agenda(
    client, db_session, world, applications, as_user
):
    post(client, TYPED | {"do": "report"})
    for application in applications:
        withdraw_application(db_session, actor=director_actor(world), application_id=application.id)

    client.post("/ansokningar/grupper/1/rapport")

    (table,) = get_report(db_session).data["sammanstallning"]
    assert read_table([table])[-1] == ["Summa", "", "0 kr", "0 kr"]
    assert as_user(world.chair).get(f"/ansokningar/{applications[0].id}").status_code == 404
    assert not filter_readable_ids(db_session, world.actor(world.chair, Role.CHAIR), [applications[0].id])


def test_the_report_has_its_meetings_number_and_leader_and_goes_out_up_to_date(client, db_session, world, meeting):
    first = get_report(db_session)
    assert first.data["dnr"] == db_session.get_one(GroupMeeting, 1).case.number
    assert first.data["narvarande"][-1]["text"] == "Maj Lindell, förbundschef, ledde mötet"
    post(client, {"others": "Ann Ek, ledde mötet"})

    summons = send_summons(db_session, world, meeting).data

    report = get_report(db_session)
    assert [person["text"] for person in report.data["narvarande"][5:]] == ["Ann Ek, ledde mötet"]
    assert report.sha256 in [annex["sha256"] for item in summons["arenden"] for annex in item["bilagor"]]


def test_the_brief_of_an_application_without_a_description_quotes_the_agenda(db_session, world):
    answers = {"initiative": {"name": "Skogen"}}
    application = create_application(db_session, state=ApplicationState.READY_FOR_BOARD, answers=answers)
    application.organisation = "Skogsvårdarna"
    board.propose(db_session, world, application, DecisionKind.REJECT, reasons="Medlen räcker inte.")
    item = find_item(board.place_on_agenda(db_session, world, application), application)
    asks = briefs.build_brief(db_session, application)["ansoker"]
    item.background = RichText.from_blocks([{"stycke": asks}, {"stycke": "Unga får praktik i skogen."}])

    assert briefs.build_brief(db_session, application)["sammanfattning"] == [{"stycke": "Unga får praktik i skogen."}]
