package mvcc

// decodeOldEntry decodes a transaction of an older log, which holds the JSON that the client sent.
func decodeOldEntry(b []byte, t *Txn) error { return DecodeJSON(b, t) }
