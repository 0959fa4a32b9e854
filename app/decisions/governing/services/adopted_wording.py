"""Makes sure that the file of an adopted governing document has the wording that the board decided.

The board may amend a proposal at the meeting. If its § suggests that, the office gets a duty to compare the file with
the §, and either uploads a corrected file or marks the duty as done.
"""

from datetime import timedelta
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionRecorded
from app.decisions.governing import queries
from app.decisions.governing.models import GoverningDocument, GoverningVersion
from app.decisions.own_duties import services as own_duties
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError

if TYPE_CHECKING:
    from app.decisions.own_duties.models import OwnDuty
    from app.meetings.agenda.models import Annex

_TIME_TO_CHECK = timedelta(days=7)
_ADVICE = (
    "Jämför filen med {label}. Ändrade styrelsen lydelsen, ladda upp en rättad fil under Styrdokument. "
    "Markera annars uppgiften som gjord. Till dess visas filen bara för kansliet och revisorerna."
)


def refuse_removal(session: Session, annex: Annex) -> None:
    """Refuse to remove the proposed file from its agenda item, which would still adopt it."""
    if queries.is_proposal(session, annex):
        raise DomainError("governing.proposed_annex")


def add_check_if_needed(session: Session, document: GoverningDocument, signed: DecisionRecorded) -> OwnDuty | None:
    """Give the office the duty to compare the file with the §, unless the § adopted it exactly as it was sent out."""
    if signed.paragraph_id and queries.is_adopted_as_sent(session, document, signed.paragraph_id):
        return None
    note = _ADVICE.format(label=signed.paragraph_label)
    facts = own_duties.DutyFacts(f"Kontrollera lydelsen i {document.name}", clock.today() + _TIME_TO_CHECK, note=note)
    return own_duties.add_duty(session, actor=None, facts=facts, case_id=document.case_id)


def follow_correction(session: Session, actor: Actor, document: GoverningDocument, version: GoverningVersion) -> None:
    """Complete the check when a corrected file is uploaded, and reopen it when the last such file is removed."""
    is_corrected = document.has_correction(version)
    checks = (other.wording_check for other in document.versions if other.record_id == version.record_id)
    for check in filter(None, checks):
        if is_corrected and 1 in own_duties.map_open_days(check):  # its only occurrence, number 1, is not yet done
            note = "En rättad fil är uppladdad."
            own_duties.mark_done(session, actor=actor, duty=check, number=1, done_on=clock.today(), note=note)
        elif check.completions and not is_corrected:
            own_duties.undo_done(session, actor=actor, duty=check, number=check.completions[0].number)
