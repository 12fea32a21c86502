"""What the benchmark measures. Each command of the program has a row here, or a reason for having none."""

from typing import NamedTuple


class Row(NamedTuple):
    """A command at a usual size and at ten times that."""

    command: str
    subject: str
    """What grows, and whatever else tells the row from others of its command."""
    sizes: tuple[str, str]
    arguments: str
    """These and the patterns may name the ``{size}``, its ``{hours}``, the ``{folder}`` and a free ``{port}``."""
    given: str = ""
    """The function of inputs.py that makes the files which it needs."""
    job: int = 10
    """By what factor its job grows."""
    dialogue: tuple[str, ...] = ()
    """For a command that doesn't end: a pattern to wait for, then any pairs of keys to press and the next pattern."""
    beside: tuple[str, str] | None = None
    """A command that has to run meanwhile, and a pattern that it prints once it is ready. Its groups are arguments."""
    is_cached: bool = True
    """Whether the command finds its run in the cache. On another computer, it doesn't."""

    @property
    def name(self) -> str:
        return f"{self.command}: {self.subject}"


class Ratio(NamedTuple):
    """The larger size of one row, divided by that of another."""

    row: str
    other: str
    most: float


HOURS = ("1h", "10h")
MINUTES = ("20m", "200m")
NODES = ("100", "1000")
STUDENTS = ("30", "300")
ACCOUNTS = ("10", "100")
CAPTIONS = ("10", "100")
PROTOCOLS = ("proof-of-work", "ghost", "proof-of-authority", "delegated-proof-of-stake", "proof-of-stake", "snowman")
STORIES = {"names": ("30", "300"), "payments": ("200", "2000")}
"""What grows in a scenario's file."""

FORKS = "classroom --seed 23 --protocol ghost --set consensus.interval=5s"
CONTINENTS = "two-continents --seed 23"
MARKET = "lending-market --seed 23"
NETWORK = "classroom --seed 23 --nodes {size}"
SITE = "--site https://example.org/chainroom/"

ON_SCREEN = r"day \d"
AT_END = r"day 0 +0?{hours}:\d\d"
LISTENING = "Listening on"
SERVING = "Teacher's link"
WHAT_IF = (
    ON_SCREEN,
    "M",
    "type to search",
    "What if",
    "with other settings",
    "\r",
    "other keys",
    "7s\x1bOR",
    "Go on with",
)
"""Asks for another interval in the menu's form, and waits for the comparison."""

