"""Dissents, statements and notes (rule K2)."""

from app.meetings.minutes.domain.facts import BallotFacts, Deliberation, DissentFacts, MotionFacts, StatementFacts
from app.meetings.minutes.domain.terms import ChangeKind, Choice, MotionKind, StatementKind
from app.meetings.minutes.domain.voting.reservations import (
    dissent_sentences,
    list_possible_dissenters,
    reservation_heading,
    reservation_sentences,
)
from app.meetings.minutes.domain.voting.statements import statement_sentences
from tests.unit.meetings.minutes.people import (
    ANNELI,
    CHAIR,
    GORAN,
    HELENA,
    KARIN,
    MAX,
    ROLF,
    board,
    change,
    minutes,
    paragraph,
    person,
)


def build_minutes(*others, **values):
    people = board(*(other for other in others))
    return minutes(people, paragraphs=[paragraph(1, deliberation=Deliberation(**values))])


def test_rule_k2_only_one_who_took_part_in_the_decision_may_dissent():
    facts = build_minutes(
        person(KARIN, change(ChangeKind.RECUSED, 1, 1)),
        person(GORAN, present=False),
        person(ROLF),
        person(MAX),
        not_taking_part=(ANNELI,),
    )
    allowed_ids = {attendee.id for attendee in list_possible_dissenters(facts, 1)}
    assert CHAIR in allowed_ids
    assert not {KARIN, GORAN, ANNELI, ROLF, MAX} & allowed_ids


def test_rule_k2_dissent_text_names_the_motion_it_supports():
    motions = (
        MotionFacts(1, MotionKind.REJECTION, (KARIN,)),
        MotionFacts(2, MotionKind.TABLING, (KARIN, GORAN)),
        MotionFacts(3, MotionKind.REJECTION, (KARIN,), withdrawn=True),
    )

    def describe(*dissents):
        return dissent_sentences(build_minutes(motions=motions, dissents=dissents), 1)

    assert describe(DissentFacts(1, KARIN)) == ["Karin Wallmark reserverar sig mot beslutet."]
    assert describe(DissentFacts(1, KARIN, 1)) == [
        "Karin Wallmark reserverar sig mot beslutet till förmån för sitt eget yrkande."
    ]
    assert describe(DissentFacts(1, GORAN, 1)) == [
        "Göran Lidgren reserverar sig mot beslutet till förmån för Karin Wallmarks yrkande."
    ]
    assert describe(DissentFacts(1, KARIN, 3)) == ["Karin Wallmark reserverar sig mot beslutet."]
    assert describe(DissentFacts(1, KARIN, 2), DissentFacts(2, GORAN, 2)) == [
        ("Karin Wallmark och Göran Lidgren reserverar sig mot beslutet till förmån för sitt gemensamma yrkande.")
    ]


def test_a_motivation_follows_its_own_dissent_line_by_line():
    dissents = (
        DissentFacts(1, KARIN),
        DissentFacts(2, GORAN, motivation="Beloppet är för högt.\n\nDet räcker med hälften.\n"),
        DissentFacts(3, ANNELI),
    )
    assert dissent_sentences(build_minutes(dissents=dissents), 1) == [
        "Karin Wallmark och Anneli Nyhlén reserverar sig mot beslutet.",
        "Göran Lidgren reserverar sig mot beslutet.",
        "Motivering till reservationen: Beloppet är för högt.",
        "Det räcker med hälften.",
    ]


def test_rule_k1_dissent_non_participation_and_abstention_are_worded_differently():
    facts = build_minutes(
        dissents=(DissentFacts(1, KARIN),),
        not_taking_part=(GORAN,),
        ballots=(BallotFacts(1, votes=((ANNELI, Choice.ABSTAINS), (CHAIR, Choice.YES))),),
    )
    assert reservation_sentences(facts, 1) == [
        "Karin Wallmark reserverar sig mot beslutet.",
        "Göran Lidgren deltar inte i beslutet.",
        "Anneli Nyhlén avstår från att rösta.",
    ]


def test_rule_k1_the_heading_calls_an_abstention_no_dissent():
    dissents = (DissentFacts(1, KARIN),)
    assert reservation_heading(build_minutes(), 1) == ""
    assert reservation_heading(build_minutes(dissents=dissents), 1) == "Reservationer"
    assert reservation_heading(build_minutes(not_taking_part=(GORAN,)), 1) == "Deltagande i beslutet"
    both = build_minutes(dissents=dissents, not_taking_part=(GORAN,))
    assert reservation_heading(both, 1) == "Reservationer och deltagande i beslutet"


def test_statements_and_notes_name_their_author():
    particular, note = StatementKind
    statements = (
        StatementFacts(1, particular, "Bilaga 7.", KARIN),
        StatementFacts(2, particular, "Jag delar beslutet.\nMen inte skälen.", KARIN),
        StatementFacts(3, particular, "Bilaga 8"),
        StatementFacts(4, note, "Frågan kommer åter i höst.", HELENA),
        StatementFacts(5, note, "Frågan kommer åter i höst."),
        StatementFacts(6, note, " "),
    )
    facts = build_minutes(person(HELENA, takes_minutes=True), statements=statements)
    assert statement_sentences(facts, 1) == [
        "Karin Wallmark lämnar ett särskilt yttrande, bilaga 7.",
        "Karin Wallmark lämnar ett särskilt yttrande: Jag delar beslutet.",
        "Men inte skälen.",
        "Särskilt yttrande: Bilaga 8",
        "Helena Rosvall lämnar en protokollsanteckning: Frågan kommer åter i höst.",
        "Protokollsanteckning: Frågan kommer åter i höst.",
        "Protokollsanteckning: –",
    ]


def test_rule_k2_a_dissent_may_support_the_proposal():
    facts = build_minutes(dissents=(DissentFacts(1, KARIN, is_for_proposal=True),))

    assert dissent_sentences(facts, 1) == ["Karin Wallmark reserverar sig mot beslutet till förmån för förslaget."]
