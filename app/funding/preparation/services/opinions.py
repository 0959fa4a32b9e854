"""Opinions of member organisations, sent once, then locked; the groups' meetings (PREP)."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import BodyKind
from app.association.register import services as register
from app.documents.files import services as files
from app.documents.kinds import GRUPPRAPPORT
from app.funding.applications import domain, notifications, policies
from app.funding.applications.domain import Access, ApplicationState, OpinionState, Stance
from app.funding.applications.models import Application, GroupMeeting, Opinion, Preparation
from app.funding.applications.queries import get_case_id
from app.funding.applications.services import IN_OPINION, notify_office, record_audit, require_no_personal_numbers
from app.funding.preparation import documents as preparation_documents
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
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_auditor, is_office
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, editing

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.documents.files.models import FileVersion


def require_open_round(preparation: Preparation | None) -> Preparation:
    """Return the round if it is open and its application is in preparation.

    Raises:
        DomainError: ``preparation.none_open``.
    """
    if (
        preparation is None
        or preparation.closed_at is not None
        or preparation.application.state is not ApplicationState.IN_PREPARATION
    ):
        raise DomainError("preparation.none_open")
    return preparation


def get_preparatory_group(session: Session, body_id: int) -> Body:
    """Return a preparatory group; raises DomainError on ``body_id`` for any other body."""
    body = organisation.get_body(session, body_id)
    if body.kind is not BodyKind.PREPARATORY:
        raise DomainError("preparation.not_preparatory", field="body_id", body=body.name)
    return body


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
    texts = [
        (
            "stance",
            "Ställningstagande",
            _format_stance_or_recusal(stance, stored_ground),
            _format_stance_or_recusal(opinion.stance, opinion.ground),
        ),
        ("ore", "Belopp", format_conflict_value(amount), format_conflict_value(opinion.ore)),
        ("text", "Skäl", text, opinion.text),
    ]
    if editing.save(session, opinion, values, version=version, texts=texts):
        user, log_text = _attribute_log_entry(actor, f"skrev på yttrandet från {opinion.organisation}")
        audit_log.record(session, actor=user, action="opinion.save", subject=opinion, sentence=log_text)
    return opinion


def send_opinion(session: Session, *, actor: Actor | LinkHolder, opinion_id: int, version: int) -> Opinion:
    """Lock a saved opinion and notify the office; the others' become visible (PREP).

    Raises:
        DomainError: ``opinion.changed``; as :func:`save_opinion`, and on ``stance``, ``ore`` or
            ``text`` when something is missing.
    """
    opinion, application = _get_writable_opinion(session, actor, opinion_id)
    _require_unchanged(opinion, version)
    opinion.ore = validate_complete_opinion(opinion, application)
    opinion.ground = ""
    _lock_opinion(session, actor, opinion, application, OpinionEvent.SEND)
    return opinion


def validate_complete_opinion(opinion: Opinion, application: Application) -> int | None:
    """Validate that an opinion can be sent, and return its amount.

    Raises:
        DomainError: on ``stance``, ``ore`` or ``text`` when something is missing.
    """
    return validate_stance(opinion.stance, opinion.ore, opinion.text, application.applied_ore)


def recuse(
    session: Session, *, actor: Actor | LinkHolder, opinion_id: int, version: int, ground: Ground | None, text: str = ""
) -> Opinion:
    """Lock the opinion as a recusal, and notify the office (rule K12, rule K13).

    Raises:
        DomainError: ``opinion.changed``, ``opinion.ground_missing`` on ``ground``; else as
            :func:`save_opinion`.
    """
    opinion, application = _get_writable_opinion(session, actor, opinion_id)
    _require_unchanged(opinion, version)
    if ground is None:
        raise DomainError("opinion.ground_missing", field="ground")
    require_no_personal_numbers(session, notifications.get_screening_place(application), IN_OPINION, text=text)
    opinion.stance, opinion.ore = None, None
    opinion.ground, opinion.text = Ground(ground), text.strip()
    _lock_opinion(session, actor, opinion, application, OpinionEvent.RECUSE)
    return opinion


def can_see_round_opinions(session: Session, *, actor: Actor, access: Access, round_: Preparation) -> bool:
    """Return whether a person may see the organisations' opinions in a round (rule PREP).

    A person who represents an organisation in the group must wait until it has answered, whatever
    other roles they have; the office and the auditor give no opinion.
    """
    own_member_ids = _get_represented_member_ids(session, actor, round_.body_id)
    # Nobody is kept waiting for opinions that will never be written.
    relevant_opinions = round_.opinions if round_.open and not round_.meeting_only else round_.listed_opinions
    return can_see_opinions(
        unbound=is_office(actor, None) or is_auditor(actor, None),
        own_states=[opinion.state for opinion in relevant_opinions if opinion.member_organisation_id in own_member_ids],
        others_open=any(opinion.state is OpinionState.OPEN for opinion in relevant_opinions)
        and not actor.may(policies.READ_AS_BOARD, access),
        decided=access.state in domain.SETTLED,
    )


def _get_represented_member_ids(session: Session, actor: Actor | LinkHolder, body_id: int) -> frozenset[int]:
    """Return the organisations that a person speaks for in a group today."""
    return queries.map_represented_members(session, actor.person_id, clock.today()).get(body_id, frozenset())


def _get_writable_opinion(session: Session, actor: Actor | LinkHolder, opinion_id: int) -> tuple[Opinion, Application]:
    """Return opinion and application; raise if not the actor's, locked or closed."""
    opinion = queries.get_opinion(session, opinion_id)
    preparation = queries.get_round(session, opinion.preparation_id)
    if opinion.member_organisation_id not in _get_represented_member_ids(session, actor, preparation.body_id):
        raise DomainError("opinion.not_yours")
    if opinion.state is not OpinionState.OPEN:
        raise DomainError("opinion.locked")
    return opinion, require_open_round(preparation).application


