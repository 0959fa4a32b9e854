"""Substring search in text columns that handles Swedish alike on SQLite and PostgreSQL."""

import re

from sqlalchemy import ColumnElement, and_, func, or_
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.kernel.text.cleaning import HYPHENS, SPACES, fold_for_search
from app.kernel.text.search_terms import spellings


def contains_any_spelling(session: Session, term: str, *columns: InstrumentedAttribute[str]) -> ColumnElement[bool]:
    """Build a filter: one of the columns contains one of the term's spellings."""
    return or_(*(contains(session, spelling, *columns) for spelling in spellings(term)))


def contains(session: Session, text: str, *columns: InstrumentedAttribute[str]) -> ColumnElement[bool]:
    """Build a filter: one of the columns contains the text.

    Ignores case (also of å, ä and ö) and the kind of space or hyphen. A fast LIKE, with a wildcard
    for each character that has variants, narrows the rows first. The exact test (GLOB on SQLite,
    four times slower) then runs only on what is left.
    """
    text = fold_for_search(text)
    escaped = re.sub(r"[/%_]", lambda match: f"/{match[0]}", text)
    loose_pattern = re.sub(r"[ -]", "_", escaped)
    if session.get_bind().dialect.name == "postgresql":
        replacements = " " * len(SPACES) + "-" * len(HYPHENS)
        return or_(
            *(
                and_(
                    column.ilike(f"%{loose_pattern}%", escape="/"),
                    func.translate(column, SPACES + HYPHENS, replacements).ilike(f"%{escaped}%", escape="/"),
                )
                for column in columns
            )
        )
    ascii_pattern = re.sub(r"[^\x00-\x7f]", "_", loose_pattern)
    glob_pattern = f"*{''.join(map(_glob_for_char, text))}*"
    return or_(
        *(
            and_(column.like(f"%{ascii_pattern}%", escape="/"), column.op("GLOB", is_comparison=True)(glob_pattern))
            for column in columns
        )
    )


def _glob_for_char(char: str) -> str:
    if char in " -":  # the hyphen goes last, or it would denote a range
        return f"[{SPACES} ]" if char == " " else f"[{HYPHENS}-]"
    variants = sorted(variant for variant in {char, char.lower(), char.upper()} if len(variant) == 1)
    return f"[{''.join(variants)}]" if len(variants) > 1 or char in "*?[" else char
