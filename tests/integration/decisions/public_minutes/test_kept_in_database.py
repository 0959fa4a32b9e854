"""What the database itself refuses, and what a verification finds (rules GDPR, O5)."""

from datetime import UTC, datetime

import pytest
from sqlalchemy import delete, insert, text, update
from sqlalchemy.exc import DBAPIError

from app.decisions.public_minutes import services
from app.decisions.public_minutes.models import Masking, PublishedParagraph, PublishedVersion
from app.kernel.core import clock as kernel_clock
from tests.factories import cycle
from tests.integration.decisions.public_minutes.minutes import SENSITIVE_TEXT

pytestmark = pytest.mark.both_databases


def is_rejected_by_database(session, statement):
    try:
        with session.begin_nested():
            session.execute(statement)
    except DBAPIError:
        return True
    return False


def copy_columns(row, **values):
    return {column.name: getattr(row, column.name) for column in row.__table__.columns} | values


@pytest.fixture
def published(minutes, decide_all, publish):
    meeting = minutes(SENSITIVE_TEXT)
    decide_all(meeting)
    return meeting, publish(meeting)


def test_rule_o5_the_database_refuses_to_publish_what_is_not_attested(db_session, world, published):
    _, published_version = published
    _, waiting = cycle.create_frozen_minutes(db_session, world, cycle.HELD.replace(day=25))
    voided, void = cycle.create_frozen_minutes(db_session, world, cycle.HELD.replace(month=12, day=2))
    from app.meetings.minutes import services as minutes_services

    minutes_services.unlock_minutes(db_session, actor=cycle.office(world), meeting=voided, reason="Fel")
    db_session.flush()

    for version in (waiting, void):
        row = copy_columns(published_version, id=99, minutes_version_id=version.id, number=1, supersedes_id=None)
        assert is_rejected_by_database(db_session, insert(PublishedVersion).values(row))
    again = copy_columns(published_version, id=99, number=2, supersedes_id=published_version.id)
    assert not is_rejected_by_database(db_session, insert(PublishedVersion).values(again))


def test_rule_gdpr_the_database_keeps_what_was_published_and_decided(db_session, published):
    _, version = published

    for column, value in {"data": {}, "sha256": "0" * 64, "number": 7, "published_by": "X"}.items():
        assert is_rejected_by_database(db_session, update(PublishedVersion).values({column: value})), column
    for model in (PublishedVersion, PublishedParagraph, Masking):
        assert is_rejected_by_database(db_session, delete(model)), model
    assert is_rejected_by_database(db_session, update(PublishedParagraph).values(text="annat"))
    assert is_rejected_by_database(db_session, update(Masking).values(verdict="undone"))
    assert version.number == 1


def test_rule_gdpr_database_rejects_maskings_without_reason_provision_or_valid_span(db_session, published):
    _, version = published
    base = {
        "minutes_version_id": version.minutes_version_id,
        "key": "k",
        "path": "paragrafer.0",
        "starts_at": 0,
        "ends_at": 0,
        "provision": "",
        "reason": "",
        "decided_at": kernel_clock.now(),
        "decided_by": "X",
    }
    invalid_rows = (
        {"kind": "telephone", "verdict": "stand"},
        {"kind": "confidentiality", "verdict": "mask"},
        {"kind": "telephone", "verdict": "mask", "starts_at": 4, "ends_at": 1},
    )

    for values in invalid_rows:
        statement = text(
            "INSERT INTO masking (minutes_version_id, key, kind, verdict, path, starts_at, "
            "ends_at, provision, reason, decided_at, decided_by) VALUES (:minutes_version_id, "
            ":key, :kind, :verdict, :path, :starts_at, :ends_at, :provision, :reason, "
            "CURRENT_TIMESTAMP, :decided_by)"
        ).bindparams(**{k: v for k, v in (base | values).items() if k != "decided_at"})
        assert is_rejected_by_database(db_session, statement), values


def test_database_rejects_reverting_an_unpublication(db_session, office, published):
    meeting, version = published
    early = update(PublishedVersion).values(unpublished_at=datetime(2016, 12, 1, tzinfo=UTC))
    assert is_rejected_by_database(db_session, early)  # without a reason

    services.unpublish_meeting(db_session, actor=office, meeting_id=meeting.id, reason="Fel namn")
    db_session.flush()

    assert is_rejected_by_database(
        db_session, update(PublishedVersion).values(unpublished_at=None, unpublish_reason="")
    )
    assert is_rejected_by_database(db_session, update(PublishedVersion).values(unpublish_reason="Annat"))
    assert version.unpublished_at is not None


def _without_triggers(session, table):
    """Take the triggers of a table away, as somebody with the file in hand could."""
    if session.get_bind().dialect.name == "postgresql":
        session.execute(text(f"ALTER TABLE {table} DISABLE TRIGGER USER"))
        return
    names = session.execute(
        text("SELECT name FROM sqlite_master WHERE type = 'trigger' AND tbl_name = :t"), {"t": table}
    ).scalars()
    for name in list(names):
        session.execute(text(f"DROP TRIGGER {name}"))


def test_verification_reports_a_tampered_text(db_session, published):
    _, version = published
    _without_triggers(db_session, "published_version")
    data = {**version.data, "rubrik": "Ett annat protokoll 811228-9874"}
    db_session.execute(update(PublishedVersion).values(data=data))
    db_session.expire_all()

    (verified,) = services.verify_published(db_session)

    place = f"published_version {version.id}"
    assert {finding.place for finding in verified.findings} == {place}
    assert [finding.sentence for finding in verified.findings] == [
        "Texten har ändrats sedan den publicerades.",
        "Texten är en annan än den som loggen säger publicerades.",
        "Något som liknar ett personnummer står i Första sidan, Rubrik.",
    ]


def test_verification_reports_changed_search_text_and_a_deleted_version(db_session, published):
    _, version = published
    _without_triggers(db_session, "published_version")
    _without_triggers(db_session, "published_paragraph")
    db_session.execute(update(PublishedParagraph).values(text="annat"))
    db_session.expire_all()
    (searched,) = services.verify_published(db_session)[0].findings
    assert "Sökindexet stämmer inte" in searched.sentence

    deleted_id = version.id
    db_session.execute(delete(PublishedParagraph))
    db_session.execute(delete(PublishedVersion))
    db_session.expire_all()
    (gone,) = services.verify_published(db_session)[0].findings
    assert (gone.place, gone.sentence) == (
        f"published_version {deleted_id}",
        "Loggen nämner en publicerad version som inte finns.",
    )


def test_verification_reports_a_version_missing_from_the_log(db_session, published):
    _, version = published
    row = copy_columns(version, id=version.id + 1, number=2, supersedes_id=version.id)
    db_session.execute(insert(PublishedVersion).values(row))
    db_session.expire_all()

    sentences = [finding.sentence for finding in services.verify_published(db_session)[0].findings]

    assert "Loggen nämner inte publiceringen." in sentences
