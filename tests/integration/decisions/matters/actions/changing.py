"""The machine's actions that give a grant 50 000 kr more without an application."""

from app.decisions.matters.queries import list_unconfirmed
from app.decisions.matters.services import late_rulings
from app.funding.applications.domain.grant_changes import AMOUNTS, CHANGE
from app.funding.casework.domain.registration import Destination, Registration, Routing
from app.funding.casework.services import board_initiative
from app.funding.rulings.queries import sum_granted_by_year
from app.kernel.core import clock
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision import decision_clauses
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.integration.decisions.matters import model
from tests.integration.decisions.matters.actions.paying import may_change
from tests.integration.decisions.matters.actions.registry import KR, WRITING, action, cases, meetings_in
from tests.integration.decisions.matters.checks import YEAR
from tests.support.people import actor_of

MORE = model.Grant(50_000 * KR, 50_000 * KR)


def _build_terms(office):
    first = office.cases[0]
    by_year = sum_granted_by_year(office.session, [first.application_id])
    by_year[YEAR] = model.find_in_effect(office.paragraphs, first)[1].first_year + MORE.total
    answers = {CHANGE: {"reason": "Fler deltagare."}, AMOUNTS: {f"ore_{year}_1": ore for year, ore in by_year.items()}}
    return Registration(answers, clock.today(), (), first.application_id)


@action(5, cases(may_change))
def propose_more(office, _case):
    change = board_initiative.propose(
        office.session, actor=office.actor, registration=_build_terms(office), routing=Routing(Destination.AGENDA)
    )
    office.cases.append(model.Case(change.id, change.case_id, is_change=True, proposal=MORE))


@action(4, meetings_in(*WRITING, where=lambda meeting: meeting.decides and not meeting.words_id))
def raise_in_words(office, meeting):
    about = office.about_meeting(meeting)
    last = cycle.load_minutes_facts(office.session, about["meeting"]).paragraphs[-2]
    added = paragraph_edits.add_paragraph(office.session, heading="Övrigt", after_id=last.id, **about)
    decision_clauses.add_clause(
        office.session, paragraph_id=added.id, clause="ge insatsen ytterligare 50 000 kr", **about
    )
    meeting.words_id = added.id


def _list_signed_words(office):
    signed = meetings_in("attested", where=lambda meeting: meeting.words_id)(office)
    has_words = [meeting for meeting in signed if office.session.get(Paragraph, meeting.words_id).texts]
    return has_words if may_change(office, office.cases[0]) else []


@action(20, _list_signed_words)
def carry_out_words(office, meeting):
    session, paragraph = office.session, office.session.get_one(Paragraph, meeting.words_id)
    change = board_initiative.carry_out(
        session,
        actor=office.actor,
        registration=_build_terms(office),
        paragraph=paragraph,
        positions=[0],
        application_id=None,
    )
    (row,) = (each for each in list_unconfirmed(session) if each.case_id == change.case_id)
    confirmer = actor_of(session, office.world.administrator)
    late_rulings.confirm_ruling(
        session, actor=confirmer, case_id=row.case_id, record_id=row.record_id, ruling_id=row.id
    )
    settlement = model.Settlement(MORE, row.record_id, f"§ {paragraph.number}", meeting.decided_on, "Styrelsen", [])
    office.cases.append(model.Case(change.id, change.case_id, is_change=True, settlement=settlement))
