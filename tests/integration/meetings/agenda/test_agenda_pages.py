"""The agenda editing pages, without JavaScript."""

from io import BytesIO

import pytest
from werkzeug.datastructures import MultiDict

from app.association.register.services import cases as register_cases
from app.meetings.agenda import services
from app.meetings.agenda.domain.meeting.states import MeetingEvent
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.items.agenda import add_item
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY, ITEM, item_form, item_id, open_item


class TestAgenda:
    def test_an_item_is_added_with_its_proposal_and_found_on_the_agenda(self, office, db_session, meeting):
        answer = office.post(f"{DAY}/dagordning/nytt", data=ITEM | {"clauses-1": "att godkänna", "do": "save"})

        assert answer.status_code == 303
        (item,) = [i for i in agenda.load_agenda(db_session, meeting.id) if i.heading == "Budget 2018"]
        assert item.clauses == ("anslå", "godkänna")
        assert "5 Budget 2018" in office.get(f"{DAY}/dagordning").words

    def test_add_remove_and_move_rows_work_without_script_and_lose_nothing(self, office, meeting):
        path = f"{DAY}/dagordning/nytt"
        page = office.post(path, data=ITEM | {"do": "add"})
        assert (page.value("clauses-0"), page.value("clauses-1")) == ("anslå", "")

        page = office.post(path, data=ITEM | {"clauses-1": "godkänna", "do": "up:1"})
        assert (page.value("clauses-0"), page.value("clauses-1")) == ("godkänna", "anslå")
        page = office.post(path, data=ITEM | {"clauses-1": "godkänna", "do": "down:0"})
        assert page.value("clauses-0") == "godkänna"

        page = office.post(path, data=ITEM | {"do": "remove:0"})
        assert page.value("clauses-0") == ""
        assert page.form(path)["heading"] == "Budget 2018"

    def test_rows_of_an_existing_item_change_on_its_page_before_saving(self, office, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '6')}"

        page = office.post(path, data=item_form(office, path) | {"do": "add"})

        assert page.value("clauses-1") == ""
        assert len(agenda.load_agenda(db_session, seed.id)[5].clauses) == 1

    def test_twenty_six_att_satser_are_all_kept(self, office, db_session, meeting):
        rows = {f"clauses-{n}": f"punkt {n}" for n in range(26)}

        office.post(f"{DAY}/dagordning/nytt", data=ITEM | rows)

        assert agenda.load_agenda(db_session, meeting.id)[4].clauses == tuple(rows.values())

    def test_removing_a_nonexistent_clause_row_keeps_the_clauses(self, office, db_session, meeting):
        response = office.post(f"{DAY}/dagordning/nytt", data=ITEM | {"do": "remove:99"})

        assert response.status_code == 303
        assert agenda.load_agenda(db_session, meeting.id)[4].clauses == ("anslå",)

    def test_reloading_a_forms_address_leads_to_the_agenda(self, office, db_session, seed):
        path, sixth = f"{DAY}/dagordning", item_id(db_session, seed, "6")
        expanded_url = f"{path}?oppen={sixth}#arende-{sixth}"

        assert office.get(f"{path}/{sixth}").location == expanded_url
        assert office.get(f"{path}/{sixth}/bilagor").location == expanded_url
        assert office.get(f"{path}/nytt").location == f"{path}#nytt-arende"
        sub_item_response = office.get(f"{path}/nytt?under=ovriga")
        assert sub_item_response.location == f"{path}?under=ovriga#nytt-arende"

    def test_annexes_button_saves_and_expands_the_new_item(self, office, db_session, meeting):
        response = office.post(f"{DAY}/dagordning/nytt", data=ITEM | {"do": "annexes"})

        new_item_id = item_id(db_session, meeting, "5")
        assert response.location == f"{DAY}/dagordning?oppen={new_item_id}#arende-{new_item_id}"

    def test_an_item_can_point_at_open_matters_but_not_at_a_meetings_own_case(self, office, db_session, director, seed):
        sixth = agenda.load_agenda(db_session, seed.id)[5]
        register_cases.close_case(db_session, actor=director, case_id=sixth.case_id)
        path = f"{DAY}/dagordning"

        def list_case_options(url):
            return [
                option.get("value")
                for select in open_item(office, url).tree.iterfind(".//*[@name='case_id']")
                for option in select.iter("option")
            ]

        for_first = list_case_options(f"{path}/{item_id(db_session, seed, '1')}")
        assert "0" in for_first
        assert str(seed.case_id) not in for_first
        assert str(sixth.case_id) not in for_first
        assert str(sixth.case_id) in list_case_options(f"{path}/{sixth.id}"), "it stays where it was chosen"

    def test_autosave_gets_the_version_that_the_next_save_builds_on(self, office, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '6')}"
        form = item_form(office, path)
        json = {"Accept": "application/json"}

        first = office.post(path, data=form | {"background": "Ett"}, headers=json)
        again = {"background": "Två", "version": first.json["version"]}
        second = office.post(path, data=form | again, headers=json)

        assert (first.status_code, second.status_code) == (200, 200)
        assert first.json["saved_at"] == "12.00"
        assert agenda.load_agenda(db_session, seed.id)[5].background == "Två"

    def test_autosave_of_a_stale_page_is_a_conflict(self, office, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '6')}"
        form = item_form(office, path)
        json = {"Accept": "application/json"}
        office.post(path, data=form | {"background": "Ett"}, headers=json)

        stale = office.post(path, data=form | {"background": "Två"}, headers=json)

        assert stale.status_code == 409

    def test_autosave_saves_valid_fields_and_reports_invalid_ones(self, office, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '6')}"
        fields = {"heading": "", "background": "Ett", "planned_minutes": "0", "presenter": "Ada"}

        response = office.post(path, data=item_form(office, path) | fields, headers={"Accept": "application/json"})

        assert [(error["name"], error["label"]) for error in response.json["wrong"]] == [
            ("heading", "Rubrik"),
            ("planned_minutes", "Beräknad tid i minuter"),
        ]
        item = agenda.load_agenda(db_session, seed.id)[5]
        assert (item.background, item.presenter) == ("Ett", "Ada")
        assert item.heading

    def test_a_new_item_is_made_once_by_autosave(self, office, db_session, seed):
        path, json = f"{DAY}/dagordning/nytt", {"Accept": "application/json"}
        form = {"version": "1", "once": "a1b2", "kind": "decision", "background": "Varför"}
        before = len(agenda.load_agenda(db_session, seed.id))

        nameless = office.post(path, data=form, headers=json)
        form |= {"heading": "Ny lokal"}
        first, again = (office.post(path, data=form, headers=json) for _ in range(2))
        more = form | {"version": first.json["version"], "background": "Därför"}
        office.post(first.json["address"], data=more, headers=json)

        assert nameless.status_code == 422
        assert nameless.json["wrong"][0]["text"] == "Fyll i ärendets rubrik."
        assert first.json["address"] == again.json["address"]
        items = agenda.load_agenda(db_session, seed.id)
        assert len(items) == before + 1
        assert [row.background for row in items if row.heading == "Ny lokal"] == ["Därför"]

    def test_edit_conflict_shows_both_texts_and_can_be_resubmitted(self, office, as_user, world, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '6')}"
        colleague = as_user(world.administrator)
        own_form, colleague_form = item_form(office, path), item_form(colleague, path)
        own_form["planned_minutes"], colleague_form["planned_minutes"] = "10", "25"
        colleague.post(path, data=colleague_form | {"background": "Kollegans text", "clauses-0": "avslå"})

        page = office.post(path, data=own_form | {"background": "Min text", "do": "save"})

        assert page.status_code == 409
        assert "Kollegans text" in page.words
        assert "Beräknad tid i minuter På din sida 10 Inga Stolt skrev 25" in page.words
        # The conflicting field and its explanation.
        assert page.words.count("På din sida") == 2
        office.post(path, data=page.form(path))
        item = agenda.load_agenda(db_session, seed.id)[5]
        assert item.background == "Min text"
        assert item.clauses[0] == "avslå"  # Only the colleague changed it.
        assert item.case_number == "2017/0003"
        events = open_item(office, path).words.rpartition("Händelser")[2]
        assert "Kollegans text" in events

    def test_history_shows_autosaved_texts_that_another_user_overwrote(self, office, as_user, world, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '6')}"
        colleague, json = as_user(world.administrator), {"Accept": "application/json"}
        for browser, texts in ((office, ["Ett", "Två"]), (colleague, ["Tre"]), (office, ["Fyra"])):
            for text in texts:
                form = item_form(browser, path)
                browser.post(path, data=form | {"background": text}, headers=json)

        events = open_item(office, path).words.rpartition("Händelser")[2]

        assert [text for text in ("Ett", "Två", "Tre", "Fyra") if text in events] == ["Två", "Tre"]

    def test_items_are_moved_by_buttons_and_by_dragging(self, office, db_session, meeting):
        path = f"{DAY}/dagordning"
        order = [item.id for item in agenda.list_item_entities(db_session, meeting.id)]

        moved = office.post(path, data={"do": f"down:{order[0]}"})
        assert moved.status_code == 303
        dragged = ",".join(str(number) for number in reversed(order))
        answer = office.post(path, data={"order": dragged}, headers={"Accept": "application/json"})

        assert answer.json["rows"][str(order[-1])] == {"number": "1", "note": ""}
        assert answer.json["rows"][str(order[1])] == {"number": "5", "note": "1 att-sats"}
        assert [item.id for item in agenda.list_item_entities(db_session, meeting.id)] == order[::-1]

    def test_a_move_on_an_older_page_moves_only_that_item(self, office, db_session, meeting):
        path = f"{DAY}/dagordning"
        a, b, *rest, y, z = (item.id for item in agenda.list_item_entities(db_session, meeting.id))
        office.post(path, data={"do": f"down:{a}"})
        older = {"order": ",".join(map(str, [a, b, *rest, z, y])), "moved": y}
        answer = office.post(path, data=older, headers={"Accept": "application/json"})

        assert answer.status_code == 409
        assert [item.id for item in agenda.list_item_entities(db_session, meeting.id)] == [b, a, *rest, z, y]

    @pytest.mark.parametrize("do", ["", "up", "up:x", "sideways:1"])
    def test_malformed_move_changes_nothing(self, office, db_session, meeting, do):
        before = [item.id for item in agenda.list_item_entities(db_session, meeting.id)]

        assert office.post(f"{DAY}/dagordning", data={"do": do}).status_code == 303
        assert [item.id for item in agenda.list_item_entities(db_session, meeting.id)] == before

    def test_an_item_that_was_never_sent_is_removed_with_one_click(self, office, db_session, seed):
        fifth = item_id(db_session, seed, "5")
        (button,) = office.get(f"{DAY}/dagordning?oppen={fifth}").tree.xpath('//button[contains(., "Ta bort ärendet")]')

        office.post(button.get("formaction"), data={button.get("name"): button.get("value")})

        assert fifth not in [item.id for item in agenda.load_agenda(db_session, seed.id)]

    def test_item_is_removed_after_confirmation(self, office, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '5')}/ta-bort"
        assert "De 3 bilagorna tas också bort" in office.get(path).words

        office.post(path)

        headings = [item.heading for item in agenda.load_agenda(db_session, seed.id)]
        assert "Årsredovisning och bokslut 2016" not in headings
        assert len(headings) == 12

    def test_when_the_meeting_has_begun_an_item_that_was_being_written_is_not_lost(
        self, office, db_session, world, seed
    ):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '6')}"
        form = item_form(office, path)
        make.send_summons(db_session, world, seed)
        services.transition_meeting(db_session, actor=None, meeting=seed, event=MeetingEvent.OPEN, sentence="öppnade")

        page = office.post(path, data=form | {"background": "Sent skrivet"})

        assert page.status_code == 422
        assert "Sammanträdet har börjat" in page.words
        assert page.value("background") == "Sent skrivet"
        assert open_item(office, path).value("background") is None
        assert office.post(f"{path}/bilagor").status_code == 404


