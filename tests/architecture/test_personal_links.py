"""Every page that admits the holder of a secret URL is a kind of personal link, or says why not (ADR 72)."""

import re

from werkzeug.routing import AnyConverter, PathConverter, UnicodeConverter

from app.association.personal_links.domain import find_keys
from app.association.personal_links.services.kinds import find_kind, list_kinds
from tests.support.returned_links import STOPPED, quote_in_reply

_BINDING = "it takes the token of an invitation or an entry link, and is refused by the name of its argument"
# By the beginning of the rule.
NOT_PERSONAL = {
    "/hjalp/": "a chapter or a picture of the handbook",
    "/beslut/<day:day>/<place>": "the number of a public §",
    "/kom-igang/<name>": "a step of the set-up",
    "/logga-in/extern/<provider_id>": "the name of an identity provider",
    "/resultat/": "a part or a picture of published results",
    "/svara/<code>": "a whole group shares a survey's link, and it shows no answers",
    "/svara/koppla/": _BINDING,
}


def list_open_rules(app):
    """List the rules that take any text as an argument, and admit somebody who is not logged in."""
    return [
        rule
        for rule in app.url_map.iter_rules()
        if any(isinstance(converter, UnicodeConverter | PathConverter) for converter in rule._converters.values())
        and (permission := getattr(app.view_functions[rule.endpoint], "permission", None))
        and permission.allows(None, None)
    ]


def fill_in(rule, key):
    def choose_value(match):
        converter = rule._converters[match[1]]
        if isinstance(converter, AnyConverter):
            return min(converter.items)
        return key if isinstance(converter, UnicodeConverter) else "1"

    return re.sub(r"<(?:[^<>]*:)?(\w+)>", choose_value, rule.rule)


def test_every_open_page_with_a_secret_is_a_kind_of_link_or_has_a_reason(app):
    rules = {rule.rule for rule in list_open_rules(app)}
    others = {rule for rule in rules if not find_kind(rule)}

    unlisted = sorted(rule for rule in others if not rule.startswith(tuple(NOT_PERSONAL)))
    assert not unlisted, f"subscribe a LinkKind for {unlisted} to link_kinds, or give the reason in NOT_PERSONAL"
    beginnings = [*NOT_PERSONAL, *(kind.shape.rule for kind in list_kinds())]
    unused = [beginning for beginning in beginnings if not any(rule.startswith(beginning) for rule in rules)]
    assert not unused, f"no open page begins with {unused}: correct or remove it"


def test_every_page_behind_a_personal_link_refuses_one_that_has_come_back(app, db_session, client):
    shapes = [kind.shape for kind in list_kinds()]
    for number, rule in enumerate(rule for rule in list_open_rules(app) if find_kind(rule.rule)):
        key = str(number).rjust(find_kind(rule.rule).shape.key_length, "k")
        path = fill_in(rule, key)
        assert find_keys(path.encode(), shapes) == {key}, rule
        quote_in_reply(db_session, path)
        for method in rule.methods & {"GET", "POST"}:
            page = getattr(client, method.lower())(path)
            assert (page.status_code, page.heading) == (410, STOPPED), rule
