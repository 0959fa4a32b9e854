"""Schema checks, upgrades, backup and restore."""
