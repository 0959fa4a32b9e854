"""What a mark can be about. Each story plants a marker in every text that its mark covers."""

from collections.abc import Callable
from datetime import time, timedelta
from typing import Any

from app.association.register.domain.records import RecordDirection
from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.decisions.assignments import services as assignments
from app.decisions.delegated import services as delegated
from app.decisions.delegated.domain import DecisionKind
from app.decisions.governing.domain import GoverningKind
from app.decisions.governing.services import document_edits
from app.decisions.own_duties import services as own_duties
from app.decisions.per_capsulam import services as per_capsulam
from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.finance.budget import services as budgets
from app.finance.budget.services import consultation
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.services import Colleague
from app.funding.applying.services import drafts, invitations, submissions
from app.funding.preparation.domain import Occasion
from app.funding.preparation.queries.group_meetings import list_group_meetings
from app.funding.preparation.queries.summonses import list_points
from app.funding.preparation.services.group_meeting import send_summons, summons_content
from app.funding.preparation.services.group_meeting.meetings import plan_meetings
from app.funding.preparation.services.opinions import rounds
from app.kernel.core import clock
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import AgendaItem, Annex
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda, waiting_matters
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services import signatures
from app.meetings.corrections.services.drafts import prepare_correction
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.paragraphs import added_files, paragraph_edits
from app.reporting.annual_report.services import adoption, audits, dispatch
from app.reporting.annual_report.services.dispatch import Recipient
from tests.factories import board, cycle, year_documents
from tests.factories.applications import create_application, full_answers
from tests.factories.office_files import pdf
from tests.factories.people import PASSWORD, create_person
from tests.factories.reports import create_initiative
from tests.integration.kernel.secrecy.desk import Desk, list_boxes, list_buttons
from tests.support.second_factor import build_signing_credentials


class Story:
    """The journey calls the five steps in order, with the marks between them."""

    case_id: int
    record: Record
    item: AgendaItem
    annex: Annex

    def __init__(self, desk: Desk, plant: Callable[[str], str], *, covers_case: bool) -> None:
        self.desk = desk
        self.plant = plant
        self.covers_case = covers_case

    def create(self) -> None:
        """Create what can be marked."""

    def proceed(self) -> None:
        """Do what comes before the summons."""

    def write(self) -> None:
        """Write the § at the meeting."""

    def follow_up(self) -> None:
        """Do what follows from the published minutes."""

    def finish(self) -> None:
        """Do what comes after the last mark."""

    @property
    def paragraph(self) -> Paragraph:
        return self.desk.session.query(Paragraph).filter_by(agenda_item_id=self.item.id).one()

    def open_case(self) -> None:
        heading = f"Ärende om {self.plant('case heading')}" if self.covers_case else "Ett ärende"
        self.case_id = self.desk.do(register_cases.open_case, heading=heading).id

    def add_item(self, heading: str = "En fråga", background: str = "", clause: str = "godkänna förslaget") -> None:
        self.item = self.desk.do(
            agenda.add_item,
            meeting=self.desk.meeting,
            kind=ItemKind.DECISION,
            case_id=self.case_id,
            heading=heading,
            background=background,
            clauses=[clause],
        )

    def add_item_with_markers(self) -> None:
        self.add_item(
            f"Fråga om {self.plant('item heading')}",
            f"Det gäller {self.plant('background')}.",
            f"omplacera {self.plant('att-sats')}",
        )

    def build_paper(self, name: str) -> dict[str, Any]:
        return {
            "title": f"Intyg om {self.plant(f'{name} title')}",
            "filename": f"{self.plant(f'{name} file name')}.pdf",
            "content": pdf(f"Om {self.plant(f'{name} contents')}"),
        }

    def add_annex(self) -> None:
        paper = self.build_paper("annex")
        self.annex = self.desk.do(annex_files.add_annex, meeting=self.desk.meeting, item_id=self.item.id, **paper)

    def add_record(self) -> None:
        file = self.desk.do(files.store, kind="bilaga", media_type=PDF, **self.build_paper("record's file"))
        self.record = self.desk.do(
            register_records.register_record,
            case_id=self.case_id,
            direction=RecordDirection.IN,
            content=f"Brev om {self.plant('record content')}",
            counterpart=self.plant("record's sender"),
            file_version_ids=[file.id],
        )

    def publish_styrdokument(self) -> int:
        """Return its case's id."""
        paper = self.build_paper("styrdokument")
        facts = document_edits.DocumentFacts(paper["title"], GoverningKind.OTHER, is_public=True)
        decided = document_edits.DecidedVersion(
            document_edits.Upload(paper["filename"], paper["content"]), "Styrelsen", clock.today()
        )
        return self.desk.do(document_edits.add_document, facts=facts, decided=decided).case_id

    def do_in_paragraph(self, service: Callable[..., Any], **arguments: Any) -> Any:
        return self.desk.do(service, meeting=self.desk.meeting, paragraph_id=self.paragraph.id, **arguments)

    def save_paragraph(self, notes: str = "") -> None:
        """Save the § with somebody to send an extract to."""
        minutes = cycle.load_minutes_facts(self.desk.session, self.desk.meeting)
        paragraph = minutes.by_id(self.paragraph.id)
        self.do_in_paragraph(
            paragraph_edits.save_paragraph,
            version=paragraph.version,
            heading=paragraph.heading,
            background=paragraph.background,
            clauses=[clause.text for clause in compute_decision(minutes, paragraph).typed],
            notes=notes,
            dispatch_to=self.desk.world.auditor.person.name,
            confirmed=True,
        )

    def table(self) -> None:
        self.do_in_paragraph(outcomes.set_outcome, outcome=Outcome.TABLED)

    def write_to_group(self, topic: str) -> None:
        """Write a message, which Klubba may refuse."""
        page = self.desk.open(f"/meddelande/grupp/{self.desk.world.group.id}")
        (button,) = list_buttons(page, "Skicka meddelandet")
        self.desk.send(
            page, button, subject=f"Om {topic}", text=f"Vi ses om {topic}.", to_0=list_boxes(page, "to_0")[:1]
        )


