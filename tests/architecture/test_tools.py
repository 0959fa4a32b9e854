"""The developers' tools start, although they import the packages in another order than the application does."""

import subprocess
import sys

import pytest

from app.config import ROOT


@pytest.mark.thorough(reason="it tests developers' tools, and make check runs it")
@pytest.mark.parametrize("module", ["scripts.screenshots", "tests.press_load"])
def test_a_tool_can_be_imported_alone(module):
    command = [sys.executable, "-c", f"import {module}"]

    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)

    assert (result.returncode, result.stderr) == (0, "")
