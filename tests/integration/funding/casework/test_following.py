"""A correction of an application reaches what is neither sent nor signed, and never changes a decision."""

from dataclasses import replace
from datetime import date, timedelta

import pytest
from sqlalchemy import func, select

from app.association.accounts.models import User
from app.association.register.domain.records import RecordFacts
from app.association.register.queries import get_record
from app.association.register.services.records import correct_record
from app.decisions.matters.services.invariants import list_violations
from app.funding.agreements import services as agreements
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.queries.annex import cite_application
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import RECEIVED_TITLE, DecisionKind
from app.funding.applications.models import Preparation
from app.funding.applications.notifications import list_recipients
from app.funding.applications.queries import list_attachments, list_collaborators
from app.funding.applying.services import drafts
from app.funding.applying.services.changes import begin_change
from app.funding.applying.services.corrections import correct_applied_amounts
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.preparation.queries.group_meetings import find_report_item
from app.funding.rulings.queries import find_proposal, read_ruling
from app.kernel.core.clock import now
from app.kernel.database.audit_log import AuditEntry
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.queries.items.agenda import list_item_annexes, list_items_about_case
from tests.factories import board, cycle
from tests.factories.applications import full_answers
from tests.factories.changes import Story
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import create_world
from tests.integration.decisions.matters.sitting import Sitting, hold
from tests.integration.decisions.matters.test_correcting import countersign_as_both, review, write_and_sign
from tests.integration.funding.casework.test_amendments import correct
from tests.integration.funding.casework.test_registration import BUDGET, FILE, PAGE, drop, find_latest, read_all, submit
from tests.support.effects import refused

QUESTION = "Stämmer kansliets egen text"


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@pytest.fixture
def meeting(db_session, world):
    return create_meeting(db_session, world)


@pytest.fixture
def placed(office, db_session, meeting):
    contact = {"contact_name": "Bo Ek", "contact_email": "bo@skola.example"}
    submit(office, drop(office), do="agenda", stance="grant", taken_on="2017-02-08", **contact)
    return find_latest(db_session)


@pytest.fixture
def item(db_session, placed):
    return list_items_about_case(db_session, placed.case_id)[0]


@pytest.fixture
def round_(db_session, placed):
    return db_session.scalars(select(Preparation)).one()


@pytest.fixture
def sitting(db_session, world, office, meeting, placed):
    return Sitting(db_session, world, office, hold(db_session, world, meeting), placed.case_id)


@pytest.fixture
def initiative(db_session, world, clock, office, sign_in, sitting, placed):
    sitting.attest()
    clock.stop("2017-03-10T10:00")
    sign_in(office, world.director)
    about = {"actor": cycle.office(world), "application_id": placed.id}
    agreement = agreements.begin_agreement(db_session, **about)
    terms = replace(read_terms(agreement), our_signatory="Maj Ek")
    agreements.save_agreement(db_session, version=agreement.version_id, terms=terms, **about)
    agreements.offer_agreement(db_session, **about)
    scan = {"filename": "sida.pdf", "content": BUDGET}
    agreements.sign_agreement(db_session, signed_on=now().date(), signed_by=SignedBy.ON_PAPER, **scan, **about)
    db_session.commit()
    return find_initiative_for_application(db_session, placed.id)


def set_position(office, round_, first, second, reasons, status=303):
    values = {"ore_2017": first, "ore_2018": second, "text": reasons, "text-tree": ""}
    url = f"/ansokningar/{round_.application_id}/beredning/ratta"
    return submit(office, url, {f"round{round_.id}-{name}": value for name, value in values.items()}, status)


def propose(office, application, **values):
    submit(office, f"/ansokningar/{application.id}/forslag", values, do="save")


def read_proposal(session, application):
    ruling = read_ruling(find_proposal(session, application.id))
    return ruling.kind, ruling.total, ruling.reasons, ruling.conditions


def is_asked(office, meeting):
    return QUESTION in office.get(f"/sammantraden/{meeting.day}/kallelse").words


