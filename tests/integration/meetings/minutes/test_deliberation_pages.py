"""The pages for recording motions, propositions, ballots, dissents and statements."""

from typing import Any

from sqlalchemy.orm import Session

from app.meetings.minutes.domain.facts import Deliberation
from app.meetings.minutes.domain.terms import ChangeKind, Choice
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories.minutes import SeedMeeting, add_change, seed_minutes_closed
from tests.support.html_client import HtmlClient, Page
from tests.support.paragraphs import page_of

PARAGRAPH_URL = "/sammantraden/2016-11-18/protokoll/skriv/6"
APPROVED = "proposal-rejection"
STATEMENT_BUDGET = 24


def get_deliberation(seed_meeting: SeedMeeting, place: int = 6) -> Deliberation:
    return seed_meeting.facts.at(place).deliberation


def submit_form(browser: HtmlClient, path: str, **values: Any) -> Page:
    """Fill in the form of a page and send it."""
    form = browser.get(f"{PARAGRAPH_URL}/{path}").form()
    return browser.post(f"{PARAGRAPH_URL}/{path}", data=form | values)


def test_paragraph_page_links_to_every_deliberation_form(office: HtmlClient) -> None:
    page = office.get(page_of(PARAGRAPH_URL))
    for path in ("yrkande", "proposition", "omrostning", "reservation", "yttrande", "deltar-inte"):
        assert f'href="{PARAGRAPH_URL}/{path}"' in page.text
        assert office.get(f"{PARAGRAPH_URL}/{path}").status_code == 200


def test_a_motion_is_written_shown_changed_moved_and_removed(office: HtmlClient, opened: SeedMeeting) -> None:
    karin, goran = opened.attendee("karin"), opened.attendee("goran")
    done = submit_form(office, "yrkande", movers=[karin], kind="approval", do="more")
    assert done.location.endswith("/6/yrkande")
    values = {"movers": [karin, goran], "kind": "amendment", "parts": [1], "text": "beloppet halveras"}
    done = submit_form(office, "yrkande", do="save", **values)
    assert done.location.endswith("/skriv?oppen=6#hande")
    page = office.get(page_of(PARAGRAPH_URL))
    assert "Karin Wallmark yrkar bifall till förslaget." in page.words
    assert "Karin Wallmark och Göran Lidgren yrkar att beloppet halveras." in page.words
    assert "Det framgår inte att ordföranden ställde proposition på" in page.words
    first, second = (motion.id for motion in get_deliberation(opened).motions)
    office.post(f"{PARAGRAPH_URL}/yrkande/{second}/flytta", data={"do": "up"})
    office.post(f"{PARAGRAPH_URL}/yrkande/{first}/flytta", data={"do": "up"})
    office.post(f"{PARAGRAPH_URL}/yrkande/{first}/flytta", data={"do": "down"})
    assert [motion.id for motion in get_deliberation(opened).motions] == [second, first]
    submit_form(office, f"yrkande/{second}", withdrawn="y")
    assert "återtar sitt gemensamma yrkande om ändring: beloppet halveras." in office.get(page_of(PARAGRAPH_URL)).words
    page = office.get(f"{PARAGRAPH_URL}/yrkande/{first}")
    assert "Ändra yrkandet" in page.words
    gone = office.post(f"{PARAGRAPH_URL}/yrkande/{first}/ta-bort")
    assert gone.location.endswith("#hande")
    assert [motion.id for motion in get_deliberation(opened).motions] == [second]
    assert office.get(f"{PARAGRAPH_URL}/yrkande/{first}").status_code == 404
    assert "tog bort ett yrkande" in office.get(page_of(PARAGRAPH_URL)).words


def test_invalid_motion_shows_a_field_error_and_keeps_the_input(office: HtmlClient) -> None:
    page = submit_form(office, "yrkande", text="beloppet halveras")
    assert page.status_code == 422
    assert "Välj vad som yrkas." in page.words
    assert page.value("text") == "beloppet halveras"
    page = submit_form(office, "yrkande", kind="rejection")
    assert "Välj vem eller vilka som yrkar." in page.words


def test_concurrent_motion_edits_show_both_texts(
    office: HtmlClient, new_client: Any, sign_in: Any, opened: SeedMeeting
) -> None:
    values = {"movers": [opened.attendee("karin")], "kind": "amendment", "parts": [1]}
    submit_form(office, "yrkande", text="beloppet halveras", **values)
    path = f"{PARAGRAPH_URL}/yrkande/{get_deliberation(opened).motions[0].id}"
    chair = new_client()
    sign_in(chair, opened.user("ingrid"))
    office_form, chair_form = office.get(path).form(), chair.get(path).form()
    assert chair.post(path, data=chair_form | {"text": "beloppet sänks"}).status_code == 303
    page = office.post(path, data=office_form | {"text": "beloppet tredubblas"})
    assert page.status_code == 409
    assert "beloppet sänks" in page.words
    assert "beloppet tredubblas" in page.words
    settled = page.form()
    assert office.post(path, data=settled).status_code == 303
    assert get_deliberation(opened).motions[0].text == "beloppet tredubblas"


