"""The import pages: corrections, atomic saving, background saving when long, and undo."""

import errno
from datetime import date
from io import BytesIO

import pytest
from reportlab.pdfgen.canvas import Canvas
from sqlalchemy import event, select
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services.members import add_body
from app.imports.existing_data.domain import drafts
from app.imports.existing_data.models import Move
from app.imports.existing_data.services import KINDS, save, undo
from app.imports.existing_data.services import drafts as draft_services
from app.imports.existing_data.services.file_reader import Reading
from app.imports.existing_data.services.progress import count_done
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database.db import Base
from app.meetings.legacy_minutes.models import EarlierMinutes
from tests.factories import people
from tests.factories.moving import BOARD_LIST, DATA, START, submit_review, upload_for_import

HEAD = "Namn\tUppdrag\tMedlem\tE-post\tFr.o.m.\n"
ASA = "Åsa Ek\tOrdförande\tBjörkå\tasa@bjorka.example\t2025-01-01\n"
BO = "Bo Alm\tLedamot\tFK\tbo@fk.example\t2025-01-01\n"


def imported_names(session) -> list[str]:
    return [person.name for person in accounts.list_people(session) if person.name != "Tuva Lindelöf"]


def test_board_is_seated_from_the_list_and_former_members_are_left_out(db_session, office):
    review = upload_for_import(office, BOARD_LIST)
    assert "Åkerblad, Ann-Sofi | Ordf. | 701740611" in review.words
    assert "Bo Sandelin Tas inte med" in review.words
    assert imported_names(db_session) == []

    assert "9 nya." in submit_review(office, review).words

    board = organisation.get_board(db_session).id
    seats = {seat.name: seat for seat in seat_queries.list_body_seats(db_session, body_id=board)}
    assert len(seats) == len(imported_names(db_session)) == 9
    kjell = seats["Kjell Ahlqvist"]
    assert (kjell.role, kjell.member_organisation, kjell.order_of_call, kjell.valid_to) == (
        Role.SUBSTITUTE,
        "Tallviks kommun",
        3,
        date(2026, 12, 31),
    )
    assert upload_for_import(office, BOARD_LIST).words.count("Finns redan") == 9


def test_one_answer_seats_the_people_under_an_unknown_groups_heading(db_session, office):
    group = add_body(db_session, actor=None, name="Utvecklingsgruppen", kind=BodyKind.PREPARATORY)
    text = (
        "Styrelsen 2023-2026\nÅsa Ek, ordförande, Björkå kommun\n\n"
        "Lokala samverkansgruppen (LSG):\n"
        "Lars Lövgren, Björkå kommun, lars@bjorka.example\n"
        "Malin Lind, Arbetsförmedlingen, malin@af.example"
    )
    review = upload_for_import(office, text=text)
    assert "Välj vad ”Lokala samverkansgruppen (LSG)” betyder" in submit_review(office, review).words

    (question,) = review.tree.xpath("//select[option='En ny grupp']/@name")
    data = review.form() | {question: group.name, "do": "keep"}
    submit_review(office, office.post(review.request.path, data=data, follow_redirects=True))

    seats = seat_queries.list_body_seats(db_session, body_id=group.id)
    assert {(s.name, s.role, s.member_organisation, s.valid_to) for s in seats} == {
        ("Lars Lövgren", Role.MEMBER, "Björkå kommun", None),
        ("Malin Lind", Role.MEMBER, "Arbetsförmedlingen", None),
    }


def test_the_page_suggests_the_term_and_the_command_leaves_it_open(app, db_session, office):
    head = "Namn;Uppdrag;Medlem;E-post\n"
    submit_review(office, upload_for_import(office, text=f"{head}Åsa Ek;Ledamot;FK;asa@fk.example"))
    db_session.commit()
    run = app.test_cli_runner().invoke
    run(args=["import", "people", "-"], input=f"{head}Bo Alm;Ledamot;AF;bo@af.example")
    term = ["--value", "Mandatperiod=2023-04-01/2027-03-31"]
    run(args=["import", "people", "-", *term], input=f"{head}Eva Lund;Ledamot;Björkå;eva@b.example")

    seats = seat_queries.list_body_seats(db_session, body_id=organisation.get_board(db_session).id)
    assert {(seat.name, seat.valid_from, seat.valid_to) for seat in seats} == {
        ("Åsa Ek", date(2025, 11, 3), date(2027, 3, 31)),
        ("Bo Alm", date(2025, 11, 3), None),
        ("Eva Lund", date(2023, 4, 1), date(2027, 3, 31)),
    }


