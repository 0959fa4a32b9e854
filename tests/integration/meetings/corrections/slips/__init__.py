"""A wrong value is entered, corrected at some stage, and sought in all that comes afterwards."""
