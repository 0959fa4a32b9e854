"""The page of archive and verification, and the task that a finding becomes."""

from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.todo import tasks
from app.kernel.database import audit_chain
from app.records.archive import services
from app.records.archive.services.papers import list_bundles
from tests.factories import cycle
from tests.integration.records.archive.conftest import make_pdfs
from tests.support import tampering


def run_verification(session):
    audit_chain.save_report(session, audit_chain.verify(session))
    session.commit()


def list_verification_tasks(app, session, actor):
    with app.test_request_context():
        task_lists = tasks(session, actor, kernel_clock.today())
        return [task for task_list in task_lists for task in task_list if "kontrollen av" in task.text]


def test_before_the_first_check_the_page_says_what_is_needed(office):
    page = office.get("/arkiv")

    assert page.heading == "Arkiv och kontroll"
    assert "Ingen kontroll har gjorts ännu" in page.text
    assert "Ingen kontrollsumma ännu" in page.text
    assert "Inga paket ännu" in page.text


def test_the_page_shows_the_check_the_seal_and_the_packages(office, db_session, year, tmp_path):
    audit_chain.seal_new_rows(db_session)
    run_verification(db_session)
    make_pdfs(db_session, list_bundles(db_session, 2016))
    exported = services.export_package(db_session, year=2016, out=tmp_path)
    services.log_export(db_session, actor=None, exported=exported)
    db_session.commit()
    head = audit_chain.get_head(db_session)

    page = office.get("/arkiv")

    assert "Inga avvikelser." in page.text
    assert "3 underskrifter" in page.text
    assert head.sha256[:8] in page.text
    assert "Fullständigt" in page.text
    assert "Justerade handlingar finns från 2016." in page.text


def test_a_finding_is_shown_and_becomes_a_task_that_is_late_at_once(app, office, db_session, world, year):
    actor = cycle.office(world)
    audit_chain.seal_new_rows(db_session)
    run_verification(db_session)
    assert list_verification_tasks(app, db_session, actor) == []
    tampering.execute(db_session, "UPDATE attestation SET method = 'remote', evidence_id = 1 WHERE id = 1")
    db_session.expire_all()  # the nightly check has a session of its own
    run_verification(db_session)

    page = office.get("/arkiv")

    assert "Kontrollen visade avvikelser" in page.text
    assert "attestation 1" in page.text
    [task] = list_verification_tasks(app, db_session, actor)
    assert "3 fel" in task.text  # the chain's, the log's, and the evidence that is none
    assert task.is_overdue(kernel_clock.today())
    assert list_verification_tasks(app, db_session, world.actor(world.chair)) == []


def test_one_finding_is_worded_in_the_singular(app, db_session, world, year):
    audit_chain.seal_new_rows(db_session)
    db_session.commit()
    tampering.execute(db_session, "UPDATE audit_entry SET sentence = 'annat' WHERE id = 1")
    run_verification(db_session)

    [task] = list_verification_tasks(app, db_session, cycle.office(world))

    assert task.text.endswith("visade ett fel")


def test_page_warns_when_the_last_check_is_over_two_days_old(client, sign_in, db_session, world, clock):
    run_verification(db_session)
    clock.move(days=2, hours=1)
    sign_in(client, world.director)

    assert "inte gjorts på mer än två dygn" in client.get("/arkiv").text


def test_the_page_is_for_office_and_auditors(client, sign_in, world, counting, db_session):
    sign_in(client, Role.AUDITOR)
    db_session.commit()
    with counting() as statements:
        assert client.get("/arkiv").status_code == 200
    assert len(statements) <= 12
    sign_in(client, world.chair)
    assert client.get("/arkiv").status_code == 403
