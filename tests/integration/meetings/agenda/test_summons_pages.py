"""The pages of the summons, and who may read a draft."""

from datetime import date

import pytest

from app.kernel.core.actor import Role
from app.kernel.mail.statuses import DISMISSED_PREFIX
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY


class TestSummons:
    def test_office_reviews_the_summons_and_sends_it_once(self, office, db_session, seed, outbox):
        page = office.get(f"{DAY}/kallelse")
        assert "Skicka kallelsen till 12 personer" in page.words
        form = page.form()

        assert office.post(f"{DAY}/kallelse", data=form).status_code == 303
        assert office.post(f"{DAY}/kallelse", data=form).status_code == 303

        assert len(outbox()) == 12
        assert "/sammantraden/2017-02-24" in outbox()[0].body
        assert "Kallelse skickad" in office.get(DAY).words
        again = office.get(f"{DAY}/kallelse")
        assert "0 av 12 meddelanden har gått iväg" in again.words
        assert again.heading == "Kallelsen"
        assert "inget har ändrats sedan dess" in again.words
        assert "Reviderad" not in again.words

    def test_rule_sum_late_summons_needs_confirmation(self, client, sign_in, world, seed, clock, outbox):
        office = client
        clock.stop("2017-02-20 09:00")
        sign_in(office, world.director)
        form = office.get(f"{DAY}/kallelse").form()

        page = office.post(f"{DAY}/kallelse", data=form)
        assert page.status_code == 422
        assert "skulle ha skickats senast den 2017-02-17" in page.words
        assert outbox() == []

        office.post(f"{DAY}/kallelse", data=page.form() | {"late_accepted": "y"})
        assert len(outbox()) == 12
        assert "Senare än arbetsordningen säger" in office.get(f"{DAY}/kallelse").words

    def test_word_draft_is_not_stored(self, office, db_session, seed):
        response = office.get(f"{DAY}/kallelse/utkast.docx")

        assert response.data.startswith(b"PK")
        assert deliveries.find_last_summons(db_session, seed.id) is None

    def test_a_change_after_the_sending_asks_for_a_revised_one(self, office, db_session, world, seed, clock):
        make.send_summons(db_session, world, seed)
        clock.move(minutes=5)
        agenda.add_item(db_session, actor=None, meeting=seed, heading="Nytt ärende")

        assert "Skicka en reviderad kallelse" in office.get(DAY).words
        page = office.get(f"{DAY}/kallelse")
        assert page.heading == "Granska den reviderade kallelsen"
        assert "Ärende 11 a, Nytt ärende, är nytt." in page.words
        assert "Skicka den reviderade kallelsen till 12 personer" in page.words

    def test_a_member_reads_what_was_sent_in_word_too(self, as_user, db_session, world, director, seed):
        sent = make.send_summons(db_session, world, seed)
        agenda.add_item(db_session, actor=director, meeting=seed, heading="Nytt ärende")
        second = make.send_summons(db_session, world, seed)
        member = as_user(world.board_users[4])

        page = member.get(f"{DAY}/kallelse")
        assert page.heading == "Kallelse till styrelsens sammanträde fredag den 24 februari 2017"
        assert "Nytt ärende" in page.words
        linked = [link.get("href") for link in page.tree.findall(".//article//a")]
        assert linked == [f"{DAY}/bilaga/{number}/las" for number in range(1, 9)]
        old = member.get(f"{DAY}/kallelse/{sent.version}")
        assert "Det finns en nyare kallelse" in old.words
        file = member.get(f"{DAY}/kallelse/{second.version}.docx")
        assert file.data.startswith(b"PK")
        assert second.file_version.sha256 in page.words.replace(" ", "")

    def test_a_cancellation_has_no_document(self, office, db_session, world, director, seed):
        make.send_summons(db_session, world, seed)
        send_summons.cancel_meeting(db_session, actor=director, meeting=seed, reason="Sjukdom")

        assert office.get(f"{DAY}/kallelse/2").status_code == 404
        assert office.get(f"{DAY}/kallelse/2.docx").status_code == 404
        assert "Sammanträdet är inställt" in office.get(f"{DAY}/kallelse").words
        assert "Besked om inställt sammanträde" in office.get(f"{DAY}/kallelse").words

    def test_a_meeting_cancelled_before_any_summons_has_none_to_read(self, office, db_session, director, meeting):
        send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Sjukdom")

        assert "Ingen kallelse är skickad" in office.get(f"{DAY}/kallelse").words

    def test_meeting_page_warns_of_undelivered_summons_emails(self, office, db_session, world, seed, clock, outbox):
        make.send_summons(db_session, world, seed)
        first, second = outbox()[:2]
        first.failed_at = clock.move(minutes=1)
        name = world.chair.person.name
        assert f"Meddelandet med kallelsen kom inte fram till {name}" in office.get(DAY).words

        second.failed_at = clock.move(minutes=1)
        assert "Meddelandet med kallelsen kom inte fram till 2 personer" in office.get(DAY).words

        first.last_error = second.last_error = DISMISSED_PREFIX
        assert "Meddelandet med kallelsen kom inte fram" not in office.get(DAY).words

    @pytest.mark.parametrize(
        ("state", "word"), [("sent", "Skickat"), ("failed", "Kom inte fram"), ("tried", "Försöker igen")]
    )
    def test_delivery_status_of_each_email_is_shown(self, office, db_session, world, seed, clock, outbox, state, word):
        world.board_users[9].person.email = ""
        make.send_summons(db_session, world, seed)
        first = outbox()[0]
        first.attempts = 1
        if state == "tried":
            first.last_error = "Servern kunde inte ta emot meddelandet just nu."
        else:
            setattr(first, f"{state}_at", clock.move(minutes=1))

        words = office.get(f"{DAY}/kallelse").words

        assert f"Bo Almqvist bo.almqvist@alvbygden.example {word}" in words
        assert "Rut Boman Skickas på papper" in words
        assert "1 på papper" in words


