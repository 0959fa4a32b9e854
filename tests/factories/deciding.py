"""A planned meeting taken to its signed minutes, and what waits for it."""

from app.association.register.domain.records import PROVISION_EXAMPLE, Confidentiality
from app.association.register.services import marks as register_marks
from app.kernel.core.clock import today
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision import outcomes, rulings
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.support.page_lint import text_of


def list_waiting(office, meeting):
    page = office.get(f"/sammantraden/{meeting.held_on}/dagordning")
    return [text_of(row) for row in page.tree.xpath("//*[@id='att-ta-upp']//li")]


def take_up_first(office, meeting):
    page = f"/sammantraden/{meeting.held_on}/dagordning"
    assert office.post(f"{page}/vantar", data=office.get(page).form(f"{page}/vantar")).status_code == 303


def open_at(session, world, clock, meeting, heading):
    """Summon and open the meeting; return the arguments of a service for the § with this heading."""
    session.expire_all()
    at = {"actor": cycle.office(world), "meeting": meeting}
    send_summons.send_summons(session, **at, after_version=0, late_accepted=True)
    clock.stop(f"{meeting.held_on}T15:00")
    cycle.open_with_duties(session, world, meeting)
    (paragraph,) = (each for each in cycle.load_minutes_facts(session, meeting).paragraphs if each.heading == heading)
    return at | {"paragraph_id": paragraph.id}


def write_clauses(session, at, *clauses):
    row = session.get_one(Paragraph, at["paragraph_id"])
    paragraph_edits.save_paragraph(
        session, **at, version=row.version_id, heading=row.heading, clauses=clauses, confirmed=True
    )
    rulings.confirm_text(session, **at)


def finish(session, world, meeting):
    cycle.freeze_and_sign(session, world, cycle.close(session, world, meeting))


def decide(session, world, clock, meeting, heading, outcome=None):
    at = open_at(session, world, clock, meeting, heading)
    if outcome:
        outcomes.set_outcome(session, **at, outcome=outcome, reason="kansliet")
    finish(session, world, meeting)


def mark_secret(session, case_id, serial=None):
    mark = Confidentiality(provision=PROVISION_EXAMPLE, authority="Förbundet", marked_on=today())
    register_marks.mark_case(session, actor=None, case_id=case_id, serial=serial, mark=mark)