class TestAnnexes:
    def test_files_are_added_read_renamed_and_removed(self, office, db_session, meeting, world):
        budget_item_id = add_item(db_session, actor=None, meeting=meeting, heading="Budget").id
        path = f"{DAY}/dagordning/{budget_item_id}/bilagor"

        office.post(path, data={"file": (BytesIO(make.PDF), "budget.pdf"), "title": "Budget"})
        two_files = MultiDict(
            [
                ("file", (BytesIO(make.PDF), "plan.pdf")),
                ("file", (BytesIO(b"text"), "läs mig.txt")),
                ("title", "Används inte"),
            ]
        )
        office.post(path, data=two_files)

        words = open_item(office, path).words
        assert "1 Budget" in words
        assert "2 plan" in words
        assert "läs mig" in words
        file = office.get(f"{DAY}/bilaga/1")
        assert file.data == make.PDF
        assert "budget.pdf" in file.headers["Content-Disposition"]

        form = office.get(f"{DAY}/bilaga/1/andra").form()
        office.post(f"{DAY}/bilaga/1/andra", data=form | {"title": "Budgetförslag"})
        removal_form = office.get(f"{DAY}/bilaga/2/ta-bort").form()
        # Each form belongs to the other annex.
        for page, stale_form in (("2/andra", form), ("1/ta-bort", removal_form)):
            response = office.post(f"{DAY}/bilaga/{page}", data=stale_form, follow_redirects=True)
            assert "Åtgärden utfördes inte" in response.words
        office.post(f"{DAY}/bilaga/1/andra", data=form)
        office.post(f"{DAY}/bilaga/2/ta-bort", data=removal_form)
        words = open_item(office, path).words
        assert "Budgetförslag" in words
        assert "2 plan" not in words

    def test_a_title_cannot_be_emptied(self, office, db_session, seed):
        page = office.post(f"{DAY}/bilaga/1/andra", data={"title": " "})

        assert page.status_code == 422
        assert "Fyll i bilagans titel." in page.words

    @pytest.mark.parametrize(
        ("name", "content", "sentence"),
        [
            ("protokoll.pdf", b"MZ\x90\x00\x03\x00\x00", "Filen protokoll.pdf går inte att läsa"),
            ("budget.docm", b"PK\x03\x04", "innehåller makron"),
            ("program.exe", b"MZ\x90\x00", "kan inte tas emot"),
        ],
    )
    def test_unreadable_or_unsafe_file_is_refused(self, office, db_session, seed, name, content, sentence):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '9')}/bilagor"
        files = MultiDict([("file", (BytesIO(make.PDF), "bra.pdf")), ("file", (BytesIO(content), name))])

        page = office.post(path, data=files)

        assert page.status_code == 422
        assert sentence in page.words
        assert len(agenda.list_annexes(db_session, seed.id)) == 8, "nothing is half saved"

    def test_upload_without_a_file_shows_an_error(self, office, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '9')}/bilagor"

        page = office.post(path, data={"title": "Min titel"})

        assert page.status_code == 422
        assert "Välj minst en fil." in page.words

    def test_fifty_megabytes_are_refused_with_advice(self, office, db_session, seed):
        path = f"{DAY}/dagordning/{item_id(db_session, seed, '9')}/bilagor"

        head = b'--x\r\nContent-Disposition: form-data; name="file"; filename="stor.pdf"\r\n\r\n'
        body = head + b"%PDF-" + bytes(50 << 20) + b"\r\n--x--\r\n"
        page = office.post(path, data=body, content_type="multipart/form-data; boundary=x")

        assert page.status_code == 413
        assert page.heading == "Filen är för stor"
