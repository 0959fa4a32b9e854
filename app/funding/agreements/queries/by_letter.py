"""Whether a change can apply by its decision letter alone, and what the signed agreement says about that."""

from sqlalchemy.orm import Session

from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.queries import find_agreement
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.models import Application
from app.funding.applications.queries import list_application_chain
from app.funding.rulings.queries import find_sent_letter


def can_choose(session: Session, application: Application) -> bool:
    """Return whether it is a granted change without new money or a new owner, of which nothing has been sent."""
    if application.topic in {None, Topic.OWNER} or not application.awaits_agreement or application.applied_ore > 0:
        return False
    agreement = find_agreement(session, application.id)
    is_offered = agreement is not None and agreement.state is not AgreementState.DRAFT
    return not is_offered and find_sent_letter(session, application.id) is None


def describe_clause(session: Session, application: Application) -> str:
    """Quote the clause on changes in the agreement that was signed last, since it may demand a new one."""
    signed = next(each for each in list_application_chain(session, application)[1:] if not each.letter_suffices)
    agreement = find_agreement(session, signed.id)
    data = agreement.file_version.data if agreement and agreement.file_version else None
    clause = (data or {}).get("allmanna_villkor", {}).get("andring")
    if not clause:
        return "Klubba har inte den undertecknade överenskommelsens villkor om ändringar. Läs dem innan du väljer."
    return f"Den undertecknade överenskommelsen säger: ”{' '.join(clause.split())}”"
