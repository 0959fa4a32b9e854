"""Earlier minutes are kept whole, and what is suggested from them is right or marked."""

import re
from dataclasses import replace
from datetime import date, time

import pytest

from app.imports.existing_data import documents
from app.imports.existing_data.domain.minutes import decision_rows
from app.imports.existing_data.domain.minutes.front import shorten_date_ranges
from app.imports.existing_data.domain.rows import Context, validate_row
from app.imports.existing_data.domain.source import Source, SourceFormat, SourceParagraph, build_table
from app.imports.existing_data.services.minutes import KIND
from app.kernel.core.errors import DomainError
from app.meetings.legacy_minutes.domain import (
    EarlierAttendee,
    EarlierParagraphFacts,
    format_paragraph_range,
    join_text,
    mask_nested,
    skip_heading,
)
from tests.factories.moving import DATA

FRONT = "Protokoll\nStyrelsen 2025-02-14\n"
BODIES = Context(bodies=("Styrelsen", "Arbetsutskottet", "LSG"))


def build_source(*parts, form=SourceFormat.WORD, name="fil.docx") -> Source:
    """Texts are paragraphs, bold after a star; lists of rows are tables."""
    blocks = []
    for part in parts:
        if isinstance(part, str):
            blocks += [SourceParagraph(line.lstrip("*"), bold=line[0] == "*") for line in part.splitlines()]
        else:
            blocks.append(part if isinstance(part, SourceParagraph) else build_table(part))
    return Source(name, form, tuple(blocks))


def parse_row(*parts, **source_options):
    (meeting,) = KIND.rows(build_source(*parts, **source_options), BODIES)
    return meeting


def parse_facts(*parts, **source_options):
    return decision_rows.build_minutes_facts(parse_row(*parts, **source_options))


def parse_json(*parts, **source_options):
    return decision_rows.as_json([parse_row(*parts, **source_options)])


def parse_paragraphs(*parts, **source_options):
    return parse_json(*parts, **source_options)["paragraphs"]


def facts_with_corrections(meeting, **values):
    meeting.values.update(values)
    return decision_rows.build_minutes_facts(validate_row(KIND.by_name, meeting))


@pytest.mark.parametrize(
    "heading",
    [
        "§4 Budget\nDnr: 2025/7",
        "4 § Budget (Dnr 2025/7)",
        "§ 4\nBudget\nDiarienummer 2025/7",
        "§ 4\tDnr 2025/7\nBudget",
        "§ 4/2025. Budget, dnr 2025/7",
        "Sf § 4 – Budget\t2025/7",
        "Paragraf 4: Budget\nÄrendenr 2025/7",
        "*4. Budget\nDnr 2025/7",
        [["§ 4", "Budget", "Dnr 2025/7"]],
        [["§ 4", "Dnr 2025/7"], ["Budget"]],
    ],
)
def test_a_heading_is_read_however_it_is_written(heading):
    (paragraph,) = parse_paragraphs(FRONT, heading, "Text.")

    assert [paragraph[name] for name in ("number", "heading", "case", "background")] == [4, "Budget", "2025/7", "Text."]


@pytest.mark.parametrize(
    "decision",
    [
        "Styrelsen beslutar\ngodkänna planen\nanta budgeten",
        "Styrelsen beslutar att godkänna planen, samt\natt anta budgeten.",
        "Styrelsen beslutar att\n1.\tgodkänna planen\n2.\tanta budgeten",
        "Beslut\nFörbundsstyrelsen beslutar:\n-\tGodkänna planen.\n-\tAnta budgeten.",
        "Beslut: Styrelsen beslutade att godkänna planen och\nAtt anta budgeten",
        "*Beslut\n*att godkänna planen;\n*att anta budgeten",
        "att\tgodkänna planen\natt\tanta budgeten",
        "Beslut: Godkänna planen. Anta budgeten.",
        [["Beslut", "att godkänna planen\natt anta budgeten"]],
    ],
)
def test_a_decision_is_read_with_or_without_att(decision):
    (paragraph,) = parse_row(FRONT, "§ 1 Plan\nÄrendet\nText.", decision).list_children("paragraph")

    assert (paragraph.extra["background"], paragraph.doubts, paragraph["confirmed"]) == ("Text.", {}, False)
    assert paragraph["clauses"] == ("att godkänna planen", "att anta budgeten")


