"""Compilation of integer loops to machine code, if numba is installed.

numba's output is cached as LLVM IR in the user's cache directory, and later runs need only llvmlite. numba's own cache
(``njit(cache=True)``) would be simpler, but it imports and initialises numba in every process. To get the cached
announce relay, a process needs 0.16 s of processor time and peaks at 100 MB this way, against 1.7 s and 143 MB with
numba's cache (imports included; medians of three). That is longer than many runs take (docs/speed.md).
"""

import hashlib
import importlib
import re
from collections.abc import Callable
from contextlib import suppress
from ctypes import CFUNCTYPE, c_char, c_int, c_int64, c_void_p
from functools import partial
from pathlib import Path
from types import FunctionType
from typing import Any, Final

import numpy as np
import numpy.typing as npt
from platformdirs import user_cache_path

from chain.network.loops import Short

IntArray = npt.NDArray[np.int64]

END: Final = (1 << 63) - 1
"""Greater than every event."""
Start: Final = c_char * 0
"""The start of an array, which ctypes passes as a pointer."""
WHOLE: Final = "\n; whole\n"
"""Marks the end of a completely written file."""


def push(heap: Any, event: int) -> None:
    """Like ``heappush``, for a heap in an array that starts with its size."""
    heap[0] += 1
    index = heap[0]
    while index > 1 and heap[index >> 1] > event:
        heap[index] = heap[index >> 1]
        index >>= 1
    heap[index] = event


def pop(heap: Any) -> int:
    """Like ``heappop``. The gap moves from the root to a leaf, where the last event is inserted and moves up."""
    size = heap[0]
    index = 2
    least = heap[1]
    last = heap[heap[0]]
    heap[size] = heap[size + 1] = END
    while index < size:
        index += int(heap[index + 1] < heap[index])  # avoids a branch, and so mispredictions
        heap[index >> 1] = heap[index]
        index *= 2
    heap[0] = (index >> 1) - 1
    push(heap, last)
    heap[0] = size - 1
    return int(least)


def clear(heap: Any) -> Any:
    """Return the heap after emptying it."""
    heap[0] = 0
    return heap


def load(loop: Any, integers: int, arrays: int) -> Callable[..., None]:
    """Return a loop as machine code. It takes integers, then arrays, the last of which is the heap."""
    binding = importlib.import_module("llvmlite.binding")
    state = f"{binding.llvm_version_info} {binding.get_process_triple()}".encode()
    state += Path(loop.__code__.co_filename).read_bytes() + Path(__file__).read_bytes()
    path = user_cache_path("chainroom") / f"{loop.__name__}-{hashlib.blake2b(state, digest_size=8).hexdigest()}.ll"
    text = path.read_text(encoding="utf-8") if path.is_file() else ""
    if not text.endswith(WHOLE):
        text = translate(loop, integers, arrays) + WHOLE
        with suppress(OSError):  # without a writable cache, compile each time
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
    binding.initialize_native_target()
    binding.initialize_native_asmprinter()
    host = {"cpu": binding.get_host_cpu_name(), "features": binding.get_host_cpu_features().flatten()}
    machine = binding.Target.from_default_triple().create_target_machine(opt=3, **host)
    engine = binding.create_mcjit_compiler(binding.parse_assembly(text), machine)
    engine.finalize_object()
    kinds = (*2 * [c_void_p], *integers * [c_int64], *arrays * [c_void_p])
    call = CFUNCTYPE(c_int, *kinds)(engine.get_function_address("loop"))
    unused = (c_void_p * 2)()  # numba's result and exception
    heaps: list[IntArray] = []

    def run(_engine: Any, *values: Any) -> None:
        # constant arrays come first, already as pointers, because creating these is the slowest part
        changing = [array for array in values[integers:] if not isinstance(array, c_void_p)]
        size = 2 * max(map(len, changing)) + 1
        heap = heaps.pop() if heaps else np.empty(0, dtype=np.int64)  # no other thread uses it meanwhile
        if len(heap) < size:
            heap = np.empty(size, dtype=np.int64)
        call(unused, unused, *values[: len(values) - len(changing)], *map(Start.from_buffer, (*changing, heap)))
        heaps.append(heap)

    return partial(run, engine)  # the reference keeps the code in memory


def translate(loop: Any, integers: int, arrays: int) -> str:
    """Return a loop as LLVM IR."""
    numba = importlib.import_module("numba")
    rise = numba.njit(push)
    sink = numba.njit(FunctionType(pop.__code__, globals() | {"push": rise}))
    heap = {"heappush": rise, "heappop": sink, "open_heap": numba.njit(clear)}
    arguments = list(loop.__annotations__.values())[integers : integers + arrays]
    widths = [numba.int32 if argument is Short else numba.int64 for argument in arguments]
    kinds = numba.void(*integers * [numba.int64], *map(numba.types.CPointer, widths))
    compiled = numba.cfunc(kinds, error_model="numpy")(FunctionType(loop.__code__, loop.__globals__ | heap))
    text = compiled.inspect_llvm()
    name = re.escape(compiled.native_name.removeprefix("cfunc."))
    # extract only the loop, since numba's wrappers require numba
    wanted = rf"^define [^\n]*@{name}\(.*?^\}}|^(?:target |declare [^\n]*@llvm\.|attributes |!)[^\n]*"
    return re.sub(name, "loop", "\n".join(re.findall(wanted, text, re.MULTILINE | re.DOTALL)))
