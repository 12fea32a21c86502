"""The command registry, from which key bindings, menu, palette, help and docs are generated.

``scope`` says where a command works: ``everywhere`` (the application), ``run`` (any screen around the run), or the name
of a view or page whose widget uses ``get_bindings(scope)``. Widgets can bind more keys of their own, such as arrows. No
binding here has priority, so input fields receive every letter.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

EVERYWHERE: Final = "everywhere"
RUN: Final = "run"
"""Any screen around the run."""
GLOBAL: Final = (EVERYWHERE, RUN)
MENU: Final = "app.menu"
"""The id of the command that opens the menu."""
WALLET_GROUP: Final = "Wallet and accounts"
"""The title of the wallet's group in the menu."""
NOW_KEY: Final = "0"
"""The key for the present that also works in lists, which take ``end`` for themselves."""


class CommandSpec(NamedTuple):
    """A command."""

    id: str
    """Unique, such as ``run.pause``; also the id of its binding."""
    key: str
    """Textual key names, separated by commas; empty if only menu and palette offer it. The first one is shown."""
    title: str
    """Two or three words, for the palette and the key hints."""
    help: str
    """One sentence."""
    action: str
    """Textual's action."""
    scope: str = EVERYWHERE
    """Where it works."""
    back_key: str = ""
    """The key for the opposite direction, if the action's last argument is a step of 1."""
    back_title: str = ""
    """The title for that direction, unless “Next” becomes “Previous”."""


