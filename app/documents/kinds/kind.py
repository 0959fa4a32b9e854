"""A kind of document: its template, its fields, and what its files say about themselves."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from pathlib import PurePosixPath
from typing import Any

from app.documents.engine.package import Properties
from app.documents.engine.vocabulary import Entry, Vocabulary

STYLES = (
    "Heading 1",
    "Heading 2",
    "Heading 3",
    "Body Text",
    "List Bullet",
    "Att-sats",
    "Etikett",
)


@dataclass(frozen=True, slots=True)
class About:
    """What the files of a kind say about themselves; a name in braces is a field of the data."""

    keywords: tuple[str, ...] = ()
    title: str = "{rubrik}"
    subject: str = "{rubrik}"
    author: str = "{forbund[namn]}"
    identifier: str = "{dnr}"


@dataclass(frozen=True, eq=False)
class DocumentKind:
    """One kind of document and what its template must and may hold."""

    path: str  # of its template in docs_templates
    title: str
    fields: Mapping[str, Entry]
    required: tuple[str, ...]  # paths that the template has to use
    styles: tuple[str, ...] = STYLES  # paragraph styles that the template has to have
    signed_footer: bool = False  # "Justering (sign)" and "Utdragsbestyrkande" in every footer
    about: About = About()

    @cached_property
    def template(self) -> PurePosixPath:
        """The Word template, relative to docs_templates."""
        return PurePosixPath(self.path)

    @cached_property
    def name(self) -> str:
        """What it is called in addresses, commands and stored rows: as its template."""
        return self.template.stem

    @cached_property
    def vocabulary(self) -> Vocabulary:
        """The fields, looked up by whole path."""
        return Vocabulary(self.fields)

    @property
    def sample(self) -> PurePosixPath:
        """The example data, relative to docs_templates."""
        return self.template.with_suffix(".sample.json")

    def properties(self, context: Mapping[str, Any], created: datetime) -> Properties:
        """Return what a file that is made from this data says about itself."""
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