@pytest.mark.parametrize("decision", ["Beslut\nPlanen godkänns.", "Styrelsen beslutar om planen."])
def test_decision_written_as_a_sentence_is_kept_verbatim(decision):
    (paragraph,) = parse_row(FRONT, "§ 1 Plan", decision, "*Underlag i ärendet\nPlanen.").list_children("paragraph")

    assert paragraph["clauses"] == (decision.split("\n")[-1],)
    assert paragraph.extra["background"] == "Underlag i ärendet\nPlanen."


def test_a_proposal_is_no_decision_and_neither_is_what_follows_one():
    text = "§ 1 Plan\nFörslag till beslut\natt avslå planen\nBeslut\natt anta planen\nPaus.\n____"
    (paragraph,) = parse_paragraphs(FRONT, text, "Expedieras till: Revisorerna; Kansliet.")

    assert paragraph["clauses"] == ["anta planen"]
    assert paragraph["background"] == "Förslag till beslut\natt avslå planen\nPaus."
    assert paragraph["dispatch_to"] == ["Revisorerna", "Kansliet"]


def test_contents_and_cited_paragraphs_are_no_paragraphs():
    contents = "Innehåll\n§ 7 Plan\n§ 8 Budget\n§§ 7–8"
    text = "§ 7 Plan\n6 § förvaltningslagen gäller.\n§ 3 Förbundsordningen\n§ 8 Budget\nText."
    paragraph_rows = parse_row(FRONT, contents, text).list_children("paragraph")

    assert [(paragraph["number"], paragraph.extra["background"][:3]) for paragraph in paragraph_rows] == [
        (7, "6 §"),
        (8, "Tex"),
    ]
    assert "§ 3 Förbundsordningen" in paragraph_rows[0].doubts[""]


def test_a_leap_in_the_numbers_is_pointed_out():
    meeting = parse_row(FRONT, "§ 1 Plan\n§ 3 Budget")

    assert [set(paragraph.doubts) for paragraph in meeting.list_children("paragraph")] == [set(), {"number"}]
    assert "last_number" in meeting.doubts


def test_headers_and_footers_of_a_pdf_are_left_out_and_a_sentence_goes_over_the_page():
    def page(number, *texts):
        margins = [f"Förbundet Björkå 2025-02-14 s. {number}", "Justerandes sign"]
        return [SourceParagraph(text, page=number) for text in (*margins, *texts)]

    begun = "att\tbevilja medel till insatsen Vägval under de två åren som kommer"
    parsed = parse_json(
        *page(1, "§ 1\tPlan", "Beslut", begun),
        *page(2, "§ 1 forts.", "efter detta.", "§ 2\tSlut", "Beslut", "att\tsluta"),
        form=SourceFormat.PDF,
    )

    assert parsed["held_on"] == "2025-02-14"
    assert [(paragraph["clauses"], paragraph["background"]) for paragraph in parsed["paragraphs"]] == [
        ([f"{begun[4:]} efter detta"], ""),
        (["sluta"], ""),
    ]


def test_text_that_was_copied_from_a_pdf_is_put_together_but_not_with_its_heading():
    heading = "Verksamhetsplan och budget 2025, med plan för de två följande åren"
    first = "I förslaget redovisas inledning, organisation och målgrupp för den ESF-"
    (paragraph,) = parse_paragraphs(FRONT, f"§ 1\n{heading}\n{first}\ninsats som pågår.", form=SourceFormat.TEXT)

    assert (paragraph["heading"], paragraph["background"]) == (heading, f"{first}insats som pågår.")


