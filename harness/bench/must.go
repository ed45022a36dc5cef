package bench

// trouble is what must panics with.
type trouble struct{ error }

// must ends the measurement if err is not nil. Only the measuring goroutine may call it, not the
// clients' goroutines.
func must(err error) {
	if err != nil {
		panic(trouble{err})
	}
}

// got is must for a function that also returns a value.
func got[T any](value T, err error) T {
	must(err)
	return value
}

// catch, when deferred, stores in *err the error that ended the measurement.
func catch(err *error) {
	switch p := recover().(type) {
	case nil:
	case trouble:
		*err = p.error
	default:
		panic(p)
	}
}
