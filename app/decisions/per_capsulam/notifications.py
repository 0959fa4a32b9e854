"""E-mails about a decision per capsulam."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.organisation.queries.departures import may_email
from app.association.organisation.services.association import get_association_name
from app.association.reminders.services import ReminderEmail
from app.decisions.per_capsulam.models import PerCapsulamDecision, PerCapsulamVoter
from app.kernel.mail.templates import Email, queue_rendered, render_email


def queue_question(
    session: Session, decision: PerCapsulamDecision, voter: PerCapsulamVoter, *, instead_of: str = ""
) -> None:
    """E-mail the question to a voter; ``why`` explains being asked later than the rest."""
    email = render_email(
        "decisions/per_capsulam/email/question.txt",
        association=get_association_name(session),
        decision=decision,
        body=format_mid_sentence(decision.body.name),
        instead_of=instead_of,
    )
    queue_email(session, decision, email, address=voter.person.email, name=voter.name)


def build_reminder(decision: PerCapsulamDecision, voters: Sequence[PerCapsulamVoter], _today: date) -> ReminderEmail:
    email = render_email("decisions/per_capsulam/email/reminder.txt", decision=decision)
    return ReminderEmail([(voter.name, voter.person.email) for voter in voters], email)


def queue_replaced(session: Session, decision: PerCapsulamDecision, voter: PerCapsulamVoter, *, successor: str) -> None:
    email = render_email("decisions/per_capsulam/email/replaced.txt", decision=decision, successor=successor)
    queue_email(session, decision, email, address=voter.person.email, name=voter.name)


def queue_email(session: Session, decision: PerCapsulamDecision, email: Email, *, address: str, name: str) -> None:
    """Queue an e-mail about a question; do nothing without an address, or for a leaver."""
    if may_email(session, address):
        queue_rendered(
            session,
            email,
            sender=get_association_name(session),
            address=address,
            name=name,
            subject_type=PerCapsulamDecision.__tablename__,
            subject_id=decision.id,
        )