@pytest.mark.parametrize(
    "front",
    [
        "Datum: fredagen den 14 februari 2025\nTid: 9.00-11.30\nPlats: Kansliet, Björkå",
        "Tid och plats\tFredag 14/2 2025 kl. 9–11.30, Kansliet, Björkå",
        "Sammanträdesdatum 2025-02-14\nPlats och tid Kansliet, Björkå kl 09:00 till 11:30",
        "Sammanträdestid: 14.02.2025 kl. 09.00–11.30\nPlats: Kansliet, Björkå",
        "Tid: 14.2.2025 09.00-11.30\nPlats: Kansliet, Björkå",
        "Tid: 14-02-2025 09.00-11.30\nPlats: Kansliet, Björkå",
        [["Datum", "Tid", "Plats"], ["250214", "09.00–11.30", "Kansliet, Björkå"]],
    ],
)
def test_date_times_and_place_are_parsed(front):
    minutes_facts = parse_facts(front, "Justerat 20 februari 2025\nAnslaget tas ned 2025-03-17\n§ 1 Plan")

    assert (minutes_facts.held_on, minutes_facts.place) == (date(2025, 2, 14), "Kansliet, Björkå")
    assert (minutes_facts.opened_at, minutes_facts.closed_at) == (time(9), time(11, 30))
    assert (minutes_facts.attested_on, minutes_facts.posted_on) == (date(2025, 2, 20), None)


@pytest.mark.parametrize(
    "present",
    [
        (
            "Närvarande: Ulla Ek (ordförande), Dag af Ugglas och Siv Alm (Region Norra Dalarna)\n"
            "Övriga: Bo Lind, revisor"
        ),
        "Beslutande\nUlla Ek\tOrdf\nDag af Ugglas\tLedamot\nSiv Alm\nÖvriga: Bo Lind – revisor",
        "Beslutande\tÖvriga deltagande\nUlla Ek, ordf\tBo Lind, revisor\nDag af Ugglas\nSiv Alm",
        "Ledamöter: Ulla Ek; Dag af Ugglas; Siv Alm\nOrdförande: Ulla Ek\nÖvriga: Bo Lind, revisor",
        [["Ledamöter", "Övriga"], ["Ulla Ek, ordf.\nDag af Ugglas\nSiv Alm", "Bo Lind, revisor"]],
    ],
)
def test_attendees_and_roles_are_parsed(present):
    chosen = "§ 1 Justering\nStyrelsen beslutar att utse Siv Alm att justera"
    attendance = parse_json(FRONT, present, "Frånvarande: Per Holm", chosen)["attendance"]
    attendees = [EarlierAttendee(**person) for person in attendance]

    assert [f"{attendee.name}: {attendee.words}" for attendee in attendees] == [
        "Ulla Ek: ordförande",
        "Dag af Ugglas: ledamot",
        "Siv Alm: ledamot, justerare",
        "Per Holm: ledamot, frånvarande",
        "Bo Lind: revisor",
    ]


@pytest.mark.parametrize(
    ("title", "body"),
    [
        ("Styrelsens arbetsutskott", "Arbetsutskottet"),
        ("Möte med LSG", "LSG"),
        ("Beredningsgruppens möte", "Beredningsgruppen"),
        ("Förbundsstyrelsen", "Styrelsen"),
    ],
)
def test_the_body_is_the_one_that_is_named(title, body):
    meeting = parse_row(title, "§ 1 Plan")

    assert (meeting["body"], "body" in meeting.doubts) == (body, body not in BODIES.bodies)


def test_rule_o3_a_secret_paragraph_is_marked_and_only_its_numbers_are_kept():
    text = "§ 1 Klagomål från Eva (sekretess)\nDnr 2025-13\nOm Eva.\n§ 2 Utbildning om sekretess"
    secret, other = parse_facts(FRONT, text).paragraphs

    assert secret.kept == EarlierParagraphFacts(1, "Sekretess", "2025-13", withheld=True)
    assert other.kept is other


@pytest.mark.parametrize(
    "wording",
    [
        "Paragrafen är hemlig.",
        "Se 19 kap. 3 § offentlighets- och sekretesslagen.",
        "KONFIDENTIELLT",
        "Uppgifterna får inte lämnas ut.",
        "Bilagan är ej offentlig.",
        "Hon har skyddade personuppgifter.",
        "Personalärende – sekretess",
    ],
)
def test_rule_o3_secrecy_is_seen_however_it_is_said(wording):
    assert parse_facts(FRONT, f"§ 1 Anbud\n{wording}").paragraphs[0].withheld


def test_personnummer_are_masked_in_nested_data():
    assert "1212" not in str(mask_nested({"rows": (("Eva 19121212-1212", 4),)}))
    assert "står kvar i filen" in parse_row(FRONT, f"§ 1 Plan\n{mask_nested('121212-1212')}").doubts[""]


