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
from app.association.register import queries
from app.association.register.models import Case, Record
from app.association.register.services import cases as register_cases
from app.documents.files import queries as file_queries
from app.documents.files import services as files
from app.documents.files.domain import clean_filename
from app.documents.files.models import Document, FileVersion
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database.exchange import formats, json_schema
from app.kernel.database.exchange.formats import FilePart, Json, ListedRows, Omitted, Reference, ValidationContext
from app.kernel.database.exchange.transfer import Exporter, Importer
from app.kernel.ops.file_lock import lock_storage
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
_NOT_OF_PERSON = {"sort_key": _SORTED, "self_registered": Omitted("the office that reads the file adds the person")}
PERSON = FilePart(model=Person, omitted=_NOT_OF_PERSON)
SOMEBODY_ROW = FilePart(model=Person, omitted={**_NOT_OF_PERSON, "telephone": _OWN, "title": _OWN})
CASE = FilePart(
    model=Case,
    omitted={
        "responsible_id": Omitted("whoever has the case where the file is read"),
        "struck_at": _STRUCK,
        "state": Omitted("the case is open where the file is read"),
        **_MARKED,
    },
)
RECORD = FilePart(
    model=Record,
    parent="case_id",
    omitted={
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
VERSION = FilePart(model=FileVersion, parent="document_id", omitted={"size": Omitted("the content's own")})
_ALONE = Omitted("each file is a document of its own, with one version")
SINGLE = FilePart(
    model=FileVersion, parent="document_id", omitted={**VERSION.omitted, "number": _ALONE, "edited_by_hand": _ALONE}
)


def serialize_row(file: Exporter, part: FilePart, row: Any) -> Json:
    """Serialise the exported columns of a row that refers to no others."""
    values = {name: (column, getattr(row, name)) for name, column in part.columns()}
    return {
        name: formats.serialize_value(value)
        for name, (column, value) in values.items()
        if file.include_column(column, value)
    }


def deserialize_row(part: FilePart, exported: Json) -> dict[str, Any]:
    """Convert an exported row to column values."""
    return {
        name: formats.deserialize_value(column, exported[name]) for name, column in part.columns() if name in exported
    }


def build_row_schema(part: FilePart, **extra_properties: Json) -> Json:
    """Build the JSON schema of an exported row, with any extra properties."""
    columns = dict(part.columns())
    required = [name for name, column in columns.items() if formats.is_required(column)]
    return json_schema.object_schema(
        {name: json_schema.column_schema(column) for name, column in columns.items()} | extra_properties,
        [*required, *extra_properties],
    )


def check_duplicates(path: str, values: Iterable[Any], label: str) -> Iterator[JsonProblem]:
    """Yield a problem for each repeated value; ``{}`` in the path stands for its index."""
    earlier_values: set[Any] = set()
    for index, value in enumerate(values):
        if value in earlier_values:
            yield JsonProblem(path.format(index), f"{label} finns redan i listan. Behåll en av dem.")
        earlier_values.add(value)


KEY: Json = {"type": "string", "minLength": 1}


class NamedReference(Reference):
    """A reference to a row that each association sets up itself: found by name, never created."""

    shape = WORDS

    def __init__(self, model: type[Any], label: str, pronoun: str) -> None:
        self._model, self._what, self._add = model, label, pronoun

    def serialize(self, file: Exporter, row_id: Any) -> str:
        """Return the name."""
        return str(file.session.get_one(self._model, row_id).name)

    def check_in_database(self, file: ValidationContext, reference: Any) -> str | None:
        """Return an error listing the existing names if this one is not in the database."""
        statement = select(self._model.name).order_by(self._model.id)
        names = file.memoize(self, lambda: file.session.scalars(statement).all())
        if reference in names:
            return None
        existing_text = f" Nu finns: {', '.join(names) or 'inget'}."
        return f"{self._what} {reference} finns inte här. Lägg till {self._add} under Förbundet.{existing_text}"

    def resolve(self, file: Importer, reference: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the row with this name."""
        statement = select(self._model.id).where(self._model.name == reference)
        return int(file.session.scalars(statement).one())


class InlinePerson(Reference):
    """A person exported inline, matched on import by names, e-mail and workplace."""

    same = ("given_name", "family_name", "email", "organisation")
    shape = build_row_schema(SOMEBODY_ROW)

    def serialize(self, file: Exporter, row_id: Any) -> Any:
        """Serialise the fields that identify the person."""
        return serialize_row(file, SOMEBODY_ROW, file.session.get_one(Person, row_id))

    def resolve(self, file: Importer, reference: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the matching person, creating one if there is none."""
        conditions = (getattr(Person, name) == reference[name] for name in self.same)
        person_id = file.session.scalar(select(Person.id).where(*conditions).order_by(Person.id).limit(1))
        if person_id is not None:
            return person_id
        facts = accounts.PersonFacts(**deserialize_row(PERSON, reference))
        person = accounts.create_person(file.session, actor=file.actor, facts=facts)
        file.session.flush()
        return person.id


class _Keyed(ListedRows):
    """Listed rows that are identified by ``key``; ``reference`` finds or creates each."""

    key: str
    expected: str  # "en nyckel"
    reference: Reference

    def check_in_file(self, file: ValidationContext, around: Json, reference: Any) -> str | None:  # noqa: ARG002
        """Return an error if no row in the list has this key."""
        is_listed = reference in file.positions_by_key(self.name, self.key)
        return None if is_listed else f"väntade {self.expected} ur $.{self.name}, fann {reference}."

    def import_all(self, file: Importer) -> None:
        """Find or create every row in the list."""
        for entry in file.document[self.name]:
            file.cache[self][entry[self.key]] = self.reference.resolve(file, entry, None)

    def resolve(self, file: Importer, reference: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the imported row with this key."""
        return int(file.cache[self][reference])


class People(_Keyed):
    """Everybody whom a file names, in a list, by a key that can be read."""

    name, key, expected, reference = "people", "key", "en nyckel", InlinePerson()
    shape = KEY

    def item_schema(self) -> Json:
        """Return the schema of a person."""
        return build_row_schema(PERSON, key=self.shape)

    def _map_keys_by_id(self, file: Exporter) -> dict[int, str]:
        """Map referenced people to unique slugs, cached; reject two identical people."""
        keys_by_id: dict[int, str] = file.cache[self]
        if not keys_by_id:
            ids = set(file.referenced_ids(self))
            rows = file.session.scalars(select(Person).where(Person.id.in_(ids)))
            people = sorted(rows, key=_identity)
            for previous, other in pairwise(people):
                if _identity(previous) == _identity(other):
                    raise DomainError("exchange.same_person", name=previous.name)
            keys = unique_slugs(person.name for person in people)
            keys_by_id |= {person.id: key for person, key in zip(people, keys, strict=True)}
        return keys_by_id

    def serialize(self, file: Exporter, row_id: Any) -> Any:
        """Return the person's key."""
        return self._map_keys_by_id(file)[row_id]

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Serialise every referenced person, ordered by name."""
        return [
            {"key": key} | serialize_row(file, PERSON, file.session.get_one(Person, person_id))
            for person_id, key in self._map_keys_by_id(file).items()
        ]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for duplicate keys and duplicate people."""
        people = document[self.name]
        yield from check_duplicates("$.people[{}].key", [person["key"] for person in people], "nyckeln")
        identities = [tuple(person[name] for name in InlinePerson.same) for person in people]
        yield from check_duplicates("$.people[{}]", identities, "personen")


def _identity(person: Person) -> tuple[str, str, str, str]:
    return (person.family_name, person.given_name, person.email, person.organisation)


class InlineCase(Reference):
    """A case exported inline; on import it is opened under the same number."""

    shape = build_row_schema(CASE)

    def serialize(self, file: Exporter, row_id: Any) -> Any:
        """Return the case."""
        return serialize_row(file, CASE, file.session.get_one(Case, row_id))

    def resolve(self, file: Importer, reference: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the case with its number here, or of a new one."""
        case = queries.find_case(file.session, reference["number"])
        if case is None:
            facts = deserialize_row(CASE, reference)
            case = register_cases.adopt_case(file.session, actor=file.actor, **facts)
            file.session.flush()
        return case.id


class Cases(_Keyed):
    """The cases that a file names, in a list, by their numbers."""

    name, key, expected, reference = "cases", "number", "ett nummer", InlineCase()
    least = 1
    shape = WORDS

    def item_schema(self) -> Json:
        """Return the schema of a case."""
        return InlineCase.shape

    def serialize(self, file: Exporter, row_id: Any) -> Any:
        """Return the case's number."""
        return file.session.get_one(Case, row_id).number

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Return every case, by number."""
        cases = [file.session.get_one(Case, case_id) for case_id in set(file.referenced_ids(self))]
        return [serialize_row(file, CASE, case) for case in sorted(cases, key=lambda case: case.number)]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for duplicate case numbers."""
        numbers = [case["number"] for case in document[self.name]]
        yield from check_duplicates("$.cases[{}].number", numbers, "diarienumret")


_CONTENT: Json = {"type": "string", "contentEncoding": "base64", "minLength": 4}
_SCAN = "skanning"  # a later version replaces the one that a signature names


class Files(ListedRows):
    """Every file with its bytes, as documents of one or more versions."""

    name = "documents"
    no_bytes = "väntade base64 utan mellanslag och radbyten."
    other_bytes = "väntade {}, som är innehållets. Filen kan ha ändrats på vägen."
    shape = json_schema.object_schema(
        {
            "document": formats.POSITION_SCHEMA,
            "version": json_schema.column_schema(inspect(FileVersion).columns["number"]),
        },
        ("document", "version"),
    )

    def item_schema(self) -> Json:
        """Return the schema of a document."""
        versions = {"type": "array", "minItems": 1, "items": build_row_schema(VERSION, content=_CONTENT)}
        fields = {"kind": WORDS, "title": TEXT, "versions": versions}
        return json_schema.object_schema(fields, fields)

    def serialize(self, file: Exporter, row_id: Any) -> Any:
        """Return the position of the file's document and its version number."""
        version = file.session.get_one(FileVersion, row_id)
        new_entry = (len(file.cache[self]) + 1, set[FileVersion]())
        position, referenced = file.cache[self].setdefault(version.document_id, new_entry)
        referenced.add(version)
        if version.document.kind == _SCAN:
            referenced.update(file_queries.list_versions(file.session, version.document_id))
        return {"document": position, "version": version.number}

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Serialise every referenced document with its referenced versions."""
        return [
            _serialize_document(versions[0]) | {"versions": [_serialize_version(file, version) for version in versions]}
            for _, referenced in file.cache[self].values()
            for versions in [sorted(referenced, key=lambda version: version.number)]
        ]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for duplicate versions and invalid files."""
        for index, entry in enumerate(document[self.name]):
            path = f"$.documents[{index}].versions"
            numbers = [version["number"] for version in entry["versions"]]
            yield from check_duplicates(f"{path}[{{}}].number", numbers, "versionen")
            for number, version in enumerate(entry["versions"]):
                yield from self.check_version(f"{path}[{number}]", version)

    def check_version(self, path: str, version: Json) -> Iterator[JsonProblem]:
        """Yield problems with a file's name, encoding, checksum, content or media type."""
        if version["filename"] != clean_filename(version["filename"]):
            yield JsonProblem(f"{path}.filename", f"väntade {clean_filename(version['filename'])}.")
        content = decode_base64(version["content"])
        if content is None:
            yield JsonProblem(f"{path}.content", self.no_bytes)
            return
        sha256 = hashlib.sha256(content).hexdigest()
        if sha256 != version["sha256"]:
            yield JsonProblem(f"{path}.sha256", self.other_bytes.format(sha256))
        try:
            media_type = files.validate_upload(version["filename"], content)
        except DomainError as error:
            yield JsonProblem(f"{path}.content", format_error(error))
            return
        if media_type != version["media_type"]:
            yield JsonProblem(f"{path}.media_type", f"väntade {media_type}.")

    def check_in_file(self, file: ValidationContext, around: Json, reference: Any) -> str | None:  # noqa: ARG002
        """Return an error if the referenced document version is not in the export."""
        listed_versions = file.memoize(self, lambda: set(_iter_version_keys(file.document[self.name])))
        key = reference["document"], reference["version"]
        return None if key in listed_versions else "väntade ett dokument och en version ur $.documents."

    def import_all(self, file: Importer) -> None:
        """Store every file, keeping its original date and name."""
        for position, entry in enumerate(file.document[self.name], start=1):
            document = file.add(Document(kind=entry["kind"], title=entry["title"]))
            for version in entry["versions"]:
                stored = _store_version(file, document, version)
                file.cache[self][position, version["number"]] = stored

    def resolve(self, file: Importer, reference: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the version."""
        return int(self.row(file, reference).id)

    def row(self, file: Importer, reference: Json) -> FileVersion:
        """Return the imported file version that a reference points to."""
        version: FileVersion = file.cache[self][reference["document"], reference["version"]]
        return version

    def sha256(self, file: Importer, exported_row: Json, _parent: object) -> str:
        """Return the SHA-256 of the bytes that a row names as its file."""
        return self.row(file, exported_row["file"]).sha256


class SingleFiles(Files):
    """Every file with its bytes, each a document of its own, by its place in the list."""

    shape = formats.POSITION_SCHEMA
    no_bytes = "väntade filens innehåll som base64."
    other_bytes = "kontrollsumman stämmer inte med innehållet."

    def item_schema(self) -> Json:
        """Return the schema of a file."""
        return build_row_schema(SINGLE, kind=WORDS, title=TEXT, content=_CONTENT)

    def serialize(self, file: Exporter, row_id: Any) -> Any:
        """Return the file's position in the list."""
        return file.cache[self].setdefault(row_id, len(file.cache[self]) + 1)

    def serialize_all(self, file: Exporter) -> list[Json]:
        """Serialise every referenced file."""
        versions = [file.session.get_one(FileVersion, version_id) for version_id in file.cache[self]]
        return [_serialize_document(version) | _serialize_version(file, version, SINGLE) for version in versions]

    def validate(self, document: Json) -> Iterator[JsonProblem]:
        """Yield problems for invalid files."""
        for index, entry in enumerate(document[self.name]):
            yield from self.check_version(f"$.documents[{index}]", entry)

    def check_in_file(self, file: ValidationContext, around: Json, reference: Any) -> str | None:  # noqa: ARG002
        """Return an error if the position is past the end of the list."""
        count = len(file.document[self.name])
        message = f"väntade en plats bland $.documents, högst {count}, fann {reference}."
        return None if reference <= count else message

    def import_all(self, file: Importer) -> None:
        """Store every file as a document of its own."""
        for position, entry in enumerate(file.document[self.name], start=1):
            document = file.add(Document(kind=entry["kind"], title=entry["title"]))
            file.cache[self][position] = _store_version(file, document, entry)

    def row(self, file: Importer, reference: Any) -> FileVersion:
        """Return the imported file version at a position in the list."""
        version: FileVersion = file.cache[self][reference]
        return version


def _iter_version_keys(documents: list[Json]) -> Iterator[tuple[int, int]]:
    for position, document in enumerate(documents, start=1):
        yield from ((position, version["number"]) for version in document["versions"])


def _serialize_document(version: FileVersion) -> Json:
    return {"kind": version.document.kind, "title": version.document.title}


def _serialize_version(file: Exporter, version: FileVersion, part: FilePart = VERSION) -> Json:
    content = base64.b64encode(files.read_content(version)).decode("ascii")
    return serialize_row(file, part, version) | {"content": content}


def _store_version(file: Importer, document: Document, exported: Json) -> FileVersion:
    """Add a file version row for an exported file, and put its bytes in storage."""
    content = decode_base64(exported["content"]) or b""
    columns = {"number": 1, "edited_by_hand": False} | deserialize_row(VERSION, exported)
    columns |= {"sha256": hashlib.sha256(content).hexdigest(), "size": len(content)}
    version: FileVersion = file.add(FileVersion(document_id=document.id, **columns))
    lock_storage(file.session).put(content)
    return version


def decode_base64(text: str) -> bytes | None:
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
    )
}

BODY = NamedReference(Body, "organet", "det")
MEMBER = NamedReference(MemberOrganisation, "medlemmen", "den")
PEOPLE = People()
CASES = Cases()
FILES = Files()
SOMEBODY = InlinePerson()
ONE_CASE = InlineCase()
SINGLE_FILES = SingleFiles()
