package raftrules

// PieceOf returns the stage and the piece that teach the rule with that name. Both are 0 if there is no such rule.
func PieceOf(name string) (stage, piece int) {
	for _, r := range rules {
		if r.name == name {
			return r.stage, r.piece
		}
	}
	return 0, 0
}
