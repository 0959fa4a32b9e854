"""The section pages of the form: rows, errors, autosave and concurrent edits."""

import pytest

from app.association.organisation.domain.bodies import PartyType
from app.devtools.seed_applications import VAGEN_VIDARE
from app.funding.applications import queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.call_form import TailoredForm, list_sections
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Collaborator
from app.funding.applying.services import drafts
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database import audit_log
from tests.factories.applications import create_application
from tests.support.people import make_member

AUTOSAVE = {"Accept": "application/json"}


@pytest.fixture
def writer(db_session, client, sign_in):
    return sign_in(client, Role.APPLICANT)


@pytest.fixture
def draft(db_session, writer):
    application = drafts.create_draft(db_session, actor=writer)
    db_session.flush()
    return application


def fill_in_all_sections(session, writer, draft):
    for key, content in VAGEN_VIDARE.items():
        drafts.save_section(session, actor=writer, application_id=draft.id, key=key, version=0, content=content)
    return draft


@pytest.fixture
def complete_draft(db_session, writer, draft):
    return fill_in_all_sections(db_session, writer, draft)


def section_url(draft, key):
    return f"/ansokningar/{draft.id}/del/{key}"


def post_section(client, draft, key, **changes):
    """Fill in the page as a browser would have it, with changes, and save."""
    headers = changes.pop("headers", None)
    form_values = {**client.get(section_url(draft, key)).form(section_url(draft, key)), **changes}
    return client.post(section_url(draft, key), data=form_values, headers=headers or {})


def find_saved_answers(session, draft, key):
    row = queries.find_section_row(session, draft.id, key)
    return row.content if row else None


@pytest.mark.parametrize("key", [section.key for section in list_sections(TailoredForm(1))])
def test_every_part_has_a_page_when_empty(client, draft, key):
    answer = client.get(section_url(draft, key))

    assert answer.status_code == 200
    assert "Spara och fortsätt" in answer.text


@pytest.mark.parametrize("key", [section.key for section in list_sections(TailoredForm(1))])
def test_vagen_vidare_is_the_same_after_being_shown_and_saved(client, db_session, complete_draft, key):
    answer = post_section(client, complete_draft, key, do="save")

    assert answer.status_code == 303
    assert find_saved_answers(db_session, complete_draft, key) == VAGEN_VIDARE[key]


def test_saving_and_going_on_leads_through_every_part_to_the_attachments(client, complete_draft):
    keys = [section.key for section in list_sections(TailoredForm(1))]
    for key, next_key in zip(keys, [*keys[1:], None], strict=True):
        response = post_section(client, complete_draft, key, do="next")
        expected = section_url(complete_draft, next_key) if next_key else f"/ansokningar/{complete_draft.id}/bilagor"
        assert response.location.endswith(expected)


def test_wrong_check_digit_error_is_shown_at_field_and_input_is_kept(client, db_session, draft):
    response = post_section(
        client,
        draft,
        "organisation",
        name="Medlefors folkhögskola",
        organisation_number="894701-8481",
        bankgiro="670-6601",
    )

    assert response.status_code == 422
    assert response.words.count("Organisationsnumret stämmer inte.") == 2
    assert response.value("name") == "Medlefors folkhögskola"
    assert response.value("bankgiro") == "670-6601"
    assert 'href="#bankgiro"' in response.text
    assert find_saved_answers(db_session, draft, "organisation") is None


def test_rule_f4_a_personnummer_in_a_free_text_is_refused_and_explained(client, draft):
    answer = post_section(client, draft, "need", need="Anna, 811228-9874, behöver stöd.")

    assert answer.status_code == 422
    assert "offentlig handling" in answer.words
    assert answer.value("need") == "Anna, 811228-9874, behöver stöd."


def test_the_writer_says_once_that_a_number_is_no_personnummer(client, draft, db_session):
    text = "Enligt beslut 811228-9874 i kommunen."
    refused = post_section(client, draft, "need", need=text)
    assert "Det här är inget personnummer" in refused.words

    saved = post_section(client, draft, "need", need=text, no_personal_numbers="811228-9874")
    again = post_section(client, draft, "need", need=f"{text} Mer text.")

    assert (saved.status_code, again.status_code) == (303, 303)
    messages = [entry.sentence for entry in audit_log.list_entries(db_session, draft)]
    assert [message for message in messages if message.startswith("angav att ett nummer i delen")]
    assert post_section(client, draft, "need", need=f"{text} 121212-1212").status_code == 422


