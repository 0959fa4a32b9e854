"""Pictures of a draft's minutes, to compare with what was read from them."""

from app.documents.pdf import libreoffice, page_images
from app.kernel.text.spreadsheets.table_reader import ZIP_MAGIC


def can_render(content: bytes) -> bool:
    """Say whether a file is a PDF, or a Word file on a server that can convert it."""
    return libreoffice.find_executable() is not None if content.startswith(ZIP_MAGIC) else b"%PDF-" in content[:1024]


def render_page(content: bytes, *, last: bool) -> bytes | None:
    """Render the first or last page as WebP; None if that cannot be done."""
    try:
        pdf = libreoffice.to_preview_pdf(content) if content.startswith(ZIP_MAGIC) else content
    except libreoffice.ConversionError:
        return None
    page_count = len(page_images.get_page_sizes(pdf))
    return page_images.render_page(pdf, page_count if last else 1) if page_count else None
