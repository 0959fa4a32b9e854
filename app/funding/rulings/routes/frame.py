"""The page of the year's frame (rule FRAME)."""

from flask import request

from app.association.register.services.hooks import map_decision_urls
from app.funding.applications.policies import MANAGE_FRAME, SEE_MONEY
from app.funding.applications.routes import pages
from app.funding.rulings.forms import FrameForm
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries import select_granted_years
from app.funding.rulings.services import frame as frame_services
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect


@pages.get("/ram")
@requires(SEE_MONEY)
def frame() -> ViewResponse:
    """Show the frame's remaining room for this year and the next three."""
    year = request.args.get("ar", type=int) or clock.today().year
    frame_row = frame_queries.find_frame(db.session(), year)
    return _render_frame_page(FrameForm(obj=frame_row, year=year, version=frame_row.version_id if frame_row else 0))


@pages.post("/ram")
@requires(MANAGE_FRAME)
def set_frame() -> ViewResponse:
    """Write the frame of a year."""
    form = FrameForm()
    if form.run_on_submit(frame_services.set_frame, year=form.year.data or 0):
        return flash_and_redirect(f"Ramen för {form.year.data} är sparad.", "applications.frame")
    return _render_frame_page(form)


def _render_frame_page(form: FrameForm) -> ViewResponse:
    session = db.session()
    frames = frame_queries.list_frames(session)
    extra_years = {clock.today().year - 1, request.args.get("ar", type=int)}
    years_with_data = {*(frame_row.year for frame_row in frames), *session.scalars(select_granted_years().distinct())}
    frame_years = frame_queries.load_frame_years(session, extra_years=years_with_data & extra_years)
    decided = frame_queries.list_decided_rows(session, [frame_year.year for frame_year in frame_years])
    return form.render(
        "funding/rulings/frame.html",
        frame=frame_years,
        frames=frames,
        decisions=decided,
        places=map_decision_urls(
            session, require_actor(), {decided_row.application.decision_cited for decided_row in decided}
        ),
        may_write=require_actor().may(MANAGE_FRAME),
    )
