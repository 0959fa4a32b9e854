"""The decision letters and agreements on the page after a meeting."""

from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.decisions.after_meeting.domain import Action, Preview, Question, Row, Stage, Topic, Wanted, describe_mail
from app.documents.screening import queries as screening
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreements
from app.funding.agreements.documents import build_agreement_context
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.domain.terms import Terms
from app.funding.agreements.queries import by_letter, drafts, signatory
from app.funding.agreements.routes import notes
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.queries.doubts import list_doubts
from app.funding.casework.queries import after_decision
from app.funding.casework.routes import deliveries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.ruling import GRANTING
from app.funding.rulings.services import letters
from app.kernel.core.actor import Actor
from app.kernel.core.errors import format_error
from app.kernel.database import db, edit_conflicts
from app.kernel.http import ui
from app.kernel.mail import outbox
from app.kernel.text.swedish import join_words

if TYPE_CHECKING:
    from app.funding.rulings.models import ApplicationDecision, DecisionLetter
    from app.meetings.agenda.models import Meeting

_UNREACHABLE = "Ingen hos den sökande kan nås med e-post. Byt kontakt, eller skicka dokumentet på papper."


def list_rows(session: Session, meeting: Meeting, actor: Actor, wanted: Wanted) -> list[Row]:
    """List the rows of each application whose decision in effect was made at the meeting."""
    if not actor.may(HANDLE_APPLICATION) or not wanted.has_topic(Topic.LETTER, Topic.AGREEMENT):
        return []
    decisions = [
        decision
        for decision in after_decision.list_decisions_of_meeting(session, meeting.id)
        if wanted.has_key(f"letter-{decision.application_id}", f"agreement-{decision.application_id}")
    ]
    if not decisions:
        return []
    application_ids = [decision.application_id for decision in decisions]
    if not db.is_read_only(session):  # the rows send what they are built from
        for application_id in sorted(application_ids):
            application_queries.get_application_for_update(session, application_id)
    ruling_queries.preload_rulings(session, application_ids)
    application_queries.preload_answers(session, application_ids)
    application_queries.preload_last_submissions(session, application_ids)
    agreement_queries.preload_agreements(session, application_ids)
    rows: list[Row] = []
    for decision in decisions:
        application = decision.application
        if ruling_queries.find_decision_in_effect(session, application.id) is not decision:
            continue  # a later meeting has decided
        letter = _build_letter_row(session, actor, decision)
        if letter and by_letter.can_choose(session, application):
            letter = _add_choice_of_document(session, letter, meeting, application)
        rows += filter(None, (letter, _build_agreement_row(session, meeting, actor, application, letter)))
    return rows


def _build_letter_row(session: Session, actor: Actor, decision: ApplicationDecision) -> Row | None:
    application = decision.application
    href = url_for("applications.letter", application_id=application.id)
    row = Row(f"letter-{application.id}", Topic.LETTER, f"Beslutsmeddelande om {application.title}")
    if sent := ruling_queries.find_letter(session, decision.id):
        return _describe_sent_letter(session, replace(row, actions=[Action("Läs beslutsmeddelandet", href)]), sent)
    is_news = decision.kind in GRANTING if application.is_board_initiated else decision.kind is not DecisionKind.TABLE
    if not (is_news or decision.cause) or application.declined_on:
        return None
    if held := _hold_for_doubts(session, replace(row, state="Inte skickat"), application):
        return held
    _, context = letters.get_decision_and_letter(session, application)
    letter_notes = " ".join(f"{note.title}." for note in notes.list_letter_notes(session, decision, context))
    if obstacle := letter_notes or _find_obstacle(session, application, context):
        actions = [Action("Öppna beslutsmeddelandet", href), *_list_remedies(application, obstacle)]
        return replace(row, note=obstacle, state="Inte skickat", actions=actions)

    def send(own_lines: str | None) -> None:
        letters.send_letter(
            session, actor=actor, application_id=application.id, own_lines=own_lines or "", built=context
        )

    appeals = [doubt.sentence for doubt in list_doubts(session, [application.id])]
    note = " ".join([_describe_recipients(session, application), *appeals])
    return replace(
        row,
        note=note,
        actions=[_build_contact_action(application)],
        preview=Preview("Läs beslutsmeddelandet", notes.LETTER_TEMPLATE, context),
        run=send,
        question=Question.OWN_LINES,
        # Without the last day to appeal, which a notice adds in an earlier turn of the same press.
        version=edit_conflicts.content_version([{**context, "overklagande": get_charter(session).how_to_appeal}, note]),
    )


