package verdigris

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	// probeInterval is how long a probe's result is valid, and how long a request waits before its
	// node is probed.
	probeInterval = time.Second
	// positionWait is how long a node may take to apply the client's writes before the others are tried.
	positionWait = 2 * time.Second
)

// probeTimeouts limits each attempt. The first may fail because this process was not scheduled.
var probeTimeouts = []time.Duration{time.Second, 4 * time.Second}

// nodeState is how well a node suits a request, from best to worst.
type nodeState int

const (
	ready nodeState = iota
	// degraded means that the node has a critical problem, is isolated, or has given up catching up.
	degraded
	catchingUp
	// lagging means that the node has not applied the client's writes.
	lagging
	// incomplete means that the node is catching up, and that the request is a read.
	incomplete
	unreachable
	frozen
)

type nodeStatus struct {
	state nodeState
	// failure is why the node cannot serve the request, or nil.
	failure *Error
}

// nodeRecord is guarded by the mutex of its nodes, except for applied.
type nodeRecord struct {
	status    nodeStatus
	expires   time.Time
	responded time.Time
	// probing is closed when the current probe ends. It is nil if there is none.
	probing chan struct{}
	// review returns the result of the current [Client.review]. It is nil if there is none.
	review func() string
	// applied holds the writes that the node is known to have.
	applied Positions
}

// nodes tracks the nodes of a client. Their order changes only when one is skipped for a better one.
type nodes struct {
	mutex sync.Mutex
	// order is replaced, never modified.
	order []string
	known map[string]*nodeRecord
}

func (n *nodes) current() []string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.order
}

func (n *nodes) preferring(node string) []string {
	return slices.Concat([]string{node}, without(n.current(), node))
}

func (n *nodes) get(node string) *nodeRecord {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.known[node] == nil {
		n.known[node] = &nodeRecord{}
	}
	return n.known[node]
}

func (n *nodes) demote(skipped []string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for _, node := range skipped {
		n.order = append(without(n.order, node), node)
	}
}

// record notes that a node has responded, and has applied these writes.
func (n *nodes) record(node, tokens string) error {
	record := n.get(node)
	n.mutex.Lock()
	defer n.mutex.Unlock()
	record.responded = time.Now()
	return record.applied.Add(tokens)
}

// distrust makes the next request check a node again, after it has failed one.
func (n *nodes) distrust(failure *Error) {
	record := n.get(failure.Node)
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if record.status.state != frozen {
		record.expires = time.Time{}
	}
	if failure.Code == ErrPositionTimeout {
		record.applied.Clear()
	}
}

func without(nodes []string, node string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(other string) bool { return other == node })
}

// choose returns the first ready node that has the client's writes, or else the best one.
func (c *Client) choose(ctx context.Context, candidates []string, request call) (string, *Error) {
	if len(candidates) == 1 {
		return candidates[0], nil
	}
	deadline, after := time.Now().Add(request.timeout), c.after(request)
	for {
		var best nodeStatus
		index, allIncomplete := -1, true
		for i, node := range candidates {
			if index >= 0 && best.failure == nil {
				if last, _ := c.refresh(node); last.state == frozen {
					continue // a usable node is better than waiting for this one
				}
			}
			status := c.assess(ctx, node, request, after)
			allIncomplete = allIncomplete && status.state == incomplete
			if index < 0 || status.state < best.state {
				index, best = i, status
			}
			if best.state == ready {
				break
			}
		}
		switch {
		case ctx.Err() != nil:
			return "", connectionFailed(candidates[index], context.Cause(ctx))
		case best.failure == nil || allIncomplete:
			c.nodes.demote(candidates[:index])
			return candidates[index], nil
		case best.state != lagging || time.Now().After(deadline):
			return "", best.failure
		}
	}
}

func (c *Client) assess(ctx context.Context, node string, request call, after string) nodeStatus {
	status, applied := c.status(ctx, node), &c.nodes.get(node).applied
	if status.state == catchingUp && request.idempotencyKey == "" {
		message := node + " is catching up, and no other node is available"
		return nodeStatus{incomplete, &Error{Code: ErrNotCaughtUp, Message: message, Node: node, Status: http.StatusServiceUnavailable}}
	}
	if status.failure != nil || applied.includes(after) {
		return status
	}
	limit := min(request.timeout, positionWait)
	barrier := call{path: "/v1/queries", body: []byte(`"SELECT 1"`), timeout: limit, silence: limit + grace}
	code, body, failure := c.fetch(ctx, node, barrier, after)
	if failure == nil && code != http.StatusOK {
		failure = responseError(node, code, body)
	}
	switch {
	case failure == nil:
		_ = applied.Add(after) // the tokens come from a Positions
	case failure.Code == ErrPositionTimeout:
		return nodeStatus{lagging, failure}
	case failure.responseLost():
		c.nodes.distrust(failure)
		return c.status(ctx, node)
	}
	return status
}

