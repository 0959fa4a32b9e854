"""A year's goals from the first one to the public page, and what they are measured by."""

import io
import re
import zipfile
from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.models import EntryLink, Person
from app.finance.books import queries as books
from app.finance.books import services as bookkeeping
from app.finance.books.domain.states import AccountChart
from app.finance.budget import services
from app.finance.budget.domain.plan import BudgetItem
from app.finance.budget.services import outside_adoption
from app.finance.statements.domain.tables import PaperKind
from app.funding.applications.domain.call_form import Rhythm
from app.funding.reports import services as reporting
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Role
from app.kernel.database.audit_log import AuditEntry
from app.reporting.annual_report import services as year_documents
from app.reporting.annual_report.domain.outline import AnnexKind
from app.reporting.annual_report.services import drafts
from app.reporting.goals import queries
from app.reporting.goals.domain import GoalDocument
from app.reporting.goals.domain.examples import ExampleState
from app.reporting.goals.models import EquivalentsFile, GoodExample
from app.reporting.goals.services import equivalents
from app.reporting.indicators import services as indicators
from app.reporting.indicators.domain.entries import FigureEntry, Source, fingerprint
from tests.factories.indicators import closed_survey
from tests.factories.people import create_body
from tests.factories.reports import create_initiative

YEAR = "/mal/2016"
EXAMPLE = {
    "heading": "En gemensam plan",
    "situation": "En 23-åring hade kontakt med tre myndigheter.",
    "together": "De skrev en plan.",
    "changed": "Hen studerar.",
}
SCB = "region;månad;Summa helårsekvivalenter;Folkmängd\nBoden;2015M06;2100;15000\n"


def add_goal(send, session, text, measure, target=""):
    send(f"{YEAR}/nytt", text=text, measure=measure, target=target)
    goals = queries.find_goal_year(session, 2016).goals
    return f"{YEAR}/{next(goal.id for goal in goals if goal.text == text)}"


def read_document_xml(response):
    return zipfile.ZipFile(io.BytesIO(response.data)).read("word/document.xml").decode()


@pytest.mark.both_databases
def test_rule_goal_a_year_goes_from_its_goals_to_the_public_page(client, new_client, send, db_session, director):
    assert "Året har inga mål" in send(f"{YEAR}/gor-slutligt").words
    plan = add_goal(send, db_session, "Alla har en plan", "persons", "80 %")
    group = add_goal(send, db_session, "Styrgrupp finns", "yes")
    assert "behöver ett resultat" in client.post(f"{YEAR}/gor-slutligt").words

    assert "Procenten räknas fram" in send(f"{plan}/resultat", result="74 %").words
    assert "Skriv en kommentar" in send(f"{plan}/resultat", result="77 av 104 deltagare").words
    send(f"{plan}/resultat", result="77 av 104 deltagare", comment="Kön var lång.")
    send(f"{group}/resultat", result="Ja")
    for _twice in range(2):
        send(f"{YEAR}/inledning", text="Året i korthet.")
    send(f"{group}/resultat")
    older = client.get(f"{YEAR}/gor-slutligt").form()
    send(f"{YEAR}/jamstalldhet/nytt", name="Styrelsen", source="seats", women="3", men="2")
    assert client.post(f"{YEAR}/gor-slutligt", data=older).status_code == 422
    final = send(f"{YEAR}/gor-slutligt").words

    assert "1 av 2 mål är uppnått. Slutligt 2017-02-15." in final
    assert "77 av 104 deltagare (74 %) Kön var lång. Inte uppnått" in final
    assert "är slutliga" in send(f"{plan}/resultat", comment="Annat").words
    assert "index är 100 (1 av 1 mått)" in client.get(f"{YEAR}/jamstalldhet").words
    assert "Kön var lång." in read_document_xml(client.get(f"{YEAR}/styrkort.docx"))
    report = drafts.create_document(db_session, actor=director, kind=PaperKind.ANNUAL, year=2016)
    report.annexes = ["scorecard"]
    (annex,) = year_documents.build_draft(db_session, report).annexed
    assert annex.parts[-1] == "- **Alla har en plan:** Kön var lång."
    assert client.get(f"{YEAR}/socialt-bokslut.xlsx").data.startswith(b"PK")
    assert queries.build_goals_table(db_session, 2016, results=False).rows[1].cells[1].text.startswith("Minst")

    anybody, public = new_client(), "/resultat/2016/socialt-bokslut.docx"
    assert anybody.get(public).status_code == 404
    indicators.choose_public(db_session, actor=director, year=2016, keys=["socialt-bokslut-1"])
    assert "Året i korthet." in read_document_xml(anybody.get(public))
    assert "Kön var lång." in anybody.get("/resultat/2016/socialt-bokslut-1").words
    assert anybody.get("/resultat/2016/styrkort.docx").status_code == 404

    send(f"{YEAR}/oppna", reason="Fel siffra")
    assert "redan upplåst" in send(f"{YEAR}/oppna", reason="Igen").words
    assert anybody.get(public).status_code == 404
    send(f"{YEAR}/gor-slutligt")
    assert queries.find_final_year(db_session, 2016)
    assert anybody.get(public).status_code == 404, "a new edition is chosen anew"


