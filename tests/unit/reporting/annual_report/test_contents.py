"""What a document prints: own notes, annexes, the board, the initiatives' pages, pictures."""

import json
from dataclasses import replace
from datetime import date
from io import BytesIO

import pytest
from PIL import Image

from app.documents.letterhead.images import clean_picture
from app.documents.letterhead.uploads import UnusableFileError
from app.finance.statements.domain.tables import PaperKind, Statements
from app.funding.figures.domain import prose, secrecy, snapshots
from app.funding.figures.domain.exhibits import (
    Caption,
    Cell,
    Chapter,
    Chart,
    Picture,
    Row,
    Table,
    WholeDocument,
    build_count_cell,
    iter_words,
)
from app.reporting.annual_report.domain import initiatives, notes
from app.reporting.annual_report.domain.board import Term, build_board_table
from app.reporting.annual_report.domain.initiatives import AcceptedReport, InitiativeFacts
from app.reporting.annual_report.domain.outline import AnnexKind, Draft, DraftSection
from app.reporting.annual_report.domain.states import check_interim_period
from app.reporting.goals.domain.chapters import without_repeats


def table(key: str, caption: str, *counts: int | None, label: str = "Rad") -> Table:
    columns = ("Insats", "Deltagare", "Kvinnor", "Män")[: len(counts) + 1]
    return Table(key, caption, columns, (Row("initiative-1", label, (*map(build_count_cell, counts),)),))


NOTES = (table("note_1", "Not 1. Intäkter", 7), table("note_2", "Not 2. Kostnader", 6))
GOALS = table("goals", "Förbundets mål", 9)
PICTURE = Picture("0" * 64, "image/png", 800, 600, "En älv")
FACTS = InitiativeFacts(
    1,
    "Bron",
    "Norsjö kommun",
    "Individinriktad",
    date(2023, 1, 1),
    date(2025, 12, 31),
    {"description": "Arbetsträning.", "events": "En deltagare fick arbete."},
)


def draft(*sections: DraftSection, costs=(), **fields) -> Draft:
    exhibits = {"income_statement": (), "balance_sheet": (), "notes": NOTES, "costs": costs}
    computed = Statements(PaperKind.ANNUAL, 2024, exhibits)
    return replace(Draft(sections, computed, GOALS, {}, {}), **fields)


def page(facts: InitiativeFacts = FACTS, counts=(20, 12, 8), review=None):
    computed = [table("participants", "Deltagare", *counts), table("goals-1", "Mål för Bron", 9)]
    return initiatives.build_pages([facts], computed, {"1": review or {}}, {})[0]


@pytest.mark.parametrize(
    ("text", "is_typed"),
    [
        ("Post | 2016\nAnskaffningsvärde | 260 000\nSumma | 410 000", True),
        ("Post\tBelopp\nDatorer\t2000", True),
        ("Datorer\t(12 st)\nMöbler\tca 40'", True),
        ("140 000 | Inventarier\n20 000 | Datorer", True),
        ("Anskaffningsvärde 260 000\nAvskrivningar −120 000", True),
        ("Post | 2016\nResultat | {{mal.1}}", False),
        ("Namn | Roll\nBo | Chef", False),
        ("Vi började 2015.\nVi slutade 2016.", False),
    ],
)
def test_a_typed_table_of_numbers_is_pointed_out_without_any_unit(text, is_typed):
    assert (prose.Remark(prose.TYPED_TABLE, stops=False) in prose.check_prose(text, {})) is is_typed


def test_own_notes_follow_the_computed_ones_and_continue_their_numbers():
    early = DraftSection(1, "", "Not 1: Leasing", 1, "En bil.")
    text = "Inledning.\n# Not 9. Inventarier\nDatorer.\n# Avsättningar\n**not 1 Arvoden**\nInga."

    (chapter,) = draft(early, DraftSection(2, "notes", "Noter", 1, text)).chapters

    assert chapter.parts == (
        *NOTES,
        *(Caption("Not 3. Inventarier"), "Datorer.", Caption("Not 4. Avsättningar")),
        *(Caption("Not 5. Arvoden"), "Inga.", Caption("Not 6. Leasing"), "En bil."),
        *(Caption("Kommentar till noterna"), "Inledning."),
    )


