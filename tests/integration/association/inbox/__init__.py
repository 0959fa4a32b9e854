"""The mailbox and the list Inkommet."""
