"""Results and the annual cycle: surveys, indicators, goals and the annual report."""
