"""The paper form, and bundles of it that are typed or pasted in."""

from io import BytesIO

import docx
import pytest
from openpyxl import load_workbook

from app.association.organisation.models import Setting
from app.funding.figures.domain.measures import Gender
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.reporting.surveys import queries, services
from app.reporting.surveys.domain.survey import SurveyEvent
from app.reporting.surveys.services import answers
from tests.factories import surveys
from tests.factories.surveys import FIRST, YES_OR_NO, build_link_path

TYPED = {"women-sheets-0": "4", "women-1.ongoing-5": "3", "men-sheets-0": "2", "men-4.ongoing-1": "2"}


def submit_form(client, url, form_values):
    return client.post(url, data=client.get(url).form() | form_values)


@pytest.mark.parametrize(("language", "tag"), [("en", "en"), ("ar", "ar"), ("sv", "sv-SE")])
def test_the_form_is_marked_with_its_language(client, link, language, tag):
    link.survey.translations = {"en": {FIRST.text: "A question"}, "ar": {FIRST.text: "سؤال"}}

    form = docx.Document(BytesIO(client.get(f"{build_link_path(link)}/blankett.docx?sprak={language}").data))

    assert (form.core_properties.language, form.styles.element.xpath("//w:lang/@w:val")) == (tag, [tag])


def test_the_form_has_every_question_with_boxes_also_from_the_right(client, link):
    def lines(language):
        content = client.get(f"{build_link_path(link)}/blankett.docx?sprak={language}").data
        return {x.text.rstrip("\u200b"): x for x in docx.Document(BytesIO(content)).paragraphs}

    link.survey.translations = {"ar": {FIRST.text: "سؤال", "Ja": "نعم"}}
    swedish, arabic = lines("sv"), lines("ar")

    assert all(f"{number}. {question.text}" in swedish for number, question in enumerate(surveys.QUESTIONS, 1))
    assert "☐\u00a0Nej     ☐\u00a0Ja" in swedish
    assert "☐ Nej\n☐ نعم – Ja" in arabic  # one paragraph, which no page break parts
    assert "<w:bidi/>" in arabic["1. سؤال"]._p.xml
    assert "<w:bidi/>" not in swedish[f"1. {FIRST.text}"]._p.xml


@pytest.mark.both_databases
def test_a_bundle_is_saved_once_corrected_and_removed(db_session, client, director, link):
    new, first = f"{build_link_path(link)}/bunt/ny", f"{build_link_path(link)}/bunt/1"
    form = client.get(new).form() | TYPED

    assert "Sammanställning 1 med 6 blanketter" in client.post(new, data=form, follow_redirects=True).words
    assert "redan sparad" in client.post(new, data=form, follow_redirects=True).words
    stale = client.get(first).form()
    assert submit_form(client, first, {}).status_code == 303
    submit_form(client, first, {"women-1.ongoing-5": "1", "women-1.ongoing-0": "2"})
    assert "finns kvar" in client.post(first, data=stale, follow_redirects=True).words
    both = client.post(first, data=stale | {"version": stale["version"].split()[0]})
    assert (both.status_code, f"Kvinnor: {FIRST.text} På din sida" in both.words) == (409, True)
    submit_form(client, new, TYPED)

    link_counts = surveys.close_survey(db_session, director, link)
    assert (link_counts.sheets(), link_counts.answers(FIRST)) == (12, [2, 0, 0, 0, 0, 4])
    assert "minst 10 åt gången" in client.post(first, data={"do": "remove"}).words
    db_session.add(Setting(name="smallest_answers", value=2, changed_at=clock.now()))
    client.post(first, data={"do": "remove"})
    link_counts = queries.load_counted_surveys(db_session, 2017)[0].links[0]
    assert (link_counts.sheets(), link_counts.answers(YES_OR_NO, Gender.MEN)) == (6, [0, 2])
    assert client.post(first, data={"do": "remove"}).status_code == 404


def test_counts_that_cannot_be_right_are_refused_and_kept_on_the_page(client, link):
    for form_values, error in (
        (TYPED | {"women-1.ongoing-0": "2"}, "Kvinnor: Fråga 1 har 5 svar på 4 blanketter."),
        (TYPED | {"men-sheets-0": ""}, "Män: Skriv antalet blanketter."),
        (TYPED | {"men-1.ongoing-0": "1,5"}, "Skriv ett heltal"),
        (TYPED | {"men-1.ongoing-0": "-1"}, "Skriv ett antal mellan 0"),
        ({"pasted-men": "1\t2"}, "Raderna med bara tal är 1, men frågorna är 7"),
        ({"pasted-men": "1" * 100_001}, "högst 100000 tecken"),
        ({"men-sheets-0": "0"}, "Ange hur många blanketter"),
    ):
        page = submit_form(client, f"{build_link_path(link)}/bunt/ny", form_values)
        assert (page.status_code, error in page.words) == (422, True), error
        assert {name: page.value(name) for name in form_values} == form_values
    assert link.bundles == []


