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
    note = StringField()


NINA, RUT = {"name": "Nina", "email": "n@kommun.se"}, {"name": "Rut", "email": "r@kommun.se"}


@pytest.mark.parametrize("order", [(0, 1), (1, 0)])
def test_a_wrong_cell_leaves_all_rows_as_they_are_stored(order):
    rows = dict(zip(order, (NINA | {"name": "Nina Ek"}, RUT | {"email": "rut@"}), strict=True))
    sent = {f"rows-{at}-{name}": text for at, row in rows.items() for name, text in row.items()}
    form = Contacts(MultiDict(sent | {"note": "Ny"}), data={"rows": [NINA, RUT]})
    assert not form.validate()

    assert reset_invalid_fields(form) == {"rows"}

    assert form.data == {"rows": [NINA, RUT], "note": "Ny"}
