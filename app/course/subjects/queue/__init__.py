"""Bids, sorted into the room of a block. The learner drags a tip or a fee cap, and picks a nonce."""
