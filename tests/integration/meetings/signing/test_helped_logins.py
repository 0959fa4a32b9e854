"""Changes that others make to a login are reported to its owner and beside signatures."""

from tests.factories import cycle
from tests.factories.people import PASSWORD
from tests.support.second_factor import build_signing_credentials, enrol

DAY = "/sammantraden/2016-11-18"


def test_signature_notes_recent_login_changes_made_by_the_office(db_session, world, as_user, outbox, clock):
    cycle.create_frozen_minutes(db_session, world)
    chair, person_url = world.chair, f"/forbundet/personer/{world.chair.person_id}"
    enrol(db_session, chair)
    name, old_email = chair.person.name, chair.email
    clock.stop("2016-11-22 09:00")
    office, director_name = as_user(world.director), world.director.person.name

    form = office.get(f"{person_url}/andra").form() | {"email": "annan@norrsele.example"}
    office.post(f"{person_url}/andra", data=form)
    office.post(f"{person_url}/aterstall-tvasteg", data={})
    clock.stop("2016-11-23 09:00")
    office = as_user(world.director)
    invited = office.post(f"{person_url}/bjud-in", data={"email": "annan@norrsele.example"})

    notice = next(email for email in outbox() if email.recipient == old_email and director_name in email.body)
    assert "annan@norrsele.example" in notice.body
    assert "http" not in notice.body
    assert invited.status_code in {200, 303}

    signer = as_user(chair)
    enrol(db_session, chair)
    page = signer.get(f"{DAY}/justering")
    signer.post(f"{DAY}/justering", data=page.form() | build_signing_credentials(db_session, chair, PASSWORD))

    signed = as_user(world.board_users[2]).get(f"{DAY}/justering").words
    assert (
        "med lösenord och engångskod (adressen att logga in med byttes 2016-11-22 av "
        f"{director_name}, tvåstegsinloggningen återställdes 2016-11-22 av {director_name}, "
        f"en länk till ett nytt lösenord skickades 2016-11-23 av {director_name})"
    ) in signed
    assert name in signed


def test_a_signature_says_nothing_of_what_was_done_more_than_a_year_ago(db_session, world, as_user, clock):
    register = f"/forbundet/personer/{world.chair.person_id}"
    clock.stop("2015-11-20 09:00")
    as_user(world.director).post(f"{register}/bjud-in", data={"email": world.chair.email})
    clock.stop(cycle.AFTERNOON)
    cycle.create_frozen_minutes(db_session, world)
    signer = as_user(world.chair)
    enrol(db_session, world.chair)

    form = signer.get(f"{DAY}/justering").form() | build_signing_credentials(db_session, world.chair, PASSWORD)
    signer.post(f"{DAY}/justering", data=form)

    assert "skickades" not in signer.get(f"{DAY}/justering").words
    assert "med lösenord och engångskod" in signer.get(f"{DAY}/justering").words