# fmt: off
COMMANDS: Final[tuple[CommandSpec, ...]] = (
    # The clock
    CommandSpec("run.pause", "space", "Pause / play", "Pause or resume the simulation.", "pause", scope=RUN),
    CommandSpec("run.step", "full_stop", "Step", "Advance to the next event and pause.", "steer('step', 1)", scope=RUN, back_key="comma", back_title="Step back"),
    CommandSpec("run.slower", "less_than_sign", "Slower", "Slow the simulation down.", "steer('change_speed', -1)", scope=RUN),
    CommandSpec("run.faster", "greater_than_sign", "Faster", "Speed the simulation up.", "steer('change_speed', 1)", scope=RUN),
    CommandSpec("run.live", f"end,{NOW_KEY}", "Go to now", f"Return to the present, or from there to the newest items. In lists, press {NOW_KEY}.", "steer('go_live')", scope=RUN),
    CommandSpec("run.start", "home", "Go to the start", "Go to the start of the run. In lists, go to the first row.", "steer('seek', 0)", scope=RUN),
    CommandSpec("run.moments", "", "Go to a moment", "List forks, reorgs, faults, bookmarks and your payments.", "app.page('timeline.bookmarks:ask_moment')", scope=RUN),
    CommandSpec("run.next-mark", "right_curly_bracket", "Next mark", "Go to the next fork, reorg, fault, bookmark or payment.", "app.page('timeline.bookmarks:go_on', 1)", scope=RUN, back_key="left_curly_bracket"),
    CommandSpec("run.next-caption", "pagedown", "Next caption", "Play to the next caption, show its screen and pause. Press again to skip to that caption.", "app.slide(1)", scope=RUN, back_key="pageup"),
    CommandSpec("run.bookmark", "", "Bookmark", "Bookmark this moment, and add or edit a caption and speaker notes.", "app.page('timeline.caption_dialog:ask_caption')", scope=RUN),
    CommandSpec("run.captions", "", "Captions", "List the run's captions: go to one, edit or delete it, or present from there.", "app.page('timeline.caption_list:ask_captions')", scope=RUN),
    CommandSpec("run.share", "", "Copy this moment", "Copy this moment as a line of text that others can open.", "app.page('timeline.bookmarks:share')", scope=RUN),
    CommandSpec("run.branch", "B", "Branch here", "Branch into a new future from this moment. The current one is kept.", "branch", scope=RUN),
    CommandSpec("run.futures", "", "Futures", "Show how this run has branched; switch to another future, or compare the two.", "app.page('timeline.run_list:ask_future')", scope=RUN),
    CommandSpec("run.ahead", "H", "A hundred futures", "Simulate how the run may continue, for example to see how often a payment is reversed.", "app.page('timeline.futures:sample_futures')", scope=RUN),
    CommandSpec("run.switch", "", "Try another consensus", "Replay your payments and faults under another protocol, and compare the results.", "app.page('timeline.switching:ask_protocol')", scope=RUN),
    CommandSpec("run.what-if", "", "What if…", "Replay your payments and faults with other settings, such as faster or smaller blocks, and compare the results.", "app.page('timeline.new_run:ask_what_if')", scope=RUN),
    CommandSpec("run.plan", "", "Nodes and plan", "Name, place, link, add and remove nodes, and plan payments and faults.", "app.page('timeline.new_run:ask_nodes_and_plan')", scope=RUN),
    CommandSpec("run.scenario", "", "Save as scenario", "Write this run's setup, faults and payments to a short file that you can read and edit.", "app.page('timeline.scenario_saving:ask_save_scenario')", scope=RUN),
    CommandSpec("run.save", "ctrl+s", "Save the run", "Name and save this run so that you can watch it again later.", "app.page('timeline.saved_runs:ask_save')", scope=RUN),
    CommandSpec("run.export", "", "Export the run", "Write the run to a file for others, such as a save, a handout or a GIF.", "app.page('exporting.dialog:ExportDialog')", scope=RUN),
    CommandSpec("run.open", "o", "Replay or open a run", "Replay a saved run, or start a network; rename or delete your saves.", "app.page('timeline.run_list:ask_open')", scope=RUN),
    CommandSpec("run.own", "O", "Back to my network", "Leave a lesson, an attack or a recording, and return to your own run.", "app.page('shell.own_run:open_own')", scope=RUN),
    CommandSpec("run.adopt", "", "Make this my network", "Make this your main run. If it is a replay, it continues from the end.", "app.page('shell.own_run:adopt')", scope=RUN),
    CommandSpec("run.serve", "", "Let others join", "Let a class join this run from phones and terminals, or stop sharing it.", "app.page('serve:ask_serve')", scope=RUN),
    CommandSpec("run.new", "N", "New run", "Choose a scenario, a protocol and its parameters.", "app.page('timeline.new_run:NewRunScreen')", scope=RUN),
    # Where to
    CommandSpec("go.network", "1", "Network", "See the nodes and the messages between them.", "go('network')"),
    CommandSpec("go.chain", "2", "Chain", "Explore the blocks, their branches and their fields.", "go('chain')"),
    CommandSpec("go.wallet", "3", "Wallet", "Send and receive coins, and see your accounts and their history.", "go('wallet')"),
    CommandSpec("go.mempool", "4", "Mempool", "See pending transactions and their fees.", "go('mempool')"),
    CommandSpec("go.contracts", "5", "Contracts", "Read, deploy, use and debug smart contracts.", "go('contracts')"),
    CommandSpec("go.lab", "6", "Lab", "Experiment with this run and see the latest results.", "go('lab')"),
    CommandSpec("go.analytics", "7", "Analytics", "See the chain's grades and metrics, and the blocks behind them.", "go('analytics')"),
    CommandSpec("go.consensus", "c", "Consensus", "See which nodes propose and vote, and which blocks are final.", "app.page('views.network.consensus:open_consensus')", scope=RUN),
    CommandSpec("go.back", "escape", "Back", "Close this page.", "back", scope=RUN),
    CommandSpec("go.jump", "ctrl+o", "Jump", "Label every panel, tab and button with a letter that you can press to go there.", "app.jump", scope=RUN),
    CommandSpec("go.panel", "v", "Next panel", "Show the next panel when the window is too small for all of them.", "panel", scope=RUN),
    CommandSpec("go.focus", "", "Next part of the screen", "Move the selection to the next list, picture or field.", "app.focus_next", scope=RUN),
    CommandSpec("go.find", "slash", "Find", "Find a block, transaction, address or node. You can prove a transaction or balance on its page.", "app.find", scope=RUN),
    CommandSpec("go.access", "", "Permissions", "See permissions, refusals, confidential data and anchors.", "app.page('views.network.permissions:AccessPage')", scope=RUN),
    CommandSpec("go.safety", "", "How long to wait", "See how many blocks it takes for a payment to be safe.", "app.page('views.explorer.entity:show_safety')", scope=RUN),
    CommandSpec("go.lists", "", "Lists", "List accounts, stale blocks, double spends, events, contracts or headers.", "app.page('views.explorer.lists:ask_list')", scope=RUN),
    CommandSpec("go.attack", "a", "Attack", "Attack the network, with or without a defence, or watch a contract being exploited.", "app.page('views.lab.attack_picker:ask_attack')", scope=RUN),
    CommandSpec("go.real", "", "Real Bitcoin data", "Open a real block or transaction, check it, and step through its Script.", "app.page('views.explorer.inspector.opening:ask_real')", scope=RUN),
    CommandSpec("go.playground", "p", "Playgrounds", "Try out hashing, mining, signing and proofs yourself.", "app.page('course.answering:open_playground')", scope=RUN),
    CommandSpec("go.lesson", "i", "Lessons", "Choose a lesson. During a lesson, make a guess, get help, or undo a step.", "app.page('course.lesson:ask_lesson')", scope=RUN),
    CommandSpec("go.answer", "E", "Do the lesson's step", "Make a guess, answer a question or start an experiment in a lesson.", "app.page('course.lesson:press_button')", scope=RUN),
    CommandSpec("go.notes", "", "Notes for the teacher", "Read talking points and questions for this lesson, and see the next step.", "app.page('course.lesson:show_notes')", scope=RUN),
    # Do
    CommandSpec("do.send", "s", "Send coins", "Send a payment from your wallet.", "app.send", scope=RUN),
    CommandSpec("do.mine", "z", "Mine now", "Let the selected node propose a block now, if the protocol allows it.", "mine", scope=RUN),
    CommandSpec("mining.start", "", "Mine into my wallet", "Send a miner's block rewards to the selected account.", "app.page('wallet_dialogs.mining:start_mining')", scope=RUN),
    CommandSpec("mining.stop", "", "Stop mining", "Stop sending a miner's rewards to your account.", "app.page('wallet_dialogs.mining:stop_mining')", scope=RUN),
    CommandSpec("do.fault", "f", "Cut, stop, slow down", "Cause a fault in the network, or heal it.", "app.page('views.network.strikes:ask_fault')", scope=RUN),
    CommandSpec("do.heal", "", "Heal the network", "End all faults, and restore all links that were cut.", "heal", scope=RUN),
    # The selection
    CommandSpec("thing.open", "enter", "Open", "Open the selected item's page.", "open", scope=RUN),
    CommandSpec("thing.why", "question_mark", "Why?", "Explain the selected item.", "why", scope=RUN),
    CommandSpec("thing.copy", "y", "Copy", "Copy the name or hash of the selected item.", "copy", scope=RUN),
    CommandSpec("thing.follow", "", "Follow the payment", "Follow the selected transaction, or your latest one, from signing to finality.", "app.page('timeline.follow:follow_selected')", scope=RUN),
    CommandSpec("thing.undo", "", "Undo this payment", "Branch into a future where the selected payment, or your latest one, was never sent.", "app.page('timeline.undo:undo_selected')", scope=RUN),
    # The program
    CommandSpec("app.menu", "M,m,f10", "Menu", "List the available actions. You can also right-click to open this list.", "menu"),
    CommandSpec("app.palette", "ctrl+p", "Commands", "List and search all commands.", "command_palette"),
    CommandSpec("app.glossary", "", "Glossary", "Look up a term.", "app.page('course.glossary:GlossaryScreen')"),
    CommandSpec("app.help", "h,f1", "Help", "Explain the focused element and list its keys.", "help"),
    CommandSpec("app.manual", "", "Manual", "Read and search the manual.", "app.page('views.manual.manual:open_manual')"),
    CommandSpec("app.theme", "", "Theme", "Choose the colours.", "choose_theme"),
    CommandSpec("app.presenter", "", "Presenter mode", "Show captions and hide secrets when you use a projector.", "presenter"),
    CommandSpec("app.picture", "", "Save a picture", "Save a screenshot as PNG and SVG.", "picture"),
    CommandSpec("app.quit", "q,ctrl+q", "Quit", "Leave chainroom.", "quit"),
    # The network screen
    CommandSpec("network.layout", "g", "Map, graph, ring", "Show the nodes on a map, as a graph or as a ring.", "layout", scope="network"),
    # The chain screen
    CommandSpec("chain.mining", "w", "Watch mining", "Watch the miners race for the next block, or see whose turn it is.", "app.page('views.explorer.mining:MiningPage')", scope="chain"),
    CommandSpec("chain.tamper", "t", "Tamper", "Change a stored block and watch other nodes reject it.", "tamper", scope="chain"),
    # Tampering
    CommandSpec("tamper.edit", "e", "Edit the field", "Edit this node's copy of the block.", "edit", scope="tamper"),
    CommandSpec("tamper.drop", "x", "Drop", "Remove the selected transaction from the block.", "drop", scope="tamper"),
    CommandSpec("tamper.mine", "r", "Mine again", "Find a new nonce for this block.", "mine_again", scope="tamper"),
    CommandSpec("tamper.all", "R", "Mine all", "Find new nonces for all refused blocks.", "mine_all", scope="tamper"),
    CommandSpec("tamper.resync", "u", "Re-sync", "Replace this copy with the other nodes' blocks.", "resync", scope="tamper"),
    CommandSpec("tamper.next", "right_square_bracket", "Next node", "Show the next node's copy.", "turn(1)", scope="tamper", back_key="left_square_bracket"),
    # The mempool screen
    CommandSpec("mempool.next", "right_square_bracket", "Next node", "Show the next node's mempool.", "turn(1)", scope="mempool", back_key="left_square_bracket"),
    # The page of a block, transaction or address
    CommandSpec("page.next", "right_square_bracket", "Next block", "Go to the next block.", "turn(1)", scope="page", back_key="left_square_bracket"),
    CommandSpec("page.proof", "p", "Proof", "Prove a transaction or a balance, step by step.", "proof", scope="page"),
    CommandSpec("page.tamper", "t", "Tamper", "Change this block, and watch other nodes reject it.", "tamper", scope="page"),
    CommandSpec("page.debug", "d", "Debug", "Step through the code that the transaction ran.", "debug", scope="page"),
    # A proof
    CommandSpec("proof.export", "ctrl+e,x", "Write the proof", "Save the proof as a file that anyone can verify.", "export", scope="proof"),
    CommandSpec("proof.change", "k", "Change a digit", "Change one digit and see which step detects the change.", "change", scope="proof"),
    # The wallet screen
    CommandSpec("wallet.make", "w", "Make a wallet", "Write down a recovery phrase, choose a password and get your first coins.", "app.page('wallet_dialogs.manage:make_wallet')", scope="wallet"),
    CommandSpec("wallet.add", "W", "New account", "Add an account, or an address to watch.", "app.page('views.wallet.accounts:add_account')", scope="wallet"),
    CommandSpec("wallet.restore", "r", "Restore", "Restore a wallet from its recovery phrase.", "app.page('wallet_dialogs.manage:restore_wallet')", scope="wallet"),
    CommandSpec("wallet.lock", "l", "Lock / unlock", "Lock the wallet, or unlock it with your password.", "app.page('wallet_dialogs.manage:lock')", scope="wallet"),
    CommandSpec("wallet.faucet", "f", "Get coins", "Ask the faucet for 100 simulated coins.", "app.page('views.wallet.accounts:get_coins')", scope="wallet"),
    CommandSpec("wallet.qr", "Q", "Show QR", "Show the address in full and as a QR code.", "app.page('views.wallet.accounts:show_qr')", scope="wallet"),
    CommandSpec("wallet.contact", "k", "Address book", "Save a name for an address.", "note_contact", scope="wallet"),
    CommandSpec("wallet.speed-up", "u", "Speed up", "Offer a higher fee for a pending payment.", "replace(False)", scope="wallet"),
    CommandSpec("wallet.cancel", "x", "Cancel", "Replace the pending payment with a tiny one to yourself.", "replace(True)", scope="wallet"),
    CommandSpec("wallet.many", "plus", "Pay several", "Pay several people in one transaction.", "pay_many", scope="wallet"),
    CommandSpec("wallet.label", "n", "Label", "Add a note to the selected payment.", "label", scope="wallet"),
    CommandSpec("wallet.filter", "", "Search history", "Show only payments that contain certain words.", "filter", scope="wallet"),
    CommandSpec("wallet.next", "right_square_bracket", "Next account", "Show the next account.", "turn(1)", scope="wallet", back_key="left_square_bracket"),
    # The contracts screen
    CommandSpec("contracts.debug", "d", "Debug", "Step through the selected call.", "debug", scope="contracts"),
    CommandSpec("contracts.search", "F", "Search the library", "Find a contract by name or purpose.", "search", scope="contracts"),
    CommandSpec("contracts.new", "n", "New contract", "Write your own contract.", "new", scope="contracts"),
    CommandSpec("contracts.edit", "e", "Edit a copy", "Change the source and compile it.", "edit", scope="contracts"),
    CommandSpec("contracts.load", "L", "Open a contract", "Compile a .sol or .vy file, or load an artifact.", "load", scope="contracts"),
    # The debugger
    CommandSpec("debugger.line", "right", "Next line", "Run to the next source line.", "move('line', 1)", scope="debugger", back_key="left"),
    CommandSpec("debugger.opcode", "full_stop", "Next opcode", "Run one opcode.", "move('opcode', 1)", scope="debugger", back_key="comma"),
    CommandSpec("debugger.over", "n", "Step over", "Run to the next line without entering functions.", "move('over')", scope="debugger"),
    CommandSpec("debugger.out", "u", "Step out", "Run to the end of this function.", "move('out')", scope="debugger"),
    CommandSpec("debugger.write", "w", "Next write", "Run to the next storage write.", "move('write', 1)", scope="debugger", back_key="W"),
    CommandSpec("debugger.first", "home", "First step", "Go to the first step.", "move('end', -1)", scope="debugger"),
    CommandSpec("debugger.last", "end", "Final step", "Go to the final step, or to the failure.", "move('end', 1)", scope="debugger"),
    # Analytics
    CommandSpec("analytics.svg", "ctrl+g,x", "Save the chart", "Save the chart as an SVG file.", "export('svg')", scope="analytics"),
    CommandSpec("analytics.csv", "ctrl+e,e", "Save the table", "Save the metrics for each block as a CSV file.", "export('csv')", scope="analytics"),
    CommandSpec("analytics.portfolio", "w", "Portfolio", "See token ratings, efficient portfolios and your holdings.", "portfolio", scope="analytics"),
    CommandSpec("analytics.node", "right_square_bracket", "Ask the next node", "Diagnose the network from the next node's point of view.", "next_node", scope="analytics"),
    CommandSpec("analytics.weights", "g", "Weights", "Change which metrics make up the grades, and how much each counts.", "weights", scope="analytics"),
    # The lab
    CommandSpec("lab.compare", "c", "Compare", "Run the scenario and your faults under the selected protocols.", "compare", scope="lab"),
    CommandSpec("lab.stop", "x", "Stop", "Stop the experiment. Finished results are kept.", "stop", scope="lab"),
    CommandSpec("lab.csv", "ctrl+e,e", "Save the comparison", "Save the comparison as a CSV file, with a row for each protocol.", "export", scope="lab"),
    CommandSpec("lab.next", "right_square_bracket", "Next protocol", "Show the next protocol.", "turn(1)", scope="lab", back_key="left_square_bracket"),
    # The page of the protocol
    CommandSpec("consensus.change", "e", "Change", "Change the selected member's role, if the protocol allows it.", "change", scope="consensus"),
    CommandSpec("consensus.next", "right_square_bracket", "Next view", "See the protocol from the next node's point of view.", "turn(1)", scope="consensus", back_key="left_square_bracket"),
    # Permissions
    CommandSpec("access.grant", "g", "Grant", "Grant the selected permission to this node.", "change(True)", scope="access"),
    CommandSpec("access.revoke", "r", "Revoke", "Revoke the selected permission.", "change(False)", scope="access"),
    CommandSpec("access.share", "D,x", "Share", "Share a message with selected members only.", "share", scope="access"),
    CommandSpec("access.own", "w", "Allow me", "Allow your accounts to send transactions.", "own", scope="access"),
    CommandSpec("access.public", "u", "Public", "See the public chain and its anchors.", "list('public')", scope="access"),
    CommandSpec("access.export", "ctrl+e,e", "Export", "Save the selected anchor's proof as a file.", "export", scope="access"),
    # The page of a node
    CommandSpec("node.stop", "x", "Stop / start", "Take the node offline, or bring it back online.", "do('stop')", scope="node"),
    CommandSpec("node.cut", "C", "Cut / reconnect", "Isolate the node by cutting all its links, or reconnect it.", "do('cut')", scope="node"),
    CommandSpec("node.lag", "l", "Lag", "Delay this node's messages; press again to remove the delay.", "do('lag')", scope="node"),
    CommandSpec("node.edit", "e", "Edit…", "Change this node's name, place, share or links, and replay the run with that.", "edit", scope="node"),
    CommandSpec("node.next", "right_square_bracket", "Next node", "Go to the next node's page.", "turn(1)", scope="node", back_key="left_square_bracket"),
)
# fmt: on


