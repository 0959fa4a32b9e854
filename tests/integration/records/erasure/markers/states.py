"""Puts the demonstration into the rare states in which some forms are shown. Nothing here types a marker."""

from dataclasses import replace
from datetime import date, time
from types import SimpleNamespace

from sqlalchemy import delete, select, text
from sqlalchemy.orm import Session

from app.association.register.domain.rulings import Verdict
from app.association.register.services import cases as register_cases
from app.devtools.seed_files import one_page_pdf
from app.finance.budget import services as budgets
from app.funding.agreements import services as agreements
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain import call_form
from app.funding.applications.domain.states import ApplicationState
from app.funding.casework.services.received_files import store_uploads
from app.funding.initiatives.services import import_initiative
from app.funding.payments.models import PaymentRequest, RequestWriter
from app.funding.payments.services import requests
from app.funding.payments.services.confirmations import confirm_as_shown
from app.funding.preparation.domain import Occasion
from app.funding.preparation.queries import list_groups
from app.funding.preparation.queries.summonses import list_points
from app.funding.preparation.services.group_meeting import summons_content
from app.funding.preparation.services.group_meeting.meetings import plan_meetings
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.text.emails import Attachment
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.services import create_meeting
from app.meetings.minutes.models import AttendanceChange, Paragraph
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs.paragraph_edits import save_paragraph
from app.reporting.annual_report.models import YearDocument
from app.reporting.goals.models import GoodExample
from app.reporting.goals.services.examples import request_review
from tests.factories import decisions, year_documents
from tests.factories.applications import create_application
from tests.integration.kernel.http.rights.objects import MARK_CASES, YEAR, copy_row, insert_row
from tests.integration.kernel.http.rights.people import find_user
from tests.integration.records.erasure.markers.browser import OFFICE
from tests.support.people import actor_of

NUMBER = "19121212-1212"  # a personnummer that belongs to nobody


def _get_office(session: Session) -> Actor:
    return actor_of(session, find_user(session, OFFICE))


def add_letter_with_number(session: Session) -> None:
    create_application(session, actor=_get_office(session), state=ApplicationState.DECIDED).name += f" {NUMBER}"


def add_letter_by_email(session: Session) -> None:
    create_application(session, actor=_get_office(session), state=ApplicationState.DECIDED, on_paper=True)


def plan_group_meeting(session: Session) -> None:
    """Add today's meeting, with a file that needs a reason."""
    office = _get_office(session)
    (meeting,) = plan_meetings(
        session,
        actor=office,
        body_id=list_groups(session)[0].id,
        days=[clock.today()],
        occasion=Occasion(time(13), time(15)),
    )
    summons_content.add_points(session, actor=office, meeting=meeting, headings=["Läget"])
    (point,) = list_points(session, meeting.id)
    summons_content.add_file(
        session, actor=office, point=point, filename="Lista.pdf", content=one_page_pdf(f"Lista {NUMBER}")
    )


def hand_in_agreement(session: Session) -> None:
    draft = session.scalars(select(Agreement).filter_by(state="draft").order_by(Agreement.id.desc())).first()
    about = {"actor": _get_office(session), "application_id": draft.application_id}
    terms = replace(read_terms(draft), our_signatory="Ingrid Sandahl", owner_signatory="Birger Norlander")
    agreements.save_agreement(session, version=draft.version_id, terms=terms, **about)
    agreements.offer_agreement(session, **about)
    agreements.hand_in_agreement(session, filename="avtal.pdf", content=one_page_pdf("Avtal"), **about)


def recall_agreement(session: Session) -> None:
    offered = session.scalars(select(Agreement).filter_by(state="offered").order_by(Agreement.id.desc())).first()
    agreements.recall_agreement(session, actor=_get_office(session), application_id=offered.application_id)


def let_office_have_typed_requests(session: Session) -> None:
    for request in session.scalars(select(PaymentRequest).filter_by(state="sent")).all():
        session.execute(delete(RequestWriter).filter_by(request_id=request.id))
        request.written_by_id = _get_office(session).person_id


def approve_payment(session: Session) -> None:
    row = session.scalars(select(PaymentRequest).filter_by(state="checked")).first()
    chair = actor_of(session, find_user(session, "ingrid"))
    requests.approve_request(
        session, actor=chair, row=row, version=row.version_id, review=confirm_as_shown(session, row), confirmed=True
    )


def add_idea(session: Session) -> None:
    idea = create_application(session, actor=_get_office(session), state=ApplicationState.REGISTERED)
    form = call_form.build_preset_form(call_form.FormPreset.IDEA)
    idea.form_version, idea.own_form = form.version, call_form.serialize_form(form)


def add_late_paper(session: Session) -> None:
    closed = session.scalar(text("SELECT id FROM application_call WHERE closes_on < :day"), {"day": str(clock.today())})
    create_application(session, on_paper=True, call_id=closed)


def receive_application(session: Session) -> None:
    store_uploads(session, actor=_get_office(session), uploads=[Attachment("Ansökan.txt", b"Vi vill ha medel.")])


def add_imported_initiative(session: Session) -> None:
    grant = EarlierGrant(
        "Omstarten", "Norsjö kommun", {YEAR + 1: 900_000}, date(YEAR + 1, 1, 1), date(YEAR + 1, 12, 31)
    )
    case = register_cases.open_case(session, actor=_get_office(session), heading=grant.name)
    import_initiative(session, actor=_get_office(session), grant=grant, case_id=case.id)


