"""A year's budget as a matter before the board: its open version, or else the adopted one."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain.matters import AgendaMatter, DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage, TermField, Terms, Verdict
from app.association.register.services import records as register_records
from app.decisions.matters.services import Effect, Matter, format_citation, list_deciding
from app.finance.budget import documents, queries
from app.finance.budget.domain import amendments
from app.finance.budget.domain.plan import BudgetPlan, BudgetState
from app.finance.budget.models import Budget, BudgetYear
from app.finance.budget.services import annex_comparison, effects, lock_budget_year, proposal, record_change
from app.funding.figures.services import store_as_word
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import edit_conflicts
from app.kernel.text.swedish import join_words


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
        """A fingerprint of the latest version as it was before the board changed any amount.

        It covers all that the annex prints of the budget. Stored rulings of 0.3.0 hold only the
        first two parts, which identify the budget for as long as it is what it was at the upgrade.
        """
        plan = self._load_unamended(self.row)
        sums = [sorted(plan.by_line(year).items()) for year in plan.years]
        digest = amendments.compute_digest(plan, self.row.comment)
        version = f"{plan.number}:{edit_conflicts.content_version(sums)}"
        return version if digest == self.row.digest_at_upgrade else f"{version}:{digest}"

    def _load_unamended(self, budget: Budget) -> BudgetPlan:
        return amendments.amend(queries.load_plan(self.session, budget), budget.amended_from or {})

    def _is_as_upgraded(self, budget: Budget) -> bool:
        return budget.digest_at_upgrade == amendments.compute_digest(self._load_unamended(budget), budget.comment)

    @property
    def fields(self) -> tuple[TermField, ...]:
        return amendments.list_fields(self._load_unamended(self.row))

    @property
    def accepts_ruling(self) -> bool:
        """Always true, even for a draft: the office adds a row that the board wants there first."""
        return True

    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling:
        if verdict is Verdict.REJECT:
            clause = f"inte fastställa {self.title} (version {self.row.number})"
            return MatterRuling(verdict, {}, (clause,), self.version)
        return replace(self._build_adoption(self.row, terms), version=self.version)

    def _build_adoption(self, budget: Budget, terms: Terms) -> MatterRuling:
        plan = self._load_unamended(budget)
        if changes := amendments.find_changes(plan, terms):
            clauses = (amendments.amend(plan, changes).clause, amendments.word_changes(plan, changes))
            return MatterRuling(Verdict.ADOPT, changes, clauses)
        return MatterRuling(Verdict.ADOPT, {}, (plan.word_adoption(names_frame=not self._is_as_upgraded(budget)),))

    def _read_adoption(self, budget: Budget) -> MatterRuling:
        """Return the ruling that an adopted version's own rows amount to."""
        cells = amendments.map_cells(queries.load_plan(self.session, budget))
        return self._build_adoption(budget, {name: cells[name].ore for name in budget.amended_from or ()})

    def _load_ruled(self, ruling: MatterRuling) -> BudgetPlan:
        plan = self._load_unamended(self.row)
        return replace(amendments.amend(plan, amendments.find_changes(plan, ruling.terms)), is_ruled=True)

    def check_ruling(self, ruling: MatterRuling) -> None:
        super().check_ruling(ruling)
        if ruling.verdict is not Verdict.ADOPT:
            return
        amendments.check_changes(self._load_unamended(self.row), ruling.terms)
        if ruling.terms and self.row.held:
            raise DomainError("budget.held")
        if not self._load_ruled(ruling).by_line():
            raise DomainError("budget.empty", year=self.year.year)

    def has_moved_on(self, version: str, day: date) -> bool:
        """A draft can be ruled on, and a verksamhetsplan adopts it by a § in another case."""
        for budget in queries.list_versions(self.session, self.year.year):
            if budget.decided_on and version.startswith(f"{budget.number}:"):
                return budget.decided_on > day
        return version != self.version

    def summarize(self, ruling: MatterRuling) -> str:
        """Return the frame and the result after an adoption's changes."""
        if ruling.verdict is not Verdict.ADOPT:
            return ""
        plan = self._load_ruled(ruling)
        return f"Ramen för ansökningar blir {format_kronor(plan.frame())} och resultatet {format_kronor(plan.result())}"

    def list_cautions(self, ruling: MatterRuling) -> list[str]:
        """Name the contributions that the board's changes take away from what the members have decided."""
        if not ruling.terms:
            return []
        proposed, ruled = self._load_unamended(self.row).by_line(), self._load_ruled(ruling).by_line()
        shares, sentences = queries.list_shares_for_year(self.session, self.year.year), []
        for line in dict.fromkeys(share.line for share in shares):
            on_line = [share for share in shares if share.line == line]
            decided, ore = sum(share.decided for share in on_line), ruled.get(line, 0)
            if ore not in {decided, proposed.get(line, 0)}:
                sentences.append(
                    f"med beslutet budgeteras {format_kronor(ore)} från {join_words(s.name for s in on_line)}, "
                    f"men det beslutade bidraget är {format_kronor(decided)}."
                )
        return sentences

    def needs_annex(self, ruling: MatterRuling, proposed: MatterRuling | None) -> bool:
        """Say so also of a version that an earlier release unlocked, as it may have been changed."""
        if self.stage is MatterStage.DECIDED:
            return not ruling.has_same_effect(self.find_latest_ruling())
        if self._is_as_upgraded(self.row) and not ruling.terms:
            return self.row.state is BudgetState.DRAFT or super().needs_annex(ruling, proposed)
        return not ruling.has_same_effect(proposed)

    def store_annex(self, actor: Actor, ruling: MatterRuling) -> tuple[str, int]:
        document = documents.build_budget_document(self.session, self.row, self._load_ruled(ruling))
        file = store_as_word(self.session, document, actor=actor, filename=f"{document.title}, beslut.docx")
        title = f"Budget för {self.year.year}, version {self.row.number}, enligt styrelsens beslut"
        register_records.register_record(
            self.session, actor=actor, case_id=self.case_id, content=title, file_version_ids=[file.id]
        )
        return title, file.id

    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None:
        return self.find_latest_ruling() if self.row.adopted_by_id == record_id else None

    def find_latest_ruling(self) -> MatterRuling | None:
        is_adopted = self.row.state is BudgetState.ADOPTED
        return replace(self._read_adoption(self.row), version=self.version) if is_adopted else None

    def list_effects(self) -> list[Effect]:
        """List every adoption by a §, since money was granted within earlier frames too."""
        return [
            Effect(budget.adopted_by_id, self._read_adoption(budget))
            for budget in queries.list_versions(self.session, self.year.year)
            if budget.adopted_by_id is not None
        ]

    def list_outside_adoptions(self) -> list[tuple[date, str]]:
        return [
            (budget.decided_on, f"{budget.number}:")
            for budget in queries.list_versions(self.session, self.year.year)
            if budget.decided_on and budget.adopted_by_id is None
        ]

    def compare_with_annexes(self, record_id: int, annexes: Sequence[Mapping[str, Any]]) -> str:
        versions = queries.list_versions(self.session, self.year.year)
        budget = next((budget for budget in versions if budget.adopted_by_id == record_id), None)
        return annex_comparison.compare_with_annexes(self.session, budget, annexes) if budget else ""

    @property
    def path(self) -> str:
        return f"/budget/{self.year.year}"

    @property
    def remedy(self) -> str:
        """Swedish advice for when the board decided other amounts."""
        return (
            "Beslutade styrelsen andra belopp? Ange då att paragrafen fastställer budgeten, och ändra "
            "beloppen i beslutets fält. Behövs en ny rad, skapa först en ny version av budgeten."
        )

    def lock(self) -> None:
        self.year = lock_budget_year(self.session, self.year.year)

    def call_up(self, actor: Actor, meeting_id: int) -> None:
        """Propose the latest version to a meeting."""
        version = self.year.version_id
        proposal.propose_budget(self.session, actor=actor, budget=self.row, version=version, meeting_id=meeting_id)

    def on_placed(self, actor: Actor | None, held_on: date) -> None:
        pass

    def on_left(self, actor: Actor | None) -> None:
        """Never called: the stage is derived from the agendas, so the budget is waiting already."""

    def on_adopted(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Apply an attested ruling: adopt the version, or reopen it if not adopted."""
        if ruling.verdict is Verdict.ADOPT:
            effects.adopt_by_paragraph(self.session, actor, self.row, signed, ruling.terms)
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
            effects.adopt_by_paragraph(self.session, actor, self.row, signed, ruling.terms)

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
