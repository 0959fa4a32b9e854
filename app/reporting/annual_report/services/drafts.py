"""Create a year document or a corrected version of one, and edit its sections."""

from collections.abc import Iterable, Sequence
from datetime import timedelta

from sqlalchemy import update
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.association.outgoing.services import check_typed_text
from app.association.reminders.services import queue_reminder_email
from app.finance.statements.domain.tables import PaperKind
from app.finance.statements.queries import list_part_year_end_dates
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.text.swedish import format_day
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.services import unmark_duty
from app.reporting.annual_report import notifications, queries
from app.reporting.annual_report.domain import clauses, figures, initiatives, outline, states
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.models import YearDocument, YearPicture, YearSection
from app.reporting.annual_report.services import build_draft, lock_document_in_state, record_audit

_LABELS = {"heading": "Rubrik", "text": "Text"}
_EDIT_SESSION_WINDOW = timedelta(minutes=15)


def create_document(session: Session, *, actor: Actor, kind: PaperKind, year: int) -> YearDocument:
    """Create a document from the previous one of its kind, or the standard outline.

    An existing document is returned as it is.

    Raises:
        DomainError: ``year_document.too_early``.
    """
    if existing := queries.find_document(session, kind, year):
        return existing
    if year > states.latest_allowed_year(kind, clock.today()):
        raise DomainError("year_document.too_early", title=states.format_title(kind, year).lower())
    previous = queries.find_previous_document(session, kind, year)
    document = YearDocument(
        kind=kind,
        year=year,
        annexes=list(previous.annexes if previous else outline.ANNEXES[kind][:1]),
        in_thousands=bool(previous and previous.in_thousands),
        explanations={},
        initiative_reviews=initiatives.carry_over_edits(previous.initiative_reviews) if previous else {},
        clauses=[],
        sections=_copy_sections_with_text(previous, year)
        if previous
        else _copy_section_headings(outline.OUTLINES[kind]),
    )
    try:
        with session.begin_nested():
            session.add(document)
    except IntegrityError:  # two people at the same moment
        return create_document(session, actor=actor, kind=kind, year=year)
    _pin_period(session, document)
    source_note = f", med texten från {previous.year}" if previous else ""
    record_audit(session, actor, document, "begun", f"började på {document.title.lower()}{source_note}")
    return document


def _pin_period(session: Session, document: YearDocument) -> None:
    """Pin a delårsrapport to the latest books, so that newer ones do not change its figures."""
    if document.kind is PaperKind.INTERIM and document.until is None:
        document.until = max(list_part_year_end_dates(session, document.year), default=None)


def choose_period(session: Session, *, actor: Actor, document_id: int, until: str) -> None:
    """Base a delårsrapport on the books that end on a given day.

    Raises:
        DomainError: ``year_document.frozen``.
        NotFound: when there are no such books.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    period_ends = list_part_year_end_dates(session, document.year) if document.kind is PaperKind.INTERIM else []
    document.until = day = db.or_404({str(end_date): end_date for end_date in period_ends}.get(until))
    record_audit(session, actor, document, "period_chosen", f"valde perioden till den {format_day(day)}")


def choose_unit(session: Session, *, actor: Actor, document_id: int, in_thousands: bool) -> None:
    """Set whether a draft's tables are printed in tkr or in kronor.

    Raises:
        DomainError: ``year_document.frozen``.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    document.in_thousands = in_thousands
    unit = "tkr" if in_thousands else "kronor"
    record_audit(session, actor, document, "unit_chosen", f"valde belopp i {unit}")


def _copy_section_headings(sources: Iterable[outline.SectionTemplate | YearSection]) -> list[YearSection]:
    """Create empty sections with the keys and headings of templates or other sections."""
    return [
        YearSection(position=position, key=source.key, heading=source.heading, level=source.level)
        for position, source in enumerate(sources)
    ]


def _copy_sections_with_text(source_document: YearDocument, year: int) -> list[YearSection]:
    """Copy a document's sections with their texts, marking texts from another year."""
    copies = _copy_section_headings(source_document.sections)
    for copy, original in zip(copies, source_document.sections, strict=True):
        copy.text = original.text
        if original.text and source_document.year != year:
            copy.from_year = original.from_year or source_document.year
    return copies


