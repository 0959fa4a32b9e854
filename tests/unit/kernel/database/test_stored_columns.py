"""A backup finds the files of every package: no column with a checksum is left undecided."""

from __future__ import annotations

from app import PACKAGES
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


def test_every_column_with_a_checksum_says_whether_it_names_a_stored_file():
    columns = [
        column
        for table in schema.load_metadata(PACKAGES).tables.values()
        for column in table.columns
        if "sha256" in column.name and not column.info.get(FILE_REFERENCE)
    ]

    assert {f"{column.table.name}.{column.name}" for column in columns} == OTHERS, (
        "mark the column with NAMES_FILES (app/kernel/database/storage.py), or name it here"
    )
