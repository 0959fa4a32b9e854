"""The association's own goals: styrkort, socialt bokslut, good examples, helårsekvivalenter."""
