"""What a § means, who signs, what prose may hold, and what is printed."""

from dataclasses import replace
from datetime import date

import pytest

from app.finance.statements.domain.tables import FailedCheck, MissingInput, PaperKind, Statements
from app.funding.figures.domain import prose, snapshots
from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, DocumentSigner, Row, Table, Unit, WholeDocument
from app.funding.figures.domain.prose import ProseField
from app.reporting.annual_report.domain import outline, progress, states
from app.reporting.annual_report.domain.outline import AnnexKind, Draft, DraftSection
from app.reporting.annual_report.domain.states import DocumentState, Signatory

FIELDS = {
    "resultat": ProseField("resultat", "Årets resultat", "423 486 kr"),
    "eget_kapital": ProseField("eget_kapital", "Eget kapital", "9 kr"),
    "intakter": ProseField("intakter", "Intäkter", None),
}
TABLE = Table("t", "Resultat", ("", "2024"), (Row("r", "Rad", (Cell("1", 100, Unit.ORE),)),))


@pytest.mark.parametrize(
    ("sitting", "answered", "successors_members", "expected"),
    [
        ([1, 2, 3], [1], [], [(2, False), (3, False)]),
        ([1], [1], [], [(2, True), (3, True)]),
        ([1, 4, 5], [1], [], [(4, False), (5, False)]),
        ([1, 4, 6], [], [], [(1, False), (4, False), (3, True)]),
        ([1, 4, 5], [1, 5], ["regionen"], [(4, False)]),
        ([1], [1, 2, 4], ["regionen"], []),
    ],
)
def test_rule_f22_every_seat_awaits_its_holder_or_her_successor(sitting, answered, successors_members, expected):
    members = {1: "kommunen", 2: "regionen", 3: "regionen", 4: "regionen", 5: "regionen", 6: "kommunen"}
    people = {number: Signatory(number, f"Namn {number}", "ledamot", member) for number, member in members.items()}

    awaited = states.list_awaited_signers(
        [people[1], people[2], people[3]], [people[number] for number in sitting], answered, successors_members
    )

    assert [(signer.person_id, signer.has_left) for signer in awaited] == expected


def test_fields_are_filled_however_they_are_typed():
    text = "{{resultat}}, {{ Eget Kapital }}, {{intäkter}} och {{okänt}}"
    assert prose.fill_fields(text, FIELDS) == "423 486 kr, 9 kr, {{intäkter}} och {{okänt}}"
    assert [remark.text for remark in prose.check_prose(f"{text} {{{{resultat}}", FIELDS)] == [
        "Fältet {{okänt}} finns inte. Välj ett fält ur listan.",
        "Det finns inget värde för {{intäkter}} ännu.",
        "”{{resultat}” är inget helt fält. Ett fält har två klamrar på varje sida.",
    ]


@pytest.mark.parametrize("typed", ["1\u00a0200 000 kr", "31%", "30,5 procent", "4,2 Mkr", "500:-"])
def test_a_typed_figure_is_pointed_out_and_stops_nothing(typed):
    (remark,) = prose.check_prose(f"År 2024 blev det {typed}.", FIELDS)
    assert (f": {typed}." in remark.text, remark.stops) == (True, False)


def test_days_and_counts_are_no_typed_figures_and_many_are_cut_short():
    assert prose.check_prose("Den 3 mars 2024 fanns 12 kriterier i § 5.", FIELDS) == []
    assert "4 kr och 2 till." in prose.check_prose(" ".join(f"{n} kr" for n in range(7)), FIELDS)[0].text


def draft(*sections: DraftSection, **computed) -> Draft:
    exhibits = dict.fromkeys(("income_statement", "balance_sheet", "notes"), (TABLE,))
    computed_statements = Statements(PaperKind.ANNUAL, 2024, **{"exhibits": exhibits, "fields": FIELDS} | computed)
    return Draft(sections, computed_statements, None, {}, {})


