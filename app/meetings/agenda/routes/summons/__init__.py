"""Pages for sending, reading and answering the summons."""
