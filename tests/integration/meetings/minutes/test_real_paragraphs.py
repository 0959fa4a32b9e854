"""§§ with the course of real ones, entered through the pages' own choices and read in Word.

The four numbered ones follow Göteborg's kommunstyrelse of 2024-04-24; their content is invented.
"""

from datetime import time
from io import BytesIO

import docx
import pytest

from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes import queries
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.support.page_lint import text_of
from tests.support.paper import confirm_attendance
from tests.support.paragraphs import page_of
from tests.support.snapshots import snapshot

DAY = "/sammantraden/2016-11-18"
LEAD = f"{DAY}/motet/led"
HEADING = "Plan för ungas etablering"
PLAN, BUDGET, STAFF, PREMISES = POINTS = (
    "godkänna planen",
    "avsätta 400 000 kr",
    "anställa en samordnare",
    "hyra en lokal",
)
DIFFERING = "Förslaget löd, i den del som skiljer sig från beslutet:"
PROPOSED = ["Styrelsen föreslås besluta:", *POINTS]
DECIDES = "Styrelsen beslutar:"
BO, ANN, KENT, MIA, MATS = MEMBERS = ("Bo Almqvist", "Ann Edvall", "Kent Arvidsson", "Mia Brolin", "Mats Lundvall")


@snapshot
def summon(session, world):
    actor = cycle.office(world)
    meeting = agenda_services.create_meeting(
        session,
        actor=actor,
        body_id=world.board.id,
        held_on=cycle.HELD,
        starts_at=time(9),
        ends_at=time(14),
        place="Älvby",
    )
    where = {"actor": actor, "meeting": meeting}
    item = agenda.add_item(session, heading=HEADING, kind=ItemKind.DECISION, clauses=POINTS, **where)
    send_summons.send_summons(session, after_version=0, late_accepted=True, **where)
    return meeting, item


@snapshot
def open_meeting(session, world, meeting):
    cycle.open_with_duties(session, world, meeting)


def get_choice_value(page, name, label_text):
    """Return the value of the one radio, checkbox or option whose label has these words."""
    labels = {label.get("for"): text_of(label) for label in page.tree.iter("label")}
    choices = {
        element.get("value"): labels[element.get("id")] for element in page.tree.iterfind(f".//input[@name='{name}']")
    } | {element.get("value"): text_of(element) for element in page.tree.iterfind(f".//select[@name='{name}']/option")}
    matching = [value for value, label in choices.items() if label_text in label]
    assert len(matching) == 1, (label_text, choices)
    return matching[0]


def list_choice_values(page, name, labels):
    return [get_choice_value(page, name, label) for label in ([labels] if isinstance(labels, str) else labels)]


class Secretary:
    """A page driver that records one § using only the choices the pages offer."""

    def __init__(self, session, world, meeting, browser):
        self.session, self.world, self.meeting, self.browser = session, world, meeting, browser
        self.editor = f"{DAY}/protokoll/skriv/{self.paragraph.place}"
        browser.post(LEAD, data=browser.get(LEAD).form(LEAD) | {"do": f"go:{self.paragraph.id}"})

    @property
    def paragraph(self):
        paragraphs = cycle.load_minutes_facts(self.session, self.meeting).paragraphs
        return next(paragraph for paragraph in paragraphs if paragraph.heading == HEADING)

    def fill(self, path, typed=None, **chosen):
        """Return a page's form with fields typed in, and choices made by their labels."""
        page = self.browser.get(f"{self.editor}/{path}")
        values = {name: list_choice_values(page, name, labels) for name, labels in chosen.items()}
        return page.form() | values | (typed or {})

    def submit(self, path, typed=None, **chosen):
        answer = self.browser.post(f"{self.editor}/{path}", data=self.fill(path, typed, **chosen))
        assert answer.status_code == 303, answer.words

    def move(self, mover, kind, *, text="", reason="", **chosen):
        self.submit("yrkande", {"text": text, "reason": reason}, movers=mover, kind=kind, **chosen)

    def vote(self, sides, *, yes, **typed):
        votes = {f"votes-{row}-choice": "ja" if name in yes else "nej" for row, name in enumerate(MEMBERS)}
        self.submit("omrostning", votes | typed, sides=sides)

    def dissent(self, name, mover):
        self.submit("reservation", {"notified_at": "10:00"}, person=name, motion=mover)

    def press(self, words):
        """Press a button on the chair's page."""
        page = self.browser.get(LEAD)
        buttons = {text_of(button): button.get("value") for button in page.tree.iter("button")}
        assert words in buttons, list(buttons)
        answer = self.browser.post(LEAD, data=page.form(LEAD) | {"do": buttons[words]})
        assert answer.location == LEAD

    def save(self, typed=None, **request):
        form = self.browser.get(page_of(self.editor)).form(self.editor)
        return self.browser.post(self.editor, data=form | (typed or {}), **request)

    def list_problems(self):
        facts = cycle.load_minutes_facts(self.session, self.meeting)
        place = self.paragraph.place
        return [
            each.code for each in minutes_lock.list_freezing_problems(self.session, facts) if each.position == place
        ]

    def lock(self):
        """Close and lock the minutes, and return the lines of the § in Word."""
        assert self.list_problems() == []
        cycle.close(self.session, self.world, self.meeting)
        answer = self.browser.post(f"{DAY}/las", data=self.browser.get(f"{DAY}/las").form())
        assert answer.status_code == 303, answer.words
        assert queries.find_current_version(self.session, self.meeting.id)
        document = docx.Document(BytesIO(self.browser.get(f"{DAY}/protokoll.docx").data))
        text = "\n".join(each.text for each in document.paragraphs).replace("\xa0", " ")
        section = text.rpartition(HEADING)[2].partition(f"§ {self.paragraph.number + 1}")[0]
        return [" ".join(line.split()) for line in section.splitlines() if line.strip()]


