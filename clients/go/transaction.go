package verdigris

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// AllReplicas as [TxOptions.Replicas] waits for all live nodes.
const AllReplicas = -1

const idempotencyKeyBytesMax = 255

var (
	// retryDelays precede each repetition of a transaction whose response was lost.
	retryDelays = []time.Duration{100 * time.Millisecond, 400 * time.Millisecond, 1500 * time.Millisecond}
	// rejected statuses show that no earlier attempt has committed, because it would be replayed.
	rejected = []int{http.StatusBadRequest, http.StatusConflict, http.StatusUnprocessableEntity}
)

// TxOptions holds the optional settings of a transaction.
type TxOptions struct {
	// Replicas is the number of other nodes that must store the transaction before the call
	// returns, or [AllReplicas].
	Replicas int
	// IdempotencyKey makes separate calls with this key take effect once. Only one node knows a
	// key, so such a call goes to Node, or else to the first address, and never fails over.
	IdempotencyKey string
	// Node is the only node to send the transaction to.
	Node string
}

// Result describes what one statement of a transaction has done.
type Result struct {
	RowsAffected int64
	// Rows is the output of RETURNING.
	Rows []Row
	// LastInsertRowID is the last key that the statement generated, or 0.
	LastInsertRowID int64
	// Notices holds the notices of the transaction. Only [Client.Exec] sets it.
	Notices []string
}

// TxResult describes a committed transaction.
type TxResult struct {
	Results []Result
	// Node is the node that committed the transaction.
	Node string
	// Position is the position token. It is empty if the transaction changed no replicated row.
	Position string
	// Replayed reports whether an earlier request with the same key had already committed it.
	Replayed bool
	// Notices holds the node's warnings, such as that a new table exists only on this node.
	Notices []string
}

// Exec runs one statement as a transaction. See [Statement] for args.
func (c *Client) Exec(ctx context.Context, sql string, args ...any) (Result, error) {
	done, err := c.Transact(ctx, []Statement{SQL(sql, args...)}, nil)
	if err != nil {
		return Result{}, err
	}
	done.Results[0].Notices = done.Notices
	return done.Results[0], nil
}

// Transact runs the statements in one transaction. Options may be nil. Retries never apply the
// transaction twice. If ctx ends after the request was sent, the error is [ErrOutcomeUnknown].
func (c *Client) Transact(ctx context.Context, statements []Statement, options *TxOptions) (TxResult, error) {
	options = cmp.Or(options, &TxOptions{})
	request, err := c.transactionCall(statements, options)
	if err != nil {
		return TxResult{}, err
	}
	candidates := c.nodes.current
	if options.Node != "" || options.IdempotencyKey != "" {
		only, err := normalize(cmp.Or(options.Node, c.config.Nodes[0]))
		if err != nil {
			return TxResult{}, err
		}
		candidates = func() []string { return []string{only} }
	}
	var done TxResult
	failure := c.retry(ctx, c.transactions, request, candidates, func(node string) (failure *Error) {
		done, failure = c.commit(ctx, node, request, len(statements))
		if failure != nil && failure.responseLost() && !failure.unsent {
			done, failure = c.repeat(ctx, request, len(statements), failure)
		}
		return failure
	})
	if failure == nil {
		return done, nil
	}
	if failure.Code == ErrReplicationTimeout {
		failure.IdempotencyKey = request.idempotencyKey
	}
	return TxResult{}, failure
}

func (c *Client) transactionCall(statements []Statement, options *TxOptions) (call, error) {
	key := options.IdempotencyKey
	if len(key) > idempotencyKeyBytesMax || !isPrintable(key) || strings.TrimSpace(key) != key {
		return call{}, errors.New("verdigris: an idempotency key must have 1 to 255 printable ASCII characters")
	}
	if key == "" {
		var random [16]byte
		if _, err := rand.Read(random[:]); err != nil {
			return call{}, err
		}
		key = hex.EncodeToString(random[:])
	}
	query := url.Values{}
	if options.Replicas == AllReplicas {
		query.Set("replicas", "all")
	} else if options.Replicas != 0 {
		query.Set("replicas", strconv.Itoa(options.Replicas))
	}
	encoded := make([]any, len(statements))
	for i, statement := range statements {
		var err error
		if encoded[i], err = statement.encode(); err != nil {
			return call{}, err
		}
	}
	body, err := json.Marshal(encoded)
	return call{
		path:           "/v1/transactions",
		query:          query,
		body:           body,
		idempotencyKey: key,
		afterWrites:    true,
		timeout:        c.config.Timeout,
		watchBody:      true,
		silence:        c.config.Timeout + grace,
	}, err
}

// repeat sends a transaction whose response was lost to the same node, which knows its key.
func (c *Client) repeat(ctx context.Context, request call, count int, lost *Error) (TxResult, *Error) {
	for _, delay := range retryDelays {
		if c.status(ctx, lost.Node).state == frozen || !sleep(ctx, delay) {
			break
		}
		done, failure := c.commit(ctx, lost.Node, request, count)
		if failure == nil {
			return done, nil
		}
		if failure.Committed || slices.Contains(rejected, failure.Status) {
			return TxResult{}, failure
		}
	}
	return TxResult{}, &Error{
		Code:           ErrOutcomeUnknown,
		Message:        "the transaction may have committed: " + lost.Message,
		Node:           lost.Node,
		IdempotencyKey: request.idempotencyKey,
		cause:          cmp.Or(ctx.Err(), lost.cause),
	}
}

// commit makes one attempt at a transaction of count statements.
func (c *Client) commit(ctx context.Context, node string, request call, count int) (TxResult, *Error) {
	response, failure := c.send(ctx, node, request)
	if failure != nil {
		return TxResult{}, failure
	}
	defer response.close()
	var body struct {
		Results []struct {
			RowsAffected    int64     `json:"rows_affected"`
			LastInsertRowID wireValue `json:"last_insert_rowid"`
			Columns         []string
			Rows            [][]wireValue
		}
		Notices []string
	}
	if err := response.decoder.Decode(&body); err != nil {
		return TxResult{}, response.failure(err)
	}
	if len(body.Results) != count {
		return TxResult{}, response.failure(fmt.Errorf("%d results for %d statements", len(body.Results), count))
	}
	response.drain()
	done := TxResult{
		Node:     node,
		Position: response.header.Get("verdigris-position"),
		Replayed: response.header.Get("verdigris-replayed") == "true",
		Notices:  body.Notices,
	}
	for _, wire := range body.Results {
		result := Result{RowsAffected: wire.RowsAffected}
		result.LastInsertRowID, _ = wire.LastInsertRowID.value.(int64)
		for _, values := range wire.Rows {
			result.Rows = append(result.Rows, newRow(wire.Columns, values))
		}
		done.Results = append(done.Results, result)
	}
	return done, nil
}
