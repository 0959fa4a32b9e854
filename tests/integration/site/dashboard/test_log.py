"""What an auditor can read afterwards of who did what."""

from dataclasses import replace
from io import BytesIO

import pytest
from openpyxl import load_workbook

from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.finance.statements.domain.tables import PaperKind
from app.funding.rulings.services import frame
from app.kernel.core.actor import Role
from app.meetings.agenda.services.items import agenda
from app.reporting.annual_report.services import drafts
from app.site.dashboard.queries import list_year_activities
from tests.factories import cycle, meetings, year_documents
from tests.factories.people import create_world


def test_the_headings_of_a_draft_are_news_only_to_the_office(db_session, world, new_client, sign_in):
    meeting = meetings.create_meeting(db_session, world)
    agenda.add_item(db_session, actor=cycle.office(world), meeting=meeting, heading="Klagomål från Anna")
    frame.set_frame(db_session, actor=cycle.office(world), year=2017, ore=100)

    for role in (Role.DIRECTOR, Role.AUDITOR):
        sign_in(client := new_client(), role)
        for page in ("/oversikt", "/oversikt/nytt"):
            words = client.get(page).words
            assert "satte ramen för 2017" in words
            assert ("Klagomål från Anna" in words) == (role is Role.DIRECTOR)


def test_the_log_of_a_year_says_what_was_changed(client, db_session, sign_in, clock):
    actor = cycle.office(create_world(db_session))
    before = settings_queries.get_charter(db_session)
    raised = replace(before, move_percent=50, per_capsulam=True, closing_items="Övrigt")
    for charter in (raised, raised, before):
        association_services.change_settings(db_session, actor=actor, charter=charter)
    frame.set_frame(db_session, actor=actor, year=2017, ore=100)
    clock.stop("2018-01-01T00:30")
    frame.set_frame(db_session, actor=actor, year=2018, ore=100)
    sign_in(client, Role.AUDITOR)

    assert "/oversikt/logg-2017.xlsx" in client.get("/oversikt/nytt").text
    sheet = load_workbook(BytesIO(client.get("/oversikt/logg-2017.xlsx").data)).active
    sentences = [sentence for _, actor_name, sentence, _ in sheet.values if actor_name == actor.name]

    assert [sentence for sentence in sentences if "omfördela" in sentence] == [
        "ändrade inställningen ”Kansliet får omfördela” från 10 till 50",
        "ändrade inställningen ”Kansliet får omfördela” från 50 till 10",
    ]
    assert "ändrade inställningen ”Beslut per capsulam används” från nej till ja" in sentences
    assert sentences[-1].startswith("satte ramen för 2017")
    assert "Informationsärenden" in client.get("/forbundet").words  # the text that was replaced


@pytest.mark.both_databases
def test_the_log_names_the_document_and_the_file(db_session, clock):
    world = create_world(db_session)
    actor = cycle.office(world)
    draft = drafts.create_document(db_session, actor=actor, kind=PaperKind.INTERIM, year=2016)
    drafts.discard_draft(db_session, actor=actor, document_id=draft.id)
    year_documents.import_books(db_session, world)
    year_documents.create_written_document(db_session, world)

    subject_by_sentence = {activity.sentence: activity.about for activity in list_year_activities(db_session, 2017)}

    assert subject_by_sentence["började på delårsrapport 2016"] == ""
    assert subject_by_sentence["började använda bokföringen för 2016"] == "bok.se"
    assert {subject for sentence, subject in subject_by_sentence.items() if "skrev i" in sentence} == {
        "Årsredovisning 2016"
    }
