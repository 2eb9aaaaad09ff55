// Driver is the conformance driver for the Go client.
package main

import (
	"context"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"log"
	"math/big"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	verdigris "verdigris.dev/clients/go"
)

type statement struct {
	SQL    string
	Params []string
	Named  map[string]string
}

type command struct {
	statement
	Op, Token, Key, Node, Add string
	CAFile                    string `json:"ca_file"`
	Nodes                     []string
	Timeout, Heartbeat        time.Duration
	Statements                []statement
	Replicas                  any
	Limit, Count              int
	Clear                     bool
}

type reply map[string]any

var (
	client *verdigris.Client
	live   *verdigris.Live
	next   func() (verdigris.Event, error, bool)
	stop   = func() {}
	cancel context.CancelFunc
)

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for in.More() {
		var c command
		must(0, in.Decode(&c))
		result, err := perform(context.Background(), c)
		var failure *verdigris.Error
		if errors.As(err, &failure) && errors.Is(err, failure.Code) {
			result = reply{
				"error": failure.Code, "message": failure.Message, "status": failure.Status,
				"statement": failure.Statement, "committed": failure.Committed,
				"node": failure.Node, "key": failure.IdempotencyKey,
			}
		} else if err != nil {
			result = reply{"error": "invalid_argument", "message": err.Error()}
		}
		must(0, out.Encode(result))
	}
}

func perform(ctx context.Context, c command) (result reply, err error) {
	switch c.Op {
	case "connect":
		stop()
		client, err = verdigris.New(verdigris.Config{
			Nodes: c.Nodes, Token: c.Token, CAFile: c.CAFile,
			Timeout: c.Timeout * time.Second, Heartbeat: c.Heartbeat * time.Second,
		})
	case "transact":
		return transact(ctx, c)
	case "burst":
		outcomes := make([]any, c.Count)
		var all sync.WaitGroup
		for i := range outcomes {
			all.Add(1)
			go func() {
				defer all.Done()
				done, err := transact(ctx, c)
				if outcomes[i] = done["node"]; err != nil {
					outcomes[i] = err.(*verdigris.Error).Code
				}
			}()
		}
		all.Wait()
		return reply{"outcomes": outcomes}, nil
	case "query":
		var rows []verdigris.Row
		for row, err := range client.Query(ctx, c.SQL, c.args()...) {
			if err != nil {
				return nil, err
			}
			if rows = append(rows, row); len(rows) == c.Limit {
				break
			}
		}
		return reply{"rows": encodeRows(rows)}, nil
	case "live":
		live = client.Live(c.SQL, c.args()...)
		ctx, cancel = context.WithCancel(ctx)
		next, stop = iter.Pull2(live.Events(ctx))
	case "next":
		event, err, _ := next()
		return reply{"events": []any{event.Kind}, "rows": encodeRows(live.Rows()), "node": live.Node()}, err
	case "interrupt":
		time.AfterFunc(100*time.Millisecond, cancel)
		_, err, _ := next()
		return reply{"ended": errors.Is(err, context.Canceled)}, nil
	case "positions":
		err = client.Positions().Add(c.Add)
		if c.Clear {
			client.Positions().Clear()
		}
		return reply{"tokens": client.Positions().String()}, err
	}
	return reply{}, err
}

func transact(ctx context.Context, c command) (reply, error) {
	options := verdigris.TxOptions{IdempotencyKey: c.Key, Node: c.Node}
	if count, ok := c.Replicas.(float64); ok {
		options.Replicas = int(count)
	} else if c.Replicas == "all" {
		options.Replicas = verdigris.AllReplicas
	}
	var statements []verdigris.Statement
	for _, each := range c.Statements {
		statements = append(statements, verdigris.SQL(each.SQL, each.args()...))
	}
	done, err := client.Transact(ctx, statements, &options)
	if err != nil {
		return nil, err
	}
	var counts []int64
	for _, result := range done.Results {
		counts = append(counts, result.RowsAffected)
	}
	last := done.Results[len(done.Results)-1]
	return reply{
		"rows_affected": counts, "returned": encodeRows(last.Rows), "generated": encode(last.LastInsertRowID),
		"node": done.Node, "position": done.Position, "replayed": done.Replayed, "notices": done.Notices,
	}, nil
}

func (s statement) args() (args []any) {
	for _, value := range s.Params {
		args = append(args, decode(value))
	}
	for name, value := range s.Named {
		args = append(args, sql.Named(name, decode(value)))
	}
	return args
}

func decode(value string) any {
	switch kind, text, _ := strings.Cut(value, ":"); kind {
	case "int":
		return must(strconv.ParseInt(text, 10, 64))
	case "real":
		return must(strconv.ParseFloat(text, 64))
	case "blob":
		return must(hex.DecodeString(text))
	case "text":
		return text
	case "instant":
		return must(time.Parse(time.RFC3339, text))
	case "decimal":
		number, _ := new(big.Rat).SetString(text)
		return number
	case "uuid":
		return uuid(must(hex.DecodeString(strings.ReplaceAll(text, "-", ""))))
	}
	return nil
}

// uuid has the form that UUID packages have in common.
type uuid [16]byte

func (u uuid) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:]), nil
}

func encode(value any) string {
	switch value := value.(type) {
	case int64:
		return fmt.Sprint("int:", value)
	case float64:
		return fmt.Sprint("real:", value)
	case []byte:
		return "blob:" + hex.EncodeToString(value)
	case nil:
		return "null:"
	}
	return "text:" + value.(string)
}

func encodeRows(rows []verdigris.Row) []map[string]string {
	encoded := make([]map[string]string, len(rows))
	for i, row := range rows {
		encoded[i] = map[string]string{}
		for column, name := range row.Columns {
			encoded[i][name] = encode(row.Values[column])
		}
	}
	return encoded
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