@pytest.fixture
def secretary(db_session, world, as_user):
    meeting, _ = summon(db_session, world)
    open_meeting(db_session, world, meeting)
    return Secretary(db_session, world, meeting, as_user(world.director))


def test_351_a_referral_with_a_list_wins_a_vote_where_yes_means_referral(secretary):
    reason = "för att\na) räkna om kostnaden\nb) höra medlemmarna\nc) pröva en annan lokal"
    secretary.move(KENT, "Bifall")
    secretary.move(ANN, "Återremiss", reason=reason)
    secretary.press("Ärendet ska avgöras i dag")
    secretary.vote("Ja: att återremittera ärendet.", yes=[ANN, MIA, MATS])
    secretary.dissent(KENT, mover=KENT)
    secretary.dissent(BO, mover=KENT)
    for page in (page_of(secretary.editor), LEAD, f"{DAY}/motet/vagg"):
        assert "återremittera ärendet för att<br>a) räkna" in secretary.browser.get(page, follow_redirects=True).text

    lines = secretary.lock()

    points = ["a) räkna om kostnaden", "b) höra medlemmarna", "c) pröva en annan lokal"]
    assert lines == [
        *PROPOSED,
        "Yrkanden",
        "Kent Arvidsson yrkar bifall till förslaget.",
        "Ann Edvall yrkar att ärendet återremitteras för att",
        *points[:2],
        f"{points[2]}.",
        "Propositionsordning",
        ("Ordföranden ställer proposition på återremiss mot avgörande i dag och finner att ärendet ska avgöras i dag."),
        "Omröstning",
        ("Votering begärs och verkställs. Ja-röst innebär återremiss; nej-röst innebär avgörande i dag."),
        "Resultat: 3 ja, 2 nej. Styrelsen har därmed beslutat att återremittera ärendet.",
        DECIDES,
        "återremittera ärendet för att",
        *points,
        "Reservationer",
        ("Bo Almqvist och Kent Arvidsson reserverar sig mot beslutet till förmån för Kent Arvidssons yrkande."),
    ]
    assert secretary.browser.get(f"{DAY}/protokoll").text.count("<br>".join(points)) == 2
    assert secretary.paragraph.outcome is Outcome.REFERRED_BACK


def test_328_three_points_are_tabled_in_one_clause(secretary):
    secretary.submit("utfall", outcome="Bordläggs", part=[BUDGET, STAFF, PREMISES])

    assert secretary.lock() == [
        DIFFERING,
        BUDGET,
        STAFF,
        PREMISES,
        DECIDES,
        PLAN,
        (
            f"bordlägga ärendet till nästa sammanträde i de delar som gäller att {BUDGET}, "
            f"att {STAFF} och att {PREMISES}"
        ),
    ]


def test_335_an_addition_is_rejected_by_a_vote_where_yes_means_rejection(secretary):
    secretary.move(ANN, "Tillägg", text="följa upp planen varje kvartal")
    secretary.move(KENT, "Avslag", target=ANN)
    secretary.press("Styrelsen avslår Ann Edvalls tilläggsyrkande")
    secretary.vote("Ja: att avslå Ann Edvalls tilläggsyrkande.", yes=[BO, KENT, MIA])
    secretary.press("Styrelsen bifaller förslaget")

    addition = "Ann Edvalls tilläggsyrkande"
    assert secretary.lock() == [
        "Yrkanden",
        "Ann Edvall yrkar som tillägg att följa upp planen varje kvartal.",
        f"Kent Arvidsson yrkar avslag på {addition}.",
        "Propositionsordning",
        (
            f"Ordföranden ställer proposition på bifall respektive avslag på {addition} och finner "
            f"att styrelsen avslår {addition}."
        ),
        "Omröstning",
        (
            f"Votering begärs och verkställs. Ja-röst innebär avslag på {addition}; nej-röst "
            f"innebär bifall till {addition}."
        ),
        f"Resultat: 3 ja, 2 nej. Styrelsen har därmed beslutat att avslå {addition}.",
        DECIDES,
        *POINTS,
    ]


