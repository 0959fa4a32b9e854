"""Which typed numbers follow an annex, and what a new number does to the text."""

import pytest

from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.domain.annexes.annex_mentions import Wording
from app.meetings.agenda.domain.annexes.annex_references import CitingText

EMPTY = CitingText(Wording(""), ())
BEFORE, AFTER = {71: 1, 72: 2, 73: 3}, {71: 9, 72: 10, 73: 11}


def type_text(text, numbering=BEFORE, earlier=EMPTY):
    return earlier.edit(Wording(text), numbering, numbering)


def list_warned(text, numbering):
    return [remark.reference.number for remark in text.list_remarks(numbering) if remark.is_warning]


@pytest.mark.parametrize(
    ("typed", "printed"),
    [
        ("anslå 1 000 kr enligt bilaga 1", "anslå 1 000 kr enligt bilaga 9"),
        ("Bilaga 2 visar 2 år (bil. 1).", "Bilaga 10 visar 2 år (bil. 9)."),
        ("budgeten för 2027, bilaga nr\N{NO-BREAK SPACE}1", "budgeten för 2027, bilaga nr\N{NO-BREAK SPACE}9"),
        ("se bilaga 1, 2 och 3.", "se bilaga 9, 10 och 11."),
        ("Bilagorna 1–3 visar läget", "Bilagorna 9–11 visar läget"),
        ("se bilaga 1, 2 mars", "se bilaga 9, 2 mars"),
        ("bilaga 2017 och underbilaga 1", "bilaga 2017 och underbilaga 1"),
    ],
)
def test_a_plain_citation_follows(typed, printed):
    text = type_text(typed).follow(AFTER)
    assert (text.wording.background, list_warned(text, AFTER)) == (printed, [])


@pytest.mark.parametrize(
    "typed",
    [
        *("bilaga 1 till avtalet", "bilaga 1 i ansökan", "avtalets bilaga 1", "§ 12, bilaga 1", "SOU 2020:24 bilaga 1"),
        *("bilaga 1b", "bilaga 1 a", "bilaga 1.2", "bilaga 1:3", "bilaga 1 och 2 ledamöter"),
    ],
)
def test_what_may_be_another_documents_annex_is_only_warned_about(typed):
    assert list_warned(type_text(typed), BEFORE) == []
    text = type_text(typed).follow(AFTER)
    assert (text.wording.background, list_warned(text, AFTER)[0]) == (typed, 1)


def test_text_from_elsewhere_does_not_follow_an_annex_that_happens_to_have_its_number():
    text = EMPTY.edit(Wording("se bilaga 1"), None, BEFORE)
    assert (text.follow(AFTER).wording.background, list_warned(text, BEFORE)) == ("se bilaga 1", [1])


def test_a_citation_that_is_typed_on_stops_following():
    text = type_text("enligt bilaga 1 till avtalet", earlier=type_text("enligt bilaga 1"))
    assert text.follow(AFTER).wording.background == "enligt bilaga 1 till avtalet"


def test_a_foreign_number_stays_when_an_own_annex_passes_through_it():
    text = type_text("Budgeten är bilaga 1. Protokollet är bilaga 2.", {71: 1}).follow({71: 2})
    assert list_warned(text, {71: 2}) == [2]
    text = type_text("Protokollet är bilaga 2. Budgeten är bilaga 2.", {71: 2}, text).follow({71: 3})
    assert text.wording.background == "Protokollet är bilaga 2. Budgeten är bilaga 3."


def test_two_alike_numbers_that_cannot_be_told_apart_after_an_edit_are_warned_about():
    text = type_text("Budgeten är bilaga 1. Protokollet är bilaga 2.", {71: 1}).follow({71: 2})
    text = type_text("Läs bilaga 2 först. Bilaga 2 är ny.", {71: 2}, text).follow({71: 3})
    assert (text.wording.background, list_warned(text, {71: 3})) == ("Läs bilaga 2 först. Bilaga 2 är ny.", [2, 2])


def test_the_look_of_the_text_is_kept():
    typed = "1. Se bilaga **1** och _planen_\n2. Se bilaga 2\n\n| Post | Källa |\n|---|---|\n| 1 | bilaga 3 |"
    printed = "1. Se bilaga **9** och _planen_\n2. Se bilaga 10\n\n| Post | Källa |\n|---|---|\n| 1 | bilaga 11 |"
    background = type_text(RichText.from_text(typed)).follow(AFTER).wording.background
    assert (str(background), background.normalized) == (
        RichText.from_text(printed).words,
        RichText.from_text(printed).normalized,
    )


def test_a_heading_or_a_rulings_clause_is_never_rewritten():
    text = EMPTY.edit(Wording("", (), ("bevilja enligt bilaga 1",)), BEFORE, BEFORE).follow(AFTER)
    (remark,) = text.list_remarks(AFTER)
    assert (remark.is_warning, text.settle(remark.reference.key, 71, AFTER)) == (True, text)


def test_settling_one_citation_leaves_the_others():
    text = type_text("Avtalets bilaga 1 gäller. Läs också bilaga 2.").follow(AFTER)
    warning = next(remark for remark in text.list_remarks(AFTER) if remark.is_warning)

    settled = text.settle(warning.reference.key, 71, AFTER)

    assert settled.wording.background == "Avtalets bilaga 9 gäller. Läs också bilaga 10."
    assert settled.references[1] == text.references[1]


def test_an_awaited_annex_is_followed_once_it_is_added_although_another_is_still_missing():
    text = type_text("Se bilaga 2. Läs också bilaga 3.", {71: 1}).follow({71: 1, 72: 2}, added_id=72)
    assert text.follow({71: 4, 72: 5}).wording.background == "Se bilaga 5. Läs också bilaga 3."
