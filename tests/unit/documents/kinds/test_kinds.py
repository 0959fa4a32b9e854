"""The kinds of documents: their vocabularies and example data agree."""

import json
import re
import zipfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from app.documents.kinds import KINDS, OMEDELBAR_JUSTERING, PROTOKOLL, PROTOKOLLSUTDRAG, DocumentKind
from app.documents.kinds.meetings import SECRECY_FIELDS
from app.documents.word.vocabulary import Entry, Flag, Group, Rows, Text

ROOT = Path(__file__).parents[4] / "docs_templates"
every_kind = pytest.mark.parametrize("kind", KINDS.values(), ids=list(KINDS))

BLOCK_EXTRA_KEYS = (
    *("utseende", "nummer", "niva", "tabell", "bokmarke", "uppstallning", "poster"),
    *("bild", "ny_sida", "bokstav"),
)


def sample(kind: DocumentKind) -> dict[str, Any]:
    data: dict[str, Any] = json.loads((ROOT / kind.sample).read_text())
    return data


def iter_unknown_names(entries: Mapping[str, Entry], data: Mapping[str, Any], path: str = "") -> Iterator[str]:
    """Names in the data that the vocabulary does not have."""
    for name, value in data.items():
        entry = entries.get(name)
        if entry is None:
            if name not in BLOCK_EXTRA_KEYS:
                yield path + name
        elif isinstance(entry, (Group, Rows)):
            for item in value if isinstance(entry, Rows) else [value]:
                inner = item if isinstance(item, dict) else {"text": item}
                yield from iter_unknown_names(entry.entries, inner, f"{path}{name}.")


@every_kind
def test_the_example_data_hold_only_fields_of_the_vocabulary(kind: DocumentKind) -> None:
    assert list(iter_unknown_names(kind.vocabulary.entries, sample(kind))) == [], (
        f"declare these fields in the kind, or take them out of docs_templates/{kind.sample}"
    )


@every_kind
def test_the_example_data_hold_every_field_at_the_top(kind: DocumentKind) -> None:
    assert set(kind.vocabulary.entries) == set(kind.complete(sample(kind))), (
        f"give docs_templates/{kind.sample} a value for each field, and no others"
    )


@every_kind
def test_required_fields_are_texts_of_the_vocabulary(kind: DocumentKind) -> None:
    assert all(isinstance(kind.vocabulary.paths.get(path), Text) for path in kind.required), (
        "name only the kind's own texts in `required`; a list's text is `list.text`"
    )


@every_kind
def test_every_field_is_explained_for_those_who_make_templates(kind: DocumentKind) -> None:
    assert all(entry.help.endswith((".", "”")) for entry in kind.vocabulary.paths.values()), (
        "describe each field in a Swedish sentence that ends in a full stop or a quoted example"
    )


def test_one_paragraph_is_the_same_in_minutes_and_extract() -> None:
    assert PROTOKOLL.vocabulary.entries["paragrafer"] is SECRECY_FIELDS["paragrafer"]
    assert PROTOKOLLSUTDRAG.vocabulary.entries["paragrafer"] is SECRECY_FIELDS["paragrafer"]


def test_k7_a_template_may_print_both_dates_of_attestation() -> None:
    """Rule K7: the last day is a reminder, which the signed record does not need."""
    assert {"justeringens_plats_och_tid", "justeras_senast"} <= set(PROTOKOLL.vocabulary.entries)
    assert "justeras_senast" not in PROTOKOLL.required


def test_vocabulary_shape_marks_lists_and_optional_fields() -> None:
    shape = PROTOKOLL.vocabulary.shape
    assert {"paragrafer", "paragrafer.beslut", "paragrafer.omrostningar.roster"} <= shape.lists
    assert {"dnr", "paragrafer.beslut"} <= shape.optional
    assert "anslag.anslaget_satts_upp" in shape.by_hand
    assert isinstance(PROTOKOLL.vocabulary.entries["beslut_forst"], Flag)


@pytest.mark.parametrize("kind", [PROTOKOLL, OMEDELBAR_JUSTERING], ids=lambda kind: kind.name)
def test_what_is_signed_before_it_is_posted_does_not_say_that_it_was(kind: DocumentKind) -> None:
    with zipfile.ZipFile(ROOT / kind.template) as file:
        text = re.sub(r"<[^>]+>", "", file.read("word/document.xml").decode())
    assert "har tillkännagetts" not in text
    assert "anslaget_satts_upp" not in text
    assert "framgår av ett eget bevis om anslag" in text
