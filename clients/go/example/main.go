// Example writes a row, reads it back, and watches it change. Start a node with this table first:
//
//	CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);
//
// Usage: go run ./example [ADDRESS...]
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	verdigris "verdigris.dev/clients/go"
)

func main() {
	nodes := os.Args[1:]
	if len(nodes) == 0 {
		nodes = []string{"http://127.0.0.1:8080"}
	}
	client, err := verdigris.New(verdigris.Config{Nodes: nodes, Token: os.Getenv("VERDIGRIS_API_TOKEN")})
	check(err)
	ctx := context.Background()

	_, err = client.Transact(ctx, []verdigris.Statement{
		verdigris.SQL("DELETE FROM apps WHERE name = ?", "web"),
		verdigris.SQL("INSERT INTO apps VALUES (?, ?, ?)", "web", "host-1", 80),
	}, nil)
	check(err)

	var name, host string
	var port int
	for row, err := range client.Query(ctx, "SELECT name, host, port FROM apps") {
		check(err)
		check(row.Scan(&name, &host, &port))
		fmt.Printf("%s runs on %s:%d\n", name, host, port)
	}

	for event, err := range client.Live("SELECT name, port FROM apps").Events(ctx) {
		check(err)
		switch event.Kind {
		case verdigris.Reset:
			_, err = client.Exec(ctx, "UPDATE apps SET port = 8000 WHERE name = ?", "web")
			check(err)
		case verdigris.Update:
			check(event.Row.Scan(&name, &port))
			fmt.Printf("%s moved to port %d\n", name, port)
			return
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
