"""An invalid import file is refused with the location and expectation; nothing is stored."""

import base64
import hashlib
import json
from collections.abc import Callable
from typing import Any

import pytest
from sqlalchemy import func, select

from app.association.organisation.models import MemberOrganisation
from app.kernel.database.audit_log import AuditEntry
from app.kernel.text.json_notation import unique_slugs
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import exchange
from tests.factories import cycle, people
from tests.integration.meetings.minutes.exchange_help import (
    BALLOT,
    CHANGE,
    add_non_attendee,
    get_first_attendee,
    get_first_deliberation,
    list_import_problems,
    modify_export,
    reset_database,
)

HELD = cycle.HELD
Document = dict[str, Any]


@pytest.fixture(scope="module")
def export_cache() -> dict[str, bytes]:
    """A cache of the export file for each database kind."""
    return {}


@pytest.fixture
def attested(app, db_session, shared_database, clock, export_cache) -> bytes:
    """The file of an attested meeting, with an emptied association to import it into."""
    clock.stop(cycle.AFTERNOON)
    world = people.create_world(db_session)
    if shared_database.kind not in export_cache:
        cycle.create_attested_minutes(db_session, world)
        db_session.commit()
        export_cache[shared_database.kind] = exchange.export_meeting(db_session, HELD)
    db_session.commit()
    reset_database(app, db_session, shared_database)
    return export_cache[shared_database.kind]


def set_at(*path: str | int, to: Any) -> Callable[[Document], None]:
    """Return a function that sets the value at ``path`` in the file."""

    def change(document: Document) -> None:
        target: Any = document
        for step in path[:-1]:
            target = target[step]
        target[path[-1]] = to

    return change


def duplicate_first(*path: str | int) -> Callable[[Document], None]:
    """Return a function that appends a copy of the first entry of the list at ``path``."""

    def change(document: Document) -> None:
        target: Any = document
        for step in path:
            target = target[step]
        target.append(target[0])

    return change


MALFORMED_FILES = [
    (b"", "$: filen är inte JSON: fel på rad 1, tecken 1."),
    (b"inte json", "$: filen är inte JSON: fel på rad 1, tecken 1."),
    (b"\xff\xfe{}", "$: filen är inte text i UTF-8: byte 0 går inte att läsa."),
    (b'{"a": NaN}', "$: filen är inte JSON: den innehåller tal eller lager som JSON inte har."),
    (b"[" * 100_000, "$: filen är inte JSON: den innehåller tal eller lager"),
    (b'{"a": 1, "a": 2}', "$: nyckeln a står två gånger i samma objekt. Behåll en av dem."),
    (b"[]", "$: väntade ett objekt, fann []."),
    (b'{"a\\u0007": "b"}', "$: väntade agenda, annexes"),
    (b'{"a": ["b\\u0000"]}', "$.a[0]: texten innehåller styrtecknet U+0000. Ta bort det."),
    (b'{"a": "\\ud800"}', "$.a: texten innehåller styrtecknet U+D800. Ta bort det."),
]


@pytest.mark.parametrize(("content", "expected"), MALFORMED_FILES, ids=range(len(MALFORMED_FILES)))
def test_malformed_file_is_refused(db_session, content: bytes, expected: str):
    assert any(message.startswith(expected) for message in list_import_problems(db_session, content))


