"""Meetings, agendas and summonses."""
