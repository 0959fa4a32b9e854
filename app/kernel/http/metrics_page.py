"""``/metrics``, and the counting of requests. Neither exists without KLUBBA_METRICS_TOKEN."""

import hmac
import time

from flask import Flask, Response, current_app, request, request_finished, request_started

from app.kernel.core.settings import settings
from app.kernel.health.request_counts import NO_ROUTE, RequestCounts
from app.kernel.http.authz import PUBLIC, anonymous_view, requires
from app.kernel.ops import metrics

_STARTED_KEY = "klubba.started"


def init_app(app: Flask) -> None:
    """If a metrics token is set, add ``/metrics`` and start counting requests.

    Call this when every route is registered, and before the server forks.
    """
    if not app.extensions["settings"].metrics_token:
        return
    app.add_url_rule("/metrics", "metrics", show_metrics)
    app.extensions["request_counts"] = RequestCounts(rule.rule for rule in app.url_map.iter_rules())
    request_started.connect(_on_request_started, app)
    request_finished.connect(_on_request_finished, app)


@requires(PUBLIC)
@anonymous_view
def show_metrics() -> Response:
    """Serve Prometheus metrics to a client with the bearer token; a login gives no access."""
    scheme, _, token = request.headers.get("Authorization", "").partition(" ")
    is_valid_token = hmac.compare_digest(token.strip().encode(), settings().metrics_token.encode())
    if scheme.lower() != "bearer" or not is_valid_token:
        return Response(status=401, headers={"WWW-Authenticate": "Bearer"})
    totals = current_app.extensions["request_counts"].read()
    return Response(metrics.render(totals), content_type=metrics.CONTENT_TYPE)


def _on_request_started(_app: Flask) -> None:
    request.environ[_STARTED_KEY] = time.perf_counter()


def _on_request_finished(app: Flask, response: Response) -> None:
    """Count the request and its duration, except for static files and anonymous views."""
    # Rule ANON: nothing tells when a survey was answered, nor what its page fetched.
    view = app.view_functions.get(request.endpoint or "")
    if request.endpoint == "static" or getattr(view, "nameless", False):
        return
    route = request.url_rule.rule if request.url_rule else NO_ROUTE
    seconds = time.perf_counter() - request.environ[_STARTED_KEY]
    app.extensions["request_counts"].record(route, response.status_code, seconds)
