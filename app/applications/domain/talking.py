"""Questions between an applicant and the office: what more time can mean. Pure."""

from datetime import date

from app.kernel.errors import DomainError

TALKING = {
    "question.empty": "Skriv något innan du skickar.",
    "question.no_more_time": (
        "Till och med {day} är inte mer tid än ni har. Välj en senare dag, eller lämna tomt."
    ),
    "question.answered": "Frågan är redan besvarad. Ladda om sidan, så ser du svaret.",
    "question.day_over": "Dagen {day} har redan varit. Ange en dag från och med i dag.",
    "question.nothing_to_extend": (
        "Den sökande har ingen sista dag att hålla just nu. Lämna fältet tomt."
    ),
}


def check_wanted(until: date, last_day: date | None, today: date) -> None:
    """Refuse a wish for more time that gives none; raises DomainError on ``wanted_until``."""
    if until <= max(last_day or today, today):
        raise DomainError("question.no_more_time", field="wanted_until", day=until)


def check_given(until: date, last_day: date | None, today: date) -> None:
    """Refuse time that is over or that nothing waits for; raises DomainError on ``given_until``."""
    if last_day is None:
        raise DomainError("question.nothing_to_extend", field="given_until")
    if until < today:
        raise DomainError("question.day_over", field="given_until", day=until)
