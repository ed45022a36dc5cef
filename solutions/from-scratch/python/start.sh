# shellcheck shell=sh
# Starts the store. The judge runs this in the store's folder.
# Python knows a compiled module by its source's date and size, and would miss some edits. So we keep none.
find -L . \( -name '.?*' -o -name site-packages \) -prune -o -name __pycache__ -prune -exec rm -rf {} +
exec python3 -B main.py
