"""What lies on top of a worksheet's cells: text boxes, notes, pictures and embedded files."""

import zipfile
from collections.abc import Iterator
from dataclasses import dataclass, field

from app.kernel.text import skipped_content
from app.kernel.text.office_archive import count_large_pictures, parse_part, read_links
from app.kernel.text.swedish import pluralize


@dataclass(slots=True)
class SheetObjects:
    """``notes`` begin with their cell: "B2: Preliminärt"."""

    text_boxes: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    pictures: int = 0
    embedded: int = 0

    def describe(self) -> Iterator[str]:
        """Yield a Swedish phrase for each kind of object that the sheet has."""
        if self.text_boxes:
            yield f"text i textruta: {skipped_content.quote_all(self.text_boxes)}"
        if self.notes:
            yield f"anteckningar i celler: {skipped_content.quote_all(self.notes)}"
        if self.pictures:
            yield pluralize(self.pictures, "en bild", "bilder")
        if self.embedded:
            yield pluralize(self.embedded, "ett inbäddat objekt", "inbäddade objekt")


def read_objects(archive: zipfile.ZipFile, sheet_path: str) -> SheetObjects:
    objects = SheetObjects()
    for kind, path in dict.fromkeys(read_links(archive, sheet_path).values()):
        if kind == "drawing":
            drawing = parse_part(archive, path)
            objects.pictures += count_large_pictures(drawing)
            for box in drawing.iter("{*}txBody"):
                lines = ("".join(t.text or "" for t in p.iter("{*}t")) for p in box.iter("{*}p"))
                objects.text_boxes += filter(None, ["\n".join(lines).strip()])
        elif kind == "comments":
            for note in parse_part(archive, path).iter("{*}comment"):
                text = "".join(t.text or "" for t in note.iter("{*}t"))
                objects.notes.append(f"{note.get('ref')}: {text}")
        elif kind in {"oleObject", "package"}:
            objects.embedded += 1
    return objects
