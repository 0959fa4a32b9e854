"""Finds a decision letter that is still unsent, so that the agreement's page can offer to send both together."""

from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.documents.screening import queries as screening
from app.funding.agreements.routes.notes import list_letter_notes
from app.funding.applications import notifications
from app.funding.applications.documents import Context
from app.funding.applications.models import Application
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.services import letters
from app.kernel.database import edit_conflicts


@dataclass(frozen=True, slots=True)
class UnsentLetter:
    """The letter's template data. ``obstacle`` says why it must be sent from its own page instead, or is empty."""

    context: Context
    obstacle: str

    @property
    def version(self) -> str:
        """A checksum that shows whether the letter has changed since the page was loaded."""
        return str(edit_conflicts.content_version([self.context, self.obstacle]))


def find_unsent_letter(session: Session, application: Application) -> UnsentLetter | None:
    decision_and_paragraph = ruling_queries.find_decision_with_paragraph(session, application.id)
    if decision_and_paragraph is None:
        return None
    decision, _ = decision_and_paragraph
    if ruling_queries.find_letter(session, decision.id):  # already sent
        return None
    decision, context = letters.get_decision_and_letter(session, application)
    obstacles = [f"{note.title}." for note in list_letter_notes(session, decision, context)]
    findings = notifications.list_letter_findings(session, application, context)
    if screening.list_unapproved_findings(session, findings):  # sensitive data that nobody has approved for sending
        obstacles.append("En uppgift i brevet behöver prövas.")
    is_secret = notifications.is_secret(session, application)
    by_email, on_paper = notifications.split_by_delivery(session, application, is_withheld=is_secret)
    if on_paper or not by_email:
        obstacles.append("Brevet behöver skickas på papper.")
    return UnsentLetter(context, " ".join(obstacles))
