"""The chair's page: the script to read, and findings shown at once on the big screen."""

from datetime import date

import pytest
from sqlalchemy import update

from app.association.organisation.models import Seat
from app.meetings.minutes.domain.facts import BallotFacts, MotionFacts
from app.meetings.minutes.domain.terms import Choice, MotionKind, Outcome
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION, TODAY
from app.meetings.minutes.forms.attendance import SLIP
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.services import add_clause
from app.meetings.minutes.services.voting import deliberation
from app.meetings.reader import services as reader
from tests.factories import people as factory
from tests.factories.minutes import seed_minutes_opened, seed_minutes_summoned
from tests.integration.meetings.minutes.deliberating_help import build_option
from tests.support.paragraphs import page_of

PAGE = "/sammantraden/2016-11-18/motet/led"
EDITOR = "/sammantraden/2016-11-18/protokoll/skriv/6"
WALL = "/sammantraden/2016-11-18/motet/vagg"


@pytest.fixture
def opened(db_session, clock):
    clock.stop("2016-11-18T09:00")
    return seed_minutes_opened(db_session)


@pytest.fixture
def chair(client, sign_in, opened):
    sign_in(client, opened.user("ingrid"))
    return client


def press(browser, button):
    """Press a button on the chair's page and return the reloaded page."""
    form = browser.get(PAGE).form(PAGE)
    done = browser.post(PAGE, data=form | {"do": button})
    assert done.location == PAGE
    return browser.get(PAGE)


def test_chairs_finding_becomes_the_decision_and_shows_on_the_wall(chair, opened):
    press(chair, f"go:{opened.paragraph(58)}")
    assert "Kan styrelsen besluta enligt förslaget?" in chair.get(PAGE).words
    assert "Beslutat" not in chair.get(WALL).words

    words = press(chair, "yes").words

    assert "Beslutat" in words
    assert "Säg" not in words
    assert "Beslutat" in chair.get(WALL).words


def test_rejected_proposal_records_the_proposition(chair, opened):
    press(chair, f"go:{opened.paragraph(62)}")
    deliberation.save_motion(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        paragraph_id=opened.paragraph(62),
        motion=MotionFacts(0, MotionKind.REJECTION, (opened.attendee("karin"),)),
    )
    opened.session.commit()
    assert "Styrelsen avslår förslaget" in chair.get(PAGE).words

    press(chair, "no")

    paragraph = opened.facts.at(6)
    (proposition,) = paragraph.deliberation.propositions
    assert (proposition.winner, proposition.loser) == (REJECTION, PROPOSAL)
    assert paragraph.clauses == ("avslå förslaget",)
    assert "Beslutat att avslå förslaget" in chair.get(WALL).words


def test_the_chairs_own_notes_are_beside_the_paragraph(chair, opened):
    paragraph = opened.facts.at(6)
    actor = factory.actor_for(opened.user("ingrid"))
    reader.save_note(
        opened.session,
        actor=actor,
        meeting=opened.meeting,
        item_id=paragraph.agenda_item_id,
        text="Fråga om samordnaren",
        version=0,
        sent={},
    )
    opened.session.commit()

    assert "Fråga om samordnaren" in press(chair, f"go:{paragraph.id}").words
    assert "Fråga om samordnaren" not in press(chair, "next").words


def test_a_member_does_not_lead(new_client, sign_in, opened):
    member = new_client()
    sign_in(member, opened.user("anneli"))

    assert member.get(PAGE).status_code in {403, 404}


def call_service(opened, service, **values):
    common_args = {"actor": opened.actor, "meeting": opened.meeting}
    return service(opened.session, paragraph_id=opened.paragraph(62), **common_args, **values)


def add_motion(opened, kind, text="", **values):
    motion = MotionFacts(0, kind, (opened.attendee("karin"),), text, **values)
    return build_option(call_service(opened, deliberation.save_motion, motion=motion))


def add_ballot(opened, yes_count, no_count, yes=PROPOSAL, no=REJECTION):
    ballot = BallotFacts(0, secret=True, yes=yes, no=no, yes_count=yes_count, no_count=no_count)
    call_service(opened, deliberation.save_ballot, ballot=ballot)


def test_a_vote_after_the_finding_takes_its_place(chair, opened):
    press(chair, f"go:{opened.paragraph(62)}")
    press(chair, "yes")

    add_ballot(opened, 1, 3)

    assert "Beslutat att avslå förslaget" in chair.get(WALL).words
    assert "Ångra" not in chair.get(PAGE).words
    press(chair, "undo")
    assert "Beslutat att avslå förslaget" in chair.get(WALL).words


