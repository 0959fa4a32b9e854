"""From the start page and from a notice to the decision, for everybody (rules O5, K20, GDPR)."""

from __future__ import annotations

from app.association.organisation.models import Setting
from app.decisions.notice_board import queries as notice_board
from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain import Kind
from app.funding.rulings.queries import open_data as grants
from app.kernel.core import clock as now
from app.kernel.core.actor import Role
from app.kernel.http.ui import full_date, long_date
from app.meetings.corrections import services as corrections
from app.meetings.corrections.domain import CorrectionRequest
from tests.factories import cycle
from tests.factories.people import PASSWORD
from tests.integration.funding.rulings.test_revisions import (
    FULL_GRANT,
    record_later_paragraph,
    revise,
)
from tests.support.second_factor import strong

GOT = "Vägen vidare får 600\u00a0000\u00a0kr"
GRANTS = ("/beviljade-insatser", "/beviljade-insatser.json", "/beviljade-insatser.csv")


def main_links(page):
    return {a.get("href"): " ".join(a.itertext()) for a in page.tree.find(".//main").iter("a")}


def plain(text):
    """Return a text with ordinary spaces."""
    return " ".join(text.split())


def notice_of(session, meeting):
    return f"/anslagstavla/{notice_board.list_meeting_postings(session, meeting.id)[0].id}"


def decision_address(granted):
    return f"/beslut/{granted.decided_on}/{granted.paragraph_label.removeprefix('§ ')}"


def test_the_start_page_leads_to_a_published_decision_in_one_click(client, granted, publish):
    publish()

    for address in ("/", "/beslut", f"/beslut/{granted.decided_on.year}"):
        links = main_links(client.get(address))
        assert links[decision_address(granted)] == GOT, address


def test_what_is_granted_leads_to_its_paragraph_and_a_wrong_address_to_the_menu(
    client, granted, publish
):
    publish()

    assert granted.paragraph_label in main_links(client.get("/beviljade-insatser")).values()
    assert 'href="/anslagstavla"' in client.get("/finns-inte").text


def test_in_a_new_year_the_list_is_last_years_until_something_is_decided(
    client, granted, publish, clock
):
    publish()
    clock.stop(f"{granted.decided_on.year + 1}-01-05T12:00")

    assert decision_address(granted) in main_links(client.get("/beslut"))


def test_a_notice_leads_to_its_published_decision_in_one_click(
    client, db_session, granted, meeting, publish
):
    publish()
    notice = notice_of(db_session, meeting)

    assert main_links(client.get(notice))[decision_address(granted)] == GOT
    minutes = f"/protokoll/{meeting.day.year}/{meeting.day}"
    assert main_links(client.get("/anslagstavla"))[minutes] == "Läs protokollet"
    assert client.get(minutes).status_code == 200


def test_rule_k20_the_decision_tells_what_it_says_and_how_it_is_appealed(
    client, db_session, world, granted, meeting, publish
):
    court = "Förvaltningsrätten i Umeå\nBox 193\n901 05 Umeå"
    db_session.add(Setting(name="appeal_court", value=court, changed_at=now.now()))
    publish()
    assert "sista dag är inte bestämd" in client.get(decision_address(granted)).words
    cycle.post_at_members(db_session, world, meeting)
    last_day = notice_board.list_public_appeal_periods(db_session, [meeting.id])[0].period.last_day

    page = client.get(decision_address(granted))

    words = plain(page.words)
    assert plain(page.heading) == plain(GOT)
    for told in (
        f"den {long_date(meeting.held_on)}, {granted.paragraph_label}.",
        "Samordningsförbundet beslutar: att bevilja Medlefors folkhögskola medfinansiering",
        "Överklagandet skickas till Förvaltningsrätten i Umeå, Box 193, 901 05 Umeå.",
        "Den som är medlem (invånare) i en kommun eller region",
        f"senast {full_date(last_day)}",
    ):
        assert told in words, told
    anchor = f"#p-{granted.paragraph_label.removeprefix('§ ')}"
    assert f"/protokoll/{meeting.day.year}/{meeting.day}{anchor}" in main_links(page)


def test_a_grant_is_told_of_as_soon_as_it_is_announced_and_nothing_else(
    client, db_session, granted, meeting
):
    address = decision_address(granted)

    start, page = client.get("/"), client.get(address)

    assert main_links(start)[address] == GOT
    assert "Protokollet är inte publicerat här." in page.words
    assert "att bevilja" not in page.words
    assert "Förslag" not in page.words
    assert not [link for link in main_links(page) if link.startswith("/protokoll/")]
    assert client.get(f"/beslut/{meeting.day}/1").status_code == 404
    notice = client.get(notice_of(db_session, meeting))
    assert main_links(notice)[address] == GOT


