"""Lets the board decide on a proposed version of a governing document (styrdokument).

``GoverningMatter`` implements ``Matter``, the interface through which the agenda and the minutes handle anything that
the board rules on. When the § is signed, ``on_adopted`` turns the proposal into a version. A § that was signed as text
alone has no ruling, and is *awaited* (``awaiting_record_id``) until two people have stated what it decided.
"""

from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.matters import AgendaMatter, DecisionRecorded, MatterPaper
from app.association.register.domain.rulings import MatterRuling, MatterStage, TermField, Terms, TermType, Verdict
from app.decisions.governing import queries
from app.decisions.governing.models import GoverningDocument, GoverningVersion
from app.decisions.governing.services import adopted_wording
from app.decisions.matters.queries import list_signed
from app.decisions.matters.services import Effect, Matter, format_citation, place_on_agenda
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.text.swedish import format_day
from app.meetings.agenda.queries import find_item_about_case, get_meeting
from app.meetings.agenda.queries.items import earlier_items as item_queries
from app.meetings.agenda.queries.items.agenda import list_item_annexes
from app.meetings.agenda.services import replace_ruling
from app.meetings.agenda.services.annexes.annex_files import renew_annex

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

record_audit = audit_log.Recorder("governing")
_FIRST_DAY = "applies_from"


def find_governing_matter(session: Session, case_id: int) -> Matter | None:
    document = queries.find_by_case(session, case_id)
    return GoverningMatter(session, document) if document else None


def list_waiting_matters(session: Session) -> tuple[AgendaMatter, ...]:
    return tuple(GoverningMatter(session, document).build_proposal() for document in queries.list_waiting(session))


def _format_version_key(file: FileVersion) -> str:
    """Return "stored document id:number". Replacing a proposal's file keeps the id and raises the number."""
    return f"{file.document_id}:{file.number}"


