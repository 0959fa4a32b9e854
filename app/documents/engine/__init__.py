"""Word template engine: pure functions of bytes and data, with no business rules.

A template is an ordinary Word file with fields in braces (see docs/mallar.md). It is compiled once
and cached by content (``preprocessor`` annotates the XML, ``compiler`` splits it into literals and
steps). After that, rendering costs little more than writing the file.

    rendered = render(template, context, properties=properties, vocabulary=PROTOKOLL.vocabulary)
    faults = check(template, PROTOKOLL.vocabulary, required=PROTOKOLL.required)

Depends on python-docx (for the container) and lxml, but not on Flask or SQLAlchemy.
"""

from app.documents.engine.check import check, left_out, texts_in
from app.documents.engine.fill import Rendered, render
from app.documents.engine.markup import TemplateError
from app.documents.engine.package import NotWordError, Properties
from app.documents.engine.prose import is_marked_up, prose, prose_lines
from app.documents.engine.vocabulary import Value, Vocabulary
