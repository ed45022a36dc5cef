package search

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

// A field that is renamed would no longer be skipped, and the search would grow without a word.
func TestTheFingerprintSkipsOnlyFieldsThatExist(t *testing.T) {
	structs := map[string]reflect.Type{}
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice:
			visit(typ.Elem())
		case reflect.Struct:
			if structs[typ.String()] != nil {
				return
			}
			structs[typ.String()] = typ
			for i := range typ.NumField() {
				visit(typ.Field(i).Type)
			}
		}
	}
	visit(reflect.TypeOf(actor{}.parts))
	for name, fields := range passed {
		if !assert.Contains(t, structs, name) {
			continue
		}
		for _, field := range fields {
			_, found := structs[name].FieldByName(field)
			assert.True(t, found, "%s has no field %s", name, field)
		}
	}
}
