"""The keys that a screen may take from a more general command, and why."""

HIDDEN_KEYS = {
    ("wallet.faucet", "do.fault"): "The first key that new users learn: lessons and many messages say '3, then f'.",
    ("lab.compare", "go.consensus"): "The Lab shows the key beside the experiment, and both concern the protocols.",
    ("page.proof", "go.playground"): "The page shows the key, and a playground has nothing to do with its subject.",
    ("debugger.opcode", "run.step"): "The same meaning, on the debugger's timeline.",
    ("debugger.opcode-back", "run.step-back"): "The same meaning, on the debugger's timeline.",
    ("debugger.first", "run.start"): "The same meaning, on the debugger's timeline.",
    ("debugger.last", "run.live"): "The same meaning, on the debugger's timeline.",
}
"""A page's command, the global command whose key it takes, and why. The menu still offers the global one there."""
