"""Creates an association's role and database in PostgreSQL."""

import secrets
from collections.abc import Iterator
from contextlib import contextmanager

import psycopg
from psycopg import sql
from sqlalchemy.engine import URL, make_url
from sqlalchemy.exc import ArgumentError

from app.config import SettingsError
from app.kernel.database.outages import first_line

_CREATE_DATABASE = "CREATE DATABASE {name} OWNER {name} ENCODING 'UTF8' TEMPLATE template0"
_CONNECT_TIMEOUT = 10  # seconds


def get_database_name(association: str) -> str:
    return f"klubba_{association.replace('-', '_')}"


def build_url(admin_url: str, association: str) -> URL:
    """Build the URL, with a random password, of a new database on the admin's server."""
    try:
        url = make_url(admin_url)
    except ArgumentError, ValueError:
        url = None
    if url is None or url.get_backend_name() not in {"postgres", "postgresql"}:
        raise SettingsError("Skriv --postgresql postgresql://ROLL@SERVER/postgres.")
    name = get_database_name(association)
    url = url.difference_update_query(["user", "password", "passfile", "dbname"])
    return url.set("postgresql", username=name, password=secrets.token_hex(24), database=name)


@contextmanager
def creating(admin_url: str, url: URL) -> Iterator[None]:
    """Create the role and database of ``url``, and drop both again if the block raises.

    The administrator needs CREATEROLE and CREATEDB. Nobody else may connect to the database.
    """
    conninfo = make_url(admin_url).set("postgresql").render_as_string(hide_password=False)
    undo: list[str] = []
    try:
        with psycopg.connect(conninfo, autocommit=True, connect_timeout=_CONNECT_TIMEOUT) as admin:

            def execute(statement: str, **values: sql.Composable) -> None:
                name = sql.Identifier(str(url.database))
                admin.execute(sql.SQL(statement).format(name=name, **values))

            # Hashed here, so that the password is in no server log.
            hashed = admin.pgconn.encrypt_password(
                str(url.password).encode(), str(url.username).encode(), b"scram-sha-256"
            )
            try:
                execute("CREATE ROLE {name} LOGIN PASSWORD {hash}", hash=sql.Literal(hashed.decode()))
                undo.append("DROP ROLE {name}")
                execute("GRANT {name} TO CURRENT_USER")
                execute(_CREATE_DATABASE)
                undo.append("DROP DATABASE {name} WITH (FORCE)")
                execute("REVOKE ALL ON DATABASE {name} FROM PUBLIC")
                yield
            except BaseException:
                for statement in reversed(undo):
                    execute(statement)
                raise
    except psycopg.errors.DuplicateObject, psycopg.errors.DuplicateDatabase:
        raise SettingsError(
            f"Rollen eller databasen {url.database} finns redan i PostgreSQL. Välj ett annat namn, "
            "eller ta bort dem med dropdb och dropuser om de är rester som ingen behöver."
        ) from None
    except psycopg.Error as error:
        raise SettingsError(
            "Databasen gick inte att skapa. Rollen i --postgresql måste kunna logga in och ha "
            f"CREATEROLE och CREATEDB. ({first_line(error)})"
        ) from None
