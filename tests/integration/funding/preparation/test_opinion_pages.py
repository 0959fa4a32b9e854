"""The pages where a group's members give their opinions."""

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState, OpinionState, Stance
from app.funding.applications.models import ApplicationFile
from app.funding.preparation.services.opinions import rounds
from app.kernel.core.actor import Role
from tests.factories.applications import create_application, full_answers
from tests.factories.people import create_body, create_seat, create_world
from tests.integration.funding.applying.applicant_acts import open_call
from tests.integration.funding.preparation.preparing_acts import (
    director_actor,
    get_latest_round,
    page_url,
    send_opinion_for_member,
    snapshot_opinion,
)

pytestmark = pytest.mark.usefixtures("clock")
SECRET = "Regionen säger blankt nej."


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


def preparation_url(application, suffix=""):
    return f"/ansokningar/{application.id}/beredning{suffix}"


def test_a_member_finds_the_application_in_the_list_and_under_att_gora(client, sign_in, world, application):
    sign_in(client, world.group_users[0])

    assert "Yttra er om Vägen vidare" in client.get("/oversikt").words
    index = client.get("/ansokningar")
    assert "Vägen vidare" in index.words
    assert "Att yttra sig om" in index.words
    page = client.get("/ansokningar/yttranden")
    assert "Vägen vidare" in page.words
    assert "senast 2017-02-20" in page.words


def test_a_member_sees_only_what_the_own_group_has_had(client, sign_in, db_session, world):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    sign_in(client, world.group_users[0])

    assert "Vägen vidare" not in client.get("/ansokningar").words
    for address in (f"/ansokningar/{application.id}", preparation_url(application)):
        assert client.get(address).status_code == 404


def test_rule_prep_the_others_opinions_are_not_in_the_page_before_ones_own(
    client, sign_in, db_session, world, application
):
    send_opinion_for_member(db_session, world, application, 2, stance=Stance.REJECT, text=SECRET)
    rounds.set_position(
        db_session,
        actor=director_actor(world),
        application_id=application.id,
        version=get_latest_round(db_session, application).version_id,
        stance=None,
        text="Gruppens skäl.",
        notes="Sagt på mötet.",
    )
    sign_in(client, world.group_users[0])
    address = preparation_url(application, "/yttrande")

    for page in (client.get(url, follow_redirects=True) for url in (address, preparation_url(application))):
        assert page.request.path == page_url(application)
        assert SECRET not in page.text
        assert "tag-rejected" not in page.text
        assert "avstyrker ansökan" not in page.words
        assert "Gruppens skäl." not in page.words
        assert "Sagt på mötet." not in page.words
        assert "1 av 5 har svarat" in page.words
        assert "delad" not in page.words
        assert "ofullständig" not in page.words
    assert client.get(preparation_url(application, "/underlag")).status_code == 404
    assert client.get(preparation_url(application, "/underlag.docx")).status_code == 404

    send_opinion_for_member(db_session, world, application, 0)
    for page in (client.get(url, follow_redirects=True) for url in (address, preparation_url(application))):
        assert SECRET in page.words
        assert "2 av 5 har svarat, delade meningar" in page.words


@pytest.mark.parametrize(
    ("stance", "status", "words"),
    [(Stance.GRANT, 200, "har lämnats till Utvecklingsgruppen"), (None, 404, "bereder inte längre ansökan")],
)
def test_member_is_informed_when_another_group_takes_over(
    client, sign_in, db_session, world, application, stance, status, words
):
    about = {"actor": director_actor(world), "application_id": application.id}
    rounds.set_position(
        db_session, version=get_latest_round(db_session, application).version_id, stance=stance, **about
    )
    other = create_body(db_session, "Utvecklingsgruppen", kind=world.group.kind)
    person = world.group_users[1].person
    create_seat(db_session, person, Role.MEMBER, body=other, member=world.members[0])
    rounds.assign_to_group(db_session, body_id=other.id, **about)
    sign_in(client, world.group_users[0])
    page = client.get(preparation_url(application, "/yttrande"), follow_redirects=True)
    assert (page.status_code, words in page.words) == (status, True)
    assert (application.name in client.get("/ansokningar/yttranden").words) is bool(stance)


def test_an_opinion_that_is_late_or_too_late_says_so(client, sign_in, db_session, world, application, clock):
    clock.move(days=10)
    sign_in(client, world.group_users[0])
    assert "Försenat" in client.get(page_url(application)).words
    assert "Försenat" in client.get("/ansokningar/yttranden").words
    preparation = get_latest_round(db_session, application)
    rounds.set_position(
        db_session,
        actor=director_actor(world),
        application_id=application.id,
        version=preparation.version_id,
        stance=Stance.GRANT,
    )
    rounds.close_round(db_session, actor=director_actor(world), application_id=application.id)
    assert "går inte längre att yttra sig" in client.get(page_url(application)).words
    assert "Inget yttrande" in client.get("/ansokningar/yttranden").words


