"""The accessibility statement (tillgänglighetsredogörelse)."""
