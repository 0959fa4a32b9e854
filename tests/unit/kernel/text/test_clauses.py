"""Villkor and Skäl among the att-satser."""

from app.kernel.text.clauses import CONDITION_LABEL, format_clause, format_labelled, join_clauses, put_att_first


def test_only_a_generated_paragraph_is_printed_without_att():
    condition = format_labelled(CONDITION_LABEL, "Projektet  rapporterar")

    assert format_clause(condition) == "Villkor:\xa0Projektet rapporterar."
    assert format_clause("Villkor: inga") == "att Villkor: inga"
    assert join_clauses(["a", "b", condition, "c"]) == "att a; att b. Villkor:\xa0Projektet rapporterar. att c"


def test_att_satser_are_put_before_the_paragraphs():
    condition = format_labelled(CONDITION_LABEL, "Lokalen är klar")

    assert put_att_first(["b", {"text": condition}, "a"]) == ["b", "a", {"text": condition}]
