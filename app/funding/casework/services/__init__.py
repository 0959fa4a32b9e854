"""Taking applications in, reminding, and saved views."""
