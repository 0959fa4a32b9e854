"""The lock asks about typed text that the attendance lacks or that looks unfinished. A proposal can be reworded."""

from dataclasses import replace

import pytest

from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.locking.typed_text_checks import list_leftovers, list_unrecorded_events
from app.meetings.minutes.domain.signatures.signers import list_signers
from app.meetings.minutes.domain.terms import ChangeKind, SignerRole
from app.meetings.minutes.services import access
from tests.integration.meetings.minutes.test_arrivals import recuse, tick
from tests.integration.meetings.minutes.test_editor_page import BUDGET_PLACE, WRITE, mark_presence, pair
from tests.integration.meetings.minutes.test_margin_notes import LOCK, press
from tests.support.paper import map_notes

__all__ = ["pair"]

URL = f"{WRITE}/{BUDGET_PLACE}"
RECUSED, LEFT, ARRIVED = ChangeKind.RECUSED, ChangeKind.LEFT, ChangeKind.ARRIVED
EVENTS = {
    "Karin Wallmark och Göran Lidgren anmäler jäv och lämnar rummet.": (RECUSED, ["Göran", "Karin"]),
    "På grund av jäv deltar inte Wallmark.": (RECUSED, ["Karin"]),
    "Karin deltar inte pga jäv.": (RECUSED, ["Karin"]),
    "Karin deltog inte i handläggningen.": (RECUSED, ["Karin"]),
    "Ordföranden är jävig.": (RECUSED, ["Ingrid"]),
    "Regionens ledamot anmäler jäv.": (RECUSED, []),
    "Därefter lämnar Karin Wallmark mötet.": (LEFT, ["Karin"]),
    "Göran gick kl. 11.15.": (LEFT, ["Göran"]),
    "Göran lämnade sammanträdet före beslutet.": (LEFT, ["Göran"]),
    "Anneli Nyhlén ansluter kl. 9.40.": (ARRIVED, ["Anneli"]),
}
HARMLESS = (
    "Karin Wallmark lämnar en rapport från mötet med regionen.",
    "Karin lämnar information om mötet.",
    "Göran går igenom budgeten.",
    "Anneli ansluter sig till förslaget.",
    "Ordföranden frågar om någon är jävig. Ingen anmäler jäv.",
    "Karin Wallmark informerar om reglerna för jäv.",
    "Styrelsen konstaterar att Karin inte är jävig.",
    "Helena Rosvall lämnar rummet.",
    "Tre deltagare lämnade insatsen. Hur går vi vidare?",
)


def find_events(facts, text):
    events = list_unrecorded_events(facts, replace(facts.at(BUDGET_PLACE), background=text))
    return [(event.kind, sorted(person.name.split()[0] for person in event.people)) for event in events]


def save(office, **values):
    form = office.get(f"{WRITE}?oppen={BUDGET_PLACE}").form(URL)
    assert office.post(URL, data=form | values).status_code == 303


def find_note(office, name):
    return next((note for key, note in map_notes(office.get(LOCK).text).items() if key.startswith(name)), None)


def list_printed(opened):
    return access.build_current_context(opened.session, opened.facts)["paragrafer"][BUDGET_PLACE - 1]["forslag"]


@pytest.mark.usefixtures("pair")
def test_events_and_leftovers_are_told_from_ordinary_sentences(opened):
    facts = opened.facts
    leftovers = ["För högt??", "KOLLA siffran", "Hyran är XX kr.", "Den [datum] börjar det.", "Tre (?) platser"]

    assert {text: find_events(facts, text) for text in EVENTS} == {text: [event] for text, event in EVENTS.items()}
    assert [text for text in HARMLESS if find_events(facts, text)] == []
    assert list_leftovers(replace(facts.at(BUDGET_PLACE), notes="\n".join([*HARMLESS, *leftovers]))) == leftovers


def test_nothing_is_asked_once_the_attendance_agrees(office, opened, pair):
    member, substitute = pair
    mark_presence(office, substitute, present=True)
    recuse(opened, member, BUDGET_PLACE, substitute)
    tick(office, BUDGET_PLACE + 1, opened.attendee("goran"))
    facts = opened.facts

    text = f"Karin anmäler jäv och {facts.attendee(substitute).name} tjänstgör. Göran lämnar mötet."
    assert find_events(facts, text) == []
    assert find_events(facts, f"Karin anmäler jäv i {facts.at(9).label}.") == [(RECUSED, ["Karin"])]