def test_the_attachments_can_be_opened_from_the_page_of_the_opinion(client, sign_in, db_session, world, application):
    stored = files.store(
        db_session,
        actor=director_actor(world),
        kind="bilaga",
        title="Budget",
        filename="budget.txt",
        media_type="text/plain",
        content=b"600 000 kr",
    )
    db_session.flush()
    db_session.add(
        ApplicationFile(
            application_id=application.id,
            title="Budget i detalj",
            file_version_id=stored.id,
            added_at=stored.created_at,
            added_by="Kansliet",
        )
    )
    sign_in(client, world.group_users[0])
    page = client.get(page_url(application))
    links = [a.get("href") for a in page.tree.iter("a") if a.text == "Hämta filen"]
    assert page.tree.find_class("inbox-preview")[0].text_content().strip() == "600 000 kr"

    assert client.get(links[0]).data == b"600 000 kr"


def test_a_member_writes_reads_through_and_sends(client, sign_in, db_session, world, application):
    sign_in(client, world.group_users[0])
    url = preparation_url(application, "/yttrande")
    values = client.get(page_url(application)).form() | {
        "stance": "Tillstyrker delvis",
        "ore": "450 000",
        "text": "Sista året prövas senare.",
        "do": "send",
    }
    response = client.post(url, data=values)
    assert response.location.endswith("/skicka")
    page = client.get(response.location)
    assert "450 000 kr" in page.words
    sent = client.post(response.location, data=page.form())

    assert sent.status_code == 303
    opinion = snapshot_opinion(db_session, application, 0)
    assert (opinion.state, opinion.ore) == (OpinionState.SENT, 45_000_000)
    after = client.get(sent.location)
    assert "Yttrandet är skickat. Lämnat av" in after.words
    assert after.tree.xpath("//textarea[not(ancestor::details[not(@open)])]") == []


def test_a_draft_is_saved_by_itself_and_a_colleague_goes_on(
    client, new_client, sign_in, db_session, world, application
):
    create_seat(db_session, world.board_users[5].person, Role.MEMBER, body=world.group, member=world.members[0])
    url = preparation_url(application, "/yttrande")
    sign_in(client, world.group_users[0])
    values = client.get(page_url(application)).form() | {"text": "Början"}
    saved = client.post(url, data=values, headers={"Accept": "application/json"})
    assert saved.json["version"].startswith("2 ")

    other = new_client()
    sign_in(other, world.board_users[5])
    assert other.get(page_url(application)).value("text") == "Början"
    refused = client.post(url, data=values | {"text": "850709-9805"}, headers={"Accept": "application/json"})
    assert [error["name"] for error in refused.json["wrong"]] == ["text"]
    assert other.get(page_url(application)).value("text") == "Början"


def test_concurrent_opinion_edits_show_both_texts(client, new_client, sign_in, db_session, world, application):
    create_seat(db_session, world.board_users[5].person, Role.MEMBER, body=world.group, member=world.members[0])
    url = preparation_url(application, "/yttrande")
    sign_in(client, world.group_users[0])
    other = new_client()
    sign_in(other, world.board_users[5])
    first_form, second_form = client.get(page_url(application)).form(), other.get(page_url(application)).form()
    client.post(url, data=first_form | {"stance": "Tillstyrker", "text": "Den ena"})
    conflict = other.post(url, data=second_form | {"stance": "Avstyrker", "text": "Den andra"})

    assert conflict.status_code == 409
    assert "Den ena" in conflict.words
    assert conflict.value("text") == "Den andra"
    solved = other.post(url, data=conflict.form())
    assert solved.status_code == 303
    send = other.post(url, data=other.get(page_url(application)).form() | {"do": "send"}).location
    stale_form = other.get(send).form()
    client.post(url, data=client.get(page_url(application)).form() | {"text": "Oläst"})
    reloaded_page = other.post(send, data=stale_form, follow_redirects=True)
    assert "Åtgärden utfördes inte" in reloaded_page.words
    assert "Oläst" in reloaded_page.words
    other.post(send, data=reloaded_page.form())
    late = client.post(url, data=first_form | {"text": "För sent"})
    assert late.tree.find(".//textarea[@id='written']").text.strip() == "För sent"
    assert snapshot_opinion(db_session, application, 0).stance is Stance.REJECT


