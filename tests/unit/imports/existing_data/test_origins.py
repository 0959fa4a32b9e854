"""Every value names its cell, and all else in a file is listed as unread.

``IMPORT_SEEDS=2000`` draws more files.
"""

import os
import random
import re
from dataclasses import replace
from datetime import date

import pytest

from app.imports.existing_data.domain import drafts
from app.imports.existing_data.domain.origins import NOT_IN_FILE, Passage, from_cells
from app.imports.existing_data.domain.rows import Context, ImportRow, format_row_fields
from app.imports.existing_data.domain.source import Source, SourceFormat, SourceParagraph, build_table
from app.imports.existing_data.services import KINDS
from app.imports.existing_data.services.file_reader import read_source
from tests.unit.imports.existing_data.test_mapping import read, warnings

LIST_KINDS = [name for name, kind in KINDS.items() if not kind.keeps_file]
SEEDS = range(int(os.environ.get("IMPORT_SEEDS", "40")))
MARKER = re.compile("[bcdfgjkmqwxz]{7}")
CLEAN = {
    "people": {
        "Namn": "Eva{} Ek{}", "E-post": "{}@ek.example", "Uppdrag": "Ledamot", "Medlem": "By{} kommun",
    },
    "register": {
        "Dnr": "2024-{n}", "Ärende": "Sak{}", "Datum": "2024-02-03", "In/Ut": "In",
        "Från/Till": "Part{}", "Handling": "Brev{}",
    },
    "initiatives": {"Insats": "Bro{}", "Huvudman": "Part{}", "2025": "{n}7000", "2026": "{n}9000"},
    "calendar": {"Datum": "2026-03-{n}", "Tid": "9-12", "Plats": "Rum{}", "Ämne": "Styrelsemöte"},
}  # fmt: skip
# Columns that a reader knows by name, but may make nothing of
KNOWN = {
    "people": ["Suppleant", "Ledamot", "Befattning", "Mandatperiod", "Ordning", "Nr", "Anm", "Aktiv", "Organ"],
    "register": ["Avsändare", "Mottagare", "Motpart", "Status", "Offentlig", "Löpnr", "Inkom", "Sekretess"],
    "initiatives": ["Inriktning", "Beslut", "Paragraf", "År", "Kommentar", "Period", "Dnr"],
    "calendar": ["Slutdatum", "Sluttid", "Anmärkning", "Status", "Adress", "Styrelse"],
}


def fill(pattern, generator, number=0):
    return pattern.format(*("".join(generator.choices("bcdfgjkmqwxz", k=7)) for _ in range(2)), n=number)


def make_rows(kind, generator, numbers):
    return [list(CLEAN[kind]), *([fill(p, generator, n) for p in CLEAN[kind].values()] for n in numbers)]


def make_untidy_table(kind, generator, first, name):
    """Return a table with unknown, misused and stray columns, repeated rows and notes."""
    rows = make_rows(kind, generator, sorted(generator.choices(range(first, first + 4), k=4)))
    if generator.random() < 0.2:
        rows[0] = [fill("Okänd{n}", generator, n) for n, _ in enumerate(rows[0])]
    for column in generator.sample([*KNOWN[kind], "Färg", ""], k=generator.randrange(4)):
        at, pattern = generator.randrange(1, len(rows[0]) + 1), generator.choice(["Hus{}", "Bo{} Alm{}"])
        rows[0].insert(at, column)
        for row in rows[1:]:
            row.insert(at, fill(pattern, generator) if generator.random() < 0.7 else "")
    if generator.random() < 0.3 and kind == "people":
        generator.choice(rows[1:])[0] += fill(generator.choice(["\nSiv{} Ås{}", ", {}"]), generator)
    for _ in range(generator.randrange(3)):
        stray = [fill("Hus{}", generator) if generator.random() < 0.3 else "" for _ in rows[0]]
        rows.insert(generator.randrange(2, len(rows) + 1), stray)
    return build_table(rows, name)


