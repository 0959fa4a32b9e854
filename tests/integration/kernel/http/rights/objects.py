"""Real objects for every route: the demonstration's, and those that it lacks."""

from collections import defaultdict
from datetime import date, time, timedelta
from functools import partial
from itertools import product

from sqlalchemy import insert, select, text

from app.association.organisation.models import Setting
from app.association.saved_mail import services as saved_mail
from app.decisions.matters.domain import AppealCourse
from app.decisions.matters.queries.appeals import list_signed_paragraphs
from app.decisions.matters.services import appeals
from app.decisions.per_capsulam import services as per_capsulam
from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain.findings import hash_finding_key
from app.devtools.seed_files import one_page_pdf
from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.finance.ledger.queries import read_outlook
from app.finance.statements.domain.tables import PaperKind
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.services import Colleague
from app.funding.applying.services import drafts, invitations, questions
from app.funding.casework.domain.registration import Destination, Registration, Routing
from app.funding.casework.services import board_initiative
from app.imports.existing_data.models import Move, MovePart
from app.imports.existing_data.services import drafts as moving
from app.kernel.core import clock
from app.kernel.database.db import Base
from app.kernel.database.storage import get_storage
from app.kernel.mail.statuses import SAVED_AS_FILE_NOTE
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import find_last_summons_with_document
from app.meetings.agenda.services.items import agenda
from app.meetings.corrections.models import CorrectionProposal
from app.meetings.minutes.queries import find_current_version
from app.meetings.minutes.services.locking import minutes_lock
from app.reporting.annual_report.services import drafts as draft_services
from tests.browser import samples
from tests.factories import saved_mail as messages
from tests.factories.inbox import create_inbox_message
from tests.integration.kernel.http.rights.people import find_user
from tests.support.emails import build_eml
from tests.support.people import actor_of

_RECORD_FILES = (
    "SELECT r.case_id, r.serial, r.moved_in, f.file_version_id FROM record_file f JOIN record r ON r.id = f.record_id"
)
MARK_CASES = (
    "UPDATE case_file SET confidentiality_provision = '28 kap. 12 § OSL', "
    "confidentiality_authority = 'Förbundet', confidentiality_marked_on = '2026-12-26'"
)
YEAR = 2026
MAX_URLS_PER_ROUTE = 10  # addresses of one route


def insert_row(session, table, **values):
    statement = insert(Base.metadata.tables[table]).values(**values)
    return session.execute(statement).inserted_primary_key[0]


def copy_row(session, table, row_id, **changes):
    original = select(Base.metadata.tables[table]).filter_by(id=row_id)
    values = {**session.execute(original).mappings().one(), "id": None, **changes}
    return insert_row(session, table, **values)


def add_year_documents(session, director):
    draft_services.create_document(session, actor=director, kind=PaperKind.ANNUAL, year=YEAR)
    year_id, file_id = session.execute(text("SELECT max(y.id), max(file_id) FROM goal_year y, year_picture")).one()
    picture = {"width": 1, "height": 1, "alt_text": "En älv", "caption": ""}
    insert_row(session, "goal_picture", year_id=year_id, file_id=file_id, **picture)


def add_mail_saved_as_file(session):
    invitation_id = session.scalar(text("SELECT min(id) FROM outbox_message WHERE calendar IS NOT NULL"))
    attachments = [{"sha256": get_storage().put(b"text"), "filename": "Bilaga.txt", "media_type": "text/plain"}]
    saved = {"message_id": "<saved@klubba>", "last_error": SAVED_AS_FILE_NOTE, "attachments": attachments}
    copy_row(session, "outbox_message", invitation_id, **saved)


def add_finished_jobs(session):
    session.execute(text("UPDATE pdf_export SET state = 'done', file_version_id = source_id"))
    compared = {"state": "done", "outcome": "differs", "paragraphs": [], "differences": []}
    insert_row(session, "paper_recheck", scan_id=1, locked_id=1, claimed_until=clock.now(), **compared)


def add_closing_proofs(session):
    """Give the notices that are down the second proof, which only earlier releases made."""
    session.execute(text("UPDATE posting SET closing_proof_id = proof_id WHERE taken_down_at IS NOT NULL"))


