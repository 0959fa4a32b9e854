"""The facts that decide who may read and write an application. Pure."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from app.funding.applications.domain.states import AFTER_SUBMISSION, PENDING, ApplicationState


class WriterPart(StrEnum):
    """What a collaborator may do with an application."""

    SUBMIT = "submit"
    WRITE = "write"
    COMMENT = "comment"
    FORMER = "former"  # applied for a change of owner that is signed; only reads it


PART_WORDS = {
    WriterPart.SUBMIT: "Skriver, bjuder in och skickar in",
    WriterPart.WRITE: "Skriver",
    WriterPart.COMMENT: "Läser och kommenterar",
}
FORMER_WORDS = {WriterPart.FORMER: "Har lämnat över insatsen"}


# The board may read an application once it is on an agenda.
BOARD_VISIBLE_STATES = frozenset({ApplicationState.ON_AGENDA, ApplicationState.DECIDED, ApplicationState.CLOSED})


@dataclass(frozen=True, slots=True)
class Access:
    """The facts that decide who may do what with an application.

    ``parts`` is by person; ``body_ids`` are the preparatory groups that have it or took a position on it;
    ``pages_to_complete`` are the form pages that an open request for completion is about.
    """

    application_id: int
    state: ApplicationState
    on_paper: bool = False
    completion_open: bool = False
    parts: Mapping[int, WriterPart] = field(default_factory=dict)
    former: frozenset[int] = frozenset()
    body_ids: frozenset[int] = frozenset()
    pages_to_complete: frozenset[str] = frozenset()
    has_case: bool = True
    was_before_board: bool = False  # when it was withdrawn, or earlier

    @property
    def has_reached_board(self) -> bool:
        return self.state in BOARD_VISIBLE_STATES or self.was_before_board

    @property
    def handed_in(self) -> bool:
        """Whether it has been submitted; a draft is private to its writers, also once it is withdrawn."""
        return self.state in AFTER_SUBMISSION and self.has_case

    @property
    def can_be_written(self) -> bool:
        """Whether the applicant's answers can be edited now."""
        is_draft = self.state is ApplicationState.DRAFT
        return is_draft or (self.completion_open and self.state in PENDING)

    def can_edit_page(self, key: str) -> bool:
        """Return whether a form page is editable: any in a draft, later only if asked for.

        The attachments are the page "files".
        """
        if self.state is ApplicationState.DRAFT:
            return True
        return self.can_be_written and key in self.pages_to_complete


WRITING_ACTIONS = (
    "application.draft_created",
    "application.section_saved",
    "application.form_brought_in",
    "application.file_added",
    "application.file_removed",
    "application.invite_colleague",
    "application.withdraw_invitation",
    "application.add_collaborator",
    "application.change_part",
    "application.remove_collaborator",
    "application.restored",
)
WRITERS_PRIVATE_ACTIONS = (*WRITING_ACTIONS, "application.commented", "application.comment_settled")
"""What those who write do among themselves: no page of others tells of it."""
