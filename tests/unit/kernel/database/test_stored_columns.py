"""The backup and the nightly sweep know every stored file that is in use. The sweep would remove one that is missed."""

import re

from app import PACKAGES
from app.config import ROOT
from app.kernel.database.storage import FILE_REFERENCE
from app.kernel.ops import schema

# Checksums of rows, of what a file was made from, and of bytes that a file version also names.
OTHERS = {
    "application_submission.sha256",
    "attestation.sha256",
    "audit_check.seal_sha256",
    "audit_entry.text_sha256",
    "audit_seal.previous_sha256",
    "audit_seal.sha256",
    "book.sha256",
    "correction.sha256",
    "correction_proposal.sha256",
    "erased_row.sha256_after",
    "erased_row.sha256_before",
    "file_look.sha256",
    "minutes_version.sha256",
    "pdf_copy.source_sha256",
    "pending_cleanup.sha256",
    "per_capsulam_answer.frozen_sha256",
    "per_capsulam_decision.frozen_sha256",
    "published_version.sha256",
    "unchecked_post.sha256",
    "year_document.figures_sha256",
    "year_signature.sha256",
}

# Each module that stores a file, and the column that keeps its hash.
WRITERS = {
    "association/inbox/services/new_messages.py": "inbox_message.sha256",
    "association/register/exchange.py": "file_version.sha256",
    "documents/files/services/copies.py": "pdf_copy.pdf_sha256",
    "documents/files/services/erasure.py": "file_version.sha256",
    "documents/files/services/versions.py": "file_version.sha256",
}
# The storage itself, the restore, which has a lock of its own, and a ``put`` of something else.
NOT_WRITERS = {"kernel/database/storage.py", "kernel/ops/backup.py", "association/organisation/services/departures.py"}


def test_a_file_is_stored_only_under_the_lock_and_for_a_marked_column():
    calls = []
    for path in (ROOT / "app").rglob("*.py"):
        module = str(path.relative_to(ROOT / "app"))
        if module not in NOT_WRITERS:
            receivers = re.findall(r"(\S*)\.(?:put|put_file|write_unverified)\b", path.read_text("utf-8"))
            calls += [(module, receiver.partition("(")[0]) for receiver in receivers]
    tables = schema.load_metadata(PACKAGES).tables.values()
    marked = {str(column) for table in tables for column in table.columns if column.info.get(FILE_REFERENCE)}

    assert sorted(calls) == [(module, "lock_storage") for module in sorted(WRITERS)], (
        "store with lock_storage(session).put, in the transaction of the row, and name its column in WRITERS"
    )
    assert marked == {*WRITERS.values(), "outbox_message.attachments"}


def test_every_column_with_a_checksum_says_whether_it_names_a_stored_file():
    columns = [
        column
        for table in schema.load_metadata(PACKAGES).tables.values()
        for column in table.columns
        if "sha256" in column.name and not column.info.get(FILE_REFERENCE)
    ]

    assert {f"{column.table.name}.{column.name}" for column in columns} == OTHERS, (
        "mark the column with FILE_REFERENCE (app/kernel/database/storage.py), or name it here"
    )
