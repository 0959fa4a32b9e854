"""Rows written as a file; a file looked through for what is wrong in it, and made rows again."""

import json
from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from typing import Any, BinaryIO

from sqlalchemy import Column, PrimaryKeyConstraint, UniqueConstraint, select
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from app.kernel import exchange
from app.kernel.actor import Actor
from app.kernel.errors import DomainError, sentence
from app.kernel.exchange import Field, FilePart, FileSurvey, Format, Inline, Json, Parts, Reference
from app.kernel.json_files import ImportRefused, JsonProblem, follow, refuse_if_any
from app.kernel.json_files import read as read_json
from app.kernel.notation import written


def write(session: Session, form: Format, root: Any) -> bytes:
    """Return the file of a row."""
    return Writing(session, form, root).run()


class Writing:
    """One file under way: its rows, read with one question for each part."""

    def __init__(self, session: Session, form: Format, root: Any) -> None:
        self.session = session
        self.kept: dict[Reference, Any] = defaultdict(dict)  # what the links remember of this file
        self._form = form
        self._root = root
        self._version = 1
        self._rows: dict[FilePart, dict[Any, list[Any]]] = {form.root: {None: [root]}}
        self._by_id: dict[type[Any], dict[int, tuple[FilePart, Any]]] = defaultdict(dict)
        self._sorted: dict[tuple[FilePart, Any], Sequence[Any]] = {}
        self._places: dict[Any, int] = {}
        self._load(form.root.parts, [root])
        self._load(form.parts, [root])

    def _load(self, parts: Parts, above: Iterable[Any]) -> None:
        for part in exchange.flat(parts):
            column = getattr(part.model, part.parent)
            owners = {getattr(row, part.through) for row in above}
            keys = part.model.__mapper__.primary_key
            rows = self.session.scalars(
                select(part.model).where(column.in_(owners)).order_by(*keys)
            ).all()
            found = self._rows[part] = defaultdict(list)
            for row in rows:
                found[getattr(row, part.parent)].append(row)
                self._by_id[part.model][getattr(row, "id", 0)] = part, row
            self._load(part.parts, rows)

    def run(self) -> bytes:
        """Return the whole file."""
        document = {
            self._form.key: self.row(self._form.root, self._root),
            **self._below(self._form.parts, self._root),
            "format": self._form.name,
        }
        # The lists hold what the parts above have named.
        lists = {one.name: one.all_written(self) for one in self._form.lists}
        return written(document | lists | {"version": self._version})

    def row(self, part: FilePart, row: Any) -> Json:
        """Return a row with what belongs to it."""
        found = {}
        for field in self._form.fields(part):
            value = getattr(row, field.name)
            if self.has_column(field.column, value):
                value = part.instead.get(value, value) if part.instead else value
                found[field.key] = self._value(field, value)
        return found | self._below(part.parts, row)

    def _value(self, field: Field, value: Any) -> Any:
        if field.link is None or value is None:
            return exchange.written_value(value)
        return field.link.written(self, value)

    def has_column(self, column: Column[Any], value: Any) -> bool:
        """Say whether the file holds a column; one that came later may mean its default."""
        return self._has(
            str(column), something=exchange.written_value(value) != exchange.default_of(column)
        )

    def _has(self, name: str, *, something: bool) -> bool:
        since = self._form.later.get(name, 1)
        if since > 1 and not something:
            return False
        self._version = max(self._version, since)
        return True

    def _below(self, parts: Parts, row: Any) -> Json:
        found = {
            name: self._belonging(part, row)
            if isinstance(part, FilePart)
            else self._below(part, row)
            for name, part in parts.items()
        }
        return {name: one for name, one in found.items() if self._has(name, something=bool(one))}

    def _belonging(self, part: FilePart, above: Any) -> Any:
        rows = self._in_order(part, getattr(above, part.through))
        if part.only:
            return [getattr(row, part.only) for row in rows]
        found = [self.row(part, row) for row in rows]
        if part.keyed:
            return {one.pop(part.keyed): one for one in found}
        return (found[0] if found else None) if part.one else found

    def _in_order(self, part: FilePart, owner: Any) -> Sequence[Any]:
        """Return the rows that belong to another, as the file lists them."""
        if (part, owner) not in self._sorted:
            names = (part.place, "id") if part.place else part.order
            rows = sorted(
                self._rows[part].get(owner, ()),
                key=lambda row: [self._rank(part, row, name) for name in names],
            )
            self._sorted[part, owner] = rows
            self._places |= {row: place for place, row in enumerate(rows, 1)}
        return self._sorted[part, owner]

    def _rank(self, part: FilePart, row: Any, name: str) -> Any:
        value = getattr(row, name)
        links = {field.name: field.link for field in self._form.fields(part)}
        link = links.get(name)
        return link.rank(self, value) if link else value

    def place(self, model: type[Any], own: int) -> int:
        """Return the place of a row in its list."""
        part, row = self._by_id[model][own]
        self._in_order(part, getattr(row, part.parent))
        return self._places[row]

    def named(self, model: type[Any], own: int, key: str) -> Any:
        """Return what the file says of a row under a key."""
        part, row = self._by_id[model][own]
        field = next(one for one in self._form.fields(part) if one.key == key)
        return self._value(field, getattr(row, field.name))

    def ids(self, link: Reference) -> Iterator[int]:
        """Yield the id of every row that the file names by a link."""
        for part, found in self._rows.items():
            names = [field.name for field in self._form.fields(part) if field.link is link]
            for row in (row for rows in found.values() for row in rows):
                yield from (own for name in names if (own := getattr(row, name)) is not None)


