"""Papers as they come back: edited in Word, printed, signed and scanned."""

import random
import re
import zipfile
from io import BytesIO
from typing import Any

import pypdfium2
from PIL import Image, ImageDraw


def edit(docx: bytes, changes: dict[str, str]) -> bytes:
    """Replace the first occurrence of each text in the body."""
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(docx)) as source, zipfile.ZipFile(stream, "w") as target:
        for name in source.namelist():
            content = source.read(name)
            for old, new in changes.items() if name == "word/document.xml" else ():
                pattern = re.escape(old).replace("\\ ", "(?: |\xa0)").encode()
                content, count = re.subn(pattern, new.encode(), content, count=1)
                assert count, old
            target.writestr(name, content)
    return stream.getvalue()


def print_pages(pdf: bytes, dpi: int) -> list[Image.Image]:
    return [page.render(scale=dpi / 72, grayscale=True).to_pil().convert("L") for page in pypdfium2.PdfDocument(pdf)]


def scan(page: Image.Image, *, skew: float = 0, noise: float = 0, seed: int = 0) -> Image.Image:
    """Scribble a signature and initials on a page, and put it askew in a grainy scanner."""
    dice = random.Random(seed)
    page = page.copy()
    for top in (0.66, 0.92):
        stroke = [(page.width * (0.4 + step / 200), page.height * (top + dice.random() / 50)) for step in range(25)]
        ImageDraw.Draw(page).line(stroke, fill=50, width=max(1, page.width // 700), joint="curve")
    page = page.rotate(skew, Image.Resampling.BICUBIC, expand=abs(skew) > 45, fillcolor=255)
    return Image.blend(page, Image.frombytes("L", page.size, dice.randbytes(page.width * page.height)), noise)


def save(pages: list[Image.Image], kind: str = "PDF", **options: Any) -> bytes:
    stream = BytesIO()
    more = {"save_all": True, "append_images": pages[1:]} if len(pages) > 1 else {}
    pages[0].save(stream, kind, **more, **options)
    return stream.getvalue()
