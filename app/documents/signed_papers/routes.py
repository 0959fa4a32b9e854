"""What a view that takes the scan of a signed paper calls before its service."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from flask import request

from app.documents.files.services import read_content
from app.documents.signed_papers.services import CheckedScan, check_scan
from app.kernel.database import db

if TYPE_CHECKING:
    from wtforms import Field

    from app.documents.files.models import FileVersion

CONFIRMATION = "accepts_differences"  # its value names the two files, so it holds for no other


def compare_upload(field: Field, locked: FileVersion, stored: FileVersion | None = None) -> CheckedScan | None:
    """Compare the field's file, or else ``stored``, with a locked file; None if there is neither.

    The request's transaction ends first, so that others can write meanwhile. Whatever was loaded is read anew.
    """
    if field.data:
        filename = field.data.filename
        content = field.data.read()
        field.data.seek(0)
    elif stored:
        filename = stored.filename
        content = read_content(stored)
    else:
        return None
    docx = read_content(locked)
    with db.transaction() as session:
        session.expire_all()
    check = check_scan(docx, filename, content)
    return replace(check, is_confirmed=request.form.get(CONFIRMATION) == check.key)