def test_attendee_description_and_short_paragraph_span():
    attendee = EarlierAttendee("Siv Alm", replaces="Per Holm", recused_from=(5,), takes_minutes=True)

    assert attendee.words == "ledamot, tjänstgör för Per Holm, jäv i § 5, sekreterare"
    assert (format_paragraph_range([4]), format_paragraph_range([])) == ("§ 4", "")


def test_words_and_names_broken_by_a_narrow_column_are_rejoined():
    front = "Plats\tKansliet, den 14\nfebruari 2025\nÖvriga\nnärvarande\nLars-\nErik Ek\nSiv Alm"
    lines = f"{front}\n§ 1 Plan\nOm samord-\nning i hälso-\noch sjukvård".splitlines()
    parsed = parse_json(*(SourceParagraph(line, page=1) for line in lines), form=SourceFormat.PDF)

    assert (parsed["place"], parsed["held_on"]) == ("Kansliet", "2025-02-14")
    assert [attendee["name"] for attendee in parsed["attendance"]] == ["Lars-Erik Ek", "Siv Alm"]
    assert parsed["paragraphs"][0]["background"] == "Om samordning i hälso- och sjukvård"


def test_att_first_on_a_line_begins_a_clause_only_where_the_one_before_has_ended():
    lines = ["§ 1 Val", "Beslut", "att utse Siv Alm", "att justera, samt", "att tacka henne."]
    wrapped = [SourceParagraph(line, page=1, wrapped=line.startswith("att")) for line in lines]

    (paragraph,) = parse_paragraphs(*wrapped, form=SourceFormat.PDF)

    assert paragraph["clauses"] == ["utse Siv Alm att justera", "tacka henne"]


def test_a_year_before_the_number_is_not_the_number():
    paragraph_facts = parse_facts(FRONT, "§ 2025:14 Dagordning\n§ 2025:15 Budget").paragraphs

    assert [(paragraph.number, paragraph.heading) for paragraph in paragraph_facts] == [
        (14, "Dagordning"),
        (15, "Budget"),
    ]


def test_a_workbook_is_not_minutes():
    assert KIND.rows(build_source([["§ 1", "Plan"]], form=SourceFormat.WORKBOOK), BODIES) == []


def scan(name="Protokoll 2025-02-14.pdf"):
    return parse_row(form=SourceFormat.PDF, name=name)


@pytest.mark.parametrize(("answer", "withheld"), [("nej", False), ("ja", True), ("", True)])
def test_rule_o3_a_scan_is_withheld_unless_somebody_says_it_has_no_secret(answer, withheld):
    assert facts_with_corrections(scan(), first_number=1, last_number=2, withheld=answer).withheld is withheld


def test_rule_o3_secrecy_is_asked_about_when_a_pdf_with_text_may_hold_scanned_pages():
    whole = build_source(FRONT, "§ 1 Val", form=SourceFormat.PDF)
    stamped = build_source("Signerat 2025-02-14", form=SourceFormat.PDF)
    files = (whole, replace(whole, remarks=("Sidor utan läsbar text: 2.",)), stamped)

    assert ["withheld" in KIND.rows(f, BODIES)[0].doubts for f in files] == [False, True, True]
    assert [bool(KIND.rows(f, BODIES)[0]["withheld"]) for f in files] == [False, True, True]


def test_a_scan_needs_only_body_date_first_and_last_paragraph_and_secrecy():
    assert set(scan().faults) == {"first_number", "last_number", "withheld"}
    assert set(scan("Protokoll 2025-02-14 §§ 3-5.pdf").faults) == {"withheld"}

    minutes_facts = facts_with_corrections(scan(), first_number="§ 3", last_number="5")

    assert (minutes_facts.held_on, [paragraph.number for paragraph in minutes_facts.paragraphs]) == (
        date(2025, 2, 14),
        [3, 4, 5],
    )
    assert facts_with_corrections(scan(), first_number="0", last_number="0").paragraphs == ()


@pytest.mark.parametrize(("first", "last"), [(7, 1), (1, 9999), (0, 4)])
def test_an_impossible_range_is_refused(first, last):
    with pytest.raises(DomainError, match="minutes_range"):
        facts_with_corrections(scan(), first_number=first, last_number=last)


