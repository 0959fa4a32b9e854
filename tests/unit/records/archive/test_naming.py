"""Names in a package: any file system can hold them, and they are the same every time."""

from datetime import UTC, date, datetime

import pytest

from app.records.archive.domain import (
    AggregationFacts,
    PackageFacts,
    compute_stable_uuid,
    format_meeting_folder,
    format_package_name,
    format_xml_datetime,
    slugify,
)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Styrelsen", "styrelsen"),
        ("Omedelbart justerad §", "omedelbart-justerad"),
        ("Rättelse åt Örnsköldsvik", "rattelse-at-ornskoldsvik"),
        ("§§ 57–70", "57-70"),
        ("Delegationsbeslut 3/2017", "delegationsbeslut-3-2017"),
        ("../../etc/passwd", "etc-passwd"),
        ("–", ""),
    ],
)
def test_a_name_holds_only_what_every_file_system_knows(text, expected):
    assert slugify(text) == expected


def test_a_package_is_named_after_its_owner_and_year():
    assert format_package_name("222000-1933", 2016) == "arkiv-222000-1933-2016"
    assert format_package_name("", 2016) == "arkiv-forbundet-2016"
    assert format_package_name("222000-1933", 2016, complete=False).endswith("-2016-ofullstandigt")


def test_identifier_is_stable_and_unique():
    identifier = compute_stable_uuid("222000-1933", "minutes_version 3")

    assert identifier == compute_stable_uuid("222000-1933", "minutes_version 3")
    assert identifier != compute_stable_uuid("222000-1933", "minutes_version 4")
    assert identifier != compute_stable_uuid("222000-1934", "minutes_version 3")


def test_meeting_folder_is_under_its_month():
    assert format_meeting_folder(date(2016, 11, 18), "Styrelsen") == "data/2016-11/2016-11-18-styrelsen"


def test_months_come_in_order_whatever_the_order_of_the_meetings():
    meetings = tuple(
        AggregationFacts(str(day), "Möte", "Styrelsen", day, "", format_meeting_folder(day, "x"), ())
        for day in (date(2016, 11, 18), date(2016, 2, 12), date(2016, 11, 4))
    )
    package = PackageFacts("p", 2016, "F", "1", datetime(2017, 1, 1, tzinfo=UTC), meetings)

    days_by_month = {
        month.month: [aggregation.held_on.day for aggregation in aggregations]
        for month, aggregations in package.months.items()
    }
    assert list(days_by_month.items()) == [(2, [12]), (11, [4, 18])]
    assert list(package.files) == []
    assert package.moment == format_xml_datetime(package.made_at) == "2017-01-01T00:00:00Z"
