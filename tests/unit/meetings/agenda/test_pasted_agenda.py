"""Pasted lines become headings; numbers that belong to the words stay."""

import pytest

from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.items.heading_words import read_kind
from app.meetings.agenda.domain.items.pasted_agenda import read_agenda

LONG_HEADING = "Samverkan kring personer utan sjukpenninggrundande inkomst"


def split_headings(text):
    return tuple(item.heading for item in read_agenda(text))


@pytest.mark.parametrize(
    ("text", "headings"),
    [
        (" \n\t\n•", ()),
        ("Budget\r\n\r\n  Ny   lokal ", ("Budget", "Ny lokal")),
        ("•\tBudget\n· Lokal", ("Budget", "Lokal")),
        ("Ärendeförteckning Sida\nBudget... 3\nLokal (2027/12) 4\nEtapp 2", ("Budget", "Lokal (2027/12)", "Etapp 2")),
        ("Budget (utkast, 5 min)", ("Budget (utkast)",)),
        ("2027-02-05\n§1Budget\n§2 Avslutning kl. 15.00", ("Budget", "Avslutning")),
        ("§ 1 Avtal om ny\nLokal ... 4\n§ 2 Budget ... 5 ___", ("Avtal om ny Lokal", "Budget")),
        ("1. Ekonomi\n- Budget, bilaga 2\n- Lokal", ("Ekonomi", "Budget", "Lokal")),
        ("• 1.\r\n  Budget\r\n§ 2 Dnr 2027/12\r\nLokal .... 4", ("Budget", "Lokal")),
        ("1.Budget\n2)Lokal", ("Budget", "Lokal")),
        ("1\tBudget\n2\tny lokal", ("Budget", "ny lokal")),
        ("§ 9 Budget\n§ 10 Lokal\n§ 14 Val", ("Budget", "Lokal", "Val")),
        ("Ekonomi\n5. Budget\n5.1 Ram\n6) 2027 års plan", ("Ekonomi", "Budget", "Ram", "2027 års plan")),
    ],
)
def test_each_line_is_a_heading_without_its_list_mark(text, headings):
    assert split_headings(text) == headings


@pytest.mark.parametrize(
    "lines",
    [
        ("3 Nya insatser",),
        ("3 Nya insatser", "2 Remisser"),
        ("2 Remisser", "2 Ansökningar"),
        ("3 nya insatser", "10 år av samverkan"),
        ("2026 års bokslut", "2027 års budget"),
        ("1 000 kr till kansliet", "2 000 kr till gruppen"),
        ("- 120 000 kr", "Budget"),
    ],
)
def test_leading_numbers_are_kept_when_not_list_numbering(lines):
    assert split_headings("\n".join(lines)) == lines


def test_marks_are_read_and_other_text_is_kept():
    text = (
        "Dagordning\r\nBeslutsärenden\r\n§\xa012\tRapport om hyran\tEva Ek\tBilaga 2\t15 min\r\n"
        "Informationsärenden\r\n§ 13 Lokalen ........ 4\r\n13 a) Nycklar – beslut\r\n"
        "§ 14 10.15 Resan (föredragande: Bo Alm)\r\nVi åker tåg.\r\nMötet avslutas"
    )

    rent, premises, keys, trip, close = read_agenda(text)

    assert (rent.heading, rent.kind, rent.presenter) == ("Rapport om hyran", "decision", "Eva Ek")
    assert (rent.minutes, rent.notes) == (15, [])
    assert (premises.heading, premises.kind) == ("Lokalen", "information")
    assert (keys.heading, keys.kind, keys.subordinate) == ("Nycklar", "decision", True)
    assert (trip.heading, trip.clock, trip.presenter, trip.notes) == ("Resan", "10.15", "Bo Alm", ["Vi åker tåg."])
    assert close.standing == "closing"


@pytest.mark.parametrize(
    ("between", "last", "headings"),
    [
        ("Lokal\nResa", 8, ("Budget", "Lokal", "Resa", "Avtal")),
        ("Lokal\nResa", 7, ("Budget", "Avtal")),
        ("Ramen är oförändrad.", 7, ("Budget", "Avtal")),
        ("Bilaga 2", 7, ("Budget", "Avtal")),
    ],
)
def test_headings_that_fill_a_gap_in_the_numbers_are_items(between, last, headings):
    assert split_headings(f"5. Budget\n{between}\n{last}. Avtal") == headings


@pytest.mark.parametrize(
    ("heading", "standing"),
    [
        ("Upprop och val av justerare", "attesters"),
        ("Styrelsens öppnande", "opening"),
        ("Budget och dagordning", "none"),
    ],
)
def test_a_standing_item_is_found_after_a_formality(heading, standing):
    assert [item.standing for item in read_agenda(heading)] == [standing]


@pytest.mark.parametrize(
    "heading", ["Avslutning av projektet", "Budgetjustering", "Öppnande av mottagningen", "Mottagningens öppnande"]
)
def test_a_matter_is_not_taken_for_a_standing_item(heading):
    assert [(item.standing, item.kind) for item in read_agenda(heading)] == [("none", "decision")]