def _add_choice_of_document(session: Session, row: Row, meeting: Meeting, application: Application) -> Row:
    """Let the office choose whether the letter is enough, beside the signed clause. Until then nothing is ticked."""
    href = partial(url_for, "applications.choose_letter", application_id=application.id, sammantrade=meeting.id)
    if application.letter_suffices:
        note = "Ändringen gäller när brevet har skickats, utan ny överenskommelse."
        action = Action("Skriv en ny överenskommelse ändå", href(overenskommelse=1), is_post=True)
    else:
        note = f"Ändringen ger inga nya medel, så brevet kan räcka. {by_letter.describe_clause(session, application)}"
        action = Action("Låt beslutsmeddelandet räcka", href(), is_post=True)
    return replace(
        row, note=f"{row.note} {note}", actions=[action, *row.actions], is_ticked=application.letter_suffices
    )


def _hold_for_doubts(session: Session, row: Row, application: Application) -> Row | None:
    """Return the row as waiting, with why and what ends the wait; None if no doubt holds it."""
    doubts = [doubt for doubt in list_doubts(session, [application.id]) if doubt.holds]
    if not doubts:
        return None
    actions = [Action(doubt.link_label, url_for(doubt.endpoint, **doubt.url_values)) for doubt in doubts]
    return replace(row, note=" ".join(doubt.sentence for doubt in doubts), actions=[*actions, *row.actions])


def _describe_sent_letter(session: Session, row: Row, letter: DecisionLetter) -> Row:
    until = letter.sent_at or letter.file_version.created_at
    if not letter.sent_to:
        return replace(row, note=ui.date_and_time(until), state="Skickas på papper", mark="done", is_done=True)
    messages = deliveries.list_messages(session, letter.decision.application_id, letter.file_version, until=until)
    mark, word, _ = describe_mail([outbox.get_status(message) for message in messages])
    sent = replace(row, note=f"{ui.date_and_time(until)}: {letter.sent_to}", state=word, mark=mark, is_done=True)
    return deliveries.add_undelivered(sent, messages)


def _find_obstacle(session: Session, application: Application, context: Context) -> str:
    """Say why a document cannot simply be e-mailed to the applicant; "" if it can."""
    findings = notifications.list_letter_findings(session, application, context)
    if screening.list_unapproved_findings(session, findings):
        return "Dokumentet innehåller en uppgift som behöver prövas innan det skickas med e-post."
    is_secret = notifications.is_secret(session, application)
    recipients, by_post = notifications.split_by_delivery(session, application, is_withheld=is_secret)
    if by_post:
        names = join_words(row.name or row.email for row in by_post)
        return f"Ärendet har en sekretessmarkering, och {names} behöver få dokumentet på papper."
    return "" if recipients else _UNREACHABLE


def _list_remedies(application: Application, obstacle: str) -> list[Action]:
    return [_build_contact_action(application)] if obstacle == _UNREACHABLE else []


def _build_contact_action(application: Application) -> Action:
    return Action("Rätta eller byt kontakt", url_for("applications.change_contact", application_id=application.id))


def _describe_recipients(session: Session, application: Application) -> str:
    recipients, _ = notifications.split_by_delivery(session, application, is_withheld=False)
    sentence = f"Till {join_words(f'{row.name} ({row.email})' for row in recipients)}."
    if notifications.is_secret(session, application):
        return f"{sentence} Ärendet har en sekretessmarkering, så dokumentet läses efter inloggning."
    return sentence


