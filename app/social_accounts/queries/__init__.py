"""A year's goals as they came out, and the two documents: frozen once the year is final."""

import json
from collections.abc import Sequence
from dataclasses import asdict, replace
from typing import Any

from sqlalchemy import select, union
from sqlalchemy.orm import Session

from app.association import queries as association
from app.figures.domain import keeping, prose
from app.figures.domain.exhibits import Chapter, Paper, Table
from app.figures.domain.goals import Outcome, Verdict
from app.kernel import clock, db
from app.kernel.actor import OFFICE
from app.kernel.words import listed
from app.social_accounts.domain import DOCUMENT_WORDS, Document, equivalents, goals
from app.social_accounts.domain import chapters as telling
from app.social_accounts.domain.chapters import fields
from app.social_accounts.domain.examples import CHAIRS, ExampleState
from app.social_accounts.domain.gender import Compared
from app.social_accounts.domain.goals import Area
from app.social_accounts.models import EquivalentsFile, GoalArea, GoalYear, GoodExample
from app.social_accounts.queries.sources import Sources, places


def plan(session: Session, year: int) -> GoalYear | None:
    """Return a year's goals, once they are begun."""
    return session.scalar(select(GoalYear).filter_by(year=year))


def last_before(session: Session, year: int) -> GoalYear | None:
    """Return the nearest earlier year that has goals."""
    asked = select(GoalYear).where(GoalYear.year < year, GoalYear.areas.any())
    return session.scalar(asked.order_by(GoalYear.year.desc()).limit(1))


def years(session: Session, *also: int) -> list[int]:
    """Return the years with goals or examples, and those around this one."""
    this = clock.today().year
    found = session.scalars(union(select(GoalYear.year), select(GoodExample.year)))
    return sorted({*found, *also, this - 1, this, this + 1}, reverse=True)


def is_final(session: Session, year: int) -> bool:
    """Say whether the year's styrkort and socialt bokslut are frozen."""
    return session.scalar(select(GoalYear.final_at).filter_by(year=year)) is not None


def live_areas(sources: Sources) -> list[Area]:
    """Return the areas with their goals as today's figures make them."""
    readings = sources.readings()
    return [
        Area(
            area.name,
            area.text,
            tuple(goals.outcome(one.aim, readings, sources.least) for one in area.goals),
        )
        for area in sources.plan.areas
    ]


def areas(session: Session, year: int) -> list[Area]:
    """Return a year's areas and goals without small groups; as they were frozen, if they are."""
    found = plan(session, year)
    if found is None:
        return []
    if found.final_at is None:
        return live_areas(Sources(session, found))
    return [
        Area(**area | {"goals": tuple(map(_outcome, area["goals"]))})
        for area in json.loads(found.frozen)["areas"]
    ]


def _outcome(kept: dict[str, Any]) -> Outcome:
    return Outcome(**kept | {"verdict": Verdict(kept["verdict"])})


def measures(session: Session, found: GoalYear) -> list[Compared]:
    """Return the measures of the gender index; as they were frozen, if they are."""
    if found.final_at is None:
        return Sources(session, found).measures
    return [Compared(**one) for one in json.loads(found.frozen)["measures"]]


def goals_table(session: Session, year: int, *, results: bool) -> Table | None:
    """Return the goals for a verksamhetsplan, or with ``results`` for an årsredovisning."""
    found = areas(session, year)
    return telling.goals_table(found, year, results=results) if goals.goals_in(found) else None


def _participants(sources: Sources) -> list[str | Table]:
    found = sources.participants
    if found is None:
        return []
    names = {own.initiative.id: own.initiative.name for own in sources.schedules}
    said = [found.results.summary(), "Den som deltar i två insatser räknas i båda."]
    if sources.awaited:
        said.append(f"Alla rapporter för året har inte kommit in från {listed(sources.awaited)}.")
    return [" ".join(said).strip(), *found.tables(names)]


def fields_of(sources: Sources, found: Sequence[Area]) -> dict[str, prose.Field]:
    """Return what the prose may hold, as today's figures make it."""
    by_id = dict(zip((one.id for one in sources.plan.goals), goals.goals_in(found), strict=True))
    return fields(sources.year, by_id, sources.participants, sources.measures)


