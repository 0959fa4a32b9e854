"""The calls' own questions as columns of the export."""

from datetime import date

from app.funding.applications.domain.call_form import FILES, MORE, CustomQuestion, TailoredForm
from app.funding.applications.domain.form import FieldType
from app.funding.casework.domain.own_answers import build_columns
from app.kernel.text.spreadsheets.table_writer import Ore


def test_calls_share_a_column_and_answers_keep_their_type():
    rent, start = CustomQuestion("Hyra", FieldType.MONEY), CustomQuestion("Start", FieldType.DAY)
    first = TailoredForm(custom_questions=((MORE, rent), (FILES, CustomQuestion("Stadgar"))))
    second = TailoredForm(custom_questions=((MORE, start), (MORE, rent)))
    submitted = {1: (first, {MORE: {rent.name: 0}}), 3: (second, {MORE: {start.name: "2027-01-04", rent.name: 500_00}})}

    assert build_columns([1, 2, 3], submitted) == (
        ["Hyra", "Start"],
        [(Ore(0), None), (None, None), (Ore(500_00), date(2027, 1, 4))],
    )


def test_a_count_is_a_number_a_line_is_text_and_no_answer_is_an_empty_cell():
    count, place = CustomQuestion("Antal", FieldType.WHOLE), CustomQuestion("Ort")
    form = TailoredForm(custom_questions=((MORE, count), (MORE, place)))
    submitted = {1: (form, {MORE: {count.name: 12, place.name: "Älvby"}}), 2: (form, {})}

    assert build_columns([1, 2], submitted) == (["Antal", "Ort"], [(12, "Älvby"), (None, None)])
