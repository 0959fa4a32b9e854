"""The year as a workspace, the auditors' page, and the figures that go to national tools."""
