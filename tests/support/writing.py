"""Finds the application's forms, for the tests of the rules of writing."""

import sys

import app.factory  # noqa: F401 -- imports every form
from app.kernel.http.forms import Form


def list_form_classes(base: type[Form] = Form) -> list[type[Form]]:
    """List the form classes that modules of the application define; not those built for one page."""
    found = []
    for form_class in base.__subclasses__():
        module = form_class.__module__
        is_product = module.startswith("app.") and not module.startswith("app.devtools")
        if is_product and getattr(sys.modules[module], form_class.__name__, None) is form_class:
            found.append(form_class)
        found += list_form_classes(form_class)
    return list(dict.fromkeys(found))
