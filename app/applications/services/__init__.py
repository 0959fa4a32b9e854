"""What can be done with applications; each function is one thing and never commits."""

from app.applications.services.collaborating import add_comment, settle_comment
from app.applications.services.drafting import add_file, create_draft, remove_file, save_section
from app.applications.services.submitting import Scan, freeze, promised, reopen, submit, withdraw
