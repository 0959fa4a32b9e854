"""A § about a matter, written and locked through the pages as the secretary does it."""

from datetime import time

from app.decisions.matters.services.invariants import list_violations
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.terms import Severity
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import board, cycle, immediately
from tests.support.snapshots import snapshot

KR = 100
YEARS = (2017, 2018, 2019, 2020)
PROPOSAL, REJECTION, TODAY = "proposal", "rejection", "today"
_CHOICES = {"j": "ja", "n": "nej"}


def grant(kronor_per_year):
    """Return the fields that grant the same amount for each of the four years applied for."""
    amounts = {f"ruling_ore_{year}_0": str(kronor_per_year) for year in YEARS}
    return {"ruling_verdict": "adopt", **amounts}


@snapshot
def hold(session, world, meeting):
    """Summon, open and close a meeting; every § reads as it was proposed."""
    board.summon_and_open(session, world, meeting)
    cycle.read_every_decision(session, world, meeting)
    close_meeting(session, actor=cycle.office(world), meeting=meeting, closed_at=time(14))
    return meeting


@snapshot
def hold_on_application(session, world):
    """Return an application for 600 000 kr, and the meeting where all of it is proposed."""
    application = board.create_ready_application(session, world)
    return application, hold(session, world, board.place_on_agenda(session, world, application))


class Sitting:
    def __init__(self, session, world, office, meeting, case_id):
        self.session, self.world, self.office = session, world, office
        self.meeting, self.case_id = meeting, case_id
        self.home = f"/sammantraden/{meeting.day.slug}"
        facts = self.facts
        self.place = [p.place for p in facts.paragraphs if p.case_id == case_id][-1]
        self.chair_id = next(p.id for p in facts.attendees if p.person_id == world.chair.person_id)
        self.editor = f"{self.home}/protokoll/skriv/{self.place}"
        self.opened = f"{self.home}/protokoll/skriv?oppen={self.place}"

    @property
    def facts(self):
        return cycle.load_minutes_facts(self.session, self.meeting)

    @property
    def paragraph(self):
        return self.facts.at(self.place)

    def read_form(self):
        return self.office.get(self.opened, follow_redirects=True).form(self.editor)

    def save(self, *typed, **fields):
        """Save the §; ``typed`` are the own att-satser from the first row on."""
        clauses = {f"clauses-{row}": text for row, text in enumerate(typed)}
        return self._send(self.editor, self.read_form() | clauses | fields)

    def submit(self, path, **fields):
        """Send the form of one of the pages below the §."""
        address = f"{self.editor}/{path}"
        return self._send(address, self.office.get(address).form() | fields)

    def _send(self, address, form):
        answer = self.office.post(address, data=form)
        assert answer.status_code == 303, answer.words
        return answer

    def move(self, kind, text="", **fields):
        """Write in a motion, and return the option that stands for it."""
        self.submit("yrkande", movers=self.chair_id, kind=kind, text=text, **fields)
        return f"motion{self.paragraph.deliberation.motions[-1].id}"

    def amend(self, kronor_per_year):
        return self.move("amendment", parts=RULING_KEY, **grant(kronor_per_year))

    def vote(self, yes, no, votes, **fields):
        """Write in a ballot of the five who serve, such as "jjnnn"."""
        choices = {f"votes-{row}-choice": _CHOICES[vote] for row, vote in enumerate(votes)}
        self.submit("omrostning", sides=f"{yes}-{no}", **choices, **fields)

    def list_problems(self):
        problems = minutes_lock.list_freezing_problems(self.session, self.facts)
        return [p.code for p in problems if p.weight is Severity.ERROR and p.position == self.place]

    def assert_lock_refuses(self, code, field=None):
        """Try to lock. With a ``field``, follow the refusal's link and find it there."""
        assert self.list_problems() == [f"freeze.{code}"]
        page = self._lock()
        assert page.status_code == 422
        assert self.meeting.state is MeetingState.MINUTES_DRAFTING
        if field:
            assert page.tree.find(f".//main//a[@href='{self.opened}#{field}']") is not None
            assert self.office.get(self.opened, follow_redirects=True).tree.find(f".//*[@id='{field}']") is not None

    def _lock(self):
        cycle.take_roll(self.session, self.world, self.meeting)
        version = minutes_lock.compute_fingerprint(self.session, self.facts)
        return self.office.post(f"{self.home}/las", data={"version": version})

    def lock(self):
        page = self._lock()
        assert page.status_code == 303, page.words

    def sign(self):
        version = queries.find_current_version(self.session, self.meeting.id)
        for user in cycle.signers(self.world):
            immediately.sign(self.session, version, user)
        assert list_violations(self.session) == []

    def attest(self):
        self.lock()
        self.sign()
