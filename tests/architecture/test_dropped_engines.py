"""An engine that a test drops must not fail a later test, as an open connection does from Python 3.13."""

import gc
import sqlite3
import threading

import pytest
from sqlalchemy import create_engine


@pytest.mark.parametrize("file", ["", "/x.sqlite3"], ids=["memory", "file"])
def test_its_connection_is_closed_whichever_thread_collects_it(file, tmp_path):
    engine = create_engine(f"sqlite:///{tmp_path}{file}" if file else "sqlite://")
    with engine.connect() as connection:
        driver_connection = connection.connection.driver_connection
    del engine, connection

    collector = threading.Thread(target=gc.collect)
    collector.start()
    collector.join()

    with pytest.raises(sqlite3.ProgrammingError, match="closed database"):
        driver_connection.execute("SELECT 1")
