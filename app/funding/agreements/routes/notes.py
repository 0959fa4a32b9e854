"""Build the notes that are shown in the margin of a decision letter or a draft agreement before it is sent.

A note points out a default that nobody has confirmed, or something that looks wrong, and offers answers as buttons or
links. Each ``_note_*`` function yields the notes on one subject. The Swedish words in ``within`` and ``part`` name
sections of the agreement's page. A note's ``passages`` are the printed words to highlight. Its ``confirm_label`` is a
button that dismisses it until its ``value`` changes, and with ``subject=ASSOCIATION`` does so for all agreements.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from flask import request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.charter import Charter
from app.association.organisation.domain.grant_terms import PAYMENT_WORDS
from app.association.organisation.queries.settings import get_charter
from app.documents.confirmations import queries as confirmations
from app.documents.confirmations.domain import ASSOCIATION
from app.funding.agreements import queries
from app.funding.agreements.documents import build_general_clauses
from app.funding.agreements.domain.default_schedule import DATES_BY_RHYTHM, list_yearly_days
from app.funding.agreements.domain.terms import Terms
from app.funding.agreements.forms import find_part
from app.funding.agreements.queries import drafts, report_plans
from app.funding.agreements.queries.late_days import find_late_days
from app.funding.applications.documents import Context
from app.funding.applications.domain.call_form import Rhythm
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.kernel.core.errors import DomainError, format_error
from app.kernel.http.ui import setting_url
from app.kernel.text.margin_notes import Answer, Note, NoteKind
from app.kernel.text.named_days import find_named_days, find_yearly_days, is_about_reporting
from app.kernel.text.swedish import format_day, join_words

if TYPE_CHECKING:
    from app.funding.rulings.models import ApplicationDecision

LETTER_TEMPLATE = "funding/agreements/_letter_document.html"
AGREEMENT_TEMPLATE = "funding/agreements/_agreement_preview.html"
_REPORT_CHOICES = {
    Rhythm.YEAR: "En gång om året, 15 januari",
    Rhythm.QUARTER: "Efter varje kvartal",
    Rhythm.FINAL: "Bara slutrapport, för alla insatser",
}


def get_subject(application: Application) -> str:
    """Return the key under which the answers to an agreement's notes are stored."""
    return f"agreement:{application.id}"


def list_letter_notes(session: Session, decision: ApplicationDecision, context: Context) -> list[Note]:
    """List warnings about an unsent decision letter: a missing court of appeal, or a rejection without reasons."""
    notes = []
    if context["overklagande"] and not get_charter(session).appeal_court:
        back = request.path if request.method == "GET" else None  # a POST's URL may have no page to return to
        answer = Answer("Ange förvaltningsrätten", url_for("association.court", next=back))
        text = "Den som vill överklaga får inte veta vart överklagandet ska skickas."
        title = "Brevet anger ingen domstol"
        notes.append(Note("appeal_court", NoteKind.WARNING, title, text, ("Hur man överklagar",), answers=(answer,)))
    if decision.kind is DecisionKind.REJECT and not decision.reasons:
        notes.append(Note("reasons", NoteKind.WARNING, "Avslaget saknar skäl", "Ett avslag ska ha skäl."))
    return notes


def list_blocking_notes(open_points: Sequence[DomainError]) -> list[Note]:
    """Turn each error that prevents sending the agreement into a note."""
    title = "Återstår innan överenskommelsen kan skickas"
    return [
        Note(f"open_point:{index}", NoteKind.BLOCKING, title, format_error(point), within=find_part(point.field) or "")
        for index, point in enumerate(open_points)
    ]


def list_agreement_notes(
    session: Session, application: Application, terms: Terms, *, back: Mapping[str, str] | None = None
) -> list[Note]:
    """List all notes on a draft agreement, including those that are answered.

    ``back`` has the form fields that make an answer return to a meeting's page instead of the agreement's.
    """
    payment_question = _find_payment_question(session, application, terms, back=back)
    notes = [
        *_note_period(application),
        *_note_report_dates(session, application, terms, back or {}),
        *([payment_question] if payment_question else []),
        *_note_late_days(session, application, terms),
        *_note_named_days(session, application, terms, back or {}),
        *_note_signatory(session, application, terms),
        *_note_general_clauses(session, application),
    ]
    return confirmations.list_with_answers(session, get_subject(application), notes)


def find_undo(session: Session, application: Application, *, back: Mapping[str, str] | None = None) -> Answer | None:
    """Return the button that undoes the choice of payment schedule, just after it was made (``valt`` in the URL)."""
    rhythm = get_charter(session).payment_rhythm
    if not rhythm or request.args.get("valt") != rhythm:
        return None
    return _build_button("Ångra valet", application, {"rhythm": rhythm, "do": "undo", **(back or {})})


def _build_button(label: str, application: Application, fields: Mapping[str, str]) -> Answer:
    href = url_for("applications.answer_agreement_note", application_id=application.id)
    return Answer(label, href, is_post=True, fields=fields)