def test_proposal_and_item_follow_the_position_and_keep_a_condition(office, db_session, meeting, placed, item, round_):
    propose(office, placed, conditions="Redovisa i maj.")

    set_position(office, round_, "0", "0", "Ordinarie uppdrag.")
    assert item.ruling["verdict"] == "reject"
    assert "avstyrker" in item.background.words
    assert "tillstyrker" not in item.background.words

    set_position(office, round_, "60 000", "50 000", "Hyran ingår inte.")
    expected = (DecisionKind.GRANT_IN_PART, 110_000_00, "Hyran ingår inte.", ("Redovisa i maj.",))
    assert read_proposal(db_session, placed) == expected
    assert item.ruling["terms"]["ore_2017_0"] == 60_000_00
    assert not is_asked(office, meeting)


def test_edited_amount_stays_and_is_asked_about_once(office, db_session, meeting, placed, round_):
    set_position(office, round_, "60 000", "50 000", "Fel skäl.")
    propose(office, placed, ore_2017_0="40 000")
    set_position(office, round_, "60 000", "50 000", "Rätt skäl.")
    assert not is_asked(office, meeting)

    set_position(office, round_, "70 000", "50 000", "Rätt skäl.")
    assert read_proposal(db_session, placed) == (DecisionKind.GRANT_IN_PART, 90_000_00, "Rätt skäl.", ())
    assert is_asked(office, meeting)

    office.post(f"/ansokningar/{placed.id}/forslag/stammer")
    assert not is_asked(office, meeting)


@pytest.mark.parametrize("amount", ["", "0"])
def test_corrected_position_needs_a_stance_and_its_reasons(office, round_, amount):
    set_position(office, round_, amount, amount, "", 422)
    assert round_.position == "grant"


def test_position_is_final_once_the_meeting_has_begun(office, sitting, round_):
    values = {f"round{round_.id}-{name}": "0" for name in ("ore_2017", "ore_2018", "text")}
    page = office.post(f"/ansokningar/{round_.application_id}/beredning/ratta", data=values, follow_redirects=True)
    assert (round_.position, "Anteckna det rätta i paragrafen" in page.words) == ("grant", True)


def test_item_is_moved_to_another_meeting(office, db_session, world, meeting, placed):
    other = create_meeting(db_session, world, held_on=meeting.held_on + timedelta(days=30))
    url = f"/ansokningar/{placed.id}/dagordning"
    assert office.get(url).value("meeting_id") == str(meeting.id)

    submit(office, url, {"meeting_id": other.id})

    assert [item.meeting_id for item in list_items_about_case(db_session, placed.case_id)] == [other.id]


def test_supported_whole_amount_follows(office, placed, round_):
    set_position(office, round_, "100 000", "50 000", "Bra.")
    correct(office, placed, ore_2017="120 000", group_saw="right")
    assert office.get(f"/ansokningar/{placed.id}/beredning/ratta").value(f"round{round_.id}-ore_2017")[:3] == "120"


@pytest.mark.parametrize("is_rewritten", [False, True])
def test_background_follows_by_paragraph(office, db_session, meeting, placed, item, is_rewritten):
    own = item.background.words.replace("ansöker om", "vill ha") if is_rewritten else item.background.words
    item.background = f"{own}\n\nKansliet har träffat skolan."
    db_session.commit()

    correct(office, placed, organisation="Norra skolan")

    expected = own if is_rewritten else own.replace("Älvsta folkhögskola", "Norra skolan")
    assert item.background.words == f"{expected}\n\nKansliet har träffat skolan."
    assert is_asked(office, meeting) == is_rewritten


def test_report_is_made_anew_for_the_summons(office, db_session, world, meeting, placed, round_):
    round_.meeting.present = "Ada Lind"
    db_session.commit()
    submit(office, f"/ansokningar/grupper/{round_.meeting_id}", {}, do=f"agenda:{meeting.id}")
    submit(office, f"/ansokningar/grupper/{round_.meeting_id}/rapport", {})
    correct(office, placed, name="Nästa steg")
    office.post(f"/ansokningar/grupper/{round_.meeting_id}/flytta", data={"held_on": "2017-02-09"})

    send_summons(db_session, world, meeting)

    (annex,) = list_item_annexes(db_session, find_report_item(db_session, round_.meeting_id))
    assert annex.title.endswith("2017-02-09")
    assert "Steget vidare" not in str(annex.file_version.data)


