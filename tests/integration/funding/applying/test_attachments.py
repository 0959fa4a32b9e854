"""Attachments and remarks of an application."""

import io
import zipfile

import pytest

from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import ApplicationFile
from app.funding.applications.queries import list_attachments
from app.funding.applying import queries
from app.funding.applying.services import collaborators, drafts
from app.funding.applying.services.attachments import list_applications
from app.funding.applying.services.drafts import MAX_FILES
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from tests.factories.applications import create_application
from tests.support.people import make_person

PDF = b"%PDF-1.7\n%\xe2\xe3\xcf\xd3\n1 0 obj\nendobj\n%%EOF\n"


@pytest.fixture
def fatima(db_session):
    person = make_person(db_session, "Fatima", "Hadad")
    return Actor(user_id=1, person_id=person.id, name="Fatima Hadad")


@pytest.fixture
def draft(db_session, fatima):
    return drafts.create_draft(db_session, actor=fatima)


def add_attachment(session, actor, application, filename="intyg_2016.pdf", content=PDF, title=""):
    return drafts.add_file(
        session, actor=actor, application_id=application.id, filename=filename, content=content, title=title
    )


def build_docx_with_macros():
    stream = io.BytesIO()
    with zipfile.ZipFile(stream, "w") as packed:
        packed.writestr(
            "[Content_Types].xml",
            '<?xml version="1.0"?><Types xmlns="http://schemas.openxmlformats.org/package/2006/'
            'content-types"><Override PartName="/word/document.xml" ContentType="application/vnd.'
            'openxmlformats-officedocument.wordprocessingml.document.main+xml"/></Types>',
        )
        packed.writestr("word/document.xml", "<x/>")
        packed.writestr("word/vbaProject.bin", b"x")
    return stream.getvalue()


def test_a_file_becomes_an_attachment_with_its_name_or_a_title(db_session, fatima, draft):
    add_attachment(db_session, fatima, draft)
    titled = add_attachment(db_session, fatima, draft, title="Styrelsens intyg")
    db_session.flush()

    assert [attachment.title for attachment in list_attachments(db_session, draft.id)] == [
        "intyg 2016",
        "Styrelsens intyg",
    ]
    assert audit_log.list_entries(db_session, draft)[0].sentence == (
        f"lade till en bilaga (fil {titled.file_version_id})"
    )


@pytest.mark.parametrize(
    ("filename", "content", "code"),
    [
        ("program.exe", b"MZ", "documents.kind_not_allowed"),
        ("brev.docx", build_docx_with_macros(), "documents.macros"),
        ("brev.docm", build_docx_with_macros(), "documents.macros"),
        ("bild.pdf", b"\x89PNG\r\n\x1a\n", "documents.not_what_it_says"),
    ],
)
def test_a_file_of_the_wrong_kind_or_with_macros_is_refused(db_session, fatima, draft, filename, content, code):
    with pytest.raises(DomainError) as refused:
        add_attachment(db_session, fatima, draft, filename, content)

    assert (refused.value.code, refused.value.field) == (code, "file")
    assert list_attachments(db_session, draft.id) == []


def test_number_of_attachments_is_limited(db_session, fatima, draft):
    for number in range(MAX_FILES):
        add_attachment(db_session, fatima, draft, title=f"Bilaga {number}")

    with pytest.raises(DomainError) as refused:
        add_attachment(db_session, fatima, draft)
    assert refused.value.code == "application.too_many_files"


def test_removed_attachment_keeps_its_row(db_session, fatima, draft):
    attachment = add_attachment(db_session, fatima, draft)
    db_session.flush()

    drafts.remove_file(db_session, actor=fatima, application_id=draft.id, file_id=attachment.id)

    assert list_attachments(db_session, draft.id) == []
    assert db_session.get(ApplicationFile, attachment.id).removed_at is not None
    with pytest.raises(NotFound):
        drafts.remove_file(db_session, actor=fatima, application_id=draft.id, file_id=attachment.id)


def test_a_file_of_another_application_does_not_exist(db_session, fatima, draft):
    other = drafts.create_draft(db_session, actor=fatima)
    attachment = add_attachment(db_session, fatima, other)
    db_session.flush()

    with pytest.raises(NotFound):
        queries.get_attachment(db_session, draft.id, attachment.id)


def test_attachments_are_closed_once_the_application_is_sent(db_session, fatima):
    sent = create_application(db_session, state=ApplicationState.SUBMITTED, actor=fatima)

    with pytest.raises(DomainError) as refused:
        add_attachment(db_session, fatima, sent)
    assert refused.value.code == "application.not_writable"


def add_comment(session, actor, application, text="Räcker det?", key="need"):
    return collaborators.add_comment(session, actor=actor, application_id=application.id, key=key, text=text)


def test_comment_is_counted_on_its_section_until_settled(db_session, fatima, draft):
    need_comment = add_comment(db_session, fatima, draft)
    add_comment(db_session, fatima, draft, key="files", text="Vilket intyg?")
    db_session.flush()

    assert [listed_comment.text for listed_comment in queries.list_comments(db_session, draft.id, "need")] == [
        "Räcker det?"
    ]
    assert queries.count_unsettled_comments(db_session, draft.id) == {"files": 1, "need": 1}

    for _ in range(2):
        collaborators.settle_comment(db_session, actor=fatima, application_id=draft.id, comment_id=need_comment.id)
    assert queries.count_unsettled_comments(db_session, draft.id) == {"files": 1}
    sentences = [entry.sentence for entry in audit_log.list_entries(db_session, draft)]
    assert sentences.count("markerade en kommentar från Fatima Hadad som klar") == 1


@pytest.mark.parametrize("text", ["", "  ", "Anna 811228-9874"])
def test_rule_f6_comment_must_have_text_and_no_personnummer(db_session, fatima, draft, text):
    with pytest.raises(DomainError) as refused:
        add_comment(db_session, fatima, draft, text=text)
    assert refused.value.field == "text"


def test_comment_on_unknown_section_or_other_application_is_not_found(db_session, fatima, draft):
    with pytest.raises(NotFound):
        add_comment(db_session, fatima, draft, key="poetry")
    other = drafts.create_draft(db_session, actor=fatima)
    other_comment = add_comment(db_session, fatima, other)
    db_session.flush()
    with pytest.raises(NotFound):
        collaborators.settle_comment(db_session, actor=fatima, application_id=draft.id, comment_id=other_comment.id)


def test_an_application_is_offered_for_a_file_only_to_those_who_may_read_it(db_session, world, fatima):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    actors = (world.actor(world.director, Role.DIRECTOR), fatima)

    assert [len(list_applications(db_session, actor, application.case_id)) for actor in actors] == [1, 0]
