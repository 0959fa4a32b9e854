"""Real objects for every route: the demonstration's, and those that it lacks."""

from collections import defaultdict
from datetime import time, timedelta
from itertools import product

from sqlalchemy import insert, select, text

from app.association.organisation.models import Setting
from app.decisions.per_capsulam import services as per_capsulam
from app.devtools.seed_minutes_play import one_page_pdf
from app.funding.applications.domain import WriterPart
from app.funding.applications.services import Colleague
from app.funding.applying.services import drafts, invitations, questions
from app.kernel.core import clock
from app.kernel.database.db import Base
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.services import freezing
from app.reporting.annual_report.domain import PaperKind
from app.reporting.annual_report.services import writing
from app.site.imports.services import drafting as moving
from tests.browser import samples
from tests.integration.kernel.http.rights.people import find_user
from tests.support.people import actor_of

MOST = 10  # addresses of one route


def add_missing_objects(session):
    director, owner = (actor_of(session, find_user(session, key)) for key in ("helena", "fatima"))
    file = {"filename": "Underlag.pdf", "content": one_page_pdf("Underlag")}
    session.merge(Setting(name="per_capsulam", value=True, changed_at=clock.now()))
    session.flush()
    deadline = clock.today() + timedelta(days=5)
    facts = per_capsulam.QuestionFacts("Hyresavtal", "Brådskar", ["godkänna"], deadline, True)
    for is_sent in (True, False):
        question = per_capsulam.prepare(session, actor=director, facts=facts)
        at = {"actor": director, "decision_id": question.id}
        per_capsulam.add_paper(session, **at, **file)
        if is_sent:
            per_capsulam.send(session, **at, nobody_recused=True)
    draft_id = session.scalar(text("SELECT id FROM application WHERE state = 'draft'"))
    drafts.add_file(session, actor=owner, application_id=draft_id, **file)
    questions.ask(session, actor=owner, application_id=draft_id, text="Får vi söka?")
    colleague = Colleague("Kim", "Holm", "kim@example.org", WriterPart.WRITE)
    invitations.invite(session, actor=owner, application_id=draft_id, colleague=colleague)
    moving.add(session, actor=director, readings=[])
    frozen = session.scalar(select(Meeting).filter_by(state=MeetingState.FROZEN))
    freezing.unlock(session, actor=director, meeting=frozen, reason="Ett namn är fel")
    freezing.freeze(session, actor=director, meeting=frozen)
    session.execute(text("UPDATE pdf_export SET state = 'done', file_version_id = source_id"))
    writing.begin(session, actor=director, kind=PaperKind.ANNUAL, year=2026)

    def add(table, **values):
        session.execute(insert(Base.metadata.tables[table]).values(**values))

    paragraph = session.execute(
        text(
            "SELECT p.id, p.meeting_id FROM paragraph p JOIN meeting m ON m.id = p.meeting_id "
            "WHERE m.state = 'in_session' AND p.position = 2"
        )
    ).one()
    hours = {"starts_at": time(9, 10), "ends_at": time(9, 15)}
    add("adjournment", meeting_id=paragraph.meeting_id, paragraph_id=paragraph.id, **hours)
    add("statement", paragraph_id=paragraph.id, position=1, kind="note", text="Till protokollet")
    add("paragraph_pattern", body_id=1, from_year=2030, pattern="§ {number}")
    add("application_view", person_id=owner.person_id, name="Mina", query="")
    key = {"credential_id": "AQ", "public_key": "AQ", "sign_count": 0, "name": "Telefon"}
    add("passkey", user_id=owner.user_id, created_at=clock.now(), **key)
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


def query(sql, **more):
    """Return a maker of arguments from a query whose columns are named as the arguments."""
    return lambda session: [{**row, **more} for row in session.execute(text(sql)).mappings()]


def combined(*makers):
    def make(session):
        for parts in product(*(maker(session) for maker in makers)):
            yield {name: value for part in parts for name, value in part.items()}

    return make


_IN_MEETING = "JOIN meeting m ON m.id = x.meeting_id"
_DAYS = query("SELECT held_on AS day FROM meeting WHERE state IN ('attested', 'summoned')")
_BOARDS = combined(_DAYS, query("SELECT id AS board_id FROM notice_board LIMIT 2"))
_COMMENTS = query(
    "SELECT held_on AS day, c.id AS comment_id FROM review_comment c "
    f"JOIN minutes_version x ON x.id = c.minutes_version_id {_IN_MEETING}"
)
_MESSAGES = query("SELECT id AS message_id FROM outbox_message LIMIT 1")
_STAGES = query("SELECT 2026 AS year, 'plan' AS stage")
_YEARS = query("SELECT 2025 AS year")
_SUBMISSIONS = query("SELECT application_id, number FROM application_submission ORDER BY id DESC")
_ACTS = query(
    "SELECT held_on AS day, x.position AS place, s.id AS row_id FROM statement s "
    f"JOIN paragraph x ON x.id = s.paragraph_id {_IN_MEETING}",
    path="yttrande",
)
_FINDINGS = query("SELECT held_on AS day FROM meeting WHERE state = 'posted'", mark="0" * 12)
_VOIDED = query(
    f"SELECT held_on AS day, x.id AS version_id FROM minutes_version x {_IN_MEETING} "
    "WHERE voided_at IS NOT NULL"
)
_APPLICATIONS = query("SELECT id AS application_id FROM application WHERE id > 5")