def test_the_tally_sheet_is_filled_in_excel_and_pasted_back(db_session, client, director, link):
    sheet = load_workbook(BytesIO(client.get(f"{build_link_path(link)}/rakneblad.xlsx").data)).active
    rows = {row[0].value: row for row in sheet.iter_rows()}
    rows["Antal blanketter"][1].value = 9
    rows[f"1. {FIRST.text}"][6].value, rows[f"4. {YES_OR_NO.text}"][2].value = 7, 8
    copied = "\r\n".join("\t".join(str(cell or "") for cell in row) for row in sheet.values)

    read = submit_form(client, f"{build_link_path(link)}/bunt/ny", {"pasted-men": copied})
    assert ("inte sparade" in read.words, link.bundles) == (True, [])
    client.post(f"{build_link_path(link)}/bunt/ny", data=read.form())

    link_counts = surveys.close_survey(db_session, director, link)
    assert (link_counts.sheets(Gender.MEN), link_counts.answers(FIRST)[5], link_counts.answers(YES_OR_NO)) == (
        9,
        7,
        [0, 8],
    )


def test_rule_anon_a_single_form_is_counted_and_not_kept(db_session, client, director, link):
    single = {"men-sheets-0": "1", "men-1.ongoing-2": "1"}

    submit_form(client, f"{build_link_path(link)}/bunt/ny", single)

    assert link.bundles == []
    assert audit_log.list_entries(db_session, link.survey)[0].details == {}
    assert surveys.close_survey(db_session, director, link).answers(FIRST) == [0, 0, 1, 0, 0, 0]
    submit_form(client, f"{build_link_path(link)}/bunt/ny", single | {"men-sheets-0": "10"})
    assert "minst två" in submit_form(client, f"{build_link_path(link)}/bunt/1", single).words


def test_rule_small_a_few_late_forms_are_not_the_difference_between_two_results(db_session, client, director, link):
    new, first = f"{build_link_path(link)}/bunt/ny", f"{build_link_path(link)}/bunt/1"
    ten = {"women-sheets-0": "10", "women-1.ongoing-5": "9"}
    surveys.close_survey(db_session, director, link)

    assert "minst 10 åt gången" in submit_form(client, new, TYPED | ten).words  # two men
    assert submit_form(client, new, ten).status_code == 303
    one_more = {"women-sheets-0": "11", "women-1.ongoing-0": "1"}
    assert "minst 10 åt gången" in submit_form(client, first, one_more).words
    for miscounted in ({"women-1.ongoing-5": "8"}, {"women-sheets-0": "11"}):
        assert submit_form(client, first, miscounted).status_code == 303

    link_counts = queries.load_counted_surveys(db_session, 2017)[0].links[0]
    assert (link_counts.sheets(), link_counts.answers(FIRST)) == (11, [0, 0, 0, 0, 0, 8])


def test_bundles_are_typed_between_opening_and_publishing(db_session, client, director):
    link = surveys.create_draft_survey(db_session, director)
    new, survey = f"{build_link_path(link)}/bunt/ny", surveys.build_survey_path(link)
    assert "Öppna enkäten först" in submit_form(client, new, TYPED).words
    for event in (SurveyEvent.OPEN, SurveyEvent.CLOSE, SurveyEvent.PUBLISH):
        services.transition_survey(db_session, actor=director, survey=link.survey, event=event)

    assert "är publicerad" in submit_form(client, new, TYPED).words
    client.post(f"{survey}/steg/ta-tillbaka")

    ten_of_each = TYPED | {"women-sheets-0": "10", "men-sheets-0": "10"}
    assert submit_form(client, new, ten_of_each).status_code == 303
    with pytest.raises(DomainError, match=r"survey\.counts"):
        answers.add_bundle(db_session, actor=director, link=link, counts={"men": {"x": [1]}})


def test_a_bundle_without_ticks_is_refused_and_one_like_the_last_is_pointed_out(client, link):
    address, sheets = f"{surveys.build_link_path(link)}/bunt/ny", {"women-sheets-0": "5"}

    def send(typed):
        data = client.get(address).form() | typed
        return client.post(address, data=data, follow_redirects=True).words

    assert "Tomma blanketter räknas inte" in send(sheets)
    ticked = sheets | {f"women-{surveys.FIRST.key}-5": "5"}
    assert ["samma antal" in send(ticked) for _ in range(2)] == [False, True]
