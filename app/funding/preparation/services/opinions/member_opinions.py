"""Opinions of member organisations, sent once, then locked (PREP)."""

from collections.abc import Collection, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import format_genitive
from app.funding.applications import notifications, policies
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import SETTLED, STANCE_WORDS, OpinionState, Stance
from app.funding.applications.models import Application, GroupMeeting, Opinion, Preparation
from app.funding.applications.services import IN_OPINION, record_audit, require_no_personal_numbers
from app.funding.preparation import queries
from app.funding.preparation.domain import (
    OPINION_MACHINE,
    RECUSED_WORD,
    Ground,
    LinkHolder,
    OpinionEvent,
    can_see_opinions,
    validate_stance,
)
from app.funding.rulings.queries.history import Event, History
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_auditor, is_office
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, edit_conflicts
from app.kernel.text import link_audit_text


def require_open_round(preparation: Preparation | None) -> Preparation:
    """Return the round if it is open and its application is in preparation.

    Raises:
        DomainError: ``preparation.none_open``.
    """
    if preparation is None or not preparation.is_in_progress:
        raise DomainError("preparation.none_open")
    return preparation


def save_opinion(
    session: Session,
    *,
    actor: Actor | LinkHolder,
    opinion_id: int,
    version: int,
    stance: Stance | None = None,
    ore: int | None = None,
    text: str = "",
    ground: Ground | None = None,
) -> Opinion:
    """Save a draft opinion; ``ground`` is set when the organisation means to recuse.

    ``ore`` is the amount of a partial grant, in öre. An incomplete draft is accepted: only
    :func:`send_opinion` requires everything.

    Raises:
        EditConflict: when a colleague saved first; carries both texts.
        DomainError: ``opinion.not_yours``, ``opinion.locked``, ``preparation.none_open``; on
            ``ore`` or ``text`` when the value could never be sent.
    """
    opinion, application = _get_writable_opinion(session, actor, opinion_id)
    text, amount = text.strip(), None
    if stance is Stance.GRANT_IN_PART and ore is not None:  # refused if it could never be sent
        amount = validate_stance(stance, ore, "-", application.applied_ore)
    require_no_personal_numbers(session, notifications.get_screening_place(application), IN_OPINION, text=text)
    stored_ground = Ground(ground) if ground else ""
    values = {"stance": stance, "ore": amount, "text": text, "ground": stored_ground}
    stored_stance = _format_stance_or_recusal(opinion.stance, opinion.ground)
    texts = [
        ("stance", "Ställningstagande", _format_stance_or_recusal(stance, stored_ground), stored_stance),
        ("ore", "Belopp", format_conflict_value(amount), format_conflict_value(opinion.ore)),
        ("text", "Skäl", text, opinion.text),
    ]
    if edit_conflicts.save(session, opinion, values, version=version, texts=texts):
        user, log_text = _attribute_log_entry(actor, f"sparade ett utkast till yttrande från {opinion.organisation}")
        audit_log.record(session, actor=user, action="opinion.save", subject=opinion, sentence=log_text)
    return opinion


def send_opinion(session: Session, *, actor: Actor | LinkHolder, opinion_id: int, version: int) -> Opinion:
    """Lock a saved opinion, and the others' become visible (PREP); or with a ground, a recusal (rule K12, rule K13).

    Raises:
        DomainError: ``opinion.changed``; as :func:`save_opinion`, and on ``stance``, ``ore`` or
            ``text`` when something is missing.
    """
    opinion, application = _get_writable_opinion(session, actor, opinion_id)
    if opinion.version_id != version:  # it is not the one that the sender has seen
        raise DomainError("opinion.changed")
    member = opinion.organisation
    if opinion.ground:
        opinion.stance, opinion.ore = None, None
        event, log_text = OpinionEvent.RECUSE, f"anmälde jäv för {member}"
    else:
        opinion.ore = validate_stance(opinion.stance, opinion.ore, opinion.text, application.applied_ore)
        event, log_text = OpinionEvent.SEND, f"lämnade {format_genitive(member)} yttrande"
    opinion.given_by_id, opinion.given_by = actor.person_id, actor.name
    opinion.sent_at = clock.now()
    user, log_text = _attribute_log_entry(actor, log_text)  # the log omits the content
    audit_log.Transitioner(OPINION_MACHINE)(session, user, opinion, event, log_text)
    record_audit(session, user, application, f"opinion_{event}", log_text, member=member)
    return opinion


