"""Imported minutes and registers: stored unchanged, visible to the right people, undoable."""

from datetime import date, time
from io import BytesIO

import pytest
from PIL import Image
from sqlalchemy import select

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import settings as settings_queries
from app.association.register import queries as register
from app.association.register.domain.records import Confidentiality
from app.association.register.models import Case
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.imports.existing_data.services import pictures
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_chain, audit_log, counters
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.queries.items.agenda import list_item_entities, load_agenda
from app.meetings.agenda.services import create_meeting, list_offers
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.legacy_minutes import services as legacy_services
from app.meetings.legacy_minutes.domain import EarlierFacts, EarlierParagraphFacts
from app.meetings.legacy_minutes.models import EarlierParagraph
from app.meetings.minutes.domain.terms import counter_name, series_of
from app.records.archive import services as archive
from tests.factories import cycle, office_files, people
from tests.factories.moving import DATA, submit_review, upload_for_import

pytestmark = pytest.mark.thorough(reason="an association imports once; CI has the import pages")

MINUTES = DATA / "2-tidigare-protokoll" / "Protokoll 2025-02-14.docx"
SIGNED = DATA / "2-tidigare-protokoll" / "Styrelseprotokoll 250214 (justerat).pdf"
REGISTER = DATA / "3-diarium" / "Diarium 2025.xlsx"
PRINTED = DATA / "3-diarium" / "diarielista_utskrift.csv"
GRANTS = DATA / "4-beviljade-insatser" / "beviljade_insatser.csv"
CALENDAR = DATA / "5-sammantradesplan" / "Kalender.ics"
DECISIONS = "/sammantraden/beslut"
HEAD = "Dnr;Ärendemening;Innehåll;Datum;I/U;Från/till\n"


def import_register(client, *files, text=""):
    return submit_review(client, upload_for_import(client, *files, text=text, kind="register"))


def import_minutes(client, *files, text="", **changed):
    return submit_review(client, upload_for_import(client, *files, text=text, kind="minutes"), **changed)


def undo_import(client, result_page):
    return client.post(f"{result_page.request.path}/ta-tillbaka", follow_redirects=True)


def next_paragraph_number(session) -> int:
    return counters.get_last(session, counter_name(series_of(organisation.get_board(session).id, 2025))) + 1


def first_minutes_url(session) -> str:
    return f"/tidigare-protokoll/{legacy_minutes.list_minutes(session)[0].id}"


def decisions_on(page) -> list[str]:
    boxes = page.tree.xpath("//*[@class='document-decision']")
    return [" ".join(box.text_content().split()) for box in boxes]


def files_on(page) -> list[str]:
    return page.tree.xpath("//a[contains(@href, '/fil/')]/@href")


@pytest.mark.both_databases
def test_minutes_are_stored_unchanged_and_appear_in_lists_and_search(db_session, office):
    import_minutes(office, MINUTES)

    url = first_minutes_url(db_session)
    page = office.get(url)
    assert "inte skrivet eller justerat i Klubba" in page.words
    assert "Göran Östensson, vice ordf., § 1-4, 6-7" in page.words
    assert "Tas ned 2025-03-17" in page.words
    assert page.tree.xpath("//article//tr[2]/td/text()") == ["Insatser", "4 800", "4 655"]
    assert decisions_on(page) == []
    assert "att godkänna årsredovisningen för 2024" in page.words
    assert [office.get(file_url).data for file_url in files_on(page)] == [MINUTES.read_bytes()]
    assert office.get(f"{url}/fil/999").status_code == 404
    assert "§§ 1–7, Kansliet" in office.get("/sammantraden").words
    assert f"{url}#p5" in office.get(f"{DECISIONS}/2025").text
    assert f"{url}#p5" in office.get("/sok?q=vägval").text
    assert url in office.get("/diarium/nummer/Protokoll 2025-02-14", follow_redirects=True).text
    assert next_paragraph_number(db_session) == 8
    assert db_session.scalar(select(OutboxMessage)) is None
    assert "feb" not in office.get("/oversikt").words + office.get("/anslagstavla").words


