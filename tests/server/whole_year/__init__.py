"""One year of a new association, played through its pages. ``test_year.py`` tells it in order."""
