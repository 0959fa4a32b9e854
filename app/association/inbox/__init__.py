"""Inkommet: e-mail from the association's mailbox, until somebody registers or dismisses it."""
