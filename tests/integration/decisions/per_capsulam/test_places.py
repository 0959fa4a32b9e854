"""Who is asked follows who sits in the board while a question waits for answers (rule PC)."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.models import User
from app.association.organisation.models import Seat, Setting
from app.association.organisation.services.board_size import confirm_board_seats
from app.association.organisation.services.seat_takeover import step_in
from app.decisions.matters.services.quorum_audit import list_per_capsulam_without_quorum
from app.decisions.per_capsulam import queries, services
from app.decisions.per_capsulam.domain import FormAnswer, MatterAnswer, PcState
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories.leaving import list_handover_links
from tests.factories.people import create_login, create_person, create_seat

YESTERDAY, TODAY = date(2017, 2, 14), date(2017, 2, 15)
EMAIL_SUBJECT = "Beslut per capsulam, svara senast 22 februari: Medfinansiering av föräldrakurs"
PATH = "/per-capsulam"


@pytest.fixture
def end_seat(db_session):
    """``end_seat(user)`` lets the seat have ended yesterday; ``last_day=None`` gives it back."""

    def set_last_day(user: User, last_day: date | None = YESTERDAY) -> None:
        person = Seat.person_id == user.person_id
        db_session.scalars(select(Seat).where(person)).one().valid_to = last_day
        db_session.flush()

    return set_last_day


@pytest.fixture
def appoint(db_session, world):
    """``appoint("Per Ny", member)`` seats somebody from today, with a login."""

    def create_holder(name: str, member: int, role: Role = Role.REGULAR, *, login: bool = True) -> User:
        email = f"{name.split(maxsplit=1)[0].lower()}@alvbygden.example"
        person = create_person(db_session, name, email=email)
        place = {"body": world.board, "member": world.members[member]}
        create_seat(db_session, person, role, **place, valid_from=TODAY)
        return create_login(db_session, person, password=None) if not login else create_login(db_session, person)

    return create_holder


def recipients(mails):
    return [mail.recipient for mail in mails]


def test_rule_pc_a_successor_is_asked_and_answers_instead(
    db_session, world, sent_question, submit_answer, end_seat, appoint, outbox
):
    *staying, leaving = world.board_users[:5]
    submit_answer(leaving, sent_question, matter=MatterAnswer.NO, statement="Nej tack.")
    end_seat(leaving)
    successor = appoint("Per Ny", 4)
    before = len(outbox())
    services.watch_deadlines(db_session)
    services.watch_deadlines(db_session)

    (mail,) = outbox()[before:]
    assert (mail.recipient, mail.heading) == (successor.person.email, EMAIL_SUBJECT)
    assert "Du svarar i stället för Mats Lundvall, vars uppdrag har upphört." in mail.body
    for user in staying:
        assert submit_answer(user, sent_question).state is PcState.ASKED  # the answer of who has left counts no more
    with pytest.raises(DomainError, match="not_a_voter"):
        submit_answer(leaving, sent_question)
    question = submit_answer(successor, sent_question)

    assert question.state is PcState.DECIDED
    context = question.file_version.data
    names = [row["namn"] for row in context["svar"]]
    assert names == [*(f"{u.person.name}, {_role(n)}" for n, u in enumerate(staying)), "Per Ny, ledamot"]
    assert context["utfall"] == (
        "Alla 5 ordinarie ledamöter har svarat och godtagit formen. I saken svarade de 5 ja och 0 "
        "nej. Per Ny svarade i stället för Mats Lundvall, vars uppdrag hade upphört. Svaret från "
        "Mats Lundvall, som lämnade uppdraget dessförinnan, räknas inte."
    )
    assert context["yttranden"] == []
    assert leaving.person.email not in recipients(outbox()[before:])


def _role(place: int) -> str:
    return ("ordförande", "vice ordförande")[place] if place < 2 else "ledamot"


def test_rule_pc_an_empty_place_stops_the_decision_until_a_substitute_is_called_in(
    db_session, world, director, sent_question, submit_answer, end_seat, outbox, clock
):
    *staying, leaving = world.board_users[:5]
    substitute = world.board_users[9]
    end_seat(leaving)
    for user in staying:
        submit_answer(user, sent_question)
    clock.stop("2017-02-21T08:00")
    before = len(outbox())
    services.watch_deadlines(db_session)
    assert outbox()[before:] == []  # nobody is reminded who may not answer
    place = queries.load_places(db_session, sent_question).vacant[0]
    values = {"actor": director, "decision_id": sent_question.id}

    for voter, person, code in (
        (place.id, world.director.person_id, "no_substitute"),
        (sent_question.voters[0].id, substitute.person_id, "place_held"),
    ):
        with pytest.raises(DomainError, match=code):
            services.call_in_substitute(db_session, **values, voter_id=voter, person_id=person)
    services.call_in_substitute(db_session, **values, voter_id=place.id, person_id=substitute.person_id)

    assert recipients(outbox()[before:]) == [substitute.person.email]
    question = submit_answer(substitute, sent_question)
    assert question.state is PcState.DECIDED
    context = question.file_version.data
    assert context["svar"][-1]["namn"] == f"{substitute.person.name}, ersättare"
    assert "varje ordinarie ledamot, eller en ersättare på ledig plats, har svarat" in context["formen"]
    assert context["utfall"].startswith("Alla 5 tillfrågade har svarat")
    with pytest.raises(DomainError, match="not_asked"):
        services.call_in_substitute(db_session, **values, voter_id=place.id, person_id=1)


def test_a_substitute_without_a_login_is_named_and_not_called_in(db_session, world, director, sent_question, end_seat):
    end_seat(world.board_users[4])
    substitute = world.board_users[9]
    substitute.password_hash = None
    db_session.flush()
    with pytest.raises(DomainError, match="substitute_lacks") as refused:
        services.call_in_substitute(
            db_session,
            actor=director,
            decision_id=sent_question.id,
            voter_id=sent_question.voters[4].id,
            person_id=substitute.person_id,
        )
    assert refused.value.details == {"name": substitute.person.name, "what": "konto"}


def test_the_successor_comes_before_the_substitute_who_was_called_in(
    db_session, world, director, sent_question, submit_answer, end_seat, appoint, outbox, client, sign_in
):
    leaving, substitute = world.board_users[4], world.board_users[5]  # of another member
    end_seat(leaving)
    services.call_in_substitute(
        db_session,
        actor=director,
        decision_id=sent_question.id,
        voter_id=sent_question.voters[4].id,
        person_id=substitute.person_id,
    )
    submit_answer(substitute, sent_question)
    new = appoint("Per Ny", 4)
    services.watch_deadlines(db_session)

    assert [voter.name for voter in sent_question.holders][-1] == "Per Ny"
    assert sent_question.holders[-1].successor_of.name == leaving.person.name
    assert sent_question.counted == []
    with pytest.raises(DomainError, match="not_a_voter"):
        submit_answer(substitute, sent_question)
    assert outbox()[-1].recipient == substitute.person.email
    assert "Per Ny svarar nu i stället för dig" in outbox()[-1].body
    submit_answer(new, sent_question)
    sign_in(client, substitute)
    words = client.get(f"{PATH}/{sent_question.id}/svara", follow_redirects=True).words
    assert "Du svarar inte längre på frågan." in words
    assert "Per Ny svarar i stället, och svaret räknas inte" in words


def test_a_whole_new_board_is_asked_each_for_the_place_of_the_same_member(
    db_session, world, sent_question, end_seat, appoint
):
    for user in world.board_users[:5]:
        end_seat(user)
    roles = (Role.REGULAR, Role.CHAIR, Role.REGULAR, Role.VICE_CHAIR, Role.REGULAR)
    names = ("Ada Ek", "Bea Ek", "Cia Ek", "Dan Ek", "Eva Ek")
    for member, (name, role) in enumerate(zip(names, roles, strict=True)):
        appoint(name, member or 4, role)  # one member has got another's place
    services.watch_deadlines(db_session)

    before = {voter.name: voter.successor_of.name for voter in sent_question.holders}
    assert before["Bea Ek"] == "Ann Edvall"
    assert sorted(before) == sorted(names)
    assert len(set(before.values())) == 5
    assert [voter.name for voter in sent_question.holders if voter.leads] == ["Bea Ek"]


def test_new_holder_of_a_vacant_seat_is_asked_too(db_session, world, sent_question, appoint, outbox):
    new = appoint("Per Ny", 4)
    services.watch_deadlines(db_session)
    assert [voter.name for voter in sent_question.holders][5:] == ["Per Ny"]
    assert outbox()[-1].recipient == new.person.email
    assert "i stället för" not in outbox()[-1].body


def test_new_member_is_asked_once_they_have_a_login(
    db_session, world, sent_question, submit_answer, end_seat, appoint, outbox
):
    end_seat(world.board_users[4])
    new = appoint("Per Ny", 4, login=False)
    before = len(outbox())
    services.watch_deadlines(db_session)
    assert len(outbox()) == before
    for user in world.board_users[:4]:
        assert submit_answer(user, sent_question).state is PcState.ASKED
    new.password_hash = world.chair.password_hash
    db_session.flush()
    services.watch_deadlines(db_session)
    assert recipients(outbox()[before:]) == [new.person.email]


def test_a_seat_that_was_ended_by_mistake_is_given_back_with_its_answer(
    db_session, world, sent_question, submit_answer, end_seat
):
    *others, mistaken = world.board_users[:5]
    submit_answer(mistaken, sent_question)
    end_seat(mistaken)
    for user in others:
        submit_answer(user, sent_question)
    services.watch_deadlines(db_session)
    assert sent_question.state is PcState.ASKED
    end_seat(mistaken, None)
    services.watch_deadlines(db_session)
    assert sent_question.state is PcState.DECIDED


def test_rule_f14_the_chair_of_the_day_breaks_a_tie(db_session, world, sent_question, submit_answer, end_seat):
    chair, vice, *_others = world.board_users[:5]
    for user, role in ((chair, Role.REGULAR), (vice, Role.CHAIR)):
        seat = db_session.scalars(select(Seat).where(Seat.person_id == user.person_id)).one()
        seat.role = role
    db_session.flush()
    seats = queries.list_regulars(db_session, world.board.id)
    assert queries.find_tie_breaker(seats) == vice.person_id
    submit_answer(vice, sent_question)
    submit_answer(chair, sent_question, matter=MatterAnswer.NO)
    answers = queries.list_counted_answers(sent_question, led_by=queries.find_tie_breaker(seats))
    assert [answer.leads for answer in answers] == [True, False]


def test_lapsed_question_records_missing_answers_and_vacant_places(
    db_session, world, sent_question, submit_answer, end_seat, appoint, clock
):
    for user in world.board_users[:2]:
        submit_answer(user, sent_question)
    for user in world.board_users[3:5]:
        end_seat(user)
    appoint("Per Ny", 3, login=False)
    clock.stop("2017-02-23T00:30")
    services.watch_deadlines(db_session)
    assert sent_question.state is PcState.LAPSED
    assert sent_question.ended_because == (
        "Svar saknades från Kent Arvidsson och Per Ny när svarstiden gick ut. "
        "Ingen hade tagit över uppdraget efter Mats Lundvall."
    )


def test_unreachable_members_are_named_before_a_question_is_sent(db_session, world, office, director, draft):
    world.board_users[2].password_hash = None
    world.board_users[3].person.email = ""
    db_session.flush()
    question = draft()
    message = "Det saknas för Kent Arvidsson (konto) och Mia Brolin (e-postadress)."
    assert message in office.get(f"{PATH}/{question.id}").words
    refused = office.post(f"{PATH}/{question.id}/skicka", data={"nobody_recused": "y"})
    assert refused.status_code == 422
    assert message in refused.words


class TestThePages:
    def test_former_member_sees_what_leaving_means_for_their_answer(
        self, db_session, world, sent_question, submit_answer, end_seat, appoint, new_client, sign_in, director
    ):
        question_url = f"{PATH}/{sent_question.id}"
        silent, answered = world.board_users[3:5]
        submit_answer(answered, sent_question)
        browsers = {}
        for user in (silent, answered):
            end_seat(user)
            browsers[user] = new_client()
            sign_in(browsers[user], user)
        page = browsers[silent].get(question_url)
        assert "Ditt uppdrag i styrelsen har upphört" in page.words
        assert "Kansliet ser till att någon svarar i stället för dig." in page.words
        assert browsers[silent].get(f"{question_url}/svara").location == question_url
        assert "Svara på frågan" not in browsers[silent].get("/oversikt").words
        assert "räknas inte, eftersom ditt uppdrag upphörde" in browsers[answered].get(question_url).words

        appoint("Per Ny", 3)
        services.watch_deadlines(db_session)
        assert "Per Ny svarar i stället för dig." in browsers[silent].get(question_url).words
        services.withdraw_question(db_session, actor=director, decision_id=sent_question.id, reason="Fel belopp.")
        assert "Fel belopp. Inget beslut har fattats." in browsers[silent].get(question_url).words

    def test_member_who_leaves_after_the_decision_sees_that_the_answer_counted(
        self, world, sent_question, submit_answer, end_seat, client, sign_in
    ):
        for user in world.board_users[:5]:
            submit_answer(user, sent_question)
        end_seat(world.chair)
        sign_in(client, world.chair)
        page = client.get(f"{PATH}/{sent_question.id}")
        assert "Förslaget är beslutat den 15 februari 2017" in page.words
        assert "Ditt svar räknades" in page.words

    def test_the_office_sees_who_is_missing_and_calls_in_a_substitute(
        self, db_session, world, office, sent_question, end_seat, new_client, sign_in
    ):
        question_url = f"{PATH}/{sent_question.id}"
        end_seat(world.board_users[4])
        task = "Utse vem som svarar i stället för Mats Lundvall på frågan per capsulam"
        assert task in office.get("/oversikt/att-gora").words
        page = office.get(question_url)
        assert "Uppdraget för Mats Lundvall har upphört." in page.words
        call_in_url = f"{question_url}/platser/{sent_question.voters[4].id}"
        assert any(link.get("href") == call_in_url for link in page.tree.iter("a"))
        form = office.get(call_in_url)
        first = form.tree.find(".//input[@type='radio']")
        substitute = world.board_users[9]  # of the same member
        assert first.get("value") == str(substitute.person_id)
        assert office.post(call_in_url, data={}).status_code == 422
        assert office.post(call_in_url, data={"person_id": first.get("value")}).location == question_url

        assert task not in office.get("/oversikt/att-gora").words
        assert office.get(call_in_url).location == question_url
        assert "i stället för Mats Lundvall" in office.get(question_url).words
        substitute_browser = new_client()
        sign_in(substitute_browser, substitute)
        assert "Svara på frågan per capsulam" in substitute_browser.get("/oversikt").words
        assert substitute_browser.get(f"{question_url}/svara").status_code == 200

    def test_the_office_sees_who_is_new_and_lacks_a_login(self, world, office, sent_question, end_seat, appoint):
        end_seat(world.board_users[4])
        appoint("Per Ny", 4, login=False)
        assert "Se till att Per Ny kan svara på frågan" in office.get("/oversikt/att-gora").words
        page = office.get(f"{PATH}/{sent_question.id}")
        assert "Per Ny är ny i styrelsen men saknar konto." in page.words

    def test_new_member_with_a_login_creates_no_office_task(self, world, office, sent_question, end_seat, appoint):
        end_seat(world.board_users[4])
        appoint("Per Ny", 4)
        assert "per capsulam" not in office.get("/oversikt/att-gora").words
        page = office.get(f"{PATH}/{sent_question.id}")
        assert "Per Ny är ny i styrelsen och får frågan inom någon minut." in page.words

    def test_nobody_is_left_to_call_in(self, world, office, sent_question, end_seat):
        for user in world.board_users[4:10]:
            end_seat(user)
        page = office.get(f"{PATH}/{sent_question.id}/platser/{sent_question.voters[4].id}")
        assert "Det finns ingen ersättare som kan svara." in page.words


def test_a_no_to_the_form_stops_the_question_also_when_a_place_is_empty(world, sent_question, submit_answer, end_seat):
    end_seat(world.board_users[4])
    question = submit_answer(world.chair, sent_question, form=FormAnswer.NO, matter=None)
    assert question.state is PcState.STOPPED


def test_rule_pc_seat_vacant_from_the_start_is_mentioned(db_session, world, director, draft, submit_answer, office):
    question = draft()
    db_session.merge(Setting(name="board_seats", value=6, changed_at=question.created_at))
    assert "Styrelsen har en vakant plats" in office.get(f"{PATH}/{question.id}/skicka").words
    services.send_question(db_session, actor=director, decision_id=question.id, nobody_recused=True)

    for user in world.board_users[:5]:
        question = submit_answer(user, question)

    assert question.file_version.data["utfall"].endswith("Styrelsen hade en vakant plats.")


@pytest.mark.parametrize(("who", "advised"), [(0, False), (2, True)])
def test_recused_chair_is_not_advised_to_decide_and_a_second_answer_is_refused(
    world, sent_question, submit_answer, outbox, client, sign_in, who, advised
):
    submit_answer(world.board_users[who], sent_question, form=FormAnswer.RECUSED)

    assert ("avgöras av ordföranden" in outbox()[-1].body) is advised
    sign_in(client, world.board_users[who])
    again = client.post(f"{PATH}/{sent_question.id}/svara", follow_redirects=True)
    assert "Du har redan svarat" in again.words


def test_rule_pc_two_of_five_are_not_asked_after_three_resignations(db_session, world, draft, end_seat):
    for user in world.board_users[2:5]:
        end_seat(user)
    assert services.list_blockers(db_session, draft()) == ["per_capsulam.not_quorate"]


def test_rule_pc_a_substitute_who_steps_in_during_the_asking_answers(
    db_session, world, director, sent_question, submit_answer, end_seat
):
    leaving, substitute = world.board_users[4], world.board_users[9]
    end_seat(leaving)
    seat, own = (
        db_session.scalar(select(Seat.id).filter_by(person_id=user.person_id)) for user in (leaving, substitute)
    )
    step_in(db_session, actor=director, seat_id=seat, substitute_seat_id=own)

    states = [submit_answer(user, sent_question).state for user in (*world.board_users[:4], substitute)]

    assert states == [PcState.ASKED] * 4 + [PcState.DECIDED]


def test_rule_pc_an_answer_after_the_last_day_is_refused_without_the_worker(world, sent_question, submit_answer, clock):
    for user in world.board_users[:4]:
        submit_answer(user, sent_question)
    clock.stop("2017-02-23T00:01")

    with pytest.raises(DomainError, match="too_late"):
        submit_answer(world.board_users[4], sent_question)


def test_rule_pc_too_few_answers_for_the_seats_decide_nothing(db_session, world, sent_question, submit_answer):
    confirm_board_seats(db_session, actor=None, seats=10)
    for user in world.board_users[:5]:
        question = submit_answer(user, sent_question)
    assert (question.state, question.number) == (PcState.STOPPED, None)


def test_the_handover_lists_a_question_until_she_has_answered(db_session, world, sent_question, submit_answer):
    assert [link.href for link in list_handover_links(db_session, world.chair, "per_capsulam")] == [
        f"/per-capsulam/{sent_question.id}"
    ]
    submit_answer(world.chair, sent_question)
    assert list_handover_links(db_session, world.chair, "per_capsulam") == []


def test_the_audit_counts_no_answer_from_somebody_who_had_left(
    db_session, world, sent_question, submit_answer, end_seat
):
    for user in world.board_users[:5]:
        submit_answer(user, sent_question)
    for user in world.board_users[2:5]:
        end_seat(user)

    ((sentence, _),) = list_per_capsulam_without_quorum(db_session)

    assert "2 av 5" in sentence
