"""Creates each association's application. One that cannot start is logged and left out."""

import logging
from collections.abc import Iterable
from dataclasses import replace

from flask import Flask

from app.config import SettingsError
from app.documents.files import services as files
from app.factory import create_app
from app.fleet import overlaps
from app.fleet.register import Tenant
from app.kernel.ops import schema, startup

log = logging.getLogger(__name__)


def load_apps(tenants: Iterable[Tenant], *, pool_size: int, serving: bool) -> dict[str, Flask]:
    """Create the applications by name, logging and skipping any that cannot start.

    ``serving`` adds the checks that a web server makes.
    """
    apps = {}
    for tenant in tenants:
        context = {"association": tenant.name}
        for overlap in tenant.overlaps:
            log.warning("%s %s", overlap.sentence, overlaps.ADVICE, extra=context)
        try:
            apps[tenant.name] = _load_app(tenant, pool_size=pool_size, serving=serving)
        except (SettingsError, SystemExit) as error:
            log.error("Förbundet är stängt. %s", error, extra=context)  # noqa: TRY400 -- it says all
        except Exception:
            log.exception("Förbundet är stängt, eftersom det inte gick att starta.", extra=context)
    return apps


def _load_app(tenant: Tenant, *, pool_size: int, serving: bool) -> Flask:
    """Create an application and check its schema; if serving, settings and templates too."""
    settings = replace(tenant.require_settings(), pool_size=pool_size)
    app = create_app(settings)
    with app.app_context():
        schema.exit_on_mismatch(settings.database_url)
        if serving:
            startup.validate_settings(app)
            files.exit_on_invalid_templates()
    return app
