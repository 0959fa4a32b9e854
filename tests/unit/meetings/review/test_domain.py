"""What signers read, what has changed since, and when they are reminded (rule K7)."""

from datetime import date, timedelta

from app.association.organisation.domain.charter import Charter
from app.association.reminders.domain import ReminderPlan
from app.documents.word import parse_prose
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.signatures.signing_deadline import attestation_dates
from app.meetings.review.domain.draft_changes import (
    FRONT,
    compute_fingerprints,
    describe_changed_places,
    diff_part,
    extract_texts,
    list_changed_places,
    list_reminder_offsets,
    map_labels_by_place,
    map_parts_by_place,
)

HELD = date(2026, 11, 2)
DATES = attestation_dates(HELD)

ROW = {
    "tal": 58,
    "nummer": "§ 58",
    "rubrik": "Budget 2027",
    "dnr": "",
    "narvaro": ["Kent Arvidsson lämnade sammanträdet."],
    "bakgrund": [{"stycke": "Kansliet har räknat."}, {"punkt": "Två insatser"}],
    "omrostningar": [
        {
            "inledning": "Ja för bifall.",
            "roster": [{"namn": "Bo", "organisation": "Älvby", "rost": "ja"}],
            "resultat": "Bifall.",
        }
    ],
    "beslut": ["anta budgeten"],
    "bilagor": [{"nr": "1", "titel": "Budget", "text": "Bilaga 1, Budget"}],
}
DATA = {
    "plats_och_tid": "Kansliet, kl. 9–12",
    "beslutande": [
        {"namn": "Bo", "roll": "ordförande", "text": "Bo, ordförande", "ersatter": "för Mia"},
        {"namn": "Ann", "roll": "ledamot", "text": "Ann, ledamot", "paragrafer": "§§ 1–3"},
    ],
    "antal": 3,
    "paragrafer": [ROW, {**ROW, "tal": 59, "nummer": "§ 59", "rubrik": "Val"}],
}


def with_paragraph(**values):
    return {**DATA, "paragrafer": [{**ROW, **values}, DATA["paragrafer"][1]]}


def test_what_can_be_commented_is_the_front_page_and_each_paragraph():
    assert list(map_parts_by_place(DATA)) == [FRONT, 58, 59]
    assert map_labels_by_place(DATA) == {FRONT: "Första sidan", 58: "§ 58", 59: "§ 59"}
    assert list(map_parts_by_place({})) == [FRONT]


def test_the_text_of_a_paragraph_reads_as_people_read_it():
    assert extract_texts(58, ROW) == {
        "Rubrik": "Budget 2027",
        "Närvaro": "Kent Arvidsson lämnade sammanträdet.",
        "Bakgrund": "Kansliet har räknat.\nTvå insatser",
        "Omröstning": "Ja för bifall.\nBo, Älvby, ja\nBifall.",
        "Beslut": "anta budgeten",
        "Bilagor": "Bilaga 1, Budget",
    }
    assert extract_texts(FRONT, DATA) == {
        "Plats och tid": "Kansliet, kl. 9–12",
        "Beslutande": "Bo, ordförande, för Mia\nAnn, ledamot, §§ 1–3",
    }
    assert extract_texts(58, {"rubrik": 7}) == {}


def test_paragraph_text_includes_list_numbers_and_link_urls():
    blocks = parse_prose("3. Se [webben](https://x.example)", marked=True)
    assert extract_texts(58, {**ROW, "bakgrund": blocks})["Bakgrund"] == "3. Se webben\nhttps://x.example"


def test_only_changed_text_changes_the_fingerprint():
    before = compute_fingerprints(DATA)

    assert list_changed_places(before, DATA) == []
    assert list_changed_places(before, with_paragraph(beslut=["avslå budgeten"])) == [58]
    assert list_changed_places(before, {**DATA, "plats_och_tid": "Rådhuset"}) == [FRONT]
    assert list_changed_places({}, DATA) == [FRONT, 58, 59]


def test_changed_paragraphs_are_named():
    before = compute_fingerprints(DATA)

    assert describe_changed_places(before, DATA) == "inget har ändrats sedan dess"
    both = {**DATA, "paragrafer": [{**row, "dnr": "2026/7"} for row in DATA["paragrafer"]]}
    assert describe_changed_places(before, both) == "§ 58 och § 59 har ändrats sedan dess"
    assert join_words(["a", "b", "c"]) == "a, b och c"
    assert join_words([]) == ""


def test_the_old_and_the_new_wording_are_marked_word_by_word():
    diffs = diff_part(58, ROW, {**ROW, "beslut": ["anta en budget"], "bilagor": []})

    assert [diff.label for diff in diffs] == ["Beslut", "Bilagor"]
    assert [part.text for part in diffs[0].before if part.changed] == ["budgeten"]
    assert [part.text for part in diffs[0].after if part.changed] == ["en budget"]
    assert (diffs[1].after, diffs[1].before[0].changed) == ((), True)
    assert diff_part(58, ROW, ROW) == []
    assert len(diff_part(58, None, ROW)) == len(extract_texts(58, ROW))


def list_days_reminded(dates, frozen_on, days):
    """Play the days from freezing on, and return those with a reminder, counted from HELD."""
    sent = []
    for today in (frozen_on + timedelta(days=number) for number in range(days)):
        offsets, last = list_reminder_offsets(dates, today), sent[-1] if sent else None
        plan = ReminderPlan(offsets, frozen_on, dates.last_day, last, is_urgent=True)
        assert plan.find_next_day(today) >= today  # they never end
        if plan.is_due(today):
            sent.append(today)
    return [(day - HELD).days for day in sent]


def test_rule_k7_reminders_come_from_day_ten_at_the_end_and_then_once_a_week():
    assert list_days_reminded(DATES, HELD, 36) == [10, 13, 14, 15, 21, 28, 35]


def test_rule_k7_nobody_is_reminded_on_the_day_of_freezing_or_for_days_before_it():
    assert list_days_reminded(DATES, HELD + timedelta(days=14), 8) == [15, 21]


def test_rule_k7_a_short_time_reminds_no_earlier_than_it_begins():
    short = attestation_dates(HELD, Charter(attestation_days=2, attestation_reminder_days=2))

    assert list_days_reminded(short, HELD, 10) == [2, 3, 9]