def test_the_next_meeting_and_courses_are_information():
    items = read_agenda("Kurser och konferenser\nNästa möte\nNästa möte flyttas")

    assert [item.kind for item in items] == ["information", "information", "decision"]


def test_a_follow_up_of_the_initiatives_is_information():
    assert read_kind("uppföljning av insatser") is ItemKind.INFORMATION


def test_a_wrapped_line_continues_the_heading_note_or_att_sats_above():
    lease, budget = read_agenda(
        "1. Avtal om\nny lokal\nHyran höjs\nfrån april:\n- Kontoret\n- Förrådet\n"
        "2. Budget\nFörslag till beslut:\natt anta budgeten\nför nästa år"
    )

    assert (lease.heading, lease.notes) == ("Avtal om ny lokal", ["Hyran höjs från april:", "– Kontoret", "– Förrådet"])
    assert budget.clauses[-1] == "anta budgeten för nästa år"


def test_the_tenth_sub_number_is_not_a_time():
    last = read_agenda("9. Rapporter\n9.9 Hyran\n9.10 Resan")[-1]

    assert (last.heading, last.clock, last.subordinate) == ("Resan", "", True)


def test_a_kind_above_lettered_lines_is_their_item():
    items = read_agenda("Informationsärenden\na) Hyran")

    assert [(item.heading, item.subordinate) for item in items] == [("Informationsärenden", False), ("Hyran", True)]


def test_a_kind_may_stand_before_the_heading():
    assert [(item.heading, item.kind) for item in read_agenda("Information: Hyran")] == [("Hyran", "information")]


def test_a_cell_that_contradicts_an_earlier_one_is_kept_as_a_note():
    (item,) = read_agenda("Hyran\tInformation\tBeslut\t10 min\t15 min")

    assert (item.kind, item.minutes, item.notes) == ("information", 10, ["Beslut", "15 min"])


def test_a_line_that_is_far_too_long_is_not_searched_for_marks():
    line = "Hyran, " * 100 + "10 min"

    assert [(item.heading, item.minutes) for item in read_agenda(line)] == [(line, None)]


@pytest.mark.parametrize("bullet", ["\uf0d8\t", "\uf0fc ", "\ue000", "➢ ", "► ", "✓\t"])
def test_any_symbol_is_a_bullet(bullet):
    items = read_agenda(f"5. Aktuellt\n{bullet}Lokaler\n{bullet}Älvby \uf0e0 Nordvik")

    assert [(item.heading, item.subordinate) for item in items[1:]] == [("Lokaler", True), ("Älvby – Nordvik", True)]


@pytest.mark.parametrize("label", ["\nBilaga 2 \nBilaga 3", "\nBilagor 2–4", "\nBil. 2a", "\tBilaga 2, Bilaga 3"])
def test_the_annex_column_is_dropped_but_not_a_wrapped_citation(label):
    item, _ = read_agenda(
        f"5. Hyran\nHyran höjs.{label}\nFörslag till beslut:\natt godta den enligt\nbilaga 2\n6. Resan"
    )

    assert (item.notes, item.clauses[-1]) == (["Hyran höjs."], "godta den enligt bilaga 2")


@pytest.mark.parametrize("outer", ["{} ", "{}\t", "§ {} ", "{}. "])
@pytest.mark.parametrize("inner", ["{}. ", "  {})\t"])
@pytest.mark.parametrize(
    ("lead", "att"), [("Förslag till beslut\n", ""), ("Styrelsen beslutar att\n", ""), ("", "Att ")]
)
def test_numbered_proposals_are_kept_apart_from_numbered_items(outer, inner, lead, att):
    headings = ["Budget", "Lokal", "Avtal"]
    proposal = f"{lead}{inner.format(1)}{att}anta planen från\n15 mars\n{inner.format(2)}{att}sprida den\n"
    text = "".join(f"{outer.format(number)}{heading}\n{proposal}" for number, heading in enumerate(headings, 1))

    assert [(item.heading, item.notes, [*filter(None, item.clauses)]) for item in read_agenda(text)] == [
        (heading, [], ["anta planen från 15 mars", "sprida den"]) for heading in headings
    ]


def test_a_numbered_list_that_is_no_proposal_stays_text():
    items = read_agenda("1 Lokal\nVi har sett två:\n1. Kvarnen\n2. Magasinet\n2 Avtal")

    assert [item.notes for item in items] == [["Vi har sett två:", "1. Kvarnen", "2. Magasinet"], []]


def test_a_date_above_the_agenda_does_not_swallow_it():
    assert split_headings("24 februari\n1. Budget\n2. Lokal") == ("24 februari", "Budget", "Lokal")


