"""A preparatory group's meeting: its summons, attendance and positions."""