def is_changeable(round_: Preparation, opinion: Opinion) -> bool:
    """Return whether a member may change its opinion. Only the office undoes a recusal, or its own entry."""
    return (
        round_.is_in_progress
        and round_.position is None
        and opinion.state is OpinionState.SENT
        and not opinion.by_office
    )


def submit_opinion(
    session: Session,
    /,
    *,
    actor: Actor | LinkHolder,
    opinion_id: int,
    ground: Ground | None = None,
    replaces_id: int | None = None,
    **values: Any,
) -> None:
    """Save and lock an opinion, or with ``ground`` a recusal. A link's owner gets a receipt.

    ``replaces_id`` is the sent opinion that the member is changing, which has counted until now. It takes the values
    and raises the errors of ``save_opinion``.
    """
    opinion, round_ = _get_own_opinion(session, actor, opinion_id)
    if replaces_id == opinion.id and is_changeable(round_, opinion):
        opinion = replace_with_draft(session, round_, opinion)
    common: dict[str, Any] = {"actor": actor, "opinion_id": opinion.id}
    save_opinion(session, **common, version=opinion.version_id, ground=ground, **values)
    session.flush()
    send_opinion(session, **common, version=opinion.version_id)
    opinion.awaits_receipt = isinstance(actor, LinkHolder)


def replace_with_draft(session: Session, round_: Preparation, sent: Opinion, reason: str = "") -> Opinion:
    """Return a new draft with the words of a sent opinion, which stays locked (rule PREP) but no longer counts."""
    sent.replaced_at = clock.now()
    session.flush()
    draft = Opinion(
        preparation_id=round_.id,
        member_organisation=sent.member_organisation,
        position=sent.position,
        stance=sent.stance,
        ore=sent.ore,
        ground=sent.ground,
        reopened_for=reason,
    )
    draft.text = sent.text
    session.add(draft)
    session.flush()
    session.expire(round_, ["opinions"])
    return draft


def can_see_round_opinions(session: Session, *, actor: Actor, access: Access, round_: Preparation) -> bool:
    """Return whether a person may see the organisations' opinions in a round (rule PREP).

    A person who represents an organisation in the group must wait until it has answered, whatever
    other roles they have; the office and the auditor give no opinion.
    """
    if is_office(actor, None) or is_auditor(actor, None):
        return True
    return can_members_see_opinions(
        round_,
        _get_represented_member_ids(session, actor, round_.body_id),
        as_board=actor.may(policies.READ_AS_BOARD, access),
    )


def can_members_see_opinions(round_: Preparation, member_ids: Collection[int], *, as_board: bool = False) -> bool:
    """Return whether someone who speaks for these organisations sees the round, logged in or by link (rule PREP)."""
    # Nobody is kept waiting for opinions that will never be written.
    relevant_opinions = round_.opinions if round_.open and not round_.meeting_only else round_.listed_opinions
    return can_see_opinions(
        own_states=[opinion.state for opinion in relevant_opinions if opinion.member_organisation_id in member_ids],
        others_open=any(opinion.state is OpinionState.OPEN for opinion in relevant_opinions) and not as_board,
        decided=round_.application.state in SETTLED,
        concluded=round_.position is not None or bool(round_.meeting and round_.meeting.file_version_id),
    )