class Merged(NamedTuple):
    """What has become of a command."""

    into: str
    """The id of the present command."""
    action: str = ""
    """The part of it that the former command did; empty if all of it."""


FORMER_IDS: Final = {
    "tamper.previous": Merged("tamper.next-back"),
    "mempool.previous": Merged("mempool.next-back"),
    "page.previous": Merged("page.next-back"),
    "wallet.previous": Merged("wallet.next-back"),
    "lab.previous": Merged("lab.next-back"),
    "node.previous": Merged("node.next-back"),
    "consensus.last": Merged("consensus.next-back"),
    "run.back": Merged("run.step-back"),
    "run.last-mark": Merged("run.next-mark-back"),
    "node.start": Merged("node.stop"),
    "node.reconnect": Merged("node.cut"),
    "node.mine": Merged("do.mine"),
    "page.history": Merged("thing.follow"),
    "wallet.menu": Merged(MENU, f"menu(None, {WALLET_GROUP!r})"),
    "go.rich": Merged("go.lists", "list('rich')"),
    "go.stale": Merged("go.lists", "list('stale')"),
    "go.doubles": Merged("go.lists", "list('doubles')"),
    "go.events": Merged("go.lists", "list('events')"),
    "go.contract-list": Merged("go.lists", "list('contracts')"),
    "go.light": Merged("go.lists", "list('light')"),
    "go.public": Merged("go.lists", "list('public')"),
}
"""Released ids, which lesson files may name, and the commands that they were merged into."""