class GroupMet(Story):
    """A group's meeting with a point and a file. It is summoned, and its notes are sent."""

    def create(self) -> None:
        desk = self.desk
        day = clock.today() + timedelta(days=len(list_group_meetings(desk.session)))
        (self.meeting,) = desk.do(
            plan_meetings, body_id=desk.world.group.id, days=[day], occasion=Occasion(time(13), time(15))
        )
        desk.do(summons_content.add_points, meeting=self.meeting, headings=[f"Om {self.plant('point')}"])
        (point,) = list_points(desk.session, self.meeting.id)
        point.note = f"Gruppen talade om {self.plant('note')}."
        desk.do(summons_content.add_file, point=point, filename="Bilaga.pdf", content=pdf(f"Om {self.plant('file')}"))
        self.case_id = desk.do(send_summons.get_or_open_case_id, meeting=self.meeting)

    def proceed(self) -> None:
        self.desk.do(send_summons.send_summons, meeting_id=self.meeting.id)

    def finish(self) -> None:
        self.meeting.present = "Gun Berg"
        self.desk.do(send_summons.send_notes, meeting_id=self.meeting.id)


class Ordinary(Story):
    """An item, a record and a message that nobody marks."""

    def create(self) -> None:
        self.open_case()
        self.add_item_with_markers()
        self.add_annex()
        self.add_record()

    def proceed(self) -> None:
        self.write_to_group(self.plant("message"))
        self.publish_styrdokument()

    def write(self) -> None:
        self.save_paragraph()


class Decided(Story):
    """An item that is decided, with an uppdrag and a rättelse that come back to the next meeting."""

    def create(self) -> None:
        self.open_case()
        self.add_item_with_markers()
        self.add_annex()

    def write(self) -> None:
        self.noted = self.plant("notes")
        self.save_paragraph(f"Styrelsen talade om {self.noted}.")
        self.do_in_paragraph(added_files.add_file, **self.build_paper("§'s file"))
        what = f"tala med {self.plant('uppdrag')}"
        self.commission = self.do_in_paragraph(assignments.give_commission, what=what, to_words="förbundschefen")

    def follow_up(self) -> None:
        desk = self.desk
        desk.do(
            assignments.report_commission,
            commission_id=self.commission.id,
            text=f"Samtalet gällde {self.plant('report of the uppdrag')}.",
            reported_on=clock.today(),
            register=True,
        )
        request = CorrectionRequest(self.noted, self.plant("rättelse"), f"Fel om {self.plant('reason for rättelse')}")
        correction = {"meeting": desk.meeting, "number": self.paragraph.number, "request": request}
        sha256 = desk.do(prepare_correction, **correction).sha256
        credentials = build_signing_credentials(desk.session, desk.world.director, PASSWORD)
        desk.do(signatures.sign_correction, sha256=sha256, credentials=credentials, **correction)


