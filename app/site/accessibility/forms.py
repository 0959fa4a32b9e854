"""The form of the accessibility statement."""

from app.kernel.http.forms import DateField, EditForm, EnumRadioField, LongTextField
from app.site.accessibility.domain import CONFORMANCE_WORDS, METHOD_WORDS, REASON_HEADINGS

_LIMIT = 4000


def _create_list_field(name: str, help_text: str) -> LongTextField:
    return LongTextField(REASON_HEADINGS[name], plain="list", limit=_LIMIT, description=help_text)


class StatementForm(EditForm):
    text_owner = "association"

    conformance = EnumRadioField(
        "Hur väl följer webbplatsen lagen?",
        {conformance: words.capitalize() for conformance, words in CONFORMANCE_WORDS.items()},
        "Välj ett svar.",
    )
    faults = _create_list_field("faults", "En brist på varje rad, med orsaken.")
    burdens = _create_list_field("burdens", "En brist på varje rad, med skälet till att den inte åtgärdas.")
    exemptions = _create_list_field("exemptions", "En sak på varje rad, med det undantag i lagen som gäller.")
    method = EnumRadioField("Hur gjordes bedömningen?", METHOD_WORDS, "Välj ett svar.")
    method_note = LongTextField(
        "Mer om bedömningen", plain="statement", limit=_LIMIT, description="Vem som gjorde den, och hur."
    )
    assessed_on = DateField("Dag för bedömningen", "Ange dagen då bedömningen gjordes.")