def test_a_period_that_ends_before_it_starts_is_refused(client, draft):
    answer = post_section(client, draft, "initiative", starts_on="2017-04-03", ends_on="2016-04-03")

    assert "Slutdatumet ligger före startdatumet." in answer.words
    assert answer.value("ends_on") == "2016-04-03"


def test_a_day_that_does_not_exist_and_a_number_in_words_are_kept_as_typed(client, draft):
    answer = post_section(client, draft, "initiative", starts_on="2017-02-30")
    assert "Datumet 2017-02-30 finns inte." in answer.words

    answer = post_section(client, draft, "target_group", women="många", age_from="30", age_to="20")
    assert answer.value("women") == "många"
    assert "Skriv ett heltal" in answer.words
    assert "Den övre åldersgränsen är lägre" in answer.words


def build_goal_rows(count):
    return {f"goals-{n}-goal": f"Mål {n + 1}" for n in range(count)}


def test_26_rows_are_refused_with_error_and_input_is_kept(client, db_session, draft):
    response = post_section(client, draft, "goals", **build_goal_rows(26))

    assert response.status_code == 422
    assert "26 rader" in response.words
    assert response.value("goals-25-goal") == "Mål 26"
    assert find_saved_answers(db_session, draft, "goals") is None
    assert post_section(client, draft, "goals", **build_goal_rows(25)).status_code == 303
    assert len(find_saved_answers(db_session, draft, "goals")["goals"]) == 25


def test_rows_are_added_moved_and_removed_without_javascript(client, db_session, draft):
    response = post_section(client, draft, "goals", **build_goal_rows(2), do="goals:add")
    assert response.value("goals-2-goal") == ""

    form_values = {**response.form(section_url(draft, "goals")), "goals-2-goal": "Mål 3", "do": "goals:up:2"}
    response = client.post(section_url(draft, "goals"), data=form_values)
    assert [response.value(f"goals-{n}-goal") for n in range(3)] == ["Mål 1", "Mål 3", "Mål 2"]

    form_values = {**response.form(section_url(draft, "goals")), "do": "goals:remove:0"}
    response = client.post(section_url(draft, "goals"), data=form_values)
    form_values = {**response.form(section_url(draft, "goals")), "do": "goals:down:0"}
    response = client.post(section_url(draft, "goals"), data=form_values)
    assert [response.value(f"goals-{n}-goal") for n in range(2)] == ["Mål 2", "Mål 3"]

    assert find_saved_answers(db_session, draft, "goals") is None
    client.post(section_url(draft, "goals"), data={**response.form(section_url(draft, "goals")), "do": "save"})
    assert [row["goal"] for row in find_saved_answers(db_session, draft, "goals")["goals"]] == ["Mål 2", "Mål 3"]


def test_a_row_that_cannot_be_read_yet_moves_as_it_was_typed(client, draft):
    answer = post_section(
        client,
        draft,
        "staffing",
        **{"posts-0-post": "Ledare", "posts-0-percent": "halvtid", "posts-1-post": "Ekonom"},
        do="posts:down:0",
    )

    assert answer.value("posts-1-percent") == "halvtid"
    assert answer.value("posts-0-post") == "Ekonom"


@pytest.mark.parametrize("action", ["goals:up:9", "goals:remove:x", "poems:add", "goals:fly:0"])
def test_unknown_row_action_saves_as_usual(client, db_session, draft, action):
    assert post_section(client, draft, "goals", **build_goal_rows(1), do=action).status_code == 303
    assert find_saved_answers(db_session, draft, "goals") == {"goals": [{"goal": "Mål 1"}]}


def test_kommuner_of_the_association_are_chosen_and_others_stay(client, db_session, writer, draft):
    make_member(db_session, "Norsjö kommun", PartyType.MUNICIPALITY)
    make_member(db_session, "Älvsbyns kommun", PartyType.MUNICIPALITY)
    drafts.save_section(
        db_session,
        actor=writer,
        application_id=draft.id,
        key="initiative",
        version=0,
        content={"municipalities": ["Skellefteå"]},
    )

    post_section(client, draft, "initiative", municipalities=["Skellefteå", "Älvsbyn"])

    assert find_saved_answers(db_session, draft, "initiative")["municipalities"] == ["Skellefteå", "Älvsbyn"]