KINDS: Final = {
    "thing.follow": ("transaction",),
    "thing.undo": ("transaction",),
    "page.next": ("block", "event"),
    "page.next-back": ("block", "event"),
    "page.proof": ("transaction", "address", "real"),
    "page.tamper": ("block", "transaction", "real"),
    "page.debug": ("transaction", "real"),
    **dict.fromkeys(("node.stop", "node.cut", "node.lag"), ("node",)),
}
"""Commands for a certain kind of item. The menu offers them wherever one is selected."""

MENU_MINING: Final = ("mining.start", "mining.stop")
"""They are listed with the wallet's entries, and first where mining is watched."""

MENU_PAYMENTS: Final = ("do.send", "thing.follow", "thing.undo")
"""They are listed first among the wallet's entries for paying."""

MENU_URGENT: Final = (
    "go.answer", *MENU_MINING, "wallet.speed-up", "wallet.cancel", "follow.speed-up", "follow.cancel",
    "thing.follow", "thing.undo", "thing.open",
)  # fmt: skip
"""What the menu begins with, as far as it applies to the selected item. The page's own commands follow."""

MENU_MAIN: Final = (
    "run.adopt",
    "do.send",
    "run.switch",
    "run.save",
    "run.open",
    "run.what-if",
    "go.lesson",
    "do.fault",
    "go.find",
    "app.manual",
)
"""The main steps, which fill the rest of the menu."""

