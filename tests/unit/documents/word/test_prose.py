"""Running text from a text field."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.documents.word import parse_prose, parse_prose_lines
from app.documents.word.prose import Span, cell_text, line_to_block, parse_table, split_spans


def marked(text: str) -> list[dict]:
    return parse_prose(text, marked=True)  # type: ignore[return-value]


def list_cell_texts(block: dict) -> list[list[str]]:
    table = parse_table(block)
    return [[cell_text(cell) for cell in row] for row in (*filter(None, [table.heads]), *table.rows)]


def test_lines_become_paragraphs_bullets_and_headings() -> None:
    bullets = "- en punkt\n– en till\n• och en\n\uf0b7\tur Word\n* sist"
    text = f"# Bakgrund\r\nEtt stycke.\n\n{bullets}\nSlut - inte punkt"
    assert parse_prose(text) == [
        {"mellanrubrik": "Bakgrund"},
        {"stycke": "Ett stycke."},
        {"punkt": "en punkt"},
        {"punkt": "en till"},
        {"punkt": "och en"},
        {"punkt": "ur Word"},
        {"punkt": "sist"},
        {"stycke": "Slut - inte punkt"},
    ]
    assert marked(text) == parse_prose(text)
    assert marked(text) == parse_prose(text)


def test_blank_text_has_no_blocks() -> None:
    assert parse_prose(" \n\t\n") == marked(" \n\t\n") == []


def test_a_dash_without_a_space_is_text() -> None:
    assert parse_prose("-5 grader\n#1 av 2") == [{"stycke": "-5 grader"}, {"stycke": "#1 av 2"}]


def test_text_that_was_stored_before_is_read_as_it_was() -> None:
    text = "*Lön* och **hyra** i lokal_a_b\n# 5 av #6\n[se](https://x.se)\nLön\t100\nHyra\t200\n1. a"
    assert parse_prose(text) == [
        {"stycke": "*Lön* och **hyra** i lokal_a_b"},
        {"mellanrubrik": "5 av #6"},
        {"stycke": "[se](https://x.se)"},
        {"stycke": "Lön\t100"},
        {"stycke": "Hyra\t200"},
        {"stycke": "1. a"},
    ]
    assert marked(text) != parse_prose(text)


def test_words_keep_their_look_beside_them() -> None:
    assert marked("Se **hela _planen_** på [vår sida](www.forbundet.se/a_b).") == [
        {
            "stycke": "Se hela planen på vår sida.",
            "utseende": [
                {"fran": 8, "till": 14, "kursiv": True},
                {"fran": 3, "till": 14, "fet": True},
                {"fran": 18, "till": 26, "lank": "https://www.forbundet.se/a_b"},
            ],
        }
    ]


@pytest.mark.parametrize(
    "text",
    [
        "2*3*4 kvadratmeter",
        "Lön* och hyra*",
        "(___) ja (___) nej",
        "förnamn_efternamn_2017",
        "https://x.se/_layouts/15/_a_ b",
        r"\\server\mapp\*.docx",
        "[här](javascript:alert(1))",
        "[se bilaga](2)",
        "<b>fet</b> &amp; <script>x</script>",
        "+ 5 procent",
        "2017. Ett år",
        "-",
        "---",
        "Tid:\tkl. 9",
        "anna@x.se | 0910-123 45",
    ],
)
def test_text_without_markup_is_unchanged(text) -> None:
    assert marked(text) == [{"stycke": text}]


def test_bare_urls_and_email_addresses_become_links() -> None:
    text = "Se https://fk.se/a_b, (www.fk.se) eller info@fk.se."
    assert [(span.text, span.link) for span in split_spans(text) if span.link] == [
        ("https://fk.se/a_b", "https://fk.se/a_b"),
        ("www.fk.se", "https://www.fk.se"),
        ("info@fk.se", "mailto:info@fk.se"),
    ]


def test_a_link_without_words_shows_its_address() -> None:
    [block] = marked("[](https://x.se)")
    assert [*split_spans(block["stycke"], block["utseende"])] == [Span("https://x.se", link="https://x.se")]


def test_bullets_nest_by_indentation_or_word_bullet_character() -> None:
    for text in ("•\tEtt\no\tTvå\n§\tTre\no\tFyra\n•\tFem", "- Ett\n  - Två\n      - Tre\n  - Fyra\n- Fem"):
        assert [(block["punkt"], block.get("niva", 0)) for block in marked(text)] == [
            ("Ett", 0),
            ("Två", 1),
            ("Tre", 2),
            ("Fyra", 1),
            ("Fem", 0),
        ]


def test_list_of_only_square_bullets_is_not_nested() -> None:
    assert marked("▪ a\n▪ b") == [{"punkt": "a"}, {"punkt": "b"}]


def test_points_keep_the_numbers_that_were_typed() -> None:
    assert marked("3. c\n5. e") == [{"punkt": "c", "nummer": 3}, {"punkt": "e", "nummer": 5}]


BUDGET = """Belopp tkr\tUtfall 2024\tBudget 2024\tAvvikelse
Nettokostnad\t-7 112\t-7 020\t92-
Medlemsavgift\t7 500\t7 500\t-
**Resultat**\t388\t480\t"""


def test_cells_from_excel_are_a_table_with_its_amounts_to_the_right() -> None:
    block, after = marked(f"{BUDGET}\n\nSlut")
    table = parse_table(block)

    assert list_cell_texts(block)[0] == ["Belopp tkr", "Utfall 2024", "Budget 2024", "Avvikelse"]
    assert list_cell_texts(block)[3] == ["Resultat", "388", "480", ""]
    assert table.rows[2][0] == (Span("Resultat", bold=True),)
    assert table.amounts == {1, 2, 3}
    assert table.caption == "Tabell: Belopp tkr, Utfall 2024, Budget 2024, Avvikelse"
    assert after == {"stycke": "Slut"}


def test_the_empty_corner_of_a_table_is_there_though_the_text_was_trimmed() -> None:
    assert list_cell_texts(marked("2017\t2018\nLön\t100\t200")[0])[0] == ["", "2017", "2018"]


def test_a_table_without_heads_has_none() -> None:
    assert parse_table(marked("Lön\t100\nHyra\t200")[0]).heads == ()
    assert parse_table(marked("Anna\tPiteå\nBo\tLuleå")[0]).heads == ()


@pytest.mark.parametrize("text", ["Namn | Roll\nAnna | ledamot", "| Namn | Roll |\n|:--|--:|\n| Anna | ledamot |"])
def test_a_table_is_written_with_a_bar_between_cells_and_heads_first(text) -> None:
    [block] = marked(text)
    assert parse_table(block).heads
    assert list_cell_texts(block) == [["Namn", "Roll"], ["Anna", "ledamot"]]


def test_labels_and_first_lines_that_word_moves_in_are_no_table() -> None:
    assert marked("1.1\tSyfte\n1.2\tMål") == [{"stycke": "1.1\tSyfte"}, {"stycke": "1.2\tMål"}]
    assert marked("\tEtt\n\tTvå") == [{"stycke": "Ett"}, {"stycke": "Två"}]


@given(st.text(st.sampled_from("ab1 *_[]()|#-.\t\n§\\:/"), max_size=40))
def test_no_letter_is_lost_whatever_is_written(text) -> None:
    """What somebody wrote is all there: signs may go, words may not."""

    def letters(whole: str) -> list[str]:
        return [sign for sign in whole if sign in "ab"]

    assert letters("".join(str(next(iter(block.values()))) for block in marked(text))) == letters(text)


def test_what_was_pasted_into_a_plain_field_keeps_its_tables_and_points_and_no_other_sign() -> None:
    blocks = parse_prose("År\tKvinnor\tMän\n2025\t12\t14\n\n1.\tFörst *så*\no\tSedan\nA | B", pasted=True)

    assert list_cell_texts(blocks[0]) == [["År", "Kvinnor", "Män"], ["2025", "12", "14"]]
    assert parse_table(blocks[0]).amounts == {1, 2}
    assert blocks[1] == {"punkt": "Först *så*", "nummer": 1}
    assert blocks[2]["punkt"] == "Sedan"
    assert blocks[3] == {"stycke": "A | B"}


def test_text_for_a_list_of_lines_is_plain_where_nothing_else_is_known_of_it() -> None:
    assert parse_prose_lines("En rad\n\n- En punkt\n**Fet** rad", marked=True) == [
        "En rad",
        {"text": "En punkt", "niva": 0},
        {"text": "Fet rad", "utseende": [{"fran": 0, "till": 3, "fet": True}]},
    ]


@given(st.text())
def test_lines_hold_the_words_of_every_block(text) -> None:
    def list_block_texts(blocks):
        return [next(iter(block.values())) for block in blocks]

    assert list_block_texts(map(line_to_block, parse_prose_lines(text, marked=True))) == list_block_texts(marked(text))


@pytest.mark.parametrize(
    ("text", "linked"),
    [
        ("Se https://a.example/Norsjo_(kommun).", "https://a.example/Norsjo_(kommun)"),
        ("(se https://a.example/Norsjo_(kommun))", "https://a.example/Norsjo_(kommun)"),
        ("(se https://a.example/Norsjo)", "https://a.example/Norsjo"),
    ],
)
def test_an_address_keeps_the_brackets_that_it_opens(text, linked):
    assert [(span.text, span.link) for span in split_spans(text) if span.link] == [(linked, linked)]
