"""Every printed value was typed, follows from stored facts, is a standing wording, or is marked as assumed."""

import io
import re
import zipfile
from dataclasses import replace

import pytest
from lxml import etree
from sqlalchemy import select

from app.documents.files.models import Document, FileVersion
from app.documents.files.services.templates import read_delivered_template
from app.documents.kinds.applications import BESLUTSMEDDELANDE, OVERENSKOMMELSE
from app.documents.kinds.fields import optional
from app.documents.kinds.meetings import KALLELSE, PROTOKOLL
from app.documents.word.vocabulary import Group, Rows, as_items, as_text, is_empty
from app.funding.agreements import documents as agreement_documents
from app.kernel.database.storage import get_storage
from app.meetings.agenda.queries.summons import sent_papers
from tests.integration.documents.kinds.tracing.origins import ORIGINS
from tests.integration.documents.kinds.tracing.play import FIRST, SECOND, Play
from tests.support.paper import list_notes

KINDS = (KALLELSE, PROTOKOLL, BESLUTSMEDDELANDE, OVERENSKOMMELSE)
WORD = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"


def list_undeclared(kind):
    fields = {path for path, entry in kind.vocabulary.paths.items() if not isinstance(entry, (Group, Rows))}
    return sorted(fields ^ ORIGINS[kind.name].keys())


def iter_values(entries, data, prefix=""):
    for name, entry in entries.items():
        value = data.get(name)
        if isinstance(entry, (Group, Rows)):
            for row in as_items(value):
                yield from iter_values(entry.entries, row, f"{prefix}{name}.")
        elif not is_empty(value):
            yield prefix + name, as_text(value)


def match_any(texts):
    return f"(?:{'|'.join(map(re.escape, texts))})"


def is_traced(value, origin, typed, notes):
    match = re.fullmatch(origin.pattern.replace("<typed>", match_any(typed)), " ".join(value.split()))
    if not match or not origin.note:
        return bool(match)
    questions = [note for note in notes if note.kind in {"assumed", "remark"} and re.match(origin.note, note.key)]
    return set(match.groups() or [match[0]]) <= {words for note in questions for words in note.marked}


def list_paragraphs(docx):
    """List the text of each paragraph in the body, the headers, the footers and the notes."""
    with zipfile.ZipFile(io.BytesIO(docx)) as parts:
        roots = [etree.fromstring(parts.read(name)) for name in parts.namelist() if re.match(r"word/\w+\.xml", name)]
    paragraphs = (paragraph for root in roots for paragraph in root.iter(f"{WORD}p"))
    return [text for paragraph in paragraphs if (text := read_text(paragraph).strip())]


def read_text(paragraph):
    nodes = paragraph.iter(f"{WORD}t", f"{WORD}noBreakHyphen")
    return "".join(node.text or "" if node.tag == f"{WORD}t" else "-" for node in nodes)


def squeeze(text):
    return "".join(text.split())


def list_foreign_paragraphs(kind, values, docx):
    """List the paragraphs that are not one of the template's, with its fields' own values filled in."""

    def match_field(path):
        texts = [value for each, value in values if each == path]
        parts = (part for text in texts for part in (text, *re.split(r"[\t\n]", text)))  # lines, and a table's cells
        return match_any(map(squeeze, parts)) + "?"

    patterns = [r"Låstversion\d·Kontrollkod\w{4}-\w{4}", "§§1–7"]  # the engine's own lines
    for paragraph in list_paragraphs(read_delivered_template(kind)):
        pieces = re.split(r"{{(.*?)}}", squeeze(paragraph))
        patterns.append("".join(match_field(text) if n % 2 else re.escape(text) for n, text in enumerate(pieces)))
    return [text for text in list_paragraphs(docx) if not any(re.fullmatch(each, squeeze(text)) for each in patterns)]


def read_file(session, kind):
    """Return the values and the Word file that the final step stored."""
    query = select(FileVersion).join(Document).where(Document.kind == kind.name).order_by(FileVersion.id)
    version = session.scalars(query).first()
    return list(iter_values(kind.fields, kind.complete(version.data))), get_storage().get(version.sha256)


def list_untraced(session, play):
    untraced = []
    for kind in KINDS:
        values, docx = read_file(session, kind)
        notes = list_notes(play.pages[kind.name])
        for path, value in values:
            if not any(is_traced(value, origin, play.typed, notes) for origin in ORIGINS[kind.name][path]):
                untraced.append((kind.name, path, value))
        untraced += [(kind.name, "Word file", text) for text in list_foreign_paragraphs(kind, values, docx)]
    return untraced


@pytest.fixture
def play(new_client, clock, outbox):
    play = Play(new_client, clock, outbox)
    play.found_association()
    return play


@pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.name)
def test_every_field_has_a_declared_origin(kind):
    assert list_undeclared(kind) == []
    assert list_undeclared(replace(kind, fields={**kind.fields, "ny": optional("Ett nytt fält.")})) == ["ny"]


@pytest.mark.thorough(reason="it traces every value in every kind of document")
def test_every_printed_value_is_traced_and_a_second_meeting_asks_little(play, db_session):
    play.hold_meeting(**FIRST)
    assert list_untraced(db_session, play) == []

    play.hold_meeting(**SECOND)

    assert play.questions == ["closed_at", "attendance"]  # at most three


@pytest.mark.thorough(reason="it traces every value in every kind of document")
def test_a_planted_default_and_a_lost_mark_are_found(play, db_session, monkeypatch):
    format_time_and_place = sent_papers.format_time_and_place
    monkeypatch.setattr(
        sent_papers,
        "format_time_and_place",
        lambda meeting: {**format_time_and_place(meeting), "detaljer": "Kaffe serveras."},
    )
    monkeypatch.setattr(agreement_documents, "_describe_earlier_agreement", lambda *_: "Förra årets insats.")
    play.hold_meeting(**FIRST)
    play.pages["kallelse"] = play.pages["kallelse"].replace('data-marks="convener:', 'data-marks="lost:')

    assert list_untraced(db_session, play) == [
        ("kallelse", "tid.detaljer", "Kaffe serveras."),
        ("kallelse", "sammankallande", "Bengt Alvik, ordförande"),
        ("overenskommelse", "forlanger", "Förra årets insats."),
    ]
    values, docx = read_file(db_session, KALLELSE)
    declared = [(path, value) for path, value in values if path != "tid.detaljer"]
    assert list_foreign_paragraphs(KALLELSE, declared, docx) == ["UpplysningarKaffe serveras."]
