"""A question per capsulam: frozen, asked of every regular, answered, ended, notified (rule PC)."""

from datetime import date

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DatabaseError

from app.association.accounts.domain.login_limits import Purpose
from app.association.accounts.services import passkeys, second_factors
from app.association.organisation.models import Setting
from app.association.register import queries as register
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.association.reminders.services import send_urgent_reminders
from app.decisions.per_capsulam import queries, services
from app.decisions.per_capsulam.domain import FormAnswer, MatterAnswer, PcState, hash_question
from app.decisions.per_capsulam.services import QuestionFacts
from app.documents.sealing import queries as sealing
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_chain
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from tests.factories import board
from tests.factories import meetings as make
from tests.factories.people import PASSWORD, actor_for
from tests.integration.decisions.per_capsulam.conftest import FACTS
from tests.support.authenticator import Authenticator
from tests.support.tampering import get_stored_path

REGULARS = slice(0, 5)
PDF = b"%PDF-1.4\n%%EOF\n"


def assert_refused(code, call):
    with pytest.raises(DomainError) as error:
        call()
    assert error.value.code == code
    return error.value


def test_rule_pc_the_form_is_off_until_the_association_turns_it_on(db_session, world, draft):
    db_session.get_one(Setting, "per_capsulam").value = False
    db_session.flush()
    assert_refused("per_capsulam.off", draft)


def test_rule_pc_every_regular_is_asked_and_no_substitute(db_session, world, sent_question, outbox):
    names = [voter.name for voter in sent_question.voters]
    assert names == [user.person.name for user in world.board_users[REGULARS]]
    assert [voter.leads for voter in sent_question.voters] == [True, False, False, False, False]
    assert len(outbox()) == 5
    assert "Säger någon nej till formen" in outbox()[0].body
    assert sent_question.case.heading == FACTS["heading"]
    assert hash_question(sent_question.frozen) == sent_question.frozen_sha256


def test_rule_pc_what_is_sent_is_frozen(db_session, director, sent_question):
    facts = QuestionFacts(**FACTS)
    assert_refused(
        "per_capsulam.frozen",
        lambda: services.edit_question(db_session, actor=director, decision_id=sent_question.id, facts=facts),
    )
    for statement in (
        f"UPDATE per_capsulam_decision SET heading = 'Annat' WHERE id = {sent_question.id}",
        f"UPDATE per_capsulam_decision SET frozen = '{{}}' WHERE id = {sent_question.id}",
        f"UPDATE per_capsulam_voter SET name = 'Annan' WHERE decision_id = {sent_question.id}",
        f"DELETE FROM per_capsulam_voter WHERE decision_id = {sent_question.id}",
        f"UPDATE per_capsulam_decision SET state = 'decided' WHERE id = {sent_question.id}",
    ):
        with pytest.raises(DatabaseError), db_session.begin_nested():
            db_session.execute(text(statement))


def test_rule_pc_incomplete_question_cannot_be_sent(db_session, director, draft):
    question = draft(clauses=[], deadline=date(2017, 2, 15))
    assert services.list_blockers(db_session, question) == ["per_capsulam.no_clauses", "per_capsulam.deadline_near"]
    error = assert_refused(
        "transition.blocked",
        lambda: services.send_question(db_session, actor=director, decision_id=question.id, nobody_recused=False),
    )
    assert "per_capsulam.recusal" in error.details["reasons"]
    services.edit_question(db_session, actor=director, decision_id=question.id, facts=QuestionFacts(**FACTS))
    assert services.list_blockers(db_session, question) == []


def test_a_paper_is_part_of_what_is_frozen(db_session, director, draft):
    question = draft()
    values = {"actor": director, "decision_id": question.id}
    paper = services.add_paper(db_session, **values, filename="Ansökan.pdf", content=PDF)
    removed_paper = services.add_paper(
        db_session, **values, filename="Annat.pdf", content=PDF + b"\n", title="Yttrande"
    )
    services.remove_paper(db_session, **values, paper_id=removed_paper.id)
    with pytest.raises(NotFound):
        queries.get_paper(question, removed_paper.id)
    db_session.expire_all()
    services.send_question(db_session, **values, nobody_recused=True)
    assert paper.title == "Ansökan"
    assert paper.file_version.sha256 in question.frozen
    assert_refused("per_capsulam.frozen", lambda: services.remove_paper(db_session, **values, paper_id=paper.id))


