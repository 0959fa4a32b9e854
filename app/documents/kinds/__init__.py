"""The kinds of Word documents: which template, which fields, what a template must hold.

Whoever builds a context follows the vocabulary below;
``docs_templates/<capability>/<kind>.sample.json`` is a full example of each. A value is a string,
a list, a mapping, a bool (flags only) or None. Field names are Swedish, since the people who
restyle the templates are. A list of plain strings is read as ``[{"text": "…"}, …]``.

Three degrees of need, see :class:`~app.documents.engine.vocabulary.Empty`: ``need`` (empty is a
visible gap and a warning), ``may`` (empty is normal and the line disappears) and ``pen`` (empty
leaves a place to write in). The engine has to be told::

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
from app.documents.kinds.year import RAPPORT

KINDS: Mapping[str, DocumentKind] = {
    kind.name: kind
    for module in (meetings, applications, decisions, reports, year)
    for kind in module.KINDS
}