def test_a_note_inside_another_section_stops_the_locking():
    document = draft(DraftSection(1, "principles", "Principer", 1, "# Not 1 Principer\nText."))
    assert [(flaw.section_id, flaw.stops) for flaw in document.flaws] == [(1, True)]


def test_annexes_come_in_the_chosen_order_and_empty_or_unchosen_ones_get_no_number():
    document = draft(
        DraftSection(1, "annex-1", "Bilder", 1),
        DraftSection(2, "annex-2", "Bortvald", 1, "{{fel}}"),
        DraftSection(3, "annex-3", "Tom", 1),
        annexes={AnnexKind.SOCIAL: (Chapter("Socialt bokslut", ("Text",)),)},
        annex_order=["annex-3", "annex-1", "social"],
        pictures={1: [PICTURE]},
    )
    assert document.annex_numbers == {"annex-1": 1, "social": 2}
    assert document.annexed[0] == Chapter("Bilder", (PICTURE,))
    assert (document.chapters, [flaw.stops for flaw in document.flaws]) == ((), [False])


@pytest.mark.parametrize("has_scorecard", [False, True])
def test_the_goals_are_printed_once(has_scorecard):
    social = [Chapter("Ekonomi", ("Text", table("Ekonomi", "Ekonomi", 9))), Chapter("Rubrik")]
    annexes = {"social": tuple(without_repeats(social, has_initiatives=True))}
    annexes |= {"scorecard": (Chapter("Styrkort", (GOALS,)),)} if has_scorecard else {}
    document = draft(DraftSection(1, "economy", "Ekonomi", 1), annexes=annexes, annex_order=[*annexes])
    assert document.tables == (GOALS,)
    assert annexes["social"] == (Chapter("Ekonomi", ("Text",)), Chapter("Rubrik"))


def test_a_table_that_says_only_dolt_is_left_out():
    partly = table("b", "Delvis", 9, None)
    parts = (table("a", "Dold", None, 0), partly, Chart(table("c", "Dold", None), (0,), ""))
    assert draft(annexes={"social": (Chapter("Bilaga", parts),)}).tables == (partly,)


def test_rule_o3_a_secret_initiative_has_no_page_and_no_name_but_keeps_its_numbers():
    costs = (Chart(table("costs", "Kostnad", 70, label="Bron"), (0,), ""), "Bron, Bronäs.", PICTURE)
    section = DraftSection(1, "economy", "Ekonomi", 1, "Om Bron.")
    document = draft(section, costs=costs, goals=None, secret_names=["Bron"])

    assert initiatives.build_pages([replace(FACTS, is_secret=True)], [], {}, {}) == []
    assert document.tables == (table("costs", "Kostnad", 70, label=secrecy.UNNAMED),)
    assert document.parts(section)[2] == f"{secrecy.UNNAMED}, Bronäs."
    assert [(flaw.section_id, flaw.stops) for flaw in document.flaws] == [(1, False)]


def test_a_page_uses_no_report_that_ends_after_the_last_day_or_in_another_year():
    reports = [
        AcceptedReport(date(2023, 7, 1), date(2023, 12, 31), {"happened": "I fjol."}),
        AcceptedReport(date(2024, 1, 1), date(2024, 6, 30), {"happened": "Våren."}),
        AcceptedReport(date(2024, 7, 1), date(2024, 12, 31), {"happened": "Hösten.", "learned": "Allt."}),
    ]
    application = {"initiative": {"summary": "Om."}, "target_group": {"description": "Unga."}}

    interim = initiatives.collect_texts(application, reports, date(2024, 8, 31))
    annual = initiatives.collect_texts({}, reports, date(2024, 12, 31))

    assert list(interim.values()) == ["Om.", "Unga.", "Våren.", ""]
    assert annual["events"] == "**Januari–juni**\nVåren.\n**Juli–december**\nHösten."
    assert annual["outcome"] == "Allt."


