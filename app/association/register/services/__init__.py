"""Services of the register, where no row is ever deleted (rule O7)."""
