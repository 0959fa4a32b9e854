"""An association on 2017-02-15, whose office writes the årsredovisning for 2016."""

import pytest

from app.kernel.core.errors import DomainError
from tests.factories import cycle

REPORT = "/aret/2016/arsredovisning"


@pytest.fixture
def director(world):
    """The director as an actor for service calls."""
    return cycle.office(world)


@pytest.fixture
def browser_of(new_client, sign_in):
    """``browser_of(user)`` returns a new browser signed in as that user."""

    def make(user):
        browser = new_client()
        sign_in(browser, user)
        return browser

    return make


@pytest.fixture
def refusal(db_session, director):
    """``refusal(service, document, …)`` returns the error code, without its prefix."""

    def get_error_code(service, document, **values):
        with pytest.raises(DomainError) as exc_info, db_session.begin_nested():
            service(db_session, **{"actor": director, "document_id": document.id} | values)
        return exc_info.value.code.removeprefix("year_document.")

    return get_error_code
