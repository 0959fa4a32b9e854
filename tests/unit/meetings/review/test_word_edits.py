"""Which changes in a Word copy go into a field, and which are left to the secretary."""

from dataclasses import replace

import pytest

from app.kernel.text.word.word_lines import Line, Remark
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.domain.decision.decision_result import Clause
from app.meetings.minutes.domain.decision.standard_clauses import Ending, outcome_clause
from app.meetings.minutes.domain.terms import ClauseSource, Outcome
from app.meetings.review.domain.word_clauses import replace_clauses, with_typed_outcome
from app.meetings.review.domain.word_comparison import list_edits
from app.meetings.review.domain.word_edits import Comparison, Present, Target, replace_lines
from app.meetings.review.domain.word_fields import find_field_change
from app.meetings.review.domain.word_layout import COVER, Heading, Keys, build_layout, divide
from app.meetings.review.domain.word_versions import LinePair, SectionVersions
from tests.unit.meetings.minutes.matters import matter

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


def build_comparison(present):
    """Return the comparison for minutes whose only § is printed as it is today."""
    printed = [TITLE, *present.lines]
    keys = Keys.for_labels(["§ 1"], str)
    layout = build_layout(printed, [Heading(1, "§ 1", "Lokalen")], keys)
    known = {keys.of(line): line for line in printed}
    return Comparison(layout, keys, known, {COVER: Present([TITLE]), 1: present}, (), ())


def test_a_reworded_proposal_is_one_change_that_is_made_by_hand():
    proposal = (Line("Förslag till beslut"), Line("att säga upp avtalet i mars"))
    comparison = build_comparison(Present((HEADING, *proposal), proposal=[line.text for line in proposal]))

    (edit,) = list_edits(comparison, [TITLE, HEADING, proposal[0], Line("att säga upp avtalet i april")])

    assert (edit.target, edit.old, edit.new) == (
        Target.PARAGRAPH,
        "att säga upp avtalet i mars",
        "att säga upp avtalet i april",
    )


def test_a_comment_that_marks_no_words_quotes_its_whole_line():
    commented = replace(BACKGROUND, remarks=(Remark("Bo Ek", "Hur mycket?"),))

    (edit,) = compare(HEADING, PRESENTER, commented, CLAUSE, *TRIP)

    assert (edit.target, edit.text, edit.old) == (Target.REMARK, "Hur mycket?", "Hyran stiger.")


def test_only_a_footnote_that_the_template_does_not_print_is_pointed_out():
    printed = replace(BACKGROUND, footnotes=("Mallens fotnot",))
    returned = replace(BACKGROUND, footnotes=("Mallens fotnot", "Enligt värden"))

    edits = list_edits(build_comparison(Present((HEADING, printed))), [TITLE, HEADING, returned])

    assert [edit.new for edit in edits] == ["Enligt värden"]


def test_lines_are_replaced_only_if_the_field_has_them_exactly_once():
    assert replace_lines(["Ett", "Två"], ["Ett"], ["Tre"]) == ["Tre", "Två"]
    assert replace_lines(["Ett", "Ett"], ["Ett"], ["Tre"]) is None
    assert replace_lines(["Två"], ["Ett"], ["Tre"]) is None


def test_a_heading_that_is_struck_out_is_not_removed_from_its_field():
    comparison = build_comparison(Present(LEASE, {Target.HEADING: ["Lokalen"]}))
    versions = SectionVersions(comparison, comparison.layout[1], LEASE[1:])

    assert find_field_change(versions, Target.HEADING, [LinePair(0, None)], [0]) is None


def test_an_added_line_is_no_part_of_a_paragraphs_printed_opening():
    comparison = build_comparison(Present(LEASE))
    versions = SectionVersions(comparison, comparison.layout[1], LEASE)

    assert [versions.is_opening(index) for index in (0, None)] == [True, False]


def test_an_att_sats_that_is_rewritten_to_grant_money_beside_a_ruling_is_left_to_the_secretary():
    lines = (HEADING, Line("att följa upp insatsen med 5 000 kr"))
    present = Present(lines, {Target.CLAUSE: ["följa upp insatsen med 5 000 kr"]}, has_ruling=True)

    (edit,) = list_edits(build_comparison(present), [TITLE, HEADING, Line("att bevilja insatsen med 5 000 kr")])

    assert (edit.target, edit.new) == (Target.PARAGRAPH, "att bevilja insatsen med 5 000 kr")


def test_minutes_without_paragraphs_have_no_line_with_a_paragraph_number():
    assert Keys.for_labels([], str).find_label(HEADING) == ""


@pytest.mark.parametrize("above", [[], [Line("Ärende"), Line("Fastigheter")]])
def test_a_paragraph_whose_number_above_the_heading_is_struck_out_begins_at_the_heading(above):
    lease = [Line("Lokalen", "Rubrik", is_heading=True), BACKGROUND]
    keys = Keys.for_labels(["§ 1"], str)
    layout = build_layout([TITLE, Line("§ 1"), *lease], [Heading(1, "§ 1", "Lokalen")], keys)

    assert divide(layout, [TITLE, *above, *lease], keys) == {COVER: [TITLE, *above], 1: lease}


def test_an_att_sats_that_cannot_be_edited_in_word_keeps_its_place_and_words():
    typed = [Clause("välja Bo Ek", ClauseSource.FREE, 1), Clause("säga upp avtalet", ClauseSource.FREE, 2)]

    assert replace_clauses(typed, ["säga upp avtalet"], ["säga upp avtalet nu"]) == [
        (1, "välja Bo Ek"),
        (2, "säga upp avtalet nu"),
    ]


def test_taking_note_is_not_typed_a_second_time_if_the_paragraph_already_has_those_words():
    words = outcome_clause(Ending(Outcome.NOTED))
    facts, paragraph = matter(proposal=(), draft=Draft(outcome=Outcome.NOTED).with_clause(words, ClauseSource.FREE))

    draft = with_typed_outcome(paragraph, compute_decision(facts, paragraph))

    assert (draft.outcome, [clause.text for clause in draft.clauses]) == (Outcome.DECIDED, [words])


def test_an_att_sats_that_is_turned_into_running_text_is_not_put_into_its_field():
    lines = (HEADING, Line("säga upp avtalet", "Att-sats", label="att"))
    comparison = build_comparison(Present(lines, {Target.CLAUSE: ["säga upp avtalet"]}))
    versions = SectionVersions(comparison, comparison.layout[1], [HEADING, Line("Ingen vill säga upp avtalet.")])

    assert find_field_change(versions, Target.CLAUSE, [LinePair(1, 1)], [0]) is None