@pytest.mark.parametrize("is_imported_first", [True, False])
def test_imported_minutes_are_the_previous_minutes_until_the_import_is_undone(db_session, office, is_imported_first):
    def plan(day):
        board_id = organisation.get_board(db_session).id
        values = {"held_on": day, "starts_at": time(9), "ends_at": time(12), "place": "Kansliet"}
        return create_meeting(db_session, actor=None, body_id=board_id, **values)

    def read_proposal():
        items = list_item_entities(db_session, meeting.id)
        return next(item.clauses[0].text for item in items if item.standing is StandingPart.PREVIOUS_MINUTES)

    plan(date(2025, 1, 17))
    result = import_minutes(office, MINUTES) if is_imported_first else None
    meeting = plan(date(2025, 11, 21))
    result = result or import_minutes(office, MINUTES)

    assert read_proposal() == "lägga protokollet från den 14 februari 2025 till handlingarna"
    offers = list_offers(db_session, meeting, load_agenda(db_session, meeting.id))
    assert [offer.title for offer in offers] == ["Protokoll 2025-02-14"]
    undo_import(office, result)
    assert read_proposal() == "lägga protokollet från den 17 januari 2025 till handlingarna"


def test_the_same_file_is_kept_once_and_a_signed_copy_beside_it(db_session, office):
    first = import_minutes(office, MINUTES)
    assert "Filen finns redan" in upload_for_import(office, ("kopia.docx", MINUTES.read_bytes()), kind="minutes").words

    second = import_minutes(office, SIGNED, **{"0.last_number": "9"})

    assert next_paragraph_number(db_session) == 10
    assert len(legacy_minutes.list_minutes(db_session)) == 1
    assert len(files_on(office.get(first_minutes_url(db_session)))) == 2
    assert undo_import(office, first).status_code == 422
    undo_import(office, second)
    assert len(files_on(office.get(first_minutes_url(db_session)))) == 1
    assert next_paragraph_number(db_session) == 8


def test_imported_minutes_are_visible_only_to_the_bodys_readers(db_session, office, new_client, sign_in):
    people.create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)
    import_minutes(office, text="Protokoll, arbetsutskottet 2025-03-03\n§ 1 Lokalfrågan")
    url, board = first_minutes_url(db_session), organisation.get_board(db_session)
    person = people.create_person(db_session)
    people.create_seat(db_session, person, Role.REGULAR, body=board)
    member, auditor, anybody = new_client(), new_client(), new_client()
    sign_in(member, people.create_login(db_session, person, password=None))
    sign_in(auditor, Role.AUDITOR)

    def finds(client) -> list[bool]:
        lists = ("/sok?q=lokalfrågan", "/sammantraden", f"{DECISIONS}/2025")
        return [client.get(url).status_code == 200, *(url in client.get(list_url).text for list_url in lists)]

    assert finds(auditor) == [True] * 4
    assert finds(member) == finds(anybody) == [False] * 4


def test_rule_o3_a_secret_paragraph_stays_in_the_file_which_the_board_does_not_get(
    db_session, office, new_client, sign_in
):
    text = "Protokoll 2025-03-03\nOm Eva\n§ 8 Klagomål, Eva (sekretess)\n§ 9 Lön\nFör 19121212-1212."
    import_minutes(office, text=text)
    person = people.create_person(db_session)
    people.create_seat(db_session, person, Role.REGULAR, body=organisation.get_board(db_session))
    member = new_client()
    sign_in(member, people.create_login(db_session, person, password=None))

    page, (file,) = (member.get(first_minutes_url(db_session)), files_on(office.get(first_minutes_url(db_session))))

    assert "§ 8 Sekretess" in page.words
    assert not any(word in page.text for word in ("Eva", "1212-1212", file))
    assert member.get(file).status_code == 404
    assert office.get(file).data == text.encode()
    assert "/tidigare-protokoll" not in office.get("/sok?q=klagomål").text

    def reads_wages(reader) -> list[bool]:
        pages = first_minutes_url(db_session), "/sammantraden/beslut/2025", "/sok?q=9"
        return ["Lön" in reader.get(url).words for url in pages]

    assert reads_wages(member) == [True] * 3
    (minutes,) = legacy_minutes.list_minutes_of_year(db_session, 2025)
    mark = Confidentiality("39 kap. 2 § OSL", "Förbundet", date(2025, 3, 4))
    register_marks.mark_case(db_session, actor=None, case_id=minutes.case_id, serial=1, mark=mark)
    assert (reads_wages(member), reads_wages(office)) == ([False] * 3, [True] * 3)


