"""The report pages as seen by the owner, the office, the board and the public."""

import io
import zipfile
from datetime import date

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from app.association.accounts.models import EntryLink
from app.association.register.models import Record
from app.association.reminders import services as reminders
from app.association.reminders.services import send_due_reminders
from app.devtools.demo.reporting import invented
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Collaborator
from app.funding.figures.models import FigureBatch
from app.funding.reports.queries import schedules
from app.funding.reports.queries.acceptance import load_reported_costs
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Role
from app.kernel.core.clock import today
from tests.factories.people import create_login, create_person, create_seat
from tests.factories.reports import create_initiative, send_report

JSON = {"Accept": "application/json"}
OWNER_EMAIL = "fatima@medlefors.example"


@pytest.fixture
def fatima(db_session, world):
    person = create_person(db_session, "Fatima Hadad", email=OWNER_EMAIL)
    create_seat(db_session, person, Role.APPLICANT)
    return person


@pytest.fixture
def initiative(db_session, office, fatima):
    return create_initiative(db_session, office, owner=fatima)


@pytest.fixture
def browser_for(new_client, sign_in):
    def sign_in_as(user_or_role):
        client = new_client()
        sign_in(client, user_or_role)
        return client

    return sign_in_as


@pytest.fixture
def owner(browser_for, db_session, fatima):
    return browser_for(create_login(db_session, fatima))


@pytest.fixture
def first_report_url(initiative):
    return f"/insatser/{initiative.id}/rapporter/1"


def submit_form(client, url, data=None, action=None):
    fields = client.get(url).form(action) | (data or {})
    return client.post(action or url, data=fields, follow_redirects=True)


def read_zip_part(response, part="word/document.xml"):
    return zipfile.ZipFile(io.BytesIO(response.data)).read(part).decode()


def test_a_report_is_written_returned_accepted_and_corrected(
    db_session, initiative, first_report_url, owner, browser_for, client, outbox
):
    write, send, correct = (f"{first_report_url}/{page}" for page in ("skriv", "skicka", "ratta"))
    public, clerk = f"/beviljade-insatser/{initiative.id}", browser_for(Role.ADMINISTRATOR)
    sheet = build_sheet(db_session, schedules.get_schedule(db_session, initiative), 1)
    answers = {
        name: value if isinstance(value, str) else sheet.questions[name].format_answer(value)
        for name, value in invented(sheet).items()
        if name in sheet.questions
    }
    assert "Skicka in lägesrapport 1 om Vägen vidare" in owner.get(f"/insatser/{initiative.id}").words
    assert "Skicka in lägesrapport 1" in owner.get("/", follow_redirects=True).words
    assert owner.get(first_report_url).location == write
    submit_form(owner, write)
    refused = submit_form(owner, send)
    assert refused.status_code == 422
    assert "Skriv 0 om ingen har börjat" in refused.words
    page = submit_form(owner, write, answers | {"do": "check"})
    assert "12 av 23 avslutade (52 %)" in page.words
    assert "inskickad och diarieförd" in submit_form(owner, send).words
    assert "går inte att ändra nu" in owner.post(write, data=answers).words
    assert "31 deltagare" not in client.get(public).words

    assert "Granska lägesrapporten om Vägen vidare" in clerk.get("/", follow_redirects=True).words
    read_before = clerk.get(first_report_url).form(first_report_url)
    assert "Ange skälet" in submit_form(clerk, first_report_url, {"do": "return"}, first_report_url).words
    assert (
        "Återsänd"
        in submit_form(clerk, first_report_url, {"do": "return", "reason": "En man saknas."}, first_report_url).words
    )
    assert (outbox()[-1].recipient, "En man saknas." in outbox()[-1].body) == (OWNER_EMAIL, True)
    assert "En man saknas." in submit_form(owner, write, {"new-men": "14 st", "from-af": "9"}).words
    assert "Vad är ändrat, och varför?" in submit_form(owner, send).words
    submit_form(owner, write, {"reason": "En till."})
    assert "Ändrat i version 2" in submit_form(owner, send).words
    assert "har ändrats sedan du öppnade" in clerk.post(first_report_url, data=read_before).words
    assert "är godkänd" in submit_form(clerk, first_report_url, action=first_report_url).words
    assert "32 deltagare" in client.get(public).words

    submit_form(owner, first_report_url, action=correct)
    submit_form(owner, write, {"new-men": "99"})
    assert "Slutför rättelsen" in owner.get(f"/insatser/{initiative.id}").words
    assert "Inte godkänt" not in clerk.get("/rapporter").words
    assert "Rätta rapporten" in submit_form(owner, first_report_url, action=correct).words
    assert submit_form(owner, first_report_url, action=correct).value("new-men") == "14"
    submit_form(owner, write, {"new-men": "15", "from-af": "10", "reason": "Ännu en."})
    submit_form(owner, send)
    assert "33 deltagare" in clerk.get("/rapporter").words
    assert "32 deltagare" in client.get(public).words
    assert ">31<" in read_zip_part(owner.get(f"{first_report_url}/version-1.docx"))
    assert "Version 3. Ännu en." in read_zip_part(owner.get(f"{first_report_url}/version-3.docx"))
    batches = db_session.scalars(select(FigureBatch).order_by(FigureBatch.id)).all()
    assert [batch.replaces_id for batch in batches] == [None, batches[0].id, batches[1].id]
    with pytest.raises(DBAPIError, match="append-only"):
        db_session.execute(text("UPDATE figure SET value = 1"))


