"""The same three people, as other offices' lists have them."""

from dataclasses import replace
from datetime import date

import pytest

from app.imports.existing_data.domain.mentions import resolve_member_name, split_name
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import Source, SourceFormat, SourceParagraph, build_table
from app.imports.existing_data.services.people import KIND
from tests.factories.moving import read_pasted_text

MEMBERS = ("Björkå kommun", "Tallviks kommun", "Region Norrmark", "Arbetsförmedlingen")
KNOWN = Context("Björkådalen", bodies=("Styrelsen", "LSG"), members=MEMBERS)
THREE = [
    ("Ann-Sofi", "Åkerblad", "chair", "Björkå kommun", 0),
    ("Lars-Erik", "von Heland", "regular", "Tallviks kommun", 0),
    ("Björn", "O'Connor", "substitute", "Björkå kommun", 1),
]
LISTS = {
    "columns": """Förtroendevalda 2023
Efternamn;Förnamn;Parti;Funktion;Huvudman;Inkallelseordning
Åkerblad;Ann-Sofi;S;Ordförande;Björkå kommun;
von Heland;Lars-Erik;M;Ordinarie;TALLVIKS KOMMUN;
O'Connor;Björn;C;Suppleant;Björkå kommun;1""",
    "letters and a member said once": """Kommun,Namn,Ord/Ers,Uppdrag (om annat)
Björkå kommun,"Åkerblad, Ann-Sofi (S), ordf",O
,Björn O'Connor (C),E1
Tallviks kommun,Lars-Erik von Heland,O""",
    "side by side": """Medlem\tLedamot\tE-post\tErsättare\tE-post
Björkå kommun\tAnn-Sofi Åkerblad (ordf.)\ta@b.example\t1. Björn O'Connor\tb@b.example
Tallviks kommun\tLars-Erik von Heland\tl@t.example\t\t""",
    "no head": """Ann-Sofi\tÅkerblad\tOrdförande\tBjörkå kommun
Lars-Erik\tvon Heland\tLedamot\tTallviks kommun
Björn\tO'Connor\t1:e ersättare\tBjörkå kommun""",
    "no head, semicolons": """Ann-Sofi;Åkerblad;Ordförande;Björkå kommun
Lars-Erik;von Heland;Ledamot;Tallviks kommun
Björn;O'Connor;Ers. 1;Björkå kommun""",
    "two columns of roles": """Namn;Roll;Befattning;Part;Anm.
Ann-Sofi Åkerblad;Ordinarie;Kommunalråd;Björkå kommun;ordf.
Lars-Erik von Heland;Ordinarie;Rektor;Tallviks kommun;efter Bo Sandelin, ersättare
Björn O'Connor;Ersättare (1);;Björkå kommun;""",
    "a mail": """Från: Tuva Lindelöf <tuva@bjorkadalen.example>
Till: Åkerblad, Ann-Sofi <a@b.example>; Lars-Erik von Heland <l@t.example>
Ämne: Nya Styrelsen
Hej Alla!
Ordförande är Ann-Sofi Åkerblad från Björkå kommun.
Ledamot: Lars-Erik von Heland (Tallviks kommun)
Ersättare: Björn O'Connor (Björkå kommun, nr 1)
God Jul""",
    "roles above": """Samordningsförbundet Björkådalen
Ordförande
Ann-Sofi Åkerblad (S), Björkå kommun
Ledamöter
Lars-Erik von Heland – Tallviks kommun
Ersättare
1. Björn O'Connor, Björkå kommun""",
    "members above": """Styrelsen
BJÖRKÅ KOMMUN
Ordförande: Ann-Sofi Åkerblad
E-post: a@b.example
Ersättare nr 1: Björn O'Connor
Tallviks kommun
Ordinarie ledamot: Lars-Erik von Heland""",
    "a line a member": (
        "Björkå kommun: Ann-Sofi Åkerblad (ordförande), ersättare Björn O'Connor (1)\n"
        "Tallviks kommun: ledamot Lars-Erik von Heland"
    ),
    "cards": """Ann-Sofi Åkerblad
Ordförande
Björkå kommun
Storgatan 4, 999 31 Björkå

Lars-Erik von Heland
Ledamot
Tallviks kommun
Mobil 070-174 06 13

Björn O'Connor
Ersättare 1
Björkå kommun""",
    "sentences": """Björkå kommun företräds av Ann-Sofi Åkerblad, ordförande, med Björn O'Connor \
som första ersättare. För Tallviks kommun är Lars-Erik von Heland ledamot efter Bo Sandelin.""",
}


def parse_rows(text: str, context: Context = KNOWN):
    return KIND.rows(read_pasted_text(text), context)


def parse_seats(text: str, context: Context = KNOWN):
    return KIND.as_json(parse_rows(text, context))["seats"]


