"""Routes for recording a §'s motions, propositions, ballots, dissents and statements."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, request, url_for
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, View, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.minutes import queries, routes
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.facts import (
    WRITING_STATES,
    ActFacts,
    ActKind,
    BallotFacts,
    MinutesFacts,
    ParagraphFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.terms import BallotKind, MotionKind, Severity
from app.meetings.minutes.domain.voting import question_results, question_wording
from app.meetings.minutes.domain.voting.ballot_results import OPEN_VOTE_RULE, compute_result
from app.meetings.minutes.domain.voting.deliberation_context import ACT_WORDS, Act, describe_act, list_acts
from app.meetings.minutes.domain.voting.majorities import list_ballot_voters
from app.meetings.minutes.domain.voting.vote_checks import (
    check_deliberation,
    describe_tie_action,
    warn_of_missing_propositions,
)
from app.meetings.minutes.forms import deliberation as forms
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.paragraphs.editor_page import render_in_paragraph
from app.meetings.minutes.services.voting import deliberation

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

PATHS = {
    ActKind.MOTION: "yrkande",
    ActKind.PROPOSITION: "proposition",
    ActKind.BALLOT: "omrostning",
    ActKind.DISSENT: "reservation",
    ActKind.STATEMENT: "yttrande",
}
_PARTS = {path: part for part, path in PATHS.items()}
_SERVICES: dict[ActKind, Callable[..., Any]] = {
    ActKind.MOTION: deliberation.save_motion,
    ActKind.PROPOSITION: deliberation.save_proposition,
    ActKind.BALLOT: deliberation.save_ballot,
    ActKind.DISSENT: deliberation.save_dissent,
    ActKind.STATEMENT: deliberation.save_statement,
}
ROW = "<int:row_id>"
_ACT = f"{routes.PARAGRAPH_PATH}/<any({', '.join(_PARTS)}):path>/{ROW}"


def _act_endpoint(part: ActKind) -> str:
    return f"minutes.{part.name.lower()}"


def _route_act(part: ActKind) -> Callable[[View], View]:
    """Return a decorator that routes a view for both creating and editing an act."""
    rule = f"{routes.PARAGRAPH_PATH}/{PATHS[part]}"
    route_new = routes.pages.route(rule, methods=GET_POST, defaults={"row_id": 0})
    route_existing = routes.pages.route(f"{rule}/{ROW}", methods=GET_POST)
    return lambda view: route_existing(route_new(view))


@dataclass(frozen=True, slots=True)
class Here:
    """The § that a page is about, with its meeting and minutes."""

    meeting: Meeting
    facts: MinutesFacts
    paragraph: ParagraphFacts

    def get_stored_act(self, part: ActKind, row_id: int) -> Any:
        """Return the act being edited, or None for a new one; 404 on GET if it is gone.

        An act that somebody removed during the edit is created again when it is posted.
        """
        act = self.paragraph.deliberation.find(part, row_id)
        if row_id and act is None and request.method == "GET":
            raise NotFound
        return act

    def save_acts(self, form: forms.ActForm, *acts: ActFacts) -> Any:
        """Save acts in one transaction and return the last one's row; None if refused, with the errors on the form."""
        common = {"meeting": self.meeting, "paragraph_id": self.paragraph.id, "version": form.expected_version}

        def save_all(session: Session) -> Any:
            for act in acts:
                row = _SERVICES[act.part](session, actor=require_actor(), **common, **{act.part.name.lower(): act})
            return row

        return form.run_for_result(save_all)


def load_paragraph_context(day: date, place: int) -> Here:
    """Load the posted § (else the URL's) for a writer; refuse if the minutes are closed.

    403 and 404 as in the editor; raises DomainError when the minutes are not open for writing.
    """
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    if meeting.state not in WRITING_STATES:
        raise DomainError("minutes.not_open")
    facts = queries.load_minutes(db.session(), meeting.id)
    return Here(meeting, facts, routes.get_target_paragraph(facts, place))


def render_act_page(context: Here, part: ActKind, act: Any, form: Form, **extra_context: Any) -> ViewResponse:
    """Render the form page for a motion, ballot or other act."""
    return render_in_paragraph(
        f"meetings/minutes/act_{part.name.lower()}.html",
        form,
        context.meeting,
        context.facts,
        context.paragraph,
        origin_args=routes.get_origin_args(),
        part=PATHS[part],
        row_id=act.id if act else 0,
        word=ACT_WORDS[part],
        reads=describe_act(context.facts, context.paragraph.place, act) if act else "",
        **extra_context,
    )


