"""Klubba's own documents are text among the papers, and an uploaded annex has its text beside its pages."""

import time
from concurrent.futures import ThreadPoolExecutor
from io import BytesIO
from itertools import pairwise

import docx
import pikepdf
import pytest
from werkzeug import Client

from app.documents.file_text import documents
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.files.services import copies
from app.documents.files.services.templates import load_sample
from app.documents.kinds import BEREDNINGSUNDERLAG, KINDS
from app.documents.pdf.page_images import PDFIUM_LOCK
from app.kernel.http.admission import Admission
from app.meetings.agenda.routes.annexes import annex_pages
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.reader.routes import file_texts
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import files as erasing
from app.records.erasure.services import record_act
from tests.factories import meetings as make
from tests.factories import office_files
from tests.integration.documents.kinds.test_reading_pages import PAGES
from tests.integration.meetings.agenda.test_personal_links import PROVISION, get_papers_link, set_papers_by_link
from tests.integration.site.search.test_files import run_worker
from tests.support.page_lint import text_of
from tests.unit.documents.file_text.test_uploads import TABLE, build_lease, save
from tests.unit.meetings.packets.test_concatenation import build_pdf

DAY = "/sammantraden/2017-02-24"
PAGE = f"{DAY}/las-handlingar"
WORD = "växthusodling"


@pytest.fixture
def meeting(db_session, world):
    return make.create_meeting(db_session, world)


@pytest.fixture
def place(db_session, director, meeting):
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Lokaler")
    return {"actor": director, "meeting": meeting, "item_id": item.id}


@pytest.fixture
def attach(db_session, place):
    """``attach(kind, **data)`` makes a document from the kind's sample, and attaches it."""

    def store_and_attach(kind, after=None, **changes):
        data = load_sample(kind) | changes
        file = files.render_and_store(db_session, kind, data, actor=None, filename="Underlag.docx", after=after)
        annex_files.attach_stored_files(db_session, papers=[(kind.title, file.id, "")], **place)
        return file

    return store_and_attach


def list_papers(page):
    return [element for element in page.tree.iter("li") if element.get("class") == "reading-paper"]


@pytest.mark.slow
def test_every_kind_with_a_page_is_text_under_its_annex(db_session, world, meeting, member, attach):
    """The page's lint refuses an id that occurs twice."""
    names = [*(kind.name for kind in PAGES), "insatsrapport", "rapport"]
    for name in names:
        attach(KINDS[name])
    attach(KINDS["protokoll"], plats="Biblioteket")  # the same bytes would be attached only once
    make.send_summons(db_session, world, meeting)

    papers = list_papers(member.get(PAGE))

    assert len(papers) == len(names) + 1
    for paper in papers:
        levels = [int(element.tag[1]) for element in paper.iter() if element.tag in {f"h{n}" for n in range(1, 7)}]
        assert (levels[0], min(levels[1:], default=4)) == (3, 4), text_of(paper)[:80]
        assert all(level <= before + 1 for before, level in pairwise(levels))
        assert "inte inläst" not in text_of(paper)
        assert "maskinläst" not in text_of(paper), text_of(paper)[:80]
        links = [link.get("href") for link in paper.find("details").iter("a")]
        assert [href for href in links if href.startswith("/")] == []


@pytest.mark.slow
def test_what_the_sent_file_does_not_print_is_not_shown(db_session, world, meeting, member, place):
    """The file is as from a template of the office's own, which has since been removed."""
    data = load_sample(BEREDNINGSUNDERLAG) | {"om": WORD}
    document = docx.Document(BytesIO(files.render_document(db_session, BEREDNINGSUNDERLAG, data).content))
    next(paragraph for paragraph in document.paragraphs if WORD in paragraph.text).text = "Kansliets egen rad."
    names = {"kind": BEREDNINGSUNDERLAG.name, "title": "Underlag", "filename": "Underlag.docx", "media_type": DOCX}
    file = files.store(db_session, actor=None, content=save(document), data=data, **names)
    annex_files.attach_stored_files(db_session, papers=[("Underlag", file.id, "")], **place)
    make.send_summons(db_session, world, meeting)

    for page in (member.get(PAGE), member.get(f"{DAY}/bilaga/1/las")):
        assert (WORD in page.words, "Kansliets egen rad." in page.words) == (False, True)


