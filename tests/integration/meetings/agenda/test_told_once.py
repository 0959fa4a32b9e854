"""Each person is told each change once, in words that fit her, and her answer stays while it can."""

from datetime import timedelta

import pytest

from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.replies import get_reply
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons.replies import build_reply_url, give_answer
from tests.factories import meetings as make
from tests.factories.people import create_person
from tests.integration.meetings.agenda.samples import DAY
from tests.integration.meetings.agenda.test_change_notices import change, list_answers

pytestmark = pytest.mark.both_databases


@pytest.fixture
def say(db_session, world, meeting):
    """Send the summons, and return a function that answers it through the link."""
    make.send_summons(db_session, world, meeting, reply_link=build_reply_url)

    def answer(person_id, answer=ReplyAnswer.ABSENT):
        give_answer(db_session, actor=None, meeting=meeting, person_id=person_id, answer=answer)
        db_session.commit()

    return answer


def find_substitute_id(session, meeting, regular_id):
    rows = deliveries.load_convened(session, meeting).substitutes
    replies = (get_reply(session, meeting_id=meeting.id, person_id=row.person_id) for row in rows)
    return next((reply.person_id for reply in replies if reply.serves_for_id == regular_id), None)


def send_revised(office, db_session, director, meeting, outbox):
    """Add an item, send the revised summons and return its e-mails' bodies by address."""
    db_session.expire_all()
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Lokaler")
    count = len(outbox())
    assert office.post(f"{DAY}/kallelse", data=office.get(f"{DAY}/kallelse").form() | {"late_accepted": "y"}).location
    return {email.recipient: email.body for email in outbox()[count:]}


@pytest.mark.parametrize("is_told", [True, False])
def test_a_new_room_is_news_in_one_email(office, db_session, world, director, meeting, say, outbox, is_told):
    change(office, place="Stadshuset", tell=is_told)

    body = send_revised(office, db_session, director, meeting, outbox)[world.chair.person.email]

    news = [line.split(",")[0].split(":")[0] for line in body.splitlines() if line.startswith("- ")]
    assert [line for line in news if not line.startswith("- Ärende")] == ([] if is_told else ["- Ny plats"])
    assert "Lokaler, är nytt" in body
    assert "Stadshuset" in body


@pytest.mark.parametrize(
    ("has_agreed", "words"), [(True, "Du tjänstgör"), (False, "Du är tillfrågad om att tjänstgöra")]
)
def test_a_revised_summons_tells_a_substitute_that_she_serves(
    office, db_session, world, director, meeting, say, outbox, has_agreed, words
):
    say(world.chair.person_id)
    substitute_id = find_substitute_id(db_session, meeting, world.chair.person_id)
    if has_agreed:
        say(substitute_id, ReplyAnswer.ATTENDS)

    bodies = send_revised(office, db_session, director, meeting, outbox)

    substitutes = deliveries.load_convened(db_session, meeting).substitutes
    leads = {row.person_id: bodies[row.email].partition("är ändrad. ")[2].splitlines()[0] for row in substitutes}
    assert leads.pop(substitute_id) == f"{words} för {world.chair.person.name}."
    assert set(leads.values()) == {"Behövs du i en ledamots ställe får du en förfrågan, men du får komma även annars."}


def test_a_borrowed_substitute_moves_to_her_own_member_with_one_email(db_session, world, meeting, say, outbox):
    convened = deliveries.load_convened(db_session, meeting)
    chair = convened.regulars[0]
    for person in (chair, *convened.substitutes):
        if person.organisation == chair.organisation:
            say(person.person_id)
    borrowed_id = find_substitute_id(db_session, meeting, chair.person_id)
    borrowed = next(row for row in convened.substitutes if row.person_id == borrowed_id)
    own = next(row for row in convened.regulars if row.organisation == borrowed.organisation)
    count = len(outbox())

    say(own.person_id)

    assert find_substitute_id(db_session, meeting, own.person_id) == borrowed_id
    assert find_substitute_id(db_session, meeting, chair.person_id) not in {None, borrowed_id}
    (body,) = (email.body for email in outbox()[count:] if email.recipient == borrowed.email)
    assert f"{own.name} kan inte komma" in body
    assert f"Du behöver inte längre tjänstgöra för {chair.name}." in body
    assert len({email.recipient for email in outbox()[count:]}) == len(outbox()[count:]) == 4


@pytest.mark.parametrize(
    ("changes", "stays"),
    [
        ([{"ends_at": "11.30"}], True),
        ([{"ends_at": "16"}], False),
        ([{"starts_at": "10"}], False),
        ([{"ends_at": "11.30", "ends_on": "2017-02-25"}], False),
        ([{"ends_at": "11.30"}, {"ends_at": "15"}], False),
    ],
)
def test_answers_stay_unless_the_start_changes_or_the_meeting_ends_later(
    office, db_session, world, meeting, say, outbox, changes, stays
):
    say(world.chair.person_id)
    before = list_answers(db_session, meeting)

    for values in changes:
        assert change(office, **values).status_code == 303

    assert len(before) == 2
    assert list_answers(db_session, meeting) == (before if stays else [])
    last = [email for email in outbox() if email.recipient == world.chair.person.email][-1]
    assert ("Svara på nytt" in last.body) is not stays


def test_the_next_summons_offers_the_last_ones_guests_unticked(office, db_session, world, director, meeting):
    guests = [create_person(db_session, name, email=f"{name[:3]}@example.org") for name in ("Siv Ek", "Tor Al")]
    invited = [(guest.id, InviteePart.OTHER) for guest in guests]
    planning.set_invitees(db_session, actor=director, meeting=meeting, invited=invited)
    make.send_summons(db_session, world, meeting)
    following = make.create_meeting(db_session, world, held_on=meeting.held_on + timedelta(days=56))
    before = {row.person_id: row.part for row in deliveries.list_invitees(db_session, following)}
    review = f"/sammantraden/{following.day.slug}/kallelse"
    offer = "//form[@aria-label='Gäster i förra kallelsen']"

    (form,) = office.get(review).tree.xpath(offer)
    siv, tor = form.xpath(".//input[@type='checkbox']")
    assert (siv.checked, tor.checked) == (False, False)
    assert office.post(form.action, data=dict(form.form_values()) | {siv.name: siv.get("value")}).location == review

    after = {row.person_id: row.part for row in deliveries.list_invitees(db_session, following)}
    assert after == before | {guests[0].id: InviteePart.OTHER}
    assert office.get(review).tree.xpath(f"{offer}//input[@type='checkbox']/@name") == [tor.name]


def test_a_refusal_by_link_is_news_to_the_office_only(office, as_user, world, say):
    say(world.chair.person_id)
    sentence = f"tog emot svar på kallelsen från {world.chair.person.name}"

    assert sentence in office.get("/oversikt").words
    assert sentence not in as_user(world.vice_chair).get("/oversikt").words


def test_a_logged_in_reader_is_led_from_the_papers_to_her_answer(as_user, world, say):
    member = as_user(world.vice_chair)

    page = member.get(f"{DAY}/las-handlingar")

    assert page.tree.xpath("//a[normalize-space()='Svara på kallelsen']/@href") == [f"{DAY}#svar"]
    assert member.get(DAY).tree.xpath("//*[@id='svar']//form/@action") == [f"{DAY}/svar"]
