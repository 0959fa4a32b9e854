"""The stored activities, and which activity each is merged into in a given year."""

from collections.abc import Mapping
from dataclasses import dataclass

from app.funding.ledger.domain.activities import Activity


@dataclass(frozen=True, slots=True)
class Activities:
    """All stored activities and the joins between them.

    ``joins`` maps an own project's id to {first year: target id}. None ends the join.
    """

    by_id: Mapping[int, Activity]
    joins: Mapping[int, Mapping[int, int | None]]

    def get(self, activity_id: int | None) -> Activity | None:
        return self.by_id.get(activity_id) if activity_id else None

    def find_target(self, activity_id: int, year: int) -> int | None:
        """Return the id of the activity that a project is directly joined to in a year."""
        targets = self.joins.get(activity_id, {})
        return targets.get(max((first_year for first_year in targets if first_year <= year), default=0))

    def resolve(self, activity_id: int | None, year: int) -> Activity | None:
        """Follow the joins and return the activity that this one counts as in a year."""
        chain = [activity_id or 0]
        while target_id := self.find_target(chain[-1], year):
            if target_id in chain:  # joined both ways, in different years
                return self.by_id[min(chain[chain.index(target_id) :])]
            chain.append(target_id)
        return self.by_id.get(chain[-1])

    def find_partner(self, project_id: int, year: int) -> Activity | None:
        """Return the activity that a project is joined with in a year, in either direction."""
        joined_ids = (other_id for other_id in self.joins if self.find_target(other_id, year) == project_id)
        return self.get(self.find_target(project_id, year) or next(joined_ids, None))
