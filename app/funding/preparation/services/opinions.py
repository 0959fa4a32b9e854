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
from app.funding.applications.queries import case_id_of
from app.funding.applications.services import IN_OPINION, news, note, refuse_personal_numbers
from app.funding.preparation import documents as preparation_documents
from app.funding.preparation import queries
from app.funding.preparation.domain import (
    OPINION_MACHINE,
    RECUSED_WORD,
    Ground,
    LinkHolder,
    OpinionEvent,
    check_stance,
    sees_opinions,
)
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_auditor, is_office
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, editing

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.documents.files.models import FileVersion


def going_on(preparation: Preparation | None) -> Preparation:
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


def group(session: Session, body_id: int) -> Body:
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
    found, application = _writable(session, actor, opinion_id)
    text, amount = text.strip(), None
    if stance is Stance.GRANT_IN_PART and ore is not None:  # refused if it could never be sent
        amount = check_stance(stance, ore, "-", application.applied_ore)
    refuse_personal_numbers(
        session, notifications.get_screening_place(application), IN_OPINION, text=text
    )
    kept = Ground(ground) if ground else ""
    values = {"stance": stance, "ore": amount, "text": text, "ground": kept}
    texts = [
        ("stance", "Ställningstagande", _word(stance, kept), _word(found.stance, found.ground)),
        ("ore", "Belopp", shown(amount), shown(found.ore)),
        ("text", "Skäl", text, found.text),
    ]
    if editing.save(session, found, values, version=version, texts=texts):
        user, sentence = _attribute(actor, f"skrev på yttrandet från {found.organisation}")
        audit_log.record(
            session, actor=user, action="opinion.save", subject=found, sentence=sentence
        )
    return found


def send_opinion(
    session: Session, *, actor: Actor | LinkHolder, opinion_id: int, version: int
) -> Opinion:
    """Send and lock a saved opinion, which reveals the others' opinions (rule PREP).

    Raises:
        DomainError: ``opinion.changed``; as :func:`save_opinion`, and on ``stance``, ``ore`` or
            ``text`` when something is missing.
    """
    found, application = _writable(session, actor, opinion_id)
    _ensure_as_read(found, version)
    found.ore = check_whole(found, application)
    found.ground = ""
    _give(session, actor, found, application, OpinionEvent.SEND)
    return found


def check_whole(found: Opinion, application: Application) -> int | None:
    """Validate that an opinion can be sent, and return its amount.

    Raises:
        DomainError: on ``stance``, ``ore`` or ``text`` when something is missing.
    """
    return check_stance(found.stance, found.ore, found.text, application.applied_ore)


def recuse(
    session: Session,
    *,
    actor: Actor | LinkHolder,
    opinion_id: int,
    version: int,
    ground: Ground | None,
    text: str = "",
) -> Opinion:
    """Declare that the organisation is recused: no opinion, with its ground (rule K12, rule K13).

    Raises:
        DomainError: ``opinion.changed``, ``opinion.ground_missing`` on ``ground``; else as
            :func:`save_opinion`.
    """
    found, application = _writable(session, actor, opinion_id)
    _ensure_as_read(found, version)
    if ground is None:
        raise DomainError("opinion.ground_missing", field="ground")
    refuse_personal_numbers(
        session, notifications.get_screening_place(application), IN_OPINION, text=text
    )
    found.stance, found.ore = None, None
    found.ground, found.text = Ground(ground), text.strip()
    _give(session, actor, found, application, OpinionEvent.RECUSE)
    return found


def may_see(session: Session, *, actor: Actor, access: Access, round_: Preparation) -> bool:
    """Return whether a person may see the organisations' opinions in a round (rule PREP).

    A person who represents an organisation in the group must wait until it has answered, whatever
    other roles they have; the office and the auditor give no opinion.
    """
    mine = _members(session, actor, round_.body_id)
    # Nobody is kept waiting for opinions that will never be written.
    counted = round_.opinions if round_.open and not round_.meeting_only else round_.listed_opinions
    return sees_opinions(
        unbound=is_office(actor, None) or is_auditor(actor, None),
        own=[one.state for one in counted if one.member_organisation_id in mine],
        others_open=any(one.state is OpinionState.OPEN for one in counted)
        and not actor.may(policies.READ_AS_BOARD, access),
        decided=access.state in domain.SETTLED,
    )


