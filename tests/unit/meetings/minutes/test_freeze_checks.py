"""What must be there before minutes are frozen, who signs, and by when (K6, K7, F13, ATT)."""

from dataclasses import replace
from datetime import date, time

import pytest

from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.minutes.domain.decision.paragraph_status import needs_quorum
from app.meetings.minutes.domain.locking.freeze_checks import (
    Unfinished,
    check_earlier_meetings,
    filter_blocking,
    freezing_problems,
)
from app.meetings.minutes.domain.signatures.immediate_attestation import list_changes_since_frozen
from app.meetings.minutes.domain.signatures.signers import format_signed_spans, list_signers
from app.meetings.minutes.domain.signatures.signing_deadline import attestation_dates
from app.meetings.minutes.domain.terms import ChangeKind, FixLocation, Outcome, Severity, SignerRole
from tests.unit.decisions.public_minutes import data
from tests.unit.meetings.minutes.people import (
    ANNELI,
    CHAIR,
    GORAN,
    HELENA,
    KARIN,
    ROLF,
    VICE,
    board,
    change,
    minutes,
    paragraph,
    person,
)

COMPLETE_FIELDS = {
    "closed_at": time(14),
    "attestation_place": "Kansliet",
    "attestation_on": date(2016, 11, 28),
    "attestation_time": time(13),
}

TABLING = "bordlägga ärendet till nästa sammanträde"


def build_facts(*others, paragraphs=None, **values):
    """Build complete minutes, with the test's overrides."""
    people = {other.id: other for other in others}
    people.setdefault(HELENA, person(HELENA, takes_minutes=True))
    people.setdefault(KARIN, person(KARIN, attests=True))
    rows = paragraphs or [paragraph(place, clauses=("bevilja medel",)) for place in (1, 2, 3)]
    return replace(minutes(board(*people.values()), paragraphs=rows), **{**COMPLETE_FIELDS, **values})


def list_codes(problems):
    return [problem.code.removeprefix("freeze.") for problem in problems]


def test_minutes_that_lack_nothing_have_no_problems():
    assert freezing_problems(build_facts()) == []


@pytest.mark.parametrize("kind", [ItemKind.DECISION, ItemKind.ELECTION])
def test_rule_k6_a_decision_or_an_election_without_clauses_stops_the_freezing(kind):
    problems = filter_blocking(freezing_problems(build_facts(paragraphs=[paragraph(1), paragraph(2, kind=kind)])))

    assert list_codes(problems) == ["no_decision", "no_decision"]
    assert problems[1].position == 2
    assert problems[1].place is FixLocation.PARAGRAPH
    assert problems[1].sentence == "§ 58: beslutet saknas. Skriv minst en att-sats."


@pytest.mark.parametrize("kind", [ItemKind.INFORMATION, ItemKind.NOTIFICATION])
def test_rule_k6_information_needs_no_decision(kind):
    information = paragraph(1, kind=kind, background="Läget i insatserna.")

    assert freezing_problems(build_facts(paragraphs=[information])) == []


def test_information_item_without_text_gives_a_warning():
    empty = [paragraph(at, kind=ItemKind.INFORMATION) for at in (1, 3)]
    opening = paragraph(2, kind=ItemKind.INFORMATION, standing=StandingPart.OPENING)

    (problem,) = freezing_problems(build_facts(paragraphs=[empty[0], opening, empty[1]]))

    assert (problem.weight, problem.place) == (Severity.WARNING, FixLocation.PARAGRAPH)
    assert problem.sentence.startswith("§§ 57, 59: bara rubriken kommer med.")


def test_empty_other_questions_and_bare_subheadings_give_the_same_warning():
    subheadings = RichText.from_blocks([{"mellanrubrik": "a) Timrå"}, {"mellanrubrik": "b) Ånge"}])
    written = subheadings.append({"stycke": "Lokalen är klar."})
    paragraphs = [
        paragraph(1, kind=ItemKind.INFORMATION, background=subheadings),
        paragraph(2, kind=ItemKind.INFORMATION, background=written),
        paragraph(3, kind=ItemKind.INFORMATION, standing=StandingPart.OTHER_QUESTIONS),
        paragraph(4, kind=ItemKind.INFORMATION, standing=StandingPart.OTHER_QUESTIONS, is_lettered=True),
    ]

    (problem,) = freezing_problems(build_facts(paragraphs=paragraphs))

    assert problem.sentence.startswith("§§ 57, 59: bara rubriken kommer med.")


def test_rule_k6_an_empty_clause_stops_the_freezing():
    problems = freezing_problems(build_facts(paragraphs=[paragraph(1, clauses=("bevilja", "  "))]))

    assert list_codes(problems) == ["empty_clause"]


def test_rule_k6_minutes_have_chair_secretary_and_attester():
    nobody = build_facts(
        person(CHAIR, present=False, chairs=False), person(VICE, present=False), person(HELENA), person(KARIN)
    )

    assert list_codes(freezing_problems(nobody))[:3] == ["no_chair", "no_secretary", "no_attester"]


