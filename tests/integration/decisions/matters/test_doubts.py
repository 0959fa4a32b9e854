"""A rättelse that waits, an open finding, a stay and an annulment hold back what rests on a decision."""

import json
from io import BytesIO

import pytest
from openpyxl import load_workbook
from sqlalchemy import select

from app.association.accounts.models import User
from app.decisions.matters.domain import AppealCourse, DoubtKind, FindingKind
from app.decisions.matters.models import Appeal, DecisionFinding
from app.decisions.matters.queries import appeals as appeal_queries
from app.decisions.matters.routes.appeals import list_tasks
from app.decisions.matters.services import appeals, audit
from app.funding.applications.queries import list_collaborators
from app.funding.applications.queries.doubts import list_doubts
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.payments import queries as payment_queries
from app.funding.payments.domain.requests import RequestState
from app.funding.payments.services import requests
from app.funding.rulings.services import letters
from app.kernel.core import clock as klubba_clock
from app.kernel.core.errors import DomainError
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.models import WaitingMatter
from app.meetings.minutes.models import Paragraph
from tests.factories import board
from tests.factories.decisions import countersign_correction, propose_correction
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.sitting import Sitting
from tests.integration.decisions.matters.test_machine import SIGNED, play
from tests.support import snapshots
from tests.support.html_client import form_values

pytestmark = pytest.mark.thorough(reason="rare in an office; CI has the ordinary decision")

IN_DOUBT = "decision.in_doubt"
AGREED = ["offer_agreement", "sign_agreement"]


class Case:
    """A granted application, and the office's browser."""

    def __init__(self, office):
        self.office = office
        self.session = office.session
        self.application = office.get_application(office.cases[0])
        self.meeting = office.get_meeting(office.meetings[0])
        self.paragraph = self.session.scalars(select(Paragraph).filter_by(case_id=self.application.case_id)).one()
        self.after = f"/sammantraden/{self.meeting.day.slug}/efter"

    @property
    def browser(self):
        return self.office.get_writer(0)

    @property
    def kinds(self):
        self.session.expire_all()
        return [doubt.kind for doubt in list_doubts(self.session, [self.application.id])]

    @property
    def task_links(self):
        self.session.expire_all()
        with self.browser.application.test_request_context():
            return [task.href for task in list_tasks(self.session, self.office.actor, klubba_clock.today())]

    def appeal(self, paragraph=None):
        address = f"/sammantraden/{self.meeting.day.slug}/overklagande"
        fields = {"decision": (paragraph or self.paragraph).id, "appealed_on": today(), "court_case": "1234-17"}
        response = self.browser.post(address, data=self.browser.get(address).form() | fields)
        assert response.status_code == 303
        self.page = response.location

    def read_form(self):
        (form,) = self.browser.get(self.page).tree.xpath("//form[.//input[@name='outcome']]")
        return form_values(form)

    def record(self, **fields):
        response = self.browser.post(self.page, data=self.read_form() | fields)
        self.session.expire_all()
        assert response.status_code == 303, response.words

    def list_links(self, address):
        return self.browser.get(address).tree.xpath("//main//a/@href")

    def list_ready_rows(self):
        values = self.browser.get(self.after).tree.xpath("//input[@name='row']/@value")
        return {value.partition("-")[0] for value in values} & {"letter", "agreement"}


def today():
    return klubba_clock.today().isoformat()


@pytest.fixture
def case(db_session, clock, new_client):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    play(office, [("propose", {"percent": 100}), *SIGNED[1:]])
    return Case(office)


def test_a_stay_holds_each_step_until_it_is_lifted(case):
    case.appeal()
    for step in ("send_letter", *AGREED, "request", "approve"):
        case.record(stayed_on=today(), stay_lifted_on="")
        assert (step, case.office.do(step)) == (step, IN_DOUBT)
        case.record(stay_lifted_on=today())
        assert case.kinds == [DoubtKind.APPEALED]
        play(case.office, [step])

    (request,) = case.office.list_requests()
    pages = (request.place, f"/insatser/{request.initiative_id}", f"/ansokningar/{case.application.id}", case.after)
    assert [page for page in pages if case.page not in case.list_links(page)] == []
    case.record(stay_lifted_on="")
    assert case.office.do("list_payments") == "payment.none_to_list"
    case.record(outcome="rejected", final_on=today())
    assert case.kinds == []
    play(case.office, ["list_payments"])


