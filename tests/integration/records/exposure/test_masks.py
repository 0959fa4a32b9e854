"""A mask for secrecy acts like any other new mark, and each incident quotes the words that matched (rule O3)."""

from datetime import date

import pytest
from sqlalchemy import select, update

from app.decisions.circulation import services as circulation
from app.decisions.circulation.domain import Audience
from app.decisions.public_minutes.routes import list_publishing_tasks
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage, queue_mail
from app.meetings.agenda.models import AgendaItem
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import erase_record
from app.records.exposure import queries
from app.records.exposure.services.disclosure_check import run_check, run_check_if_due
from tests.factories import cycle
from tests.integration.after_the_meeting import world
from tests.integration.decisions.public_minutes.minutes import PLACE, attest_with_background
from tests.integration.decisions.public_minutes.test_office_pages import PAGE, PUBLIC, find_form_action, mark_of
from tests.integration.documents.secret_text.test_copies import SECRET, Desk
from tests.support.installations import run

__all__ = ["world"]
INCIDENTS = "/diarium/sekretesskontroll"
PROVISION = "39 kap. 2 § OSL"
NAME = "Vera Granlöf"
SENTENCE = f"{NAME} är sjukskriven för depression."
WITHDRAWN = "Protokollet har tagits bort från webben"


class Office:
    """The director's steps with the minutes of one meeting."""

    def __init__(self, session, world, browser):
        self.session = session
        self.world = world
        self.browser = browser

    def sign(self, background=f"Kansliet har flyttat. {SENTENCE}", **values):
        self.meeting = attest_with_background(self.session, self.world, background, **values)
        self.deliver()

    def queue_minutes(self):
        actor = cycle.office(self.world)
        circulation.send_minutes(self.session, actor=actor, meeting_id=self.meeting.id, audience=Audience.AUDITORS)

    def deliver(self):
        self.session.execute(update(OutboxMessage).values(sent_at=OutboxMessage.created_at))
        self.session.commit()

    def send_minutes(self):
        self.queue_minutes()
        self.deliver()

    def submit(self, part, values=None):
        page = self.browser.get(PAGE)
        action = find_form_action(page, part)
        answer = self.browser.post(action, data=page.form(action) | (values or {}))
        assert answer.status_code == 303
        return self.browser.get(answer.location)

    def publish(self):
        self.submit("/forhandsgranska")

    def mask(self, text=SENTENCE, *, kind="confidentiality", place=PLACE):
        values = {"hand-place": str(place), "hand-text": text, "hand-kind": kind, "hand-provision": PROVISION}
        return self.submit("/maska", values)

    def decide(self, verdict):
        mark = mark_of(find_form_action(self.browser.get(PAGE), "/fynd/"))
        values = {"verdict": verdict, f"f{mark}-provision": PROVISION, f"f{mark}-reason": "Prövat."}
        return self.submit("/fynd/", values)

    def list_incidents(self, check=run_check):
        """Run the worker's check. Return whether each incident was on the web, and the e-mails of each kind."""
        self.session.commit()
        check()
        self.session.expire_all()
        exposures = queries.list_exposures(self.session)
        sendings = queries.map_sendings(self.session, exposures)
        return [
            (bool(row.on_web_from), {sending.what: len(sending.receipts) for sending in sendings[row.id]})
            for row in exposures
        ]

    def list_quotes(self):
        return self.browser.get(INCIDENTS).tree.xpath("//main//mark/text()")

    def list_publishing_tasks(self):
        self.session.commit()
        with self.browser.application.test_request_context():
            return [task.text for task in list_publishing_tasks(self.session, cycle.office(self.world), clock.today())]

    def list_tasks(self):
        links = self.browser.get("/oversikt/att-gora").tree.xpath(f"//a[starts-with(@href, '{INCIDENTS}#')]")
        return [" ".join(link.text_content().split()) for link in links]


@pytest.fixture
def office(db_session, world, as_user):
    return Office(db_session, world, as_user(world.director))


