"""Published versions: which stay, which are unpublished and when, and their verification."""

from datetime import date

import pytest
from sqlalchemy import select

from app.decisions.public_minutes import services
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.decisions.public_minutes.models import PublishedVersion
from app.decisions.public_minutes.queries import WITHDRAWN
from app.documents.sealing import queries as sealing
from app.kernel.database import time_limits, write_lock
from app.kernel.jobs import worker
from tests.integration.decisions.public_minutes.minutes import (
    PLACE,
    SENSITIVE_TEXT,
    catch_error,
    decide,
    draft_with_background,
)


def test_new_version_that_masks_more_unpublishes_the_earlier_one(db_session, office, minutes, publish, decide_all):
    meeting = minutes(SENSITIVE_TEXT)
    decide_all(meeting)
    first = publish(meeting)
    assert catch_error(publish, meeting) == ("disclosure.same", None)
    services.mask_by_hand(
        db_session,
        actor=office,
        meeting_id=meeting.id,
        place=PLACE,
        part="",
        text="Anna Persson",
        kind=Kind.PERSONAL_DATA,
    )
    second = publish(meeting)

    assert (second.number, second.supersedes_id) == (2, first.id)
    assert first.unpublish_reason == WITHDRAWN
    assert second.word.document_id == first.word.document_id


def test_a_new_version_that_shows_more_lets_the_earlier_one_stay(db_session, office, minutes, publish, decide_all):
    meeting = minutes("Ring 0910-12 34 50.")
    decide_all(meeting)
    first = publish(meeting)
    key = services.load_masking_review(db_session, meeting.id).findings[0].key
    services.undo_masking_decision(db_session, actor=office, meeting_id=meeting.id, key=key)
    decide(db_session, office, meeting, Kind.TELEPHONE, Verdict.STAND, reason="Kansliets växel")
    publish(meeting)

    assert first.unpublished_at is None


def test_the_pdf_is_asked_for_when_the_minutes_are_published(db_session, minutes, publish):
    version = publish(minutes("Ingenting."))

    assert sealing.find_export(db_session, version.word_id, sealed=True) is not None


def test_unpublishing_requires_a_reason_and_allows_republishing(db_session, office, minutes, publish):
    meeting = minutes("Ingenting.")

    def act(reason):
        return services.unpublish_meeting(db_session, actor=office, meeting_id=meeting.id, reason=reason)

    assert catch_error(act, "Fel") == ("disclosure.not_published", None)
    version = publish(meeting)
    assert catch_error(act, "  ") == ("disclosure.no_unpublish_reason", "reason")
    act("Publicerat av misstag")
    assert version.unpublish_reason == "Publicerat av misstag"
    assert version.unpublished_by == office.name
    again = publish(meeting)
    assert (again.number, again.unpublished_at) == (2, None)


def test_worker_unpublishes_expired_versions(db_session, minutes, publish, clock):
    version = publish(minutes("Ingenting."), unpublish_on=date(2016, 12, 1))
    services.unpublish_expired(db_session)
    assert version.unpublished_at is None

    clock.stop("2016-12-01T00:05")
    services.unpublish_expired(db_session)
    ended = version.unpublished_at
    clock.stop("2016-12-02T00:05")
    services.unpublish_expired(db_session)

    assert ended is not None
    assert version.unpublished_at == ended
    assert version.unpublished_by == "Klubba"


def test_the_charter_says_how_long_minutes_are_published(db_session, world, minutes):
    assert services.get_default_unpublish_day(db_session) == date(2021, 11, 21)


def test_what_was_published_is_verified_against_the_log(db_session, minutes, publish, decide_all):
    meeting = minutes(SENSITIVE_TEXT)
    decide_all(meeting)
    publish(meeting)

    (verified,) = services.verify_published(db_session)

    assert (verified.scope, verified.findings) == ("1 publicerad version", ())


def test_published_versions_are_those_of_the_frozen_minutes(db_session, minutes, publish):
    meeting = minutes("Ingenting.")
    version = publish(meeting)

    row = db_session.scalars(select(PublishedVersion)).one()
    assert row.minutes_version.file_version.data["paragrafer"][PLACE]["bakgrund"] == [{"stycke": "Ingenting."}]
    assert version.paragraphs == "§§ 1–8"
    assert len(version.published_paragraphs) == 8


def test_draft_minutes_cannot_be_loaded_for_masking(db_session, world):
    meeting = draft_with_background(db_session, world, "Ingenting.")

    assert catch_error(services.load_masking_review, db_session, meeting.id) == ("disclosure.not_attested", None)


def test_what_was_published_without_a_seal_gets_one(db_session, minutes, publish):
    version = publish(minutes("Ingenting."))
    export = sealing.find_export(db_session, version.word_id, sealed=True)
    export.sealed = False  # as earlier versions asked
    db_session.flush()

    services.seal_published(db_session)
    services.seal_published(db_session)

    assert sealing.find_export(db_session, version.word_id, sealed=True) is not None


@pytest.mark.sqlite_only
def test_a_seal_is_requested_even_if_the_workers_batch_ends_at_once(app, db_session, minutes, publish, monkeypatch):
    monkeypatch.setattr(write_lock, "BATCH_SECONDS", 0)
    version = publish(minutes("Ingenting."))
    sealing.find_export(db_session, version.word_id, sealed=True).sealed = False
    db_session.commit()

    with app.app_context():
        time_limits.use(time_limits.WORKER)
        worker.run_in_transaction(services.seal_published)

    assert sealing.find_export(db_session, version.word_id, sealed=True) is not None
