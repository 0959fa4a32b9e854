"""The whole minutes of a meeting as frozen facts, in few statements."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import count
from operator import attrgetter
from typing import Any

from sqlalchemy import exists, literal, or_, select, union, union_all
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.accounts.models import Person
from app.association.organisation.domain.board_size import NO_FIXED_SIZE, BoardSize
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.domain.charter import Charter
from app.association.organisation.models import MemberOrganisation
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.rulings import MatterRuling
from app.association.register.models import Case
from app.documents.files.models import FileVersion
from app.kernel.database import counters, db, memo
from app.kernel.database.audit_log import StateChange
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.items.agenda import ItemKind, compute_item_labels
from app.meetings.agenda.domain.meeting.states import MeetingEvent
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, ProposalClause
from app.meetings.agenda.queries.annexes.annex_withdrawal import is_withdrawn
from app.meetings.minutes import models
from app.meetings.minutes.domain import facts
from app.meetings.minutes.domain.attendance.presence import Attendee, Change
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.terms import Mode, OptionKind, counter_name, format_label, series_of
from app.meetings.minutes.queries.draft_rows import list_adjournments, list_attendance_changes
from app.meetings.minutes.queries.frozen_versions import map_immediate_facts

_TABLES: dict[str, type[Any]] = {
    "motions": models.Motion,
    "propositions": models.Proposition,
    "ballots": models.Ballot,
    "not_taking_part": models.NonParticipation,
    "dissents": models.Dissent,
    "statements": models.Statement,
}

_EAGER_LOADS: dict[str, list[Any]] = {
    "motions": [models.Motion.movers],
    "ballots": [models.Ballot.votes, models.Ballot.candidates],
}


@prepared
def _select_kinds(*, meeting_id: int) -> Statement:
    """Select the names of the kinds of act (motions, ballots, ...) that a meeting has."""
    paragraph_ids = select(models.Paragraph.id).where(models.Paragraph.meeting_id == meeting_id)
    selects = [select(literal(kind)).where(table.paragraph_id.in_(paragraph_ids)) for kind, table in _TABLES.items()]
    return union(*selects)


def load_deliberations(session: Session, meeting_id: int) -> dict[int, facts.Deliberation]:
    """Return each §'s motions, ballots and other acts by § id; §§ without any are left out.

    One statement for an ordinary meeting; one to three more for each kind of act that occurs.
    """
    kinds = execute(session, _select_kinds(meeting_id=meeting_id)).scalars().all()
    acts_by_paragraph: dict[int, dict[str, tuple[Any, ...]]] = {}
    for kind in kinds:
        rows = execute(session, _select_of_kind(kind, meeting_id=meeting_id)).scalars()
        for paragraph_id, acts in _group_pairs((row.paragraph_id, _CONVERTERS[kind](row)) for row in rows).items():
            acts_by_paragraph.setdefault(paragraph_id, {})[kind] = tuple(acts)
    return {paragraph_id: facts.Deliberation(**parts) for paragraph_id, parts in acts_by_paragraph.items()}


@prepared
def _select_of_kind(kind: str, *, meeting_id: int) -> Statement:
    """Select a meeting's acts of one kind, in their order."""
    table = _TABLES[kind]
    order = [table.attendance_id] if table is models.NonParticipation else [table.id]
    if hasattr(table, "position"):
        order = [table.position, *order]
    if table is models.Ballot:
        order = [models.Ballot.put_before.is_(None), models.Ballot.put_before, *order]
    return (
        select(table)
        .join(models.Paragraph, models.Paragraph.id == table.paragraph_id)
        .where(models.Paragraph.meeting_id == meeting_id)
        .order_by(*order)
        .options(*map(selectinload, _EAGER_LOADS.get(kind, ())))
    )


def _to_ballot_facts(row: models.Ballot) -> facts.BallotFacts:
    votes = tuple((vote.attendance_id, vote.choice) for vote in row.votes)
    candidates = tuple(facts.CandidateFacts(candidate.name, candidate.votes) for candidate in row.candidates)
    yes, no = _to_option(row.yes_kind, row.yes_motion_id), _to_option(row.no_kind, row.no_motion_id)
    return db.from_row(facts.BallotFacts, row, votes=votes, candidates=candidates, yes=yes, no=no)