MENU_GROUPS: Final = {
    "Pages": ("go.",),
    "Search and lists": ("go.find", "go.safety", "go.lists", "go.real", "thing.open", "thing.copy"),
    "Clock and timeline": (
        "run.pause", "run.step", "run.slower", "run.faster", "run.live", "run.start", "run.moments",
        "run.next-mark", "run.next-caption", "run.bookmark", "run.captions",
    ),
    "Runs and futures": ("run.",),
    "Faults and attacks": ("do.", "go.attack"),
    "Lessons and playgrounds": ("go.lesson", "go.playground", "go.answer", "go.notes"),
    "Help and settings": ("", "go.jump"),
}  # fmt: skip
"""The groups under “All commands”, with beginnings of command ids. The longest match counts."""

PANEL_KEYS: Final = {
    "wallet-history": ("wallet.label", "wallet.many", "wallet.lock"),
    "wallet-accounts": ("wallet.faucet", "wallet.add", "wallet.qr", "wallet.lock"),
    "wallet-contacts": ("wallet.contact",),
    "wallet-none": ("wallet.make", "wallet.restore"),
    "lab-experiments": ("lab.compare",),
    "lab-board": ("lab.csv", "lab.compare"),
    "contracts-cards": ("contracts.new", "contracts.search"),
    "contracts-library": ("contracts.new", "contracts.search", "contracts.edit", "contracts.load"),
    "contracts-deployed": ("contracts.debug", "contracts.edit"),
}
"""Commands to hint at, by panel id. The default is those of the page, in order."""

