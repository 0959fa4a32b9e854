"""What the charter decides: notice boards and settings."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries
from app.association.organisation.domain.charter import SETTING_NAMES, Charter
from app.association.organisation.domain.settings import BY_HEADING
from app.association.organisation.models import Setting
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.kernel.core.actor import Actor
from tests.conftest import Clock
from tests.factories.people import World
from tests.support.html_client import HtmlClient

Counting = Callable[..., object]


class TestNoticeBoards:
    """Rule F7: the charter says on which boards the association announces."""

    def test_rule_f7_boards_are_added_changed_and_ended(
        self, client: HtmlClient, db_session: Session, world: World, office: Actor
    ) -> None:
        form = {"name": "Kommunhuset", "place": "Entrén, Älvby kommunhus"}
        assert client.post("/forbundet/anslagstavlor/ny", data=form).status_code == 303
        again = client.post("/forbundet/anslagstavlor/ny", data=form)
        assert again.words.count("Det finns redan en anslagstavla som heter Kommunhuset.") == 2
        boards = queries.list_notice_boards(db_session)
        assert [(b.name, b.digital) for b in boards] == [("Digital anslagstavla", True), ("Kommunhuset", False)]
        address = f"/forbundet/anslagstavlor/{boards[1].id}"
        taken = client.get(address).form() | {"name": "Digital anslagstavla"}
        assert client.post(address, data=taken).status_code == 422
        ended = client.get(address).form() | {"ended_on": "2017-02-14"}
        assert client.post(address, data=ended).status_code == 303
        assert len(queries.list_notice_boards(db_session, date(2017, 2, 15))) == 1
        assert len(queries.list_notice_boards(db_session, date(2017, 2, 14))) == 2

    def test_an_unknown_board_is_not_found(self, client: HtmlClient, office: Actor) -> None:
        assert client.get("/forbundet/anslagstavlor/999").status_code == 404


class TestSettings:
    """What the charter and the rules of procedure decide."""

    def test_the_defaults_are_shown_with_their_sources_and_nothing_is_stored(
        self, client: HtmlClient, db_session: Session, office: Actor
    ) -> None:
        page = client.get("/forbundet/installningar")
        assert page.value("summons_days") == "7"
        assert set(SETTING_NAMES) <= set(page.form()) | {
            "decision_first",
            "per_capsulam",
            "papers_by_link",
            "register_on_web",
            "signs_on_paper",
        }
        assert "6 kap. 35 § kommunallagen" in page.words
        client.post("/forbundet/installningar", data=page.form())
        assert db_session.scalars(select(Setting)).all() == []
        assert settings_queries.get_charter(db_session) == Charter()

    def test_only_non_default_settings_are_stored(self, client: HtmlClient, db_session: Session, office: Actor) -> None:
        form = client.get("/forbundet/installningar").form()
        several_changes = form | {"summons_days": "10", "decision_first": "y", "opening_items": "Ett\r\nTvå"}
        assert client.post("/forbundet/installningar", data=several_changes).status_code == 303
        charter = settings_queries.get_charter(db_session)
        assert (charter.summons_days, charter.decision_first) == (10, True)
        assert charter.opening_items == "Ett\nTvå"
        page = client.get("/forbundet/installningar")
        assert "Förvalt: 7" in page.words
        assert client.post("/forbundet/installningar", data=several_changes).status_code == 303
        single_change = form | {"summons_days": "10", "version": page.value("version")}
        assert client.post("/forbundet/installningar", data=single_change).status_code == 303
        assert settings_queries.get_charter(db_session) == Charter(summons_days=10)
        form["version"] = client.get("/forbundet/installningar").value("version")
        assert client.post("/forbundet/installningar", data=form).status_code == 303
        assert settings_queries.get_charter(db_session) == Charter()

    def test_saving_a_subject_changes_no_other_setting(
        self, client: HtmlClient, db_session: Session, office: Actor
    ) -> None:
        boxes = {name: True for name in SETTING_NAMES if isinstance(getattr(Charter(), name), bool)}
        stored = replace(Charter(summons_days=9, case_pattern="SF-{year}-{serial:03d}"), **boxes)
        association_services.change_settings(db_session, actor=None, charter=stored)
        urls = client.get("/forbundet/installningar").tree.xpath("//main//a[contains(@href, 'visa=')]/@href")

        for url, settings in zip(urls, BY_HEADING.values(), strict=True):
            form = client.get(url).form()
            assert form.keys() & set(SETTING_NAMES) == settings.keys()
            unticked = boxes.keys() & settings.keys()
            posted = {name: value for name, value in form.items() if name not in unticked}
            assert client.post(url, data={"summons_days": "3"} | posted).status_code == 303
            stored = replace(stored, **dict.fromkeys(unticked, False))
            assert settings_queries.get_charter(db_session) == stored

    def test_a_link_opens_its_setting_and_returns_within_the_site(self, client: HtmlClient, office: Actor) -> None:
        origin = "/forbundet/nummer?ar=2017"
        (link,) = client.get(origin).tree.xpath("//a[.='Mönster för diarienummer']/@href")
        page = client.get(link.removesuffix("#case_pattern"))
        refused = client.post(page.tree.xpath("//main//form/@action")[0], data=page.form() | {"case_pattern": ""})
        saved = client.post(refused.tree.xpath("//main//form/@action")[0], data=page.form())
        outside = client.post("/forbundet/installningar?visa=case_pattern&next=//annan.example", data=page.form())

        assert (page.heading, refused.status_code, saved.location) == ("Diarium", 422, origin)
        assert outside.location == "/forbundet/installningar"
        assert client.get("/forbundet/installningar?visa=avskaffad").status_code == 404

    def test_stale_page_warns_before_overwriting_a_setting(
        self, client: HtmlClient, db_session: Session, office: Actor
    ) -> None:
        form = client.get("/forbundet/installningar").form()
        first = {"summons_days": "10", "decision_first": "y"}
        later = {"summons_days": "8", "group_days": "9"}
        client.post("/forbundet/installningar", data=form | first)
        page = client.post("/forbundet/installningar", data=form | later)
        assert "”Kallelse senast” har ändrats till ”10” sedan du öppnade sidan" in page.words
        assert "har ändrats till ”Ja”" not in page.words
        assert settings_queries.get_charter(db_session).summons_days == 10
        client.post("/forbundet/installningar", data=page.form() | {"summons_days": "10"})
        assert settings_queries.get_charter(db_session) == Charter(summons_days=10, group_days=9, decision_first=True)

    def test_rule_o9_the_pattern_of_case_numbers_is_written_in_swedish(
        self, client: HtmlClient, db_session: Session, office: Actor
    ) -> None:
        form = client.get("/forbundet/installningar").form()
        assert form["case_pattern"] == "{år}/{nummer:4}"
        other = form | {"case_pattern": "SF-{år}-{nummer:3}"}
        assert client.post("/forbundet/installningar", data=other).status_code == 303
        assert settings_queries.get_charter(db_session).case_pattern == "SF-{year}-{serial:03d}"
        assert "Förvalt: {år}/{nummer:4}" in client.get("/forbundet/installningar").words

    def test_invalid_setting_is_refused(self, client: HtmlClient, office: Actor) -> None:
        form = client.get("/forbundet/installningar").form()
        page = client.post("/forbundet/installningar", data=form | {"paragraph_pattern": "§"})
        assert page.status_code == 422
        assert page.words.count("Mönstret ska innehålla {nummer}") == 2
        page = client.post("/forbundet/installningar", data=form | {"summons_days": "sju"})
        assert page.words.count("Skriv ett heltal med siffror") == 2
        assert page.value("summons_days") == "sju"

    def test_rule_k7_minutes_get_at_most_fourteen_days_and_a_stored_period_blocks_nothing(
        self, client: HtmlClient, db_session: Session, office: Actor, clock: Clock
    ) -> None:
        db_session.add(Setting(name="attestation_days", value=30, changed_at=clock.move(hours=0)))
        db_session.commit()
        address, stored = "/forbundet/installningar", []

        for typed in ({"summons_days": "8"}, {"attestation_days": "15"}, {"attestation_days": "14"}):
            status = client.post(address, data=client.get(address).form() | typed).status_code
            stored.append((status, settings_queries.get_charter(db_session).attestation_days))

        assert stored == [(303, 30), (422, 30), (303, 14)]

    def test_an_unknown_stored_setting_does_no_harm(self, db_session: Session, world: World, clock: Clock) -> None:
        moment = clock.move(hours=0)
        db_session.add(Setting(name="avskaffad", value=1, changed_at=moment))
        db_session.flush()
        assert settings_queries.get_charter(db_session) == Charter()