def make_untidy_file(kind, seed):
    generator = random.Random(seed)
    form = generator.choice([SourceFormat.WORKBOOK, SourceFormat.WORD])
    blocks = [
        make_untidy_table(kind, generator, 10 + 4 * sheet, f"Blad{sheet}" if form is SourceFormat.WORKBOOK else "")
        for sheet in range(generator.randint(1, 3))
    ]
    if form is SourceFormat.WORD:
        blocks.append(SourceParagraph(fill("Dessutom gäller {} tills vidare.", generator)))
        blocks.append(SourceParagraph(fill("Per{} Ro, ledamot, {} i vår", generator)))
    return Source("fil", form, tuple(blocks))


def list_shown_texts(reading):
    """Yield what is saved, asked about or listed, without looking at any origin."""
    groups = reading.kind.by_name
    for top in reading.rows:
        for row in top.with_children():
            yield from format_row_fields(groups[row.group], row).values()
            yield from row.doubts.values()
            yield "" if drafts.will_be_saved(groups, row) else row.read
    yield from (choice.text for choice in reading.choices if not choice.table)
    yield from (cell.text for entry in reading.unread for cell in entry.cells)


@pytest.mark.parametrize("kind", LIST_KINDS)
def test_every_word_is_saved_asked_about_or_listed_and_every_value_names_its_cell(kind):
    for seed in SEEDS:
        source = make_untidy_file(kind, seed)

        reading = read(kind, source)

        shown = " ".join(list_shown_texts(reading))
        assert [word for word in MARKER.findall(source.text) if word not in shown] == [], f"seed {seed}"
        cells = {cell.origin for table in source.tables for line in table.lines for cell in line.cells}
        rows = (row for top in reading.rows for row in top.with_children())
        for row in (row for row in rows if drafts.will_be_saved(reading.kind.by_name, row)):
            for name, text in format_row_fields(reading.kind.by_name[row.group], row).items():
                origins = row.origins.get(name, ()) if text else NOT_IN_FILE
                named = " ".join(origin.cell.text for origin in origins)
                assert origins, f"seed {seed}, {name}"
                assert all(word in named for word in MARKER.findall(text)), f"seed {seed}, {name}"
                places = {origin.cell.origin for origin in origins if origin.cell.text}
                assert all(place in cells or isinstance(place, Passage) for place in places), f"seed {seed}, {name}"


@pytest.mark.parametrize(("family_name", "unread"), [("Ek Alm", []), ("Ek", ["Alm"]), ("", ["Ek Alm"])])
def test_a_reader_cannot_claim_what_it_does_not_save(family_name, unread):
    table = build_table([["Eva", "Ek Alm"]])
    given, family = table.lines[0].cells
    row = ImportRow(
        "seats",
        {"given_name": "Eva", "family_name": family_name},
        origins={"given_name": from_cells(given), "family_name": from_cells(family), "valid_to": from_cells(family)},
    )
    kind = replace(KINDS["people"], read=lambda *_: [row])

    reading = read_source(Source("fil", SourceFormat.WORD, (table,)), Context(), kind, {})

    assert [cell.text for entry in reading.unread for cell in entry.cells] == unread


@pytest.mark.parametrize("kind", LIST_KINDS)
def test_a_clean_file_gives_no_warning(kind):
    rows = [["Förbundets lista"], *make_rows(kind, random.Random(1), range(10, 16))]

    reading = read(kind, Source("fil", SourceFormat.WORKBOOK, (build_table(rows, "Blad1"),)))

    assert len(reading.rows) >= 6
    assert [*warnings(reading), *reading.remarks] == []


def list_unread(reading):
    return [cell.text for entry in reading.unread for cell in entry.cells]


def list_values(reading, *names):
    return [tuple(row[name] for name in names) for row in reading.rows]


