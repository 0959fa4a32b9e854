"""What the typist cannot find out alone: pages whose forms post elsewhere, the right object, and some values."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from sqlalchemy import text
from sqlalchemy.orm import Session

from app.devtools.seed_files import one_page_pdf
from app.kernel.core import clock
from app.site.search.domain import FileState
from app.site.search.models import SearchFile
from tests.factories.applications import create_application
from tests.integration.kernel.http.rights.people import find_user
from tests.integration.records.erasure.markers import states
from tests.integration.records.erasure.markers.browser import OFFICE, Upload
from tests.integration.records.erasure.markers.states import NUMBER

APPLICANT, CHAIR, PREPARER = "fatima", "ingrid", "lena"
RECUSALS = """SELECT '/sammantraden/beslut/arende/' || p.case_id || '/jav' FROM attendance_change AS c
JOIN paragraph AS p ON p.id = c.from_paragraph_id WHERE c.kind = 'recused' AND p.case_id IS NOT NULL ORDER BY c.id
"""


@dataclass(frozen=True)
class Visit:
    """An address, or a SELECT of addresses that are tried until one will do."""

    who: str
    address: str = ""
    links: str = ""  # go to the page's links that match this
    each: bool = False  # visit every address
    press: str = ""  # send the form that has this button, at once
    # Send the form that has these; * is any text, {} a new marker.
    values: Mapping[str, Any] = field(default_factory=dict)
    unseen: Mapping[str, str] = field(default_factory=dict)  # fields that the page shows only after a refusal
    via: Mapping[str, Mapping[str, str]] = field(default_factory=dict)  # buttons on the way; a value may be a SELECT


Step = Visit | Callable[[Session], None]


def meeting(state: str, path: str = "") -> str:
    return f"SELECT '/sammantraden/' || day || '{path}' FROM meeting WHERE state = '{state}' ORDER BY day DESC"


def application(state: str, path: str = "") -> str:
    return f"SELECT '/ansokningar/' || id || '{path}' FROM application WHERE state = '{state}' ORDER BY id DESC"


def initiative(path: str) -> str:
    return f"SELECT '/insatser/' || id || '{path}' FROM initiative WHERE state = 'running' ORDER BY id"


def opinion(state: str, path: str) -> str:
    return (
        f"SELECT '/ansokningar/' || a.id || '/beredning/yttrande/' || o.id || '{path}' FROM opinion o "
        "JOIN preparation p ON p.id = preparation_id JOIN application a ON a.id = application_id "
        f"WHERE o.state = '{state}' AND a.state = 'in_preparation' ORDER BY o.id"
    )


def request(state: str, page: str = "") -> str:
    address = "'/insatser/' || initiative_id || '/rekvisitioner/' || number"
    return f"SELECT {address} || '{page}' FROM payment_request WHERE state = '{state}'"


def rule_on(address: str, rejection: dict[str, str], *others: dict[str, str], **more: Any) -> list[Visit]:
    """Enter each ruling. The rejection's reasons have a personnummer, so that its explanation is stored too."""
    explained = {"values": rejection | {"ruling_reasons": f"{{}} {NUMBER}"}, "unseen": {"ruling_what_number": "{}"}}
    return [Visit(OFFICE, address, **explained, **more), *(Visit(OFFICE, address, values=v, **more) for v in others)]