def test_all_row_errors_are_shown_at_once_and_nothing_is_saved_until_fixed(db_session, office):
    second_chair = "Eva Lund\tOrdförande\tAF\teva@af.example\t2025-01-01\n"
    bad_day = "Per Ås\tErs. 1\tFK\tper@fk.example\t31/2 2025\n"
    stranger = "Ulf Ro\tLedamot\tFacket\tulf@x.example\t2025-01-01\n"
    refused = submit_review(office, upload_for_import(office, text=HEAD + ASA + second_chair + bad_day + stranger))

    assert "Eva Lund: Åsa Ek är redan ordförande" in refused.words
    assert "Per Ås: Datumet 31/2 2025 finns inte" in refused.words
    assert "Ulf Ro: Facket finns inte bland förbundets medlemmar" in refused.words
    assert imported_names(db_session) == []

    corrections = {"1.role": "vice_chair", "2.valid_from": "1 mars 2025", "3.left_out": "y"}
    assert "3 nya." in submit_review(office, refused, **corrections).words
    assert imported_names(db_session) == ["Åsa Ek", "Eva Lund", "Per Ås"]
    assert "redan sparad" in submit_review(office, refused).words


def test_members_and_bodies_that_are_new_are_announced_and_added(db_session, office):
    text = "Namn;Uppdrag;Medlem;Organ\nÅsa Ek;Ledamot;Forsby kommun;Beredningsgruppen\n"
    review = upload_for_import(office, text=text + "Bo Alm;Revisor;;\nEva Lund;;;\n")
    assert "Forsby kommun är inte medlem ännu" in review.words
    assert "Beredningsgruppen finns inte ännu" in review.words

    submit_review(office, review)

    seats = seat_queries.list_all_seats_on(db_session, date(2025, 11, 3))
    assert {(s.name, s.role, s.body_name, s.member_organisation) for s in seats[1:]} == {
        ("Åsa Ek", Role.MEMBER, "Beredningsgruppen", "Forsby kommun"),
        ("Bo Alm", Role.AUDITOR, None, None),
    }
    assert (
        "Inget nytt, 3 fanns redan"
        in submit_review(office, upload_for_import(office, text=text + "Bo Alm;Revisor;;\nEva Lund;;;\n")).words
    )


def test_rule_gdpr_no_personnummer_is_stored_in_a_draft_or_after_it(db_session, office):
    text = "Namn;Personnummer;Mobil;E-post;Anm.\n"
    text += "Åsa Ek;1212121212;0701740611;a@b.example;f. 19121212-1212\n"

    def stored() -> str:
        return str([db_session.execute(select(t)).all() for t in Base.metadata.tables.values()])

    review = upload_for_import(office, ("lista 121212-1212.csv", text.encode()))
    review = submit_review(office, review, "keep", **{"0.family_name": "Ek 121212-1212"})
    assert "121212" not in stored() + review.text
    submit_review(office, review, **{"0.family_name": "Ek"})
    assert "121212" not in stored()
    assert "070-174 06 11" in stored()


