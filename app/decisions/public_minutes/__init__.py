"""Published minutes: masked by a person, shown to everybody."""
