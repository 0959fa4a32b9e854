"""The export file of a meeting or an application covers everything stored about it."""

import pytest
from sqlalchemy import inspect

from app.association.register import exchange
from app.funding.casework.exchange import APPLICATION
from app.kernel.database.db import Base
from app.kernel.database.exchange.formats import FilePart, Format, InlineReference
from app.kernel.database.exchange.json_schema import build_schema
from app.meetings.minutes.exchange import MEETING

# Tables that point at rows of the file and are not in it, and why.
ELSEWHERE = {
    MEETING: {
        "appeal": "followed up by the association that is party to it",
        "attested_document": "documents under way to an archive, which is the association's own",
        "circulation": "sent from where the minutes were attested",
        "commission": "followed up where it was given",
        "correction_proposal": "signed where the matter is handled; the rättelse names its signers",
        "dispatch": "sent from where the minutes were attested",
        "dispatch_recipient": "sent from where the minutes were attested",
        "uninvited_official": "the office of this installation; the file lists those who are summoned",
        "election_answer": "the seats are those of the association that holds the file",
        "former_meeting_day": "the URLs that it had in this installation",
        "item_author": "an office's choice of who may write, over when the meeting is held",
        "item_copy": "its original is on another meeting's agenda",
        "masking": "a disclosure is answered by the authority that was asked",
        "meeting_announcement": "a notice stays on the board where it was put up",
        "own_duty_done": "the duties are the office's own",
        "packet": "made anew from the papers",
        "planned_meeting": "the plan of the year is the association's own",
        "notified_day": "a notice stays on the board where it was put up",
        "posting": "a notice stays on the board where it was put up",
        "private_note": "a person's own",
        "published_version": "published where the minutes were attested",
        "quoted_matter": "what waits here for a meeting of this association's",
        "quoted_paragraph": "the heading that the decision quotes links them too",
        "read_mark": "a person's own",
        "reply": "an answer to a summons that was sent from elsewhere",
        "requeued_matter": "what waits here for a meeting of this association's",
        "required_notice": "the members that announce are those of the association that attested",
        "review_comment": "the round before the signatures is over when a meeting is moved",
        "review_draft_request": "the chair was asked by e-mail from this installation",
        "review_mark": "the round before the signatures is over when a meeting is moved",
        "review_reading": "the round before the signatures is over when a meeting is moved",
        "review_refusal": "the round before the signatures is over when a meeting is moved",
        "shown_paragraph": "published where the minutes were attested",
        "review_reminder": "the round before the signatures is over when a meeting is moved",
        "room": "which § is dealt with right now",
        "told_occasion": "what people were told from this installation",
        "signed_ruling": "what took effect where the matter is handled; the § has its own ruling",
        "signing_request": "under way at a service that knows the first association",
        "summons_opening": "who has read what was sent from elsewhere",
        "unsaved_text": "what a person's editor holds",
        "waiting_matter": "what waits here for a meeting of this association's",
    },
    APPLICATION: {
        "activity": "what the budget and the books of this association point at",
        "application_invitation": "its link leads to the installation that sent it",
        "detached_attachment": "the attachment is exported as removed",
        "earlier_call": "who has been told of a change of the call in this installation",
        "former_collaborator": "explains a closed page to somebody who had it open in this installation",
        "initiative": "followed up where the money is paid",
        "initiative_extension": "followed up where the money is paid",
        "opinion_link": "opens the round in this installation only",
        "payment_part": "followed up where the money is paid",
        "carry_over": "followed up where the money is paid",
    },
}
forms = pytest.mark.parametrize("form", [MEETING, APPLICATION], ids=["meeting", "application"])


def forgotten(part: FilePart, exported_columns: set[str]) -> set[str]:
    """Return the columns of a model that are neither in the file nor left out for a reason."""
    structure = {"id", "version_id", part.parent, part.place}
    reasons = {name for name, omission in part.omitted.items() if omission.reason}
    return set(inspect(part.model).columns.keys()) - structure - reasons - exported_columns


@forms
def test_every_column_is_in_the_file_or_left_out_for_a_reason(app, form: Format):
    inline = [link.part for link in form.links.values() if isinstance(link, InlineReference)]
    for part in [*form.iter_parts(), *inline]:
        described = build_schema(form)["$defs"][part.model.__table__.name]["properties"]
        exported_columns = {field.name for field in form.fields(part) if field.key in described}
        assert forgotten(part, exported_columns) == set(), (
            f"export these columns of {part.model}, or say why not in its `omitted`"
        )


def test_shared_file_parts_cover_every_column():
    for part in (
        exchange.PERSON,
        exchange.SOMEBODY_ROW,
        exchange.CASE,
        exchange.RECORD,
        exchange.VERSION,
        exchange.SINGLE,
    ):
        assert forgotten(part, set(exchange.build_row_schema(part)["properties"])) == set(), (
            f"export these columns of {part.model}, or say why not in its `omitted`"
        )


def test_shared_file_parts_export_no_foreign_keys():
    for part in (
        exchange.PERSON,
        exchange.SOMEBODY_ROW,
        exchange.CASE,
        exchange.RECORD,
        exchange.VERSION,
        exchange.SINGLE,
    ):
        foreign_key_columns = [column.name for _, column in part.columns() if column.foreign_keys]
        assert foreign_key_columns == [], "an id means another row elsewhere: say in `omitted` why it stays"


@forms
def test_every_table_that_points_at_the_file_is_in_it_or_has_a_reason(app, form: Format):
    inside = {part.model.__table__ for part in form.iter_parts()}
    outside = {
        table.name
        for table in Base.metadata.tables.values()
        if table not in inside and any(key.column.table in inside for key in table.foreign_keys)
    }

    assert outside == set(ELSEWHERE[form]), (
        f"add the table as a part of the {form.key}'s file, or to ELSEWHERE in {__file__} with the reason. "
        "Take out a table that no longer points at the file"
    )
