"""Which stored files are secret, and when a door gets an approval (rule O3)."""

from functools import partial

import pytest

from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.documents.files import services as files
from app.documents.screening.services import approve_findings
from app.documents.secrecy import queries
from app.documents.secrecy.services import drop_kept_mark, keep_secret
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import scan_text
from tests.factories import board

PROVISION = "21 kap. 1 § OSL"


@pytest.fixture
def store(db_session, director):
    def store(text, kind="bilaga", **values):
        names = {"kind": kind, "title": "Brev", "filename": "brev.txt", "media_type": "text/plain"}
        return files.store(db_session, actor=director, content=text.encode(), **names, **values)

    return store


def test_a_kept_mark_covers_the_same_bytes_wherever_they_are_stored(db_session, store):
    kept = store("Lön")
    twin = store("Lön")
    other = store("Hyra")

    keep_secret(db_session, [kept.id], PROVISION)

    assert queries.list_secret_files(db_session, [twin.sha256, other.sha256]) == {twin.sha256}


def test_klubbas_own_files_and_typed_text_may_not_mention_a_marked_application(db_session, world, director, store):
    application = board.create_ready_application(db_session, world)
    words = f"Om {application.name}"
    document = store("1", data={"avsnitt": [{"text": words}]})
    message = store(words, kind="meddelande")
    checksums = [file.sha256 for file in (document, message, store("2", data={"text": "Om hyran"}))]
    check = partial(check_typed_text, db_session, document, text=words)
    assert (queries.list_secret_files(db_session, checksums), check()) == (set(), None)

    mark = Confidentiality(PROVISION, "Förbundet", clock.today())
    register_marks.mark_case(db_session, actor=director, case_id=application.case_id, mark=mark)

    assert queries.list_secret_files(db_session, checksums) == {document.sha256, message.sha256}
    with pytest.raises(DomainError) as refusal:
        check()
    assert refusal.value.code == "outgoing.needs_review"


def test_an_approval_needs_a_reason_for_the_secrecy_itself(db_session, director, store):
    file = store("Lön")
    keep_secret(db_session, [file.id], PROVISION)
    secret = queries.list_findings(db_session, [file.sha256], place="request:1", where="Handlingen")
    number = list(scan_text("121212-1212", place="request:1", where="Handlingen"))

    approve_findings(db_session, actor=director, findings=number, reason="Det är hennes eget.")
    assert [queries.find_approval(db_session, findings) for findings in (number, secret + number)] == [None, None]

    approve_findings(db_session, actor=director, findings=secret, reason="Hon har samtyckt.")
    assert queries.find_approval(db_session, secret + number).provisions == (PROVISION,)


def test_a_kept_mark_is_dropped_only_from_the_file_that_has_it(db_session, store):
    kept = store("Lön")
    twin = store("Lön")
    keep_secret(db_session, [kept.id], PROVISION)

    assert not drop_kept_mark(db_session, twin.id)
    assert queries.list_secret_files(db_session, [kept.sha256]) == {kept.sha256}
    assert drop_kept_mark(db_session, kept.id)
    assert queries.list_secret_files(db_session, [kept.sha256]) == set()