def test_345_two_counter_proposals_are_put_against_each_other(secretary):
    secretary.move(ANN, "Ändring", text="pröva planen i ett år", parts=POINTS)
    secretary.move(KENT, "Ändring", text="avstå från en plan", parts=POINTS)
    against_each_other = "mot Kent Arvidssons ändringsyrkande: styrelsen bifaller Ann Edvalls"
    secretary.submit("proposition", finding=against_each_other)
    secretary.vote("Ja: att bifalla Ann Edvalls ändringsyrkande. Nej: att bifalla Kent", yes=[BO, ANN])

    anns, kents = "Ann Edvalls ändringsyrkande", "Kent Arvidssons ändringsyrkande"
    assert secretary.lock() == [
        *PROPOSED,
        "Yrkanden",
        "Ann Edvall yrkar att pröva planen i ett år.",
        "Kent Arvidsson yrkar att avstå från en plan.",
        "Propositionsordning",
        (f"Ordföranden ställer proposition på {anns} mot {kents} och finner att styrelsen bifaller {anns}."),
        "Omröstning",
        (f"Votering begärs och verkställs. Ja-röst innebär bifall till {anns}; nej-röst innebär bifall till {kents}."),
        f"Resultat: 2 ja, 3 nej. Styrelsen har därmed beslutat att bifalla {kents}.",
        DECIDES,
        "avstå från en plan",
    ]


def test_a_motion_to_table_one_point_tables_only_that(secretary):
    secretary.move(ANN, "Bordläggning", parts=BUDGET)
    secretary.press(f"Ärendet ska bordläggas i den del som gäller att {BUDGET}")
    secretary.press("Styrelsen bifaller förslaget")

    tabled = f"bordlägga ärendet till nästa sammanträde i den del som gäller att {BUDGET}"
    assert secretary.paragraph.clauses == (PLAN, tabled, STAFF, PREMISES)
    assert secretary.list_problems() == []


def test_an_amendment_names_the_clauses_that_it_replaces_and_leaves_the_rest(secretary):
    text = "beloppet ändras till 250 000 kr"
    unnamed = secretary.fill("yrkande", {"text": text}, movers=ANN, kind="Ändring")
    assert secretary.browser.post(f"{secretary.editor}/yrkande", data=unnamed).status_code == 422

    secretary.move(ANN, "Ändring", text=text, parts=BUDGET)
    secretary.press("Styrelsen bifaller Ann Edvalls ändringsyrkande")

    assert secretary.paragraph.clauses == (PLAN, text, STAFF, PREMISES)


@pytest.mark.parametrize("is_moved", [False, True])
def test_undoing_a_tabling_restores_the_previous_clauses(secretary, is_moved):
    secretary.save({"clauses-1": "avsätta 300 000 kr"})
    if is_moved:
        secretary.move(ANN, "Bordläggning")
        secretary.press("Ärendet ska bordläggas")
    else:
        secretary.submit("utfall", outcome="Bordläggs")
    assert secretary.paragraph.clauses == ("bordlägga ärendet till nästa sammanträde",)

    secretary.press("Ångra")

    assert secretary.paragraph.clauses == (PLAN, "avsätta 300 000 kr", STAFF, PREMISES)
    assert secretary.paragraph.outcome is Outcome.NONE


def test_a_proposal_changed_after_the_summons_is_shown_and_printed_as_changed(db_session, world, as_user):
    meeting, item = summon(db_session, world)
    where = {"actor": cycle.office(world), "meeting": meeting, "item_id": item.id}
    agenda.edit_item(db_session, version=item.version_id, clauses=["skrota planen"], **where)
    cycle.open_with_duties(db_session, world, meeting)
    secretary = Secretary(db_session, world, meeting, as_user(world.director))

    editor = secretary.browser.get(page_of(secretary.editor)).words
    assert f"I kallelsen: att {PLAN}" in editor
    assert "Vid sammanträdet: att skrota planen" in editor
    for page in (LEAD, f"{DAY}/motet/vagg"):
        assert "ändrat efter kallelsen" in secretary.browser.get(page).words
    secretary.press("Styrelsen bifaller förslaget")
    assert secretary.lock() == [
        *PROPOSED,
        "Yrkanden",
        "Förslaget har ändrats efter kallelsen och lyder vid sammanträdet: att skrota planen.",
        DECIDES,
        "skrota planen",
    ]


