"""An extract goes to the recipients and the addresses that apply after a correction."""

import pytest

from app.association.organisation.queries import list_members
from app.decisions.extracts import queries
from app.kernel.core import clock
from app.kernel.mail.outbox import get_status
from app.kernel.mail.statuses import MailState
from app.meetings.corrections.domain.correction import CorrectionRequest
from tests.factories import cycle
from tests.integration.decisions.after_meeting.page import map_rows, press
from tests.integration.decisions.extracts.conftest import freeze_with_recipients
from tests.integration.meetings.corrections.test_correction import CORRECTION, sign_correction

PAGE = "/sammantraden/2016-11-18/efter"
EXTRACTS = "/sammantraden/2016-11-18/expediering"


class Dispatcher:
    """Signed minutes whose § 5 goes to one of three member organisations."""

    def __init__(self, session, world, office, outbox, line):
        self.session, self.world, self.office, self.outbox = session, world, office, outbox
        self.members = list_members(session, clock.today())[:3]
        for member, name in zip(self.members, ("Norsjö", "Malå", "Sorsele"), strict=True):
            member.name, member.email = f"{name} kommun", f"{name[0].lower()}@post.example"
        self.meeting, version = freeze_with_recipients(session, world, {5: line})
        cycle.sign_all(session, world, self.meeting, version)

    def rectify(self, was, should_be):
        sign_correction(self.session, self.world, self.meeting, CorrectionRequest(was, should_be, "Skrivfel."))

    def rectify_other_text(self):
        sign_correction(self.session, self.world, self.meeting)

    def send(self):
        """Send the extracts that are ready, and return the addresses."""
        before = len(self.outbox())
        for key in map_rows(self.office.get(PAGE), "klart-att-skicka"):
            if key.startswith("extract-"):
                press(self.office, PAGE, only=f"{key}:")
        return [message.recipient for message in self.outbox()[before:]]

    def send_again(self, **values):
        url = f"{EXTRACTS}/{self.rows[0].dispatch_id}/igen"
        assert self.office.post(url, data=self.office.get(url).form() | values).status_code == 303
        return self.outbox()[-1].recipient

    @property
    def rows(self):
        return queries.list_recipients(self.session, self.meeting.id)


@pytest.fixture
def dispatch(db_session, world, as_user, outbox):
    return lambda line="Norsjö kommun": Dispatcher(db_session, world, as_user(world.director), outbox, line)


@pytest.mark.parametrize("was_sent", [False, True])
@pytest.mark.parametrize(("was", "should_be"), [("Norsjö kommun", "Malå kommun"), ("Norsjö", "Malå")])
def test_a_struck_recipient_gets_nothing_and_the_right_one_gets_the_extract(dispatch, was_sent, was, should_be):
    desk = dispatch()
    if was_sent:
        assert desk.send() == ["n@post.example"]

    desk.rectify(was, should_be)

    assert desk.send() == ["m@post.example"]
    assert [(row.name, bool(row.not_needed)) for row in desk.rows] == [("Norsjö kommun", True), ("Malå kommun", False)]
    assert queries.list_waiting_recipients(desk.session) == []


def test_a_second_rattelse_of_the_same_recipient_strikes_the_first_ones(dispatch):
    desk = dispatch()
    desk.rectify("Norsjö kommun", "Malå kommun")
    desk.rectify("Norsjö kommun", "Sorsele kommun")

    assert desk.send() == ["s@post.example"]


def test_an_extract_cannot_be_sent_again_to_a_struck_recipient(dispatch):
    desk = dispatch()
    desk.send()
    url = f"{EXTRACTS}/{desk.rows[0].dispatch_id}/igen"
    desk.rectify("Norsjö kommun", "Malå kommun")

    assert desk.office.post(url, data={"address": "n@post.example"}).status_code == 422
    (waiting,) = desk.outbox()
    assert get_status(waiting).state is MailState.SET_ASIDE


def test_the_office_chooses_when_the_corrected_text_stands_elsewhere_too(dispatch):
    desk = dispatch(f"Norsjö kommun, {CORRECTION.was}")

    desk.rectify_other_text()

    assert desk.send() == []
    assert [line.name for line in queries.list_waiting_recipients(desk.session)] == [
        f"Norsjö kommun, {text}" for text in (CORRECTION.was, CORRECTION.should_be)
    ]


@pytest.mark.parametrize("is_corrected", [False, True])
def test_a_later_extract_goes_to_the_registers_present_address(dispatch, is_corrected):
    desk = dispatch()
    desk.send()
    desk.members[0].email = "ny@post.example"

    if is_corrected:
        desk.rectify_other_text()
        assert desk.send() == ["ny@post.example"]
    else:
        assert desk.send_again() == "ny@post.example"


def test_a_typed_address_is_corrected_and_then_stays(dispatch):
    desk = dispatch()
    desk.send()

    assert desk.send_again(address="fel@post.example") == "fel@post.example"
    assert desk.send_again(address="Ratt@post.example") == "ratt@post.example"
    desk.members[0].email = "ny@post.example"
    desk.rectify_other_text()

    assert desk.send() == ["ratt@post.example"]


def test_going_back_to_an_earlier_address_sends_the_extract_there(dispatch):
    desk = dispatch()
    desk.send()
    desk.outbox()[0].sent_at = clock.now()
    desk.send_again(address="fel@post.example")

    assert desk.send_again(address="n@post.example") == "n@post.example"
    assert (len(desk.outbox()), desk.rows[0].dispatch.address) == (3, "n@post.example")


def test_an_address_that_is_removed_from_the_register_is_not_used_again(dispatch):
    desk = dispatch()
    desk.send()
    desk.members[0].email = ""
    desk.rectify_other_text()

    assert desk.send() == []
