package twophase

// MapOf returns the Map that m is or embeds, or nil if there is none.
func MapOf(m any) *Map {
	if outer, ok := m.(interface{ embedded() *Map }); ok {
		return outer.embedded()
	}
	return nil
}

func (m *Map) embedded() *Map { return m }