def _build_edit_link(label: str, application: Application, part: str) -> Answer:
    return Answer(label, url_for("applications.agreement", application_id=application.id, andra=part, _anchor=part))


def _note_period(application: Application) -> Iterator[Note]:
    # An application with a ``topic`` is a change to a grant that already exists.
    if application.topic or (application.starts_on and application.ends_on):
        return
    starts_on, ends_on = drafts.get_period(application)
    yield Note(
        "period",
        NoteKind.ASSUMED,
        "Ingen period är registrerad",
        f"Datumen är räknade som om insatsen börjar den {format_day(starts_on)} och slutar den {format_day(ends_on)}.",
        within="redovisning",
        answers=(_build_edit_link("Ändra rapportdatum", application, "redovisning"),),
        confirm_label="Datumen stämmer",
        value=f"{starts_on} {ends_on}",
    )


def find_blocking_question(session: Session, application: Application, terms: Terms) -> Note | None:
    """Return the first open question that must be answered before any page offers to send the agreement."""
    if payment_question := _find_payment_question(session, application, terms):
        return payment_question
    if report_plans.is_assumed(session, application, terms):
        return next(_note_report_dates(session, application, terms, {}))
    return None


def _note_report_dates(
    session: Session, application: Application, terms: Terms, back: Mapping[str, str]
) -> Iterator[Note]:
    days = report_plans.list_default_days(session, application, terms)
    if not days:
        return
    # The answer applies to all grants. So a short grant does not offer "only a final report", which suits only itself.
    is_short = all(report.final for report in terms.reports)
    answers = [
        _build_button(label, application, {"report_dates": DATES_BY_RHYTHM[rhythm], **back})
        for rhythm, label in _REPORT_CHOICES.items()
        if not (is_short and rhythm is Rhythm.FINAL)
    ]
    answers.append(Answer("Andra datum varje år", setting_url("report_dates")))
    answers.append(_build_edit_link("Egna datum för den här insatsen", application, "redovisning"))
    yield Note(
        report_plans.QUESTION_KEY,
        NoteKind.ASSUMED,
        "När vill ni ha rapporter?",
        "Klubba föreslår lägesrapporter två gånger om året, och slutrapport "
        f"{get_charter(session).final_report_days} dagar efter insatsens slut. "
        "Svaret gäller också kommande överenskommelser. En kort insats får bara en slutrapport.",
        passages=tuple(day.isoformat() for day in days),
        within="redovisning",
        answers=tuple(answers),
        confirm_label="15 januari och 15 augusti",
        is_named_at_button=True,
        subject=ASSOCIATION,
    )


def _find_payment_question(
    session: Session, application: Application, terms: Terms, *, back: Mapping[str, str] | None = None
) -> Note | None:
    """Return the question about the association's payment schedule, if it is unanswered."""
    assumed_rhythm = drafts.find_assumed_rhythm(session, application, terms)
    if assumed_rhythm is None:
        return None
    back = back or {}
    assumed_words = PAYMENT_WORDS[assumed_rhythm].lower()
    buttons = (_build_button(words, application, {"rhythm": rhythm, **back}) for rhythm, words in PAYMENT_WORDS.items())
    return Note(
        "payment_rhythm",
        NoteKind.ASSUMED,
        "Hur betalar ni ut?",
        f"Ingen har valt. Klubba antar att ni betalar {assumed_words}. Svaret gäller också kommande överenskommelser.",
        passages=(*(payment.due_on.isoformat() for payment in terms.payments), assumed_words),
        within="utbetalning",
        answers=(*buttons, _build_edit_link("Egen plan för den här insatsen", application, "utbetalning")),
    )


def _note_late_days(session: Session, application: Application, terms: Terms) -> Iterator[Note]:
    # Skip a change to a grant that was imported from a file without the initiative that it changes.
    late = None if drafts.lacks_initiative(session, application) else find_late_days(session, application, terms)
    if late is None:
        return
    for part, noun, label, days in (
        ("redovisning", "rapport", "Ändra rapportdatum", late.reports),
        ("utbetalning", "utbetalning", "Ändra utbetalningarna", late.payments),
    ):
        if not days:
            continue
        named_days = join_words(f"den {format_day(day)}" for day in days)
        passages = tuple(day.isoformat() for day in days)
        yield Note(
            f"late_days:{part}",
            NoteKind.WARNING,
            f"Sen {noun} i planen",
            f"Insatsen slutar den {format_day(late.ends_on)}, men planen har en {noun} {named_days}.",
            passages=passages,
            within=part,
            answers=(_build_edit_link(label, application, part),),
            confirm_label="Låt vara",
            confirms_last=True,
            value=" ".join((late.ends_on.isoformat(), *passages)),
        )


