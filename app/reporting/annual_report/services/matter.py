"""One of the year's documents as a matter before the board."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage, Terms, Verdict
from app.decisions.matters.services import Effect, Matter, format_citation
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.reporting.annual_report import queries
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.services import adoption, effects, record_audit


def find_document_matter(session: Session, case_id: int) -> Matter | None:
    document = queries.find_document_by_case(session, case_id)
    return DocumentMatter(session, case_id, document) if document else None


class DocumentMatter(Matter):
    """An adopted document is not ruled on again: a corrected one is proposed in its place."""

    def __init__(self, session: Session, case_id: int, document: YearDocument) -> None:
        super().__init__(session, case_id)
        self.document = document

    @property
    def title(self) -> str:
        return self.document.title

    @property
    def stage(self) -> MatterStage:
        if self.document.adopted_on or self.document.replaced_on:
            return MatterStage.ENDED
        if self.document.state is not DocumentState.PROPOSED:
            return MatterStage.PREPARING
        return MatterStage.ON_AGENDA if self.document.meeting_on else MatterStage.WAITING

    @property
    def version(self) -> str:
        """The SHA-256 of the frozen file, or ""."""
        return self.document.frozen.sha256 if self.document.frozen else ""

    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling:  # noqa: ARG002
        return adoption.build_ruling(self.document, verdict)

    def store_annex(self, actor: Actor, ruling: MatterRuling) -> tuple[str, int]:  # noqa: ARG002
        return f"{self.title}, enligt styrelsens beslut", db.require(self.document.frozen_id)

    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None:
        is_adopted = self.document.adopted_on and self.document.record_id == record_id
        return self.build_ruling(Verdict.ADOPT, {}) if is_adopted else None

    def list_effects(self) -> list[Effect]:
        document = self.document
        if document.replaced_on or not (document.adopted_on and document.record_id):
            return []
        return [Effect(document.record_id, self.build_ruling(Verdict.ADOPT, {}))]

    @property
    def path(self) -> str:
        return self.document.path

    @property
    def remedy(self) -> str:
        """Swedish advice on what to do if the adopted document is wrong."""
        if self.document.discharges:
            return (
                "Årsredovisningen kan inte ersättas när en medlem har prövat ansvarsfriheten. Är "
                "den fel, ta upp det med styrelsen och revisorerna, och registrera det här."
            )
        return (
            "Ett fastställt dokument får inget nytt beslut här. Är det fel, skapa en rättad "
            "version på dokumentets sida. Styrelsen fastställer sedan den."
        )

    def lock(self) -> None:
        self.session.flush()
        self.session.refresh(self.document, with_for_update={"of": YearDocument})

    def call_up(self, actor: Actor, meeting_id: int) -> None:
        """Put the proposed document on a meeting's agenda."""
        adoption.place_on_agenda(self.session, actor=actor, document_id=self.document.id, meeting_id=meeting_id)

    def on_placed(self, actor: Actor | None, held_on: date) -> None:  # noqa: ARG002
        adoption.set_meeting_date(self.document, held_on)

    def on_left(self, actor: Actor | None) -> None:
        self.document.meeting_on = None
        record_audit(self.session, actor, self.document, "left_agenda", "tog ärendet från dagordningen")

    def on_adopted(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Apply an attested ruling: adopt the document, or reopen it if rejected."""
        if ruling.verdict is Verdict.REJECT:
            self.stop_awaiting_ruling()
            effects.refer_back(self.session, actor, self.document, signed)
            return
        self.await_ruling(signed)
        effects.adopt_document(self.session, actor, self.document, signed)

    def on_returned(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Reopen the document if it was referred back; else audit the postponement."""
        self.stop_awaiting_ruling()
        if ruling.verdict is Verdict.REFER_BACK:
            effects.refer_back(self.session, actor, self.document, signed)
            return
        message = f"tog emot {format_citation(signed)}, som bordlägger ärendet"
        record_audit(self.session, actor, self.document, "put_off", message)

    def list_printed_rulings(self) -> list[MatterRuling]:
        """List the adoption, but only if this exact file was on the board's agenda."""
        return [self.build_ruling(Verdict.ADOPT, {})] if self.document.meeting_on else []

    def may_rest_on_text(self, signed: DecisionRecorded) -> bool:
        """A § says nothing about a file that was locked after it was signed, unless it still awaits its ruling."""
        if signed.record_id == self.document.record_id:
            return True
        return queries.was_frozen_before(self.session, self.document, signed.record_id)

    def await_ruling(self, signed: DecisionRecorded | None) -> None:
        """Store the attested § (None clears it), and clear the meeting date."""
        document = self.document
        document.meeting_on = None
        adoption.clear_paragraph(document)
        if signed is not None:
            document.record_id, document.paragraph_label = signed.record_id, signed.paragraph_label
            document.clauses = list(signed.clauses)

    def find_awaiting(self) -> DecisionRecorded | None:
        is_open = self.stage in {MatterStage.WAITING, MatterStage.ON_AGENDA}
        return queries.find_recorded_decision(self.session, self.document) if is_open else None
