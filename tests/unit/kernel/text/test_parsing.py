"""Typed values are parsed when unambiguous, and otherwise get a helpful error."""

from datetime import date, time

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.kernel.core import money
from app.kernel.text import parsing

FRIDAY = date(2017, 2, 24)


def get_parse_error(parse, text):
    with pytest.raises(parsing.ParseError) as refused:
        parse(text)
    return str(refused.value)


@pytest.mark.parametrize(
    ("text", "kronor"),
    [
        ("600 000", 600_000),
        ("1 250,50 kr", 1250.5),
        ("1\u00a0250,5", 1250.5),
        ("\u202f7 kr", 7),
        ("-12", -12),
        ("\u22125 000", -5000),
        ("0", 0),
        ("0,00", 0),
        ("1.220.000", 1_220_000),
        ("1.220.000,00", 1_220_000),
        ("1220000.00", 1_220_000),
        ("1,220,000", 1_220_000),
        ("1 220 000 SEK", 1_220_000),
        ("kr 1 220 000", 1_220_000),
        ("1 220 000:-", 1_220_000),
        ("1 220 000*", 1_220_000),
        ("600 000 kronor", 600_000),
        ("1,22 miljoner", 1_220_000),
        ("1,5 mkr", 1_500_000),
        ("2,5 milj kr", 2_500_000),
        ("1220 tkr", 1_220_000),
        ("1,50 kr", 1.5),
        ("18,50", 18.5),
        ("ca 480 000 kr", 480_000),
        ("480 k", 480_000),
        ("2 MSEK", 2_000_000),
        ("480,000.00", 480_000),
        ("12 500:50", 12_500.5),
        ("(5 000)", -5_000),
        ("'480000", 480_000),
        ("480 000 kr;", 480_000),
        ("\u2013", 0),
    ],
)
def test_amounts_are_read_as_ore(text, kronor):
    assert parsing.parse_ore(text) == round(kronor * 100)


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("tolv", "med siffror"),
        ("12 34", "med siffror"),
        ("1 25", "med siffror"),
        ("1e5", "med siffror"),
        ("--1", "med siffror"),
        ("1,234", "Menas 1 234 kr?"),
        ("480,000 kr", "Menas 480 000 kr?"),
        ("480'", "med siffror"),
        ("480 000 kr per år", "utan ”per år”"),
        ("1,5", "Menas 1,5 miljoner eller 1,5 kr?"),
        ("60 000\t600 000", "flera belopp: 60 000 och 600 000"),
        ("0,0005 kr", "för många decimaler"),
        ("900 000 000 000", "för stort"),
    ],
)
def test_an_amount_with_two_meanings_or_none_is_asked_about(text, why):
    assert why in get_parse_error(parsing.parse_ore, text)


@pytest.mark.parametrize(
    "text", ["12 500 €", "€12\u00a0500", "EUR 12.500", "12 500,00 euro", "12 500", "12,5 tusen euro"]
)
def test_an_amount_in_euro_is_read_with_its_sign(text):
    assert parsing.parse_euro(text) == 12_500


@pytest.mark.parametrize(
    ("text", "why"), [("12 500 kr", "angivet i kronor"), ("12 500,50 €", "hela euro"), ("12,500", "med siffror")]
)
def test_other_currency_and_euro_cents_are_rejected(text, why):
    assert why in get_parse_error(parsing.parse_euro, text)
    assert "i kronor" in get_parse_error(parsing.parse_ore, "12 500 €")


@given(st.integers(min_value=-(10**13), max_value=10**13))
def test_an_amount_that_is_written_is_read_back(ore):
    assert parsing.parse_ore(money.format_kronor(ore)) == ore