def test_the_scorecard_in_word_is_green_and_red_with_words(client, send, db_session):
    for text, result in (("Styrgrupp finns", "Ja"), ("Plan finns", "Nej")):
        send(f"{add_goal(send, db_session, text, 'yes')}/resultat", result=result, comment="Se här.")

    coloured = re.findall(
        r'<w:color w:val="(\w+)"/></w:rPr><w:t[^>]*>([^<]+)', read_document_xml(client.get(f"{YEAR}/styrkort.docx"))
    )

    assert coloured == [("1B6B34", "✔\u00a0Uppnått"), ("B3261E", "✘\u00a0Inte uppnått")]


def test_a_goal_gets_the_figure_and_the_words_of_the_years_reworded_question(send, db_session, director):
    add_goal(send, db_session, "Stödet är till nytta", "asked:1.ongoing", "70")
    closed_survey(db_session, director, 2016, words="Hjälper det?", Stora=(13, 16, 0, 0))
    riket = {"1.ongoing": FigureEntry("1.ongoing", 75)}
    seen_fingerprint = fingerprint({}, riket)
    indicators.save_figures(
        db_session,
        actor=director,
        year=2016,
        source=Source.NATIONAL,
        new_entries=riket,
        seen_fingerprint=seen_fingerprint,
    )

    (goal,) = queries.load_areas(db_session, 2016)[0].goals

    assert (goal.result, goal.indicator) == ("13 av 16 svarande (81\u00a0%)", "Deltagare, pågående: Hjälper det?")


def test_the_prose_holds_fields_and_a_typed_per_cent_is_pointed_out(client, send, db_session):
    goal = add_goal(send, db_session, "Alla har en plan", "persons", "70")
    send(f"{goal}/resultat", result="77 av 104 deltagare")
    field = f"{{{{mal.{goal.rpartition('/')[2]}}}}}"
    assert field in client.get(f"{YEAR}/inledning").words

    page = send(f"{YEAR}/inledning", text=f"År {{{{ar}}}} hade {field} en plan, alltså 77 %.")
    assert "År 2016 hade 77 av 104 deltagare (74 %) en plan" in page.words
    assert "Inledningen: Skrivet för hand: 77 %" in page.words

    area = f"{YEAR}/omraden/{queries.find_goal_year(db_session, 2016).areas[0].id}"
    send(area, text="Vi nådde {{deltagare}}.")
    assert "inget värde för {{deltagare}}" in client.post(f"{YEAR}/gor-slutligt").words
    send(area, text="{{mal}}")
    assert "är slutliga" in send(f"{YEAR}/gor-slutligt").words


def test_next_year_starts_with_the_goals_but_not_their_results(client, send, db_session):
    goal = add_goal(send, db_session, "Fyra möten", "number", "4")
    send(f"{goal}/resultat", result="3", comment="Ett ställdes in.")
    send(f"{YEAR}/jamstalldhet/nytt", name="Styrelsen", source="seats", women="3", men="2")

    assert client.get("/mal/2017").form()["start"] == "förra"
    client.post("/mal/2017/borja", data={"start": "styrkort"})  # by mistake
    again = client.get("/mal/2017").form("/mal/2017/borja")

    page = client.post("/mal/2017/borja", data=again, follow_redirects=True)

    assert "Fyra möten Minst 4 Uppgift saknas" in page.words
    assert "ställdes in" not in page.words
    assert "Styrelsen – –" in client.get("/mal/2017/jamstalldhet").words
    assert "Resultat 2016" in client.get("/mal/2017/socialt-bokslut").words
    assert "redan påbörjade" in client.post("/mal/2017/borja", data={"start": "bokslut"}).words
    assert "Fyra möten" in client.get("/mal", follow_redirects=True).words
    assert "2017 är inte slut" in client.get("/mal/2017/gor-slutligt").words
    assert "Välj vad året" in client.post("/mal/2018/borja").words
    assert queries.list_public_chapters(db_session, 2018, GoalDocument.ACCOUNTS) == []


