"""What is proposed, decided, written and agreed; what waits after the board; the frame (FRAME)."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy import BigInteger, Select, cast, exists, extract, func, select
from sqlalchemy.orm import Session, aliased, joinedload, selectinload

from app.applications.domain import (
    PENDING,
    AgreementState,
    ApplicationState,
    DecisionKind,
    Kind,
    Outcome,
    Stage,
    changing,
    form,
    granting,
    states,
)
from app.applications.domain.budget import budget_of
from app.applications.domain.calls import FrameFacts, FrameYear, frame_years
from app.applications.domain.changing import Change, Grant, Line
from app.applications.domain.differences import FieldChange, asked_otherwise
from app.applications.domain.granting import AppliedLine, Matter, Ruling
from app.applications.domain.open_data import Granted
from app.applications.models import (
    Agreement,
    AgreementReport,
    Application,
    ApplicationDecision,
    ApplicationFile,
    AppliedYear,
    DecisionLetter,
    FundFrame,
    GrantLine,
    RecordedDecision,
    Submission,
)
from app.applications.queries.applications import TOPIC, answers, section_row
from app.applications.queries.whole import counting_answers
from app.kernel import clock, db, finding
from app.kernel.errors import NotFound
from app.kernel.hooks import Hook
from app.registry.models import Case

_ROUND_ENDS = (DecisionKind.REFER_BACK, DecisionKind.TABLE)

IN_EFFECT = ApplicationDecision.record_id.is_not(None) | ApplicationDecision.moved_in
"""Holds for decisions that an attested § carries (rule DEC), here or from before the move."""

never_used: Hook[[Session], Iterable[tuple[int, int]]] = Hook("applications.never_used")
"""Answers with (calendar year, öre) that was granted and has come back (rule FRAME)."""

budgeted: Hook[[Session, int], str] = Hook("applications.budgeted")
"""Answers with the decision on the budget that gives a year its frame, or nothing (rule FRAME)."""

back_already: Hook[[Session, int, Mapping[Line, int]], Mapping[int, int]] = Hook(
    "applications.back_already"
)
"""Answers with öre by year that the frame has back already of what a change would give it.

It is given the application that the change goes on from, and what each line gets or gives up.
"""


def current_round(session: Session, application_id: int) -> int:
    """Return the round: 1, and one more for each time the board referred it back or tabled it."""
    ended = (
        one.record_id is not None and one.kind in _ROUND_ENDS
        for one in rulings(session, application_id)
    )
    return sum(ended) + 1


def rulings(session: Session, application_id: int) -> Sequence[ApplicationDecision]:
    """Return every proposal and decision, the latest round first and its proposal first.

    They are a handful; a page that only reads asks for them once.
    """
    return db.remembered(
        session, f"rulings of {application_id}", lambda: _rulings(session, application_id)
    )


def _rulings(session: Session, application_id: int) -> Sequence[ApplicationDecision]:
    return session.scalars(
        select(ApplicationDecision)
        .where(ApplicationDecision.application_id == application_id)
        .options(selectinload(ApplicationDecision.lines))
        .order_by(ApplicationDecision.round.desc(), ApplicationDecision.stage.desc())
    ).all()


def ruling_row(
    session: Session, application_id: int, round_number: int, stage: Stage
) -> ApplicationDecision | None:
    """Return the proposal or the decision of a round, or None."""
    found = (
        one
        for one in rulings(session, application_id)
        if (one.round, one.stage) == (round_number, stage)
    )
    return next(found, None)


def proposal(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the office's proposal of the present round, or None."""
    return ruling_row(
        session, application_id, current_round(session, application_id), Stage.PROPOSAL
    )