def add_missing_objects(session):
    director, owner = (actor_of(session, find_user(session, key)) for key in ("helena", "fatima"))
    file = {"filename": "Underlag.pdf", "content": one_page_pdf("Underlag")}
    session.merge(Setting(name="per_capsulam", value=True, changed_at=clock.now()))
    session.flush()
    deadline = clock.today() + timedelta(days=5)
    facts = per_capsulam.QuestionFacts("Hyresavtal", "Brådskar", ["godkänna"], deadline, True)
    for is_sent in (True, False):
        question = per_capsulam.create_question(session, actor=director, facts=facts)
        at = {"actor": director, "decision_id": question.id}
        per_capsulam.add_paper(session, **at, **file)
        if is_sent:
            per_capsulam.send_question(session, **at, nobody_recused=True)
    draft_id = session.scalar(text("SELECT id FROM application WHERE state = 'draft'"))
    drafts.add_file(session, actor=owner, application_id=draft_id, **file)
    questions.ask_question(session, actor=owner, application_id=draft_id, text="Får vi söka?")
    colleague = Colleague("Kim", "Holm", "kim@example.org", WriterPart.WRITE)
    invitations.invite(session, actor=owner, application_id=draft_id, colleague=colleague)
    moving.add_to_draft(session, actor=director, readings=[])
    frozen = session.scalar(select(Meeting).filter_by(state=MeetingState.FROZEN))
    minutes_lock.unlock_minutes(session, actor=director, meeting=frozen, reason="Ett namn är fel")
    minutes_lock.freeze_minutes(session, actor=director, meeting=frozen)
    add_finished_jobs(session)
    add_year_documents(session, director)
    add = partial(insert_row, session)
    paragraph = session.execute(
        text(
            "SELECT p.id, p.meeting_id FROM paragraph p JOIN meeting m ON m.id = p.meeting_id "
            "WHERE m.state = 'in_session' AND p.position = 2"
        )
    ).one()
    hours = {"starts_at": time(9, 10), "ends_at": time(9, 15)}
    add("adjournment", meeting_id=paragraph.meeting_id, paragraph_id=paragraph.id, **hours)
    add("statement", paragraph_id=paragraph.id, position=1, kind="note", text="Till protokollet")
    late_file = {"number": 99, "title": "Presentation", "file_version_id": store_pdf(session, director).id}
    add("annex", meeting_id=paragraph.meeting_id, paragraph_id=paragraph.id, **late_file)
    remark = {"by_office": True, "written_by": director.name, "written_at": clock.now(), "text": "Stavning"}
    add("review_comment", meeting_id=paragraph.meeting_id, person_id=director.person_id, **remark)
    add("paragraph_pattern", body_id=1, from_year=2030, pattern="§ {number}")
    add("application_view", person_id=owner.person_id, name="Mina", query="")
    key = {"credential_id": "AQ", "public_key": "AQ", "sign_count": 0, "name": "Telefon"}
    add("passkey", user_id=owner.user_id, created_at=clock.now(), **key)
    binding = {"kind": "eid", "provider_name": "BankID", "issuer": "https://broker.example"}
    binding |= {"subject": "f", "name": "Fatima", "origin": "account", "created_at": clock.now()}
    add("outside_identity", user_id=owner.user_id, **binding)
    session.execute(
        text(
            "INSERT INTO application_file "
            "(application_id, title, file_version_id, added_at, added_by) "
            "SELECT a.id, title, file_version_id, added_at, added_by "
            "FROM application_file, application a WHERE a.state = 'on_agenda'"
        )
    )
    comment = {"key": "need", "text": "Korta", "written_by": owner.name, "written_at": clock.now()}
    add("section_comment", application_id=draft_id, person_id=owner.person_id, **comment)
    session.execute(text("UPDATE application SET call_id = 1 WHERE state = 'draft'"))
    for row in query("SELECT id FROM application_submission GROUP BY application_id HAVING max(number) = 1")(session):
        copy_row(session, "application_submission", row["id"], number=2)
    add("move", state="saved", changed_at=clock.now())
    session.add(Move(changed_at=clock.now(), parts=[MovePart(name="a.pdf", kind="minutes", content=one_page_pdf("a"))]))
    session.flush()
    session.execute(  # gives a finding to judge before the minutes are published
        text(
            f"{MARK_CASES} WHERE id = (SELECT max(x.case_id) FROM paragraph x {_IN_MEETING} "
            "WHERE m.state = 'posted' "
            "AND NOT EXISTS (SELECT 1 FROM application a WHERE a.case_id = x.case_id))"
        )
    )
    add_saved_mail(session, director)
    add_meeting_objects(session, director)
    add_signing_objects(session, director, frozen)


