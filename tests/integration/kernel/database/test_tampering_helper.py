"""The tests' own way past the foreign keys works whatever earlier tests have left in the connection pool."""

import pytest
from sqlalchemy.exc import OperationalError

from tests.support import tampering

pytestmark = pytest.mark.sqlite_only


def read_foreign_key_settings(engine) -> list[int]:
    """Read the setting of every pooled connection. This leaves at least two in the pool."""
    connections = [engine.raw_connection() for _ in range(max(2, engine.pool.checkedin()))]
    settings = []
    for connection in connections:
        settings.append(connection.execute("PRAGMA foreign_keys").fetchone()[0])
        connection.close()
    return settings


def test_foreign_keys_are_off_only_for_the_statement_with_several_pooled_connections(db_session):
    engine = db_session.get_bind()
    assert all(read_foreign_key_settings(engine))
    tampering.execute(db_session, "CREATE TABLE node (id INTEGER PRIMARY KEY, parent_id REFERENCES node)")

    tampering.execute(db_session, "INSERT INTO node VALUES (1, 2)")
    with pytest.raises(OperationalError, match="no such table"):
        tampering.execute(db_session, "DELETE FROM missing")

    assert all(read_foreign_key_settings(engine))