def redirect_after_act(context: Here, part: ActKind, message: str) -> ViewResponse:
    """Redirect to the §, or to a new form: for one more act of the same kind, or for the kind that the button names."""
    day, place = context.meeting.day, context.paragraph.place
    if following := (_PARTS | {"more": part}).get(request.form.get("do", "")):
        return flash_and_redirect(message, _act_endpoint(following), day=day, place=place, **routes.get_origin_args())
    return routes.redirect_to_paragraph(message, day, place, routes.ACTS_ANCHOR)


def _handle_act_form(context: Here, part: ActKind, row_id: int, form_class: Any, message: str) -> ViewResponse:
    """Show the form for an act at a §, and save it when it is submitted."""
    stored = context.get_stored_act(part, row_id)
    form = form_class.of(context.facts, context.paragraph, stored)
    if form.validate_on_submit():
        try:
            acts = form.to_facts(stored) if part is ActKind.DISSENT else [form.to_fact(row_id)]
        except DomainError as error:
            form.add_domain_error(error)
        else:
            if part is ActKind.MOTION and acts[0].kind is MotionKind.AMENDMENT and form.ruling:
                message = f"{message} {form.ruling.summarize(acts[0].ruling)}".strip()
            if context.save_acts(form, *acts):
                return redirect_after_act(context, part, message)
    return render_act_page(context, part, stored, form)