def test_a_heading_over_nothing_is_left_out():
    document = draft(
        DraftSection(1, "foreword", "Förord", 1),
        DraftSection(2, "administration", "Berättelse", 1),
        DraftSection(3, "balance", "Tom", 2),
        DraftSection(4, "", "Egen", 2, "{{resultat}}"),
    )
    assert document.chapters == (Chapter("Berättelse"), Chapter("Egen", ("423 486 kr",), 2))
    assert document.numbers == {2: "1", 4: "1.1"}
    assert replace(document, sections=document.sections[3:]).chapters[0].level == 1


def test_rule_add_a_failed_check_stops_until_it_is_explained_after_the_notes():
    sections = DraftSection(1, "notes", "Noter", 1), DraftSection(2, "", "Sist", 1, "Text")
    document = draft(*sections, faults=(FailedCheck("k", "ADD", "Summan är 2 och 3.", stops=True),))
    assert [(flaw.text, flaw.stops) for flaw in document.flaws] == [("Summan är 2 och 3.", True)]
    explained = replace(document, explanations={"k": "Det är 1 kr.", "gone": "Gammal."})
    assert explained.flaws == []
    assert explained.chapters[1] == Chapter(outline.EXPLANATIONS_HEADING, ("Summan är 2 och 3. Det är 1 kr.",), 2)
    assert replace(document, explanations={"k": "{{fel}}"}).flaws[0].stops


def test_missing_books_cannot_be_explained_away():
    document = draft(exhibits={}, lacks=(MissingInput("Bokföringen saknas.", "/bokforing"),))
    explained = replace(document, explanations={"lack:Bokföringen saknas.": "Den kommer."})
    assert [(flaw.stops, flaw.href) for flaw in explained.flaws] == [(True, "/bokforing")]
    assert draft(exhibits={}).flaws[0].text == "Resultaträkning går inte att räkna fram."


def test_empty_annex_gives_warning():
    document = replace(draft(), annexes={AnnexKind.SOCIAL: (), AnnexKind.SCORECARD: (Chapter("Styrkort"),)})
    assert [flaw.stops for flaw in document.flaws] == [False]
    assert document.annexed == (Chapter("Styrkort"),)


def test_a_section_is_not_moved_past_an_end():
    assert outline.move_in_order([1, 2, 3], 1, -1) == outline.move_in_order([1, 2, 3], 3, 1) == [1, 2, 3]


def test_a_plan_that_is_sent_has_come_to_its_end():
    plan = progress.DocumentProgress(PaperKind.PLAN, DocumentState.ADOPTED, sent=True)
    assert progress.next_step(plan).stage is None


def test_a_frozen_paper_is_read_as_it_was_written_and_only_numbers_count_as_changes():
    chapters = (Chapter("Ett", ("Text", TABLE, Chart(TABLE, (0,), "Staplar"))),)
    paper = WholeDocument("Slag", "Titel", date(2025, 3, 1), chapters, signers=(DocumentSigner("Bo", "Ordf."),))
    assert snapshots.deserialize_document(snapshots.serialize_document(paper)) == paper
    reworded = replace(TABLE, caption="Annan")
    other = replace(TABLE, rows=(Row("r", "Rad", (Cell("2", 200, Unit.ORE),)),))
    assert snapshots.list_changed_tables([TABLE], [reworded]) == []
    assert snapshots.list_changed_tables([TABLE], [other]) == ["Resultat"]


def test_a_unit_after_a_field_is_printed_once_and_single_braces_are_pointed_out():
    text = "{{resultat}} kr, {{resultat}} kronor, {{resultat}} kring {{intäkter}} kr"
    assert prose.fill_fields(text, FIELDS) == "423 486 kr, 423 486 kr, 423 486 kr kring {{intäkter}} kr"
    assert prose.fill_fields("{{resultat}} %", FIELDS) == "423 486 kr %"
    (remark,) = prose.check_prose("{resultat} och {annat}", FIELDS)
    assert (remark.text.startswith("”{resultat}” är inget helt fält"), remark.stops) == (True, True)


def test_a_whole_that_the_field_names_already_is_pointed_out():
    known_fields = {**FIELDS, "andel": ProseField("andel", "", "90 % av kostnaderna")}
    (remark,) = prose.check_prose("{{andel}} av allt och {{resultat}} av det", known_fields)
    assert ("blir ”90 % av kostnaderna”" in remark.text, remark.stops) == (True, False)
