"""Recognises the small inline pictures, such as logotypes, in an e-mail's signature. Pure."""

from io import BytesIO

from app.kernel.text.emails.message import Attachment

_MAX_SIZES = ((800, 250), (400, 400))  # width and height in pixels, of a banner and of a logotype


def is_signature(attachment: Attachment) -> bool:
    """Return whether an attachment is a small inline picture, not worth saving. Screenshots and photos are larger."""
    if not attachment.is_inline:
        return False
    from PIL import Image  # noqa: PLC0415 -- slow to import

    try:
        width, height = Image.open(BytesIO(attachment.content), formats=("PNG", "JPEG", "GIF")).size
    except Exception:  # noqa: BLE001 -- a corrupt file can make a decoder raise anything
        return False
    return any(width <= widest and height <= highest for widest, highest in _MAX_SIZES)