def test_a_listed_payment_is_not_to_be_paid_during_a_stay_but_can_be_recorded(case):
    play(case.office, [*AGREED, "request", "approve", "list_payments"])
    (request,) = case.office.list_requests()
    case.appeal()
    case.record(stayed_on=today())

    sheet = load_workbook(BytesIO(case.browser.get("/utbetalningar/listor/1/lista.xlsx").data), data_only=True).active
    assert ("Summa att betala, kr", 0) in [row[:2] for row in sheet.values]
    shown = case.browser.get("/utbetalningar/listor/1").words
    assert f"{' '.join(request.amount_words.split())} ska inte betalas nu" in shown
    assert "återstår att betala" not in shown
    account = f"/insatser/{request.initiative_id}/pengar"
    assert "finns kvar, men inget betalas ut tills vidare" in case.browser.get(account).words
    assert case.page in case.list_links(account)
    with pytest.raises(DomainError, match=r"payment\.only_in_doubt"):
        requests.mark_list_paid(
            case.session, actor=case.office.actor, listed=request.payment.listed, day=klubba_clock.today()
        )
    case.session.rollback()
    play(case.office, ["pay"])
    assert request.state is RequestState.PAID


def test_the_rows_wait_for_a_correction_and_lead_to_it(case):
    office = case.office
    where = (case.meeting, case.paragraph.number)
    sha256 = propose_correction(case.session, office.world, *where, office.build_ruling(office.cases[0], 80)[1])
    case.session.commit()

    assert (case.kinds, case.list_ready_rows()) == ([DoubtKind.CORRECTION], set())
    assert f"/sammantraden/{case.meeting.day.slug}/paragraf/{where[1]}/ratta/vantar" in case.list_links(case.after)
    assert (office.do("send_letter"), office.do("offer_agreement")) == (IN_DOUBT, IN_DOUBT)
    countersign_correction(case.session, office.world, *where, sha256)
    case.session.commit()
    assert case.kinds == []
    play(office, ["send_letter"])


@pytest.mark.parametrize("invariant", ["I4", "I20"])
def test_an_open_finding_holds_until_it_is_closed(case, invariant):
    where = (case.application.case_id, case.paragraph.id)
    audit.store_findings(case.session, [audit.Finding("a1", FindingKind.VIOLATION, invariant, "Fel.", *where)])
    case.session.commit()

    assert case.office.do("send_letter") == IN_DOUBT
    assert "har en anmärkning i ärendet." in case.browser.get(case.after).words
    assert "/sammantraden/beslut/kontroll/a1" in case.list_links(case.after)
    audit.close_findings(case.session, actor=case.office.actor, key="a1", shown="a1", note="Kontrollerat.")
    play(case.office, ["send_letter"])
    assert case.session.scalars(select(DecisionFinding)).one().closed_at


@pytest.mark.parametrize(("percent", "granted"), [(100, True), (0, False)], ids=["granted", "rejected"])
def test_an_annulment_holds_until_the_board_decides_anew(case, percent, granted):
    play(case.office, [*AGREED, "request"])
    case.appeal()
    case.record(outcome="annulled")
    assert (case.office.do("approve"), case.task_links) == (IN_DOUBT, [])
    case.record(final_on=today())
    assert case.task_links == [case.page]

    play(case.office, ["reconsider"])
    assert (case.kinds, case.task_links) == ([DoubtKind.ANNULLED], [])
    play(case.office, ["send", "hold", ("enter_ruling", {"percent": percent}), "confirm", "lock", "sign"])

    assert (case.kinds, case.task_links, bool(case.application.granted_ore)) == ([], [], granted)
    assert (case.office.do("approve") is None) is granted
    assert audit.list_findings(case.session) == []


def test_an_annulled_grant_can_be_referred_back_and_its_money_still_waits(case):
    office = case.office
    play(office, [*AGREED, "request"])
    case.appeal()
    case.record(outcome="annulled", final_on=today())
    assert case.browser.post(f"{case.page}/styrelsen").status_code == 303
    assert case.task_links == []
    play(office, ["take_up", "send", "hold"])

    meeting = office.get_meeting(office.meetings[-1])
    sitting = Sitting(case.session, office.world, case.browser, meeting, case.application.case_id)
    assert "refer_back" in sitting.office.get(sitting.opened).tree.xpath("//input[@name='ruling_verdict']/@value")
    sitting.save(ruling_verdict="refer_back", ruling_reason="Ny beredning utan jäv")
    sitting.attest()

    assert (case.kinds, case.task_links, office.do("approve")) == ([DoubtKind.ANNULLED], [], IN_DOUBT)
    assert audit.list_findings(case.session) == []


