"""What a packet holds, where its parts begin, and when it is old."""

from dataclasses import replace
from datetime import date

import pytest

from app.documents.files.domain import KINDS_BY_EXTENSION
from app.meetings.packets.domain import (
    Bookmark,
    Contents,
    Conversion,
    PacketChapter,
    Paper,
    build_bookmarks,
    first_pages,
    format_progress,
    get_conversion,
)

PAPER = Paper(3, "Ansökan", "a" * 64, "ansokan.pdf", "application/pdf")
CONTENTS = Contents(
    association="Samordningsförbundet Älvbygden",
    heading="Handlingar till styrelsens sammanträde",
    day="fredag den 24 februari 2017",
    hours="kl. 09.00–15.00",
    place="Kansliet",
    held_on=date(2017, 2, 24),
    summons_version=1,
    summons_sha256="b" * 64,
    chapters=(
        PacketChapter("1", "Sammanträdet öppnas", ()),
        PacketChapter("2", "Ansökan", (PAPER, replace(PAPER, number=4))),
        PacketChapter("", "Bilagor utan ärende", (replace(PAPER, number=5),)),
    ),
)


def test_every_accepted_file_type_has_a_pdf_conversion():
    conversions = {kind.extension: get_conversion(kind.media_type) for kind in KINDS_BY_EXTENSION.values()}

    assert Conversion.NONE not in conversions.values()
    assert conversions["pdf"] is Conversion.AS_IT_IS
    assert conversions["docx"] is conversions["odt"] is Conversion.COPY
    assert conversions["png"] is conversions["jpeg"] is Conversion.IMAGE
    assert conversions["csv"] is Conversion.TEXT
    assert get_conversion("application/x-okand") is Conversion.NONE


def test_the_papers_come_in_the_order_of_the_agenda():
    assert [paper.stamp for paper in CONTENTS.papers] == ["Bilaga 3", "Bilaga 4", "Bilaga 5"]
    assert PAPER.name == "Bilaga 3, Ansökan"
    assert CONTENTS.filename == "Handlingar 2017-02-24.pdf"


def test_each_part_begins_where_the_one_before_ended():
    assert first_pages(2, [4, 1, 3]) == [2, 6, 7]
    assert first_pages(2, []) == []


def test_the_bookmarks_lead_to_items_in_the_summons_and_to_annexes():
    bookmarks = build_bookmarks(CONTENTS, summons_page=2, item_pages=[2, 3, 3], paper_pages=[6, 7, 9])

    assert bookmarks[:3] == (Bookmark("Innehåll", 1), Bookmark("Kallelse", 2), Bookmark("1. Sammanträdet öppnas", 2))
    assert bookmarks[3] == Bookmark(
        "2. Ansökan", 3, (Bookmark("Bilaga 3, Ansökan", 6), Bookmark("Bilaga 4, Ansökan", 7))
    )
    assert bookmarks[4] == Bookmark("Bilagor utan ärende", 3, (Bookmark("Bilaga 5, Ansökan", 9),))


@pytest.mark.parametrize(
    "changed",
    [
        replace(CONTENTS, summons_version=2),
        replace(CONTENTS, summons_sha256="c" * 64),
        replace(CONTENTS, chapters=CONTENTS.chapters[:2]),
        replace(CONTENTS, chapters=(PacketChapter("1", "Annat", ()), *CONTENTS.chapters[1:])),
    ],
)
def test_whatever_changes_in_the_papers_changes_the_fingerprint(changed):
    assert CONTENTS.fingerprint() == replace(CONTENTS).fingerprint()
    assert changed.fingerprint() != CONTENTS.fingerprint()


def test_progress_text_counts_the_papers():
    assert format_progress(7, 61) == "7 av 61 handlingar"