def add_board_initiative(session, director):
    """Add a new grant that the office proposes, and that waits for a meeting."""
    period = {"starts_on": f"{YEAR + 1}-03-01", "ends_on": f"{YEAR + 1}-12-31"}
    answers = {
        "organisation": {"name": "Älvsta folkhögskola"},
        "contacts": {"people": []},
        "initiative": {"name": "Träffpunkt Vega", "kind": "new", "direction": "individual", **period},
        "purpose": {"purposes": ["finance_efforts"]},
        "budget": {"applied": {str(YEAR + 1): 100_000}},
    }
    terms = Registration(answers, clock.today(), ())
    board_initiative.propose(session, actor=director, registration=terms, routing=Routing(Destination.AGENDA))


def add_group_files(session, director):
    file_id = store_pdf(session, director).id
    for row in query("SELECT min(id) AS meeting_id FROM group_meeting GROUP BY body_id")(session):
        insert_row(session, "group_point", position=1, heading="Läget", **row)
    for row in query("SELECT id AS point_id FROM group_point")(session):
        insert_row(session, "group_point_file", file_version_id=file_id, sent_under=1, **row)


def add_appeal(session, director):
    meeting = session.scalar(select(Meeting).filter_by(state=MeetingState.POSTED))
    decision = list_signed_paragraphs(session, meeting)[0]
    appeals.record_appeal(session, actor=director, decision=decision, course=AppealCourse(decision.decided_on))


def add_saved_mail(session, director):
    add_mail_saved_as_file(session)
    messages.register(session, director, build_eml(files={"Bilaga.txt": b"Bilaga"}))
    saved_mail.store_original(session, actor=director, content=build_eml())
    create_inbox_message(session, build_eml(subject="Fråga om lokal", files={"Skiss.txt": b"Skiss"}))


def store_pdf(session, actor, data=None):
    file = {"filename": "Fil.pdf", "media_type": PDF, "content": one_page_pdf("Fil")}
    return files.store(session, actor=actor, kind="bilaga", title="Fil", data=data, **file)


def add_meeting_objects(session, director):
    """Add a removed item, a packet, PDF copies, a public meeting, minutes that were imported and a proposal."""
    add_closing_proofs(session)
    insert_row(session, "exposure", key="prov", reference="§ 1 den 1 mars 2026", found_at=clock.now())
    add, now, pdf = partial(insert_row, session), clock.now(), store_pdf(session, director)
    drafting, summoned = (
        session.scalar(select(Meeting).filter_by(state=state))
        for state in (MeetingState.DRAFTING, MeetingState.SUMMONED)
    )
    item = agenda.add_item(session, actor=director, meeting=drafting, heading="Utgår")
    agenda.remove_item(session, actor=director, meeting=drafting, item_id=item.id)
    job = {"asked_at": now, "asked_by": director.name, "claimed_until": now, "state": "done"}
    packet = {"fingerprint": "", "of_draft": False, "total_papers": 1, "file_version_id": pdf.id}
    add("packet", meeting_id=summoned.id, **job, **packet)
    copies = "SELECT DISTINCT sha256, :pdf FROM file_version f JOIN annex ON file_version_id = f.id"
    session.execute(text(f"INSERT INTO pdf_copy (source_sha256, pdf_sha256) {copies}"), {"pdf": pdf.sha256})

    summons = find_last_summons_with_document(session, summoned.id)
    public = store_pdf(session, director, summons.data | {"offentligt": "Offentligt"})
    sent = {"kind": "revised", "sent_at": now, "sent_by": director.name, "late": False}
    add("summons", meeting_id=summoned.id, version=summons.version + 1, file_version_id=public.id, **sent)

    record = session.execute(text("SELECT id, case_id FROM record ORDER BY id")).first()
    record_id = copy_row(session, "record", record.id, serial=999, moved_in=True)
    copy_row(session, "record_file", 1, record_id=record_id, file_version_id=pdf.id)
    minutes_fields = {"held_on": date(2015, 3, 2), "place": "", "attendance": []}
    add("earlier_minutes", body_id=summoned.body_id, case_id=record.case_id, **minutes_fields)
    minutes_id = session.scalar(text("SELECT max(id) FROM earlier_minutes"))
    add("earlier_paragraph", minutes_id=minutes_id, number=1, heading="Budget", case_number="", withheld=False)
    add_appeal(session, director)
    add_group_files(session, director)
    add_board_initiative(session, director)