class TestDrafts:
    """Rule O5: a draft is the office's and the chair's."""

    PATHS = ("/dagordning", "/kallelse", "/bilaga/1", "/kallelse/1", "/kallelse/1.docx")

    @pytest.mark.parametrize("place", [1, 2, 5])
    def test_rule_o5_board_members_find_no_draft(self, as_user, world, db_session, seed, place):
        member = as_user(world.board_users[place])

        for path in self.PATHS:
            assert member.get(DAY + path).status_code == 404, path
        words = member.get(DAY).words
        assert "Dagordningen är inte klar" in words
        assert "Vägen vidare" not in words

    def test_rule_o5_the_auditor_finds_no_draft(self, as_user, world, seed):
        auditor = as_user(world.auditor)

        assert auditor.get(f"{DAY}/bilaga/1").status_code == 404
        assert "Vägen vidare" not in auditor.get(DAY).words

    def test_the_chair_reads_the_draft_but_does_not_write_it(self, as_user, world, db_session, seed):
        chair = as_user(world.chair)

        assert "Vägen vidare" in chair.get(DAY).words
        page = chair.get(f"{DAY}/dagordning")
        assert "Vägen vidare" in page.words
        assert "Flytta upp" not in page.words
        assert chair.get(f"{DAY}/bilaga/1").status_code == 200
        assert "Ingen kallelse är skickad" in chair.get(f"{DAY}/kallelse").words
        assert chair.get(f"{DAY}/dagordning/nytt").status_code == 403
        assert chair.post(f"{DAY}/dagordning", data={"do": "up:1"}).status_code == 403

    def test_after_the_summons_everybody_on_the_board_reads_everything(self, as_user, world, db_session, seed):
        make.send_summons(db_session, world, seed)

        for user in (world.board_users[2], world.board_users[7], world.auditor):
            reader = as_user(user)
            words = reader.get(DAY).words
            assert "Vägen vidare" in words
            assert "Läs handlingarna" in words
            assert "Ändra tid och plats" not in words
            assert reader.get(f"{DAY}/bilaga/5").status_code == 200
            assert reader.get(f"{DAY}/kallelse").status_code == 200

    def test_invalid_date_or_date_without_a_meeting_is_not_found(self, office):
        paths = ["", "/andra", "/dagordning", "/kallelse", "/kallade", "/stall-in", "/bilaga/1"]
        for path in paths:
            assert office.get(f"/sammantraden/2017-03-01{path}").status_code == 404, path
            assert office.get(f"/sammantraden/2017-06-31{path}").status_code == 404, path

    def test_items_and_annexes_of_another_meeting_are_not_found(self, office, db_session, world, seed):
        other = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
        number = list_item_entities(db_session, seed.id)[0].id

        for path in ("", "/ta-bort", "/bilagor"):
            url = f"/sammantraden/{other.held_on}/dagordning/{number}{path}"
            assert office.get(url).status_code == 404
        assert office.get(f"/sammantraden/{other.held_on}/bilaga/1").status_code == 404

    def test_a_preparatory_member_has_no_meetings(self, client, sign_in, world, seed):
        sign_in(client, Role.MEMBER)

        assert client.get("/sammantraden").status_code == 403
        assert client.get(DAY).status_code == 403

    def test_somebody_signed_out_is_asked_to_sign_in(self, client, seed):
        assert "/logga-in" in client.get(DAY).location
