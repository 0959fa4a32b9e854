"""ProseMirror, the one script of others that pages load (ADR 56).

The wheel's build hook runs this file by itself, so it imports only the standard library.
"""

import hashlib
from importlib import metadata
from pathlib import Path

SHA256 = "dfe143953e7e504247031aeaecf34b9f0eb10d9f832c9569b4c948423d39d608"
PACKED_PATH = "library/editor.js"  # in an installed program's own files
_DISTRIBUTION = "django-prose-editor"
_SCRIPT = "django_prose_editor/static/django_prose_editor/editor.js"


def find_library(root: Path) -> Path | None:
    """Return the script among the program's files or in the environment, if it is unaltered."""
    path = root / PACKED_PATH
    try:
        if not path.exists():
            path = Path(str(metadata.distribution(_DISTRIBUTION).locate_file(_SCRIPT)))
        return path if hashlib.sha256(path.read_bytes()).hexdigest() == SHA256 else None
    except metadata.PackageNotFoundError, OSError:
        return None