def test_autosave_keeps_valid_fields_and_returns_sums(first_report_url, owner, browser_for):
    write = f"{first_report_url}/skriv"
    empty = owner.get(write).form()
    assert [value for name, value in empty.items() if name.endswith("-measure")] == ["work", ""]
    form_values = {
        "new-women": "7",
        "new-men": "-3",
        "from-af": "38 %",
        "forecast": "-5",
        "happened": "Om 121212-1212.",
    }
    autosave_json = owner.post(write, data=empty | form_values, headers=JSON).json
    assert {error["name"] for error in autosave_json["wrong"]} == set(form_values) - {"new-women"}
    assert autosave_json["told"]["ongoing"] == "7"
    assert "Arbetsförmedlingen: Skriv antalet" in autosave_json["told"]["referrers-wrong"]
    assert "121212" not in owner.get(write).text
    assert "Arbetsförmedlingen: Skriv antalet personer" in submit_form(owner, write, form_values).words
    conflict = submit_form(browser_for(Role.DIRECTOR), write, {"new-women": "8", "version": "0"})
    assert (conflict.status_code, "Fatima Hadad skrev" in conflict.words) == (409, True)


def test_report_visibility_depends_on_role_and_confidentiality(
    db_session, office, initiative, first_report_url, owner, browser_for, client
):
    report = send_report(db_session, office, initiative, accept=True)
    assert initiative.state == "running"
    stranger, board, clerk = (browser_for(Role.APPLICANT), browser_for(Role.REGULAR), browser_for(Role.DIRECTOR))
    public = f"/beviljade-insatser/{initiative.id}"
    assert {
        stranger.get(first_report_url + page).status_code for page in ("", "/skriv", "/skicka", "/version-1.docx")
    } == {404}
    assert owner.get(f"{first_report_url}9").status_code == 404
    assert "15 av 20" in board.get(first_report_url).words
    assert "dolt" in board.get("/rapporter").words
    assert "dolt" not in board.get(f"/insatser/{initiative.id}").words
    public_text = client.get(public).words
    assert [words in public_text for words in ("12 av 23", "15 av 20", "Sjukdom")] == [True, False, False]
    assert "dolt" not in clerk.get("/rapporter").words + owner.get(f"/insatser/{initiative.id}").words
    assert ">dolt<" in read_zip_part(clerk.get("/rapporter/laget.docx"))
    for name, word in {"laget": "2 av 2 uppnådda", "diagram": "dolt", "siffror": office.name}.items():
        assert word in read_zip_part(clerk.get(f"/rapporter/{name}.xlsx"), "xl/sharedStrings.xml")

    record = db_session.scalars(select(Record).where(Record.content.endswith(report.period.span))).one()
    record.confidentiality_provision, record.confidentiality_authority = "OSL 21:1", "Förbundet"
    record.confidentiality_marked_on = date(2017, 8, 16)
    db_session.scalars(select(Collaborator)).one().part = WriterPart.COMMENT
    assert "15 av 20" not in board.get(f"/insatser/{initiative.id}").words
    assert "sekretessmarkering" in board.get(first_report_url).words
    assert board.get(f"{first_report_url}/version-1.docx").status_code == 404
    assert "31 deltagare" not in client.get(public).words
    assert owner.post(f"{first_report_url}/ratta").status_code == 403