@pytest.mark.parametrize(
    "text",
    [
        "2017-02-24",
        "2017-2-24",
        "2017\u201102\u201124",
        "2017/02/24",
        "2017.02.24",
        "20170224",
        "170224",
        "24/2 2017",
        "24/2-2017",
        "24.2.2017",
        "2/24/2017",
        "24 feb 2017",
        "24 feb. 2017",
        "den 24 februari 2017",
        "Fredagen den 24 februari 2017",
        "fre 24 feb 2017",
        "2017-02-24 00:00:00",
        "24/2 17",
        "24/2-17",
        "24 feb -17",
        "24:e februari '17",
        "fr 24/2 2017.",
        "24-02-2017",
        "24 02 2017",
        "24-Feb-17",
        "2017 - 02 - 24",
        "2017-02-24 kl. 9",
    ],
)
def test_days_are_read_however_they_are_written(text):
    assert parsing.parse_date(text) == FRIDAY


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("0027-02-24", "Året 0027 kan inte stämma"),
        ("27-02-24", "Året 27 kan inte stämma. Skriv det med fyra siffror: 2027."),
        ("24/2/17", "Skriv det med fyra siffror: 2017."),
        ("24 feb 85", "Året 85 kan inte stämma"),
        ("februari 2017", "Ange också dag"),
        ("24/2", "Skriv året också"),
        ("2017-02-30", "finns inte"),
        ("torsdag 24 februari 2017", "är en fredag, inte en torsdag"),
        ("i morgon", "år-månad-dag"),
    ],
)
def test_impossible_date_is_rejected_with_the_reason(text, why):
    assert why in get_parse_error(parsing.parse_date, text)


@pytest.mark.parametrize(
    ("text", "suggestion"), [("fre 8 jan kl 13", "8 jan 2027"), ("1/12", "1/12 2026"), ("3 juli", "3 juli 2026")]
)
def test_date_without_year_gets_a_parsable_suggestion(monkeypatch, text, suggestion):
    monkeypatch.setattr(parsing, "today", lambda: date(2026, 12, 23))
    assert get_parse_error(parsing.parse_date, text) == f"Skriv året också, till exempel {suggestion}."
    assert parsing.parse_date(suggestion)


@pytest.mark.parametrize(
    ("text", "day"),
    [
        ("26 februari", date(2027, 2, 26)),
        ("fredag 8 jan", date(2027, 1, 8)),
        ("1/12", date(2026, 12, 1)),
        ("26 februari 2020", date(2020, 2, 26)),
        ("3 juli", None),
        ("29 februari", None),
        ("torsdag 26 februari", None),
    ],
)
def test_a_typed_day_needs_no_year_when_it_is_near(monkeypatch, text, day):
    monkeypatch.setattr(parsing, "today", lambda: date(2026, 12, 23))
    if day:
        assert parsing.parse_near_date(text) == day
    else:
        with pytest.raises(parsing.ParseError):
            parsing.parse_near_date(text)


@pytest.mark.parametrize(
    ("text", "examples"),
    [("4 januari", "2027-01-04 eller 2028-01-04"), ("31/12", "2026-12-31 eller 2027-12-31"), ("1 juli", "2027-07-01")],
)
def test_both_years_are_suggested_for_a_day_that_has_just_passed(monkeypatch, text, examples):
    monkeypatch.setattr(parsing, "today", lambda: date(2027, 1, 5))
    assert get_parse_error(parsing.parse_coming_date, text) == f"Skriv året också, till exempel {examples}."


@given(st.dates(date(1900, 1, 1), date(2100, 12, 31)))
def test_a_day_in_iso_is_that_day(day):
    assert parsing.parse_date(day.isoformat()) == day


@pytest.mark.parametrize(
    "text", ["09.00", "9.00", "9", "kl. 9", "kl 09.00", "900", "0900", "9 00", "09:00:00", "09.00.00"]
)
def test_times_of_day_are_parsed(text):
    assert parsing.parse_time(text) == time(9)


def test_the_end_of_a_day_is_midnight():
    assert parsing.parse_time("24.00") == parsing.parse_time("kl. 24") == time(0)


