"""Reading a filled-in form, as people fill it in."""

import zipfile
from datetime import date
from io import BytesIO

import pytest

from app.documents.word.stamps import Origin
from app.funding.applications.domain.call_form import MORE, CustomQuestion, TailoredForm
from app.funding.applications.domain.form import FieldType
from app.funding.applying.domain.checks import check_application
from app.funding.calls.domain.form_blocks import Unread, read_blocks, read_file_origin
from app.funding.calls.domain.word_form import list_printed_pages, map_answer_texts, parse_filled_form
from app.kernel.core.errors import DomainError
from app.kernel.text.office_archive import MAX_UNPACKED_MB
from tests.factories import office_xml as xml

METHOD = CustomQuestion("Metod", FieldType.CHOICE, choices=("Metod X", "Metod Y", "Annan"))
PAGES = list_printed_pages(TailoredForm(custom_questions=((MORE, METHOD),)), [])
COSTS = ["Slag", "Vad kostnaden är (valfritt)", "Betalas av", "År eller fas", "Belopp i kronor"]
BLANK = [[["Logotyp", "Vi"]], *(page.title for page in PAGES), [["Metod\nVälj ett.", ""]]]
YEARS = ["År", "Belopp i kronor"]


def import_blocks(*blocks, **before):
    imported = parse_filled_form(PAGES, blocks, blank=BLANK, before=before)
    return imported.content, [f"{omission.where}. {omission.why}" for omission in imported.left]


@pytest.mark.parametrize("line", ["☒ Annan", "x☐ Annan", "☐ X Annan", "☐ Annan x", "[x] Annan", "annan", "- Annan"])
def test_a_choice_is_made_in_any_usual_way(line):
    cell = f"☐ Metod X\n☐ Metod Y\n{line}"
    assert import_blocks("Fler frågor", [["Metod\nVälj ett.", cell]]) == ({MORE: {METHOD.name: "Annan"}}, [])


def test_answers_are_laid_over_those_that_are_there():
    table = [
        ["Insatsens namn", ""],
        ["Startdatum", "1 mars 2017"],
        ["Slutdatum", "–"],
        ["Kommuner där insatsen pågår", "Malå, Norsjö och Skellefteå"],
    ]
    before = {"name": "Steget", "starts_on": "2017-01-01"}
    content, omissions = import_blocks([["Logotyp", "Vi"]], "INSATSEN ", table, initiative=before)
    assert omissions == []
    assert content["initiative"] == {
        "name": "Steget",
        "starts_on": "2017-03-01",
        "municipalities": ["Malå", "Norsjö", "Skellefteå"],
    }


@pytest.mark.parametrize("between", [", ", " och ", "; ", " / "])
def test_several_choices_may_be_listed_on_one_line(between):
    content, omissions = import_blocks("Syfte", [["Insatsen ska", f"stödja samverkan{between}Ta fram mål"]])
    assert [guess.split("”")[1] for guess in omissions] == ["stödja samverkan", "Ta fram mål"]
    assert content["purpose"] == {"purposes": ["support_cooperation", "goals_and_guidelines"]}


@pytest.mark.parametrize(
    ("title", "block", "message"),
    [
        ("Fler frågor", [["Metod", "☒ Metod X\n☒ Annan"]], "Metod. Välj ett av alternativen"),
        ("Fler frågor", [["Metod", "Metod"]], "är inget av alternativen: Metod X; Metod Y"),
        ("Fler frågor", [["Metod", "Metod X eller/och Z"]], "är inget av alternativen"),
        ("Fler frågor", [["Metod", "Metod X och Metod Y"]], "Välj ett av alternativen"),
        ("Fler frågor", [["Färg", "Blå"]], "”Färg”. Frågan eller tabellen finns inte"),
        ("Fler frågor", "ord " * 20, "…”. Texten står utanför"),
        ("Fler frågor", [["Metod\nVälj ett.\nVår egen", ""]], "”Vår egen”. Texten står i frågans"),
        ("Fler frågor", [["Metod", "☐ Metod X\n☐ Annan: IPS"]], "”☐ Annan: IPS” är inte ikryssat"),
        ("Behov och analys", [["Behov"], ["Igen"]], "besvarad två gånger"),
        ("Behov och analys", [["Analys"], ["Om 19811218-9876"]], "personnummer"),
        ("Insatsen", [["Startdatum", "till våren"]], "Insatsen: Startdatum."),
        ("Insatsen", [["Ansökan gäller", "Förlängning"]], "inget av alternativen"),
        ("Risker", [["Risk", "Åtgärd"], ["Ihopslagen"]], "rad 1. Raden har fler eller färre"),
        ("Budget", [COSTS, ["Personal", "", "", "", "5"]], "”År eller fas” saknas"),
        ("Budget", [COSTS, ["Personal", "", "", "lång" * 20, "5"]], "Budget: Kostnader."),
        ("Budget", [YEARS, ["2017", "1"], ["2017", "2"]], "Budget: Söks av förbundet."),
    ],
)
def test_unreadable_answer_is_reported_and_rest_is_imported(title, block, message):
    content, [omission] = import_blocks("Behov och analys", [["Behov"], ["Stort"]], title, block)
    assert content == {"need": {"need": "Stort"}}
    assert message in omission


