"""The report pages as seen by the owner, the office, the board and the public."""

from __future__ import annotations

import io
import zipfile
from datetime import date

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from app.association.accounts.models import EntryLink
from app.association.register.models import Record
from app.association.reminders.services import send_due_reminders
from app.devtools.demo.reporting import invented
from app.funding.applications.domain import WriterPart
from app.funding.applications.models import Collaborator
from app.funding.figures.models import FigureBatch
from app.funding.reports import queries
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Role
from app.kernel.core.clock import today
from tests.factories.people import create_login, create_person, create_seat
from tests.factories.reports import create_initiative, send_report

JSON = {"Accept": "application/json"}
ADDRESS = "fatima@medlefors.example"


@pytest.fixture
def fatima(db_session, world):
    person = create_person(db_session, "Fatima Hadad", email=ADDRESS)
    create_seat(db_session, person, Role.APPLICANT)
    return person


@pytest.fixture
def found(db_session, office, fatima):
    return create_initiative(db_session, office, owner=fatima)


@pytest.fixture
def as_(new_client, sign_in):
    def enter(who):
        client = new_client()
        sign_in(client, who)
        return client

    return enter


@pytest.fixture
def owner(as_, db_session, fatima):
    return as_(create_login(db_session, fatima))


@pytest.fixture
def first(found):
    return f"/insatser/{found.id}/rapporter/1"


def submit(client, page, data=None, to=None):
    fields = client.get(page).form(to) | (data or {})
    return client.post(to or page, data=fields, follow_redirects=True)


def inside(response, part="word/document.xml"):
    return zipfile.ZipFile(io.BytesIO(response.data)).read(part).decode()


def test_a_report_is_written_returned_accepted_and_corrected(
    db_session, found, first, owner, as_, client, outbox
):
    write, send, correct = (f"{first}/{page}" for page in ("skriv", "skicka", "ratta"))
    public, clerk = f"/beviljade-insatser/{found.id}", as_(Role.ADMINISTRATOR)
    sheet = build_sheet(db_session, queries.get_schedule(db_session, found), 1)
    answers = {
        name: value if isinstance(value, str) else sheet.questions[name].format_answer(value)
        for name, value in invented(sheet).items()
        if name in sheet.questions
    }
    assert "Skicka in lägesrapport 1 om Vägen vidare" in owner.get(f"/insatser/{found.id}").words
    assert "Skicka in lägesrapport 1" in owner.get("/", follow_redirects=True).words
    assert owner.get(first).location == write
    submit(owner, write)
    refused = submit(owner, send)
    assert refused.status_code == 422
    assert "Skriv 0 om ingen har börjat" in refused.words
    page = submit(owner, write, answers | {"do": "check"})
    assert "12 av 23 avslutade (52 %)" in page.words
    assert "inskickad och diarieförd" in submit(owner, send).words
    assert "går inte att ändra nu" in owner.post(write, data=answers).words
    assert "31 deltagare" not in client.get(public).words

    assert "Granska lägesrapporten om Vägen vidare" in clerk.get("/", follow_redirects=True).words
    read_before = clerk.get(first).form(first)
    assert "Ange skälet" in submit(clerk, first, {"do": "return"}, first).words
    assert (
        "Återsänd"
        in submit(clerk, first, {"do": "return", "reason": "En man saknas."}, first).words
    )
    assert (outbox()[-1].recipient, "En man saknas." in outbox()[-1].body) == (ADDRESS, True)
    assert "En man saknas." in submit(owner, write, {"new-men": "14 st", "from-af": "9"}).words
    assert "Vad är ändrat, och varför?" in submit(owner, send).words
    submit(owner, write, {"reason": "En till."})
    assert "Ändrat i version 2" in submit(owner, send).words
    assert "har ändrats sedan du öppnade" in clerk.post(first, data=read_before).words
    assert "är godkänd" in submit(clerk, first, to=first).words
    assert "32 deltagare" in client.get(public).words

    submit(owner, first, to=correct)
    submit(owner, write, {"new-men": "99"})
    assert "Slutför rättelsen" in owner.get(f"/insatser/{found.id}").words
    assert "Inte godkänt" not in clerk.get("/rapporter/laget").words
    assert "Rätta rapporten" in submit(owner, first, to=correct).words
    assert submit(owner, first, to=correct).value("new-men") == "14"
    submit(owner, write, {"new-men": "15", "from-af": "10", "reason": "Ännu en."})
    submit(owner, send)
    assert "33 deltagare" in clerk.get("/rapporter/laget").words
    assert "32 deltagare" in client.get(public).words
    assert ">31<" in inside(owner.get(f"{first}/version-1.docx"))
    assert "Version 3. Ännu en." in inside(owner.get(f"{first}/version-3.docx"))
    batches = db_session.scalars(select(FigureBatch).order_by(FigureBatch.id)).all()
    assert [one.replaces_id for one in batches] == [None, batches[0].id, batches[1].id]
    with pytest.raises(DBAPIError, match="append-only"):
        db_session.execute(text("UPDATE figure SET value = 1"))


