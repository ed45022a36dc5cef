package cast

import (
	"fmt"
	"reflect"
	"sync"

	"zeyrho/harness/lab/story/storyrun"
)

// Field returns the field of type T in the struct that owner points to, even if it is not exported.
// So a story can reach into a step, and the step needs no hook.
func Field[T any](owner any) *T {
	for _, field := range reflect.ValueOf(owner).Elem().Fields() {
		if field.Type() == reflect.TypeFor[T]() {
			return (*T)(field.Addr().UnsafePointer())
		}
	}
	panic(fmt.Sprintf("%s a field of type %v in %T", storyrun.Needs, reflect.TypeFor[T](), owner))
}

// Locker returns the lock of the struct that owner points to, whatever its type: a right store may
// have a sync.RWMutex where ours has a sync.Mutex, or a pointer to either.
// A story holds it as a paused goroutine would.
func Locker(owner any) sync.Locker {
	for _, field := range reflect.ValueOf(owner).Elem().Fields() {
		address := reflect.NewAt(field.Type(), field.Addr().UnsafePointer())
		if lock, ok := address.Interface().(sync.Locker); ok {
			return lock
		}
		if lock, ok := address.Elem().Interface().(sync.Locker); ok {
			return lock
		}
	}
	panic(fmt.Sprintf("%s a field that is a sync.Locker in %T", storyrun.Needs, owner))
}
