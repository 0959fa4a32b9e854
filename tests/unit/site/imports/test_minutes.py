"""Earlier minutes are read the same in the layouts that offices have."""

from __future__ import annotations

from datetime import date, time

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.legacy_minutes.domain import EarlierAttendee, EarlierParagraphFacts, masked, span
from app.site.imports.domain import minutes
from app.site.imports.domain.rows import Context, settled
from app.site.imports.domain.source import Source, SourceFormat, SourceParagraph, table_of
from app.site.imports.services.minutes import KIND

FRONT = "Protokoll\nStyrelsen 2025-02-14\n"
BODIES = Context(bodies=("Styrelsen", "Arbetsutskottet", "LSG"))


def source(*parts, form=SourceFormat.WORD, name="fil.docx") -> Source:
    """Texts are paragraphs, bold after a star; lists of rows are tables."""
    blocks = []
    for part in parts:
        if isinstance(part, str):
            blocks += [
                SourceParagraph(one.lstrip("*"), bold=one[0] == "*") for one in part.splitlines()
            ]
        else:
            blocks.append(part if isinstance(part, SourceParagraph) else table_of(part))
    return Source(name, form, tuple(blocks))


def row(*parts, **more):
    (found,) = KIND.rows(source(*parts, **more), BODIES)
    return found


def facts(*parts, **more):
    return minutes.facts_of(row(*parts, **more))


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
    (one,) = facts(FRONT, heading, "Text.").paragraphs

    assert one == EarlierParagraphFacts(4, "Budget", "2025/7", "Text.")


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
        [["Beslut", "att godkänna planen\natt anta budgeten"]],
    ],
)
def test_a_decision_is_read_with_or_without_att(decision):
    (one,) = facts(FRONT, "§ 1 Plan\nÄrendet\nText.", decision).paragraphs

    assert (one.background, one.plain) == ("Text.", False)
    assert one.clauses == ("godkänna planen", "anta budgeten")


@pytest.mark.parametrize("said", ["Beslut\nPlanen godkänns.", "Styrelsen beslutar om planen."])
def test_a_decision_in_a_sentence_of_its_own_stays_one(said):
    (one,) = facts(FRONT, "§ 1 Plan", said, "*Underlag i ärendet\nPlanen.").paragraphs

    assert (one.clauses, one.plain) == ((said.split("\n")[-1],), True)
    assert one.background == "Underlag i ärendet\nPlanen."


def test_a_proposal_is_no_decision_and_neither_is_what_follows_one():
    text = "§ 1 Plan\nFörslag till beslut\natt avslå planen\nBeslut\natt anta planen\nPaus.\n____"
    (one,) = facts(FRONT, text, "Expedieras till: Revisorerna; Kansliet.").paragraphs

    assert one.clauses == ("anta planen",)
    assert one.background == "Förslag till beslut\natt avslå planen\nPaus."
    assert one.dispatch_to == ("Revisorerna", "Kansliet")


def test_contents_and_cited_paragraphs_are_no_paragraphs():
    contents = "Innehåll\n§ 7 Plan\n§ 8 Budget\n§§ 7–8"
    text = "§ 7 Plan\n6 § förvaltningslagen gäller.\n§ 3 Förbundsordningen\n§ 8 Budget\nText."
    found = row(FRONT, contents, text).of("paragraph")

    assert [(one["number"], one["background"][:3]) for one in found] == [(7, "6 §"), (8, "Tex")]
    assert "kan vara en egen paragraf" in found[0].doubts["background"]


def test_a_leap_in_the_numbers_is_pointed_out():
    found = row(FRONT, "§ 1 Plan\nText.\n§ 3 Budget\nText.").of("paragraph")

    assert [one.doubts for one in found] == [{}, {"number": "Paragrafen före har nummer 1."}]


def test_headers_and_footers_of_a_pdf_are_left_out_and_a_sentence_goes_over_the_page():
    def page(number, *texts):
        margins = [f"Förbundet Björkå 2025-02-14 s. {number}", "Justerandes sign"]
        return [SourceParagraph(text, page=number) for text in (*margins, *texts)]

    begun = "att\tbevilja medel till insatsen Vägval under de två åren som kommer"
    found = facts(
        *page(1, "§ 1\tPlan", "Beslut", begun),
        *page(2, "§ 1 forts.", "efter detta.", "§ 2\tSlut", "Beslut", "att\tsluta"),
        form=SourceFormat.PDF,
    )

    assert found.held_on == date(2025, 2, 14)
    assert [one.clauses for one in found.paragraphs] == [(f"{begun[4:]} efter detta",), ("sluta",)]
    assert [one.background for one in found.paragraphs] == ["", ""]


def test_text_that_was_copied_from_a_pdf_is_put_together_but_not_with_its_heading():
    heading = "Verksamhetsplan och budget 2025, med plan för de två följande åren"
    first = "I förslaget redovisas inledning, organisation och målgrupp för den ESF-"
    (one,) = facts(
        FRONT, f"§ 1\n{heading}\n{first}\ninsats som pågår.", form=SourceFormat.TEXT
    ).paragraphs

    assert (one.heading, one.background) == (heading, f"{first}insats som pågår.")


