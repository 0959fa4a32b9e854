"""Distinguishes delivered Word templates from those that an office has changed."""

import hashlib
from pathlib import Path

MANIFEST = "delivered.sha256"
"""Among the delivered templates: the SHA-256 of every version of each, as sha256sum writes it."""


def is_delivered(template: bytes, templates_dir: Path) -> bool:
    """Say whether any version of Klubba had exactly this template."""
    lines = _read_manifest(templates_dir)
    return hashlib.sha256(template).hexdigest() in {line.partition(" ")[0] for line in lines}


def is_delivered_as(template: bytes, name: str, templates_dir: Path) -> bool:
    """Say whether any version of Klubba had exactly this template under this name."""
    return f"{hashlib.sha256(template).hexdigest()}  {name}" in _read_manifest(templates_dir)


def _read_manifest(templates_dir: Path) -> list[str]:
    return (templates_dir / MANIFEST).read_text("utf-8").splitlines()
