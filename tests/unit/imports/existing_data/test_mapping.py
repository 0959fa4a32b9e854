"""Readers suggest what columns and statuses mean, and account for every filled cell."""

import json
from datetime import date

import pytest

from app.imports.existing_data.domain import drafts
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import Source, SourceFormat, build_table, comparison_key
from app.imports.existing_data.domain.stored_source import dump_source, load_source
from app.imports.existing_data.services import KINDS
from app.imports.existing_data.services.file_reader import read_file, read_source
from tests.factories.moving import DATA, KIND_OF_FOLDER, read_pasted_text

CONTEXT = Context("Samordningsförbundet Björkådalen", today=date(2025, 1, 1))


def read(kind, source, **answers):
    source = read_pasted_text(source) if isinstance(source, str) else source
    answers = {comparison_key(text): meaning for text, meaning in answers.items()}
    return read_source(source, CONTEXT, KINDS[kind], answers)


def workbook(**sheets):
    tables = (build_table((row.split(";") for row in text.split("\n")), name) for name, text in sheets.items())
    return Source("fil", SourceFormat.WORKBOOK, tuple(tables))


def granted(reading):
    initiatives = reading.kind.as_json(reading.rows)["initiatives"]
    return {entry["name"]: entry["kronor_by_year"] for entry in initiatives}


def unread_kronor(reading):
    return [entry.as_json()["kronor"] for entry in reading.unread]


def unanswered(reading):
    return [choice.text for choice in reading.choices if not choice.meaning]


def warnings(reading):
    marks = [text for top in reading.rows for row in top.with_children() for text in row.doubts.values()]
    return [*marks, *reading.unread, *(choice.doubt for choice in reading.choices if choice.doubt)]


@pytest.mark.parametrize(
    ("columns", "kronor", "unread"),
    [
        ("Total kostnad 2026;Förbundets andel 2026", {"2026": 200_000}, [100_000]),
        ("VT 2026;HT 2026", {"2026": 300_000}, []),
        ("Beviljat 2025;Äskat 2026", {"2025": 100_000}, [200_000]),
        ("Budget 2026;Önskemål 2027", {"2026": 100_000}, [200_000]),
        ("2026;Belopp sökt", {"2026": 100_000}, [200_000]),
    ],
)
def test_only_columns_known_to_be_granted_are_preselected(columns, kronor, unread):
    reading = read("initiatives", f"Insats;Ägare;{columns}\nBron;Af;100 000;200 000")

    assert (granted(reading), unread_kronor(reading)) == ({"Bron": kronor}, unread)


def test_a_person_overrides_the_suggestions():
    text = "Insats;Ägare;Budget 2026;Löner 2026;Lokal 2026\nBron;Af;90 000;50 000;8 000"

    reading = read("initiatives", text, budget2026="none", löner2026="2026", lokal2026="Beviljat 2026")

    assert (granted(reading), unread_kronor(reading)) == ({"Bron": {"2026": 58_000}}, [90_000])


def test_a_status_is_granted_only_when_it_is_known_or_answered():
    rows = [
        f"{name};Af;{status};9000"
        for name, status in zip("ABCD", ["Pågår", "Nekad", "Vilande", "vilande"], strict=True)
    ]
    text = "\n".join(["Insats;Ägare;Status;2026", *rows])

    assert list(granted(read("initiatives", text))) == ["A"]
    assert unanswered(read("initiatives", text)) == ["Vilande"]
    assert list(granted(read("initiatives", text, vilande="yes", pågår="no"))) == ["C", "D"]


