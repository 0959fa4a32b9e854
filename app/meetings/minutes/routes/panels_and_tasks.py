"""The panels and tasks that minutes add to a meeting's page, a case's page and Att göra."""

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.charter import Charter
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.matters import CasePanel, DecisionCited
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.http import ui
from app.meetings.agenda.domain.meeting.not_held import NOT_HELD_WORD, describe_comers
from app.meetings.agenda.domain.meeting.panels import Panel, PanelLack
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.policies import READ_AGENDA
from app.meetings.minutes import policies, queries
from app.meetings.minutes.domain.lifecycle.adjournment_days import format_moment
from app.meetings.minutes.domain.signatures.signing_deadline import attestation_dates
from app.meetings.minutes.domain.terms import ATTESTED, format_label, label_to_anchor
from app.meetings.minutes.queries import draft_rows, frozen_versions
from app.meetings.minutes.queries.draft_rows import TreatmentRow
from app.meetings.minutes.queries.frozen_versions import RecordVersion, SigningRow
from app.meetings.minutes.routes import may_read_meeting_pages
from app.meetings.minutes.routes.signatures.immediate_attestation import list_immediate_tasks

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import Adjournment

_WRITTEN = frozenset({MeetingState.MINUTES_DRAFTING, MeetingState.FROZEN, *ATTESTED})
_SIGN_LABEL = "Läs och justera"


def build_minutes_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting page's panel with links to the minutes and missing signatures."""
    if meeting.state is MeetingState.IN_SESSION:
        # Those who write have the big screen under Protokoll.
        links = () if actor.may(policies.WRITE_MINUTES, meeting) else (_build_wall_link(meeting),)
        return Panel(heading="I rummet", links=links, notice=_describe_resumption(session, meeting))
    if meeting.not_held_cause:
        return Panel(
            notice=describe_comers([row.person.name for row in draft_rows.list_attendances(session, meeting.id)])
        )
    frozen = meeting.state is MeetingState.FROZEN
    rows = frozen_versions.list_signing_status(session, meeting.id) if frozen else []
    if meeting.state not in _WRITTEN or not actor.may(policies.READ_MINUTES, meeting):
        if not _awaits_own_signature(rows, actor):
            return Panel()
        href = url_for("signing.attestation", day=meeting.day)
        return Panel(
            remaining_tasks=(PanelLink(f"{_SIGN_LABEL} protokollet", href, _describe_signing_progress(rows, actor)),)
        )
    return Panel(
        heading="Protokoll",
        links=tuple(_list_minutes_links(meeting, actor)),
        lacks=tuple(_list_missing_signatures(session, meeting, rows)),
        next_text=_describe_signing_progress(rows, actor) if frozen else "",
        next_label="Läs och justera protokollet" if _awaits_own_signature(rows, actor) else "",
    )


def _describe_resumption(session: Session, meeting: Meeting) -> str:
    """Say when a meeting that is adjourned to another day goes on; empty once that day has passed."""
    for row in draft_rows.list_day_adjournments(session, [meeting.id] if meeting.ends_on else []):
        if row.resumes_on and row.resumes_on >= clock.today():
            return f"Sammanträdet är ajournerat och återupptas {format_moment(row.resumes_on, row.ends_at)}."
    return ""


def _build_wall_link(meeting: Meeting) -> PanelLink:
    return PanelLink("Storbildsvy", url_for("minutes.wall", day=meeting.day), "Visar ärendet på en projektor")


def list_room_links(meeting: Meeting) -> list[PanelLink]:
    """List the other pages of those who write the minutes, each with what it is for."""
    day = meeting.day
    links = [
        PanelLink("Närvaro", url_for("minutes.attendance", day=day), "Vilka som deltar, kommer och går"),
        PanelLink("Mötesläge", url_for("minutes.room", day=day), "Skriv en paragraf i taget, också utan nät"),
    ]
    if meeting.state is MeetingState.IN_SESSION:
        links.append(PanelLink("Ordförandeläge", url_for("minutes.lead", day=day), "Stöd för den som leder mötet"))
        if may_read_meeting_pages(meeting):
            links.append(_build_wall_link(meeting))
    return links


_STATES = {MeetingState.MINUTES_DRAFTING: ("Utkast", "draft"), MeetingState.FROZEN: ("Låst", "locked")}


