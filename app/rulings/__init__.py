"""What the board rules on an application: proposal, decision, letter, and the year's frame."""

from flask import Flask

from app.applications import policies
from app.dispatch.queries import applicant_contacts, applicant_letters
from app.kernel import errors, menu
from app.registry import services as registry
from app.rulings import domain
from app.rulings.domain import frame as frame_rules
from app.rulings.queries import extracts
from app.rulings.routes import board, frame
from app.rulings.services import decisions


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    errors.register_messages(frame_rules.SENTENCES)
    registry.decision_recorded.subscribe(decisions.record)
    registry.returns_itself.subscribe(decisions.returns_itself)
    applicant_letters.subscribe(extracts.list_decision_letters)
    applicant_contacts.subscribe(extracts.list_applicant_contacts)
    menu.add_item(
        app, "Ekonomi", "Ram", "applications.frame", order=40, permission=policies.FOLLOW_MONEY
    )