def test_a_member_reads_the_version_that_was_sent(db_session, world, meeting, member, office, attach):
    sent = attach(BEREDNINGSUNDERLAG, om=f"Om {WORD} <b>i norr</b>.")
    make.send_summons(db_session, world, meeting)
    attach(BEREDNINGSUNDERLAG, after=sent, om="Om biodling.")

    words = member.get(PAGE).words

    assert (f"Om {WORD} <b>i norr</b>." in words, "biodling" in words) == (True, False)
    assert "biodling" in office.get(PAGE).words


def test_a_report_has_its_tables_and_the_numbers_of_its_charts(db_session, world, meeting, member, attach):
    columns = [{"rubrik": "", "tal": False}, {"rubrik": "2017", "tal": True}, {"rubrik": "", "tal": True, "staplar": 1}]
    table = {"namn": "Kostnader", "kolumner": columns, "rader": [{"celler": ["Hyra", "120", ""], "stapel": [0, 40]}]}
    series = [{"rubrik": "Resultat", "varden": [300, -100], "texter": ["300 tkr", "−100 tkr"]}]
    chart = {"beskrivning": "", "procent": False, "nyckel": False, "etiketter": ["2015", "2016"], "serier": series}
    blocks = [
        {"rubrik1": "Ekonomi", "bokmarke": 901},
        {"ingress": "Året gick bra."},
        {"tabellrubrik": "Kostnader", "uppstallning": table},
        {"tabellrubrik": "Resultat per år", "uppstallning": {"namn": "Resultat per år", "diagram": chart}},
    ]
    attach(KINDS["rapport"], kapitel=blocks, bilagor=[], underskrifter=[])
    make.send_summons(db_session, world, meeting)

    (paper,) = list_papers(member.get(PAGE))

    rows = [[text_of(cell) for cell in row] for body in paper.iter("tbody") for row in body]
    assert rows == [["Hyra", "120", ""], ["2015", "300 tkr", ""], ["2016", "−100 tkr", ""]]
    bars = [(bar.get("x"), bar.get("width")) for bar in paper.iterfind(".//{*}rect")]
    assert bars == [("0", "40"), ("25", "75"), ("0", "25")]
    assert "Ekonomi Året gick bra." in text_of(paper)


def test_data_that_cannot_be_shown_leaves_the_file(db_session, world, meeting, member, place):
    names = {"kind": "rapport", "title": "Budget", "filename": "Budget.docx", "media_type": DOCX}
    content = files.read_disk_template(BEREDNINGSUNDERLAG)
    file = files.store(db_session, actor=None, content=content, data={"kapitel": 7}, **names)
    annex_files.attach_stored_files(db_session, papers=[("Budget", file.id, "")], **place)
    make.send_summons(db_session, world, meeting)

    assert "Hämta bilaga 1" in text_of(list_papers(member.get(PAGE))[0])


def withdraw(_session, office, _place, file):
    assert office.post(f"{DAY}/utskickade-bilagor/{file.id}").status_code == 303


def erase(session, _office, _place, file):
    erasing.erase_file_everywhere(session, record_act(session, None, "fil", Ground(GroundKind.PLAN, "1")), file)


def remove_as_secret(session, _office, place, _file):
    """The board reads a secret annex only while it is on the agenda."""
    annex = annex_files.agenda.get_annex(session, meeting_id=place["meeting"].id, number=1)
    annex.secrecy = "26 kap. 1 § OSL"
    session.flush()
    annex_files.remove_annex(session, actor=place["actor"], meeting=place["meeting"], number=1)


