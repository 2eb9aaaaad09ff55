// Command client runs one case with Consul's Go client against two agents.
//
// Usage: client CASE FIRST_ADDRESS SECOND_ADDRESS
//
// It exits with status 0 if the case passes.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/consul/api"
)

const timeout = 60 * time.Second

var cases = map[string]func(ctx context.Context, first, second *api.Client) error{
	"register":    register,
	"maintenance": maintenance,
	"external":    external,
	"kv":          keyValue,
	"lock":        lockIsRejected,
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 4 || cases[os.Args[1]] == nil {
		log.Fatal("usage: client CASE FIRST_ADDRESS SECOND_ADDRESS")
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	err := cases[os.Args[1]](ctx, connect(os.Args[2]), connect(os.Args[3]))
	cancel()
	if err != nil {
		log.Fatal(err)
	}
}

func connect(address string) *api.Client {
	client, err := api.NewClient(&api.Config{Address: address})
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// watch repeats a blocking query until it reports that it is done.
func watch(ctx context.Context, query func(*api.QueryOptions) (bool, *api.QueryMeta, error)) error {
	var index uint64
	for {
		done, meta, err := query((&api.QueryOptions{WaitIndex: index}).WithContext(ctx))
		if err != nil || done {
			return err
		}
		index = meta.LastIndex
	}
}

// awaitStatus waits until the only instance of a service has a status, or is gone if status is "".
func awaitStatus(ctx context.Context, client *api.Client, service, status string) error {
	err := watch(ctx, func(options *api.QueryOptions) (bool, *api.QueryMeta, error) {
		entries, meta, err := client.Health().Service(service, "", false, options)
		if len(entries) == 0 {
			return status == "", meta, err
		}
		return entries[0].Checks.AggregatedStatus() == status, meta, err
	})
	if err != nil {
		return fmt.Errorf("waiting for status %q of %s: %w", status, service, err)
	}
	return nil
}

func register(ctx context.Context, first, second *api.Client) error {
	agent := first.Agent()
	err := agent.ServiceRegister(&api.AgentServiceRegistration{
		ID:      "go-1",
		Name:    "go",
		Port:    8080,
		Tags:    []string{"a", "b"},
		Meta:    map[string]string{"version": "2"},
		Weights: &api.AgentWeights{Passing: 5, Warning: 2},
		Check:   &api.AgentServiceCheck{TTL: "10m"},
	})
	if err != nil {
		return err
	}
	if err := awaitStatus(ctx, second, "go", api.HealthCritical); err != nil {
		return err
	}
	if err := agent.UpdateTTL("service:go-1", "ready", api.HealthPassing); err != nil {
		return err
	}
	if err := awaitStatus(ctx, second, "go", api.HealthPassing); err != nil {
		return err
	}
	options := &api.QueryOptions{Filter: `Service.Meta.version == "2"`, Near: "_agent"}
	entries, _, err := second.Health().ServiceMultipleTags("go", []string{"a", "b"}, true, options)
	if err != nil {
		return err
	}
	if len(entries) != 1 || entries[0].Service.Port != 8080 || entries[0].Service.Weights.Passing != 5 {
		return fmt.Errorf("unexpected instances: %+v", entries)
	}
	status, _, err := agent.AgentHealthServiceByID("go-1")
	if err != nil {
		return err
	}
	if status != api.HealthPassing {
		return fmt.Errorf("the agent reports status %q", status)
	}
	if err := agent.ServiceDeregister("go-1"); err != nil {
		return err
	}
	return awaitStatus(ctx, second, "go", "")
}

func maintenance(ctx context.Context, first, second *api.Client) error {
	agent := first.Agent()
	if err := agent.ServiceRegister(&api.AgentServiceRegistration{Name: "go-maint"}); err != nil {
		return err
	}
	if err := agent.EnableServiceMaintenance("go-maint", "upgrade"); err != nil {
		return err
	}
	if err := awaitStatus(ctx, second, "go-maint", api.HealthMaint); err != nil {
		return err
	}
	if err := agent.DisableServiceMaintenance("go-maint"); err != nil {
		return err
	}
	if err := awaitStatus(ctx, second, "go-maint", api.HealthPassing); err != nil {
		return err
	}
	return agent.ServiceDeregister("go-maint")
}

func external(ctx context.Context, first, second *api.Client) error {
	catalog := first.Catalog()
	_, err := catalog.Register(&api.CatalogRegistration{
		Node:     "printer",
		Address:  "127.0.0.1",
		NodeMeta: map[string]string{"floor": "2"},
		Service:  &api.AgentService{Service: "ipp", Port: 631},
		Check:    &api.AgentCheck{CheckID: "paper", ServiceID: "ipp", Status: api.HealthWarning},
	}, nil)
	if err != nil {
		return err
	}
	if err := awaitStatus(ctx, second, "ipp", api.HealthWarning); err != nil {
		return err
	}
	onFloor := &api.QueryOptions{NodeMeta: map[string]string{"floor": "2"}}
	entries, _, err := second.Catalog().Service("ipp", "", onFloor)
	if err != nil {
		return err
	}
	if len(entries) != 1 || entries[0].Node != "printer" || entries[0].ServicePort != 631 {
		return fmt.Errorf("unexpected instances: %+v", entries)
	}
	check := &api.CatalogDeregistration{Node: "printer", CheckID: "paper"}
	if _, err := catalog.Deregister(check, nil); err != nil {
		return err
	}
	if err := awaitStatus(ctx, second, "ipp", api.HealthPassing); err != nil {
		return err
	}
	if _, err := catalog.Deregister(&api.CatalogDeregistration{Node: "printer"}, nil); err != nil {
		return err
	}
	return awaitStatus(ctx, second, "ipp", "")
}

func keyValue(ctx context.Context, first, second *api.Client) error {
	pair := &api.KVPair{Key: "go/a b", Value: []byte{0, 1, 255}, Flags: 1<<64 - 1}
	if _, err := first.KV().Put(pair, nil); err != nil {
		return err
	}
	err := watch(ctx, func(options *api.QueryOptions) (bool, *api.QueryMeta, error) {
		got, meta, err := second.KV().Get(pair.Key, options)
		return got != nil && got.Flags == pair.Flags && string(got.Value) == string(pair.Value), meta, err
	})
	if err != nil {
		return err
	}
	if _, err := second.KV().DeleteTree("go/", nil); err != nil {
		return err
	}
	return watch(ctx, func(options *api.QueryOptions) (bool, *api.QueryMeta, error) {
		pairs, meta, err := first.KV().List("go/", options)
		return len(pairs) == 0, meta, err
	})
}

func lockIsRejected(ctx context.Context, first, _ *api.Client) error {
	lock, err := first.LockKey("go-lock")
	if err != nil {
		return err
	}
	if _, err = lock.Lock(ctx.Done()); err == nil {
		return errors.New("the lock was granted")
	}
	if !strings.Contains(err.Error(), "consensus") {
		return fmt.Errorf("the error does not give the reason: %w", err)
	}
	return nil
}