@pytest.mark.parametrize(
    ("columns", "cells", "emails"),
    [
        ("E-post;Suppleant", "eva@ek.example;Bo Alm", ("eva@ek.example", "")),
        ("Suppleant;E-post", "Bo Alm;eva@ek.example", ("eva@ek.example", "")),
        ("E-post;Suppleant;E-post", ";Bo Alm;bo@alm.example", ("", "bo@alm.example")),
        ("Suppleant;E-post suppleant", "Bo Alm;bo@alm.example", ("", "bo@alm.example")),
    ],
)
def test_a_substitute_on_a_members_row_becomes_a_person(columns, cells, emails):
    reading = read("people", f"Namn;Uppdrag;Medlem;{columns}\nEva Ek;Ordförande;FK;{cells}")

    assert list_values(reading, "family_name", "role", "member_organisation", "email") == [
        ("Ek", "chair", "Försäkringskassan", emails[0]),
        ("Alm", "substitute", "Försäkringskassan", emails[1]),
    ]
    assert reading.unread == []


@pytest.mark.parametrize(
    ("text", "names", "unread"),
    [
        ("Namn;Roll;Suppleant\nEva Ek;Ledamot;Bo Alm\nBo Alm;Ersättare;", ["Ek", "Alm"], []),
        ("Namn;Roll;Suppleant\nEva Ek;Ledamot;Bosse", ["Ek"], ["Bosse"]),
        ("Namn;Roll;Ersättare för\nBo Alm;;Eva Ek", ["Alm"], ["Eva Ek"]),
        ("Namn;Roll;Suppleant\nEva Ek;Revisor;Bo Alm", ["Ek"], ["Bo Alm"]),
        ("Eva Ek, ledamot, tel 070-174 06 11, lämnar vid årsskiftet", ["Ek"], ["lämnar vid årsskiftet"]),
    ],
)
def test_what_gives_no_person_or_value_is_listed(text, names, unread):
    reading = read("people", text)

    assert ([row["family_name"] for row in reading.rows], list_unread(reading)) == (names, unread)


LSG = "Lokala samverkansgruppen (LSG)"


def read_group(*headings, groups=(LSG,), **answers):
    table = build_table([["Namn", "Organisation", "E-post"], ["Eva Ek", "FK", "eva@ek.example"]])
    source = Source("fil", SourceFormat.WORD, (*(SourceParagraph(text, heading=True) for text in headings), table))
    context = Context("Förbundet", bodies=("Styrelsen", *groups), groups=groups, today=date(2025, 1, 1))
    return read_source(source, context, KINDS["people"], answers)


@pytest.mark.parametrize("heading", [LSG, "LSG", "Lokala samverkansgruppen:"])
def test_people_under_a_groups_heading_become_its_members(heading):
    reading = read_group(heading)

    assert (list_values(reading, "body", "role", "valid_to"), warnings(reading)) == ([(LSG, "member", None)], [])


@pytest.mark.parametrize(
    ("headings", "options", "seat"),
    [
        (["Styrgruppen"], {}, ("Styrgruppen", None)),
        (["Styrgruppen"], {"styrgruppen": LSG}, (LSG, "member")),
        (["Styrgruppen"], {"styrgruppen": "new"}, ("Styrgruppen", "member")),
        (["Styrgruppen"], {"styrgruppen": "none"}, ("Styrgruppen", None)),
        ([LSG], {"groups": ()}, (LSG, "member")),
        ([LSG, "Kansliet"], {}, (LSG, None)),
        (["Presidiet"], {}, ("Presidiet", None)),
    ],
)
def test_nobody_joins_an_existing_group_by_a_guess(headings, options, seat):
    assert list_values(read_group(*headings, **options), "body", "role") == [seat]


