"""The Word templates on disk: those delivered, and those in the office's folder."""

import errno
import json
import os
import shutil
from collections.abc import Mapping
from pathlib import Path

from app.config import ROOT
from app.documents.kinds import KINDS, DocumentKind
from app.documents.letterhead import checksums
from app.documents.word import Value, find_missing_texts, render, validate_template
from app.documents.word.validation import iter_field_texts, list_omitted_fields
from app.documents.word.vocabulary import Flag
from app.kernel.core import clock
from app.kernel.core.settings import get_home
from app.kernel.database.storage import fsync_directory, make_directory, write_file

TEMPLATES = ROOT / "docs_templates"
"""The delivered Word templates; the office's own override them, file by file."""


def _folder_template_path(kind: DocumentKind) -> Path:
    return get_home() / "docs_templates" / kind.template


def find_folder_template(kind: DocumentKind) -> Path | None:
    """Return the path of the office's template in ``KLUBBA_HOME``, if there is one."""
    path = _folder_template_path(kind)
    return path if path.is_file() else None


def copy_template_to_folder(kind: DocumentKind) -> Path:
    """Copy the delivered template to the office's folder, unless it has one already."""
    path = _folder_template_path(kind)
    if not find_folder_template(kind):
        path.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(TEMPLATES / kind.template, path)
    return path


def read_changed_template(checkout: Path, kind: DocumentKind) -> bytes | None:
    """Return a checkout's template, or None if it is missing or as Klubba delivered it.

    A template that an earlier version delivered would shadow the current one.
    """
    path = checkout / "docs_templates" / kind.template
    if not path.exists():
        return None
    candidate = path.read_bytes()
    return None if checksums.is_delivered(candidate, TEMPLATES) else candidate


def add_folder_template(kind: DocumentKind, docx: bytes) -> Path:
    """Put a template in the office's folder; adding the same bytes again changes nothing.

    Raises:
        FileExistsError: the folder has another template of this kind.
    """
    path = _folder_template_path(kind)
    if not path.exists():
        make_directory(path.parent)
        write_file(path, docx)
        fsync_directory(path.parent)
    elif path.read_bytes() != docx:
        raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST), str(path))
    return path


def read_disk_template(kind: DocumentKind) -> bytes:
    """Read the template in the office's folder, or else the delivered one; ignores uploads."""
    return (find_folder_template(kind) or TEMPLATES / kind.template).read_bytes()


def read_delivered_template(kind: DocumentKind) -> bytes:
    return (TEMPLATES / kind.template).read_bytes()


def load_sample(kind: DocumentKind) -> dict[str, Value]:
    context: dict[str, Value] = json.loads((TEMPLATES / kind.sample).read_text("utf-8"))
    return context


def list_template_errors(kind: DocumentKind, docx: bytes | None = None) -> list[str]:
    """Validate and test-render ``docx``, or the template on disk; the errors are in Swedish."""
    return validate_template(
        read_disk_template(kind) if docx is None else docx,
        kind.vocabulary,
        required=kind.required,
        styles=kind.styles,
        signed_footer=kind.signed_footer,
        sample=load_sample(kind),
    )


def list_unprinted_fields(kind: DocumentKind, docx: bytes, context: Mapping[str, Value]) -> list[str]:
    """Return the required fields that the delivered template prints for this context, and ``docx`` leaves out."""
    properties = kind.properties(context, clock.now())
    document, reference = (
        render(template, context, properties=properties, vocabulary=kind.vocabulary).content
        for template in (docx, read_delivered_template(kind))
    )
    paths_by_text = {text: path for path in kind.required for text in iter_field_texts(context, path)}
    missing = find_missing_texts(paths_by_text, document=document, reference=reference)
    return list(dict.fromkeys(paths_by_text[text] for text in missing))


def list_conditional_faults(kind: DocumentKind, docx: bytes) -> list[str]:
    """Report the required fields that a valid template leaves out of the sample, with each flag on or off."""
    sample = load_sample(kind)
    flags = [name for name, entry in kind.fields.items() if isinstance(entry, Flag)]
    contexts = [sample, *(sample | {flag: not sample.get(flag)} for flag in flags)]
    paths = dict.fromkeys(path for context in contexts for path in list_unprinted_fields(kind, docx, context))
    return [
        f"fältet {{{{{path}}}}} är obligatoriskt men står bara i block som inte alltid skrivs ut – "
        "behåll det på alla ställen där standardmallen har det"
        for path in paths
    ]


def list_template_warnings(kind: DocumentKind) -> list[str]:
    """Return Swedish warnings for fields of the delivered template that the office's omits.

    These are not errors: a template of an earlier release must go on working.
    """
    if not find_folder_template(kind):
        return []
    return [
        f"fältet ”{path}” finns i standardmallen men saknas här och skrivs inte ut. {kind.vocabulary.paths[path].help}"
        for path in list_omitted_fields(read_disk_template(kind), read_delivered_template(kind))
        if path not in kind.restating
    ]


def exit_on_invalid_templates() -> None:
    """Exit when a template on disk is invalid; the server calls this before it starts.

    The delivered templates are tested before each release, so only changed ones are validated.

    Raises:
        SystemExit: with every error in Swedish, one per line.
    """
    faults = [
        f"{find_folder_template(kind) or kind.template}: {fault}"
        for kind in KINDS.values()
        if find_folder_template(kind)
        or not checksums.is_delivered_as(read_delivered_template(kind), str(kind.template), TEMPLATES)
        for fault in list_template_errors(kind)
    ]
    if faults:
        raise SystemExit("\n".join(["Word-mallarna behöver rättas:", *faults]))
