"""A matter's life cycle: waiting, on an agenda, decided. The last step is taken in ``gate`` (rule DEC)."""

from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.register.domain.authority import BETWEEN_MEETINGS
from app.association.register.domain.matters import AgendaMatter, DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage, Verdict
from app.association.register.domain.wording import format_advice
from app.decisions.matters import queries
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.minutes import queries as minutes

PENDING = frozenset({MatterStage.WAITING, MatterStage.ON_AGENDA})
record_audit = audit_log.Recorder("matter")


def list_locked_adoptions(session: Session, case_id: int | None) -> list[MatterRuling]:
    """List the rulings that adopt the proposal's present version, and await their signatures."""
    locked = [each for each in minutes.list_locked_rulings(session, [case_id]) if each.verdict is Verdict.ADOPT]
    matter = find_matter(session, case_id) if locked else None
    return [each for each in locked if matter and each.version == matter.version]


def require_no_locked_adoption(session: Session, case_id: int | None) -> None:
    """Refuse to change a proposal while its adoption is locked; the signatures would have no effect."""
    if list_locked_adoptions(session, case_id):
        raise DomainError("matter.adoption_locked")


def is_overtaken_rejection(matter: Matter, ruling: MatterRuling | None, day: date) -> bool:
    """Whether a ruling of that day rejects a version of a paper, and has nothing left to stop or revoke."""
    if ruling is None or ruling.verdict is not Verdict.REJECT or not ruling.version:
        return False
    return matter.has_moved_on(ruling.version, day)


def list_deciding(matter: Matter) -> list[minutes.Treatment]:
    """List the open items and §§ of the deciding body that are about the matter as it is now."""
    return [
        treatment
        for treatment in minutes.list_open_treatments(matter.session, matter.case_id)
        if matter.is_decided_by(treatment.meeting.body_id)
        and (treatment.ruling is None or treatment.ruling.version == matter.version)
    ]


def place_on_agenda(matter: Matter, *, actor: Actor, meeting_id: int, proposal: AgendaMatter) -> None:
    """Put a matter on an agenda; if that body decides it, take it off other agendas.

    On the deciding body's agenda it leaves that body's other agendas. Another body only prepares:
    its item proposes the ruling in words, and the matter goes on waiting.

    Raises:
        DomainError: ``matter.meeting_begun``; ``meeting.agenda_closed``.
    """
    session = matter.session
    if not matter.is_decided_by(agenda_queries.get_meeting(session, meeting_id).body_id):
        board = format_mid_sentence(organisation.get_board(session).name)
        ruled = proposal.ruling.clauses if proposal.ruling else ()
        prepared = replace(proposal, ruling=None, clauses=format_advice(board, ruled))
        agenda_services.put_case_on_agenda(session, actor, meeting_id, prepared)
        return
    begun = [treatment for treatment in list_deciding(matter) if treatment.meeting.state not in AGENDA_OPEN]
    if any(treatment.ruling or matter.stage is MatterStage.ON_AGENDA for treatment in begun):
        raise DomainError("matter.meeting_begun")
    agenda_services.put_case_on_agenda(session, actor, meeting_id, proposal)
    preparing = [
        treatment.meeting.id
        for treatment in minutes.list_open_treatments(session, matter.case_id)
        if treatment.ruling is None and not matter.is_decided_by(treatment.meeting.body_id)
    ]
    agenda_services.take_case_off_agenda(session, actor, matter.case_id, keep_meeting_ids=[meeting_id, *preparing])
    sync_agenda_stage(session, actor, matter.case_id)


def call_up_matter(session: Session, actor: Actor, case_id: int, meeting_id: int) -> bool:
    """Put the case's matter on an agenda if it is waiting; return whether it was."""
    matter = find_matter(session, case_id)
    if matter is None or matter.stage is not MatterStage.WAITING:
        return False
    matter.call_up(actor, meeting_id)
    return True


def sync_agenda_stage(session: Session, actor: Actor | None, case_id: int) -> None:
    """Set a matter's stage to on-agenda exactly when the deciding body has an open item.

    An item without a proposed ruling keeps a matter there, but does not put it there.
    """
    matter = find_matter(session, case_id)
    if matter is None or matter.stage not in PENDING or matter.find_awaiting():
        return
    is_placed = matter.stage is MatterStage.ON_AGENDA
    deciding = list_deciding(matter)
    placed = [treatment for treatment in deciding if treatment.is_proposed] or (deciding if is_placed else [])
    if placed:
        matter.on_placed(actor, placed[0].meeting.held_on)
    elif is_placed:
        matter.on_left(actor)


def has_later_ruling(matter: Matter, signed: DecisionRecorded) -> bool:
    """Tell whether the deciding body has settled the matter in a later attested §, or between meetings."""
    rows = queries.list_applied(matter.session, matter.case_id)
    if any(row.origin in BETWEEN_MEETINGS and row.record_id > signed.record_id for row in rows):
        return True
    treatments = minutes.list_signed_treatments(matter.session, matter.case_id)
    ids = [treatment.paragraph.id for treatment in treatments if treatment.paragraph]
    later = treatments[ids.index(signed.paragraph_id) + 1 :] if signed.paragraph_id in ids else []
    if signed.paragraph_id and signed.paragraph_id not in ids:  # the case was opened from it
        later = treatments
    if later and matter.find_ruling_in_effect(signed.record_id):  # a rejected revision leaves it standing
        later = [each for each in later if not is_overtaken_rejection(matter, each.ruling, each.meeting.held_on)]
    return any(
        matter.is_decided_by(treatment.meeting.body_id)
        and (
            (treatment.ruling is not None and not treatment.ruling.verdict.postpones)
            or (treatment.paragraph and matter.find_ruling_in_effect(treatment.paragraph.record_id or 0))
        )
        for treatment in later
    )


def format_citation(signed: DecisionRecorded) -> str:
    return f"{signed.paragraph_label} den {format_day(signed.meeting_on)}"
