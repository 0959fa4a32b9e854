"""The columns that can make something secret, how the office sets each, and the scenarios that follow."""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from enum import StrEnum
from itertools import product
from typing import NamedTuple

from sqlalchemy import Column, MetaData

from app.decisions.public_minutes.models import PublishedVersion
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes.services.decision import outcomes
from tests.integration.kernel.secrecy import stories
from tests.integration.kernel.secrecy.desk import get_address
from tests.integration.kernel.secrecy.stories import Story

PROVISION = "39 kap. 2 § offentlighets- och sekretesslagen"
_SPEAKS_OF_SECRECY = re.compile("secre(?!tar)|confiden|closed_door|sekretess|hemlig|stängda dörr", re.IGNORECASE)


class Moment(StrEnum):
    FIRST = "from the start"
    QUEUED = "while the summons is queued"
    SUMMONED = "after the summons"
    HELD = "at the meeting"
    SIGNED = "after the signatures"
    PUBLISHED = "after publication"


def mark_case(story: Story) -> None:
    _mark_in_register(story, f"/diarium/{story.case_id}/sekretess")


def mark_record(story: Story) -> None:
    _mark_in_register(story, f"/diarium/{story.case_id}/handling/{story.record.serial}/sekretess")


def _mark_in_register(story: Story, address: str) -> None:
    story.desk.press(story.desk.open(address), "Spara sekretessmarkeringen", provision=PROVISION)


def mark_item(story: Story) -> None:
    item = story.item
    details = replace(agenda.get_item_details(item), secrecy=PROVISION)
    story.desk.do(
        agenda.edit_item, meeting=story.desk.meeting, item_id=item.id, version=item.version_id, details=details
    )


def mark_annex(story: Story) -> None:
    story.desk.do(
        annex_files.edit_annex, meeting=story.desk.meeting, number=story.annex.number, title="", secrecy=PROVISION
    )


def mark_and_remove(story: Story) -> None:
    desk = story.desk
    if isinstance(story, stories.WrongAnnex):
        mark_annex(story)
        desk.do(annex_files.remove_annex, meeting=desk.meeting, number=story.annex.number)
    else:
        mark_item(story)
        desk.do(agenda.remove_item, meeting=desk.meeting, item_id=story.item.id)


def close_doors(story: Story) -> None:
    story.do_in_paragraph(outcomes.set_closed_doors, closed=True)


def mask_passage(story: stories.Passage) -> None:
    page = story.desk.open(get_address(story.desk.meeting, "publicering"))
    (place,) = page.tree.xpath(
        "//select[@name='hand-place']/option[starts-with(., $label)]/@value", label=f"§ {story.paragraph.number} "
    )
    typed = {"place": place, "text": story.word, "kind": "confidentiality", "provision": PROVISION}
    story.desk.press(page, "Maska texten", **{f"hand-{name}": value for name, value in typed.items()})
    if story.desk.session.query(PublishedVersion).count():  # a published version never changes, so it is replaced
        story.desk.press(story.desk.open(get_address(story.desk.meeting, "publicering")), "Publicera protokollet")


class Source(NamedTuple):
    name: str
    mark: Callable[..., None]
    moments: tuple[Moment, ...]
    stories: tuple[type[Story], ...]


_ON_THE_AGENDA = (Moment.FIRST, Moment.QUEUED, Moment.SUMMONED)  # the agenda closes when the meeting opens
_IN_THE_REGISTER = (*_ON_THE_AGENDA, Moment.PUBLISHED)
_ITEMS = (stories.Decided, stories.Tabled, stories.Copied, stories.Granted)
SOURCES = {
    "case_file.confidentiality_provision": Source(
        "case",
        mark_case,
        _IN_THE_REGISTER,
        (*_ITEMS, stories.BetweenMeetings, stories.Applied, stories.Reported, stories.Governed, stories.GroupMet),
    ),
    "record.confidentiality_provision": Source("record", mark_record, _IN_THE_REGISTER, (stories.Received,)),
    "agenda_item.secrecy": Source("item", mark_item, _ON_THE_AGENDA, _ITEMS),
    "annex.secrecy": Source("annex", mark_annex, _ON_THE_AGENDA, (stories.Annexed, stories.Budgeted)),
    "kept_mark.provision": Source(
        "removal", mark_and_remove, (Moment.SUMMONED,), (stories.WrongItem, stories.WrongAnnex)
    ),
    "paragraph.behind_closed_doors": Source("doors", close_doors, (Moment.HELD,), _ITEMS),
    "masking.kind": Source("mask", mask_passage, (Moment.SIGNED, Moment.PUBLISHED), (stories.Passage,)),
}


class Scenario(NamedTuple):
    source: Source
    story: type[Story]
    moment: Moment

    @property
    def name(self) -> str:
        return f"{self.source.name}-{self.story.__name__}-{self.moment.name}".lower()


def _list_scenarios() -> Iterator[Scenario]:
    """A queued summons is stopped in the same way whatever the story, so each source tries that once."""
    for source in SOURCES.values():
        for story, moment in product(source.stories, source.moments):
            if moment is not Moment.QUEUED or story is source.stories[0]:
                yield Scenario(source, story, moment)


SCENARIOS = {scenario.name: scenario for scenario in _list_scenarios()}


def find_source_columns(metadata: MetaData) -> set[str]:
    """Return the columns whose name, label or choices speak of secrecy."""
    return {
        f"{table.name}.{column.name}"
        for table in metadata.tables.values()
        for column in table.columns
        if _SPEAKS_OF_SECRECY.search(_describe(column))
    }


def _describe(column: Column) -> str:
    labels = [getattr(declared, "label", "") for declared in column.info.values()]
    return " ".join(map(str, [column.name, *labels, *getattr(column.type, "enums", ())]))
