"""The panels and tasks that minutes add to a meeting's page, a case's page and Att göra."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import Charter
from app.association.register.domain import CasePanel, DecisionCited
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Task
from app.kernel.http import ui
from app.meetings.agenda.domain import MeetingState, Panel, PanelLack, PanelLink
from app.meetings.agenda.policies import READ_AGENDA
from app.meetings.minutes import policies, queries
from app.meetings.minutes.domain.freezing import AttestationDates, attestation_dates
from app.meetings.minutes.domain.terms import ATTESTED, anchor, label
from app.meetings.minutes.queries import writing
from app.meetings.minutes.queries.frozen import (
    SigningRow,
    VersionBehind,
    signing,
    versions_behind,
    waiting_signatures,
)
from app.meetings.minutes.queries.writing import TreatmentRow
from app.meetings.minutes.routes.immediate import immediate_tasks

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.meetings.agenda.models import Meeting

_WRITTEN = frozenset({MeetingState.MINUTES_DRAFTING, MeetingState.FROZEN, *ATTESTED})
_ACT = "Läs och justera"


def minutes_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting page's panel with links to the minutes and missing signatures."""
    if meeting.state is MeetingState.IN_SESSION:
        return _in_session(meeting, writes=actor.may(policies.WRITE_MINUTES, meeting))
    frozen = meeting.state is MeetingState.FROZEN
    rows = signing(session, meeting.id) if frozen else []
    if meeting.state not in _WRITTEN or not actor.may(policies.READ_MINUTES, meeting):
        if not _signs(rows, actor):
            return Panel()
        href = url_for("signing.attestation", day=meeting.day)
        return Panel(own=(PanelLink(f"{_ACT} protokollet", href, _next_text(rows, actor)),))
    return Panel(
        heading="Protokoll",
        links=tuple(_links(meeting, actor)),
        lacks=tuple(_lacks(session, meeting, rows)),
        next_text=_next_text(rows, actor) if frozen else "",
        next_label="Läs och justera protokollet" if _signs(rows, actor) else "",
    )


def _in_session(meeting: Meeting, *, writes: bool) -> Panel:
    """Build the panel for a meeting in session: the writers' links, and the big screen."""
    wall = PanelLink("Storbildsvy", url_for("minutes.wall", day=meeting.day))
    heading = "Protokoll" if writes else "I rummet"
    return Panel(heading=heading, links=(*(_writing(meeting) if writes else ()), wall))


def _writing(meeting: Meeting) -> list[PanelLink]:
    day = meeting.day
    leads = [PanelLink("Ordförandeläge", url_for("minutes.lead", day=day))]
    return [
        *(leads if meeting.state is MeetingState.IN_SESSION else ()),
        PanelLink("Mötesläge", url_for("minutes.room", day=day)),
        PanelLink("Närvaro", url_for("minutes.attendance", day=day)),
        PanelLink("Skriv protokollet", url_for("minutes.edit", day=day)),
    ]


_STATES = {
    MeetingState.MINUTES_DRAFTING: ("Utkast", "draft"),
    MeetingState.FROZEN: ("Låst", "locked"),
}


def _links(meeting: Meeting, actor: Actor) -> list[PanelLink]:
    day = meeting.day
    word, kind = _STATES.get(meeting.state, ("Justerat", "done"))
    found = [
        PanelLink("Läs protokollet", url_for("minutes.read", day=day), state=word, kind=kind),
        PanelLink("Protokollet som Word", url_for("minutes.word", day=day)),
    ]
    draft = meeting.state is MeetingState.MINUTES_DRAFTING
    if not draft:
        found.append(PanelLink("Justering", url_for("signing.attestation", day=day)))
    elif actor.may(policies.WRITE_MINUTES, meeting):
        found = [*_writing(meeting), *found]
    if draft and actor.may(policies.FREEZE_MINUTES, meeting):
        found.append(PanelLink("Lås protokollet", url_for("minutes.freeze", day=day)))
    if meeting.state in ATTESTED and actor.may(policies.TAKE_EXTRACTS, meeting):
        found.append(PanelLink("Protokollsutdrag", url_for("minutes.extracts", day=day)))
    return found


def _lacks(session: Session, meeting: Meeting, rows: Sequence[SigningRow]) -> list[PanelLack]:
    """List a warning for each missing signature; marked late after the deadline (rule K7)."""
    waiting = [row for row in rows if not row.signed]
    if not waiting:
        return []
    late = attestation_dates(waiting[0].over_on, organisation.get_charter(session)).late(
        clock.today()
    )
    href = url_for("signing.attestation", day=meeting.day)
    kind = "late" if late else "warning"
    return [PanelLack(f"{row.name} har inte justerat", href, kind) for row in waiting]


def _signs(rows: Sequence[SigningRow], actor: Actor) -> bool:
    """Return whether the user's own signature is still missing."""
    return any(row.person_id == actor.person_id and not row.signed for row in rows)


def _next_text(rows: Sequence[SigningRow], actor: Actor) -> str:
    if _signs(rows, actor):
        return "Protokollet väntar på din justering."
    return f"{sum(row.signed for row in rows)} av {len(rows)} har justerat protokollet."


