"""Routes for recording a §'s motions, propositions, ballots, dissents and statements."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, request, url_for

from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, View, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.minutes import queries, routes
from app.meetings.minutes.domain import options, questions
from app.meetings.minutes.domain.acts import (
    ACT_WORDS,
    Act,
    act_words,
    acts,
    deliberation_problems,
    tie_words,
)
from app.meetings.minutes.domain.ballots import entitled, result
from app.meetings.minutes.domain.decision_checks import decision_problems
from app.meetings.minutes.domain.facts import (
    WRITING_STATES,
    ActKind,
    BallotFacts,
    MinutesFacts,
    ParagraphFacts,
    PropositionFacts,
    Thing,
)
from app.meetings.minutes.domain.terms import BallotKind, Weight
from app.meetings.minutes.forms import deliberating as forms
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.sheet import render_in_paragraph
from app.meetings.minutes.services import deliberating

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
ROW = "<int:row_id>"
_ACT = f"{routes.ONE}/<any({', '.join(_PARTS)}):path>/{ROW}"


def _endpoint(part: ActKind) -> str:
    return f"minutes.{part.name.lower()}"


def _act_page(part: ActKind) -> Callable[[View], View]:
    """Return a decorator that routes a view for both creating and editing an act."""
    rule = f"{routes.ONE}/{PATHS[part]}"
    new = routes.pages.route(rule, methods=GET_POST, defaults={"row_id": 0})
    stored = routes.pages.route(f"{rule}/{ROW}", methods=GET_POST)
    return lambda view: stored(new(view))


@dataclass(frozen=True, slots=True)
class Here:
    """The § that a page is about, with its meeting and minutes."""

    meeting: Meeting
    facts: MinutesFacts
    one: ParagraphFacts

    def stored(self, part: ActKind, row_id: int) -> Any:
        """Return the act being edited, or None for a new one; 404 on GET if it is gone.

        An act that somebody removed during the edit is created again when it is posted.
        """
        found = self.one.deliberation.find(part, row_id)
        if row_id and found is None and request.method == "GET":
            raise NotFound
        return found

    def written(self, form: forms.ActForm, save: Callable[..., Any], **thing: Thing) -> Any:
        """Save an act through a service; None if refused, with the errors on the form."""
        where = {"meeting": self.meeting, "paragraph_id": self.one.id}
        return form.run_for_result(
            save, actor=require_actor(), version=form.expected_version, **where, **thing
        )


def here(day: date, place: int) -> Here:
    """Load the § that the form names, or else the one at the URL's place.

    403 and 404 as in the editor; raises DomainError when the minutes are not open for writing.
    """
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state not in WRITING_STATES:
        raise DomainError("minutes.not_open")
    facts = queries.minutes_whole(db.session(), meeting.id)
    return Here(meeting, facts, routes.paragraph_sent(facts) or routes.paragraph_at(facts, place))


def act_page(at: Here, part: ActKind, thing: Any, form: Form, **more: Any) -> ViewResponse:
    """Render the form page for a motion, ballot or other act."""
    return render_in_paragraph(
        f"meetings/minutes/act_{part.name.lower()}.html",
        form,
        at.meeting,
        at.facts,
        at.one,
        kept=routes.origin(),
        part=PATHS[part],
        row_id=thing.id if thing else 0,
        word=ACT_WORDS[part],
        reads=act_words(at.facts, at.one.place, thing) if thing else "",
        **more,
    )


def back_to(at: Here, part: ActKind, sentence: str) -> ViewResponse:
    """Redirect to the §, or to a new form for one more act of the same kind."""
    day, place = at.meeting.day, at.one.place
    if request.form.get("do") == "more":
        return flash_and_redirect(
            sentence, _endpoint(part), day=day, place=place, **routes.origin()
        )
    return routes.back_to_paragraph(sentence, day, place, routes.ACTS_ANCHOR)


def _write_in(
    at: Here, part: ActKind, row_id: int, kind: Any, save: Callable[..., Any], sentence: str
) -> ViewResponse:
    """Show the form for an act at a §, and save it when it is submitted."""
    stored = at.stored(part, row_id)
    form = kind.of(at.facts, at.one, stored)
    if form.validate_on_submit():
        try:
            thing = form.to_fact(row_id)
        except DomainError as error:
            form.add_domain_error(error)
        else:
            if at.written(form, save, **{part.name.lower(): thing}):
                return back_to(at, part, sentence)
    return act_page(at, part, stored, form)


@_act_page(ActKind.MOTION)
@requires(WRITE_MINUTES)
def motion(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a motion at a §."""
    at, form, save = here(day, place), forms.MotionForm, deliberating.save_motion
    return _write_in(at, ActKind.MOTION, row_id, form, save, "Yrkandet är sparat.")