@pytest.mark.parametrize(("answer", "is_marked"), [("nej", False), ("ja", True)])
def test_a_scan_is_kept_with_four_facts_and_an_answer_about_secrecy(db_session, office, answer, is_marked):
    scan = BytesIO()
    Image.new("L", (20, 20)).save(scan, "PDF")
    review = upload_for_import(office, ("Skannat 2025-02-14.pdf", scan.getvalue()), kind="minutes")
    assert "bild utan text" in review.words
    review = submit_review(office, review, **{"0.first_number": "1", "0.last_number": "7"})
    assert "Skannat 2025-02-14.pdf: Fyll i sekretess i filen" in review.words

    for typed, refusal in (
        ({"0.first_number": "8", "0.withheld": answer}, "§§ 8–7 kan inte stämma"),
        ({"0.first_number": "1", "0.held_on": "2026-02-14"}, "ligger i framtiden"),
        ({"0.body": "Nämnden"}, "Organet Nämnden finns inte"),
    ):
        review = submit_review(office, review, **typed)
        assert refusal in review.words
    submit_review(office, review, **{"0.held_on": "2025-02-14", "0.body": "styrelsen"})

    assert office.get(files_on(office.get(first_minutes_url(db_session)))[0]).data == scan.getvalue()
    [record] = register.list_records(db_session, db_session.scalars(select(Case.id)).one())
    assert bool(record.provision) is is_marked
    assert "avläst" not in office.get(first_minutes_url(db_session)).words
    assert next_paragraph_number(db_session) == 8


def test_the_series_continues_after_the_confirmed_paragraph_and_never_after_a_guess(app, db_session, office):
    text = "Protokoll styrelsen 2025-02-14\n§ 1 Val\n§ 2 Utdrag\n§ 88 Bidrag"
    db_session.commit()
    command = app.test_cli_runner().invoke(args=["import", "minutes", "-"], input=text)
    assert (command.exit_code, next_paragraph_number(db_session)) == (1, 1)
    assert ", 88 Bidrag: Osäkert" in command.stderr
    assert "Närvaron" in command.stderr

    import_minutes(office, text=text, **{"0.last_number": "3"})

    assert next_paragraph_number(db_session) == 4
    assert "§ 88 Bidrag" in office.get(first_minutes_url(db_session)).words


def test_the_command_saves_a_day_of_printing_only_when_it_is_confirmed(app, db_session, office):
    text = "Protokoll styrelsen, utskrivet 2025-02-20\nNärvarande: Eva Ek, ordförande\n§ 1 Val\n§ 2 Avslutning"
    db_session.commit()

    def run(*options):
        return app.test_cli_runner().invoke(args=["import", "minutes", "-", *options], input=text)

    checked = run("--check")
    assert (checked.exit_code, "--day 2025-02-20" in checked.stderr, "gissning" in checked.stderr) == (0, True, True)
    assert [run().exit_code, run("--day", "2025-02-14").exit_code] == [1, 1]
    assert (run("--day", "2025-02-20").exit_code, next_paragraph_number(db_session)) == (0, 3)


def test_the_command_saves_any_other_day_and_says_that_it_is_unconfirmed(app, db_session, office):
    headings = (
        "Protokoll styrelsen 2025-02-14",
        "Protokoll styrelsen 2025-03-14, utskrivet 2025-03-20",
        "Protokoll styrelsen den 14 april, utskrivet 2025-04-14",
    )
    db_session.commit()

    for number, heading in enumerate(headings, start=1):
        command = app.test_cli_runner().invoke(args=["import", "minutes", "-"], input=f"{heading}\n§ {number} Val")

        assert command.exit_code == 0, command.stderr
        assert f"Obekräftat. Sammanträdesdatum 2025-0{number + 1}-14" in command.stderr
    assert next_paragraph_number(db_session) == 4


