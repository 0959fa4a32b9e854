"""Send and revise the summons, and record the replies."""
