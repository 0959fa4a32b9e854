"""Create a year document or a corrected version of one, and edit its sections."""

from collections.abc import Iterable, Sequence
from datetime import timedelta

from sqlalchemy import update
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.association.reminders.services import queue_reminder_email
from app.finance.statements.queries import list_part_year_end_dates
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db, editing
from app.kernel.text.swedish import format_day
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.services import unmark_duty
from app.reporting.annual_report import domain, notifications, queries
from app.reporting.annual_report.domain import DocumentState, PaperKind, outline
from app.reporting.annual_report.models import YearDocument, YearPicture, YearSection
from app.reporting.annual_report.services import draft_of, locked_in, note

_LABELS = {"heading": "Rubrik", "text": "Text"}
_SAME_SITTING = timedelta(minutes=15)


def begin(session: Session, *, actor: Actor, kind: PaperKind, year: int) -> YearDocument:
    """Create a document from the previous one of its kind, or the standard outline.

    An existing document is returned as it is.

    Raises:
        DomainError: ``year_document.too_early``.
    """
    if found := queries.find(session, kind, year):
        return found
    if year > domain.last_year_to_begin(kind, clock.today()):
        raise DomainError("year_document.too_early", title=domain.title(kind, year).lower())
    earlier = queries.before(session, kind, year)
    made = YearDocument(
        kind=kind,
        year=year,
        annexes=list(earlier.annexes if earlier else outline.ANNEXES[kind][:1]),
        in_thousands=bool(earlier and earlier.in_thousands),
        explanations={},
        clauses=[],
        sections=_carried_over(earlier, year) if earlier else _sections(outline.OUTLINES[kind]),
    )
    try:
        with session.begin_nested():
            session.add(made)
    except IntegrityError:  # two people at the same moment
        return begin(session, actor=actor, kind=kind, year=year)
    _keep_period(session, made)
    start = f", med texten från {earlier.year}" if earlier else ""
    note(session, actor, made, "begun", f"började på {made.title.lower()}{start}")
    return made


def _keep_period(session: Session, found: YearDocument) -> None:
    """Pin a delårsrapport to the latest books, so that newer ones do not change its figures."""
    if found.kind is PaperKind.INTERIM and found.until is None:
        found.until = max(list_part_year_end_dates(session, found.year), default=None)


def choose_period(session: Session, *, actor: Actor, document_id: int, until: str) -> None:
    """Base a delårsrapport on the books that end on a given day.

    Raises:
        DomainError: ``year_document.frozen``.
        NotFound: when there are no such books.
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    days = list_part_year_end_dates(session, found.year) if found.kind is PaperKind.INTERIM else []
    found.until = day = db.or_404({str(one): one for one in days}.get(until))
    note(session, actor, found, "period_chosen", f"valde perioden till den {format_day(day)}")


def choose_unit(session: Session, *, actor: Actor, document_id: int, in_thousands: bool) -> None:
    """Set whether a draft's tables are printed in tkr or in kronor.

    Raises:
        DomainError: ``year_document.frozen``.
    """
    document = locked_in(session, document_id, DocumentState.DRAFTING)
    document.in_thousands = in_thousands
    unit = "tkr" if in_thousands else "kronor"
    note(session, actor, document, "unit_chosen", f"valde belopp i {unit}")


def _sections(rows: Iterable[outline.Usual | YearSection]) -> list[YearSection]:
    """Create empty sections with the keys and headings of templates or other sections."""
    return [
        YearSection(position=at, key=one.key, heading=one.heading, level=one.level)
        for at, one in enumerate(rows)
    ]


def _carried_over(earlier: YearDocument, year: int) -> list[YearSection]:
    """Copy a document's sections with their texts, marking texts from another year."""
    made = _sections(earlier.sections)
    for new, old in zip(made, earlier.sections, strict=True):
        new.text = old.text
        if old.text and earlier.year != year:
            new.from_year = old.from_year or earlier.year
    return made


def discard(session: Session, *, actor: Actor, document_id: int) -> None:
    """Remove a draft that has never been frozen.

    Raises:
        DomainError: ``year_document.frozen``, ``.has_case``.
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    if found.case_id is not None or found.replaces:
        raise DomainError("year_document.has_case")
    for one in found.sections:
        _note_gone(session, actor, one)
    note(session, actor, found, "discarded", f"tog bort utkastet {found.title}", gone=True)
    session.delete(found)


def write(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    section_id: int,
    version: int,
    heading: str,
    text: str,
    read_through: bool = False,
) -> YearSection:
    """Save a section; last year's text counts as this year's once edited or ``read_through``.

    Raises:
        DomainError: ``year_document.frozen``; on ``heading`` when there is none.
        EditConflict: with both texts, when somebody else saved first.
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    section = queries.section(found, section_id)
    _keep_period(session, found)
    session.refresh(section)
    values = {"heading": _heading(heading), "text": text.strip()}
    earlier = editing.save(session, section, values, version=version, labels=_LABELS)
    if earlier is None and not (read_through and section.from_year):
        return section
    section.from_year = None
    if earlier is None:
        note(session, actor, section, "confirmed", "angav att texten stämmer också i år")
    elif not _goes_on(session, actor, section) or _loses_much(earlier["before"], section.text):
        sentence = f"skrev i avsnittet ”{section.heading}”"
        note(session, actor, section, "written", sentence, replaced=earlier["replaced"])
    session.flush()
    return section


def _goes_on(session: Session, actor: Actor, section: YearSection) -> bool:
    """Return whether this editing session is already logged; a text autosaves often."""
    return any(
        one.user_id == actor.user_id
        and one.action == "year_document.written"
        and clock.now() - one.at < _SAME_SITTING
        for one in audit_log.list_entries(session, section, limit=1)
    )