@pytest.mark.parametrize(
    ("source", "names", "expected_unanswered"),
    [
        ("Insats;Ägare;2026\nBeviljade\nA;Af;9000\nVäntar\nB;Af;8000", ["A"], ["Väntar"]),
        ("Insats;Ägare;2026\nUnga\nA;Af;9000", ["A"], ["Unga"]),
        ("Insats;Ägare;2026;Beslut\nA;Af;9000;2025-01-02\nB;Af;8000;Bordlagd 2025-01-02", ["A"], []),
        ("Insats;Ägare;2026;Utgång\nA;Af;9000;Bifall\nB;Af;8000;Avskriven", ["A"], ["Avskriven"]),
        (workbook(Stegen="Insats;Ägare;2026\nStegen;Af;9000", Utbetalt="Insats;Ägare;2026\nB;Af;8000"), ["Stegen"], []),
        (workbook(Blad1="Insats;Ägare;2026\nA;Af;9000", Idéer="Insats;Ägare;2026\nB;Af;8000"), ["A", "B"], ["Idéer"]),
    ],
)
def test_headings_sheets_and_decisions_are_statuses_too(source, names, expected_unanswered):
    reading = read("initiatives", source)

    assert (list(granted(reading)), unanswered(reading)) == (names, expected_unanswered)


@pytest.mark.parametrize(
    ("last", "names", "is_marked"),
    [
        ("Summa;;30 000", "AB", False),
        ("Hela ramen;;30 000", "AB", False),
        (";;30 000", "AB", False),
        ("Summa;;31 000", "AB", True),
        ("Kvar;;5 000", "AB", True),
        ("C;Af;30 000", "ABC", False),
        ("Total rehab;Af;20 000", ["A", "B", "Total rehab"], False),
    ],
)
def test_a_row_is_a_sum_because_it_adds_up(last, names, is_marked):
    reading = read("initiatives", f"Insats;Ägare;2026\nA;Af;10 000\nB;Fk;20 000\n{last}")

    assert (list(granted(reading)), bool(warnings(reading))) == (list(names), is_marked)


def test_another_amount_on_a_second_sheet_is_marked():
    head = "Insats;Ägare;2026\n"

    (row,) = read("initiatives", workbook(Blad1=f"{head}A;Af;9000", Blad2=f"{head}A;Af;8000")).rows

    assert ([amount["ore"] for amount in row.children], list(row.doubts)) == ([900_000], [""])


def test_a_sheet_with_other_names_is_listed_until_it_is_mapped():
    source = workbook(
        Nu="Dnr;Datum;In/Ut;Ärende\n2025/1;2025-02-03;Uppr;Budget",
        Förr="Beteckning;När;Väg;Vad\n2024/1;2024-02-05;Uppr;Val",
    )
    answers = {"beteckning": "number", "när": "Datum", "väg": "direction", "vad": "heading"}

    assert [entry.where for entry in read("register", source).unread] == ["Förr, rad 1–2"]
    mapped = read("register", source, **answers)
    assert [row["number"] for row in mapped.rows[1:]] == ["2024/1", "2025/1"]
    assert mapped.unread == []


def test_a_role_and_a_remark_are_mapped_once():
    text = "Namn;Uppdrag;Anm\nEva Ek;Bisittare;\nBo Alm;Bisittare;Flyttade i juni"

    assert unanswered(read("people", text)) == ["Bisittare", "Flyttade i juni"]
    rows = read("people", text, bisittare="Ersättare", flyttadeijuni="former").rows
    assert [(row["role"], row.left_out) for row in rows] == [("substitute", False), ("substitute", True)]


@pytest.mark.parametrize(("mark", "unread"), [("S", []), ("KD", []), ("MP", []), ("XY", ["XY"])])
def test_every_party_after_a_name_is_passed_over(mark, unread):
    reading = read("people", f"Namn;Uppdrag\nEva Ek ({mark});Ledamot")

    assert [cell.text for entry in reading.unread for cell in entry.cells] == unread


def test_a_second_list_beside_the_first_is_listed():
    reading = read("people", "Namn;E-post;Namn;E-post\nEva Ek;eva@ek.example;Bo Alm;bo@alm.example")

    assert [cell.text for entry in reading.unread for cell in entry.cells] == ["Bo Alm", "bo@alm.example"]