INVALID_CHANGES: list[tuple[Callable[[Document], None], str]] = [
    # By the schema.
    (lambda d: d.pop("agenda"), "$: väntade agenda, som saknas."),
    (set_at("mer", to=1), "$: väntade inte mer. Ta bort det som formatet inte har."),
    (set_at("version", to=99), "fann 99. Filen är skriven av en nyare Klubba. Uppgradera den här"),
    (set_at("version", to=0), "$.version: väntade något av 1, 2, 3, 4, 5, 6, 7, fann 0."),
    (set_at("cases", to=[]), "$.cases: väntade minst en rad i listan."),
    (set_at("meeting", "place", to=None), "$.meeting.place: väntade text, fann null."),
    (set_at("meeting", "body", to=" "), '$.meeting.body: väntade text, fann " ".'),
    (set_at("people", 0, "key", to=""), "$.people[0].key: väntade text, fann en tom text."),
    (set_at("meeting", "state", to="posted"), "$.meeting.state: väntade något av planned, drafting"),
    (set_at("meeting", "convener", to=7), "$.meeting.convener: väntade text, fann 7."),
    (
        set_at("meeting", "held_on", to="2017-06-31"),
        "$.meeting.held_on: Datumet 2017-06-31 finns inte. Kontrollera dag och månad.",
    ),
    (
        set_at("meeting", "held_on", to="31 juni"),
        '$.meeting.held_on: väntade ett datum som 2017-02-24, fann "31 juni".',
    ),
    (set_at("meeting", "starts_at", to="25:00"), "$.meeting.starts_at: väntade ett klockslag"),
    (set_at("versions", 0, "frozen_at", to="i går"), "$.versions[0].frozen_at: väntade en tidpunkt"),
    (
        set_at("versions", 0, "frozen_at", to="2017-02-31T10:00:00Z"),
        "$.versions[0].frozen_at: Datumet 2017-02-31 finns inte.",
    ),
    (set_at("paragraphs", 3, "number", to=0), "$.paragraphs[3].number: väntade minst 1, fann 0."),
    (set_at("paragraphs", 3, "number", to=2**40), "$.paragraphs[3].number: väntade högst 2147483647"),
    (set_at("paragraphs", 3, "item", to=1.0), "$.paragraphs[3].item: väntade ett heltal, fann 1.0."),
    (set_at("paragraphs", 3, "number", to="57"), "$.paragraphs[3].number: väntade ett heltal, fann"),
    (set_at("paragraphs", 3, "kind", to="sång"), "$.paragraphs[3].kind: väntade något av decision"),
    (set_at("documents", 0, "versions", 0, "sha256", to="x"), "väntade 64 hexadecimala siffror"),
    (set_at("documents", 0, "versions", 0, "data", to=[]), "väntade ett objekt eller null, fann []."),
    (set_at("minutes", "place", to=["x" * 99]), '$.minutes.place: väntade text, fann ["xxx'),
    (set_at("attendance", 0, "present", to=1), "väntade true eller false, fann 1."),
    # Dangling or duplicate references.
    (duplicate_first("people"), "].key: nyckeln finns redan i listan. Behåll en av dem."),
    (duplicate_first("people"), "]: personen finns redan i listan."),
    (duplicate_first("cases"), "$.cases[2].number: diarienumret finns redan i listan."),
    (set_at("meeting", "convener", to="ingen"), "$.meeting.convener: väntade en nyckel ur $.people, fann ingen."),
    (set_at("meeting", "case", to="9"), "$.meeting.case: väntade ett nummer ur $.cases, fann 9."),
    (set_at("paragraphs", 0, "item", to=99), "$.paragraphs[0].item: väntade högst"),
    (
        set_at("summonses", 0, "file", "version", to=9),
        "$.summonses[0].file: väntade ett dokument och en version ur $.documents.",
    ),
    # Parts that do not fit together.
    (set_at("meeting", "ends_at", to="08:00"), "$.meeting.ends_at: väntade ett klockslag efter 09:00, fann 08:00."),
    (duplicate_first("attendance"), "].person: personen finns redan i listan."),
    (duplicate_first("summonses"), "$.summonses[1].version: versionen finns redan i listan."),
    (duplicate_first("summonses", 0, "recipients"), "].person: personen finns redan i listan."),
    (set_at("summonses", 0, "file", to=None), "$.summonses[0].file: väntade en fil"),
    (set_at("attendance", 0, "attests", to=True), "$.attendance[0].attests: den som leder"),
    (
        lambda d: d["attendance"][0].update(replaces=d["attendance"][1]["person"]),
        "$.attendance[0].replaces: bara en ersättare kan ersätta någon.",
    ),
    (
        lambda d: d["attendance"][0]["changes"].append(CHANGE | {"kind": "left", "from": 3, "to": 2}),
        "$.attendance[0].changes[0].to: väntade minst 3.",
    ),
    (
        lambda d: d["attendance"][0]["changes"].append(CHANGE | {"kind": "recused"}),
        "$.attendance[0].changes[0].ruling: väntade ett utfall för en fråga om jäv",
    ),
    (
        lambda d: d["attendance"][0]["changes"].append(CHANGE | {"ground_kind": "party"}),
        "$.attendance[0].changes[0].kind: väntade recused",
    ),
    (
        lambda d: d["attendance"][0]["changes"].append(
            CHANGE | {"kind": "recused", "ruling": "recused", "raised_by": d["attendance"][0]["person"]}
        ),
        "$.attendance[0].changes[0].raised_by: väntade någon annan",
    ),
    (
        lambda d: d["minutes"]["adjournments"].append({"paragraph": 1, "starts_at": "12:00", "ends_at": "12:00"}),
        "$.minutes.adjournments[0].ends_at: väntade ett klockslag efter 12:00",
    ),
    (lambda d: d["paragraphs"][0].update(tabled_until="2017-06-16"), "$.paragraphs[0].tabled_until: väntade null"),
    (
        lambda d: get_first_deliberation(d)["not_taking_part"].extend([get_first_attendee(d), get_first_attendee(d)]),
        "$.paragraphs[0].deliberation.not_taking_part[1].person: personen finns redan",
    ),
    (
        lambda d: get_first_deliberation(d)["statements"].append(
            {"kind": "note", "text": "x", "person": add_non_attendee(d)}
        ),
        "$.paragraphs[0].deliberation.statements[0].person: väntade någon som står",
    ),
    (
        lambda d: get_first_deliberation(d)["dissents"].append(
            get_first_attendee(d) | {"motion": 1, "notified_at": "12:00", "motivation": ""}
        ),
        "$.paragraphs[0].deliberation.dissents[0].motion: väntade högst 0",
    ),
    (
        lambda d: get_first_deliberation(d)["ballots"].append(BALLOT | {"yes_count": 3}),
        "$.paragraphs[0].deliberation.ballots[0].secret: bara en sluten",
    ),
    (
        lambda d: get_first_deliberation(d)["ballots"].append(BALLOT | {"kind": "election", "casting": "yes"}),
        "$.paragraphs[0].deliberation.ballots[0].casting: väntade yes eller no",
    ),
    (
        lambda d: get_first_deliberation(d)["ballots"].append(BALLOT | {"lot_fell_on": "Bo"}),
        "$.paragraphs[0].deliberation.ballots[0].lot_fell_on: lotten avgör bara val.",
    ),
    (
        lambda d: (
            d["people"].append(
                dict.fromkeys(("given_name", "telephone", "email", "title", "organisation"), "")
                | {"key": "x", "family_name": "X"}
            ),
            d["attendance"][0].update(replaces="x"),
        ),
        "$.attendance[0].replaces: väntade någon som står i $.attendance.",
    ),
    (set_at("versions", 0, "void_reason", to="Fel"), "$.versions[0].void_reason: väntade ett skäl"),
    (
        lambda d: d["versions"][0].update(voided_at="2016-11-22T09:00:00.000000Z", void_reason="Skrivfel"),
        "$.versions[0].voided_at: väntade null, eftersom alla har justerat versionen.",
    ),
    (duplicate_first("versions", 0, "signers"), "$.versions[0].signers[3].person: personen finns redan"),
    (duplicate_first("versions", 0, "attestations"), "$.versions[0].attestations[3].person: personen finns redan"),
    (lambda d: d["versions"][0]["signers"].pop(), ".person: väntade någon ur $.versions[0].signers."),
    (
        set_at("versions", 0, "attestations", 0, "method", to="on_paper"),
        "$.versions[0].attestations[0].scan: väntade en inläst sida",
    ),
    (
        set_at("versions", 0, "attestations", 0, "method", to="remote"),
        "$.versions[0].attestations[0].evidence: väntade en fil",
    ),
    (
        lambda d: d["versions"][0]["attestations"].pop(),
        "$.meeting.state: statusen attested väntar att ingen återstår att justera.",
    ),
    (set_at("meeting", "state", to="frozen"), "statusen frozen väntar att någon återstår att justera."),
    (set_at("meeting", "state", to="summoned"), "$.minutes: väntade null"),
    (set_at("meeting", "state", to="summoned"), "$.paragraphs: väntade en tom lista"),
    (set_at("meeting", "state", to="in_session"), "$.versions: väntade ingen gällande version"),
    (set_at("versions", to=[]), "$.versions: väntade en gällande version med statusen attested."),
    (set_at("minutes", to=None), "$.minutes: väntade ett objekt, eftersom statusen är attested."),
    (set_at("paragraphs", 1, "number", to=None), "$.paragraphs[1].number: väntade ett nummer"),
    # Embedded files that do not match their metadata.
    (set_at("documents", 0, "versions", 0, "sha256", to="0" * 64), ".sha256: väntade "),
    (set_at("documents", 0, "versions", 0, "content", to="åäöå"), ".content: väntade base64"),
    (set_at("documents", 0, "versions", 0, "content", to="QR=="), ".content: väntade base64"),
    (
        set_at("documents", 0, "versions", 0, "filename", to="../../x.docx"),
        "$.documents[0].versions[0].filename: väntade x.docx.",
    ),
    (set_at("documents", 0, "versions", 0, "filename", to="x.pdf"), "är inte en PDF-fil"),
    (set_at("documents", 0, "versions", 0, "media_type", to="text/html"), ".media_type: väntade app"),
    (duplicate_first("documents", 0, "versions"), "$.documents[0].versions[1].number: versionen finns"),
    # References to what the importing association lacks.
    (
        set_at("meeting", "body", to="Beredningen"),
        "$.meeting.body: organet Beredningen finns inte här. Lägg till det under Förbundet.",
    ),
    (
        set_at("attendance", 0, "member_organisation", to="Ingen kommun"),
        "$.attendance[0].member_organisation: medlemmen Ingen kommun finns inte här.",
    ),
]


