"""The fields of a ruling in the form of a decision between meetings. They follow the chosen case."""

from dataclasses import replace
from http import HTTPStatus
from typing import Any

from flask import render_template, request
from werkzeug.datastructures import MultiDict
from wtforms import BooleanField

from app.association.register.domain.authority import DelegateRuling
from app.association.register.domain.rulings import MatterRuling, TermType, Verdict
from app.decisions.matters.services.between_meetings import (
    Review,
    find_delegate_ruling,
    list_case_warnings,
    name_settled_matter,
    review_ruling,
)
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse
from app.meetings.minutes.forms.rulings import NO_RULING, SETTLING, RulingFields
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX

_UNCHANGED = f"{FIELD_PREFIX}unchanged"


def build_form[F: Form](
    form_class: type[F],
    data: dict[str, Any],
    stored: MatterRuling | None = None,
    *,
    leaves_matter: bool = False,
    may_correct: bool = False,
    **options: Any,
) -> F:
    """Build a form that has ``case_id``, with the fields of a ruling if that case awaits one.

    With ``may_correct``, a delegate's ruling in effect gets them too. Any other settled matter gets a question.
    """
    session = db.session()
    is_post = request.method == "POST"
    case_id = request.form.get("case_id", type=int) if is_post else data.get("case_id")
    matter = find_matter(session, case_id) if case_id else None
    corrected = find_delegate_ruling(matter) if may_correct else None
    if case_id != data.get("case_id"):
        stored, leaves_matter = None, False
    was_shown = is_post and request.form.get("ruled_case_id", type=int) == case_id
    if is_post and not was_shown:
        # What was entered about another case must not become the ruling on this one.
        pairs = request.form.items(multi=True)
        options["formdata"] = MultiDict(pair for pair in pairs if not pair[0].startswith(FIELD_PREFIX))
    if matter is None or not (matter.is_undecided or corrected):
        title = name_settled_matter(session, case_id)
        if not title:
            return form_class(data=data, **options)
        question = {_UNCHANGED: BooleanField(f"Beslutet ändrar ingenting om {title}"), "ruled_case_id": case_id}
        return form_class.with_fields(question, data=data | {_UNCHANGED: leaves_matter}, **options)
    fields = _build_fields(matter, stored, corrected)
    values = (fields if leaves_matter else replace(fields, no_ruling="")).data
    is_stored = stored is not None or leaves_matter
    attributes = fields.fields | {
        "ruled_case_id": case_id,
        "is_ruling_new": is_post and not was_shown,
        "corrected": corrected,
    }
    form = form_class.with_fields(attributes, data=data | values if is_stored else data, **options)
    if not (was_shown or is_stored):  # The proposal is only offered: as data, it would count as stored.
        for name, value in values.items():
            form[name].data = value
    return form


def _build_fields(matter: Matter, stored: MatterRuling | None, corrected: DelegateRuling | None) -> RulingFields:
    if corrected:
        base = corrected.ruling
        return RulingFields(
            matter, clock.today(), stored, base=base, verdicts=(base.verdict,), no_ruling="Ändrar inte beslutet"
        )
    proposed = matter.find_proposed_ruling()
    return RulingFields(matter, clock.today(), stored, proposed, verdicts=SETTLING, no_ruling="Avgör inte ärendet")


def is_complete(form: Form) -> bool:
    """Tell whether the form has shown all its fields. If not, those of the ruling are its next step."""
    return not getattr(form, "is_ruling_new", False)


def hold_for_warnings(form: Form) -> bool:
    """Hold back a decision whose page was shown before its case was chosen, if that case has warnings."""
    shown_id = request.form.get("warned_case_id", type=int)
    is_held = shown_id is not None and shown_id != form.case_id.data and bool(_list_warnings(form))
    form.is_held_for_warnings = is_held
    return is_held


def _list_warnings(form: Form, decider_id: int | None = None) -> list[str]:
    case_id = form.case_id.data
    return list_case_warnings(db.session(), case_id, only_person_id=decider_id) if case_id else []


def render_form(form: Form, template: str, *, decider_id: int | None = None, **context: Any) -> ViewResponse:
    """Render the form with its review. One that is held back for its next step is not answered as done.

    With ``decider_id``, only that person's jäv is warned of.
    """
    context["review"] = review_form(form)
    context["case_warnings"] = _list_warnings(form, decider_id)
    is_held = getattr(form, "is_held_for_frame", False) or getattr(form, "is_held_for_warnings", False)
    if is_complete(form) and not is_held:
        return form.render(template, **context)
    return render_template(template, form=form, **context), HTTPStatus.UNPROCESSABLE_ENTITY


def review_form(form: Form) -> Review:
    """Review the form's ruling, or a grant of the offered amounts while no verdict is chosen."""
    fields: RulingFields | None = getattr(form, "ruling", None)
    if fields is None or form.errors.keys() & {f"{FIELD_PREFIX}{name}" for name in ("verdict", *_name_amounts(fields))}:
        return Review()
    if Verdict.ADOPT not in fields.verdicts or form.ruling_verdict.data not in {None, "", Verdict.ADOPT}:
        return Review()
    terms = {term.name: term.default for term in fields.matter.fields}
    terms |= {name: form[f"{FIELD_PREFIX}{name}"].data for name in _name_amounts(fields)}
    days = {term.name: form[f"{FIELD_PREFIX}{term.name}"].data for term in fields.terms if term.type is TermType.DATE}
    terms |= {name: day.isoformat() for name, day in days.items() if day}
    return review_ruling(fields.matter, fields.matter.build_ruling(Verdict.ADOPT, terms))


def _name_amounts(fields: RulingFields) -> list[str]:
    return [term.name for term in fields.terms if term.type is TermType.MONEY]


def hold_for_frame(form: Form) -> bool:
    """Hold back a grant that exceeds a frame, unless the page that was sent showed that warning."""
    is_grant = "ruling_verdict" in form and form.ruling_verdict.data == Verdict.ADOPT
    review = review_form(form) if is_grant else Review()
    is_doubtful = review.exceeds_frame or bool(review.warnings)
    is_held = is_doubtful and request.form.get("reviewed") != review.digest
    form.is_held_for_frame = is_held
    return is_held


def read_ruling(form: Form) -> dict[str, Any]:
    """Return the service's arguments ``ruling`` and ``leaves_matter``. Call it in a transaction."""
    fields: RulingFields | None = getattr(form, "ruling", None)
    ruling = fields.read(form) if fields else None
    if fields and ruling:
        fields.check(form, ruling, require_actor())
    is_unchanged = _UNCHANGED in form and bool(form[_UNCHANGED].data)
    return {"ruling": ruling, "leaves_matter": form.ruling_verdict.data == NO_RULING if fields else is_unchanged}
