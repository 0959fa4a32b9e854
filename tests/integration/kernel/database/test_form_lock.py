"""A form that carries a version reads only after the one before it has committed."""

import time
from concurrent.futures import ThreadPoolExecutor
from threading import Event

from sqlalchemy import text

from app.association.organisation.forms.settings import SettingsForm
from app.association.organisation.queries.settings import get_charter

SETTINGS = "/forbundet/installningar"
WAITING_FOR_LOCK = text(
    "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()"
)
TIMEOUT = 20  # seconds; reached only when the test fails


def is_anybody_blocked(engine) -> bool:
    if engine.dialect.name == "sqlite":  # every POST waits for the write lock before it reads
        return True
    with engine.connect() as connection:
        return bool(connection.scalar(WAITING_FOR_LOCK))


def test_two_who_save_different_settings_at_once_keep_both(app, db_session, world, as_user, monkeypatch):
    first, second = as_user(world.director), as_user(world.director)
    base = {"summons_days": "8", "attestation_days": "12"}
    first.post(SETTINGS, data=first.get(SETTINGS).form() | base)
    forms = [browser.get(SETTINGS).form() for browser in (first, second)]
    db_session.commit()
    first.prepared = second.prepared = lambda: None
    has_read, may_save, validate = Event(), Event(), SettingsForm.validate

    def hold_first_save(form, *args, **kwargs):
        if not has_read.is_set():
            has_read.set()
            may_save.wait(TIMEOUT)
        return validate(form, *args, **kwargs)

    monkeypatch.setattr(SettingsForm, "validate", hold_first_save)
    with ThreadPoolExecutor(2) as threads:
        saves = [threads.submit(first.post, SETTINGS, data=forms[0] | {"summons_days": "9"})]
        assert has_read.wait(TIMEOUT)
        typed = forms[1] | {"attestation_days": "13"}
        saves.append(threads.submit(second.post, SETTINGS, data=typed))
        while not (saves[1].done() or is_anybody_blocked(app.extensions["engine"])):
            time.sleep(0.01)
        may_save.set()

    assert [save.result().status_code for save in saves] == [303, 303]
    stored = get_charter(db_session)
    assert (stored.summons_days, stored.attestation_days) == (9, 13)