@pytest.mark.parametrize(
    ("title", "answers", "term"),
    [
        ("", {}, (None, date(2027, 3, 31))),
        ("", {"mandatperiod": "/2027-03-31"}, (None, date(2027, 3, 31))),
        ("", {"mandatperiod": "2027-04-01/2031-03-31"}, (date(2027, 4, 1), date(2031, 3, 31))),
        ("", {"mandatperiod": "open"}, (None, None)),
        ("2023-2026", {}, (date(2023, 4, 1), date(2026, 12, 31))),
        ("2027-2030", {"20272030": "calendar"}, (date(2027, 1, 1), date(2030, 12, 31))),
    ],
)
def test_the_term_is_asked_for_once(title, answers, term):
    lines = (f"Styrelsen {title}", "Eva Ek, ledamot, FK, eva@ek.example", "Bo Alm, ersättare, FK, bo@alm.example")
    source = Source("fil", SourceFormat.WORD, tuple(map(SourceParagraph, lines)))

    reading = read_source(source, Context(today=date(2027, 2, 10), term_starts="04-01"), KINDS["people"], answers)

    assert list_values(reading, "valid_from", "valid_to") == [term, term]
    assert (len(reading.choices), warnings(reading)) == (1, [])


def test_a_board_that_is_imported_in_an_election_year_can_sit_until_new_year():
    source = Source("fil", SourceFormat.WORD, (SourceParagraph("Eva Ek, ledamot, FK, eva@ek.example"),))
    context = Context(today=date(2026, 10, 5), term_starts="04-01")

    suggested = read_source(source, context, KINDS["people"], {})
    chosen = read_source(source, context, KINDS["people"], {"mandatperiod": "/2026-12-31"})

    assert list_values(suggested, "valid_to") == [(date(2027, 3, 31),)]
    assert list_values(chosen, "valid_to") == [(date(2026, 12, 31),)]


@pytest.mark.parametrize(
    ("kind", "text", "name", "expected"),
    [
        ("register", "Dnr;Ärende;Datum;I/U\n14-1;A;5/2;Uppr\n14-2;B;6 mars;Uppr", "dated", "2014-02-05 2014-03-06"),
        ("register", "Dnr 2014-01 Budget\n5/2 Uppr: Plan\n6/3 Uppr: Svar", "dated", "2014-02-05 2014-03-06"),
        ("calendar", "Datum;Tid;Plats\n5/2;9-12;Här\n6 mars;9-12;Här", "held_on", "2014-02-05 2014-03-06"),
        (
            "calendar",
            "Styrelsemöte 5/2 kl 9-12, Här\nStyrelsemöte 6/3 kl 9-12, Här",
            "held_on",
            "2014-02-05 2014-03-06",
        ),
        ("initiatives", "Insats;Ägare;Belopp\nA;Af;9000\nB;Af;8000", "year", "2014 2014"),
    ],
)
def test_a_missing_year_is_asked_for_once(kind, text, name, expected):
    def list_answers(reading):
        return [str(row[name]) for top in reading.rows for row in top.with_children() if name in row.values]

    unanswered = read(kind, text)

    assert [choice.text for choice in unanswered.choices if not choice.meaning] == ["År"]
    assert list_answers(unanswered) == ["None", "None"]
    assert list_answers(read(kind, text, år="2014")) == expected.split()


def test_the_titles_year_is_suggested_for_a_register_in_outline():
    reading = read("register", "Diarium 2014\nDnr 2014-01 Budget\n5/2 Uppr: Plan")

    assert [choice.meaning for choice in reading.choices if choice.text == "År"] == ["2014"]
    assert reading.rows[-1].children[0]["dated"] == date(2014, 2, 5)


def test_a_series_with_a_stated_number_of_meetings_is_read_whole():
    event = "SUMMARY:Styrelsemöte\nDTSTART:20990304T090000\nRRULE:FREQ=MONTHLY;COUNT=30"

    assert len(read("calendar", f"BEGIN:VCALENDAR\nBEGIN:VEVENT\n{event}\nEND:VEVENT\nEND:VCALENDAR").rows) == 30


def test_minutes_with_two_labelled_dates_name_both():
    (row,) = read("minutes", "Styrelsen\nDatum: 2015-03-19\nSammanträdesdatum: 2015-03-12\n§ 8 Val").rows

    assert (row["held_on"], row.doubts["held_on"]) == (date(2015, 3, 19), "Filen nämner också 2015-03-12.")