def _describe_offered(session: Session, row: Row, application: Application) -> Row:
    agreement = db.require(agreement_queries.find_agreement(session, application.id))
    if held := _hold_for_doubts(session, replace(row, state="Ska inte undertecknas ännu"), application):
        return held
    if recused := signatory.describe_recused_signatory(session, application, agreement.our_signatory):
        return replace(row, state="Behöver ändras", note=f"{recused} Återkalla den och ange en annan företrädare.")
    file = agreement.file_version
    until = after_decision.find_registered_at(session, file.id) if file else None
    messages = deliveries.list_messages(session, application.id, file, until=until) if file and until else []
    offered = replace(row, state="Väntar på underskrift", mark="current", is_done=True)
    return deliveries.add_undelivered(offered, messages)


def _build_agreement_row(
    session: Session, meeting: Meeting, actor: Actor, application: Application, letter: Row | None
) -> Row | None:
    readiness = drafts.find_readiness(session, application)
    if readiness is None:
        return None
    href = url_for("applications.agreement", application_id=application.id)
    title = f"Överenskommelse om {application.title}"
    row = Row(f"agreement-{application.id}", Topic.AGREEMENT, title, actions=[Action("Läs överenskommelsen", href)])
    if readiness.state is not AgreementState.DRAFT:
        is_signed = readiness.state is AgreementState.SIGNED
        signed = replace(row, state="Undertecknad", mark="done", is_done=True)
        return signed if is_signed else _describe_offered(session, row, application)
    waiting = replace(row, state="Inte skickad", actions=[Action("Öppna överenskommelsen", href)])
    if (held := _hold_for_doubts(session, waiting, application)) or readiness.open_points:
        return held or replace(waiting, note=" ".join(map(format_error, readiness.open_points)))
    if letter and letter.stage is Stage.WAITING:
        return replace(waiting, note="Den skickas när den sökande har fått beslutsmeddelandet.")
    terms = drafts.get_draft_terms(session, application, agreement_queries.find_agreement(session, application.id))
    context = build_agreement_context(session, application, terms)
    if obstacle := _find_obstacle(session, application, context):
        return replace(waiting, note=obstacle, actions=[*waiting.actions, *_list_remedies(application, obstacle)])
    preview = _build_agreement_preview(session, meeting, application, terms, context)
    row = replace(
        row, preview=preview, actions=[Action("Ändra överenskommelsen", href)], needs=letter.key if letter else ""
    )
    row = _add_offer(session, actor, row, application, terms, context)
    return replace(row, is_ticked=False) if letter and not letter.is_ticked else row


def _add_offer(
    session: Session, actor: Actor, row: Row, application: Application, terms: Terms, context: Context
) -> Row:
    """Make the row of a complete draft ready, unless it waits for a question."""
    preview = db.require(row.preview)
    if preview.holding_note:
        note = f"Kan skickas när du har svarat på frågan ”{preview.holding_note.title}”"
        return replace(row, state="Inte skickad", note=note)

    def offer(_answer: object) -> None:
        agreements.offer_checked_draft(session, actor, application, terms, context)

    note = f"Skickas för underskrift. {_describe_recipients(session, application)}"
    if recusals := ruling_queries.list_application_recusals(session, application):
        note += (
            f" {' '.join(recusal.sentence for recusal in recusals)} För förbundet undertecknar {terms.our_signatory}."
        )
    if unnumbered := [party["namn"] for party in (context["forbund"], context["huvudman"]) if not party["orgnr"]]:
        note += f" Organisationsnummer saknas för {join_words(unnumbered)} och behöver fyllas i för hand."
    # The notes are left out, since sending another agreement can answer them. What they are about is in the context.
    version = edit_conflicts.content_version([context, note])
    if preview.has_open_notes:
        note = f"Har obesvarade frågor. {note}"
    return replace(row, note=note, run=offer, version=version, is_ticked=not preview.has_open_notes)


def _build_agreement_preview(
    session: Session, meeting: Meeting, application: Application, terms: Terms, context: Context
) -> Preview:
    back = {"meeting": str(meeting.id)}
    return Preview(
        "Läs överenskommelsen",
        notes.AGREEMENT_TEMPLATE,
        {"agreement": context, "payment_undo": notes.find_undo(session, application, back=back)},
        notes.list_agreement_notes(session, application, terms, back=back),
        notes.get_subject(application),
        holding_note=notes.find_blocking_question(session, application, terms),
    )
