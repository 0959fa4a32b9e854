"""Results on pages and in files, what the office enters, and what everybody gets to see."""

import io
from datetime import date

import docx
import pytest
from openpyxl import load_workbook

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.devtools.demo.reporting import invented
from app.funding.reports import services as reporting
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.reporting.indicators import documents, queries, services
from app.reporting.indicators.domain.entries import FigureEntry, Source
from app.reporting.indicators.domain.key_figures import COMMENTS, DETAILS, OVERVIEW
from app.reporting.surveys import queries as survey_queries
from app.reporting.surveys import services as surveys
from app.reporting.surveys.domain.survey import SurveyEvent
from tests.factories.indicators import closed_survey
from tests.factories.people import actor_for, create_world
from tests.factories.reports import create_initiative, send_report

YEAR = "/indikatorer/2016"
RIKET = "Riket 2016\nIndikator\tGrupp\tRiket\n1\tPågående\t0,61\n1\tAllmänheten\t0,5"


@pytest.fixture
def office(db_session, client, sign_in, clock):
    return sign_in(client, actor_for(create_world(db_session).director))


def send(client, path, **fields):
    return client.post(path, data=client.get(path).form() | fields, follow_redirects=True)


def test_rule_small_holds_on_the_page_in_word_and_in_excel(db_session, client, new_client, sign_in, office):
    closed_survey(db_session, office, 2016, Stora=(15, 20, 0, 0), Lilla=(0, 0, 3, 7))
    reader = new_client()
    sign_in(reader, Role.REGULAR)

    assert "3 av 7" in client.get(f"{YEAR}/del/1?sma=1").words
    word = docx.Document(io.BytesIO(client.get(f"{YEAR}/indikatorrapport.docx?sma=1").data))
    book = load_workbook(io.BytesIO(client.get(f"{YEAR}/indikatorrapport.xlsx?sma=1").data))
    for text in (
        client.get(f"{YEAR}/del/1").words,
        reader.get(f"{YEAR}/del/1?sma=1").words,
        " ".join(cell.text for table in word.tables for row in table.rows for cell in row.cells),
        " ".join(str(cell) for sheet in book for row in sheet.values for cell in row),
    ):
        plain = text.replace("\xa0", " ")
        assert ("18 av 27" in plain, "dolt" in plain) == (True, True)
        assert ("3 av 7" in plain, "15 av 20" in plain) == (False, False)
    assert "Deltagare, pågående 27 – dolt dolt 60 45 %" in reader.get(YEAR).words
    assert "Ja 67 % 18 av 27" in reader.get(f"{YEAR}/del/egna").words
    assert reader.get(f"{YEAR}/riket").status_code == 403


@pytest.mark.both_databases
def test_a_paste_is_saved_only_as_it_was_shown(db_session, client, office):
    path = f"{YEAR}/riket"
    preview = send(client, path, text=RIKET, do="save")
    assert "61 % Ny" in preview.words
    assert "Gruppen ”Allmänheten” finns inte" in preview.words
    changed = preview.form() | {"do": "save", "text": RIKET.replace("61", "62")}
    assert "62 % Ny" in client.post(path, data=changed).words
    assert queries.load_entries(db_session, 2016, Source.NATIONAL) == {}

    for message in ("En rad är sparad", "Inget är ändrat"):
        saved = client.post(path, data=preview.form() | {"do": "save"}, follow_redirects=True)
        assert message in saved.text
    assert "Rikets resultat är sparade" in saved.words
    assert "med sin rubrikrad" in send(client, path, text="87 %").words
    assert load_workbook(io.BytesIO(client.get(f"{path}/mall.xlsx").data)).active["D1"].value


def test_typed_counts_are_corrected_and_taken_away_but_not_over_anothers(db_session, client, office):
    path = f"{YEAR}/egna/ongoing"
    stale = client.get(path).form()
    assert "av hur många" in send(client, path, **{"all-1": "80 %"}).words
    assert "utan antal" in send(client, path, **{"all-1": "20 av 25", "men-1": "80 %"}).words
    assert send(client, path, **{"all-0": "24 av 48", "all-1": "20/25"}).value("all-1") == "20 av 25"
    send(client, f"{YEAR}/egna/register", **{"all-0": "28 av 92"})

    refused = client.post(path, data=stale | {"all-1": "1 av 25"})
    assert "har ändrats till ”20 av 25”" in refused.words
    assert "har ändrats till ”24 av 48”" in refused.words
    assert (refused.value("all-0"), refused.value("all-1")) == ("", "1 av 25")
    with pytest.raises(DomainError, match=r"indicators\.changed"):
        services.save_figures(
            db_session, actor=None, year=2016, source=Source.OWN, new_entries={"11": None}, seen_fingerprint="older"
        )
    assert "Frågan har 25 svar, men gruppen har bara 24" in client.get(YEAR).words
    assert "30 % 28 av 92" in client.get(f"{YEAR}/del/11").words
    send(client, path, **{"all-1": ""})
    assert set(queries.load_entries(db_session, 2016, Source.OWN)) == {"svar.ongoing", "11"}
    with pytest.raises(DomainError, match=r"indicators\.impossible"):
        entries = {"99": FigureEntry("99", 1, 2)}
        services.save_figures(
            db_session, actor=office, year=2016, source=Source.OWN, new_entries=entries, seen_fingerprint=""
        )


