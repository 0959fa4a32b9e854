"""The pages that are open in the room during the meeting."""
