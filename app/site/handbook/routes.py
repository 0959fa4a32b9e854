"""The handbook's pages. They are public, since applicants need them before they have an account."""

from flask import Blueprint, Response, abort, render_template, request

from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.web import ViewResponse
from app.kernel.text.cleaning import clean_query
from app.site.handbook import queries
from app.site.handbook.domain.chapters import INDEX, PATH
from app.site.handbook.domain.search import find_sections

pages = Blueprint("handbook", __name__, url_prefix=PATH)


@pages.get("")
@requires(PUBLIC)
def index() -> ViewResponse:
    if query := clean_query(request.args.get("q")):
        hits = find_sections(queries.load_search_index(), query)
        return render_template("site/handbook/search.html", query=query, hits=hits)
    return render_template("site/handbook/index.html", chapter=queries.load_chapter(INDEX))


@pages.get("/<name>")
@requires(PUBLIC)
def chapter(name: str) -> ViewResponse:
    if name not in queries.list_chapter_names():
        abort(404)
    return render_template("site/handbook/chapter.html", chapter=queries.load_chapter(name))


@pages.get("/bilder/<name>.webp")
@requires(PUBLIC)
def picture(name: str) -> Response:
    paths = {path.stem: path for path in queries.PICTURE_FOLDER.glob("*.webp")}
    if name not in paths:
        abort(404)
    response = Response(paths[name].read_bytes(), mimetype="image/webp")
    response.add_etag()
    response.make_conditional(request)
    return response