@pytest.mark.parametrize(
    ("text", "why"), [("9-15", "två klockslag"), ("25", "timme och minut"), ("9.5", "timme och minut")]
)
def test_invalid_time_is_rejected(text, why):
    assert why in get_parse_error(parsing.parse_time, text)


@pytest.mark.parametrize(
    ("text", "number"),
    [
        ("7", 7),
        ("7 dagar", 7),
        ("7,0", 7),
        ("50 %", 50),
        ("1 000", 1000),
        ("1.000", 1000),
        ("-3", -3),
        ("ca 20", 20),
        ("20 deltagare per år", 20),
        ("7.", 7),
    ],
)
def test_whole_numbers_are_read_with_their_unit(text, number):
    assert parsing.parse_integer(text) == number


@pytest.mark.parametrize(
    "text", ["sju", "7 eller 8", "16\u201324", "7,5", "1,000", "2 tusen", "3 och en halv", "1000000000"]
)
def test_invalid_integer_is_rejected(text):
    assert get_parse_error(parsing.parse_integer, text)


@pytest.mark.parametrize(
    "text",
    [
        "H@X.SE ",
        "Helena Rosvall <h@x.se>",
        "mailto:h@x.se",
        "h@x.se;",
        "'h@x.se'",
        "h@x.se, H@x.se",
        "e-post:h@x.se",
        "mailto:h@x.se?subject=Hej",
        "h@x.se/",
        "Rosvall, Helena (Kommunen) <h@x.se>",
        '"Rosvall, H." <h@x.se>',
        "Helena Rosvall [mailto:h@x.se]",
        "Helena Rosvall (h@x.se)",
        "Helena Rosvall\th@x.se",
        "h@x.se (Helena Rosvall)",
        "h@x.se<mailto:h@x.se>",
    ],
)
def test_an_address_is_found_in_what_was_copied(text):
    assert parsing.parse_email(text) == "h@x.se"


def test_a_hyphen_that_word_has_made_is_an_ordinary_one_in_an_address():
    assert parsing.parse_email("anna\u2011karin@x.se") == "anna-karin@x.se"


@pytest.mark.parametrize("separator", [", ", ";", " ", "\n", " och "])
def test_every_address_in_a_list_is_kept(separator):
    parts = ["Lind, Anna <anna@x.se>", "cia@x.se", "dan@x.se", "Eva Ek <eva@x.se>"]

    assert parsing.parse_emails(separator.join(parts)) == ["anna@x.se", "cia@x.se", "dan@x.se", "eva@x.se"]


@pytest.mark.parametrize(
    "slip", ["cia. lind@x.se", "cia lind@x.se", "dan.x.se", "dan@x. se", "dan@kommun.x se", "dan @x.se", "dan(at)x.se"]
)
@pytest.mark.parametrize("pattern", ["{}", "anna@x.se, {}", "{}; Eva Ek <eva@x.se>", "{}, Eva Ek <eva@x.se>"])
def test_a_mistyped_address_is_refused_and_never_cut_or_dropped(slip, pattern):
    assert slip[:3] in get_parse_error(parsing.parse_emails, pattern.format(slip))


def test_two_email_addresses_or_none_are_rejected():
    assert "h@x.se och j@x.se" in get_parse_error(parsing.parse_email, "h@x.se; j@x.se")
    assert "med @ och punkt" in get_parse_error(parsing.parse_email, "helena")


@pytest.mark.parametrize(
    "text",
    [
        "222000-1933",
        "2220001933",
        "162220001933",
        "222000\u20111933",
        "222000\u00a01933",
        "Org.nr 222000-1933",
        "Organisationsnummer: 222000-1933",
        "SE222000193301",
        "Momsreg.nr: SE222000193301",
        "222000-1933.",
    ],
)
def test_organisation_numbers_are_read(text):
    assert parsing.parse_organisation_number(text) == "222000-1933"
    assert "stämmer inte" in get_parse_error(parsing.parse_organisation_number, "222000-1934")
