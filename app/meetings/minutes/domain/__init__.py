"""Rules of the minutes: attendance, votes, decisions, locking and signatures. Pure."""