Rule = Callable[[Json], Iterator[JsonProblem]]
_Found = tuple[str, FilePart, Json, Json]

_TWICE = {"person": "personen", "number": "numret", "version": "versionen", "item": "ärendet"}


def read(
    session: Session,
    form: Format,
    source: bytes | BinaryIO,
    *,
    rules: Iterable[Rule] = (),
    here: Callable[[Json], Iterator[JsonProblem]] = lambda _: iter(()),
) -> Json:
    """Return what a file holds, whole: what it need not say is there with what that means.

    ``rules`` say what the table cannot: that the parts agree. ``here`` reports what the file and
    this association cannot both have.

    Raises:
        ImportRefused: with the place and a sentence for everything that is wrong.
    """
    document: Json = read_json(source)
    if isinstance(document, dict):
        _refuse_other(form, document.get("format", form.name), document.setdefault("version", 1))
    follow(document, exchange.schema(form))
    _complete(form, document)
    refuse_if_any(problem for one in form.lists for problem in one.problems(document))
    survey = FileSurvey(session, document)
    refuse_if_any(_faults(form, document, lambda link, *given: link.fault(survey, *given)))
    refuse_if_any([*_doubles(form, document), *(p for rule in rules for p in rule(document))])
    missing = _faults(form, document, lambda link, _, given: link.missing(survey, given))
    refuse_if_any([*missing, *here(document)])
    return document


def _refuse_other(form: Format, name: Any, version: Any) -> None:
    """Say alone that the file holds something else, or newer: nothing in it is then as expected."""
    if name != form.name:
        found = json.dumps(name, ensure_ascii=False)[:80]
        words = f"väntade {json.dumps(form.name)}, fann {found}."
        raise ImportRefused(
            [JsonProblem("$.format", f"{words} Läs in filen med dess eget kommando.")]
        )
    if isinstance(version, int) and version > form.version:
        words = f"väntade {form.version}, fann {version}. Filen är skriven av en nyare Klubba."
        advice = "Uppgradera den här, och läs in filen igen."
        raise ImportRefused([JsonProblem("$.version", f"{words} {advice}")])


def rows(form: Format, document: Json) -> Iterator[_Found]:
    """Yield every row of the file: its JSON path, its part, itself, and what its list lies in."""
    yield from _whole(form, f"$.{form.key}", form.root, document[form.key], document)
    yield from _below(form, "$", form.parts, document)