def test_autosave_returns_version_and_skips_only_invalid_fields(client, draft, db_session):
    response = post_section(client, draft, "need", need="Stöd", headers=AUTOSAVE)
    assert response.json["version"] == 1
    assert response.json["hidden"]["seen"].startswith('{"need"')

    again = post_section(client, draft, "need", need="811228-9874", analysis="Vår analys", headers=AUTOSAVE)
    (error,) = again.json["wrong"]
    assert error["name"] == "need"
    assert "personnummer" in error["text"]
    saved_answers = find_saved_answers(db_session, draft, "need")
    assert (saved_answers["need"], saved_answers["analysis"]) == ("Stöd", "Vår analys")


def add_collaborator(session, application, person_id, part):
    session.add(
        Collaborator(
            application_id=application.id, person_id=person_id, part=part, added_at=clock.now(), added_by="Fatima"
        )
    )
    session.flush()


@pytest.fixture
def colleague(db_session, new_client, sign_in, complete_draft):
    other = new_client()
    actor = sign_in(other, Role.APPLICANT)
    add_collaborator(db_session, complete_draft, actor.person_id, WriterPart.WRITE)
    return other


def test_concurrent_edits_of_same_field_show_both_texts(client, colleague, db_session, complete_draft):
    stale_form = client.get(section_url(complete_draft, "need")).form(section_url(complete_draft, "need"))
    post_section(colleague, complete_draft, "need", need="Deras text")

    response = client.post(section_url(complete_draft, "need"), data={**stale_form, "need": "Min text"})

    assert response.status_code == 409
    assert response.value("need") == "Min text"
    assert "Deras text" in response.words
    again = client.post(section_url(complete_draft, "need"), data=response.form())
    assert again.status_code == 303
    assert find_saved_answers(db_session, complete_draft, "need") == {**VAGEN_VIDARE["need"], "need": "Min text"}


def test_concurrent_edits_of_different_fields_merge_also_on_autosave(client, colleague, db_session, complete_draft):
    stale_form = client.get(section_url(complete_draft, "need")).form(section_url(complete_draft, "need"))
    post_section(colleague, complete_draft, "need", need="Deras text")

    first = client.post(
        section_url(complete_draft, "need"), data={**stale_form, "analysis": "Min analys"}, headers=AUTOSAVE
    )
    assert first.status_code == 200
    stale_form |= {"seen": first.json["hidden"]["seen"], "version": str(first.json["version"])}
    client.post(section_url(complete_draft, "need"), data={**stale_form, "analysis": "Min längre analys"})

    saved_answers = find_saved_answers(db_session, complete_draft, "need")
    assert (saved_answers["need"], saved_answers["analysis"]) == ("Deras text", "Min längre analys")


def test_other_writers_table_survives_conflict_in_text_field(client, colleague, db_session, complete_draft):
    stale_form = client.get(section_url(complete_draft, "parties")).form(section_url(complete_draft, "parties"))
    post_section(colleague, complete_draft, "parties", **{"parties-2-party_type": "region", "owner": "Regionen"})

    form_values = {**stale_form, "owner": "Kommunen"}
    response = client.post(section_url(complete_draft, "parties"), data=form_values)
    assert response.status_code == 409
    assert response.value("owner") == "Kommunen"

    again = client.post(section_url(complete_draft, "parties"), data=response.form())
    assert again.status_code == 303
    rows = find_saved_answers(db_session, complete_draft, "parties")["parties"]
    assert rows[2]["party_type"] == "region"
    assert find_saved_answers(db_session, complete_draft, "parties")["owner"] == "Kommunen"


def test_blank_rows_do_not_shift_rows_in_conflict(client, colleague, db_session, complete_draft):
    stale_form = client.get(section_url(complete_draft, "risks")).form(section_url(complete_draft, "risks"))
    stale_form |= {"risks-0-risk": "", "risks-0-measure": "", "risks-1-risk": "Min risk"}
    post_section(colleague, complete_draft, "risks", **{"risks-1-risk": "Deras risk"})

    response = client.post(section_url(complete_draft, "risks"), data=stale_form)
    assert response.value("risks-1-risk") == "Min risk"
    client.post(section_url(complete_draft, "risks"), data=response.form())
    rows = find_saved_answers(db_session, complete_draft, "risks")["risks"]
    assert [row["risk"] for row in rows] == ["Min risk"]