@pytest.mark.parametrize(
    ("query", "values"),
    [("&ersatter=1", {"group_saw": "right"}), ("", {"received_on": "2017-02-10", "replaces_file": "y"})],
)
def test_file_is_replaced_on_the_agenda(office, db_session, placed, item, query, values):
    arrived_at = placed.submitted_at

    submit(office, drop(office, BUDGET, query=f"?kompletterar={placed.id}{query}"), values)

    # Only what the applicant has sent anew is a completion.
    assert (placed.submissions[-1].is_correction, placed.submitted_at) == (bool(query), arrived_at)
    annexes, attachments = list_item_annexes(db_session, item)[1:], list_attachments(db_session, placed.id)
    for rows, title in ((annexes, "Ansökan, Steget vidare"), (attachments, RECEIVED_TITLE)):
        assert ([row.title for row in rows], read_all(rows)) == ([title], [BUDGET])


def test_detached_file_leaves_an_unsent_agenda_and_can_return(office, db_session, placed, item):
    url = f"/ansokningar/{placed.id}/bilagor/{list_attachments(db_session, placed.id)[0].id}"
    office.post(f"{url}/ta-bort")
    assert read_all(list_item_annexes(db_session, item))[1:] == []
    office.post(f"{url}/lagg-tillbaka")
    assert read_all(list_item_annexes(db_session, item))[1:] == [FILE]


def test_first_record_and_history_follow(office, db_session, placed):
    correct(office, placed, name="Nästa steg", organisation="Norra skolan")

    record = get_record(db_session, case_id=placed.case_id, serial=1)
    assert (record.counterpart, record.content) == ("Norra skolan", "Ansökan om medfinansiering, Nästa steg")
    entry = db_session.scalars(select(AuditEntry).filter_by(action="application.corrected")).one()
    assert "Steget vidare → Nästa steg" in dict(entry.details["replaced"]).values()


@pytest.mark.parametrize("is_in_register", [False, True])
def test_there_is_one_day_of_arrival(office, db_session, placed, is_in_register):
    url, field = f"{PAGE}?rattar={placed.id}", "received_on"
    if is_in_register:
        url, field = f"/diarium/{placed.case_id}/handling/1/ratta", "dated"
    submit(office, url, {field: "2030-01-01"}, 422)
    submit(office, url, {field: "2017-01-30"})

    record = get_record(db_session, case_id=placed.case_id, serial=1)
    assert {record.dated, placed.case.opened_on, placed.submitted_at.date()} == {date(2017, 1, 30)}
    assert "inkommen den 30 januari 2017" in cite_application(db_session, placed)


def list_addresses(session, application):
    return {recipient.email for recipient in list_recipients(session, application)}


def test_contact_is_replaced_without_an_account_or_email(office, db_session, placed):
    counts = select(func.count(User.id), select(func.count(OutboxMessage.id)).scalar_subquery())
    before = db_session.execute(counts).one()

    lisa = {"given_name": "Lisa", "family_name": "Berg", "email": "lisa@skola.example"}
    submit(office, f"/ansokningar/{placed.id}/byt-kontakt", lisa)

    assert list_addresses(db_session, placed) == {"lisa@skola.example"}
    assert db_session.execute(counts).one() == before
    contacts = office.get(f"/ansokningar/{placed.id}").tree.xpath("//*[@class='person-name']/text()")
    assert contacts == ["Lisa Berg", "Rut Ek, rektor"]


def test_corrected_contact_loses_her_access(office, db_session, placed):
    bo = {"given_name": "Bo", "family_name": "Ek", "email": "bo@skola.example", "without_login": ""}
    submit(office, f"/ansokningar/{placed.id}/byt-kontakt", bo)
    assert len(list_collaborators(db_session, placed.id)) == 1

    correct(office, placed, contact_name="Lisa Berg", contact_email="lisa@skola.example")

    assert (list_addresses(db_session, placed), list_collaborators(db_session, placed.id)) == (
        {"lisa@skola.example"},
        [],
    )