def _whole(form: Format, path: str, part: FilePart, one: Json, around: Json) -> Iterator[_Found]:
    yield path, part, one, around
    for field in form.fields(part):
        if isinstance(field.link, Inline) and one[field.key] is not None:
            inner = f"{path}.{field.key}"
            yield from _whole(form, inner, field.link.part, one[field.key], one)
    yield from _below(form, path, part.parts, one)


def _below(form: Format, path: str, parts: Parts, around: Json) -> Iterator[_Found]:
    for name, part in parts.items():
        if not isinstance(part, FilePart):
            yield from _below(form, f"{path}.{name}", part, around[name])
            continue
        for step, one in _steps(part, around[name]):
            yield from _whole(form, f"{path}.{name}{step}", part, one, around)


def _steps(part: FilePart, given: Any) -> Iterator[tuple[str, Json]]:
    if part.only or given is None:
        return iter(())
    if part.keyed:
        return ((f".{key}", one) for key, one in given.items())
    return iter([("", given)]) if part.one else ((f"[{n}]", one) for n, one in enumerate(given))


def _complete(form: Format, document: Json) -> None:
    """Say what the file leaves unsaid, so that everybody after this finds everything."""
    _fill(form.parts, document)
    for _, part, one, _ in rows(form, document):
        _fill(part.parts, one)  # before the rows below it are looked for
        for field in form.fields(part):
            if field.key not in one and field.name != part.keyed:
                one[field.key] = exchange.default_of(field.column)


def _fill(parts: Parts, around: Json) -> None:
    """Give lists that came later than the file."""
    for name, part in parts.items():
        if isinstance(part, FilePart):
            around.setdefault(name, None if part.one else {} if part.keyed else [])
        else:
            _fill(part, around.setdefault(name, {}))


def _faults(
    form: Format, document: Json, ask: Callable[[Reference, Json, Any], str | None]
) -> Iterator[JsonProblem]:
    """Report names that lead nowhere."""
    for path, part, one, around in rows(form, document):
        for field in form.fields(part):
            given = one[field.key] if field.link else None
            if field.link and given is not None and (said := ask(field.link, around, given)):
                yield JsonProblem(f"{path}.{field.key}", said)


def _doubles(form: Format, document: Json) -> Iterator[JsonProblem]:
    """Report what stands twice in a list where the database lets it stand once."""
    seen: set[tuple[Any, ...]] = set()
    for path, part, one, around in rows(form, document):
        for keys in _once(form, part):
            values = [one.get(key) for key in keys]
            if None in values:
                continue
            mark = (id(around), part, keys, json.dumps(values, sort_keys=True))
            if mark in seen:
                what = _TWICE.get(keys[0], "raden") if len(keys) == 1 else "raden"
                where = f"{path}.{keys[0]}" if len(keys) == 1 else path
                yield JsonProblem(where, f"{what} finns redan i listan. Behåll en av dem.")
            seen.add(mark)


@cache
def _once(form: Format, part: FilePart) -> tuple[tuple[str, ...], ...]:
    """Return the keys that no two rows of a list have alike, as the table's constraints say."""
    said = {field.name: field.key for field in form.fields(part) if field.name != part.keyed}
    alike = [
        set(constraint.columns.keys()) - {part.parent, *part.left}
        for constraint in part.model.__table__.constraints
        if isinstance(constraint, (PrimaryKeyConstraint, UniqueConstraint))
    ]
    found = {tuple(sorted(said[n] for n in names)) for names in alike if names <= said.keys()}
    return tuple(sorted(found - {()}))


