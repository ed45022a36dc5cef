package unexported

import (
	"testing"

	"github.com/stretchr/testify/require"
)

type wallet struct{ coins int }

type person struct{ wallet *wallet }

func TestAFieldIsReadAlongItsPath(t *testing.T) {
	p := &person{&wallet{coins: 3}}
	require.EqualValues(t, 3, Field(p, "wallet.coins").Int())
	require.EqualValues(t, 3, Field(Field(p, "wallet"), "coins").Int())
	require.Same(t, &p.wallet.coins, Pointer[int](p, "wallet.coins"))
	require.Same(t, &p.wallet.coins, Optional[int](p, "wallet.coins"))
	require.NoError(t, Check[int](wallet{}, "coins"))
}

func TestAFieldThatIsGoneIsNamedWithItsType(t *testing.T) {
	p := &person{&wallet{}}
	err := Check[int](p, "wallet.notes")
	require.ErrorContains(t, err, "unexported.wallet has no field notes")
	require.PanicsWithError(t, err.Error(), func() { Field(p, "wallet.notes") })
	require.PanicsWithError(t, err.Error(), func() { Pointer[int](p, "wallet.notes") })
	require.Nil(t, Optional[int](p, "wallet.notes"))

	require.ErrorContains(t, Check[int](p, "wallet.coins.gold"), "int has no field gold")
	require.ErrorContains(t, Check[int](&person{}, "wallet.coins"), "is nil")
}

func TestAFieldOfAnotherTypeIsRefused(t *testing.T) {
	w := &wallet{}
	require.PanicsWithError(t, "the harness reads the field coins of unexported.wallet as string, but its type is int", func() { Pointer[string](w, "coins") })
	require.Nil(t, Optional[string](w, "coins"))
}
