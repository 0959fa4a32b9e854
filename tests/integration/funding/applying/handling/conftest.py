"""An applicant's application at the office."""

from tests.integration.funding.applications.handling_fixtures import *  # noqa: F403 -- fixtures
