"""The office's own look in the Word templates: logotype, letterhead and restyled templates.

Pure functions of bytes. What is uploaded is checked and cleaned once (``received``,
``letterhead``, ``pictures``); ``dress`` then lays it over a template before that is filled.
"""

from app.documents.stationery.dressing import Dress, dress
from app.documents.stationery.letterhead import cleaned_letterhead
from app.documents.stationery.pictures import logotype
from app.documents.stationery.received import Unusable, cleaned_template, or_damaged
