//go:build !js

package manual

import (
	"fmt"
	"strconv"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/support/shell"
)

// request holds the parsed arguments of a prepare, commit or abort: NAME at GROUP [put KEY VALUE [if VERSION]]
// [primary GROUP].
type request struct {
	name, group string
	share       *mvcc.Txn // the write that the group is to make, and its version condition; nil if the command has no put
	key         string    // the key that this request writes
	primary     string
}

// words is the part of a command line that has not been parsed yet.
type words []shell.Word

// take consumes the keyword and the next n words from w, and returns those n words. If w does not begin with the
// keyword, or has fewer than n words after it, take returns nil and leaves w unchanged.
func (w *words) take(keyword string, n int) []shell.Word {
	rest := *w
	if len(rest) <= n || rest[0] != (shell.Word{Text: keyword}) {
		return nil
	}
	*w = rest[1+n:]
	return rest[1 : 1+n]
}

// parse parses the arguments of a prepare, commit or abort. On an error, it also returns the fields parsed so far.
func parse(args []shell.Word) (request, error) {
	if len(args) == 0 {
		return request{}, shell.UsageError("the transaction's name is missing")
	}
	rest := words(args[1:])
	at := rest.take("at", 1)
	if at == nil {
		return request{}, shell.UsageError(`"at" and a group must follow the name`)
	}
	r := request{name: args[0].Text, group: at[0].Text}

	if put := rest.take("put", 2); put != nil {
		key := put[0].Text
		r.key = key
		r.share = &mvcc.Txn{Put: map[string]mvcc.Value{key: mvcc.Value(put[1].Text)}}
		if condition := rest.take("if", 1); condition != nil {
			version, err := strconv.ParseUint(condition[0].Text, 10, 64)
			if err != nil || version == 0 {
				return r, shell.UsageError(`a version must follow "if"`)
			}
			r.share.If = map[string]kv.Version{key: kv.Version(version)}
		}
		if err := kv.CheckKey(key); err != nil {
			return r, err
		}
	}
	if primary := rest.take("primary", 1); primary != nil {
		r.primary = primary[0].Text
	}
	if len(rest) > 0 {
		return r, shell.UsageError(fmt.Sprintf("syntax error at %.60q", rest[0].Text))
	}
	return r, nil
}
