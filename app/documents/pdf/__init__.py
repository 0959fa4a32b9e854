"""Conversion of Office files to PDF, for reading or for the archive."""

import logging

from app.documents.pdf.archival import to_archival_pdf
from app.documents.pdf.libreoffice import ConversionError, ConverterUnavailableError, to_pdf

# pypdf recommends fontTools for every font that LibreOffice embeds, although those fonts state their own characters.
# Its other warnings about fonts concern an uploaded file, which the operator cannot mend.
logging.getLogger("pypdf._cmap").setLevel(logging.ERROR)