PAGES: Final = {
    "tamper": ("while you tamper with a block", "go.chain", "chain.tamper"),
    "page": ("on the page of a block or a transaction", "go.chain", "thing.open"),
    "proof": ("in the proof of a transaction or a balance",),
    "debugger": ("in the debugger", "go.contracts", "contracts.debug"),
    "consensus": ("on the Consensus page", "go.consensus"),
    "access": ("on the Permissions page", "go.access"),
    "node": ("on the page of a node", "go.network", "thing.open"),
    RUN: ("on the program's own screens", "go.back"),
}
"""Where the commands of a scope work, unless that is a numbered view; and the commands that lead there."""

_READABLE: Final = {
    "comma": ",", "full_stop": ".", "less_than_sign": "<", "greater_than_sign": ">", "slash": "/", "escape": "esc",
    "question_mark": "?", "right_square_bracket": "]", "left_square_bracket": "[",
    "right_curly_bracket": "}", "left_curly_bracket": "{", "plus": "+", "minus": "-",
    "pagedown": "PageDown", "pageup": "PageUp",
}  # fmt: skip


def iter_commands(scope: str) -> Iterator[CommandSpec]:
    """Yield the commands of a scope, in the order of the registry."""
    return (spec for spec in COMMANDS if spec.scope == scope)


