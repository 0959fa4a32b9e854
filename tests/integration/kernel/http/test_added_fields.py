"""A post from an earlier release's form keeps the values that it does not name."""

from datetime import date

import pytest

from app.kernel.http import merging
from tests.factories import meetings as make

EDIT = "/sammantraden/2017-02-24/andra"
SETTINGS = "/forbundet/installningar"


def post_without(client, path, names, **changes):
    fields = {name: value for name, value in client.get(path).form().items() if name not in names.split()}
    assert client.post(path, data=fields | changes).status_code == 303
    return client.get(path).form()


@pytest.mark.parametrize(("left_out", "stays_remote"), [("known_fields is_remote ends_on", True), ("is_remote", False)])
def test_only_a_form_that_has_a_box_can_untick_it(db_session, world, office, left_out, stays_remote):
    make.create_meeting(
        db_session, world, is_remote=True, digital_link="https://mote.example", ends_on=date(2017, 2, 25)
    )

    saved = post_without(office, EDIT, left_out, place="Kvarnen")

    assert ("is_remote" in saved, saved["ends_on"], saved["place"]) == (stays_remote, "2017-02-25", "Kvarnen")


def test_a_member_keeps_its_first_day(office):
    path = "/forbundet/medlemmar/1"
    post_without(office, path, "", joined_on="2010-01-01")

    assert post_without(office, path, "known_fields joined_on")["joined_on"] == "2010-01-01"


def test_settings_are_cleared_only_by_a_release_that_had_them(office):
    post_without(office, SETTINGS, "", papers_by_link="y", move_percent="17")

    first = post_without(office, SETTINGS, "known_fields appeal_court papers_by_link move_percent")
    second = post_without(office, SETTINGS, "known_fields papers_by_link")

    assert (first["papers_by_link"], first["move_percent"], second.get("papers_by_link")) == ("y", "17", None)


@pytest.mark.parametrize(("page_had_the_box", "stays_remote"), [(True, False), (False, True)])
def test_an_old_pages_token_shows_whether_it_had_the_box(db_session, world, office, page_had_the_box, stays_remote):
    meeting = make.create_meeting(db_session, world, is_remote=True, digital_link="https://mote.example")
    number, _, pairs = office.get(EDIT).form()["version"].partition(" ")
    # 1.1.0 had the box but not ``known_fields``; 1.0.0 had neither.
    unknown = ["known_fields"] if page_had_the_box else ["known_fields", "is_remote"]
    prefixes = tuple(merging.serialize({name: ""}) for name in unknown)
    old_pairs = ".".join(pair for pair in pairs.split(".") if not pair.startswith(prefixes))

    post_without(office, EDIT, "known_fields is_remote", version=f"{number} {old_pairs}")

    db_session.refresh(meeting)
    assert meeting.is_remote is stays_remote
