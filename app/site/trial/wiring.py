"""Registers the trial package with the application."""

from flask import Flask

from app.site.trial.routes import guide, mail


def init_app(app: Flask) -> None:
    app.register_blueprint(guide.pages)
    app.register_blueprint(mail.pages)
    app.jinja_env.globals.update(may_read_sent_mail=mail.may_read_mail, build_guide_bar=guide.build_bar)
