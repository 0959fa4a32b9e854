"""The page of the year's frame (rule FRAME)."""

from flask import request

from app.association.register.services import map_decision_urls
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
    row = frame_queries.frame_of(db.session(), year)
    return _page(FrameForm(obj=row, year=year, version=row.version_id if row else 0))


@pages.post("/ram")
@requires(MANAGE_FRAME)
def set_frame() -> ViewResponse:
    """Write the frame of a year."""
    form = FrameForm()
    if form.run_on_submit(frame_services.set_frame, year=form.year.data or 0):
        return flash_and_redirect(f"Ramen för {form.year.data} är sparad.", "applications.frame")
    return _page(form)


def _page(form: FrameForm) -> ViewResponse:
    session = db.session()
    frames = frame_queries.frames(session)
    looked_at = {clock.today().year - 1, request.args.get("ar", type=int)}
    known = {*(one.year for one in frames), *session.scalars(select_granted_years().distinct())}
    years = frame_queries.room(session, also=known & looked_at)
    decided = frame_queries.decided_for(session, [one.year for one in years])
    return form.render(
        "funding/rulings/frame.html",
        frame=years,
        frames=frames,
        decisions=decided,
        places=map_decision_urls(
            session, require_actor(), {one.application.decision_cited for one in decided}
        ),
        may_write=require_actor().may(MANAGE_FRAME),
    )