// watch calls abort if the node freezes before ctx ends or stop is called. A slow node answers probes.
func (c *Client) watch(ctx context.Context, node string, abort context.CancelCauseFunc) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	go func() {
		for sleep(ctx, probeInterval) {
			if c.status(ctx, node).state == frozen && ctx.Err() == nil {
				abort(errFrozen)
			}
		}
	}()
	return stop
}

// moved is why a live result has left its node.
type moved struct{ to string }

func (m moved) Error() string { return "moving to " + m.to }

// leaveForBetter ends the stream of a live result with [moved] once another node suits it better.
func (c *Client) leaveForBetter(stream *response) {
	for len(c.config.Nodes) > 1 && sleep(stream.ctx, probeInterval) {
		if better := c.review(stream.node); better != stream.node {
			stream.cancel(moved{better})
		}
	}
}

// review returns the best node for a live result that is on node. Concurrent calls share the result.
func (c *Client) review(node string) string {
	record := c.nodes.get(node)
	c.nodes.mutex.Lock()
	if record.review == nil {
		record.review = sync.OnceValue(func() string {
			ctx := context.Background()
			// A frozen node may be the only one that has the client's writes.
			request := call{afterWrites: c.status(ctx, node).state != frozen, timeout: positionWait}
			best, _ := c.choose(ctx, c.nodes.preferring(node), request)
			c.nodes.mutex.Lock()
			defer c.nodes.mutex.Unlock()
			record.review = nil
			return cmp.Or(best, node)
		})
	}
	review := record.review
	c.nodes.mutex.Unlock()
	return review()
}

var errFrozen = fmt.Errorf("no response to a probe for %v", probeTimeouts[0]+probeTimeouts[1])

// status returns the result of a recent probe.
func (c *Client) status(ctx context.Context, node string) nodeStatus {
	status, probing := c.refresh(node)
	if probing == nil {
		return status
	}
	select {
	case <-ctx.Done():
		return nodeStatus{unreachable, connectionFailed(node, context.Cause(ctx))}
	case <-probing:
	}
	c.nodes.mutex.Lock()
	defer c.nodes.mutex.Unlock()
	return c.nodes.known[node].status
}

// refresh returns the last status and, if that has expired, a probe that concurrent requests share.
func (c *Client) refresh(node string) (nodeStatus, <-chan struct{}) {
	record := c.nodes.get(node)
	c.nodes.mutex.Lock()
	defer c.nodes.mutex.Unlock()
	if record.probing == nil && !time.Now().Before(record.expires) {
		record.probing = make(chan struct{})
		go func() {
			status := c.probe(node)
			c.nodes.mutex.Lock()
			defer c.nodes.mutex.Unlock()
			close(record.probing)
			if status.state == frozen && record.status.failure == nil && time.Since(record.responded) < probeTimeouts[1] {
				status = record.status // the node is only overloaded
			}
			record.status, record.probing = status, nil
			if status.state != unreachable {
				record.expires = time.Now().Add(probeInterval)
			}
		}()
	}
	return record.status, record.probing
}

func (c *Client) probe(node string) (status nodeStatus) {
	for _, limit := range probeTimeouts {
		ctx, cancel := context.WithTimeoutCause(context.Background(), limit, errFrozen)
		code, body, failure := c.fetch(ctx, node, call{path: "/v1/health/ready", silence: grace}, "")
		cancel()
		switch isBehind := bytes.Contains(body, []byte(`"not_caught_up"`)); {
		case failure != nil && errors.Is(failure, errFrozen):
			status = nodeStatus{frozen, failure}
		case failure != nil:
			status = nodeStatus{unreachable, failure}
		case code == http.StatusServiceUnavailable && isBehind:
			return nodeStatus{state: catchingUp}
		case code == http.StatusServiceUnavailable || isBehind || bytes.Contains(body, []byte(`"isolated"`)):
			return nodeStatus{state: degraded}
		case code >= http.StatusInternalServerError:
			status = nodeStatus{unreachable, responseError(node, code, body)}
		default:
			return nodeStatus{state: ready}
		}
	}
	return status
}

func (c *Client) fetch(ctx context.Context, node string, request call, after string) (int, []byte, *Error) {
	r, failure := c.exchange(ctx, node, request, after, false)
	if failure != nil {
		return 0, nil, failure
	}
	body, failure := r.readAll()
	return r.status, body, failure
}
