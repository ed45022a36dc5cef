"""Checks JSON against type annotations, as Go's decoder does. Python itself ignores them."""

import base64
from dataclasses import is_dataclass
from functools import cache
from typing import Any, get_args, get_origin, get_type_hints, is_typeddict


def checked(kind: Any, value: Any) -> Any:
    """Return a value from JSON, its fields spelt as in kind. Raise ValueError if it is not one."""
    if kind in (str, int, bool):
        check_type(kind, value)
        if kind is str:
            value.encode()  # raises an error for "\ud800", which is JSON, but half a character
    elif is_typeddict(kind) or is_dataclass(kind):
        return checked_fields(kind, value)
    elif get_origin(kind) is list:
        check_type(list, value)
        (inner,) = get_args(kind)
        return [checked(inner, element) for element in value]
    elif get_origin(kind) is dict:
        check_type(dict, value)
        _, inner = get_args(kind)
        return {checked(str, key): checked(inner, element) for key, element in value.items()}
    return value


def checked_fields(kind: Any, value: Any) -> dict[str, Any]:
    """Check an object against a class. As in Go, names match in any letter case."""
    check_type(dict, value)
    known = fields_of(kind)
    fields: dict[str, Any] = {}
    for spelt, element in value.items():
        if spelt.lower() not in known:  # to skip it might lose data
            raise ValueError(f"{kind.__name__} has no field {spelt!r:.40}")
        name, hint = known[spelt.lower()]
        fields[name] = checked(hint, element)
    if missing := getattr(kind, "__required_keys__", frozenset[str]()) - fields.keys():
        raise ValueError(f"{kind.__name__} lacks {', '.join(sorted(missing))}")
    return fields


@cache
def fields_of(kind: Any) -> dict[str, tuple[str, Any]]:
    """Return the name and the type of each field, by its name in lower case."""
    return {name.lower(): (name, hint) for name, hint in get_type_hints(kind).items()}


def check_type(kind: type, value: object) -> None:
    if type(value) is not kind:  # isinstance would take True for an int
        raise ValueError(f"want {kind.__name__}, not {value!r:.40}")


def check_base64(value: str) -> None:
    try:
        base64.b64decode(value, validate=True)
    except ValueError:
        raise ValueError(f"want a value in base64, not {value!r:.40}") from None
