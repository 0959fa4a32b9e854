"""A year's budget as a matter before the board: its open version, or else the adopted one."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain import AgendaMatter, DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage, Terms, Verdict
from app.decisions.matters.services import Effect, Matter, format_citation, list_deciding
from app.finance.budget import queries
from app.finance.budget.domain.plan import BudgetState
from app.finance.budget.models import Budget, BudgetYear
from app.finance.budget.services import adopting, effects, lock_budget_year, record_change
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import editing


def find_budget_matter(session: Session, case_id: int) -> Matter | None:
    year = queries.find_budget_year_by_case(session, case_id)
    return BudgetMatter(session, case_id, year) if year and queries.list_versions(session, year.year) else None


def list_waiting_matters(session: Session) -> tuple[AgendaMatter, ...]:
    """List the proposed budgets that are on no agenda, such as one that was tabled."""
    candidates = (find_budget_matter(session, case_id) for case_id in queries.list_proposed_cases(session))
    return tuple(
        AgendaMatter(matter.case_id, queries.load_plan(session, matter.row).kind + f" för {matter.year.year}")
        for matter in candidates
        if isinstance(matter, BudgetMatter) and matter.stage is MatterStage.WAITING and not matter.row.heard
    )


class BudgetMatter(Matter):
    """A year's budget as a board matter. Its agenda status is derived from the agendas."""

    def __init__(self, session: Session, case_id: int, year: BudgetYear) -> None:
        super().__init__(session, case_id)
        self.year = year

    @property
    def row(self) -> Budget:
        """The year's latest budget version."""
        return queries.list_versions(self.session, self.year.year)[0]

    @property
    def title(self) -> str:
        return f"budgeten för {self.year.year}"

    @property
    def stage(self) -> MatterStage:
        if self.row.state is BudgetState.ADOPTED:
            return MatterStage.DECIDED
        if self.row.state is BudgetState.DRAFT or not self.row.clause:
            return MatterStage.PREPARING
        return MatterStage.ON_AGENDA if list_deciding(self) else MatterStage.WAITING

    @property
    def version(self) -> str:
        """A fingerprint of the latest version's number and amounts per line."""
        plan = queries.load_plan(self.session, self.row)
        amounts = [sorted(plan.by_line(year).items()) for year in plan.years]
        return f"{plan.number}:{editing.content_version(amounts)}"

    @property
    def accepts_ruling(self) -> bool:
        """Always true, even for a draft: the office enters the board's changes first."""
        return True

    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling:  # noqa: ARG002
        clause = queries.load_plan(self.session, self.row).clause
        if verdict is Verdict.REJECT:
            clause = f"inte fastställa {self.title} (version {self.row.number})"
        return MatterRuling(verdict, {}, (clause,), self.version)

    def check_ruling(self, ruling: MatterRuling) -> None:
        super().check_ruling(ruling)
        if ruling.verdict is Verdict.ADOPT and not queries.load_plan(self.session, self.row).by_line():
            raise DomainError("budget.empty", year=self.year.year)

    def summarize(self, ruling: MatterRuling) -> str:
        """Return a hint on how to change amounts before adoption, or ""."""
        if ruling.verdict is not Verdict.ADOPT or self.stage is MatterStage.DECIDED:
            return ""
        return (
            f"Ändrar styrelsen ett belopp? Öppna Budget {self.year.year} under Ekonomi, välj "
            "”Ta bort från dagordningen och ändra” och ändra beloppet. Spara sedan paragrafen igen."
        )

    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None:
        is_adopted = self.row.state is BudgetState.ADOPTED and self.row.adopted_by_id == record_id
        return self.build_ruling(Verdict.ADOPT, {}) if is_adopted else None

    def list_effects(self) -> list[Effect]:
        """List every adoption by a §, since money was granted within earlier frames too."""
        return [
            Effect(
                budget.adopted_by_id,
                MatterRuling(Verdict.ADOPT, clauses=(queries.load_plan(self.session, budget).clause,)),
            )
            for budget in queries.list_versions(self.session, self.year.year)
            if budget.adopted_by_id is not None
        ]

    @property
    def path(self) -> str:
        return f"/budget/{self.year.year}"

    @property
    def remedy(self) -> str:
        """Swedish advice for when the board decided other amounts."""
        return (
            "Beslutade styrelsen andra belopp? Skapa då först en ny version av budgeten med de "
            "beloppen, och ange sedan att paragrafen fastställer den."
        )

    def lock(self) -> None:
        self.year = lock_budget_year(self.session, self.year.year)

    def call_up(self, actor: Actor, meeting_id: int) -> None:
        """Propose the latest version to a meeting."""
        version = self.year.version_id
        adopting.propose_budget(self.session, actor=actor, budget=self.row, version=version, meeting_id=meeting_id)

    def on_placed(self, actor: Actor | None, held_on: date) -> None:
        pass

    def on_left(self, actor: Actor | None) -> None:
        pass

    def on_adopted(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Apply an attested ruling: adopt the version, or reopen it if not adopted."""
        if ruling.verdict is Verdict.ADOPT:
            effects.adopt_by_paragraph(self.session, actor, self.row, signed)
            return
        self._reopen()
        message = f"registrerade att {format_citation(signed)} inte fastställer version {self.row.number}"
        record_change(self.session, actor, self.year, "not_adopted", message)

    def on_returned(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Audit a postponement, and reopen the version if it was referred back."""
        self.row.heard = {}
        if ruling.verdict is Verdict.REFER_BACK:
            self._reopen()
        signed_text = "; ".join(f"att {text}" for text in signed.clauses)
        day = signed.meeting_on.isoformat()
        message = f"tog emot {signed.paragraph_label}, {day}: {signed_text}"
        details = {"reference": signed.paragraph_label, "day": day, "said": signed_text}
        record_change(self.session, actor, self.year, "put_off", message, **details)

    def _reopen(self) -> None:
        """Clear any awaited §, and make the version a draft unless a plan holds it."""
        self.row.heard = {}
        if not self.row.held:
            self.row.state, self.row.clause = BudgetState.DRAFT, ""

    def on_revised(
        self,
        actor: Actor | None,
        ruling: MatterRuling,
        signed: DecisionRecorded,
        *,
        clauses: Sequence[str],  # noqa: ARG002
        cause: str,
    ) -> None:
        """Revoke the adoption, and adopt again if the new ruling says so."""
        message = f"upphävde fastställandet av version {self.row.number}: {cause}"
        effects.revoke_adoption(self.session, actor, self.row, message)
        if ruling.verdict is Verdict.ADOPT:
            effects.adopt_by_paragraph(self.session, actor, self.row, signed)

    def on_registration_undone(self, actor: Actor | None) -> None:
        row = self.row
        message = f"ångrade registreringen av att version {row.number} fastställdes {row.decided_on}, {row.reference}"
        effects.revoke_adoption(self.session, actor, row, message)

    def list_printed_rulings(self) -> list[MatterRuling]:
        return [self.build_ruling(Verdict.ADOPT, {})]

    def await_ruling(self, signed: DecisionRecorded | None) -> None:
        if signed is None:
            self.row.heard = {}
        elif self.stage is not MatterStage.DECIDED:
            self.row.heard = {
                "record_id": signed.record_id,
                "reference": signed.paragraph_label,
                "day": signed.meeting_on.isoformat(),
                "clauses": list(signed.clauses),
            }

    def find_awaiting(self) -> DecisionRecorded | None:
        heard = self.row.heard
        if not heard:
            return None
        board = organisation.get_board(self.session)
        return DecisionRecorded(
            self.case_id,
            heard["record_id"],
            date.fromisoformat(heard["day"]),
            board.id,
            board.name,
            heard["reference"],
            tuple(heard["clauses"]),
            text_only=True,
        )
