"""Answers that come at once, to several processes of the real web server."""

import pytest

from tests.crowd import compute_expected_counts, crowd


@pytest.mark.thorough(reason="a load test")
def test_no_answer_is_lost_or_counted_twice_when_they_come_at_once(app, database_kind):
    counts, _ = crowd(app, 80, concurrency=16)

    assert counts == compute_expected_counts(80), database_kind
    assert counts[0] == [14, 14, 13, 13, 13, 13]


def test_postgresql_keeps_the_plan_for_secret_names_between_respondents(make_app, db_session, link, database_kind):
    db_session.commit()
    served = make_app()

    statuses = {served.test_client().get(f"/svara/{link.code}").status_code for _ in range(30)}

    assert statuses == {200}
    if database_kind == "postgresql":
        with served.extensions["engine"].connect() as connection:
            planned = connection.exec_driver_sql("SELECT statement FROM pg_prepared_statements").scalars().all()
        assert [sql.count("WITH latest") for sql in planned if "RECURSIVE secret" in sql] == [1]