def test_rule_small_the_reports_words_about_a_small_group_wait_for_the_office():
    review = {"checksum": FACTS.checksum, "edits": {"description": ""}}
    small = page(counts=(7, None, None))
    changed = replace(FACTS, texts={**FACTS.texts, "events": "Nytt."})

    assert page().printed_texts == FACTS.texts
    assert small.printed_texts == {"description": "Arbetsträning."}
    assert small.chapter.parts[2].endswith("insatsen 7 deltagare.")
    assert list(page(counts=(7, None, None), review=review).printed_texts) == ["events"]
    assert page(changed, (7, None, None), review).printed_texts == {}
    assert [flaw.initiative_id for flaw in draft(pages=[small]).flaws] == [1]


def test_rule_o3_a_later_mark_holds_back_the_goals_and_what_was_edited_before_it():
    review = {"checksum": FACTS.checksum, "edits": {"events": "Kortad text."}}
    marked = page(replace(FACTS, texts={}, has_secret_papers=True), review=review)
    assert (len(marked.chapter.parts), marked.needs_review) == (1, True)


def test_goals_and_amounts_stand_on_the_initiatives_page_and_not_in_the_overview():
    computed = [table("participants", "Deltagare", 20), table("goals-1", "Mål för Bron", 9)]
    amounts = table("amounts-1", "Medel", 5)
    pages = initiatives.build_pages([FACTS], computed, {}, {1: amounts})

    overview, initiative_chapter = initiatives.build_annex("Insatserna", computed, pages)

    assert (overview.parts, initiative_chapter.parts[-2:]) == ((computed[0],), (computed[1], amounts))
    assert not initiative_chapter.starts_page


def test_rule_gdpr_owners_words_tables_and_pictures_words_are_screened():
    number = "121212-1212"
    worded = Table("t", "Mål", ("Mål", "Värde"), (Row("", "Mål", (Cell(number),)),))
    own_page = page(replace(FACTS, texts={"events": number})).chapter
    document = draft(
        annexes={"initiatives": (own_page, Chapter("Mål", (worded, Caption(number))))},
        pictures={None: [replace(PICTURE, caption=number)]},
    )
    places = [finding.where.removeprefix("avsnittet ") for finding in document.scan_for_personal_numbers("")]
    assert places == ["Omslag", "Bron", "Mål", "Mål"]
    assert "9" not in iter_words(GOALS)


def test_the_board_is_that_of_the_year_with_the_dates_of_those_who_came_or_left():
    def term(person_id, starts_on, ends_on=date.max, function="ledamot"):
        return Term(person_id, f"Namn {person_id}", function, "Regionen", starts_on, ends_on)

    seats = [
        term(1, date(2024, 7, 1), function="ordförande"),
        term(1, date(2020, 1, 1), date(2024, 6, 30)),
        term(2, date(2024, 4, 1)),
        term(2, date(2020, 1, 1), date(2024, 3, 31)),
        term(3, date(2020, 1, 1), date(2023, 12, 31)),
        term(4, date(2025, 1, 1)),
    ]
    board = build_board_table(2024, seats, [term(5, date(2020, 1, 1), function="revisor")])

    assert [(row.label, *(cell.text for cell in row.cells[::2])) for row in board.rows] == [
        ("Styrelse",),
        ("Namn 1", "Ordförande", "Från 1 juli"),
        ("Namn 1", "Ledamot", "Till 30 juni"),
        ("Namn 2", "Ledamot", "Hela året"),
        ("Revisorer",),
        ("Namn 5", "Revisor", "Hela året"),
    ]
    assert len(build_board_table(2025, seats, []).columns) == 3
    assert build_board_table(2010, seats, []) is None


@pytest.mark.parametrize(("month", "day", "has_remark"), [(6, 29, True), (6, 30, False), (8, 31, False), (9, 1, True)])
def test_an_interim_report_covers_half_to_two_thirds_of_the_year(month, day, has_remark):
    assert bool(check_interim_period(date(2026, month, day))) is has_remark


