"""Texts that earlier releases stored print as they did, and the editor leaves them as they are."""

import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from werkzeug.datastructures import MultiDict
from wtforms import Form

from app.documents.word import parse_prose
from app.funding.applications.domain.concurrent_edits import compute_fingerprints
from app.funding.applications.models import Opinion, Preparation
from app.kernel.http.forms import ProseField
from app.kernel.text.cleaning import clean_text
from app.kernel.text.rich.editor_tree import parse_tree
from app.kernel.text.rich.stored_text import pack_texts, read_value
from tests.support import releases
from tests.support.editor import written
from tests.support.release_3_reader import read_as_release_3

PIECES = ["- ", "* ", "• ", "1. ", "12. ", "a) ", "# ", "**", "*", "_", " | ", "\t", "\n", "\n", "\n\n", "  ", "\u202f"]
PIECES += ["Mål", "år 2017", "120 000 kr", "2*3", "[x](https://x.se)", "<b>", '"']
OLDER_TEXTS = st.lists(st.sampled_from(PIECES), max_size=25).map("".join).map(clean_text).filter(bool)
COLUMNS = {
    "application_call": ("text", "criteria"),
    "agreement": ("terms",),
    "completion_point": ("text",),
    "group_meeting": ("other_points",),
    "opinion": ("text",),
    "preparation": ("notes", "position_text"),
    "application_section": ("content",),
    "progress_report": ("answers",),
}


class TextForm(Form):
    text = ProseField("Text")


def open_and_save(stored: str) -> list[str]:
    """Return what is saved from an untouched page, and after a letter is typed and deleted in the editor."""
    shown = TextForm(data={"text": stored}).text
    untouched = {"text": shown._value().replace("\n", "\r\n"), "text-tree": shown.tree}
    retyped = written("text", parse_tree(json.loads(shown.tree)))
    return [TextForm(MultiDict(posted), data={"text": stored}).text.data for posted in (untouched, retyped)]


def assert_reading_is_kept(stored: str) -> None:
    printed = read_as_release_3(stored)
    for saved in open_and_save(stored):
        answers = pack_texts({"text": saved})
        assert answers == {"text": stored}
        assert parse_prose(read_value(answers, "text"), pasted=True) == printed
    for saved in open_and_save(Preparation(position_text_words=stored).position_text):
        row = Preparation(position_text=saved)
        assert (row.position_text_words, row.position_text_blocks, row.position_text.blocks) == (stored, None, printed)
    for saved in open_and_save(Opinion(text_words=stored).text):
        opinion = Opinion(text=saved)
        assert (opinion.text_words, opinion.text_blocks) == (stored, None)


@settings(max_examples=300)
@given(OLDER_TEXTS)
def test_any_older_text_keeps_its_reading(stored: str):
    assert_reading_is_kept(stored)


@given(OLDER_TEXTS)
def test_an_untouched_older_text_is_no_edit_when_a_colleague_has_replaced_it(stored: str):
    shown = TextForm(data={"text": stored}).text
    posted = MultiDict({"text": shown._value(), "text-tree": shown.tree})

    mine = TextForm(posted, data={"text": "Kollegans text"}).text.data

    assert compute_fingerprints(pack_texts({"text": mine})) == compute_fingerprints({"text": stored})


def read_texts(release: Path, folder: Path) -> Iterator[str]:
    with closing(sqlite3.connect(releases.unpack(release, folder) / "backup-sqlite/database.sqlite3")) as database:
        tables = {name for (name,) in database.execute("SELECT name FROM sqlite_master")}
        for table in tables & COLUMNS.keys():
            for column in COLUMNS[table]:
                for (value,) in database.execute(f"SELECT {column} FROM {table}"):
                    values = json.loads(value).values() if column in {"content", "answers"} else [value]
                    yield from (text for text in values if text and isinstance(text, str))


@pytest.mark.slow
@pytest.mark.parametrize("release", releases.EACH)
def test_the_texts_of_every_release_keep_their_reading(release: Path, tmp_path: Path):
    texts = set(read_texts(release, tmp_path))

    assert len(texts) > 50
    for text in texts:
        assert_reading_is_kept(text)
