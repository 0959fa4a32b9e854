"""Who attends and serves at each §: quorum, substitutes and jäv. Pure."""
