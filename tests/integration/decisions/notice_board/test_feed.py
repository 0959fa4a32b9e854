"""The public board as an Atom feed (RFC 4287), and what its pages are made of (K17, K18, O5)."""

from datetime import date, datetime
from xml.etree import ElementTree as ET

import pytest

from app.decisions.notice_board import queries
from app.decisions.notice_board.services import postings
from tests.factories import cycle

ATOM = "{http://www.w3.org/2005/Atom}"
FEED = "/anslagstavla/flode.xml"


def fetch_feed(client):
    response = client.get(FEED)
    assert response.status_code == 200
    assert response.mimetype == "application/atom+xml"
    return ET.fromstring(response.data)


def get_text(element, name):
    (child,) = element.findall(f"{ATOM}{name}")
    return child.text


def get_timestamp(element, name="updated"):
    value = get_text(element, name)
    assert value.endswith("Z")
    return datetime.fromisoformat(value)


def map_links(element):
    return {link.get("rel"): link.get("href") for link in element.findall(f"{ATOM}link")}


def test_the_feed_has_everything_that_rfc_4287_asks_for(db_session, world, client, app):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    cycle.create_summoned_meeting(db_session, world, date(2016, 12, 9))
    (posting,) = queries.list_meeting_postings(db_session, meeting.id)
    base = app.extensions["settings"].base_url.rstrip("/")

    feed = fetch_feed(client)
    posted, coming = feed.findall(f"{ATOM}entry")

    assert feed.tag == f"{ATOM}feed"
    assert get_text(feed, "title") == "Anslagstavla, Samordningsförbundet Älvbygden"
    assert get_text(feed.find(f"{ATOM}author"), "name") == "Samordningsförbundet Älvbygden"
    assert map_links(feed) == {"self": f"{base}{FEED}", "alternate": f"{base}/anslagstavla"}
    ids = [get_text(element, "id") for element in (feed, posted, coming)]
    # As release 1 wrote them: readers show an entry with another id as new.
    assert ids[0] == "urn:uuid:78d54e78-d0b9-51e3-82de-ae1f02c6efef"
    assert ids[1] == "urn:uuid:8d54de4f-7835-5a3b-abd6-dce526f3f69a"
    assert ids[2].startswith("urn:uuid:")
    assert len(set(ids)) == 3
    assert get_timestamp(feed) == get_timestamp(posted) == get_timestamp(posted, "published") == posting.posted_at
    assert get_text(posted, "title") == "Styrelsens protokoll den 18 november 2016 är justerat"
    assert map_links(posted) == {"alternate": f"{base}/anslagstavla/{posting.id}"}
    assert "Sista dag för överklagande: måndag 12 december 2016" in get_text(posted, "content")
    assert get_text(coming, "title") == "Styrelsen sammanträder fredag 9 december 2016"
    assert map_links(coming)["alternate"] == f"{base}/anslagstavla#sammantraden"


def test_an_entry_keeps_its_id_and_says_when_it_was_last_changed(db_session, world, client, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    (before,) = fetch_feed(client).findall(f"{ATOM}entry")
    (posting,) = queries.list_meeting_postings(db_session, meeting.id)
    now = clock.move(hours=5)
    postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id)

    (after,) = fetch_feed(client).findall(f"{ATOM}entry")

    assert get_text(before, "id") == get_text(after, "id")
    assert (get_timestamp(after), get_timestamp(fetch_feed(client))) == (now, now)
    assert "Anslaget har inte visats hela tiden." in get_text(after, "content")


def test_a_notice_that_is_down_leaves_the_feed_and_an_empty_board_is_a_whole_feed(db_session, world, client, clock):
    midnight = get_timestamp(fetch_feed(client))
    assert midnight == datetime.fromisoformat("2016-11-20T23:00:00Z")
    cycle.create_attested_minutes(db_session, world)
    assert len(fetch_feed(client).findall(f"{ATOM}entry")) == 1
    clock.stop("2016-12-13T00:00")

    assert fetch_feed(client).findall(f"{ATOM}entry") == []


def test_rule_o5_the_feed_shows_no_draft(db_session, world, client):
    cycle.create_frozen_minutes(db_session, world)
    cycle.create_closed_meeting(db_session, world, date(2016, 12, 9))

    answer = client.get(FEED)

    assert fetch_feed(client).findall(f"{ATOM}entry") == []
    assert "Förlängning av tre insatser" not in answer.text


def test_feed_escapes_user_text(db_session, world, client):
    world.association.name = "Förbundet <script> & ]]>"

    assert get_text(fetch_feed(client), "title") == "Anslagstavla, Förbundet <script> & ]]>"


PICTURES = {"img", "picture", "video", "audio", "iframe", "object", "embed", "canvas", "figure"}


def test_rule_k18_the_board_holds_notices_alone_and_no_pictures(db_session, world, client):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    cycle.create_summoned_meeting(db_session, world, date(2016, 12, 9))
    (posting,) = queries.list_meeting_postings(db_session, meeting.id)

    for address in ("/anslagstavla", f"/anslagstavla/{posting.id}"):
        page = client.get(address)
        main = page.tree.find(".//main")
        assert not {element.tag for element in page.tree.iter()} & PICTURES
        shapes = [element for element in main.iter("svg") if element.get("aria-hidden") != "true"]
        assert shapes == []
    headings = [element.text for element in client.get("/anslagstavla").tree.find(".//main").iter("h2")]
    assert headings == [
        "Justerade protokoll",
        "Kommande sammanträden",
        "Så överklagar du ett beslut",
        "Följ anslagstavlan",
    ]


@pytest.mark.parametrize("inside", [False, True])
def test_rule_k17_the_public_pages_have_no_menu_of_the_office(db_session, world, client, as_user, inside):
    cycle.create_attested_minutes(db_session, world)
    browser = as_user(world.director) if inside else client

    page = browser.get("/anslagstavla")

    hrefs = [a.get("href") for a in page.tree.find(".//header").iter("a")]
    assert "/anslagstavla" in hrefs
    assert not {"/sammantraden", "/diarium", "/forbundet"} & set(hrefs)
    assert ("/oversikt" in hrefs, "/logga-in" in hrefs) == (inside, not inside)
    alternate = [link.get("href") for link in page.tree.iter("link") if link.get("rel") == "alternate"]
    assert alternate == [FEED]