def test_comment_appears_in_report_and_concurrent_edit_conflicts(db_session, client, office):
    closed_survey(db_session, office, 2016, Stora=(15, 20, 0, 0))
    path = f"{YEAR}/del/1"
    stale = client.get(path).form()

    assert "personnummer" in send(client, path, text="Se 19811218-9876.").words
    assert "kommentaren nämner 80 %" in send(client, path, text="Hela 80 % är nöjda.").words
    assert client.post(path, data=stale | {"text": "Min text"}).status_code == 409
    assert "Kommentaren är sparad" in send(client, path).text
    chapters = {chapter.heading: chapter for chapter in documents.report_chapters(db_session, 2016)}
    assert chapters["Indikator 1"].parts[-1] == "**Kommentar:** Hela 80 % är nöjda."
    assert documents.report_chapters(db_session, 2015) == []


def test_nothing_is_public_until_it_is_chosen(db_session, client, new_client, office):
    closed_survey(db_session, office, 2017, Stora=(15, 20, 0, 0))
    services.save_comment(db_session, actor=office, year=2017, key="1", text="Bra år.", version=0)
    initiative = create_initiative(db_session, office)
    everybody, path = new_client(), "/indikatorer/2017/publicera"
    assert "Inga resultat är publicerade" in everybody.get("/resultat").words
    assert everybody.get("/resultat/2017").status_code == 404

    older = client.get(path).form()
    send(client, path, keys=[OVERVIEW])
    client.post(path, data=older)  # which undoes nothing
    closed_survey(db_session, office, 2017, "En till", Lilla=(6, 12, 0, 0))
    assert "15 av 20" in everybody.get(f"/resultat/2017/{OVERVIEW}").words
    assert initiative.name not in everybody.get("/resultat").words
    assert everybody.get(f"/resultat/2017/{COMMENTS}").status_code == 404
    assert "En till ingår inte" in client.get(path).words

    send(client, path, keys=list(services.map_offers(db_session, 2017)))
    public_text = everybody.get(f"/resultat/2017/{DETAILS}").words
    assert ("21 av 32" in public_text, "Bra år" in public_text) == (True, False)
    assert "Bra år" in everybody.get(f"/resultat/2017/{COMMENTS}").words
    assert initiative.name in everybody.get("/resultat/2017").words
    excel = f"/resultat/2017/{OVERVIEW}/tabeller.xlsx"
    assert load_workbook(io.BytesIO(everybody.get(excel).data)).sheetnames

    send(client, path, keys=[])
    assert everybody.get(excel).status_code == 404
    with pytest.raises(DomainError, match=r"indicators\.not_offered"):
        services.choose_public(db_session, actor=office, year=2017, keys=["insats.999"])


def test_public_initiative_page_shows_accepted_reports(db_session, new_client, office, clock):
    initiative = create_initiative(db_session, office)
    services.choose_public(db_session, actor=office, year=2017, keys=[f"insats.{initiative.id}"])
    clock.stop("2017-08-21T10:00")
    send_report(db_session, office, initiative, accept=True)
    everybody = new_client()

    public_text = everybody.get(f"/resultat/2017/insats.{initiative.id}").words
    assert "Rapporterna omfattar 31 deltagare" in public_text
    assert "Bedömning" in public_text

    few = create_initiative(db_session, office, "Liten")
    sheet = build_sheet(db_session, schedules.get_schedule(db_session, few), 1)
    answers = {key: answer for key, answer in invented(sheet).items() if not key.startswith("why-")}
    answers |= {"ended-women": 3, "ended-men": 0, "why-work-women": 3}
    which = {"actor": office, "initiative": few, "number": 1}
    row = reporting.save_report(db_session, version=0, answers=answers, **which)
    reporting.send_report(db_session, version=row.version_id, **which)
    # Those who ended in all initiatives, less this one's, would tell the other's three.
    for page in (f"/resultat/2017/insats.{initiative.id}", f"/beviljade-insatser/{initiative.id}"):
        assert "Avslutade dolt" in everybody.get(page).words

    mark = Confidentiality("OSL 26 kap. 1 §", "Förbundet", date(2017, 8, 21))
    register_marks.mark_case(db_session, actor=office, case_id=initiative.case_id, mark=mark)
    assert initiative.name not in everybody.get("/resultat").words