def test_any_paragraph_can_be_annulled_and_a_mistake_is_taken_back(case):
    other = case.session.scalars(select(Paragraph).filter_by(meeting_id=case.meeting.id, case_id=None)).first()
    case.appeal(other)
    case.record(outcome="annulled", final_on=today())
    assert (case.kinds, case.task_links) == ([], [case.page])
    case.record(remedied_on=today())
    assert case.task_links == []

    case.appeal()
    stale = case.read_form()
    case.record(stayed_on=today())
    assert (case.browser.post(case.page, data=stale).status_code, case.kinds) == (422, [DoubtKind.STAYED])
    remove = f"{case.page}/ta-bort"
    assert case.browser.post(remove, data=case.browser.get(case.page).form(remove)).status_code == 303
    assert (case.kinds, [row.paragraph_id for row in case.session.scalars(select(Appeal))]) == ([], [other.id])


def test_the_public_page_tells_of_the_court_until_the_appeal_is_finally_rejected(case):
    board.post_decision(case.session, case.office.world, case.application)
    case.session.commit()
    case.appeal()

    def list_notices():
        page = case.office.visitor.get(f"/beslut/{case.meeting.day.slug}/{case.paragraph.number}")
        assert page.status_code == 200
        return page.tree.xpath("//div[@class='notice-text']/p/text()")

    assert list_notices() == ["Beslutet är överklagat."]
    case.record(outcome="annulled")
    assert list_notices() == ["Domstolen har upphävt beslutet."]
    words = case.office.visitor.get(f"/beslut/{case.meeting.day.slug}/{case.paragraph.number}").words
    assert ("Kan överklagas" in words, "Så överklagar du" in words) == (False, False)
    case.record(outcome="rejected", final_on=today())
    assert list_notices() == []


def test_a_stay_holds_a_decision_between_meetings(db_session, clock, new_client):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    play(office, [("propose", {"percent": 100}), ("decide_by_delegate", {"percent": 100})])
    (decision,) = appeal_queries.list_decisions_between_meetings(db_session, office.cases[0].case_id)
    course = AppealCourse(decision.decided_on, stayed_on=decision.decided_on)
    appeals.record_appeal(db_session, actor=office.actor, decision=decision, course=course)
    with pytest.raises(DomainError, match=r"appeal\.twice"):
        appeals.record_appeal(db_session, actor=office.actor, decision=decision, course=course)
    db_session.commit()

    links = office.get_writer(0).get(f"/diarium/{decision.case_id}", follow_redirects=True).tree.xpath("//a/@href")
    assert f"/sammantraden/beslut/arende/{decision.case_id}/overklagande" in links
    assert office.do("send_letter") == IN_DOUBT


def decide_anew(case, percent):
    play(case.office, ["reconsider", "send", "hold", ("enter_ruling", {"percent": percent}), "confirm", "lock", "sign"])


def test_a_stay_and_an_appeal_outlast_the_decision_that_is_replaced(case):
    case.appeal()
    case.record(stayed_on=today())
    decide_anew(case, 80)

    assert (case.kinds, case.office.do("send_letter")) == ([DoubtKind.STAYED], IN_DOUBT)
    case.record(stay_lifted_on=today())
    assert case.kinds == [DoubtKind.APPEALED]
    case.record(outcome="rejected", final_on=today())
    assert case.kinds == []


@pytest.mark.parametrize("state", [InitiativeState.AGREED, InitiativeState.RUNNING])
def test_the_board_can_grant_again_after_an_annulled_revocation(case, state):
    office, session = case.office, case.session
    play(office, [*AGREED, "request", "approve", "list_payments", "pay"])
    initiative = find_initiative_for_application(session, case.application.id)
    initiative.state = state
    granted_ore, before = case.application.granted_ore, payment_queries.get_account(session, initiative)
    session.commit()
    decide_anew(case, 0)
    play(office, ["send_letter"])
    assert payment_queries.list_outstanding_claims(session, initiative)
    case.meeting = office.get_meeting(office.meetings[-1])
    case.appeal(session.scalars(select(Paragraph).filter_by(record_id=case.application.decision_record_id)).one())
    case.record(outcome="annulled", final_on=today())

    decide_anew(case, 100)

    assert (case.kinds, case.task_links, case.application.granted_ore, initiative.state) == ([], [], granted_ore, state)
    account = payment_queries.get_account(session, initiative)
    assert (account.left, account.owed) == (before.left, 0)
    assert not payment_queries.list_outstanding_claims(session, initiative)
    assert audit.list_findings(session) == []
    opening = letters.send_letter(session, actor=office.actor, application_id=case.application.id).file_version.data
    assert opening["inledning"].endswith(". Domstolen har upphävt det tidigare beslutet.")