def test_a_question_that_was_voted_on_is_not_put_again_and_keeps_its_place(chair, opened):
    press(chair, f"go:{opened.paragraph(62)}")
    tabling = add_motion(opened, MotionKind.TABLING)
    add_motion(opened, MotionKind.REJECTION)
    add_motion(opened, MotionKind.ADDITION, "följa upp i maj")
    add_ballot(opened, 3, 1, TODAY, tabling)

    form = chair.get(PAGE).form(PAGE)
    for _ in range(2):  # a double tap
        chair.post(PAGE, data=form | {"do": "yes"})

    assert "Styrelsen bifaller Karin Wallmarks tilläggsyrkande" in chair.get(PAGE).words
    assert "Beslutat" in press(chair, "yes").words
    voted, main, _added = opened.facts.at(6).deliberation.in_turn
    assert (voted.no, main.winner) == (tabling, PROPOSAL)


@pytest.mark.parametrize("kind", [None, MotionKind.REJECTION, MotionKind.TABLING])
def test_wrong_finding_can_be_undone(chair, opened, kind):
    press(chair, f"go:{opened.paragraph(62)}")
    if kind:
        add_motion(opened, kind)
    press(chair, "no" if kind else "yes")

    assert "Ångrat. Läs förslaget" in press(chair, "undo").words
    paragraph = opened.facts.at(6)
    assert (paragraph.clauses, paragraph.outcome) == (paragraph.proposal, Outcome.NONE)
    assert not paragraph.deliberation.propositions
    assert "§ 62" in press(chair, "next").words.partition("Inte avgjort än")[2]


def test_winning_amendment_updates_the_decision_at_once(chair, opened):
    press(chair, f"go:{opened.paragraph(62)}")
    add_motion(opened, MotionKind.AMENDMENT, "bevilja 400 000 kr", keys=(1,))

    assert "som det lyder nu att bevilja 400 000 kr" in press(chair, "no").words
    assert "Beslutat att bevilja 400 000 kr" in press(chair, "yes").words
    paragraph = opened.facts.at(6)
    assert paragraph.clauses[1:] == paragraph.proposal[1:]


def test_the_chair_comes_back_from_choosing_attesters(chair):
    duties = "/sammantraden/2016-11-18/narvaro/uppdrag?fran=led"

    assert chair.post(duties, data=chair.get(duties).form()).location == PAGE


def test_another_attester_is_written_into_the_paragraph_beside_its_other_clauses(chair, opened):
    duties = "/sammantraden/2016-11-18/narvaro/uppdrag"
    chair.post(duties, data=chair.get(duties).form() | {"attesters": [opened.attendee("karin")]})
    (paragraph,) = (paragraph for paragraph in opened.facts.paragraphs if paragraph.standing == "attesters")
    common_args = {"actor": opened.actor, "meeting": opened.meeting, "paragraph_id": paragraph.id}
    add_clause(opened.session, clause="justera digitalt", **common_args)

    chair.post(duties, data=chair.get(duties).form() | {"attesters": [opened.attendee("goran")], "change": SLIP})

    elected, other = opened.facts.by_id(paragraph.id).clauses
    assert ("Göran Lidgren" in elected, other) == (True, "justera digitalt")


def test_the_chair_reaches_every_paragraph_and_comes_back_from_a_recusal(chair, opened):
    page = press(chair, f"go:{opened.paragraph(62)}").text
    recusal = f"/sammantraden/2016-11-18/narvaro/jav?paragraf={opened.paragraph(62)}&fran=led"

    assert f'value="go:{opened.paragraph(70)}"' in page
    assert recusal.replace("&", "&amp;") in page
    chosen = chair.get(recusal).form() | {"person": opened.attendee("karin")}
    assert chair.post(recusal, data=chosen).location == PAGE


def test_on_the_day_the_chair_is_led_to_open_the_meeting(client, sign_in, db_session, clock):
    clock.stop("2016-11-11T09:00")
    summoned = seed_minutes_summoned(db_session)
    for moment, offered in (("2016-11-17T09:00", False), ("2016-11-18T08:50", True)):
        clock.stop(moment)
        sign_in(client, summoned.user("ingrid"))
        for page in ("/oversikt", "/sammantraden/2016-11-18"):
            assert (PAGE in client.get(page).text) is offered


