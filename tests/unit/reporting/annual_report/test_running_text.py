"""Text from the editor keeps its blocks through fields, notes, secrecy and freezing."""

from datetime import date

from app.funding.figures.domain import prose, secrecy, snapshots
from app.funding.figures.domain.exhibits import Chapter, WholeDocument
from app.kernel.text.rich.rich_text import RichText
from app.reporting.annual_report.domain import notes

DEFICIT = {"stycke": "- 120 000 kr för 2*12 mån*4"}
TEXT = RichText.from_blocks(
    [
        DEFICIT,
        {"mellanrubrik": "Not 9 Hyra"},
        {"stycke": "{{ar}} för Bron", "utseende": [{"fran": 0, "till": 6, "fet": True}]},
    ]
)


def test_fields_are_filled_and_notes_split_without_reading_any_sign():
    filled = prose.fill_fields(TEXT, {"ar": prose.ProseField("ar", "Året", "2026")})
    comment, [note] = notes.split_notes(secrecy.mask_names(filled, ["Bron"]))
    assert comment.blocks == [DEFICIT]
    assert note.heading == "Not 9 Hyra"
    assert note.parts[0].blocks == [
        {"stycke": "2026 för Insats med sekretess", "utseende": [{"fran": 0, "till": 4, "fet": True}]}
    ]


def test_a_frozen_document_keeps_blocks_beside_older_text():
    paper = WholeDocument("Slag", "Titel", date(2026, 1, 1), (Chapter("Ett", (TEXT, "- Äldre")),))
    written, older = snapshots.deserialize_document(snapshots.serialize_document(paper)).chapters[0].parts
    assert (written.blocks, type(older)) == (TEXT.blocks, str)