class Tabled(Story):
    """An item that is tabled, and so returns with its annex."""

    def create(self) -> None:
        self.open_case()
        self.add_item_with_markers()
        self.add_annex()

    def write(self) -> None:
        self.table()


class Copied(Tabled):
    """An item that is copied to the next meeting, with its annex, before the first is summoned."""

    def proceed(self) -> None:
        self.desk.do(waiting_matters.copy_item, meeting=self.desk.next_meeting, item_id=self.item.id, with_annexes=True)

    def write(self) -> None:
        pass


class BetweenMeetings(Story):
    """A case without an item: a record, a delegated decision and a question per capsulam."""

    def create(self) -> None:
        self.open_case()
        self.add_record()

    def proceed(self) -> None:
        desk = self.desk
        desk.do(
            delegated.register_decision,
            kind=DecisionKind.DELEGATED,
            decided_on=clock.today(),
            decided_by_id=desk.world.director.person_id,
            ground="Delegationsordningen 2.4",
            case_id=self.case_id,
            heading=f"Ledighet för {self.plant('delegated heading')}",
            background=f"Det gäller {self.plant('delegated background')}.",
            clauses=[f"bevilja {self.plant('delegated att-sats')} ledighet"],
        )
        facts = per_capsulam.QuestionFacts(
            heading=f"Fråga om {self.plant('per capsulam heading')}",
            reason=f"Det brådskar för {self.plant('per capsulam reason')}.",
            clauses=[f"anställa {self.plant('per capsulam att-sats')}"],
            deadline=clock.today() + timedelta(days=5),
            considered=True,
            case_id=self.case_id,
        )
        question = desk.do(per_capsulam.create_question, facts=facts)
        desk.do(per_capsulam.add_paper, decision_id=question.id, **self.build_paper("per capsulam paper"))
        desk.do(per_capsulam.send_question, decision_id=question.id, nobody_recused=True)


class Applied(Story):
    """An application that the group is asked about, and whose name is used outside its case."""

    state = ApplicationState.REGISTERED

    def create(self) -> None:
        desk = self.desk
        self.name = self.plant("application name")
        summary = f"Stöd till {self.plant('application summary')}."
        answers = full_answers(initiative={"name": self.name, "summary": summary, "in_short": summary})
        address = f"sara{desk.session.query(Application).count()}@sokande.example"
        applicant = create_person(desk.session, "Sara Sökande", email=address)
        self.application = desk.do(create_application, applicant=applicant, answers=answers, on_paper=True)
        desk.do(drafts.add_file, application_id=self.application.id, **self.build_paper("attachment"))
        colleague = Colleague("Kim", "Kollega", f"kollega.{address}")
        desk.do(invitations.invite, application_id=self.application.id, colleague=colleague)
        scan = submissions.Scan("Ansökan.pdf", pdf(f"Om {self.plant('scanned application')}"))
        desk.do(
            submissions.submit_application, application_id=self.application.id, received_on=clock.today(), scan=scan
        )
        self.application.state = self.state
        self.case_id = self.application.case_id

    def proceed(self) -> None:
        desk = self.desk
        desk.do(
            rounds.assign_to_group,
            application_id=self.application.id,
            body_id=desk.world.group.id,
            due_on=desk.next_meeting.held_on + timedelta(days=30),
            notify=True,
        )
        other_case = desk.do(register_cases.open_case, heading="Frågor från allmänheten")
        desk.do(register_records.register_record, case_id=other_case.id, content=f"Om {self.name}")
        self.write_to_group(f"{self.name} i februari")

    def finish(self) -> None:
        self.write_to_group(f"{self.name} i mars")


class Granted(Applied):
    """An application that the board grants."""

    state = ApplicationState.READY_FOR_BOARD

    def create(self) -> None:
        super().create()
        board.place_on_agenda(self.desk.session, self.desk.world, self.application, self.desk.meeting)
        self.item = self.desk.session.query(AgendaItem).filter_by(case_id=self.case_id).one()

    def proceed(self) -> None:
        pass

    def write(self) -> None:
        board.enter_ruling(self.desk.session, self.desk.world, self.application)