def _list_minutes_links(meeting: Meeting, actor: Actor) -> list[PanelLink]:
    day = meeting.day
    state_label, kind = _STATES.get(meeting.state, ("Justerat", "done"))
    links = [
        PanelLink("Läs protokollet", url_for("minutes.read", day=day), state=state_label, kind=kind),
        PanelLink("Hämta protokollet som Word", url_for("minutes.word", day=day)),
    ]
    is_draft = meeting.state is MeetingState.MINUTES_DRAFTING
    if not is_draft:
        links.append(PanelLink("Justering", url_for("signing.attestation", day=day)))
    elif actor.may(policies.WRITE_MINUTES, meeting):
        links.insert(0, PanelLink("Skriv protokollet", url_for("minutes.edit", day=day)))
    if is_draft and actor.may(policies.FREEZE_MINUTES, meeting):
        links.append(PanelLink("Lås protokollet", url_for("minutes.freeze", day=day)))
    if meeting.state in ATTESTED and actor.may(policies.TAKE_EXTRACTS, meeting):
        links.append(PanelLink("Protokollsutdrag", url_for("minutes.extracts", day=day)))
    return links


def _list_missing_signatures(session: Session, meeting: Meeting, rows: Sequence[SigningRow]) -> list[PanelLack]:
    """List a warning for each missing signature; marked late after the deadline (rule K7)."""
    waiting = [row for row in rows if not row.signed]
    if not waiting:
        return []
    late = attestation_dates(waiting[0].over_on, settings_queries.get_charter(session)).late(clock.today())
    href = url_for("signing.attestation", day=meeting.day)
    kind = "late" if late else "warning"
    return [PanelLack(f"{row.name} har inte justerat", href, kind) for row in waiting]


def _awaits_own_signature(rows: Sequence[SigningRow], actor: Actor) -> bool:
    """Return whether the user's own signature is still missing."""
    return any(row.person_id == actor.person_id and not row.signed for row in rows)


def _describe_signing_progress(rows: Sequence[SigningRow], actor: Actor) -> str:
    if _awaits_own_signature(rows, actor):
        return "Protokollet väntar på din justering."
    return f"{sum(row.signed for row in rows)} av {len(rows)} har justerat protokollet."


