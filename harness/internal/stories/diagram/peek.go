package diagram

import (
	"fmt"
	"reflect"
	"strings"
)

// Peek returns a field of the struct that owner points to, even if it is not exported, and without
// its lock. So a picture can show the inside of a step, and the step needs no hook. The path may lead
// through several structs, as in "queue.line".
func Peek[T any](owner any, path string) T {
	v := reflect.ValueOf(owner)
	for name := range strings.SplitSeq(path, ".") {
		for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
			v = v.Elem()
		}
		if v.Kind() != reflect.Struct || !v.FieldByName(name).CanAddr() {
			panic(fmt.Sprintf("this picture needs the field %s of %T", path, owner))
		}
		v = v.FieldByName(name)
	}
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem().Interface().(T)
}
