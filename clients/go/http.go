package verdigris

import (
	"bytes"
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
	// silence is how long the node may send nothing.
	silence time.Duration
}

// response is a response whose body has not been read yet. It must be closed.
type response struct {
	node    string
	header  http.Header
	body    io.ReadCloser
	decoder *json.Decoder
	ctx     context.Context
	cancel  context.CancelCauseFunc
	silence time.Duration
	// watchdog runs only while waiting for the node, so a slow consumer does not trigger it.
	watchdog *time.Timer
}

// send sends a request to one node, and returns the response if its status is 200.
func (c *Client) send(ctx context.Context, node string, request call) (*response, *Error) {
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
	reply, err := c.roundTrip(r.ctx, node, request)
	r.watchdog.Stop()
	if err != nil {
		failure := r.failure(err)
		failure.unsent = !connected.Load()
		r.close()
		return nil, failure
	}
	r.header, r.body, r.decoder = reply.Header, reply.Body, json.NewDecoder(r)
	// An error response also has a position if the transaction has committed.
	if !c.config.DisableReadYourWrites {
		err = c.positions.Add(r.header.Get("verdigris-position"))
	}
	if err == nil && reply.StatusCode == http.StatusOK {
		return r, nil
	}
	defer r.close()
	body, readErr := io.ReadAll(io.LimitReader(r, errorBytesMax))
	if err = errors.Join(err, readErr); err != nil {
		return nil, r.failure(err)
	}
	return nil, responseError(node, reply.StatusCode, body)
}

func (c *Client) roundTrip(ctx context.Context, node string, request call) (*http.Response, error) {
	query := url.Values{"errors": {"structured"}, "values": {"lossless"}}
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
	if tokens := c.positions.String(); tokens != "" && request.afterWrites && !c.config.DisableReadYourWrites {
		message.Header.Set("verdigris-after", tokens)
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
	Error  *Error
}

type wireRow struct {
	id     int64
	values []wireValue
}

func (w *wireRow) UnmarshalJSON(data []byte) error {
	return json.Unmarshal(data, &[]any{&w.id, &w.values})
}

type wireChange struct {
	kind     EventKind
	id       int64
	values   []wireValue
	changeID int64
}

func (w *wireChange) UnmarshalJSON(data []byte) error {
	return json.Unmarshal(data, &[]any{&w.kind, &w.id, &w.values, &w.changeID})
}
