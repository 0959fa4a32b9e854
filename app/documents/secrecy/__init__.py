"""Which stored files are secret, and the reason that lets one leave all the same."""