@pytest.mark.parametrize("context", [KNOWN, Context()], ids=["set up", "not set up"])
@pytest.mark.parametrize("shape", LISTS)
def test_a_list_of_any_shape_gives_the_same_seats(shape, context):
    names = ("given_name", "family_name", "role", "member_organisation", "order_of_call")

    assert [tuple(seat[name] for name in names) for seat in parse_seats(LISTS[shape], context)] == THREE


def test_an_address_line_from_outlook_gives_names_and_addresses_and_guesses_nothing_else():
    person_rows = parse_rows(
        "Till: Åkerblad Ann-Sofi <Ann-Sofi.Akerblad@bjorka.example>; "
        '"Haddad Lind, Mirjam" <mirjam@af.example>; '
        "Anna Karin Ek (Björkå kommun) <annakarin.ek@bjorka.example>; 'kansli@fk.example'; "
        "ÅSE BRINGSÉN [mailto:ase@fk.example]; Özlem Yildiz <ozlem.yildiz@norrmark.example>"
    )

    assert [(row["given_name"], row["family_name"], row["email"]) for row in person_rows] == [
        ("Ann-Sofi", "Åkerblad", "ann-sofi.akerblad@bjorka.example"),
        ("Mirjam", "Haddad Lind", "mirjam@af.example"),
        ("Anna Karin", "Ek", "annakarin.ek@bjorka.example"),
        ("", "", "kansli@fk.example"),
        ("Åse", "Bringsén", "ase@fk.example"),
        ("Özlem", "Yildiz", "ozlem.yildiz@norrmark.example"),
    ]
    assert {row["role"] for row in person_rows} == {None}
    assert "role" in person_rows[0].doubts
    assert "family_name" in person_rows[3].faults
    assert "Mirjam" not in person_rows[0].read


@pytest.mark.parametrize(
    ("text", "first", "last"),
    [
        ("Namn;Roll;Mandattid\nÅsa Ek;Ledamot;2023-04-01 – 2027-03-31", "2023-04-01", "2027-03-31"),
        ("Namn;Roll;Från;Till\nÅsa Ek;Ledamot;230401;tills vidare", "2023-04-01", None),
        ("Namn;Roll;Period\nÅsa Ek;Ledamot;2023–26", "2023-01-01", "2026-12-31"),
        ("Styrelsen 2023-2026\nÅsa Ek, ledamot fr.o.m. 1/10 2024", "2024-10-01", "2026-12-31"),
        ("Åsa Ek, ledamot\nt.o.m. 30 juni 2025", None, "2025-06-30"),
        ("Namn;Roll;Från\nÅsa Ek;Ledamot;45017\nSumma;1", "2023-04-01", None),
        ("Namn;Roll;Från;Till\nÅsa Ek;Ledamot;10/1/2024;2/2/2025", "2024-01-10", "2025-02-02"),
        ("Åsa Ek\tLedamot\t2023-01-01\t2024-09-30", "2023-01-01", "2024-09-30"),
        ("Uppdaterad 2025-01-09\nÅsa Ek, ledamot", None, None),
    ],
)
def test_a_term_is_read_where_it_is_said(text, first, last):
    (row,) = parse_rows(text)

    days = [day and date.fromisoformat(day) for day in (first, last)]
    assert [row["valid_from"], row["valid_to"]] == days
    assert not row.doubts.keys() & {"valid_from", "valid_to"}


@pytest.mark.parametrize(
    ("years", "first", "last"),
    [
        ("2023-2026", date(2023, 4, 1), date(2026, 12, 31)),
        ("2023-2027", date(2023, 4, 1), date(2027, 3, 31)),
        ("2027-2030", None, date(2030, 12, 31)),
    ],
)
def test_bare_years_follow_the_term_of_office_or_are_asked_about(years, first, last):
    context = replace(KNOWN, term_starts="04-01", today=date(2027, 2, 10))

    (row,) = KIND.rows(read_pasted_text(f"Styrelsen {years}\nÅsa Ek, ledamot"), context)

    assert (row["valid_from"], row["valid_to"]) == (first, last)
    assert ("valid_from" in row.faults) is (first is None)


def test_other_bodies_auditors_office_and_former_members_are_distinguished():
    person_rows = parse_rows(
        "Styrelsen\nÅsa Ek, ledamot och 2:e vice ordförande, Björkå\nVakant, ersättare, AF\n"
        "LSG:\nBo Alm, gruppmedlem\nRevisorer\nEva Lund, Region Norrmark\n"
        "Kansli:\nTuva Lindelöf, förbundschef\nAvgångna\nUlf Ro, ledamot"
    )

    assert [(r.group, r["body"], r["role"], r["member_organisation"], r.left_out) for r in person_rows] == [
        ("seats", "Styrelsen", "vice_chair", "Björkå kommun", False),
        ("vacant", "Styrelsen", "substitute", "Arbetsförmedlingen", False),
        ("seats", "LSG", "member", "", False),
        ("seats", "", "auditor", "", False),
        ("seats", "", "director", "", False),
        ("seats", "Styrelsen", "regular", "", True),
    ]
    assert "role" not in person_rows[0].doubts


