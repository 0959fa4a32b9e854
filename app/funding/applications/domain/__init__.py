"""Rules about an application: its states, form, budget and who may read it. Pure."""
