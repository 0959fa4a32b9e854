"""The kinds of Word document: each one's template, fields and template requirements.

A template context must follow the kind's vocabulary;
``docs_templates/<folder>/<kind>.sample.json`` is a full example of each. A value is a string, a
list, a mapping, a bool (flags only) or None. Field names are Swedish because the people who
customise the templates are. A list of plain strings is read as ``[{"text": "…"}, …]``.

An empty field is handled in one of three ways (see ``vocabulary.Empty``): ``expected`` prints a
visible gap and gives a warning, ``optional`` omits the line, and ``handwritten`` leaves space to
write in. The engine learns this from the vocabulary::

    render(template, context, properties=properties, vocabulary=PROTOKOLL.vocabulary)
"""

from collections.abc import Mapping

from app.documents.kinds import applications, decisions, meetings, reports, year
from app.documents.kinds.applications import (
    ANSOKAN,
    ANSOKNINGSBLANKETT,
    BEREDNINGSUNDERLAG,
    BESLUTSMEDDELANDE,
    GRUPPRAPPORT,
    KOMPLETTERING,
    OVERENSKOMMELSE,
    TJANSTESKRIVELSE,
)
from app.documents.kinds.decisions import (
    ANSLAGSTID,
    DELEGATIONSBESLUT,
    OMEDELBAR_JUSTERING,
    PER_CAPSULAM,
    PUBLICERAT_PROTOKOLL,
    RATTELSE,
    SAMMANTRADESPLAN,
    UPPDRAGSLISTA,
)
from app.documents.kinds.kind import DocumentKind
from app.documents.kinds.meetings import ANSLAGSBEVIS, KALLELSE, PROTOKOLL, PROTOKOLLSUTDRAG
from app.documents.kinds.year import ENKAT, RAPPORT

KINDS: Mapping[str, DocumentKind] = {
    kind.name: kind for module in (meetings, applications, decisions, reports, year) for kind in module.KINDS
}

FORMS = frozenset({ANSOKNINGSBLANKETT.name, ENKAT.name})
"""The kinds that are filled in. E-mail carries them as Word files, and all others as PDF."""
