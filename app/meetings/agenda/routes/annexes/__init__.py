"""Pages that show, offer and withdraw annexes."""
