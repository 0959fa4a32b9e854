"""The demonstration's surveys: 2023 and 2024 are published, and this year's is open."""

import random
from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.devtools.demo import earlier_years
from app.devtools.demo.plans import at
from app.kernel.actor import Actor
from app.surveys import domain, services
from app.surveys.domain import Question, SurveyEvent, catalogue, counting, wording
from app.surveys.domain.counting import Counts
from app.surveys.models import SurveyInvitation
from app.surveys.services import answering, designing

# Group and part; then for each year how many were asked, and how many answered by gender.
_LINKS: dict[tuple[str, str], dict[int, tuple[int, tuple[int, ...]]]] = {
    ("ongoing", "Samkraft"): {2023: (58, (10, 10, 3)), 2024: (66, (17, 4, 3))},
    ("ongoing", "Steget framåt"): {2023: (41, (9, 8, 2)), 2024: (44, (9, 7, 0))},
    ("ongoing", "Växthuset"): {2023: (47, (7, 8, 4)), 2024: (71, (17, 9, 1))},
    ("ended", "Samkraft"): {2023: (52, (5, 6, 1)), 2024: (61, (7, 1, 0))},
    ("ended", "Växthuset"): {2023: (19, (1, 2, 1)), 2024: (31, (3, 0, 0))},
    ("staff", ""): {2023: (27, (16,)), 2024: (31, (22,))},
    ("managers", ""): {2023: (30, (16,)), 2024: (32, (7,))},
    ("board", ""): {2023: (8, (4,)), 2024: (8, (5,))},
}
_WEIGHTS = {2: (1, 5), 6: (1, 1, 3, 5, 10, 12)}  # by the number of answers
_OWN = Question(
    "own.recommend", "ongoing", "Skulle du tipsa en vän om insatsen?", catalogue.YES.answers, 1
)
_INTRO = "Vi vill veta hur stödet fungerar. Dina svar hjälper oss att göra det bättre."
_ARABIC = {
    wording.WORDS["heading"]: "ما رأيك؟",
    wording.WORDS["scan"]: "وجّه كاميرا هاتفك نحو الرمز للإجابة.",
    wording.WORDS["skip"]: "تخطَّ السؤال",
    wording.WORDS["send"]: "أرسل الإجابات",
    wording.WORDS["thanks"]: "شكرًا على إجاباتك!",
    catalogue.NATIONAL["1.ongoing"].text: "هل تتلقى الدعم بطريقة تفيدك كثيرًا؟",
    catalogue.NATIONAL["2.ongoing"].text: "هل تشارك في تحديد الدعم الذي ستحصل عليه؟",
    catalogue.NATIONAL["3.ongoing"].text: "هل يأخذ الدعم الوقت الذي تحتاجه؟",
    **dict(zip(catalogue.YES.answers, ("لا", "نعم"), strict=True)),
    **dict(
        zip(
            catalogue.OFTEN.answers,
            ("أبدًا", "نادرًا", "أحيانًا", "غالبًا", "في معظم الأحيان", "دائمًا"),
            strict=True,
        )
    ),
}


def _invented(link: SurveyInvitation, sheets: tuple[int, ...]) -> Counts:
    """Return counts that are the same at every loading."""
    chance = random.Random(f"{link.survey.year} {link.label}")
    group = link.survey.groups[link.group]
    questions = domain.questions_to(group.key, link.survey.questions)
    counts = counting.nothing(group, questions)
    for rows, number in zip(counts.values(), sheets, strict=True):
        rows[counting.SHEETS] = [number]
        for one in questions:
            width = len(one.answers)
            for answer in chance.choices(range(width), _WEIGHTS[width], k=number):
                rows[one.key][answer] += 1
    return counts


def _earlier(session: Session, actor: Actor, year: int) -> None:
    known = {name: one.id for name, one in earlier_years.initiatives(session).items()}
    with at(date(year, 10, 2)):
        survey = services.create(
            session,
            actor=actor,
            year=year,
            title=f"Indikatorenkät {year}",
            groups=catalogue.GROUPS,
            questions=(*catalogue.QUESTIONS, _OWN),
        )
        for (group, name), years in _LINKS.items():
            link = services.add_link(survey, group, known.get(name), name)
            link.asked = years[year][0]
        session.flush()
        services.advance(session, actor=actor, survey=survey, event=SurveyEvent.OPEN)
    with at(date(year, 11, 6)):
        services.advance(session, actor=actor, survey=survey, event=SurveyEvent.CLOSE)
        for link in list(survey.invitations):
            counts = _invented(link, _LINKS[link.group, link.name][year][1])
            answering.add_bundle(session, actor=actor, link=link, counts=counts)
        services.advance(session, actor=actor, survey=survey, event=SurveyEvent.PUBLISH)


def ask(session: Session, actor: Actor, today: date) -> None:
    """Make the surveys; the one that is open has a bundle typed in and a begun translation."""
    for year in (2023, 2024):
        _earlier(session, actor, year)
    survey = designing.start(
        session,
        actor=actor,
        year=today.year,
        title=f"Årets enkät {today.year}",
        national=True,
    )
    survey.intro, survey.last_day = _INTRO, today + timedelta(days=45)
    survey.translations = {"ar": _ARABIC}
    session.flush()
    designing.save_question(session, actor=actor, survey=survey, question=_OWN, version=0)
    services.advance(session, actor=actor, survey=survey, event=SurveyEvent.OPEN)
    link = survey.invitations[0]
    services.set_asked(session, actor=actor, link=link, asked=34)
    answering.add_bundle(session, actor=actor, link=link, counts=_invented(link, (11, 10, 1)))
