"""What anybody reads of published minutes (rules O5, GDPR, DOS)."""

import re
from datetime import date

import pytest

from app.association.register import queries as register
from app.association.register.domain.matters import DecisionCited
from app.association.register.domain.records import Confidentiality
from app.association.register.services.hooks import decisions_published
from app.association.register.services.marks import mark_case
from app.decisions.notice_board import queries as notice_board
from app.decisions.notice_board.services.proofs import ProbeResult, probe_public_url
from app.decisions.public_minutes import queries, services
from app.decisions.public_minutes.domain.findings import Kind
from app.decisions.public_minutes.routes import render_minutes_html
from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.documents.sealing import queries as sealing
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.state_machine import JobState
from app.meetings.corrections.models import Correction
from app.meetings.minutes import queries as minutes_queries
from tests.factories import cycle
from tests.integration.decisions.notice_board.test_watch import serve_wsgi
from tests.integration.decisions.public_minutes.minutes import PLACE, SECRET, SENSITIVE_TEXT
from tests.unit.decisions.public_minutes.data import paragraph, public

PAGE = "/protokoll/2016/2016-11-18"
OFFICE = "/sammantraden/2016-11-18/publicering"


@pytest.fixture
def published(minutes, decide_all, publish):
    """Minutes that are published with everything masked."""

    def make(background=SENSITIVE_TEXT, **values):
        meeting = minutes(background)
        decide_all(meeting)
        return meeting, publish(meeting, **values)

    return make


def test_rule_o5_nobody_reaches_minutes_that_are_not_published(client, db_session, world, minutes):
    cycle.create_closed_meeting(db_session, world, date(2016, 9, 8))
    cycle.create_frozen_minutes(db_session, world, date(2016, 10, 18))
    minutes("Hemligt än så länge.")

    for day in ("2016-09-08", "2016-10-18", "2016-11-18", "2016-12-24"):
        for end in ("", "/version/1", "/version/1/protokoll.docx", "/version/1/protokoll.pdf"):
            assert client.get(f"/protokoll/2016/{day}{end}").status_code == 404
    assert client.get("/protokoll/2016").status_code == 404
    archive = client.get("/protokoll")
    assert "Inga protokoll är publicerade" in archive.words
    assert "Inget publicerat protokoll innehåller" in client.get("/protokoll?sok=än").words


@pytest.mark.both_databases
def test_the_archive_leads_to_the_minutes_and_they_to_every_paragraph(client, published):
    published()

    archive = client.get("/protokoll")
    page = client.get(PAGE)

    assert archive.heading == "Protokoll"
    assert "Styrelsens protokoll fredag 18 november 2016" in archive.words
    assert PAGE in {a.get("href") for a in archive.tree.iter("a")}
    assert page.heading == "Styrelsens protokoll den 18 november 2016"
    hrefs = {a.get("href") for a in page.tree.iter("a")}
    ids = {element.get("id") for element in page.tree.iter()}
    assert {"#p-5", "#narvarande", "#justering", "#maskade-uppgifter"} <= hrefs
    assert {"p-1", "p-5", "p-8"} <= ids
    assert client.get("/protokoll/2016").status_code == 200
    assert client.get("/protokoll/2015").status_code == 404
    assert client.get("/protokoll/2015/2016-11-18").status_code == 404
    assert client.get(f"{PAGE}/version/2").status_code == 404


def test_rule_gdpr_the_page_says_that_something_is_masked_and_why(client, published):
    published()

    page = client.get(PAGE)

    assert SECRET not in page.text
    assert "[maskat: personnummer]" in page.words
    assert "3 kap. 10 § lagen (2018:218)" in page.words
    assert 'class="masked"' in page.text


