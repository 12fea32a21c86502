"""Finds in the source what can reach app/run/destroying.py: commands, routes, keys, buttons and methods of JSON-RPC.

It follows names, not values. A method counts as used where the variable before the dot is ``self``, or is named after
the method's class, as ``host`` is after ``SessionHost``. One whose users it can't see is itself reported as a way.
"""

import ast
import re
from functools import cache, cached_property
from pathlib import Path
from typing import NamedTuple

import app
from app.base.commands import COMMANDS

SOURCE = Path(app.__file__).parent
DESTROYING = "run.destroying"
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
DECORATORS = ("command", "group", "get", "post", "put", "patch", "delete", "websocket")
"""Those of click and of FastAPI."""


class Function(NamedTuple):
    """A function or a method, with all that is nested in it."""

    module: str
    name: str

    def __str__(self):
        return f"{self.module}:{self.name}"

    @property
    def word(self):
        """What its users write."""
        return self.name.removesuffix(".__init__").rpartition(".")[2]

    @property
    def node(self):
        return read_modules()[self.module].functions[self.name]


class Module:
    def __init__(self, path):
        self.name = ".".join(path.relative_to(SOURCE).with_suffix("").parts).removesuffix(".__init__")
        self._text = path.read_text(encoding="utf-8")
        self._words = {*re.findall(r"\w+", self._text)}
        self._lines = self._text.split("\n")

    @cached_property
    def _statements(self):
        return ast.parse(self._text).body

    @cached_property
    def functions(self):
        functions = {}
        for statement in self._statements:
            if isinstance(statement, FUNCTIONS):
                functions[statement.name] = statement
            elif isinstance(statement, ast.ClassDef):
                methods = (method for method in statement.body if isinstance(method, FUNCTIONS))
                functions |= {f"{statement.name}.{method.name}": method for method in methods}
        return functions

    @cached_property
    def imports(self):
        """Also those within functions."""
        imports = {}
        for module, names in re.findall(r"^ *from app\.?(\S*) import (\([^)]*\)|.*)", self._text, re.MULTILINE):
            for name, alias in re.findall(r"(\w+)(?: as (\w+))?", names):
                imports[alias or name] = Function(module, name)
        return imports

    def may_use(self, target):
        """Spare parsing most modules."""
        if target.word not in self._words:
            return False
        class_name = target.name.removesuffix(".__init__").rpartition(".")[0].lower()
        if class_name and self.name != target.module:
            owners = self._text.split(f".{target.word}")[:-1]
            return any(class_name.endswith(re.search("[a-z]*$", owner[-20:])[0] or "?") for owner in owners)
        package, _, module = target.module.rpartition(".")
        return self.name == target.module or bool(
            {(target.module, target.word), (package, module)} & {*self.imports.values()}
        )

    def list_users(self, target):
        words = [target.word, *(alias for alias, imported in self.imports.items() if imported == target)]
        users = []
        for name, function in self.functions.items():
            text = "\n".join(self._lines[function.lineno - 1 : function.end_lineno])
            own_class = name.partition(".")[0]
            if any(word in text for word in words) and any(
                self._uses(line, target, own_class) for line in function.body
            ):
                users.append(Function(self.name, name))
        return users

    def list_keys(self, target):
        """Return the keys under which the module's tables have a function."""
        values = (getattr(statement, "value", None) for statement in self._statements)
        tables = [value for value in values if isinstance(value, ast.Dict)]
        items = (item for table in tables for item in zip(table.keys, table.values, strict=True))
        return [key.value for key, value in items if isinstance(key, ast.Constant) and self._uses(value, target, "")]

    def _uses(self, tree, target, own_class):
        return any(self._names(node, target, own_class) for node in ast.walk(tree))

    def _names(self, node, target, own_class):
        name = target.name.removesuffix(".__init__")
        if name != target.name:  # a class is also named in annotations
            return isinstance(node, ast.Call) and self._names(node.func, target._replace(name=name), own_class)
        if isinstance(node, ast.Name):
            return self.imports.get(node.id, (self.name, node.id)) == (target.module, name)
        if not (isinstance(node, ast.Attribute) and node.attr == target.word):
            return False
        owner = getattr(node.value, "id", getattr(node.value, "attr", ""))
        class_name = name.rpartition(".")[0]
        if not class_name:
            return ".".join(filter(None, self.imports.get(owner, ()))) == target.module
        if owner == "self":
            return (self.name, own_class) == (target.module, class_name)
        noun = owner.strip("_").rpartition("_")[2]
        return bool(noun) and class_name.lower().endswith(noun)


@cache
def read_modules():
    return {module.name: module for module in map(Module, sorted(SOURCE.rglob("*.py")))}


@cache
def list_users(target):
    modules = (module for module in read_modules().values() if module.may_use(target))
    return [user for module in modules for user in module.list_users(target) if user != target]


def list_calls():
    """Return each function outside the module that calls it, with the name of what it calls."""
    public = [Function(DESTROYING, name) for name in read_modules()[DESTROYING].functions if not name.startswith("_")]
    return {(user, called.name) for called in public for user in list_users(called) if user.module != DESTROYING}


def list_reaching(junctions):
    """Return all functions that can reach the module, apart from those that do so only through the ``junctions``."""
    askers = [user for user in list_users(Function(DESTROYING, "Request")) if user.module != DESTROYING]
    waiting = [*(user for user, _ in list_calls()), *filter(_names_request, askers)]
    reaching = set()
    while waiting:
        if (target := waiting.pop()) not in reaching:
            reaching.add(target)
            waiting += [] if str(target) in junctions else list_users(target)
    return reaching


def _names_request(target):
    return bool(re.search(r"\bRequest\.[A-Z]", ast.unparse(target.node)))


def list_ways(junctions):
    """Return where the ways to the module begin: at a key, at what no other code uses, at a button, or in a table."""
    ways = set()
    for target in list_reaching(junctions):
        if str(target) in junctions:
            ways.add(str(target))
            continue
        ways |= {f"key {command.id}" for command in COMMANDS if _is_action(command.action, target)}
        modules = (module for module in read_modules().values() if module.may_use(target))
        keys = {f"{module.name}[{key}]" for module in modules for key in module.list_keys(target)}
        ways |= keys | {f"{target}[{label}]" for label in _list_buttons(target.node)}
        if not (keys or list_users(target)) or _is_command_or_route(target.node):
            ways.add(str(target))
    return ways


def _is_action(action, target):
    method = action.removeprefix("app.").partition("(")[0]
    return target.word == f"action_{method}" or f"'{str(target).removeprefix('terminal.')}'" in action


def _is_command_or_route(function):
    calls = (decorator.func for decorator in function.decorator_list if isinstance(decorator, ast.Call))
    return any(getattr(call, "attr", "") in DECORATORS for call in calls)


def _list_buttons(function):
    calls = (node for node in ast.walk(function) if isinstance(node, ast.Call))
    return [ast.unparse(call.args[0]).strip("'") for call in calls if getattr(call.func, "id", "") == "FormButton"]
