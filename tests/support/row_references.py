"""Pickles what a factory returns, with each row as its key, so that another session can load it."""

import io
import pickle
from collections import defaultdict
from functools import cache
from typing import Any

from sqlalchemy import Select, bindparam, inspect, select
from sqlalchemy.orm import RelationshipDirection, Session, joinedload

from app.kernel.database.db import Base

Keys = dict[type[Base], set[tuple[Any, ...]]]


def dump(session: Session, value: Any) -> bytes:
    keys: Keys = defaultdict(set)
    pickled = _pickle(session, value, keys)
    return pickle.dumps((keys, pickled))


def load(session: Session, dumped: bytes, *, also: Any) -> Any:
    """Return the value with fresh rows, and refresh the rows in ``also``. Commits, to release SQLite's lock."""
    keys, pickled = pickle.loads(dumped)
    _pickle(session, also, keys)
    session.expire_all()
    rows = {(model, inspect(row).identity): row for model in keys for row in _load_rows(session, model, keys[model])}

    class Unpickler(pickle.Unpickler):
        def persistent_load(self, key: Any) -> Any:
            return session if key == "session" else rows[key]

    value = Unpickler(io.BytesIO(pickled)).load()
    session.commit()
    return value


def _pickle(session: Session, value: Any, keys: Keys) -> bytes:
    """Pickle a value, and add the keys of its rows to ``keys``."""

    class Pickler(pickle.Pickler):
        def persistent_id(self, candidate: Any) -> Any:
            if candidate is session:
                return "session"
            if not isinstance(candidate, Base):
                return None
            keys[type(candidate)].add(inspect(candidate).identity)
            return type(candidate), inspect(candidate).identity

    stream = io.BytesIO()
    Pickler(stream).dump(value)
    return stream.getvalue()


def _load_rows(session: Session, model: type[Base], keys: set[tuple[Any, ...]]) -> list[Base]:
    if len(inspect(model).primary_key) > 1:
        return [session.get_one(model, key) for key in keys]
    return list(session.scalars(_select_with_parents(model), {"ids": [key[0] for key in keys]}).unique())


@cache
def _select_with_parents(model: type[Base]) -> Select[Any]:
    """Load what the rows belong to as well, so that no thread of a test has to ask for it."""
    mapper = inspect(model)
    parents = [r.class_attribute for r in mapper.relationships if r.direction is RelationshipDirection.MANYTOONE]
    return select(model).where(mapper.primary_key[0].in_(bindparam("ids"))).options(*map(joinedload, parents))
