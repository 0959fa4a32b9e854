"""Rows about applications; the answers of the form are one JSON per section, money is rows."""

from app.applications.models.application import (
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
from app.applications.models.deciding import (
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