def _to_option(kind: OptionKind | None, motion_id: int | None) -> facts.Option | None:
    return facts.Option(kind, motion_id) if kind else None


def _to_motion_facts(row: models.Motion) -> facts.MotionFacts:
    return db.from_row(
        facts.MotionFacts,
        row,
        movers=tuple(mover.id for mover in row.movers),
        keys=tuple(row.part_keys or ()),
        ruling=MatterRuling.from_json(row.ruling),
        ending=Ending.from_json(row.ending) if row.ending else None,
    )


def _to_proposition_facts(row: models.Proposition) -> facts.PropositionFacts:
    winner = _to_option(row.winner_kind, row.winner_motion_id)
    loser = _to_option(row.loser_kind, row.loser_motion_id)
    return db.from_row(facts.PropositionFacts, row, winner=winner, loser=loser)


_CONVERTERS: dict[str, Callable[[Any], Any]] = {
    "motions": _to_motion_facts,
    "propositions": _to_proposition_facts,
    "ballots": _to_ballot_facts,
    "not_taking_part": lambda row: row.attendance_id,
    "dissents": lambda row: db.from_row(facts.DissentFacts, row, attendee_id=row.attendance_id),
    "statements": lambda row: db.from_row(facts.StatementFacts, row, attendee_id=row.attendance_id),
}


def has_any_act(session: Session, paragraph_id: int) -> bool:
    """Return whether a § has any motion, proposition, ballot, opt-out, dissent or statement."""
    selects = [select(table.paragraph_id).where(table.paragraph_id == paragraph_id) for table in _TABLES.values()]
    return session.scalar(select(union_all(*selects).exists())) is True


def has_deliberation(session: Session, paragraph_id: int) -> bool:
    """Return whether a § has any motion, proposition or ballot."""
    tables = (models.Motion, models.Proposition, models.Ballot)
    selects = [select(table.id).where(table.paragraph_id == paragraph_id) for table in tables]
    return session.scalar(select(union_all(*selects).exists())) is True


def is_named_in_deliberations(session: Session, attendance_id: int) -> bool:
    """Return whether an attendee has moved, voted, opted out, dissented or made a statement."""
    selects = [
        select(column.label("who")).where(column == attendance_id)
        for column in (
            models.motion_mover.c.attendance_id,
            models.Vote.attendance_id,
            models.NonParticipation.attendance_id,
            models.Dissent.attendance_id,
            models.Statement.attendance_id,
        )
    ]
    return session.scalar(select(union_all(*selects).exists())) is True


def find_minutes(session: Session, meeting_id: int) -> models.Minutes | None:
    """Return the minutes row of a meeting, or None before the meeting has been opened."""
    return session.scalar(select(models.Minutes).where(models.Minutes.meeting_id == meeting_id))


@prepared
def _select_minutes(*, meeting_id: int) -> Statement:
    load_meeting = joinedload(models.Minutes.meeting).options(joinedload(Meeting.body), joinedload(Meeting.case))
    return select(models.Minutes).where(models.Minutes.meeting_id == meeting_id).options(load_meeting)


def load_minutes(session: Session, meeting_id: int) -> facts.MinutesFacts:
    """Load a meeting's complete minutes as facts; raises NotFound before it is opened.

    Ten statements, whatever the number of people and §§; one more while §§ lack numbers, one if
    items were taken out of order, one if a § is attested at once, some if there were motions,
    ballots, dissents or statements. Memoized.
    """
    return memo.memoize(session, f"minutes of {meeting_id}", lambda: _load_minutes(session, meeting_id))