@pytest.mark.parametrize(
    ("text", "heading", "clauses"),
    [
        ("Hyran\natt godta avtalet", "Hyran", ["godta avtalet"]),
        ("Hyran\nDen höjs.\natt godta avtalet", "Hyran", ["godta avtalet"]),
        ("Hyran\nFörslag till beslut: att godta avtalet", "Hyran", ["godta avtalet"]),
        ("Hyran\nVärden har meddelat\natt den höjs.", "Hyran", []),
        (f"{LONG_HEADING}\natt uppdra åt gruppen att utreda", LONG_HEADING, ["uppdra åt gruppen att utreda"]),
        ("Fråga om\natt flytta", "Fråga om att flytta", []),
    ],
)
def test_an_att_sats_needs_no_lead_in_on_a_line_of_its_own(text, heading, clauses):
    item, _ = read_agenda(f"5. {text}\n6. Resan")

    assert (item.heading, list(filter(None, item.clauses))) == (heading, clauses)


@pytest.mark.parametrize("start", ["5. ", "5. Information\n• "])
def test_wrapped_lines_are_joined_and_make_no_proposal(start):
    heading = "Den nya myndigheten har under våren fått ett uppdrag av regeringen"
    text = f"{start}{heading}\natt granska förbunden.\nDet sker i samråd med\nRegionens IT-\nenhet.\n6. Resan"

    item = read_agenda(text)[-2]

    assert (item.clauses, item.notes) == ([], ["Det sker i samråd med Regionens IT-enhet."])


@pytest.mark.parametrize("repeated", ["upprop och ", "bilaga 1 ", "." * 40])
def test_a_line_that_repeats_itself_is_read_to_its_end(repeated):
    line = repeated * 2000 + "x"

    assert [item.heading for item in read_agenda(line)] == [line]


def test_a_bulleted_att_sats_joins_the_proposal_above_it():
    (item,) = read_agenda("1. Budget\natt anta budgeten\n• att följa upp den")
    assert item.clauses == ["anta budgeten", "följa upp den"]


def test_indented_headings_that_are_numbered_in_another_style_are_sub_items():
    items = read_agenda("4. Ekonomi\n    1) Budget\n    2) Bokslut")
    assert [(item.heading, item.subordinate) for item in items] == [
        ("Ekonomi", False),
        ("Budget", True),
        ("Bokslut", True),
    ]


def test_quantities_that_happen_to_rise_stay_in_their_headings():
    assert split_headings("3 nya insatser\n10 SUS-platser") == ("3 nya insatser", "10 SUS-platser")


def test_a_line_that_names_the_presenter_belongs_to_the_item_above():
    (item,) = read_agenda("1. Budget\nFöredragande: Ada Ek")
    assert (item.heading, item.presenter, item.notes) == ("Budget", "Ada Ek", [])


@pytest.mark.parametrize(
    "proposal",
    [
        "Förslag till beslut:\natt anta den",
        "Styrelsen föreslås besluta\natt anta den",
        "att anta den",
        "Förslag till beslut: Styrelsen beslutar att anta den",
    ],
)
def test_an_unnumbered_agenda_is_read_like_a_numbered_one(proposal):
    def read(*numbers):
        text = f"{numbers[0]}Resepolicy\nPolicyn är från 2019.\n{proposal}\n{numbers[1]}Attestordning\n{proposal}"
        return [(item.heading, item.notes, [*filter(None, item.clauses)]) for item in read_agenda(text)]

    expected = [("Resepolicy", ["Policyn är från 2019."], ["anta den"]), ("Attestordning", [], ["anta den"])]
    assert read("", "") == read("5. ", "6. ") == expected


@pytest.mark.parametrize("att", ["att", "Att"])
@pytest.mark.parametrize("heading", ["Ändring av delegationsordning m.m.", "Ny delegationsordning."])
def test_the_line_before_the_next_att_sats_is_a_heading_whatever_it_ends_with(att, heading):
    items = read_agenda(f"Budget 2027\n{att} fastställa budgeten\n{heading}\n{att} anta den nya ordningen")

    assert [(item.heading, item.clauses) for item in items] == [
        ("Budget 2027", ["fastställa budgeten"]),
        (heading, ["anta den nya ordningen"]),
    ]


def test_only_a_whole_sentence_before_an_att_sats_is_the_text_of_the_heading_above():
    lines = [
        "Ansökan om medfinansiering, Ny kurs",
        "Konferens i Malmö.",
        "att anmäla två ledamöter",
        "Ny hemsida m.m.",
        "Vi behöver en ny hemsida.",
        "att upphandla en hemsida",
    ]

    assert [(item.heading, item.notes, item.clauses) for item in read_agenda("\n".join(lines))] == [
        (lines[0], [], []),
        (lines[1], [], ["anmäla två ledamöter"]),
        (lines[3], [lines[4]], ["upphandla en hemsida"]),
    ]


def test_a_wrapped_sentence_is_the_text_of_the_heading_above():
    text = "Förbundschefen redovisar en sammanfattning av mötet med lokala\nsamverkansgruppen."

    (item,) = read_agenda(f"Avtal\n{text}\natt godkänna avtalet")

    assert (item.heading, item.notes, item.clauses) == ("Avtal", [text.replace("\n", " ")], ["godkänna avtalet"])
