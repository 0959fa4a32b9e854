"""A meeting, from the annual calendar and the summons to signed and corrected minutes."""
