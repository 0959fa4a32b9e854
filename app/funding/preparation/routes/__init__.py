"""Pages of rounds, opinions, group meetings and the way to the agenda."""
