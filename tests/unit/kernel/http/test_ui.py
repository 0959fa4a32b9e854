"""Dates, times and assets as a person sees them."""

from datetime import UTC, date, datetime, time

import pytest
from markupsafe import Markup

from app.kernel.http import ui

DAY = date(2017, 2, 24)


@pytest.mark.parametrize(
    ("write", "value", "text"),
    [
        (ui.full_date, DAY, "fredag 24 februari 2017"),
        (ui.long_date, DAY, "24 februari 2017"),
        (ui.iso_date_and_time, datetime(2017, 7, 1, 12, 2, tzinfo=UTC), "2017-07-01 kl. 14.02"),
        (ui.iso_date, DAY, "2017-02-24"),
        (ui.clock_time, time(9, 0), "09.00"),
        (ui.clock_time, datetime(2017, 2, 24, 8, 0, tzinfo=UTC), "09.00"),
        (ui.iso_date, datetime(2017, 2, 23, 23, 30, tzinfo=UTC), "2017-02-24"),
        (ui.date_and_time, datetime(2017, 7, 1, 12, 2, tzinfo=UTC), "1 juli 2017 kl. 14.02"),
    ],
)
def test_swedish_dates_and_times(write, value, text):
    assert write(value) == text


@pytest.mark.parametrize(
    "write", [ui.full_date, ui.long_date, ui.iso_date_and_time, ui.iso_date, ui.clock_time, ui.date_and_time]
)
def test_what_is_not_known_is_a_dash(write):
    assert write(None) == "—"


@pytest.mark.parametrize(
    ("text", "html"),
    [
        ("<b> 2017-02-24.", '&lt;b&gt; <span class="nowrap">2017-02-24</span>.'),
        (Markup('<a href="/2017-02-24">i dag</a>'), '<a href="/2017-02-24">i dag</a>'),
        (Markup("<textarea>\n2017-02-24</textarea>"), "<textarea>\n2017-02-24</textarea>"),
        (7, "7"),
    ],
)
def test_a_date_in_text_is_kept_on_one_line_and_nothing_else_is_touched(text, html):
    assert ui.nowrap_dates(text) == html