@pytest.mark.both_databases
@pytest.mark.parametrize("text", [SENTENCE, "depression"])
def test_a_late_mask_takes_the_minutes_off_the_web_and_names_the_recipients(office, client, text):
    office.sign()
    office.send_minutes()
    office.publish()
    assert office.list_incidents(run_check_if_due) == []

    page = office.mask(text)

    assert (WITHDRAWN in page.words, INCIDENTS in page.tree.xpath("//main//a/@href")) == (True, True)
    assert [client.get(url).status_code for url in (PUBLIC, f"{PUBLIC}/version/1/protokoll.docx")] == [410, 410]
    assert office.list_incidents(run_check_if_due) == [(True, {"Protokoll": 1})]
    assert len(office.list_tasks()) == 1

    office.publish()

    page = client.get(PUBLIC)
    assert (page.status_code, "depression" in page.text) == (200, False)
    assert (office.list_incidents(), office.list_quotes()) == ([(True, {"Protokoll": 1})], [text])
    assert WITHDRAWN not in office.browser.get(PAGE).words


@pytest.mark.parametrize(("text", "status"), [(SENTENCE, 410), ("är sjukskriven", 410), (NAME, 200), ("Vera", 200)])
def test_a_late_mask_counts_if_any_of_its_words_were_shown(office, client, text, status):
    office.sign()
    office.mask(NAME, kind="personal_data")
    office.publish()

    office.mask(text)

    assert (client.get(PUBLIC).status_code, office.list_incidents()) == (status, [(True, {})] * (status == 410))


def test_a_late_mask_on_the_first_page_counts(office, client):
    office.sign()
    office.publish()

    office.mask("lokal Björnen", place="front")

    assert (client.get(PUBLIC).status_code, [on_web for on_web, _ in office.list_incidents()]) == (410, [True])


@pytest.mark.both_databases
def test_a_paragraph_that_was_shown_leaves_the_web_when_it_is_masked_whole(office, client):
    office.sign(doors=True)
    office.decide("stand")
    office.publish()
    office.submit("/angra/")

    page = office.decide("mask")

    assert (WITHDRAWN in page.words, client.get(PUBLIC).status_code) == (True, 410)
    assert office.list_incidents() == [(True, {})]
    office.publish()
    assert (client.get(PUBLIC).status_code, office.list_incidents()) == (200, [(True, {})])


def test_a_mask_overrules_an_earlier_decision_to_show_the_words(office, client):
    office.sign("Ring henne på 070-123 45 67.")
    office.decide("stand")
    office.publish()

    office.mask("070-123 45 67")

    assert (client.get(PUBLIC).status_code, office.list_incidents()) == (410, [(True, {})])


@pytest.mark.both_databases
def test_a_mask_between_sending_and_publishing_gives_one_task(office):
    office.sign(f"{SENTENCE} Kansliet har flyttat. {SENTENCE}")
    office.send_minutes()

    page = office.mask()
    office.publish()

    assert (WITHDRAWN in page.words, "Diarium › Sekretess" in page.words) == (False, True)
    assert (office.list_incidents(), office.list_quotes()) == ([(False, {"Protokoll": 1})], [SENTENCE])


def test_a_mask_on_words_from_the_summons_names_its_recipients(office, db_session, world):
    desk = Desk(db_session, world)
    desk.sign(desk.plan("Folke Rundqvist utreds för dyslexi"))
    office.deliver()

    office.mask("Folke Rundqvist utreds för dyslexi")

    assert office.list_incidents() == [(False, {"Kallelse": 12})]


@pytest.mark.parametrize("is_queued", [False, True])
def test_a_mask_before_the_words_have_been_sent_or_published_gives_no_task(office, client, is_queued):
    office.sign()
    if is_queued:  # the outbox stops such an e-mail by itself
        office.queue_minutes()

    office.mask()
    if not is_queued:
        office.send_minutes()
    office.publish()

    assert (client.get(PUBLIC).status_code, office.list_incidents()) == (200, [])


