"""Stored files, Word templates and rendering, as other packages use them."""

from app.documents.files.domain import detect_incoming_type, validate_upload
from app.documents.files.services.branding import (
    Upload,
    clean_picture,
    read_active_template,
    read_custom_template,
    remove_branding,
    reset_template,
    upload_branding,
    upload_template,
)
from app.documents.files.services.copies import delete_pdf_copy
from app.documents.files.services.erasure import blank_file, redact_document, redact_message
from app.documents.files.services.quota import store_applicant_upload
from app.documents.files.services.rendering import (
    RenderedFile,
    find_code,
    has_own_template,
    is_field_omitted,
    list_omitted_texts,
    mark_copy,
    mark_version,
    name_as_draft,
    register_renderer,
    render_and_store,
    render_document,
    render_example,
    render_for_meeting,
    require_whole_template,
)
from app.documents.files.services.templates import (
    TEMPLATES,
    copy_template_to_folder,
    exit_on_invalid_templates,
    list_template_errors,
    load_sample,
    read_disk_template,
)
from app.documents.files.services.versions import (
    Source,
    describe_file_damage,
    file_uploaded,
    files_detached,
    link_attachments,
    link_sources,
    list_corrections,
    open_content,
    read_content,
    refuse_macros,
    store,
    store_message,
    verify_files,
)
