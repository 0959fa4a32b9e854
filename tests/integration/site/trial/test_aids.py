"""The roles, the guide, the signing code and the saved e-mail, and that no server or real association has them."""

from dataclasses import replace

import pytest
from sqlalchemy import select, update

from app.association.accounts import queries as accounts
from app.association.accounts.models import LoginSession, Totp, User
from app.association.accounts.services import authentication
from app.devtools.demo.people import load_association
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database.storage import get_storage
from app.kernel.mail import delivery, outbox, transport
from tests.support import people

BLUEPRINTS = ("demonstration.", "guide.", "sent_mail.")
PREFIXES = ("/demonstration", "/skickad-e-post")
MAIL = "/skickad-e-post"
LINK = "http://localhost:8000/anslagstavla?a=1&b=-"
HELENA = "helena@klubba.example"
KARIN = "karin@klubba.example"


@pytest.fixture(autouse=True)
def configure(app, monkeypatch):
    """Begin with the settings of ``klubba run``."""

    def change(**values):
        monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], **values))

    change(given=frozenset())
    return change


@pytest.fixture
def cast(db_session):
    return load_association(db_session)


def queue(session, **values):
    text = {"heading": "Kallelse", "body": f"<b>Hej</b>\n{LINK}\n"}
    return outbox.queue_mail(session, recipient=KARIN, subject_type="person", subject_id=1, **text, **values)


@pytest.fixture
def saved(db_session):
    file = {"sha256": get_storage().put(b"text"), "filename": "Åtgärd.txt", "media_type": "text/plain"}
    message = queue(db_session, attachments=[file], calendar="BEGIN:VCALENDAR\r\nEND:VCALENDAR\r\n")
    db_session.commit()
    assert delivery.deliver_next(settings(), transport.create_mailer(settings()))
    return message


def switch(client, email, query=""):
    return client.post(f"/demonstration/roll{query}", data={"login": email})


def list_logged_in(session):
    return session.scalars(select(User.email).join(LoginSession).where(LoginSession.revoked_at.is_(None))).all()


def list_answering(app, client, message):
    """Try every route of the aids, and return the blueprints that answer with anything but 404."""
    answering = set()
    for rule in app.url_map.iter_rules():
        if rule.endpoint.startswith(BLUEPRINTS):
            values = {"message_id": message.id, "number": 1, "page": 1} | (rule.defaults or {})
            path = rule.build(values, append_unknown=False)[1]
            response = client.post(path, data={"login": HELENA}) if "POST" in rule.methods else client.get(path)
            if response.status_code != 404:
                answering.add(rule.endpoint.partition(".")[0])
    return answering


def take_over(session, email, change):
    user = accounts.find_user_by_email(session, email)
    if change == "password":
        user.password_hash = authentication.hasher.hash("fyra ord utan samband")
    elif change == "app":
        session.execute(update(Totp).filter_by(user_id=user.id).values(created_at=clock.now()))
    else:
        user.closed_at = clock.now()


def test_each_offered_role_replaces_the_login(cast, client, db_session):
    emails = [f"{name}@klubba.example" for name in ("helena", "david", "ingrid", "karin", "fatima")]
    for path in ("/", "/logga-in"):
        buttons = next(client.get(path).tree.iter("main")).iter("button")
        assert [button.get("value") for button in buttons if button.get("name") == "login"] == emails

    for email in emails:
        page = client.get(switch(client, email).location)
        assert list_logged_in(db_session) == [email]
        assert [button.get("value") for button in page.tree.iter("button") if button.get("aria-current")] == [email]


def test_a_form_from_before_a_switch_does_not_act_as_the_new_person(cast, client, db_session):
    form = client.get(switch(client, HELENA).location).form("/logga-ut")
    switch(client, KARIN)

    assert client.post("/logga-ut", data=form).status_code == 400
    assert list_logged_in(db_session) == [KARIN]


@pytest.mark.parametrize(("path", "status"), [("/diarium/nytt", 403), ("/ansokningar/9", 404)])
def test_a_refused_page_can_be_tried_in_another_role(cast, client, path, status):
    switch(client, KARIN)
    page = client.get(path)
    button = page.tree.find(".//main//button[@name='login']")

    response = client.post(button.get("formaction"), data={"login": button.get("value")})

    assert (page.status_code, response.location.rstrip("?")) == (status, path)


def test_a_role_leads_only_within_the_site(cast, client):
    assert switch(client, KARIN, "?next=/sammantraden").location == "/sammantraden"
    assert switch(client, HELENA, "?next=//example.org").location == "/oversikt"


def test_a_login_that_was_added_later_is_no_role(cast, client, db_session):
    user = people.make_user(db_session)
    user.password_hash = accounts.find_user_by_email(db_session, HELENA).password_hash

    switch(client, user.email)

    assert list_logged_in(db_session) == []


def test_a_message_can_be_read_as_its_recipient(cast, saved, client, db_session):
    switch(client, HELENA)
    button = client.get(f"{MAIL}/{saved.id}").tree.find(".//main//button")

    response = client.post(button.get("formaction"), data={button.get("name"): button.get("value")})

    assert (response.location, list_logged_in(db_session)) == (f"{MAIL}/{saved.id}", [KARIN])


