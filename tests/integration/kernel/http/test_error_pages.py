"""Error pages render even when almost everything else is broken."""

import pytest

from app.kernel.http.authz import PUBLIC, requires


@pytest.mark.parametrize("signed_in", [False, True])
def test_missing_database_gives_503_whether_signed_in_or_not(make_app, tmp_path, signed_in):
    app = make_app(database_url=f"sqlite:///{tmp_path / 'empty.db'}")
    client = app.test_client()
    if signed_in:
        with client.session_transaction() as session:
            session["_user_id"] = "en inloggning som inte kan slås upp"

    response = client.get("/")

    assert response.status_code == 503
    assert "Tjänsten är tillfälligt stängd" in response.text


def test_an_unexpected_error_says_what_to_do(make_app):
    @requires(PUBLIC)
    def crash():
        raise RuntimeError("nobody thought of this")

    app = make_app()
    app.add_url_rule("/krasch", "crash", crash, methods=["POST"])

    answer = app.test_client().post("/krasch")

    assert answer.status_code == 500
    assert "Ett tekniskt fel har inträffat" in answer.text
    assert "nobody thought of this" not in answer.text
