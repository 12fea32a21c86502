"""Reads from source code which texts an expression can produce, without running it.

A text is followed through variables, constants, arguments and helpers, and has ``{}`` for each value that is filled
in. The result therefore doesn't depend on names, or on where the code stands.
"""

import ast
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import product
from pathlib import Path

VALUE = "{}"
FORMATTERS = {"encode_address", "format_amount", "format_time", "format_value", "format", "str"}
"""These write values. Their output is recorded by running them."""


def get_called(call: ast.Call) -> str:
    """Return the name of the function, method or class that is called."""
    return getattr(call.func, "id", "") or getattr(call.func, "attr", "")


def find_argument(call: ast.Call, position: int, name: str) -> ast.expr | None:
    """Return an argument, whether it is passed by position or by name."""
    if 0 <= position < len(call.args):
        return call.args[position]
    return next((keyword.value for keyword in call.keywords if keyword.arg == name), None)


def concatenate(parts: Iterable[set[str]]) -> set[str]:
    """Return every text that has one choice from each part."""
    return {re.sub(r"(\{\})+", VALUE, "".join(choice)) for choice in product(*parts)}


class Source:
    """The Python files in some folders."""

    def __init__(self, root: Path, *folders: str) -> None:
        self.calls: dict[str, list[ast.Call]] = defaultdict(list)
        self.functions: dict[str, list[ast.FunctionDef]] = defaultdict(list)
        self._parents: dict[ast.AST, ast.AST] = {}
        self._modules: dict[str, ast.Module] = {}
        self._bindings: dict[tuple[ast.AST, str], list[ast.AST]] = defaultdict(list)
        for folder in folders:
            for path in sorted((root / folder).rglob("*.py")):
                module = ast.parse(path.read_text(encoding="utf-8"))
                self._modules[".".join(path.relative_to(root).with_suffix("").parts)] = module
                self._index(module, module)

    def _index(self, parent: ast.AST, scope: ast.AST) -> None:
        for node in ast.iter_child_nodes(parent):
            self._parents[node] = parent
            if isinstance(node, ast.Call):
                self.calls[get_called(node)].append(node)
            elif isinstance(node, ast.FunctionDef):
                self.functions[node.name].append(node)
                self._bindings[scope, node.name].append(node)
            elif isinstance(node, ast.arg):
                self._bindings[scope, node.arg].append(node)
            elif isinstance(node, ast.alias | ast.ClassDef):
                self._bindings[scope, node.name].append(node)
            elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
                self._bindings[scope, node.id].append(node)
            self._index(node, node if isinstance(node, ast.FunctionDef | ast.ClassDef) else scope)

    def _iter_ancestors(self, node: ast.AST) -> Iterator[ast.AST]:
        while node in self._parents:
            node = self._parents[node]
            yield node

    def _find_bindings(self, name: str, scopes: Iterable[ast.AST]) -> list[ast.AST]:
        """Return where a name gets its value in the first scope that has it, following imports."""
        bindings = next(filter(None, (self._bindings.get((scope, name)) for scope in scopes)), [])
        if bindings and isinstance(bindings[0], ast.alias):
            imported = getattr(self._parents[bindings[0]], "module", "")
            module = self._modules.get(imported) or self._modules.get(f"{imported}.__init__")
            return self._find_bindings(name, [module] if module else [])
        return bindings

    def _find_definitions(self, call: ast.Call) -> list[ast.AST]:
        """Return what a call may run. The type of an object is unknown, so that is every method of the name."""
        if isinstance(call.func, ast.Name):
            return self._find_bindings(call.func.id, self._iter_ancestors(call))
        functions = self.functions.get(get_called(call), [])
        methods = [function for function in functions if isinstance(self._parents[function], ast.ClassDef)]
        return [*(methods or functions)]

    def list_reachable_calls(self, *names: str) -> list[ast.Call]:
        """Return the calls in the functions with these names, and in the functions that they use."""
        waiting: list[ast.AST] = [function for name in names for function in self.functions[name]]
        seen = set(waiting)
        calls = []
        while waiting:
            for call in ast.walk(waiting.pop()):
                if isinstance(call, ast.Call):
                    calls.append(call)
                    found = {node for node in self._find_definitions(call) if isinstance(node, ast.FunctionDef)}
                    if len(found) == 1:  # a method with a common name would lead everywhere
                        waiting += found - seen
                        seen |= found
        return calls

    def read(self, node: ast.AST | None, path: tuple[ast.AST, ...] = ()) -> set[str]:
        """Return the texts that an expression can produce. ``path`` has the expressions that led to it."""
        if node is None or node in path:
            return {VALUE}
        path = (*path, node)

        def read_all(nodes: Iterable[ast.AST | None]) -> set[str]:
            return {text for other in nodes for text in self.read(other, path)} or {VALUE}

        match node:
            case ast.Constant(value=str(text)):
                return {text}
            case ast.JoinedStr(values=parts):
                return concatenate(self.read(part, path) for part in parts)
            case ast.BinOp(op=ast.Add()):
                return concatenate([self.read(node.left, path), self.read(node.right, path)])
            case ast.FormattedValue(format_spec=ast.AST() as spec):
                return {f"{{:{text}}}" for text in self.read(spec, path)}
            case ast.FormattedValue() | ast.Subscript() | ast.NamedExpr() | ast.Starred():
                return self.read(node.value, path)
            case ast.IfExp():
                return read_all([node.body, node.orelse])
            case ast.BoolOp(values=items) | ast.Dict(values=items) | ast.Tuple(elts=items) | ast.List(elts=items):
                return read_all(items)
            case ast.GeneratorExp() | ast.ListComp():
                return self.read(node.elt, path)
            case ast.Name():
                bindings = self._find_bindings(node.id, self._iter_ancestors(node))
                alive = (binding for binding in bindings if self._can_reach(binding, node))
                return read_all(value for binding in alive for value in self._list_values(binding))
            case ast.Call():
                return self._read_call(node, path)
        return {VALUE}

    def _read_call(self, call: ast.Call, path: tuple[ast.AST, ...]) -> set[str]:
        match call.func:
            case ast.Attribute(attr="join", value=ast.Constant(value=str(separator))):
                return {f"{text}{separator}…" for text in self.read(call.args[0], path)}
            case ast.Attribute(attr="format" | "get" | "items" | "capitalize", value=receiver):
                return self.read(receiver, path)
        returned = () if get_called(call) in FORMATTERS else self._iter_returned(call)
        return {text for value in returned for text in self.read(value, path)} or {VALUE}

    def _iter_returned(self, call: ast.Call) -> Iterator[ast.AST | None]:
        for function in self._find_definitions(call):
            if isinstance(function, ast.FunctionDef) and function.returns and "str" in ast.unparse(function.returns):
                yield from (node.value for node in ast.walk(function) if isinstance(node, ast.Return))

    def _can_reach(self, binding: ast.AST, use: ast.AST) -> bool:
        """Return False for an assignment in a branch that raises before the variable is used."""
        statement = self._parents[binding]
        branch = self._parents.get(statement)
        if not isinstance(branch, ast.If) or statement not in branch.body:
            return True
        return not isinstance(branch.body[-1], ast.Raise) or branch in self._iter_ancestors(use)

    def _list_values(self, binding: ast.AST) -> list[ast.AST | None]:
        """Return the expressions that a variable is assigned, or that a parameter is passed."""
        parent = self._parents[binding]
        if isinstance(binding, ast.arg) and isinstance(parent, ast.arguments):
            function = self._parents[parent]
            if not isinstance(function, ast.FunctionDef) or ast.unparse(binding.annotation or binding) != "str":
                return [None]
            names = [parameter.arg for parameter in parent.args if parameter.arg not in ("self", "cls")]
            position = names.index(binding.arg) if binding.arg in names else -1
            calls = (call for call in self.calls[function.name] if function in self._find_definitions(call))
            return [find_argument(call, position, binding.arg) for call in calls]
        if isinstance(parent, ast.Tuple):
            return [_pick(value, parent.elts.index(binding)) for value in self._list_values(parent)]
        return [getattr(parent, "value", None) or getattr(parent, "iter", None)]


def _pick(node: ast.AST | None, index: int) -> ast.AST | None:
    """Return the part of an expression that is unpacked at an index, or all of it if that can't be told."""
    if isinstance(node, ast.IfExp):
        return ast.Tuple([_pick(node.body, index), _pick(node.orelse, index)])
    if isinstance(node, ast.Tuple) and all(isinstance(row, ast.Tuple) for row in node.elts):
        return ast.Tuple([_pick(row, index) for row in node.elts])
    return node.elts[index] if isinstance(node, ast.Tuple) else node
