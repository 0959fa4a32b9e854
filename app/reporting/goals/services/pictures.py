"""Add and remove the pictures of a socialt bokslut."""

from pathlib import PurePath

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import clean_filename
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.reporting.goals.domain import MAX_PICTURES, require_valid_texts
from app.reporting.goals.models import GoalArea, GoalPicture, GoalYear
from app.reporting.goals.services import lock_open_year

_record_audit = audit_log.Recorder("social")


def add_picture(
    session: Session,
    *,
    actor: Actor,
    plan: GoalYear,
    area: GoalArea | None,
    filename: str,
    content: bytes,
    alt_text: str,
    caption: str = "",
) -> None:
    """Add a picture after an area's text, or after the introduction.

    Only the cleaned picture is stored. Adding the same one again replaces its place and texts.
    """
    require_valid_texts(alt_text=alt_text, caption=caption)
    cleaned = files.clean_picture(filename, content, field="file")
    lock_open_year(session, plan)
    stored = files.store(
        session,
        actor=actor,
        kind="bild",
        title=f"Bild i socialt bokslut {plan.year}",
        filename=f"{PurePath(clean_filename(filename)).stem}.{cleaned.media_type.removeprefix('image/')}",
        media_type=cleaned.media_type,
        content=cleaned.content,
    )
    others = [picture for picture in plan.pictures if picture.file.sha256 != stored.sha256]
    if len(others) >= MAX_PICTURES:
        raise DomainError("social.many_pictures", field="file")
    size = {"width": cleaned.width, "height": cleaned.height}
    plan.pictures = [*others, GoalPicture(area=area, file=stored, alt_text=alt_text, caption=caption, **size)]
    _record_audit(session, actor, plan, "picture_added", "lade till en bild i det sociala bokslutet")


def remove_picture(session: Session, *, actor: Actor, plan: GoalYear, picture: GoalPicture) -> None:
    lock_open_year(session, plan)
    plan.pictures = [other for other in plan.pictures if other is not picture]
    _record_audit(session, actor, plan, "picture_removed", "tog bort en bild ur det sociala bokslutet")
