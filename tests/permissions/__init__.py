"""Records and checks the tables of the permission preflight."""
