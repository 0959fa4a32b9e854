"""Only ``kernel/text/word/word_runs.py`` turns a Word run into text. A reader that picks out ``w:t`` drops signs."""

import re
from pathlib import Path

import pytest

APP = Path(__file__).parents[2] / "app"
TEXT_ELEMENT = re.compile(r"""(?<!<)(?<!</)w:t\b|\}t["']|<w:t[(\[]|ooxml\.TEXT\b|\(TEXT\b|\.itertext\(""")
DOCX_IMPORT = re.compile(r"^\s*(?:from|import) docx\b", re.MULTILINE)
DOCX_TEXT = re.compile(r"\.(?:paragraphs|runs|tables|iter_inner_content)\b(?! import)|docx\.text\b")
# The number of places in each file, so that a new one in a listed file is found too.
ALLOWED = {
    "kernel/text/word/word_runs.py": 2,
    # These put a mark into the file before it is read.
    "kernel/text/word/word_reader.py": 1,
    "documents/word/reviewed_copy.py": 1,
    # These edit or measure a template's text in place, and leave its other elements as they are.
    "documents/letterhead/__init__.py": 2,
    "documents/letterhead/cleanup.py": 7,
    "documents/letterhead/styles.py": 2,
    "documents/word/ooxml.py": 2,
    "documents/word/page_sections.py": 1,
    "documents/word/preprocessor.py": 1,
    "documents/word/template_tables.py": 5,
    "documents/word/validation.py": 1,
    # Lists the words that any PDF must have, with a space for everything else.
    "documents/pdf/word_text.py": 1,
    # Also searches what is stored but not shown.
    "documents/screening/queries/scanners.py": 2,
    # Excel, PowerPoint and OpenDocument.
    "documents/file_text/queries.py": 2,
    "kernel/text/spreadsheets/sheet_objects.py": 2,
    "kernel/text/spreadsheets/workbook_reader.py": 2,
}


def count_readings(source: str) -> int:
    through_library = DOCX_TEXT.findall(source) if DOCX_IMPORT.search(source) else []
    return len(TEXT_ELEMENT.findall(source)) + len(through_library)


def test_no_other_module_reads_a_run():
    counts = {path.relative_to(APP).as_posix(): count_readings(path.read_text()) for path in APP.rglob("*.py")}

    assert {name: count for name, count in counts.items() if count} == ALLOWED, "Use iter_runs and read_run."


@pytest.mark.parametrize(
    "source", ['p.iter(f"{W}t")', 'find(p, ".//w:t")', "p.itertext()", "import docx\n[p.text for p in file.paragraphs]"]
)
def test_a_planted_reader_is_found(source):
    assert count_readings(source) == 1
