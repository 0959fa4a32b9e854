"""Opinions that reached the office outside Klubba. Nothing is sent about them."""

from dataclasses import dataclass
from datetime import date

from sqlalchemy.orm import Session

from app.funding.applications.domain.opinions import CHANNEL_WORDS, Channel
from app.funding.applications.domain.states import OpinionState, Stance
from app.funding.applications.models import Opinion
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.services import IN_OPINION, record_audit, require_no_personal_numbers
from app.funding.preparation import queries
from app.funding.preparation.domain import OPINION_MACHINE, Ground, OpinionEvent, OpinionFacts, validate_stance
from app.funding.preparation.services.group_meeting.summons_content import require_while_pending
from app.funding.preparation.services.opinions.member_opinions import require_open_round
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

_transition = audit_log.Transitioner(OPINION_MACHINE)


@dataclass(frozen=True, slots=True)
class Receipt:
    """How, when and from whom an opinion came."""

    channel: Channel
    day: date
    given_by: str = ""


def record_opinion(
    session: Session,
    *,
    actor: Actor,
    opinion_id: int,
    receipt: Receipt,
    stance: Stance | None = None,
    ore: int | None = None,
    text: str = "",
    ground: Ground | None = None,
) -> Opinion:
    """Enter a member's opinion, or with ``ground`` its recusal. It replaces an unsent draft.

    Raises:
        DomainError: ``opinion.locked``, ``preparation.none_open``, or on the field that is wrong.
    """
    opinion = queries.get_opinion(session, opinion_id)
    application = require_open_round(queries.get_round(session, opinion.preparation_id)).application
    if opinion.state is not OpinionState.OPEN:
        raise DomainError("opinion.locked")
    if receipt.day > clock.today():
        raise DomainError("opinion.received_in_future", field="received_on")
    require_while_pending(application, receipt.day, "received_on")
    text, given_by = text.strip(), receipt.given_by.strip()
    place = get_screening_place(application)
    require_no_personal_numbers(session, place, IN_OPINION, text=text, given_by=given_by)
    opinion.ore = None if ground else validate_stance(stance, ore, text, application.applied_ore)
    opinion.stance, opinion.ground, opinion.text = None if ground else stance, ground or "", text
    opinion.by_office, opinion.given_by, opinion.sent_at = True, given_by, clock.now()
    opinion.received_via, opinion.received_on = receipt.channel, receipt.day
    event = OpinionEvent.RECUSE if ground else OpinionEvent.SEND
    member = opinion.organisation
    subject = f"jäv för {member}" if ground else f"yttrandet från {member}"
    log_text = f"registrerade {subject}, som lämnades {CHANNEL_WORDS[receipt.channel]} {receipt.day}"
    _transition(session, actor, opinion, event, log_text)
    record_audit(session, actor, application, "opinion_recorded", log_text, member=member)
    return opinion


def undo_record(session: Session, *, actor: Actor, opinion_id: int) -> Opinion:
    """Remove what the office entered by mistake; the opinion's own log keeps what it said.

    Raises:
        DomainError: ``transition.blocked`` for a member's own, ``preparation.none_open``.
    """
    opinion = queries.get_opinion(session, opinion_id)
    application = require_open_round(queries.get_round(session, opinion.preparation_id)).application
    facts = OpinionFacts(opinion.by_office)
    OPINION_MACHINE.next_state(opinion.state, OpinionEvent.UNDO, facts)
    before = {name: getattr(opinion, name) for name in ("stance", "ore", "text", "ground", "receipt")}
    log_text = f"ångrade registreringen av yttrandet från {opinion.organisation}"
    opinion.stance, opinion.ore, opinion.text, opinion.ground = None, None, "", ""
    opinion.by_office, opinion.given_by, opinion.sent_at = False, "", None
    opinion.received_via, opinion.received_on = None, None
    _transition(session, actor, opinion, OpinionEvent.UNDO, log_text, facts, before=before)
    record_audit(session, actor, application, "opinion_undone", log_text)
    return opinion
