"""The command ``klubba audit decisions``; docs/reference/audits.md describes its output."""

import json

import click
from flask.cli import with_appcontext

from app.decisions.matters.services.audit import Finding, list_findings
from app.kernel.database import db


@click.command("decisions")
@click.option("--json", "as_json", is_flag=True, help="Write the findings as JSON.")
@with_appcontext
def audit_decisions(*, as_json: bool) -> None:
    """List decisions that may differ from what was signed; exit 1 at a finding. Read-only."""
    with db.new_session(read_only=True) as session:
        findings = list_findings(session)
    if as_json:
        document = {"version": 1, "findings": [_to_json(finding) for finding in findings]}
        click.echo(json.dumps(document, ensure_ascii=False, indent=2))
    else:
        for finding in findings:
            click.echo(_format_line(finding))
    if findings:
        raise SystemExit(1)


def _format_line(finding: Finding) -> str:
    columns = (finding.case_number, finding.title, finding.reference, finding.invariant, finding.sentence)
    return "\t".join(" ".join(column.split()) or "–" for column in columns)


def _to_json(finding: Finding) -> dict[str, str | None]:
    return {
        "key": finding.key,
        "case_number": finding.case_number or None,
        "title": finding.title,
        "paragraph": finding.paragraph or None,
        "meeting_on": finding.meeting_on.isoformat() if finding.meeting_on else None,
        "body": finding.body or None,
        "invariant": finding.invariant,
        "kind": str(finding.kind),
        "sentence": finding.sentence,
    }
