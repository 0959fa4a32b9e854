"""What an applicant and the office write to each other."""

from app.applications.forms.applying import NumbersForm
from app.kernel.forms import Day, LongText

_MOST = 5_000


class WordsForm(NumbersForm):
    """What the applicant says beside the changes, or instead of them."""

    where = "svaret"

    text = LongText(
        "Svar med egna ord",
        limit=_MOST,
        description="Skriv här om något inte kan ändras i ansökan, och varför.",
    )


class QuestionForm(NumbersForm):
    """A question to the office, maybe for more time."""

    where = "frågan"

    text = LongText("Fråga", "Skriv vad ni undrar, eller varför ni behöver mer tid.", limit=_MOST)
    wanted_until = Day("Vi behöver tid till och med")


class AnswerForm(NumbersForm):
    """The office's answer."""

    where = "svaret"

    text = LongText("Svar", "Skriv ett svar.", limit=_MOST)
    given_until = Day("Ny sista dag", description="Lämna tomt om den gamla ska gälla.")
