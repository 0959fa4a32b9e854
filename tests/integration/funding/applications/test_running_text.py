"""Applications, calls, reports and the group's notes keep what the editor wrote, and older text its reading."""

import io
import json
from datetime import date

import pytest
from docx import Document
from sqlalchemy import select

from app.funding.agreements.domain.terms import merge_terms
from app.funding.applications import queries
from app.funding.applications.domain.answer_diff import compare_answers
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import CompletionRequest
from app.funding.applying.services import drafts
from app.funding.casework import exchange
from app.funding.preparation.documents import _shorten_for_cell
from app.funding.preparation.services.board.agenda import build_default_background
from app.funding.reports.models import ProgressReport
from app.kernel.text.json_files import ImportRefused
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.rich.stored_text import pack_texts
from app.reporting.annual_report.domain.initiatives import AcceptedReport, collect_texts
from tests.factories import cycle
from tests.factories.applications import VAGEN_VIDARE, create_application
from tests.factories.reports import create_initiative
from tests.integration.funding.applying.applicant_acts import open_call
from tests.integration.funding.preparation import preparing_acts
from tests.integration.meetings.minutes.exchange_help import reset_database
from tests.support.editor import written

LINK = "https://medlefors.example/plan"
BLOCKS = [
    {
        "stycke": "Viktigt i planen",
        "utseende": [{"fran": 0, "till": 7, "fet": True}, {"fran": 10, "till": 16, "lank": LINK}],
    },
    {"punkt": "Kartläggning", "nummer": 1},
    {"stycke": "Grupp\tAntal\nNorsjö\t31", "tabell": {"rubrikrad": True}},
    {"stycke": "- 120 000 kr, **2*3** <script>x</script> {{ namn }}"},
]
TEXT = RichText.from_blocks(BLOCKS)
NUMBER_IN_LINK = [{"stycke": "Akten", "utseende": [{"fran": 0, "till": 5, "lank": "https://x.example/811228-9874"}]}]
OLDER = "Mål:\n- ett *viktigt*\n1. två\n\nÅr\tAntal\n2017\t31"


def assert_shown(page):
    for html in ("<strong>Viktigt</strong>", f'<a href="{LINK}">planen</a>', '<li value="1">Kartläggning'):
        assert html in page.text
    assert "Norsjö" in ["".join(cell.itertext()).strip() for cell in page.tree.iter() if cell.tag in {"td", "th"}]
    assert "<p>- 120 000 kr, **2*3** &lt;script&gt;x&lt;/script&gt; {{ namn }}</p>" in page.text


def read_word(response):
    """Return the paragraphs, the bold words and the tables of a Word file."""
    document = Document(io.BytesIO(response.data))
    bold = [run.text for paragraph in document.paragraphs for run in paragraph.runs if run.bold]
    tables = [[[cell.text for cell in row.cells] for row in table.rows] for table in document.tables]
    return [paragraph.text for paragraph in document.paragraphs], bold, tables


def save(client, url, values=None, *, page=None):
    return client.post(url, data=(page or client.get(url)).form(url if "/del/" in url else None) | (values or {}))


def get_need(session, draft):
    session.expire_all()
    return queries.find_section_row(session, draft.id, "need")


@pytest.fixture
def draft(db_session, applicant):
    application = drafts.create_draft(db_session, actor=applicant)
    content = {"background": OLDER}
    drafts.save_section(
        db_session, actor=applicant, application_id=application.id, key="need", version=0, content=content
    )
    return application


@pytest.fixture
def need_url(draft):
    return f"/ansokningar/{draft.id}/del/need"


@pytest.mark.both_databases
def test_an_answer_is_stored_shown_and_printed_as_it_was_written(client, db_session, draft, need_url):
    assert save(client, need_url, written("analysis", BLOCKS)).status_code == 303

    stored = {"background": OLDER, "analysis": str(TEXT), "analysis_blocks": {"blocks": BLOCKS}}
    assert get_need(db_session, draft).content == stored
    assert_shown(client.get(f"/ansokningar/{draft.id}/forhandsgranska"))
    paragraphs, bold, tables = read_word(client.get(f"/ansokningar/{draft.id}/forhandsgranska.docx"))
    assert {"Kartläggning", BLOCKS[-1]["stycke"], "ett *viktigt*"} <= set(paragraphs)
    assert "Viktigt" in bold
    assert [["Grupp", "Antal"], ["Norsjö", "31"]] in tables


def test_opening_and_saving_older_text_is_no_change(client, db_session, draft, need_url):
    version = get_need(db_session, draft).version_id

    assert save(client, need_url).status_code == 303

    row = get_need(db_session, draft)
    assert (row.content, row.version_id) == ({"background": OLDER}, version)


