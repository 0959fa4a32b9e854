"""Export files of every release can be imported, and export again to the same content."""

import json
import tarfile
from collections.abc import Iterator
from datetime import date
from functools import cache
from pathlib import Path

import pytest
from sqlalchemy import func, select

from app.association.organisation.models import Body, MemberOrganisation
from app.association.reminders.models import Reminder
from app.funding.casework import exchange as applications
from app.funding.casework.exchange import APPLICATION as APPLICATION_FILE
from app.kernel.database.db import Base
from app.kernel.database.exchange.formats import Format, Json
from app.kernel.database.exchange.json_schema import build_schema
from app.meetings.minutes import exchange as minutes
from app.meetings.minutes.exchange import MEETING as MEETING_FILE
from app.meetings.minutes.models import Attestation, MinutesVersion, Paragraph
from tests.support import releases

# How many rows release 1 itself made of its files.
MEETING = {
    "agenda_item": 14, "annex": 4, "attendance": 16, "attendance_change": 5, "attestation": 3,
    "audit_entry": 22, "case_file": 1, "decision_clause": 16, "document": 9, "file_version": 9,
    "invitee": 2, "meeting": 1, "minutes": 1, "minutes_version": 1, "paragraph": 14, "person": 16,
    "proposal_clause": 13, "record": 1, "record_file": 9, "signer": 3, "summons": 1,
    "summons_recipient": 12,
}  # fmt: skip
APPLICATION = {
    "agreement": 1, "agreement_payment": 4, "agreement_report": 7, "application": 1,
    "application_collaborator": 1, "application_decision": 2, "application_place": 2,
    "application_section": 16, "application_submission": 1, "applied_year": 4, "audit_entry": 9,
    "case_file": 1, "decision_letter": 1, "document": 5, "file_version": 5, "grant_line": 8,
    "group_meeting": 1, "opinion": 5, "person": 6, "preparation": 1, "record": 1,
    "recorded_decision": 1,
}  # fmt: skip


@cache
def written(name: str, release: Path = releases.ALL[0]) -> bytes:
    """Return a file as a release wrote it, the first one unless another is named."""
    with tarfile.open(release) as packed:
        member = packed.extractfile(f"./{name}")
        assert member is not None
        return member.read()


@pytest.fixture
def session(db_session, clock):
    """An association that has what the files name and nothing else."""
    clock.stop("2018-06-01T12:00")
    members, bodies = set(), {"Styrelsen"}
    for name in ("meeting-2016-11-18.json", "application.json"):
        document = json.loads(written(name))
        members |= {attendance["member_organisation"] for attendance in document.get("attendance", ())}
        for group in document.get("preparations", ()):
            bodies |= {group["body"], group["meeting"]["body"]}
            members |= {opinion["member_organisation"] for opinion in group["opinions"]}
    db_session.add_all(Body(name=name, kind="board") for name in sorted(bodies))
    db_session.add_all(
        MemberOrganisation(name=name, party_type="municipality", position=place)
        for place, name in enumerate(sorted(members - {None}), 1)
    )
    db_session.commit()
    return db_session


def in_todays_version(content: bytes, form: Format) -> Json:
    return json.loads(content) | {"version": form.version}


def counted(session, expected: dict[str, int]) -> dict[str, int]:
    tables = Base.metadata.tables
    return {name: session.scalar(select(func.count()).select_from(tables[name])) for name in expected}


def test_a_meeting_of_release_1_is_stored_and_written_as_it_was(session):
    content = written("meeting-2016-11-18.json")

    meeting = minutes.import_meeting(session, actor=None, content=content)
    session.commit()

    assert meeting.is_imported
    assert counted(session, MEETING) == MEETING
    assert json.loads(minutes.export_meeting(session, date(2016, 11, 18))) == in_todays_version(content, MEETING_FILE)
    assert set(session.scalars(select(Paragraph.series))) == {f"{board(session)}:2016"}
    assert set(session.scalars(select(Attestation.sha256))) == set(session.scalars(select(MinutesVersion.sha256)))


def board(session) -> int:
    return session.scalars(select(Body.id).where(Body.name == "Styrelsen")).one()


def test_an_application_of_release_1_is_stored_and_written_as_it_was(session):
    content = written("application.json")

    application = applications.import_application(session, actor=None, content=content)
    session.commit()

    assert counted(session, APPLICATION) == APPLICATION
    exported = applications.export_application(session, application.case.number)
    assert json.loads(exported) == in_todays_version(content, APPLICATION_FILE)


