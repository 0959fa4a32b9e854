"""Pages leave out the schedules that were finished long ago, and no others."""

from datetime import date

from app.funding.reports import services
from app.funding.reports.queries.schedules import (
    get_schedule,
    list_schedules_since,
    list_unfinished_schedules,
    load_reporting_years,
)
from tests.factories.reports import create_initiative, send_report


def list_names(schedules):
    return [schedule.initiative.name for schedule in schedules]


def test_only_finished_schedules_are_left_out_and_their_years_stay(db_session, director, clock):
    clock.stop("2025-03-01T10:00")
    years = {"Done": 2010, "Imported": 2005, "Late": 2013, "Returned": 2016, "Recent": 2022}
    initiatives = {name: create_initiative(db_session, director, name, year=year) for name, year in years.items()}
    services.mark_past_reports_imported(db_session, initiatives["Imported"])
    send_report(db_session, director, initiatives["Late"], accept=True)
    for name in ("Done", "Recent", "Returned"):
        while get_schedule(db_session, initiatives[name]).owed:
            last = send_report(db_session, director, initiatives[name])
    services.return_report(
        db_session,
        actor=director,
        initiative=initiatives["Returned"],
        number=last.number,
        version=last.version_id,
        reason="Räkna om.",
    )

    assert list_names(list_unfinished_schedules(db_session)) == ["Late", "Returned"]
    assert list_names(list_schedules_since(db_session, 2025)) == ["Late", "Recent", "Returned"]
    assert list_names(list_schedules_since(db_session, 2012)) == ["Late", "Recent", "Returned"]
    assert list_names(list_schedules_since(db_session, 2011)) == ["Done", "Late", "Recent", "Returned"]
    assert load_reporting_years(db_session, date(2025, 3, 1)) == (
        [2023, 2022, 2017, 2016, 2014, 2013, 2011, 2010],
        2023,
    )