class FileReading:
    """One file whose rows are being made, those that others point at before them."""

    def __init__(self, session: Session, actor: Actor | None, form: Format, document: Json) -> None:
        self.session = session
        self.actor = actor
        self.document = document
        self.survey = FileSurvey(session, document)
        self.kept: dict[Reference, Any] = defaultdict(dict)  # what the links remember of this file
        # The rows of each list by model and, within other rows, the id of what they belong to.
        self.made: dict[tuple[type[Any], Any], list[Any]] = {}
        self.root: Any = None
        self._form = form
        self._waiting: deque[tuple[FilePart, Any, Any]] = deque()
        self._last: deque[tuple[FilePart, Any, Any]] = deque()

    def run(self) -> Any:
        """Make every row, and return the file's own.

        Raises:
            ImportRefused: when a service or the database does not take what the file says.
        """
        try:
            self._run()
        except DomainError as error:
            raise ImportRefused([JsonProblem("$", sentence(error))]) from error
        except DBAPIError as error:
            words = (
                f"databasen tar inte emot {self._form.what}, eftersom uppgifterna inte går ihop."
            )
            raise ImportRefused([JsonProblem("$", f"{words} ({error.orig})")]) from error
        return self.root

    def _run(self) -> None:
        form = self._form
        for one in form.lists:
            one.arrive(self)
        values = self.values(form.root, self.document[form.key], None)
        self.root = form.root.model(**values)
        before = {name: part for name, part in form.parts.items() if _is_first(part)}
        self._put(before, self.document, self.root)
        self._drain()
        self.add(self.root)
        self._put(form.root.parts, self.document[form.key], self.root)
        after = {name: part for name, part in form.parts.items() if name not in before}
        self._put(after, self.document, self.root)
        self._drain()
        while self._last:
            self._make(*self._last.popleft())
            self._drain()

    def add(self, row: Any) -> Any:
        """Keep a row and give it its id."""
        self.session.add(row)
        self.session.flush()
        return row

    def values(self, part: FilePart, given: Json, parent: Any) -> dict[str, Any]:
        """Return the columns of a row."""
        found = {
            field.name: self._value(field, given[field.key], parent)
            for field in self._form.fields(part)
            if field.name not in part.late
        }
        made = {
            name: left.made(self, given, parent) for name, left in part.left.items() if left.made
        }
        return found | made

    def _value(self, field: Field, given: Any, parent: Any) -> Any:
        if field.link is None or given is None:
            return exchange.read_value(field.column, given)
        return field.link.read(self, given, parent)

    def _put(self, parts: Parts, given: Json, parent: Any) -> None:
        for name, part in parts.items():
            if not isinstance(part, FilePart):
                self._put(part, given[name], parent)
            elif part.whole:
                self._last.append((part, given[name], parent))
            else:
                self._waiting.append((part, given[name], parent))

    def _drain(self) -> None:
        while self._waiting:
            self._make(*self._waiting.popleft())

    def _make(self, part: FilePart, given: Any, parent: Any) -> None:
        """Make the rows of one list."""
        if part.only:
            given = [{part.only: one} for one in given]
        elif part.keyed:
            given = [{**one, part.keyed: key} for key, one in given.items()]
        elif part.one:
            given = [given] if given else []
        owner = None if parent is self.root else parent.id
        made = self.made[part.model, owner] = []
        for place, one in enumerate(given, 1):
            own = {part.parent: getattr(parent, part.through)} | (
                {part.place: place} if part.place else {}
            )
            row = part.model(**self.values(part, one, parent), **own)
            self.session.add(row)
            made.append(row)
            if part.whole:
                self._finish(part, [(row, one)])
                self._drain()
                self._settle(part, [(row, one)], parent)
        if not part.whole:
            pairs = list(zip(made, given, strict=True))
            self._settle(part, pairs, parent)
            self._finish(part, pairs)

    def _finish(self, part: FilePart, pairs: list[tuple[Any, Json]]) -> None:
        self.session.flush()
        for row, one in pairs:
            self._put(part.parts, one, row)

    def _settle(self, part: FilePart, pairs: list[tuple[Any, Json]], parent: Any) -> None:
        """Set what could not be set when the rows were made."""
        self.session.flush()
        for field in (one for one in self._form.fields(part) if one.name in part.late):
            for row, one in pairs:
                value = self._value(field, one[field.key], parent)
                if getattr(row, field.name) != value:
                    setattr(row, field.name, value)
        self.session.flush()


def _is_first(part: FilePart | Parts) -> bool:
    return isinstance(part, FilePart) and part.first