def test_a_vote_in_own_words_throws_out_an_addition_that_the_chair_had_found(secretary):
    secretary.move(ANN, "Tillägg", text="följa upp planen")
    secretary.press("Styrelsen bifaller Ann Edvalls tilläggsyrkande")
    assert secretary.paragraph.clauses == (*POINTS, "följa upp planen")

    words = {"yes_means": "ordförandens linje", "no_means": "bifall"}
    secretary.vote("Ja: att avslå Ann Edvalls tilläggsyrkande.", yes=[BO, KENT, MIA], **words)

    assert secretary.paragraph.clauses == POINTS


def test_a_paragraph_attested_at_once_is_not_locked_while_it_goes_against_its_vote(secretary):
    secretary.move(ANN, "Avslag")
    secretary.vote("Ja: att avslå förslaget.", yes=[ANN, KENT, MIA])
    secretary.submit("utfall", outcome="Bordläggs")
    secretary.submit("omedelbart")
    browser, address = secretary.browser, f"{DAY}/paragraf/{secretary.paragraph.number}/omedelbar"
    facts = cycle.load_minutes_facts(secretary.session, secretary.meeting)

    problems = minutes_lock.list_immediate_problems(secretary.session, facts, secretary.paragraph)

    assert [problem.code for problem in problems] == ["freeze.outcome_against"]
    assert problems[0].sentence in browser.get(address).words
    assert browser.post(address).status_code == 422
    secretary.press("Ångra")
    confirm_attendance(browser, address)
    assert browser.post(address, data=browser.get(address).form()).status_code == 303
    assert secretary.paragraph.clauses[0] == "avslå förslaget"


def test_correcting_a_motion_that_won_corrects_the_proposition_and_the_decision(secretary):
    secretary.move(ANN, "Ändring", text="avsätta 250 000 kr", parts=BUDGET)
    secretary.press("Styrelsen bifaller Ann Edvalls ändringsyrkande")
    (motion,) = secretary.paragraph.deliberation.motions

    secretary.submit(f"yrkande/{motion.id}", {"text": "avsätta 350 000 kr"}, movers=MIA)

    assert secretary.paragraph.clauses == (PLAN, "avsätta 350 000 kr", STAFF, PREMISES)
    words = secretary.browser.get(page_of(secretary.editor)).words
    assert "finner att styrelsen bifaller Mia Brolins ändringsyrkande" in words
    assert "Ann Edvalls" not in words


def test_two_corrections_of_one_ballot_are_not_merged_into_the_opposite_result(secretary):
    secretary.vote("Ja: att bifalla förslaget.", yes=[BO, ANN, KENT])
    path = f"omrostning/{secretary.paragraph.deliberation.ballots[0].id}"
    by_sides = secretary.fill(path, sides="Ja: att avslå förslaget.")
    by_votes = secretary.fill(path, {"votes-2-choice": "nej"})

    answers = [secretary.browser.post(f"{secretary.editor}/{path}", data=form) for form in (by_sides, by_votes)]

    assert [answer.status_code for answer in answers] == [303, 409]
    assert secretary.paragraph.clauses == ("avslå förslaget",)
    secretary.browser.post(f"{secretary.editor}/{path}", data=answers[1].form())
    assert secretary.paragraph.clauses == ("avslå förslaget",)


def test_a_motion_keeps_its_clause_through_editing_reordering_and_autosave(secretary):
    browser, editor = secretary.browser, secretary.editor
    secretary.move(ANN, "Ändring", text="avsätta 250 000 kr", parts=BUDGET)
    secretary.save({"clauses-1": "avsätta 450 000 kr"})
    reordered = secretary.save({"do": "up:1"}).form(editor)
    reordered |= {"clauses-0": "avsätta 500 000 kr", "clauses-4": "tacka kansliet"}
    autosave = {"headers": {"Accept": "application/json"}}
    saved = browser.post(editor, data=reordered, **autosave).json
    again = reordered | {"version": saved["version"], "clauses-0": "avsätta 550 000 kr"}
    assert browser.post(editor, data=again, **autosave).status_code == 200

    assert list(secretary.paragraph.draft.parts.items()) == [
        (2, "avsätta 550 000 kr"),
        (1, PLAN),
        (3, STAFF),
        (4, PREMISES),
        (5, "tacka kansliet"),
    ]
    secretary.press("Styrelsen bifaller Ann Edvalls ändringsyrkande")
    assert secretary.paragraph.clauses[:2] == ("avsätta 250 000 kr", PLAN)
