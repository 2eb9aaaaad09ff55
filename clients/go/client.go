// Package verdigris is a client for the HTTP API of a Verdigris cluster. It runs transactions,
// streams queries and maintains live results, fails over between nodes, and reads its own writes on
// every node. Start with [New].
package verdigris

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	timeoutDefault   = 30 * time.Second
	heartbeatDefault = 5 * time.Second
	connectTimeout   = 5 * time.Second
	// grace is how long the client waits for a node beyond the request's time limit.
	grace              = 5 * time.Second
	idleConnectionsMax = 64
	idleTimeout        = 5 * time.Second
	byteOrderMark      = "\ufeff"
)

// Config configures a [Client]. Only Nodes is required.
type Config struct {
	// Nodes lists addresses such as "http://127.0.0.1:8080", in order of preference.
	Nodes []string
	// Token is the bearer token, if the nodes require one.
	Token string
	// CAFile is a PEM file with the CAs to trust instead of the system's.
	CAFile string
	// Timeout limits each request on a node, rounded up to seconds. The default is 30 s. A context
	// can end a request earlier.
	Timeout time.Duration
	// Heartbeat is the interval at which a node confirms the connection of a [Live] result, rounded
	// up to seconds. Three missed heartbeats count as a failure. The default is 5 s.
	Heartbeat time.Duration
	// DisableReadYourWrites lets requests run before their node has applied this client's writes.
	DisableReadYourWrites bool
}

// Client is a client for the nodes of one cluster. It is safe for concurrent use.
type Client struct {
	config    Config
	transport *http.Transport
	positions Positions
	nodes     nodes
	// Each route has its own queue, as on a node, so that slow queries do not delay transactions.
	transactions, queries, subscriptions *queue
}

// New validates the configuration and returns a client. It does not connect.
func New(config Config) (*Client, error) {
	if len(config.Nodes) == 0 {
		return nil, errors.New("verdigris: expected at least one node address")
	}
	config.Nodes = slices.Clone(config.Nodes)
	for i, address := range config.Nodes {
		var err error
		if config.Nodes[i], err = normalize(address); err != nil {
			return nil, err
		}
	}
	config.Token = strings.TrimSpace(strings.TrimPrefix(config.Token, byteOrderMark))
	if !isPrintable(config.Token) {
		return nil, errors.New("verdigris: the token must consist of printable ASCII characters")
	}
	if config.Timeout < 0 || config.Heartbeat < 0 {
		return nil, errors.New("verdigris: Timeout and Heartbeat must not be negative")
	}
	config.Timeout = roundUp(cmp.Or(config.Timeout, timeoutDefault))
	config.Heartbeat = roundUp(cmp.Or(config.Heartbeat, heartbeatDefault))
	roots, err := readCertificates(config.CAFile)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     &tls.Config{RootCAs: roots},
		TLSHandshakeTimeout: connectTimeout,
		MaxIdleConnsPerHost: idleConnectionsMax,
		IdleConnTimeout:     idleTimeout,
	}
	return &Client{
		config: config, transport: transport,
		nodes:        nodes{order: config.Nodes, known: map[string]*nodeRecord{}},
		transactions: newQueue(), queries: newQueue(), subscriptions: newQueue(),
	}, nil
}

// Positions returns the writes that this client's requests wait for.
func (c *Client) Positions() *Positions { return &c.positions }

// Query yields the rows of a query as they arrive. An error is the last value. Leaving the loop
// cancels the query. See [Statement] for args.
func (c *Client) Query(ctx context.Context, sql string, args ...any) iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		if err := c.query(ctx, SQL(sql, args...), yield); err != nil {
			yield(Row{}, err)
		}
	}
}

func (c *Client) query(ctx context.Context, statement Statement, yield func(Row, error) bool) error {
	body, err := marshal(statement)
	if err != nil {
		return err
	}
	response, failure := c.read(ctx, c.queries, call{
		path:        "/v1/queries",
		query:       url.Values{"require_joined": {"true"}},
		timeout:     c.config.Timeout,
		body:        body,
		afterWrites: true,
		silence:     c.config.Timeout + grace,
		watchBody:   true,
	})
	if failure != nil {
		return failure
	}
	defer response.close()
	var columns []string
	for {
		next, failure := response.next()
		switch {
		case failure != nil:
			return failure
		case next.Columns != nil:
			columns = next.Columns
		case next.Row != nil && !yield(newRow(columns, next.Row.values), nil):
			return nil
		case next.EOQ != nil:
			response.drain()
			return nil
		}
	}
}

func marshal(statement Statement) ([]byte, error) {
	encoded, err := statement.encode()
	if err != nil {
		return nil, err
	}
	return json.Marshal(encoded)
}

func normalize(address string) (string, error) {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Scheme != "http" && parsed.Scheme != "https" || parsed.Host == "" ||
		strings.ContainsAny(address, "?#@") {
		return "", fmt.Errorf("verdigris: expected an address such as http://127.0.0.1:8080, not %q", address)
	}
	return strings.TrimRight(address, "/"), nil
}

// readCertificates returns nil, which stands for the system's CAs, if file is empty.
func readCertificates(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("verdigris: cannot read the CA file: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(bytes.TrimPrefix(content, []byte(byteOrderMark))) {
		return nil, fmt.Errorf("verdigris: the CA file %s must contain PEM certificates in UTF-8", file)
	}
	return roots, nil
}

func isPrintable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}

func roundUp(d time.Duration) time.Duration { return (d + time.Second - 1).Truncate(time.Second) }

func seconds(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }

// sleep reports whether the whole duration passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