def test_the_confirmed_range_decides_and_text_outside_it_is_still_kept():
    minutes_facts = facts_with_corrections(parse_row(FRONT, "§ 1 Ett\n§ 2 Två\n§ 3 Tre"), first_number=2, last_number=2)

    assert [paragraph.number for paragraph in minutes_facts.paragraphs] == [2]
    assert join_text(minutes_facts.outside["before"]).endswith("§ 1 Ett")
    assert join_text(minutes_facts.outside["after"]) == "§ 3 Tre"


REGULATION = "*§ 1 Syfte\nText.\n*§ 2 Möten\nText.\n*§ 3 Jäv\nText.\n*§ 4 Slut\nText."
TWO = "*§ 1 Val\nBeslut: att utse Bo.\n*§ 2 Stadgar\nBeslut: att anta dem.\n"
LAYOUTS = {  # what follows the title, the first and last §, and whether they are in doubt
    "annex": ([f"{TWO}*Bilaga 1\n{REGULATION}"], 1, 2, False),
    "annex without a title": ([TWO + REGULATION], 1, 2, True),
    "annex with higher numbers": ([f"{TWO}Vid protokollet\nBilaga\n§ 88 Bidrag"], 1, 2, False),
    "annex that goes on": ([f"{TWO}Vid protokollet\nBilaga\n§ 3 Bidrag"], 1, 2, False),
    "annex or a gap": ([f"{TWO}Bilaga: stadgar\n§ 4 Bidrag"], 1, 2, True),
    "quoted": ([f"§ 21 Regler\n{REGULATION}\n§ 22 Slut"], 21, 22, True),
    "lettered": (["§ 21 Val\n§ 22 a Regler\n§ 22 b Stadgar"], 21, 22, False),
    "last one taken early": (["§ 14 Val\n§ 17 Besök\n§ 15 Plan\n§ 16 Budget"], 14, 16, True),
    "first one taken late": (["§ 16 Besök\n§ 14 Val\n§ 17 Plan"], 16, 17, True),
    "annex after a name": ([f"{TWO}Eva Ek, ordförande\n*Stadgar\n*§ 3 Syfte"], 1, 3, True),
    "annex after signatures": ([f"{TWO}Vid protokollet\n*Stadgar\n*§ 3 Syfte"], 1, 3, True),
    "annex after the closing": (["§ 1 Val\n§ 2 Mötet avslutas\nStadgar\n§ 3 Syfte"], 1, 3, True),
    "an elected chair": (["*§ 1 Val\nEva Ek, ordförande\n*Beslut\n*§ 2 Plan"], 1, 2, False),
    "on the front page": (["§ 22 Siv Lind ersätter Bo Alm\n*§ 21 Val\n*§ 22 Slut"], 21, 22, False),
    "table": ([[["Punkt", "Ärende", "Ansvar"], ["1.", "Val", "FP"], ["2.", "Slut", ""]]], 1, 2, False),
    "other range stated": ([[["Paragrafer", "§§ 1–3"]], TWO], 1, 2, True),
    "second meeting": ([f"{TWO}Närvarande: Eva Ek\n§ 3 Budget"], 1, 3, True),
    "second meeting, nobody listed": ([f"{TWO}Möte 2025-05-16\n§ 3 Val"], 1, 3, True),
    "unnumbered": (["Närvarande: Eva Ek\n*Nya Vägar\nVi fortsätter."], None, None, True),
}


@pytest.mark.parametrize(("parts", "first", "last", "doubted"), LAYOUTS.values(), ids=list(LAYOUTS))
def test_first_and_last_paragraph_are_right_or_marked(parts, first, last, doubted):
    meeting = parse_row(FRONT, *parts)

    assert (meeting["first_number"], meeting["last_number"]) == (first, last)
    assert ("last_number" in meeting.doubts) is doubted


def assert_every_word_is_kept(file: Source):
    minutes_facts = facts_with_corrections(KIND.rows(file, BODIES)[0], first_number=2, last_number=21)
    parts = [*minutes_facts.outside.values(), *(paragraph.blocks for paragraph in minutes_facts.paragraphs)]
    source_text = " ".join([file.text, *(line.text for line in file.margins)])

    assert set(re.findall(r"\w+", source_text)) <= set(re.findall(r"\w+", " ".join(map(join_text, parts))))
    assert not any(paragraph.confirmed for paragraph in minutes_facts.paragraphs)


