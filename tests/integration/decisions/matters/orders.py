"""Which sides may hold a ruling after some questions, in whatever order. It imports nothing of the product."""

from tests.integration.decisions.matters.model import PROPOSAL, REJECTION

MAIN = {PROPOSAL, REJECTION}


def list_possible_winners(results):
    """Return the sides that may be locked as the decision; ``results`` are (winner, loser) in order.

    The sides are the proposal, avslag and amendments of the ruling, and no question occurs twice.
    The main question is about whatever stands, so it is no win for the proposal over an amendment.
    """
    if not results:
        return {PROPOSAL}

    def find_last(test):
        return max((turn for turn, result in enumerate(results) if test(*result)), default=-1)

    main_lost = find_last(lambda winner, loser: (winner, loser) == (REJECTION, PROPOSAL))
    possible = set()
    for side in {side for result in results for side in result} - MAIN:
        won = find_last(lambda winner, _, side=side: winner == side)
        if won > max(main_lost, find_last(lambda _, loser, side=side: loser == side)):
            possible.add(side)

    lost = find_last(lambda _, loser: loser == PROPOSAL)
    won = find_last(lambda winner, _: winner == PROPOSAL)
    if lost < 0:
        possible.add(PROPOSAL)
    elif won > lost:  # it needs a new question, put when what beat it had fallen
        victor = results[lost][0]
        fell = [turn for turn, (_, loser) in enumerate(results) if loser == victor]
        if victor == REJECTION or (fell and won > fell[0]):
            possible.add(PROPOSAL)
    if lost >= 0 and any(winner == REJECTION for winner, _ in results):
        possible.add(REJECTION)
    return possible