def test_the_review_lists_the_four_facts_of_every_file(office):
    files = [(f"{n}.txt", f"Styrelsen 2025-0{n}-14\n§ {n} Val".encode()) for n in (1, 2)]
    files.append(("3.txt", "Presidiet 2025-03-14\n§ 3 Val".encode()))
    files.append(("2025-04-14.pdf", office_files.scan("Protokoll")))

    rows = upload_for_import(office, *files, kind="minutes").tree.xpath("//table/tbody/tr")

    assert [[cell.text_content().strip() for cell in row] for row in rows] == [
        ["1.txt", "Styrelsen", "2025-01-14", "1–1", "Nämns inte", "Inte bekräftat"],
        ["2.txt", "Styrelsen", "2025-02-14", "2–2", "Nämns inte", "Inte bekräftat"],
        ["3.txt", "Presidiet", "2025-03-14", "3–3", "Nämns inte", "Måste rättas"],
        ["2025-04-14.pdf", "Styrelsen", "2025-04-14", "", "Inte kontrollerad", "Måste rättas"],
    ]


def test_minutes_are_saved_only_when_their_facts_are_confirmed_beside_the_page(db_session, office):
    review = upload_for_import(office, SIGNED)
    first, last = (office.get(url) for url in review.tree.xpath("//main//img/@src"))
    assert [Image.open(BytesIO(page.data)).width for page in (first, last)] == [1240, 1240]
    assert first.data != last.data
    shown = review.tree.xpath("//main//input[@type='text'][not(ancestor::details)]/@value")
    assert shown == ["Styrelsen", "2025-02-14", "1", "7"]

    refused = office.post(review.request.path, data=review.form() | {"do": "save"}, follow_redirects=True)
    assert f"bekräfta dem för {SIGNED.name}" in refused.words
    assert legacy_minutes.list_minutes(db_session) == []

    submit_review(office, refused)
    assert next_paragraph_number(db_session) == 8
    assert office.get(first.request.path).status_code == 404


def test_the_search_calls_only_a_ticked_paragraph_a_decision(office):
    text = "Styrelsen 2025-02-14\n§ 1 Vägval\nBeslut: att anta\n§ 2 Vägval\nBeslut: att avslå"
    import_minutes(office, text=text, **{"0-0.confirmed": "ja"})

    hits = office.get("/sok?q=vägval&visa=beslut").tree.xpath("//ol[@class='search-hits']/li")

    assert {hit[1].text_content(): hit[0].text for hit in hits} == {"§ 1 Vägval": "Beslut", "§ 2 Vägval": "Paragraf"}


def test_parsed_decision_counts_only_while_confirmed(db_session, office, new_client, sign_in):
    text = "Protokoll styrelsen 2025-02-14\n§ 1 Val\nBeslut: att utse Bo\n§ 2 Lokal\nBeslut: att hyra"
    import_minutes(office, text=text, **{"0-0.confirmed": "ja"})
    url = first_minutes_url(db_session)

    def list_decisions():
        return [row.clauses for row in legacy_minutes.list_decisions(db_session, 2025)]

    assert list_decisions() == [("att utse Bo",), ()]
    first, second = (f"{url}/paragraf/{number}" for number in (1, 2))
    form = office.get(second).form()
    assert (form["decision"].strip(), "confirmed" in form) == ("att hyra", False)
    assert office.post(second, data=form | {"decision": "", "confirmed": "y"}).status_code == 422
    office.post(second, data=form | {"decision": "Lokalen hyrs.", "confirmed": "y"})
    office.post(second, data=form | {"confirmed": "y"})  # from an older page
    assert office.post(second, data=form | {"decision": "att köpa"}).status_code == 409
    assert decisions_on(office.get(url)) == ["Beslut: att utse Bo", "Beslut: Lokalen hyrs."]
    office.post(first, data={k: v for k, v in office.get(first).form().items() if k != "confirmed"})
    assert list_decisions() == [(), ("Lokalen hyrs.",)]

    (minutes,) = legacy_minutes.list_minutes_of_year(db_session, 2025)
    actions = [entry.action for entry in audit_log.list_entries(db_session, minutes.case)]
    assert actions.count("earlier.corrected") == 2
    auditor = new_client()
    sign_in(auditor, Role.AUDITOR)
    assert auditor.get(first).status_code == 403
    assert first not in auditor.get(url).text


