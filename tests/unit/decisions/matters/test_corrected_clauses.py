"""How an att-sats reads after its §'s rättelser."""

import pytest

from app.decisions.matters.domain import apply_corrections

CLAUSE = "förlänga Bron till juni"


@pytest.mark.parametrize(
    ("corrections", "wording"),
    [
        ([("juni", "maj")], "förlänga Bron till maj"),
        ([("juni", "maj"), ("juni", "april")], "förlänga Bron till april"),
        ([("Myran", "Stegen")], CLAUSE),
        ([(f"{CLAUSE}, att underrätta huvudmannen", "avsluta Bron")], "avsluta Bron"),
    ],
    ids=["some words", "twice", "another att-sats", "several att-satser"],
)
def test_the_last_rattelse_of_its_words_counts(corrections, wording):
    assert apply_corrections(CLAUSE, corrections) == wording
