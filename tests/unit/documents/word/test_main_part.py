"""Word on the web gives the text another place in the file than Word on the computer."""

import zipfile
from io import BytesIO

from app.documents.pdf import archival
from app.documents.word import validate_template
from app.documents.word.vocabulary import Text, Vocabulary
from tests.unit.documents.word.small_word import PAGES, filled, p, texts, word


def from_the_web(content: bytes) -> bytes:
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as before, zipfile.ZipFile(stream, "w") as after:
        for entry in before.infolist():
            name = entry.filename.replace("document.xml", "document2.xml")
            part = before.read(entry).replace(b"document.xml", b"document2.xml")
            after.writestr(name, part)
    return stream.getvalue()


def test_a_template_saved_by_word_on_the_web_is_filled_and_becomes_a_pdf():
    template = from_the_web(word(p("Protokoll {{dnr}}"), header=PAGES))

    assert validate_template(template, Vocabulary({"dnr": Text("")})) == []
    content = filled(template, {"dnr": "2017/0003"}).content

    assert texts(content, "word/document2.xml") == ["Protokoll 2017/0003"]
    assert archival._read_source(content).beginning