def test_the_board_may_have_two_vice_chairs():
    rows = parse_rows("Namn;Uppdrag\nÅsa Ek;Förste vice ordförande\nBo Alm;Andre vice ordförande")

    assert [(row["role"], row.left_out) for row in rows] == [("vice_chair", False)] * 2


def test_unknown_role_is_kept_verbatim_and_must_be_chosen():
    (row,) = parse_rows("Namn;Uppdrag;Ersättare\nÅsa Ek;Kassör;")
    (ticked,) = parse_rows("Namn;Ordinarie;Ersättare\nÅsa Ek;;x")

    assert row.unread == {"role": "Kassör"}
    assert ticked["role"] == "substitute"


def test_a_bare_list_of_names_is_read():
    assert [seat["family_name"] for seat in parse_seats("Åsa Ek\nAlm, Bo")] == ["Ek", "Alm"]


def test_three_word_name_is_split_by_the_email_or_flagged():
    assert split_name("Mirjam Haddad Lind", "mirjam.hl@af.example") == ("Mirjam", "Haddad Lind", True)
    assert split_name("ANNA KARIN VON EK") == ("Anna Karin", "von Ek", True)
    assert "family_name" in parse_rows("Anna Karin Ek, ledamot")[0].doubts


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("tallvik", "Tallviks kommun"),
        ("Tallvik kommun", "Tallviks kommun"),
        ("Regionen", "Region Norrmark"),
        ("Norrmarks kommun", "Norrmarks kommun"),
    ],
)
def test_a_member_is_known_by_its_short_name(written, meant):
    assert resolve_member_name(written, KNOWN) == meant


def test_tabbed_row_with_a_missing_cell_is_read_by_content():
    lines = ("Namn\tTelefon\tUppdrag", "Åsa Ek\t070-174 06 11\tOrdf.", "Bo Alm\t\tLedamot")
    source = Source("x", SourceFormat.WORD, tuple(map(SourceParagraph, lines)))

    assert [(row["telephone"], row["role"]) for row in KIND.rows(source, KNOWN)] == [
        ("070-174 06 11", "chair"),
        ("", "regular"),
    ]


def read_seats(text, *names):
    return [tuple(str(row[name]) for name in names) for row in KIND.rows(read_pasted_text(text), KNOWN)]


def test_somebody_with_only_an_order_of_call_is_a_substitute():
    text = "Namn;Uppdrag;Inkallelseordning\nEva Ek;Ledamot;\nBo Alm;;2"

    assert read_seats(text, "role", "order_of_call")[1] == ("substitute", "2")


def test_members_and_substitutes_side_by_side_may_have_two_columns_for_each_name():
    text = "Medlem;Ledamot;;Ersättare;\n;Förnamn;Efternamn;Förnamn;Efternamn\nBjörkå kommun;Eva;Ek;Bo;Alm"

    seats = read_seats(text, "given_name", "family_name", "role")

    assert seats == [("Eva", "Ek", "regular"), ("Bo", "Alm", "substitute")]


def test_the_years_of_a_seat_outside_the_board_are_calendar_years():
    text = "Namn;Uppdrag;Mandatperiod\nEva Ek;Ledamot;2023-2026\nBo Alm;Revisor;2023-2026"

    rows = KIND.rows(read_pasted_text(text), replace(KNOWN, term_starts="04-01"))

    assert [str(row["valid_from"]) for row in rows] == ["2023-04-01", "2023-01-01"]


def test_a_heading_with_the_substitutes_first_day_says_nothing_of_the_member_above_it():
    text = "Ledamöter\nEva Ek, Björkå kommun\nErsättare från och med 2024-03-01\nBo Alm, Björkå kommun"

    assert read_seats(text, "family_name", "role") == [("Ek", "regular"), ("Alm", "substitute")]
    assert read_seats(text, "valid_from")[0] == ("None",)


def test_a_note_under_the_table_about_somebodys_term_is_a_doubt_on_that_row():
    table = build_table([["Namn", "Uppdrag"], ["Eva Ek", "Ledamot"], ["Bo Alm", "Ersättare"]])
    note = SourceParagraph("Eva Ek till och med 2025-06-30")

    rows = KIND.rows(Source("fil.docx", SourceFormat.WORD, (table, note)), KNOWN)

    assert [row.doubts.get("") for row in rows] == [f"Det står också ”{note.text}”. Stämmer uppdraget?", None]


def test_the_email_tells_which_name_comes_first_beside_a_comma():
    assert split_name("Anna, Ek", "anna.ek@af.example") == ("Anna", "Ek", True)
    assert split_name("Ek, Anna", "anna.ek@af.example") == ("Anna", "Ek", True)
