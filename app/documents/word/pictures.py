"""Pictures in a document. The data names each by its SHA-256, and the bytes are added last."""

from collections.abc import Callable, Mapping
from typing import Any
from xml.sax.saxutils import quoteattr

from docx.opc.constants import RELATIONSHIP_TYPE as RT

from app.documents.word.ooxml import NAMESPACES, Parts, add_part
from app.documents.word.vocabulary import RenderState
from app.kernel.text.cleaning import remove_unprintable

_XMLNS = " ".join(f'xmlns:{prefix}="{NAMESPACES[prefix]}"' for prefix in ("wp", "a", "r", "pic"))
_EMU = 635  # per twip
_TWIPS_PER_PIXEL = 12  # 120 dpi: a small picture is not enlarged beyond that
_MAX_HEIGHT = 6200  # twips, 11 cm
_WHOLE = 100_000  # DrawingML counts in thousandths of a per cent


def picture_xml(picture: Mapping[str, Any], alt_text: str, state: RenderState) -> str:
    """Return the paragraph that shows a picture, and note the picture in ``state.images``.

    A cover picture (``omslag``) fills the text width and is cropped at the top and the bottom.
    Any other picture is shown whole.
    """
    number = list(state.images | {picture["sha256"]: ""}).index(picture["sha256"]) + 1
    state.images[picture["sha256"]] = picture["typ"]
    state.pictures += 1
    pixels_wide, pixels_high = picture["bredd"], picture["hojd"]
    scale, crop = state.look.width / pixels_wide, ""
    if picture.get("omslag"):
        excess = max(0, 1 - _MAX_HEIGHT / (scale * pixels_high))
        crop = f'<a:srcRect t="{round(excess * _WHOLE / 2)}" b="{round(excess * _WHOLE / 2)}"/>'
        props = state.look.style_xml("Omslagsbild")
    else:
        scale = min(scale, _MAX_HEIGHT / pixels_high, _TWIPS_PER_PIXEL)
        has_caption = picture.get("bildtext_foljer", False)
        props = (
            f'{"<w:keepNext/>" * has_caption}<w:spacing w:before="160" '
            f'w:after="{0 if has_caption else 200}" w:line="240" w:lineRule="auto"/>'
        )
    width, height = scale * pixels_wide, min(scale * pixels_high, _MAX_HEIGHT)
    size = f'cx="{round(width * _EMU)}" cy="{round(height * _EMU)}"'
    names = f'name="Bild {number}" descr={quoteattr(remove_unprintable(alt_text))}'
    return (
        f"<w:p><w:pPr>{props}</w:pPr><w:r><w:drawing>"
        f'<wp:inline distT="0" distB="0" distL="0" distR="0" {_XMLNS}><wp:extent {size}/>'
        f'<wp:docPr id="{state.pictures}" {names}/>'
        f'<a:graphic><a:graphicData uri="{NAMESPACES["pic"]}"><pic:pic>'
        f'<pic:nvPicPr><pic:cNvPr id="0" {names}/><pic:cNvPicPr/></pic:nvPicPr>'
        f'<pic:blipFill><a:blip r:embed="klubbabild{number}"/>{crop}'
        "<a:stretch><a:fillRect/></a:stretch></pic:blipFill>"
        f'<pic:spPr><a:xfrm><a:off x="0" y="0"/><a:ext {size}/></a:xfrm>'
        '<a:prstGeom prst="rect"><a:avLst/></a:prstGeom></pic:spPr>'
        "</pic:pic></a:graphicData></a:graphic></wp:inline></w:drawing></w:r></w:p>"
    )


def add_picture_parts(parts: Parts, images: Mapping[str, str], read_picture: Callable[[str], bytes]) -> Parts:
    """Return the parts with a new one for each picture; ``images`` has media types by SHA-256."""
    for number, (sha256, media_type) in enumerate(images.items(), start=1):
        name = f"word/media/klubbabild{number}.{media_type.removeprefix('image/')}"
        parts = add_part(parts, name, read_picture(sha256), media_type, RT.IMAGE, f"klubbabild{number}")
    return parts
