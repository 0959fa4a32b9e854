"""Copy a corrected cost for a finished year to the later reports. Reports are cumulative, so they repeat that year.

``schedule.rows`` has an initiative's reports by number, and ``schedule.sent`` the latest sent version of each.
Given a version, ``schedule.map_corrections`` maps each of its corrected years to the version that corrects it, which is
a newer version of an earlier report.
"""

from datetime import date

from sqlalchemy.orm import Session

from app.funding.reports.domain.questions import name_used_field
from app.funding.reports.models import CorrectedYear, ProgressReport
from app.funding.reports.queries import schedules


def pass_on_correction(session: Session, schedule: schedules.Schedule, row: ProgressReport) -> None:
    """Record which finished years a report's new version corrects, and put their costs in the later reports' forms.

    A year that it leaves unchanged is not recorded, since a later report may have restated it on purpose.
    """
    session.flush()
    *_, previous, version = row.versions
    # Costs are öre by (the text of a budget line, year).
    old_costs = schedules.map_stated_costs(session, previous)
    new_costs = schedules.map_stated_costs(session, version)
    changed_years = {year for (text, year), ore in new_costs.items() if ore != old_costs.get((text, year), 0)}
    years = {year for year in changed_years if date(year, 12, 31) <= row.ends_on}  # finished within the report's period
    last_number = max(schedule.sent)
    if last_number > row.number:  # later reports have already been sent, with the old costs
        # The new version also takes over the years that the previous one corrected.
        corrections = schedule.map_corrections(last_number, schedule.sent[last_number], with_unaccepted=True)
        years |= {year for year, correction in corrections.items() if correction is previous}
        version.corrected_years = [CorrectedYear(year=year, replaces_number=last_number) for year in sorted(years)]
    # A report's ``answers`` are the values of its form, by field name. "Used" is the field for a line's cost in a year.
    answers = {name_used_field(text, year): ore for (text, year), ore in new_costs.items() if year in years}
    for later in schedule.rows.values():
        if later.number > row.number:
            later.answers = later.answers | answers


def restore_answers(session: Session, schedule: schedules.Schedule, row: ProgressReport) -> None:
    """Give a report the answers that were last sent, with the costs that have been corrected since."""
    version = row.versions[-1]
    corrections = schedule.map_corrections(row.number, version, with_unaccepted=True)
    costs = schedules.map_corrected_costs(session, corrections)
    row.answers = version.answers | {name_used_field(text, year): ore for (text, year), ore in costs.items()}