def test_word_and_pdf_are_fetched_when_they_are_there(client, db_session, published):
    _, version = published()

    page = client.get(PAGE)
    assert "PDF-filen är inte klar än" in page.words
    assert client.get(f"{PAGE}/version/1/protokoll.pdf").status_code == 404
    word = client.get(f"{PAGE}/version/1/protokoll.docx")
    assert word.data[:2] == b"PK"

    export = sealing.find_export(db_session, version.word_id, sealed=True)
    file = files.store(
        db_session,
        actor=None,
        kind="pdf",
        title="Protokoll",
        filename="protokoll.pdf",
        media_type=PDF,
        content=b"%PDF-1.7 tagged",
    )
    db_session.flush()
    export.file_version_id, export.state = file.id, JobState.DONE
    db_session.flush()

    answer = client.get(f"{PAGE}/version/1/protokoll.pdf")
    assert answer.data.startswith(b"%PDF")
    assert "protokoll-2016-11-18-version-1.pdf" in answer.headers["Content-Disposition"]
    assert "Hämta som PDF" in client.get(PAGE).words


def test_older_version_keeps_its_url_and_links_to_the_newer(client, db_session, office, published, publish):
    meeting, _ = published("Ring 0910-12 34 50.")
    key = services.load_masking_review(db_session, meeting.id).findings[0].key
    services.undo_masking_decision(db_session, actor=office, meeting_id=meeting.id, key=key)
    services.decide_finding(
        db_session, actor=office, meeting_id=meeting.id, key=key, verdict="stand", reason="Kansliets växel"
    )
    publish(meeting)

    older, newest = client.get(f"{PAGE}/version/1"), client.get(PAGE)

    assert "Det här är en äldre version" in older.words
    assert older.headers["X-Robots-Tag"] == "noindex"
    assert "X-Robots-Tag" not in newest.headers
    assert "0910-12 34 50" in newest.words
    assert f"{PAGE}/version/1" in {a.get("href") for a in newest.tree.iter("a")}
    assert "version 2" in client.get("/protokoll").words


def test_rule_gdpr_what_is_no_longer_published_says_since_when_and_shows_nothing(
    client, db_session, office, published, clock
):
    meeting, _ = published()
    services.unpublish_meeting(db_session, actor=office, meeting_id=meeting.id, reason="Fel namn")

    for end in ("", "/version/1", "/version/1/protokoll.docx", "/version/1/protokoll.pdf"):
        gone = client.get(PAGE + end)
        assert gone.status_code == 410
        assert "inte publicerat sedan den 21 november 2016" in gone.words
        assert gone.headers["X-Robots-Tag"] == "noindex"
        assert not [word for word in ("Aktivitetscoach", "Fel namn", "maskat") if word in gone.text]
    assert "Inga protokoll är publicerade" in client.get("/protokoll").words
    assert "innehåller ”sammanträdet”" in client.get("/protokoll?sok=sammanträdet").words
    assert client.get("/protokoll/2016").status_code == 404


def test_a_replaced_version_that_showed_more_leads_to_the_newer(client, db_session, office, published, publish):
    meeting, _ = published()
    services.mask_by_hand(
        db_session,
        actor=office,
        meeting_id=meeting.id,
        place=PLACE,
        part="",
        text="Anna Persson",
        kind=Kind.PERSONAL_DATA,
    )
    publish(meeting)

    gone = client.get(f"{PAGE}/version/1")

    assert gone.status_code == 410
    assert "Den har ersatts av en nyare." in gone.words
    assert "Anna" not in gone.text
    assert "Anna" not in client.get(PAGE).text


def test_minutes_are_gone_at_midnight_of_their_last_day_before_the_worker_comes(client, published, clock):
    published(unpublish_on=date(2016, 12, 1))
    assert client.get(PAGE).status_code == 200

    clock.stop("2016-12-01T00:01")

    assert client.get(PAGE).status_code == 410
    assert "Inga protokoll är publicerade" in client.get("/protokoll").words


