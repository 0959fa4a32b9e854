"""The documents of the year as rules: their life, their outline, their prose. Pure."""

from app.annual_report.domain.life import (
    KIND_WORDS,
    STATE_WORDS,
    DocumentEvent,
    DocumentState,
    Kind,
    title,
)
