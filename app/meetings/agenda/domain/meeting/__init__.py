"""The meeting itself: its states, hours, next step and changes. Pure."""
