"""Peak memory of ten minutes of Tendermint, with 1000 nodes relative to 100. The ratio is to be at most five.

Run it by hand, on Linux or macOS: ``python tests/bench/bench_memory.py [--fast]``. Each run is a process of its
own. Only with ``--fast`` may it use numba, whose compiler library is loaded for large networks and not for small ones.
"""

import json
import os
import subprocess
import sys

UNITS_PER_MB = 1024**2 if sys.platform == "darwin" else 1024
WITHOUT_NUMBA = "import sys; sys.modules['numba'] = None; from app.__main__ import main; main()"
PROGRAM = ("-m", "app") if "--fast" in sys.argv else ("-c", WITHOUT_NUMBA)


def measure(nodes: int, until: str) -> tuple[float, str]:
    """Return the peak of a run in MB, and a line about it."""
    command = [sys.executable, *PROGRAM, "run", "classroom", "--json", "--until", until]
    command += ["--set", "consensus.protocol=tendermint", "--set", f"network.nodes={nodes}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        digest = json.load(process.stdout)["digest"]
        _, _, usage = os.wait4(process.pid, 0)
    peak_mb = usage.ru_maxrss / UNITS_PER_MB
    return peak_mb, f"{nodes:5} nodes {peak_mb:5.0f} MB {usage.ru_utime + usage.ru_stime:6.1f} s   digest {digest[:16]}"


def main() -> None:
    measure(1000, "12s")  # numba compiles once for an installation, which takes memory too
    peaks_mb = []
    for nodes in (100, 1000):
        peak_mb, line = measure(nodes, "10m")
        peaks_mb.append(peak_mb)
        print(line, flush=True)
    print(f"memory of Tendermint, 1000 ÷ 100 nodes: {peaks_mb[1] / peaks_mb[0]:.1f}")


if __name__ == "__main__":
    main()