def test_an_answer_never_throws_out_an_earlier_one_that_it_disagrees_with():
    content, [omission] = import_blocks("Målgrupp", [["Ålder från", "30 år"]], target_group={"age_to": 29})
    assert content == {}
    assert "går inte ihop med det som redan står" in omission


def test_costs_get_a_column_for_each_period_and_sums_are_not_costs():
    rows = [
        ["personal", "Coach", "Förbundet", "2017", "120 tkr"],
        ["Personal", "Coach", "Förbundet", "2018", "1 000,50 kr"],
        ["", "", "", "", ""],
        ["", "Summa", "", "", "121 000,50"],
    ]
    content, omissions = import_blocks("Budget", [COSTS, *rows])
    [cost] = content["budget"]["costs"]
    assert (cost["category"], cost["financier"], len(omissions)) == ("staff", "association", 1)
    assert "”Summa” (121 000,50)" in omissions[0]
    assert cost["amounts"] == {"2017": 12_000_000, "2018": 100_050}


@pytest.mark.parametrize(("block", "code"), [("Vi söker 5 kr.", "paper.not_the_form"), ([YEARS], "paper.empty")])
def test_another_document_and_an_empty_form_are_refused(block, code):
    with pytest.raises(DomainError) as refused:
        import_blocks("Budget", block)
    assert refused.value.code == code


def test_a_cost_without_a_known_kind_keeps_its_amount():
    kinds = {"Personal": "Coach", "": "Chef", "Fika": ""}
    rows = [[kind, text, "", "2017", "100"] for kind, text in kinds.items()]
    content, omissions = import_blocks("Budget", [COSTS, *rows])
    costs = [(cost["category"], cost["text"]) for cost in content["budget"]["costs"]]
    assert costs == [("staff", "Coach"), ("staff", "Chef"), ("other", "Fika")]
    assert "Raden är med, som ”Övrigt”" in omissions[-1]


@pytest.mark.parametrize(
    ("title", "block"),
    [
        ("Behov och analys", [["Behov"], ["Många ord. " * 1000]]),
        ("Insatsen", [["Insatsens namn", "Många ord. " * 100]]),
        ("Risker", [["Risk", "Åtgärd"], ["Många ord. " * 100, "Inget"]]),
        ("Budget", [COSTS, ["Personal", "Många ord. " * 100, "", "2017", "5"]]),
    ],
)
def test_too_long_answer_is_truncated_and_blocks_submission(title, block):
    content, [omission] = import_blocks(title, block)
    assert "Många ord. Många ord." in str(content)
    assert "Början är med" in omission
    lacks = check_application(TailoredForm(), content, today=date(2017, 2, 1), continues_grant=False)
    assert [lack.level for lack in lacks if lack.code == "cut"] == ["error"]


def test_a_cost_that_is_called_a_sum_but_is_none_is_kept():
    rows = [["Personal", "Coach", "", "2017", "100"], ["", "Total rehab", "", "2017", "4 500"]]
    content, _ = import_blocks("Budget", [COSTS, *rows])
    assert [cost["amounts"]["2017"] for cost in content["budget"]["costs"]] == [100_00, 4_500_00]