def test_rule_pc_all_answers_decide_and_the_votes_are_printed(db_session, world, sent_question, submit_answer, outbox):
    *first, last = world.board_users[REGULARS]
    for user in first:
        assert submit_answer(user, sent_question).state is PcState.ASKED
    question = submit_answer(last, sent_question, matter=MatterAnswer.NO, statement="Inom kommunens egen ram.")

    assert (question.state, question.label, question.carried) == (PcState.DECIDED, "Per capsulam 1/2017", True)
    context = question.file_version.data
    assert context["utfall"].endswith("I saken svarade de 4 ja och 1 nej.")
    assert [row["sak"] for row in context["svar"]] == ["Ja", "Ja", "Ja", "Ja", "Nej"]
    assert context["yttranden"] == [f"{last.person.name}: Inom kommunens egen ram."]
    assert context["att"] == ["bevilja 180 000 kr"]
    (record,) = register.list_records(db_session, question.case_id)
    assert record.content == "Per capsulam 1/2017, Medfinansiering av föräldrakurs"
    assert sealing.find_export(db_session, question.file_version_id, sealed=True) is not None
    rows = agenda_queries.list_waiting_matters(db_session, body_id=world.board.id, day=date(2017, 2, 24))
    assert [row.heading for row in rows] == [f"{question.label}, {question.heading}"]
    assert "4 ja och 1 nej" in outbox()[-1].body
    assert [row.id for row in queries.list_for_case(db_session, question.case_id)] == [question.id]
    for statement in (
        f"UPDATE per_capsulam_decision SET carried = NOT carried WHERE id = {question.id}",
        f"UPDATE per_capsulam_answer SET matter = 'yes' WHERE decision_id = {question.id}",
        f"DELETE FROM per_capsulam_answer WHERE decision_id = {question.id}",
    ):
        with pytest.raises(DatabaseError), db_session.begin_nested():
            db_session.execute(text(statement))


def test_rule_pc_each_answer_is_logged_under_its_voter(db_session, world, sent_question, submit_answer):
    first, second = world.board_users[:2]

    submit_answer(first, sent_question)
    submit_answer(second, sent_question, form=FormAnswer.NO)

    entries = db_session.scalars(select(AuditEntry).filter_by(action="per_capsulam.answered").order_by(AuditEntry.id))
    assert [(entry.user_id, entry.subject_id, entry.sentence) for entry in entries] == [
        (first.id, sent_question.id, "svarade på frågan"),
        (second.id, sent_question.id, "svarade på frågan"),
    ]


def test_a_proposal_that_falls_is_a_decision_too(db_session, world, sent_question, submit_answer):
    for user in world.board_users[REGULARS]:
        question = submit_answer(user, sent_question, matter=MatterAnswer.NO)
    assert question.carried is False
    assert question.file_version.data["att"] == []
    assert question.file_version.data["beslut_inledning"] == "Förslaget har fallit."


@pytest.mark.parametrize(
    ("form", "because"), [(FormAnswer.NO, "sade nej till formen"), (FormAnswer.RECUSED, "är jävig")]
)
def test_rule_pc_one_no_to_the_form_stops_the_question_and_notifies_everybody(
    db_session, world, sent_question, submit_answer, outbox, form, because
):
    submit_answer(world.board_users[0], sent_question)
    question = submit_answer(world.board_users[1], sent_question, form=form, matter=None)
    assert question.state is PcState.STOPPED
    assert because in question.ended_because
    emails = outbox()[5:]
    assert len(emails) == 7  # five regulars and the office
    assert "kort sammanträde på distans" in emails[0].body
    assert_refused("per_capsulam.not_asked", lambda: submit_answer(world.board_users[2], sent_question))


def test_rule_pc_only_voters_may_answer_and_only_once(db_session, world, sent_question, submit_answer):
    submit_answer(world.board_users[0], sent_question)
    assert_refused("per_capsulam.answered", lambda: submit_answer(world.board_users[0], sent_question))
    assert_refused("per_capsulam.not_a_voter", lambda: submit_answer(world.board_users[5], sent_question))
    assert_refused("per_capsulam.no_matter", lambda: submit_answer(world.board_users[1], sent_question, matter=None))
    assert_refused("accounts.wrong_code", lambda: submit_answer(world.board_users[1], sent_question, code="000000"))
    first = sent_question.voters[0].id
    for values in (
        f"{sent_question.id}, {first}, '{sent_question.frozen_sha256}', 'yes', 'yes'",  # twice
        f"{sent_question.id}, {first + 1}, '{'0' * 64}', 'yes', 'yes'",  # about something else
        # by nobody who was asked
        f"{sent_question.id}, 9999, '{sent_question.frozen_sha256}', 'yes', 'yes'",
        # half an answer
        f"{sent_question.id}, {first + 1}, '{sent_question.frozen_sha256}', 'yes', NULL",
    ):
        with pytest.raises(DatabaseError), db_session.begin_nested():
            db_session.execute(
                text(
                    "INSERT INTO per_capsulam_answer (decision_id, voter_id, frozen_sha256, form,"
                    " matter, statement, answered_at, assurance)"
                    f" VALUES ({values}, '', '2017-02-16 10:00:00', 'password')"
                )
            )