@pytest.mark.slow
@pytest.mark.parametrize("close", [withdraw, erase, remove_as_secret])
@pytest.mark.parametrize("is_own", [True, False], ids=["own", "uploaded"])
def test_the_text_and_the_saved_copy_go_with_the_file(
    db_session, world, meeting, member, office, client, place, attach, close, is_own
):
    if is_own:
        file = attach(BEREDNINGSUNDERLAG, om=WORD)
    else:
        file = annex_files.add_annex(db_session, filename="Plan.pdf", content=build_pdf(WORD), **place).file_version
    content = files.read_content(file)
    make.send_summons(db_session, world, meeting)
    run_worker(db_session)
    receipt = {"X-Saved-Copy": member.get(PAGE).headers["X-Saved-Copy"]}

    def list_what_is_open():
        return [
            member.get(f"{PAGE}/bilaga/1").data == content,
            WORD in member.get(PAGE).words,
            client.get("/sammantraden/sparad-kopia", headers=receipt).text == "ja",
        ]

    assert list_what_is_open() == [True, True, True]
    close(db_session, office, place, file)
    assert list_what_is_open() == [False, False, False]


def test_a_blanked_passage_is_not_shown_from_the_cache(db_session, world, meeting, member, attach):
    file = attach(BEREDNINGSUNDERLAG, om=WORD)
    make.send_summons(db_session, world, meeting)
    assert WORD in member.get(PAGE).words

    act = record_act(db_session, None, "text", Ground(GroundKind.PLAN, "1"))
    erasing.redact_document(db_session, act, file, file.data | {"om": "(gallrat)"})

    words = member.get(PAGE).words
    assert (WORD in words, "(gallrat)" in words) == (False, True)


def test_an_upload_says_where_its_text_comes_from(db_session, world, meeting, member, place):
    annex_files.add_annex(db_session, filename="Plan.pdf", content=build_pdf(WORD), **place)
    annex_files.add_annex(db_session, filename="Trasig.pdf", content=b"%PDF-1.7 trasig\n%%EOF\n", **place)
    make.send_summons(db_session, world, meeting)

    whole, broken = map(text_of, list_papers(member.get(PAGE)))
    assert ("maskinläst ur filen. Det är sidorna i filen som gäller." in whole, WORD in whole) == (True, True)
    assert "ingen text som kan visas här. Filen är skadad" in broken


@pytest.mark.slow
def test_every_way_to_an_annex_gives_its_text_until_it_is_secret(
    db_session, world, director, meeting, place, attach, member, client, outbox
):
    lease = annex_files.add_annex(db_session, filename="Avtal.docx", content=build_lease(), **place)
    attach(BEREDNINGSUNDERLAG, om=WORD, rubrik="Ny kurs")
    set_papers_by_link(db_session, director, on=True)
    make.send_summons(db_session, world, meeting, release_reason="Granskat av kansliet")
    run_worker(db_session)
    link = get_papers_link(outbox, world.chair)

    for page in (member.get(PAGE), member.get(f"{DAY}/bilaga/1/las"), client.get(f"{link}/bilaga/1/las")):
        table = page.tree.find(".//div[@class='reading-table']")
        assert [[text_of(cell) for cell in row] for row in table.iter("tr")] == TABLE
        assert ("Förbundet ska betala elen." in page.words, "elen. inte" in page.words) == (True, False)
    for page in (member.get(f"{DAY}/bilaga/2/las"), client.get(f"{link}/bilaga/2/las")):
        assert (WORD in page.words, "Ny kurs" in page.words) == (True, True)
    page = member.get(PAGE)
    assert [a.get("href") for a in page.tree.iterfind(".//nav[@id='innehallet']//li//li/a")] == [
        "#bilaga-1",
        "#bilaga-2",
    ]
    assert PROVISION not in page.words

    lease.secrecy = PROVISION
    db_session.commit()

    assert client.get(f"{link}/bilaga/1/las").status_code == 404
    assert [PROVISION in text_of(paper) for paper in list_papers(member.get(PAGE))] == [True, False]
    assert PROVISION in member.get(f"{DAY}/bilaga/1/las").words


def test_her_own_link_leads_a_member_who_is_logged_in_to_the_papers(
    db_session, world, director, meeting, outbox, as_user
):
    set_papers_by_link(db_session, director, on=True)
    make.send_summons(db_session, world, meeting)
    chair = as_user(world.chair)

    assert chair.get(get_papers_link(outbox, world.chair)).location == f"{PAGE}/kallelse"
    assert chair.get(get_papers_link(outbox, world.vice_chair)).status_code == 200