# Where the samples of the browser tests have none, or none that shows who is let in.
BY_ENDPOINT = {
    "accounts.remove_passkey": query("SELECT id AS passkey_id FROM passkey"),
    "accounts.revoke_session": query(
        "SELECT s.id AS session_id FROM login_session s JOIN user_account u ON u.id = s.user_id "
        "WHERE u.email LIKE 'fatima@%'"
    ),
    "applications.remove_view": query("SELECT id AS view_id FROM application_view"),
    "applications.submission": _SUBMISSIONS,
    "applications.submission_document": _SUBMISSIONS,
    "applications.withdraw_invitation": query(
        "SELECT application_id, id AS invitation_id FROM application_invitation"
    ),
    "audit.workbook": _YEARS,
    "statements.workbook": _YEARS,
    "applications.agreement_step": _APPLICATIONS,
    "applications.offered_agreement": _APPLICATIONS,
    "applications.settle_comment": query(
        "SELECT application_id, id AS comment_id FROM section_comment"
    ),
    "applications.sign_agreement": _APPLICATIONS,
    "association.remove_paragraph_pattern": query("SELECT id AS pattern_id FROM paragraph_pattern"),
    "budget_meeting.register_posting": _BOARDS,
    "budget_meeting.send_to_registrar": _BOARDS,
    "disclosure.decide": _FINDINGS,
    "disclosure.undo": _FINDINGS,
    "dispatch.reopen": query(
        f"SELECT held_on AS day, x.id AS recipient_id FROM dispatch_recipient x {_IN_MEETING}"
    ),
    "letters.again": _MESSAGES,
    "letters.not_needed": _MESSAGES,
    "minutes.move_act": _ACTS,
    "minutes.remove_act": _ACTS,
    "minutes.remove_adjournment": query(
        f"SELECT held_on AS day, x.id AS adjournment_id FROM adjournment x {_IN_MEETING}", place=2
    ),
    "minutes.remove_change": query(
        "SELECT held_on AS day, attendance_id, c.id AS change_id FROM attendance_change c "
        f"JOIN attendance x ON x.id = c.attendance_id {_IN_MEETING} ORDER BY held_on DESC"
    ),
    "minutes.voided": _VOIDED,
    "minutes.voided_word": _VOIDED,
    "publication.put_up": _BOARDS,
    "publication.send_to_registrar": _BOARDS,
    "review.remind": query(
        "SELECT held_on AS day, x.id AS version_id, s.person_id FROM signer s "
        f"JOIN minutes_version x ON x.id = s.minutes_version_id {_IN_MEETING} "
        "WHERE m.state = 'frozen'"
    ),
    "review.reopen": _COMMENTS,
    "review.resolve": _COMMENTS,
    "year.unwaive": _STAGES,
    "year.waive": _STAGES,
}
# What a POST must hold to be more than an unknown button. Each form is tried.
FORMS = {
    "annual_report.unit": [{"unit": "tkr"}],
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


def list_addresses(app, session):
    """Return the paths to try for each endpoint. A POST takes the objects of its area's pages."""
    paths, page_values, posts = defaultdict(dict), defaultdict(list), []

    def add(rule, rows):
        for row in rows:
            if rule.arguments - set(rule.defaults or {}) <= row.keys():
                values = {name: row[name] for name in rule.arguments & row.keys()}
                paths[rule.endpoint][rule.build({**values, **(rule.defaults or {})})[1]] = None

    for rule in app.url_map.iter_rules():
        area = rule.endpoint.partition(".")[0], frozenset(rule.arguments - set(rule.defaults or {}))
        is_page = "GET" in rule.methods
        maker = BY_ENDPOINT.get(rule.endpoint) or (is_page and samples.maker_of(rule))
        if not maker:
            posts.append((rule, area))
            continue
        rows = list(maker(session))
        add(rule, rows)
        page_values[area] += rows if is_page else []
    for rule, area in posts:
        fallback = samples.maker_of(rule)
        add(rule, page_values[area] or (fallback(session) if fallback else ()))
    return {endpoint: list(own)[:MOST] for endpoint, own in paths.items()}
