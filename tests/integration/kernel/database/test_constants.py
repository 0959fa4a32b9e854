"""A reusable statement has its fixed names in the SQL, and everything else as parameters."""

import inspect
import re
import sys
from annotationlib import Format
from itertools import product

import pytest
from sqlalchemy import bindparam, select
from sqlalchemy.dialects import sqlite

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body
from app.kernel.database.prepared_statements import execute, prepared

NAMES = ["lsg", "o'brien", "100%", ":id", "lsg') OR ('a' = 'a"]


@prepared
def select_groups(names, /, *, other):
    is_group = Body.kind.not_in([BodyKind.BOARD])
    return select(Body.name).where(is_group, Body.name.in_(names) | (Body.name == other))


@pytest.mark.parametrize("names", [(), *((name,) for name in NAMES), tuple(NAMES)])
def test_only_plain_names_are_written_out_and_the_rows_are_the_same(db_session, counting, names):
    db_session.add_all(Body(name=name, kind=BodyKind.PREPARATORY) for name in (*NAMES, "annan"))

    with counting() as statements:
        found = execute(db_session, select_groups(names, other="annan")).scalars().all()

    assert sorted(found) == sorted([*names, "annan"])
    assert statements[-1].split("'")[1::2] == (["board", "lsg"] if names == ("lsg",) else ["board"])


def test_conditions_on_a_union_are_refused_and_not_dropped():
    select_twice = prepared(lambda: select(Body.name).union_all(select(Body.name)))

    with pytest.raises(TypeError, match="UNION"):
        select_twice().where(Body.name == "lsg")


def spell_out(statement):
    """Return the SQL with every parameter's value in its place."""
    compiled = statement.compile(dialect=sqlite.dialect(paramstyle="named"))

    def quote(match):
        value = compiled.binds[match[1] or match[2]].value
        return ", ".join(f"'{each}'" for each in (value if match[1] and value else [value]))

    return re.sub(r"__\[POSTCOMPILE_(\w+)\]|:([a-z]\w*)", quote, str(compiled))


@pytest.mark.slow
@pytest.mark.sqlite_only
def test_the_copy_of_each_statement_has_the_same_sql(app):
    modules = [module for name, module in list(sys.modules.items()) if name.startswith("app.")]
    functions = {each for module in modules for each in vars(module).values() if type(each) is type(select_groups)}
    compared = 0
    for builder in (each for each in functions if each.__code__ is select_groups.__code__):
        parameters = inspect.signature(builder, annotation_format=Format.STRING).parameters.values()
        values = {each.name: bindparam(each.name) for each in parameters if each.kind is each.KEYWORD_ONLY}
        shape = [each.annotation for each in parameters if each.name not in values]
        if all(kind in {bool, "bool"} for kind in shape):
            for flags in product((False, True), repeat=len(shape)):
                original = builder.__wrapped__(*flags, **values)
                assert spell_out(builder(*flags, **values).statement) == spell_out(original), builder
                compared += 1

    assert compared > 100
