"""The participants of one association's annual reports for 2021 and 2024, entered as reports.

Only printed cells are compared. Where the print says nothing, the answer is "Okänd" or comes from
:func:`invented_genders`. The initiatives are called by letters.
"""

from datetime import date
from itertools import product

import pytest

from app.funding.applications.domain.call_form import Rhythm
from app.funding.figures.domain.goals import describe_goals_reached
from app.funding.reports import services
from app.funding.reports.queries import schedules
from app.funding.reports.queries.results import load_situation
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.errors import DomainError, format_error
from tests.factories.reports import create_initiative

REASONS = ("work", "studies", "other_lasting", "back_to_referrer")
# total, women, men, ended; ended by REASONS; goals reached of all
Y2024 = {
    "A": ((28, 20, 8, 3), (0, 0, 1, 2), (3, 5)),
    "B": ((115, 66, 49, 54), (9, 4, 16, 25), (7, 8)),
    "C": ((38, 23, 15, 18), (1, 1, 10, 6), (1, 3)),
    "D": ((41, 21, 20, 17), (12, 1, 1, 3), (4, 5)),
}
# total, women, men, ended; the two that do not add up are among FAULTS
Y2021 = {
    "A": (112, 36, 76, 101),
    "B": (121, 59, 62, 65),
    "C": (30, 14, 16, 6),
    "D": (2, 2, 0, None),
    "E": (14, 14, 0, None),
    "F": (29, 11, 18, None),
    "G": (25, 12, 13, None),
    "H": (48, 24, 24, 21),
}


def invented_genders(women, reasons):
    """Invent genders for those who ended, women first; the printed report has none."""
    counts = {"ended-women": 0, "ended-men": 0}
    for key, number in reasons.items():
        women_ended = min(number, women - counts["ended-women"])
        for gender, part in (("women", women_ended), ("men", number - women_ended)):
            counts[f"why-{key}-{gender}"] = part
            counts[f"ended-{gender}"] += part
    return counts


def build_participant_answers(total, women, men, others=0, referred=None, **reasons):
    answers = {"own_total": total, "new-women": women, "new-men": men, "new-not_stated": others}
    keys = ("municipality", "region", "fk", "af", "own_wish") if referred else ("unknown_referrer",)
    answers |= {f"from-{key}": n for key, n in zip(keys, referred or [women + men + others], strict=False)}
    return answers | invented_genders(women, reasons)


FAULTS = {
    "2021-026: 11 + 11 + 1 printed as 22": (
        build_participant_answers(22, 11, 11, 1),
        "ger 23 deltagare under perioden, men er lista har 22",
    ),
    "2021-027: 15 ended and 21 ongoing of 34": (
        build_participant_answers(34, 15, 19, unknown_reason=15) | {"own_ongoing": 21},
        "ger 19 pågående vid slutet, men er lista har 21",
    ),
    "2021-028: 224 + 170 printed as 395": (
        build_participant_answers(395, 0, 0, 224) | {"volume": 170},
        "ger 394 deltagare under perioden, men er lista har 395",
    ),
    # Printed in per cent, entered as of a hundred people.
    "2021-030: referrers are 95 %": (build_participant_answers(100, 0, 0, 100, (65, 0, 6, 9, 15)), "Det saknas 5."),
    "2021-031: referrers are 87 %": (build_participant_answers(100, 0, 0, 100, (50, 0, 0, 0, 37)), "Det saknas 13."),
    "2024-023: 67 referred of 69": (
        build_participant_answers(69, 37, 32, 0, (12, 33, 10, 12)),
        "är 69, men summan av de remitterade är 67",
    ),
    "2024-024: 50 referred of 71": (
        build_participant_answers(71, 39, 32, 0, (26, 11, 8, 5)),
        "är 71, men summan av de remitterade är 50",
    ),
}


@pytest.fixture
def send_yearly_report(db_session, office, clock):
    clock.stop("2025-01-10T12:00")

    def send(name, year, answers, goals=(0, 0)):
        initiative = create_initiative(db_session, office, name, year=year, rhythm=Rhythm.YEAR)
        initiative.goals = [{"goal": f"Provmål {at}"} for at in range(goals[1])]
        sheet = build_sheet(db_session, schedules.get_schedule(db_session, initiative), 1)
        rest = dict.fromkeys([*sheet.lines, "forecast"], 0) | {"happened": "Provtext"}
        rest |= {f"{key}-{part}": "Provtext" for key, part in product(sheet.goals, ("result", "comment"))}
        rest |= {f"{key}-verdict": "reached" if at < goals[0] else "missed" for at, key in enumerate(sheet.goals)}
        report_ref = {"actor": office, "initiative": initiative, "number": 1}
        saved = services.save_report(db_session, version=0, answers=rest | answers, **report_ref)
        services.send_report(db_session, version=saved.version_id, **report_ref)
        return initiative

    return send