ITEM = (
    "SELECT '/sammantraden/' || day || '/dagordning?oppen=' || i.id FROM agenda_item i "
    "JOIN meeting m ON m.id = meeting_id WHERE state = 'drafting' AND standing = 'none' ORDER BY position DESC"
)
ATTENDANCE = (
    "SELECT '/sammantraden/' || day || '/narvaro/' || a.id FROM attendance a "
    "JOIN meeting m ON m.id = meeting_id WHERE state = 'in_session' AND capacity = 'regular'"
)
CORRECTION = "/sammantraden/2016-11-18/paragraf/57/ratta"
CALL = "SELECT '/ansokningar/utlysningar/' || min(id) || '/fragor/need' FROM application_call"
SURVEY = "SELECT '/enkater/' || year || '/' || id || '/grupp/staff' FROM survey WHERE state = 'draft'"
RECORD_REQUEST = "SELECT '/diarium/utlamnande/' || min(id) || '{}' FROM record_request"
REPORT = {"new-women": "0", "goal-*-verdict": "reached", "used-*": "0", "forecast": "0"}
ANNUAL_REPORT = "/aret/2026/arsredovisning"
AUDITED = "/aret/2024/arsredovisning"
SIGNED_WITH_NUMBER = Upload("Staten.pdf", one_page_pdf(f"Signerat {NUMBER}"))
SIGNED_RULES = Upload("Regler.pdf", one_page_pdf(f"Firman tecknas av {NUMBER}"))
EXAMPLE = "SELECT '/mal/' || year || '/goda-exempel/' || id FROM good_example WHERE state = 'asked'"
LOCKED_PARAGRAPH = (
    "SELECT '/sammantraden/' || day || '/paragraf/' || p.number || '/omedelbar' FROM minutes_version v "
    "JOIN paragraph p ON p.id = paragraph_id JOIN meeting m ON m.id = p.meeting_id ORDER BY v.id DESC"
)
SECRET_EXTRACT = (
    "SELECT '/sammantraden/' || day || '/expediering/skicka?p=' || number FROM dispatch_recipient r "
    "JOIN paragraph p ON p.id = paragraph_id JOIN meeting m ON m.id = p.meeting_id WHERE r.position = 99"
)
RESENT_EXTRACT = (
    "SELECT '/sammantraden/' || day || '/expediering/' || (SELECT max(id) FROM dispatch) || '/igen' FROM meeting "
    "WHERE id IN (SELECT meeting_id FROM dispatch_recipient WHERE position = 99)"
)
UNPUBLISH = (
    "SELECT '/sammantraden/' || day || '/publicering/avpublicera' FROM published_version p "
    "JOIN minutes_version v ON v.id = minutes_version_id JOIN meeting m ON m.id = v.meeting_id "
    "WHERE unpublished_at IS NULL ORDER BY meeting_on LIMIT 1"
)
COMMITTEE_MEMBER = "SELECT '/forbundet/platser/' || max(id) FROM seat WHERE role = 'regular' AND body_id = 1"
NO_NUMBER = {"no_personal_numbers": NUMBER, "what_number": "{}"}
MOTION = meeting("in_session", "/protokoll/skriv/6/yrkande")
GRANT = {"ruling_verdict": "adopt", "ruling_conditions": "{}"}
REJECTION = {"ruling_verdict": "reject", "ruling_reasons": "{}"}
REFERRAL = {"ruling_verdict": "refer_back", "ruling_reason": "{}"}
AMENDMENT, NO_CLAUSE, NO_QUOTATION = {"kind": "amendment", "text": ""}, {"clauses-0": ""}, {"was": "", "should_be": ""}
BY_OFFICE = NO_CLAUSE | {"decided_by_id": "1", "heading": "{}", "ground": "{}"}
NEWEST_CASE = {"case_id": "SELECT max(case_id) FROM application"}
NEWEST_DECISION = "SELECT '/sammantraden/beslut/arende/' || case_id || '/' || id FROM record ORDER BY id DESC LIMIT 1"
IN_SESSION = "/protokoll/skriv/5"
RECEIVED = "SELECT '/ansokningar/registrera?fil=' || max(id) FROM file_version"
EXTENSION = RECEIVED.replace(" FROM", " || '&insats=' || (SELECT max(id) FROM application WHERE moved_in) FROM")
ARRIVAL = {"received_on": "2026-12-20", "stance": "grant", "text": "{}", "provision": "{}"}
RAISE = ARRIVAL | {"reason": "{}", "new_cost": "{}", "ore_2027*": "10000"}
REGISTRATION = ARRIVAL | {"starts_on": "2027-03-01", "ends_on": "2027-12-31", "ore_2027": "1000"}
REGISTRATION |= {"organisation_number": "", "contact_email": "ny@example.org"}

LAST = ("accounts.", "association.")  # these change who may do what, and the names that every e-mail has