class Reported(Story):
    """An initiative of last year, whose årsredovisning is published and sent to a member."""

    def create(self) -> None:
        summary = f"Stöd till {self.plant('initiative summary')}."
        initiative = self.desk.do(create_initiative, name=self.plant("initiative name"), year=2016, summary=summary)
        self.case_id = initiative.case_id

    def follow_up(self) -> None:
        desk = self.desk
        self.document = year_documents.create_frozen_report(desk.session, desk.world)
        desk.do(adoption.place_on_agenda, document_id=self.document.id, meeting_id=desk.next_meeting.id)
        year_documents.decide(desk.session, self.document)
        desk.do(waiting_matters.take_case_off_agenda, case_id=self.document.case_id)
        year_documents.sign_on_paper(desk.session, desk.world, self.document, slice(None))
        audit = {"auditor": "Rolf Revelj", "day": clock.today(), "file": year_documents.AUDIT}
        desk.do(audits.register_audit_report, document_id=self.document.id, **audit)
        desk.attempt(dispatch.set_published, document_id=self.document.id, public=True)
        self.send("registrator1@alvbygden.example")

    def finish(self) -> None:
        self.send("registrator2@alvbygden.example")

    def send(self, address: str) -> None:
        recipients = [Recipient("Registratorn", address)]
        self.desk.attempt(dispatch.send_document, document_id=self.document.id, recipients=recipients)


class Budgeted(Story):
    """One annex of the budget, which goes to the members for samråd and is public before the meeting."""

    def create(self) -> None:
        desk = self.desk
        desk.do(budgets.create_draft, year=2018)
        desk.fill("/budget/2018/1/andra", **{"state-0": "6 000 000", "individual-0": "5 000 000"})
        emails = {desk.world.members[0].id: "samrad@alvbygden.example"}
        desk.do(consultation.send_proposal, year=2018, due_on=desk.next_meeting.held_on, message="", emails=emails)
        desk.fill("/budget/2018/1/styrelsen", meeting=desk.meeting.id)
        self.item = desk.session.query(AgendaItem).order_by(AgendaItem.id.desc()).first()
        self.add_annex()


class Annexed(Story):
    """One annex of an ordinary item, which is tabled."""

    def create(self) -> None:
        self.open_case()
        self.add_item()
        self.add_annex()

    def write(self) -> None:
        self.table()


class WrongItem(Story):
    """An item that is taken off the agenda."""

    def create(self) -> None:
        self.open_case()
        self.add_item_with_markers()
        self.add_annex()


class WrongAnnex(Annexed):
    """An annex that is taken off its item."""

    def write(self) -> None:
        pass


class Received(Story):
    """One record in an ordinary case. Its file is an annex, and is registered in another case too."""

    def create(self) -> None:
        self.open_case()
        self.add_item()
        self.add_record()

    def proceed(self) -> None:
        desk = self.desk
        file_id = self.record.files[0].file_version.id
        papers = [("Ett brev", file_id, "")]
        desk.do(annex_files.attach_stored_files, meeting=desk.meeting, item_id=self.item.id, papers=papers)
        other_case = desk.do(register_cases.open_case, heading="Ett annat ärende")
        desk.do(register_records.register_record, case_id=other_case.id, content="Kopia", file_version_ids=[file_id])


class Governed(Story):
    """A public styrdokument, whose review is a duty for the board."""

    def create(self) -> None:
        self.case_id = self.publish_styrdokument()
        heading = f"Översyn av {self.plant('duty')}"
        facts = own_duties.DutyFacts(
            heading, self.desk.meeting.held_on, is_for_board=True, proposal=f"behålla {self.plant('proposal')}"
        )
        (matter,) = self.desk.do(own_duties.add_duty, facts=facts, case_id=self.case_id).matters
        self.item = self.desk.do(waiting_matters.take_up_matter, meeting=self.desk.meeting, waiting_id=matter.id)


class Passage(Story):
    """One word in the § of an ordinary item, which is tabled."""

    def create(self) -> None:
        self.word = self.plant("passage")
        self.open_case()
        self.add_item(background=f"Det gäller {self.word}.")

    def write(self) -> None:
        self.save_paragraph()
        self.table()
