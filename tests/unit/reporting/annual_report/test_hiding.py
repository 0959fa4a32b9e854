"""Rule SMALL across a whole document: what one table or sentence hides, no other gives away.

The reader here knows nothing of Klubba's decision. It takes the printed cells and sentences, says
which people each is about, and does linear algebra on them.
"""

import os
import random
import re
from datetime import date
from itertools import product
from pathlib import Path

import pytest

import app
from app.finance.statements.domain.initiatives import Participation, ReportedInitiative, build_annex
from app.finance.statements.domain.prose_fields import build_participation_fields
from app.funding.figures.domain.exhibits import Chapter, iter_tables
from app.funding.figures.domain.goals import JudgedGoal, compute_result
from app.funding.figures.domain.measures import FigureCount, Gender, Measure, merge_with_default_choices
from app.funding.reports.domain.results import compute_participant_results
from app.reporting.goals.domain.participants import aggregate_participants

DAY, LEAST, PRIME = date(2026, 12, 31), 5, 2**31 - 1
CHOICES = merge_with_default_choices([])
WORK = {"work", "studies"}
ENDS = {
    "Arbete": "work",
    "Studier": "studies",
    "Annan varaktig insats": "other_lasting",
    "Sjukdom eller vård": "health",
}
ENDED = set(ENDS.values())
REFERRERS = {"Arbetsförmedlingen": "af", "Kommunen": "municipality"}
GENDERS = {"Kvinnor": Gender.WOMEN, "Män": Gender.MEN, "Annat eller okänt": Gender.NOT_STATED}
MEANINGS = {
    **{label: {"gender": {gender}} for label, gender in GENDERS.items()},
    **{label: {"end": {end}} for label, end in ENDS.items()},
    **{label: {"came": {key}} for label, key in REFERRERS.items()},
    **{f"Insats {key}": {"initiative": {key}} for key in range(3)},
    **{label: {} for label in ("Deltagare", "Deltagare under året", "Summa", "Totalt")},
    "Avslutade": {"end": ENDED},
    "Pågående": {"end": {"ongoing"}},
    "Till arbete eller studier": {"end": WORK},
    "varav nya": {"came": set(REFERRERS.values())},
    "varav till arbete": {"end": {"work"}},
    "varav till studier": {"end": {"studies"}},
    "varav annan varaktig insats": {"end": {"other_lasting"}},
    "varav sjukdom eller vård": {"end": {"health"}},
}
SHARES = {"work": WORK, "only_work": {"work"}, "only_studies": {"studies"}, "lasting": {*WORK, "other_lasting"}}
DIMENSIONS = ("initiative", "gender", "end", "came")


def invent_people(rng):
    """Map (initiative, gender, end, how they came) to a number. Some initiatives are for one gender."""
    people = {}
    sizes = rng.choice([(0, 1, 2), (0, 0, 1, 3), (0, 0, 0, 1, 6), (1, 2, 3, 9)])
    for initiative in range(rng.randint(1, 3)):
        present = rng.choice([["Kvinnor"], ["Män"], ["Kvinnor", "Män"], ["Kvinnor", "Män"], list(GENDERS)])
        ways = rng.choice([("af", "municipality"), ("af", "municipality", "earlier")])
        for label, end, came in product(GENDERS, (*ENDS.values(), "ongoing"), (*REFERRERS.values(), "earlier")):
            is_present = label in present and came in ways
            people[initiative, GENDERS[label], end, came] = rng.choice(sizes) if is_present else 0
    return people


def report(people):
    counts = {}
    for (initiative, gender, end, came), number in people.items():
        rows = [(Measure.CARRIED, gender, "")]
        if came != "earlier":
            rows = [(Measure.NEW, gender, ""), (Measure.REFERRED, Gender.ALL, came)]
        rows += [(Measure.ENDED, gender, end)] if end in ENDED else []
        counts.setdefault(initiative, []).extend(FigureCount(what, DAY, DAY, number, *more) for what, *more in rows)
    return counts


def read_share(words):
    match = re.match(r"(\d+) av (\d+)", words)
    return (match[1], match[2]) if match else ("dolt", None)


def read_table(table):
    for row in table.rows:
        if table.key.startswith("goals-"):
            whose = {"initiative": {int(table.key.removeprefix("goals-"))}}
            part, whole = read_share(row.cells[1].text)
            if whole:
                yield whose | {"end": SHARES[row.label]}, part
                yield whose | {"end": ENDED}, whole
        elif row.label in MEANINGS:
            for column, cell in zip(table.columns[1:], row.cells, strict=True):
                yield MEANINGS[row.label] | MEANINGS[column], cell.text
    if table.key in {"reasons", "referrers"}:  # a chart leaves out its zeros
        for label in (ENDS if table.key == "reasons" else REFERRERS).keys() - {row.label for row in table.rows}:
            yield MEANINGS[label], "0"