def _members(session: Session, actor: Actor | LinkHolder, body_id: int) -> frozenset[int]:
    """Return the organisations that a person speaks for in a group today."""
    return queries.spoken_for(session, actor.person_id, clock.today()).get(body_id, frozenset())


def _writable(
    session: Session, actor: Actor | LinkHolder, opinion_id: int
) -> tuple[Opinion, Application]:
    found = queries.opinion(session, opinion_id)
    preparation = queries.preparation(session, found.preparation_id)
    if found.member_organisation_id not in _members(session, actor, preparation.body_id):
        raise DomainError("opinion.not_yours")
    if found.state is not OpinionState.OPEN:
        raise DomainError("opinion.locked")
    return found, going_on(preparation).application


def _attribute(actor: Actor | LinkHolder, sentence: str) -> tuple[Actor | None, str]:
    """Return the audit log's actor and text; a link holder is not a logged-in user."""
    if isinstance(actor, LinkHolder):
        return None, f"registrerade att {actor.name} {sentence} via sin personliga länk"
    return actor, sentence


def _word(stance: Stance | None, ground: str) -> str:
    return RECUSED_WORD if ground else shown(stance)


def shown(value: Stance | int | str | None) -> str:
    """Format a stance, an amount or a text for the edit conflict page."""
    if isinstance(value, Stance):
        return domain.STANCE_WORDS[value]
    return format_kronor(value, unit=False) if isinstance(value, int) else value or ""


def _ensure_as_read(found: Opinion, version: int) -> None:
    """Refuse to lock an opinion that is not the one that the sender has seen."""
    if found.version_id != version:
        raise DomainError("opinion.changed")


def _give(
    session: Session,
    actor: Actor | LinkHolder,
    found: Opinion,
    application: Application,
    event: OpinionEvent,
) -> None:
    """Lock an opinion or recusal and notify the office; the log omits its content."""
    found.given_by_id, found.given_by = actor.person_id, actor.name
    found.sent_at = clock.now()
    member = found.organisation
    sent = event is OpinionEvent.SEND
    sentence = f"lämnade yttrandet från {member}" if sent else f"anmälde jäv för {member}"
    user, sentence = _attribute(actor, sentence)
    audit_log.Transitioner(OPINION_MACHINE)(session, user, found, event, sentence)
    note(session, user, application, f"opinion_{event}", sentence, member=member)
    what = "Yttrande" if sent else "Anmälan om jäv"
    news(session, user, application, f"{what} från {member}: {application.name}", "/beredning")


_note = audit_log.Recorder("group_meeting")


_LABELS = {
    "place": "Plats",
    "present": "Närvarande",
    "absent": "Frånvarande",
    "other_points": "Övriga punkter",
}


def notes_place(meeting_id: int) -> str:
    """Return the screening key for personnummer in a group meeting's notes."""
    return f"{GroupMeeting.__tablename__}:{meeting_id}"


def meeting_of_day(
    session: Session, *, actor: Actor, body: Body, day: date | None
) -> GroupMeeting | None:
    """Return the group's meeting on a date, creating it if needed; None without a date."""
    if day is None:
        return None
    found = queries.group_meeting_of(session, body_id=body.id, held_on=day)
    return found or create_meeting(session, actor=actor, body_id=body.id, held_on=day)


def move_matter(session: Session, actor: Actor, found: Preparation, day: date | None) -> None:
    """Move a round to the group's meeting on a date; a meeting only for it moves along."""
    old = found.meeting
    if (
        old
        and day
        and old.held_on > clock.today()
        and not (old.place or old.present or old.other_points)
        and queries.treated(session, old.id) == (found,)
        and not queries.group_meeting_of(session, body_id=old.body_id, held_on=day)
    ):
        _note(session, actor, old, "save", f"flyttade mötet från {old.held_on} till {day}")
        old.held_on = day
    else:
        found.meeting = meeting_of_day(session, actor=actor, body=found.body, day=day)