@pytest.mark.both_databases
def test_the_search_finds_words_in_masked_minutes_and_marks_them(client, published):
    published(SENSITIVE_TEXT + " Ärendet rör ÅTERGÅNG i arbete.")

    page = client.get("/protokoll?sok=återgång")

    assert "1 paragraf innehåller ”återgång”." in page.words
    assert "<mark>ÅTERGÅNG</mark>" in page.text
    assert f"{PAGE}#p-5" in {a.get("href") for a in page.tree.iter("a")}
    for secret in (SECRET, "070-123", "anna.persson"):
        assert "Inget publicerat protokoll innehåller" in client.get("/protokoll", query_string={"sok": secret}).words
    assert client.get("/protokoll?sok=%20").heading == "Protokoll"
    assert "innehåller ”återgång”" in client.get("/protokoll?sok=%00återgång").words


@pytest.mark.both_databases
def test_the_search_takes_words_in_any_order_and_sums_and_numbers_as_people_write_them(client, published):
    _, version = published("Hyran är 480\u00a0000 kr om året från den 3 maj 2016, och lokalen ligger vid torget.")
    year, serial = version.data["dnr"].split("/")

    for query, anchor in (
        ("torget lokalen", "p-5"),
        ("480000 kr", "p-5"),
        ("480.000", "p-5"),
        ("480 tkr, lokalen", "p-5"),
        ("480 000:-", "p-5"),
        ("den 3 maj 2016", "p-5"),
        ("2016-05-03", "p-5"),
        ("18/11 2016", "p-1"),
        ('"vid torget"', "p-5"),
        ("§5", "p-5"),
        (version.data["dnr"], "p-1"),
        (f"Dnr {year}/{int(serial)}", "p-1"),
    ):
        page = client.get("/protokoll", query_string={"sok": query})
        assert f"1 paragraf innehåller ”{query}”." in page.words
        assert f"{PAGE}#{anchor}" in {a.get("href") for a in page.tree.iter("a")}
    missed = client.get("/protokoll", query_string={"sok": '"torget vid"'})
    assert "Inget publicerat protokoll innehåller" in missed.words


def test_many_hits_are_cut_and_the_page_says_so(client, published, monkeypatch):
    published()
    monkeypatch.setattr(queries, "MOST_HITS", 2)

    page_text = client.get("/protokoll?sok=e").words

    assert "Fler än 2 paragrafer innehåller ”e”." in page_text


def test_public_pages_stay_within_their_query_budgets(client, published, counting):
    published()
    for address, most in (("/protokoll", 4), (PAGE, 7), ("/protokoll?sok=insats", 2)):
        client.get(address)
        with counting() as statements:
            client.get(address)
        selects = [statement for statement in statements if statement.lstrip().upper().startswith("SELECT")]
        assert len(selects) <= most, (address, selects)


def test_the_start_page_and_the_public_menu_lead_to_the_archive(client, published):
    published()

    assert "/protokoll" in {a.get("href") for a in client.get("/").tree.iter("a")}


def test_a_notice_leads_to_the_minutes_once_they_are_published(client, db_session, published):
    meeting, _ = published()
    (notice,) = notice_board.list_meeting_postings(db_session, meeting.id)
    address = f"/anslagstavla/{notice.id}"

    assert PAGE in {a.get("href") for a in client.get(address).tree.iter("a")}

    services.unpublish_meeting(db_session, actor=None, meeting_id=meeting.id, reason="Fel namn")
    assert "Läs protokollet" not in client.get(address).words


def test_rule_k20_the_watch_sees_a_notice_whose_minutes_are_published(app, db_session, published):
    meeting, _ = published()
    (notice,) = notice_board.list_meeting_postings(db_session, meeting.id)
    db_session.commit()

    with serve_wsgi(app) as server:
        assert probe_public_url(f"http://127.0.0.1:{server.server_port}", [notice.id]) is ProbeResult.SHOWN