@_route_act(ActKind.MOTION)
@requires(WRITE_MINUTES)
def motion(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a motion at a §."""
    context = load_paragraph_context(day, place)
    return _handle_act_form(context, ActKind.MOTION, row_id, forms.MotionForm, "Yrkandet är sparat.")


@_route_act(ActKind.PROPOSITION)
@requires(WRITE_MINUTES)
def proposition(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a proposition: the question that the chair put, and the finding."""
    context = load_paragraph_context(day, place)
    return _handle_act_form(context, ActKind.PROPOSITION, row_id, forms.PropositionForm, "Propositionen är sparad.")


@_route_act(ActKind.DISSENT)
@requires(WRITE_MINUTES)
def dissent(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a dissent from a §'s decision, by one member or several."""
    context = load_paragraph_context(day, place)
    return _handle_act_form(context, ActKind.DISSENT, row_id, forms.DissentForm, "Reservationen är sparad.")


@_route_act(ActKind.STATEMENT)
@requires(WRITE_MINUTES)
def statement(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a särskilt yttrande or a note for the minutes."""
    context = load_paragraph_context(day, place)
    return _handle_act_form(context, ActKind.STATEMENT, row_id, forms.StatementForm, "Yttrandet är sparat.")


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/deltar-inte", methods=GET_POST)
@requires(WRITE_MINUTES)
def not_taking_part(day: date, place: int) -> ViewResponse:
    """Mark who takes no part in the decision."""
    context = load_paragraph_context(day, place)
    form = forms.NotTakingPartForm.of(context.facts, context.paragraph)
    if form.validate_on_submit() and form.run_service(
        deliberation.set_not_taking_part,
        actor=require_actor(),
        meeting=context.meeting,
        paragraph_id=context.paragraph.id,
        attendance_ids=form.people.data or (),
    ):
        return routes.redirect_to_paragraph("Markeringen är sparad.", day, context.paragraph.place, routes.ACTS_ANCHOR)
    return render_in_paragraph(
        "meetings/minutes/act_not_taking_part.html", form, context.meeting, context.facts, context.paragraph
    )


@routes.pages.post(f"{_ACT}/ta-bort")
@requires(WRITE_MINUTES)
def remove_act(day: date, place: int, path: str, row_id: int) -> ViewResponse:
    """Remove a motion, ballot or other act from a §; its text is kept in the audit log."""
    context = load_paragraph_context(day, place)
    routes.run_in_transaction(
        deliberation.remove_from_paragraph,
        context.meeting,
        paragraph_id=context.paragraph.id,
        part=_PARTS[path],
        row_id=row_id,
    )
    return routes.redirect_to_paragraph(
        f"Borttaget ur paragrafen: {ACT_WORDS[_PARTS[path]].lower()}.", day, context.paragraph.place, routes.ACTS_ANCHOR
    )


@routes.pages.post(f"{_ACT}/flytta")
@requires(WRITE_MINUTES)
def move_act(day: date, place: int, path: str, row_id: int) -> ViewResponse:
    """Move a motion, ballot or other act one step up or down within its §."""
    context = load_paragraph_context(day, place)
    routes.run_in_transaction(
        deliberation.move_in_paragraph,
        context.meeting,
        paragraph_id=context.paragraph.id,
        part=_PARTS[path],
        row_id=row_id,
        step=-1 if request.form.get("do") == "up" else 1,
    )
    return routes.see_other(routes.build_editor_url(day, context.paragraph.place, routes.ACTS_ANCHOR))


def build_deliberation_section(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    """Build the editor's section on a §'s acts: their rows, problems and add links."""
    url_values: dict[str, Any] = {"day": facts.held_on, "place": paragraph.place}
    act_problems = (problem for problem in decision_problems(facts, paragraph) if not problem.field)
    problems = [*check_deliberation(facts, paragraph), *act_problems, *warn_of_missing_propositions(facts, paragraph)]
    return {
        "id": routes.ACTS_ANCHOR,
        "acts": [_build_act_row(paragraph, act, url_values) for act in list_acts(facts, paragraph.place)],
        "problems": [(problem.weight is Severity.ERROR, problem.sentence.split(": ", 1)[1]) for problem in problems],
        "add": [
            (word, url_for(_act_endpoint(part), **url_values))
            for part, word in (
                (ActKind.MOTION, "Yrkande"),
                (ActKind.PROPOSITION, "Proposition"),
                (ActKind.BALLOT, "Omröstning"),
                (ActKind.DISSENT, "Reservation"),
                (ActKind.STATEMENT, "Yttrande eller anteckning"),
            )
        ]
        + [("Deltar inte i beslutet", url_for("minutes.not_taking_part", **url_values))],
    }


def _build_act_row(paragraph: ParagraphFacts, act: Act, url_values: dict[str, Any]) -> dict[str, Any]:
    if act.part is None:
        if act.id:
            href = url_for("minutes.exceptions", day=url_values["day"], attendance_id=act.id)
        else:
            href = url_for("minutes.not_taking_part", **url_values)
        return {"word": act.word, "lines": [act.text], "href": href, "move": ""}
    shares_order = act.part in {ActKind.PROPOSITION, ActKind.BALLOT}  # one order for both
    siblings = paragraph.deliberation.in_turn if shares_order else getattr(paragraph.deliberation, act.part)
    is_movable = len(siblings) > 1 and act.part is not ActKind.DISSENT
    move_url = url_for("minutes.move_act", path=PATHS[act.part], row_id=act.id, **url_values)
    return {
        "word": act.word,
        "lines": act.text.split("\n"),
        "href": url_for(_act_endpoint(act.part), row_id=act.id, **url_values),
        "move": move_url if is_movable else "",
    }


@_route_act(ActKind.BALLOT)
@requires(WRITE_MINUTES)
def ballot(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a ballot; a tie asks for the casting vote or the lot (rule F14)."""
    context = load_paragraph_context(day, place)
    stored = context.get_stored_act(ActKind.BALLOT, row_id)
    displayed_ballot = _build_displayed_ballot(context, stored)
    form = forms.BallotForm.of(context.facts, context.paragraph, displayed_ballot, stored)
    action = request.form.get("do", "")
    if action in {"all_yes", "add"}:
        form.set_all_yes() if action == "all_yes" else form.add_candidates()
        return _render_ballot_page(context, stored, form, form.to_fact(row_id))
    if form.validate_on_submit():
        acts = filter(None, [form.to_proposition(), form.to_fact(row_id)])
        if saved_ballot := context.save_acts(form, *acts):
            return _redirect_after_ballot(context, saved_ballot.id)
    return _render_ballot_page(context, stored, form, form.to_fact(row_id) if form.is_submitted() else displayed_ballot)


def _build_displayed_ballot(context: Here, stored: BallotFacts | None) -> BallotFacts:
    """Return the ballot to display: stored or new, with the method that the URL asks for.

    The URL also says which question of the § it is about, when one has other participants.
    """
    method = request.args.get("slag", "")
    question = request.args.get("fraga", stored.question if stored else "")
    if question not in context.facts.table.questions_at(context.paragraph.place):
        question = ""
    if stored is None:
        yes, no = _likely_question(context).sides
        ballot = forms.new_ballot(method or forms.OPEN, BallotFacts(0, yes=yes, no=no))
        return replace(ballot, question=question)
    if method not in forms.BALLOT_METHOD_LABELS or method == forms.get_ballot_method(stored):
        return replace(stored, question=question)
    converted = forms.new_ballot(method, stored)
    return replace(converted, id=stored.id, question=question)


def _likely_question(context: Here) -> question_wording.Question:
    """Return the question to preselect: the URL's, the one just put, or the next."""
    paragraph = context.paragraph
    for question in question_wording.list_questions(paragraph):
        if question.token == request.args.get("om"):
            return question
    acts = paragraph.deliberation.in_turn
    if (
        acts
        and isinstance(acts[-1], PropositionFacts)
        and (just_put := question_results.question_of(paragraph, acts[-1]))
    ):
        return just_put
    return next(iter(question_results.list_pending(context.facts, paragraph)), question_wording.MAIN_QUESTION)


def _redirect_after_ballot(context: Here, row_id: int) -> ViewResponse:
    """Redirect to the §, or back to the ballot while a tie awaits the chair or the lot."""
    reloaded = load_paragraph_context(context.meeting.day, context.paragraph.place)
    saved_ballot = reloaded.get_stored_act(ActKind.BALLOT, row_id)
    if not compute_result(reloaded.facts, reloaded.paragraph.place, saved_ballot).undecided:
        return redirect_after_act(context, ActKind.BALLOT, "Omröstningen är sparad.")
    flash(f"Omröstningen är sparad. Röstetalet är lika. {describe_tie_action(saved_ballot)}", "warning")
    day, place = context.meeting.day, context.paragraph.place
    url_values: dict[str, Any] = {"day": day, "place": place, "row_id": row_id, **routes.get_origin_args()}
    return redirect_to("minutes.ballot", _anchor="avgors", **url_values)


def _render_ballot_page(
    context: Here, stored: BallotFacts | None, form: forms.BallotForm, current_ballot: BallotFacts
) -> ViewResponse:
    facts, place = context.facts, context.paragraph.place
    voters = list_ballot_voters(facts, place, current_ballot)
    outcome = compute_result(facts, place, current_ballot)
    form.lot_fell_on.choices = {"": "Inte lottat än"} | {name: name for name in outcome.tied}
    serving = [service.person for service in facts.table.serving(place, current_ballot.question)]
    chair = facts.table.chair(place, current_ballot.question)
    if outcome.undecided and chair and not form.is_submitted():
        form.suggest_casting(dict(current_ballot.votes).get(chair.id))
    return render_act_page(
        context,
        ActKind.BALLOT,
        stored,
        form,
        people={person.id: person for person in voters},
        chair_id=chair.id if chair else 0,
        not_taking_part=[person.name for person in serving if person not in voters],
        number=len(voters),
        outcome=outcome,
        election=current_ballot.kind is BallotKind.ELECTION,
        secret=current_ballot.secret,
        open_vote_rule=OPEN_VOTE_RULE,
        way_word=forms.BALLOT_METHOD_LABELS[form.way],
        ways=[
            (method_label, _build_ballot_url(context, stored, other, current_ballot.question))
            for other, method_label in forms.BALLOT_METHOD_LABELS.items()
            if other != form.way
        ],
        about=_format_question_label(current_ballot.question),
        questions=[
            (_format_question_label(other), _build_ballot_url(context, stored, form.way, other))
            for other in facts.table.questions_at(place)
            if other != current_ballot.question
        ],
    )


def _build_ballot_url(context: Here, stored: BallotFacts | None, method: str, question: str) -> str:
    """Return the URL of the ballot form for another method or question of the §."""
    place = context.paragraph.place
    url_values: dict[str, Any] = {"row_id": stored.id} if stored else {"om": request.args.get("om")}
    if len(context.facts.table.questions_at(place)) > 1:
        url_values["fraga"] = question
    origin_args = routes.get_origin_args()
    return url_for("minutes.ballot", day=context.meeting.day, place=place, slag=method, **origin_args, **url_values)


def _format_question_label(question: str) -> str:
    return f"Frågan om {question}" if question else "Paragrafen i övrigt"
