"""JSON export and import of shared entities: people, cases, bodies, members and files.

Meetings and applications refer to them through these classes, which find or create them on import.
"""

import base64
import hashlib
from collections.abc import Iterable, Iterator
from itertools import pairwise
from typing import Any

from sqlalchemy import inspect, select

from app.association.accounts import services as accounts
from app.association.accounts.models import Person
from app.association.organisation.models import Body, MemberOrganisation
from app.association.register import queries, services
from app.association.register.models import Case, Record
from app.documents.files import queries as file_queries
from app.documents.files import services as files
from app.documents.files.domain import clean_filename
from app.documents.files.models import Document, FileVersion
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import exchange
from app.kernel.database.exchange import (
    FilePart,
    Json,
    ListedRows,
    Omitted,
    Reference,
    ValidationContext,
)
from app.kernel.database.exchange.transfer import Exporter, Importer
from app.kernel.database.storage import get_storage
from app.kernel.text.json_files import JsonProblem
from app.kernel.text.json_notation import unique_slugs

TEXT: Json = {"type": "string"}
WORDS: Json = {"$ref": "#/$defs/words"}

_MARKED = {
    f"confidentiality_{name}": Omitted("an authority marks its own register")
    for name in ("provision", "authority", "marked_on")
}

_STRUCK = Omitted("what is struck is in no file")
_SORTED = Omitted("made from the name")
_OWN = Omitted("told by the person where the file is read")
_NOT_OF_PERSON = {
    "sort_key": _SORTED,
    "self_registered": Omitted("the office that reads the file adds the person"),
}
PERSON = FilePart(model=Person, left=_NOT_OF_PERSON)
SOMEBODY_ROW = FilePart(model=Person, left={**_NOT_OF_PERSON, "telephone": _OWN, "title": _OWN})
CASE = FilePart(
    model=Case,
    left={
        "responsible_id": Omitted("whoever has the case where the file is read"),
        "struck_at": _STRUCK,
        "state": Omitted("the case is open where the file is read"),
        **_MARKED,
    },
)
RECORD = FilePart(
    model=Record,
    parent="case_id",
    left={
        "struck_at": _STRUCK,
        "erased_at": Omitted("the content of an erased record says so itself"),
        "moved_in": Omitted("told by the register where the file is read"),
        "is_public": Omitted("an authority chooses what its own register shows"),
        "serial": Omitted("given by the register where the file is read"),
        "registered_at": Omitted("given by the register where the file is read"),
        "registered_by": Omitted("given by the register where the file is read"),
        **_MARKED,
    },
)
VERSION = FilePart(
    model=FileVersion, parent="document_id", left={"size": Omitted("the content's own")}
)
_ALONE = Omitted("each file is a document of its own, with one version")
SINGLE = FilePart(
    model=FileVersion,
    parent="document_id",
    left={**VERSION.left, "number": _ALONE, "edited_by_hand": _ALONE},
)


def written_row(file: Exporter, part: FilePart, row: Any) -> Json:
    """Serialise the exported columns of a row that refers to no others."""
    values = {name: (column, getattr(row, name)) for name, column in part.columns()}
    return {
        n: exchange.serialize_value(value)
        for n, (c, value) in values.items()
        if file.include_column(c, value)
    }


def read_row(part: FilePart, given: Json) -> dict[str, Any]:
    """Convert an exported row to column values."""
    return {
        name: exchange.deserialize_value(one, given[name])
        for name, one in part.columns()
        if name in given
    }


def shape_of(part: FilePart, **more: Json) -> Json:
    """Build the JSON schema of an exported row, with any extra properties."""
    columns = dict(part.columns())
    needed = [name for name, one in columns.items() if exchange.is_required(one)]
    return exchange.object_schema(
        {name: exchange.column_schema(one) for name, one in columns.items()} | more,
        [*needed, *more],
    )


def twice(path: str, values: Iterable[Any], what: str) -> Iterator[JsonProblem]:
    """Yield a problem for each repeated value; ``{}`` in the path stands for its index."""
    seen: set[Any] = set()
    for place, value in enumerate(values):
        if value in seen:
            yield JsonProblem(path.format(place), f"{what} finns redan i listan. Behåll en av dem.")
        seen.add(value)


KEY: Json = {"type": "string", "minLength": 1}


