package verdigris

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"
)

const (
	// runningMax limits the requests of one route that await a response. A node accepts 128 from
	// all clients.
	runningMax   = 64
	waitingMax   = 10_000
	busyDelayMin = 20 * time.Millisecond
	busyDelayMax = time.Second
)

// queue holds back the requests of a burst.
type queue struct {
	running chan struct{}
	waiting atomic.Int32
}

func newQueue() *queue { return &queue{running: make(chan struct{}, runningMax)} }

// enter must be followed by leave, unless it fails.
func (q *queue) enter(ctx context.Context, limit time.Duration) *Error {
	defer q.waiting.Add(-1)
	if q.waiting.Add(1) > waitingMax {
		return &Error{Code: ErrQueueFull, Message: fmt.Sprintf("%d requests are already waiting", waitingMax)}
	}
	select {
	case q.running <- struct{}{}:
		return nil
	case <-time.After(limit):
		return &Error{Code: ErrQueueFull, Message: fmt.Sprintf("the request has waited %v for earlier ones", limit)}
	case <-ctx.Done():
		return &Error{Code: ErrConnectionFailed, Message: "the request was cancelled before it was sent", cause: context.Cause(ctx)}
	}
}

func (q *queue) leave() { <-q.running }

// retry queues a request, and repeats the attempt while the node is busy or the response is lost.
func (c *Client) retry(ctx context.Context, q *queue, request call, candidates func() []string, attempt func(node string) *Error) *Error {
	if failure := q.enter(ctx, request.timeout); failure != nil {
		return failure
	}
	defer q.leave()
	deadline, delay := time.Now().Add(request.timeout), busyDelayMin
	// A single node gets two attempts, because a pooled connection may have been closed.
	for left := max(2, len(c.config.Nodes)); ; {
		node, failure := c.choose(ctx, candidates(), request)
		if failure != nil {
			return failure
		}
		switch failure = attempt(node); {
		case failure == nil:
			return nil
		case failure.Code == ErrUnavailable && time.Now().Before(deadline):
			if !sleep(ctx, delay/2+rand.N(delay/2)) {
				failure.cause = context.Cause(ctx)
				return failure
			}
			delay = min(2*delay, busyDelayMax)
		case !failure.responseLost() || left == 1 || ctx.Err() != nil:
			return failure
		default:
			left--
		}
	}
}

// read sends a request that is safe to repeat. Its failures do not move the client's writes.
func (c *Client) read(ctx context.Context, q *queue, request call) (result *response, failure *Error) {
	attempts := map[string]int{}
	candidates := func() []string {
		return slices.SortedStableFunc(slices.Values(c.nodes.current()), func(a, b string) int { return attempts[a] - attempts[b] })
	}
	failure = c.retry(ctx, q, request, candidates, func(node string) (failure *Error) {
		attempts[node]++
		result, failure = c.send(ctx, node, request)
		return failure
	})
	return result, failure
}
