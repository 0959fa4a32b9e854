"""A participant answers on a phone, and the office types in a bundle of paper forms."""

from playwright.sync_api import expect

from app.funding.figures.domain.measures import Gender
from tests.factories import surveys
from tests.factories.people import actor_for, create_world
from tests.factories.surveys import FIRST, QUESTIONS, YES_OR_NO

PASTE = """(field, text) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  const pasted = { clipboardData, bubbles: true, cancelable: true };
  field.dispatchEvent(new ClipboardEvent("paste", pasted));
}"""


def test_a_participant_answers_on_a_phone_and_hands_it_to_the_next(live_server, open_page, axe, clock, db_session):
    director = actor_for(create_world(db_session).director)
    link = surveys.create_open_survey(db_session, director)
    link.survey.translations = {"ar": {FIRST.text: "هل الدعم مفيد؟"}}
    db_session.commit()
    server, address = live_server(), f"/svara/{link.code}"
    page = open_page(server, width=320, javascript=False, has_touch=True)

    page.goto(address)
    for question in QUESTIONS:
        page.get_by_role("group", name=question.text).get_by_text(question.answers[-1], exact=True).tap()
    page.get_by_role("group", name=YES_OR_NO.text).get_by_text("Hoppa över frågan").tap()
    page.get_by_text("Kvinna", exact=True).tap()
    page.get_by_role("button", name="Skicka svaren").tap()
    expect(page.get_by_role("heading")).to_have_text("Tack för dina svar!")
    page.go_back()
    expect(page.get_by_role("radio", checked=True)).to_have_count(0)
    page.go_forward()
    page.get_by_role("link", name="Nästa person").tap()
    expect(page.get_by_role("radio", checked=True)).to_have_count(0)
    page.get_by_text("Aldrig").first.tap()
    page.get_by_role("button", name="Skicka svaren").tap()
    expect(page.get_by_role("heading")).to_have_text("Tack för dina svar!")
    assert page.context.cookies() == []

    large_text_page = open_page(server, width=320)
    for language in ("sv", "ar"):
        large_text_page.goto(f"{address}?sprak={language}")
        axe(large_text_page)
        large_text_page.evaluate("document.documentElement.style.fontSize = '200%'")
        assert large_text_page.evaluate("document.documentElement.scrollWidth") <= 320

    large_text_page.get_by_role("radio").first.check()
    large_text_page.keyboard.press("Enter")  # as many do to choose; it must not send
    large_text_page.wait_for_timeout(300)
    expect(large_text_page.get_by_role("radio", checked=True)).to_have_count(1)

    results = surveys.close_survey(db_session, director, link)
    assert (results.sheets(), results.sheets(Gender.WOMEN)) == (2, 1)
    assert (results.answers(FIRST), results.answers(YES_OR_NO)) == ([1, 0, 0, 0, 0, 1], [0, 0])


def test_paper_bundle_is_typed_pasted_and_corrected(live_server, open_page, enter, axe, clock, db_session):
    director = actor_for(create_world(db_session).director)
    link = surveys.create_open_survey(db_session, director)
    db_session.commit()
    page = open_page(live_server())
    enter(page, director)
    page.goto("/enkater")
    page.get_by_role("link", name="Enkät 2017").click()
    page.get_by_role("table").get_by_role("link", name="Deltagare, pågående").click()
    page.get_by_role("link", name="Registrera papperssvar").click()
    women, men = (page.get_by_role("group", name=group_name, exact=True) for group_name in ("Kvinnor", "Män"))

    women.get_by_label("Antal blanketter").fill("5")
    women.get_by_label("Aldrig").first.focus()
    for digit in "000134":
        page.keyboard.type(digit)
        page.keyboard.press("Tab")
    men.get_by_label("Antal blanketter").fill("3")
    page.wait_for_selector(".js-ready")
    men.get_by_label("Nej").evaluate(PASTE, "1\t2\r\n")
    expect(page.get_by_text("Talen är inlästa")).to_be_visible()
    expect(men.get_by_label("Ja", exact=True)).to_have_value("2")
    men.get_by_label("Ja", exact=True).press("Enter")
    page.get_by_role("link", name="Kvinnor: Fråga 1 har 8 svar på 5 blanketter.").click()
    axe(page)
    women.get_by_label("Alltid").first.fill("1")
    page.get_by_role("button", name="Spara sammanställningen").click()
    expect(page.get_by_text("Sammanställning 1 med 8 blanketter är sparad.")).to_be_visible()

    results = surveys.close_survey(db_session, director, link)
    assert results.answers(FIRST, Gender.WOMEN) == [0, 0, 0, 1, 3, 1]
    assert results.answers(YES_OR_NO, Gender.MEN) == [1, 2]
