"""Only a picture that is known to be small goes without a file of its own."""

from io import BytesIO

from PIL import Image

from app.kernel.text.emails import Attachment
from app.kernel.text.emails.pictures import is_signature


def test_a_picture_that_cannot_be_measured_is_not_taken_for_a_signature():
    Image.new("1", (100, 40)).save(logotype := BytesIO(), "PNG")

    assert is_signature(Attachment("bild.png", logotype.getvalue(), is_inline=True))
    assert not is_signature(Attachment("bild.png", logotype.getvalue()[:12], is_inline=True))