@pytest.mark.parametrize(("change", "expected"), INVALID_CHANGES, ids=[message for _, message in INVALID_CHANGES])
def test_invalid_file_is_refused_with_location_and_expectation(
    db_session, attested, change: Callable[[Document], None], expected: str
):
    messages = list_import_problems(db_session, modify_export(attested, change))

    assert [message for message in messages if expected in message], messages
    assert db_session.scalar(select(func.count(Meeting.id))) == 0
    assert db_session.scalar(select(func.count(AuditEntry.id))) == 0


def test_existing_meeting_is_refused(db_session, attested):
    exchange.import_meeting(db_session, actor=None, content=attested)
    db_session.commit()

    messages = list_import_problems(db_session, attested)

    assert "$.meeting.held_on: Styrelsen har redan ett sammanträde den 2016-11-18." in messages
    assert "$.paragraphs[0].number: § 1 är redan använd i Styrelsen det året." in messages


def test_the_same_meeting_on_another_day_is_refused(db_session, attested):
    exchange.import_meeting(db_session, actor=None, content=attested)
    db_session.commit()

    messages = list_import_problems(db_session, modify_export(attested, set_at("meeting", "held_on", to="2015-11-18")))

    assert messages == ["$.meeting.calendar_uid: samma kallelse hör till sammanträdet 2016-11-18."]


