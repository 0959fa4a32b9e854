"""Enter result figures, comment on them, and choose what is public."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict, replace

from sqlalchemy.orm import Session

from app.funding.figures.domain import secrecy
from app.funding.figures.domain.exhibits import Chapter
from app.funding.initiatives.queries import names as name_queries
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, counters, edit_conflicts
from app.kernel.text import sensitive_content
from app.kernel.text.swedish import join_words, pluralize
from app.reporting.indicators import queries
from app.reporting.indicators.domain import entries, report
from app.reporting.indicators.domain.entries import LABELS, FigureEntry, Source
from app.reporting.indicators.domain.key_figures import DETAILS, OVERVIEW, Offer
from app.reporting.indicators.models import IndicatorComment, IndicatorFigure, IndicatorYear
from app.reporting.surveys import queries as survey_queries
from app.reporting.surveys import services as surveys
from app.reporting.surveys.domain.survey import SurveyEvent, SurveyState

_record_audit = audit_log.Recorder("indicators")

public_offers: Hook[[Session, int], Sequence[Offer]] = Hook()
"""Answers with what of a year may be put on the public page; the office chooses among it."""


def map_offers(session: Session, year: int) -> dict[str, Offer]:
    """Return a year's publishable offers by key, with secret names masked (rule O3)."""

    def mask(read: Callable[[], Sequence[Chapter]]) -> Callable[[], Sequence[Chapter]]:
        return lambda: secrecy.mask_chapters(read(), name_queries.list_secret_names(session))

    return {
        offer.key: replace(offer, chapters=mask(offer.chapters), preview=mask(offer.preview) if offer.preview else None)
        for subscriber_offers in public_offers(session, year)
        for offer in subscriber_offers
    }


def _lock_year(session: Session, year: int) -> IndicatorYear:
    """Lock and return the year's row, creating it if needed."""
    counters.lock(session, f"indicators.{year}")
    row = queries.find_indicator_year(session, year) or IndicatorYear(year=year, public=[])
    session.add(row)
    session.flush()
    return row


def save_figures(
    session: Session,
    *,
    actor: Actor,
    year: int,
    source: Source,
    new_entries: Mapping[str, FigureEntry | None],
    seen_fingerprint: str,
) -> int:
    """Replace figures by key, removing those given as None; return how many changed.

    ``seen_fingerprint`` is the ``fingerprint`` of the figures that the page showed.

    Raises:
        DomainError: ``indicators.impossible`` (rule SHARE), ``indicators.changed``.
    """
    for entry in filter(None, new_entries.values()):
        if error_text := entries.describe_impossible_entry(entry, source):
            raise DomainError("indicators.impossible", what=error_text)
    row, stored = _lock_year(session, year), queries.load_entries(session, year, source)
    changed = {key: entry for key, entry in new_entries.items() if entry != stored.get(key)}
    if not changed:
        return 0
    if seen_fingerprint != entries.fingerprint(stored, new_entries):
        raise DomainError("indicators.changed")
    rows = queries.map_figure_rows(session, year, source)
    for key in changed.keys() & rows.keys():
        session.delete(rows[key])
    session.flush()
    session.add_all(
        IndicatorFigure(year=year, source=source, **asdict(new_entry)) for new_entry in filter(None, changed.values())
    )
    replaced = [
        (LABELS[key], "; ".join(stored[key].words(source, gender) for gender in stored[key].pairs))
        for key in changed
        if key in stored
    ]
    whose = "rikets" if source is Source.NATIONAL else "förbundets"
    message = f"registrerade {whose} resultat {year}, {pluralize(len(changed), 'en rad', 'rader')}"
    _record_audit(session, actor, row, "entered", message, replaced=replaced)
    return len(changed)


def save_comment(session: Session, *, actor: Actor, year: int, key: str, text: str, version: int) -> None:
    """Create, edit or clear the comment on a chapter; a new one has version 0.

    Raises:
        DomainError: ``indicators.personal_number``.
        EditConflict: when somebody else saved first.
    """
    if sensitive_content.find_personal_numbers(text):
        raise DomainError("indicators.personal_number", field="text")
    indicator_year, row = _lock_year(session, year), queries.map_comments(session, year).get(key)
    if row is None:
        row = IndicatorComment(year=year, key=key, text="")
        session.add(row)
        session.flush()
        version = row.version_id
    changes = edit_conflicts.save(session, row, {"text": text}, version=version, labels={"text": "Kommentar"})
    if changes is not None:
        message = f"kommenterade {report.chapter_heading(key).lower()} i indikatorrapporten {year}"
        _record_audit(session, actor, indicator_year, "commented", message, **changes)


def choose_public(session: Session, *, actor: Actor, year: int, keys: Collection[str]) -> None:
    """Set which offers are public, publishing or withdrawing the surveys behind them.

    Raises:
        DomainError: ``indicators.not_offered``.
    """
    row, offered = _lock_year(session, year), map_offers(session, year)
    if not offered.keys() >= set(keys):
        raise DomainError("indicators.not_offered")
    if {OVERVIEW, DETAILS} & {*keys, *row.public}:
        shows_results = bool({OVERVIEW, DETAILS} & set(keys))
        state = SurveyState.CLOSED if shows_results else SurveyState.PUBLISHED
        event = SurveyEvent.PUBLISH if shows_results else SurveyEvent.WITHDRAW
        for survey in survey_queries.list_surveys(session):
            # Last year's surveys are shown beside this year's, so they are locked too.
            if survey.state is state and survey.year in {year, year - shows_results}:
                surveys.transition_survey(session, actor=actor, survey=survey, event=event)
    if set(keys) != set(row.public):
        row.public = [key for key in offered if key in keys]
        row.times_chosen += 1
        titles = join_words(offered[key].title for key in row.public) if keys else "ingenting"
        _record_audit(session, actor, row, "published", f"valde vad som publiceras om {year}: {titles}")
