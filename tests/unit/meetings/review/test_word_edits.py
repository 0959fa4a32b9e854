"""Which changes in a Word copy go into a field, and which are left to the secretary."""

from app.kernel.text.word_lines import Line
from app.meetings.review.domain.word_comparison import list_edits
from app.meetings.review.domain.word_edits import Comparison, Present, Target
from app.meetings.review.domain.word_layout import COVER, Heading, Keys, build_layout

TITLE = Line("Protokoll")
LEASE = HEADING, PRESENTER, BACKGROUND, CLAUSE = (
    Line("§ 1\tLokalen", "Rubrik", is_heading=True),
    Line("Föredragande: Ada Ek."),
    Line("Hyran stiger."),
    Line("Beslut: säga upp avtalet."),
)
TRIP = (Line("§ 2\tResan", "Rubrik", is_heading=True), Line("Vi åker tåg."))


def compare(*edited, is_trip_removed=False):
    printed = [TITLE, *LEASE, *TRIP]
    keys = Keys.for_labels(["§ 1"], str)
    layout = build_layout(printed, [Heading(1, "§ 1", "Lokalen"), Heading(2, "§ 2", "Resan")], keys)
    fields = {Target.BACKGROUND: ["Hyran stiger."], Target.CLAUSE: ["säga upp avtalet"]}
    present = {COVER: Present([TITLE]), 1: Present(LEASE, fields)}
    if not is_trip_removed:
        present[2] = Present(TRIP, {Target.BACKGROUND: []})
    comparison = Comparison(layout, keys, {keys.of(line): line for line in printed}, present, (), ())
    return list(list_edits(comparison, [TITLE, *edited]))


def test_a_moved_paragraph_is_pointed_out_once():
    assert [edit.text for edit in compare(*TRIP, *LEASE)] == ["Paragrafen är flyttad i Word."]


def test_a_paragraph_that_both_have_removed_needs_no_comment():
    assert compare(*LEASE, is_trip_removed=True) == []


def test_a_change_in_a_paragraph_that_klubba_has_removed_is_not_lost():
    (edit,) = compare(*LEASE, TRIP[0], Line("Vi åker buss."), is_trip_removed=True)

    assert (edit.text, edit.new) == ("Ändring i Word av § 2, som inte längre finns.", "Vi åker buss.")


def test_a_line_that_is_added_above_the_background_goes_first_in_it():
    (edit,) = compare(HEADING, PRESENTER, Line("Värden har skrivit."), BACKGROUND, CLAUSE, *TRIP)

    assert (edit.target, edit.old, edit.new) == (
        Target.BACKGROUND,
        "Hyran stiger.",
        "Värden har skrivit.\nHyran stiger.",
    )


def test_a_line_that_is_added_under_the_heading_fills_an_empty_background():
    (edit,) = compare(*LEASE, TRIP[0], Line("Konferensen hålls i Umeå."), TRIP[1])

    assert (edit.target, edit.old, edit.new) == (Target.BACKGROUND, "", "Konferensen hålls i Umeå.")


def test_another_presenter_leads_to_the_paragraph_and_not_to_the_attendance():
    (edit,) = compare(HEADING, Line("Föredragande: Bo Ek."), BACKGROUND, CLAUSE, *TRIP)

    assert (edit.target, edit.text) == (Target.PARAGRAPH, "Ändring i Word: Föredragande. Den görs för hand i fältet.")


def test_an_att_sats_that_is_struck_out_is_removed_from_its_field():
    (edit,) = compare(*LEASE[:-1], *TRIP)

    assert (edit.target, edit.old, edit.new) == (Target.CLAUSE, "säga upp avtalet", "")


def test_the_templates_own_words_are_never_put_into_an_att_sats():
    (within,) = compare(*LEASE[:-1], Line("Beslut: säga upp hyresavtalet."), *TRIP)
    (around,) = compare(*LEASE[:-1], Line("Förslag: säga upp avtalet."), *TRIP)

    assert (within.target, within.new) == (Target.CLAUSE, "säga upp hyresavtalet")
    assert around.target is Target.PARAGRAPH
