// Registers 1,000 services with 2 checks each at a Consul agent, lets one check after the other fail
// or recover, and measures how long it takes until a live query at a node tells of it. The node is
// not the one that takes them from Consul, but a peer. `measure` starts all that it needs:
//
//	go run ./load 127.0.0.1:8500 http://127.0.0.1:8080
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/consul/api"
)

const (
	services = 1000
	changes  = 500

	// Consul takes registrations one after the other, but not from one client.
	registrars = 4
)

type seen struct {
	check, status string
	at            time.Time
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: go run ./load CONSUL_HOST:PORT http://PEER_HOST:PORT")
	}
	client, err := api.NewClient(&api.Config{Address: os.Args[1]})
	must(err)
	register(client)
	awaitChecks(os.Args[2])
	events := follow(os.Args[2])

	checks, err := client.Agent().Checks()
	must(err)
	var took []time.Duration
	for range changes {
		id := fmt.Sprintf("load-%d-%d", rand.Intn(services), 1+rand.Intn(2))
		status := "critical"
		if checks[id].Status == status {
			status = "passing"
		}
		checks[id].Status = status
		begin := time.Now()
		must(client.Agent().UpdateTTL(id, "", status))
		for event := range events {
			if event.check == id && event.status == status {
				took = append(took, event.at.Sub(begin))
				break
			}
		}
		time.Sleep(50*time.Millisecond + time.Duration(rand.Intn(100))*time.Millisecond)
	}
	slices.Sort(took)
	fmt.Printf("%d changes visible at the peer after p50 %v, p90 %v, p99 %v, at most %v\n", changes,
		took[changes/2], took[changes*9/10], took[changes*99/100], took[changes-1])
}

func register(client *api.Client) {
	var all sync.WaitGroup
	for first := range registrars {
		all.Go(func() {
			for i := first; i < services; i += registrars {
				must(client.Agent().ServiceRegister(service(i)))
			}
		})
	}
	all.Wait()
}

func service(i int) *api.AgentServiceRegistration {
	id := fmt.Sprintf("load-%d", i)
	return &api.AgentServiceRegistration{
		ID: id, Name: fmt.Sprintf("load%d", i%100), Tags: []string{"a", "b"}, Port: 1000 + i,
		Address: "10.0.0.1", Meta: map[string]string{"app_id": fmt.Sprint(i)},
		Checks: api.AgentServiceChecks{
			{CheckID: id + "-1", TTL: "24h", Status: "passing"},
			{CheckID: id + "-2", TTL: "24h", Status: "passing"},
		},
	}
}

// awaitChecks returns when the peer has all checks.
func awaitChecks(peer string) {
	wanted := fmt.Sprintf(`{"row":[1,[%d]]}`, 2*services)
	for {
		answer, err := http.Post(peer+"/v1/queries", "application/json",
			strings.NewReader(`"SELECT count(*) FROM consul_checks WHERE id LIKE 'load-%'"`))
		must(err)
		rows, err := io.ReadAll(answer.Body)
		must(err)
		answer.Body.Close()
		if strings.Contains(string(rows), wanted) {
			return
		}
		time.Sleep(time.Second)
	}
}

// follow passes on the changes of the peer's table from now on.
func follow(peer string) <-chan seen {
	answer, err := http.Post(peer+"/v1/subscriptions?skip_rows=true", "application/json",
		strings.NewReader(`"SELECT id, status FROM consul_checks"`))
	must(err)
	events := make(chan seen)
	go pass(answer.Body, events)
	return events
}

func pass(from io.Reader, events chan<- seen) {
	lines := bufio.NewScanner(from)
	for lines.Scan() {
		var event struct{ Change []json.RawMessage }
		must(json.Unmarshal(lines.Bytes(), &event))
		if len(event.Change) > 2 {
			var cells []string
			must(json.Unmarshal(event.Change[2], &cells))
			events <- seen{cells[0], cells[1], time.Now()}
		}
	}
	log.Fatal("the peer has ended the live query: ", lines.Err())
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