@pytest.mark.parametrize("layout", LAYOUTS)
def test_every_word_is_kept_in_any_layout(layout):
    assert_every_word_is_kept(build_source(FRONT, *LAYOUTS[layout][0]))


@pytest.mark.parametrize(
    "path", sorted([*DATA.glob("2-*/*rotokoll*"), *DATA.glob("other-shapes/minutes/*")]), ids=lambda path: path.name
)
def test_a_clean_file_is_kept_whole_without_a_warning(path):
    file = documents.read_source(path.name, path.read_bytes())

    assert_every_word_is_kept(file)
    assert [parsed_row.doubts for parsed_row in KIND.rows(file, BODIES)[0].with_children() if parsed_row.doubts] == []


@pytest.mark.parametrize(
    ("text", "clauses"),
    [
        ("Utskottet beslutade att avslå.\nStyrelsen beslutar att bevilja.", ["bevilja"]),
        ("Styrelsen beslutade att avslå.\n*Beslut\natt bevilja", ["bevilja"]),
        ("*Tidigare behandling\nStyrelsen beslutade att avslå.", ["avslå"]),
        ("Styrelsen för Förbundet Kusten beslutade att avstå.", ["avstå"]),
        ("Kommunstyrelsen beslutar att höja sitt bidrag.", []),
        ("*Beredningsgruppens beslut\natt avstyrka", []),
        ("*Förslag till beslut\nStyrelsen beslutar att bevilja.", []),
        ("Om styrelsen beslutar att flytta krävs upphandling.", []),
        ("Styrelsen beslutade den 16 maj att säga upp lokalen.", []),
        ("Styrelsen beviljade 250 000 kr.", []),
        ("Dagordningen godkänns.", []),
        ("Flera har frågat om rätten\natt avsluta insatser.", []),
    ],
)
@pytest.mark.parametrize("heading", ["Ansökan", "Information"])
def test_a_decision_that_the_structure_does_not_settle_is_marked(heading, text, clauses):
    meeting = parse_row(FRONT, f"*§ 12 {heading}", text)

    assert decision_rows.as_json([meeting])["paragraphs"][0]["clauses"] == clauses
    assert "clauses" in meeting.list_children("paragraph")[0].doubts


def test_a_paragraph_without_a_heading_keeps_its_decision():
    (paragraph,) = parse_paragraphs(FRONT, "*§ 12\nStyrelsen beslutar att bevilja 300 000 kr.")

    assert (paragraph["heading"], paragraph["clauses"]) == ("", ["bevilja 300 000 kr"])


@pytest.mark.parametrize(
    ("front", "name"),
    [
        ("Protokoll 2/2024\nTid: fredag 15 mars kl 9-12", "fil.docx"),
        ("Protokoll 15/3", "Styrelsen 2024.docx"),
        ("Protokoll 2024-03-15", "Protokoll 2024-05-17.docx"),
        ("Verifikat\nSignerade 2024-03-15", "fil.docx"),
    ],
)
def test_a_date_without_a_year_or_a_clear_place_is_marked(front, name):
    meeting = parse_row(front, "§ 1 Val", name=name)

    assert (meeting["held_on"], "held_on" in meeting.doubts) == (date(2024, 3, 15), True)


def test_checkboxes_give_attendance_and_body_text_gives_no_attendees():
    listed = "Beslutande\nEva Ek, ordförande\n[ ] Bo Alm\n[X] Siv Lind"

    assert [
        (attendee["name"], attendee["present"]) for attendee in parse_json(FRONT, listed, "§ 1 Val")["attendance"]
    ] == [("Eva Ek", True), ("Bo Alm", False), ("Siv Lind", True)]
    assert parse_json(FRONT, listed, "Nya Vägar")["attendance"] == []


def test_rule_o3_text_outside_the_paragraphs_is_withheld_with_any_secret():
    assert parse_facts(FRONT, "§ 1 Anbud\nHemligt.").withheld
    assert parse_facts(FRONT, "§ 1 Anbud\n*Bilaga 1\nOmfattas av sekretess.").withheld
    assert not parse_facts(FRONT, "§ 1 Anbud").withheld


