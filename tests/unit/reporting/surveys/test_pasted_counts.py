"""Counts as people copy them from a spreadsheet."""

import pytest

from app.kernel.core.errors import DomainError
from app.reporting.surveys.domain.pasted_counts import parse_pasted_counts
from app.reporting.surveys.domain.survey import AskedQuestion

QUESTIONS = [
    AskedQuestion("a", "g", "Är stödet bra?", ("Sällan", "Ofta", "Alltid"), 1),
    AskedQuestion("b", "g", "Får du tid?", ("Sällan", "Ofta", "Alltid"), 1),
]
BOTH = {"a": [0, 2, 5], "b": [1, 3, 0]}


def read(text, questions=QUESTIONS):
    return parse_pasted_counts(text.replace("|", "\t"), questions).counts


@pytest.mark.parametrize(
    "text",
    [
        "0|2|5\r\n1|3|0\r\n",
        "|2|5\n\n||\n1|3|",
        "0 2 5\n1 3 0",
        "-;2,0;5 st\n1;3;–",
        "1|0|2|5\n2|1|3|0",
        "Fråga 2|1|3|0\nfråga 1|0|2|5",
        "1.|0|2|5\nF2|1|3|0",
        "Enkät hösten 2024\n\nÄR STÖDET  BRA|0|2|5\n2. Får du tid?|1|3|0|\nSumma|1|5|5",
        "1|Är stödet bra?|0|2|5\n2|Får du tid?|1|3|0",
        "|Alltid|Ofta|Sällan|Summa\nFråga 1|5|2||7\nFråga 2||3|1|4",
        "Alltid|Ofta|Sällan\n5|2|0\n0|3|1",
        "Fråga|1|2|3\nFråga 1|0|2|5\nFråga 2|1|3|0",
    ],
)
def test_an_ordinary_table_gives_the_same_counts(text):
    assert parse_pasted_counts(text.replace("|", "\t"), QUESTIONS) == (BOTH, [])


def test_an_answer_that_the_question_lacks_and_a_sum_that_is_none_are_listed():
    text = ";Sällan;Ofta;Alltid;Vet ej\nFråga 1;0;2;5;7\nFråga 2;1;3;0;4\nTotalt;1;5;9"

    assert parse_pasted_counts(text, QUESTIONS) == (
        BOTH,
        ["Rad 4: ”Totalt”, ”1”, ”5” och ”9”.", "Kolumnen ”Vet ej”: ”7” och ”4”."],
    )


def test_the_number_of_forms_and_some_of_the_questions_may_be_told():
    assert read("Antal blanketter||7\nFråga 1|0|2|5\nFråga 2|||") == {"sheets": [7], "a": [0, 2, 5]}


def test_answers_that_are_numbers_are_not_taken_for_counts():
    marks = [AskedQuestion("a", "g", "Betyg?", ("1", "2", "3"), 1)]

    assert read("Fråga|3|2|1\nBetyg?|1|2|7", marks) == {"a": [7, 2, 1]}
    assert read("3|2|1", marks) == {"a": [3, 2, 1]}


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("Bara en rubrik", "nothing"),
        ("0|2|5", "rows"),
        ("Fråga 1|0|2|5\n1|3|0\n1|3|0", "rows"),
        ("0|2|5|7\n1|3|0|4", "columns"),
        ("Fråga 1|2|5", "columns"),
        ("Fråga 3|0|2|5", "unknown"),
        ("1. Trivs du?|0|2|5", "unknown"),
        ("Fråga 1|0|2|5\nÄr stödet bra?|1|1|1", "twice"),
        ("|Ofta|Alltid\nFråga 1|2|5", "heading"),
        ("Fråga|Kvinnor|Män|Annat\nFråga 1|3|4|0", "heading"),
        ("Fråga 1|0 %|29 %|71 %", "number"),
        ("Fråga 1|0|0,29|0,71", "number"),
        ("Fråga 1|0|-2|5", "number"),
    ],
)
def test_what_could_be_misread_is_refused_by_its_cause(text, code):
    with pytest.raises(DomainError, match=f"paste.{code}"):
        read(text)


def test_a_sum_in_words_is_listed_as_unread():
    text = "Fråga 1;0;2;5\nFråga 2;1;3;0\nTotalt;1;5;fem"

    assert parse_pasted_counts(text, QUESTIONS) == (BOTH, ["Rad 3: ”Totalt”, ”1”, ”5” och ”fem”."])
