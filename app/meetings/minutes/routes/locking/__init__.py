"""The page that locks the minutes, and the notes in its margin."""