def test_a_reminder_in_a_file_becomes_a_sent_reminder_and_is_written_again(session):
    document = json.loads(written("application.json"))
    sent_at = document["application"]["submitted_at"]
    completion = {"number": 1, "state": "withdrawn", "due_on": "2017-01-10", "before_number": 1, "points": []}
    document["completions"] = [completion | {"sent_at": sent_at, "sent_by": "Kansliet", "reminded_at": sent_at}]

    application = applications.import_application(session, actor=None, content=json.dumps(document).encode())

    reminder = session.scalars(select(Reminder)).one()
    assert (reminder.subject_type, reminder.sent_at) == ("completion_request", application.submitted_at)
    (exported,) = json.loads(applications.export_application(session, application.case.number))["completions"]
    assert exported["reminded_at"] == sent_at


def test_file_without_a_version_is_read_as_version_1(session):
    document = json.loads(written("application.json"))
    del document["version"]

    application = applications.import_application(session, actor=None, content=json.dumps(document).encode())

    exported = applications.export_application(session, application.case.number)
    assert json.loads(exported) == in_todays_version(written("application.json"), APPLICATION_FILE)


def keys(root_schema: Json, subschema: Json, place: str = "$") -> Iterator[tuple[str, bool]]:
    """Yield (path, is required) for every key that a JSON schema describes."""
    if "$ref" in subschema:
        yield from keys(root_schema, root_schema["$defs"][subschema["$ref"].rpartition("/")[2]], place)
    for alternative in subschema.get("anyOf", ()):
        yield from keys(root_schema, alternative, place)
    if "items" in subschema:
        yield from keys(root_schema, subschema["items"], f"{place}[]")
    for key, inner in subschema.get("properties", {}).items():
        yield f"{place}.{key}", key in subschema.get("required", ())
        yield from keys(root_schema, inner, f"{place}.{key}")


def newest(release_schema: Json) -> int:
    """Return the newest version of the file that a schema describes."""
    return max(release_schema["properties"]["version"].get("enum", [1]))


def advice(form: Format, release_schema: Json, following: int) -> Iterator[str]:
    """Yield a fix for each incompatibility between a release's file format and today's."""
    current_keys, release_keys = (
        dict(keys(build_schema(form), build_schema(form))),
        dict(keys(release_schema, release_schema)),
    )
    later = {
        key
        for name, since in form.later.items()
        for column in [name.rpartition(".")[2]]
        for key in (column, column.removesuffix("_id"), form.names.get(column, column))
        if since > newest(release_schema)
    }
    for place in sorted(release_keys.keys() - current_keys.keys()):
        yield f"{place} stands in older files: keep it; `names` has it for a renamed column"
    for place, needed in current_keys.items():
        above, _, key = place.rpartition(".")
        if above.removesuffix("[]") not in {"$", *release_keys}:
            continue  # what is new above it has been told
        if needed and not release_keys.get(place):
            yield f"{place} is not in older files: give the column a default or let it be empty"
        if place not in release_keys and key not in later:
            also = ". A question also needs a new version of the form" if place.startswith("$.sections.") else ""
            yield f"{place} is refused by that release: put it in `later`, as {following}{also}"


@pytest.mark.parametrize("release", releases.ALL, ids=lambda path: path.name.partition(".")[0])
@pytest.mark.parametrize("form", [MEETING_FILE, APPLICATION_FILE], ids=lambda form: form.key)
def test_file_formats_are_compatible_with_every_release(app, release, form):
    schemas = {archive: json.loads(written(f"{form.key}.schema.json", archive)) for archive in releases.ALL}
    following = max(map(newest, schemas.values())) + 1

    fixes = list(advice(form, schemas[release], following))

    assert not fixes, "\n".join(fixes)


def test_a_form_that_the_newest_release_lacks_is_exported_in_a_version_that_it_refuses():
    release = releases.ALL[-1]
    known_form = json.loads(written("application.json", release))["application"]["form_version"]
    known_file = newest(json.loads(written("application.schema.json", release)))

    too_low = [
        form for form, file in applications._FILE_VERSION_BY_FORM.items() if form > known_form and file <= known_file
    ]

    assert not too_low, f"give the forms {too_low} the version {known_file + 1} in _FILE_VERSION_BY_FORM"