def test_rule_k6_the_closing_time_and_at_least_one_paragraph_are_demanded():
    assert list_codes(filter_blocking(freezing_problems(build_facts(closed_at=None)))) == ["not_closed"]
    assert list_codes(filter_blocking(freezing_problems(replace(minutes(board(), 0), **COMPLETE_FIELDS)))) == [
        "no_chair",
        "no_secretary",
        "no_attester",
        "no_paragraphs",
    ]


def test_rule_num_earlier_minutes_that_are_not_frozen_are_pointed_out():
    (problem,) = check_earlier_meetings([Unfinished(date(2016, 9, 8), was_held=True)])

    assert (problem.weight, problem.held_on) == (Severity.WARNING, date(2016, 9, 8))
    assert problem.sentence == (
        "Protokollet från den 8 september 2016 är inte låst. Lås det först, annars får det "
        "sammanträdet högre paragrafnummer än det här."
    )


def test_an_earlier_meeting_that_was_never_held_is_to_be_cancelled_or_held():
    (problem,) = check_earlier_meetings([Unfinished(date(2017, 1, 29), was_held=False)])

    assert (problem.weight, problem.place) == (Severity.WARNING, FixLocation.MEETING)
    assert problem.sentence.startswith("Sammanträdet den 29 januari 2017 har inte hållits. Ställ in")


def test_rule_k6_place_and_time_of_attestation_may_be_left_out():
    assert freezing_problems(build_facts(attestation_place="", attestation_time=None)) == []


def test_rule_k6_an_item_of_the_agenda_without_a_paragraph_is_pointed_out():
    problems = freezing_problems(build_facts(), [(7, "Sammanträdesplan")])

    assert list_codes(problems) == ["item_left_out"]
    assert (problems[0].place, problems[0].weight, problems[0].position) == (
        FixLocation.NEW_PARAGRAPH,
        Severity.WARNING,
        7,
    )
    assert "Sammanträdesplan" in problems[0].sentence


def test_rule_k6_decisions_that_nobody_has_touched_are_pointed_out_together():
    rows = [paragraph(place, clauses=("bevilja",), from_proposal=place != 2) for place in (1, 2, 3)]
    problems = freezing_problems(build_facts(paragraphs=rows))

    assert list_codes(problems) == ["untouched"]
    assert problems[0].sentence.startswith("§§ 57, 59: beslutet är oförändrat från förslaget")


def test_rule_f13_without_quorum_a_decision_stops_the_freezing_and_tabling_does_not():
    away = [change(ChangeKind.ABSENT, 2, 3)]
    rows = [
        paragraph(1, clauses=("bevilja medel",)),
        paragraph(2, clauses=("bevilja medel",)),
        paragraph(3, clauses=(TABLING,), outcome=Outcome.TABLED),
    ]
    problems = freezing_problems(
        build_facts(person(VICE, *away), person(GORAN, *away), person(ANNELI, *away), paragraphs=rows)
    )

    assert list_codes(problems) == ["no_quorum"]
    assert filter_blocking(problems) == problems
    assert problems[0].position == 2
    assert "2 av 5, inte beslutsför" in problems[0].sentence


@pytest.mark.parametrize(
    ("clause", "outcome", "expected"),
    [
        ("bevilja medel", Outcome.NONE, True),
        (TABLING, Outcome.TABLED, False),
        (TABLING, Outcome.NONE, True),
        ("anteckna informationen till protokollet", Outcome.NONE, False),
        ("anteckna att bolaget får medel", Outcome.NOTED, True),
    ],
)
def test_rule_f13_tabling_and_taking_note_are_no_decisions(clause, outcome, expected):
    row = paragraph(1, clauses=(clause,), outcome=outcome)

    assert needs_quorum(build_facts(paragraphs=[row]), row) is expected


def test_rule_att_the_secretary_does_not_attest_and_an_attester_was_there():
    both = build_facts(person(HELENA, takes_minutes=True, attests=True))
    absent = build_facts(person(KARIN, attests=True, present=False))

    assert list_codes(freezing_problems(both)) == ["two_roles"]
    assert list_codes(freezing_problems(absent)) == ["attester_absent"]


def test_rule_att_an_attester_who_left_is_pointed_out_until_somebody_else_attests_too():
    leaver = person(KARIN, change(ChangeKind.LEFT, 1), attests=True)

    (problem,) = freezing_problems(build_facts(leaver))

    assert (problem.code, problem.weight) == ("freeze.attester_gone", Severity.WARNING)
    assert problem.sentence == ("§§ 58–59: den som ska justera var inte med. Utse också någon som var det.")
    assert freezing_problems(build_facts(leaver, person(GORAN, attests=True))) == []