def test_autosave_keeps_what_is_right_and_tells_the_sums(first, owner, as_):
    write = f"{first}/skriv"
    empty = owner.get(write).form()
    assert [value for name, value in empty.items() if name.endswith("-measure")] == ["work", ""]
    typed = {
        "new-women": "7",
        "new-men": "-3",
        "from-af": "38 %",
        "forecast": "-5",
        "happened": "Om 121212-1212.",
    }
    answer = owner.post(write, data=empty | typed, headers=JSON).json
    assert {one["name"] for one in answer["wrong"]} == set(typed) - {"new-women"}
    assert answer["told"]["ongoing"] == "7"
    assert "Arbetsförmedlingen: Skriv antalet" in answer["told"]["referrers-wrong"]
    assert "121212" not in owner.get(write).text
    assert "Arbetsförmedlingen: Skriv antalet personer" in submit(owner, write, typed).words
    conflict = submit(as_(Role.DIRECTOR), write, {"new-women": "8", "version": "0"})
    assert (conflict.status_code, "Fatima Hadad skrev" in conflict.words) == (409, True)


def test_who_reads_what(db_session, office, found, first, owner, as_, client):
    row = send_report(db_session, office, found, accept=True)
    assert found.state == "running"
    stranger, board, clerk = as_(Role.APPLICANT), as_(Role.REGULAR), as_(Role.DIRECTOR)
    public = f"/beviljade-insatser/{found.id}"
    assert {
        stranger.get(first + page).status_code
        for page in ("", "/skriv", "/skicka", "/version-1.docx")
    } == {404}
    assert owner.get(f"{first}9").status_code == 404
    assert "15 av 20" in board.get(first).words
    assert "dolt" in board.get("/rapporter/laget").words
    assert "dolt" not in board.get(f"/insatser/{found.id}").words
    told = client.get(public).words
    assert [words in told for words in ("12 av 23", "15 av 20", "Sjukdom")] == [True, False, False]
    assert (
        "dolt" not in clerk.get("/rapporter/laget").words + owner.get(f"/insatser/{found.id}").words
    )
    assert ">dolt<" in inside(clerk.get("/rapporter/laget.docx"))
    for name, word in {
        "laget": "2 av 2 uppnådda",
        "diagram": "dolt",
        "siffror": office.name,
    }.items():
        assert word in inside(clerk.get(f"/rapporter/{name}.xlsx"), "xl/sharedStrings.xml")

    record = db_session.scalars(
        select(Record).where(Record.content.endswith(row.period.span))
    ).one()
    record.confidentiality_provision, record.confidentiality_authority = "OSL 21:1", "Förbundet"
    record.confidentiality_marked_on = date(2017, 8, 16)
    db_session.scalars(select(Collaborator)).one().part = WriterPart.COMMENT
    assert "15 av 20" not in board.get(f"/insatser/{found.id}").words
    assert "sekretessmarkering" in board.get(first).words
    assert board.get(f"{first}/version-1.docx").status_code == 404
    assert "31 deltagare" not in client.get(public).words
    assert owner.post(f"{first}/ratta").status_code == 403