class GoverningMatter(Matter):
    """The document's current proposal. An adopted version is never revised; a new one is proposed in the same case."""

    has_amendable_wording = True

    def __init__(self, session: Session, document: GoverningDocument) -> None:
        super().__init__(session, document.case_id)
        self.document = document

    @property
    def title(self) -> str:
        return self.document.name

    @property
    def names(self) -> tuple[str, ...]:
        return (self.document.name,)

    @property
    def path(self) -> str:
        return f"/forbundet/styrdokument/{self.document.id}"

    @property
    def stage(self) -> MatterStage:
        if self.document.proposed_file is None:
            return MatterStage.ENDED
        return MatterStage.ON_AGENDA if self.document.meeting_on else MatterStage.WAITING

    @property
    def version(self) -> str:
        return _format_version_key(self.document.proposed_file) if self.document.proposed_file else ""

    @property
    def fields(self) -> tuple[TermField, ...]:
        default = str(self.document.proposed_from or "")
        return (TermField(_FIRST_DAY, "Gäller från och med", TermType.DATE, (Verdict.ADOPT,), default=default),)

    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling:
        if verdict is Verdict.REJECT:
            return MatterRuling(verdict, {}, (f"inte fastställa förslaget till {self.title}",), self.version)
        day = terms.get(_FIRST_DAY)
        return self._build_adoption(date.fromisoformat(str(day)) if day else None, self.version)

    def _build_adoption(self, day: date | None, version: str) -> MatterRuling:
        start = f", att gälla från och med den {format_day(day)}" if day else ""
        terms = {_FIRST_DAY: day.isoformat() if day else None}
        return MatterRuling(Verdict.ADOPT, terms, (f"fastställa {self.title}{start}",), version)

    def check_ruling(self, ruling: MatterRuling) -> None:
        super().check_ruling(ruling)
        if ruling.verdict is Verdict.ADOPT and not ruling.terms.get(_FIRST_DAY):
            raise DomainError("governing.day", field=_FIRST_DAY)

    def list_cautions(self, ruling: MatterRuling) -> list[str]:
        day = ruling.terms.get(_FIRST_DAY)
        is_backdated = day and date.fromisoformat(str(day)) < (self.document.meeting_on or date.min)
        if is_backdated:
            return ["Dokumentet börjar gälla före sammanträdet. Ändra datumet om det inte är avsikten."]
        return []

    def store_annex(self, actor: Actor, ruling: MatterRuling) -> tuple[str, int]:  # noqa: ARG002
        return self.title, db.require(self.document.proposed_file).id

    def build_proposal(self) -> AgendaMatter:
        file = db.require(self.document.proposed_file)
        # An agenda item's ``ruling`` is its proposed decision as JSON, with a key from ``_format_version_key``.
        earlier_items = item_queries.list_for_case(self.session, self.case_id)
        version_keys = [item.ruling["version"] for item in earlier_items if item.ruling]
        was_on_agenda = any(key.startswith(f"{file.document_id}:") for key in version_keys)
        return AgendaMatter(
            self.case_id,
            self.title,
            papers=(MatterPaper(f"{self.title}, förslag", file.id),),
            ruling=self._build_adoption(self.document.proposed_from, self.version),
            starts_anew=not was_on_agenda,  # a new proposal inherits nothing from the case's last agenda item
        )

    def list_effects(self) -> list[Effect]:
        """Return the adoption made by the last deciding §.

        Return nothing while a new proposal is pending. Otherwise, correcting that § could adopt the new proposal.
        """
        record_id = None if self.is_undecided else self.document.settled_record_id
        return [
            Effect(record_id, self._build_adoption(version.applies_from, _format_version_key(version.file)))
            for version in self.document.versions
            if record_id and version.record_id == record_id and not version.is_correction
        ]

    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None:
        return next((effect.ruling for effect in self.list_effects() if effect.record_id == record_id), None)

    def lock(self) -> None:
        self.session.flush()
        self.session.refresh(self.document, with_for_update={"of": GoverningDocument})

    def call_up(self, actor: Actor, meeting_id: int) -> None:
        """Put a waiting proposal on an agenda. Refused if it would take effect before the meeting."""
        first_day = self.document.proposed_from
        if first_day and first_day < get_meeting(self.session, meeting_id).held_on:
            raise DomainError("governing.day_passed", day=format_day(first_day))
        self.place(actor, meeting_id)

    def place(self, actor: Actor, meeting_id: int) -> None:
        item = find_item_about_case(self.session, meeting_id=meeting_id, case_id=self.case_id)
        proposal = self.build_proposal()
        if item:  # keep the text of an existing item, such as a review of the document
            proposal = replace(
                proposal, background=item.background, clauses=() if item.ruling else tuple(item.free_texts)
            )
        place_on_agenda(self, actor=actor, meeting_id=meeting_id, proposal=proposal)

    def update_agenda_item(self, actor: Actor, meeting_id: int, former: MatterRuling) -> None:
        """Replace the file and first day of the item's ``former`` ruling with the current ones. Other text stays."""
        ruling = self._build_adoption(self.document.proposed_from, self.version)
        if (former.version, former.terms) == (ruling.version, ruling.terms):
            return
        item = db.require(find_item_about_case(self.session, meeting_id=meeting_id, case_id=self.case_id))
        file_id = db.require(self.document.proposed_file).id
        for annex in list_item_annexes(self.session, item):
            if _format_version_key(annex.file_version) == former.version:
                renew_annex(self.session, actor=actor, meeting=item.meeting, annex=annex, file_version_id=file_id)
        replace_ruling(self.session, actor, item, ruling)

    def on_placed(self, actor: Actor | None, held_on: date) -> None:  # noqa: ARG002
        self.document.meeting_on = date(held_on.year, held_on.month, held_on.day)  # a plain date, not a MeetingDate

    def on_left(self, actor: Actor | None) -> None:  # noqa: ARG002
        self.document.meeting_on = None

    def on_adopted(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Carry out a signed § that adopts or rejects the proposal. Either way the proposal ends."""
        document = self.document
        if not self.is_undecided:
            raise DomainError("matter.not_open")
        if ruling.verdict is Verdict.ADOPT:
            version = GoverningVersion(
                file=document.proposed_file,
                applies_from=date.fromisoformat(str(ruling.terms[_FIRST_DAY])),
                decided_on=signed.meeting_on,
                record_id=signed.record_id,
                paragraph_label=signed.paragraph_label,
                wording_check=adopted_wording.add_check_if_needed(self.session, document, signed),
            )
            document.versions.append(version)
        self.stop_awaiting_ruling()
        document.proposed_file = document.proposed_from = None
        document.settled_record_id = signed.record_id
        verb = "fastställer" if ruling.verdict is Verdict.ADOPT else "inte fastställer"
        record_audit(
            self.session, actor, document, "settled", f"tog emot {format_citation(signed)}, som {verb} förslaget"
        )

    def on_returned(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        self.stop_awaiting_ruling()
        verb = "bordlägger" if ruling.verdict is Verdict.TABLE else "återremitterar"
        sentence = f"tog emot {format_citation(signed)}, som {verb} förslaget"
        record_audit(self.session, actor, self.document, "put_off", sentence)

    def list_printed_rulings(self) -> list[MatterRuling]:
        return []  # these rulings have always been stored as data, so none is matched by its text

    def may_rest_on_text(self, signed: DecisionRecorded) -> bool:
        """Only the awaited § can have decided this proposal; earlier §§ in the case were about something else."""
        return signed.record_id == self.document.awaiting_record_id

    def await_ruling(self, signed: DecisionRecorded | None) -> None:
        """Note that the proposal is off the agenda, and which § is awaited; with None, no § is."""
        self.document.meeting_on = None
        self.document.awaiting_record_id = signed.record_id if signed else None

    def find_awaiting(self) -> DecisionRecorded | None:
        record_id = self.document.awaiting_record_id
        paragraphs = list_signed(self.session, self.case_id) if record_id else []
        return next((signed for signed in paragraphs if signed.record_id == record_id), None)