def list_minutes_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the user's tasks to write or sign minutes, and the office's follow-ups (rule K7)."""
    rows = frozen_versions.list_waiting_signatures(session)
    is_office = actor.may(policies.FREEZE_MINUTES)
    unfinished_days = draft_rows.map_unfinished_minutes(session, None if is_office else actor.person_id)
    charter = settings_queries.get_charter(session) if rows or unfinished_days else Charter()
    tasks = []
    for day, ended_on in unfinished_days.items():
        dates = attestation_dates(ended_on, charter)
        text = f"Skriv klart protokollet från den {ui.long_date(day)}"
        tasks.append(Task(text, url_for("minutes.edit", day=day), dates.last_day, f"ska vara justerat {dates.rule}"))
    if is_office and unfinished_days:
        tasks += [
            _build_resumption_task(*row, today) for row in draft_rows.list_unannounced_resumptions(session, today)
        ]
    for row in rows:
        dates = attestation_dates(row.over_on, charter)
        subject = f"protokollet från den {ui.long_date(row.held_on)}"
        due = url_for("signing.attestation", day=row.held_on), dates.last_day, dates.rule
        if row.is_transcript:  # all have signed, so there is one task, and only for the office
            task = Task(f"Registrera det undertecknade {subject}", url_for("signing.attestation", day=row.held_on))
            if is_office and task not in tasks:
                tasks.append(task)
        elif is_office and row.is_gone:
            text = f"{row.name} har slutat eller har ett stängt konto. Ordna justeringen av {subject}"
            href = url_for("minutes.replace_signer", day=row.held_on, person=row.person_id)
            tasks.append(Task(text, href, dates.last_day, dates.rule))
        elif row.number is not None:
            tasks += list_immediate_tasks(row, actor, charter)
        elif row.person_id == actor.person_id:
            tasks.append(Task(f"Justera {subject}", *due, mine=True, act=_SIGN_LABEL))
        elif is_office:
            verb = "har inte justerat" if today >= dates.remind_on else "ska justera"
            tasks.append(Task(f"{row.name} {verb} {subject}", *due, others=True))
    return tasks


def _build_resumption_task(day: date, row: Adjournment, today: date) -> Task:
    verb = "inte återupptas" if row.is_called_off else "återupptas"
    text = f"Meddela de kallade att sammanträdet {verb} den {ui.long_date(row.resumes_on or today)}"
    if row.is_called_off:
        return Task(text, url_for("minutes.call_off_resumption", day=day), today)
    return Task(text, url_for("minutes.adjourn_to_day", day=day, andra=row.id), today)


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


def map_citation_urls(session: Session, actor: Actor, cited: Collection[DecisionCited]) -> dict[DecisionCited, str]:
    """Return the URL of each cited § whose minutes the user may read (rule O5)."""
    record_ids = {citation.record_id for citation in cited if citation.record_id}
    versions = frozen_versions.list_versions_of_records(session, record_ids) if record_ids else []
    versions_by_record = {row.record_id: row for row in versions}
    return {
        citation: url
        for citation in cited
        if citation.record_id in versions_by_record
        and (url := _build_citation_url(versions_by_record[citation.record_id], citation.paragraph_label, actor))
    }


def _build_citation_url(record_version: RecordVersion, paragraph_label: str, actor: Actor) -> str:
    """Return the URL of a § in the minutes or in its own document; empty if unreadable."""
    meeting = record_version.version.meeting
    if record_version.number is not None:
        may_read = actor.may(policies.READ_IMMEDIATE, record_version.version)
        return url_for("minutes.immediate", day=meeting.day, number=record_version.number) if may_read else ""
    may_read = actor.may(policies.READ_MINUTES, meeting)
    return url_for("minutes.read", day=meeting.day, _anchor=label_to_anchor(paragraph_label)) if may_read else ""


def build_treatment_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel of meetings about the case that the user may read (rule O5)."""
    rows = [row for row in draft_rows.list_case_treatments(session, case.id) if actor.may(READ_AGENDA, row.meeting)]
    if not rows:
        return CasePanel()
    charter = settings_queries.get_charter(session)
    immediate = _map_immediate_signed(session, rows, actor)
    has_been_held = any(row.meeting.state in _HELD for row in rows)
    heading = "Behandlat vid" if has_been_held else "Tas upp vid"
    return CasePanel(heading, tuple(_build_treatment_link(row, actor, charter, immediate) for row in rows))


def _map_immediate_signed(session: Session, rows: Sequence[TreatmentRow], actor: Actor) -> dict[tuple[int, int], bool]:
    """Map (meeting id, number) of readable §§ frozen alone to whether all have signed (IMM).

    Only for meetings whose whole minutes are not yet frozen.
    """
    unfrozen_meeting_ids = {
        row.meeting.id for row in rows if row.number is not None and row.meeting.state not in _NUMBERED
    }
    return {
        (meeting_id, version.paragraph_number or 0): not version.waiting
        for meeting_id in unfrozen_meeting_ids
        for version in queries.list_immediate_versions(session, meeting_id)
        if actor.may(policies.READ_IMMEDIATE, version)
    }


def _build_treatment_link(
    row: TreatmentRow, actor: Actor, charter: Charter, immediate: Mapping[tuple[int, int], bool]
) -> PanelLink:
    meeting, number = row.meeting, row.number or 0
    text = f"{meeting.body.name} {ui.long_date(meeting.day)}"
    href = url_for("meetings.workspace", day=meeting.day)
    state_label, kind = _CASE_PANEL_STATES.get(meeting.state, _ON_THE_AGENDA)
    if meeting.not_held_cause:
        state_label = NOT_HELD_WORD
    may_read = meeting.state in _NUMBERED and actor.may(policies.READ_MINUTES, meeting)
    by_itself = (meeting.id, number) in immediate
    if number and (may_read or by_itself):
        year = meeting.day.year
        paragraph_label = format_label(charter.get_paragraph_pattern(meeting.body_id, year), number, year)
        text = f"{text}, {paragraph_label}"
        href = url_for("minutes.read", day=meeting.day, _anchor=label_to_anchor(paragraph_label))
    if by_itself:
        href = url_for("minutes.immediate", day=meeting.day, number=number)
        state_label, kind = ("Justerat", "done") if immediate[meeting.id, number] else ("Inte justerat", "locked")
    return PanelLink(text, href, note=row.heading, state=state_label, kind=kind)