def _load_minutes(session: Session, meeting_id: int) -> facts.MinutesFacts:
    minutes = db.or_404(execute(session, _select_minutes(meeting_id=meeting_id)).scalar())
    charter, size = _load_charter_and_size(session, minutes.meeting)
    paragraphs = _load_paragraphs(session, minutes.meeting, charter)
    places = {paragraph.id: paragraph.place for paragraph in paragraphs}
    breaks = [
        db.from_row(facts.DayBreak if row.resumes_on else facts.Break, row, place=places[row.paragraph_id])
        for row in list_adjournments(session, meeting_id)
    ]
    attendees = _load_attendees(session, meeting_id, places)
    return _build_minutes(minutes, charter, size, paragraphs, attendees, breaks)


@prepared
def _select_paragraph_surroundings(*, paragraph_id: int) -> Statement:
    """Select a §'s minutes and proposal: a row per proposed att-sats, and one if none."""
    paragraph, version = models.Paragraph, models.MinutesVersion
    is_frozen = exists().where(version.paragraph_id == paragraph.id, version.voided_at.is_(None))
    has_acts = (exists().where(table.paragraph_id == paragraph.id) for table in _TABLES.values())
    return (
        select(
            models.Minutes,
            or_(is_frozen, *has_acts).label("needs_whole"),
            AgendaItem.ruling.label("proposed_ruling"),
            ProposalClause.text.label("proposed_clause"),
        )
        .select_from(paragraph)
        .join(models.Minutes, models.Minutes.meeting_id == paragraph.meeting_id)
        .outerjoin(AgendaItem, AgendaItem.id == paragraph.agenda_item_id)
        .outerjoin(ProposalClause, ProposalClause.agenda_item_id == AgendaItem.id)
        .where(paragraph.id == paragraph_id)
        .order_by(ProposalClause.position)
    )


def load_single_paragraph(session: Session, row: models.Paragraph) -> facts.MinutesFacts | None:
    """Load minutes facts with only this §; None if it has any act or is frozen.

    They are enough to compute its decision: the § has place 1 and no number or annexes, and there
    is no roster. Motions, votes and the like depend on who was there, so they need the whole
    minutes.
    """
    rows = execute(session, _select_paragraph_surroundings(paragraph_id=row.id)).all()
    if not rows or rows[0].needs_whole:
        return None
    paragraph = db.from_row(
        facts.ParagraphFacts,
        row,
        place=1,
        number=0,
        clauses=row.texts,
        proposal=tuple(joined_row.proposed_clause for joined_row in rows if joined_row.proposed_clause is not None),
        proposed_ruling=MatterRuling.from_json(rows[0].proposed_ruling),
        **_convert_written(row),
    )
    minutes = rows[0].Minutes
    return _build_minutes(minutes, *_load_charter_and_size(session, minutes.meeting), (paragraph,))


def _load_charter_and_size(session: Session, meeting: Meeting) -> tuple[Charter, BoardSize]:
    """Return the charter and the number of seats, as they apply to the meeting's body and day."""
    register = settings_queries.get_board_register(session)
    if meeting.body.kind is BodyKind.BOARD:
        return register.charter, register.count_seats(meeting.held_on)
    return register.charter.adapt_to_body(meeting.body.name), NO_FIXED_SIZE


def _build_minutes(
    minutes: models.Minutes,
    charter: Charter,
    size: BoardSize,
    paragraphs: tuple[facts.ParagraphFacts, ...],
    attendees: tuple[Attendee, ...] = (),
    breaks: Sequence[object] = (),
) -> facts.MinutesFacts:
    meeting = minutes.meeting
    seated = sum(person.seated for person in attendees)
    day_breaks = sorted((each for each in breaks if isinstance(each, facts.DayBreak)), key=attrgetter("place"))
    return db.from_row(
        facts.MinutesFacts,
        minutes,
        minutes_id=minutes.id,
        version=minutes.version_id,
        state=meeting.state,
        body_id=meeting.body_id,
        body_name=meeting.body.name,
        held_on=meeting.day,
        starts_at=meeting.starts_at,
        ends_at=meeting.ends_at,
        ends_on=meeting.ends_on,
        place=minutes.place or meeting.place,
        case_id=meeting.case_id,
        case_number=meeting.case.number,
        charter=charter,
        seats=max(size.seats, seated),
        seats_are_proposed=not size.is_confirmed,
        vacant_member_ids=size.vacant_member_ids,
        series=series_of(meeting.body_id, meeting.held_on.year),
        kept_at=minutes.kept_at or charter.minutes_kept_at,
        is_remote=meeting.is_remote,
        has_link=bool(meeting.digital_link),
        breaks=tuple(each for each in breaks if isinstance(each, facts.Break)),
        day_breaks=tuple(each for each in day_breaks if not each.is_called_off),
        called_off=next((each for each in day_breaks if each.is_called_off), None),
        attendees=tuple(map(_move_out_of_room, attendees)) if meeting.is_remote else attendees,
        paragraphs=paragraphs,
    )