def test_a_late_arrival_does_not_explain_a_departure_under_a_standing_item(office, opened, pair):
    for place in (1, 4):
        tick(office, place, pair[0])
    facts = opened.facts

    events = list_unrecorded_events(facts, replace(facts.paragraphs[-1], background="Karin lämnar mötet."))

    assert [event.kind for event in events] == [LEFT]


def test_a_recusal_in_text_changes_nothing_until_the_question_is_followed(office, opened, pair):
    before = opened.facts.attendees
    save(office, background="Karin Wallmark anmäler jäv. Beloppet är för högt??")
    assert opened.facts.attendees == before
    assert find_note(office, "leftover").marked == ("Beloppet är för högt??",)

    url = find_note(office, "in_text").links["Anteckna jäv"]
    response = office.post(url, data=office.get(url).form())

    assert response.location == LOCK
    assert pair[0] not in [person.id for person in opened.facts.table.servers(BUDGET_PLACE)]
    assert find_note(office, "in_text") is None


def test_a_reworded_proposal_is_printed_once_until_the_decision_changes(office, opened):
    proposed = opened.facts.at(BUDGET_PLACE).proposal[0]
    save(office, **{"clauses-0": f"{proposed} i dess helhet"})
    digest = compute_decision(opened.facts, opened.facts.at(BUDGET_PLACE)).digest
    assert list_printed(opened) == [proposed]

    save(office, do="reworded")
    save(office, background="Ny bakgrund.")
    assert list_printed(opened) == []

    save(office, **{"clauses-0": "avslå förslaget"})
    save(office, do="reworded", digest=digest)  # from the page that showed the earlier words
    assert list_printed(opened) == [proposed]
    save(office, do="reworded")
    assert list_printed(opened) == []
    save(office, do="print_proposal")
    assert list_printed(opened) == [proposed]


def test_a_proposal_that_a_motion_refers_to_is_always_printed(office, opened):
    save(office, **{"clauses-0": "anta budgeten med nya ord"})
    save(office, do="reworded")
    motion = {"movers": [opened.attendee("karin")], "kind": "rejection"}

    office.post(f"{URL}/yrkande", data=office.get(f"{URL}/yrkande").form() | motion)

    assert list_printed(opened) == [opened.facts.at(BUDGET_PLACE).proposal[0]]


@pytest.mark.usefixtures("pair")
def test_a_newly_elected_chair_takes_over_and_signs_after_one_answer(office, opened):
    for clause in ("Ingrid Sandahl till ordförande", "Karin Wallmark till ordförande från och med 2017-01-01"):
        save(office, **{"clauses-0": f"utse {clause}"})
        assert find_note(office, "elected_chair") is None
    for title in ("mötesordförande", "ordförande för dagens sammanträde", "ordförande"):
        save(office, **{"clauses-0": f"utse Karin Wallmark till {title}"})
        note = find_note(office, "elected_chair")
        assert note, title

    after = press(office, note, f"Karin Wallmark ledde från {opened.facts.at(7).label}")

    assert "attendance" in after
    assert note.key not in after
    chairs = {person.name: runs for person, runs in opened.facts.table.chairs}
    assert chairs == {"Ingrid Sandahl": [(1, 6)], "Karin Wallmark": [(7, 14)]}
    assert {signer.name for signer in list_signers(opened.facts) if signer.role is SignerRole.CHAIR} == set(chairs)


@pytest.mark.usefixtures("pair")
def test_the_editor_offers_a_recorded_chair_to_lead_and_the_lock_does_not_ask_again(office, opened):
    election = {"board_office": "chair", "attendance_id": opened.attendee("karin")}
    editor = office.post(f"{URL}/val", data=office.get(f"{URL}/val").form() | election).location
    label = f"Karin Wallmark ledde från {opened.facts.at(7).label}"
    (form,) = office.get(editor).tree.xpath("//form[button[.=$label]]", label=label)

    answer = office.post(form.get("action"), data=dict(form.form_values()))

    assert answer.location == editor
    chairs = {person.name: runs for person, runs in opened.facts.table.chairs}
    assert chairs == {"Ingrid Sandahl": [(1, 6)], "Karin Wallmark": [(7, 14)]}
    assert label not in office.get(editor).words
    assert find_note(office, "elected_chair") is None


def test_the_attendance_is_not_asked_about_once_the_office_has_taken_the_roll(office, pair):
    member, substitute = pair
    tick(office, 12, member)
    assert find_note(office, "attendance")

    tick(office, 1, substitute)

    assert find_note(office, "attendance") is None