def test_final_report_covers_whole_period(db_session, office, initiative, clock, browser_for):
    clock.stop("2018-09-03T12:00")
    assert len(schedules.list_overdue_reports(db_session, initiative, date(2018, 9, 3))) == 3
    for _ in range(2):
        send_report(db_session, office, initiative, accept=True)
    used = {("Personal", 2017): 10_000_000, ("Personal", 2018): 7_000_000}
    send_report(db_session, office, initiative, used)
    assert not load_reported_costs(db_session, initiative).is_final
    assert schedules.list_overdue_reports(db_session, initiative, date(2018, 9, 3)) == []
    send_report(db_session, office, create_initiative(db_session, office, "Kunskap", direction="structural"))
    clerk, final = browser_for(Role.DIRECTOR), f"/insatser/{initiative.id}/rapporter/3"
    for words in ("Deltagare under hela tiden", "36 av 69 avslutade", "30 000 kr av det beviljade"):
        assert words in clerk.get(final).words
    assert "47 deltagare, mot 62" in clerk.get("/rapporter").words  # 16 stayed, 31 came
    assert "64 deltagare i sina aktiviteter" in clerk.get("/rapporter?ar=2017").words
    submit_form(clerk, final, action=final)
    db_session.expire_all()
    assert load_reported_costs(db_session, initiative).reported == used


def test_office_can_waive_report_and_undo_it(first_report_url, browser_for):
    clerk, second = browser_for(Role.DIRECTOR), f"{first_report_url[:-1]}2"
    waive = {"do": "waive", "reason": "Kom på papper."}
    assert "bygger på varandra" in clerk.post(second, data=waive).words
    assert "En rapport är sen" in clerk.get("/", follow_redirects=True).words
    reminder = clerk.get("/rapporter").form()
    assert "Behövs inte" in submit_form(clerk, first_report_url, waive).words
    assert "rapport är sen" not in clerk.get("/", follow_redirects=True).words
    assert "Ingen påminnelse" in clerk.post("/rapporter/paminn", data=reminder, follow_redirects=True).words
    assert "2017-01-01 – 2017-12-31" in clerk.get(f"{second}/skriv").words
    submit_form(clerk, second, waive)
    assert "ingår redan i nästa rapport" in submit_form(clerk, first_report_url).words
    assert "väntas igen" in submit_form(clerk, second).words


def test_rule_late_reminders_go_before_on_and_after_the_day(db_session, office, initiative, clock, outbox):
    def days_with_emails(month, days):
        for day in days:
            clock.stop(f"{month}-{day:02}T10:00")
            before = len(outbox())
            send_due_reminders(db_session)
            if len(outbox()) > before:
                yield day

    assert list(days_with_emails("2017-08", range(1, 26))) == [1, 15, 22]
    assert "/svara/konto/" in outbox()[-1].body  # she has no login yet
    targets = set(db_session.scalars(select(EntryLink.target)))
    assert targets == {f"/insatser/{initiative.id}/rapporter/1"}
    assert list(days_with_emails("2018-01", (2, 3))) == [2]  # the next one is near
    for _ in range(2):
        send_report(db_session, office, initiative)
    assert list(days_with_emails("2018-01", (15, 22))) == []


def test_a_reminder_and_a_stop_apply_to_one_report_only(db_session, office, initiative, clock):
    clock.stop("2018-01-02T10:00")
    (first,) = reminders.list_awaited_states(db_session)
    keys = [first.awaited.key]
    reminders.send_reminders(db_session, actor=office, keys=keys)
    reminders.set_reminders_stopped(db_session, actor=office, keys=keys, should_stop=True)
    first, second = reminders.list_awaited_states(db_session)
    assert (first.last, first.stopped) == (today(), True)
    assert (second.awaited.part, second.next) == (2, today())

    send_report(db_session, office, initiative)

    (second,) = reminders.list_awaited_states(db_session)
    assert (second.awaited.part, second.last, second.stopped) == (2, None, False)


def test_rule_late_more_time_moves_lateness_and_reminders_but_not_the_period(
    db_session, initiative, first_report_url, browser_for, owner, clock, outbox
):
    def is_late():
        db_session.expire_all()
        return bool(schedules.list_overdue_reports(db_session, initiative, today()))

    def is_reminded(day):
        clock.stop(f"{day}T10:00")
        before = len(outbox())
        send_due_reminders(db_session)
        return len(outbox()) > before

    before = schedules.get_schedule(db_session, initiative).periods
    clerk, address = browser_for(Role.DIRECTOR), f"{first_report_url}/mer-tid"
    typed = {"extension-day": "2017-09-29", "extension-reason": "Samordnaren är sjuk."}
    assert owner.post(address, data=typed).status_code == 403
    refused = submit_form(clerk, first_report_url, typed | {"extension-day": "2017-08-01"}, action=address)
    assert (refused.status_code, is_late()) == (422, True)

    submit_form(clerk, first_report_url, typed, action=address)

    assert not is_late()
    assert "29 september 2017" in outbox()[-1].body
    after = schedules.get_schedule(db_session, initiative).periods
    assert [period.ends_on for period in after] == [period.ends_on for period in before]
    assert [is_reminded(day) for day in ("2017-08-22", "2017-09-15", "2017-09-29")] == [False, True, True]
    assert not is_late()
    clock.stop("2017-09-30T10:00")
    assert is_late()