# fmt: off
ROWS = (
    *(Row("run", f"{name}, 12 nodes, time", ("6m", "1h"), f"classroom --seed 23 --until {{size}} --protocol {name}")
      for name in (*PROTOCOLS, "raft", "tendermint")),
    Row("run", "forks, time", MINUTES, FORKS + " --until {size}"),
    Row("run", "two-continents, time", MINUTES, CONTINENTS + " --until {size}"),
    Row("run", "contracts, time", MINUTES, MARKET + " --until {size}"),
    Row("run", "trace, time", ("1m", "10m"), "classroom --seed 23 --protocol raft --until {size} --trace"),
    *(Row("run", f"{name}, nodes", NODES, f"{NETWORK} --until 10m --protocol {name}") for name in PROTOCOLS),
    Row("run", "raft, nodes", NODES, NETWORK + " --until 2m --protocol raft"),
    Row("run", "tendermint, nodes", NODES, NETWORK + " --until 1m --protocol tendermint", job=100),
    Row("run", "bitcoin-2019, nodes", ("600", "6000"), "bitcoin-2019 --seed 23 --until 1000m --nodes {size}"),
    Row("run", "the largest network, nodes", ("2000", "20000"), NETWORK + " --until 10m"),
    *(Row("run", f"a story, {part}", sizes, "story.toml", f"story_{part}") for part, sizes in STORIES.items()),
    Row("tell", "forks, time", MINUTES, FORKS + " --until {size}"),
    Row("tell", "two-continents, time", MINUTES, CONTINENTS + " --until {size}"),
    Row("tell", "contracts, time", ("5m", "50m"), MARKET + " --until {size}"),
    Row("tell", "nodes", NODES, NETWORK + " --until 10m"),
    Row("replay", "time", HOURS, "long --verify", "forks"),
    Row("analyse", "time", HOURS, "long", "forks"),
    Row("analyse", "contracts, time", HOURS, "long", "wallet"),
    Row("analyse", "nodes", NODES, "classroom-pos --nodes {size} --set until=10m"),
    Row("scenario check", "nodes", ("600", "6000"), "bitcoin-2019 --nodes {size}"),
    *(Row("scenario check", f"a story, {part}", sizes, "story.toml", f"story_{part}")
      for part, sizes in STORIES.items()),

    Row("play", "a new network, nodes", ("12", "120"), NETWORK, dialogue=(ON_SCREEN,)),
    Row("play", "time", HOURS, "long", "forks", dialogue=(ON_SCREEN,)),
    Row("play", "nodes", ("600", "6000"), "bitcoin-2019 --seed 23 --nodes {size}", dialogue=(ON_SCREEN,)),
    *(Row("play", f"a story, {part}", sizes, "{folder}/story.toml", f"story_{part}", dialogue=(ON_SCREEN,))
      for part, sizes in STORIES.items()),
    Row("play", "What if, time", MINUTES, "long", "wallet", dialogue=WHAT_IF),
    Row("play", "What if, nodes", NODES, "long", "network", dialogue=WHAT_IF),
    Row("play", "futures with H, past", HOURS, "long", "forks", dialogue=(ON_SCREEN, "0", AT_END, "H", "●━")),
    Row("watch", "time", HOURS, "", "forks", dialogue=(AT_END,), beside=("serve long --port {port}", SERVING)),
    Row("serve", "time", HOURS, "long --port {port}", "forks", dialogue=(SERVING,)),
    Row("join", "time", HOURS, "127.0.0.1:{port} {code} --name Maya", "forks", dialogue=(AT_END,), is_cached=False,
        beside=("serve long --class --address 127.0.0.1 --port {port}", r"with the code (?P<code>\S+)\s")),
    Row("dev", "accounts", ACCOUNTS, "--port {port} --accounts {size}", dialogue=(LISTENING,)),
    Row("debug", "turns of a loop", ("2000", "20000"), "--port {port}", "loop", dialogue=("JUMPDEST",),
        beside=("dev long --port {port}", LISTENING)),

    Row("saves list", "saves", ("30", "300"), "", "saves"),
    Row("saves show", "time", HOURS, "long", "forks"),
    *(Row("saves export", f"{kind}, time", HOURS, f"long out.{kind}", "forks")
      for kind in ("json", "csv", "svg", "png", "html")),
    Row("saves export", "html with Analytics, time", HOURS, "long out.html", "charts"),
    Row("saves export", "html, not cached, time", HOURS, "long out.html", "forks", is_cached=False),
    *(Row("saves export", f"{kind}, time", ("3m", "30m"), f"long out.{kind}", "forks") for kind in ("cast", "gif")),
    *(Row("saves export", f"{kind}, captions", CAPTIONS, f"long out.{kind}", "lecture") for kind in ("html", "gif")),
    Row("saves import", "time", HOURS, "home/saves/long.json --name copy", "forks"),
    Row("saves delete", "saves", ("30", "300"), "save-1 --yes", "saves"),

    Row("wallet restore", "time", HOURS, "--words-file words --run long --name Again", "wallet"),
    Row("wallet balance", "time", HOURS, "--run long", "wallet"),
    Row("wallet history", "time", HOURS, "--run long --csv out.csv", "wallet"),
    Row("wallet send", "time", HOURS, "Savings 1 --run long --save paid", "wallet"),
    Row("wallet send", "rows", ("10", "100"), "--many payments.csv --run long --save paid", "payments"),
    Row("wallet multisig propose", "time", HOURS, "Both Savings 1 out.json --run long", "wallet"),
    Row("wallet multisig show", "time", HOURS, "signed.json --run long", "wallet"),
    Row("wallet multisig sign", "time", HOURS, "proposed.json out.json --run long", "wallet"),
    Row("wallet multisig combine", "time", HOURS, "proposed.json signed.json --to out.json --run long", "wallet"),
    Row("wallet multisig send", "time", HOURS, "signed.json --run long --save paid", "wallet"),
    Row("wallet labels import", "labels", ("500", "5000"), "new.jsonl", "labels"),
    Row("wallet labels export", "labels", ("500", "5000"), "out.jsonl", "labels"),

    Row("lesson list", "own lessons", ("10", "100"), "", "lessons"),
    Row("lesson check", "seeds", ("2", "20"), "gossip --seeds {size}"),
    Row("lesson draft", "time", HOURS, "long", "forks"),
    Row("lesson assign", "students", STUDENTS, f"unit-work --class class.csv {SITE}", "students"),
    Row("lesson grade", "students", STUDENTS, "hand-ins --class class.csv", "hand_ins"),

    Row("lab compare", "time", ("10m", "100m"), "classroom --consensus ghost,snowman,raft --seed 23 --until {size}"),
    Row("lab futures", "past", HOURS, "long --at {size} --until {size}1m --count 100", "forks"),
    Row("lab futures", "count", ("20", "200"), "classroom-pos --at 2m --until 4m --count {size}"),
    Row("lab futures", "nodes", NODES, "classroom-pos --at 2m --until 4m --count 10 --nodes {size}"),
    Row("lab sweep", "seeds", ("5", "50"), "classroom-pos --vary network.degree=2,4 --until 5m --seeds {size}"),
    Row("lab dataset", "runs", ("3", "30"), "--consensus proof-of-stake --seed 23 --runs {size}"),
    Row("lab attack double-spend", "attempts", ("20000", "200000"), "--q 0.4 --seed 23 --attempts {size}"),
    Row("lab attack selfish-mining", "blocks", ("200000", "2000000"), "--share 0.4 --seed 23 --blocks {size}"),
    Row("lab attack who-paid", "payments", ("5000", "50000"), "--dandelion --seed 23 --payments {size}"),
    Row("lab attack run", "time", MINUTES, "selfish-mining --seed 23 --until {size}"),
    Row("lab attack run", "nodes", NODES, "eclipse --seed 23 --until 10m --nodes {size}"),
    Row("check", "random runs", ("2", "20"), "--seed 23 --chaos {size}"),

    Row("inspect", "transactions of a block", ("300", "3000"), "block.bin", "block"),
    Row("verify-proof", "confirmations", ("10", "100"), "proof.json", "proof"),
)
# fmt: on

RATIOS = (
    Ratio("tell: forks, time", "run: forks, time", 3),
    Ratio("tell: two-continents, time", "run: two-continents, time", 3),
    *(Ratio(f"saves export: {kind}, time", "analyse: time", 1.5) for kind in ("csv", "svg", "html")),
    Ratio("saves export: html, not cached, time", "replay: time", 1.5),
)
MAX_GROWTH = {"lab futures: past": 2.5, "play: futures with H, past": 2.5, "watch: time": 2}
"""Rows with a stricter limit than the growth of their job."""

WITHOUT_ROW = {
    "it reads only what is shipped, or one scenario": ("scenario list", "scenario show"),
    "it works on the keys of one wallet, and no run": (
        "wallet create",
        "wallet list",
        "wallet wallets",
        "wallet account",
        "wallet password",
        "wallet paper",
        "wallet link",
        "wallet addresses",
        "wallet address",
        "wallet export",
        "wallet import",
        "wallet multisig create",
    ),
    "it hashes one short message": ("wallet sign", "wallet verify"),
    "a lesson has a fixed size; its opening is timed in the tab": ("lesson start",),
    "it writes a page with one link": ("lesson scorm",),
    "its workloads are fixed, and it times them itself": ("bench",),
}