def minutes_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the user's tasks to write or sign minutes, and the office's follow-ups (rule K7)."""
    rows = waiting_signatures(session)
    office = actor.may(policies.FREEZE_MINUTES)
    days = writing.unfinished(session, None if office else actor.person_id)
    charter = organisation.get_charter(session) if rows or days else Charter()
    found = [_write(day, attestation_dates(over, charter)) for day, over in days.items()]
    for row in rows:
        dates = attestation_dates(row.over_on, charter)
        what = f"protokollet från den {ui.long_date(row.held_on)}"
        due = url_for("signing.attestation", day=row.held_on), dates.last_day, dates.rule
        if row.number is not None:
            found += immediate_tasks(row, actor, charter)
        elif row.person_id == actor.person_id:
            found.append(Task(f"Justera {what}", *due, mine=True, act=_ACT))
        elif office:
            verb = "har inte justerat" if today >= dates.remind_on else "ska justera"
            found.append(Task(f"{row.name} {verb} {what}", *due, others=True))
    return found


def _write(held_on: date, dates: AttestationDates) -> Task:
    return Task(
        f"Skriv klart protokollet från den {ui.long_date(held_on)}",
        url_for("minutes.edit", day=held_on),
        dates.last_day,
        f"ska vara justerat {dates.rule}",
    )


_NUMBERED = ATTESTED | {MeetingState.FROZEN}
_HELD = _NUMBERED | {MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING}
_ON_THE_AGENDA = ("På dagordningen", "coming")
_CASE_PANEL_STATES = {
    MeetingState.IN_SESSION: ("Sammanträdet pågår", "current"),
    MeetingState.MINUTES_DRAFTING: ("Protokollet skrivs", "draft"),
    MeetingState.FROZEN: ("Inte justerat", "locked"),
    MeetingState.CANCELLED: ("Inställt", "rejected"),
    **dict.fromkeys(ATTESTED, ("Justerat", "done")),
}


def decision_places(
    session: Session, actor: Actor, cited: Collection[DecisionCited]
) -> dict[DecisionCited, str]:
    """Return the URL of each cited § whose minutes the user may read (rule O5)."""
    behind = {
        row.record_id: row for row in versions_behind(session, {one.record_id for one in cited})
    }
    return {
        one: place
        for one in cited
        if one.record_id in behind
        and (place := _place(behind[one.record_id], one.paragraph_label, actor))
    }


def _place(behind: VersionBehind, name: str, actor: Actor) -> str:
    """Return the URL of a § in the minutes or in its own document; empty if unreadable."""
    meeting = behind.version.meeting
    if behind.number is not None:
        may = actor.may(policies.READ_IMMEDIATE, behind.version)
        return url_for("minutes.immediate", day=meeting.day, number=behind.number) if may else ""
    may = actor.may(policies.READ_MINUTES, meeting)
    return url_for("minutes.read", day=meeting.day, _anchor=anchor(name)) if may else ""


def treatment_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel of meetings about the case that the user may read (rule O5)."""
    rows = [
        row for row in writing.treatments(session, case.id) if actor.may(READ_AGENDA, row.meeting)
    ]
    if not rows:
        return CasePanel()
    charter = organisation.get_charter(session)
    immediate = _immediate(session, rows, actor)
    met = any(row.meeting.state in _HELD for row in rows)
    heading = "Behandlat vid" if met else "Tas upp vid"
    return CasePanel(heading, tuple(_link(row, actor, charter, immediate) for row in rows))


def _immediate(
    session: Session, rows: Sequence[TreatmentRow], actor: Actor
) -> dict[tuple[int, int], bool]:
    """Map (meeting id, number) of readable §§ frozen alone to whether all have signed (IMM).

    Only for meetings whose whole minutes are not yet frozen.
    """
    waiting = {
        row.meeting.id
        for row in rows
        if row.number is not None and row.meeting.state not in _NUMBERED
    }
    return {
        (meeting_id, one.paragraph_number or 0): not one.waiting
        for meeting_id in waiting
        for one in queries.immediate_versions(session, meeting_id)
        if actor.may(policies.READ_IMMEDIATE, one)
    }


def _link(
    row: TreatmentRow, actor: Actor, charter: Charter, immediate: Mapping[tuple[int, int], bool]
) -> PanelLink:
    meeting, number = row.meeting, row.number or 0
    text = f"{meeting.body.name} {ui.short_date(meeting.day)}"
    href = url_for("meetings.workspace", day=meeting.day)
    word, kind = _CASE_PANEL_STATES.get(meeting.state, _ON_THE_AGENDA)
    read = meeting.state in _NUMBERED and actor.may(policies.READ_MINUTES, meeting)
    by_itself = (meeting.id, number) in immediate
    if number and (read or by_itself):
        year = meeting.day.year
        name = label(charter.get_paragraph_pattern(meeting.body_id, year), number, year)
        text = f"{text}, {name}"
        href = url_for("minutes.read", day=meeting.day, _anchor=anchor(name))
    if by_itself:
        href = url_for("minutes.immediate", day=meeting.day, number=number)
        word, kind = (
            ("Justerat", "done") if immediate[meeting.id, number] else ("Inte justerat", "locked")
        )
    return PanelLink(text, href, note=row.heading, state=word, kind=kind)