def test_pictures_are_frozen_with_the_document_and_one_frozen_without_them_still_opens():
    chapters = (Chapter("Ett", (PICTURE, Caption("Not 6")), starts_page=True),)
    paper = WholeDocument("", "", date(2025, 3, 1), chapters, cover=PICTURE, members=("Staten",))
    old = {"kind": "", "title": "", "day": "2025-03-01", "annexes": [], "signers": []}
    old |= {"chapters": [{"heading": "Ett", "parts": ["Text"], "level": 1}]}

    assert snapshots.deserialize_document(snapshots.serialize_document(paper)) == paper
    opened = snapshots.deserialize_document(json.dumps(old))
    assert (opened.cover, opened.attestation, opened.edition) == (None, "", 1)


def encode(image: Image.Image, image_format: str, **options) -> bytes:
    stream = BytesIO()
    image.save(stream, image_format, **options)
    return stream.getvalue()


def test_a_phones_picture_is_turned_scaled_and_loses_its_location():
    photo, exif = Image.new("RGB", (2000, 500), "blue"), Image.Exif()
    photo.paste("red", (0, 0, 1000, 500))
    exif[0x0112], exif[0x8825] = 6, {1: "N", 2: (64.0, 45.0, 0.0)}  # orientation, GPS

    cleaned = clean_picture(encode(photo, "JPEG", exif=exif, comment="Hemma hos Bo"))

    image = Image.open(BytesIO(cleaned.content))
    assert (cleaned.media_type, cleaned.width, cleaned.height) == ("image/jpeg", 400, 1600)
    assert image.getpixel((200, 100))[0] > 240  # the left side is now the top
    assert (dict(image.getexif()), b"Bo" in cleaned.content[:200]) == ({}, False)


@pytest.mark.parametrize("mode", ["RGBA", "LA", "P"])
def test_a_transparent_png_is_put_on_white_and_stays_lossless(mode):
    options = {"transparency": 0} if mode == "P" else {}
    cleaned = clean_picture(encode(Image.new(mode, (40, 20)), "PNG", **options))
    assert cleaned.media_type == "image/png"
    assert Image.open(BytesIO(cleaned.content)).getpixel((0, 0)) == (255, 255, 255)


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"\0\0\0\x18ftypheic" + bytes(40), "HEIC"),
        (b"%PDF-1.7", "PDF"),
        (b"bara text", "går inte att läsa"),
        (encode(Image.effect_noise((99, 99), 50), "JPEG")[:900], "går inte att läsa"),
        (encode(Image.new("1", (8000, 7000)), "PNG"), "för många bildpunkter"),
    ],
    ids=["heic", "pdf", "text", "cut off", "huge"],
)
def test_what_is_no_usable_picture_is_refused_with_the_reason(content, reason):
    with pytest.raises(UnusableFileError, match=reason):
        clean_picture(content)


def test_note_reference_is_described_with_its_current_title():
    printed = [Table("note_3", "Not 6. Kortfristiga fordringar", ("",), ()), Caption("Not 7. Leasing")]

    sentences = notes.describe_references("## Not 9 Leasing\nSe not 6, not 7 och not 8.", printed)

    assert [sentence.split(", ")[1].partition(".")[0] for sentence in sentences] == [
        "som nu är ”Kortfristiga fordringar”",
        "som nu är ”Leasing”",
        "som inte finns",
    ]


def test_a_report_that_tells_of_no_events_gets_no_heading():
    reports = [
        AcceptedReport(date(2024, 1, 1), date(2024, 6, 30), {"happened": " "}),
        AcceptedReport(date(2024, 7, 1), date(2024, 12, 31), {"happened": "Hösten."}),
    ]
    assert initiatives.collect_texts({}, reports, date(2024, 12, 31))["events"] == "Hösten."


def test_a_page_tells_of_participants_who_are_only_counted():
    chapter = replace(page(), participants={"volume": build_count_cell(40)}).chapter
    assert "# Deltagare\n40 deltagare är redovisade bara som antal." in chapter.parts