def test_rows_removed_by_other_writer_stay_removed(client, colleague, db_session, complete_draft):
    stale_form = client.get(section_url(complete_draft, "activities")).form(section_url(complete_draft, "activities"))
    last = {f"plan-2-{name}": "" for name in ("activity", "starts_on", "ends_on", "responsible")}
    post_section(colleague, complete_draft, "activities", methods="Deras metoder", **last)

    response = client.post(section_url(complete_draft, "activities"), data={**stale_form, "methods": "Mina metoder"})
    assert response.status_code == 409
    client.post(section_url(complete_draft, "activities"), data=response.form())
    saved_answers = find_saved_answers(db_session, complete_draft, "activities")
    assert (saved_answers["methods"], len(saved_answers["plan"])) == ("Mina metoder", 2)


def test_concurrent_budget_edit_conflicts_and_can_be_resubmitted(client, colleague, db_session, complete_draft):
    stale_form = client.get(section_url(complete_draft, "budget")).form(section_url(complete_draft, "budget"))
    post_section(colleague, complete_draft, "budget", **{"applied-0-ore": "160 000"})

    response = client.post(section_url(complete_draft, "budget"), data={**stale_form, "applied-0-ore": "170 000"})
    assert response.status_code == 409
    again = client.post(section_url(complete_draft, "budget"), data=response.form())
    assert again.status_code == 303
    assert find_saved_answers(db_session, complete_draft, "budget")["applied"]["2017"] == 17_000_000
    assert find_saved_answers(db_session, complete_draft, "budget")["costs"] == VAGEN_VIDARE["budget"]["costs"]


def test_a_page_without_its_fingerprints_still_saves(client, db_session, draft):
    assert post_section(client, draft, "need", need="Stöd", seen="{").status_code == 303
    assert post_section(client, draft, "need", need="Mer", seen="[]").status_code == 303
    assert find_saved_answers(db_session, draft, "need") == {"need": "Mer"}


def test_commenter_can_read_but_not_write(client, new_client, sign_in, db_session, complete_draft):
    other = new_client()
    add_collaborator(db_session, complete_draft, sign_in(other, Role.APPLICANT).person_id, WriterPart.COMMENT)

    response = other.get(section_url(complete_draft, "goals"))
    assert "Andel deltagare i arbete" in response.words
    assert "Spara och fortsätt" not in response.text
    assert other.post(section_url(complete_draft, "goals"), data={}).status_code == 403
    assert "14 243 734 kr" in other.get(section_url(complete_draft, "budget")).words
    empty = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT), collaborator_id=None)
    db_session.flush()
    assert other.get(section_url(empty, "goals")).status_code == 404


def test_submitted_application_is_read_only(client, db_session, writer):
    sent = create_application(db_session, state=ApplicationState.SUBMITTED, actor=writer)
    add_collaborator(db_session, sent, writer.person_id, WriterPart.SUBMIT)

    assert "Ansökan är inskickad och kan bara läsas." in client.get(section_url(sent, "need")).words
    response = client.post(section_url(sent, "need"), data={"need": "Annat", "version": "1"})
    assert response.status_code == 422
    assert "kan inte ändras nu" in response.words


@pytest.mark.parametrize("role", [Role.APPLICANT, Role.REGULAR, Role.MEMBER, Role.AUDITOR])
def test_somebody_elses_draft_does_not_exist(new_client, sign_in, complete_draft, role):
    other = new_client()
    sign_in(other, role)

    for address in (section_url(complete_draft, "need"), f"/ansokningar/{complete_draft.id}/bilagor"):
        assert other.get(address).status_code == 404


def test_an_unknown_part_does_not_exist(client, draft):
    assert client.get(section_url(draft, "poetry")).status_code == 404
    assert client.post(section_url(draft, "poetry")).status_code == 404
    assert client.post(f"{section_url(draft, 'poetry')}/kommentar").status_code == 404


def test_sections_are_listed_with_progress(client, complete_draft):
    words = client.get(section_url(complete_draft, "need")).words

    assert "16 av 16 delar är klara" in words
    assert "Delen är klar" in words


def test_a_part_says_what_it_still_lacks(client, draft):
    post_section(client, draft, "need", need="Stöd")

    answer = client.get(section_url(draft, "need"))
    assert "Det här saknas i delen" in answer.words
    assert 'href="#background"' in answer.text


def test_section_page_needs_few_queries(client, complete_draft, counting):
    client.get(section_url(complete_draft, "goals"))
    with counting() as statements:
        client.get(section_url(complete_draft, "goals"))

    assert len(statements) <= 14
