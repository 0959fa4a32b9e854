"""The definition of a document kind: its template, fields and file metadata."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from pathlib import PurePosixPath
from typing import Any

from app.documents.word.ooxml import Properties
from app.documents.word.vocabulary import Completion, Entry, Vocabulary

DEFAULT_STYLES = ("Heading 1", "Heading 2", "Heading 3", "Body Text", "List Bullet", "Att-sats", "Etikett")


@dataclass(frozen=True, slots=True)
class Metadata:
    """Format strings for a file's core properties. Names in braces refer to the context."""

    keywords: tuple[str, ...] = ()
    title: str = "{rubrik}"
    subject: str = "{rubrik}"
    author: str = "{forbund[namn]}"
    identifier: str = "{dnr}"


@dataclass(frozen=True, eq=False)
class DocumentKind:
    """A kind of document, with the fields that its template must and may use."""

    path: str  # of its template in docs_templates
    title: str
    fields: Mapping[str, Entry]
    required: tuple[str, ...]  # paths that the template has to use
    styles: tuple[str, ...] = DEFAULT_STYLES  # paragraph styles that the template has to have
    signed_footer: bool = False  # "Justering (sign)" and "Utdragsbestyrkande" in every footer
    about: Metadata = Metadata()
    # Paths that only restate other fields, so that a template without them omits nothing.
    restating: tuple[str, ...] = ()
    complete: Completion = dict  # adds the fields that are computed when the document is rendered

    @cached_property
    def template(self) -> PurePosixPath:
        """The Word template, relative to docs_templates."""
        return PurePosixPath(self.path)

    @cached_property
    def name(self) -> str:
        """The identifier in URLs, commands and stored rows: the template's file stem."""
        return self.template.stem

    @cached_property
    def vocabulary(self) -> Vocabulary:
        return Vocabulary(self.fields, self.complete)

    @property
    def sample(self) -> PurePosixPath:
        """The example data, relative to docs_templates."""
        return self.template.with_suffix(".sample.json")

    def properties(self, context: Mapping[str, Any], created: datetime) -> Properties:
        """Build the file's core properties by filling in ``about`` from the context."""
        fields = {name: value or "" for name, value in context.items()}
        keywords = (keyword.format_map(fields) for keyword in self.about.keywords)
        return Properties(
            title=self.about.title.format_map(fields),
            subject=self.about.subject.format_map(fields),
            keywords=", ".join(filter(None, keywords)),
            author=self.about.author.format_map(fields),
            created=created,
            identifier=self.about.identifier.format_map(fields),
        )
