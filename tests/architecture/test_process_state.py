"""State in a module is shared by every association of a fleet, so each piece needs a reason.

What belongs to one association goes through ``app.kernel.core.app_state``.
"""

import ast

from app.config import ROOT
from tests.architecture import syntax

CACHES = {"cache", "lru_cache"}
CONTAINERS = {"dict", "list", "set", "defaultdict", "OrderedDict", "deque", "Counter"}
CONTAINERS |= {"WeakKeyDictionary", "WeakValueDictionary"}

SHARED = {
    "made from the program alone: statements, schemas, registrations, class defaults": """
        association/organisation/queries/__init__:_select_board
        association/register/queries:_build_is_bound kernel/database/counters:_build_upsert
        kernel/jobs/worker:punctual_jobs
        kernel/jobs/worker:throttle kernel/http/forms:used_with
        decisions/notice_board/queries:_select_appeal_facts decisions/extracts/queries:_is_outdated
        decisions/notice_board/queries:_select_active_postings decisions/public_minutes/queries:_is_newest_version
        documents/files/services/rendering:_renderers documents/word/ooxml:_compile_xpath
        funding/agreements/forms:granted site/search/queries/sources:parts
        kernel/database/append_only:SEALED_TABLES kernel/database/append_only:ERASABLE_COLUMNS
        kernel/database/append_only:ERASABLE_ONCE_SET records/erasure/queries/links:_map_links
        records/erasure/queries/passage_search:map_typed_columns
        kernel/database/secrecy:MARKS kernel/database/secrecy:LINKS kernel/database/secrecy:_write_query
        kernel/database/secrecy:_choose_kinds association/personal_links/domain:_compile_paths
        kernel/database/secrecy:_select_covered decisions/own_duties/queries:_select_duties
        kernel/database/counters:_next_id_statement kernel/database/exchange/formats:fields
        kernel/database/exchange/json_schema:build_schema kernel/ops/schema:head_revision
        kernel/database/exchange/transfer:_unique_keys kernel/health/conditions:_component_names
        kernel/database/s3_storage:_get_api_loader kernel/mail/templates:_environment
        site/handbook/queries:load_chapter site/handbook/queries:load_search_index site/navigation/queries:load_index
        kernel/text/search_keys:_dictionary records/archive/documents:_get_jinja_environment
        records/archive/services/__init__:_load_schema imports/existing_data/queries:_map_models_by_table
        records/personal_data/queries:find_naming_table records/personal_data/queries:find_join_path
        documents/pdf/libreoffice:_read_template_fonts kernel/ops/schema:_read_check_values
        documents/secret_text/domain/words:_load_standard_words documents/secrecy/models:PUBLISHED_FILES
    """,
    "a pure function: the result follows from the arguments": """
        association/register/domain/case_numbers:parse_foreign_number kernel/core/days:_holidays_in
        documents/letterhead/__init__:apply_branding documents/pdf/libreoffice:to_preview_pdf
        documents/word/prose:merge_run_props documents/word/renderer:_compile_template
        funding/applications/domain/call_form:list_sections
        funding/applications/forms/section:_get_cached_form_class kernel/ops/startup:_find_misspelt
        kernel/text/search_keys:_word_forms kernel/text/search_keys:_inner_forms
        kernel/text/spreadsheets/number_formats:_parse_format meetings/packets/documents/concatenation:_serialize_key
        kernel/text/swedish:format_day kernel/text/word/word_styles:_qualify
        reporting/goals/domain/scb:_parse_labels imports/existing_data/domain/headers:_normalize_column_name
        site/search/queries/readable:_map_allowed_meeting_states
        site/search/services/__init__:_tokenize_line kernel/database/db:_make_tuple_type
        meetings/reader/routes/annexes:_render_document meetings/reader/routes/file_texts:render_text
    """,
    "keyed by the SHA-256 of a file that the association's own rows name": """
        meetings/agenda/routes/annexes/annex_pages:_load_page_sizes
        meetings/agenda/routes/annexes/annex_pages:_render_page_image
        meetings/reader/routes/file_texts:_read meetings/reader/routes/annexes:_prints_everything
    """,
    "keyed by the association's secret, or by a path in its settings": """
        association/accounts/routes/known_browsers:_get_cookie_serializer
        kernel/database/encryption:get_fernet kernel/http/authz:_signed_csrf_token
        documents/sealing/services/keys:_parse_key_file
        meetings/signing/services/methods:load_signing_options
    """,
    "set for the whole process, never in an association's file": "kernel/core/clock:_source",
}


def get_name(node):
    while isinstance(node, ast.Call | ast.Subscript):
        node = node.func if isinstance(node, ast.Call) else node.value
    return getattr(node, "attr", None) or getattr(node, "id", "")


def is_state(value):
    """Return whether the expression is a cache or an empty container waiting to be filled."""
    if isinstance(value, ast.Call):
        name = get_name(value)
        return name in CACHES | {"defaultdict"} or (name in CONTAINERS and not value.args)
    return isinstance(value, ast.Dict | ast.List) and ast.unparse(value) in {"{}", "[]"}


def walk_statements(node):
    """Skip the expressions, which are most of a tree and contain no statement."""
    yield node
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.expr):
            yield from walk_statements(child)


def list_state(body):
    for node in body:
        if isinstance(node, ast.ClassDef):
            yield from list_state(node.body)
        elif isinstance(node, ast.FunctionDef):
            if CACHES & set(map(get_name, node.decorator_list)):
                yield node.name
            for inner in walk_statements(node):
                yield from inner.names if isinstance(inner, ast.Global) else ()
        elif isinstance(node, ast.Assign | ast.AnnAssign) and is_state(node.value):
            yield get_name(node.targets[0] if isinstance(node, ast.Assign) else node.target)


def test_all_state_in_modules_is_listed_with_its_reason():
    state = {
        f"{path.relative_to(ROOT / 'app').with_suffix('')}:{name}"
        for path in (ROOT / "app").rglob("*.py")
        if "devtools" not in path.parts
        for name in list_state(syntax.parse(path.read_text("utf-8")).body)
    }

    assert state == {name for names in SHARED.values() for name in names.split()}, (
        "keep what belongs to one association in app_state; list anything else under its reason in SHARED, "
        "and take out what is gone"
    )


def test_each_kind_of_state_is_noticed():
    source = """
@functools.lru_cache(maxsize=8)
def load(code): ...
seen: dict[str, int] = {}
waiting = []
groups = defaultdict(list)
WORDS = {"a": 1}
def start():
    global clock
"""
    assert list(list_state(syntax.parse(source).body)) == ["load", "seen", "waiting", "groups", "clock"]