def _move_out_of_room(person: Attendee) -> Attendee:
    """Return an attendee of a wholly remote meeting, which has no room (rule F16)."""
    return replace(person, mode=Mode.VIDEO) if person.mode is Mode.IN_ROOM else person


@prepared
def _select_attendees(*, meeting_id: int) -> Statement:
    return (
        select(
            models.Attendance, Person.name.label("person_name"), MemberOrganisation.name.label("member_organisation")
        )
        .join(Person, Person.id == models.Attendance.person_id)
        .outerjoin(MemberOrganisation, MemberOrganisation.id == models.Attendance.member_organisation_id)
        .where(models.Attendance.meeting_id == meeting_id)
        .order_by(models.Attendance.position, models.Attendance.id)
    )


def _load_attendees(session: Session, meeting_id: int, places: dict[int, int]) -> tuple[Attendee, ...]:
    changes_by_attendee: dict[int, list[Change]] = {}
    for row in list_attendance_changes(session, meeting_id):
        first, last = places[row.from_paragraph_id], places.get(row.to_paragraph_id or 0)
        change = db.from_row(Change, row, first=first, last=last)
        changes_by_attendee.setdefault(row.attendance_id, []).append(change)
    rows = execute(session, _select_attendees(meeting_id=meeting_id))
    return tuple(
        db.from_row(
            Attendee,
            row.Attendance,
            name=row.person_name,
            member_organisation=row.member_organisation or "",
            changes=tuple(changes_by_attendee.get(row.Attendance.id, ())),
        )
        for row in rows
    )


@prepared
def _select_paragraphs(*, meeting_id: int) -> Statement:
    return (
        select(
            models.Paragraph,
            AgendaItem.added_late,
            # Klubba has not seen the summons to such a meeting, so cannot tell what was added.
            select(StateChange.event == MeetingEvent.RECORD_HELD.value)
            .where(
                StateChange.subject_type == Meeting.__tablename__,
                StateChange.subject_id == meeting_id,
                or_(StateChange.event == MeetingEvent.RECORD_HELD.value, StateChange.event == MeetingEvent.OPEN.value),
            )
            .order_by(StateChange.id.desc())  # an earlier opening has been taken back
            .limit(1)
            .scalar_subquery()
            .label("recorded_afterwards"),
            AgendaItem.presenter,
            AgendaItem.ruling.label("proposed_ruling"),
            Case.number.label("case_number"),
            AgendaItem.position.label("agenda_position"),
        )
        .outerjoin(AgendaItem, AgendaItem.id == models.Paragraph.agenda_item_id)
        .outerjoin(Case, Case.id == models.Paragraph.case_id)
        .where(models.Paragraph.meeting_id == meeting_id)
        .order_by(models.Paragraph.position, models.Paragraph.id)
    )


