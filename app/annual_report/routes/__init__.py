"""The pages of the documents of the year; importing the modules puts them on the blueprint."""

from app.annual_report.routes import deciding, panels, sending, workspace, writing
from app.annual_report.routes.loading import pages
