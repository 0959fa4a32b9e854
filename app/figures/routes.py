"""The office's pages of breakdowns."""

from flask import Blueprint, render_template

from app.figures import domain, forms, queries, services
from app.kernel import db
from app.kernel.authz import acting, requires
from app.kernel.web import BOTH, Answer, see_done

pages = Blueprint("figures", __name__, url_prefix="/indelningar")
_NEW = {"ny-orsak": domain.Listing.REASON, "ny-remittent": domain.Listing.REFERRER}


@pages.get("")
@requires(domain.EDIT_BREAKDOWNS)
def index() -> Answer:
    """List what owners choose among."""
    return render_template(
        "figures/index.html",
        choices=queries.choices(db.session()),
        new=_NEW,
        listings=domain.LISTING_WORDS,
        classes=domain.COMMON_WORDS,
        fixed=domain.UNKNOWN,
    )


@pages.route("/<key>", methods=BOTH)
@requires(domain.EDIT_BREAKDOWNS)
def edit(key: str) -> Answer:
    """Add or change a breakdown."""
    known = {one.key: one for one in queries.choices(db.session())}
    found = domain.Choice("", _NEW[key], "") if key in _NEW else db.required(known.get(key))
    form = forms.BreakdownForm(obj=found)
    if found.listing is domain.Listing.REFERRER:
        del form.common
    if form.validate_on_submit() and form.does(
        services.save_breakdown, actor=acting(), choice=form.choice(found)
    ):
        return see_done("Alternativet är sparat.", "figures.index")
    return form.rendered(
        "figures/edit.html", choice=found, listing=domain.LISTING_WORDS[found.listing]
    )
