"""The pages for planning and listing meetings, without JavaScript."""

from datetime import date

import pytest

from app.meetings.agenda import queries
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.queries.summons import deliveries
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY, NEW


class TestPlanning:
    def test_the_office_plans_a_meeting_and_lands_on_its_agenda(self, office, db_session):
        answer = office.post("/sammantraden/nytt", data=NEW)

        assert answer.status_code == 303
        assert answer.location == f"{DAY}/dagordning#nytt-arende"
        assert office.get(answer.location).heading == "Dagordning 24 februari 2017"
        page = office.get(DAY)
        assert page.heading == "Styrelsen fredag 24 februari 2017"
        assert "Skriv dagordningen" in page.words
        assert queries.get_meeting_on(db_session, date(2017, 2, 24)).details == "Lunch kl. 12"

    def test_form_suggests_the_current_user_as_convener(self, office, world):
        page = office.get("/sammantraden/nytt")

        assert page.value("convener_id") == str(world.chair.person_id)

    def test_the_form_suggests_the_hours_and_place_of_the_latest_meeting(self, office, meeting):
        page = office.get("/sammantraden/nytt")

        assert (page.value("starts_at"), page.value("ends_at")) == ("09.00", "15.00")
        assert page.value("place") == "Kansliet, Storgatan 1, Älvby"
        assert page.value("held_on") == ""

    def test_the_form_of_a_meeting_shows_what_is_saved_and_changes_it(self, office, db_session, meeting):
        form = office.get(f"{DAY}/andra").form()
        assert (form["held_on"], form["starts_at"]) == ("2017-02-24", "09.00")

        answer = office.post(f"{DAY}/andra", data=form | {"held_on": "2017-02-27"})

        assert answer.location.endswith("/sammantraden/2017-02-27")
        assert queries.get_meeting_on(db_session, date(2017, 2, 27)).id == meeting.id

    def test_concurrent_change_of_place_shows_both_values(self, office, as_user, world, meeting):
        colleague = as_user(world.administrator)
        own_form = office.get(f"{DAY}/andra").form()
        colleague_form = colleague.get(f"{DAY}/andra").form()
        colleague.post(f"{DAY}/andra", data=colleague_form | {"place": "Norsjö kommunalhus"})

        page = office.post(f"{DAY}/andra", data=own_form | {"place": "Malå"})

        assert page.status_code == 409
        assert "Norsjö kommunalhus" in page.words
        assert page.value("place") == "Malå"
        saved = office.post(f"{DAY}/andra", data=page.form(f"{DAY}/andra"))
        assert saved.status_code == 303
        assert "Malå" in office.get(DAY).words
        events = office.get(f"{DAY}/andra").words.partition("Händelser")[2]
        assert "Tidigare lydelse Plats Norsjö kommunalhus" in events

    def test_the_year_lists_the_next_meeting_first_and_groups_the_others(self, office, db_session, world, meeting):
        make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
        make.create_meeting(db_session, world, held_on=date(2017, 1, 20))
        make.create_meeting(db_session, world, held_on=date(2016, 12, 16))
        finished = make.create_meeting(db_session, world, held_on=date(2016, 11, 18))
        finished.state = MeetingState.FINAL

        words = office.get("/sammantraden").words

        order = [
            "Inte klara",
            "2016-12-16",
            "2017-01-20",
            "Kommande",
            "2017-02-24",
            "2017-04-21",
            "Tidigare möten 2016",
        ]
        assert sorted(order, key=words.index) == order
        assert words.index("Tidigare möten 2016") < words.index("Styrelsen 2016-11-18")
        assert not office.get("/sammantraden").tree.xpath("//details[@id='tidigare'][@open]")
        assert office.get("/sammantraden?ar=2016").tree.xpath("//details[@id='tidigare'][@open]")

    def test_todays_meeting_is_labelled_and_finished_ones_are_listed_newest_first(
        self, office, db_session, world, clock
    ):
        for day in (date(2017, 1, 20), date(2017, 2, 3), clock.stop("2017-02-15 08:00").date()):
            meeting = make.create_meeting(db_session, world, held_on=day)
            if day < date(2017, 2, 15):
                meeting.state = MeetingState.FINAL

        words = office.get("/sammantraden").words

        assert "I dag 1 Styrelsen 2017-02-15" in words
        assert words.index("2017-02-03") < words.index("2017-01-20")

    @pytest.mark.parametrize("year", ["0", "99999999", "x", "1999"])
    def test_year_without_meetings_shows_the_empty_state(self, office, year):
        page = office.get(f"/sammantraden?ar={year}")

        assert page.status_code == 200
        assert "Inga kommande möten" in page.words

    def test_cancel_confirmation_shows_the_number_of_recipients(self, office, db_session, world, seed):
        make.send_summons(db_session, world, seed)
        page = office.get(f"{DAY}/stall-in")
        assert "De 12 som har fått kallelsen" in page.words

        office.post(f"{DAY}/stall-in", data={"reason": "Förbundschefen är sjuk"})

        words = office.get(DAY).words
        assert "Sammanträdet är inställt" in words
        assert "Förbundschefen är sjuk" in words

    def test_the_office_chooses_who_else_is_called(self, office, db_session, world, meeting):
        auditor = world.auditor.person_id
        form = office.get(f"{DAY}/kallade").form()
        assert form[f"person-{world.director.person_id}"] == "other"

        office.post(f"{DAY}/kallade", data=form | {f"person-{auditor}": "for_information"})
        office.post(f"{DAY}/kallade", data=form)  # an older page undoes nothing

        convened = deliveries.load_convened(db_session, meeting)
        assert "Rolf Revelj" in [p.name for p in convened.for_information]
