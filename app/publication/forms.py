"""Forms that register what was done with notices by hand."""

from wtforms import RadioField
from wtforms.validators import InputRequired

from app.kernel.forms import Day, Form

SHOWN, HIDDEN = "visades", "visades-inte"


class PostingForm(Form):
    """The day when the notice was put up on a physical board, or anew."""

    posted_on = Day("Dagen då anslaget sattes upp", "Ange den dag då anslaget sattes upp.")


class TakenDownForm(Form):
    """The day when the notice was taken down from a physical board."""

    taken_down_on = Day("Dagen då anslaget togs ned", "Ange den dag då anslaget togs ned.")


class ShownForm(Form):
    """Whether a notice was shown while nobody noted it."""

    answer = RadioField(
        "Visades anslaget under den tiden?",
        [InputRequired("Svara på om anslaget visades.")],
        choices={
            SHOWN: "Ja, anslagstavlan gick att läsa",
            HIDDEN: "Nej, sätt upp anslaget på nytt i dag",
        },
    )


class ConfirmForm(Form):
    """A question that is answered by its button alone."""