def test_the_final_report_tells_of_the_whole_time(db_session, office, found, clock, as_):
    clock.stop("2018-09-03T12:00")
    assert len(queries.list_overdue_reports(db_session, found, date(2018, 9, 3))) == 3
    for _ in range(2):
        send_report(db_session, office, found, accept=True)
    used = {("Personal", 2017): 10_000_000, ("Personal", 2018): 7_000_000}
    send_report(db_session, office, found, used)
    assert queries.map_used_by_final_report(db_session, found) is None
    assert queries.list_overdue_reports(db_session, found, date(2018, 9, 3)) == []
    send_report(
        db_session, office, create_initiative(db_session, office, "Kunskap", direction="structural")
    )
    clerk, final = as_(Role.DIRECTOR), f"/insatser/{found.id}/rapporter/3"
    for words in ("Deltagare under hela tiden", "36 av 69 avslutade", "30 000 kr av det beviljade"):
        assert words in clerk.get(final).words
    assert "47 deltagare, mot 62" in clerk.get("/rapporter/laget").words  # 16 stayed, 31 came
    assert "64 deltagare i sina aktiviteter" in clerk.get("/rapporter/laget?ar=2017").words
    submit(clerk, final, to=final)
    db_session.expire_all()
    assert queries.map_used_by_final_report(db_session, found) == used


def test_the_office_does_without_a_report(first, as_):
    clerk, second = as_(Role.DIRECTOR), f"{first[:-1]}2"
    waive = {"do": "waive", "reason": "Kom på papper."}
    assert "bygger på varandra" in clerk.post(second, data=waive).words
    assert "En rapport är sen" in clerk.get("/", follow_redirects=True).words
    reminder = clerk.get("/rapporter").form()
    assert "Behövs inte" in submit(clerk, first, waive).words
    assert "rapport är sen" not in clerk.get("/", follow_redirects=True).words
    assert (
        "Ingen påminnelse"
        in clerk.post("/rapporter/paminn", data=reminder, follow_redirects=True).words
    )
    assert "2017-01-01 – 2017-12-31" in clerk.get(f"{second}/skriv").words
    submit(clerk, second, waive)
    assert "ingår redan i nästa rapport" in submit(clerk, first).words
    assert "väntas igen" in submit(clerk, second).words


def test_rule_late_reminders_go_before_on_and_after_the_day(
    db_session, office, found, clock, outbox
):
    def days_with_letters(month, days):
        for day in days:
            clock.stop(f"{month}-{day:02}T10:00")
            before = len(outbox())
            send_due_reminders(db_session)
            if len(outbox()) > before:
                yield day

    assert list(days_with_letters("2017-08", range(1, 26))) == [1, 15, 22]
    assert "/svara/konto/" in outbox()[-1].body  # she has no login yet
    targets = set(db_session.scalars(select(EntryLink.target)))
    assert targets == {f"/insatser/{found.id}/rapporter/1"}
    assert list(days_with_letters("2018-01", (2, 3))) == [2]  # the next one is near
    for _ in range(2):
        send_report(db_session, office, found)
    assert list(days_with_letters("2018-01", (15, 22))) == []


def test_rule_late_more_time_moves_lateness_and_reminders_but_not_the_period(
    db_session, found, first, as_, owner, clock, outbox
):
    def is_late():
        db_session.expire_all()
        return bool(queries.list_overdue_reports(db_session, found, today()))

    def is_reminded(day):
        clock.stop(f"{day}T10:00")
        before = len(outbox())
        send_due_reminders(db_session)
        return len(outbox()) > before

    before = queries.get_schedule(db_session, found).periods
    clerk, address = as_(Role.DIRECTOR), f"{first}/mer-tid"
    typed = {"extension-day": "2017-09-29", "extension-reason": "Samordnaren är sjuk."}
    assert owner.post(address, data=typed).status_code == 403
    refused = submit(clerk, first, typed | {"extension-day": "2017-08-01"}, to=address)
    assert (refused.status_code, is_late()) == (422, True)

    submit(clerk, first, typed, to=address)

    assert not is_late()
    assert "29 september 2017" in outbox()[-1].body
    after = queries.get_schedule(db_session, found).periods
    assert [period.ends_on for period in after] == [period.ends_on for period in before]
    assert [is_reminded(day) for day in ("2017-08-22", "2017-09-15", "2017-09-29")] == [
        False,
        True,
        True,
    ]
    assert not is_late()
    clock.stop("2017-09-30T10:00")
    assert is_late()