def test_rule_o5_nothing_is_told_before_everybody_has_signed(client, db_session, world):
    meeting, _ = cycle.frozen(db_session, world)

    assert "Inga beslut är publicerade än." in client.get("/").words
    assert "är publicerade än" in client.get("/beslut").words
    for place in range(1, 9):
        assert client.get(f"/beslut/{meeting.day}/{place}").status_code == 404
    assert client.get("/beslut/2015").status_code == 404


def test_rule_gdpr_what_was_masked_is_told_by_no_other_way(client, db_session, granted, publish):
    publish(place=4, part="", text="Vägen vidare", kind=Kind.PERSONAL_DATA)

    for address in ("/", "/beslut", decision_address(granted), *GRANTS):
        page = client.get(address)
        assert page.status_code == 200
        assert "Vägen vidare" not in page.text, address
    assert grants.get_unnamed_application_ids(db_session) == {granted.id}


def test_rule_gdpr_a_mask_outlasts_a_later_paragraph(db_session, granted, publish):
    publish(place=4, part="", text="Vägen vidare", kind=Kind.PERSONAL_DATA)

    revise(db_session, granted, FULL_GRANT, record_later_paragraph(db_session, granted))

    assert grants.get_unnamed_application_ids(db_session) == {granted.id}


def test_rule_gdpr_a_masked_paragraph_that_still_names_a_grant_keeps_its_summary_back(
    client, db_session, granted, publish
):
    summary = grants.list_public_grants(db_session)[0].summary
    assert summary in client.get(GRANTS[0]).words

    publish(place=4, part="", text="bevilja", kind=Kind.PERSONAL_DATA)

    for address in GRANTS:
        assert "Vägen vidare" in client.get(address).text, address
        assert summary not in client.get(address).text, address


def test_rule_gdpr_a_masked_amount_is_told_by_no_other_way(client, granted, publish):
    publish(place=4, part="", text="600 000", kind=Kind.PERSONAL_DATA)

    for address in ("/", decision_address(granted), *GRANTS):
        assert "600000" not in "".join(client.get(address).text.split()), address
    assert "uppgifter i paragrafen är maskade" in client.get(GRANTS[0]).words
    assert client.get(GRANTS[1]).json["grants"][0]["amountAwarded"] is None


def test_a_line_says_that_its_paragraph_is_corrected(
    client, db_session, world, granted, meeting, publish
):
    wanted = CorrectionRequest.of("Ansökan om medfinansiering", "Ansökan om medel", "Fel rubrik.")
    about = {
        "actor": world.actor(world.chair, Role.CHAIR),
        "meeting": meeting,
        "number": int(granted.paragraph_label.removeprefix("§ ")),
        "wanted": wanted,
    }
    sha256 = corrections.prepare_correction(db_session, **about).sha256
    signed = strong(db_session, world.chair, PASSWORD)
    corrections.sign_correction(db_session, **about, sha256=sha256, strong=signed)
    publish()

    assert client.get("/beslut").words.count("Paragrafen har rättats") == 1


def test_what_was_taken_away_is_gone_from_every_list_and_says_so_itself(
    client, db_session, world, granted, meeting, publish
):
    publish()
    public_minutes.unpublish_meeting(
        db_session, actor=cycle.office(world), meeting_id=meeting.id, reason="Fel uppgifter."
    )
    db_session.flush()

    for address in ("/", "/beslut", notice_of(db_session, meeting)):
        page = client.get(address)
        assert "Vägen vidare" not in page.words, address
        assert decision_address(granted) not in main_links(page), address
    assert client.get(decision_address(granted), follow_redirects=True).status_code == 410


def test_an_old_link_to_a_notice_leads_on_when_it_has_come_down(
    client, db_session, meeting, publish, clock
):
    notice = notice_of(db_session, meeting)
    publish()
    clock.stop("2017-06-01T12:00")

    assert client.get(notice).location == f"/protokoll/{meeting.day.year}/{meeting.day}"


def test_a_grant_that_is_announced_is_found_by_the_search(client, granted):
    assert client.get("/").tree.find(".//main//form[@role='search']").get("action") == "/sok"
    assert decision_address(granted) in client.get("/sok?q=vägen vidare").text
    assert "Inget hittades" in client.get("/sok?q=vägen tillbaka").words
