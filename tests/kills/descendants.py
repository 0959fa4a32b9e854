"""Lists the descendants of this process, including orphaned ones."""

import ctypes
import os
from collections.abc import Iterator
from pathlib import Path

_ADOPT_ORPHANS = 36  # PR_SET_CHILD_SUBREAPER in <linux/prctl.h>


def adopt_orphans(*, adopt: bool) -> None:
    """Set whether orphaned descendants are reparented to this process instead of to init."""
    if ctypes.CDLL(None, use_errno=True).prctl(_ADOPT_ORPHANS, int(adopt), 0, 0, 0):
        raise OSError(ctypes.get_errno(), "prctl")


def iter_running(pid: int | None = None) -> Iterator[tuple[int, str]]:
    """Yield (pid, name) for each running descendant of a process, by default this one."""
    for child in list_children(pid or os.getpid()):
        try:
            name, state = Path(f"/proc/{child}/stat").read_text().rpartition(")")[::2]
        except OSError:  # it has ended
            continue
        if not state.startswith(" Z"):
            yield child, name.partition("(")[2]
        yield from iter_running(child)


def list_children(pid: int) -> list[int]:
    """Return the pids of the children that a process has started or adopted."""
    child_pids: list[int] = []
    try:
        for thread in Path(f"/proc/{pid}/task").iterdir():
            child_pids += map(int, (thread / "children").read_text().split())
    except OSError:  # it has ended
        pass
    return child_pids
