"""The measurements measure what they say."""

from functools import lru_cache

from markupsafe import Markup

from app.devtools.bench import pages


def test_the_first_reader_finds_nothing_remembered_however_a_part_is_annotated():
    @lru_cache
    def evaluated() -> Markup:
        return Markup()

    @lru_cache
    def postponed() -> "Markup":
        return Markup()

    @lru_cache
    def no_part() -> str:
        return ""

    memories = pages._memories()

    assert [one in memories for one in (evaluated, postponed, no_part)] == [True, True, False]
