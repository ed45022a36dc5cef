package cast

import (
	"fmt"
	"reflect"
)

// Field returns the field of type T in the struct that owner points to, even if it is not exported.
// So a story can hold a step's lock, as a paused goroutine would, and the step needs no hook.
func Field[T any](owner any) *T {
	for _, field := range reflect.ValueOf(owner).Elem().Fields() {
		if field.Type() == reflect.TypeFor[T]() {
			return (*T)(field.Addr().UnsafePointer())
		}
	}
	panic(fmt.Sprintf("this story needs a field of type %v in %T", reflect.TypeFor[T](), owner))
}