def _load_paragraphs(session: Session, meeting: Meeting, charter: Charter) -> tuple[facts.ParagraphFacts, ...]:
    series = series_of(meeting.body_id, meeting.held_on.year)
    rows = execute(session, _select_paragraphs(meeting_id=meeting.id)).all()
    paragraphs = [row.Paragraph for row in rows]
    decisions, proposals = _load_clause_texts(session, meeting.id)
    annexes = _load_annexes(session, meeting.id)
    sub_items = _map_sub_items(session, meeting.id, paragraphs)
    for item_id, parts in sub_items.items():
        own = annexes.setdefault(_build_annex_key(item_id, None), [])
        own += [annex for part_id, _ in parts for annex in annexes.get(_build_annex_key(part_id, None), ())]
    deliberations_by_id = load_deliberations(session, meeting.id)
    immediate_by_id = map_immediate_facts(session, meeting.id) if any(row.at_once for row in paragraphs) else {}
    numbers = _fill_preliminary_numbers(session, series, [row.number for row in paragraphs])
    agenda_labels = _map_agenda_labels(session, meeting.id, [row.agenda_position for row in rows])
    pattern = charter.get_paragraph_pattern(meeting.body_id, meeting.held_on.year)
    return tuple(
        db.from_row(
            facts.ParagraphFacts,
            row,
            place=place,
            number=number,
            numbered=row.number is not None,
            label=format_label(pattern, number, meeting.held_on.year),
            agenda_position=joined.agenda_position,
            agenda_number=agenda_labels.get(row.agenda_item_id, ""),
            added=not joined.recorded_afterwards and (row.agenda_item_id is None or bool(joined.added_late)),
            case_number=joined.case_number or "",
            clauses=tuple(decisions.get(row.id, ())),
            proposal=tuple(proposals.get(row.agenda_item_id, ())),
            presenter=joined.presenter or "",
            sub_items=tuple(sub_items.get(row.agenda_item_id, ())),
            annexes=tuple(annexes.get(_build_annex_key(row.agenda_item_id, row.id), ())),
            immediate_version=immediate_by_id.get(row.id),
            proposed_ruling=MatterRuling.from_json(joined.proposed_ruling),
            deliberation=deliberations_by_id.get(row.id, facts.NO_DELIBERATION),
            **_convert_written(row),
        )
        for place, (row, joined, number) in enumerate(zip(paragraphs, rows, numbers, strict=True), start=1)
    )


def _map_sub_items(
    session: Session, meeting_id: int, paragraphs: Sequence[models.Paragraph]
) -> dict[int | None, list[tuple[int, str]]]:
    """Map the item of each lettered § to the (id, heading) of its sub-items that have no § of their own."""
    lettered_ids = {row.agenda_item_id for row in paragraphs if row.is_lettered}
    if not lettered_ids:
        return {}
    own_ids = {row.agenda_item_id for row in paragraphs}
    items = session.execute(
        select(AgendaItem.id, AgendaItem.subordinate, AgendaItem.kind, AgendaItem.heading)
        .where(AgendaItem.meeting_id == meeting_id)
        .order_by(AgendaItem.position, AgendaItem.id)
    )
    sub_items: dict[int | None, list[tuple[int, str]]] = {}
    parent_id = 0
    for item in items:
        if not item.subordinate:
            parent_id = item.id
        elif parent_id in lettered_ids and item.id not in own_ids and item.kind is ItemKind.INFORMATION:
            sub_items.setdefault(parent_id, []).append((item.id, item.heading))
    return sub_items


def _convert_written(row: models.Paragraph) -> dict[str, Any]:
    """Return a §'s version, draft, ruling and summoned proposal as ParagraphFacts fields."""
    return {
        "version": row.version_id,
        "stored_draft": Draft.from_json(row.draft) if row.draft else None,
        "ruling": MatterRuling.from_json(row.ruling),
        "summoned_proposal": None if row.summoned_proposal is None else tuple(row.summoned_proposal),
    }


_EDITABLE_FIELDS = (
    *("heading", "kind", "background", "notes", "dispatch_to", "presented_by", "from_proposal"),
    *("outcome", "outcome_reason", "tabled_until"),
)


