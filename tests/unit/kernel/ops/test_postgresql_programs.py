"""PostgreSQL's programs get the whole address, and a script that the server understands."""

from io import BytesIO

import pytest

from app.kernel.database.engines import make_engine
from app.kernel.ops.backup_database import build_conninfo, filter_script


@pytest.mark.slow  # the first one loads the driver
@pytest.mark.parametrize(
    ("address", "expected_conninfo", "password"),
    [
        ("bo:p%40ss%2Ford%25@db:5433/k", "user=bo host=db port=5433 dbname=k", "p@ss/ord%"),
        ("/k?host=/run/postgresql", "host=/run/postgresql dbname=k", None),
        ("bo@db/k?sslmode=verify-full", "user=bo host=db dbname=k sslmode=verify-full", None),
        ("/k?host=a:1&host=b:2", "host=a,b port=1,2 dbname=k", None),
    ],
)
def test_conninfo_includes_every_part_of_the_url(address, expected_conninfo, password, monkeypatch):
    monkeypatch.delenv("PGPASSWORD", raising=False)

    conninfo, environment = build_conninfo(make_engine(f"postgresql+psycopg://{address}"))

    assert set(conninfo.split()) == set(expected_conninfo.split())
    assert environment.get("PGPASSWORD") == password


def test_settings_that_an_older_server_does_not_know_are_left_out_of_the_head_only():
    script = (
        b"SET lock_timeout = 0;\nSET transaction_timeout = 0;\nCREATE TABLE x (y text);\n"
        b"COPY x (y) FROM stdin;\nSET transaction_timeout = 0;\n\\.\n"
    )
    target = BytesIO()

    filter_script(BytesIO(script), target, {b"lock_timeout"})

    assert target.getvalue() == script.replace(b"SET transaction_timeout = 0;\n", b"", 1)