def discard_draft(session: Session, *, actor: Actor, document_id: int) -> None:
    """Remove a draft that has never been frozen.

    Raises:
        DomainError: ``year_document.frozen``, ``.has_case``.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    if document.case_id is not None or document.replaces:
        raise DomainError("year_document.has_case")
    for section in document.sections:
        _record_section_removal(session, actor, section)
    record_audit(session, actor, document, "discarded", f"tog bort utkastet {document.title}", gone=True)
    session.delete(document)


def save_section(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    section_id: int,
    version: int,
    heading: str,
    text: str,
    read_through: bool = False,
    shown_figures: str | None = None,
) -> YearSection:
    """Save a section; its text holds for this year and today's figures once edited or ``read_through``.

    ``shown_figures`` is the checksum of the figures on the writer's page; with older ones the text is asked for again.

    Raises:
        DomainError: ``year_document.frozen``; on ``heading`` when there is none.
        EditConflict: with both texts, when somebody else saved first.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    section = queries.get_section(document, section_id)
    _pin_period(session, document)
    session.refresh(section)
    values = {"heading": _clean_heading(heading), "text": text.strip()}
    changes = edit_conflicts.save(session, section, values, version=version, labels=_LABELS)
    key = outline.make_section_text_key(section.key, section.id)
    if changes is None:
        if read_through:
            _confirm_year(session, actor, section)
            draft = build_draft(session, document, annexes=False)
            if _store_figures(document, draft, key, section.text, shown_figures):
                _log_new_figures_confirmed(session, actor, document, draft.outdated_texts.get(key))
            session.flush()
        return section
    if read_through or "text" in changes["before"]:
        section.from_year = None
        _store_figures(document, build_draft(session, document, annexes=False), key, section.text, shown_figures)
    if not _is_same_edit_session(session, actor, section) or _removes_over_half(changes["before"], section.text):
        message = f"skrev i avsnittet ”{section.heading}”"
        record_audit(session, actor, section, "written", message, replaced=changes["replaced"])
    session.flush()
    return section


def confirm_texts(session: Session, actor: Actor, document: YearDocument, draft: outline.Draft) -> None:
    """Record that the texts of a document that is being locked hold for this year and for today's figures."""
    for section in draft.confirmable_sections:
        _confirm_year(session, actor, queries.get_section(document, section.id))
    for written in draft.written_texts:
        _log_new_figures_confirmed(session, actor, document, draft.outdated_texts.get(written.key))
        _store_figures(document, draft, written.key, written.text)
    session.flush()


def _confirm_year(session: Session, actor: Actor, section: YearSection) -> None:
    if section.from_year:
        section.from_year = None
        record_audit(session, actor, section, "confirmed", "angav att texten stämmer också i år")


def _log_new_figures_confirmed(
    session: Session, actor: Actor, document: YearDocument, outdated: outline.WrittenText | None
) -> None:
    if outdated:
        subject = queries.get_section(document, outdated.section_id) if outdated.section_id else document
        message = f"angav att texten ”{outdated.heading}” stämmer med de nya siffrorna"
        record_audit(session, actor, subject, "confirmed", message)


def _store_figures(
    document: YearDocument, draft: outline.Draft, key: str, text: str, shown_figures: str | None = None
) -> bool:
    """Store the figures that a text is written for; return False if its page showed others."""
    stored, values = document.confirmed_figures or {}, figures.map_values(draft.list_figures(key, text))
    is_seen = not shown_figures or shown_figures == draft.hash_shown_figures(key)
    document.confirmed_figures = {**stored, key: values if is_seen else {**stored.get(key, values), figures.UNSEEN: 1}}
    return is_seen


def _is_same_edit_session(session: Session, actor: Actor, section: YearSection) -> bool:
    """Return whether this editing session is already logged; a text autosaves often."""
    return any(
        entry.user_id == actor.user_id
        and entry.action == "year_document.written"
        and clock.now() - entry.at < _EDIT_SESSION_WINDOW
        for entry in audit_log.list_entries(session, section, limit=1)
    )


def _removes_over_half(before: dict[str, str], text: str) -> bool:
    return len(before.get("text", "")) > 2 * len(text)


def _clean_heading(heading: str) -> str:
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
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    order = [existing.id for existing in document.sections]
    position = order.index(queries.get_section(document, after_id).id) + 1
    section = YearSection(position=position, heading=_clean_heading(heading), level=level)
    document.sections.append(section)
    record_audit(session, actor, document, "section_added", f"lade till avsnittet ”{section.heading}”")
    _set_positions(session, document, [*order[:position], section.id, *order[position:]])
    return section


def order_sections(session: Session, *, actor: Actor, document_id: int, order: Sequence[int]) -> None:
    """Put the sections in another order.

    Raises:
        DomainError: ``year_document.frozen``; ``.other_order`` when these are not its sections.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    if sorted(order) != sorted(section.id for section in document.body_sections):
        raise DomainError("year_document.other_order")
    annex_ids = [section.id for section in document.sections if section.id not in order]
    _set_positions(session, document, [*order, *annex_ids])
    record_audit(session, actor, document, "ordered", "ändrade avsnittens ordning")


def _set_positions(session: Session, document: YearDocument, order: Sequence[int]) -> None:
    # Bypass the version column, so that someone editing a moved section gets no conflict.
    for position, section_id in enumerate(order):
        session.execute(update(YearSection).filter_by(id=section_id).values(position=position))
    session.expire(document, ["sections"])


def remove_section(session: Session, *, actor: Actor, document_id: int, section_id: int) -> None:
    """Remove a custom section or annex; its text remains readable in the audit log.

    Raises:
        DomainError: ``year_document.frozen``, ``.usual_section``.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    section = queries.get_section(document, section_id)
    if section.key and not outline.is_own_annex(section.key):
        raise DomainError("year_document.usual_section")
    message = _record_section_removal(session, actor, section)
    record_audit(session, actor, document, "section_removed", message, replaced=[("Text", section.text)])
    document.annexes = [key for key in document.annexes if key != section.key]
    document.pictures = [picture for picture in document.pictures if picture.section_id != section.id]
    document.sections.remove(section)


