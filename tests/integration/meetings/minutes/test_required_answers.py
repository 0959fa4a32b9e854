"""The lock waits for three answers: the attendance, jäv in the text, and an att-sats that only reads as an outcome."""

import pytest
from sqlalchemy import delete, select

from app.decisions.assignments.models import Commission
from app.documents.confirmations.models import NoteConfirmation
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import WaitingMatter
from app.meetings.minutes import queries
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.support.html_client import form_values
from tests.support.paper import confirm_attendance, map_notes

DAY = "/sammantraden/2016-11-18"
LOCK = f"{DAY}/las"
PLACE = 5


class Secretary:
    """The office at a closed meeting whose minutes lack nothing but answers."""

    def __init__(self, session, meeting, client):
        self.session, self.meeting, self.client = session, meeting, client

    @property
    def facts(self):
        self.session.expire_all()
        return cycle.load_minutes_facts(self.session, self.meeting)

    def write(self, **texts):
        paragraph = self.facts.at(PLACE)
        paragraph_edits.save_paragraph(
            self.session,
            actor=None,
            meeting=self.meeting,
            paragraph_id=paragraph.id,
            version=paragraph.version,
            heading=paragraph.heading,
            **{"clauses": ["anta planen"]} | texts,
        )

    def find_note(self, prefix, page=LOCK):
        [note] = [note for key, note in map_notes(self.client.get(page).text).items() if key.startswith(prefix)]
        return note

    def confirm(self, note):
        url, fields = list(note.presses.values())[-1]
        self.client.post(url, data=fields)

    def lock(self):
        """Post the lock's form, and return whether the minutes are locked. Its button must agree."""
        has_button = bool(self.client.get(LOCK).tree.xpath("//*[@data-final-button]//button"))
        self.client.post(LOCK, data={"version": minutes_lock.compute_fingerprint(self.session, self.facts)})
        self.session.expire_all()
        assert has_button == (self.meeting.state is MeetingState.FROZEN)
        return has_button


@pytest.fixture
def secretary(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    db_session.execute(delete(NoteConfirmation))  # nobody has taken the roll
    return Secretary(db_session, meeting, as_user(world.director))


@pytest.fixture
def after_roll(secretary):
    confirm_attendance(secretary.client, LOCK)
    return secretary


def test_rule_k6_attendance_that_nobody_has_confirmed_is_not_locked(secretary):
    assert not secretary.lock()
    confirm_attendance(secretary.client, LOCK)
    assert secretary.lock()


@pytest.mark.parametrize("way", ["list", "tick", "name by name"])
def test_a_roll_that_was_taken_needs_no_answer(secretary, way):
    client = secretary.client
    if way == "list":
        client.post(f"{DAY}/narvaro", data=client.get(f"{DAY}/narvaro").form())
    elif way == "tick":
        substitute = next(person for person in secretary.facts.attendees if person.substitute)
        client.post(f"{DAY}/protokoll/skriv/narvaro", data={"present": substitute.id, "changed": substitute.id})
    else:
        url = client.get(f"{DAY}/narvaro/upprop").location
        while "/upprop/" in url:
            url = client.post(url, data={"do": "here"}).location

    assert secretary.lock()


def test_rule_k6_a_recusal_in_the_text_needs_an_answer(after_roll, world):
    after_roll.write(notes=f"{world.board_users[3].person.name} anmäler jäv och lämnar rummet.")

    assert not after_roll.lock()
    after_roll.confirm(after_roll.find_note("in_text:"))
    assert after_roll.lock()


@pytest.mark.parametrize(
    "texts",
    [
        {"notes": "Bo Almqvist lämnar mötet kl. 13.30. Beloppet är XX kr."},
        {"clauses": ["uppdraget till förbundschefen är slutfört", "inte bordlägga frågan"]},
    ],
)
def test_every_other_note_is_optional(after_roll, texts):
    after_roll.write(**texts)

    assert after_roll.lock()


@pytest.mark.parametrize(
    "clause", ["bordlägga ärendet", "Att återremittera ärendet till LSG", "uppdra åt förbundschefen att teckna avtal"]
)
def test_rule_k6_a_typed_outcome_needs_an_answer_and_has_no_effect_by_itself(after_roll, db_session, clause):
    after_roll.write(clauses=[clause])

    assert not after_roll.lock()
    after_roll.confirm(after_roll.find_note("outcome:"))
    assert after_roll.lock()
    assert after_roll.facts.at(PLACE).draft.postponements == ()
    assert db_session.scalars(select(Commission)).all() == []


def test_the_answer_tables_the_matter_so_that_it_returns(after_roll, db_session, world):
    after_roll.write(clauses=["bordlägga ärendet till nästa sammanträde"])
    url = after_roll.find_note("outcome:").links["Ange utfallet"]

    assert after_roll.client.post(url, data=after_roll.client.get(url).form()).location == LOCK
    assert after_roll.lock()
    cycle.freeze_and_sign.__wrapped__(db_session, world, after_roll.meeting)

    assert db_session.scalars(select(WaitingMatter.heading)).all() == [after_roll.facts.at(PLACE).heading]


def test_each_typed_uppdrag_is_replaced_by_the_one_that_is_entered(after_roll, db_session):
    after_roll.write(clauses=["anta planen", "uppdra åt chefen att teckna avtal", "uppdra åt LSG att följa upp"])

    for whom, what in (("chefen", "teckna avtal"), ("LSG", "följa upp")):
        assert not after_roll.lock()
        notes = map_notes(after_roll.client.get(LOCK).text)
        url = next(note for key, note in notes.items() if key.startswith("outcome:")).links["Skriv in uppdraget"]
        form = after_roll.client.get(url).form() | {"to_words": whom, "what": what}
        assert after_roll.client.post(url, data=form).location == LOCK

    assert after_roll.lock()
    assert after_roll.facts.at(PLACE).clauses == (
        "anta planen",
        "uppdra till chefen att teckna avtal",
        "uppdra till LSG att följa upp",
    )
    assert sorted(db_session.scalars(select(Commission.what))) == ["följa upp", "teckna avtal"]


def test_a_paragraph_that_is_locked_by_itself_waits_for_the_same_answers(secretary, db_session):
    secretary.write(clauses=["uppdra åt chefen att teckna avtal"])
    paragraph_id = secretary.facts.at(PLACE).id
    row = minutes_lock.declare_immediate(db_session, actor=None, meeting=secretary.meeting, paragraph_id=paragraph_id)
    page = f"{DAY}/paragraf/{row.number}/omedelbar"

    statuses = []
    for prefix in ("attendance", "outcome:", None):
        form = form_values(secretary.client.get(page).tree.find(".//form[@data-final-step]"))
        statuses.append(secretary.client.post(page, data=form).status_code)
        if prefix:
            secretary.confirm(secretary.find_note(prefix, page))

    assert statuses == [422, 422, 303]
    assert queries.find_current_version(db_session, secretary.meeting.id, paragraph_id) is not None