def test_unreadable_files_are_named_and_the_rest_is_imported(db_session, office):
    old = ("Lista.xls", b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")
    assert "Välj minst en fil" in upload_for_import(office, ("Thumbs.db", b"x")).words
    assert "spara den som Excel-arbetsbok" in upload_for_import(office, old).words
    assert "Välj vad du vill importera" in office.post(START, data={"text": "hej"}).words
    assert "går inte att läsa som personer" in upload_for_import(office, text="hej", kind="people").words
    assert db_session.scalar(select(Move)) is None

    review = upload_for_import(office, old, text=HEAD + ASA)
    assert "kunde läsas in Lista.xls" in review.words
    more = submit_review(office, review, "more")
    review = office.post(more.request.path, data={"text": HEAD + BO, "kind": "people"}, follow_redirects=True)
    review = submit_review(office, review, f"without:{db_session.scalar(select(Move)).parts[1].id}")
    nothing = submit_review(office, review, **{"0.left_out": "y"})
    assert "ingenting att spara" in nothing.words
    unticked = {name: value for name, value in nothing.form().items() if "left_out" not in name}
    office.post(nothing.request.path, data=unticked | {"do": "save"})
    assert imported_names(db_session) == ["Bo Alm"]


def test_draft_is_deleted_when_cancelled_or_stale(db_session, clock, office):
    given_up, forgotten = (upload_for_import(office, text=HEAD + ASA).request.path for _ in range(2))
    office.post(f"{given_up}/avbryt")
    draft_services.discard_stale_drafts(db_session)
    assert [office.get(url).status_code for url in (given_up, forgotten)] == [404, 200]

    clock.move(days=drafts.DRAFT_DAYS + 1)
    draft_services.discard_stale_drafts(db_session)
    assert db_session.scalar(select(Move)) is None


@pytest.fixture
def low_row_limits(monkeypatch):
    """Let a list be long at 25 rows, and a page full at 10: the same paths as with hundreds."""
    monkeypatch.setattr(drafts, "MAX_SYNCHRONOUS_ROWS", 25)
    monkeypatch.setattr(drafts, "_ROWS_PER_PAGE", 10)


@pytest.mark.both_databases
def test_a_long_list_has_pages_and_is_saved_by_the_worker(db_session, office, low_row_limits):
    many = "".join(f"Åsa;Ek{n};a{n}@b.example;\n" for n in range(drafts.MAX_SYNCHRONOUS_ROWS))
    review = upload_for_import(office, text=f"Förnamn;Efternamn;E-post;Uppdrag\n{many}Bo;Alm;;Ledamot\n")
    assert "Sida 1 av 3" in review.words
    assert "Personer: 26." in review.words

    waiting = submit_review(office, review)
    assert "Sparar: 0 av 26 rader" in waiting.words
    db_session.commit()
    save.save_next_queued_import()
    refused = office.get(f"{waiting.request.path}?sida=3")
    assert "Bo Alm: Välj vilken medlem" in refused.words
    assert imported_names(db_session) == []

    submit_review(office, refused, **{"25.member_organisation": "tallvik"})
    db_session.commit()
    save.save_next_queued_import()
    assert "26 nya." in office.get(waiting.request.path).words


def test_dependents_of_an_import_are_listed_and_block_undo(db_session, office):
    first = submit_review(office, upload_for_import(office, text=HEAD + ASA + BO)).request.path
    later = "Namn;Uppdrag;Organ\nÅsa Ek;Ordförande;Presidiet\n"
    second = submit_review(office, upload_for_import(office, ("presidiet.csv", later.encode()))).request.path
    assert "Importen av presidiet.csv bygger på" in office.get(f"{first}/ta-tillbaka").words
    office.post(f"{second}/ta-tillbaka")
    assert office.get(f"{first}/ta-tillbaka").heading == "Ångra importen?"

    bo, asa = (person.id for person in accounts.list_people(db_session)[:2])
    office.post("/forbundet/personer/bjud-in", data={"people": [bo]})
    change = f"/forbundet/personer/{asa}/andra"
    office.post(change, data=office.get(change).form() | {"title": "rektor"})
    refused = office.post(f"{first}/ta-tillbaka")

    assert refused.status_code == 422
    assert "Bo Alm har bjudits in att logga in." in refused.words
    assert "Tuva Lindelöf ändrade uppgifterna om Åsa Ek." in refused.words
    assert imported_names(db_session) == ["Bo Alm", "Åsa Ek"]


def test_new_person_does_not_inherit_the_log_of_an_undone_one(db_session, office):
    imported = submit_review(office, upload_for_import(office, text=HEAD + ASA))
    office.post(f"{imported.request.path}/ta-tillbaka")
    submit_review(office, upload_for_import(office, text=HEAD + BO))

    assert "Åsa" not in office.get(f"/forbundet/personer/{accounts.list_people(db_session)[0].id}").words
    assert "Ångrad" in office.get(START).words


def test_command_reports_errors_and_saves_nothing(app, db_session, office):
    db_session.commit()
    run = app.test_cli_runner().invoke
    twice = run(args=["import", "people", "-"], input=HEAD + ASA + BO.replace("Ledamot", "Ordf"))
    unread = run(args=["import", "people", "-", "--check"], input=HEAD + ASA.replace("-01\n", "-41\n"))

    assert (twice.exit_code, unread.exit_code) == (1, 1)
    assert "Rad 3, Bo Alm: Fel. Åsa Ek är redan ordförande" in twice.stderr
    assert "Uppdrag: Ordförande; Medlem: Björkå kommun" in unread.stdout
    assert "Fel. Från och med: Datumet 2025-01-41 finns inte" in unread.stderr
    assert imported_names(db_session) == []


def test_a_file_is_checked_but_not_saved_before_there_is_an_association(app):
    run = app.test_cli_runner().invoke
    args = ["import", "people", str(BOARD_LIST)]

    assert "Medlem: Tallviks kommun" in run(args=[*args, "--check"]).stdout
    assert "Förbundet är inte skapat" in run(args=args).stderr


def test_everybody_with_a_seat_and_an_address_is_invited_at_once(db_session, office, outbox):
    shared = "Eva Lund\tLedamot\tAF\tbo@fk.example\t2026-01-01\n"
    submit_review(office, upload_for_import(office, text=HEAD + ASA + BO + shared + "Per Ås\tErs 1\tFK\t\t\n"))
    page = office.get("/forbundet/personer/bjud-in")
    assert "e-postadress saknas Per Ås" in page.words

    refused = office.post(page.request.path, data=page.form())
    assert "Eva Lund har samma e-postadress som Bo Alm" in refused.words
    assert outbox() == []

    sent = office.post(page.request.path, data={"people": page.form()["people"][:2]})
    assert sent.words.count("Länk till") == len(outbox()) == 2
    assert office.get(page.request.path).form()["people"] == page.form()["people"][2:]


def test_new_person_form_suggests_the_next_seat(db_session, office):
    board = organisation.get_board(db_session).id
    page = office.get(f"/forbundet/organ/{board}/personer/ny")
    for name, changed in (("Ek", {"valid_from": "2023-01-01"}), ("Alm", {}), ("Ås", {"do": "done"})):
        data = page.form() | {"given_name": "Bo", "family_name": name} | changed
        page = office.post(page.request.full_path, data=data, follow_redirects=True)

    assert page.heading == "Styrelsen"
    seats = seat_queries.list_body_seats(db_session, body_id=board)
    assert {(s.name, s.role, s.member_organisation, s.order_of_call) for s in seats} == {
        ("Bo Ek", Role.REGULAR, "Arbetsförmedlingen", 0),
        ("Bo Alm", Role.SUBSTITUTE, "Arbetsförmedlingen", 1),
        ("Bo Ås", Role.REGULAR, "Försäkringskassan", 0),
    }
    assert {seat.valid_from for seat in seats} == {date(2023, 1, 1)}


def test_used_seat_blocks_undo_but_a_redundant_seat_does_not(db_session, office, new_client, sign_in):
    login = people.create_login(db_session, people.create_person(db_session, "Bo Alm"))
    own_import_url, other_import_url = (
        submit_review(office, upload_for_import(office, text=f"{name}, sekreterare")).request.path
        for name in ("Tuva Lindelöf, tuva@bjorkadalen.example", f"Bo Alm, {login.email}")
    )
    bo = new_client()
    sign_in(bo, login)
    bo.post("/forbundet/personer/ny", data={"given_name": "Åsa", "family_name": "Ek"})

    assert "Bo Alm har kallats, deltagit eller arbetat" in office.get(f"{other_import_url}/ta-tillbaka").words
    assert office.post(f"{own_import_url}/ta-tillbaka").status_code == 303
    assert office.get(f"{own_import_url}/ta-tillbaka").location == own_import_url
    with pytest.raises(DomainError, match="not_saved"):
        undo.undo_import(db_session, actor=None, move_id=int(own_import_url.rpartition("/")[2]))


def test_a_scan_and_too_many_files_are_refused(db_session, office):
    scan = Canvas(BytesIO())
    scan.showPage()
    assert "är inskannad" in upload_for_import(office, ("a.pdf", scan.getpdfdata()), kind="people").words

    readings = [Reading("a", refusal="b")] * (drafts.MAX_FILES + 1)
    with pytest.raises(DomainError, match="too_many"):
        draft_services.add_to_draft(db_session, actor=None, readings=readings)


def test_a_page_keeps_its_corrections_and_leaves_the_other_pages_alone(office, low_row_limits):
    many = "".join(f"Åsa;Ek{n};a{n}@b.example\n" for n in range(11))
    first = upload_for_import(office, text=f"Förnamn;Efternamn;E-post\n{many}")

    second = submit_review(office, first, "page:2", **{"0.given_name": "Ylva"})

    assert "Åsa Ek10" in second.words
    assert "Ylva Ek0" in submit_review(office, second, "page:1").words


def test_an_older_page_undoes_no_correction_in_fields_that_it_left_alone(office):
    first = upload_for_import(office, text="Förnamn;Efternamn;E-post\nÅsa;Ek;a@b.example\nBo;Al;b@b.example\n")
    submit_review(office, first, "page:1", **{"0.given_name": "Ylva", "1.left_out": "y"})

    both = submit_review(office, first, "page:1", **{"0.family_name": "Lind"})

    assert "Ylva Lind" in both.words
    assert [name[-10:] for name in both.form() if name.endswith("left_out")] == ["1.left_out"]


def test_the_command_takes_a_folder_and_names_the_file_that_stops_it(app, db_session, office, tmp_path):
    db_session.commit()
    (tmp_path / "a.txt").write_text(HEAD + ASA)
    (tmp_path / "b.txt").write_text("")
    (tmp_path / ".DS_Store").write_text("")
    args = ["import", "people", str(tmp_path)]

    stopped = app.test_cli_runner().invoke(args=args)
    (tmp_path / "b.txt").write_text(HEAD + BO)

    assert (stopped.exit_code, "Filen b.txt är tom" in stopped.stderr) == (1, True)
    assert app.test_cli_runner().invoke(args=args).stdout == "a.txt: 1 ny.\nb.txt: 1 ny.\n"


def test_a_paragraph_that_was_missed_is_added_in_the_review(db_session, office):
    text = "Protokoll styrelsen 2016-11-18\n§ 1 Öppnande\nMötet öppnas.\n§ 3 Avslutning\nSlut."
    review = upload_for_import(office, text=text, kind="minutes")
    place = next(name for name in review.form() if name.endswith(".shown"))[1:-6]

    assert submit_review(office, review, f"add:minutes:{place}").form().keys() == review.form().keys()
    longer = submit_review(office, review, f"add:paragraph:{place}")
    result_page = submit_review(office, longer, **{"0-3.number": "§ 2", "0-3.heading": "Val av justerare"})

    assert result_page.heading == "Importen är sparad"
    saved = db_session.scalars(select(EarlierMinutes)).one()
    assert [paragraph.heading for paragraph in saved.paragraphs] == ["Öppnande", "Val av justerare", "Avslutning"]


def test_command_explains_an_empty_folder_wrong_kind_or_missing_kind(app, tmp_path):
    def run_for_stderr(*args):
        return app.test_cli_runner().invoke(args=["import", *map(str, args)]).stderr

    (tmp_path / ".hidden").mkdir()
    (people_file := tmp_path / ".hidden" / "a.txt").write_text(HEAD + ASA + BO)

    assert "Det finns inga filer i" in run_for_stderr("people", tmp_path, "--json")
    assert "går inte att läsa som diarium" in run_for_stderr("register", people_file, "--check")
    assert "Say first what it holds" in run_for_stderr(people_file)


def test_progress_is_reported_before_the_storage_folder_exists(db_session, office, low_row_limits):
    many = "".join(f"Åsa;Ek{n};a{n}@b.example\n" for n in range(drafts.MAX_SYNCHRONOUS_ROWS + 1))
    submit_review(office, upload_for_import(office, text=f"Förnamn;Efternamn;E-post\n{many}"))
    move_id, progress_values = db_session.scalars(select(Move.id)).one(), set()
    db_session.commit()
    settings().storage_dir.rmdir()

    def record_progress(*_given):
        progress_values.add(count_done(move_id))

    event.listen(Session, "before_commit", record_progress)
    save.save_next_queued_import()
    event.remove(Session, "before_commit", record_progress)

    assert drafts.MAX_SYNCHRONOUS_ROWS in progress_values


def test_value_missing_in_every_row_can_be_entered_once(office):
    text = "2026\n13/2 kl 9-12 Styrelse\n24/4 kl 13-15 Styrelse\n12/6 kl 9-12 Styrelse, Teams"
    review = upload_for_import(office, text=text, kind="calendar")
    place = next(name for name in review.form() if name.endswith(".shown"))[1:-6]
    assert review.words.count("Använd för övriga rader") == 1

    filled = submit_review(office, review, f"same:{place}", **{"0.place": "Kansliet"}).form()

    assert [text for name, text in filled.items() if name.endswith((".place", ".ends_at"))] == [
        *("12:00", "Kansliet", "15:00", "Kansliet", "12:00", "Teams")
    ]
    assert submit_review(office, review, "same:0-9").heading == review.heading


def test_the_kronor_are_seen_without_unfolding_anything(office):
    review = upload_for_import(
        office, kind="initiatives", text="Insats;Ägare;2025;2026\nVägval;Björkå kommun;720000;500000"
    )

    assert "Beviljat per år 2025: 720 000 kr 2026: 500 000 kr" in " ".join(review.words.split())


def test_a_file_that_was_too_large_to_send_is_named_among_those_that_were_not_read(office):
    sent = {"too_large": f"{30 * 1024**2} Skannat.pdf", "kind": "minutes"}

    answer = office.post("/forbundet/flytta-in", data=sent, headers={"Accept": "application/json"})

    assert "Skannat.pdf är 30 MB" in office.get(answer.json["done"]).words


def queue_import(session, office):
    review = upload_for_import(office, text=HEAD + ASA)
    move = session.scalars(select(Move)).one()
    move.state = drafts.MoveState.SAVING
    session.commit()
    return review.request.path, move.id


def fail_next_commit(error):
    def fail(_session):
        raise error

    event.listen(Session, "before_commit", fail, once=True)


def test_an_import_waits_out_a_full_disk_and_is_a_draft_again_after_a_fault(db_session, office):
    path, _ = queue_import(db_session, office)

    fail_next_commit(OSError(errno.ENOSPC, "No space left on device"))
    with pytest.raises(OSError, match="No space"):
        save.save_next_queued_import()
    assert "Sparar: 0 av 1" in office.get(path).words

    db_session.commit()
    fail_next_commit(ZeroDivisionError())
    save.save_next_queued_import()
    assert office.get(path).heading == "Granska importen"
    assert imported_names(db_session) == []


def test_a_second_worker_changes_nothing_in_an_import_that_is_saved(db_session, office):
    path, move_id = queue_import(db_session, office)
    save.save_next_queued_import()

    save.save_next_queued_import()
    save._save_queued_import(move_id)
    save.store_save_errors(db_session, move_id=move_id, error=DomainError("moving_in.failed"))

    assert "1 ny." in office.get(path).words


def test_corrections_touch_only_the_rows_that_were_sent(db_session, office):
    cases = "Dnr;Ärende;Datum;I/U\n2025-1;Plan;2025-01-02;Uppr\n;;2025-01-03;Vem vet"
    upload_for_import(office, ("diarium.csv", cases.encode(), "register"), text=HEAD + ASA)
    move = db_session.scalars(select(Move)).one()
    register, people = move.parts
    before = people.rows

    corrections = {
        f"{register.id}-1": drafts.RowCorrection({"heading": "Planen"}, left_out=False),
        f"{register.id}-1-1": drafts.RowCorrection({}, left_out=True),
    }
    draft_services.save_corrections(db_session, move_id=move.id, corrections=corrections)

    case = drafts.deserialize_row(KINDS["register"].by_name, register.rows[1])
    assert (case["heading"], people.rows) == ("Planen", before)
    assert [child.left_out for child in case.children] == [False, True]
    assert not list(drafts.list_faults(KINDS["register"].by_name, case))


@pytest.mark.both_databases
def test_one_file_can_be_undone_while_the_others_remain(db_session, office):
    minutes = DATA / "2-tidigare-protokoll" / "Protokoll 2025-02-14.docx"
    later = ("presidiet.csv", "Namn;Uppdrag;Organ\nÅsa Ek;Ordförande;Presidiet\n".encode())
    result_page = submit_review(
        office, upload_for_import(office, ("styrelsen.csv", (HEAD + ASA).encode()), later, minutes)
    )
    undo_board_url, _, undo_minutes_url = (
        anchor.get("href") for anchor in result_page.tree.iter("a") if "/filer/" in anchor.get("href")
    )

    assert "presidiet.csv bygger på" in office.post(undo_board_url).words
    assert "Protokoll 2025-02-14.docx tas bort" in office.get(undo_minutes_url).words
    assert "är ångrad" in office.post(undo_minutes_url, follow_redirects=True).words
    assert office.post(undo_minutes_url).location == result_page.request.path
    assert (db_session.scalar(select(EarlierMinutes)), len(imported_names(db_session))) == (None, 1)

    db_session.commit()
    office.post(f"{result_page.request.path}/ta-tillbaka")
    assert imported_names(db_session) == []
    assert "1 ny" in submit_review(office, upload_for_import(office, minutes)).words


def test_name_without_diacritics_matches_the_person_with_the_same_email(office):
    submit_review(office, upload_for_import(office, text=HEAD + ASA))

    assert "Åsa Ek är redan" in upload_for_import(office, text=HEAD + ASA.replace("Å", "A")).words
