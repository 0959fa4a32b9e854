"""Word template engine: pure functions of bytes and data, with no business rules.

A template is an ordinary Word file with fields in braces (see docs/reference/mallar.md). It is
compiled once and cached by content (``preprocessor`` annotates the XML, ``compiler`` splits it into
literals and steps). After that, rendering costs little more than writing the file.

    rendered = render(template, context, properties=properties, vocabulary=PROTOKOLL.vocabulary)
    faults = validate_template(template, PROTOKOLL.vocabulary, required=PROTOKOLL.required)

Depends on python-docx (for the container) and lxml, but not on Flask or SQLAlchemy.
"""

from app.documents.word.ooxml import NotWordError, Properties
from app.documents.word.preprocessor import TemplateError
from app.documents.word.prose import parse_prose, parse_prose_lines
from app.documents.word.renderer import Rendered, render
from app.documents.word.validation import find_missing_texts, iter_texts, validate_template
from app.documents.word.vocabulary import Value, Vocabulary