def test_case_number_used_by_another_case_is_refused(db_session, attested):
    from app.association.register.services import cases as register_cases

    document = json.loads(attested)
    number, day = document["cases"][0]["number"], HELD
    register_cases.adopt_case(db_session, actor=None, number=number, heading="Annat", opened_on=day)
    db_session.commit()

    messages = list_import_problems(db_session, attested)

    expected = f"diarienumret {number} är redan ett annat ärende här: Annat."
    assert messages == [f"$.cases[0].number: {expected}"]


def test_an_association_without_bodies_says_so(db_session, attested):
    from app.association.organisation.models import Body

    db_session.query(MemberOrganisation).delete()
    db_session.query(Body).delete()
    db_session.commit()

    assert any("Nu finns: inget." in message for message in list_import_problems(db_session, attested))


def test_database_constraint_violation_is_reported(db_session, attested):
    clear_assurance = set_at("versions", 0, "attestations", 0, "assurance", to="")

    messages = list_import_problems(db_session, modify_export(attested, clear_assurance))

    assert messages[0].startswith("$: databasen tar inte emot sammanträdet")


def test_tampered_document_content_is_detected(db_session, attested):
    def tamper(document: Document) -> None:
        version = document["documents"][0]["versions"][0]
        content = base64.b64decode(version["content"]) + b"mer"
        version["content"] = base64.b64encode(content).decode()

    content = modify_export(attested, tamper)
    version = json.loads(content)["documents"][0]["versions"][0]
    actual_sha256 = hashlib.sha256(base64.b64decode(version["content"])).hexdigest()

    [message, *_] = list_import_problems(db_session, content)

    assert message == (
        f"$.documents[0].versions[0].sha256: väntade {actual_sha256}, som är innehållets. "
        "Filen kan ha ändrats på vägen."
    )


def test_people_get_readable_keys_and_no_two_alike():
    assert unique_slugs(["Åsa Öberg", "Asa Oberg", "李", "李", "Åsa Öberg"]) == [
        "asa-oberg",
        "asa-oberg-2",
        "person",
        "person-2",
        "asa-oberg-3",
    ]
