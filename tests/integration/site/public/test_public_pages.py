"""From the start page and from a notice to the decision, for everybody (rules O5, K20, GDPR)."""

from app.association.organisation.models import Setting
from app.decisions.notice_board import queries as notice_board
from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain.findings import Kind
from app.funding.rulings.queries import open_data as grants
from app.kernel.core import clock as now
from app.kernel.core.actor import Role
from app.kernel.http.ui import long_date
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services import drafts, signatures
from tests.factories import cycle
from tests.factories.people import PASSWORD
from tests.integration.funding.rulings.test_revisions import FULL_GRANT, record_later_paragraph, revise
from tests.support.second_factor import build_signing_credentials

HEADLINE = "Vägen vidare får 600\u00a0000\u00a0kr"
GRANTS = ("/beviljade-insatser", "/beviljade-insatser.json", "/beviljade-insatser.csv")


def main_links(page):
    return {a.get("href"): " ".join(a.itertext()) for a in page.tree.find(".//main").iter("a")}


def normalize_spaces(text):
    """Return a text with ordinary spaces."""
    return " ".join(text.split())


def notice_url(session, meeting):
    return f"/anslagstavla/{notice_board.list_meeting_postings(session, meeting.id)[0].id}"


def decision_url(granted):
    return f"/beslut/{granted.decided_on}/{granted.paragraph_label.removeprefix('§ ')}"


def test_the_start_page_leads_to_a_published_decision_in_one_click(client, granted, publish):
    publish()

    for address in ("/", "/beslut", f"/beslut/{granted.decided_on.year}"):
        links = main_links(client.get(address))
        assert links[decision_url(granted)] == HEADLINE, address


def test_grant_links_to_its_paragraph_and_the_404_page_has_the_menu(client, granted, publish):
    publish()

    assert granted.paragraph_label in main_links(client.get("/beviljade-insatser")).values()
    assert 'href="/anslagstavla"' in client.get("/finns-inte").text


def test_in_a_new_year_the_list_is_last_years_until_something_is_decided(client, granted, publish, clock):
    publish()
    clock.stop(f"{granted.decided_on.year + 1}-01-05T12:00")

    assert decision_url(granted) in main_links(client.get("/beslut"))


def test_a_notice_leads_to_its_published_decision_in_one_click(client, db_session, granted, meeting, publish):
    publish()
    notice = notice_url(db_session, meeting)

    assert main_links(client.get(notice))[decision_url(granted)] == HEADLINE
    minutes = f"/protokoll/{meeting.day.year}/{meeting.day}"
    assert main_links(client.get("/anslagstavla"))[minutes] == "Läs protokollet"
    assert client.get(minutes).status_code == 200


def test_rule_k20_decision_page_shows_the_decision_and_how_to_appeal(
    client, db_session, world, granted, meeting, publish
):
    court = "Förvaltningsrätten i Umeå\nBox 193\n901 05 Umeå"
    db_session.add(Setting(name="appeal_court", value=court, changed_at=now.now()))
    publish()
    assert "sista dag är inte bestämd" in client.get(decision_url(granted)).words
    cycle.post_at_members(db_session, world, meeting)
    last_day = notice_board.list_public_appeal_periods(db_session, [meeting.id])[0].period.last_day

    page = client.get(decision_url(granted))

    words = normalize_spaces(page.words)
    assert normalize_spaces(page.heading) == normalize_spaces(HEADLINE)
    for expected in (
        f"den {long_date(meeting.held_on)}, {granted.paragraph_label}.",
        "Styrelsen beslutar: att bevilja Medlefors folkhögskola medfinansiering",
        "Överklagandet skickas till Förvaltningsrätten i Umeå, Box 193, 901 05 Umeå.",
        "Den som är medlem i en kommun eller region",
        f"senast {long_date(last_day)}",
    ):
        assert expected in words, expected
    anchor = f"#p-{granted.paragraph_label.removeprefix('§ ')}"
    assert f"/protokoll/{meeting.day.year}/{meeting.day}{anchor}" in main_links(page)