@pytest.mark.both_databases
def test_a_late_mask_on_another_ground_unpublishes_with_a_task_but_no_incident(office, client):
    office.sign()
    office.send_minutes()
    office.mask(NAME, kind="personal_data")
    office.publish()
    assert (client.get(PUBLIC).status_code, office.list_publishing_tasks()) == (200, [])

    office.mask("depression", kind="personal_data")

    assert [client.get(url).status_code for url in (PUBLIC, f"{PUBLIC}/version/1/protokoll.docx")] == [410, 410]
    assert office.list_incidents() == []
    assert office.list_publishing_tasks() == ["Publicera protokollet från den 18 november 2016 igen"]
    office.publish()
    assert (office.list_incidents(), client.get(PUBLIC).status_code, office.list_publishing_tasks()) == ([], 200, [])


def test_masking_a_finding_that_was_shown_unpublishes_without_an_incident(office, client):
    office.sign("Ring henne på 070-123 45 67.")
    office.decide("stand")
    office.publish()
    office.submit("/angra/")

    office.decide("mask")

    assert (client.get(PUBLIC).status_code, office.list_incidents()) == (410, [])


def test_a_mask_on_another_ground_unpublishes_other_minutes_without_an_incident(office, client, db_session, world):
    desk = Desk(db_session, world)
    first = desk.plan(f"Ersättning till {NAME}", date(2016, 11, 11))
    desk.sign(first)
    desk.publish(first)
    desk.sign(desk.plan(f"Överklagande av {NAME}"))
    office.deliver()

    office.mask(NAME, kind="personal_data")

    assert (client.get("/protokoll/2016/2016-11-11").status_code, office.list_incidents()) == (410, [])
    assert "Publicera protokollet från den 11 november 2016 igen" in office.list_publishing_tasks()


def test_masking_a_paragraph_that_has_been_reported_gives_no_second_task(office, db_session):
    office.sign()
    office.send_minutes()
    office.publish()
    db_session.scalars(select(AgendaItem).where(AgendaItem.case_id.is_not(None))).one().secrecy = PROVISION
    (incident,) = office.list_incidents()

    office.mask()
    office.decide("stand")
    office.publish()

    assert office.list_incidents() == [incident]


def test_the_words_are_quoted_only_on_the_offices_page_and_without_personnummer(app, office, new_client, sign_in):
    words = f"{NAME}, 811228-9874, är sjukskriven"
    office.sign(f"{words}.")
    queue_mail(
        office.session,
        recipient="siv@example.se",
        heading="Hej",
        body=words,
        subject_type="office_message",
        subject_id=1,
    )
    office.deliver()

    office.mask(words)

    assert len(office.list_incidents()) == 1
    assert office.list_quotes() == [f"{NAME}, [maskat: personnummer], är sjukskriven"]
    (task,) = office.list_tasks()
    audit = run(app, "audit", "secrecy").stdout
    assert (NAME in task, NAME in audit, "siv@example.se" in audit) == (False, False, True)
    for role in (Role.CHAIR, Role.AUDITOR):
        reader = new_client()
        sign_in(reader, role)
        assert reader.get(INCIDENTS).status_code == 403


def test_a_copy_of_a_marked_record_is_quoted_until_the_record_is_erased(office, db_session, world):
    desk = Desk(db_session, world)
    about = {"subject_type": "office_message", "subject_id": 1}
    queue_mail(db_session, recipient="siv@example.se", heading="Hej", body=f"Obs! {SECRET}. Hej då.", **about)
    office.deliver()
    desk.mark()
    assert (len(office.list_incidents()), office.list_quotes()) == (1, [SECRET])
    assert "Holmkvist" not in str(db_session.execute(select(db.Base.metadata.tables["exposure"])).all())

    desk.run(erase_record, record_id=desk.record.id, ground=Ground(GroundKind.PLAN, "1.2"))

    assert (len(office.list_incidents()), office.list_quotes()) == (1, [])
