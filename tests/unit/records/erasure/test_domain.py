"""How a file's name is found in old log sentences and in documents' data."""

import pytest

from app.documents.files.domain import ERASED_FILENAME, ERASED_SHA256
from app.kernel.core.errors import DomainError
from app.records.erasure.domain import grounds, redaction
from app.records.erasure.domain.grounds import Fate, Ground, GroundKind, choose_fate_tag
from app.records.erasure.domain.redaction import redact_passages

FILE = redaction.FileIdentity("a" * 64, "intyg.pdf", frozenset({"Intyg"}), frozenset({"Kopia"}))


def test_renames_are_followed_both_ways_and_no_further():
    sentences = [
        "döpte om bilagan ”Anna” till ”Intyg ”B””",
        "döpte om bilagan ”Intyg ”B”” till ”Underlag”",
        "döpte om bilagan ”Budget” till ”Budget 2027”",
    ]
    assert redaction.follow_renames({"Underlag"}, sentences) == {"Anna", "Intyg ”B”", "Underlag"}


def test_only_a_whole_title_counts_as_quoted():
    assert redaction.is_quoted("tog bort bilagan ”Intyg”", {"Intyg"})
    assert redaction.is_quoted("lade till handlingen Intyg", {"Intyg"})
    assert not redaction.is_quoted("tog bort bilagan ”Intyg 2”", {"Intyg"})


def test_only_the_files_own_entries_are_blanked():
    others = [
        {"nr": "2", "titel": "Intyg", "sha256": "b" * 64},
        {"nr": "3", "titel": "Kopia", "sha256": FILE.sha256},
        {"nr": "4", "titel": "Budget"},
    ]
    renamed = {"nr": "1", "titel": "Förr", "text": "Bilaga 1, Förr", "sha256": FILE.sha256}
    data = {
        "rubrik": "Intyg",
        "arenden": [{"bilagor": [renamed, *others]}],
        "ovriga_bilagor": [{"nr": "5", "titel": "Intyg"}],
        "underlag": ["faktura.pdf", "intyg.pdf"],
    }
    blanked = {"titel": "Gallrad fil", "text": "Bilaga 1, Gallrad fil", "sha256": ERASED_SHA256}

    assert redaction.redact_file_lists(data, FILE) == {
        "rubrik": "Intyg",
        "arenden": [{"bilagor": [renamed | blanked, *others]}],
        "ovriga_bilagor": [{"nr": "5", "titel": "Gallrad fil"}],
        "underlag": ["faktura.pdf", ERASED_FILENAME],
    }


def test_short_text_is_blanked_only_as_a_whole_line_or_after_a_colon():
    body = "Hej Jan\n\nJa\n\nSkäl: Ja\nSvara Ja\nJa, tack"

    assert redact_passages(body, ["Ja"], "-") == "Hej Jan\n\n-\n\nSkäl: -\nSvara Ja\nJa, tack"


@pytest.mark.parametrize(("kind", "reference"), [(GroundKind.DECISION, " "), (GroundKind.NEVER_SENT, "§ 4")])
def test_a_ground_needs_a_reference_and_a_kind_that_a_person_may_choose(kind, reference):
    with pytest.raises(DomainError, match="reference_missing"):
        grounds.require_valid_ground(Ground(kind, reference))


@pytest.mark.parametrize(
    ("fate", "in_longer_word", "tag"),
    [
        (Fate.PART, False, ("skipped", "Del av ett ord")),
        (Fate.FILE, True, ("skipped", "Del av ett ord")),
        (Fate.FILE, False, ("warning", "Gallras inte här")),
        (Fate.STAY, False, ("warning", "Bevaras")),
    ],
)
def test_a_place_that_is_not_blanked_says_why(fate, in_longer_word, tag):
    assert choose_fate_tag(fate, in_longer_word=in_longer_word) == tag
