package envelope

// The paths at which a group gives its rebalance.Report.
const (
	PathShardMap = "/layout"         // it first gets a shard map, if it has none
	PathStored   = "/layout/stored"  // it answers with what its log holds, which may be nothing
	PathTransit  = "/layout/transit" // it adds its keys in transit
	PathAside    = "/layout/aside"   // it adds the keys it has set aside; ?skip=N leaves out the first N
)

// RejoinRequest is the body of POST /rejoin.
type RejoinRequest struct {
	Group string `json:"group"`
}