def list_directions(spec: CommandSpec) -> list[CommandSpec]:
    """Return a command and, if it has one, its opposite direction, whose id ends in ``-back``."""
    if not spec.back_key:
        return [spec]
    back = spec._replace(
        id=f"{spec.id}-back",
        key=spec.back_key,
        title=spec.back_title or spec.title.replace("Next", "Previous"),
        help=f"Like “{spec.title}”, but backwards.",
        action=spec.action.replace("1)", "-1)"),
        back_key="",
    )
    return [spec, back]


def list_ids() -> list[str]:
    """Return all ids that ``get_command`` knows, the former ones last."""
    return [*(way.id for spec in COMMANDS for way in list_directions(spec)), *FORMER_IDS]


def get_command(command_id: str) -> CommandSpec:
    """Return a command by its present or former id."""
    present_id, action = FORMER_IDS.get(command_id, Merged(command_id))
    found = next(way for spec in COMMANDS for way in list_directions(spec) if way.id == present_id)
    return found._replace(action=action or found.action)


def get_key(spec: CommandSpec) -> str:
    """Return the display form of a command's first key; empty if it has none."""
    return format_key(spec.key.partition(",")[0])


def format_key(key: str) -> str:
    """Return one of Textual's key names as people write it."""
    return _READABLE.get(key, key)


def name_key(command_id: str) -> str:
    """Return what follows "press" in a text: a command's key, or the way through the menu if it has none."""
    spec = get_command(command_id)
    return get_key(spec) or name_entry(spec.title)


def name_entry(title: str, menu_key: str = "") -> str:
    """Return what follows "press" for an entry of the menu."""
    return f"{menu_key or name_key(MENU)} and type “{title}”"


def name_keys(*command_ids: str) -> str:
    """Return the keys of commands that follow each other: ``3, then f``."""
    return ", then ".join(map(name_key, command_ids))