def create_meeting(
    session: Session, *, actor: Actor, body_id: int, held_on: date, place: str = ""
) -> GroupMeeting:
    """Create a preparatory group's meeting on a date.

    Raises:
        DomainError: on ``body_id`` or ``held_on``.
    """
    body = group(session, body_id)
    _refuse_taken(session, body, held_on)
    made = GroupMeeting(body=body, held_on=held_on, place=place.strip())
    session.add(made)
    sentence = f"skapade mötet i {body.name} den {held_on.isoformat()}"
    _note(session, actor, made, "create", sentence)
    return made


def _refuse_taken(session: Session, body: Body, held_on: date) -> None:
    if queries.group_meeting_of(session, body_id=body.id, held_on=held_on) is not None:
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
    found = queries.group_meeting(session, meeting_id)
    refuse_personal_numbers(session, notes_place(meeting_id), IN_OPINION, other_points=other_points)
    if held_on != found.held_on:
        _refuse_taken(session, found.body, held_on)
    texts = (place, present, absent, other_points)
    mine = dict(zip(_LABELS, map(str.strip, texts), strict=True))
    values = {"held_on": held_on, **mine}
    earlier = editing.save(session, found, values, version=version, labels=_LABELS)
    if earlier is not None:
        sentence = "skrev i anteckningarna från gruppens möte"
        _note(session, actor, found, "save", sentence, **earlier)
    return found


def add_matter(
    session: Session, *, actor: Actor, meeting_id: int, preparation_id: int
) -> Preparation:
    """Add a round to a group's meeting.

    Raises:
        DomainError: ``group.matter_elsewhere``, ``preparation.none_open``.
    """
    meeting = queries.group_meeting(session, meeting_id)
    found = going_on(queries.preparation(session, preparation_id))
    if found.body_id != meeting.body_id:
        raise DomainError("group.matter_elsewhere")
    found.meeting = meeting
    _note(session, actor, meeting, "add", f"tog upp ärendet {found.application.name}")
    return found


def remove_matter(
    session: Session, *, actor: Actor, meeting_id: int, preparation_id: int
) -> Preparation:
    """Remove a round from a group's meeting; its notes stay with the round.

    Raises:
        DomainError: ``group.matter_elsewhere``, ``preparation.none_open``.
    """
    meeting = queries.group_meeting(session, meeting_id)
    found = going_on(queries.preparation(session, preparation_id))
    if found.meeting_id != meeting.id:
        raise DomainError("group.matter_elsewhere")
    found.meeting = None
    _note(session, actor, meeting, "remove", f"tog bort ärendet {found.application.name}")
    return found


def leave_meeting(preparation: Preparation) -> None:
    """Remove a round that ends undiscussed from the group's upcoming meeting."""
    meeting = preparation.meeting
    treated = preparation.notes or preparation.position
    if meeting is not None and meeting.held_on >= clock.today() and not treated:
        preparation.meeting = None


def make_report(session: Session, *, actor: Actor, meeting_id: int) -> FileVersion:
    """Make the group's report in Word and register it in the case of every matter treated.

    A meeting without matters gets a case of its own. A later report is a new version of the same
    document.

    Raises:
        DomainError: ``group.nobody_present``, ``group.in_future``.
    """
    meeting = queries.group_meeting(session, meeting_id)
    if meeting.held_on > clock.today():
        raise DomainError("group.in_future", day=meeting.held_on.isoformat())
    if not meeting.present:
        raise DomainError("group.nobody_present")
    context = preparation_documents.report_context(session, meeting)
    version = meeting.file_version = files.render_and_store(
        session,
        GRUPPRAPPORT,
        context,
        actor=actor,
        filename=preparation_documents.report_filename(meeting),
        after=meeting.file_version,
    )
    for case_id in _cases(session, actor, meeting, version):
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
    _note(session, actor, meeting, "report", "gjorde rapporten från gruppens möte")
    return version


def _cases(
    session: Session, actor: Actor, meeting: GroupMeeting, version: FileVersion
) -> list[int]:
    found = {case_id_of(one.application) for one in queries.treated(session, meeting.id)}
    found.update(queries.cases_with(session, version.document_id))
    if not found:
        heading = f"Möte i {meeting.body.name} {meeting.held_on.isoformat()}"
        found = {register.open_case(session, actor=actor, heading=heading).id}
    return sorted(found)
