"""By when the minutes are to be signed, and when the signers are reminded (rule K7). Pure."""

from dataclasses import dataclass
from datetime import date, timedelta

from app.association.organisation.domain.charter import Charter


@dataclass(frozen=True, slots=True)
class AttestationDates:
    """When the minutes are to be attested (rule K7, KL 6:35)."""

    remind_on: date
    last_day: date
    rule: str  # "14 dagar efter sammanträdet"

    def late(self, today: date) -> bool:
        """Return whether the last day for attestation has passed."""
        return today > self.last_day

    def soon(self, today: date) -> bool:
        """Return whether today is between the reminder day and the last day."""
        return self.remind_on <= today <= self.last_day


def attestation_dates(ended_on: date, charter: Charter | None = None) -> AttestationDates:
    """Return the reminder and the last day, counted from the day that the meeting ended (K7)."""
    rules = charter or Charter()
    return AttestationDates(
        ended_on + timedelta(days=rules.attestation_reminder_days),
        ended_on + timedelta(days=rules.attestation_days),
        f"{rules.attestation_days} dagar efter sammanträdet",
    )