def is_report_barred(session: Session, meeting: GroupMeeting, member_ids: Collection[int]) -> bool:
    """Return whether one of these organisations is recused in an undecided application in the stored report (K12)."""
    return any(
        opinion.state is OpinionState.RECUSED and opinion.member_organisation_id in member_ids
        for round_ in queries.list_reported_rounds(session, meeting)
        if round_.application.state not in SETTLED
        for opinion in round_.opinions
    )


def is_report_hidden(session: Session, meeting: GroupMeeting, actor: Actor) -> bool:
    """Return :func:`is_report_barred` for a person who is logged in. The office and the auditor give no opinion."""
    if meeting.file_version is None or is_office(actor, None) or is_auditor(actor, None):
        return False
    return is_report_barred(session, meeting, _get_represented_member_ids(session, actor, meeting.body_id))


def is_recused_in_any(session: Session, reader: Actor | LinkHolder, rounds: Iterable[Preparation]) -> bool:
    """Return whether a jäv in one round keeps a person from the positions of the others too (rule K12)."""
    if isinstance(reader, Actor) and (is_office(reader, None) or is_auditor(reader, None)):
        return False
    for round_ in rounds:
        own_states = [opinion.state for opinion in queries.list_own_opinions(session, round_, reader.person_id)]
        if OpinionState.RECUSED in own_states and round_.application.state not in SETTLED:
            return True
    return False


def list_visible_events(session: Session, reader: Actor | LinkHolder, history: History) -> list[Event]:
    """List the history for a page that already shows the latest round; a recused reader gets no positions."""
    if history.is_plain:
        return []
    if is_recused_in_any(session, reader, history.rounds):
        return [event for event in history.events if event.round is None]
    return list(history.events)


def can_see_proposal(actor: Actor, access: Access, rounds: Iterable[tuple[Preparation, bool]]) -> bool:
    """Return whether a person may read the proposal, which repeats the group's latest position (rules PREP, K12).

    ``rounds`` come latest first, each with the answer of :func:`can_see_round_opinions`.
    """
    if actor.may(policies.READ_AS_BOARD, access):
        return True
    for round_, is_visible in rounds:
        if not is_visible or round_.position is not None:
            return is_visible
    return True


def _get_represented_member_ids(session: Session, actor: Actor | LinkHolder, body_id: int) -> frozenset[int]:
    """Return the organisations that a person speaks for in a group today."""
    return queries.map_represented_members(session, actor.person_id, clock.today()).get(body_id, frozenset())


def _get_own_opinion(session: Session, actor: Actor | LinkHolder, opinion_id: int) -> tuple[Opinion, Preparation]:
    opinion = queries.get_opinion(session, opinion_id)
    preparation = queries.get_round(session, opinion.preparation_id)
    if opinion.member_organisation_id not in _get_represented_member_ids(session, actor, preparation.body_id):
        raise DomainError("opinion.not_yours")
    return opinion, preparation


def _get_writable_opinion(session: Session, actor: Actor | LinkHolder, opinion_id: int) -> tuple[Opinion, Application]:
    """Return opinion and application; raise if not the actor's, locked or closed."""
    opinion, preparation = _get_own_opinion(session, actor, opinion_id)
    if opinion.state is not OpinionState.OPEN:
        raise DomainError("opinion.locked")
    return opinion, require_open_round(preparation).application


def _attribute_log_entry(actor: Actor | LinkHolder, log_text: str) -> tuple[Actor | None, str]:
    """Return the audit log's actor and text; a link holder is not a logged-in user."""
    if isinstance(actor, LinkHolder):
        return None, link_audit_text.format_sentence(actor.name, log_text)
    return actor, log_text


def _format_stance_or_recusal(stance: Stance | None, ground: str) -> str:
    return RECUSED_WORD if ground else format_conflict_value(stance)


def format_conflict_value(value: Stance | int | str | None) -> str:
    """Format a stance, an amount or a text for the edit conflict page."""
    if isinstance(value, Stance):
        return STANCE_WORDS[value]
    return format_kronor(value, unit=False) if isinstance(value, int) else value or ""
