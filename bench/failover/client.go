// Does what client.mjs does, with HashiCorp's Go client and its default options.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/vault/api"
)

func main() {
	path, address := os.Args[1], os.Args[2]
	config := api.DefaultConfig()
	config.Address = address
	client, err := api.NewClient(config)
	if err != nil {
		log.Fatal(err)
	}
	client.SetToken(os.Getenv("TOKEN"))
	kv := client.KVv2("secret")

	var ended atomic.Bool
	var loops sync.WaitGroup
	loop := func(operation string, send func(count int) (*api.KVSecret, error)) {
		loops.Go(func() {
			for count := 0; !ended.Load(); count++ {
				_, err := send(count)
				fmt.Printf("{\"operation\":%q,\"ok\":%t,\"endMs\":%d}\n", operation, err == nil, time.Now().UnixMilli())
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	loop("read", func(int) (*api.KVSecret, error) {
		return kv.Get(context.Background(), "app")
	})
	loop("write", func(count int) (*api.KVSecret, error) {
		return kv.Put(context.Background(), path, map[string]any{"count": count})
	})
	io.Copy(io.Discard, os.Stdin)
	ended.Store(true)
	loops.Wait()
}
