"""Draws seeded faults for a small network, and lists the chain that a node ends up with."""

NODES = 6


def draw_faults(luck, protocol):
    kinds = ["partition half", "partition half", "partition n00 n01", "stop half", "stop n02", "stop n03 n04"]
    if protocol == "tendermint":
        kinds.append("collude half")
    starts_s = [luck.randint(4, 15), luck.randint(20, 35)]
    return [f"{start_s}s {luck.choice(kinds)} for {luck.randint(8, 25)}s" for start_s in starts_s]


def list_chain(head):
    chain = set()
    while head is not None:
        chain.add(head.hash)
        head = head.parent
    return chain