def waive_final_report(session, office, initiative):
    """Waive the final report, which covers the following year."""
    services.waive_report(session, actor=office, initiative=initiative, number=2, reason="Provtext")


def compute_situation(session, year, least=0):
    return load_situation(session, schedules.list_schedules(session), year=year, today=date(2025, 1, 10), least=least)


def extract_printed_columns(line):
    return line["participants"], line["women"], line["men"], line["ended"] or None


def test_2024_gives_the_printed_totals_and_none_of_the_misprints(db_session, office, send_yearly_report):
    waive_final_report(
        db_session, office, send_yearly_report("Året innan", 2023, build_participant_answers(288, 0, 0, 288))
    )
    for name, (people, ended, goals) in Y2024.items():
        send_yearly_report(
            name, 2024, build_participant_answers(*people[:3], **dict(zip(REASONS, ended, strict=True))), goals
        )

    year_situation = compute_situation(db_session, 2024)

    assert [extract_printed_columns(line) for line in year_situation.results.lines.values()] == [
        expected[0] for expected in Y2024.values()
    ]
    assert extract_printed_columns(year_situation.results.whole) == (222, 130, 92, 92)
    assert [reason.value for reason in year_situation.results.reasons][2:] == [28, 36]  # 36 was also printed as 35
    assert [
        describe_goals_reached(initiative_year.goals)[:6] for initiative_year in year_situation.initiative_years[:4]
    ] == ["3 av 5", "7 av 8", "1 av 3", "4 av 5"]
    assert " ".join(year_situation.summary.split()) == (  # printed as −29 %, 58,5 % and 31 %
        "Rapporterna omfattar 222 deltagare, mot 288 året innan (−23 %). "
        "130 av 222 deltagare (59 %) är kvinnor. "
        "28 av 92 avslutade (30 %) gick till arbete eller studier."
    )
    outside = compute_situation(db_session, 2024, least=5).results
    assert outside.whole == year_situation.results.whole
    assert not {n for line in outside.lines.values() for n in line.values()} & {1, 2, 3, 4}


def test_a_year_is_compared_only_when_everybody_has_reported(db_session, office, send_yearly_report):
    earlier = send_yearly_report("Året innan", 2023, build_participant_answers(30, 0, 0, 30))
    send_yearly_report("Först", 2024, build_participant_answers(10, 0, 0, 10))
    assert "året innan" not in compute_situation(db_session, 2024).summary

    waive_final_report(db_session, office, earlier)

    assert "mot 30 året innan" in compute_situation(db_session, 2024).summary


def test_2021_gives_the_printed_rows_and_their_own_sum(db_session, send_yearly_report):
    """The print's total of 395 is no sum of its rows, and is refused by itself (2021-028)."""
    for name, (*people, ended) in Y2021.items():
        send_yearly_report(name, 2021, build_participant_answers(*people, unknown_reason=ended or 0))
    lines = compute_situation(db_session, 2021).results.lines.values()
    assert [extract_printed_columns(line) for line in lines] == list(Y2021.values())
    send_yearly_report("I, utan den som är för mycket", 2021, build_participant_answers(22, 11, 11))
    send_yearly_report("J, utan de pågående", 2021, build_participant_answers(34, 15, 19, unknown_reason=15))
    assert compute_situation(db_session, 2021).results.whole["participants"] == 437


def test_each_sum_that_was_printed_wrong_is_refused_with_its_numbers(send_yearly_report):
    for name, (answers, words) in FAULTS.items():
        with pytest.raises(DomainError) as refusal:
            send_yearly_report("Provinsats", int(name[:4]), answers)
        assert words in format_error(refusal.value), name
    send_yearly_report("Går ihop", 2024, build_participant_answers(52, 32, 20, 0, (26, 18, 1, 7)))


def test_a_share_is_printed_with_its_part_and_its_whole(db_session, send_yearly_report):
    """2021 gave 41 % for 6 of 29, and three percentages for one group; none can be typed."""
    send_yearly_report("F", 2021, build_participant_answers(29, 11, 18, work=6, studies=6, unknown_reason=17))

    assert "12 av 29 avslutade (41 %)" in " ".join(compute_situation(db_session, 2021).summary.split())