def test_rule_att_a_recused_attester_leaves_the_paragraph_to_somebody_else():
    recused = person(KARIN, change(ChangeKind.RECUSED, 2, 2), attests=True)

    alone = freezing_problems(build_facts(recused))
    helped = freezing_problems(build_facts(recused, person(GORAN, attests=True)))

    assert list_codes(alone) == ["nobody_to_attest"]
    assert alone[0].position == 2
    assert helped == []


def test_rule_att_an_attester_who_led_a_paragraph_does_not_attest_it_alone():
    chair = person(CHAIR, change(ChangeKind.RECUSED, 2, 2))
    vice = person(VICE, attests=True)

    problems = freezing_problems(build_facts(chair, vice, person(KARIN)))

    assert list_codes(problems) == ["nobody_to_attest"]
    assert freezing_problems(build_facts(chair, vice)) == []


def test_rule_att_a_paragraph_that_nobody_led_is_found():
    problems = freezing_problems(
        build_facts(person(CHAIR, change(ChangeKind.ABSENT, 2, 2)), person(VICE, present=False))
    )

    assert "nobody_led" in list_codes(problems)


def test_rule_att_chair_secretary_and_attesters_sign_once_each_in_this_order():
    all_signers = list_signers(build_facts(person(ROLF, attests=True)))

    assert [(signer.name, signer.role) for signer in all_signers] == [
        ("Ingrid Sandahl", SignerRole.CHAIR),
        ("Helena Rosvall", SignerRole.SECRETARY),
        ("Karin Wallmark", SignerRole.ATTESTER),
        ("Rolf Hedqvist", SignerRole.ATTESTER),
    ]


def test_rule_att_everybody_who_led_signs_what_they_led():
    minutes_facts = build_facts(person(CHAIR, change(ChangeKind.RECUSED, 2, 2)))
    spans = {signer.name: format_signed_spans(minutes_facts, signer) for signer in list_signers(minutes_facts)}

    assert spans == {
        "Ingrid Sandahl": "§§ 57, 59",
        "Östen Forsmark": "§ 58",
        "Helena Rosvall": "",
        "Karin Wallmark": "",
    }


def test_rule_att_a_chair_who_takes_the_minutes_signs_once_and_for_everything():
    minutes_facts = build_facts(person(CHAIR, takes_minutes=True), person(HELENA))

    assert [signer.role for signer in list_signers(minutes_facts)] == [SignerRole.CHAIR, SignerRole.ATTESTER]
    assert format_signed_spans(minutes_facts, list_signers(minutes_facts)[0]) == ""


def test_rule_att_an_attester_who_led_a_paragraph_signs_as_attester():
    minutes_facts = build_facts(person(CHAIR, change(ChangeKind.RECUSED, 2, 2)), person(VICE, attests=True))

    assert (list_signers(minutes_facts)[2].name, list_signers(minutes_facts)[2].role) == (
        "Östen Forsmark",
        SignerRole.ATTESTER,
    )


def test_rule_k7_the_last_day_is_fourteen_days_after_the_meeting_and_the_reminder_four_before():
    dates = attestation_dates(date(2016, 11, 18))

    assert (dates.remind_on, dates.last_day) == (date(2016, 11, 28), date(2016, 12, 2))
    assert attestation_dates(date(2024, 2, 20)).last_day == date(2024, 3, 5)


@pytest.mark.parametrize(("day", "soon", "late"), [(27, False, False), (28, True, False), (30, True, False)])
def test_rule_k7_attestation_is_due_soon_from_day_ten(day, soon, late):
    dates = attestation_dates(date(2016, 11, 18))

    assert (dates.soon(date(2016, 11, day)), dates.late(date(2016, 11, day))) == (soon, late)


def test_rule_k7_attestation_is_late_after_day_fourteen():
    dates = attestation_dates(date(2016, 11, 18))

    assert not dates.late(date(2016, 12, 2))
    assert dates.late(date(2016, 12, 3))
    assert not dates.soon(date(2016, 12, 3))


def test_rule_k7_an_attestation_planned_too_late_is_pointed_out():
    (late,) = freezing_problems(build_facts(attestation_on=date(2017, 1, 23)))

    assert (late.code, late.weight) == ("freeze.late_attestation", Severity.WARNING)
    assert "justerat senast den 2 december 2016" in late.sentence


def test_rule_imm_another_name_of_somebody_who_took_part_is_a_difference():
    def frozen(name):
        participation = {"beslutande": [0], "ej_tjanstgorande": [], "ovriga": [], "beslutsforhet": ""}
        took_part = {"personer": [{"namn": name, "text": name}], "paragrafer": [participation]}
        return data.frozen(deltagande=took_part)

    assert list_changes_since_frozen(frozen("Bo Ek"), frozen("Bo Ek"), 1) == []
    assert list_changes_since_frozen(frozen("Bo Ek"), frozen("Bo Alm"), 1) == [
        "vilka som deltog eller vad de heter i personregistret"
    ]
