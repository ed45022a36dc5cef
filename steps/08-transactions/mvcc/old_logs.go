package mvcc

// decodeOldEntry decodes a transaction that an older release logged. Those releases logged the client's JSON.
func decodeOldEntry(b []byte, t *Txn) error { return DecodeJSON(b, t) }
