// Package unexported reads the unexported fields of a step's types, by reflection.
//
// The steps carry no hooks, so the harness names such a field in a string. The compiler does not
// check strings. If the field is renamed and its reader quietly finds nothing, a check stops
// checking and still says “pass”. So here a missing field is an error, which names the type and
// the field.
//
// In every function, owner is a struct, a pointer to one, or a reflect.Value that holds either. A
// path is a field's name, or several names with dots between them, such as handover.heir.
package unexported

import (
	"fmt"
	"reflect"
	"strings"
)

// Field returns the field of owner at path. It panics if there is none.
func Field(owner any, path string) reflect.Value {
	f, err := find(owner, path)
	if err != nil {
		panic(err)
	}
	return f
}

// Pointer returns a pointer to the field of owner at path. It panics if there is no such field of
// type T. The field must be addressable.
func Pointer[T any](owner any, path string) *T {
	f, err := findOfType[T](owner, path)
	if err != nil {
		panic(err)
	}
	return (*T)(f.Addr().UnsafePointer())
}

// Value returns the field of owner at path, whose type must be T or implement it. The field must be addressable.
func Value[T any](owner any, path string) T {
	f := Field(owner, path)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem().Interface().(T)
}

// Check returns an error unless owner has a field of type T at path.
func Check[T any](owner any, path string) error {
	_, err := findOfType[T](owner, path)
	return err
}

// Optional is like Pointer, but returns nil instead of panicking. It is only for the types that a
// reader designs in a long exercise. A test must show that our own type has the field.
func Optional[T any](owner any, path string) *T {
	if Check[T](owner, path) != nil {
		return nil
	}
	return Pointer[T](owner, path)
}

func findOfType[T any](owner any, path string) (reflect.Value, error) {
	f, err := find(owner, path)
	if want := reflect.TypeFor[T](); err == nil && f.Type() != want {
		err = fmt.Errorf("the harness reads the field %s of %v as %v, but its type is %v", path, structOf(owner).Type(), want, f.Type())
	}
	return f, err
}

func find(owner any, path string) (reflect.Value, error) {
	f := structOf(owner)
	for name := range strings.SplitSeq(path, ".") {
		if f.Kind() == reflect.Interface {
			f = f.Elem()
		}
		parent := reflect.Indirect(f)
		if !parent.IsValid() {
			return parent, fmt.Errorf("the harness reads the field %s, but a pointer on the way to it is nil", path)
		}

		f = reflect.Value{}
		if parent.Kind() == reflect.Struct {
			f = parent.FieldByName(name)
		}
		if !f.IsValid() {
			return f, fmt.Errorf("%v has no field %s, which the harness reads by name: if you have renamed it, rename it in harness/ too. If you have designed the type yourself in an exercise, use this name, or run make leave first", parent.Type(), name)
		}
	}
	return f, nil
}

func structOf(owner any) reflect.Value {
	v, ok := owner.(reflect.Value)
	if !ok {
		v = reflect.ValueOf(owner)
	}
	return reflect.Indirect(v)
}
