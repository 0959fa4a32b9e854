"""Keep a span such as "§§ 6–13" on one line in the PDF.

LibreOffice breaks after the dash unless a word joiner follows, which it leaves out of the PDF's
text. The stored file has none, since Word may print it as a box.
"""

import re
import zipfile
from io import BytesIO

from app.documents.pdf.word_text import UNREADABLE

_BODY = "word/document.xml"
_SPAN = re.compile("(§§\u00a0[0-9/:]+–)(?=[0-9])".encode())


def join_spans(content: bytes) -> bytes:
    """Return the file unchanged if it has no span, or if it cannot be read."""
    stream = BytesIO()
    try:
        with zipfile.ZipFile(BytesIO(content)) as before:
            body, count = _SPAN.subn(rb"\1" + "\u2060".encode(), before.read(_BODY))
            if not count:
                return content
            with zipfile.ZipFile(stream, "w") as after:
                for name in before.namelist():
                    after.writestr(name, body if name == _BODY else before.read(name))
    except UNREADABLE:
        return content
    return stream.getvalue()
