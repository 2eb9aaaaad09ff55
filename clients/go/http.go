package verdigris

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"sync/atomic"
	"time"
)

const errorBytesMax = 64 << 10

// call is a request that is not yet addressed to a node.
type call struct {
	path  string
	query url.Values
	// body is JSON to POST. Without it, the method is GET.
	body           []byte
	idempotencyKey string
	// afterWrites makes the node apply the client's earlier writes first.
	afterWrites bool
	// timeout is the time limit on the node, or 0 for its default.
	timeout time.Duration
	// silence is how long the node may send nothing.
	silence time.Duration
	// watchBody makes a frozen node fail the whole response, and not only the wait for its start.
	watchBody bool
}

// response is a response whose body has not been read yet. It must be closed.
type response struct {
	node    string
	status  int
	header  http.Header
	body    io.ReadCloser
	decoder *json.Decoder
	ctx     context.Context
	cancel  context.CancelCauseFunc
	silence time.Duration
	// watchdog runs only while waiting for the node, so a slow consumer does not trigger it.
	watchdog *time.Timer
}

// send makes one attempt at a node, and returns the response if its status is 200.
func (c *Client) send(ctx context.Context, node string, request call) (*response, *Error) {
	r, failure := c.exchange(ctx, node, request, c.after(request), len(c.config.Nodes) > 1)
	if failure == nil {
		failure = c.accept(r)
	}
	if failure == nil {
		return r, nil
	}
	if failure.Status == 0 || failure.Status >= http.StatusInternalServerError {
		c.nodes.distrust(failure)
	}
	return nil, failure
}

// accept records the position of a response, and closes it unless its status is 200.
func (c *Client) accept(r *response) *Error {
	// An error response also has a position if the transaction has committed.
	position := r.header.Get("verdigris-position")
	if err := c.nodes.record(r.node, position); err != nil {
		defer r.close()
		return r.failure(err)
	}
	if !c.config.DisableReadYourWrites {
		_ = c.positions.Add(position) // validated above
	}
	if r.status == http.StatusOK {
		return nil
	}
	body, failure := r.readAll()
	return cmp.Or(failure, responseError(r.node, r.status, body))
}

// after returns the tokens of the writes that a request must see.
func (c *Client) after(request call) string {
	if !request.afterWrites || c.config.DisableReadYourWrites {
		return ""
	}
	return c.positions.String()
}

// exchange returns a response of any status. If watched, it fails when the node freezes.
func (c *Client) exchange(ctx context.Context, node string, request call, after string, watched bool) (*response, *Error) {
	// net/http may repeat a request itself, so the last error does not show whether it was sent.
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	r := &response{node: node, body: http.NoBody, silence: request.silence}
	r.ctx, r.cancel = context.WithCancelCause(ctx)
	r.watchdog = time.AfterFunc(r.silence, func() {
		r.cancel(fmt.Errorf("no response for %v", r.silence))
	})
	if watched {
		stop := c.watch(r.ctx, node, r.cancel)
		if !request.watchBody {
			defer stop()
		}
	}
	reply, err := c.roundTrip(r.ctx, node, request, after)
	r.watchdog.Stop()
	if err != nil {
		failure := r.failure(err)
		failure.unsent = !connected.Load()
		r.close()
		return nil, failure
	}
	r.status, r.header, r.body, r.decoder = reply.StatusCode, reply.Header, reply.Body, json.NewDecoder(r)
	return r, nil
}

func (c *Client) roundTrip(ctx context.Context, node string, request call, after string) (*http.Response, error) {
	query := url.Values{"errors": {"structured"}, "values": {"lossless"}}
	if request.timeout != 0 {
		query.Set("timeout", seconds(request.timeout))
	}
	maps.Copy(query, request.query)
	target := node + request.path + "?" + query.Encode()
	message, err := http.NewRequestWithContext(ctx, http.MethodGet, target, bytes.NewReader(request.body))
	if err != nil {
		return nil, err
	}
	if request.body != nil {
		message.Method = http.MethodPost
		message.Header.Set("content-type", "application/json")
	}
	if c.config.Token != "" {
		message.Header.Set("authorization", "Bearer "+c.config.Token)
	}
	if request.idempotencyKey != "" {
		message.Header.Set("idempotency-key", request.idempotencyKey)
	}
	if after != "" {
		message.Header.Set("verdigris-after", after)
	}
	return c.transport.RoundTrip(message)
}

func (r *response) Read(buffer []byte) (int, error) {
	r.watchdog.Reset(r.silence)
	defer r.watchdog.Stop()
	return r.body.Read(buffer)
}

// next returns the next line of a stream, skipping heartbeats.
func (r *response) next() (line, *Error) {
	var next line
	if err := r.decoder.Decode(&next); err != nil {
		return line{}, r.failure(err)
	}
	if next.Error != nil {
		next.Error.Node, next.Error.Status = r.node, http.StatusOK
	}
	return next, next.Error
}

func (r *response) failure(err error) *Error {
	if r.ctx.Err() != nil {
		err = context.Cause(r.ctx)
	} else if errors.Is(err, io.EOF) {
		err = errors.New("the response ended early")
	}
	return connectionFailed(r.node, err)
}

// readAll reads and closes a short response.
func (r *response) readAll() ([]byte, *Error) {
	defer r.close()
	body, err := io.ReadAll(io.LimitReader(r, errorBytesMax))
	if err != nil {
		return nil, r.failure(err)
	}
	return body, nil
}

// drain reads to the end of a complete response, so that its connection can be reused.
func (r *response) drain() { _, _ = io.Copy(io.Discard, r) }

func (r *response) close() {
	_ = r.body.Close()
	r.cancel(nil)
}

// line is one line of a streamed response.
type line struct {
	Columns []string
	Row     *wireRow
	EOQ     *struct {
		ChangeID int64 `json:"change_id"`
	}
	Change *wireChange
	EOB    *struct{}
	Error  *Error
}

type wireRow struct {
	id      int64
	values  []wireValue
	sortKey string
}

func (w *wireRow) UnmarshalJSON(data []byte) error {
	return json.Unmarshal(data, &[]any{&w.id, &w.values, &w.sortKey})
}

type wireChange struct {
	kind     EventKind
	id       int64
	values   []wireValue
	changeID int64
	sortKey  string
}

func (w *wireChange) UnmarshalJSON(data []byte) error {
	return json.Unmarshal(data, &[]any{&w.kind, &w.id, &w.values, &w.changeID, &w.sortKey})
}
