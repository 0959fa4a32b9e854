"""The table that writes and reads files: what a model has comes along by itself."""

import json
from dataclasses import replace

import pytest
from sqlalchemy import ForeignKey, UniqueConstraint, create_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

from app.kernel.database.exchange.formats import FilePart, Format, Omitted
from app.kernel.database.exchange.json_schema import build_schema
from app.kernel.database.exchange.transfer import Importer, export_file, parse_file
from app.kernel.text.json_files import ImportRefused


class SampleBase(DeclarativeBase):
    """Models of this test's own."""


class Letter(SampleBase):
    """A letter."""

    __tablename__ = "letter"
    id: Mapped[int] = mapped_column(primary_key=True)
    subject: Mapped[str]
    remark: Mapped[str] = mapped_column(default="ingen")  # a column that came later
    secret: Mapped[str] = mapped_column(default="")


class Copy(SampleBase):
    """Who gets a copy."""

    __tablename__ = "copy"
    __table_args__ = (UniqueConstraint("letter_id", "name"),)
    id: Mapped[int] = mapped_column(primary_key=True)
    letter_id: Mapped[int] = mapped_column(ForeignKey("letter.id"))
    name: Mapped[str]


class Stamp(SampleBase):
    """Points at a letter that its file cannot name."""

    __tablename__ = "stamp"
    id: Mapped[int] = mapped_column(primary_key=True)
    on_id: Mapped[int] = mapped_column(ForeignKey("letter.id"))


LETTER = Format(
    name="letter",
    noun="brevet",
    title="Letter",
    about="",
    key="letter",
    root=FilePart(model=Letter, omitted={"secret": Omitted("stays here")}),
    parts={"copies": FilePart(model=Copy, parent="letter_id")},
    links={},
    lists=(),
    later={"copies": 2},
)


@pytest.fixture
def session():
    engine = create_engine("sqlite://")
    SampleBase.metadata.create_all(engine)
    with Session(engine) as opened:
        yield opened


def save_row(session, row: Letter) -> Letter:
    session.add(row)
    session.flush()
    return row


def get_import_error(session, **changes) -> str:
    document = {"format": "letter", "letter": {"subject": "Hej"}, **changes}
    with pytest.raises(ImportRefused) as refused:
        parse_file(session, LETTER, json.dumps(document).encode())
    return str(refused.value)


def test_every_column_is_written_but_what_has_a_reason(session):
    row = save_row(session, Letter(subject="Hej", remark="Läs", secret="kod"))

    assert json.loads(export_file(session, LETTER, row)) == {
        "format": "letter",
        "letter": {"remark": "Läs", "subject": "Hej"},
        "version": 2,
    }


def test_missing_columns_get_their_defaults(session):
    content = b'{"format": "letter", "letter": {"subject": "Hej"}}'

    imported = Importer(session, None, LETTER, parse_file(session, LETTER, content)).run()

    assert (imported.subject, imported.remark, imported.secret) == ("Hej", "ingen", "")


def test_a_part_that_came_later_is_written_when_it_has_rows(session):
    row = save_row(session, Letter(subject="Hej"))
    save_row(session, Copy(letter_id=row.id, name="Åsa"))

    document = json.loads(export_file(session, LETTER, row))

    assert (document["version"], document["copies"]) == (2, [{"name": "Åsa"}])


NEWER = replace(
    LETTER,
    root=FilePart(model=Letter, parts={"copies": FilePart(model=Copy, parent="letter_id")}),
    parts={},
    later={"copies": 2, "letter.remark": 2},
)


@pytest.mark.parametrize(
    ("remark", "expected_fields"), [("ingen", {}), ("", {"remark": ""}), ("Läs", {"remark": "Läs"})]
)
def test_a_later_column_is_left_out_only_where_its_absence_means_the_same(session, remark, expected_fields):
    row = save_row(session, Letter(subject="Hej", remark=remark))

    content = export_file(session, NEWER, row)

    document = json.loads(content)
    assert document["version"] == 2
    assert document["letter"] == {"subject": "Hej", "secret": ""} | expected_fields
    assert Importer(session, None, NEWER, parse_file(session, NEWER, content)).run().remark == remark


def test_a_list_within_a_row_may_come_later_too(session):
    older = b'{"format": "letter", "letter": {"subject": "Hej"}}'

    assert parse_file(session, NEWER, older)["letter"]["copies"] == []


@pytest.mark.parametrize(
    ("changes", "expected_error"),
    [
        ({"version": 3}, "$.version: väntade 2, fann 3. Filen är skriven av en nyare Klubba."),
        ({"format": "song", "letter": {}}, '$.format: väntade "letter", fann "song". Läs in filen'),
        ({"letter": {}}, "$.letter: väntade subject, som saknas."),
        ({"letter": {"subject": 1}}, "$.letter.subject: väntade text, fann 1."),
        ({"letter": {"subject": "Hej", "secret": "x"}}, "$.letter: väntade inte secret."),
        ({"copies": [{"name": "A"}, {"name": "A"}]}, "$.copies[1].name: raden finns redan i"),
    ],
)
def test_import_error_gives_the_json_path(session, changes, expected_error):
    assert get_import_error(session, **changes).startswith(expected_error)


def test_a_column_that_the_file_cannot_name_is_no_silent_loss():
    stamps = Format(
        name="stamp", noun="", title="", about="", key="stamp", root=FilePart(model=Stamp),
        parts={},
        links={}, lists=(),
    )  # fmt: skip

    with pytest.raises(LookupError, match=r"stamp.on_id points at letter"):
        build_schema(stamps)