def test_untouched_older_text_gives_way_to_a_colleague_and_formatting_survives_a_conflict(
    client, db_session, draft, need_url
):
    stale = client.get(need_url)
    save(client, need_url, written("background", BLOCKS) | {"need": "Deras"})

    conflict = save(client, need_url, {"need": "Mitt"}, page=stale)
    assert conflict.status_code == 409
    assert save(client, need_url, page=conflict).status_code == 303

    assert get_need(db_session, draft).content == {"need": "Mitt", **pack_texts({"background": TEXT})}


def test_plain_paragraphs_need_no_blocks_and_signs_typed_without_scripts_stay_text(client, db_session, draft, need_url):
    save(client, need_url, written("need", [{"stycke": "Ett"}, {"stycke": "Två"}]) | {"analysis": "- 120 000 kr"})

    content = get_need(db_session, draft).content
    assert (content["need"], "need_blocks" in content) == ("Ett\n\nTvå", False)
    assert content["analysis_blocks"] == {"blocks": [{"stycke": "- 120 000 kr"}]}


@pytest.mark.parametrize(("last", "status"), [(15, 303), (16, 422)])
def test_the_limit_counts_what_the_writer_sees(client, draft, last, status):
    points = [{"punkt": "x" * length} for length in [14] * 99 + [last]]  # 1 500 with the breaks

    assert save(client, f"/ansokningar/{draft.id}/del/initiative", written("summary", points)).status_code == status


def test_a_personnummer_in_the_address_of_an_answers_link_is_refused(client, need_url):
    assert save(client, need_url, written("need", NUMBER_IN_LINK)).status_code == 422


def test_a_personnummer_in_the_address_of_the_offices_link_is_refused(db_session, world, office):
    preparing_acts.create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15))
    call, url = open_call(db_session), "/ansokningar/grupper/1"

    refusals = (
        save(office, f"/ansokningar/utlysningar/{call.id}/andra", written("text", NUMBER_IN_LINK)),
        office.post(url, data=office.get(url).form(url) | written("round1-text", NUMBER_IN_LINK)),
    )
    assert [(page.status_code, "ser ut som ett personnummer" in page.text) for page in refusals] == [(422, True)] * 2


def test_a_second_line_is_printed_and_counts_as_one_character(client, draft):
    def lines(length):
        breaks = [{"fran": 3, "till": 5, "radbrytning": True}]
        return written("summary", [{"punkt": "100; 200".ljust(length, "x"), "utseende": breaks}])

    url = f"/ansokningar/{draft.id}/del/initiative"
    assert [save(client, url, lines(length)).status_code for length in (1502, 1501)] == [422, 303]

    assert "100<br>200" in client.get(f"/ansokningar/{draft.id}/forhandsgranska").text
    paragraphs, _, _ = read_word(client.get(f"/ansokningar/{draft.id}/forhandsgranska.docx"))
    assert "100\n200".ljust(1500, "x") in paragraphs


def test_versions_differ_by_formatting_but_not_by_the_signs_of_older_text(draft):
    older = {"need": {"need": "- ett\n- två"}}
    same, bold = (
        {"need": pack_texts({"need": RichText.from_blocks([{"punkt": "ett", **look}, {"punkt": "två"}])})}
        for look in ({}, {"utseende": [{"fran": 0, "till": 3, "fet": True}]})
    )

    assert compare_answers(draft.form, older, same) == ()
    [section] = compare_answers(draft.form, same, bold)
    assert [field.label for field in section.fields] == ["Behov"]


def test_a_file_carries_the_blocks_and_false_ones_are_refused(
    app, client, db_session, shared_database, draft, need_url
):
    draft.name = "Planen"
    save(client, need_url, written("analysis", BLOCKS))
    db_session.commit()
    first = exchange.export_application(db_session, "Planen")
    document = json.loads(first)

    session = reset_database(app, db_session, shared_database)
    document["sections"]["need"]["content"]["analysis"] = "Andra ord"
    with pytest.raises(ImportRefused, match="analysis_blocks"):
        exchange.import_application(session, actor=None, content=json.dumps(document).encode())
    exchange.import_application(session, actor=None, content=first)
    assert exchange.export_application(session, "Planen") == first


def test_a_call_and_its_terms_are_public_as_they_were_written(client, db_session, office):
    call = open_call(db_session, criteria=OLDER)
    url = f"/ansokningar/utlysningar/{call.id}"

    assert save(office, f"{url}/andra", written("text", BLOCKS)).status_code == 303
    assert save(office, f"{url}/fragor", written("terms", BLOCKS)).status_code == 303

    db_session.expire_all()
    assert (call.criteria_words, call.criteria_blocks) == (OLDER, None)
    assert call.form.terms.blocks == BLOCKS
    assert_shown(client.get(f"/sok-medel/{call.id}"))