def test_only_lines_that_repeat_the_heading_are_hidden_under_it():
    blocks = [{"text": text} for text in ("§ 4\tBudget", "Dnr 2025/7", "Budget antas", "Budget")]

    assert skip_heading(blocks, "4 Budget dnr 2025/7") == blocks[2:]


LSG = "Lokala samverkansgruppen (LSG)"


@pytest.mark.parametrize(
    ("title", "body"),
    [
        (LSG, LSG),
        ("Protokoll LSG", LSG),
        ("Lokala samverkansgruppens möte", LSG),
        ("Protokoll", None),
        ("Protokoll\n§ 1 Rapport från styrelsen", None),
    ],
)
def test_a_body_goes_by_name_or_abbreviation_and_no_heading_of_a_paragraph_names_it(title, body):
    file = build_source(title, "§ 1 Rapport från styrelsen")
    (meeting,) = KIND.rows(file, Context(bodies=("Styrelsen", LSG)))

    assert (None if "body" in meeting.doubts else meeting["body"]) == body


def test_a_day_far_from_its_word_is_read_whole_or_not_at_all():
    texts = (f"Anslaget {'x' * distance} 2025-02-20" for distance in range(40, 60))

    assert {parse_row(FRONT, text, "§ 1 Val")["posted_on"] for text in texts} == {date(2025, 2, 20), None}


def test_attestation_or_notice_before_the_meeting_is_marked():
    meeting = parse_row(FRONT, "Justerat 2025-02-13\nAnslaget 2025-02-14\n§ 1 Val")

    assert set(meeting.doubts) == {"attested_on"}


@pytest.mark.parametrize("days", ["30–31 maj 2024", "30 och 31/5 2024", "30 maj - 1 juni 2024", "2024-05-30–31"])
def test_a_meeting_of_several_days_is_dated_by_the_first_and_marked(days):
    meeting = parse_row(f"Styrelsen\nPlats och tid: Forum, {days} kl. 9–12", "§ 1 Val")

    assert (meeting["held_on"], meeting["place"]) == (date(2024, 5, 30), "Forum")
    assert set(meeting.doubts) == {"held_on"}


@pytest.mark.parametrize(
    "text",
    [
        "Styrelsens beslut\n1. Styrelsen beviljar medel.\n2. Chefen tecknar avtal.",
        "Styrelsen för Förbundet Björkå beslutar att bevilja medel.",
    ],
)
def test_plain_minutes_get_no_needless_warning(text):
    meeting = parse_row("Förbundet Björkå", FRONT, "Närvarande: Gun Ek, Per Nyhlén\n§ 1 Bidrag", text)

    assert [part.doubts for part in meeting.with_children()] == [{}, {}]


def test_a_confirmed_decision_outside_the_range_is_refused():
    meeting = parse_row(FRONT + "§ 1 Öppnande\nMötet öppnas.\n§ 2 Budget\nStyrelsen beslutar att anta budgeten.")
    meeting.children[1].values["confirmed"] = True

    with pytest.raises(DomainError, match="minutes_outside") as refusal:
        facts_with_corrections(meeting, last_number=1)

    assert refusal.value.details == {"number": 2, "first": 1, "last": 1}


def test_no_minutes_give_empty_json():
    assert decision_rows.as_json([]) == {}


def test_a_date_after_a_heading_is_no_case_number():
    (paragraph,) = parse_facts(FRONT + "§ 4 Budget\t2025-02-14\nStyrelsen beslutar att anta budgeten.").paragraphs

    assert (paragraph.heading, paragraph.case_number) == ("Budget", "")


def test_only_days_close_to_each_other_are_read_as_one_meeting():
    assert [shorten_date_ranges(text) for text in ("13 - 14 maj", "Rum 2 - 14 maj")] == ["13 maj", "Rum 2 - 14 maj"]


def test_only_a_date_that_was_found_is_said_to_be_read_from_the_file():
    (assumption,) = decision_rows.list_assumptions(parse_row(FRONT, TWO))

    assert assumption.startswith("Sammanträdesdatum 2025-02-14 är avläst")
    assert list(decision_rows.list_assumptions(scan("Protokoll.pdf"))) == []
