// Command clients does the cases of ../README.md with a client of PostgreSQL for Go.
//
//	clients pgx MODE    pgx, with a value of its default_query_exec_mode
//	clients pq          lib/pq, with database/sql
package main

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"runtime/debug"
	"strings"
	"time"
)

const caseDurationMax = 30 * time.Second

func main() {
	switch client := strings.Join(os.Args[1:], " "); client {
	case "pq":
		report("github.com/lib/pq", connectPq)
	default:
		mode, isPgx := strings.CutPrefix(client, "pgx ")
		if !isPgx {
			fmt.Fprintln(os.Stderr, "usage: clients pgx MODE, or clients pq")
			os.Exit(2)
		}
		report("github.com/jackc/pgx/v5", func(changed login) (session, error) {
			return connectPgx(mode, changed)
		})
	}
}

// report does all cases, and prints a line for each as soon as it has ended.
func report(module string, connect connector) {
	build, _ := debug.ReadBuildInfo()
	for _, dependency := range build.Deps {
		if dependency.Path == module {
			fmt.Println("version", strings.TrimPrefix(dependency.Version, "v"))
		}
	}
	for _, each := range cases {
		ended := make(chan error, 1)
		go func() { ended <- attempt(each.run, connect) }()
		select {
		case err := <-ended:
			fmt.Println(outcome(each.name, err))
		case <-time.After(caseDurationMax):
			fmt.Println(outcome(each.name, fmt.Errorf("has not ended after %v", caseDurationMax)))
		}
	}
}

func outcome(name string, err error) string {
	switch reason, isUnsupported := errors.AsType[unsupported](err); {
	case err == nil:
		return "ok " + name
	case isUnsupported:
		return fmt.Sprintf("unsupported %s: %s", name, reason)
	default:
		return fmt.Sprintf("failed %s: %s", name, strings.Join(strings.Fields(err.Error()), " "))
	}
}

// attempt runs a case, closes what it opened, and returns why it ended early.
func attempt(run func(opener), connect connector) (err error) {
	var opened []session
	defer func() {
		for _, each := range opened {
			each.close()
		}
	}()
	defer func() {
		if failure, ok := recover().(failure); ok {
			err = failure.error
		}
	}()
	run(func(changed login) (session, error) {
		connected, err := connect(changed)
		if err == nil {
			opened = append(opened, connected)
		}
		return connected, err
	})
	return nil
}

// failure ends a case from wherever it is.
type failure struct{ error }

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func checkEqual[T any](actual, expected T) {
	if !reflect.DeepEqual(actual, expected) {
		check(fmt.Errorf("%.200s instead of %.200s", fmt.Sprint(actual), fmt.Sprint(expected)))
	}
}

// checkState checks that an error has this SQLSTATE, and that its message names something.
func checkState(err error, state, named string) {
	said, ok := errors.AsType[interface {
		error
		SQLState() string
	}](err)
	if !ok || said.SQLState() != state || !strings.Contains(said.Error(), named) {
		check(fmt.Errorf("%v, instead of %s with %q in its message", err, state, named))
	}
}
