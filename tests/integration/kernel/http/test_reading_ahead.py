"""Uploads and pastes are received, measured and parsed while others can write."""

from io import BytesIO
from zipfile import ZipFile

import pytest
from flask import Response, request
from sqlalchemy import select

from app.kernel.core.errors import DomainError
from app.kernel.core.read_ahead import reusable
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from tests.support.locked_readers import is_writing

EMPTY_ZIP = b"PK\5\6" + bytes(18)
URLENCODED = "application/x-www-form-urlencoded"


def test_a_reader_runs_once_for_each_request_and_is_caught_under_the_lock(make_app):
    app = make_app()
    calls = []

    @reusable
    def refuse(content):
        calls.append(is_writing())
        with ZipFile(BytesIO(content)):
            raise DomainError("documents.no_file")

    @app.post("/las")
    @requires(PUBLIC)
    def read():
        content = request.files["file"].read()
        db.session().execute(select(1))
        if "ahead" in request.args:
            with db.reading_ahead():
                refuse(content)
        db.session().execute(select(1))
        with pytest.raises(DomainError):
            refuse(content)
        return Response(mimetype="text/plain")

    client = app.test_client()
    assert client.post("/las?ahead", data={"file": (BytesIO(EMPTY_ZIP), "a.zip")}).status_code == 200
    with pytest.raises(AssertionError, match="parses under the write lock"):
        client.post("/las", data={"file": (BytesIO(EMPTY_ZIP), "a.zip")})
    assert calls == [False, True]


@pytest.mark.parametrize(("size", "status"), [(10, 422), (5 * 1024**2, 413)])
def test_a_body_is_received_without_the_lock(office, size, status):
    was_writing = set()

    class Body(BytesIO):
        def read(self, *args):
            was_writing.add(is_writing())
            return super().read(*args)

        def readinto(self, buffer):
            was_writing.add(is_writing())
            return super().readinto(buffer)

    response = office.post("/diarium/nytt", input_stream=Body(b"text=" + b"x" * size), content_type=URLENCODED)

    assert (response.status_code, was_writing) == (status, {False})
    assert ("5 MB för text" in response.words) == (status == 413)
