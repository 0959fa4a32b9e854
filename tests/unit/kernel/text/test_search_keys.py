"""Which words of a query find which texts."""

import pytest

from app.kernel.text.search_keys import find_matches, tokenize
from app.kernel.text.search_terms import split_query


def finds(query: str, text: str) -> bool:
    return all(find_matches(text, [word]) for word in tokenize(query))


@pytest.mark.parametrize(
    ("text", "queries"),
    [
        ("Julavslutning 2026", ["julavslutning", "2026", "avslutning"]),
        ("4 separata grupper, 12 marknader 2027", ["separata", "4", "marknad", "2027"]),
        ("Decentralisering 2027", ["decentralisering"]),
        ("Den 3 sept 2026 och 18 december", ["2026-09-03", "18 dec", "december"]),
        ("Kostnaden blir 487 000.", ["487 000", "487000", "487 000."]),
        ("Summa 1.487.000. Klart", ["1 487 000"]),
        ("årsbudgeten, årsredovisningen", ["budget", "redovisning"]),
        ("tidplanen, elavtal, skolmiljön", ["plan", "avtal", "miljö"]),
        ("Gruppledarrollen, långtidssjukskrivna", ["gruppledare", "ledare", "sjukskrivna", "sjukskriven", "roll"]),
        ("effektmålen, projektansökningarna, omorganisationen", ["mål", "ansökan", "organisation"]),
        ("E-tjänsten, ESF-\nmedel, 9,90", ["etjänst", "e-tjänst", "esfmedel", "medel", "9,90", "90"]),
        ("Nyhlén, Lindhé, idéseminarium", ["Nyhlen", "lindhe", "ideseminarium", "seminarium"]),
        ("kommittén, Müller, Linden", ["kommitten", "kommitte", "muller", "Lindén"]),
    ],
)
def test_text_is_found_by_its_words_and_their_variants(text, queries):
    assert [query for query in queries if not finds(query, text)] == []


@pytest.mark.parametrize(
    ("text", "query"),
    [
        ("Julavslutning 2026", "juli 2026"),
        ("4 separata grupper", "4 september"),
        ("beslut", "slut"),
        ("förslag", "slag"),
        ("grupper", "Per"),
        ("kring", "ring"),
        ("19,90 och 9", "9,90"),
        ("hälso- och sjukvård", "hälsosjukvård"),
        ("måla", "mala"),
        ("räka", "raka"),
    ],
)
def test_a_text_is_not_found_by_what_only_resembles_it(text, query):
    assert not finds(query, text)


def test_the_filters_of_lists_read_months_and_sums_the_same_way():
    assert split_query("4 separata 2026 487 000.")[:2] == ["4", "separata"]
    assert split_query("blir 487 000.") == ["blir", "487 000"]