def _attribute_log_entry(actor: Actor | LinkHolder, log_text: str) -> tuple[Actor | None, str]:
    """Return the audit log's actor and text; a link holder is not a logged-in user."""
    if isinstance(actor, LinkHolder):
        return None, f"registrerade att {actor.name} {log_text} via sin personliga länk"
    return actor, log_text


def _format_stance_or_recusal(stance: Stance | None, ground: str) -> str:
    return RECUSED_WORD if ground else format_conflict_value(stance)


def format_conflict_value(value: Stance | int | str | None) -> str:
    """Format a stance, an amount or a text for the edit conflict page."""
    if isinstance(value, Stance):
        return domain.STANCE_WORDS[value]
    return format_kronor(value, unit=False) if isinstance(value, int) else value or ""


def _require_unchanged(opinion: Opinion, version: int) -> None:
    """Refuse to lock an opinion that is not the one that the sender has seen."""
    if opinion.version_id != version:
        raise DomainError("opinion.changed")


def _lock_opinion(
    session: Session, actor: Actor | LinkHolder, opinion: Opinion, application: Application, event: OpinionEvent
) -> None:
    """Lock an opinion or recusal and notify the office; the log omits its content."""
    opinion.given_by_id, opinion.given_by = actor.person_id, actor.name
    opinion.sent_at = clock.now()
    member = opinion.organisation
    is_opinion = event is OpinionEvent.SEND
    log_text = f"lämnade yttrandet från {member}" if is_opinion else f"anmälde jäv för {member}"
    user, log_text = _attribute_log_entry(actor, log_text)
    audit_log.Transitioner(OPINION_MACHINE)(session, user, opinion, event, log_text)
    record_audit(session, user, application, f"opinion_{event}", log_text, member=member)
    subject = "Yttrande" if is_opinion else "Anmälan om jäv"
    notify_office(session, user, application, f"{subject} från {member}: {application.name}", "/beredning")


_record_audit = audit_log.Recorder("group_meeting")


_LABELS = {"place": "Plats", "present": "Närvarande", "absent": "Frånvarande", "other_points": "Övriga punkter"}


def get_meeting_notes_place(meeting_id: int) -> str:
    """Return the screening key for personnummer in a group meeting's notes."""
    return f"{GroupMeeting.__tablename__}:{meeting_id}"


def get_or_create_meeting(session: Session, *, actor: Actor, body: Body, day: date | None) -> GroupMeeting | None:
    """Return the group's meeting on a date, creating it if needed; None without a date."""
    if day is None:
        return None
    meeting = queries.find_group_meeting_on(session, body_id=body.id, held_on=day)
    return meeting or create_meeting(session, actor=actor, body_id=body.id, held_on=day)


def move_round_to_day(session: Session, actor: Actor, round_: Preparation, day: date | None) -> None:
    """Move a round to the group's meeting on a date; a meeting only for it moves along."""
    old_meeting = round_.meeting
    if (
        old_meeting
        and day
        and old_meeting.held_on > clock.today()
        and not (old_meeting.place or old_meeting.present or old_meeting.other_points)
        and queries.list_meeting_rounds(session, old_meeting.id) == (round_,)
        and not queries.find_group_meeting_on(session, body_id=old_meeting.body_id, held_on=day)
    ):
        _record_audit(session, actor, old_meeting, "save", f"flyttade mötet från {old_meeting.held_on} till {day}")
        old_meeting.held_on = day
    else:
        round_.meeting = get_or_create_meeting(session, actor=actor, body=round_.body, day=day)


def create_meeting(session: Session, *, actor: Actor, body_id: int, held_on: date, place: str = "") -> GroupMeeting:
    """Create a preparatory group's meeting on a date.

    Raises:
        DomainError: on ``body_id`` or ``held_on``.
    """
    body = get_preparatory_group(session, body_id)
    _require_free_day(session, body, held_on)
    meeting = GroupMeeting(body=body, held_on=held_on, place=place.strip())
    session.add(meeting)
    log_text = f"skapade mötet i {body.name} den {held_on.isoformat()}"
    _record_audit(session, actor, meeting, "create", log_text)
    return meeting