def test_the_association_has_breakdowns_of_its_own(db_session, office, found, first, as_):
    send_report(db_session, office, found)
    clerk = as_(Role.DIRECTOR)
    for key, typed, told in (
        ("ny-orsak", {"name": "Lönebidrag", "common": "work"}, "är sparat"),
        ("ny-orsak", {"name": "lönebidrag"}, "finns redan"),
        ("ny-remittent", {"name": "Kriminalvården", "first_year": "2018"}, "Från 2018"),
        ("work", {"common": "health"}, "finns i inskickade rapporter"),
        ("health", {"first_year": "2017", "last_year": "2016"}, "ligger före"),
        ("health", {"last_year": "2016"}, "Till och med 2016"),
        ("unknown_reason", {"last_year": "2016"}, "finns alltid med"),
    ):
        assert told in submit(clerk, f"/indelningar/{key}", typed).words
    asked = clerk.get(f"{first[:-1]}2/skriv").words
    assert [word in asked for word in ("Lönebidrag", "Kriminalvården", "Sjukdom")] == [
        True,
        False,
        False,
    ]
    assert "Sjukdom" in clerk.get("/rapporter/laget").words


def test_two_write_in_different_fields_and_are_asked_about_the_same(first, owner):
    write = f"{first}/skriv"
    computer = owner.get(write).form() | {"ahead": "Ny grupp."}
    submit(owner, write, {"obstacles": "Lokalen."})
    answer = owner.post(write, data=computer, headers=JSON).json
    assert "Någon annan har ändrat rapporten" in answer["told"]["others-wrong"]
    computer |= {"version": answer["version"], "ahead": "Två grupper."}
    page = owner.post(write, data=computer, follow_redirects=True)
    assert (page.value("obstacles"), page.value("ahead")) == ("Lokalen.", "Två grupper.")
    conflict = owner.post(write, data=computer | {"obstacles": "Bussen."})
    assert conflict.status_code == 409
    assert (
        owner.post(write, data=conflict.form(), follow_redirects=True).value("obstacles")
        == "Bussen."
    )


def test_a_correction_reaches_later_goals_and_the_public_sees_no_small_group(
    db_session, office, found, first, owner, as_, client
):
    for _ in range(2):
        send_report(db_session, office, found, accept=True)
    submit(owner, first, to=f"{first}/ratta")
    moved = {
        "why-work-women": "0",
        "why-work-men": "",
        "why-other-women": "4",
        "why-other-men": "3",
    }
    more = {"new-not_stated": "1", "from-own_wish": "1", "ended-not_stated": "0", "volume": "40"}
    submit(owner, f"{first}/skriv", moved | more | {"reason": "Fel rad."})
    assert "når inte målvärdet 40 procent" in submit(owner, f"{first}/skicka").words
    comments = [name for name in owner.get(f"{first}/skriv").form() if name.endswith("-comment")]
    submit(owner, f"{first}/skriv", {comments[0]: "Fler är på väg."})
    assert "Avslutade, annat" not in submit(owner, f"{first}/skicka").words
    told = owner.get(f"/insatser/{found.id}").words
    assert told.count("17 av 46 avslutade (37 %)") == 2
    assert "36 av 63 deltagare (57 %) är kvinnor" in told
    assert "Ytterligare 40 räknas bara som antal" in told
    clerk = as_(Role.DIRECTOR)
    assert "har inte nått målet ”Deltagare går vidare" in clerk.get("/rapporter/laget").words
    submit(clerk, first, to=first)
    shown = client.get(f"/beviljade-insatser/{found.id}").words.replace(" ", "")
    assert "Kvinnor36MändoltAnnatellerokäntdolt" in shown