def test_the_chair_is_asked_why_a_matter_is_referred_back(chair, opened):
    press(chair, f"go:{opened.paragraph(62)}")
    add_motion(opened, MotionKind.REFERRAL_BACK)
    why = chair.post(PAGE, data=chair.get(PAGE).form(PAGE) | {"do": "no"}).location

    assert "varför ärendet återremitteras" in chair.get(page_of(EDITOR)).words
    chair.post(why, data=chair.get(why).form() | {"reason": "för nya datum"})
    assert "Återremitterat" in chair.get(WALL).words
    assert opened.facts.at(6).clauses == ("återremittera ärendet för nya datum",)


def test_the_vice_chair_leads_when_the_roster_says_so(chair, new_client, sign_in, opened):
    vice, duties = new_client(), "/sammantraden/2016-11-18/narvaro/uppdrag"
    sign_in(vice, opened.user("osten"))
    assert vice.get(PAGE).status_code == 404

    chair.post(duties, data=chair.get(duties).form() | {"chair": opened.attendee("osten")})

    assert "§ 62" in press(vice, f"go:{opened.paragraph(62)}").words


def test_vote_link_presets_its_question_and_missing_votes_are_flagged(chair, opened):
    press(chair, f"go:{opened.paragraph(62)}")
    referral = add_motion(opened, MotionKind.REFERRAL_BACK)
    add_motion(opened, MotionKind.REJECTION)
    links = {a.text: a.get("href") for a in press(chair, "yes").tree.iter("a")}

    assert chair.get(links["Omröstning om förra frågan"]).form()["sides"] == f"today-{referral.token}"
    assert chair.get(links["Omröstning"]).form()["sides"] == "proposal-rejection"
    votes = ((opened.attendee("karin"), Choice.YES),)
    ballot = BallotFacts(0, yes=PROPOSAL, no=REJECTION, votes=votes)
    call_service(opened, deliberation.save_ballot, ballot=ballot)
    words = chair.get(PAGE).words
    assert "i omröstningen saknas hur" in words
    assert "Ändra omröstningen" in words


def test_undoing_a_finding_keeps_the_secretarys_text(chair, opened):
    press(chair, f"go:{opened.paragraph(62)}")
    press(chair, "yes")
    fields = {"clauses-0": "bevilja 400 000 kr", "clauses-1": "", "clauses-2": ""}
    chair.post(EDITOR, data=chair.get(page_of(EDITOR)).form(EDITOR) | fields)

    assert "som det lyder nu att bevilja 400 000 kr" in press(chair, "undo").words
    assert opened.facts.at(6).clauses == ("bevilja 400 000 kr",)


def test_rule_f11_attendee_whose_seat_has_ended_is_flagged(client, sign_in, opened):
    ended = update(Seat).filter_by(person_id=opened.user("karin").person_id)
    opened.session.execute(ended.values(valid_to=date(2016, 11, 10)))
    sign_in(client, opened.user("helena"))

    for page in ("narvaro", "las"):
        words = client.get(f"/sammantraden/2016-11-18/{page}").words
        assert words.count("men har inget uppdrag på sammanträdesdagen") == 1


def test_rule_f11_the_roster_follows_seats_that_are_changed_after_the_opening(client, sign_in, opened):
    page, session = "/sammantraden/2016-11-18/narvaro", opened.session
    sign_in(client, opened.user("helena"))
    assert "Uppdragen har ändrats" not in client.get(page).words
    successor = factory.create_person(session, "Nils Öst")
    karins = update(Seat).filter_by(person_id=opened.user("karin").person_id)
    session.execute(karins.values(person_id=successor.id))
    rolf, karin = (session.get(Attendance, opened.attendee(key)) for key in ("rolf", "karin"))
    rolf.replaces_id = karin.id

    refused = client.post(f"{page}/ledamoter", follow_redirects=True)
    assert "Karin Wallmark leder, justerar, tjänstgör" in refused.words
    assert "Uppdragen har ändrats" in refused.words

    rolf.replaces_id = None
    followed = client.post(f"{page}/ledamoter", follow_redirects=True)

    assert "Uppdragen har ändrats" not in followed.words
    roster = {attendee.name: (attendee.capacity, attendee.present) for attendee in opened.facts.attendees}
    assert roster["Nils Öst"] == ("regular", False)
    assert roster["Karin Wallmark"] == ("guest", True)


def test_the_attestation_is_not_planned_before_the_meeting(chair):
    duties = "/sammantraden/2016-11-18/narvaro/uppdrag"

    refused = chair.post(duties, data=chair.get(duties).form() | {"attestation_on": "2016-11-17"})

    assert "Dagen ligger före sammanträdet" in refused.words
