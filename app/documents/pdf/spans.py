"""Keep a span such as "§§ 6–13" on one line in the PDF.

LibreOffice breaks after the dash unless a word joiner follows, which it leaves out of the PDF's
text. The stored file has none, since Word may print it as a box.
"""

import re
import zipfile
from io import BytesIO

from app.documents.pdf.word_text import UNREADABLE
from app.kernel.text.office_archive import copy_archive

_BODY = "word/document.xml"
_SPAN = re.compile("(§§\u00a0[0-9/:]+–)(?=[0-9])".encode())


def join_spans(content: bytes) -> bytes:
    """Return the file unchanged if it has no span, or if it cannot be read."""
    try:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            body, count = _SPAN.subn(rb"\1" + "\u2060".encode(), archive.read(_BODY))
            return copy_archive(archive, {_BODY: body}) if count else content
    except UNREADABLE:
        return content
