"""One query says what is secret, and each door asks it (rule O3; ADR 71).

These checks read the code. ``tests/integration/kernel/secrecy`` tries the running product.
"""

import ast
import inspect
import re

from app.config import ROOT
from app.kernel.database import db, secrecy
from app.kernel.mail.outbox import queue_mail
from app.kernel.mail.templates import find_secret_case
from tests.architecture import syntax
from tests.architecture.test_screening import get_name, is_public, list_callees, read_sources

MARK = re.compile(r"confidentiality_(provision|marked_on)|behind_closed_doors|\.secrecy\b")
# Who else may name a mark's column. No exit decides by it.
NAMES_A_MARK = {
    "sets, shows, copies or exports the mark itself": """
        app/association/register app/imports/existing_data/services/register.py
        app/meetings/agenda/services/items/agenda.py app/meetings/agenda/services/annexes/annex_files.py
        app/meetings/agenda/services/items/case_links.py app/meetings/corrections/services/registration.py
        app/meetings/agenda/services/items/secrecy_marks.py app/meetings/agenda/services/annexes/annex_offers.py
        app/meetings/agenda/services/items/waiting_matters.py app/meetings/minutes/exchange.py
        app/meetings/minutes/forms/added_files.py app/meetings/minutes/services/paragraphs/added_files.py
        app/meetings/minutes/services/decision/outcomes.py app/meetings/minutes/services/paragraphs/paragraph_edits.py
        app/reporting/annual_report/services/adoption.py
        templates/association/register templates/meetings/agenda/rename_annex.html
        templates/meetings/minutes/add_file.html
    """,
    "states who set a mark and when": "app/records/archive/services",
    "tells whether a title was marked before the register came on the web": "app/records/exposure/services/titles.py",
    "tells an item's own mark from that of a decision which it reports": "app/documents/secret_text/queries/fields.py",
    "a panel on the page of a marked case, about that mark": """
        app/decisions/public_minutes/routes.py app/reporting/annual_report/routes/panels_and_tasks.py
    """,
    "records that the doors were closed, in the minutes and on the wall": """
        app/meetings/minutes/domain app/meetings/minutes/queries/draft_rows.py templates/meetings/minutes/_course.html
    """,
    "reads ItemRow.secrecy or AnnexRow.secrecy, which the query fills in": """
        app/decisions/public_minutes/services.py app/meetings/agenda/documents.py
        app/meetings/agenda/queries/summons/personal_links.py
        app/meetings/agenda/queries/meeting/meetings.py templates/meetings/agenda/_rows.html
        app/funding/preparation/queries/round_table.py
    """,
}
# Columns that point at a file, and that no link leads through.
UNLINKED_FILES = {
    "registered in its case before it can leave, and secret as a file of that record": """
        agreement.file_version_id agreement.signed_file_version_id audit_report.file_id
        completion_request.file_version_id consultation.annex_id consultation.proposal_id
        contribution_entry.file_version_id decision_letter.file_version_id discharge.extract_id
        payment_request.file_version_id report_version.file_version_id request_file.file_version_id
        year_document.audit_id year_document.final_id year_document.frozen_id year_sending.audit_id
        year_signature.paper_id
    """,
    "a remark on a scan, which is secret through the row that it is the scan of": """
        paper_check.scan_id paper_recheck.locked_id paper_recheck.scan_id
    """,
    "made from no case": """
        goal_picture.file_id outside_attempt.evidence_id stationery.file_version_id year_picture.file_id
    """,
    "names minutes by day and §§": "posting.closing_proof_id posting.proof_id",
    "the masked copy, which is served only while its version is not secret": "published_version.word_id",
    "points at a file that another row has brought": "file_source.file_version_id withdrawn_annex.file_version_id",
}
# Views without a login that do not ask the query.
ASK_NOTHING = {
    "about logging in, or about the visitor's own link or subscription": """
        association.accounts.routes.provider_callback:outside_answer association.accounts.routes.entry_links:enter
        association.accounts.routes.people:forgotten association.accounts.routes.provider_redirect:outside_keys
        association.accounts.routes.login_pages:login association.accounts.routes.login_pages:second_step
        association.accounts.routes.login_pages:use_invitation association.personal_links.routes:sent
        site.public.routes.subscriptions:answer site.public.routes.subscriptions:ask
        site.public.routes.subscriptions:asked
    """,
    "about the association or the program, and about no case": """
        association.organisation.routes.set_up_wizard:set_up association.organisation.routes.set_up_wizard:set_up_check
        association.organisation.routes.set_up_wizard:set_up_step documents.sealing.routes:check
        kernel.http.health_page:health
        meetings.reader.routes.offline:way_in meetings.reader.routes.offline:worker
        records.personal_data.routes:notice
        site.accessibility.routes:show site.handbook.routes:chapter site.handbook.routes:index
        site.handbook.routes:picture site.trial.routes.guide:show
    """,
    "the time and place of meetings, and no item": """
        meetings.agenda.routes.summons.replies:reply meetings.calendar.routes:own_feed
        meetings.calendar.routes:public_feed
    """,
    "a notice names a meeting and its §§; its decisions come from site.public, which asks": """
        decisions.notice_board.routes.public:feed decisions.notice_board.routes.public:index
        decisions.notice_board.routes.public:show
    """,
}


