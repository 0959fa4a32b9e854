"""The demo's indicators: its surveys, the national results, and the public selection."""

import random
from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.devtools.demo import frozen_on
from app.devtools.demo.earlier_years import YEARS, are_seed_years_past, map_initiatives_by_name
from app.devtools.seed_files import read_seed
from app.kernel.core.actor import Actor
from app.reporting.indicators import services as results
from app.reporting.indicators.domain.entries import FigureEntry, Source, fingerprint
from app.reporting.surveys import services
from app.reporting.surveys.domain import catalogue, wording
from app.reporting.surveys.domain import counts as count_rules
from app.reporting.surveys.domain.survey import AskedQuestion, SurveyEvent, filter_group_questions
from app.reporting.surveys.models import SurveyInvitation
from app.reporting.surveys.services import answers, questionnaire

# Group and part; then for each year how many were asked, and how many answered by gender.
_LINKS: dict[tuple[str, str], dict[int, tuple[int, tuple[int, ...]]]] = {
    ("ongoing", "Samkraft"): {2023: (52, (15, 13, 0)), 2024: (66, (19, 14, 0))},
    ("ongoing", "Steget framåt"): {2023: (22, (7, 6, 0)), 2024: (24, (9, 8, 0))},
    ("ongoing", "Växthuset"): {2023: (14, (7, 4, 0)), 2024: (16, (9, 3, 0))},
    ("ended", "Samkraft"): {2023: (44, (11, 10, 0)), 2024: (47, (13, 11, 0))},
    ("staff", ""): {2023: (27, (16,)), 2024: (31, (22,))},
    ("managers", ""): {2023: (30, (16,)), 2024: (32, (7,))},
    ("board", ""): {2023: (8, (4,)), 2024: (8, (5,))},
}
_WEIGHTS = {2: (1, 5), 6: (1, 1, 3, 5, 10, 12)}  # by the number of answers
_OWN_QUESTION = AskedQuestion(
    "own.recommend", "ongoing", "Skulle du tipsa en vän om insatsen?", catalogue.YES.answers, 1
)
_INTRO = "Vi vill veta hur stödet fungerar. Dina svar hjälper oss att göra det bättre."
_RIKET = read_seed("riket")
_PUBLISHED_ON = date(2025, 3, 24)


def _load_english_texts() -> dict[str, str]:
    """Return every text of the open survey in English."""
    translations = read_seed("survey-english")
    questions = catalogue.NATIONAL | {_OWN_QUESTION.key: _OWN_QUESTION}
    texts = {_INTRO: translations["intro"], questions["6.ended.2"].help: translations["help"]}
    texts |= {wording.WORDS[name]: text for name, text in translations["words"].items()}
    texts |= {questions[key].text: text for key, text in translations["questions"].items()}
    texts |= zip(wording.GENDER_ANSWERS.values(), translations["genders"], strict=True)
    for name, scale in catalogue.SCALES.items():
        texts |= zip(scale.answers, translations["scales"][name], strict=True)
    return texts


def invent_counts(link: SurveyInvitation, sheets: tuple[int, ...]) -> count_rules.Counts:
    """Invent answer counts for a survey link, seeded so that every load gives the same."""
    rng = random.Random(f"{link.survey.year} {link.label}")
    group = link.survey.groups[link.group]
    questions = filter_group_questions(group.key, link.survey.questions)
    counts = count_rules.build_zero_counts(group, questions)
    for rows, number in zip(counts.values(), sheets, strict=True):
        rows[count_rules.SHEETS] = [number]
        for question in questions:
            width = len(question.answers)
            for answer in rng.choices(range(width), _WEIGHTS[width], k=number):
                rows[question.key][answer] += 1
    return counts


def _play_past_survey(session: Session, actor: Actor, year: int) -> None:
    initiative_ids = {name: initiative.id for name, initiative in map_initiatives_by_name(session).items()}
    with frozen_on(date(year, 10, 2)):
        survey = services.create_survey(
            session,
            actor=actor,
            year=year,
            title=f"Indikatorenkät {year}",
            groups=catalogue.GROUPS,
            questions=(*catalogue.QUESTIONS, _OWN_QUESTION),
        )
        for (group, name), years in _LINKS.items():
            link = services.add_link(survey, group, initiative_ids.get(name), name)
            link.asked = years[year][0]
        services.transition_survey(session, actor=actor, survey=survey, event=SurveyEvent.OPEN)
    with frozen_on(date(year, 11, 6)):
        for link in list(survey.invitations):
            counts = invent_counts(link, _LINKS[link.group, link.name][year][1])
            answers.add_bundle(session, actor=actor, link=link, counts=counts)
        for event in (SurveyEvent.CLOSE, SurveyEvent.PUBLISH):
            services.transition_survey(session, actor=actor, survey=survey, event=event)


def play_surveys(session: Session, actor: Actor, today: date) -> None:
    """Create the demo surveys; the open one has typed-in answers and an English version."""
    for year in YEARS:
        _play_past_survey(session, actor, year)
    survey = questionnaire.create_standard_survey(
        session, actor=actor, year=today.year, title=f"Årets enkät {today.year}", national=True
    )
    survey.intro, survey.last_day = _INTRO, today + timedelta(days=45)
    survey.translations = {"en": _load_english_texts()}
    questionnaire.save_question(session, actor=actor, survey=survey, question=_OWN_QUESTION, version=0)
    services.transition_survey(session, actor=actor, survey=survey, event=SurveyEvent.OPEN)
    link = survey.invitations[0]
    services.set_asked(session, actor=actor, link=link, asked=34)
    answers.add_bundle(session, actor=actor, link=link, counts=invent_counts(link, (11, 10, 1)))


def _build_figure_entry(key: str, everybody: int, women: int | None = None, men: int | None = None) -> FigureEntry:
    return FigureEntry(key, everybody, women_part=women, men_part=men)


def enter_national_results(session: Session, office: Actor) -> None:
    """Enter the national results in February after each year, and comment on the last."""
    if not are_seed_years_past():
        return
    for year in YEARS:
        entries = {key: _build_figure_entry(key, *shares) for key, shares in _RIKET[str(year)].items()}
        version_hash = fingerprint({}, entries)
        with frozen_on(date(year + 1, 2, 10)):
            results.save_figures(
                session,
                actor=office,
                year=year,
                source=Source.NATIONAL,
                new_entries=entries,
                seen_fingerprint=version_hash,
            )
    with frozen_on(date(YEARS[-1] + 1, 2, 17)):
        for key, text in _RIKET["comments"].items():
            results.save_comment(session, actor=office, year=YEARS[-1], key=key, text=text, version=0)


def publish_indicators(session: Session, office: Actor) -> None:
    """Put all of the last year's available indicators on the public page."""
    if are_seed_years_past():
        with frozen_on(_PUBLISHED_ON):
            keys = results.map_offers(session, YEARS[-1])
            results.choose_public(session, actor=office, year=YEARS[-1], keys=keys)