def add_signing_objects(session, director, meeting):
    """Add a signed file that has come back from a signing service, and rättelser on paper."""
    version = find_current_version(session, meeting.id)
    attested_id = session.scalar(text("SELECT max(minutes_version_id) FROM attested_document"))
    for version_id in (version.id, attested_id):  # the auditors read only attested minutes
        returned = {"minutes_version": version_id, "confirmed": [], "look": [], "named": []}
        store_pdf(session, director, returned)
    add_paper_corrections(session, director)


def add_paper_corrections(session, director):
    """Add a rättelse that was signed on paper, and one that waits for its scan."""
    scan_id = store_pdf(session, director).id
    (row,) = query("SELECT id, paragraph_id FROM correction ORDER BY id LIMIT 1")(session)
    copy_row(session, "correction", row["id"], number=99, scan_id=scan_id, signed_on=clock.today())
    wording = {"ruling": {}, "was": "fel", "should_be": "rätt", "reason": "Skrivfel.", "sha256": "0" * 64}
    session.add(CorrectionProposal(paragraph_id=row["paragraph_id"], printout_id=scan_id, is_minor=True, **wording))


def query(sql, **more):
    """Return a maker of arguments from a query whose columns are named as the arguments."""
    return lambda session: [{**row, **more} for row in session.execute(text(sql)).mappings()]


def combined(*makers):
    def make(session):
        for parts in product(*(maker(session) for maker in makers)):
            yield {name: value for part in parts for name, value in part.items()}

    return make


def list_findings(session):
    meeting = session.scalar(select(Meeting).filter_by(state=MeetingState.POSTED))
    findings = public_minutes.load_masking_review(session, meeting.id).findings
    return [{"day": meeting.held_on, "mark": hash_finding_key(finding.key)} for finding in findings]


def list_project_rows(session):
    """Return a row of the forecast that counts one of the association's own projects."""
    rows = (row for row in read_outlook(session, YEAR).sums if row.entry and row.parts)
    project_rows = (row for row in rows if row.entry.item.activity and row.entry.item.activity.project_id)
    return [{"year": YEAR, "key": row.key} for row in project_rows][:1]


