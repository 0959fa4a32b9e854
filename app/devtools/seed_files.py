"""Reads the demonstration's data: TOML files in ``demonstration/``, into dataclasses.

A key is called as its field, and may be left out when the field has a default.
"""

import tomllib
from dataclasses import is_dataclass
from enum import EnumType
from types import UnionType
from typing import Any, get_args, get_origin, get_type_hints

from app.config import ROOT


def read_seed(name: str) -> dict[str, Any]:
    """Read a TOML file from ``demonstration/``."""
    return tomllib.loads((ROOT / "demonstration" / f"{name}.toml").read_text(encoding="utf-8"))


def to_dataclass[Row](kind: type[Row], table: dict[str, Any]) -> Row:
    """Convert a TOML table to a dataclass, coercing each value to its field's type."""
    types = get_type_hints(kind)
    return kind(**{name: _coerce(types[name], value) for name, value in table.items()})


def _coerce(kind: Any, value: Any) -> Any:
    type_args = get_args(kind)
    if isinstance(kind, UnionType):  # "X | None", and TOML has no None
        return _coerce(type_args[0], value)
    if get_origin(kind) is tuple:
        kinds = [type_args[0]] * len(value) if type_args[-1] is ... else type_args
        return tuple(_coerce(*pair) for pair in zip(kinds, value, strict=True))
    if isinstance(kind, EnumType):
        return kind(value)
    if isinstance(kind, type) and is_dataclass(kind) and isinstance(value, dict):
        return to_dataclass(kind, value)
    return value
