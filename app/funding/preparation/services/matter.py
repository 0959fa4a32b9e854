"""An application as a matter before the board."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain import DecisionRecorded
from app.association.register.domain.rulings import (
    MatterRuling,
    MatterStage,
    TermField,
    Terms,
    Verdict,
)
from app.association.register.domain.wording import word_as_release_2
from app.decisions.matters.services import Effect, Matter
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import ApplicationEvent, ApplicationState
from app.funding.applications.models import Application
from app.funding.payments.services import adjusting
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services import agenda, rounds
from app.funding.rulings import queries
from app.funding.rulings.domain import OUTCOMES, Ruling, terms
from app.funding.rulings.queries.invariants import list_money_violations
from app.funding.rulings.services import decisions, proposals, revisions
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError

_STAGES = {
    ApplicationState.READY_FOR_BOARD: MatterStage.WAITING,
    ApplicationState.ON_AGENDA: MatterStage.ON_AGENDA,
    ApplicationState.DECIDED: MatterStage.DECIDED,
    ApplicationState.CLOSED: MatterStage.DECIDED,
    ApplicationState.WITHDRAWN: MatterStage.ENDED,
    ApplicationState.DISMISSED: MatterStage.ENDED,
}


def find_application_matter(session: Session, case_id: int) -> Matter | None:
    application = application_queries.application_of_case(session, case_id)
    return ApplicationMatter(session, application) if application else None


class ApplicationMatter(Matter):
    def __init__(self, session: Session, application: Application) -> None:
        super().__init__(session, application_queries.case_id_of(application))
        self.application = application

    @property
    def title(self) -> str:
        return f"ansökan {self.application.name}"

    @property
    def names(self) -> tuple[str, ...]:
        matter = queries.matter_of(self.application)
        return matter.applicant, matter.name

    @property
    def stage(self) -> MatterStage:
        if self.application.moved_in or self.application.declined_on:
            return MatterStage.ENDED
        if self._has_group_position():
            return MatterStage.WAITING
        return _STAGES.get(self.application.state, MatterStage.PREPARING)

    def _has_group_position(self) -> bool:
        """Return whether the group has taken its position and the round only needs closing."""
        if self.application.state is not ApplicationState.IN_PREPARATION:
            return False
        latest = preparation_queries.standing(self.session, self.application.id)
        return latest is not None and latest.open and latest.position is not None

    @property
    def verdict_labels(self) -> Mapping[Verdict, str]:
        return {Verdict.ADOPT: "Bevilja", Verdict.REJECT: "Avslå"}

    @property
    def fields(self) -> tuple[TermField, ...]:
        lines = queries.lines_of(self.session, self.application.id)
        return terms.list_fields(queries.matter_of(self.application), lines)

    def is_decided_by(self, body_id: int) -> bool:
        return body_id == self.application.delegated_body_id or super().is_decided_by(body_id)

    def _read(self, ruling: MatterRuling) -> Ruling:
        lines = queries.lines_of(self.session, self.application.id)
        return terms.from_terms(
            ruling.verdict, ruling.terms, queries.matter_of(self.application), lines
        )

    def _word(self, ruling: Ruling) -> MatterRuling:
        return proposals.to_matter_ruling(self.session, self.application, ruling)

    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling:
        return self._word(self._read(MatterRuling(verdict, terms)))

    def check_ruling(self, ruling: MatterRuling) -> None:
        """Also refuse amounts for lines that are no longer applied for."""
        application_ruling = self._read(ruling)
        if not self._word(application_ruling).has_same_effect(ruling):
            raise DomainError("matter.outdated")
        try:
            checked = proposals.checked(self.session, self.application, application_ruling)
        except DomainError as error:
            error.field = None if error.field == "kind" else error.field
            raise
        if self.stage is MatterStage.DECIDED:
            revisions.check_revision(self.session, self.application, checked)

    def summarize(self, ruling: MatterRuling) -> str:
        return terms.summarize(
            self._read(ruling), queries.lines_of(self.session, self.application.id)
        )

    def approve_numbers(self, actor: Actor, ruling: MatterRuling, reason: str) -> None:
        place = notifications.get_screening_place(self.application)
        services.explain(
            self.session,
            actor=actor,
            place=place,
            where="beslutet",
            texts=ruling.terms,
            reason=reason,
        )

    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None:
        row = queries.latest_in_effect(self.session, self.application.id)
        if row is None or row.record_id != record_id or row.kind not in OUTCOMES:
            return None
        current, *former = self._list_wordings(queries.ruling_of(row))
        # A rättelse quotes and protects the att-satser, so they must read as the § has them.
        if former and (effect := queries.effect(self.session, self.application.id)):
            own = set(former[0].clauses) - set(current.clauses)
            if own & set(queries.get_clauses(*effect)):
                return former[0]
        return current

    def lock(self) -> None:
        self.session.flush()
        self.session.refresh(self.application, with_for_update={"of": Application})

    def call_up(self, actor: Actor, meeting_id: int) -> None:
        session, application = self.session, self.application
        brief = agenda.brief_paper(session, actor, application)
        agenda.put_on_agenda(
            session,
            actor=actor,
            application_id=application.id,
            meeting_id=meeting_id,
            background=agenda.background(session, application),
            papers=(brief, *agenda.application_paper(session, application)),
        )

    def on_placed(self, actor: Actor | None, held_on: date) -> None:
        """Move the application onto the agenda; open completions were checked beforehand."""
        if proposal := queries.proposal(self.session, self.application.id):
            proposal.meeting_on = held_on
        if self._has_group_position():
            rounds.close(
                self.session, actor=actor, application_id=self.application.id, is_on_agenda=True
            )
        if self.application.state is ApplicationState.READY_FOR_BOARD:
            services.advance(
                self.session,
                actor,
                self.application,
                ApplicationEvent.PUT_ON_AGENDA,
                f"lade ärendet på dagordningen den {held_on.isoformat()}",
                proposal_made=True,
                completion_open=False,
            )

    def on_left(self, actor: Actor | None) -> None:
        if proposal := queries.proposal(self.session, self.application.id):
            proposal.meeting_on = None
        sentence = "tog ärendet från dagordningen; det är åter klart för styrelsen"
        services.advance(
            self.session, actor, self.application, ApplicationEvent.TAKE_OFF_AGENDA, sentence
        )

    def on_signed(self, signed: DecisionRecorded, *, counts: bool) -> None:
        is_pending = counts and self.stage is not MatterStage.DECIDED
        decisions.keep_paragraph(self.session, self.application, signed, counts=is_pending)
        if is_pending:
            self.on_placed(None, signed.meeting_on)

    def on_adopted(
        self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded
    ) -> None:
        paragraph = decisions.keep_paragraph(self.session, self.application, signed, counts=True)
        self.on_placed(actor, signed.meeting_on)
        decisions.apply_ruling(self.session, actor, self.application, self._read(ruling), paragraph)
        adjusting.follow_decision(self.session, self.case_id)

    on_returned = on_adopted

    def on_revised(
        self,
        actor: Actor | None,
        ruling: MatterRuling,
        signed: DecisionRecorded,
        *,
        clauses: Sequence[str],
        cause: str,
    ) -> None:
        session, application, wanted = self.session, self.application, self._read(ruling)
        revisions.check_revision(session, application, wanted)
        paragraph = decisions.keep_paragraph(session, application, signed, counts=False)
        revisions.revise_decision(
            session, actor, application, wanted, paragraph, clauses=clauses, cause=cause
        )

    def _list_wordings(self, ruling: Ruling) -> list[MatterRuling]:
        """Return the ruling as it is worded now, and as earlier releases did if that differs."""
        current = self._word(ruling)
        former = replace(current, clauses=word_as_release_2(current.clauses, ruling.reasons))
        return [current] if former == current else [current, former]

    def list_printed_rulings(self) -> list[MatterRuling]:
        stated = queries.decision(self.session, self.application.id)
        return self._list_wordings(queries.ruling_of(stated)) if stated else []

    def list_worded_rulings(self) -> list[MatterRuling]:
        proposal = queries.proposal(self.session, self.application.id)
        proposed = self._list_wordings(queries.ruling_of(proposal)) if proposal else []
        return [*self.list_printed_rulings(), *proposed]

    def await_ruling(self, signed: DecisionRecorded | None) -> None:
        """Do nothing: a § of the round waits for as long as it has no ruling."""

    def find_awaiting(self) -> DecisionRecorded | None:
        if self.stage is not MatterStage.ON_AGENDA:
            return None
        kept = queries.waiting_paragraph(self.session, self.application)
        if kept is None:
            return None
        body_id = self.application.delegated_body_id or organisation.get_board(self.session).id
        return DecisionRecorded(
            self.case_id,
            kept.record_id,
            kept.meeting_on,
            body_id,
            kept.body_name,
            kept.paragraph_label,
            tuple(kept.clauses),
            text_only=True,
        )

    def list_effects(self) -> list[Effect]:
        effect = queries.effect(self.session, self.application.id)
        if effect is None:
            return []
        row, paragraph = effect
        if row.kind not in OUTCOMES and self.stage is MatterStage.ENDED:
            return []
        ruling, ground = self._word(queries.ruling_of(row)), queries.find_ground(self.session, row)
        return [Effect(paragraph.record_id, ruling, ground, tuple(paragraph.clauses))]

    @property
    def path(self) -> str:
        return f"/ansokningar/{self.application.id}"

    def list_violations(self) -> list[tuple[str, str]]:
        return list_money_violations(self.session, self.application)
