"""An address with ids that belong to nothing gives neither an error nor an invented page."""

import pytest

from app.kernel.core.actor import Role
from tests.support import people

NOT_THERE = 999_999


def build_url_with_unknown_ids(rule) -> str:
    """Return an address of the route, with ids that belong to nothing."""
    values = {name: make_unknown_value(name, converter) for name, converter in rule._converters.items()}
    return rule.build({k: v for k, v in values.items() if k not in (rule.defaults or {})})[1]


def make_unknown_value(name: str, converter) -> object:
    """Return a value that fits in the address and, unless it is a choice, belongs to nothing."""
    match type(converter).__name__:
        case "BoundedIntConverter":
            return 2001 if name == "year" else min(NOT_THERE, converter.max or NOT_THERE)
        case "AnyConverter":
            return min(converter.items)
        case "DayConverter":
            return "2001-01-01"
    return "finns-inte"


def has_object_argument(rule) -> bool:
    """Say whether the address names a thing that may be missing, not only a year or a choice."""
    choices = {n for n, c in rule._converters.items() if type(c).__name__ == "AnyConverter"}
    return bool(rule.arguments - choices - {"year"})


@pytest.mark.slow
@pytest.mark.sqlite_only
@pytest.mark.parametrize("role", [None, Role.DIRECTOR, Role.CHAIR, Role.MEMBER, Role.APPLICANT])
def test_unknown_ids_give_neither_a_page_nor_a_server_error(client, db_session, app, role):
    people.make_association(db_session)
    if role is not None:
        people.sign_in(db_session, client, role)
    faults = {}
    for rule in app.url_map.iter_rules():
        if "GET" in rule.methods and rule.endpoint != "static":
            status = client.get(build_url_with_unknown_ids(rule)).status_code
            if status >= 500 or (status == 200 and has_object_argument(rule)):
                faults[rule.rule] = status
    assert faults == {}