def _record_section_removal(session: Session, actor: Actor, section: YearSection) -> str:
    message = f"tog bort avsnittet ”{section.heading}”"
    record_audit(session, actor, section, "removed", message, gone=True)
    return message


def explain_check(
    session: Session, *, actor: Actor, document_id: int, key: str, text: str, shown_figures: str | None = None
) -> None:
    """Save the printed answer to a failed check or a disclosure; empty text removes it (rule ADD).

    Raises:
        DomainError: ``year_document.frozen``; ``.check_gone`` when the cells differ no more, or by
            another amount.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    draft = build_draft(session, document, annexes=False)
    failed_checks = {check.key: check for check in draft.checks}
    disclosures = {disclosure.key: disclosure for disclosure in draft.disclosures}
    if key not in failed_checks and key not in disclosures:
        raise DomainError("year_document.check_gone")
    previous = document.explanations.get(key, "")
    explanations = {**document.explanations, key: text.strip()}
    document.explanations = {check_key: explanation for check_key, explanation in explanations.items() if explanation}
    replaced = [("Förklaring", previous)] if previous else []
    text_key = key if key in disclosures else outline.make_explanation_text_key(key)
    _store_figures(document, draft, text_key, text, shown_figures)
    if key in disclosures:
        message = f"{'lämnade' if text.strip() else 'tog bort'} upplysningen ”{disclosures[key].heading}”"
    else:
        verb = "förklarade" if text.strip() else "tog bort förklaringen till"
        message = f"{verb} avvikelsen: {failed_checks[key].text}"
    record_audit(session, actor, document, "explained", message, replaced=replaced)


def begin_correction(session: Session, *, actor: Actor, document_id: int, reason: str) -> YearDocument:
    """Replace and unpublish an adopted document, start a new draft, notify recipients.

    Raises:
        DomainError: ``year_document.not_adopted``, ``.answered``; on ``reason``.
    """
    original = queries.get_document(session, document_id, locked=True)
    if original.adopted_on is None:
        raise DomainError("year_document.not_adopted")
    if original.discharges:
        raise DomainError("year_document.answered")
    if not reason.strip():
        raise DomainError("year_document.no_cause", field="reason")
    if original.sendings:
        check_typed_text(session, original, reason=reason)
    original.replaced_on, original.published_on = clock.today(), None
    record_audit(session, actor, original, "replaced", f"började rätta dokumentet: {reason.strip()}")
    session.flush()
    correction = YearDocument(
        kind=original.kind,
        year=original.year,
        until=original.until,
        in_thousands=original.in_thousands,
        annexes=list(original.annexes),
        explanations=dict(original.explanations),
        initiative_reviews=dict(original.initiative_reviews),
        clauses=[],
        replaces=clauses.format_decision_reference(original.paragraph_label, original.adopted_on),
        sections=_copy_sections_with_text(original, original.year),
    )
    correction.pictures = _copy_pictures(original, correction)
    session.add(correction)
    session.flush()
    correction.confirmed_figures = _copy_confirmed_figures(original, correction)
    message = f"började på en rättad version av den från {correction.replaces}: {reason.strip()}"
    record_audit(session, actor, correction, "begun", message, reason=reason.strip())
    queue_reminder_email(
        session,
        notifications.build_correction_notice(original, queries.describe_correction(session, correction)),
        original,
    )
    if original.kind is PaperKind.ANNUAL and original.signed_on:
        unmark_duty(session, actor=actor, year=original.year + 1, kind=DutyKind.ANNUAL_REPORT)
    return correction


def _copy_confirmed_figures(original: YearDocument, correction: YearDocument) -> dict[str, object]:
    """Copy what the texts were written for, following own sections to their new ids."""
    new_keys = {
        outline.make_section_text_key(old.key, old.id): outline.make_section_text_key(new.key, new.id)
        for old, new in zip(original.sections, correction.sections, strict=True)
    }
    return {new_keys.get(key, key): values for key, values in (original.confirmed_figures or {}).items()}


def _copy_pictures(original: YearDocument, correction: YearDocument) -> list[YearPicture]:
    """Copy the pictures to a correction. They belong to their year, so next year gets none."""
    sections = dict(zip((section.id for section in original.sections), correction.sections, strict=True))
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
        for picture in original.pictures
    ]
