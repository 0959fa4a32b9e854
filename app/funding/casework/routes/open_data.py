"""What has been granted, as a public page and as open data."""

import json

from flask import Blueprint, Response, render_template, request

from app.association.organisation import queries as organisation
from app.association.register.domain.matters import DecisionCited
from app.association.register.services.hooks import decisions_published
from app.funding.applications import policies
from app.funding.casework.queries import lists
from app.funding.initiatives import routes as initiative_routes
from app.funding.rulings.domain.open_data import CSV_HEAD, Funder, as_360giving, build_csv_row, sum_grants
from app.funding.rulings.queries import open_data as open_data_queries
from app.kernel.database import db
from app.kernel.http.authz import requires
from app.kernel.http.web import download
from app.kernel.text.spreadsheets.table_writer import CSV_MIMETYPE, to_csv

grants = Blueprint("grants", __name__)
_PLACE = "/beviljade-insatser"


@grants.get(_PLACE, endpoint="index")
@requires(policies.READ_PUBLIC)
def granted() -> str:
    """List the granted applications publicly, a year at a time."""
    session = db.session()
    years = open_data_queries.list_grant_years(session)
    requested_year = request.args.get("ar", type=int)
    year = requested_year if requested_year in years else next(iter(years), None)
    rows = open_data_queries.list_public_grants(session, year) if year else []
    cited = {DecisionCited(grant.record_id, grant.paragraph_label) for grant in rows}
    published = {
        key: url for url_by_decision in decisions_published(session, cited) for key, url in url_by_decision.items()
    }
    return render_template(
        "funding/casework/granted.html",
        earlier=lists.has_imported_grants(session),
        rows=rows,
        totals=sum_grants(rows),
        year=year,
        years=years,
        pages=published,
        initiatives=initiative_routes.map_public_links(session, [row.application_id for row in rows]),
    )


@grants.get(f"{_PLACE}.json")
@requires(policies.READ_PUBLIC)
def as_json() -> Response:
    """Send all grants as JSON in the 360Giving format."""
    session = db.session()
    package = as_360giving(open_data_queries.list_public_grants(session), _get_funder())
    body = json.dumps(package, ensure_ascii=False, indent=2)
    return Response(f"{body}\n", mimetype="application/json")


@grants.get(f"{_PLACE}.csv")
@requires(policies.READ_PUBLIC)
def as_table() -> Response:
    """Download all grants as CSV for Excel."""
    funder = _get_funder()
    rows = (build_csv_row(grant, funder) for grant in open_data_queries.list_public_grants(db.session()))
    return download(to_csv(CSV_HEAD, rows), filename="beviljade-insatser.csv", media_type=CSV_MIMETYPE)


def _get_funder() -> Funder:
    association = organisation.get_association(db.session())
    return Funder(association.name, association.organisation_number)
