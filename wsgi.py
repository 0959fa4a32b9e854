"""The application that a server runs: ``gunicorn wsgi:app`` or ``flask --app wsgi``."""

import os
from wsgiref.types import WSGIApplication

from app import create_app, environment

app: WSGIApplication
if environment.is_whole_fleet(os.environ):
    from app.fleet.web import create_dispatcher

    app = create_dispatcher(os.environ)
else:
    app = create_app()
