// This file takes the place of stage 04's wal.go, and keeps the log in LMDB. If NOSYNC is set in the
// environment, it opens the database with MDB_NOSYNC.
package main

/*
#cgo LDFLAGS: -llmdb
#include <lmdb.h>
#include <stdlib.h>

static MDB_env *env;

static int open_log(unsigned flags) {
	int rc = mdb_env_create(&env);
	if (!rc) rc = mdb_env_set_mapsize(env, 1 << 28);
	return rc ? rc : mdb_env_open(env, ".", flags | MDB_NOTLS, 0644);
}

// access_entry stores *value under index if it has any data. Otherwise it loads *value, which is good
// until the next write.
static int access_entry(size_t index, MDB_val *value) {
	MDB_txn *txn;
	MDB_dbi dbi;
	MDB_val key = {sizeof index, &index};
	int rc = mdb_txn_begin(env, NULL, value->mv_data ? 0 : MDB_RDONLY, &txn);
	if (rc) return rc;
	rc = mdb_dbi_open(txn, NULL, 0, &dbi);
	if (!rc) rc = value->mv_data ? mdb_put(txn, dbi, &key, value, 0) : mdb_get(txn, dbi, &key, value);
	if (!rc) return mdb_txn_commit(txn);
	mdb_txn_abort(txn);
	return rc;
}
*/
import "C"

import (
	"encoding/json"
	"errors"
	"os"
)

// Entry is a command and its place in the log.
type Entry struct {
	Index   int
	Command Command
}

// Log has one key in LMDB for each entry.
type Log struct{ entries []Entry }

func OpenLog() *Log {
	var flags C.uint
	if os.Getenv("NOSYNC") != "" {
		flags = C.MDB_NOSYNC
	}
	succeed(C.open_log(flags))
	dir, err := os.Open(".") // LMDB leaves the names of its files to us
	must(err)
	defer dir.Close()
	must(dir.Sync())

	l := &Log{}
	for {
		var value C.MDB_val
		code := C.access_entry(C.size_t(len(l.entries)), &value)
		if code == C.MDB_NOTFOUND {
			break
		}
		succeed(code)
		var e Entry
		must(json.Unmarshal(C.GoBytes(value.mv_data, C.int(value.mv_size)), &e))
		l.entries = append(l.entries, e)
	}
	if len(l.entries) == 0 {
		l.Append(Entry{})
	}
	return l
}

func (l *Log) Append(entries ...Entry) {
	for _, e := range entries {
		data := toJSON(e)
		value := C.MDB_val{mv_size: C.size_t(len(data)), mv_data: C.CBytes(data)}
		succeed(C.access_entry(C.size_t(e.Index), &value))
		C.free(value.mv_data)
		l.entries = append(l.entries, e)
	}
}

func (l *Log) Last() Entry { return l.entries[len(l.entries)-1] }

func succeed(code C.int) {
	if code != 0 {
		must(errors.New(C.GoString(C.mdb_strerror(code))))
	}
}

// lockDir does nothing, because LMDB has locks of its own.
func lockDir() {}