@pytest.mark.parametrize(
    ("title", "is_taken", "is_marked"),
    [
        ("Styrelsemöte Brf Eken", False, True),
        ("Styrelsemöte i föreningen", True, True),
        ("Extra styrelsemöte Björkådalen", True, False),
    ],
)
def test_a_title_that_says_more_than_the_board_is_asked_about(title, is_taken, is_marked):
    text = f"Ämne;Datum;Tid;Plats\nStyrelsemöte;2026-02-10;9-12;Här\n{title};2026-05-10;9-12;Här"

    row = read("calendar", text).rows[-1]

    assert (not row.left_out, bool(row.doubts)) == (is_taken, is_marked)
    assert not read("calendar", text, **{title: "ours"}).rows[-1].left_out


@pytest.mark.parametrize(
    ("days", "expected"),
    [
        (["19 september", "21 november", "13 februari"], ["2031-09-19", "2031-11-21", "2032-02-13?"]),
        (["21 november", "19 september", "13 februari"], ["2031-02-13", "2031-09-19", "2031-11-21"]),
        (["13 februari", "21 november", "11 april"], ["2031-02-13", "2031-11-21", "2032-04-11?"]),
    ],
)
def test_a_day_without_a_year_follows_its_neighbours(days, expected):
    text = "\n".join(["Möten 2031", *(f"{day} kl 9-12 Styrelsemöte, Kansliet" for day in days)])

    rows = read("calendar", text).rows

    assert [f"{row['held_on']}{'?' * bool(row.doubts)}" for row in rows] == expected


@pytest.mark.parametrize(
    ("kind", "source"),
    [
        ("initiatives", "Insats;Ägare;2026\nA;Af;9000\nB (avslag);Af;8000"),
        ("initiatives", "Insats;Ägare;2026;Beviljad?\nA;Af;9000;Ja\nB;Af;8000;Nej"),
        ("initiatives", "Insats;Ägare;2026;Beviljad\nA;Af;9000;x\nB;Af;8000;"),
        ("calendar", "Datum;Tid;Plats;Status\n2026-03-12;9-12;Här;\n2026-04-12;9-12;Här;Inställt"),
        ("people", "Namn;Uppdrag\nEva Ek;Ledamot\nBo Alm (avgått);Ledamot"),
    ],
)
def test_a_row_that_says_no_is_left_out(kind, source):
    assert [row.left_out for row in read(kind, source).rows] == [False, True]


@pytest.mark.parametrize(
    ("kind", "source", "expected_unanswered"),
    [
        ("people", "Namn;Uppdrag\nEva Ek;Ledamot\nBo Alm;F.d. ledamot", "F.d."),
        ("people", "Namn;Uppdrag\nEva Ek;Ledamot\nHar lämnat oss\nBo Alm;Ledamot", "Har lämnat oss"),
        ("people", workbook(Blad1="Namn;Roll\nEva Ek;Ledamot", Förr="Namn;Roll\nBo Alm;Ledamot"), "Förr"),
        ("calendar", workbook(Styrelsen="Datum;Tid\n2026-03-12;9-12", NNS="Datum;Tid\n2026-04-12;9-12"), "NNS"),
    ],
)
def test_words_around_a_row_that_are_not_understood_are_asked_about(kind, source, expected_unanswered):
    reading = read(kind, source)

    assert unanswered(reading) == [expected_unanswered]
    assert ["" in row.doubts for row in reading.rows] == [False, True]


def test_a_corrected_amount_follows_its_column_to_another_year():
    groups, text = KINDS["initiatives"].by_name, "Insats;Ägare;2026;2027\nA;Af;9000;8000"
    before, after = (
        [drafts.serialize_row(groups, row) for row in read("initiatives", text, **answers).rows]
        for answers in ({}, {"2026": "2027", "2027": "2028"})
    )
    typed = {"0": drafts.RowCorrection({}, None), "0-1": drafts.RowCorrection({"ore": "8500"}, None)}
    edited = [drafts.apply_corrections(groups, before[0], "0", typed)]

    rows = [drafts.deserialize_row(groups, row) for row in drafts.carry_over_corrections(before, edited, after)]

    assert KINDS["initiatives"].totals(rows) == {2027: 900_000, 2028: 850_000}
    assert drafts.list_orphans(before, edited, []) == [(before[0], edited[0])]


