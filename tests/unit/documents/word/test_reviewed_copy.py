"""Reading a Word file that has come back."""

from io import BytesIO

import docx
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls

from app.documents.word.reviewed_copy import read_returned
from app.documents.word.stamps import Stamper, add_stamp
from app.kernel.text.word.word_lines import Remark


def test_tracked_changes_are_read_both_ways_and_a_comment_outlives_its_deleted_words():
    document = docx.Document()
    comment = document.comments.add_comment("Stryk detta", author="Ingrid Lund")
    joined = f"""<w:p {nsdecls("w")}><w:pPr><w:rPr><w:del/></w:rPr></w:pPr><w:r><w:t>Hyran</w:t></w:r>
        <w:del><w:r><w:delText> stiger.</w:delText>
        <w:commentReference w:id="{comment.comment_id}"/></w:r></w:del></w:p>"""
    document.add_paragraph(" ses över.")._p.addprevious(parse_xml(joined))
    document.save(stream := BytesIO())

    file = read_returned(stream.getvalue())

    assert [(line.text, line.remarks) for line in file.lines[1:]] == [
        ("Hyran ses över.", (Remark("Ingrid Lund", "Stryk detta"),))
    ]
    assert [line.text for line in file.untracked[1:]] == ["Hyran stiger.", "ses över."]


def test_a_long_stamp_replaces_the_earlier_one_and_only_its_own_key_reads_it():
    stamper = Stamper("key", "minutes")
    hashes = [stamper.hash_text(str(number)) for number in range(500)]
    docx.Document().save(stream := BytesIO())

    stamp = read_returned(add_stamp(add_stamp(stream.getvalue(), "A" * 9000), stamper.pack(hashes))).origin.stamp

    assert stamper.unpack(stamp) == hashes
    assert [Stamper("other", "minutes").unpack(stamp), stamper.unpack(stamp[:-8]), stamper.unpack("å")] == [None] * 3