def _note_named_days(
    session: Session, application: Application, terms: Terms, back: Mapping[str, str]
) -> Iterator[Note]:
    """Warn of each date that the decision's conditions or the office's terms mention, and the report plan lacks.

    Any date in the conditions counts. ``report_days`` are those in sentences about reporting, in either text.
    """
    if application.topic is Topic.CANCEL:
        return
    starts_on, ends_on = drafts.get_period(application)
    planned = {report.due_on for report in terms.reports}
    not_before = max(starts_on, application.decided_on or starts_on)
    conditions = drafts.get_conditions(session, application).sentences
    condition_days = find_named_days(conditions, not_before=not_before)
    report_days = find_named_days(filter(is_about_reporting, conditions), not_before=not_before)
    # The office's own terms also quote earlier rulings, whose days have passed.
    days_in_terms = find_named_days(filter(is_about_reporting, terms.terms.splitlines()), not_before=not_before)
    report_days |= {day: words for day, words in days_in_terms.items() if day > not_before}
    report_texts = filter(is_about_reporting, [*conditions, *terms.terms.splitlines()])
    yearly_days = find_yearly_days(report_texts, not_before=not_before, ends_on=ends_on)
    yield from _note_yearly_days(application, terms, yearly_days, back)
    for day, words in sorted((report_days | condition_days).items()):
        if day in planned or day in yearly_days:
            continue
        add_button = _build_button(
            f"Lägg till {format_day(day, 'd MMMM')}", application, {"day": day.isoformat(), **back}
        )
        is_plannable = day >= starts_on
        if not is_plannable:
            remark = "Det är innan insatsen börjar."
        elif day in report_days:
            remark = "Lägger du till datumet blir det en lägesrapport, som Klubba påminner om."
        else:
            remark = "Lägg till datumet bara om en lägesrapport ska lämnas då."
        yield Note(
            f"condition_day:{day.isoformat()}",
            NoteKind.WARNING,
            f"Den {format_day(day)} saknas i planen",
            f"Villkoren nämner den {format_day(day)}. {remark}",
            passages=(words,),
            within="villkor",
            answers=(add_button,) if is_plannable else (),
            confirm_label="Låt vara",
            confirms_last=day in report_days,
            value=day.isoformat(),
        )


def _note_yearly_days(
    application: Application, terms: Terms, words_by_day: Mapping[date, str], back: Mapping[str, str]
) -> Iterator[Note]:
    """Ask about all the yearly dates at once, so that one of them does not replace another."""
    _, ends_on = drafts.get_period(application)
    wanted: set[date] = set()
    for first_day in words_by_day:
        wanted.update(list_yearly_days(first_day, ends_on))
    if wanted <= {report.due_on for report in terms.reports}:
        return
    named = join_words(dict.fromkeys(format_day(day, "d MMMM") for day in words_by_day))
    fields = {"day": " ".join(day.isoformat() for day in sorted(wanted)), **back}
    answers = [_build_button(f"Lägg till {named} varje år", application, fields)]
    text = "Villkoren nämner en rapport som återkommer."
    if any(not report.final and report.due_on not in wanted for report in terms.reports):
        answers.insert(0, _build_button(f"Använd {named} varje år i stället", application, fields | {"do": "replace"}))
        text += " Den kan lämnas i stället för planens lägesrapporter, eller utöver dem. Slutrapporten ändras inte."
    yield Note(
        "yearly_days",
        NoteKind.WARNING,
        f"Den {named} varje år saknas i planen",
        text,
        passages=tuple(words_by_day.values()),
        within="villkor",
        answers=tuple(answers),
        confirm_label="Låt vara",
        confirms_last=True,
        value=fields["day"],
    )


def _note_signatory(session: Session, application: Application, terms: Terms) -> Iterator[Note]:
    name = terms.our_signatory
    if not name or terms.signatory_chosen or name in queries.list_accepted_signatories(session):
        return
    yield Note(
        "our_signatory",
        NoteKind.ASSUMED,
        "Vem undertecknar för förbundet?",
        f"Klubba föreslår {name}. Svaret gäller också kommande överenskommelser.",
        passages=(name,),
        within="underskrifter",
        answers=(_build_edit_link("Någon annan", application, "underskrifter"),),
        confirm_label="Det stämmer",
        value=name,
        subject=ASSOCIATION,
    )


def _note_general_clauses(session: Session, application: Application) -> Iterator[Note]:
    """Ask once whether the default general clauses are right, unless the office has reworded any of them."""
    charter = get_charter(session)
    usual = build_general_clauses(Charter(move_percent=charter.move_percent))
    if application.topic is Topic.CANCEL or build_general_clauses(charter) != usual:
        return
    yield Note(
        "general_clauses",
        NoteKind.ASSUMED,
        "Är de allmänna villkoren förbundets?",
        "De numrerade punkterna om bland annat moms, återbetalning och avslut i förtid är Klubbas förslag. "
        "Svaret gäller också kommande överenskommelser.",
        within="redovisning",
        answers=(Answer("Ändra de allmänna villkoren", setting_url("clauses_duties")),),
        confirm_label="Villkoren stämmer",
        subject=ASSOCIATION,
    )