@pytest.mark.parametrize(
    ("values", "error"),
    [
        ({"stance": "Tillstyrker delvis", "ore": "600 000"}, "mindre än det"),
        ({"stance": "Tillstyrker delvis", "ore": "-5"}, "större än noll"),
        ({"stance": "Tillstyrker", "ground": "represents"}, "eller Inget jäv här"),
        ({"stance": "Tillstyrker", "ore": "100 000"}, "eller ta bort beloppet"),
        ({"stance": "Kanske"}, "Välj ett av alternativen i listan."),
        ({"stance": "Jäv"}, "Välj jävsgrund."),
        ({"text": "Anna 850709-9805"}, "ser ut som ett personnummer"),
        ({"ore": "mycket"}, "Skriv beloppet i kronor"),
    ],
)
def test_invalid_opinion_shows_field_error_and_keeps_text(client, sign_in, world, application, values, error):
    sign_in(client, world.group_users[0])
    url = preparation_url(application, "/yttrande")
    response = client.post(url, data=client.get(page_url(application)).form() | {"text": "Kvar"} | values)

    assert response.status_code == 422
    assert error in response.words
    assert response.value("text") == values.get("text", "Kvar")


@pytest.mark.parametrize(
    ("left_out", "error"), [({"stance": "Avstyrker"}, "Skriv skälen"), ({"text": "Behövs."}, "Välj")]
)
def test_incomplete_opinion_cannot_be_sent(client, sign_in, world, application, left_out, error):
    sign_in(client, world.group_users[0])
    url = preparation_url(application, "/yttrande")
    refused = client.post(url, data=client.get(page_url(application)).form() | left_out | {"do": "send"})

    assert refused.status_code == 422
    assert error in refused.words
    whole = refused.form() | {"stance": "Avstyrker", "text": "Behövs inte.", "do": "send"}
    assert "/skicka" in client.post(url, data=whole).location


def test_rule_k12_recusal_is_suggested_and_declared(client, sign_in, db_session, world):
    application = create_application(
        db_session, state=ApplicationState.REGISTERED, answers=full_answers(parties={"owner": "Älvby kommun"})
    )
    world.group_users[3].person.organisation = "Medlefors folkhögskola"
    rounds.assign_to_group(
        db_session, actor=director_actor(world), application_id=application.id, body_id=world.group.id
    )
    sign_in(client, world.group_users[3])
    url = preparation_url(application, "/yttrande")
    page = client.get(page_url(application))
    assert "Älvby kommun är insatsägare" in page.words
    assert "Du arbetar hos Medlefors folkhögskola" in page.words

    values = page.form() | {"stance": "Jäv", "ground": "represents", "do": "send"}
    confirm = client.get(client.post(url, data=values).location)
    assert "Anmäl jäv för Älvby kommun" in confirm.words
    client.post(confirm.request.path, data=confirm.form())
    send_opinion_for_member(db_session, world, application, 1, text="Ett hemligt skäl")
    assert "Ett hemligt skäl" not in client.get(page_url(application)).text
    assert "eftersom ni har anmält jäv" in client.get(page_url(application)).words

    assert snapshot_opinion(db_session, application, 3).state is OpinionState.RECUSED
    assert "Jävsgrund" in client.get(page_url(application)).words
    db_session.expire_all()
    assert get_latest_round(db_session, application).tally.recused == 1


def test_representative_of_two_members_chooses_which(client, sign_in, db_session, world, application):
    create_seat(db_session, world.group_users[0].person, Role.MEMBER, body=world.group, member=world.members[4])
    sign_in(client, world.group_users[0])
    address = preparation_url(application, "/yttrande")
    page = client.get(f"{address}?medlem={world.members[4].id}", follow_redirects=True)

    assert "Yttrande från Norrsele kommun" in page.words
    assert "Yttrande från Arbetsförmedlingen" in client.get(address, follow_redirects=True).words


def test_others_than_the_groups_members_have_no_opinion_page(
    client, new_client, sign_in, db_session, world, application
):
    address = preparation_url(application, "/yttrande")
    sign_in(client, world.director)
    assert client.get(address).status_code == 403
    other = create_body(db_session, "Utvecklingsgruppen", BodyKind.PREPARATORY)
    person = world.board_users[9].person
    create_seat(db_session, person, Role.MEMBER, body=other, member=world.members[4])
    stranger = new_client()
    sign_in(stranger, world.board_users[9])
    assert stranger.get(address).status_code == 404
    guest = new_client()
    create_seat(db_session, world.board_users[8].person, Role.MEMBER, body=world.group)
    sign_in(guest, world.board_users[8])
    assert guest.get(address).status_code == 404
    someone = new_client()
    sign_in(someone, world.group_users[0])
    foreign = snapshot_opinion(db_session, application, 1)
    assert someone.get(f"{address}/{foreign.id}/skicka").status_code == 404


def test_a_member_reads_what_the_call_weighs(client, sign_in, db_session, world, application):
    application.call = open_call(db_session, criteria="Nytta för flera parter.")
    sign_in(client, world.group_users[0])
    page = client.get(page_url(application))
    assert "Bedömningskriterier Nytta för flera parter." in page.words