def test_only_the_grant_is_public_between_announcement_and_publication(client, db_session, granted, meeting):
    url = decision_url(granted)

    start, page = client.get("/"), client.get(url)

    assert main_links(start)[url] == HEADLINE
    assert "Protokollet är inte publicerat här." in page.words
    assert "att bevilja" not in page.words
    assert "Förslag" not in page.words
    assert not [link for link in main_links(page) if link.startswith("/protokoll/")]
    assert client.get(f"/beslut/{meeting.day}/1").status_code == 404
    notice = client.get(notice_url(db_session, meeting))
    assert main_links(notice)[url] == HEADLINE


def test_rule_o5_nothing_is_public_before_everybody_has_signed(client, db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)

    assert "Inga beslut är publicerade än." in client.get("/").words
    assert "är publicerade än" in client.get("/beslut").words
    for place in range(1, 9):
        assert client.get(f"/beslut/{meeting.day}/{place}").status_code == 404
    assert client.get("/beslut/2015").status_code == 404


def test_rule_gdpr_masked_name_appears_on_no_public_page(client, db_session, granted, publish):
    publish(place=4, part="", text="Vägen vidare", kind=Kind.PERSONAL_DATA)

    for url in ("/", "/beslut", decision_url(granted), *GRANTS):
        page = client.get(url)
        assert page.status_code == 200
        assert "Vägen vidare" not in page.text, url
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


def test_rule_gdpr_masked_amount_appears_on_no_public_page(client, granted, publish):
    publish(place=4, part="", text="600 000", kind=Kind.PERSONAL_DATA)

    for url in ("/", decision_url(granted), *GRANTS):
        assert "600000" not in "".join(client.get(url).text.split()), url
    assert "uppgifter i paragrafen är maskade" in client.get(GRANTS[0]).words
    assert client.get(GRANTS[1]).json["grants"][0]["amountAwarded"] is None


def test_a_line_says_that_its_paragraph_is_corrected(client, db_session, world, granted, meeting, publish):
    correction = CorrectionRequest.of("Ansökan om medfinansiering", "Ansökan om medel", "Fel rubrik.")
    correction_args = {
        "actor": world.actor(world.chair, Role.CHAIR),
        "meeting": meeting,
        "number": int(granted.paragraph_label.removeprefix("§ ")),
        "request": correction,
    }
    sha256 = drafts.prepare_correction(db_session, **correction_args).sha256
    credentials = build_signing_credentials(db_session, world.chair, PASSWORD)
    signatures.sign_correction(db_session, **correction_args, sha256=sha256, credentials=credentials)
    publish()

    assert client.get("/beslut").words.count("Paragrafen har rättats") == 1


def test_unpublished_decision_leaves_every_list_and_returns_410(client, db_session, world, granted, meeting, publish):
    publish()
    public_minutes.unpublish_meeting(
        db_session, actor=cycle.office(world), meeting_id=meeting.id, reason="Fel uppgifter."
    )
    db_session.flush()

    for url in ("/", "/beslut", notice_url(db_session, meeting)):
        page = client.get(url)
        assert "Vägen vidare" not in page.words, url
        assert decision_url(granted) not in main_links(page), url
    assert client.get(decision_url(granted), follow_redirects=True).status_code == 410


def test_removed_notice_redirects_to_the_minutes(client, db_session, world, meeting, publish, clock):
    cycle.post_at_members(db_session, world, meeting)
    notice = notice_url(db_session, meeting)
    publish()
    clock.stop("2017-06-01T12:00")

    assert client.get(notice).location == f"/protokoll/{meeting.day.year}/{meeting.day}"


def test_a_grant_that_is_announced_is_found_by_the_search(client, granted):
    assert client.get("/").tree.find(".//main//form[@role='search']").get("action") == "/sok"
    assert decision_url(granted) in client.get("/sok?q=vägen vidare").text
    assert "Inget hittades" in client.get("/sok?q=vägen tillbaka").words
