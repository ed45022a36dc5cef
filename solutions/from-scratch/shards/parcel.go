package main

import (
	"encoding/json"
	"maps"
)

const maxParcel = 1 << 20 // bytes

// Parcel is everything that travels with a shard.
type Parcel struct {
	Label    Step // the freeze that made it
	Items    map[string]Item
	Version  int
	Sessions map[string]Session
}

func (s *Store) pack(freeze Step) []byte {
	parcel := Parcel{Items: map[string]Item{}}
	for key, item := range s.Items {
		if shardOf(key) == freeze.Shard {
			parcel.Items[key] = item
		}
	}
	parcel.Version = s.Version
	parcel.Sessions = s.Sessions
	parcel.Label = freeze
	return toJSON(parcel)
}

// unpack takes a shard in. It reports false, and changes nothing, if the parcel is no good.
func (s *Store) unpack(args StepArgs) bool {
	var parcel Parcel
	if json.Unmarshal(args.Value, &parcel) != nil {
		return false
	}
	if parcel.Label != (Step{Do: "freeze", Shard: args.Shard, Move: args.Move}) {
		return false
	}
	s.drop(args.Shard) // the copy from an earlier stay may have keys that were deleted since
	maps.Copy(s.Items, parcel.Items)
	s.Version = max(s.Version, parcel.Version) // a Lamport clock: no key gets a version twice
	for name, theirs := range parcel.Sessions {
		if theirs.Seq > s.Sessions[name].Seq {
			s.Sessions[name] = theirs
		}
	}
	return true
}

func (s *Store) drop(shard string) {
	for key := range s.Items {
		if shardOf(key) == shard {
			delete(s.Items, key)
		}
	}
}

// isMispacked reports whether a parcel has no Items, or has keys of another shard than its label's.
func isMispacked(value []byte) bool {
	var parcel Parcel
	if json.Unmarshal(value, &parcel) != nil {
		return false // unpack refuses it
	}
	for key := range parcel.Items {
		if shardOf(key) != parcel.Label.Shard {
			return true
		}
	}
	return parcel.Items == nil
}