def test_paragraph_follows_until_it_is_locked(office, sitting, placed):
    sitting.save(ruling_conditions="Redovisa i maj.")

    correct(office, placed, name="Nästa steg", organisation="Norra skolan", ore_2017="120 000", group_saw="right")

    texts = " ".join([sitting.paragraph.heading, sitting.paragraph.background, *sitting.paragraph.clauses])
    assert not any(old in texts for old in ("Steget vidare", "Älvsta", "150"))
    assert sitting.paragraph.ruling.terms["conditions"] == "Redovisa i maj."
    sitting.attest()
    assert (placed.outcome, placed.granted_ore) == ("granted", 170_000_00)


def test_winning_motion_keeps_its_amounts_and_gets_the_new_applicant(office, sitting, placed):
    amounts = {"ruling_verdict": "adopt", "ruling_ore_2017_0": "70 000", "ruling_ore_2018_0": "0"}
    sitting.vote(sitting.move("amendment", parts=0, **amounts), "proposal", "jjjjn")

    correct(office, placed, organisation="Norra skolan", ore_2017="120 000", group_saw="right")

    assert "Norra skolan" in sitting.paragraph.clauses[0]
    assert sitting.paragraph.ruling.terms["ore_2017_0"] == 70_000_00


@pytest.mark.parametrize("is_signed", [False, True])
def test_locked_decision_keeps_its_applicant_amount_and_period(office, sitting, placed, is_signed):
    sitting.save(ruling_ends_on="2018-03-31")
    sitting.attest() if is_signed else sitting.lock()
    decided = (placed.organisation, placed.applied_ore, placed.starts_on, placed.ends_on)
    clauses = sitting.paragraph.clauses

    changes = {
        "organisation": "Annan",
        "ore_2017": "1",
        "ore_2019": "1",
        "starts_on": "2017-06-01",
        "ends_on": "2018-12-31",
    }
    for name, value in changes.items():
        assert "Annars behövs ett nytt beslut" in correct(office, placed, 422, name="Annat", **{name: value}).words
    correct(office, placed, name="Nästa steg")

    assert (placed.organisation, placed.applied_ore, placed.starts_on, placed.ends_on) == decided
    assert (placed.name, sitting.paragraph.clauses) == ("Nästa steg", clauses)
    assert office.get(f"{PAGE}?kompletterar={placed.id}&ersatter=1").location == f"/ansokningar/{placed.id}"


def test_initiative_follows_a_corrected_name(office, initiative, placed):
    correct(office, placed, name="Nästa steg", signatory="Rut Al, rektor")
    correct(office, placed, 422, direction="structural")
    assert (initiative.name, initiative.owner) == ("Nästa steg", "Älvsta folkhögskola")


def test_name_of_a_web_application_is_corrected(office, db_session, world):
    application = board.create_ready_application(db_session, world)
    board.place_on_agenda(db_session, world, application)
    sent = application.submissions[-1].sha256

    correct(office, application, name="Nästa steg")

    (item,) = list_items_about_case(db_session, application.case_id)
    assert all("Nästa steg" in text for text in (item.heading, item.ruling_texts[0], application.case.heading))
    assert application.submissions[-1].sha256 == sent


def test_change_that_is_being_written_follows_a_corrected_name(office, db_session, world, initiative, placed):
    draft = begin_change(
        db_session, actor=cycle.office(world), application_id=placed.id, topic=Topic.TIME, on_paper=True
    )
    db_session.commit()
    correct(office, placed, name="Nästa steg")
    assert draft.name == "Nästa steg"


