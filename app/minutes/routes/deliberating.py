"""What happened at a §: pages where motions, ballots, dissents and statements are written."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, request, url_for

from app.kernel import clock, db
from app.kernel.authz import acting, requires
from app.kernel.errors import DomainError, NotFound
from app.kernel.forms import Form
from app.kernel.web import Answer, View, see_other
from app.meetings.domain import MeetingState
from app.minutes import queries, services
from app.minutes.domain.acts import (
    ACT_WORDS,
    Act,
    act_words,
    acts,
    deliberation_problems,
    may_dissent,
)
from app.minutes.domain.ballots import entitled, result
from app.minutes.domain.facts import ActKind, BallotFacts, MinutesFacts, ParagraphFacts
from app.minutes.domain.motions import may_move, meanings, offered
from app.minutes.domain.terms import BallotKind, Weight
from app.minutes.forms import deliberating
from app.minutes.policies import WRITE_MINUTES
from app.minutes.routes import (
    back_to_paragraph,
    meeting_with_minutes,
    origin,
    pages,
    paragraph_address,
)

if TYPE_CHECKING:
    from app.meetings.models import Meeting

PATHS = {
    ActKind.MOTION: "yrkande",
    ActKind.PROPOSITION: "proposition",
    ActKind.BALLOT: "omrostning",
    ActKind.DISSENT: "reservation",
    ActKind.STATEMENT: "yttrande",
}
_PARTS = {path: part for part, path in PATHS.items()}
_ENDPOINTS = {
    ActKind.MOTION: "minutes.motion",
    ActKind.PROPOSITION: "minutes.proposition",
    ActKind.BALLOT: "minutes.ballot",
    ActKind.DISSENT: "minutes.dissent",
    ActKind.STATEMENT: "minutes.statement",
}
ONE = "/<day:day>/protokoll/skriv/<int(min=1, max=9999):place>"
ROW = "<int:row_id>"
_ACT = f"{ONE}/<any({', '.join(_PARTS)}):path>/{ROW}"
SECTION = "hande"  # the section's id on the page of the §


def _act_page(part: ActKind) -> Callable[[View], View]:
    """Give a view the address of something new and that of something written."""
    rule, methods = f"{ONE}/{PATHS[part]}", ["GET", "POST"]
    new = pages.route(rule, methods=methods, defaults={"row_id": 0})
    stored = pages.route(f"{rule}/{ROW}", methods=methods)
    return lambda view: stored(new(view))


@dataclass(frozen=True, slots=True)
class Here:
    """The § that a page is about, and everything around it."""

    meeting: Meeting
    facts: MinutesFacts
    one: ParagraphFacts

    def stored(self, part: ActKind, row_id: int) -> Any:
        """Return what is to be changed, None for something new; 404 for what is gone.

        What somebody has removed while it was changed is written in anew when it is posted.
        """
        things = getattr(self.one.deliberation, part)
        found = next((thing for thing in things if thing.id == row_id), None)
        if row_id and found is None and request.method == "GET":
            raise NotFound
        return found

    @property
    def editor(self) -> str:
        """Return the address of the section on the page of the §."""
        return paragraph_address(self.meeting.day, self.one.place, SECTION)


def here(day: date, place: int) -> Here:
    """Return the § of an address, or the one that a form says, should the order have changed.

    403 and 404 as the editor; refused with a sentence when the minutes are not written.
    """
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state not in {MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING}:
        raise DomainError("minutes.not_open")
    facts = queries.minutes_whole(db.session(), meeting.id)
    one = facts.paragraph(request.form.get("paragraph", 0, type=int))
    if one is None and not 1 <= place <= len(facts.paragraphs):
        raise NotFound
    return Here(meeting, facts, one or facts.at(place))


def written(form: deliberating.ActForm, at: Here, save: Callable[..., Any], **fact: Any) -> Any:
    """Write something in at a §; None when it was refused, and the form tells why."""
    where = {"meeting": at.meeting, "paragraph_id": at.one.id}
    return form.makes(save, actor=acting(), version=form.version.data, **where, **fact)


def act_page(template: str, at: Here, part: ActKind, thing: Any, form: Form, **more: Any) -> Answer:
    """Show the page where something is written."""
    return form.rendered(
        template,
        meeting=at.meeting,
        facts=at.facts,
        paragraph=at.one,
        back=at.editor,
        kept=origin(),
        part=PATHS[part],
        row_id=thing.id if thing else 0,
        word=ACT_WORDS[part],
        reads=act_words(at.facts, at.one.place, part, thing) if thing else "",
        **more,
    )


def back_to(at: Here, part: ActKind, sentence: str) -> Answer:
    """Go back to the §, or on to one more of the same kind."""
    flash(sentence, "success")
    day, place = at.meeting.day, at.one.place
    if request.form.get("do") == "more":
        return see_other(_ENDPOINTS[part], day=day, place=place, **origin())
    return back_to_paragraph(day, place, SECTION)


@_act_page(ActKind.MOTION)
@requires(WRITE_MINUTES)
def motion(day: date, place: int, row_id: int) -> Answer:
    """Write in who moves what."""
    at = here(day, place)
    stored = at.stored(ActKind.MOTION, row_id)
    people = may_move(at.facts.table, at.one.place)
    people += [
        p for p in at.facts.attendees if stored and p.id in stored.movers and p not in people
    ]
    form = deliberating.MotionForm.of(at.one, people, stored, services.seen_version(stored))
    if form.validate_on_submit() and written(
        form, at, services.save_motion, motion=form.to_fact(row_id)
    ):
        return back_to(at, ActKind.MOTION, "Yrkandet är sparat.")
    return act_page("minutes/act_motion.html", at, ActKind.MOTION, stored, form)


@_act_page(ActKind.PROPOSITION)
@requires(WRITE_MINUTES)
def proposition(day: date, place: int, row_id: int) -> Answer:
    """Write in how the chair put the question, and what the chair found."""
    at = here(day, place)
    stored = at.stored(ActKind.PROPOSITION, row_id)
    questions = offered(at.facts, at.one.place)
    form = deliberating.PropositionForm.of(at.one, questions, stored, services.seen_version(stored))
    if form.validate_on_submit() and written(
        form, at, services.save_proposition, proposition=form.to_fact(row_id)
    ):
        return back_to(at, ActKind.PROPOSITION, "Propositionen är sparad.")
    return act_page("minutes/act_proposition.html", at, ActKind.PROPOSITION, stored, form)


@_act_page(ActKind.DISSENT)
@requires(WRITE_MINUTES)
def dissent(day: date, place: int, row_id: int) -> Answer:
    """Write in who dissents from the decision, and why."""
    at = here(day, place)
    stored = at.stored(ActKind.DISSENT, row_id)
    people = may_dissent(at.facts, at.one.place)
    now = (
        clock.now().astimezone(clock.STOCKHOLM).time()
        if at.meeting.state is MeetingState.IN_SESSION
        else None
    )
    version = services.seen_version(stored)
    form = deliberating.DissentForm.of(at.facts, at.one, people, stored, version, now=now)
    if form.validate_on_submit() and written(
        form, at, services.save_dissent, dissent=form.to_fact(row_id)
    ):
        return back_to(at, ActKind.DISSENT, "Reservationen är sparad.")
    return act_page("minutes/act_dissent.html", at, ActKind.DISSENT, stored, form)


@_act_page(ActKind.STATEMENT)
@requires(WRITE_MINUTES)
def statement(day: date, place: int, row_id: int) -> Answer:
    """Write in a särskilt yttrande or a note for the minutes."""
    at = here(day, place)
    stored = at.stored(ActKind.STATEMENT, row_id)
    people = at.facts.table.present(at.one.place)
    form = deliberating.StatementForm.of(at.one, people, stored, services.seen_version(stored))
    if form.validate_on_submit() and written(
        form, at, services.save_statement, statement=form.to_fact(row_id)
    ):
        return back_to(at, ActKind.STATEMENT, "Yttrandet är sparat.")
    return act_page("minutes/act_statement.html", at, ActKind.STATEMENT, stored, form)


@pages.route(f"{ONE}/deltar-inte", methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def not_taking_part(day: date, place: int) -> Answer:
    """Mark who takes no part in the decision."""
    at = here(day, place)
    people = [service.person for service in at.facts.table.serving(at.one.place)]
    marked = set(at.one.deliberation.not_taking_part) - {person.id for person in people}
    people += [person for person in at.facts.attendees if person.id in marked]
    form = deliberating.NotTakingPartForm.of(at.one, people)
    if form.validate_on_submit() and form.does(
        services.set_not_taking_part,
        actor=acting(),
        meeting=at.meeting,
        paragraph_id=at.one.id,
        attendance_ids=form.people.data or (),
    ):
        flash("Markeringen är sparad.", "success")
        return back_to_paragraph(day, at.one.place, SECTION)
    return form.rendered(
        "minutes/act_not_taking_part.html", meeting=at.meeting, paragraph=at.one, back=at.editor
    )


@pages.post(f"{_ACT}/ta-bort")
@requires(WRITE_MINUTES)
def remove_act(day: date, place: int, path: str, row_id: int) -> Answer:
    """Remove something; what it said stays in the log, where it can be read."""
    at = here(day, place)
    with db.transaction() as session:
        services.remove_from_paragraph(
            session,
            actor=acting(),
            meeting=at.meeting,
            paragraph_id=at.one.id,
            part=_PARTS[path],
            row_id=row_id,
        )
    flash(f"{ACT_WORDS[_PARTS[path]]} är borttaget ur paragrafen.", "success")
    return back_to_paragraph(day, at.one.place, SECTION)


@pages.post(f"{_ACT}/flytta")
@requires(WRITE_MINUTES)
def move_act(day: date, place: int, path: str, row_id: int) -> Answer:
    """Move something one place up or down among its kind."""
    at = here(day, place)
    with db.transaction() as session:
        services.move_in_paragraph(
            session,
            actor=acting(),
            meeting=at.meeting,
            paragraph_id=at.one.id,
            part=_PARTS[path],
            row_id=row_id,
            step=-1 if request.form.get("do") == "up" else 1,
        )
    return see_other("minutes.edit", day=day, place=at.one.place, _anchor=SECTION)


def deliberation_section(facts: MinutesFacts, one: ParagraphFacts) -> dict[str, Any]:
    """Return what the page of a § shows of what happened there, and what is missing in it."""
    at: dict[str, Any] = {"day": facts.held_on, "place": one.place}
    problems = deliberation_problems(facts, one)
    return {
        "id": SECTION,
        "acts": [_act(one, act, at) for act in acts(facts, one.place)],
        "problems": [
            (problem.weight is Weight.ERROR, problem.sentence.split(": ", 1)[1])
            for problem in problems
        ],
        "add": [
            (word, url_for(_ENDPOINTS[part], **at))
            for part, word in (
                (ActKind.MOTION, "Nytt yrkande"),
                (ActKind.PROPOSITION, "Ny proposition"),
                (ActKind.BALLOT, "Ny omröstning"),
                (ActKind.DISSENT, "Ny reservation"),
                (ActKind.STATEMENT, "Nytt yttrande eller anteckning"),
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
        "href": url_for(_ENDPOINTS[act.part], row_id=act.id, **at),
        "move": moves if several else "",
    }


@_act_page(ActKind.BALLOT)
@requires(WRITE_MINUTES)
def ballot(day: date, place: int, row_id: int) -> Answer:
    """Write in a whole ballot; a tie asks for the casting vote, or for the lot (rule F14)."""
    at = here(day, place)
    stored = at.stored(ActKind.BALLOT, row_id)
    shown = _shown(at, stored)
    form = _form(at, stored, shown)
    act = request.form.get("do", "")
    if act in {"all_yes", "add"}:
        form.all_yes() if act == "all_yes" else form.add_candidates()
        return _page(at, stored, form, replace(form.to_fact(row_id), question=shown.question))
    if form.validate_on_submit():
        typed = replace(form.to_fact(row_id), question=shown.question)
        made = written(form, at, services.save_ballot, ballot=typed)
        if made:
            return _saved(at, made.id)
    now = replace(form.to_fact(row_id), question=shown.question) if form.is_submitted() else shown
    return _page(at, stored, form, now)


def _shown(at: Here, stored: BallotFacts | None) -> BallotFacts:
    """Return the ballot to show: the stored one, held another way when the address says so.

    The address also says which question of the § it is about, where others take part in one.
    """
    way = request.args.get("slag", "")
    asked = request.args.get("fraga", stored.question if stored else "")
    question = asked if asked in at.facts.table.asked(at.one.place) else ""
    if stored is None:
        made = deliberating.new_ballot(way or deliberating.OPEN, *meanings(at.facts, at.one.place))
        return replace(made, question=question)
    if way not in deliberating.WAY_WORDS or way == deliberating.way_of(stored):
        return replace(stored, question=question)
    other = deliberating.new_ballot(way, stored.yes_means, stored.no_means)
    return replace(other, id=stored.id, question=question)


def _form(at: Here, stored: BallotFacts | None, shown: BallotFacts) -> deliberating.BallotForm:
    people = entitled(at.facts, at.one.place, shown.question)
    version = services.seen_version(stored)
    tied = result(at.facts, at.one.place, shown).tied
    return deliberating.BallotForm.of(at.one, people, shown, version, tied)


def _saved(at: Here, row_id: int) -> Answer:
    """Go back to the §, but stay while a tie waits for the chair or the lot."""
    now = here(at.meeting.day, at.one.place)
    found = next(one for one in now.one.deliberation.ballots if one.id == row_id)
    if not result(now.facts, now.one.place, found).undecided:
        return back_to(at, ActKind.BALLOT, "Omröstningen är sparad.")
    asks = (
        "Ange vem lotten föll på."
        if found.kind is BallotKind.ELECTION
        else "Ange ordförandens utslagsröst."
    )
    flash(f"Omröstningen är sparad. Röstetalet är lika. {asks}", "warning")
    day, place = at.meeting.day, at.one.place
    where: dict[str, Any] = {"day": day, "place": place, "row_id": row_id, **origin()}
    return see_other("minutes.ballot", _anchor="avgors", **where)


def _page(
    at: Here, stored: BallotFacts | None, form: deliberating.BallotForm, now: BallotFacts
) -> Answer:
    people = entitled(at.facts, at.one.place, now.question)
    found = result(at.facts, at.one.place, now)
    form.lot_fell_on.choices = {"": "Inte lottat än"} | {name: name for name in found.tied}
    serving = [service.person for service in at.facts.table.serving(at.one.place, now.question)]
    chair = at.facts.table.chair(at.one.place, now.question)
    if found.undecided and chair and not form.is_submitted():
        form.suggest_casting(dict(now.votes).get(chair.id))
    return act_page(
        "minutes/act_ballot.html",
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
        way_word=deliberating.WAY_WORDS[form.way],
        ways=[
            (words, _address(at, stored, other, now.question))
            for other, words in deliberating.WAY_WORDS.items()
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
    """Return where the ballot is held another way, or about another question of the §."""
    where: dict[str, Any] = {"day": at.meeting.day, "place": at.one.place, **origin()}
    where |= {"row_id": stored.id} if stored else {}
    where |= {"fraga": question} if len(at.facts.table.asked(at.one.place)) > 1 else {}
    return url_for("minutes.ballot", slag=way, **where)


def _question_words(question: str) -> str:
    return f"Frågan om {question}" if question else "Paragrafen i övrigt"
