import pytest

from app.fleet.web import Dispatcher
from tests.support.fleets import Fleet


@pytest.fixture
def fleet(tmp_path):
    return Fleet(tmp_path)


@pytest.fixture
def serve(fleet):
    """``serve()`` reads the register and returns the fleet's WSGI application."""
    dispatchers = []

    def create():
        dispatchers.append(Dispatcher(fleet.list_tenants()))
        for app in dispatchers[-1].apps.values():
            app.testing = True  # or its notice board is watched from a thread
        return dispatchers[-1]

    yield create
    for dispatcher in dispatchers:
        dispatcher.close_idle_connections(0)
