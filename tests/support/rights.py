"""Places that the program may not read, as when its folder belongs to another user."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

_NOBODY = 65534


@contextmanager
def made_unreadable(path: Path) -> Iterator[None]:
    """Make a path unreadable inside the block; root switches to the user nobody meanwhile."""
    original_mode = path.stat().st_mode
    path.chmod(0)
    is_root = os.geteuid() == 0
    if is_root:
        os.seteuid(_NOBODY)
    try:
        yield
    finally:
        if is_root:
            os.seteuid(0)
        path.chmod(original_mode)
