"""Pages of the årsredovisning, the delårsrapport and the verksamhetsplan."""

from flask import Blueprint

from app.reporting.annual_report.domain.states import KIND_PATHS

pages = Blueprint("annual_report", __name__)

YEAR_SEGMENT = "<int(min=2000, max=2100):year>"
KIND_SEGMENT = f"<any({', '.join(KIND_PATHS.values())}):name>"
DOCUMENT_PATH = f"/aret/{YEAR_SEGMENT}/{KIND_SEGMENT}"
KINDS_BY_SLUG = {name: kind for kind, name in KIND_PATHS.items()}