def test_rule_pc_a_passkey_answers_only_the_question_it_was_asked_about(
    db_session, world, draft, director, submit_answer, sent_question
):
    user = world.board_users[0]
    actor = actor_for(user)
    key = Authenticator("http://127.0.0.1:8000", "127.0.0.1")
    second_factors.add_passkey(
        db_session,
        actor=actor,
        password=PASSWORD,
        name="Telefonen",
        credential=key.create(passkeys.begin_registration(db_session, actor=actor)),
    )
    other = draft(heading="En annan fråga")
    services.send_question(db_session, actor=director, decision_id=other.id, nobody_recused=True)
    options = passkeys.begin_assertion(
        db_session, actor.user_id, purpose=Purpose.SIGN, bound_to=sent_question.frozen_sha256
    )
    assertion = key.get(options)
    assert_refused("accounts.passkey_lapsed", lambda: submit_answer(user, other, assertion=assertion))
    submit_answer(user, sent_question, assertion=assertion)
    assert queries.get_question(db_session, sent_question.id).answers[0].assurance == "password_passkey"


def test_non_responders_are_reminded_once_and_then_the_question_lapses(
    db_session, world, sent_question, submit_answer, outbox, clock
):
    for user in world.board_users[0:3]:
        submit_answer(user, sent_question)
    send_urgent_reminders(db_session)
    clock.stop("2017-02-20T06:00")
    send_urgent_reminders(db_session)
    assert len(outbox()) == 5
    clock.stop("2017-02-20T08:00")
    send_urgent_reminders(db_session)
    send_urgent_reminders(db_session)
    clock.stop("2017-02-21T08:00")
    send_urgent_reminders(db_session)
    assert [mail.heading for mail in outbox()[5:]] == [
        f"Påminnelse om beslut per capsulam, svara senast 22 februari: {sent_question.heading}"
    ] * 2
    clock.stop("2017-02-22T23:00")
    services.watch_deadlines(db_session)
    assert sent_question.state is PcState.ASKED
    clock.stop("2017-02-23T00:30")
    assert [len(services.list_awaited(db_session, date(2017, 2, day))) for day in (22, 23)] == [1, 0]
    services.watch_deadlines(db_session)
    assert sent_question.state is PcState.LAPSED
    silent = " och ".join(user.person.name for user in world.board_users[3:5])
    assert sent_question.ended_because == f"Svar saknades från {silent} när svarstiden gick ut."


def test_question_in_an_existing_case_opens_no_new_case(db_session, director, draft, sent_question):
    other = draft(heading="En fråga till", case_id=sent_question.case_id)
    services.send_question(db_session, actor=director, decision_id=other.id, nobody_recused=True)
    assert other.case_id == sent_question.case_id


def test_worker_leaves_a_question_that_was_withdrawn_meanwhile(db_session, director, sent_question):
    services.withdraw_question(db_session, actor=director, decision_id=sent_question.id, reason="Fel.")
    services._advance_question(db_session, sent_question.id)
    assert sent_question.state is PcState.WITHDRAWN


def test_non_responder_without_an_email_address_gets_no_reminder(
    db_session, world, sent_question, submit_answer, outbox, clock
):
    for user in world.board_users[0:4]:
        submit_answer(user, sent_question)
    world.board_users[4].person.email = ""
    clock.stop("2017-02-21T08:00")
    services.watch_deadlines(db_session)
    assert len(outbox()) == 5  # nowhere to send it