def test_goals_areas_and_measures_are_changed_moved_and_removed(client, send, db_session):
    first = add_goal(send, db_session, "Första", "number", "4")
    second = add_goal(send, db_session, "Andra", "yes")
    send(f"{first}/resultat", result="5")
    plan = queries.find_goal_year(db_session, 2016)
    area, last = (f"{YEAR}/omraden/{plan_area.id}" for plan_area in (plan.areas[0], plan.areas[-1]))
    opened = client.get(first).form()

    assert "finns redan" in send(f"{YEAR}/nytt", text="FÖRSTA", measure="yes").words
    assert "Andra Ja" in send(second, place="1").words.partition("Första")[0]
    assert "Minst 5 5" in send(first, target="5").words
    assert client.post(first, data=opened | {"target": "6"}).status_code == 409
    merged = client.post(first, data=opened | {"text": "Min text"}, follow_redirects=True)
    assert "Min text Minst 5 5" in merged.words.partition("Andra Ja")[2]
    assert "Minst 5 % Uppgift saknas" in send(first, measure="share").words
    send(first, area_id=plan.areas[-1].id)
    send(last, name="Pengar", text="Om pengarna.", place="1")
    send(f"{YEAR}/omraden/nytt", name="Nytt")
    assert [(plan_area.name, len(plan_area.goals)) for plan_area in plan.areas][::4] == [("Pengar", 1), ("Nytt", 0)]
    assert "har mål" in client.post(f"{area}/ta-bort").words
    client.post(f"{second}/ta-bort")
    client.post(f"{area}/ta-bort")
    assert ([goal.text for goal in plan.goals], len(plan.areas)) == (["Min text"], 4)

    new = f"{YEAR}/jamstalldhet/nytt"
    assert "Procenten" in send(new, name="Personal", source="seats", women="80 %", men="2").words
    send(new, name="Personal", source="seats", women="8", men="2")
    measure = f"{YEAR}/jamstalldhet/{plan.measures[0].id}"
    assert "index är 100" in send(measure, men="7").words
    assert "Inga mått" in client.post(f"{measure}/ta-bort", follow_redirects=True).words


def send_initiative_report(session, office):
    initiative = create_initiative(session, office, "Växthuset", year=2016, rhythm=Rhythm.YEAR)
    initiative.goals = []
    sheet = build_sheet(session, schedules.get_schedule(session, initiative), 1)
    answers = dict.fromkeys([*sheet.lines, "forecast"], 0) | {"happened": "Provtext"}
    answers |= {"new-women": 30, "new-men": 25, "from-af": 55, "ended-women": 15, "ended-men": 15}
    answers |= {"why-work-women": 5, "why-work-men": 9, "why-health-women": 10, "why-health-men": 6}
    report_ref = {"actor": office, "initiative": initiative, "number": 1}
    saved = reporting.save_report(session, version=0, answers=answers, **report_ref)
    reporting.send_report(session, version=saved.version_id, **report_ref)


def import_books(session, office):
    sie = (
        '#FLAGGA 0\n#SIETYP 4\n#RAR 0 20160101 20161231\n#KONTO 1930 "Bank"\n'
        '#KONTO 3010 "Driftbidrag från staten"\n#KONTO 4010 "Individinriktade insatser"\n'
        '#KONTO 5010 "Lokalhyra"\n#UB 0 1930 200\n#RES 0 3010 -1000\n#RES 0 4010 600\n'
        "#RES 0 5010 200\n"
    )
    row = bookkeeping.add_book(session, actor=office, upload=bookkeeping.parse_upload("a.se", sie.encode()))
    which = {"actor": office, "book": row}
    period = bookkeeping.Period(date(2016, 12, 31), AccountChart.BAS, row.dimension)
    bookkeeping.confirm_period(session, version=row.version_id, period=period, **which)
    bookkeeping.place_accounts(session, version=row.version_id, places=books.suggest_placements(session, row), **which)
    bookkeeping.use_book(session, version=row.version_id, **which)


def adopt_budget(session, office):
    create_body(session)
    row = services.create_draft(session, actor=office, year=2016)
    which = {"actor": office, "budget": row}
    year = services.lock_budget_year(session, 2016)
    services.save_draft(session, amounts={BudgetItem("rent"): (80_000, 0, 0)}, version=year.version_id, **which)
    session.flush()
    decided = {"day": date(2015, 11, 20), "reference": "§ 45"}
    outside_adoption.record_external_adoption(session, version=year.version_id, **decided, **which)


