"""The text of stored files: who finds it, where the hit leads, and what is left unread."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.register.domain.records import Confidentiality, RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.documents.file_text import queries as page_text
from app.documents.files import services as files
from app.documents.files.domain import DOC, HEIC, PDF
from app.documents.pdf import ocr
from app.kernel.core import clock as kernel_clock
from app.kernel.health.conditions import HealthState
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.legacy_minutes import services as legacy_minutes
from app.meetings.legacy_minutes.domain import EarlierFacts
from app.records.erasure import services as erasure
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.site.search import wiring
from app.site.search.domain import FileState, split_passages
from app.site.search.models import SearchFile, SearchPassage
from app.site.search.queries import terms
from app.site.search.queries.files import get_progress, list_incomplete
from app.site.search.services import file_indexer
from app.site.search.services import files as search_files
from tests.factories import meetings, office_files, other_formats
from tests.support import tampering, traces
from tests.support.races import overtaken

REPORT = office_files.pdf("Inledning om budget", "Växthuset får ny budget.\nGäller 19121212-1212")
MARK = Confidentiality("26 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))


def run_worker(session):
    session.commit()
    while wiring.read_files() or wiring.read_scans():
        pass


def search(browser, text="växthus"):
    """Return (address, link text, passage) of each file that is found."""
    page = browser.get(f"/sok?q={text}&visa=filer")
    return [
        (hit[1].get("href"), "".join(hit[1].itertext()), "".join(hit[2].itertext()))
        for hit in page.tree.iterfind(".//ol[@class='search-hits']/li")
    ]


def download(browser):
    return [browser.get(address).data for address, _, _ in search(browser)]


def register_file(session, content, filename="brev.pdf", media_type=PDF):
    case = register_cases.open_case(session, actor=None, heading="Lokaler")
    names = {"kind": "handling", "title": "Brev", "filename": filename, "media_type": media_type}
    file = files.store(session, actor=None, content=content, **names)
    record_args = {"actor": None, "case_id": case.id, "file_version_ids": [file.id]}
    return register_records.register_record(
        session, content="Brev", direction=RecordDirection.IN, counterpart="Kommunen", **record_args
    )


@pytest.fixture
def annex(db_session, world, director):
    meeting_args = {"actor": director, "meeting": meetings.create_meeting(db_session, world)}
    item = agenda.add_item(db_session, heading="Lokaler", **meeting_args)
    item.case_id = register_cases.open_case(db_session, actor=None, heading="Lokaler").id
    upload = {"filename": "rapport.pdf", "content": REPORT}
    return annex_files.add_annex(db_session, item_id=item.id, **upload, **meeting_args), item


@pytest.mark.both_databases
def test_a_hit_shows_file_page_and_passage_to_the_readers_of_the_register(
    db_session, world, office, as_user, new_client
):
    record = register_file(db_session, REPORT)
    assert (search(office), get_progress(db_session).files_waiting) == ([], 1)
    run_worker(db_session)

    [(_, link, passage)] = search(office, "budget växthus")
    assert link == f"{record.number} brev.pdf, sidan 2"
    assert passage == "Växthuset får ny budget. Gäller [maskat: personnummer]"
    assert search(office, "19121212-1212") == []
    assert download(office) == download(as_user(world.auditor)) == [REPORT]
    assert search(as_user(world.chair)) == search(new_client()) == []
    assert get_progress(db_session) == (0, 0, 0)


@pytest.mark.both_databases
def test_a_file_is_found_once_by_any_beginning_or_form_of_its_words(db_session, office):
    text = "Samband samverka samverkan samverkansmöten böckerna 487 000 Søren 1150 tkr 654\n000"
    register_file(db_session, office_files.pdf(text))
    run_worker(db_session)

    for query in ("sam", "samv", "samverkan", "samverkansm", "möte", "bok", "487000", "sam bok"):
        assert len(search(office, query)) == 1, query
    for query in ("brev.pdf", "brev bok", "654 000", "654", "1150", "1150000", "soren", "sören"):
        assert len(search(office, query)) == 1, query
    assert search(office, "samtal") == search(office, "sam hus") == []


@pytest.mark.both_databases
@pytest.mark.parametrize("few_files", [0, 20], ids=["by word", "by file"])
def test_files_with_a_word_inside_compounds_follow_those_that_have_it_alone(db_session, office, monkeypatch, few_files):
    monkeypatch.setattr(terms, "_FEW_FILES", few_files)
    register_file(db_session, office_files.pdf("Ingress", "En ledare för personalen"))
    register_file(db_session, office_files.pdf("Ingress", "Gruppledarrollen, gruppledarna och långtidssjukskrivna"))
    run_worker(db_session)

    alone, inside = search(office, "ledare")
    assert (alone[2][:9], inside[2][:11]) == ("En ledare", "Gruppledarr")
    assert [address for address, _, _ in search(office, "ledare ingress")] == [alone[0], inside[0]]
    for query in ("gruppledare", "sjukskriven", "sjukskrivna roll"):
        assert [link[-7:] for _, link, _ in search(office, query)] == ["sidan 2"], query
    assert "Allt (2)" in office.get("/sok?q=ledare&visa=filer").words


def test_a_word_divided_at_the_end_of_a_line_is_found_whole_and_in_parts(db_session, office):
    register_file(db_session, office_files.pdf("En hälso-\npedagog i ESF-\nprojektet för Norsjö-\nMalå, is-\nhall"))
    run_worker(db_session)

    for query in ("hälsopedagogen", "pedagog", "ESF-projektet", "Norsjö-Malå", "Malå", "is", '"i ESF-projektet"'):
        assert len(search(office, query)) == 1, query
    assert search(office, "hälsopedagog")[0][2] == "En hälsopedagog i ESF-projektet för Norsjö-Malå, ishall"


@pytest.mark.both_databases
def test_a_phrase_is_found_over_lines_and_passages_and_shown_where_it_stands(db_session, office):
    long_page = "ord ord ord ord ord ord ord ord\n" * 15 + "vår ÖPPNA\nmottagning i länets alla kommuner"
    assert next(split_passages(long_page)).endswith("ÖPPNA")
    for pages in (["Mottagning, öppna dörrar"], ["Öppna en mottagning", "Den öppna\nmottagning vi har"], [long_page]):
        register_file(db_session, office_files.pdf(*pages))
    run_worker(db_session)

    assert len(search(office, "öppna mottagning")) == 3
    [divided, whole] = search(office, '"öppna mottagning"')
    assert divided[2].endswith("vår ÖPPNA")
    assert (whole[1][-7:], whole[2]) == ("sidan 2", "Den öppna mottagning vi har")
    assert len(search(office, '"öppna mottagning" länet')) == len(search(office, '"brev.pdf" "en mottagning"')) == 1
    assert search(office, '"öppna mottagning" "öppna dörrar"') == []


@pytest.mark.both_databases
def test_a_file_that_is_read_again_keeps_only_its_new_text(db_session, office):
    file_id = register_file(db_session, REPORT).files[0].file_version_id
    db_session.add(SearchFile(id=file_id, state=FileState.WAITING, due_at=kernel_clock.now()))
    search_files.add_text(db_session, file_id, search_files.prepare_text([("sidan 1", "Felläsning")]))
    assert len(search(office, "läsning")) == 1

    run_worker(db_session)

    assert (len(search(office, "budget")), search(office, "läsning")) == (1, [])
    assert not {place for place in traces.find_traces("Felläsning") if place.startswith("search_")}


@pytest.mark.both_databases
def test_a_file_without_text_is_found_by_its_name(db_session, office):
    record = register_file(db_session, office_files.pdf(""))
    run_worker(db_session)

    assert [hit[1:] for hit in search(office, "brev")] == [(f"{record.number} brev.pdf", "")]


@pytest.mark.both_databases
def test_members_find_only_annexes_that_were_sent(db_session, world, director, office, as_user, annex):
    member, chair = as_user(world.board_users[3]), as_user(world.chair)
    meeting_args = {"actor": director, "meeting": annex[1].meeting}
    run_worker(db_session)
    assert download(office) == download(chair) == [REPORT]
    assert search(member) == search(as_user(world.auditor)) == []

    meetings.send_summons(db_session, world, meeting_args["meeting"])
    late = office_files.pdf("Ett växthus till")
    annex_files.add_annex(db_session, item_id=annex[1].id, filename="sen.pdf", content=late, **meeting_args)
    run_worker(db_session)

    assert sorted(download(office)) == sorted([REPORT, late])
    assert download(member) == download(chair) == [REPORT]
    assert "(2)" not in member.get("/sok?q=växthus&visa=filer").words
    assert search(as_user(world.group_users[0])) == []
    assert search(office, "lokaler") == []  # the summons is in the index as an agenda


def test_a_later_mark_hides_an_annex_from_members(db_session, world, office, as_user, annex):
    paper, item = annex
    member = as_user(world.board_users[3])
    meetings.send_summons(db_session, world, item.meeting)
    twin = register_file(db_session, REPORT)
    run_worker(db_session)

    def assert_hidden():
        db_session.commit()
        assert (len(search(member)), len(search(office))) == (0, 2)

    for row in (paper, item):
        assert len(search(member)) == 1
        row.secrecy = MARK.provision
        assert_hidden()
        row.secrecy = ""
    for row in (item.case, twin, twin.case):
        assert len(search(member)) == 1
        row.confidentiality_provision = MARK.provision
        row.confidentiality_authority, row.confidentiality_marked_on = (MARK.authority, MARK.marked_on)
        assert_hidden()
        row.confidentiality_provision = row.confidentiality_authority = ""
        row.confidentiality_marked_on = None


def test_earlier_minutes_without_paragraphs_are_found_by_their_body(db_session, world, as_user):
    content, member = office_files.word("Beslut om växthuset"), as_user(world.board_users[3])
    minutes = legacy_minutes.import_minutes(
        db_session,
        actor=None,
        body_id=world.board.id,
        facts=EarlierFacts(date(2015, 3, 4)),
        filename="protokoll.docx",
        content=content,
    )
    run_worker(db_session)
    assert download(member) == [content]
    assert search(as_user(world.group_users[0])) == []

    register_marks.mark_case(db_session, actor=None, case_id=minutes.case_id, serial=1, mark=MARK)
    assert search(member) == []


@pytest.mark.both_databases
def test_a_file_that_is_erased_while_it_is_read_leaves_no_trace(db_session, director, monkeypatch):
    record = register_file(db_session, REPORT)
    extract_text = page_text.extract_text

    def erase_meanwhile(*arguments):
        ground = Ground(GroundKind.NOT_A_RECORD, "Uppladdad av misstag")
        erasure.erase_record(db_session, actor=director, record_id=record.id, ground=ground)
        db_session.commit()
        return extract_text(*arguments)

    monkeypatch.setattr(page_text, "extract_text", erase_meanwhile)
    run_worker(db_session)

    traces.assert_erased("Växthuset")


def test_a_file_that_another_worker_takes_first_is_left_to_it(db_session, database_kind, clock):
    moments = ["after_transaction_end"]  # between finding the file and claiming it
    if database_kind == "postgresql":  # SQLite lets only one claim begin at a time
        moments.append("before_flush")

    for moment in moments:
        register_file(db_session, office_files.pdf("Växthuset"))
        db_session.commit()
        with overtaken(file_indexer.read_next_file, at=moment):
            assert not file_indexer.read_next_file()

    assert db_session.scalars(select(SearchPassage.text)).all() == ["Växthuset"] * len(moments)


def test_a_worker_that_has_lost_its_lease_leaves_the_file_as_the_next_one_read_it(db_session, clock):
    register_file(db_session, office_files.pdf("Växthuset"))
    db_session.commit()
    finished_at = []

    def take_over():
        clock.move(minutes=11)
        assert file_indexer.read_next_file()
        finished_at.append(kernel_clock.now())
        clock.move(minutes=1)

    with overtaken(take_over, at="after_commit"):
        assert file_indexer.read_next_file()

    assert db_session.execute(select(SearchFile.state, SearchFile.due_at)).one() == (FileState.DONE, *finished_at)
    assert db_session.scalars(select(SearchPassage.text)).all() == ["Växthuset"]


def test_a_later_page_without_new_words_keeps_its_passage(db_session, clock):
    file_id = register_file(db_session, REPORT).files[0].file_version_id
    db_session.add(SearchFile(id=file_id, state=FileState.SCANNING, due_at=kernel_clock.now()))

    for page in ("sidan 1", "sidan 2"):
        search_files.add_text(db_session, file_id, search_files.prepare_text([(page, "Växthuset")]))

    assert sorted(db_session.scalars(select(SearchPassage.page))) == ["sidan 1", "sidan 2"]


@pytest.mark.parametrize("is_scanning", [False, pytest.param(True, marks=pytest.mark.tesseract)], ids=["text", "scan"])
def test_a_file_that_is_missing_from_the_storage_is_tried_again_later(db_session, clock, is_scanning):
    file = register_file(db_session, office_files.scan("Ett")).files[0].file_version
    db_session.commit()
    if is_scanning:
        file_indexer.read_next_file()
    read_next = file_indexer.read_next_scan if is_scanning else file_indexer.read_next_file
    tampering.get_stored_path(file.sha256).unlink()

    assert [read_next(), read_next()] == [True, False]
    clock.move(minutes=11)
    assert read_next()

    row = db_session.scalars(select(SearchFile)).one()
    assert (row.attempts, row.problem, row.scans_left) == (2, "", [1] if is_scanning else [])


def test_a_file_waits_for_libreoffice_but_a_damaged_one_is_listed(db_session, clock, monkeypatch, tmp_path):
    register_file(db_session, other_formats.HEIC[:-600], "kvitto.heic", HEIC)
    run_worker(db_session)
    register_file(db_session, other_formats.DOC, "brev.doc", DOC)
    monkeypatch.setenv("PATH", str(tmp_path))
    run_worker(db_session)

    assert get_progress(db_session) == (1, 0, 1)
    [damaged] = list_incomplete(db_session)
    assert (damaged.filename, "Bilden gick inte att göra om till PDF" in damaged.problem) == ("kvitto.heic", True)


def test_file_that_keeps_crashing_the_worker_is_given_up_and_listed(db_session, office, clock, monkeypatch):
    register_file(db_session, REPORT)
    db_session.commit()
    with monkeypatch.context() as patch:
        patch.setattr(page_text, "extract_text", lambda *_: 1 / 0)
        for _ in range(3):
            with pytest.raises(ZeroDivisionError):
                file_indexer.read_next_file()
            assert not file_indexer.read_next_file()  # its lease has not run out
            clock.move(minutes=11)
    run_worker(db_session)

    assert get_progress(db_session) == (0, 0, 1)
    assert "brev.pdf" in office.get("/sok").words
    search_files.retry_failed(db_session)
    run_worker(db_session)
    assert download(office) == [REPORT]


@pytest.mark.both_databases
def test_scans_wait_for_tesseract_and_are_then_read_page_by_page(db_session, office, monkeypatch):
    monkeypatch.setattr(ocr, "list_missing_packages", lambda: ["tesseract-ocr-swe"])
    register_file(db_session, office_files.scan("Ett", "Två", stamp="Signerat"))
    run_worker(db_session)
    [result] = search_files.check_scans()
    assert (result.state, result.advice) == (HealthState.WARNING, "Installera tesseract-ocr-swe.")
    assert (len(search(office, "signerat")), get_progress(db_session)) == (1, (0, 2, 1))
    db_session.commit()

    def time_out(_image):
        raise ocr.OcrError

    monkeypatch.setattr(ocr, "list_missing_packages", list)
    monkeypatch.setattr(ocr, "read_image", time_out)
    assert file_indexer.read_next_scan()
    assert get_progress(db_session) == (0, 1, 1)
    monkeypatch.setattr(ocr, "read_image", lambda _image: "Växthuset")
    run_worker(db_session)

    assert search(office)[0][1].endswith("sidan 2")
    assert [file.problem for file in list_incomplete(db_session)] == ["Sidan 1 gick inte att läsa."]


@pytest.mark.tesseract
def test_tesseract_reads_a_swedish_scan_and_the_file_is_unchanged(db_session, office):
    content = office_files.scan("Styrelsen beslutar att hyra växthuset.\nGäller 19121212-1212")
    register_file(db_session, content)
    run_worker(db_session)

    assert download(office) == [content]
    assert db_session.scalars(select(SearchPassage.text)).all() == [
        "Styrelsen beslutar att hyra växthuset.\nGäller [maskat: personnummer]"
    ]
    assert [result.state for result in search_files.check_scans()] == [HealthState.OK]


@pytest.mark.tesseract
def test_a_scan_with_a_poor_text_layer_is_read_from_its_picture(db_session, office):
    content = office_files.scan("Vi anställer en hälso-\npedagog i höst.", stamp="halso pedagog\n" * 40)
    register_file(db_session, content)
    run_worker(db_session)

    [(_, _, passage)] = search(office, "hälsopedagogen")
    assert passage.startswith("Vi anställer en hälsopedagog i höst.")


def test_a_scan_that_is_given_up_keeps_the_text_that_was_read(db_session, clock):
    register_file(db_session, REPORT)
    run_worker(db_session)
    row = db_session.scalars(select(SearchFile)).one()
    passage_ids = set(db_session.scalars(select(SearchPassage.id)))
    row.state, row.scans_left, row.attempts, row.due_at = FileState.SCANNING, [2], 3, kernel_clock.now()
    db_session.commit()

    assert file_indexer._claim_next(FileState.SCANNING) is None

    db_session.expire_all()
    assert (row.state, row.scans_left) == (FileState.DONE, [])
    assert set(db_session.scalars(select(SearchPassage.id))) == passage_ids != set()
