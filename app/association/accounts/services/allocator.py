"""Makes the C library give back the large block of memory that Argon2 takes for each password hash."""

import ctypes

_M_TRIM_THRESHOLD = -1  # from glibc's malloc.h
_M_MMAP_THRESHOLD = -3
_M_ARENA_MAX = -8
_ARENAS = 2  # Python runs one thread at a time, and each arena keeps what it has freed for itself


def release_freed_blocks(min_bytes: int) -> None:
    """Let this process and its forks return a block of ``min_bytes`` or more as soon as it is freed.

    By default, glibc raises its mmap and trim thresholds above the largest block that it has seen freed. Each thread's
    arena (memory pool) then keeps one such block for good. Other C libraries need no setting.
    """
    if mallopt := getattr(ctypes.CDLL(None), "mallopt", None):
        mallopt(_M_MMAP_THRESHOLD, min_bytes)
        mallopt(_M_TRIM_THRESHOLD, min_bytes)
        mallopt(_M_ARENA_MAX, _ARENAS)
