"""Declare a person's duties at coming meetings, so that they can be handed over when the person leaves.

The organisation package shows these on its page for a resignation, and carries out the office's choices. Each ``Duty``
has a query for the meetings or items that it applies to. If a successor can take it over, it also has a ``slot``, which
reads and writes a person's "part" in one such row: the kind of invitation, or just ``HELD``. Otherwise ``advice`` says
what to do. ``outcomes`` are the choices other than a successor: wait for one, drop the duty, or keep it.

With ``is_task=False``, the office gets no task about a missing successor. A duty that ``is_dated`` concerns only
meetings after the person's last day, and is therefore handed over at once.
"""

from typing import Any

from sqlalchemy import Row, delete, select
from sqlalchemy.orm import Session

from app.association.organisation.domain.departures import Outcome
from app.association.organisation.services.duties import HELD, Duty, SoleHolder
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.models import AgendaItem, Invitee, ItemAuthor, Meeting
from app.meetings.agenda.queries.summons import guests


class _GuestSlot:
    """Reads and writes a person's invitation to the meeting ``row_id``. A part of None removes it."""

    def get(self, session: Session, row_id: int, person_id: int) -> str | None:
        part = session.scalar(select(Invitee.part).filter_by(meeting_id=row_id, person_id=person_id))
        return part.value if part else None

    def put(self, session: Session, _actor: Actor | None, row_id: int, person_id: int, part: str | None, /) -> None:
        if part is None:
            session.execute(delete(Invitee).filter_by(meeting_id=row_id, person_id=person_id))
        elif self.get(session, row_id, person_id) is None:
            session.add(Invitee(meeting_id=row_id, person_id=person_id, part=InviteePart(part)))


class _AuthorSlot:
    """Reads and writes whether a person is co-author of the item ``row_id``. A part of None removes it."""

    def get(self, session: Session, row_id: int, person_id: int) -> str | None:
        return HELD if session.get(ItemAuthor, (row_id, person_id)) else None

    def put(self, session: Session, _actor: Actor | None, row_id: int, person_id: int, part: str | None, /) -> None:
        if part is None:
            session.execute(delete(ItemAuthor).filter_by(agenda_item_id=row_id, person_id=person_id))
        else:
            session.merge(ItemAuthor(agenda_item_id=row_id, person_id=person_id))


def _describe_meeting(row: Row[*tuple[Any, ...]]) -> PanelLink:
    return PanelLink(f"{row.body} {row.day.text}", f"/sammantraden/{row.day.slug}")


def _describe_item(row: Row[*tuple[Any, ...]]) -> PanelLink:
    return PanelLink(row.heading, f"/sammantraden/{row.day.slug}/dagordning/{row.row_id}", row.day.text)


def _is_unopened(session: Session, meeting_id: int) -> bool:
    return session.get_one(Meeting, meeting_id).state in AGENDA_OPEN


def list_duties() -> list[Duty]:
    return [
        Duty(
            key="convener",
            heading="Sammankallande",
            select_open=guests.select_convened_by,
            describe=_describe_meeting,
            column=Meeting.convener_id,
            advice="Med Ingen ännu kallar den som har samma uppdrag den dagen, "
            "och vice ordföranden om ordförande saknas.",
            slot=SoleHolder(Meeting.convener_id),  # a column that holds one person
            subject=Meeting,
            outcomes=(Outcome.WAIT, Outcome.DROP),
            is_dated=True,
            is_still_open=_is_unopened,
        ),
        Duty(
            key="guest",
            heading="Inbjudningar till sammanträden",
            select_open=guests.select_guest_invitations,
            describe=_describe_meeting,
            column=Invitee.person_id,
            slot=_GuestSlot(),
            subject=Meeting,
            outcomes=(Outcome.DROP, Outcome.KEEP),
            is_task=False,  # somebody who has left may be invited on purpose
            is_dated=True,
            is_still_open=_is_unopened,
        ),
        Duty(
            key="author",
            heading="Medförfattarskap",
            select_open=guests.select_authored_items,
            describe=_describe_item,
            column=ItemAuthor.person_id,
            slot=_AuthorSlot(),
            subject=AgendaItem,
            needs_login=True,
        ),
        Duty(
            key="presenter",
            heading="Föredragande",
            select_open=guests.select_presented_items,
            describe=_describe_item,
            advice="Namnet står kvar på dagordningen. Öppna punkten och ange en annan föredragande.",
            is_task=False,
        ),
        Duty(
            key="summoned",
            heading="Kallelser till kansliet",
            select_open=guests.select_office_invitations,
            describe=_describe_meeting,
            advice="Den som har uppdraget på sammanträdesdagen kallas. En skickad kallelse behöver revideras.",
            is_task=False,
        ),
    ]