def _require_free_day(session: Session, body: Body, held_on: date) -> None:
    if queries.find_group_meeting_on(session, body_id=body.id, held_on=held_on) is not None:
        day = held_on.isoformat()
        raise DomainError("group.day_taken", field="held_on", body=body.name, day=day)


def save_meeting(
    session: Session,
    *,
    actor: Actor,
    meeting_id: int,
    version: int,
    held_on: date,
    place: str = "",
    present: str = "",
    absent: str = "",
    other_points: str = "",
) -> GroupMeeting:
    """Save when and where a group met, who was there (one name a line) and the other points.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: on ``held_on`` or ``other_points``.
    """
    meeting = queries.get_group_meeting(session, meeting_id)
    require_no_personal_numbers(session, get_meeting_notes_place(meeting_id), IN_OPINION, other_points=other_points)
    if held_on != meeting.held_on:
        _require_free_day(session, meeting.body, held_on)
    texts = (place, present, absent, other_points)
    text_values = dict(zip(_LABELS, (text.strip() for text in texts), strict=True))
    values = {"held_on": held_on, **text_values}
    earlier = editing.save(session, meeting, values, version=version, labels=_LABELS)
    if earlier is not None:
        log_text = "skrev i anteckningarna från gruppens möte"
        _record_audit(session, actor, meeting, "save", log_text, **earlier)
    return meeting


def add_matter(session: Session, *, actor: Actor, meeting_id: int, preparation_id: int) -> Preparation:
    """Add a round to a group's meeting.

    Raises:
        DomainError: ``group.matter_elsewhere``, ``preparation.none_open``.
    """
    meeting = queries.get_group_meeting(session, meeting_id)
    round_ = require_open_round(queries.get_round(session, preparation_id))
    if round_.body_id != meeting.body_id:
        raise DomainError("group.matter_elsewhere")
    round_.meeting = meeting
    _record_audit(session, actor, meeting, "add", f"tog upp ärendet {round_.application.name}")
    return round_


def remove_matter(session: Session, *, actor: Actor, meeting_id: int, preparation_id: int) -> Preparation:
    """Remove a round from a group's meeting; its notes stay with the round.

    Raises:
        DomainError: ``group.matter_elsewhere``, ``preparation.none_open``.
    """
    meeting = queries.get_group_meeting(session, meeting_id)
    round_ = require_open_round(queries.get_round(session, preparation_id))
    if round_.meeting_id != meeting.id:
        raise DomainError("group.matter_elsewhere")
    round_.meeting = None
    _record_audit(session, actor, meeting, "remove", f"tog bort ärendet {round_.application.name}")
    return round_


def leave_meeting(preparation: Preparation) -> None:
    """Detach a round from an upcoming meeting, unless it has notes or a position."""
    meeting = preparation.meeting
    was_discussed = preparation.notes or preparation.position
    if meeting is not None and meeting.held_on >= clock.today() and not was_discussed:
        preparation.meeting = None


def make_report(session: Session, *, actor: Actor, meeting_id: int) -> FileVersion:
    """Make the group's report in Word and register it in the case of every matter treated.

    A meeting without matters gets a case of its own. A later report is a new version of the same
    document.

    Raises:
        DomainError: ``group.nobody_present``, ``group.in_future``.
    """
    meeting = queries.get_group_meeting(session, meeting_id)
    if meeting.held_on > clock.today():
        raise DomainError("group.in_future", day=meeting.held_on.isoformat())
    if not meeting.present:
        raise DomainError("group.nobody_present")
    context = preparation_documents.build_group_report_context(session, meeting)
    version = meeting.file_version = files.render_and_store(
        session,
        GRUPPRAPPORT,
        context,
        actor=actor,
        filename=preparation_documents.build_report_filename(meeting),
        after=meeting.file_version,
    )
    for case_id in _get_or_open_report_cases(session, actor, meeting, version):
        register.register_record(
            session,
            actor=actor,
            case_id=case_id,
            dated=meeting.held_on,
            counterpart=meeting.body.name,
            content=f"Rapport från {meeting.body.name} {meeting.held_on.isoformat()}",
            is_public=True,
            file_version_ids=[version.id],
        )
    _record_audit(session, actor, meeting, "report", "gjorde rapporten från gruppens möte")
    return version


def _get_or_open_report_cases(session: Session, actor: Actor, meeting: GroupMeeting, version: FileVersion) -> list[int]:
    """Return the case ids to register a report in; open a case if there is none."""
    case_ids = {get_case_id(round_.application) for round_ in queries.list_meeting_rounds(session, meeting.id)}
    case_ids.update(queries.list_case_ids_with_document(session, version.document_id))
    if not case_ids:
        heading = f"Möte i {meeting.body.name} {meeting.held_on.isoformat()}"
        case_ids = {register.open_case(session, actor=actor, heading=heading).id}
    return sorted(case_ids)