def read_document(counts):
    """Yield (who it is about, what is printed) for every table, goal, field and sentence."""
    results = compute_participant_results(counts, CHOICES, year=2026, least=LEAST)
    initiatives = []
    for key, own in counts.items():
        computed = {measure: compute_result(measure, own, CHOICES) for measure in ("work", "lasting")}
        goals = [JudgedGoal(m, "", "", m, r.words, r.value, r.whole, None, "") for m, r in computed.items() if r.whole]
        initiatives.append(ReportedInitiative(key, f"Insats {key}", "", goals, has_reported=True))
    participation = Participation(2026, initiatives, results, results.summary(), ())
    social = aggregate_participants(counts, CHOICES, year=2026, min_group_size=LEAST)
    parts = (*build_annex(participation), *social.tables({key: f"Insats {key}" for key in counts}))

    for table in iter_tables([Chapter("", parts)]):
        yield from read_table(table)
    fields = {field.name: field.value or "dolt" for field in build_participation_fields(participation)}
    yield {"end": WORK}, fields["deltagare.arbete_studier"]
    yield MEANINGS["Kvinnor"], fields["deltagare.kvinnor"]
    if sentence := re.search(r"(\d+) av (\d+) avslutade", participation.summary):
        yield {"end": WORK}, sentence[1]
        yield {"end": ENDED}, sentence[2]
    if results.whole["ended"]:
        for measure, ends in SHARES.items():
            yield {"end": ends}, read_share(social.readings()[measure].words)[0]
    for source in ("work", "studies"):
        comparison = social.compare_genders("", source)
        for label, words in (("Kvinnor", comparison.women), ("Män", comparison.men)):
            if read_share(words)[1]:
                yield MEANINGS[label] | {"end": {source}}, read_share(words)[0]


def reduce(vector, basis):
    for pivot, row in basis:
        if factor := vector[pivot]:
            vector = [(mine - factor * theirs) % PRIME for mine, theirs in zip(vector, row, strict=True)]
    return vector


def find_leaks(people):
    printed, hidden = set(), {}
    for meaning, text in read_document(report(people)):
        vector = tuple(
            int(all(value in meaning.get(name, {value}) for name, value in zip(DIMENSIONS, group, strict=True)))
            for group in people
        )
        if text == "dolt":
            hidden[vector] = meaning
            continue
        true_number = sum(number for number, counted in zip(people.values(), vector, strict=True) if counted)
        assert int(text) == true_number, meaning
        assert not 0 < true_number < LEAST, meaning
        printed.add((true_number, vector))
    empty = {place for number, vector in printed if not number for place, counted in enumerate(vector) if counted}

    def without_empty(vector):
        return [counted for place, counted in enumerate(vector) if place not in empty]

    basis = []
    for _, vector in printed:
        rest = reduce(without_empty(vector), basis)
        if any(rest):
            pivot = next(place for place, weight in enumerate(rest) if weight)
            inverse = pow(rest[pivot], -1, PRIME)
            basis.append((pivot, [weight * inverse % PRIME for weight in rest]))
    return [meaning for vector, meaning in hidden.items() if not any(reduce(without_empty(vector), basis))]


def test_nothing_hidden_is_printed_elsewhere_or_follows_from_what_is():
    for seed in range(int(os.environ.get("KLUBBA_HIDING_SEEDS", "40"))):
        assert (seed, find_leaks(invent_people(random.Random(seed)))) == (seed, [])


def build_counts(*initiatives):
    """Each initiative maps (gender, end) to a number, and has 20 more of each gender that it has."""
    people = {}
    for key, ended in enumerate(initiatives):
        people |= {(key, gender, end, "af"): number for (gender, end), number in ended.items()}
        people |= {(key, gender, "ongoing", "af"): 20 for gender, _ in ended}
    return report(people)


def test_a_total_is_printed_everywhere_when_only_its_genders_are_small():
    women = {(Gender.WOMEN, "work"): 10, (Gender.WOMEN, "studies"): 3, (Gender.WOMEN, "health"): 8}
    men = {(Gender.MEN, "work"): 3, (Gender.MEN, "studies"): 2, (Gender.MEN, "health"): 8}

    social = aggregate_participants(build_counts(women | men), CHOICES, year=2026, min_group_size=LEAST)

    assert read_share(social.readings()["work"].words) == ("18", "34")
    assert {bar.label: bar.value for bar in social.results.reasons}["Studier"] == 5
    assert [social.published["studies", gender] for gender in (Gender.WOMEN, Gender.MEN, Gender.ALL)] == [None, None, 5]


@pytest.mark.parametrize(("to_work", "men_to_work"), [(3, None), (7, 6)])
def test_the_row_of_men_does_not_uncover_the_only_initiative_for_men(to_work, men_to_work):
    initiatives = [
        {(gender, "work"): number, (gender, "health"): 20}
        for gender, number in ((Gender.WOMEN, to_work), (Gender.MEN, 6), (Gender.WOMEN, 10))
    ]

    social = aggregate_participants(build_counts(*initiatives), CHOICES, year=2026, min_group_size=LEAST)

    assert social.results.lines[1]["to_work"] == social.published["to_work", Gender.MEN] == men_to_work


def test_participants_are_hidden_in_one_place_and_surveys_in_another():
    root = Path(app.__file__).parent
    callers = {
        path.relative_to(root).as_posix()
        for path in root.rglob("*.py")
        if re.search(r"(?<!def )hide_small_groups\(", path.read_text(encoding="utf-8"))
    }

    assert callers == {"funding/reports/domain/participant_counts.py", "reporting/indicators/domain/small_numbers.py"}