_IN_MEETING = "JOIN meeting m ON m.id = x.meeting_id"
_DAYS = query("SELECT held_on AS day FROM meeting WHERE state IN ('attested', 'summoned')")
_BOARDS = combined(_DAYS, query("SELECT id AS board_id FROM notice_board LIMIT 2"))
_COMMENTS = query(
    "SELECT held_on AS day, c.id AS comment_id FROM review_comment c "
    f"JOIN minutes_version x ON x.id = c.minutes_version_id {_IN_MEETING}"
)
_MESSAGES = query("SELECT id AS message_id FROM outbox_message LIMIT 1")
_POST = query("SELECT id AS message_id FROM inbox_message")
_SAVED_MAIL = query(f"SELECT f.* FROM ({_RECORD_FILES}) f JOIN attached_file ON message_id = f.file_version_id")
_STAGES = query(f"SELECT {YEAR} AS year, 'plan' AS stage")
_YEARS = query(f"SELECT {YEAR - 1} AS year")
_SUBMISSIONS = query("SELECT application_id, number FROM application_submission ORDER BY id DESC")
_ACTS = query(
    "SELECT held_on AS day, x.position AS place, s.id AS row_id FROM statement s "
    f"JOIN paragraph x ON x.id = s.paragraph_id {_IN_MEETING}",
    path="yttrande",
)
_SUMMONED = query("SELECT held_on AS day FROM meeting WHERE state = 'summoned'")
_RETURNED = query(
    "SELECT held_on AS day, f.id AS file_id FROM file_version f "
    f"JOIN minutes_version x ON x.id = f.data ->> 'minutes_version' {_IN_MEETING}"
)
_SAVED_MOVES = query("SELECT id AS move_id FROM move WHERE state = 'saved'", part_id=1)
_VOIDED = query(
    f"SELECT held_on AS day, x.id AS version_id FROM minutes_version x {_IN_MEETING} WHERE voided_at IS NOT NULL"
)
_APPLICATIONS = query("SELECT id AS application_id FROM application WHERE id > 5")

