"""Keeps sources and bugs out of the site's search, which would otherwise give hunts away.

A hook, because older releases of mkdocs and its theme cannot exclude a page from the index.
"""

import json
from pathlib import Path


def on_post_build(config):
    file = Path(config["site_dir"], "search", "search_index.json")
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [d for d in index["docs"] if not d["location"].startswith(("source/", "zoo.html"))]
    file.write_text(json.dumps(index, separators=(",", ":")), encoding="utf-8")
