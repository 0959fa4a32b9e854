"""The style page: every component in every state, and whole pages made of them.

Registered only in developer mode; reads and writes nothing.
"""

from types import SimpleNamespace
from typing import Any

import wtforms
from flask import Blueprint, abort, render_template, request
from flask_wtf.file import FileField
from werkzeug.datastructures import MultiDict
from wtforms.validators import Optional

from app.devtools import style_examples
from app.kernel.http import web
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.forms import (
    DateField,
    Form,
    LongTextField,
    MoneyField,
    ReauthForm,
    TextField,
    TimeField,
    VersionField,
    WholeNumberField,
)

blueprint = Blueprint("style_guide", __name__, url_prefix="/stilguide")

_BODIES = {"styrelsen": "Styrelsen", "lsg": "LSG"}
_MODES = {"plats": "På plats", "distans": "På distans", "blandat": "På plats och på distans"}
_RECEIVERS = {"sokande": "Medlefors folkhögskola", "af": "Arbetsförmedlingen", "fk": "Försäkringskassan"}
_PAGES = {
    "sammantrade": "meeting",
    "protokoll": "minutes",
    "anslagstavla": "notice_board",
    "konflikt": "conflict",
    "fraga": "confirm",
    "underskrift": "signing",
}


class ClauseRow(wtforms.Form):
    """One att-sats with the id of its row."""

    id = wtforms.HiddenField()
    text = LongTextField("Att-sats", "Skriv vad som ska beslutas, eller ta bort raden.", plain="clause")


class ExampleForm(Form):
    """One field of each kind."""

    heading = TextField(
        "Rubrik", "Skriv en rubrik för ärendet.", description="Så kort att den ryms på en rad i dagordningen."
    )
    body = wtforms.SelectField("Organ", choices=_BODIES)
    day = DateField("Datum", "Välj vilken dag ni ska träffas.")
    starts_at = TimeField("Börjar", "Skriv när sammanträdet börjar.")
    ends_at = TimeField("Slutar")
    amount = MoneyField("Belopp", [Optional()], description="Hela kronor, till exempel 600 000.")
    copies = WholeNumberField("Antal exemplar", [Optional()])
    background = LongTextField(
        "Bakgrund", plain="statement", description="Skrivs i kallelsen under rubriken. Fältet växer med texten."
    )
    mode = wtforms.RadioField("Så hålls sammanträdet", choices=_MODES)
    receivers = wtforms.SelectMultipleField("Protokollsutdrag till", choices=_RECEIVERS)
    confidential = wtforms.BooleanField(
        "Innehåller uppgifter som kan omfattas av sekretess", description="Ärendet visas då inte på den publika sidan."
    )
    annex = FileField("Bilaga", [Optional()], description="Word, PDF eller Excel, högst 25 MB.")
    password = wtforms.PasswordField("Lösenord", description="Minst tolv tecken.")
    clauses = wtforms.FieldList(wtforms.FormField(ClauseRow), label="Beslut")
    version = VersionField()


@blueprint.get("/")
@requires(PUBLIC)
def index() -> str:
    """Show every component."""
    invalid_form = _build_form(style_examples.WRONG, prefix="fel-")
    invalid_form.validate()
    return render_template(
        "devtools/stilguide.html",
        examples=style_examples,
        filled=_build_form(style_examples.FILLED, prefix=""),
        invalid_form=invalid_form,
        listed=_build_form([("body", "styrelsen")], prefix="lista-"),
        pages=_PAGES,
    )


@blueprint.post("/")
@requires(PUBLIC)
def nothing() -> web.ViewResponse:
    """Accept any style guide form, store nothing, and respond as a real page would."""
    if "order" in request.form:
        return "", 204
    if web.wants_json():
        return web.autosave_ok(version=request.form.get("version", default=0, type=int) + 1)
    return index()


@blueprint.route("/<page>", methods=web.GET_POST)
@requires(PUBLIC)
def whole_page(page: str) -> str:
    """Show one of the whole pages that are made of the components."""
    if page not in _PAGES:
        abort(404)
    return render_template(
        f"devtools/{_PAGES[page]}.html",
        examples=style_examples,
        form=_build_form(style_examples.FILLED, prefix=""),
        strong=ReauthForm(formdata=None, prefix="stark-", meta={"csrf": False}),
        actor=SimpleNamespace(name="Karin Öberg", user_id=0),
        conflict=style_examples.CONFLICT,
    )


@blueprint.get("/fel/<code>")
@requires(PUBLIC)
def error_page(code: str) -> str:
    """Show an error page with example context."""
    if code not in style_examples.ERRORS:
        abort(404)
    return render_template(f"errors/{code}.html", **style_examples.ERRORS[code])


def _build_form(values: list[tuple[str, str]], *, prefix: str) -> ExampleForm:
    form_data: MultiDict[str, Any] = MultiDict((prefix + name, value) for name, value in values)
    return ExampleForm(formdata=form_data, prefix=prefix, meta={"csrf": False})
