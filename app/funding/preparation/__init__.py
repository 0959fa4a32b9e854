"""Preparing an application for the board: opinions, group meetings, the brief and the agenda."""
