// Does before main and at its start what the libraries of real engines do, and sends the results.

package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"fmt"
	"log"
	"maps"
	mathrand "math/rand"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

var (
	logger        = log.New(os.Stdout, "", 0)
	registry      = filledMap()
	cache         = sync.OnceValue(filledMap)
	loaded        = time.Now()
	early         = fmt.Sprint(mathrand.Int(), rand.Text(), loaded.UnixNano())
	never         = make(chan int)
	jobs, results = make(chan int), make(chan int)
)

func filledMap() map[int]bool {
	filled := map[int]bool{}
	for key := range 40 {
		filled[key] = true
	}
	return filled
}

func init() {
	searchHints.Resets = true
	fmt.Println("printed before main")
	go func() {
		for job := range jobs {
			results <- 2 * job
		}
	}()
}

func start(node *Node) Engine {
	logger.Println("printed by a logger")
	syscall.Write(1, []byte("printed to the descriptor\n"))
	cache()
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	signed, _ := ecdsa.SignASN1(rand.Reader, key, make([]byte, 32))
	go func() { <-never }()
	go func() {
		jobs <- 21
		node.Broadcast(Message{Type: "probe", Data: JSON(map[string]any{
			"signature": signed,
			"globalMap": slices.Collect(maps.Keys(registry)),
			"localMap":  slices.Collect(maps.Keys(filledMap())),
			"number":    mathrand.Int31(),
			"early":     early,
			"age":       time.Since(loaded),
			"worker":    <-results,
		})})
	}()
	return standIn(node)
}
