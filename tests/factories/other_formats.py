"""Files in the formats that Klubba shows from a converted copy. See tests/data/README.md."""

import gzip
from io import BytesIO
from pathlib import Path

from PIL import Image

_FOLDER = Path(__file__).parents[1] / "data" / "other_formats"
DOC = (_FOLDER / "brev.doc").read_bytes()
XLS = (_FOLDER / "budget.xls").read_bytes()
PPT = gzip.decompress((_FOLDER / "bilder.ppt.gz").read_bytes())
HEIC = (_FOLDER / "kvitto.heic").read_bytes()


def tiff(*pages: Image.Image, **options: object) -> bytes:
    stream = BytesIO()
    pages[0].save(stream, "TIFF", save_all=True, append_images=pages[1:], **options)
    return stream.getvalue()


def with_vba(content: bytes) -> bytes:
    """Rename a minor stream of an old Office file to that of a macro project."""
    entry = content.index("\x01CompObj".encode("utf-16-le"))
    name = "_VBA_PROJECT\0".encode("utf-16-le")
    return content[:entry] + name.ljust(64, b"\0") + bytes([len(name), 0]) + content[entry + 66 :]
