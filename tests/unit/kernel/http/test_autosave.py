"""What autosave stores in the place of a field that is wrong."""

import pytest
from werkzeug.datastructures import MultiDict
from wtforms import FieldList, Form, FormField, StringField
from wtforms.validators import Email

from app.kernel.http.autosave import reset_invalid_fields


class Contact(Form):
    name = StringField()
    email = StringField(validators=[Email()])


class Contacts(Form):
    rows = FieldList(FormField(Contact))


NINA, RUT = {"name": "Nina", "email": "n@kommun.se"}, {"name": "Rut", "email": "r@kommun.se"}


@pytest.mark.parametrize(("order", "stored"), [((0, 1), "r@kommun.se"), ((1, 0), None)])
def test_a_wrong_cell_gets_its_own_stored_value_and_never_that_of_another_row(order, stored):
    rows = dict(zip(order, (NINA, RUT | {"email": "rut@"}), strict=True))
    sent = {f"rows-{at}-{name}": text for at, row in rows.items() for name, text in row.items()}
    form = Contacts(MultiDict(sent), data={"rows": [NINA, RUT]})
    assert not form.validate()

    reset_invalid_fields(form)

    assert form.data["rows"][order[1]] == {"name": "Rut", "email": stored}
