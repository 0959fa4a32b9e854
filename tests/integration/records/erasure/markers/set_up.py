"""Types the markers that only a new installation takes: the set-up's, and the patterns that nothing has used yet."""

from app.devtools.seed_people import PASSWORD
from app.kernel.database import db
from tests.integration.kernel.http.rights.people import find_user
from tests.integration.records.erasure.markers import fields
from tests.integration.records.erasure.markers.browser import ANONYMOUS, OFFICE, Browser
from tests.integration.records.erasure.markers.itinerary import Visit
from tests.integration.records.erasure.markers.typist import Typist, list_buttons, press
from tests.support import second_factor

FIELDS = (
    "association.organisation.SetUp*",
    "association.organisation.FeaturesForm.group_name",
    "association.organisation.SettingsForm.*_pattern",
)
_ANSWERS = {
    "organisation_number": "222000-1933",
    "email": f"{OFFICE}@klubba.example",
    "password": PASSWORD,
    "again": PASSWORD,
}
_PATTERNS = {"paragraph_pattern": "{} {nummer}", "case_pattern": "{} {år}-{nummer}"}


def type_set_up(browser: Browser) -> dict[str, str]:
    """Return the name of the field by marker. The answers wait in the cookie until the last step stores them all."""
    typist, address, typed = Typist(browser), "/kom-igang/forbundet", {}
    browser.sign_in(ANONYMOUS)
    with browser.watching():
        while address.startswith("/kom-igang"):
            page = browser.open(ANONYMOUS, address)
            (form,) = page.list_post_forms()
            action, values = press(page, form, list_buttons(form)[0])
            for name, field in fields.list_text_fields(page.forms[0]):
                if field.name not in _ANSWERS:
                    marker = typist.make_marker()
                    typed[marker] = name
                    values[field.name] = f"https://example.org/{marker}" if field.name == "web_page" else marker
            answer = browser.open(ANONYMOUS, action, values | {n: v for n, v in _ANSWERS.items() if n in values})
            assert answer.location, (address, answer.errors)
            address = answer.location
        with browser.app.app_context(), db.new_transaction() as session:
            second_factor.enrol(session, find_user(session, OFFICE))  # an erasure asks for it
        browser.sign_in(OFFICE)
        typist.fields.clear()  # the other settings are typed in the demonstration
        typist.follow([Visit(OFFICE, "/forbundet/installningar", values=_PATTERNS)])
    return {marker: typed[marker] for marker in answer.stored} | typist.stored
