"""Conversion of Office files to PDF, for reading or for the archive."""

from app.documents.pdf.archival import to_archival_pdf
from app.documents.pdf.libreoffice import ConversionError, ConverterUnavailableError, to_pdf