def test_results_come_from_reports_surveys_and_books_and_stay_once_final(client, send, db_session, director):
    for measure, target in {"work": 40, "individual": 66, "equity": 10, "asked:1.ongoing": 70}.items():
        last = add_goal(send, db_session, f"Mål {target}", measure, target)
    for source in ("work", "asked:1.ongoing", "asked:2.ongoing"):
        send(f"{YEAR}/jamstalldhet/nytt", name=source, source=source)
    assert client.get(YEAR).words.count("Uppgift saknas") == 4
    send_initiative_report(db_session, director)
    import_books(db_session, director)
    adopt_budget(db_session, director)
    add_goal(send, db_session, "Budgeten hålls", "budget")
    send(f"{last}/resultat", comment="Enkäten är inte klar.")
    assert "2 mått räknas inte" in client.get(f"{YEAR}/gor-slutligt").words
    lock = "/aret/2016/arsredovisning/las"
    send(lock.removesuffix("/las"))
    assert "är inte fastställda" in client.get(lock).words
    send(f"{YEAR}/gor-slutligt")
    assert not re.search("är inte fastställda|gamla siffrorna", client.get(lock).words)

    closed_survey(db_session, director, 2016, Växthuset=(12, 15, 11, 15))

    frozen = client.get(YEAR).words
    assert "Underlaget har ändrats" in frozen
    assert "dokumentet har de gamla siffrorna" in client.get(lock).words
    assert "svarande" not in frozen
    send(f"{YEAR}/oppna", reason="Enkäten är klar")
    with client.foreign_words_allowed():
        words = client.get(f"{YEAR}/socialt-bokslut").words
    for expected_text in (
        "14 av 30 avslutade (47 %) Uppnått",
        "600 av 800 kr i kostnader (75 %) Uppnått",
        "200 av 1 000 kr i medlemsbidrag (20 %) Uppnått",
        "800 kr mot budgetens 800 kr Uppnått",
        "23 av 30 svarande (77 %) Uppnått",
        "Deltagare under året 30 25 55",
        "5 av 14 personer (36 %) 9 av 14 personer (64 %) 40–60 % Inte jämställt",
        "index är 50 (1 av 2 mått)",
    ):
        assert expected_text in words


def test_rule_anon_an_example_is_shown_only_as_a_second_person_has_passed_it(
    client, new_client, sign_in, send, db_session, outbox
):
    chair, member = new_client(), new_client()
    sign_in(chair, Role.CHAIR)
    sign_in(member, Role.REGULAR)
    for person in db_session.scalars(select(Person)):
        person.email = f"person{person.id}@example.se"
    add_goal(send, db_session, "Ett exempel", "examples", "0")
    new = f"{YEAR}/goda-exempel/nytt"
    assert "personnummer" in send(new, **EXAMPLE | {"changed": "19121212-1212"}).words
    assert "Ålder: 23-åring" in send(new, **EXAMPLE).words
    assert "finns redan" in send(new, **EXAMPLE).words
    row = db_session.scalars(select(GoodExample)).one()
    path = f"{YEAR}/goda-exempel/{row.id}"

    def is_shown_on_pages():
        pages = (f"{YEAR}/socialt-bokslut", f"{YEAR}/goda-exempel")
        return ["De skrev en plan." in member.get(url).words for url in pages]

    def answer(browser, recognisable, remark=""):
        data = {"version": row.version_id, "recognisable": recognisable, "remark": remark}
        return browser.post(path, data=data, follow_redirects=True).words

    assert chair.get(path).status_code == 403
    for _twice in range(2):
        client.post(f"{path}/be-om-lasning")
    assert "Läs ett gott exempel" in chair.get("/oversikt").words, "an office of one has the chair"
    assert "Någon annan måste läsa" in answer(client, "nej", "Jag vet bäst.")
    assert "Skriv varför ingen" in answer(chair, "nej")
    assert "Skriv vad som gör" in answer(chair, "ja")
    read = chair.get(path).form()
    answer(chair, "ja", "Åldern.")
    late = answer(chair, "nej", "Det går bra.")
    assert ("har redan svarat" in late, "23-åring" in late) == (True, False)
    request_email, returned = outbox()
    link = db_session.scalars(select(EntryLink)).one()  # this chair has not chosen a password
    assert (link.target, "/svara/konto/" in request_email.body, path in returned.body) == (path, True, True)
    assert (request_email.recipient != returned.recipient, "23-åring" in request_email.body) == (True, False)
    assert "Skriv om ett gott exempel" in client.get("/oversikt").words
    assert "gott exempel" not in chair.get("/oversikt").words
    assert "Ett gott exempel är inte godkänt" in client.get(f"{YEAR}/gor-slutligt").words
    send(f"{path}/andra", situation="Någon hade kontakt med tre myndigheter.")
    client.post(f"{path}/be-om-lasning")
    assert "har ändrats" in chair.post(path, data=read | {"recognisable": "nej"}).words
    assert is_shown_on_pages() == [False, False]

    answer(chair, "nej")
    send(f"{path}/andra")  # saved as it was
    assert is_shown_on_pages() == [True, True]
    send(f"{YEAR}/gor-slutligt")
    assert "är slutliga" in send(f"{path}/ta-bort").words
    send(f"{YEAR}/oppna", reason="Exemplet")
    send(f"{path}/andra", changed="Hen arbetar.")
    assert is_shown_on_pages() == [False, False]
    assert "Inga exempel" in send(f"{path}/ta-bort").words
    log = [(entry.sentence, entry.details) for entry in db_session.scalars(select(AuditEntry))]
    assert not [text for text in EXAMPLE.values() if text in str(log)]


