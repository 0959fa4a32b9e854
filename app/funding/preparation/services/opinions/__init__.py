"""Rounds in which a group's members are asked for opinions on an application."""
