"""Which files a page scans itself, and what it says of the others."""

from app.documents.screening.domain import MAX_BYTES_AT_ONCE, choose_files_to_scan_at_once, to_unscreened


def test_the_smallest_files_that_fit_together_are_chosen():
    half = MAX_BYTES_AT_ONCE // 2

    assert choose_files_to_scan_at_once({"large": half + 1, "a": half, "b": half}) == {"a", "b"}
    assert choose_files_to_scan_at_once({"large": MAX_BYTES_AT_ONCE + 1}) == set()


def test_an_unscreened_file_is_not_described_as_unreadable():
    finding = to_unscreened("abc", "Bilaga 1")

    assert finding.description == "Bilaga 1: inte kontrollerad ännu"
    assert "inloggning" in finding.why
    assert "Ladda om" in finding.advice
