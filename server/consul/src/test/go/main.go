// Does with a Consul agent what `verdigris consul sync` depends on, through Consul's own client, and
// prints what it sees. A real agent whose node is called host1 and the stand-in of the tests must
// make it print the same:
//
//	go run . 127.0.0.1:8500
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/hashicorp/consul/api"
)

const node = "host1"

var client *api.Client

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run . HOST:PORT")
	}
	var err error
	client, err = api.NewClient(&api.Config{Address: os.Args[1]})
	must(err)

	must(client.Agent().ServiceRegister(&api.AgentServiceRegistration{
		ID: "web-1", Name: "web", Tags: []string{"a", "b"}, Port: 80, Address: "10.0.0.1",
		Meta:  map[string]string{"app_id": "7"},
		Check: &api.AgentServiceCheck{TTL: "1h", Status: "passing", Notes: "for people"},
	}))
	must(client.Agent().ServiceRegister(&api.AgentServiceRegistration{Name: "db"}))
	show("registered")

	noticed("a new status", checks, func() {
		must(client.Agent().UpdateTTL("service:web-1", "too slow", "critical"))
	})
	show("critical")
	showFailing()
	noticed("a new service", services, func() {
		must(client.Agent().ServiceRegister(&api.AgentServiceRegistration{Name: "cache"}))
	})
	noticed("a service that is gone", services, func() {
		must(client.Agent().ServiceDeregister("cache"))
	})
	quiet("checks", checks)
	quiet("services", services)

	must(client.Agent().ServiceDeregister("web-1"))
	must(client.Agent().ServiceDeregister("db"))
	show("all gone")
}

type query func(*api.QueryOptions) uint64

func checks(options *api.QueryOptions) uint64 {
	_, meta, err := client.Health().Node(node, options)
	must(err)
	return meta.LastIndex
}

func services(options *api.QueryOptions) uint64 {
	_, meta, err := client.Catalog().Node(node, options)
	must(err)
	return meta.LastIndex
}

// noticed waits with a blocking query for a change that is made meanwhile.
func noticed(what string, wait query, change func()) {
	before := settled(wait)
	after := make(chan uint64)
	go func() { after <- wait(&api.QueryOptions{WaitIndex: before, WaitTime: 30 * time.Second}) }()
	change()
	select {
	case index := <-after:
		fmt.Printf("%s is noticed; the index has grown: %t\n", what, index > before)
	case <-time.After(20 * time.Second):
		fmt.Printf("%s is not noticed\n", what)
	}
}

// quiet shows that nothing is told while nothing changes.
func quiet(what string, wait query) {
	before := settled(wait)
	begin := time.Now()
	after := wait(&api.QueryOptions{WaitIndex: before, WaitTime: time.Second})
	fmt.Printf("without a change of %s the query waits: %t, with the same index: %t\n", what,
		time.Since(begin) >= time.Second, after == before)
}

// settled returns the index once the agent has told the catalog all it has to tell.
func settled(wait query) uint64 {
	index := wait(nil)
	for {
		next := wait(&api.QueryOptions{WaitIndex: index, WaitTime: time.Second})
		if next == index {
			return index
		}
		index = next
	}
}

// showFailing prints which checks the agent names when it is asked as the mirror asks.
func showFailing() {
	for _, filter := range []string{"Status != `passing`",
		"CheckID == `service:web-1` or CheckID == `service:cache`", "CheckID == `service:cache`"} {
		checks, err := client.Agent().ChecksWithFilter(filter)
		must(err)
		fmt.Printf("%s: %d, among them that of web-1: %t\n", filter, len(checks),
			checks["service:web-1"] != nil)
	}
}

// show prints the fields that are mirrored.
func show(when string) {
	fmt.Println(when)
	services, err := client.Agent().Services()
	must(err)
	for _, id := range []string{"cache", "db", "web-1"} {
		if s, ok := services[id]; ok {
			print(map[string]any{"ID": s.ID, "Service": s.Service, "Tags": s.Tags, "Meta": s.Meta,
				"Port": s.Port, "Address": s.Address, "Weights": s.Weights})
		}
	}
	checks, err := client.Agent().Checks()
	must(err)
	for _, id := range []string{"service:web-1"} {
		if c, ok := checks[id]; ok {
			print(map[string]any{"Node": c.Node, "CheckID": c.CheckID, "Name": c.Name,
				"Status": c.Status, "Notes": c.Notes, "Output": c.Output,
				"ServiceID": c.ServiceID, "ServiceName": c.ServiceName, "Type": c.Type})
		}
	}
}

func print(value any) {
	text, err := json.Marshal(value)
	must(err)
	fmt.Println(" ", string(text))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
