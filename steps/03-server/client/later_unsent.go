package client

// unsent is the error of a write that has never left this process. That is more than a refusal
// says: the network cannot even hold a copy of it. Step 08's coordinator needs to know.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }
func (unsent) Unsent()         {}