VALUES: dict[str, dict[str, str]] = {  # by the endpoint that is posted to
    "applications.save_section": {"aids-0-granted_on": "2026-01-15", "aids-0-euro": "100"},
    "applications.questions": {"text": f"{{}} {NUMBER}", "what_number": "{}"},
    "association.add_paragraph_pattern": {"pattern": "{} {nummer}"},
    "association.newcomer": {"appointed_by": "{}"},  # not on the page, but the form takes it
    "money.claim": {"giro": "670-6600"},
    "meetings.new": {"held_on": "2027-09-15", "digital_link": "https://example.org/{}"},
    "applications.set_frame": {"year": "2030", "ore": "1000"},
    "applications.group_meeting_new": {"digital_link": "https://example.org/{}"},
    "applications.group_summons": {"digital_link": "https://example.org/{}", "guest_email": "gast@example.org"},
}

NEW_GROUP_MEETING = "SELECT '/ansokningar/grupper/' || max(id) || '{}' FROM group_meeting"
FIRST = [
    Visit(OFFICE, "/ansokningar?kind=new"),
    Visit(APPLICANT, application("draft"), links="/del/|/bilagor$|/fragor$", each=True),
    Visit(APPLICANT, application("draft", "/del/purpose"), values={"text": f"{{}} {NUMBER}"}, unseen=NO_NUMBER),
    Visit(APPLICANT, application("draft", "/del/budget"), values={"costs-1-text": NUMBER}, unseen=NO_NUMBER),
    Visit(APPLICANT, application("draft", "/skicka-in"), press="Skicka in"),
    Visit(OFFICE, CALL, values={"own-0-label": "{}", "own-0-sort": "choice", "own-0-choices": "Ja\n{}"}),
    Visit(APPLICANT, "SELECT '/ansokningar/' || application_id || '/komplettering/' || number FROM completion_request"),
    Visit(OFFICE, opinion("recused", "/oppna")),
    Visit(PREPARER, application("in_preparation"), values={"text": "{}"}),
    Visit(OFFICE, application("in_preparation"), press="Skicka begäran igen", each=True),
    Visit(OFFICE, "SELECT '/ansokningar/grupper/' || id FROM group_meeting ORDER BY held_on DESC LIMIT 2", each=True),
    states.plan_group_meeting,
    Visit(OFFICE, NEW_GROUP_MEETING.format("/kallelse"), press="Skicka kallelsen"),
    Visit(OFFICE, NEW_GROUP_MEETING.format("/kallelse"), press="Skicka kallelsen"),  # now with its question answered
    Visit(OFFICE, NEW_GROUP_MEETING.format(""), press="Spara mötet"),
    Visit(OFFICE, NEW_GROUP_MEETING.format("/anteckningar"), press="Skicka anteckningarna"),
    Visit(OFFICE, application("in_preparation", "/forslag"), values={"kind": "reject"}),
    Visit(OFFICE, application("in_preparation", "/forslag"), values={"kind": "refer_back"}),
    Visit(OFFICE, application("in_preparation", "/forslag"), values={"kind": "grant"}),
    Visit(OFFICE, application("decided", "/overenskommelse?andra=underskrifter"), press="Spara överenskommelsen"),
    Visit(OFFICE, application("decided", "/overenskommelse?andra=utbetalning"), press="Spara överenskommelsen"),
    states.hand_in_agreement,
    Visit(OFFICE, application("decided", "/overenskommelse"), press="Återsänd exemplaret"),
    states.recall_agreement,
    Visit(OFFICE, application("decided", "/overenskommelse?andra=budget&andra=villkor&andra=underskrifter")),
    Visit(OFFICE, request("checked"), press="Skicka tillbaka"),
    Visit(APPLICANT, initiative("/rekvirera")),
    Visit(APPLICANT, request("returned"), press="Skicka in"),
    states.let_office_have_typed_requests,
    Visit(OFFICE, request("sent", "/ratta")),
    Visit(OFFICE, request("sent"), press="till attest"),
    states.approve_payment,
    Visit(OFFICE, request("approved", "/konto")),
    Visit(OFFICE, request("approved"), press="Stoppa"),
    Visit(OFFICE, initiative("/pengar/aterfor")),
    Visit(OFFICE, initiative("/pengar/tidigare")),
    Visit(OFFICE, initiative("/pengar/omfordela")),
    Visit(APPLICANT, initiative("/rapporter/2/skriv"), values=REPORT),
    Visit(OFFICE, initiative("/rapporter/3"), press="Ändra sista dag"),
    Visit(
        OFFICE,
        "SELECT '/insatser/' || initiative_id || '/rapporter/' || number FROM progress_report "
        "WHERE final AND state = 'accepted' ORDER BY initiative_id",
        values={"refused-*": "1", "refusal-*": "{}"},
    ),
    Visit(OFFICE, initiative("/rapporter/1")),
    Visit(OFFICE, meeting("drafting", "/dagordning")),
    Visit(OFFICE, ITEM, values={"background": "En deltagare, {}, är sjukskriven och har klagat på insatsen."}),
    Visit(OFFICE, ITEM, values={"background": "{}", "heading": "{}"}),  # the first is now an earlier wording
    Visit(OFFICE, meeting("drafting", "/dagordning"), links="/stryk$"),
    states.add_past_meeting,
    Visit(OFFICE, "/sammantraden/2016-07-15/kunde-inte-hallas", values={"cause": "other", "note": "{}"}),
    Visit(OFFICE, meeting("summoned")),
    Visit(CHAIR, meeting("summoned", "/las-handlingar")),
    Visit(OFFICE, meeting("summoned", "/tillkannagivande")),
    Visit(OFFICE, meeting("in_session", f"{IN_SESSION}/yrkande"), values={"kind": "referral_back"}),
    Visit(OFFICE, meeting("in_session", f"{IN_SESSION}/utfall"), values={"outcome": "referred_back"}),
    Visit(OFFICE, meeting("in_session", f"{IN_SESSION}/omrostning?slag=val"), values={"candidates-0-votes": "5"}),
    Visit(OFFICE, meeting("in_session", "/narvaro/distans"), values={"people-0-mode": "audio"}),
    Visit(OFFICE, ATTENDANCE, values={"mode": "audio"}),
    Visit(OFFICE, ATTENDANCE.replace("regular", "official")),
    Visit(OFFICE, ATTENDANCE, values={"kind": "aside"}),
    Visit(OFFICE, meeting("minutes_drafting", "/protokoll/skriv?oppen=7")),
    Visit(CHAIR, meeting("minutes_drafting", "/granskning/utkast")),
    Visit(CHAIR, meeting("frozen", "/granskning")),
    Visit(OFFICE, meeting("frozen", "/justering"), press="Lås upp protokollet"),
    Visit(OFFICE, CORRECTION, values={"was": "förklarar sammanträdet"}),
    Visit(OFFICE, meeting("attested", "/efter")),
    Visit(OFFICE, meeting("posted", "/publicering"), values={"hand-text": "Sammanträdet", "hand-place": "0"}),
    Visit(OFFICE, meeting("posted", "/publicering")),
    Visit(OFFICE, UNPUBLISH, press="Avpublicera"),  # before the typist's marks take minutes off the web
    Visit(OFFICE, "/budget/2027/1/andra", values={"new-0-name": "{}", "new-0-0": "1000"}),
    Visit(OFFICE, "/budget/2027/1/andra", values={"pasted": "Kostnader\t2027\n{}\t1000"}),
    Visit(OFFICE, "/ekonomi/2026/rader/member-4", values={"ore": "5000000"}),
    Visit(OFFICE, "/samrad/2027/medlemmar/5"),
    states.reopen_old_extracts,
    Visit(OFFICE, "/sammantraden/2016-11-18/expediering/skicka?p=66", values={"recipients-0-way": "letter"}),
    Visit(OFFICE, ITEM.replace("?oppen=' || i.id", "/' || i.id || '/skriv'")),
    Visit(OFFICE, "/forbundet/flytta-in", values={"text": "Namn;Uppdrag\nÅsa {};Ledamot"}),
    Visit(OFFICE, "/mal/2026/24/resultat", values={"result": "91 av 92 {}"}),
    Visit(OFFICE, "/mal/2026", links="/resultat$", each=True),
    Visit(
        OFFICE,
        RECORD_REQUEST.format("/svar"),
        values={"outcome": "refused", "delivery": "email", "email": "a@example.org", "message": f"{{}} {NUMBER}"},
        unseen={"release_reason": "{}"},
    ),
    Visit(OFFICE, RECORD_REQUEST.format(""), press="Registrera begäran om beslut"),
]