def test_corrections_survive_a_new_mapping():
    text = "Insats;Ägare;2025;Plan 2026\nA;Af;9000;8000\nB;Af;7000;6000"
    groups = KINDS["initiatives"].by_name
    before, after = (
        [drafts.serialize_row(groups, row) for row in read("initiatives", text, **answers).rows]
        for answers in ({}, {"plan2026": "2026"})
    )
    typed = {
        "0": drafts.RowCorrection({"owner": "Fk"}, None),
        "0-0": drafts.RowCorrection({"ore": "9500"}, None),
        "1": drafts.RowCorrection({}, left_out=True),
    }
    edited = [drafts.apply_corrections(groups, row, str(n), typed) for n, row in enumerate(before)]

    rows = [drafts.deserialize_row(groups, row) for row in drafts.carry_over_corrections(before, edited, after)]

    assert KINDS["initiatives"].totals(rows) == {2025: 950_000, 2026: 800_000}
    assert rows[0]["owner"] == "Fk"


LISTS = [p for p in sorted(DATA.glob("[1345]-*/*")) if p.suffix != ".json"]


@pytest.mark.parametrize("path", LISTS, ids=lambda path: path.name)
def test_a_stored_source_reads_the_same(path):
    kind = KINDS[KIND_OF_FOLDER[path.parent.name[0]]]
    first = read_file(path.name, path.read_bytes(), CONTEXT, kind)

    source = load_source(json.loads(json.dumps(dump_source(first.source))))

    again = read_source(source, CONTEXT, kind, {})
    assert (again.rows, again.choices, again.unread) == (first.rows, first.choices, first.unread)


def test_a_tables_only_money_is_suggested_as_granted_and_marked():
    reading = read("initiatives", "Insats;Ägare;Pott 2026;Pott 2027\nBron;Af;100 000;200 000")

    assert granted(reading) == {"Bron": {"2026": 100_000, "2027": 200_000}}
    assert warnings(reading)


def test_an_unread_column_that_ends_with_its_sum_is_not_counted_twice():
    text = "Insats;Ägare;Beviljat 2026;Sökt 2026\nA;Af;9000;10 000\nB;Af;8000;20 000\nC;Af;7000;30 000"

    assert unread_kronor(read("initiatives", text)) == [30_000]


def test_an_application_that_the_text_says_was_refused_is_left_out():
    text = "Bron, Björkå kommun. 2026-01-01–2026-12-31. Ansökan om 90 000 kr avslogs."

    assert [(row["name"], row.left_out) for row in read("initiatives", text).rows] == [("Bron", True)]


def test_a_day_that_was_turned_into_a_meeting_stays_one_after_a_new_mapping():
    groups = KINDS["calendar"].by_name
    before, edited = (
        [drafts.serialize_row(groups, row) for row in read("calendar", f"2026-02-13 {title} kl 9-12").rows]
        for title in ("Presidiet", "Styrelsemöte")
    )

    assert (before[0]["group"], edited[0]["group"]) == ("other", "meeting")
    assert drafts.carry_over_corrections(before, edited, before) == edited


def test_an_answer_for_all_stays_within_its_own_list():
    groups = KINDS["people"].by_name
    text = "Namn;Organ\nEva Ek;Arbetsutskottet\nBo Alm;Arbetsutskottet\nIda Lind;Styrelsen"
    rows = [drafts.serialize_row(groups, row) for row in read("people", text).rows]
    answered = rows[0] | {"values": rows[0]["values"] | {"role": "regular"}}

    filled = drafts.fill_shared_answers(groups, rows, answered)

    assert [row["values"]["role"] for row in filled] == ["regular", "regular", ""]


def test_a_status_that_says_that_somebody_is_seated_casts_no_doubt():
    reading = read("people", "Namn;Uppdrag;Aktiv\nEva Ek;Ledamot;Ja\nBo Alm;Ledamot;Nej")

    assert [(row.left_out, "" in row.doubts) for row in reading.rows] == [(False, False), (True, True)]