def decision(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return what the board decided in the present round, or None; see ``record_id`` for effect."""
    return ruling_row(
        session, application_id, current_round(session, application_id), Stage.DECISION
    )


def latest_in_effect(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the latest decision that an attested § carries, or None (rule DEC)."""
    found = (one for one in rulings(session, application_id) if one.record_id is not None)
    return next(found, None)


def effect(
    session: Session, application_id: int
) -> tuple[ApplicationDecision, RecordedDecision] | None:
    """Return the latest decision in effect with the attested § that carries it, or None."""
    row = latest_in_effect(session, application_id)
    if row is None:
        return None
    carried = select(RecordedDecision).where(RecordedDecision.record_id == row.record_id)
    return row, session.scalars(carried).one()


def case_id_of(application: Application) -> int:
    """Return the id of the application's case; raises NotFound before it has one."""
    if application.case_id is None:
        raise NotFound
    return application.case_id


def ruling_of(row: ApplicationDecision) -> Ruling:
    """Return a row as a value."""
    return Ruling(
        kind=row.kind,
        amounts={(line.year, line.position): line.ore for line in row.lines},
        conditions=tuple(row.conditions.splitlines()),
        reasons=row.reasons,
        refer_to=row.refer_to,
        table_to=row.table_to,
        ends_on=row.ends_on,
    )


def matter_of(application: Application) -> Matter:
    """Return what a ruling about the application names."""
    return Matter(
        organisation=application.organisation,
        name=application.name,
        kind=application.kind,
        starts_on=application.starts_on,
        ends_on=application.ends_on,
        change=application.form.change,
        organisation_number=application.organisation_number,
    )


def lines_of(session: Session, application_id: int) -> tuple[AppliedLine, ...]:
    """Return what is applied for, by line and year; a page that only reads asks once."""
    return db.remembered(
        session, f"lines of {application_id}", lambda: _lines(session, application_id)
    )


def _lines(session: Session, application_id: int) -> tuple[AppliedLine, ...]:
    if change := session.get_one(Application, application_id).form.change:
        after = changing.asked_for(change, counting_answers(session, application_id))
        return granting.changed_lines(changing.difference(change.before, after))
    section = section_row(session, application_id, form.BUDGET)
    budget = budget_of(section.content if section else None)
    lines = granting.applied_lines(budget)
    if (lines[-1].position == granting.SHARED or budget.is_all_ours) and _ruled_in_one(
        session, application_id
    ):
        return granting.applied_lines(budget, in_one=True)
    return lines


def after_change(session: Session, application: Application, change: Change) -> Grant:
    """Return what holds by the § that granted a change."""
    row = next(one for one in rulings(session, application.id) if one.record_id)
    lines = lines_of(session, application.id)
    return granting.granted_after(change, matter_of(application), ruling_of(row), lines)


def _ruled_in_one(session: Session, application_id: int) -> bool:
    """Say whether a proposal or a decision already gives the whole amount as one line."""
    ruled = select(GrantLine.id).join(
        ApplicationDecision, GrantLine.decision_id == ApplicationDecision.id
    )
    ruled = ruled.where(
        ApplicationDecision.application_id == application_id,
        GrantLine.position == 0,
        GrantLine.text == granting.WHOLE_AMOUNT,
    )
    return session.scalar(ruled.limit(1)) is not None


def recorded(session: Session, case_id: int) -> Sequence[RecordedDecision]:
    """Return the §§ about a case that attested minutes have sent back, the latest first."""
    return session.scalars(
        select(RecordedDecision)
        .where(RecordedDecision.case_id == case_id)
        .order_by(RecordedDecision.meeting_on.desc(), RecordedDecision.id.desc())
    ).all()


def recorded_by(session: Session, record_id: int) -> RecordedDecision | None:
    """Return the § of a record, or None."""
    return session.scalar(select(RecordedDecision).where(RecordedDecision.record_id == record_id))


def waiting_paragraph(session: Session, application: Application) -> RecordedDecision | None:
    """Return an attested § of this round whose decision has not been applied yet, the first one."""
    return session.scalar(
        select(RecordedDecision)
        .where(
            RecordedDecision.case_id == application.case_id,
            RecordedDecision.round == current_round(session, application.id),
            RecordedDecision.record_id.not_in(
                select(ApplicationDecision.record_id).where(
                    ApplicationDecision.record_id.is_not(None)
                )
            ),
        )
        .order_by(RecordedDecision.id)
        .limit(1)
    )


def letter(session: Session, decision_id: int) -> DecisionLetter | None:
    """Return the letter about a decision, or None."""
    return session.scalar(
        select(DecisionLetter)
        .where(DecisionLetter.decision_id == decision_id)
        .options(joinedload(DecisionLetter.file_version))
    )


def last_signatory(session: Session) -> str:
    """Return who signed the latest agreement for the association; empty before the first."""
    signed = select(Agreement.our_signatory).where(
        Agreement.signed_on.is_not(None), Agreement.our_signatory != ""
    )
    latest = signed.order_by(Agreement.signed_on.desc(), Agreement.id.desc()).limit(1)
    return session.scalar(latest) or ""


def agreement(session: Session, application_id: int) -> Agreement | None:
    """Return the agreement that holds or is being written, or None."""
    return session.scalar(
        select(Agreement)
        .where(
            Agreement.application_id == application_id,
            Agreement.state != AgreementState.GIVEN_UP,
        )
        .options(
            selectinload(Agreement.reports),
            selectinload(Agreement.payments),
            joinedload(Agreement.file_version),
            joinedload(Agreement.signed_file),
        )
    )


def last_agreement_number(session: Session, application_id: int) -> int:
    """Return the number of the latest agreement, given up or not; 0 before the first."""
    return (
        session.scalar(
            select(func.max(Agreement.number)).where(Agreement.application_id == application_id)
        )
        or 0
    )


def granted_by_year(session: Session, application_ids: Sequence[int]) -> dict[int, int]:
    """Return what attested §§ have granted these applications, in öre by calendar year."""
    rows = session.execute(
        select(GrantLine.year, func.sum(GrantLine.ore))
        .join(ApplicationDecision, ApplicationDecision.id == GrantLine.decision_id)
        .where(
            ApplicationDecision.application_id.in_(application_ids),
            IN_EFFECT,
            ApplicationDecision.kind.in_(granting.GRANTING),
        )
        .group_by(GrantLine.year)
        .order_by(GrantLine.year)
    )
    return {year: int(ore) for year, ore in rows if ore}


def chain(session: Session, application: Application) -> list[Application]:
    """Return the application and those that it goes on from, itself first."""
    found = [application]
    while found[-1].extends_id is not None:
        found.append(session.get_one(Application, found[-1].extends_id))
    return found


def last_report_before(session: Session, application: Application) -> date | None:
    """Return the last day of report in the agreements that an application goes on from."""
    earlier = []
    for one in chain(session, application)[1:]:
        earlier.append(one.id)
        if one.topic:  # its agreement took the place of those before it
            break
    days = select(func.max(AgreementReport.due_on)).join_from(AgreementReport, Agreement)
    return session.scalar(days.where(Agreement.application_id.in_(earlier)))


def inherited(session: Session, earlier: Application) -> dict[str, dict[str, Any]]:
    """Return the answers that go on from a granted application, with the time that it was given."""
    found = answers(session, earlier.id)
    if earlier.topic:
        days = {"starts_on": str(earlier.starts_on), "ends_on": str(earlier.ends_on)}
        found["initiative"] = found["initiative"] | days
    return {
        key: one
        for key, one in found.items()
        if key not in {form.BUDGET, changing.CHANGE, changing.AMOUNTS}
    }


def changes_nothing(session: Session, application: Application) -> bool:
    """Say whether an extension or a change asks for neither money nor anything else."""
    goes_on = application.extends_id is not None and application.topic is None
    return goes_on and not (application.applied_ore or asked_changes(session, application))


def asked_changes(session: Session, application: Application) -> tuple[FieldChange, ...]:
    """Return what an extension or a change would change in what it goes on from."""
    if application.extends is None or application.topic:
        return ()
    before = inherited(session, application.extends)
    now = answers(session, application.id)
    if application.kind is Kind.EXTENSION:  # its time begins where the earlier one ends
        starts_on = now.get("initiative", {}).get("starts_on")
        before["initiative"] = {**before.get("initiative", {}), "starts_on": starts_on}
    return asked_otherwise(application.form, before, now)


@dataclass(frozen=True, slots=True)
class WaitingRow:
    """An application, and the § that it waits after."""

    application_id: int
    name: str
    paragraph_label: str
    recorded_on: date


def _rows(session: Session, statement: Select[*tuple[Any, ...]]) -> list[WaitingRow]:
    found = session.execute(
        statement.with_only_columns(
            Application.id,
            Application.name,
            RecordedDecision.paragraph_label,
            RecordedDecision.recorded_at,
        ).order_by(RecordedDecision.id, Application.id)
    )
    return [
        WaitingRow(row.id, row.name, row.paragraph_label, clock.day_of(row.recorded_at))
        for row in found
    ]


@dataclass(frozen=True, slots=True)
class ReadyRow:
    """An application that is ready for the board, and whether the office has proposed anything."""

    case_id: int
    heading: str
    proposed: bool


def ready(session: Session) -> list[ReadyRow]:
    """Return the applications that are ready for the board and stand on no agenda, oldest first."""
    ended = (
        select(func.count())
        .where(
            ApplicationDecision.application_id == Application.id,
            ApplicationDecision.record_id.is_not(None),
            ApplicationDecision.kind.in_((DecisionKind.REFER_BACK, DecisionKind.TABLE)),
        )
        .correlate(Application)
        .scalar_subquery()
    )
    proposal = aliased(ApplicationDecision)
    proposed = exists().where(
        proposal.application_id == Application.id,
        proposal.stage == Stage.PROPOSAL,
        proposal.round == ended + 1,
    )
    rows = session.execute(
        select(Application.case_id, Application.name, TOPIC.label("topic"), proposed.label("made"))
        .where(
            Application.state == ApplicationState.READY_FOR_BOARD, Application.case_id.is_not(None)
        )
        .order_by(Application.id)
    )
    return [
        ReadyRow(row.case_id, f"Ansökan om {changing.about_words(row.topic)}, {row.name}", row.made)
        for row in rows
        if row.case_id is not None
    ]


def to_state(session: Session) -> list[WaitingRow]:
    """Return the applications whose attested § the office has not stated the meaning of."""
    applied = exists().where(ApplicationDecision.record_id == RecordedDecision.record_id)
    return _rows(
        session,
        select(Application)
        .join(RecordedDecision, RecordedDecision.case_id == Application.case_id)
        .where(
            Application.state == ApplicationState.ON_AGENDA,
            RecordedDecision.round.is_not(None),
            ~applied,
        ),
    )


def to_tell(session: Session) -> list[WaitingRow]:
    """Return the applications whose decision nobody has told; tabling needs no letter."""
    told = exists().where(DecisionLetter.decision_id == ApplicationDecision.id)
    return _rows(
        session,
        _in_effect().where(
            ApplicationDecision.kind != DecisionKind.TABLE, Application.declined_on.is_(None), ~told
        ),
    )


def to_agree(session: Session) -> list[WaitingRow]:
    """Return the granted applications whose agreement has not been sent for signature."""
    sent = exists().where(
        Agreement.application_id == Application.id, Agreement.state == AgreementState.OFFERED
    )
    return _rows(
        session,
        _in_effect().where(
            Application.state == ApplicationState.DECIDED,
            Application.outcome.in_((Outcome.GRANTED, Outcome.GRANTED_IN_PART)),
            ApplicationDecision.record_id == Application.decision_record_id,
            ~sent,
        ),
    )


def _in_effect() -> Select[*tuple[Any, ...]]:
    return (
        select(Application)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .join(RecordedDecision, RecordedDecision.record_id == ApplicationDecision.record_id)
    )


def frames(session: Session) -> Sequence[FundFrame]:
    """Return the frames that have been decided, the latest year first."""
    return session.scalars(select(FundFrame).order_by(FundFrame.year.desc())).all()


def frame_of(session: Session, year: int) -> FundFrame | None:
    """Return the frame of a year, or None."""
    return session.get(FundFrame, year)


def room(
    session: Session,
    *,
    application: Application | None = None,
    ruling: Ruling | None = None,
    also: Iterable[int] = (),
) -> list[FrameYear]:
    """Return the room this year and the next three, with what a ruling would take (rule FRAME).

    An ``application`` that is on an agenda is counted by its proposal there; ``ruling`` is what
    its page is about to say.
    """
    facts = frame_facts(session, application=application, ruling=ruling)
    years = set(ruling.by_year) if ruling else set()
    return frame_years(facts, first=clock.today().year, years={*years, *also})


@dataclass(frozen=True, slots=True)
class DecidedRow:
    """What one § takes of one year's frame, or below zero gives back."""

    year: int
    application: Application
    ore: int


def decided_for(session: Session, years: Sequence[int]) -> list[DecidedRow]:
    """Return the §§ that the decided sums of some years are made of, the oldest first."""
    ore = cast(func.sum(GrantLine.ore), BigInteger)
    statement = (
        standing_grants()
        .with_only_columns(GrantLine.year, Application, ore)
        .where(GrantLine.year.in_(years))
        .group_by(Application.id)
        .having(ore != 0)
        .order_by(GrantLine.year, Application.decided_on, Application.id)
    )
    return [
        DecidedRow(year, application, sum_)
        for year, application, sum_ in session.execute(statement)
    ]


def standing_grants() -> Select[*tuple[Any, ...]]:
    """Return the statement of what is granted and not declined, by year (rule FRAME)."""
    return (
        _granted()
        .join(Application, Application.id == ApplicationDecision.application_id)
        .where(IN_EFFECT, Application.declined_on.is_(None))
    )


def takes(session: Session, application: Application, ruling: Ruling) -> dict[int, int]:
    """Return what a ruling would take of each year's frame, or below zero give it (rule FRAME)."""
    found = dict(ruling.by_year)
    if application.extends_id and any(ore < 0 for ore in ruling.amounts.values()):
        texts = {one.position: one.text for one in lines_of(session, application.id)}
        lines = {(texts.get(at, ""), year): ore for (year, at), ore in ruling.amounts.items()}
        for answer in back_already(session, application.extends_id, lines):
            found |= {year: found.get(year, 0) + ore for year, ore in answer.items()}
    return found


def _on_agendas(session: Session) -> dict[int, int]:
    """Return what the proposals on agendas would take; those that give back are looked into."""
    rows = session.execute(_proposed().add_columns(func.min(GrantLine.ore))).all()
    found = Counter({year: int(ore) for year, ore, _ in rows})
    if any(least < 0 for *_, least in rows):
        lowering = _proposed().with_only_columns(GrantLine.decision_id).where(GrantLine.ore < 0)
        for decision_id in set(session.scalars(lowering.group_by(GrantLine.decision_id))):
            row = session.get_one(ApplicationDecision, decision_id)
            found.update(takes(session, row.application, ruling_of(row)))
            found.subtract(ruling_of(row).by_year)
    return {year: ore for year, ore in found.items() if ore}


def frame_facts(
    session: Session, *, application: Application | None = None, ruling: Ruling | None = None
) -> FrameFacts:
    """Return the sums, in five statements however many applications there are.

    A sixth asks for what is reserved for the application on the page.
    """
    reserved = _reserved(session)
    here = application is not None and application.state in PENDING and ruling is not None
    reserved_here = here and application is not None and application.reserved
    return FrameFacts(
        frames={one.year: one.ore for one in frames(session)},
        decided=_decided(session),
        reserved=reserved[False],
        reserved_on_agenda=reserved[True],
        on_agenda=_on_agendas(session),
        here=takes(session, application, ruling) if here and application and ruling else {},
        here_reserved=_sums(session, _applied().where(Application.id == application.id))
        if reserved_here and application
        else {},
    )


def _decided(session: Session) -> dict[int, int]:
    """Return what §§ have granted, less what has been declined or never used (rule FRAME)."""
    found = _sums(session, standing_grants())
    for year, ore in (one for answer in never_used(session) for one in answer):
        found[year] = found.get(year, 0) - ore
    return found


def _reserved(session: Session) -> dict[bool, dict[int, int]]:
    """Return what is reserved by year, for what is on an agenda (True) and for other pending."""
    on_agenda = Application.state == ApplicationState.ON_AGENDA
    rows = session.execute(
        _applied()
        .add_columns(on_agenda)
        .where(Application.state.in_([*PENDING, ApplicationState.ON_AGENDA]))
        .group_by(on_agenda)
    )
    found: dict[bool, dict[int, int]] = {True: {}, False: {}}
    for year, ore, listed in rows:
        if ore:
            found[bool(listed)][year] = int(ore)
    return found


def _sums(session: Session, statement: Select[*tuple[Any, ...]]) -> dict[int, int]:
    return {year: int(ore) for year, ore in session.execute(statement) if ore}


def _granted() -> Select[*tuple[Any, ...]]:
    return (
        select(GrantLine.year, func.sum(GrantLine.ore))
        .join(ApplicationDecision, ApplicationDecision.id == GrantLine.decision_id)
        .where(ApplicationDecision.kind.in_(granting.GRANTING))
        .group_by(GrantLine.year)
    )


def _applied() -> Select[*tuple[Any, ...]]:
    return (
        select(AppliedYear.year, func.sum(AppliedYear.ore))
        .join(Application, Application.id == AppliedYear.application_id)
        .where(Application.reserved.is_(True), AppliedYear.ore > 0)
        .group_by(AppliedYear.year)
    )


def _proposed() -> Select[*tuple[Any, ...]]:
    """The proposals on agendas: of each application the one of its latest round."""
    latest = (
        select(func.max(ApplicationDecision.round))
        .where(ApplicationDecision.application_id == Application.id)
        .correlate(Application)
        .scalar_subquery()
    )
    return (
        _granted()
        .join(Application, Application.id == ApplicationDecision.application_id)
        .where(
            Application.state == ApplicationState.ON_AGENDA,
            ApplicationDecision.stage == Stage.PROPOSAL,
            ApplicationDecision.round == latest,
        )
    )


_GRANTED = Application.outcome.in_(states.GRANTED) & ~Application.moved_in
_UNNAMED = "Insats med sekretess"


def years(session: Session) -> list[int]:
    """Return the years in which anything was granted, the latest first."""
    year = extract("year", Application.decided_on)
    rows = session.scalars(select(year).where(_GRANTED).distinct().order_by(year.desc()))
    return [int(one) for one in rows]


def granted(
    session: Session, year: int | None = None, *, among: Sequence[int] | None = None
) -> list[Granted]:
    """Return the grants of a year, or all, the latest first.

    Starts from attested decisions, never from drafts: an application without an outcome cannot
    be reached from here (rule DEC). What is told is what was sent last.
    """
    last = (
        select(func.max(Submission.number))
        .where(Submission.application_id == Application.id)
        .correlate(Application)
        .scalar_subquery()
    )
    statement = (
        select(Application, Case.number, Case.confidentiality_provision, Submission.content)
        .join(Case, Case.id == Application.case_id)
        .join(Submission, Submission.application_id == Application.id)
        .where(_GRANTED, Submission.number == last)
        .order_by(Application.decided_on.desc(), Application.id.desc())
    )
    if year is not None:
        statement = statement.where(extract("year", Application.decided_on) == year)
    if among is not None:
        statement = statement.where(Application.id.in_(among))
    return [
        _row(
            row.Application,
            row.number,
            row.content,
            is_open=not (row.confidentiality_provision or goes_on_from_marked(row.Application)),
        )
        for row in session.execute(statement)
    ]


def goes_on_from_marked(application: Application) -> bool:
    """Say whether a change would tell what the mark on an earlier case keeps back (rule O2)."""
    earlier = application.extends
    if earlier is None:
        return False
    return bool(earlier.case and earlier.case.confidentiality_provision) or goes_on_from_marked(
        earlier
    )


def _row(
    application: Application, number: str, content: Mapping[str, Any], *, is_open: bool
) -> Granted:
    answers = content.get("sections", {}) if is_open else {}
    head = answers.get("initiative", {})
    day, granted_ore = application.decided_on, application.granted_ore
    if day is None or granted_ore is None:
        raise ValueError(application.id)  # the database does not let it happen
    return Granted(
        number=number,
        name=finding.without_numbers(application.name) if is_open else _UNNAMED,
        organisation=finding.without_numbers(application.organisation) if is_open else "",
        organisation_number=application.organisation_number if is_open else "",
        kind=application.kind,
        direction=application.direction,
        summary=finding.without_numbers(head.get("summary") or ""),
        purposes=tuple(answers.get("purpose", {}).get("purposes") or ()),
        municipalities=tuple(head.get("municipalities") or ()),
        applied_ore=application.applied_ore,
        granted_ore=0 if application.declined_on else granted_ore,
        declined_on=application.declined_on,
        topic=application.topic,
        applicant=finding.without_numbers(application.applicant) if is_open else "",
        decided_on=day,
        paragraph_label=application.paragraph_label,
        starts_on=application.starts_on,
        ends_on=application.ends_on,
        open=is_open,
        application_id=application.id,
        record_id=application.decision_record_id or 0,
    )


def files_sent(session: Session, sent: Submission) -> list[ApplicationFile]:
    """Return the attachments that a submission had, the same bytes once."""
    own = select(ApplicationFile).filter_by(application_id=sent.application_id)
    rows = session.scalars(own.order_by(ApplicationFile.id))
    by_bytes = {one.file_version.sha256: one for one in rows}
    wanted = {one["sha256"] for one in sent.content["files"]}
    return [one for sha256, one in by_bytes.items() if sha256 in wanted]


def any_moved_in(session: Session) -> bool:
    """Say whether there are grants from before the move, which lists of applications lack."""
    return session.scalar(select(Application.id).where(Application.moved_in).limit(1)) is not None
