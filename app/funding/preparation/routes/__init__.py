"""Pages for rounds, opinions, group meetings and putting an application on the agenda."""