def put_application_before_board(session: Session) -> None:
    application = create_application(session, actor=_get_office(session), state=ApplicationState.ON_AGENDA)
    meeting = session.scalars(select(Meeting).filter_by(state="in_session")).one()
    row = session.scalars(select(Paragraph).filter_by(meeting_id=meeting.id, position=6)).one()
    row.case_id = application.case_id
    session.flush()
    ruling = decisions.build_ruling(session, application.case_id, Verdict.REJECT)
    words = {"heading": application.name, "kind": ItemKind.DECISION, "ruling": ruling}
    save_paragraph(
        session, actor=_get_office(session), meeting=meeting, paragraph_id=row.id, version=row.version_id, **words
    )


def add_undecided_application(session: Session) -> None:
    create_application(session, actor=_get_office(session), state=ApplicationState.READY_FOR_BOARD)


def add_paragraph_without_ruling(session: Session) -> None:
    application = create_application(session, actor=_get_office(session), state=ApplicationState.ON_AGENDA)
    decisions.record_paragraph(session, application.case_id, ["bevilja ansökan"])


def lock_unlocked_minutes(session: Session) -> None:
    """Lock the minutes that the typist has unlocked, so that a signer can send them back."""
    meeting = session.scalars(select(Meeting).filter_by(state="minutes_drafting").order_by(Meeting.held_on)).first()
    minutes_lock.freeze_minutes(session, actor=_get_office(session), meeting=meeting)


def lock_paragraph(session: Session) -> None:
    meeting = session.scalars(select(Meeting).filter_by(state="minutes_drafting").order_by(Meeting.held_on)).first()
    paragraph = session.scalars(select(Paragraph).filter_by(meeting_id=meeting.id, position=5)).one()
    for step in (minutes_lock.declare_immediate, minutes_lock.freeze_immediate):
        step(session, actor=_get_office(session), meeting=meeting, paragraph_id=paragraph.id)


def reopen_old_extracts(session: Session) -> None:
    """The demonstration leaves none of them to be sent."""
    session.execute(
        text("UPDATE dispatch_recipient SET not_needed = '' WHERE not_needed = 'Har fått hela protokollet'")
    )


def add_recipient_of_secret(session: Session) -> None:
    paragraph = text(
        "SELECT p.id AS paragraph_id, p.meeting_id, v.id AS minutes_version_id FROM paragraph p "
        "JOIN case_file c ON c.id = p.case_id JOIN meeting m ON m.id = p.meeting_id "
        "JOIN minutes_version v ON v.meeting_id = m.id AND v.paragraph_id IS NULL AND voided_at IS NULL "
        "WHERE m.state = 'posted' AND confidentiality_marked_on IS NOT NULL"
    )
    copy_row(session, "dispatch_recipient", 1, position=99, **session.execute(paragraph).mappings().first())


def add_ground_for_secrecy(session: Session) -> None:
    """The extract that was sent to that recipient then needs a new reason."""
    case = "SELECT case_id FROM paragraph p JOIN dispatch_recipient r ON paragraph_id = p.id WHERE r.position = 99"
    provision = "confidentiality_provision = confidentiality_provision || ' och 21 kap. 7 § OSL'"
    session.execute(text(f"UPDATE case_file SET {provision} WHERE id IN ({case})"))


def add_recusal(session: Session) -> None:
    """Of somebody who was absent, so that no quorum changes."""
    absent = "SELECT p.id, a.id FROM paragraph p JOIN attendance a USING (meeting_id) WHERE NOT a.present"
    paragraph_id, attendance_id = session.execute(
        text(f"{absent} AND p.case_id IS NOT NULL ORDER BY 1 DESC, 2")
    ).first()
    span = {"from_paragraph_id": paragraph_id, "to_paragraph_id": paragraph_id}
    session.add(AttendanceChange(attendance_id=attendance_id, kind="recused", ruling="undisputed", **span))


def add_decision_finding(session: Session) -> None:
    words = {"sentence": "Beslutet saknar grund.", "title": "Budget", "case_number": "", "reference": "", "note": ""}
    insert_row(session, "decision_finding", key="fynd", kind="ground", invariant="", found_at=clock.now(), **words)


def add_unsent_budget(session: Session) -> None:
    budgets.create_draft(session, actor=_get_office(session), year=YEAR + 2)


def ask_chair_to_read(session: Session) -> None:
    example = session.scalars(select(GoodExample).filter_by(year=YEAR)).first()
    request_review(session, actor=_get_office(session), example=example, chair=True)


def write_report_with_number(session: Session) -> None:
    world = SimpleNamespace(director=None, actor=lambda *_: _get_office(session))  # all that these factories ask of it
    year_documents.import_books(session, world)
    document = year_documents.create_written_document(session, world)
    year_documents.write_section(session, world, document, "events", f"Beslut {NUMBER} verkställdes.")


def adopt_report(session: Session) -> None:
    year_documents.decide(session, session.scalars(select(YearDocument).filter_by(year=2016)).one())


def mark_reported_initiatives(session: Session) -> None:
    session.execute(text(f"{MARK_CASES} WHERE id IN (SELECT case_id FROM initiative WHERE name = 'Samkraft')"))


def add_committee(session: Session) -> None:
    body_id = insert_row(session, "body", name="Arbetsutskottet", kind="committee")
    copy_row(session, "seat", session.scalar(text("SELECT max(id) FROM seat WHERE role = 'regular'")), body_id=body_id)


def add_past_meeting(session: Session) -> None:
    """Plan a meeting whose day has passed, so that none of the demonstration's is recorded as not held."""
    body_id = session.scalars(text("SELECT id FROM body WHERE kind = 'board'")).one()
    hours = {"held_on": date(2016, 7, 15), "starts_at": time(9), "ends_at": time(12)}
    create_meeting(session, actor=None, body_id=body_id, place="Kansliet", **hours)