@pytest.mark.parametrize(
    ("typed", "chosen", "listed"), [("5", None, 1), ("1", None, 1), ("50", "50 eller fler", 1), ("10-49", "10–49", 0)]
)
def test_a_number_picks_an_alternative_whole_or_not_at_all(typed, chosen, listed):
    size = CustomQuestion("Antal", FieldType.CHOICE, choices=("Färre än 10", "10–49", "50 eller fler"))
    pages = list_printed_pages(TailoredForm(custom_questions=((MORE, size),)), [])

    brought = parse_filled_form(pages, ["Fler frågor", [["Antal", typed]]], blank=[], before={})

    assert (brought.content.get(MORE, {}).get(size.name), len(brought.left)) == (chosen, listed)


def test_the_answers_are_what_word_shows_and_the_rest_is_listed():
    def box(question, *runs):
        return xml.table([xml.paragraph(xml.run(question))], [xml.paragraph(*runs)])

    struck, hidden = xml.run("60 ", "<w:strike/>"), xml.run(" Internt.", "<w:vanish/>")
    file = xml.word_file(
        xml.paragraph(xml.run("Vi söker 900 000 kr.")),
        xml.paragraph(xml.run("Behov och analys")),
        box("Bakgrund", xml.placeholder("Klicka här.")),
        box("Behov", xml.run("Gäller "), struck, xml.run("40 personer."), hidden),
        box("Analys", xml.text_box("Stödet är splittrat.")),
        footnote="Enligt SCB",
    )

    content, omissions = import_blocks(*read_blocks(file))

    (answers,) = content.values()
    assert list(filter(None, answers.values())) == ["Gäller 40 personer.", "Stödet är splittrat."]
    quotes = [text.split("”")[1] for text in omissions]
    assert quotes == ["Enligt SCB", "Vi söker 900 000 kr.", "60", "Stödet är splittrat."]


def test_a_form_with_the_former_wording_is_read_whole():
    content, left = import_blocks(
        "Organisation",
        "Den organisation som söker och som svarar för pengarna.",
        "Samverkande parter",
        [["Huvudman för insatsen", "Älvby kommun"]],
        [["Slag", "Organisation", "Vad parten bidrar med"], ["Kommun", "Älvby kommun", "Lokal"]],
    )
    assert left == []
    assert content["parties"]["owner"] == "Älvby kommun"
    assert [row["party_type"] for row in content["parties"]["parties"]] == ["municipality"]


def test_an_empty_sum_is_passed_over_and_an_unreadable_one_is_named():
    coach = ["Personal", "Coach", "Förbundet", "2017", "1 000"]
    sums = [["", "Summa", "", "", amount] for amount in ("", "1 eller 2 tusen")]

    content, omissions = import_blocks("Budget", [COSTS, coach, *sums])

    assert [cost["amounts"] for cost in content["budget"]["costs"]] == [{"2017": 100_000}]
    assert omissions
    assert all("rad 3, ”Summa” (1 eller 2 tusen)" in omission for omission in omissions)


def test_what_cannot_be_read_in_the_blank_form_is_no_omission_of_the_applicant():
    logotype = Unread("En bild.")
    filled = [logotype, "Budget", [COSTS, ["Personal", "Coach", "Förbundet", "2017", "1 000"]]]

    assert parse_filled_form(PAGES, filled, blank=[logotype, *BLANK], before={}).left == []


def pack(name, size):
    file = BytesIO()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr(name, bytes(size))
    return file.getvalue()


def test_another_kind_of_archive_has_no_blocks_and_a_huge_one_is_refused():
    assert read_blocks(pack("xl/workbook.xml", 1)) == []
    with pytest.raises(DomainError, match=r"paper\.too_long"):
        read_blocks(pack("word/document.xml", MAX_UNPACKED_MB * 1024**2 + 1))


def test_a_file_with_corrupt_properties_has_no_origin():
    assert read_file_origin(pack("docProps/core.xml", 10)) == Origin("", "", "", "")


def test_a_table_above_the_first_page_and_a_footnote_are_not_compared_as_answers():
    answer = ["Insatsen", [["Insatsens namn", "Steget"]]]

    texts = map_answer_texts(PAGES, [[["Insatsens namn", "Omslag"]], *answer, Unread("En fotnot.")])

    assert list(texts) == ["initiative.name"]
    assert texts == map_answer_texts(PAGES, answer)