def test_nobody_is_asked_where_there_is_nobody(client, new_client, sign_in, send, db_session):
    sign_in(new_client(), Role.REGULAR)
    path = send(f"{YEAR}/goda-exempel/nytt", **EXAMPLE).request.path

    assert "ingen som kan läsa" in client.post(f"{path}/be-om-lasning").words

    row = db_session.scalars(select(GoodExample)).one()
    row.state, row.asks_chair = ExampleState.ASKED, True  # as when the chair's term has ended
    assert "Be någon annan läsa" in client.get("/oversikt").words


def test_a_colleague_is_asked_before_the_chair(client, new_client, sign_in, send, db_session):
    colleague = new_client()
    sign_in(colleague, Role.ADMINISTRATOR)
    path = send(f"{YEAR}/goda-exempel/nytt", **EXAMPLE).request.path

    assert "hos en kollega" in client.post(f"{path}/be-om-lasning", follow_redirects=True).words
    assert "Godkänt" in send(path, colleague, recognisable="nej", remark="Påhittad ålder.").words


def test_scb_file_counts_only_once_saved_and_can_be_removed(client, send, db_session):
    page = f"{YEAR}/helarsekvivalenter"

    def bring(text):
        return send(f"{page}/las-in", file=(io.BytesIO(text.encode("cp1252")), "HE0000.csv"))

    add_goal(send, db_session, "Färre står utanför", "equivalents")
    assert "Filen saknar ”Folkmängd”" in bring(SCB.replace("Folkmängd", "Andel")).words
    first = bring(f"{SCB}Boden;2016M06;2000;15000\n")
    assert "Boden juni 2015 juni 2016 2 Totalt" in first.words
    assert "Inga uppgifter för 2016" in client.get(page).words

    client.post(f"{first.request.path}/spara")
    assert "redan sparad" in client.post(f"{first.request.path}/spara").words
    assert "Boden 13,3 % 14,0 % −0,7" in client.get(page).words
    assert "mot 14,0 % året innan" in client.get(YEAR).words
    assert client.get(f"{page}.xlsx").data.startswith(b"PK")

    second = bring(f"{SCB}Boden;2016M06;2250;15000\n")
    assert "1 av filens uppgifter skiljer sig" in second.words
    client.post(f"{second.request.path}/spara")
    assert "Boden 15,0 % 14,0 % +1,0" in client.get(f"{YEAR}/socialt-bokslut").words
    client.post(f"{second.request.path}/ta-bort")
    assert "Boden 13,3 %" in client.get(page).words
    assert len(db_session.scalars(select(EquivalentsFile)).all()) == 1


def test_a_file_that_was_left_unsaved_goes_when_the_next_is_read(db_session, director):
    for name in ("första.csv", "andra.csv"):
        equivalents.import_file(db_session, actor=director, name=name, content=SCB.encode())

    assert [file.name for file in queries.list_unsaved_files(db_session)] == ["andra.csv"]


def test_a_goals_comment_is_printed_once_when_both_goal_documents_are_annexed(send, db_session, director):
    send(f"{add_goal(send, db_session, 'Plan finns', 'yes')}/resultat", result="Nej", comment="Kön var lång.")
    report = drafts.create_document(db_session, actor=director, kind=PaperKind.ANNUAL, year=2016)
    report.annexes = [AnnexKind.SCORECARD, AnnexKind.SOCIAL]

    scorecard, *social = year_documents.build_draft(db_session, report).annexed

    assert [repr(annex).count("Kön var lång.") for annex in (scorecard, social)] == [0, 1]
