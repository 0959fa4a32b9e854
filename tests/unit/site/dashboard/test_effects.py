"""What the office is told of a fault in the installation."""

from app.documents.pdf import libreoffice, sandbox
from app.kernel.health import checks
from app.kernel.health.conditions import HealthState
from app.kernel.mail import transport
from app.kernel.ops import startup
from app.site.dashboard.domain.effects import EFFECTS, describe_effect
from app.site.search.services.files import SCANS


def test_the_effects_belong_to_real_checks():
    parts = {checks.ADDRESS, transport.COMPONENT, startup.PART, libreoffice.PROGRAM, libreoffice.FONTS}

    assert {part for part, _ in EFFECTS} == {*parts, sandbox.COMPONENT, SCANS}
    assert {state for _, state in EFFECTS} == {HealthState.WARNING, HealthState.STOPPED}


def test_only_an_operators_sentence_is_replaced():
    assert describe_effect("E-post", HealthState.STOPPED, "Ange SMTP_HOST.") == (
        "E-post från Klubba kommer inte fram just nu."
    )
    assert describe_effect("Disk", HealthState.WARNING, "Disken är nästan full.") == "Disken är nästan full."
