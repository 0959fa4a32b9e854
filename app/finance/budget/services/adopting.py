"""Propose and adopt a budget, and update the grant frames and calendar duty to match."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.association.register.domain import AgendaMatter, DecisionRecorded, MatterPaper
from app.association.register.domain.rulings import Verdict
from app.decisions.matters import services as matters
from app.finance.budget import documents, queries
from app.finance.budget.domain import consulting
from app.finance.budget.domain.plan import BudgetPlan, BudgetState
from app.finance.budget.models import Budget, BudgetYear
from app.finance.budget.services import case_of, locked, log
from app.finance.budget.services.consulting import close
from app.funding.figures.services import store_as_word
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import frame
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.agenda import services as agenda_services
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind


def _open_plan(session: Session, row: Budget) -> BudgetPlan:
    """Load a version's plan, rejecting one that is already adopted or is empty."""
    if row.state is BudgetState.ADOPTED:
        raise DomainError("budget.changed")
    plan = queries.plan_of(session, row)
    if not plan.by_line():
        raise DomainError("budget.empty", year=row.year)
    return plan


def propose(session: Session, *, actor: Actor, row: Budget, version: int, meeting_id: int) -> None:
    """Lock a version and put it on a meeting's agenda, with the members' views as an annex.

    Raises:
        DomainError: ``budget.empty``, or on ``meeting``.
    """
    year = locked(session, row.year, version)
    plan = _open_plan(session, row)
    meeting = next((m for m in queries.board_meetings(session) if m.meeting_id == meeting_id), None)
    if meeting is None:
        raise DomainError("budget.no_meeting", field="meeting")
    case_id = case_of(session, actor, year)
    row.state, row.clause, row.heard = BudgetState.PROPOSED, plan.clause, {}
    paper = documents.budget_paper(session, row)
    file = store_as_word(session, paper, actor=actor, filename=f"{paper.title}, förslag.docx")
    content = f"Förslag till budget för {row.year}, version {row.number}"
    register.register_record(
        session, actor=actor, case_id=case_id, content=content, file_version_ids=[file.id]
    )
    papers, background = [MatterPaper(content, file.id)], [row.comment]
    consulted = queries.consultation(session, row.year)
    if consulted and consulted.budget_id == row.id:
        views = documents.views_paper(session, row.year)
        stands = consulted.closed_on and not queries.since_consulted(session, consulted)
        annex = consulted.annex if stands else None
        annex = annex or store_as_word(session, views, actor=actor, filename=f"{views.title}.docx")
        papers.append(MatterPaper(views.title, annex.id))
        said = consulting.summary([one.answer for one in consulted.views])
        background.append(f"Förslaget har varit på samråd. {said}")
    board_matter = db.or_404(matters.find_matter(session, case_id))
    matter = AgendaMatter(
        case_id,
        f"{plan.kind} för {row.year}",
        "\n\n".join(filter(None, [*background, plan.in_short])),
        ruling=board_matter.build_ruling(Verdict.ADOPT, {}),
        papers=tuple(papers),
    )
    agenda_services.take_case_off_agenda(session, actor, case_id)  # with its earlier annexes
    matters.place_on_agenda(board_matter, actor=actor, meeting_id=meeting_id, proposal=matter)
    did = f"lade version {row.number} på dagordningen för {meeting.held_on}"
    log(session, actor, year, "proposed", did)


def withdraw(session: Session, *, actor: Actor, row: Budget, version: int) -> None:
    """Turn a proposal back into a draft, and remove it from the agendas that are still open."""
    year = locked(session, row.year, version)
    if row.state is not BudgetState.PROPOSED:
        raise DomainError("budget.changed")
    if row.held:
        raise DomainError("budget.held")
    row.state, row.clause = BudgetState.DRAFT, ""
    agenda_services.take_case_off_agenda(session, actor, case_of(session, actor, year))
    log(session, actor, year, "withdrawn", f"låste upp version {row.number} för ändring")


def adopt(session: Session, actor: Actor | None, row: Budget, signed: DecisionRecorded) -> None:
    """Adopt a budget version by an attested § (rule DEC). Idempotent."""
    year = locked(session, row.year)
    if row.state is not BudgetState.ADOPTED:
        _adopt(
            session, actor, year, row, signed.paragraph_label, signed.meeting_on, signed.record_id
        )


def revoke(session: Session, actor: Actor | None, row: Budget, sentence: str) -> None:
    """Turn the latest adopted version back into a draft, and update the frames."""
    row.state, row.reference, row.decided_on = BudgetState.DRAFT, "", None
    row.adopted_by_id, row.clause = None, ""
    log(session, actor, locked(session, row.year), "taken_back", sentence)
    if row.number == 1:
        calendar.unmark_duty(session, actor=actor, year=row.year - 1, kind=DutyKind.BUDGET)
    for year in queries.plan_of(session, row).years:
        _set_frame(session, actor, year, row.year)