def _loses_much(before: dict[str, str], text: str) -> bool:
    return len(before.get("text", "")) > 2 * len(text)


def _heading(heading: str) -> str:
    if not heading.strip():
        raise DomainError("year_document.no_heading", field="heading")
    return heading.strip()


def add_section(
    session: Session, *, actor: Actor, document_id: int, heading: str, level: int, after_id: int
) -> YearSection:
    """Add a custom section after another section.

    Raises:
        DomainError: ``year_document.frozen``; on ``heading`` when there is none.
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    order = [one.id for one in found.sections]
    at = order.index(queries.section(found, after_id).id) + 1
    made = YearSection(position=at, heading=_heading(heading), level=level)
    found.sections.append(made)
    note(session, actor, found, "section_added", f"lade till avsnittet ”{made.heading}”")
    _put_in_order(session, found, [*order[:at], made.id, *order[at:]])
    return made


def order_sections(
    session: Session, *, actor: Actor, document_id: int, order: Sequence[int]
) -> None:
    """Put the sections in another order.

    Raises:
        DomainError: ``year_document.frozen``; ``.other_order`` when these are not its sections.
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    if sorted(order) != sorted(section.id for section in found.body_sections):
        raise DomainError("year_document.other_order")
    annex_ids = [section.id for section in found.sections if section.id not in order]
    _put_in_order(session, found, [*order, *annex_ids])
    note(session, actor, found, "ordered", "ändrade avsnittens ordning")


def _put_in_order(session: Session, found: YearDocument, order: Sequence[int]) -> None:
    # Bypass the version column, so that someone editing a moved section gets no conflict.
    for position, section_id in enumerate(order):
        session.execute(update(YearSection).filter_by(id=section_id).values(position=position))
    session.expire(found, ["sections"])


def remove_section(session: Session, *, actor: Actor, document_id: int, section_id: int) -> None:
    """Remove a custom section or annex; its text remains readable in the audit log.

    Raises:
        DomainError: ``year_document.frozen``, ``.usual_section``.
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    section = queries.section(found, section_id)
    if section.key and not outline.is_own_annex(section.key):
        raise DomainError("year_document.usual_section")
    sentence = _note_gone(session, actor, section)
    note(session, actor, found, "section_removed", sentence, replaced=[("Text", section.text)])
    found.annexes = [key for key in found.annexes if key != section.key]
    found.pictures = [picture for picture in found.pictures if picture.section_id != section.id]
    found.sections.remove(section)


def _note_gone(session: Session, actor: Actor, section: YearSection) -> str:
    sentence = f"tog bort avsnittet ”{section.heading}”"
    note(session, actor, section, "removed", sentence, gone=True)
    return sentence


def explain(session: Session, *, actor: Actor, document_id: int, key: str, text: str) -> None:
    """Save the printed explanation of a failed check; empty text removes it (rule ADD).

    Raises:
        DomainError: ``year_document.frozen``; ``.check_gone`` when the cells differ no more, or by
            another amount.
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    failed = {one.key: one for one in draft_of(session, found, annexes=False).checks}
    if key not in failed:
        raise DomainError("year_document.check_gone")
    before = found.explanations.get(key, "")
    every = {**found.explanations, key: text.strip()}
    found.explanations = {one: said for one, said in every.items() if said}
    did = "förklarade" if text.strip() else "tog bort förklaringen till"
    replaced = [("Förklaring", before)] if before else []
    sentence = f"{did} avvikelsen: {failed[key].text}"
    note(session, actor, found, "explained", sentence, replaced=replaced)


def begin_correction(
    session: Session, *, actor: Actor, document_id: int, reason: str
) -> YearDocument:
    """Mark an adopted document as replaced, and create a corrected draft from its text.

    Raises:
        DomainError: ``year_document.not_adopted``, ``.answered``; on ``reason``.
    """
    old = queries.document(session, document_id, locked=True)
    if old.adopted_on is None:
        raise DomainError("year_document.not_adopted")
    if old.discharges:
        raise DomainError("year_document.answered")
    if not reason.strip():
        raise DomainError("year_document.no_cause", field="reason")
    old.replaced_on, old.published_on = clock.today(), None
    note(session, actor, old, "replaced", f"började rätta dokumentet: {reason.strip()}")
    session.flush()
    made = YearDocument(
        kind=old.kind,
        year=old.year,
        until=old.until,
        in_thousands=old.in_thousands,
        annexes=list(old.annexes),
        explanations=dict(old.explanations),
        initiative_reviews=dict(old.initiative_reviews),
        clauses=[],
        replaces=domain.decided_in(old.paragraph_label, old.adopted_on),
        sections=_carried_over(old, old.year),
    )
    made.pictures = _copy_pictures(old, made)
    session.add(made)
    sentence = f"började på en rättad version av den från {made.replaces}: {reason.strip()}"
    note(session, actor, made, "begun", sentence, reason=reason.strip())
    queue_reminder_email(
        session, notifications.build_correction_notice(old, queries.withdrawn(session, made)), old
    )
    if old.kind is PaperKind.ANNUAL and old.signed_on:
        unmark_duty(session, actor=actor, year=old.year + 1, kind=DutyKind.ANNUAL_REPORT)
    return made


def _copy_pictures(old: YearDocument, new: YearDocument) -> list[YearPicture]:
    """Copy the pictures to a correction. They belong to their year, so next year gets none."""
    sections = dict(zip((section.id for section in old.sections), new.sections, strict=True))
    return [
        YearPicture(
            section=sections[picture.section_id] if picture.section_id else None,
            position=picture.position,
            file=picture.file,
            width=picture.width,
            height=picture.height,
            alt_text=picture.alt_text,
            caption=picture.caption,
        )
        for picture in old.pictures
    ]
