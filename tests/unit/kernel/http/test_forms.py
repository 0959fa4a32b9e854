"""Forms keep what was typed and say in Swedish what to write instead."""

from datetime import date, time

import pytest
from flask import Flask
from werkzeug.datastructures import MultiDict
from wtforms import FieldList, FormField, SelectField
from wtforms.fields.choices import SelectChoice

from app.kernel.core.errors import DomainError, EditConflict, register_messages
from app.kernel.http import forms
from app.kernel.http.forms import (
    DateField,
    EmailField,
    Form,
    LongTextField,
    MoneyField,
    TextField,
    TimeField,
    VersionField,
    WholeNumberField,
)


class Letter(Form):
    class Meta(Form.Meta):
        csrf = False

    heading = TextField("Rubrik", "Skriv en rubrik.", limit=20)
    body = LongTextField("Text")
    on = DateField("Datum", "Ange datum.")
    at = TimeField("Klockslag")
    amount = MoneyField("Belopp")
    copies = WholeNumberField("Antal")
    reply_to = EmailField("E-post")
    kind = SelectField("Slag", choices=[SelectChoice("a", "A")], default="a")
    version = VersionField()


GOOD = {"heading": "Kallelse", "on": "2017-02-24", "kind": "a"}


@pytest.fixture(autouse=True)
def context():
    with Flask("forms").app_context():
        yield


def submit_form(**values: str) -> Letter:
    form = Letter(formdata=MultiDict({**GOOD, **values}))
    form.validate()
    return form


def get_only_error(form: Letter, name: str) -> str:
    assert list(form.errors) == [name]
    return form.errors[name][0]


def test_good_values_are_read():
    form = submit_form(at="9.05", amount="1 250,50", copies="7", version="3", body=" rad\r\nrad ", reply_to="a@b.se")

    assert form.errors == {}
    assert (form.on.data, form.at.data) == (date(2017, 2, 24), time(9, 5))
    assert (form.amount.data, form.copies.data, form.version.data) == (125_050, 7, 3)
    assert form.body.data == "rad\nrad"


def test_spaces_are_no_answer_to_what_is_required():
    assert get_only_error(submit_form(on="  "), "on") == "Ange datum."


def test_service_kwargs_have_defaults_for_unsent_text_and_version():
    service_kwargs = Letter.with_fields({"more": TextField("Mer")}, MultiDict(GOOD)).service_kwargs

    assert (service_kwargs["on"], service_kwargs["amount"]) == (date(2017, 2, 24), None)
    assert (service_kwargs["heading"], service_kwargs["more"], service_kwargs["version"]) == ("Kallelse", "", 0)


def test_a_date_that_does_not_exist_is_refused_and_shown_again():
    form = submit_form(on="2017-06-31")

    assert get_only_error(form, "on") == "Datumet 2017-06-31 finns inte. Kontrollera dag och månad."
    assert 'value="2017-06-31"' in form.on()


@pytest.mark.parametrize("text", ["igår", "20170631x"])
def test_what_is_not_a_date_gets_an_example(text):
    assert "till exempel 2017-02-24" in get_only_error(submit_form(on=text), "on")


def test_missing_required_value_gets_the_fields_own_message():
    assert get_only_error(submit_form(heading="  "), "heading") == "Skriv en rubrik."
    assert get_only_error(submit_form(on=""), "on") == "Ange datum."


@pytest.mark.parametrize(
    ("name", "text", "hint"),
    [
        ("at", "nio", "09.00"),
        ("at", "25:00", "09.00"),
        ("amount", "tolv", "600"),
        ("copies", "sju", "7"),
        ("copies", "7,5", "7"),
        ("reply_to", "anna@", "@"),
        ("kind", "zz", "Välj"),
    ],
)
def test_a_bad_value_is_kept_and_gets_an_example(name, text, hint):
    form = submit_form(**{name: text})

    assert hint in get_only_error(form, name)
    if name != "kind":
        assert f'value="{text}"' in form[name]()


def test_control_characters_are_made_visible_and_refused():
    form = submit_form(heading="Kall\x07else\x7f")

    assert "styrtecken" in get_only_error(form, "heading")
    assert form.heading.data == "Kall␇else␡"


def test_visible_control_pictures_must_be_erased_too():
    assert "styrtecken" in get_only_error(submit_form(body="Kall␇else"), "body")


def test_tabs_and_line_ends_are_no_control_characters():
    assert submit_form(body="a\tb\nc").errors == {}


def test_a_break_within_a_paragraph_of_word_is_a_line_break_or_a_space():
    form = submit_form(heading="Ett\vtvå", body="ett\vtvå\u2028tre\r\nfyra\f")

    assert form.errors == {}
    assert (form.heading.data, form.body.data) == ("Ett två", "ett\ntvå\ntre\nfyra")


def test_a_text_over_its_limit_is_refused_with_the_limit():
    assert get_only_error(submit_form(heading="x" * 21), "heading") == ("Texten är för lång. Skriv högst 20 tecken.")


@pytest.mark.parametrize("text", ["", "abc", "-1"])
def test_a_broken_version_counts_as_the_oldest(text):
    assert submit_form(version=text).version.data == 0


def test_domain_error_is_shown_at_its_field_or_in_the_summary():
    register_messages({"letter.taken": "Rubriken finns redan.", "letter.closed": "Det är stängt."})
    form = submit_form()

    with form.catch_domain_errors():
        raise DomainError("letter.taken", field="heading")
    with form.catch_domain_errors():
        raise DomainError("letter.closed", field="unknown")

    assert form.summary_errors == [(None, "Det är stängt."), ("#heading", "Rubriken finns redan.")]


def test_a_conflict_is_not_a_refusal():
    with pytest.raises(EditConflict), submit_form().catch_domain_errors():
        raise EditConflict([], version=2)


def test_errors_of_nested_forms_reach_the_summary():
    class Row(Form):
        class Meta(Form.Meta):
            csrf = False

        text = TextField("Text", "Skriv en text.")

    class Rows(Letter):
        rows = FieldList(FormField(Row))

    form = Rows(formdata=MultiDict({**GOOD, "rows-0-text": ""}))
    form.validate()

    assert [text for _, text in form.summary_errors] == ["Skriv en text."]


def test_the_stored_value_is_shown_when_nothing_was_typed():
    form = Letter(
        formdata=None, data={"on": date(2017, 2, 24), "at": time(9), "amount": 125_050, "copies": 0, "version": 4}
    )

    displayed_values = {name: form[name]._value() for name in ("on", "at", "amount", "copies", "version")}

    assert displayed_values == {
        "on": "2017-02-24", "at": "09.00", "amount": "1\u00a0250,50", "copies": "0", "version": "4",
    }  # fmt: skip
    assert forms.clean_text(None) is None


class Change(Form):
    class Meta(Form.Meta):
        csrf = False

    tell = forms.TellField()


@pytest.mark.parametrize(("posted", "tells"), [(None, True), ({"tell": "y"}, True), ({"place": "Visby"}, False)])
def test_telling_is_ticked_on_the_page_but_a_post_without_it_tells_nobody(posted, tells):
    form = Change(formdata=posted and MultiDict(posted))
    assert form.service_kwargs == {"tell": tells}
