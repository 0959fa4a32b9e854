"""Everything that can be done with decisions per capsulam (rule PC)."""
