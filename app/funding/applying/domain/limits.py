"""What one applicant may send in a day; docs/reference/limits.md lists these."""

from app.kernel.core.limits import DAY, Limit

SUBMISSIONS = Limit("submission", 20, DAY, "Du har skickat in många ansökningar det senaste dygnet.")
QUESTIONS = Limit("question", 20, DAY, "Du har ställt många frågor det senaste dygnet.")
COMMENTS = Limit("comment", 200, DAY, "Du har skrivit många kommentarer det senaste dygnet.")
