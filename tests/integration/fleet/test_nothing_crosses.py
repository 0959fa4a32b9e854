"""Two associations in one process never show each other's words.

Both are the demonstration, so they have the same ids, dates and link codes: a cache with such a
key would mix them up. Their texts and Word templates are marked with different words.
"""

import io
import re
import sqlite3
import zipfile
from contextlib import closing, suppress
from email import message_from_bytes, policy

import docx
import pytest
from werkzeug.test import Client

from app.devtools import seed_people
from app.devtools.bench import crawl
from app.documents.files.services import templates
from app.documents.kinds import KINDS
from app.kernel.database import db
from app.kernel.http import warm_up
from app.kernel.jobs import worker
from app.kernel.mail.transport import create_mailer
from app.kernel.ops import schema
from tests.support import demonstration

MARKERS = {"a": "Lingonris", "b": "Hjortronmyr"}
TEXT_COLUMNS = {"name", "family_name", "heading", "title", "place", "background", "text", "intro"}

pytestmark = pytest.mark.slow


def mark_texts(file, marker):
    with closing(sqlite3.connect(file)) as connection, connection:
        triggers = connection.execute("SELECT name, sql FROM sqlite_master WHERE type = 'trigger'")
        guards = [(name, sql) for name, sql in triggers if "RAISE" in sql]
        for name, _ in guards:
            connection.execute(f"DROP TRIGGER {name}")
        for table in db.Base.metadata.tables.values():
            for column in TEXT_COLUMNS & set(table.columns.keys()):
                is_text = table.c[column].type.python_type is str
                if is_text and not table.c[column].primary_key:
                    with suppress(sqlite3.IntegrityError):
                        change = f"{column} = {column} || ' {marker}' WHERE {column} != ''"
                        connection.execute(f'UPDATE "{table.name}" SET {change}')
        for _, sql in guards:
            connection.execute(sql)
        connection.execute("CREATE TABLE IF NOT EXISTS alembic_version (version_num TEXT)")
        connection.execute("INSERT INTO alembic_version VALUES (?)", [schema.head_revision()])
        return [code for (code,) in connection.execute("SELECT code FROM survey_invitation")]


def mark_template(home, marker):
    kind = KINDS["kallelse"]
    template = docx.Document(io.BytesIO(templates.read_delivered_template(kind)))
    template.add_paragraph(f"Mall{marker}")
    (home / "docs_templates" / kind.template).parent.mkdir(parents=True)
    template.save(home / "docs_templates" / kind.template)


def extract_text(content):
    if not content.startswith(b"PK"):
        return content.decode(errors="replace")
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return " ".join(extract_text(archive.read(name)) for name in archive.namelist())


class Visitor:
    """The förbundschef of one association, who remembers the words of every response."""

    def __init__(self, dispatcher, name):
        self.client, self.base_url = Client(dispatcher), f"http://{name}.localhost:9"
        self.words = {}
        email = seed_people.OFFICE[0].email
        self.send("/logga-in/glomt-losenord", email=email)
        self.send("/logga-in", email=email, password=seed_people.PASSWORD)

    def get(self, path, **options):
        response = self.client.get(path, base_url=self.base_url, **options)
        self.words[path] = f"{response.headers} {extract_text(response.data)}"
        return response

    def send(self, path, **fields):
        token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', self.get(path).text)[1]
        form = {"csrf_token": token, **fields}
        assert self.client.post(path, base_url=self.base_url, data=form).status_code in {200, 303}


def list_crossings(visitor, fleet, other):
    foreign = (MARKERS[other], f"//{other}.localhost", str(fleet.homes / other))
    return [place for place, text in visitor.words.items() if any(w in text for w in foreign)]


def test_no_page_file_or_email_has_the_other_associations_words(demonstrated, fleet, serve):
    for name, marker in MARKERS.items():
        home = fleet.write(name)
        (home / "files").mkdir()
        demonstration.install_demo(demonstrated, home / "klubba.sqlite3", home / "files")
        codes = mark_texts(home / "klubba.sqlite3", marker)
        mark_template(home, marker)
    dispatcher = serve()
    warm_up.share_templates(list(dispatcher.apps.values()))
    visitors = {name: Visitor(dispatcher, name) for name in MARKERS}

    paths = [cost.path for cost in crawl.crawl(dispatcher.apps["a"], visitors["a"], 0, 1)]
    for path in paths:
        visitors["b"].get(path)
    for path in [*(f"/svara/{code}" for code in codes), "/sok?q=styrelsen"]:
        for visitor in visitors.values():
            visitor.get(path)
    for name, app in dispatcher.apps.items():
        settings = app.extensions["settings"]
        with app.app_context():
            for task in worker.periodic_tasks:
                worker.run_in_transaction(task)
            worker.deliver_due_mail(settings, create_mailer(settings))
        for file in (settings.home / "mail").glob("*.eml"):
            message = message_from_bytes(file.read_bytes(), policy=policy.default)
            parts = [extract_text(part.get_payload(decode=True) or b"") for part in message.walk()]
            visitors[name].words[file.name] = " ".join([*map(str, message.values()), *parts])

    for name, other in ("ab", "ba"):
        words = visitors[name].words
        assert list_crossings(visitors[name], fleet, other) == []
        marked = [place for place, text in words.items() if MARKERS[name] in text]
        assert len(marked) > 200
        assert any(place.endswith(".eml") for place in marked)
        assert any(place.startswith("/svara/") for place in marked)
        assert any(f"Mall{MARKERS[name]}" in text for text in words.values())

    cookie = visitors["a"].client.get_cookie("klubba", domain="a.localhost")
    visitors["b"].client.set_cookie("klubba", cookie.value, domain="b.localhost")
    assert visitors["b"].get("/oversikt").location.startswith("/logga-in")

    # A planted fault: b's login page is rendered by a's application, as a shared cache would do.
    visitors["b"].client = dispatcher.apps["a"].test_client()
    visitors["b"].get("/logga-in")
    assert list_crossings(visitors["b"], fleet, "a") == ["/logga-in"]