def test_rattelse_changes_the_applicant_and_the_start(office, as_user, db_session, world, sitting, initiative, placed):
    assert review(sitting, office, ruling_starts_on="2018-01-01").status_code == 422
    assert (
        review(sitting, office, was="Älvsta folkhögskola", should_be="Norra skolan", leaves_ruling="y").status_code
        == 422
    )
    fields = {"ruling_organisation": "Norra skolan", "ruling_starts_on": "2017-06-01"}
    sha256 = write_and_sign(sitting, office, world.director, **fields)
    assert placed.organisation == "Älvsta folkhögskola"

    countersign_as_both(sitting, as_user, sha256)

    assert (placed.organisation, initiative.owner, placed.case.counterpart) == ("Norra skolan",) * 3
    assert (placed.starts_on, initiative.starts_on) == (date(2017, 6, 1),) * 2
    assert list_violations(db_session) == []
    correct(office, placed, name="Nästa steg")
    assert (placed.organisation, placed.starts_on) == ("Norra skolan", date(2017, 6, 1))


def test_rattelse_changes_the_amount_applied_for(office, as_user, db_session, world, sitting, initiative, placed):
    assert review(sitting, office, ruling_applied_2017="0").status_code == 422
    fields = {"ruling_applied_2017": "10 000", "ruling_ore_2017_0": "10 000"}

    countersign_as_both(sitting, as_user, write_and_sign(sitting, office, world.director, **fields))

    assert (placed.outcome, placed.applied_ore, placed.granted_ore) == ("granted", 60_000_00, 60_000_00)
    assert placed.submissions[-1].applied_years == {2017: 10_000_00, 2018: 50_000_00}
    assert "avslå" not in office.get(f"/ansokningar/{placed.id}/beslutsmeddelande").words
    assert list_violations(db_session) == []

    versions = len(placed.submissions)
    correct_applied_amounts(db_session, None, placed, {"2017": 10_000_00})  # as every later rättelse repeats it
    db_session.expire_all()
    assert len(placed.submissions) == versions


def test_grant_that_came_as_a_file_gets_goals(office, initiative):
    goal = {"goals-0-goal": "Fler i arbete", "goals-0-indicator": "Antal", "goals-0-target": "10"}
    submit(office, f"/insatser/{initiative.id}/mal", goal, direction="structural")
    assert ([row["goal"] for row in initiative.goals], initiative.direction) == (["Fler i arbete"], "individual")


def test_corrected_name_leaves_the_initiative_with_its_new_owner(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    story.on("2017-04-03")
    change = story.write("owner")
    about = {"actor": story.actor, "application_id": change.id, "version": 0}
    organisation = full_answers()["organisation"] | {"name": "Älvby kommun", "organisation_number": "222000-1933"}
    people = [{"role": role, "name": "Tove Lind", "email": "tove@alvby.example"} for role in ("contact", "signatory")]
    drafts.save_section(db_session, key="organisation", content=organisation, **about)
    drafts.save_section(db_session, key="contacts", content={"people": people}, **about)
    story.decide(story.send(change))
    story.agree(change)

    correct(story.office, story.first, name="Nästa steg")

    assert (story.initiative.name, story.initiative.owner) == ("Nästa steg", "Älvby kommun")


def redate_first_record(session, world, application, day):
    record = get_record(session, case_id=application.case_id, serial=1)
    facts = RecordFacts(record.direction, day, record.counterpart, record.content)
    correct_record(session, actor=cycle.office(world), case_id=application.case_id, serial=1, facts=facts)


def test_web_application_keeps_the_day_it_was_sent(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    application = story.send(story.write("time", ends_on="2021-06-30"))

    with refused(db_session, "registering.sent_in_klubba"):
        redate_first_record(db_session, story.world, application, date(2017, 2, 23))


def test_application_cannot_have_arrived_after_its_completion(office, db_session, world, placed):
    submit(office, drop(office, BUDGET, query=f"?kompletterar={placed.id}"), {"received_on": "2017-02-06"})

    with refused(db_session, "registering.arrived_later"):
        redate_first_record(db_session, world, placed, date(2017, 2, 7))
    redate_first_record(db_session, world, placed, date(2017, 2, 6))

    assert placed.submitted_at.date() == date(2017, 2, 6)
