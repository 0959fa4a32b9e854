"""Who may do what with applications: each permission is an OR of ANDs."""

from app.funding.applications.domain.access import Access, WriterPart
from app.kernel.core.actor import (
    Actor,
    Predicate,
    Role,
    allow_anyone,
    has_role,
    is_applicant,
    is_auditor,
    is_board,
    is_office,
    is_preparatory_member,
    permission,
)


def can_see_others_applications(actor: Actor | None, obj: object | None) -> bool:
    """Allow roles that read other people's applications; an applicant sees only her own."""
    return any(predicate(actor, obj) for predicate in (is_office, is_board, is_preparatory_member, is_auditor))


# Every seat in a preparatory group gives this role; ``is_in_assigned_group`` checks which group.
group_seat = has_role(Role.MEMBER)


def is_former_owner(actor: Actor | None, obj: object | None) -> bool:
    """Allow a person who applied for a change of owner that has been signed."""
    return actor is not None and isinstance(obj, Access) and actor.person_id in obj.former


def _has_part(*parts: WriterPart) -> Predicate:
    """Build a predicate that allows collaborators with one of these parts."""

    def allows(actor: Actor | None, obj: object | None) -> bool:
        if actor is None or not isinstance(obj, Access):
            return actor is not None
        return obj.parts.get(actor.person_id) in parts

    return allows


is_collaborator = _has_part(WriterPart.COMMENT, WriterPart.WRITE, WriterPart.SUBMIT)
is_writer = _has_part(WriterPart.WRITE, WriterPart.SUBMIT)
is_submitter = _has_part(WriterPart.SUBMIT)  # may invite others and submit


def is_on_paper(_actor: Actor | None, obj: object | None) -> bool:
    """Match an application that the office writes for the applicant."""
    return not isinstance(obj, Access) or obj.on_paper


def is_submitted(_actor: Actor | None, obj: object | None) -> bool:
    """Match an application that has been submitted."""
    return not isinstance(obj, Access) or obj.handed_in


def has_reached_board(_actor: Actor | None, obj: object | None) -> bool:
    """Match an application that has been on the board's agenda."""
    return not isinstance(obj, Access) or obj.has_reached_board


def is_in_assigned_group(actor: Actor | None, obj: object | None) -> bool:
    """Allow a member of a preparatory group that the application is assigned to."""
    if actor is None or not isinstance(obj, Access):
        return actor is not None
    return any(body_id in obj.body_ids for _, body_id in actor.seats)


def has_seat_in_body(actor: Actor | None, obj: object | None) -> bool:
    """Allow a person with a seat in the body whose id is ``obj``."""
    if actor is None or not isinstance(obj, int):
        return actor is not None
    return any(body_id == obj for _, body_id in actor.seats)


def sits_in_presidium(actor: Actor | None, obj: object | None) -> bool:
    """Allow a member of the presidium whose id is ``obj``."""
    return actor is not None and any(obj in {None, body_id} for body_id in actor.presidium_ids)


# The list of applications: each sees those that READ_APPLICATION lets through.
SEE_APPLICATIONS = permission("applications.see", is_office, is_board, is_preparatory_member, is_auditor, is_applicant)
# One application; a draft is private to its writers.
READ_APPLICATION = permission(
    "applications.read",
    (is_office, is_submitted),
    (is_office, is_on_paper),
    is_collaborator,
    is_former_owner,
    (group_seat, is_in_assigned_group, is_submitted),
    (is_board, has_reached_board),
    (is_auditor, is_submitted),
)
# Begin an application; the office does it for one that came on paper.
APPLY = permission("applications.apply", is_applicant, is_office)
# Answer a call. A member of a group becomes an applicant too by beginning.
BEGIN_APPLICATION = permission("applications.begin", is_applicant, is_office, is_preparatory_member)
# Change the answers, the attachments.
WRITE_APPLICATION = permission("applications.write", is_writer, (is_office, is_on_paper))
# Answers that are not sent yet, and remarks between those who write.
COMMENT_APPLICATION = permission("applications.comment", is_collaborator, (is_office, is_on_paper))
# Invite colleagues, submit, answer a request for completion.
SUBMIT_APPLICATION = permission("applications.submit", is_submitter, (is_office, is_on_paper))
# Withdraw; the office does it for an applicant who has said so outside Klubba.
WITHDRAW_APPLICATION = permission(
    "applications.withdraw", is_submitter, (is_office, is_on_paper), (is_office, is_submitted)
)
# Decline a grant; the office does it for an applicant who has declined outside Klubba.
DECLINE_GRANT = permission("applications.decline", is_submitter, (is_office, is_submitted))
# Register, ask for completion, assign, propose, put on the agenda, letters and agreements.
HANDLE_APPLICATION = permission("applications.handle", (is_office, is_submitted))
# Override a blocking rule; of a draft the office sees only the name (rule F5).
OVERRULE_APPLICATION = permission("applications.overrule", is_office)
# Let somebody else answer for an application when its contact has left; of a draft no more is seen.
REPLACE_CONTACT = permission("applications.replace_contact", is_office)
# Questions to the office and its answers; of a draft the office sees no more than its name.
READ_QUESTIONS = permission("applications.read_questions", is_collaborator, is_office)
ASK_OFFICE = permission("applications.ask_office", is_collaborator)
ANSWER_QUESTION = permission("applications.answer_question", is_office)
# What the office and the preparing people see of the handling, beside the application itself.
READ_PREPARATION = permission(
    "applications.read_preparation",
    (is_office, is_submitted),
    (group_seat, is_in_assigned_group, is_submitted),
    (is_board, has_reached_board),
    (is_auditor, is_submitted),
)
# The board reads the opinions when the application has come to it.
READ_AS_BOARD = permission("applications.read_as_board", (is_board, has_reached_board))
# Give one's own organisation's opinion.
GIVE_OPINION = permission("applications.give_opinion", (group_seat, is_in_assigned_group, is_submitted))
# The meetings of the preparatory groups and the presidium: notes and reports. The office writes them.
READ_GROUPS = permission(
    "applications.read_groups", is_office, is_auditor, (group_seat, has_seat_in_body), sits_in_presidium
)
KEEP_GROUPS = permission("applications.keep_groups", is_office)
# Calls, frames, exports, saved views of the whole.
MANAGE_CALLS = permission("applications.manage_calls", is_office)
MANAGE_FRAME = permission("applications.manage_frame", is_office)
SEE_MONEY = permission("applications.see_money", is_office, is_board, is_auditor)
# The list as a file.
EXPORT_APPLICATIONS = permission("applications.export", is_office, is_board, is_auditor)
# Who gets the money entry in the menu; the board sees sums where it decides.
FOLLOW_MONEY = permission("applications.follow_money", is_office, is_auditor)
# The public's pages.
READ_PUBLIC = permission("applications.read_public", allow_anyone)
