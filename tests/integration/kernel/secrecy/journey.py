"""A hurried office takes some scenarios through two meetings. It presses what is offered, and gives no reason."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from functools import partial

from flask import Flask
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register.models import Record
from app.decisions.extracts.models import DispatchRecipient
from app.kernel.core.clock import today
from app.kernel.core.settings import settings
from app.kernel.jobs import worker
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import list_waiting_matters
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.minutes.services import confirm_text
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from app.records.record_requests import services as requests
from app.records.record_requests.domain import Answer, Delivery, Outcome
from app.records.record_requests.services import answers
from tests.conftest import Clock
from tests.factories import cycle
from tests.factories.meetings import create_meeting
from tests.factories.people import World, create_member_boards, create_world
from tests.integration.kernel.secrecy.desk import Browser, Desk, get_address, list_boxes, list_buttons
from tests.integration.kernel.secrecy.markers import Markers
from tests.integration.kernel.secrecy.outside import REQUESTER, Outside
from tests.integration.kernel.secrecy.sources import PROVISION, Moment, Scenario
from tests.integration.kernel.secrecy.stories import Ordinary
from tests.support import people
from tests.support.snapshots import snapshot

CONTROL = "unmarked"
SUBSCRIBER = "prenumerant@utanfor.example"
_RECORDS_IN_A_REQUEST = 10  # each answer loads all of them
_CHECKS = ("app.kernel.database", "app.decisions.matters")  # the worker's jobs that only read
_CONVERSIONS = ("app.documents.sealing", "app.meetings.packets")


@snapshot
def open_every_door(session: Session, world: World) -> tuple[Meeting, Meeting]:
    """Turn on whatever lets something leave, and plan two meetings."""
    turned_on = dict.fromkeys(("papers_by_link", "register_on_web", "decisions_by_mail", "per_capsulam"), True)
    change_settings(session, actor=cycle.office(world), charter=replace(get_charter(session), **turned_on))
    create_member_boards(session, world)
    first = create_meeting(session, world, held_on=date(2017, 2, 27))
    return first, create_meeting(session, world, held_on=date(2017, 3, 17))


class Journey:
    def __init__(
        self, app: Flask, session: Session, clock: Clock, scenarios: Sequence[Scenario], *, with_pdfs: bool = False
    ) -> None:
        world = create_world(session)
        self.desk = Desk(session, world, Browser(app, session), *open_every_door(session, world))
        self.app = app
        self.clock = clock
        self.with_pdfs = with_pdfs
        self.markers = Markers()
        self.outside = Outside(app, session, self.markers)
        self.scenarios = {
            scenario: scenario.story(
                self.desk, partial(self.markers.plant, scenario.name), covers_case=scenario.source.name == "case"
            )
            for scenario in scenarios
        }
        control = Ordinary(self.desk, partial(self.markers.plant, CONTROL), covers_case=True)
        self.stories = [control, *self.scenarios.values()]
        people.sign_in(session, self.desk.browser, world.director)

    def run(self) -> Markers:
        self.prepare()
        self.hold_first_meeting()
        self.hold_next_meeting()
        self.release_records()
        self.outside.read_the_web()
        self.outside.search()
        return self.markers

    def prepare(self) -> None:
        self.subscribe()
        for story in self.stories:
            story.create()
        self.mark(Moment.FIRST)
        for story in self.stories:
            story.proceed()
        self.work()

    def hold_first_meeting(self) -> None:
        meeting = self.desk.meeting
        self.summon(meeting)
        self.mark(Moment.QUEUED)
        self.work()
        if self.mark(Moment.SUMMONED):
            self.outside.read_the_web()
        self.summon(meeting)
        self.open(meeting)
        for story in self.stories:
            story.write()
        self.mark(Moment.HELD)
        self.sign(meeting)
        self.mark(Moment.SIGNED)
        self.send_out(meeting)
        if self.markers.marked:
            self.outside.read_the_web(guess=False)
            self.outside.search()
        self.publish(meeting)
        for story in self.stories:
            story.follow_up()
        self.publish(meeting)
        self.take_up()
        self.publish_register()
        self.work()
        if self.mark(Moment.PUBLISHED):
            self.outside.read_the_web(guess=False)
            self.publish(meeting)

    def hold_next_meeting(self) -> None:
        meeting = self.desk.next_meeting
        self.go_to("2017-03-07T09:00")
        for story in self.stories:
            story.finish()
        self.take_up()
        self.summon(meeting)
        self.open(meeting)
        self.sign(meeting)
        self.send_out(meeting)
        self.publish(meeting)
        self.publish_register()

    def mark(self, moment: Moment) -> bool:
        """Set the marks of this moment, and say whether there were any."""
        due = {scenario: story for scenario, story in self.scenarios.items() if scenario.moment is moment}
        if due and moment in {Moment.SUMMONED, Moment.PUBLISHED}:
            self.outside.try_unanswered_rules()
        for scenario, story in due.items():
            scenario.source.mark(story)
            self.markers.marked.add(scenario.name)
        return bool(due)

    def work(self) -> None:
        """Let the worker finish. Unlike the real one it hides no error."""
        self.desk.session.commit()
        self.app.extensions.pop("worked_at", None)  # the throttled tasks count real seconds
        for task in worker.periodic_tasks:
            worker.run_in_transaction(task)
        skipped = _CHECKS if self.with_pdfs else _CHECKS + _CONVERSIONS
        for _ in range(2 if self.with_pdfs else 1):  # a delivery orders the PDFs that the next one sends
            for job in (*worker.awaited_jobs, *worker.long_jobs):
                while not job.__module__.startswith(skipped) and job():
                    pass
            worker.deliver_due_mail(settings(), self.outside)
        self.desk.session.expire_all()

    def go_to(self, moment: str) -> None:
        self.work()
        self.clock.stop(moment)
        people.sign_in(self.desk.session, self.desk.browser, self.desk.world.director)
        self.work()

    def subscribe(self) -> None:
        visitor = Browser(self.app, self.desk.session)
        assert visitor.post("/beslut/med-e-post", data={"email": SUBSCRIBER}).status_code == 303
        self.desk.session.commit()
        worker.deliver_due_mail(settings(), self.outside)
        text = self.outside.mail[-1].get_body(("plain",)).get_content()
        link = next(word for word in text.split() if "/beslut/med-e-post/" in word)
        assert visitor.post(f"{link.removeprefix(settings().base_url)}/bekrafta").status_code == 303

    def summon(self, meeting: Meeting) -> None:
        """Send the summons, or a revised one if the page offers that."""
        page = self.desk.open(get_address(meeting, "kallelse"))
        ticked = ["late_accepted", "with_packet"] if self.with_pdfs else ["late_accepted"]
        if list_buttons(page, "Skicka .*kallelse.* till"):
            typed = {name: boxes for name in ticked if (boxes := list_boxes(page, name))}
            self.desk.press(page, "Skicka .*kallelse.* till", **typed)
            self.outside.note_annexes(meeting)

    def open(self, meeting: Meeting) -> None:
        self.go_to(f"{meeting.held_on}T15:00")
        cycle.open_with_duties(self.desk.session, self.desk.world, meeting)
        cycle.read_every_decision(self.desk.session, self.desk.world, meeting)

    def sign(self, meeting: Meeting) -> None:
        desk = self.desk
        for paragraph in cycle.load_minutes_facts(desk.session, meeting).paragraphs:
            if paragraph.case_id:
                desk.do(confirm_text, meeting=meeting, paragraph_id=paragraph.id)
        desk.do(close_meeting, meeting=meeting, closed_at=meeting.ends_at)
        cycle.freeze_and_sign(desk.session, desk.world, meeting)
        self.work()

    def send_out(self, meeting: Meeting) -> None:
        """Tick all of Efter mötet. Send each remaining extract as is suggested, or by letter if that is refused."""
        desk = self.desk
        self.press_after_meeting(meeting)
        unsent = select(DispatchRecipient).filter_by(meeting_id=meeting.id, dispatch_id=None)
        for number in {recipient.paragraph.number for recipient in desk.session.scalars(unsent)}:
            page = desk.open(get_address(meeting, f"expediering/skicka?p={number}"))
            if desk.send(page, list_buttons(page, "Skapa utdraget")[0]).status_code != 303:
                desk.press(page, "Skapa utdraget", **{"recipients-0-way": "letter"})
        self.work()

    def press_after_meeting(self, meeting: Meeting) -> None:
        page = self.desk.open(get_address(meeting, "efter"))
        for answer in ("Varje år i förskott", "15 januari och 15 augusti"):
            if list_buttons(page, answer):
                self.desk.press(page, answer)
                page = self.desk.open(get_address(meeting, "efter"))
        if rows := list_boxes(page, "row"):
            self.desk.press(page, "Skicka och registrera det markerade", row=rows)

    def publish(self, meeting: Meeting) -> None:
        """Mask what the review asks about, publish, and send what then becomes ready."""
        desk = self.desk
        address = get_address(meeting, "publicering")
        page = desk.open(address)
        # The page is opened anew each time, since a wholly masked § takes the questions about its words with it.
        while buttons := list_buttons(page, "Maska( orden| hela paragrafen)?$"):
            button = buttons[0]
            empty = button.xpath("ancestor::form//input[contains(@name, 'provision') and not(string(@value))]/@name")
            assert desk.send(page, button, **dict.fromkeys(empty, PROVISION)).status_code in {302, 303}
            page = desk.open(address)
        assert not list_buttons(page, "Behåll"), f"the review cannot be finished by masking: {page.words[:900]}"
        if list_buttons(page, "Publicera protokollet"):
            desk.press(page, "Publicera protokollet")
            self.press_after_meeting(meeting)
            self.work()

    def take_up(self) -> None:
        meeting = self.desk.next_meeting
        for matter in list_waiting_matters(self.desk.session, body_id=meeting.body_id, day=meeting.held_on):
            self.desk.do(waiting_matters.take_up_matter, meeting=meeting, waiting_id=matter.id)

    def publish_register(self) -> None:
        page = self.desk.open("/diarium/publikt")
        self.desk.press(page, "Spara", record_ids=list_boxes(page, "record_ids"))

    def release_records(self, reason: str = "") -> None:
        """Answer requests for the whole register by e-mail, a record at a time."""
        desk = self.desk
        record_ids = [record.id for record in desk.session.scalars(select(Record)) if record.files]
        for start in range(0, len(record_ids), _RECORDS_IN_A_REQUEST):
            asked = record_ids[start : start + _RECORDS_IN_A_REQUEST]
            request = desk.do(requests.receive_request, received_on=today(), subject="Allt", email=REQUESTER)
            desk.do(requests.add_records, request_id=request.id, record_ids=asked)
            outcome = Outcome.PARTLY_GIVEN if len(asked) > 1 else Outcome.GIVEN
            for record_id in asked:
                answer = Answer(outcome, Delivery.EMAIL, REQUESTER, frozenset({record_id}), PROVISION)
                desk.attempt(answers.answer_request, request_id=request.id, answer=answer, release_reason=reason)
        self.work()
