"""Rules of the register (diarium), and the types that other packages describe its cases with. Pure."""