def test_more_answers_than_people_asked_are_named(db_session, client, office):
    closed_survey(db_session, office, 2016, Stora=(15, 34, 0, 0), Lilla=(3, 12, 0, 0))

    assert "pågående, Stora: 34 har svarat, men bara 30" in client.get(YEAR).words


def test_a_reworded_question_says_why_it_is_not_compared(db_session, client, office):
    closed_survey(db_session, office, 2015, words="Hjälper det?", Stora=(15, 20, 0, 0))
    closed_survey(db_session, office, 2016, Stora=(15, 20, 0, 0))

    assert "på ett annat sätt 2015" in client.get(f"{YEAR}/del/1").words


def test_a_comment_that_is_saved_as_it_was_is_not_logged_again(db_session, office):
    for version in (0, 2):
        services.save_comment(db_session, actor=office, year=2016, key="1", text="Bra.", version=version)

    assert len(audit_log.list_entries(db_session, queries.find_indicator_year(db_session, 2016))) == 1


def test_a_choice_that_is_saved_as_it_was_is_not_logged_again(db_session, office):
    keys = [f"insats.{create_initiative(db_session, office).id}"]
    for _ in range(2):
        services.choose_public(db_session, actor=office, year=2017, keys=keys)

    assert len(audit_log.list_entries(db_session, queries.find_indicator_year(db_session, 2017))) == 1


def test_rule_anon_last_years_survey_is_public_only_while_it_is_locked(db_session, new_client, office):
    closed_survey(db_session, office, 2016, Stora=(6, 11, 0, 0))
    closed_survey(db_session, office, 2017, Stora=(15, 20, 0, 0))
    services.choose_public(db_session, actor=office, year=2017, keys=[DETAILS])
    everybody, page = new_client(), f"/resultat/2017/{DETAILS}"
    assert "6 av 11" in everybody.get(page).words

    last_years = survey_queries.list_surveys(db_session)[-1]
    surveys.transition_survey(db_session, actor=office, survey=last_years, event=SurveyEvent.WITHDRAW)

    assert "6 av 11" not in everybody.get(page).words


def test_stale_page_does_not_republish_withdrawn_survey(db_session, client, office):
    path = "/indikatorer/2017/publicera"
    closed_survey(db_session, office, 2017, Stora=(15, 20, 0, 0))
    send(client, path, keys=[OVERVIEW])
    older, (survey,) = client.get(path).form(), survey_queries.list_surveys(db_session)
    surveys.transition_survey(db_session, actor=office, survey=survey, event=SurveyEvent.WITHDRAW)

    refused = client.post(path, data=older)

    assert "avpublicerats sedan du öppnade sidan" in refused.words
    assert survey.state == "closed"
    assert client.post(path, data=refused.form()).status_code == 303


def test_a_comment_whose_results_are_gone_is_passed_over(db_session, client, office):
    services.save_comment(db_session, actor=office, year=2016, key="1", text="Hela 80 %.", version=0)

    assert client.get(YEAR).status_code == 200


def test_the_results_open_on_the_latest_year_that_has_something_to_show(db_session, client, office):
    for year in (2015, 2016):
        closed_survey(db_session, office, year, Stora=(15, 20, 0, 0))
        send(client, f"/indikatorer/{year}/publicera", keys=[OVERVIEW])
    assert client.get("/resultat").heading == "Resultat 2016"

    client.post("/enkater/2016/2/steg/ta-tillbaka")

    assert client.get("/resultat").heading == "Resultat 2015"


def test_what_was_withdrawn_meanwhile_needs_a_newer_page(db_session, client, office):
    path, keys = ("/indikatorer/2017/publicera", [f"insats.{create_initiative(db_session, office).id}"])
    older = client.get(path).form()
    for chosen in (keys, []):
        services.choose_public(db_session, actor=office, year=2017, keys=chosen)

    refused = client.post(path, data=older | {"keys": keys})

    assert queries.map_public_keys_by_year(db_session) == {}
    client.post(path, data=refused.form())
    assert queries.map_public_keys_by_year(db_session) == {2017: keys}
