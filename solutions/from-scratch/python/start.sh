# Starts the store. The judge runs this in the store's folder.
# Python knows a compiled module by its source's date and size, and would miss some edits. So we keep none.
rm -rf __pycache__
exec python3 -B main.py