class Named(Reference):
    """A reference to a row that each association sets up itself: found by name, never created."""

    shape = WORDS

    def __init__(self, model: type[Any], what: str, add: str) -> None:
        self._model, self._what, self._add = model, what, add

    def serialize(self, file: Exporter, own: Any) -> str:
        """Return the name."""
        return str(file.session.get_one(self._model, own).name)

    def check_in_database(self, file: ValidationContext, given: Any) -> str | None:
        """Return an error listing the existing names if this one is not in the database."""
        ask = select(self._model.name).order_by(self._model.id)
        names = file.memoize(self, lambda: file.session.scalars(ask).all())
        if given in names:
            return None
        known = f" Nu finns: {', '.join(names) or 'inget'}."
        return f"{self._what} {given} finns inte här. Lägg till {self._add} under Förbundet.{known}"

    def resolve(self, file: Importer, given: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the row with this name."""
        found = select(self._model.id).where(self._model.name == given)
        return int(file.session.scalars(found).one())


class Somebody(Reference):
    """A person exported inline, matched on import by names, e-mail and workplace."""

    same = ("given_name", "family_name", "email", "organisation")
    shape = shape_of(SOMEBODY_ROW)

    def serialize(self, file: Exporter, own: Any) -> Any:
        """Serialise the fields that identify the person."""
        return written_row(file, SOMEBODY_ROW, file.session.get_one(Person, own))

    def resolve(self, file: Importer, given: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the matching person, creating one if there is none."""
        same = (getattr(Person, name) == given[name] for name in self.same)
        found = file.session.scalar(select(Person.id).where(*same).order_by(Person.id).limit(1))
        if found is not None:
            return found
        facts = accounts.PersonFacts(**read_row(PERSON, given))
        made = accounts.create_person(file.session, actor=file.actor, facts=facts)
        file.session.flush()
        return made.id


class _Keyed(ListedRows):
    """Rows in a list that are named by what they say under ``key``; ``one`` finds or makes each."""

    key: str
    expected: str  # "en nyckel"
    one: Reference

    def check_in_file(self, file: ValidationContext, around: Json, given: Any) -> str | None:  # noqa: ARG002
        """Return an error if no row in the list has this key."""
        known = given in file.positions_by_key(self.name, self.key)
        return None if known else f"väntade {self.expected} ur $.{self.name}, fann {given}."

    def import_all(self, file: Importer) -> None:
        """Find or create every row in the list."""
        for given in file.document[self.name]:
            file.cache[self][given[self.key]] = self.one.resolve(file, given, None)

    def resolve(self, file: Importer, given: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the imported row with this key."""
        return int(file.cache[self][given])


class People(_Keyed):
    """Everybody whom a file names, in a list, by a key that can be read."""

    name, key, expected, one = "people", "key", "en nyckel", Somebody()
    shape = KEY

    def item_schema(self) -> Json:
        """Return the schema of a person."""
        return shape_of(PERSON, key=self.shape)

    def _keys(self, file: Exporter) -> dict[int, str]:
        kept: dict[int, str] = file.cache[self]
        if not kept:
            ids = set(file.referenced_ids(self))
            rows = file.session.scalars(select(Person).where(Person.id.in_(ids)))
            people = sorted(rows, key=_identity)
            for one, other in pairwise(people):
                if _identity(one) == _identity(other):
                    raise DomainError("exchange.same_person", name=one.name)
            keys = unique_slugs(person.name for person in people)
            kept |= {person.id: key for person, key in zip(people, keys, strict=True)}
        return kept

    def serialize(self, file: Exporter, own: Any) -> Any:
        """Return the person's key."""
        return self._keys(file)[own]

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Serialise every referenced person, ordered by name."""
        return [
            {"key": key} | written_row(file, PERSON, file.session.get_one(Person, own))
            for own, key in self._keys(file).items()
        ]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for duplicate keys and duplicate people."""
        people = document[self.name]
        yield from twice("$.people[{}].key", [one["key"] for one in people], "nyckeln")
        whole = [tuple(one[name] for name in Somebody.same) for one in people]
        yield from twice("$.people[{}]", whole, "personen")


def _identity(person: Person) -> tuple[str, str, str, str]:
    return (person.family_name, person.given_name, person.email, person.organisation)


class OneCase(Reference):
    """A case exported inline; on import it is opened under the same number."""

    shape = shape_of(CASE)

    def serialize(self, file: Exporter, own: Any) -> Any:
        """Return the case."""
        return written_row(file, CASE, file.session.get_one(Case, own))

    def resolve(self, file: Importer, given: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the case with its number here, or of a new one."""
        found = queries.find_case(file.session, given["number"])
        if found is None:
            facts = read_row(CASE, given)
            found = services.adopt_case(file.session, actor=file.actor, **facts)
            file.session.flush()
        return found.id


class Cases(_Keyed):
    """The cases that a file names, in a list, by their numbers."""

    name, key, expected, one = "cases", "number", "ett nummer", OneCase()
    least = 1
    shape = WORDS

    def item_schema(self) -> Json:
        """Return the schema of a case."""
        return OneCase.shape

    def serialize(self, file: Exporter, own: Any) -> Any:
        """Return the case's number."""
        return file.session.get_one(Case, own).number

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Return every case, by number."""
        cases = [file.session.get_one(Case, own) for own in set(file.referenced_ids(self))]
        return [
            written_row(file, CASE, case) for case in sorted(cases, key=lambda case: case.number)
        ]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for duplicate case numbers."""
        numbers = [case["number"] for case in document[self.name]]
        yield from twice("$.cases[{}].number", numbers, "diarienumret")


_CONTENT: Json = {"type": "string", "contentEncoding": "base64", "minLength": 4}
_SCAN = "skanning"  # a later version replaces the one that a signature names


class Files(ListedRows):
    """Every file with its bytes, as documents of one or more versions."""

    name = "documents"
    no_bytes = "väntade base64 utan mellanslag och radbyten."
    other_bytes = "väntade {}, som är innehållets. Filen kan ha ändrats på vägen."
    shape = exchange.object_schema(
        {
            "document": exchange.POSITION_SCHEMA,
            "version": exchange.column_schema(inspect(FileVersion).columns["number"]),
        },
        ("document", "version"),
    )

    def item_schema(self) -> Json:
        """Return the schema of a document."""
        versions = {"type": "array", "minItems": 1, "items": shape_of(VERSION, content=_CONTENT)}
        fields = {"kind": WORDS, "title": TEXT, "versions": versions}
        return exchange.object_schema(fields, fields)

    def serialize(self, file: Exporter, own: Any) -> Any:
        """Return the position of the file's document and its version number."""
        version = file.session.get_one(FileVersion, own)
        first = (len(file.cache[self]) + 1, set[FileVersion]())
        place, named = file.cache[self].setdefault(version.document_id, first)
        named.add(version)
        if version.document.kind == _SCAN:
            named.update(file_queries.list_versions(file.session, version.document_id))
        return {"document": place, "version": version.number}

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Serialise every referenced document with its referenced versions."""
        return [
            _titled(versions[0]) | {"versions": [_file(file, one) for one in versions]}
            for _, named in file.cache[self].values()
            for versions in [sorted(named, key=lambda one: one.number)]
        ]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for duplicate versions and invalid files."""
        for place, one in enumerate(document[self.name]):
            path = f"$.documents[{place}].versions"
            numbers = [version["number"] for version in one["versions"]]
            yield from twice(f"{path}[{{}}].number", numbers, "versionen")
            for number, version in enumerate(one["versions"]):
                yield from self.wrong(f"{path}[{number}]", version)

    def wrong(self, path: str, version: Json) -> Iterator[JsonProblem]:
        """Yield problems with a file's name, encoding, checksum, content or media type."""
        if version["filename"] != clean_filename(version["filename"]):
            yield JsonProblem(f"{path}.filename", f"väntade {clean_filename(version['filename'])}.")
        content = decoded(version["content"])
        if content is None:
            yield JsonProblem(f"{path}.content", self.no_bytes)
            return
        found = hashlib.sha256(content).hexdigest()
        if found != version["sha256"]:
            yield JsonProblem(f"{path}.sha256", self.other_bytes.format(found))
        try:
            media_type = files.validate_upload(version["filename"], content)
        except DomainError as refusal:
            yield JsonProblem(f"{path}.content", format_error(refusal))
            return
        if media_type != version["media_type"]:
            yield JsonProblem(f"{path}.media_type", f"väntade {media_type}.")

    def check_in_file(self, file: ValidationContext, around: Json, given: Any) -> str | None:  # noqa: ARG002
        """Return an error if the referenced document version is not in the export."""
        known = file.memoize(self, lambda: set(_numbered(file.document[self.name])))
        place = given["document"], given["version"]
        return None if place in known else "väntade ett dokument och en version ur $.documents."

    def import_all(self, file: Importer) -> None:
        """Store every file, keeping its original date and name."""
        for place, one in enumerate(file.document[self.name], start=1):
            document = file.add(Document(kind=one["kind"], title=one["title"]))
            for version in one["versions"]:
                made = _keep(file, document, version)
                file.cache[self][place, version["number"]] = made

    def resolve(self, file: Importer, given: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the version."""
        return int(self.row(file, given).id)

    def row(self, file: Importer, given: Json) -> FileVersion:
        """Return the imported file version that a reference points to."""
        found: FileVersion = file.cache[self][given["document"], given["version"]]
        return found

    def sha256(self, file: Importer, given: Json, _parent: object) -> str:
        """Return the SHA-256 of the bytes that a row names as its file."""
        return self.row(file, given["file"]).sha256


class SingleFiles(Files):
    """Every file with its bytes, each a document of its own, by its place in the list."""

    shape = exchange.POSITION_SCHEMA
    no_bytes = "väntade filens innehåll som base64."
    other_bytes = "kontrollsumman stämmer inte med innehållet."

    def item_schema(self) -> Json:
        """Return the schema of a file."""
        return shape_of(SINGLE, kind=WORDS, title=TEXT, content=_CONTENT)

    def serialize(self, file: Exporter, own: Any) -> Any:
        """Return the file's position in the list."""
        return file.cache[self].setdefault(own, len(file.cache[self]) + 1)

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Serialise every referenced file."""
        found = [file.session.get_one(FileVersion, own) for own in file.cache[self]]
        return [_titled(one) | _file(file, one, SINGLE) for one in found]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for invalid files."""
        for place, one in enumerate(document[self.name]):
            yield from self.wrong(f"$.documents[{place}]", one)

    def check_in_file(self, file: ValidationContext, around: Json, given: Any) -> str | None:  # noqa: ARG002
        """Return an error if the position is past the end of the list."""
        most = len(file.document[self.name])
        words = f"väntade en plats bland $.documents, högst {most}, fann {given}."
        return None if given <= most else words

    def import_all(self, file: Importer) -> None:
        """Store every file as a document of its own."""
        for place, one in enumerate(file.document[self.name], start=1):
            document = file.add(Document(kind=one["kind"], title=one["title"]))
            file.cache[self][place] = _keep(file, document, one)

    def row(self, file: Importer, given: Any) -> FileVersion:
        """Return the imported file version at a position in the list."""
        found: FileVersion = file.cache[self][given]
        return found


def _numbered(given: list[Json]) -> Iterator[tuple[int, int]]:
    for place, one in enumerate(given, start=1):
        yield from ((place, version["number"]) for version in one["versions"])


def _titled(version: FileVersion) -> Json:
    return {"kind": version.document.kind, "title": version.document.title}


def _file(file: Exporter, version: FileVersion, part: FilePart = VERSION) -> Json:
    content = base64.b64encode(files.read_content(version)).decode("ascii")
    return written_row(file, part, version) | {"content": content}


def _keep(file: Importer, document: Document, given: Json) -> FileVersion:
    content = decoded(given["content"]) or b""
    facts = {"number": 1, "edited_by_hand": False} | read_row(VERSION, given)
    facts |= {"sha256": hashlib.sha256(content).hexdigest(), "size": len(content)}
    made: FileVersion = file.add(FileVersion(document_id=document.id, **facts))
    get_storage().put(content)  # after the row, as in ``files.store``
    return made


def decoded(text: str) -> bytes | None:
    """Decode canonical base64; return None for anything else."""
    try:
        content = base64.b64decode(text, validate=True)
    except ValueError:
        return None
    return content if base64.b64encode(content).decode("ascii") == text else None


SENTENCES = {
    "exchange.same_person": (
        "{name} finns två gånger i personregistret med samma e-postadress och arbetsplats. "
        "Skilj dem åt innan sammanträdet lämnas ut."
    ),
}

BODY = Named(Body, "organet", "det")
MEMBER = Named(MemberOrganisation, "medlemmen", "den")
PEOPLE = People()
CASES = Cases()
FILES = Files()
SOMEBODY = Somebody()
ONE_CASE = OneCase()
SINGLE_FILES = SingleFiles()
