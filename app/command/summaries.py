"""What ``klubba --help`` says of the application's commands, without loading the application.

Each text is the first sentence of the command's own help. A test keeps the two equal.
"""

SUMMARIES = {
    "accounts": "Manage user accounts.",
    "add-administrator": "Make EMAIL an administrator, for when nobody is left in the office.",
    "application": ("Export and import applications as JSON (docs/reference/application.schema.json)."),
    "approvers": "Manage the approvers of payments.",
    "archive": "Export and verify archive packages.",
    "audit": "Seal and verify the audit log, and audit decisions and secrecy.",
    "backup": "Back up database and files to the new directory TARGET, without downtime.",
    "bench": "Benchmark pages and documents, or only PARTS, against their budgets; fails if one is missed.",
    "books": "Inspect bookkeeping files.",
    "check": "Run the health checks; exit 1 if any fails.",
    "db": "Migrate or copy the database.",
    "demo": "Load the demonstration association into an empty database.",
    "demo-code": ("Print the code that the demonstration's authenticator app shows now, the same for all."),
    "documents": "Render Word documents and manage their templates.",
    "import": "Import an office's existing lists and documents; all or nothing.",
    "ledger": "Show a year's budget, grants, payments, claims, books and forecast for each activity.",
    "meeting": "Export and import meetings as JSON (docs/reference/meeting.schema.json).",
    "restore": ("Restore the backup SOURCE into an empty database and an empty directory or bucket."),
    "sealing": "Manage the association's PDF seal.",
    "search": "Manage the search index.",
    "set-up-code": "Print the code that first-time setup asks for in production.",
    "test-mail": "Send a test e-mail to ADDRESS at once, without the queue.",
    "worker": "Send e-mail and run background jobs, until stopped.",
}
