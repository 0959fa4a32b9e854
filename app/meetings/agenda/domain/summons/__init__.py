"""The summons (kallelse): its deadline, revisions, personal links and replies. Pure."""
