# Starts the store. The judge runs this in the store's folder.
exec python3 main.py