def test_the_terms_of_successive_agreements_are_said_once():
    older = RichText("- Redovisa", notation=Notation.PASTED)

    assert merge_terms([older, RichText.from_blocks([{"punkt": "Redovisa"}, *BLOCKS])]).blocks == [
        {"punkt": "Redovisa"},
        *BLOCKS,
    ]


def test_a_request_for_completion_keeps_its_look_and_its_e_mail_spells_out_links(db_session, office, fatima, outbox):
    application = create_application(db_session, applicant=fatima, state=ApplicationState.REGISTERED)
    url = f"/ansokningar/{application.id}/komplettering"

    assert save(office, f"{url}/ny", written("point_need", BLOCKS)).status_code == 303

    assert_shown(office.get(f"{url}/1"))
    assert db_session.scalars(select(CompletionRequest)).one().points[0].text.blocks == BLOCKS
    assert f"Viktigt i planen ({LINK})\n1. Kartläggning" in outbox()[-1].body


def test_a_position_and_a_summary_reach_the_brief_and_the_agenda(db_session, world, office):
    application = preparing_acts.create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15))
    url, meeting_url = f"/ansokningar/{application.id}/beredning", "/ansokningar/grupper/1"
    summary = pack_texts({"summary": TEXT})
    queries.find_section_row(db_session, application.id, "initiative").content = VAGEN_VIDARE["initiative"] | summary

    values = office.get(meeting_url).form(meeting_url) | written("round1-text", BLOCKS) | {"round1-ore_2017": "0"}
    assert office.post(meeting_url, data=values).status_code == 303

    assert_shown(office.get(url, follow_redirects=True))
    assert_shown(office.get(f"{url}/underlag"))
    assert build_default_background(db_session, application).blocks[1:-1] == BLOCKS


def test_the_groups_notes_are_stored_and_printed_in_its_report(db_session, world, office):
    application = preparing_acts.create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15))
    url = "/ansokningar/grupper/1"
    values = written("round1-notes", BLOCKS) | written("other_points", BLOCKS) | {"do": "report"}

    assert office.post(url, data=office.get(url).form(url) | values).status_code == 303

    db_session.expire_all()
    latest = preparing_acts.get_latest_round(db_session, application)
    assert latest.notes_blocks == latest.meeting.other_points_blocks == {"blocks": BLOCKS}
    paragraphs, bold, tables = read_word(office.get(f"{url}/rapport.docx"))
    table = [["Grupp", "Antal"], ["Norsjö", "31"]]
    assert (paragraphs.count(BLOCKS[-1]["stycke"]), bold.count("Viktigt"), tables.count(table)) == (2, 2, 2)


def test_an_opinion_is_shown_as_it_was_written(db_session, world, office):
    application = preparing_acts.create_application_in_preparation(db_session, world)

    preparing_acts.send_opinion_for_member(db_session, world, application, 0, text=TEXT)

    assert_shown(office.get(f"/ansokningar/{application.id}"))


def test_the_brief_keeps_an_opinions_cells_apart_and_cuts_no_amount():
    assert _shorten_for_cell("Post\t2027\t2028\nLots\t\t310 000 kr") == "Post | 2027 | 2028\nLots | | 310 000 kr"
    for padding in range(260, 280):
        kept, _, note = _shorten_for_cell(f"{'a' * padding} 1 310 000 kr {'b' * 30}").partition(" … ")
        assert kept.lstrip("a") in {"", " 1 310 000 kr"}
        assert note


def test_a_formatted_answer_warns_those_without_scripts(client, need_url):
    warning = "//running-text[textarea[@name='analysis']]/following-sibling::p[contains(@class, 'without-js')]"
    for blocks, count in (([{"stycke": "Bara ord."}], 0), (BLOCKS, 1)):
        save(client, need_url, written("analysis", blocks))
        assert len(client.get(need_url).tree.xpath(warning)) == count


def test_a_reports_text_reaches_the_annual_report(client, db_session, world, fatima, clock, sign_in):
    clock.stop("2017-08-16T12:00")
    sign_in(client, fatima.user)
    initiative = create_initiative(db_session, cycle.office(world), owner=fatima)

    save(client, f"/insatser/{initiative.id}/rapporter/1/skriv", written("happened", BLOCKS))

    answers = db_session.scalars(select(ProgressReport)).one().answers
    reports = [
        AcceptedReport(date(2017, 1, 1), date(2017, 6, 30), answers),
        AcceptedReport(date(2017, 7, 1), date(2017, 12, 31), {"happened": "- äldre"}),
    ]
    events = collect_texts({}, reports, date(2017, 12, 31))["events"].blocks
    assert (events[1:-2], events[-1]) == (BLOCKS, {"punkt": "äldre"})
