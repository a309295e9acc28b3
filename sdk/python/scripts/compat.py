"""Lists what a released version of the package offered and the current version lacks. Exits 1 if there is anything.

Usage: compat.py RELEASED_DIRECTORY CURRENT_DIRECTORY

It compares public modules, the names that they define or list in `__all__`, the members of classes, the keys of typed
dictionaries, and parameters. It reads the source, so the native extension need not be built. It does not compare types.
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path

# Each public name, with its parameters if it is a function.
Interface = dict[str, ast.arguments | None]
Entries = Iterator[tuple[str, ast.arguments | None]]


def is_public(name: str) -> bool:
    """Special names such as `__init__` count as public."""
    return not name.startswith("_") or name.endswith("__")


def listed_names(target: str, value: ast.expr | None) -> list[str]:
    """The entries of `__all__`, or the keys of a `TypedDict("Name", {...})`."""
    match value:
        case ast.List(elts=names) if target == "__all__":
            return [ast.literal_eval(name) for name in names]
        case ast.Call(func=ast.Name(id="TypedDict"), args=[_, ast.Dict(keys=keys)]):
            return [ast.literal_eval(key) for key in keys if key]
    return []


def instance_attributes(function: ast.AST) -> Iterator[str]:
    """The attributes that a method assigns to `self`."""
    for node in ast.walk(function):
        match node:
            case ast.Attribute(value=ast.Name(id="self"), attr=name, ctx=ast.Store()) if is_public(name):
                yield name


def entries(prefix: str, body: list[ast.stmt]) -> Entries:
    """The public names that the body of a module or of a class defines."""
    for node in body:
        match node:
            case ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name) if is_public(name):
                yield f"{prefix}.{name}", node.args
                yield from ((f"{prefix}.{attribute}", None) for attribute in instance_attributes(node))
            case ast.ClassDef(name=name) if is_public(name):
                yield f"{prefix}.{name}", None
                yield from entries(f"{prefix}.{name}", node.body)
            case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)) if is_public(name):
                yield f"{prefix}.{name}", None
                yield from ((f"{prefix}.{name}[{key!r}]", None) for key in listed_names(name, node.value))


def interface(package: Path) -> Interface:
    """The public names of all public modules of a package."""
    found: Interface = {}
    for file in sorted(package.rglob("*.py")):
        parts = file.relative_to(package).with_suffix("").parts
        if all(map(is_public, parts)):
            module = ".".join(("carecord", *parts)).removesuffix(".__init__")
            found[module] = None
            found.update(entries(module, ast.parse(file.read_text(encoding="utf-8")).body))
    return found


def positional(parameters: ast.arguments) -> list[str]:
    """The parameters that can be passed by position, in order."""
    return [it.arg for it in parameters.posonlyargs + parameters.args]


def required(parameters: ast.arguments) -> set[str]:
    """The parameters without a default."""
    names = positional(parameters)
    keywords = {it.arg for it, default in zip(parameters.kwonlyargs, parameters.kw_defaults, strict=True) if default is None}
    return set(names[: len(names) - len(parameters.defaults)]) | keywords


def accepts_old_calls(old: ast.arguments, now: ast.arguments | None) -> bool:
    """Whether every call that the old parameters accepted is still accepted."""
    return (
        now is not None
        and positional(now)[: len(positional(old))] == positional(old)
        and {it.arg for it in old.kwonlyargs} <= {it.arg for it in now.args + now.kwonlyargs}
        and required(now) <= required(old)
    )


def breaks(released: Interface, current: Interface) -> Iterator[str]:
    """One line for each incompatible change."""
    for name, parameters in released.items():
        if name not in current:
            yield f"{name} is missing"
        elif parameters and not accepts_old_calls(parameters, current[name]):
            yield f"{name} no longer accepts ({ast.unparse(parameters)})"


def main(released_directory: str, current_directory: str) -> int:
    """Prints the incompatible changes and returns the exit code."""
    released = interface(Path(released_directory))
    if not released:
        sys.exit(f"{released_directory} has no module to compare")
    lines = list(breaks(released, interface(Path(current_directory))))
    for line in lines:
        print(line)
    return 1 if lines else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