def remarks(sources: Sources, found: Sequence[Area]) -> list[tuple[GoalArea | None, prose.Remark]]:
    """Return what there is to say of the prose, each with its area; None is the introduction."""
    known, plan = fields_of(sources, found), sources.plan
    texts = [(None, plan.text), *((one, one.text) for one in plan.areas)]
    return [(area, one) for area, text in texts for one in prose.remarks(text, known)]


def live_paper(sources: Sources, document: Document, found: Sequence[Area]) -> Paper:
    """Return a document as today's figures make it."""
    session, year, kind = sources.session, sources.year, DOCUMENT_WORDS[document]
    if document is Document.SCORECARD:
        told = telling.scorecard(found, year)
    else:
        known = fields_of(sources, found)
        told = list(
            telling.accounts(
                year,
                intro=prose.filled(sources.plan.text, known),
                areas=[replace(one, text=prose.filled(one.text, known)) for one in found],
                before=areas(session, year - 1),
                participants=_participants(sources),
                measures=sources.measures,
                equivalents=equivalents.exhibits(sources.equivalents, places(session), year),
                examples=[one.texts for one in sources.examples],
            )
        )
    return Paper(kind, f"{kind} {year}", clock.today(), tuple(told), state="Utkast")


def to_freeze(sources: Sources, found: Sequence[Area]) -> str:
    """Return the goals and both documents as they are kept."""
    papers = {one: replace(live_paper(sources, one, found), state="") for one in Document}
    kept = {
        "areas": [asdict(one) for one in found],
        "measures": [asdict(one) for one in sources.measures],
        **{one.value: keeping.written(paper) for one, paper in papers.items()},
    }
    return json.dumps(kept, ensure_ascii=False)


def paper(session: Session, year: int, document: Document) -> Paper | None:
    """Return a document; None for a year without goals."""
    found = plan(session, year)
    if found is None or not found.goals:
        return None
    if found.final_at:
        return keeping.read(json.loads(found.frozen)[document])
    sources = Sources(session, found)
    return live_paper(sources, document, live_areas(sources))


def chapters(session: Session, year: int, document: Document) -> list[Chapter]:
    """Return a document as an annex wants it; nothing for a year without goals."""
    found = paper(session, year, document)
    return list(found.chapters) if found else []


def is_outdated(session: Session, found: GoalYear) -> bool:
    """Say whether a final year would come out otherwise today."""
    sources = Sources(session, found)
    now = live_paper(sources, Document.ACCOUNTS, live_areas(sources))
    return list(now.chapters) != chapters(session, found.year, Document.ACCOUNTS)


def examples(session: Session, year: int) -> Sequence[GoodExample]:
    """Return a year's examples, passed or not."""
    return session.scalars(select(GoodExample).filter_by(year=year).order_by(GoodExample.id)).all()


def example(session: Session, year: int, example_id: int) -> GoodExample:
    """Return one example; raises NotFound."""
    return db.required(session.scalar(select(GoodExample).filter_by(year=year, id=example_id)))


def waiting_examples(session: Session) -> Sequence[GoodExample]:
    """Return the examples that somebody has to read or to write again."""
    waiting = GoodExample.state.in_([ExampleState.ASKED, ExampleState.RETURNED])
    return session.scalars(select(GoodExample).where(waiting).order_by(GoodExample.id)).all()


def readers(session: Session, found: GoodExample, *, chair: bool) -> list[association.SeatRow]:
    """Return the chairs, or else those of the office, who have not written in an example."""
    seats, roles = association.all_seats_at(session, clock.today()), CHAIRS if chair else OFFICE
    return [s for s in seats if s.role in roles and s.person_id not in found.access.writers]


def equivalents_file(session: Session, file_id: int) -> EquivalentsFile:
    """Return what one of SCB's files said; raises NotFound."""
    return db.required(session.get(EquivalentsFile, file_id))


def unsaved_files(session: Session) -> Sequence[EquivalentsFile]:
    """Return the files that have been read and neither saved nor thrown away."""
    asked = select(EquivalentsFile).filter_by(saved_at=None).order_by(EquivalentsFile.id)
    return session.scalars(asked).all()
