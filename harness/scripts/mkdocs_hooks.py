"""Keeps sources, bugs and the teacher's answers out of the site's search, which would otherwise give hunts away.

A hook, because older releases of mkdocs and its theme cannot exclude a page from the index.
"""

import json
from pathlib import Path

HIDDEN = ("source/", "zoo.html", "workshop.html#your-answers")


def on_post_build(config):
    file = Path(config["site_dir"], "search", "search_index.json")
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [d for d in index["docs"] if not d["location"].startswith(HIDDEN)]
    for entry in index["docs"]:
        if entry["location"] == "workshop.html":
            entry["text"] = ""  # older releases repeat all of a page's sections here
    file.write_text(json.dumps(index, separators=(",", ":")), encoding="utf-8")
