"""The participants of one association's annual reports for 2021 and 2024, entered as reports.

Only printed cells are compared. Where the print says nothing, the answer is "Okänd" or comes from
:func:`invented_genders`. The initiatives are called by letters.
"""

from __future__ import annotations

from datetime import date
from itertools import product

import pytest

from app.funding.applications.domain.tailoring import Rhythm
from app.funding.figures.domain.goals import describe_goals_reached
from app.funding.reports import queries, services
from app.funding.reports.queries import load_situation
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
    found = {"ended-women": 0, "ended-men": 0}
    for key, number in reasons.items():
        hers = min(number, women - found["ended-women"])
        for gender, part in (("women", hers), ("men", number - hers)):
            found[f"why-{key}-{gender}"] = part
            found[f"ended-{gender}"] += part
    return found


def row(total, women, men, others=0, referred=None, **reasons):
    found = {"own_total": total, "new-women": women, "new-men": men, "new-not_stated": others}
    keys = ("municipality", "region", "fk", "af", "own_wish") if referred else ("unknown_referrer",)
    found |= {
        f"from-{key}": n for key, n in zip(keys, referred or [women + men + others], strict=False)
    }
    return found | invented_genders(women, reasons)


FAULTS = {
    "2021-026: 11 + 11 + 1 printed as 22": (
        row(22, 11, 11, 1),
        "ger 23 deltagare under perioden, men er lista har 22",
    ),
    "2021-027: 15 ended and 21 ongoing of 34": (
        row(34, 15, 19, unknown_reason=15) | {"own_ongoing": 21},
        "ger 19 pågående vid slutet, men er lista har 21",
    ),
    "2021-028: 224 + 170 printed as 395": (
        row(395, 0, 0, 224) | {"volume": 170},
        "ger 394 deltagare under perioden, men er lista har 395",
    ),
    # Printed in per cent, entered as of a hundred people.
    "2021-030: referrers are 95 %": (row(100, 0, 0, 100, (65, 0, 6, 9, 15)), "Det saknas 5."),
    "2021-031: referrers are 87 %": (row(100, 0, 0, 100, (50, 0, 0, 0, 37)), "Det saknas 13."),
    "2024-023: 67 referred of 69": (
        row(69, 37, 32, 0, (12, 33, 10, 12)),
        "är 69, men summan av de remitterade är 67",
    ),
    "2024-024: 50 referred of 71": (
        row(71, 39, 32, 0, (26, 11, 8, 5)),
        "är 71, men summan av de remitterade är 50",
    ),
}


@pytest.fixture
def enter(db_session, office, clock):
    clock.stop("2025-01-10T12:00")

    def send(name, year, answers, goals=(0, 0)):
        found = create_initiative(db_session, office, name, year=year, rhythm=Rhythm.YEAR)
        found.goals = [{"goal": f"Provmål {at}"} for at in range(goals[1])]
        sheet = build_sheet(db_session, queries.get_schedule(db_session, found), 1)
        rest = dict.fromkeys([*sheet.lines, "forecast"], 0) | {"happened": "Provtext"}
        rest |= {
            f"{key}-{part}": "Provtext" for key, part in product(sheet.goals, ("result", "comment"))
        }
        rest |= {
            f"{key}-verdict": "reached" if at < goals[0] else "missed"
            for at, key in enumerate(sheet.goals)
        }
        which = {"actor": office, "initiative": found, "number": 1}
        saved = services.save_report(db_session, version=0, answers=rest | answers, **which)
        services.send_report(db_session, version=saved.version_id, **which)
        return found

    return send


def nothing_more(session, office, found):
    """Waive the final report, which covers the following year."""
    services.waive_report(session, actor=office, initiative=found, number=2, reason="Provtext")


def year_of(session, year, least=0):
    return load_situation(
        session,
        queries.list_all_schedules(session),
        year=year,
        today=date(2025, 1, 10),
        least=least,
    )


def printed(line):
    return line["participants"], line["women"], line["men"], line["ended"] or None


def test_2024_gives_the_printed_totals_and_none_of_the_misprints(db_session, office, enter):
    nothing_more(db_session, office, enter("Året innan", 2023, row(288, 0, 0, 288)))
    for name, (people, ended, goals) in Y2024.items():
        enter(name, 2024, row(*people[:3], **dict(zip(REASONS, ended, strict=True))), goals)

    found = year_of(db_session, 2024)

    assert [printed(one) for one in found.results.lines.values()] == [
        one[0] for one in Y2024.values()
    ]
    assert printed(found.results.whole) == (222, 130, 92, 92)
    assert [one.value for one in found.results.reasons][2:] == [28, 36]  # 36 was also printed as 35
    assert [describe_goals_reached(one.goals)[:6] for one in found.standings[:4]] == [
        "3 av 5",
        "7 av 8",
        "1 av 3",
        "4 av 5",
    ]
    assert " ".join(found.summary.split()) == (  # printed as −29 %, 58,5 % and 31 %
        "Rapporterna omfattar 222 deltagare, mot 288 året innan (−23 %). "
        "130 av 222 deltagare (59 %) är kvinnor. "
        "28 av 92 avslutade (30 %) gick till arbete eller studier."
    )
    outside = year_of(db_session, 2024, least=5).results
    assert outside.whole == found.results.whole
    assert not {n for one in outside.lines.values() for n in one.values()} & {1, 2, 3, 4}


def test_a_year_is_compared_only_when_everybody_has_reported(db_session, office, enter):
    earlier = enter("Året innan", 2023, row(30, 0, 0, 30))
    enter("Först", 2024, row(10, 0, 0, 10))
    assert "året innan" not in year_of(db_session, 2024).summary

    nothing_more(db_session, office, earlier)

    assert "mot 30 året innan" in year_of(db_session, 2024).summary


def test_2021_gives_the_printed_rows_and_their_own_sum(db_session, enter):
    """The print's total of 395 is no sum of its rows, and is refused by itself (2021-028)."""
    for name, (*people, ended) in Y2021.items():
        enter(name, 2021, row(*people, unknown_reason=ended or 0))
    lines = year_of(db_session, 2021).results.lines.values()
    assert [printed(one) for one in lines] == list(Y2021.values())
    enter("I, utan den som är för mycket", 2021, row(22, 11, 11))
    enter("J, utan de pågående", 2021, row(34, 15, 19, unknown_reason=15))
    assert year_of(db_session, 2021).results.whole["participants"] == 437


def test_each_sum_that_was_printed_wrong_is_refused_with_its_numbers(enter):
    for name, (answers, words) in FAULTS.items():
        with pytest.raises(DomainError) as refusal:
            enter("Provinsats", int(name[:4]), answers)
        assert words in format_error(refusal.value), name
    enter("Går ihop", 2024, row(52, 32, 20, 0, (26, 18, 1, 7)))


def test_a_share_is_printed_with_its_part_and_its_whole(db_session, enter):
    """2021 gave 41 % for 6 of 29, and three percentages for one group; none can be typed."""
    enter("F", 2021, row(29, 11, 18, work=6, studies=6, unknown_reason=17))

    assert "12 av 29 avslutade (41 %)" in " ".join(year_of(db_session, 2021).summary.split())
