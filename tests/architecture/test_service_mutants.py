"""The runner of service mutants kills what a test notices, and only that."""

import os
import subprocess
import sys

from app.config import ROOT

SERVICE = """
def withdraw(database, balance, ore):
    if ore > balance:
        raise ValueError
    database.write_text(database.read_text() + "x")
    print("nobody reads this")
    return balance - ore
"""
TEST = """
from types import SimpleNamespace

from flask import Flask

from bank import withdraw


def test_withdraw(tmp_path):
    app, database = Flask("bank"), tmp_path / "database"
    app.extensions["engine"] = SimpleNamespace(url=SimpleNamespace(database=database))
    app.extensions["settings"] = SimpleNamespace(storage_dir=tmp_path / "files")
    database.write_text("")
    with app.app_context():
        assert withdraw(database, 10, 3) == 7
    assert database.read_text() == "x"  # also after a mutant has written to it
"""
CONFTEST = """
def pytest_addoption(parser):
    parser.addoption("--tier")
    parser.addoption("--databases")
"""


def test_mutants_are_killed_survive_or_are_not_reached(tmp_path):
    for name, source in (("bank.py", SERVICE), ("test_bank.py", TEST), ("conftest.py", CONFTEST)):
        (tmp_path / name).write_text(source)
    command = [sys.executable, "-m", "scripts.service_mutants", "bank.py", "--tests", "test_bank.py"]
    env = {"PATH": os.environ["PATH"], "PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}

    process = subprocess.run(command, cwd=tmp_path, env=env, capture_output=True, text=True, check=True)

    assert [line for line in process.stdout.splitlines() if line.startswith("bank.py")] == [
        "bank.py:3: not reached: ore > balance -> ore >= balance",
        "bank.py:4: not reached: raise ValueError -> pass",
        "bank.py:6: survived: print('nobody reads this') -> pass",
        "bank.py: 5 mutants, 2 killed, 1 survived, 2 not reached",
    ]