def test_a_motion_that_somebody_removed_while_it_was_changed_is_not_lost(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    values = {"movers": [opened.attendee("karin")], "kind": "amendment", "parts": [1]}
    submit_form(office, "yrkande", text="beloppet halveras", **values)
    path = f"{PARAGRAPH_URL}/yrkande/{get_deliberation(opened).motions[0].id}"
    form = office.get(path).form()
    office.post(f"{path}/ta-bort")
    assert office.post(path, data=form | {"text": "beloppet sänks"}).status_code == 303
    assert get_deliberation(opened).motions[0].text == "beloppet sänks"


def build_vote_fields(seed_meeting: SeedMeeting, **choices: str) -> dict[str, str]:
    """Return the vote form fields, indexed in the order of the serving members."""
    keys = [service.person.id for service in _list_serving(seed_meeting)]
    return {f"votes-{keys.index(seed_meeting.attendee(key))}-choice": word for key, word in choices.items()}


def _list_serving(seed_meeting: SeedMeeting) -> Any:
    return seed_meeting.facts.table.serving(6)


def test_a_ballot_is_called_with_everybody_and_all_yes_works_without_script(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    form = office.get(f"{PARAGRAPH_URL}/omrostning").form()
    assert form["sides"] == APPROVED
    page = office.post(f"{PARAGRAPH_URL}/omrostning", data=form | {"do": "all_yes", "no_means": "avslag"})
    assert page.value("no_means") == "avslag"
    assert "5 ja, 0 nej, 0 avstår, 0 utan röst" in page.words
    filled = page.form() | build_vote_fields(opened, goran="nej", karin="avstår") | {"do": "save"}
    done = office.post(f"{PARAGRAPH_URL}/omrostning", data=filled)
    assert done.location.endswith("/skriv?oppen=6#hande")
    (ballot,) = get_deliberation(opened).ballots
    assert dict(ballot.votes)[opened.attendee("karin")] is Choice.ABSTAINS
    words = office.get(page_of(PARAGRAPH_URL)).words
    assert "Resultat: 3 ja, 1 nej, 1 avstår. Styrelsen har därmed beslutat" in words
    page = office.get(f"{PARAGRAPH_URL}/omrostning/{ballot.id}")
    assert "Ändra omröstningen" in page.words
    assert page.form()[next(iter(build_vote_fields(opened, goran="nej")))] == "nej"


def test_ballot_conflict_lists_the_votes_by_name(office: HtmlClient, opened: SeedMeeting) -> None:
    submit_form(office, "omrostning", **build_vote_fields(opened, ingrid="ja"), do="save")
    path = f"{PARAGRAPH_URL}/omrostning/{get_deliberation(opened).ballots[0].id}"
    stale_form = office.get(path).form() | {"do": "save"}
    office.post(path, data=stale_form | build_vote_fields(opened, ingrid="ja", karin="ja"))
    assert office.post(path, data=stale_form | {"no_means": "återremiss"}).status_code == 409
    ballot = get_deliberation(opened).ballots[0]
    assert (ballot.no_means, len(ballot.votes)) == ("", 2)
    page = office.post(path, data=stale_form | build_vote_fields(opened, ingrid="ja", karin="nej"))
    headings = [heading.text for heading in page.tree.findall(".//section/h2")]
    assert headings == ["Omröstning"]
    assert "Karin Wallmark ja" in page.words


def test_rule_f14_a_tie_asks_for_the_casting_vote(office: HtmlClient, opened: SeedMeeting) -> None:
    form = office.get(f"{PARAGRAPH_URL}/omrostning").form()
    marked = build_vote_fields(opened, ingrid="ja", karin="ja", goran="nej", anneli="nej", osten="avstår")
    done = office.post(f"{PARAGRAPH_URL}/omrostning", data=form | marked | {"do": "save"})
    row = get_deliberation(opened).ballots[0]
    assert done.location.endswith(f"/omrostning/{row.id}#avgors")
    page = office.get(f"{PARAGRAPH_URL}/omrostning/{row.id}")
    assert "Röstetalet är lika, 2 mot 2. Ordföranden avgör." in page.words
    assert "Omröstningen slutade lika. Ange ordförandens utslagsröst." in office.get(page_of(PARAGRAPH_URL)).words
    done = office.post(f"{PARAGRAPH_URL}/omrostning/{row.id}", data=page.form() | {"casting": "nej"})
    assert done.location.endswith("#hande")
    assert get_deliberation(opened).ballots[0].casting is Choice.NO


def test_rule_k1_a_chair_who_abstains_at_a_tie_is_asked_again(office: HtmlClient, opened: SeedMeeting) -> None:
    form = office.get(f"{PARAGRAPH_URL}/omrostning").form()
    marked = build_vote_fields(opened, ingrid="avstår", karin="ja", goran="nej")
    page = office.post(f"{PARAGRAPH_URL}/omrostning", data=form | marked)
    assert page.status_code == 422
    assert "Ordföranden kan inte avstå när röstetalet är lika." in page.words
    assert page.form()[next(iter(build_vote_fields(opened, ingrid="avstår")))] == "avstår"


def test_rule_open_the_law_is_shown_on_a_secret_ballot_and_before_locking(office: HtmlClient) -> None:
    law, lock = "5 kap. 54 §", "/sammantraden/2016-11-18/las"
    pages = {
        way: office.get(f"{PARAGRAPH_URL}/omrostning?slag={way}") for way in ("oppen", "sluten", "val", "oppet-val")
    }
    assert [way for way, page in pages.items() if law in page.words] == ["sluten", "val"]
    assert law not in office.get(lock).words

    assert submit_form(office, "omrostning?slag=sluten", yes_count="3", no_count="1", do="save").status_code == 303

    assert law in office.get(lock).words


def test_a_secret_ballot_has_counts_only(office: HtmlClient, opened: SeedMeeting) -> None:
    path = "omrostning?slag=sluten"
    page = submit_form(office, path, yes_count="9", no_count="1", abstain_count="-1")
    assert "Antalet kan inte vara negativt." in page.words
    page = submit_form(office, path, yes_count="9", no_count="1")
    assert "Högst 5 kan ha röstat." in page.words
    assert submit_form(office, path, yes_count="3", no_count="1", do="save").status_code == 303
    row = get_deliberation(opened).ballots[0]
    assert (row.secret, row.yes_count, row.votes) == (True, 3, ())
    assert office.get(f"{PARAGRAPH_URL}/omrostning/{row.id}").value("yes_count") == "3"
    other = office.get(f"{PARAGRAPH_URL}/omrostning/{row.id}?slag=oppen")
    assert "Ingrid Sandahl" in other.words
    assert office.get(f"{PARAGRAPH_URL}/omrostning?slag=annat").status_code == 200


def test_rule_f14_an_election_asks_whom_the_lot_fell_on(office: HtmlClient, opened: SeedMeeting) -> None:
    path = f"{PARAGRAPH_URL}/omrostning?slag=val"
    form = office.get(path).form()
    page = office.post(path, data=form | {"do": "add", "candidates-0-name": "Karin Wallmark"})
    assert page.value("candidates-0-name") == "Karin Wallmark"
    assert page.value("candidates-5-name") == ""
    rows = {"candidates-0-votes": "2", "candidates-1-name": "Göran Lidgren"}
    rows |= {"candidates-1-votes": "2", "abstain_count": "1"}
    response = office.post(path, data=page.form() | rows | {"do": "save"})
    assert response.location.endswith("#avgors")
    row = get_deliberation(opened).ballots[0]
    page = office.get(f"{PARAGRAPH_URL}/omrostning/{row.id}")
    assert "Rösterna är lika för Karin Wallmark och Göran Lidgren. Lotten avgör." in page.words
    office.post(f"{PARAGRAPH_URL}/omrostning/{row.id}", data=page.form() | {"lot_fell_on": "Göran Lidgren"})
    assert "genom lottning, som utfaller på Göran Lidgren." in office.get(page_of(PARAGRAPH_URL)).words
    assert "Valet sker genom öppen" not in office.get(page_of(PARAGRAPH_URL)).words
    open_election_form = office.get(f"{PARAGRAPH_URL}/omrostning?slag=oppet-val").form() | {
        "candidates-0-name": "Karin Wallmark",
        "candidates-0-votes": "3",
    }
    office.post(f"{PARAGRAPH_URL}/omrostning?slag=oppet-val", data=open_election_form | {"do": "save"})
    assert "Valet sker genom öppen omröstning." in office.get(page_of(PARAGRAPH_URL)).words


def test_rule_k2_a_dissent_is_for_ones_own_motion(office: HtmlClient, opened: SeedMeeting) -> None:
    karin = opened.attendee("karin")
    submit_form(office, "yrkande", movers=[karin], kind="rejection")
    motion = get_deliberation(opened).motions[0]
    values = {"person": karin, "motion": motion.id}
    assert submit_form(office, "reservation", **values).status_code == 303
    words = office.get(page_of(PARAGRAPH_URL)).words
    assert "reserverar sig mot beslutet till förmån för sitt eget yrkande." in words
    row = get_deliberation(opened).dissents[0]
    submit_form(office, f"reservation/{row.id}", motivation="För dyrt.")
    assert "Motivering till reservationen: För dyrt." in office.get(page_of(PARAGRAPH_URL)).words
    page = submit_form(office, "reservation", person=karin, notified_at="10:30")
    assert "Personen har redan reserverat sig" in page.words
    page = submit_form(office, "reservation", person=opened.attendee("helena"), notified_at="10:30")
    assert page.status_code == 422


def test_stale_non_participation_form_does_not_overwrite(office: HtmlClient, opened: SeedMeeting) -> None:
    stale_form = office.get(f"{PARAGRAPH_URL}/deltar-inte").form()
    submit_form(office, "deltar-inte", people=[opened.attendee("karin")])
    response = office.post(f"{PARAGRAPH_URL}/deltar-inte", data=stale_form | {"people": opened.attendee("ingrid")})
    assert response.status_code == 422
    assert set(get_deliberation(opened).not_taking_part) == {opened.attendee("karin")}


def test_duplicate_statement_needs_confirmation(office: HtmlClient, opened: SeedMeeting) -> None:
    fields = {"person": 0, "text": "Frågan återkommer.", "kind": "note"}
    assert submit_form(office, "yttrande", **fields | {"text": ""}).status_code == 422
    submit_form(office, "yttrande", **fields)
    assert "nyss sparat samma uppgifter" in submit_form(office, "yttrande", **fields).words
    assert len(get_deliberation(opened).statements) == 1
    submit_form(office, "yttrande", **fields)
    submit_form(office, "yttrande", **fields | {"text": "En annan."})
    assert len(get_deliberation(opened).statements) == 3


def test_statements_and_non_participation_are_recorded(office: HtmlClient, opened: SeedMeeting) -> None:
    helena, karin = opened.attendee("helena"), opened.attendee("karin")
    submit_form(office, "yttrande", person=helena, text="Bilaga 7", kind="particular")
    submit_form(office, "yttrande", person=0, text="Frågan återkommer.", kind="note")
    submit_form(office, "deltar-inte", people=[karin])
    words = office.get(page_of(PARAGRAPH_URL)).words
    assert "Helena Rosvall lämnar ett särskilt yttrande, bilaga 7." in words
    assert "Protokollsanteckning: Frågan återkommer." in words
    assert "Karin Wallmark deltar inte i beslutet." in words
    row = get_deliberation(opened).statements[1]
    submit_form(office, f"yttrande/{row.id}", text="Frågan kommer åter.")
    assert "Deltar inte i beslutet: Karin Wallmark." in office.get(f"{PARAGRAPH_URL}/omrostning").words
    page = submit_form(office, "reservation", person=karin, notified_at="10:30")
    assert page.status_code == 422
    add_change(opened, "karin", ChangeKind.ABSENT, 62, last=62)
    opened.session.commit()
    assert office.get(f"{PARAGRAPH_URL}/deltar-inte").status_code == 200
    assert "har markeringen Deltar inte i beslutet men tjänstgör inte" in office.get(page_of(PARAGRAPH_URL)).words


def test_member_who_voted_cannot_be_marked_as_not_taking_part(office: HtmlClient, opened: SeedMeeting) -> None:
    form = office.get(f"{PARAGRAPH_URL}/omrostning").form()
    office.post(f"{PARAGRAPH_URL}/omrostning", data=form | build_vote_fields(opened, karin="ja") | {"do": "save"})
    page = submit_form(office, "deltar-inte", people=[opened.attendee("karin")])
    assert page.status_code == 422
    assert "Karin Wallmark har röstat vid den här paragrafen." in page.words


def test_the_form_follows_its_paragraph_when_the_order_has_changed(office: HtmlClient, opened: SeedMeeting) -> None:
    form = office.get(f"{PARAGRAPH_URL}/yrkande").form()
    office.post(f"{PARAGRAPH_URL}/flytta", data={"do": "up"})
    form |= {"movers": [opened.attendee("karin")], "kind": "rejection"}
    done = office.post(f"{PARAGRAPH_URL}/yrkande", data=form)
    assert done.location.endswith("/skriv?oppen=5#hande")
    assert get_deliberation(opened, 5).motions


def test_without_anybody_who_serves_the_pages_say_so(office: HtmlClient, opened: SeedMeeting) -> None:
    for key in ("ingrid", "osten", "karin", "goran", "anneli"):
        add_change(opened, key, ChangeKind.ABSENT, 62, last=62)
    opened.session.commit()
    assert "Ingen tjänstgör vid paragrafen." in office.get(f"{PARAGRAPH_URL}/omrostning").words
    assert "Ingen tjänstgör vid paragrafen." in office.get(f"{PARAGRAPH_URL}/deltar-inte").words


def test_unknown_urls_are_not_found_and_frozen_minutes_are_refused(
    client: HtmlClient, sign_in: Any, db_session: Session
) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    sign_in(client, seed_meeting.user("helena"))
    for path in ("/yrkande/99999", "/omrostning/99999", "/../99/yrkande"):
        assert client.get(f"{PARAGRAPH_URL}{path}").status_code == 404
    assert client.get("/sammantraden/2016-11-18/protokoll/skriv/99/yrkande").status_code == 404
    minutes_lock.freeze_minutes(
        db_session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        version=minutes_lock.compute_fingerprint(db_session, seed_meeting.facts),
    )
    db_session.commit()
    page = client.get(f"{PARAGRAPH_URL}/yrkande")
    assert page.status_code == 422
    assert "Protokollet kan inte ändras nu." in page.words


def test_a_member_of_the_board_does_not_write(client: HtmlClient, sign_in: Any, opened: SeedMeeting) -> None:
    sign_in(client, opened.user("karin"))
    assert client.get(f"{PARAGRAPH_URL}/omrostning").status_code in {403, 404}


def test_minutes_page_shows_the_deliberation_in_order(office: HtmlClient, opened: SeedMeeting) -> None:
    karin = opened.attendee("karin")
    submit_form(office, "yrkande", movers=[karin], kind="rejection")
    submit_form(office, "proposition", finding=APPROVED)
    form = office.get(f"{PARAGRAPH_URL}/omrostning").form()
    marked = build_vote_fields(opened, ingrid="ja", osten="ja", anneli="ja", karin="nej", goran="avstår")
    office.post(f"{PARAGRAPH_URL}/omrostning", data=form | marked | {"do": "save"})
    submit_form(office, "reservation", person=karin, motion=get_deliberation(opened).motions[0].id, notified_at="10:30")
    submit_form(office, "yttrande", person=karin, text="Bilaga 9", kind="particular")
    words = office.get("/sammantraden/2016-11-18/protokoll").words
    places = [
        words.index(text)
        for text in (
            "Karin Wallmark yrkar avslag.",
            "Ordföranden ställer proposition på bifall respektive avslag",
            "Votering begärs och verkställs. Ja-röst innebär bifall till förslaget; nej-röst",
            "Göran Lidgren Arbetsförmedlingen Avstår",
            "Resultat: 3 ja, 1 nej, 1 avstår. Styrelsen har därmed beslutat att bifalla förslaget.",
            "Karin Wallmark reserverar sig mot beslutet till förmån för sitt eget yrkande.",
            "Göran Lidgren avstår från att rösta.",
            "Karin Wallmark lämnar ett särskilt yttrande, bilaga 9.",
        )
    ]
    assert places == sorted(places)


def test_the_page_of_a_ballot_costs_a_fixed_number_of_statements(
    office: HtmlClient, opened: SeedMeeting, counting: Any
) -> None:
    form = office.get(f"{PARAGRAPH_URL}/omrostning").form()
    office.post(f"{PARAGRAPH_URL}/omrostning", data=form | build_vote_fields(opened, karin="ja") | {"do": "save"})
    path = f"{PARAGRAPH_URL}/omrostning/{get_deliberation(opened).ballots[0].id}"
    office.get(path)
    with counting() as statements:
        office.get(path)
    assert len(statements) <= STATEMENT_BUDGET, "\n".join(statements)


def test_a_decision_can_be_tabled_or_referred_back_from_its_row(office: HtmlClient, opened: SeedMeeting) -> None:
    for address in ("/sammantraden/2016-11-18/protokoll/skriv", page_of(PARAGRAPH_URL)):
        row = office.get(address, follow_redirects=True).tree.get_element_by_id("rad-6")
        links = {link.text: link.get("href") for link in row.xpath(".//a[not(ancestor::details)]")}
        assert office.get(links["Återremittera"]).form()["outcome"] == "referred_back"

    office.post(links["Bordlägg"], data=office.get(links["Bordlägg"]).form())

    assert opened.facts.at(6).outcome == "tabled"
