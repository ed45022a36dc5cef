package termname

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestATermShowsItsLeaderOnlyIfTwoShareItsNumber(t *testing.T) {
	s := Of("1.n1", "1.n1", "2.n10", "2.n3", "3.n0", "3", "3.n2", "")
	assert.Equal(t, []string{"2.n10", "2.n3"}, s.Shared())
	for text, want := range map[string]string{
		"entry 7@1.n1 in term 3.n2.":     "entry 7@1 in term 3.",
		"9@2.n3 after 8@1.n1":            "9@2.n3 after 8@1",
		"terms 2.n0, 2, 3.n0 and 12.n1":  "terms 2, 2, 3 and 12",
		`"1.n2 \" 4@1.n3", as of 2@1.n1`: `"1.n2 \" 4@1.n3", as of 2@1`,
		"from term 5.n1 to 5.n2":         "from term 5.n1 to 5.n2",
		"3.n2 > 3 → true":                "3.n2 > 3 → true",
		"3.n2 == 3.n2 && 3.n2 > 1.n1":    "3 == 3 && 3 > 1",
		"group a.n1, version 1.2, 0@0":   "group a.n1, version 1.2, 0@0",
	} {
		assert.Equal(t, want, s.Shorten(text))
	}
	assert.Equal(t, "entry 7 of term 1 after entry 6 of term 2.n3: term 3, term 3", s.Spell("entry 7@1.n1 after 6@2.n3: term 3.n2, 3.n2"))
	assert.Equal(t, `msg="n2: leads in term 3"`, s.ShortenLog(`msg="n2: leads in term 3.n2"`))
	assert.Contains(t, s.Explain("2.n3"), "2.n10 is the latest")
	assert.Empty(t, s.Explain("2.n0")+s.Explain("3.n2")+s.Explain(""))
}

func TestWhatIsShownCanBeTyped(t *testing.T) {
	s := Of("1.n1", "2.n2", "2.n3")
	for _, term := range []string{"0", "1.n1", "2.n2", "2.n3"} {
		resolved, err := s.Resolve(s.Name(term))
		assert.NoError(t, err)
		assert.Equal(t, term, resolved)
	}
	_, err := s.Resolve("2")
	assert.EqualError(t, err, "several terms have the number 2: write 2.n2 or 2.n3")
	_, err = s.Resolve("3")
	assert.EqualError(t, err, "no node has been leader in term 3")
}
