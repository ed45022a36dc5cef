package pipeline_test

import (
	"context"
	"fmt"
	"log"
	"sync"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/07-failover/pipeline"
)

// Sixty-four clients write to the cluster of make run-7, and their requests are sent in batches.
func ExampleNew() {
	ctx := context.Background()
	shared := pipeline.New()
	defer shared.Close()
	var all sync.WaitGroup
	for i := range 64 {
		c, err := route.Dial("http://127.0.0.1:7007", replication.Leader, client.Config{Wrap: shared.Wrap})
		if err != nil {
			log.Fatal(err)
		}
		all.Go(func() {
			result, err := c.Do(ctx, kv.Put(fmt.Sprint("seat-", i), []byte("taken")))
			fmt.Println(result.Version, err)
		})
	}
	all.Wait()
}