def test_a_decision_that_release_2_saved_opens_whole_and_survives_a_correction(db_session, office):
    import_minutes(office, text="Protokoll styrelsen 2025-02-14\n§ 1 Val")
    paragraph = db_session.scalars(select(EarlierParagraph)).one()
    paragraph.blocks, paragraph.background, paragraph.clauses = [], "Bakgrund", ["avslå", "bevilja"]
    db_session.commit()
    url = first_minutes_url(db_session)
    assert decisions_on(office.get(url)) == ["Avläst ur filen, inte bekräftat som beslut: att avslå att bevilja"]

    form = office.get(f"{url}/paragraf/1").form()
    office.post(f"{url}/paragraf/1", data=form | {"decision": "att bevilja", "confirmed": "y"})

    page = office.get(url)
    assert decisions_on(page) == ["Beslut: att bevilja"]
    assert "Bakgrund att avslå att bevilja" in page.words


def test_rule_num_paragraph_number_already_used_in_klubba_is_refused(db_session, clock, client, sign_in):
    world = people.create_world(db_session)
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    sign_in(client, world.director)

    refused = import_minutes(client, text=f"Protokoll styrelsen {meeting.held_on.year}-01-10\n§ 2 Budget")

    assert "§ 2 har redan getts i Klubba, i Styrelsen" in refused.words
    assert legacy_minutes.list_minutes(db_session) == []


def test_year_archive_contains_the_original_imported_file(db_session, office, tmp_path):
    import_minutes(office, MINUTES)
    db_session.commit()

    assert archive.generate_missing_pdfs(2025) == 0
    exported = archive.export_package(db_session, year=2025, out=tmp_path)

    assert exported.package.missing == ()
    assert [path.read_bytes() for path in exported.path.rglob("original.*")] == [MINUTES.read_bytes()]


@pytest.mark.both_databases
def test_the_register_keeps_its_numbers_and_the_next_one_follows(db_session, office):
    import_minutes(office, MINUTES)
    import_register(office, REGISTER)

    listed = office.get("/diarium").words
    assert "Sent registrerat" not in listed
    page = office.get("/diarium/nummer/2025-02", follow_redirects=True).words
    assert "där det avslutades 2025-05-20" in page
    assert "för sent" not in page
    assert "#p4" in office.get("/diarium/nummer/2025-07", follow_redirects=True).text
    assert register.get_case_by_number(db_session, "2025-13").confidentiality_provision
    assert "Inget nytt" in import_register(office, PRINTED).words
    assert register_cases.open_case(db_session, actor=None, heading="Nytt").number == "2025-14"


def test_a_later_list_adds_only_what_is_new_and_a_number_of_another_case_is_refused(db_session, office):
    first = "2025/1;Remiss;Brev;2025-01-02;In;\n"
    import_register(office, text=HEAD + first)
    later = import_register(office, text=HEAD + first + "2025/1;Remiss;Svar;2025-02-02;Ut;Regionen\n")
    case = register.get_case_by_number(db_session, "2025/1")
    assert [record.counterpart for record in register.list_records(db_session, case.id)] == ["Framgår inte", "Regionen"]

    refused = import_register(office, text=HEAD + "2025/1;Annat;Avtal;250302;Uppr;\n2025-22;A;;;;\n2025-23;B;;;;")
    assert "2025/1 är redan ett annat ärende här: Remiss" in refused.words
    assert "Fyll i när ärendet öppnades" in refused.words
    assert "redan valt mönstret" in refused.words

    undo_import(office, later)
    assert [record.content for record in register.list_records(db_session, case.id)] == ["Brev"]