def test_rule_unl_correction_is_flagged_at_once_and_printed_in_the_next_version(
    client, db_session, office, published, publish, clock
):
    meeting, _ = published("Ingenting.")
    clock.stop("2016-12-05T10:00")
    add_correction(db_session, office, meeting, 5, was="31 mars 2017", should_be="31 mars 2018")
    add_correction(db_session, office, meeting, 5, was="Maj Lindell", should_be="Maj Lindel", serial=2)

    (waiting,) = queries.list_awaiting_publication(db_session, date(2017, 1, 1))
    assert waiting.published
    page_text = client.get(PAGE).words
    assert "§ 5 rättades 5 december 2016." in page_text
    assert "31 mars 2018" not in page_text

    publish(meeting)
    assert queries.list_awaiting_publication(db_session, date(2017, 1, 1)) == []
    page = client.get(PAGE)
    assert "Rättelse den 5 december 2016 av Maj Lindell, förbundschef" in page.words
    assert "”31 mars 2017” ska vara ”31 mars 2018”. Skäl: Skrivfel" in page.words
    assert "rättades" not in page.words
    assert client.get(f"{PAGE}/version/1").status_code == 200


def add_correction(session, office, meeting, number, *, was, should_be, **values):
    """Insert a rättelse directly, as the correction service would."""
    version = minutes_queries.find_current_version(session, meeting.id)
    paragraph = next(row for row in minutes_queries.list_paragraphs(session, meeting.id) if row.number == number)
    session.add(
        Correction(
            meeting_id=meeting.id,
            paragraph_id=paragraph.id,
            minutes_version_id=version.id,
            number=values.get("serial", 1),
            was=was,
            should_be=should_be,
            reason="Skrivfel",
            made_by_id=office.person_id,
            made_by="Maj Lindell, förbundschef",
            made_at=kernel_clock.now(),
            file_version_id=version.file_version_id,
            sha256=version.sha256,
            assurance="password",
        )
    )
    session.flush()


@pytest.mark.both_databases
def test_cited_decision_resolves_to_the_url_of_its_published_paragraph(app, db_session, minutes, decide_all, publish):
    meeting = minutes("Utan personuppgifter.")
    case_id = next(row.case_id for row in cycle.load_minutes_facts(db_session, meeting).paragraphs if row.case_id)
    [record] = [row for row in register.list_records(db_session, case_id) if "Beslut" in row.content]
    label = record.content.partition("Beslut ")[2].partition(",")[0]
    cited = {DecisionCited(record.id, label)}

    def map_urls():
        with app.test_request_context():
            answers = decisions_published(db_session, cited)
            return {decision: url for answer in answers for decision, url in answer.items()}

    assert map_urls() == {}
    decide_all(meeting)
    publish(meeting)
    [address] = map_urls().values()
    assert address == f"{PAGE}#p-{label.removeprefix('§ ')}"


def test_rule_o3_case_marked_after_publishing_warns_the_office(db_session, client, sign_in, published):
    meeting, _ = published("Utan personuppgifter.")
    sign_in(client, Role.ADMINISTRATOR)
    case_id = next(row.case_id for row in cycle.load_minutes_facts(db_session, meeting).paragraphs if row.case_id)
    assert OFFICE not in client.get(f"/diarium/{case_id}").text

    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", kernel_clock.today())
    mark_case(db_session, actor=None, case_id=case_id, mark=mark)

    assert OFFICE in client.get(f"/diarium/{case_id}").text


def test_a_bracket_left_open_marks_nothing_and_hides_no_mask(app):
    headings = {1: "Om [maskat: a", 2: "Om b] och [maskat: c [maskat: personnummer]"}
    data = public(*(paragraph(number, rubrik=heading) for number, heading in headings.items()))

    with app.test_request_context():
        text = render_minutes_html(data)

    assert set(re.findall(r'"masked">(.*?)</span>', text, re.DOTALL)) == {"[maskat: personnummer]"}
