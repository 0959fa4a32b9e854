"""The office sees failed health checks first, and can run all checks on demand."""

import pytest
from sqlalchemy.orm import Session

from app.association.organisation.services.board_size import confirm_board_seats
from app.kernel.core.actor import Role
from app.kernel.health import heartbeat
from app.kernel.health.conditions import CheckResult, HealthState
from tests.conftest import Clock, SignIn
from tests.factories.people import World, create_member_boards, create_world
from tests.support.health import use_only_health_checks
from tests.support.html_client import HtmlClient

STOPPED = CheckResult("LibreOffice", HealthState.STOPPED, "LibreOffice saknas.", "Installera det.")
HEALTHY = CheckResult("Disk", HealthState.OK, "20 GB är ledigt.")


@pytest.fixture
def world(db_session: Session, clock: Clock) -> World:
    return create_world(db_session, logins=False)


def test_failed_check_is_shown_first_and_only_to_the_office(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World, clock: Clock
) -> None:
    create_member_boards(db_session, world)
    for member in world.members:
        member.email = "kontakt@alvbygden.example"
    confirm_board_seats(db_session, actor=None, seats=5)
    heartbeat.save_report(db_session, [HEALTHY, STOPPED])
    sign_in(client, world.administrator)
    words = client.get("/oversikt").words
    assert words.index("LibreOffice saknas. Installera det.") < words.index("Inget väntar på dig")
    assert words.index("Klubba kan inte göra PDF:er.") < words.index("Be den som sköter driften om hjälp.")
    assert "Teknisk information LibreOffice saknas." in words
    assert "20 GB" not in words

    sign_in(client, world.chair)
    assert "LibreOffice" not in client.get("/oversikt").words


def test_old_check_result_expires(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World, clock: Clock
) -> None:
    heartbeat.save_report(db_session, [STOPPED])
    clock.move(minutes=50)
    sign_in(client, world.administrator)
    assert "LibreOffice" in client.get("/oversikt").words
    clock.move(minutes=20)
    assert "LibreOffice" not in client.get("/oversikt").words


def test_office_can_run_all_checks_now(client: HtmlClient, sign_in: SignIn, monkeypatch: pytest.MonkeyPatch) -> None:
    use_only_health_checks(monkeypatch, lambda: [HEALTHY], lambda: [STOPPED])
    sign_in(client, Role.DIRECTOR)
    assert "Inget har kontrollerats ännu" in client.get("/oversikt/kontroll").words

    assert client.post("/oversikt/kontroll").location == "/oversikt/kontroll"
    words = client.get("/oversikt/kontroll").words
    assert words.index("LibreOffice saknas. Installera det.") < words.index("20 GB är ledigt.")
