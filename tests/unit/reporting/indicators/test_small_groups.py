"""One rule for small groups: nothing shown, nor the whole less it, tells of individuals."""

from dataclasses import replace

from hypothesis import given, seed
from hypothesis import strategies as st

from app.funding.figures.domain.goals import GoalResult
from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.small_groups import format_share, reveals_persons
from app.reporting.goals.domain.goals import build_persons_reading
from app.reporting.indicators.domain.entries import REGISTER, FigureEntry
from app.reporting.indicators.domain.key_figures import Share
from app.reporting.indicators.domain.report import Report
from app.reporting.indicators.domain.results import aggregate_results
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.counts import Answered, Counted, merge_counts
from app.reporting.surveys.domain.survey import AskedQuestion, SurveyState

LEAST, PERSONS = 10, 5
QUESTION = AskedQuestion("own.1", "ongoing", "Trivs du?", ("Nej", "Ja"), 1)
NOBODY = (0, 0)


def count(women=NOBODY, men=NOBODY):
    """Each gender is (no, yes)."""
    rows = {"women": women, "men": men}
    return {key: {"sheets": [sum(row)], QUESTION.key: list(row)} for key, row in rows.items()}


def link(name, counts, *, late=None, is_left_out=False):
    if late is None:
        return Answered("ongoing", None, name, None, counts, is_left_out=is_left_out)
    return Answered("ongoing", None, name, None, merge_counts(counts, late), late, counts)


def survey(*links, number=1):
    groups = tuple(catalogue.GROUPS)
    return Counted(number, 2026, "Enkät", SurveyState.CLOSED, groups, (QUESTION,), links)


def figure(*surveys, least=LEAST, persons=PERSONS):
    [only] = aggregate_results(2026, surveys=surveys, min_group_size=least, fewest_persons=persons).figures.values()
    return only


def reveals_individuals(part, whole):
    return whole > 0 and (whole < LEAST or part == 0 or part == whole < 2 * LEAST)


sides = st.sampled_from([0, 0, 0, 1, 3, 10, 14])
counts = st.builds(count, st.tuples(sides, sides), st.tuples(sides, sides))


@seed(30)
@given(st.lists(counts, min_size=1, max_size=4))
def test_no_result_and_no_remainder_tells_of_individuals(by_link):
    result = figure(survey(*(link(f"Insats {n}", rows) for n, rows in enumerate(by_link))))

    everybody = result.share
    genders = [result.genders.get(gender) for gender in (Gender.WOMEN, Gender.MEN)]
    for margins in (genders, result.initiatives.values()):
        visible = [margin for margin in margins if margin]
        assert all(margin.whole >= LEAST for margin in visible)
        if everybody and everybody.part == everybody.whole >= 2 * LEAST:
            continue
        shares = [(margin.part, margin.whole) for margin in visible]
        if everybody:
            rest = sum(visible, Share())
            shares += [(everybody.part, everybody.whole)]
            shares += [(everybody.part - rest.part, everybody.whole - rest.whole)]
        assert not [pair for pair in shares if reveals_individuals(*pair)]


@seed(30)
@given(counts, counts, st.sampled_from([3, LEAST]))
def test_a_late_bundle_never_uncovers_a_group_that_was_small_at_the_closing(web, bundle, least):
    result = figure(survey(link("Bron", web, late=bundle)), least=least, persons=0)

    for gender, margin in result.genders.items():
        keys = ["women", "men"] if gender is Gender.ALL else [gender.value]
        typed = sum(bundle[key]["sheets"][0] for key in keys)
        assert margin is None or not 0 < margin.whole - typed < least


def test_ten_who_all_answer_alike_are_hidden_and_so_is_what_would_show_them():
    others = [link("Bron", count((4, 8))), link("Steget", count((10, 20)))]
    for alike in ((10, 0), (0, 10)):
        result = figure(survey(link("Lika", count(alike)), *others))
        assert result.initiatives == {"Lika": None, "Bron": None, "Steget": Share(20, 30)}
    assert figure(survey(link("Alla", count((0, 20))))).share == Share(20, 20)
    assert figure(survey(link("Ingen", count((40, 0))))).share is None
    assert figure(survey(link("Ingen", count((40, 0)))), persons=0).share == Share(0, 40)


def test_one_answer_is_left_out_beside_a_late_bundle_and_not_added_to_a_small_survey():
    alone = count((1, 0))

    beside = figure(survey(link("Bron", alone, late=count((4, 8)))))
    added = figure(survey(link("Bron", alone)), survey(link("Bron", count((4, 5))), number=2))

    assert (beside.share, beside.some_left_out) == (Share(8, 12), True)
    assert added.share is None


def test_a_link_that_is_left_out_counts_nowhere_and_does_not_show_its_few_men():
    honest = link("Bron", count((5, 10), (6, 9)))
    stuffed = link("Steget", count((0, 70), (1, 0)), is_left_out=True)

    result = figure(survey(honest, stuffed))

    assert result.genders == {Gender.ALL: Share(19, 30), Gender.WOMEN: None, Gender.MEN: None}
    assert "Steget" not in result.initiatives


@seed(30)
@given(st.integers(1, 25).flatmap(lambda whole: st.tuples(st.integers(0, whole), st.just(whole))))
def test_goals_and_the_register_study_hide_the_same_shares_of_persons(pair):
    part, whole = pair
    is_hidden = part < PERSONS or 0 < whole - part < PERSONS or part == whole < 2 * PERSONS
    typed = FigureEntry(REGISTER.key, part, whole)

    study = aggregate_results(2026, own_entries=[typed], min_group_size=PERSONS, fewest_persons=PERSONS).figures[
        REGISTER
    ]

    assert reveals_persons(part, whole, PERSONS) == is_hidden
    assert build_persons_reading(GoalResult(format_share(*pair, "avslutade"), *pair), PERSONS).hidden == is_hidden
    assert (study.share is None) == is_hidden


UNSCALED = AskedQuestion("own.1", "ongoing", "Bor du ensam?", ("Nej", "Ja"), 0)


def aggregate_unscaled(women, persons=PERSONS):
    answers = replace(survey(link("Bron", count(women))), questions=(UNSCALED,))
    return aggregate_results(2026, surveys=[answers], min_group_size=LEAST, fewest_persons=persons)


def test_the_spread_of_ten_who_all_answer_alike_is_shown_only_to_the_office():
    results = [aggregate_unscaled((10, 0)), aggregate_unscaled((10, 0), persons=0), aggregate_unscaled((6, 4))]

    assert [result.answered[0].spread for result in results] == [(), (10, 0), (6, 4)]


def test_an_annex_with_only_an_own_question_without_a_scale_has_its_spread_and_no_empty_chapters():
    report = Report(aggregate_unscaled((6, 4)), aggregate_results(2025, min_group_size=LEAST))

    annex = report.build_annex()

    assert not {"Resultat per kön och insats", "Indikatorerna"} & {chapter.heading for chapter in annex}
    (chart,) = annex[-1].parts
    assert [(row.label, row.cells[0].value) for row in chart.table.rows] == [("Nej", 60), ("Ja", 40)]  # per cent
