"""A grant has no money for a year outside its period."""

from datetime import date

import pytest

from app.funding.applications.domain.states import DecisionKind
from app.funding.rulings.domain.ruling import Ruling, Subject, require_years_in_period
from app.kernel.core.errors import DomainError

SUBJECT = Subject(name="Stegen", organisation="Norsjö kommun", starts_on=date(2027, 3, 1), ends_on=date(2027, 12, 31))


@pytest.mark.parametrize("year", [2026, 2028])
def test_only_the_years_of_the_period_are_granted(year):
    require_years_in_period(Ruling(DecisionKind.GRANT, amounts={(2027, 1): 100}), SUBJECT)

    with pytest.raises(DomainError, match="year_outside"):
        require_years_in_period(Ruling(DecisionKind.GRANT, amounts={(2027, 1): 100, (year, 1): 80}), SUBJECT)