@_act_page(ActKind.PROPOSITION)
@requires(WRITE_MINUTES)
def proposition(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a proposition: the question that the chair put, and the finding."""
    at, form, save = here(day, place), forms.PropositionForm, deliberating.save_proposition
    return _write_in(at, ActKind.PROPOSITION, row_id, form, save, "Propositionen är sparad.")


@_act_page(ActKind.DISSENT)
@requires(WRITE_MINUTES)
def dissent(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a dissent from a §'s decision."""
    at, form, save = here(day, place), forms.DissentForm, deliberating.save_dissent
    return _write_in(at, ActKind.DISSENT, row_id, form, save, "Reservationen är sparad.")


@_act_page(ActKind.STATEMENT)
@requires(WRITE_MINUTES)
def statement(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a särskilt yttrande or a note for the minutes."""
    at, form, save = here(day, place), forms.StatementForm, deliberating.save_statement
    return _write_in(at, ActKind.STATEMENT, row_id, form, save, "Yttrandet är sparat.")


@routes.pages.route(f"{routes.ONE}/deltar-inte", methods=GET_POST)
@requires(WRITE_MINUTES)
def not_taking_part(day: date, place: int) -> ViewResponse:
    """Mark who takes no part in the decision."""
    at = here(day, place)
    form = forms.NotTakingPartForm.of(at.facts, at.one)
    if form.validate_on_submit() and form.run_service(
        deliberating.set_not_taking_part,
        actor=require_actor(),
        meeting=at.meeting,
        paragraph_id=at.one.id,
        attendance_ids=form.people.data or (),
    ):
        return routes.back_to_paragraph(
            "Markeringen är sparad.", day, at.one.place, routes.ACTS_ANCHOR
        )
    return render_in_paragraph(
        "meetings/minutes/act_not_taking_part.html", form, at.meeting, at.facts, at.one
    )


@routes.pages.post(f"{_ACT}/ta-bort")
@requires(WRITE_MINUTES)
def remove_act(day: date, place: int, path: str, row_id: int) -> ViewResponse:
    """Remove a motion, ballot or other act from a §; its text is kept in the audit log."""
    at = here(day, place)
    routes.do(
        deliberating.remove_from_paragraph,
        at.meeting,
        paragraph_id=at.one.id,
        part=_PARTS[path],
        row_id=row_id,
    )
    return routes.back_to_paragraph(
        f"Borttaget ur paragrafen: {ACT_WORDS[_PARTS[path]].lower()}.",
        day,
        at.one.place,
        routes.ACTS_ANCHOR,
    )


@routes.pages.post(f"{_ACT}/flytta")
@requires(WRITE_MINUTES)
def move_act(day: date, place: int, path: str, row_id: int) -> ViewResponse:
    """Move a motion, ballot or other act one step up or down within its §."""
    at = here(day, place)
    routes.do(
        deliberating.move_in_paragraph,
        at.meeting,
        paragraph_id=at.one.id,
        part=_PARTS[path],
        row_id=row_id,
        step=-1 if request.form.get("do") == "up" else 1,
    )
    return routes.see_other(routes.row_address(day, at.one.place, routes.ACTS_ANCHOR))


def deliberation_section(facts: MinutesFacts, one: ParagraphFacts) -> dict[str, Any]:
    """Build the editor's section on a §'s acts: their rows, problems and add links."""
    at: dict[str, Any] = {"day": facts.held_on, "place": one.place}
    about_acts = (each for each in decision_problems(facts, one) if not each.field)
    problems = [*deliberation_problems(facts, one), *about_acts]
    return {
        "id": routes.ACTS_ANCHOR,
        "acts": [_act(one, act, at) for act in acts(facts, one.place)],
        "problems": [
            (problem.weight is Weight.ERROR, problem.sentence.split(": ", 1)[1])
            for problem in problems
        ],
        "add": [
            (word, url_for(_endpoint(part), **at))
            for part, word in (
                (ActKind.MOTION, "Yrkande"),
                (ActKind.PROPOSITION, "Proposition"),
                (ActKind.BALLOT, "Omröstning"),
                (ActKind.DISSENT, "Reservation"),
                (ActKind.STATEMENT, "Yttrande eller anteckning"),
            )
        ]
        + [("Deltar inte i beslutet", url_for("minutes.not_taking_part", **at))],
    }


def _act(one: ParagraphFacts, act: Act, at: dict[str, Any]) -> dict[str, Any]:
    if act.part is None:
        href = (
            url_for("minutes.exceptions", day=at["day"], attendance_id=act.id)
            if act.id
            else url_for("minutes.not_taking_part", **at)
        )
        return {"word": act.word, "lines": [act.text], "href": href, "move": ""}
    shared = act.part in {ActKind.PROPOSITION, ActKind.BALLOT}  # one order for both
    alike = one.deliberation.in_turn if shared else getattr(one.deliberation, act.part)
    several = len(alike) > 1 and act.part is not ActKind.DISSENT
    moves = url_for("minutes.move_act", path=PATHS[act.part], row_id=act.id, **at)
    return {
        "word": act.word,
        "lines": act.text.split("\n"),
        "href": url_for(_endpoint(act.part), row_id=act.id, **at),
        "move": moves if several else "",
    }


@_act_page(ActKind.BALLOT)
@requires(WRITE_MINUTES)
def ballot(day: date, place: int, row_id: int) -> ViewResponse:
    """Add or edit a ballot; a tie asks for the casting vote or the lot (rule F14)."""
    at = here(day, place)
    stored = at.stored(ActKind.BALLOT, row_id)
    shown = _shown(at, stored)
    form = forms.BallotForm.of(at.facts, at.one, shown, stored)
    act = request.form.get("do", "")
    if act in {"all_yes", "add"}:
        form.all_yes() if act == "all_yes" else form.add_candidates()
        return _page(at, stored, form, form.to_fact(row_id))
    if form.validate_on_submit() and (
        made := at.written(form, deliberating.save_ballot, ballot=form.to_fact(row_id))
    ):
        return _saved(at, made.id)
    return _page(at, stored, form, form.to_fact(row_id) if form.is_submitted() else shown)


def _shown(at: Here, stored: BallotFacts | None) -> BallotFacts:
    """Return the ballot to display: stored or new, with the method that the URL asks for.

    The URL also says which question of the § it is about, when one has other participants.
    """
    way = request.args.get("slag", "")
    asked = request.args.get("fraga", stored.question if stored else "")
    question = asked if asked in at.facts.table.asked(at.one.place) else ""
    if stored is None:
        yes, no = _likely_question(at).sides
        ballot = forms.new_ballot(way or forms.OPEN, BallotFacts(0, yes=yes, no=no))
        return replace(ballot, question=question)
    if way not in forms.WAY_WORDS or way == forms.way_of(stored):
        return replace(stored, question=question)
    other = forms.new_ballot(way, stored)
    return replace(other, id=stored.id, question=question)


def _likely_question(at: Here) -> options.Question:
    """Return the question to preselect: the URL's, the one just put, or the next."""
    named = [q for q in options.list_questions(at.one) if q.token == request.args.get("om")]
    last = [act for act in at.one.deliberation.in_turn[-1:] if isinstance(act, PropositionFacts)]
    just_put = filter(None, (questions.question_of(at.one, act) for act in last))
    return next(
        iter([*named, *just_put, *questions.list_pending(at.facts, at.one)]), options.MAIN_QUESTION
    )


def _saved(at: Here, row_id: int) -> ViewResponse:
    """Redirect to the §, or back to the ballot while a tie awaits the chair or the lot."""
    now = here(at.meeting.day, at.one.place)
    found = now.stored(ActKind.BALLOT, row_id)
    if not result(now.facts, now.one.place, found).undecided:
        return back_to(at, ActKind.BALLOT, "Omröstningen är sparad.")
    flash(f"Omröstningen är sparad. Röstetalet är lika. {tie_words(found)}", "warning")
    day, place = at.meeting.day, at.one.place
    where: dict[str, Any] = {"day": day, "place": place, "row_id": row_id, **routes.origin()}
    return redirect_to("minutes.ballot", _anchor="avgors", **where)


def _page(
    at: Here, stored: BallotFacts | None, form: forms.BallotForm, now: BallotFacts
) -> ViewResponse:
    people = entitled(at.facts, at.one.place, now.question)
    found = result(at.facts, at.one.place, now)
    form.lot_fell_on.choices = {"": "Inte lottat än"} | {name: name for name in found.tied}
    serving = [service.person for service in at.facts.table.serving(at.one.place, now.question)]
    chair = at.facts.table.chair(at.one.place, now.question)
    if found.undecided and chair and not form.is_submitted():
        form.suggest_casting(dict(now.votes).get(chair.id))
    return act_page(
        at,
        ActKind.BALLOT,
        stored,
        form,
        people={person.id: person for person in people},
        chair_id=chair.id if chair else 0,
        not_taking_part=[person.name for person in serving if person not in people],
        number=len(people),
        found=found,
        election=now.kind is BallotKind.ELECTION,
        secret=now.secret,
        way_word=forms.WAY_WORDS[form.way],
        ways=[
            (words, _address(at, stored, other, now.question))
            for other, words in forms.WAY_WORDS.items()
            if other != form.way
        ],
        about=_question_words(now.question),
        questions=[
            (_question_words(other), _address(at, stored, form.way, other))
            for other in at.facts.table.asked(at.one.place)
            if other != now.question
        ],
    )


def _address(at: Here, stored: BallotFacts | None, way: str, question: str) -> str:
    """Return the URL of the ballot form for another method or question of the §."""
    where: dict[str, Any] = {"day": at.meeting.day, "place": at.one.place, **routes.origin()}
    where |= {"row_id": stored.id} if stored else {"om": request.args.get("om")}
    where |= {"fraga": question} if len(at.facts.table.asked(at.one.place)) > 1 else {}
    return url_for("minutes.ballot", slag=way, **where)


def _question_words(question: str) -> str:
    return f"Frågan om {question}" if question else "Paragrafen i övrigt"