@pytest.mark.both_databases
def test_rule_o7_undone_cases_are_voided_and_can_be_imported_again(db_session, office):
    saved = import_register(office, REGISTER, MINUTES, GRANTS, CALENDAR)
    minutes_url, case = (first_minutes_url(db_session), register.get_case_by_number(db_session, "2025-02"))
    assert audit_chain.seal_new_rows(db_session)

    assert undo_import(office, saved).status_code == 200

    assert not audit_chain.verify(db_session).findings
    assert [office.get(url).status_code for url in (minutes_url, f"/diarium/{case.id}")] == [404, 404]
    assert register.list_unvoided_cases(db_session) == []
    assert db_session.get_one(Case, case.id).struck_at
    assert "makulerade det importerade ärendet 2025-02" in office.get("/diarium/logg-2025.csv").text
    assert "Remiss" not in office.get("/sok?q=översyn").words + office.get("/diarium").words
    assert (next_paragraph_number(db_session), counters.get_last(db_session, "case:2025")) == (1, 0)
    assert settings_queries.get_charter(db_session).case_pattern == "{year}/{serial:04d}"
    assert "från {år}-{nummer:2} till {år}/{nummer:4}" in office.get("/forbundet").words

    import_register(office, PRINTED, MINUTES)
    assert (next_paragraph_number(db_session), counters.get_last(db_session, "case:2025")) == (8, 13)


def test_undo_keeps_later_numbers_and_is_blocked_by_a_case_in_use(db_session, office):
    saved = import_register(office, REGISTER)
    register_cases.open_case(db_session, actor=None, heading="Nytt")
    undo_import(office, saved)
    assert counters.get_last(db_session, "case:2025") == 14

    saved = import_register(office, REGISTER)
    case = register.get_case_by_number(db_session, "2025-07")
    register_records.register_record(db_session, actor=None, case_id=case.id, content="Ny", dated=date(2025, 11, 3))

    assert "2025-07 har fått en ny handling" in undo_import(office, saved).words
    with pytest.raises(DomainError, match="built_on"):
        register_cases.void_imported(db_session, actor=None, case_ids=[case.id])


def test_two_meetings_of_a_day_stay_two_and_a_number_outside_any_series_is_kept(db_session, office):
    for number in (1, 2):
        import_minutes(office, text=f"Protokoll styrelsen 2025-02-14\n§ {number} Val")
    import_register(office, text=HEAD + "A;Avtal;Original;2025-01-02;Uppr;")

    numbers = [case.number for case in register.list_unvoided_cases(db_session)]
    assert numbers == ["Protokoll 2025-02-14", "Protokoll 2025-02-14 (2)", "A"]
    assert legacy_minutes.map_decisions_by_citation(db_session, [day := date(2025, 2, 14)])[day, 2].heading == "Val"


def test_an_old_register_does_not_change_how_this_years_cases_are_numbered(db_session, office):
    first = register_cases.open_case(db_session, actor=None, heading="Årets första")

    import_register(office, text="Dnr;Datum;I/U;Ärende\n19-006;2019-03-03;Uppr;Plan")

    assert register.find_case(db_session, "19-006")
    assert register_cases.open_case(db_session, actor=None, heading="Nästa").number[:5] == first.number[:5]


def test_minutes_with_the_same_paragraph_twice_are_refused(db_session, world):
    facts = EarlierFacts(
        date(2015, 3, 4), paragraphs=(EarlierParagraphFacts(4, "Val"), EarlierParagraphFacts(4, "Budget"))
    )

    with pytest.raises(DomainError, match=r"earlier\.number_twice") as refusal:
        legacy_services.import_minutes(
            db_session, actor=None, body_id=world.board.id, facts=facts, filename="protokoll.txt", content=b"Protokoll"
        )

    assert refusal.value.details["number"] == 4
    assert legacy_minutes.list_minutes(db_session) == []


def test_word_minutes_have_no_picture_when_they_cannot_be_converted(monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))  # a server without LibreOffice

    assert pictures.render_page(b"PK\x03\x04 protokoll", last=False) is None
