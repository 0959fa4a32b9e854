"""What the public is shown of a decision (rules K20, GDPR)."""

from datetime import date

import pytest

from app.decisions.notice_board.domain import AppealPeriod
from app.decisions.public_minutes.domain.public_text import Formality, list_substantive_clauses
from app.funding.applications.domain.states import ApplicationOutcome
from app.site.public.domain import (
    Appeal,
    Award,
    describe_appeal,
    filter_disclosed_awards,
    format_decision_note,
    format_decision_title,
    format_paragraph_slug,
)

WHOLE = Award("Växtplats", "Norsjö kommun", ApplicationOutcome.GRANTED, 45_000_000, 45_000_000, "Odling")
PART = WHOLE._replace(outcome=ApplicationOutcome.GRANTED_IN_PART, applied_ore=60_000_000)
NO = WHOLE._replace(outcome=ApplicationOutcome.REJECTED, granted_ore=0, summary="")


def paragraph(*clauses: str, background: str = "") -> dict[str, object]:
    return {"rubrik": "Ansökan", "bakgrund": [{"stycke": background}], "beslut": list(clauses)}


@pytest.mark.parametrize(
    ("awards", "title"),
    [
        ([WHOLE], "Växtplats får 450\u00a0000\u00a0kr"),
        ([PART], "Växtplats får 450\u00a0000\u00a0kr av sökta 600\u00a0000\u00a0kr"),
        ([NO], "Växtplats får nej"),
        ([WHOLE._replace(granted_ore=0)], "Ansökan"),  # more time without money
        ([WHOLE, NO], "Ansökan"),
        ([], "Ansökan"),
    ],
)
def test_decision_title_is_the_award_headline(awards, title):
    assert format_decision_title("Ansökan", awards) == title


def test_decision_note_gives_the_applicant_and_rejection_reasons():
    rejection = NO._replace(reasons="behovet delas inte av flera parter")

    assert format_decision_note(["bevilja ansökan"], [PART]) == "Norsjö kommun. Odling."
    assert (
        format_decision_note(["avslå ansökan"], [rejection])
        == "Norsjö kommun. Motivering: behovet delas inte av flera parter."
    )
    assert format_decision_note(["fastställa planen", "anta budgeten."], []) == "Fastställa planen; anta budgeten."
    long = format_decision_note(["fastställa " + "mycket " * 60], [])
    assert long.endswith("mycket …")
    assert len(long) < 180


def test_rule_gdpr_names_masked_in_the_paragraph_are_not_disclosed():
    without_summary = paragraph("bevilja Norsjö kommun medel för\u00a0insatsen Växtplats")
    masked = paragraph("bevilja Norsjö kommun medel för insatsen [maskat: personuppgift]")

    with_summary = paragraph("bevilja Norsjö kommun medel för insatsen Växtplats", background="Odling")
    amount = paragraph("bevilja Norsjö kommun [maskat: sekretess] för insatsen Växtplats")

    assert filter_disclosed_awards(with_summary, [WHOLE]) == [WHOLE]
    assert filter_disclosed_awards(without_summary, [WHOLE]) == [WHOLE._replace(summary="")]
    assert filter_disclosed_awards(masked, [WHOLE]) == []
    assert filter_disclosed_awards(amount, [WHOLE]) == []


@pytest.mark.parametrize(
    ("amounts", "expected"),
    [
        ("450 000 kronor av 600000", [PART]),
        ("450\u00a0000 kr av [maskat: sekretess]", [PART._replace(applied_ore=0)]),
        ("1 450 000 kr", []),
    ],
)
def test_rule_gdpr_only_unmasked_amounts_are_disclosed(amounts, expected):
    clause = f"bevilja Norsjö kommun {amounts} för Växtplats"

    assert filter_disclosed_awards(paragraph(clause, background="Odling [maskat: sekretess]"), [PART]) == expected


@pytest.mark.parametrize(
    ("formality", "clauses", "listed"),
    [
        (Formality(), ["godkänna dagordningen för stämman"], 1),
        (Formality(is_standing=True), ["utse Karin Wallmark"], 0),
        (Formality(takes_note=True), ["anteckna informationen"], 0),
        (Formality(takes_note=True), ["anteckna informationen", "uppdra åt kansliet"], 2),
        (Formality(is_immediate=True), ["anta planen", "justera genast"], 1),
        (Formality(takes_note=True, is_immediate=True), ["anteckna", "justera genast"], 0),
    ],
)
def test_procedural_clauses_are_left_out(formality, clauses, listed):
    assert list_substantive_clauses(paragraph(*clauses), formality) == clauses[:listed]


def test_rule_gdpr_masked_reasons_are_not_disclosed_from_the_application():
    rejection = NO._replace(reasons="Behovet delas inte")
    clause = "avslå ansökan från Norsjö kommun om Växtplats med motiveringen att "

    assert filter_disclosed_awards(paragraph(clause + "behovet delas inte"), [rejection]) == [rejection]
    (masked,) = filter_disclosed_awards(paragraph(clause + "[maskat: sekretess] 0 kr"), [rejection])
    assert masked.reasons == ""


@pytest.mark.parametrize(
    ("period", "expected"),
    [
        (AppealPeriod(date(2026, 12, 28)), Appeal("Kan överklagas till 28 dec", "current")),
        (AppealPeriod(date(2026, 12, 24)), Appeal("Sista dagen att överklaga är i dag", "warning")),
        (AppealPeriod(date(2026, 12, 23)), Appeal("Tiden att överklaga är slut")),
        (AppealPeriod(by_members=True), Appeal("Kan överklagas, sista dag är inte bestämd", "current")),
        (AppealPeriod(restarts=True), Appeal("Tiden att överklaga börjar om", "warning")),
        (None, Appeal()),
    ],
)
def test_rule_k20_appeal_period_is_described_to_the_public(period, expected):
    described = describe_appeal(period, date(2026, 12, 24), last_day_text="28 dec")

    assert described == expected


def test_any_paragraph_label_has_a_url_slug():
    assert [format_paragraph_slug(label) for label in ("§ 62", "§ 63/2026", "Nvsf 88")] == ["62", "63-2026", "Nvsf-88"]
