"""Enter result figures, comment on them, and choose what is public."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict, replace

from sqlalchemy.orm import Session

from app.funding.figures.domain import secrecy
from app.funding.figures.domain.exhibits import Chapter
from app.funding.initiatives import queries as initiatives
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, counters, editing
from app.kernel.text import sensitive
from app.kernel.text.swedish import join_words, pluralize
from app.reporting.indicators import queries
from app.reporting.indicators.domain import DETAILS, OVERVIEW, Offer, entries, report
from app.reporting.indicators.domain.entries import LABELS, FigureEntry, Source
from app.reporting.indicators.models import IndicatorComment, IndicatorFigure, IndicatorYear
from app.reporting.surveys import queries as survey_queries
from app.reporting.surveys import services as surveys
from app.reporting.surveys.domain import SurveyEvent, SurveyState

__all__ = ["choose_public", "comment", "enter", "offers", "public_offers"]

_note = audit_log.Recorder("indicators")

public_offers: Hook[[Session, int], Sequence[Offer]] = Hook()
"""Answers with what of a year may be put on the public page; the office chooses among it."""


def offers(session: Session, year: int) -> dict[str, Offer]:
    """Return all that could be public of a year, by key, without secret names (rule O3)."""

    def mask(read: Callable[[], Sequence[Chapter]]) -> Callable[[], Sequence[Chapter]]:
        return lambda: secrecy.mask_chapters(read(), initiatives.list_secret_names(session))

    return {
        offer.key: replace(
            offer,
            chapters=mask(offer.chapters),
            preview=mask(offer.preview) if offer.preview else None,
        )
        for some in public_offers(session, year)
        for offer in some
    }


def _locked(session: Session, year: int) -> IndicatorYear:
    """Lock and return the year's row, creating it if needed."""
    counters.lock(session, f"indicators.{year}")
    row = queries.year_row(session, year) or IndicatorYear(year=year, public=[])
    session.add(row)
    session.flush()
    return row


def enter(
    session: Session,
    *,
    actor: Actor,
    year: int,
    source: Source,
    given: Mapping[str, FigureEntry | None],
    seen: str,
) -> int:
    """Replace figures by key, removing those given as None; return how many changed.

    ``seen_fingerprint`` is the ``fingerprint`` of the figures that the page showed.

    Raises:
        DomainError: ``indicators.impossible`` (rule SHARE), ``indicators.changed``.
    """
    for entry in filter(None, given.values()):
        if fault := entries.impossible(entry, source):
            raise DomainError("indicators.impossible", what=fault)
    row, before = _locked(session, year), queries.entries(session, year, source)
    changed = {key: entry for key, entry in given.items() if entry != before.get(key)}
    if not changed:
        return 0
    if seen != entries.fingerprint(before, given):
        raise DomainError("indicators.changed")
    rows = queries.figure_rows(session, year, source)
    for key in changed.keys() & rows.keys():
        session.delete(rows[key])
    session.flush()
    session.add_all(
        IndicatorFigure(year=year, source=source, **asdict(one))
        for one in filter(None, changed.values())
    )
    replaced = [
        (LABELS[key], "; ".join(before[key].words(source, one) for one in before[key].pairs))
        for key in changed
        if key in before
    ]
    whose = "rikets" if source is Source.NATIONAL else "förbundets"
    told = f"registrerade {whose} resultat {year}, {pluralize(len(changed), 'en rad', 'rader')}"
    _note(session, actor, row, "entered", told, replaced=replaced)
    return len(changed)


def comment(
    session: Session, *, actor: Actor, year: int, key: str, text: str, version: int
) -> None:
    """Create, edit or clear the comment on a chapter; a new one has version 0.

    Raises:
        DomainError: ``indicators.personal_number``.
        EditConflict: when somebody else saved first.
    """
    if sensitive.find_personal_numbers(text):
        raise DomainError("indicators.personal_number", field="text")
    whole, row = _locked(session, year), queries.comment_rows(session, year).get(key)
    if row is None:
        row = IndicatorComment(year=year, key=key, text="")
        session.add(row)
        session.flush()
        version = row.version_id
    earlier = editing.save(
        session, row, {"text": text}, version=version, labels={"text": "Kommentar"}
    )
    if earlier is not None:
        told = f"kommenterade {report.heading(key).lower()} i indikatorrapporten {year}"
        _note(session, actor, whole, "commented", told, **earlier)


def choose_public(session: Session, *, actor: Actor, year: int, keys: Collection[str]) -> None:
    """Set which offers are public, publishing or withdrawing the surveys behind them.

    Raises:
        DomainError: ``indicators.not_offered``.
    """
    row, offered = _locked(session, year), offers(session, year)
    if not offered.keys() >= set(keys):
        raise DomainError("indicators.not_offered")
    if {OVERVIEW, DETAILS} & {*keys, *row.public}:
        shown = bool({OVERVIEW, DETAILS} & set(keys))
        state, event = _STEPS[shown]
        for survey in survey_queries.every(session):
            # Last year's surveys are shown beside this year's, so they are locked too.
            if survey.state is state and survey.year in {year, year - shown}:
                surveys.advance(session, actor=actor, survey=survey, event=event)
    if set(keys) != set(row.public):
        row.public = [key for key in offered if key in keys]
        what = join_words(offered[key].title for key in row.public) if keys else "ingenting"
        _note(session, actor, row, "published", f"valde vad som publiceras om {year}: {what}")


_STEPS = {
    True: (SurveyState.CLOSED, SurveyEvent.PUBLISH),
    False: (SurveyState.PUBLISHED, SurveyEvent.WITHDRAW),
}
