"""Processes are killed while people work; every confirmed save must survive."""

import pytest

from tests.kills.__main__ import run

pytestmark = [pytest.mark.thorough(reason="it kills processes under load"), pytest.mark.libreoffice]


def test_nothing_is_lost_when_processes_are_killed():
    assert run("sqlite", kills=4, seed=2) == []