def split(listed):
    return {name for names in listed.values() for name in names.split()}


def list_mark_readers():
    sources = {f"app/{path}": source for path, source in read_sources().items() if not path.endswith("models.py")}
    sources |= {str(path.relative_to(ROOT)): path.read_text() for path in (ROOT / "templates").rglob("*.*")}
    for path, source in sources.items():
        code = re.sub(r'""".*?"""|^(from|import) .*?$', "", source, flags=re.DOTALL | re.MULTILINE)
        if MARK.search(code):
            yield path


def test_nothing_else_reads_a_mark():
    readers = set(list_mark_readers())
    allowed = tuple(split(NAMES_A_MARK))

    assert sorted(path for path in readers if not path.startswith(allowed)) == [], (
        "ask app.kernel.database.secrecy in place of the column, or list the file in NAMES_A_MARK with the reason"
    )
    assert [name for name in allowed if not any(path.startswith(name) for path in readers)] == [], (
        "these name no mark: take them out of NAMES_A_MARK"
    )


def list_foreign_keys(*, into=None, of=None):
    return {
        f"{table.name}.{column.name}"
        for table in db.Base.metadata.tables.values()
        for column in table.c
        for key in column.foreign_keys
        if key.column.table.name == into or (table.name == of and key.column.table.name in secrecy.list_kinds())
    }


def test_every_file_is_reached_by_a_link_or_has_a_reason(app):
    linked = {str(column) for link in secrecy.LINKS for column in (link.source_id, link.target_id)}
    linked |= {str(mark.marked_id) for mark in secrecy.MARKS}

    assert sorted(list_foreign_keys(into=secrecy.FILES) - linked) == sorted(split(UNLINKED_FILES)), (
        "declare with secrecy.link what the file is made from, or list the column in UNLINKED_FILES with the reason"
    )


def test_a_waiting_matter_is_secret_with_whatever_it_comes_from(app):
    linked = {str(link.source_id) for link in secrecy.LINKS if link.target == "waiting_matter"}

    assert list_foreign_keys(of="waiting_matter") - linked == {
        "waiting_matter.agenda_item_id",  # where it went
        "waiting_matter.minutes_version_id",  # named by day and §§, never quoted
    }, "link the new origin to WaitingMatter.id with secrecy.link"


def list_calls(name):
    for path, source in read_sources().items():
        for node in syntax.walk(syntax.parse(source)) if f"{name}(" in source else ():
            if isinstance(node, ast.Call) and ast.unparse(node.func).rpartition(".")[2] == name:
                yield path, {keyword.arg for keyword in node.keywords}


def test_whatever_queues_a_matter_names_its_origin():
    calls = list(list_calls("enqueue_matter"))

    assert len(calls) > 1
    assert {path for path, keywords in calls if "origin" not in keywords} == {
        "funding/preparation/services/board/send_to_board.py",  # a group's name and a day; its report is an annex
        "meetings/agenda/services/items/requeue.py",  # linked to its item through earlier_item_id
    }, "pass origin=, so that the matter is secret with what it is made from"


def test_nobody_goes_around_the_outbox_door():
    def list_callers(name, keyword=None):
        return {path for path, keywords in list_calls(name) if keyword is None or keyword in keywords}

    assert list_callers("OutboxMessage") == {"kernel/mail/outbox.py"}, "queue e-mail with queue_rendered"
    assert list_callers("Approval") == {"documents/secrecy/queries.py"}, "get an approval from find_approval"
    assert {path for path, source in read_sources().items() if re.search(r"is_neutral=", source)} == {
        "kernel/mail/templates.py",
        "meetings/agenda/notifications.py",  # a closed summons, and a cancellation
    }, "set is_neutral in the template, where test_secret_mail.py checks what it prints"


def asks(view):
    """Whether a view can reach the query for its own answer, and not only for an e-mail that it queues."""
    reached, pending = {queue_mail, find_secret_case}, [inspect.unwrap(view)]
    while pending:
        new = list_callees(pending.pop()) - reached
        reached |= new
        pending += new
    return not reached.isdisjoint({secrecy.select_grounds, secrecy.is_secret})


def test_every_view_without_a_login_asks_or_has_a_reason(app):
    answering = {rule.endpoint for rule in app.url_map.iter_rules() if "GET" in rule.methods}
    views = [view for endpoint, view in app.view_functions.items() if endpoint in answering and is_public(view)]

    assert sorted(get_name(view) for view in views if not asks(view)) == sorted(split(ASK_NOTHING)), (
        "leave out what app.kernel.database.secrecy calls secret, or list the view in ASK_NOTHING with the reason"
    )


def careless_view():
    return db.session().execute(db.Base.metadata.tables["agenda_item"].select()).all()


def careful_view():
    return secrecy.map_grounds(db.session(), "agenda_item")


def test_a_planted_view_that_does_not_ask_is_found():
    assert (asks(careless_view), asks(careful_view)) == (False, True)
