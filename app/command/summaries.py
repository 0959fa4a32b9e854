"""What ``klubba --help`` says of the application's commands, without loading the application.

Each text is the first sentence of the command's own help. A test keeps the two equal.
"""

SUMMARIES = {
    "accounts": "Användarkonton.",
    "application": "Whole applications (docs/reference/application.schema.json).",
    "approvers": "Attestanter.",
    "archive": "Archive packages of attested documents.",
    "audit": "The log's chain of seals, and everything that can be verified.",
    "backup": "Copy database and files to the new directory TARGET; people may go on writing.",
    "bench": "Measure pages and documents against their floors.",
    "books": "The books that somebody else keeps.",
    "check": "Say how the installation is, part by part; exit 1 when something stands still.",
    "db": "The database and its migrations.",
    "demo": "Load the demonstration association into an empty database.",
    "demo-code": (
        "Print the code that the demonstration's authenticator app shows now, the same for all."
    ),
    "documents": "The Word documents and their templates.",
    "import": "Move in an office's own lists and papers; all or nothing.",
    "ledger": "Show a year's budget, grants, payments, books and forecast for each activity.",
    "meeting": "Whole meetings as files (docs/reference/meeting.schema.json).",
    "restore": (
        "Put the backup SOURCE back, into an empty database and an empty directory or bucket."
    ),
    "sealing": "The seal of the association.",
    "search": "The index of the search.",
    "set-up-code": "Print the code that lets somebody set up the association in production.",
    "worker": "Send mail and do what is due, until stopped.",
}
