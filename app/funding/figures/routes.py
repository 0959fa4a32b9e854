"""The office's pages of breakdowns."""

from dataclasses import replace

from flask import Blueprint, render_template
from wtforms import RadioField
from wtforms.validators import NumberRange, Optional

from app.funding.figures import queries, services
from app.funding.figures.domain.measures import (
    COMMON_WORDS,
    EDIT_BREAKDOWNS,
    LISTING_WORDS,
    UNKNOWN,
    BreakdownChoice,
    Common,
    Listing,
)
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import InlineConflictForm, TextField, WholeNumberField
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect

pages = Blueprint("figures", __name__, url_prefix="/indelningar")
_NEW = {"ny-orsak": Listing.REASON, "ny-remittent": Listing.REFERRER}
_YEAR = [Optional(), NumberRange(2000, 2100, "Skriv året med fyra siffror, till exempel 2026.")]


class BreakdownForm(InlineConflictForm):
    """A breakdown option: a reason for ending, or a referrer."""

    name = TextField("Namn", "Skriv vad alternativet ska heta.", limit=80)
    common = RadioField(
        "Räknas som",
        choices={common.value: label for common, label in COMMON_WORDS.items()},
        description="Gör att åren kan jämföras även när förbundet byter indelning.",
    )
    first_year = WholeNumberField("Första år", _YEAR)
    last_year = WholeNumberField("Sista år", _YEAR)

    def to_choice(self, before: BreakdownChoice) -> BreakdownChoice:
        """Return the breakdown updated with the form's input."""
        return replace(
            before,
            name=self.name.data or "",
            common=Common(self.common.data) if "common" in self else before.common,
            first_year=self.first_year.data,
            last_year=self.last_year.data,
        )


@pages.get("")
@requires(EDIT_BREAKDOWNS)
def index() -> ViewResponse:
    """List the breakdown options that owners choose among in their reports."""
    return render_template(
        "funding/figures/index.html",
        choices=queries.list_breakdown_choices(db.session()),
        new=_NEW,
        listings=LISTING_WORDS,
        classes=COMMON_WORDS,
        fixed=UNKNOWN,
    )


@pages.route("/<key>", methods=GET_POST)
@requires(EDIT_BREAKDOWNS)
def edit(key: str) -> ViewResponse:
    """Add or change a breakdown."""
    choice_by_key = {option.key: option for option in queries.list_breakdown_choices(db.session())}
    choice = BreakdownChoice("", _NEW[key], "") if key in _NEW else db.or_404(choice_by_key.get(key))
    form = BreakdownForm(obj=choice)
    if choice.listing is Listing.REFERRER:
        del form.common
    if form.validate_on_submit() and form.run_service(
        services.save_breakdown, actor=require_actor(), choice=form.to_choice(choice)
    ):
        return flash_and_redirect("Alternativet är sparat.", "figures.index")
    return form.render("funding/figures/edit.html", choice=choice, listing=LISTING_WORDS[choice.listing])
