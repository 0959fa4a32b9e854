"""Rows about applications, from the call to the agreement; the schema is read from here."""

from app.applications.models.applying import (
    Application,
    ApplicationFile,
    ApplicationPlace,
    ApplicationSection,
    AppliedYear,
    Call,
    Collaborator,
    SavedView,
    SectionComment,
    SignUp,
    Submission,
)
from app.applications.models.granting import (
    Agreement,
    AgreementPayment,
    AgreementReport,
    ApplicationDecision,
    DecisionLetter,
    FundFrame,
    GrantLine,
    RecordedDecision,
)
from app.applications.models.handling import (
    CompletionPoint,
    CompletionRequest,
    GroupMeeting,
    Opinion,
    Preparation,
    Question,
)
