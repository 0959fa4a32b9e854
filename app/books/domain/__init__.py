"""The life of a book that has been read, and what Klubba says no with. Pure."""

from enum import StrEnum


class BookState(StrEnum):
    """How far a file has come."""

    READ = "read"
    PLACED = "placed"
    IN_USE = "in_use"
    REPLACED = "replaced"


class Chart(StrEnum):
    """The chart of accounts that the first suggestions follow."""

    BAS = "bas"
    KOMMUN_BAS = "kommunbas"
