"""The e-mail that carries an extract."""

from collections.abc import Sequence
from datetime import date

from app.association.organisation.domain import format_mid_sentence
from app.decisions.extracts.domain import DecidedParagraph, ExtractEmail
from app.kernel.mail.templating import format_body, render_email


def render_extract_email(
    paragraphs: Sequence[DecidedParagraph],
    *,
    association: str,
    body_name: str,
    span: str,
    held_on: date,
    attested_on: date,
    how_to_appeal: str,
    telephone: str,
    address: str,
    is_corrected: bool = False,
) -> ExtractEmail:
    """Render the subject and body of the e-mail that carries an extract.

    ``span`` names all the §§. ``telephone`` and the e-mail ``address`` are the office's.
    """
    email = render_email(
        "decisions/extracts/email/extract.txt",
        paragraphs=paragraphs,
        association=association,
        body=format_mid_sentence(body_name),
        span=span,
        held_on=held_on,
        attested_on=attested_on,
        how_to_appeal=how_to_appeal,
        telephone=telephone,
        address=address,
        is_corrected=is_corrected,
    )
    return ExtractEmail(email.subject, format_body(email, sender=association))