def test_withdrawing_a_question_requires_a_reason(db_session, director, draft, sent_question, outbox):
    assert_refused(
        "per_capsulam.no_withdrawal_reason",
        lambda: services.withdraw_question(db_session, actor=director, decision_id=sent_question.id, reason=" "),
    )
    services.withdraw_question(db_session, actor=director, decision_id=sent_question.id, reason="Fel belopp ")
    assert sent_question.state is PcState.WITHDRAWN
    assert "Fel belopp. Inget beslut har fattats." in outbox()[-1].body
    before = len(outbox())
    services.withdraw_question(db_session, actor=director, decision_id=draft().id, reason="Onödig.")
    assert len(outbox()) == before


def answer_yes_by_all(world, sent_question, submit_answer):
    for user in world.board_users[REGULARS]:
        question = submit_answer(user, sent_question)
    return question


def take_up(db_session, director, world):
    meeting = make.create_meeting(db_session, world)
    (row,) = agenda_queries.list_waiting_matters(db_session, body_id=world.board.id, day=meeting.held_on)
    item = waiting_matters.take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=row.id)
    agenda_services.enqueue_matter(
        db_session, actor=director, body_id=world.board.id, reason="wished", kind="decision", heading="Annat"
    )
    wished = agenda_queries.list_waiting_matters(db_session, body_id=world.board.id, day=meeting.held_on)[-1]
    waiting_matters.take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=wished.id)
    board.summon_and_open(db_session, world, meeting)
    return meeting, item


def test_rule_pc_it_is_unreported_until_its_paragraph_is_attested(
    db_session, world, director, sent_question, submit_answer
):
    question = answer_yes_by_all(world, sent_question, submit_answer)
    meeting, _ = take_up(db_session, director, world)
    assert queries.list_unfinished(db_session) == [question]
    board.close_and_attest(db_session, world, meeting)
    assert (question.notified_in or "").startswith("§ ")
    assert queries.list_unfinished(db_session) == []


@pytest.mark.parametrize("outcome", [Outcome.WITHDRAWN, None])
def test_rule_pc_untreated_decision_stays_unreported(
    db_session, world, director, sent_question, submit_answer, outcome
):
    question = answer_yes_by_all(world, sent_question, submit_answer)
    meeting, item = take_up(db_session, director, world)
    statement = select(Paragraph).where(Paragraph.meeting_id == meeting.id, Paragraph.agenda_item_id == item.id)
    paragraph = db_session.scalars(statement).one()
    if outcome:
        paragraph.outcome = outcome
    else:
        paragraph.agenda_item_id = None
    board.close_and_attest(db_session, world, meeting)
    assert queries.list_unfinished(db_session) == [question]


class TestVerifying:
    def findings(self, db_session):
        return [finding.sentence for verified in services.verify_answers(db_session) for finding in verified.findings]

    def test_untouched_questions_verify_without_findings(
        self, db_session, world, director, draft, sent_question, submit_answer
    ):
        assert self.findings(db_session) == []
        other = draft(heading="Med en handling")
        values = {"actor": director, "decision_id": other.id}
        services.add_paper(db_session, **values, filename="A.pdf", content=PDF)
        services.send_question(db_session, **values, nobody_recused=True)
        answer_yes_by_all(world, other, submit_answer)
        answer_yes_by_all(world, sent_question, submit_answer)
        assert self.findings(db_session) == []
        assert services.verify_answers in list(audit_chain.verifications)

    def test_a_changed_question_and_a_lost_document_are_named(self, db_session, world, director, draft, submit_answer):
        question = draft()
        services.add_paper(db_session, actor=director, decision_id=question.id, filename="A.pdf", content=PDF)
        db_session.expire_all()
        services.send_question(db_session, actor=director, decision_id=question.id, nobody_recused=True)
        answer_yes_by_all(world, question, submit_answer)

        get_stored_path(question.file_version.sha256).unlink()
        with db_session.no_autoflush:
            question.frozen, question.answers[0].frozen_sha256 = "{}", "0" * 64
            sentences = [finding.sentence for finding in services._iter_findings(question)]
        db_session.rollback()
        assert sentences == [
            "Den låsta frågan har ändrats sedan den skickades.",
            "Ett svar gäller en annan fråga än den som är låst.",
            "Handlingen A hörde inte till den låsta frågan.",
            "Beslutet Per capsulam 1/2017 är ändrat eller borta.",
        ]


def test_a_question_has_no_ruling_unless_its_case_has_a_matter(draft):
    ruling = MatterRuling(Verdict.ADOPT, {}, ("bevilja 180 000 kr",))

    assert_refused("authority.not_pending", lambda: draft(clauses=[], ruling=ruling))