def with_saved_paragraph(minutes: facts.MinutesFacts, row: models.Paragraph) -> facts.MinutesFacts:
    """Return the minutes with the text and decision that a § now has, without reading the rest."""
    saved = replace(
        minutes.by_id(row.id),
        clauses=row.texts,
        **{name: getattr(row, name) for name in _EDITABLE_FIELDS},
        **_convert_written(row),
    )
    paragraphs = (saved if other.id == row.id else other for other in minutes.paragraphs)
    return replace(minutes, paragraphs=tuple(paragraphs))


def _fill_preliminary_numbers(session: Session, series: str, numbers: Sequence[int | None]) -> list[int]:
    """Return the § numbers, filling missing ones with preliminary numbers from the series."""
    last_number = counters.get_last(session, counter_name(series)) if None in numbers else 0
    preliminary = count(last_number + 1)
    return [next(preliminary) if number is None else number for number in numbers]


def _map_agenda_labels(session: Session, meeting_id: int, positions: Iterable[int | None]) -> dict[int | None, str]:
    """Return what each item is called on the agenda, by its id, if the §§ have another order."""
    taken_up = [position for position in positions if position is not None]
    if taken_up == sorted(taken_up):
        return {}
    items = session.execute(
        select(AgendaItem.id, AgendaItem.subordinate, AgendaItem.sent_as)
        .where(AgendaItem.meeting_id == meeting_id)
        .order_by(AgendaItem.position, AgendaItem.id)
    ).all()
    labels = compute_item_labels([row.subordinate for row in items], [row.sent_as for row in items])
    return {row.id: item_label for row, item_label in zip(items, labels, strict=True)}


@prepared
def _select_clauses(*, meeting_id: int) -> Statement:
    """Select the att-satser of the §§, and those proposed in the agenda's items."""
    clause = models.DecisionClause
    decided = (
        select(literal(0).label("is_proposed"), clause.paragraph_id.label("owner_id"), clause.position, clause.text)
        .join(models.Paragraph, models.Paragraph.id == clause.paragraph_id)
        .where(models.Paragraph.meeting_id == meeting_id)
    )
    proposed = (
        select(literal(1), ProposalClause.agenda_item_id, ProposalClause.position, ProposalClause.text)
        .join(AgendaItem, AgendaItem.id == ProposalClause.agenda_item_id)
        .where(AgendaItem.meeting_id == meeting_id)
    )
    both = union_all(decided, proposed).subquery()
    return select(both).order_by(both.c.position)


def _load_clause_texts(session: Session, meeting_id: int) -> list[dict[int | None, list[str]]]:
    """Return the decided att-satser by §, and the proposed ones by item."""
    rows = execute(session, _select_clauses(meeting_id=meeting_id)).all()
    return [_group_pairs((row.owner_id, row.text) for row in rows if row.is_proposed == kind) for kind in (0, 1)]


@prepared
def _select_annexes(*, meeting_id: int) -> Statement:
    return (
        select(Annex, FileVersion.filename, is_withdrawn(Annex.meeting_id, Annex.file_version_id))
        .join(FileVersion, FileVersion.id == Annex.file_version_id)
        .where(Annex.meeting_id == meeting_id)
        .order_by(Annex.number)
    )


def _build_annex_key(item_id: int | None, paragraph_id: int | None) -> tuple[str, int | None]:
    return ("item", item_id) if item_id else ("paragraph", paragraph_id)


def _load_annexes(session: Session, meeting_id: int) -> dict[tuple[str, int | None], list[facts.AnnexFacts]]:
    """Group the annexes by their agenda item, or by their § if that has none."""
    annexes: dict[tuple[str, int | None], list[facts.AnnexFacts]] = {}
    for row, filename, withdrawn in execute(session, _select_annexes(meeting_id=meeting_id)):
        annex = db.from_row(facts.AnnexFacts, row, filename=filename, is_withdrawn=withdrawn)
        annexes.setdefault(_build_annex_key(row.agenda_item_id, row.paragraph_id), []).append(annex)
    return annexes


def _group_pairs(pairs: Iterable[Any]) -> dict[Any, list[Any]]:
    groups: dict[Any, list[Any]] = {}
    for key, value in pairs:
        groups.setdefault(key, []).append(value)
    return groups
