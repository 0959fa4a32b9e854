"""Create the demonstration's governing documents (styrdokument) and the office's recurring duties."""

from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.decisions.governing.domain import KIND_LABELS, GoverningKind
from app.decisions.governing.services import document_edits
from app.decisions.own_duties import services as own_duties
from app.decisions.own_duties.domain import Recurrence
from app.devtools.demo import frozen_on
from app.devtools.demo.people import Cast
from app.devtools.seed_files import one_page_pdf
from app.kernel.core.actor import Actor
from app.kernel.core.days import working_day_on_or_before
from app.meetings.agenda.models import Meeting

_DECISIONS = {
    GoverningKind.CHARTER: ("Förbundets medlemmar", date(2015, 11, 30)),
    GoverningKind.DELEGATION: ("Styrelsen, § 8", date(2016, 2, 26)),
}


def play_governing(session: Session, office: Actor, today: date) -> None:
    day = working_day_on_or_before(today - timedelta(days=20))
    with frozen_on(day):
        for kind, (reference, decided_on) in _DECISIONS.items():
            name = KIND_LABELS[kind]
            facts = document_edits.DocumentFacts(name, kind, is_public=True)
            decided = document_edits.DecidedVersion(
                document_edits.Upload(f"{name}.pdf", one_page_pdf(name)), reference, decided_on
            )
            document_edits.add_document(session, actor=office, facts=facts, decided=decided)
        check = own_duties.DutyFacts("Stickprov på attester", day, Recurrence.YEARLY)
        duty = own_duties.add_duty(session, actor=office, facts=check)
        note = "Fem utbetalningar är granskade utan anmärkning."
        own_duties.mark_done(session, actor=office, duty=duty, number=1, done_on=day, note=note)


def bring_before_board(cast: Cast, meeting: Meeting) -> None:
    """Propose a new styrdokument to the meeting, and add a yearly duty for the board that is due a week after it."""
    name = "Plan för intern kontroll"
    facts = document_edits.DocumentFacts(name, GoverningKind.OTHER, is_public=True)
    document = document_edits.add_document(
        **cast.office, facts=facts, decided=document_edits.DecidedVersion()
    )  # no version yet
    document_edits.propose_version(
        **cast.office,
        document=document,
        file=document_edits.Upload(f"{name}.pdf", one_page_pdf(name)),
        applies_from=meeting.held_on + timedelta(days=14),
        meeting_id=meeting.id,
    )
    duty = own_duties.DutyFacts(
        "Firmatecknare",
        meeting.held_on + timedelta(days=7),
        Recurrence.YEARLY,
        is_for_board=True,
        proposal="förbundets firma ska tecknas av ordföranden och förbundschefen i förening",
    )
    own_duties.add_duty(**cast.office, facts=duty)
