"""Registers the pages for personal links (secret URLs), and the jobs that revoke any link found in an uploaded file."""

from flask import Flask

from app.association.personal_links import domain, routes
from app.association.personal_links.services import accounts, link_kinds, revocation
from app.documents.files.services import file_uploaded
from app.kernel.core import errors
from app.kernel.jobs import worker
from app.kernel.ops.upgrade import restored, upgraded


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    link_kinds.subscribe(accounts.list_link_kinds)
    file_uploaded.subscribe(revocation.on_file_uploaded)
    worker.long_jobs.subscribe(revocation.check_next_file)
    # Punctual jobs start at once. After an interrupted upgrade, no personal link works until the files are searched.
    worker.punctual_jobs.add(revocation.check_next_file)
    upgraded.subscribe(revocation.check_waiting_files)
    restored.subscribe(revocation.check_waiting_files)
