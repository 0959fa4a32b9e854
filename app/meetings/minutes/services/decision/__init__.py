"""Record what a § decides, and warn of what speaks against it."""