# Where the samples of the browser tests have none, or none that shows who is let in.
BY_ENDPOINT = {
    "accounts.remove_passkey": query("SELECT id AS passkey_id FROM passkey"),
    "accounts.review_identity": query(
        "SELECT u.person_id, i.id AS binding_id FROM outside_identity i JOIN user_account u ON u.id = i.user_id"
    ),
    "accounts.unbind_identity": query("SELECT id AS binding_id FROM outside_identity"),
    "exposure.handle": query("SELECT id AS exposure_id FROM exposure"),
    "accounts.revoke_session": query(
        "SELECT s.id AS session_id FROM login_session s JOIN user_account u ON u.id = s.user_id "
        "WHERE u.email LIKE 'fatima@%'"
    ),
    "annual_report.take_back": query(
        "SELECT year, s.id AS signature_id FROM year_signature s JOIN year_document d ON d.id = s.document_id LIMIT 1",
        name="arsredovisning",
    ),
    "applications.call_reopen": query("SELECT call_id, id AS application_id FROM application WHERE state = 'draft'"),
    "applications.group_file": query(
        "SELECT meeting_id, file_version_id AS file_id FROM group_point_file JOIN group_point p ON p.id = point_id"
    ),
    "applications.difference": _SUBMISSIONS,
    "applications.remove_view": query("SELECT id AS view_id FROM application_view"),
    "applications.submission": _SUBMISSIONS,
    "applications.submission_document": _SUBMISSIONS,
    "applications.withdraw_invitation": query("SELECT application_id, id AS invitation_id FROM application_invitation"),
    "audit.workbook": _YEARS,
    "statements.workbook": _YEARS,
    "after.carry_out": _DAYS,
    "applications.agreement_step": _APPLICATIONS,
    "applications.answer_agreement_note": _APPLICATIONS,
    "applications.offered_agreement": _APPLICATIONS,
    "applications.reattach_file": query("SELECT application_id, id AS file_id FROM application_file"),
    "meetings.withdraw_annex": query(f"SELECT held_on AS day, x.file_version_id AS file_id FROM annex x {_IN_MEETING}"),
    "applications.remove_comment": query("SELECT application_id, id AS comment_id FROM section_comment"),
    "applications.settle_comment": query("SELECT application_id, id AS comment_id FROM section_comment"),
    "applications.correct_signing": _APPLICATIONS,
    "applications.sign_agreement": _APPLICATIONS,
    "association.remove_paragraph_pattern": query("SELECT id AS pattern_id FROM paragraph_pattern"),
    **dict.fromkeys(
        ("board_initiative.edit", "board_initiative.remove"),
        query("SELECT case_id FROM application WHERE is_board_initiated"),
    ),
    "budget_meeting.announcement": _SUMMONED,
    "budget_meeting.register_posting": _BOARDS,
    "budget_meeting.send_to_registrar": _BOARDS,
    "correction.printout": query(
        "SELECT held_on AS day, x.number FROM correction_proposal p "
        f"JOIN paragraph x ON x.id = p.paragraph_id {_IN_MEETING} WHERE printout_id > 0"
    ),
    "correction.scan": query(f"SELECT held_on AS day, x.number FROM correction x {_IN_MEETING} WHERE scan_id > 0"),
    "disclosure.decide": list_findings,
    "disclosure.undo": list_findings,
    "dispatch.reopen": query(f"SELECT held_on AS day, x.id AS recipient_id FROM dispatch_recipient x {_IN_MEETING}"),
    "earlier.file": query(
        f"SELECT e.id AS minutes_id, file_version_id FROM ({_RECORD_FILES}) "
        "JOIN earlier_minutes e USING (case_id) WHERE moved_in"
    ),
    "earlier.correct": query("SELECT minutes_id, number FROM earlier_paragraph"),
    "earlier.read": query("SELECT id AS minutes_id FROM earlier_minutes"),
    "inbox.attachment": query("SELECT id AS message_id, 1 AS number FROM inbox_message"),
    "inbox.dismissed": query("SELECT 1 AS page"),
    "inbox.erase": _POST,
    "inbox.index": query("SELECT 1 AS page"),
    "inbox.message": _POST,
    "inbox.original": _POST,
    "inbox.refetch": _POST,
    "inbox.restore": _POST,
    "sent_mail.index": lambda _session: [{"page": 1}],
    **dict.fromkeys(
        ("sent_mail.show", "sent_mail.attachment", "sent_mail.calendar"),
        query("SELECT id AS message_id, 1 AS number FROM outbox_message WHERE message_id = '<saved@klubba>'"),
    ),
    "letters.again": _MESSAGES,
    "letters.not_needed": _MESSAGES,
    "letters.word_file": query(
        "SELECT substr(message_id, 2, 36) AS key, 1 AS number FROM outbox_message "
        "WHERE recipient = 'fatima@klubba.example' AND CAST(attachments AS TEXT) LIKE '%wordprocessingml%'"
    ),
    "meetings.put_back": query(
        "SELECT held_on AS day, e.id AS entry_id FROM audit_entry e "
        "JOIN meeting m ON m.id = e.subject_id WHERE action = 'agenda.item_removed'"
    ),
    "minutes.save_rough_note": query(
        f"SELECT held_on AS day, min(x.id) AS paragraph_id FROM paragraph x {_IN_MEETING} GROUP BY held_on"
    ),
    "minutes.move_act": _ACTS,
    "minutes.remove_act": _ACTS,
    "minutes.remove_adjournment": query(
        f"SELECT held_on AS day, x.id AS adjournment_id FROM adjournment x {_IN_MEETING}", place=2
    ),
    "minutes.remove_file": query(
        "SELECT held_on AS day, position AS place, a.id AS annex_id FROM annex a "
        f"JOIN paragraph x ON x.id = a.paragraph_id {_IN_MEETING}"
    ),
    "minutes.remove_change": query(
        "SELECT held_on AS day, attendance_id, c.id AS change_id FROM attendance_change c "
        f"JOIN attendance x ON x.id = c.attendance_id {_IN_MEETING} ORDER BY held_on DESC"
    ),
    "minutes.voided": _VOIDED,
    "minutes.voided_word": _VOIDED,
    "moving_in.picture": query("SELECT move_id, id AS part_id FROM move_part"),
    "moving_in.take_back": _SAVED_MOVES,
    "moving_in.take_back_file": _SAVED_MOVES,
    "outlook.expect": list_project_rows,
    "outlook.make_standing": list_project_rows,
    "outlook.tie": list_project_rows,
    "packets.packet_file": _SUMMONED,
    "publication.put_up": _BOARDS,
    "publication.send_to_registrar": _BOARDS,
    "registry.signed_file": query(
        f"SELECT f.* FROM ({_RECORD_FILES}) f JOIN minutes_version v USING (file_version_id) "
        "JOIN attested_document d ON d.minutes_version_id = v.id LIMIT 1"
    ),
    "review.remind": query(
        "SELECT held_on AS day, x.id AS version_id, s.person_id FROM signer s "
        f"JOIN minutes_version x ON x.id = s.minutes_version_id {_IN_MEETING} "
        "WHERE m.state = 'frozen'"
    ),
    "review.remove_comment": query(
        f"SELECT held_on AS day, x.id AS comment_id FROM review_comment x {_IN_MEETING} "
        "WHERE minutes_version_id IS NULL"
    ),
    "review.apply": _COMMENTS,
    "review.open_field": _COMMENTS,
    "registering.file": query("SELECT '?nr=1&meddelande=' || id AS query_string FROM inbox_message"),
    "meetings.link_item": query(
        "SELECT held_on AS day, x.id AS item_id, '?arende=' || (SELECT min(case_id) FROM application) AS query_string "
        f"FROM agenda_item x {_IN_MEETING} WHERE state = 'drafting' LIMIT 1"
    ),
    "review.reopen": _COMMENTS,
    "review.resolve": _COMMENTS,
    "saved_mail.propose": query(
        "SELECT id AS file_version_id FROM file_version WHERE media_type = 'message/rfc822' "
        "AND id NOT IN (SELECT file_version_id FROM record_file)"
    ),
    "saved_mail.show": _SAVED_MAIL,
    "saved_mail.record_answer": _SAVED_MAIL,
    "messages.answer": _SAVED_MAIL,
    "signed_papers.recheck": query("SELECT id AS recheck_id FROM paper_recheck"),
    "signing.accept_signed": _RETURNED,
    "signing.signed_file": _RETURNED,
    "signing.signed_pdf": _RETURNED,
    "social_pictures.remove": query(
        "SELECT year, p.id AS picture_id FROM goal_picture p JOIN goal_year y ON y.id = p.year_id"
    ),
    "year.unwaive": _STAGES,
    "year.waive": _STAGES,
}
# What a POST must hold to be more than an unknown button. Each form is tried.
FORMS = {
    "annual_report.order": [{"order": "1"}],
    "annual_report.unit": [{"unit": "tkr"}],
    "applications.agreement_step": [{"do": "recall"}],
    "applications.answer_agreement_note": [{"rhythm": "year_in_advance"}],
    "applications.group_matter": [{"do": "add:1"}],
    "applications.group_meeting_instead": [{"planned": "1"}],
    "budget.act": [{"do": "ta-bort"}],
    "consultation.act": [{"do": "oppna"}],
    "followup.step": [{"do": "end"}],
    "meetings.take_up": [{"do": "take:1"}],
    "record_requests.act": [{"do": "ask"}],
    "reports.handle": [{"do": "accept"}],
    "requisitions.step": [{"do": "withdraw"}, {"do": "return"}],
    "review.comment": [{"place": "0"}],
    "review.comment_on_draft": [{"place": "0"}],
}


def map_urls_by_endpoint(app, session):
    """Return the paths to try for each endpoint. A POST takes the objects of its area's pages."""
    paths, page_values, posts = defaultdict(dict), defaultdict(list), []

    def add(rule, rows):
        for row in rows:
            if rule.arguments - set(rule.defaults or {}) <= row.keys():
                values = {name: row[name] for name in rule.arguments & row.keys()}
                _, path = rule.build({**values, **(rule.defaults or {})})
                paths[rule.endpoint][path + row.get("query_string", "")] = None

    for rule in app.url_map.iter_rules():
        area = rule.endpoint.partition(".")[0], frozenset(rule.arguments - set(rule.defaults or {}))
        is_page = "GET" in rule.methods
        maker = BY_ENDPOINT.get(rule.endpoint) or (is_page and samples.find_sampler(rule))
        if not maker:
            posts.append((rule, area))
            continue
        rows = list(maker(session))
        add(rule, rows)
        page_values[area] += rows if is_page else []
    for rule, area in posts:
        fallback = samples.find_sampler(rule)
        add(rule, page_values[area] or (fallback(session) if fallback else ()))
    return {endpoint: list(endpoint_paths)[:MAX_URLS_PER_ROUTE] for endpoint, endpoint_paths in paths.items()}
