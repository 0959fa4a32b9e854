"""Tell a Word template as Klubba delivered it from one that an office has changed."""

import hashlib
from pathlib import Path

MANIFEST = "delivered.sha256"
"""Among the delivered templates: the SHA-256 of every version of each, as sha256sum writes it."""


def is_delivered(template: bytes, templates_dir: Path) -> bool:
    """Say whether any version of Klubba had exactly this template."""
    lines = (templates_dir / MANIFEST).read_text("utf-8").splitlines()
    return hashlib.sha256(template).hexdigest() in {line.partition(" ")[0] for line in lines}