AFTER_WRITING = [
    Visit(OFFICE, SURVEY, links="/fraga/ny$", values={"scale": "own", "answers": "Nej\n{}"}),
    Visit(OFFICE, SURVEY, links="/andra$|/fraga/ny$", each=True),
    Visit(OFFICE, "SELECT '" + ANNUAL_REPORT + "/bilder/' || max(id) FROM year_picture"),
    Visit(
        OFFICE,
        "SELECT '" + ANNUAL_REPORT + "/insatser/' || id FROM initiative WHERE activity_id IS NULL ORDER BY id DESC",
    ),
    Visit(APPLICANT, initiative("/rapporter/2/skicka"), press="Skicka"),
    Visit(OFFICE, meeting("drafting", "/kallelse"), press="Skicka"),
    states.lock_unlocked_minutes,
]

AFTER_ENDING = [Visit(OFFICE, "SELECT '/forbundet/organ/' || id || '/andra' FROM body WHERE kind = 'preparatory'")]

RARE: list[Step] = [  # last, so that the other pages are seen as the demonstration has them
    Visit(OFFICE, "/diarium/text", via={"Sök överallt": {"text": "Korta"}, "Gallra": {}}, press="Gallra texten"),
    states.add_letter_with_number,
    Visit(OFFICE, application("decided", "/beslutsmeddelande"), press="Godkänn för utskick"),
    states.add_letter_by_email,
    Visit(OFFICE, application("decided", "/beslutsmeddelande"), values={"own_lines": "{}"}),
    states.add_idea,
    Visit(OFFICE, application("registered", "/hela-ansokan"), values={"message": "{}"}),
    states.add_late_paper,
    Visit(OFFICE, application("draft", "/skicka-in"), values={"late_reason": "{}"}),
    Visit(OFFICE, "SELECT '/insatser/' || id || '/mal' FROM initiative WHERE activity_id IS NOT NULL ORDER BY id"),
    states.add_imported_initiative,
    Visit(OFFICE, "SELECT '/insatser/' || max(id) || '/mal' FROM initiative"),
    states.receive_application,
    Visit(OFFICE, RECEIVED, values=REGISTRATION, unseen={"late_reason": "{}"}, press="Registrera bara"),
    states.receive_application,
    Visit(OFFICE, EXTENSION, values=RAISE, unseen={"late_reason": "{}"}, press="Registrera bara"),
    states.put_application_before_board,
    Visit(OFFICE, MOTION, values=GRANT | AMENDMENT),
    Visit(OFFICE, MOTION, values=REJECTION | AMENDMENT),
    *rule_on(meeting("in_session", "/protokoll/skriv?oppen=6"), REJECTION, GRANT, REFERRAL),
    states.add_undecided_application,
    *rule_on("/per-capsulam/ny", REJECTION | NO_CLAUSE, GRANT | NO_CLAUSE, via={"Spara och lägg": NEWEST_CASE}),
    states.add_undecided_application,
    *rule_on("/delegationsbeslut/nytt", REJECTION | BY_OFFICE, via={"Registrera": NEWEST_CASE}),
    states.add_undecided_application,
    Visit(OFFICE, "/delegationsbeslut/nytt", via={"Registrera": NEWEST_CASE}, values=GRANT | BY_OFFICE),
    states.add_paragraph_without_ruling,
    *rule_on(NEWEST_DECISION, REJECTION, GRANT, REFERRAL),
    Visit(OFFICE, "/sammantraden/2026-05-25/paragraf/13/ratta", values=GRANT | NO_QUOTATION),
    Visit(OFFICE, "/sammantraden/2026-09-21/paragraf/30/ratta", values=REJECTION | NO_QUOTATION),
    states.lock_paragraph,
    Visit(OFFICE, LOCKED_PARAGRAPH, press="Lås upp"),
    states.add_recipient_of_secret,
    Visit(OFFICE, SECRET_EXTRACT, values={"recipients-0-way": "mail", "recipients-0-address": "a@example.org"}),
    states.add_ground_for_secrecy,
    Visit(OFFICE, RESENT_EXTRACT, values={"release_reason": "{}"}),
    states.add_recusal,
    Visit(OFFICE, RECUSALS, values={"cause": "mistake", "reason": "{}"}),
    states.add_decision_finding,
    Visit(OFFICE, "/sammantraden/beslut/kontroll/fynd", values={"note": "{}"}),
    states.add_unsent_budget,
    Visit(OFFICE, "/samrad/2028", values={"message": "{}"}),
    states.ask_chair_to_read,
    Visit(CHAIR, EXAMPLE, values={"recognisable": "ja"}),
    states.write_report_with_number,
    Visit(OFFICE, "/aret/2016/arsredovisning/las", values={"release_reason": "{}"}),
    states.adopt_report,
    Visit(OFFICE, "/aret/2016/arsredovisning/skriver-inte-under", values={"reason": "{}"}),
    Visit(OFFICE, "/aret/2016/arsredovisning/ratta", values={"reason": "{}"}),
    Visit(OFFICE, AUDITED, press="Publicera"),
    Visit(OFFICE, f"{AUDITED}/revisionsberattelse", values={"auditor": "Staten", "file": SIGNED_WITH_NUMBER}),
    Visit(
        OFFICE,
        f"SELECT '{AUDITED}/revisionsberattelse/' || max(file_id) || '/publicera' FROM audit_report",
        values={"release_reason": "{}"},
    ),
    states.mark_reported_initiatives,
    Visit(OFFICE, AUDITED, via={"Pröva och publicera": {}}, values={"release_reason": "{}"}),
    Visit(OFFICE, f"{AUDITED}/skicka", values={"release_reason": "{}"}),
    Visit(
        OFFICE,
        "/forbundet/styrdokument/nytt",
        values={"file": SIGNED_RULES, "is_public": "y", "reference": "{}", "decided_on": "2026-01-15"},
    ),
    Visit(
        OFFICE, "SELECT '/forbundet/styrdokument/' || max(id) FROM governing_document", values={"release_reason": "{}"}
    ),
    Visit(
        OFFICE,
        "SELECT '/meddelande/arende/' || max(case_id) FROM governing_document",
        via={
            "Skicka meddelandet": {
                "subject": "Reglerna",
                "text": "Se bilagan.",
                "to_0": f"{CHAIR}@klubba.example",
                "case_files": "SELECT max(file_version_id) FROM governing_version",
            }
        },
        values={"release_reason": "{}"},
    ),
    states.add_committee,
    Visit(OFFICE, COMMITTEE_MEMBER, values={"appointed_by": "{}"}),
]


def add_objects(session: Session) -> None:
    """Add a draft that is complete, so that it can be sent in, and tidy up after the tests of rights."""
    create_application(session, applicant=find_user(session, APPLICANT).person, call_id=1)
    # The tests of rights give a summons the kind of an annex, and its next version would inherit that.
    summonses = "SELECT document_id FROM file_version f JOIN summons ON file_version_id = f.id"
    session.execute(text(f"UPDATE document SET kind = 'kallelse' WHERE id IN ({summonses})"))
    # They also pass off Word files as sealed PDFs, which verification would report.
    session.execute(text("DELETE FROM pdf_export WHERE file_version_id = source_id"))
    # The files that are there already have no marker, and indexing them takes long.
    for file_id in session.scalars(text("SELECT id FROM file_version EXCEPT SELECT id FROM search_file")).all():
        session.add(SearchFile(id=file_id, state=FileState.DONE, due_at=clock.now()))