def test_the_demonstration_has_every_aid_and_no_warning(app, cast, saved, client):
    page = client.get(switch(client, HELENA).location)

    assert list_answering(app, client, saved) == {"demonstration", "guide", "sent_mail"}
    assert "notice-warning" not in page.text


@pytest.mark.parametrize("server", [{"production": True}, {"unknown_kind": "prdo"}, {"fleet_name": "norr"}])
def test_a_server_has_none_even_with_the_demonstrations_data(app, cast, saved, client, sign_in, configure, server):
    client.get("/demonstration/en")  # starts the guide
    configure(**server)
    pages = [client.get("/"), client.get("/logga-in")]
    sign_in(client, Role.DIRECTOR)
    pages.append(client.get("/oversikt"))

    assert list_answering(app, client, saved) == set()
    assert [prefix for prefix in PREFIXES for page in pages if prefix in page.text] == []


@pytest.mark.parametrize("change", ["password", "app", "closed"])
def test_they_end_when_the_directors_login_is_taken_over(app, cast, saved, client, db_session, change):
    switch(client, KARIN)
    take_over(db_session, HELENA, change)

    assert list_answering(app, client, saved) == set()


@pytest.mark.parametrize("change", ["password", "app", "closed"])
def test_a_role_opens_no_login_that_is_taken_over(cast, client, db_session, change):
    switch(client, HELENA)
    take_over(db_session, KARIN, change)

    assert KARIN in switch(client, KARIN).words
    assert list_logged_in(db_session) == [HELENA]


def test_the_shown_code_works_twice_in_a_row(cast, client, db_session):
    switch(client, KARIN)
    karin = accounts.find_user_by_email(db_session, KARIN)

    for _ in range(2):
        assert authentication.verify_second_factor(db_session, karin, client.get("/demonstration/kod").text) == "totp"
    with pytest.raises(DomainError, match="wrong_demonstration_code"):
        authentication.verify_second_factor(db_session, karin, "000000")


def test_the_signing_fields_are_supplied_only_for_a_published_login(cast, client, db_session):
    def read_supplied():
        page = client.get("/mitt-konto/tvasteg/reservkoder")
        return page.form()["password"], [code.text for code in page.tree.iter("code")]

    switch(client, KARIN)
    assert read_supplied() == ("klubbslag-i-norr", [client.get("/demonstration/kod").text])

    for email in (HELENA, KARIN):
        db_session.execute(update(Totp).values(created_at=accounts.find_user_by_email(db_session, email).created_at))
        take_over(db_session, email, "app")
        assert read_supplied() == ("", [])


def test_a_trial_of_ones_own_has_only_the_offices_mail(app, office, saved, new_client, sign_in):
    assert list_answering(app, office, saved) == {"sent_mail"}
    assert MAIL in [link.get("href") for link in office.get("/oversikt").tree.iter("a")]
    assert new_client().get(MAIL).location.startswith("/logga-in")
    for role in (Role.CHAIR, Role.AUDITOR, Role.APPLICANT):
        client = new_client()
        sign_in(client, role)
        assert list_answering(app, client, saved) == set()


@pytest.mark.parametrize(
    "setting", [{"production": True}, {"smtp_host": "localhost"}, {"proxies": 1}, {"base_url": "http://klubba.example"}]
)
def test_the_office_of_a_server_reads_no_mail(app, office, saved, configure, setting):
    configure(**setting)

    assert list_answering(app, office, saved) == set()


def test_the_office_reads_no_mail_from_another_machine(office):
    assert office.get(MAIL).status_code == 200
    assert office.get(MAIL, environ_overrides={"REMOTE_ADDR": "192.0.2.7"}).status_code == 404
    assert office.get(MAIL, headers={"X-Forwarded-For": "192.0.2.7"}).status_code == 404


def test_a_message_has_its_text_as_text_its_links_and_its_files(office, saved):
    main = next(office.get(f"{MAIL}/{saved.id}").tree.iter("main"))
    links = {link.text: link.get("href") for link in main.iter("a")}

    assert "<b>Hej</b>" in "".join(main.itertext())
    assert links[LINK] == LINK
    assert office.get(links["Åtgärd.txt"]).data == b"text"
    assert office.get(links["Kalenderinbjudan"]).text == saved.calendar
    assert [office.get(f"{MAIL}/{saved.id}/bilaga/{number}").status_code for number in (0, 2)] == [404, 404]


@pytest.mark.both_databases
def test_the_list_has_all_saved_mail_and_none_that_was_really_sent(office, db_session):
    sent, *kept = (queue(db_session) for _ in range(52))
    outbox.mark_sent(sent)
    for message in kept:
        outbox.mark_sent(message, saved_as_file=True)

    first = office.get(MAIL)
    second = office.get(first.tree.find(".//a[@rel='next']").get("href"))

    links = [link.get("href") for page in (first, second) for link in page.tree.findall(".//tbody//a")]
    assert links == [f"{MAIL}/{message.id}" for message in reversed(kept)]
    assert office.get(f"{MAIL}/{sent.id}").status_code == 404