def test_files_that_there_was_no_time_for_are_read_at_the_next_visit(db_session, place, office, monkeypatch):
    annex_files.add_annex(db_session, filename="Brev.txt", content=b"Lingonris till 121212-1212", **place)
    with monkeypatch.context() as patch:
        patch.setattr(file_texts, "_SECONDS_PER_PAGE", -1)
        file_texts._read.cache_clear()
        assert "Bilagans text är inte inläst ännu." in office.get(PAGE).words

    words = office.get(PAGE).words

    assert ("Lingonris till" in words, "121212-1212" in words) == (True, False)


@pytest.fixture
def parsed(monkeypatch):
    """The media type of each file that is parsed for its text, from an empty cache."""
    media_types, read_file = [], documents.read_file

    def record(content, media_type):
        media_types.append(media_type)
        return read_file(content, media_type)

    file_texts._read.cache_clear()
    monkeypatch.setattr(documents, "read_file", record)
    return media_types


@pytest.mark.parametrize("path", [PAGE, f"{DAY}/bilaga/1/las"])
def test_a_page_is_shown_before_a_long_annex_is_parsed(db_session, place, office, parsed, path):
    annex_files.add_annex(db_session, filename="Rapport.pdf", content=build_pdf(*[f"{WORD} 121212-1212"] * 11), **place)

    first = office.get(path)
    [placeholder] = first.tree.xpath("//*[@data-pending-text]")
    assert (parsed, WORD in first.words, len(first.tree.xpath("//img[contains(@src, '.webp')]"))) == ([], False, 11)

    waited = office.get(path + placeholder.find("a").get("href"))
    text = text_of(waited.tree.get_element_by_id(placeholder.get("id")))
    assert (text.count(WORD), "121212-1212" in text) == (11, False)
    assert (office.get(path).words.count(WORD), len(parsed)) == (11, 1)


@pytest.mark.parametrize("path", [f"{PAGE}?vanta=1", f"{DAY}/bilaga/1/sida/2.webp"])
def test_members_who_ask_together_share_one_result_and_hold_up_no_other_page(
    app, db_session, place, office, parsed, path
):
    content = build_pdf(f"{db_session.bind.name} {path}", *[WORD] * 39)  # new to this process, which keeps images
    annex_files.add_annex(db_session, filename="Rapport.pdf", content=content, **place)
    office.get("/oversikt")
    queues, cookie = Admission(app), office.get_cookie(app.config["SESSION_COOKIE_NAME"])
    drawn_before = annex_pages._render_page_image.cache_info().misses

    def ask(url):
        return Client(queues, use_cookies=False).get(url, headers={"Cookie": f"{cookie.key}={cookie.value}"})

    with ThreadPoolExecutor(9) as pool:
        with PDFIUM_LOCK:  # as while another annex is parsed
            members = [pool.submit(ask, path) for _ in range(8)]
            deadline = time.monotonic() + 30
            while len(queues._parsing._turns) < len(members) and time.monotonic() < deadline:
                time.sleep(0.01)
            assert pool.submit(ask, "/anslagstavla").result(30).status_code == 200
        answers = [member.result() for member in members]

    drawn = annex_pages._render_page_image.cache_info().misses - drawn_before
    assert ([answer.status_code for answer in answers], len(parsed) + drawn) == ([200] * 8, 1)


@pytest.mark.tesseract
def test_the_text_of_a_scan_is_said_to_be_read_by_a_machine(db_session, world, meeting, member, place):
    annex_files.add_annex(db_session, filename="Brev.pdf", content=office_files.scan("Vi hyr växthuset."), **place)
    make.send_summons(db_session, world, meeting)
    run_worker(db_session)

    words = member.get(PAGE).words

    assert ("Texten är maskinläst från skannade sidor" in words, "växthuset" in words) == (True, True)


@pytest.mark.libreoffice
def test_a_reading_copy_is_tagged(db_session, world):
    content = files.render_document(db_session, BEREDNINGSUNDERLAG, load_sample(BEREDNINGSUNDERLAG)).content
    db_session.commit()

    with pikepdf.open(BytesIO(copies.ensure_pdf_copy(content, DOCX))) as pdf:
        assert "/StructTreeRoot" in pdf.Root
