"""What the office adds to a draft beside its sections: pictures, annexes, initiatives' texts."""

from collections.abc import Collection, Mapping, Sequence
from pathlib import PurePath
from typing import Any

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import clean_filename
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.rich.rich_text import RichText, has_own_blocks
from app.kernel.text.swedish import join_words
from app.reporting.annual_report import queries
from app.reporting.annual_report.domain import initiatives, outline
from app.reporting.annual_report.domain.states import MAX_PICTURES, MIN_COVER_WIDTH, DocumentState
from app.reporting.annual_report.models import YearDocument, YearPicture, YearSection
from app.reporting.annual_report.queries import contents
from app.reporting.annual_report.services import Upload, build_draft, lock_document_in_state, record_audit


def add_picture(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    section_id: int | None,
    file: Upload,
    alt_text: str,
    caption: str = "",
) -> None:
    """Append a picture to a section, or replace the cover picture if no section is given.

    Only the cleaned picture is stored. Adding the same picture in the same place updates its texts.

    Raises:
        DomainError: ``year_document.frozen``; on ``file`` or ``alt_text``.
    """
    texts = _clean_picture_texts(alt_text, caption)
    cleaned = files.clean_picture(file.filename, file.content, field="file")
    if section_id is None and cleaned.width < MIN_COVER_WIDTH:
        raise DomainError("year_document.small_cover", field="file", width=cleaned.width)
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    section_text = f"avsnittet ”{queries.get_section(document, section_id).heading}”" if section_id else ""
    extension = cleaned.media_type.removeprefix("image/")
    stored = files.store(
        session,
        actor=actor,
        kind="bild",
        title=f"Bild i {document.title.lower()}",
        filename=f"{PurePath(clean_filename(file.filename)).stem}.{extension}",
        media_type=cleaned.media_type,
        content=cleaned.content,
    )
    for earlier in contents.list_pictures(document, section_id):
        if section_id is None or earlier.file.sha256 == stored.sha256:
            document.pictures.remove(earlier)
    if len(document.pictures) >= MAX_PICTURES:
        raise DomainError("year_document.many_pictures", field="file")
    position = max((row.position for row in document.pictures), default=0) + 1
    document.pictures.append(
        YearPicture(
            section_id=section_id, position=position, file=stored, width=cleaned.width, height=cleaned.height, **texts
        )
    )
    message = f"lade till en bild i {section_text}" if section_text else "valde omslagsbild"
    record_audit(session, actor, document, "picture_added", message)


def _clean_picture_texts(alt_text: str, caption: str) -> dict[str, str]:
    if not alt_text.strip():
        raise DomainError("year_document.no_alt_text", field="alt_text")
    return {"alt_text": " ".join(alt_text.split()), "caption": " ".join(caption.split())}


def update_picture_texts(
    session: Session, *, actor: Actor, document_id: int, picture_id: int, alt_text: str, caption: str
) -> None:
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    picture, texts = (contents.get_picture(document, picture_id), _clean_picture_texts(alt_text, caption))
    replaced = [("Alternativtext", picture.alt_text), ("Bildtext", picture.caption)]
    picture.alt_text, picture.caption = texts["alt_text"], texts["caption"]
    message = "ändrade texten till en bild"
    record_audit(session, actor, document, "picture_described", message, replaced=replaced)


def move_picture_up(session: Session, *, actor: Actor, document_id: int, picture_id: int) -> None:
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    picture = contents.get_picture(document, picture_id)
    siblings = contents.list_pictures(document, picture.section_id)
    above = siblings[max(0, siblings.index(picture) - 1)]
    above.position, picture.position = picture.position, above.position
    record_audit(session, actor, document, "picture_moved", "flyttade en bild")
    session.flush()
    session.expire(document, ["pictures"])


def remove_picture(session: Session, *, actor: Actor, document_id: int, picture_id: int) -> None:
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    picture = contents.get_picture(document, picture_id)
    document.pictures.remove(picture)
    record_audit(session, actor, document, "picture_removed", f"tog bort bilden {picture.file.filename}")


def list_annex_names(document: YearDocument) -> dict[str, str]:
    """Map each available annex key to its name: the chosen ones in order, then the rest."""
    names = {str(kind): outline.ANNEX_LABELS[kind] for kind in outline.ANNEXES[document.kind]}
    names |= {row.key: row.heading for row in document.sections if outline.is_own_annex(row.key)}
    return {key: names[key] for key in (*document.annexes, *names) if key in names}


def choose_annexes(session: Session, *, actor: Actor, document_id: int, annexes: Collection[str]) -> None:
    """Set a document's annexes; those already chosen keep their order.

    Raises:
        DomainError: ``year_document.frozen``.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    chosen = {key: name for key, name in list_annex_names(document).items() if key in annexes}
    document.annexes = list(chosen)
    names = join_words(chosen.values()) or "inga"
    record_audit(session, actor, document, "annexes_chosen", f"valde bilagor: {names}")


def order_annexes(session: Session, *, actor: Actor, document_id: int, order: Sequence[str]) -> None:
    """Put the chosen annexes in another order.

    Raises:
        DomainError: ``year_document.frozen``; ``.other_order`` when these are not its annexes.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    if sorted(order) != sorted(document.annexes):
        raise DomainError("year_document.other_order")
    document.annexes = list(order)
    record_audit(session, actor, document, "annexes_ordered", "ändrade bilagornas ordning")


def add_annex(session: Session, *, actor: Actor, document_id: int, heading: str) -> YearSection:
    """Append a custom annex, which is edited like a section.

    Raises:
        DomainError: ``year_document.frozen``; on ``heading`` when there is none.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    if not heading.strip():
        raise DomainError("year_document.no_heading", field="heading")
    key = outline.next_annex_key([section.key for section in document.sections])
    annex = YearSection(position=len(document.sections), key=key, heading=heading.strip(), level=1)
    document.sections.append(annex)
    document.annexes = [*document.annexes, key]
    record_audit(session, actor, document, "annex_added", f"lade till bilagan ”{annex.heading}”")
    return annex


def review_initiative(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    initiative_id: int,
    texts: Mapping[str, str],
    checksum: str = "",
) -> None:
    """Record that the office has reviewed an initiative owner's texts, and save its edits.

    ``checksum`` identifies the texts that the page showed, so newer ones remain unreviewed.

    Raises:
        DomainError: ``year_document.frozen``.
        NotFound: when the initiative has no page in the document.
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    pages = build_draft(session, document).pages
    facts = db.or_404({page.facts.id: page.facts for page in pages}.get(initiative_id))
    submitted = {name: initiatives.normalise_text(text) for name, text in texts.items()}
    edits = {name: text for name, text in submitted.items() if text != RichText.from_text(facts.texts.get(name, ""))}
    previous_edits = document.initiative_reviews.get(str(initiative_id), {}).get("edits", {})
    review: dict[str, Any] = {"checksum": checksum or facts.checksum, "edits": edits}
    if blocks := {name: text.blocks for name, text in edits.items() if has_own_blocks(text)}:
        review["blocks"] = blocks
    document.initiative_reviews = {**document.initiative_reviews, str(initiative_id): review}
    replaced = [
        (initiatives.TEXT_HEADINGS[name], text) for name, text in previous_edits.items() if text != edits.get(name)
    ]
    message = f"granskade texten om {facts.name}"
    record_audit(session, actor, document, "initiative_reviewed", message, replaced=replaced)