def enter_decision(
    session: Session, *, actor: Actor | None, row: Budget, version: int, day: date, reference: str
) -> None:
    """Adopt a draft by a decision that was taken outside Klubba.

    Raises:
        DomainError: on ``day`` or ``reference``; when the version is before the board here.
    """
    year = locked(session, row.year, version)
    _open_plan(session, row)
    if row.state is not BudgetState.DRAFT:
        raise DomainError("budget.locked")
    if day > clock.today():
        raise DomainError("budget.future", field="day")
    before = queries.adopted(session, row.year)
    if before and before.decided_on and day < before.decided_on:
        raise DomainError("budget.before", field="day", day=before.decided_on)
    reference = reference.strip()
    if not reference:
        raise DomainError("budget.no_reference", field="reference")
    _adopt(session, actor, year, row, f"§ {reference}" if reference.isdigit() else reference, day)


def take_back(session: Session, *, actor: Actor | None, row: Budget, version: int) -> None:
    """Turn the latest version back into a draft, if the office entered its adoption by hand."""
    locked(session, row.year, version)
    latest = queries.versions(session, row.year)[0]
    if latest is not row or row.state is not BudgetState.ADOPTED or row.adopted_by_id:
        raise DomainError("budget.stands")
    did = (
        f"ångrade registreringen av att version {row.number} fastställdes {row.decided_on}, "
        f"{row.reference}"
    )
    revoke(session, actor, row, did)


def _adopt(
    session: Session,
    actor: Actor | None,
    year: BudgetYear,
    row: Budget,
    reference: str,
    day: date,
    record_id: int | None = None,
) -> None:
    """Mark a version adopted, update the frames, close the samråd and mark the duty done."""
    row.state, row.reference, row.decided_on = BudgetState.ADOPTED, reference, day
    row.adopted_by_id, row.heard, row.held = record_id, {}, False
    did = f"registrerade att version {row.number} fastställdes {day}, {reference}"
    log(session, actor, year, "adopted", did)
    for one in queries.plan_of(session, row).years:
        _set_frame(session, actor, one, row.year)
    consulted = queries.consultation(session, row.year)
    if consulted and not consulted.closed_on:
        close(session, actor=actor, found=consulted)
    if row.number == 1:  # rule F18
        calendar.mark_duty(
            session,
            actor=actor,
            year=row.year - 1,
            kind=DutyKind.BUDGET,
            done_on=min(day, clock.today()),
            reference=reference,
        )


def _set_frame(session: Session, actor: Actor | None, year: int, changed: int) -> None:
    """Set a year's frame from its own budget, or else the latest plan for it (rule FRAME).

    ``changed_year`` is the year whose budget has just been adopted or revoked.
    """
    row, had = queries.latest_until(session, year), frame_queries.find_frame(session, year)
    plan = queries.plan_of(session, row) if row else None
    if (
        plan
        and plan.year <= changed
        and year in plan.planned_years
        and (plan.year == year or plan.for_initiatives(year))
    ):
        what = "Budget" if plan.year == year else "Plan i budget"
        ore, source = plan.frame(year), f"{what} {plan.year}, {plan.reference}, {plan.decided_on}"
        version = had.version_id if had else 0
        frame.write_frame(session, actor=actor, year=year, ore=ore, source=source, version=version)
    elif had and had.source.startswith((f"Budget {changed},", f"Plan i budget {changed},")):
        frame.remove_frame(session, actor=actor, frame=had)


def freeze(session: Session, *, actor: Actor | None, year: int) -> int | None:
    """Lock the open version for a verksamhetsplan that prints it; return its id, if any."""
    found, row = locked(session, year), queries.open_version(session, year)
    if row is None:
        return None
    _open_plan(session, row)
    row.state, row.held = BudgetState.PROPOSED, True
    log(session, actor, found, "held", f"låste version {row.number} i Verksamhetsplan och budget")
    return row.id


def unlock(session: Session, *, actor: Actor | None, budget_id: int) -> None:
    """Release a budget version that was held by a verksamhetsplan, now unlocked."""
    row = session.get_one(Budget, budget_id)
    year = locked(session, row.year)
    if row.held:
        row.state, row.held = BudgetState.PROPOSED if row.clause else BudgetState.DRAFT, False
        log(session, actor, year, "released", f"tog version {row.number} ur det låsta dokumentet")


def adopt_by(
    session: Session, *, actor: Actor | None, budget_id: int, decision: DecisionRecorded
) -> None:
    """Adopt a version by the attested § that adopts its verksamhetsplan."""
    adopt(session, actor, session.get_one(Budget, budget_id), decision)
