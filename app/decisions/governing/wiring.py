"""Registers the package for governing documents (styrdokument) with the application."""

from flask import Flask

from app.association.register.services import hooks as register_hooks
from app.association.register.services.readers import exposures
from app.decisions.governing import domain, queries, routes
from app.decisions.governing.services import adopted_wording, document_edits, matter
from app.documents.screening.queries import outgoing_files
from app.kernel.core import errors
from app.meetings.agenda.services.annexes.annex_files import annex_leaving
from app.meetings.agenda.services.items.agenda import case_returned


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    # A proposed version is a matter for the board, and reaches an agenda through the document's case.
    register_hooks.matter_of_case.subscribe(matter.find_governing_matter)
    register_hooks.matters_waiting.subscribe(matter.list_waiting_matters)
    register_hooks.case_panels.subscribe(routes.build_case_panel)
    annex_leaving.subscribe(adopted_wording.refuse_removal)  # the proposed file must stay an annex of its agenda item
    exposures.subscribe(document_edits.list_exposures)  # where people outside the office can read a file
    outgoing_files.subscribe(queries.select_public_file_ids)  # files to screen for sensitive data
    case_returned.subscribe(document_edits.follow_replaced_proposal)  # when a cancelled meeting is reinstated