def test_the_public_list_tells_of_an_annulment(case):
    visitor = case.office.visitor
    (before,) = json.loads(visitor.get("/beviljade-insatser.json").data)["grants"]
    case.appeal()
    case.record(outcome="annulled", final_on=today())

    words = visitor.get("/beviljade-insatser").words
    assert "beslut som domstolen har upphävt" in words
    assert "Domstolen har upphävt beslutet (" in words
    assert json.loads(visitor.get("/beviljade-insatser.json").data)["grants"] == [before | {"courtStatus": "annulled"}]
    assert visitor.get("/beviljade-insatser.csv").data.decode("utf-8-sig").rstrip().endswith(";annulled")


def test_a_closed_finding_is_reopened_and_holds_again(case):
    where = (case.application.case_id, case.paragraph.id)
    audit.store_findings(
        case.session, [audit.Finding(key, FindingKind.VIOLATION, "I4", "Fel.", *where) for key in "ab"]
    )
    audit.close_findings(case.session, actor=case.office.actor, key="a", shown="a b", note="Kontrollerat.")
    case.session.commit()
    page = "/sammantraden/beslut/kontroll/a"
    assert case.kinds == []

    assert case.browser.post(f"{page}/oppna", data=case.browser.get(page).form(f"{page}/oppna")).status_code == 303

    assert case.kinds == [DoubtKind.FINDING]
    assert [(row.closed_at, row.note) for row in case.session.scalars(select(DecisionFinding))] == [(None, "")] * 2


def test_the_boards_matter_goes_with_an_annulment_that_is_taken_back(case):
    def list_waiting():
        case.session.expire_all()
        return [matter.waits for matter in case.session.scalars(select(WaitingMatter).order_by(WaitingMatter.id))]

    def annul():
        case.record(outcome="annulled", final_on=today())
        assert case.browser.post(f"{case.page}/styrelsen").status_code == 303

    case.appeal()
    annul()
    case.browser.post(f"{case.page}/styrelsen")  # a second press
    case.record(court_case="99-17")
    assert list_waiting() == [True]
    case.record(outcome="rejected")
    assert list_waiting() == [False]
    assert "är struket från de väntande ärendena" in case.browser.get(case.page).words

    annul()
    assert list_waiting() == [False, True]
    remove = f"{case.page}/ta-bort"
    case.browser.post(remove, data=case.browser.get(case.page).form(remove))
    assert list_waiting() == [False, False]


def test_the_office_is_told_that_the_matter_stays_on_an_agenda(case):
    case.appeal()
    case.record(outcome="annulled", final_on=today())
    case.browser.post(f"{case.page}/styrelsen")
    play(case.office, ["take_up"])

    case.record(outcome="rejected")

    assert "Ärendet om rättelse står kvar" in case.browser.get(case.page).words
    remove = f"{case.page}/ta-bort"
    page = case.browser.post(remove, data=case.browser.get(case.page).form(remove), follow_redirects=True)
    assert "Ärendet om rättelse står kvar på dagordningen." in page.words


def test_the_applicant_is_told_once_of_each_thing_that_the_court_does(case):
    case.appeal()
    last_id = max(case.session.scalars(select(OutboxMessage.id)), default=0)
    case.record(stayed_on=today())
    case.record(court_case="99-17")
    case.record(outcome="annulled")
    case.record(final_on=today())
    case.record(outcome="rejected")

    mails = case.session.scalars(
        select(OutboxMessage).where(OutboxMessage.id > last_id).order_by(OutboxMessage.id)
    ).all()
    stopped, released = "Domstolen har stoppat beslutet", "Beslutet är inte längre stoppat"
    assert [mail.heading.partition(":")[0] for mail in mails] == [stopped, stopped, released]
    assert ["(inhibition)" in mail.body for mail in mails] == [True, False, False]
    assert "Domstolen har upphävt beslutet (" in mails[1].body
    (collaborator,) = list_collaborators(case.session, case.application.id)
    assert f"{collaborator.person.name} får e-post" in case.browser.get(case.page).words


def test_the_applicants_page_tells_of_a_stay(case, client, sign_in):
    (collaborator,) = list_collaborators(case.session, case.application.id)
    sign_in(client, case.session.scalars(select(User).filter_by(person_id=collaborator.person_id)).one())
    case.appeal()
    case.record(stayed_on=today())

    page = client.get(f"/ansokningar/{case.application.id}")

    assert "inte får verkställas tills vidare (inhibition)" in page.words
    assert case.page not in page.tree.xpath("//a/@href")


def test_a_stayed_agreement_has_no_button_to_send_it(case):
    def count_send_buttons():
        page = case.browser.get(f"/ansokningar/{case.application.id}/overenskommelse")
        return len(page.tree.xpath("//button[contains(., 'Skicka för underskrift')]"))

    board.choose_to_pay_in_advance(case.session)
    case.session.commit()
    case.appeal()
    assert count_send_buttons() == 1
    case.record(stayed_on=today())
    assert count_send_buttons() == 0