def test_the_association_has_breakdowns_of_its_own(db_session, office, initiative, first_report_url, browser_for):
    send_report(db_session, office, initiative)
    clerk = browser_for(Role.DIRECTOR)
    for key, form_values, message in (
        ("ny-orsak", {"name": "Lönebidrag", "common": "work"}, "är sparat"),
        ("ny-orsak", {"name": "lönebidrag"}, "finns redan"),
        ("ny-remittent", {"name": "Kriminalvården", "first_year": "2018"}, "Från 2018"),
        ("work", {"common": "health"}, "finns i inskickade rapporter"),
        ("health", {"first_year": "2017", "last_year": "2016"}, "ligger före"),
        ("health", {"last_year": "2016"}, "Till och med 2016"),
        ("unknown_reason", {"last_year": "2016"}, "finns alltid med"),
    ):
        assert message in submit_form(clerk, f"/indelningar/{key}", form_values).words
    page_text = clerk.get(f"{first_report_url[:-1]}2/skriv").words
    assert [word in page_text for word in ("Lönebidrag", "Kriminalvården", "Sjukdom")] == [True, False, False]
    assert "Sjukdom" in clerk.get("/rapporter").words


def test_concurrent_edits_merge_unless_same_field(first_report_url, owner):
    write = f"{first_report_url}/skriv"
    stale_form = owner.get(write).form() | {"ahead": "Ny grupp."}
    submit_form(owner, write, {"obstacles": "Lokalen."})
    autosave_json = owner.post(write, data=stale_form, headers=JSON).json
    assert "Någon annan har ändrat rapporten" in autosave_json["told"]["others-wrong"]
    stale_form |= {"version": autosave_json["version"], "ahead": "Två grupper."}
    page = owner.post(write, data=stale_form, follow_redirects=True)
    assert (page.value("obstacles"), page.value("ahead")) == ("Lokalen.", "Två grupper.")
    conflict = owner.post(write, data=stale_form | {"obstacles": "Bussen."})
    assert conflict.status_code == 409
    assert owner.post(write, data=conflict.form(), follow_redirects=True).value("obstacles") == "Bussen."


def test_a_correction_reaches_later_goals_and_the_public_sees_no_small_group(
    db_session, office, initiative, first_report_url, owner, browser_for, client
):
    for _ in range(2):
        send_report(db_session, office, initiative, accept=True)
    submit_form(owner, first_report_url, action=f"{first_report_url}/ratta")
    moved = {"why-work-women": "0", "why-work-men": "", "why-other-women": "4", "why-other-men": "3"}
    more = {"new-not_stated": "1", "from-own_wish": "1", "ended-not_stated": "0", "volume": "40"}
    submit_form(owner, f"{first_report_url}/skriv", moved | more | {"reason": "Fel rad."})
    assert "når inte målvärdet 40 procent" in submit_form(owner, f"{first_report_url}/skicka").words
    comments = [name for name in owner.get(f"{first_report_url}/skriv").form() if name.endswith("-comment")]
    submit_form(owner, f"{first_report_url}/skriv", {comments[0]: "Fler är på väg."})
    assert "Avslutade, annat" not in submit_form(owner, f"{first_report_url}/skicka").words
    owner_text = owner.get(f"/insatser/{initiative.id}/rapporter").words
    assert owner_text.count("17 av 46 avslutade (37 %)") == 2
    assert "36 av 63 deltagare (57 %) är kvinnor" in owner_text
    assert "Ytterligare 40 räknas bara som antal" in owner_text
    clerk = browser_for(Role.DIRECTOR)
    assert "har inte nått målet ”Deltagare går vidare" in clerk.get("/rapporter").words
    submit_form(clerk, first_report_url, action=first_report_url)
    public_text = client.get(f"/beviljade-insatser/{initiative.id}").words.replace(" ", "")
    assert "Kvinnor36MändoltAnnatellerokäntdolt" in public_text