@pytest.mark.parametrize(
    "front",
    [
        "Datum: fredagen den 14 februari 2025\nTid: 9.00-11.30\nPlats: Kansliet, Björkå",
        "Tid och plats\tFredag 14/2 2025 kl. 9–11.30, Kansliet, Björkå",
        "Sammanträdesdatum 2025-02-14\nPlats och tid Kansliet, Björkå kl 09:00 till 11:30",
        [["Datum", "Tid", "Plats"], ["250214", "09.00–11.30", "Kansliet, Björkå"]],
    ],
)
def test_when_and_where(front):
    found = facts(front, "Justerat 20 februari 2025\nAnslaget tas ned 2025-03-17\n§ 1 Plan")

    assert (found.held_on, found.place) == (date(2025, 2, 14), "Kansliet, Björkå")
    assert (found.opened_at, found.closed_at) == (time(9), time(11, 30))
    assert (found.attested_on, found.posted_on) == (date(2025, 2, 20), None)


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
def test_who_took_part(present):
    chosen = "§ 1 Justering\nStyrelsen beslutar att utse Siv Alm att justera"
    found = facts(FRONT, present, "Frånvarande: Per Holm", chosen).attendance

    assert [f"{one.name}: {one.words}" for one in found] == [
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
    found = row(title, "§ 1 Plan")

    assert (found["body"], "body" in found.doubts) == (body, body not in BODIES.bodies)


def test_rule_o3_a_secret_paragraph_is_marked_and_only_its_numbers_are_kept():
    text = "§ 1 Klagomål från Eva (sekretess)\nDnr 2025-13\nOm Eva.\n§ 2 Utbildning om sekretess"
    secret, other = facts(FRONT, text).paragraphs

    assert secret.kept == EarlierParagraphFacts(1, "Sekretess", "2025-13", withheld=True)
    assert other.kept is other


@pytest.mark.parametrize(
    "said",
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
def test_rule_o3_secrecy_is_seen_however_it_is_said(said):
    assert facts(FRONT, f"§ 1 Anbud\n{said}").paragraphs[0].withheld


def test_personnummer_are_masked_however_deep_they_stand():
    assert "1212" not in str(masked({"rows": (("Eva 19121212-1212", 4),)}))
    assert "står kvar i filen" in row(FRONT, f"§ 1 Plan\n{masked('121212-1212')}").doubts[""]


def scan(typed: str):
    found = row(form=SourceFormat.PDF, name="Protokoll 2025-02-14.pdf")
    assert set(found.doubts) == {"", "held_on", "body"}
    found.values["typed"] = typed
    return minutes.facts_of(settled(KIND.by_name, found))


def test_the_paragraphs_of_a_scan_are_typed():
    found = scan("§§ 1–2\n§ 3 Budget\n4")

    assert [one.heading for one in found.paragraphs] == [
        "Se filen",
        "Se filen",
        "Budget",
        "Se filen",
    ]
    assert (found.held_on, span(one.number for one in found.paragraphs)) == (
        date(2025, 2, 14),
        "§§ 1–4",
    )


@pytest.mark.parametrize("typed", ["7–1", "1–9999", "Budget"])
def test_what_is_no_paragraph_is_refused(typed):
    with pytest.raises(DomainError, match="minutes_paragraph"):
        scan(typed)


def test_minutes_are_told_from_other_papers():
    assert minutes.recognise(source(FRONT, "§ 1 Plan")) > 0.9
    assert minutes.recognise(source(form=SourceFormat.PDF, name="Protokoll.pdf")) >= 0.9
    assert minutes.recognise(source("Kallelse\n§ 1 Föregående protokoll")) == 0
    workbook = source([["§ 1", "Plan"]], form=SourceFormat.WORKBOOK)
    assert minutes.recognise(workbook) == 0
    assert minutes.as_json(KIND.rows(workbook, BODIES)) == {}


def test_words_of_an_attendee_and_of_few_paragraphs():
    one = EarlierAttendee("Siv Alm", replaces="Per Holm", recused_from=(5,), takes_minutes=True)

    assert one.words == "ledamot, tjänstgör för Per Holm, jäv i § 5, sekreterare"
    assert (span([4]), span([])) == ("§ 4", "")


def test_words_and_names_that_a_narrow_column_has_parted_are_whole_again():
    front = "Plats\tKansliet, den 14\nfebruari 2025\nÖvriga\nnärvarande\nLars-\nErik Ek\nSiv Alm"
    lines = f"{front}\n§ 1 Plan\nOm samord-\nning i hälso-\noch sjukvård".splitlines()
    found = facts(*(SourceParagraph(line, page=1) for line in lines), form=SourceFormat.PDF)

    assert (found.place, found.held_on) == ("Kansliet", date(2025, 2, 14))
    assert [one.name for one in found.attendance] == ["Lars-Erik Ek", "Siv Alm"]
    assert found.paragraphs[0].background == "Om samordning i hälso- och sjukvård"


def test_att_first_on_a_line_begins_a_clause_only_where_the_one_before_has_ended():
    lines = ["§ 1 Val", "Beslut", "att utse Siv Alm", "att justera, samt", "att tacka henne."]
    wrapped = [SourceParagraph(line, page=1, wrapped=line.startswith("att")) for line in lines]

    (one,) = facts(*wrapped, form=SourceFormat.PDF).paragraphs

    assert one.clauses == ("utse Siv Alm att justera", "tacka henne")


def test_a_year_before_the_number_is_not_the_number():
    found = facts(FRONT, "§ 2025:14 Dagordning\n§ 2025:15 Budget").paragraphs

    assert [(one.number, one.heading) for one in found] == [(14, "Dagordning"), (15, "Budget")]
