package verdigris

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"
)

const (
	heartbeatsMissedMax = 3
	backoffMin          = 100 * time.Millisecond
	backoffMax          = 5 * time.Second
	// streamErrorsMax is the number of error lines, without progress between them, at which a live
	// result fails.
	streamErrorsMax = 3
)

// EventKind is the type of an [Event].
type EventKind string

const (
	// Reset means that the rows were replaced by a complete result.
	Reset EventKind = "reset"
	// Insert means that a row entered the result.
	Insert EventKind = "insert"
	// Update means that a row of the result changed.
	Update EventKind = "update"
	// Delete means that a row left the result. The event has its last values.
	Delete EventKind = "delete"
	// Disconnected means that the connection or an attempt to restore it failed. The rows keep the
	// last result.
	Disconnected EventKind = "disconnected"
	// Resumed means that the same node continues the stream, starting with any missed changes.
	Resumed EventKind = "resumed"
)

// Event reports a change to a [Live] result or to its connection. At each event of a transaction,
// [Live.Rows] already includes all of it.
type Event struct {
	Kind EventKind
	// ID identifies the changed row until the next [Reset].
	ID  int64
	Row Row
	// Cause is set for [Disconnected].
	Cause *Error
}

// Live is the result of a query, kept up to date while one goroutine ranges over [Live.Events].
// Any goroutine may call its other methods.
type Live struct {
	client    *Client
	statement Statement

	mutex sync.Mutex
	rows  map[int64]liveRow
	node  string
}

type liveRow struct {
	sortKey string
	id      int64
	row     Row
}

// Live returns a live result, which connects when its events are read. See [Statement] for args.
func (c *Client) Live(sql string, args ...any) *Live {
	return &Live{client: c, statement: SQL(sql, args...)}
}

// Rows returns a copy of the result as of the last event, in the order of the query's ORDER BY.
func (l *Live) Rows() []Row {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	sorted := slices.SortedFunc(maps.Values(l.rows), func(a, b liveRow) int {
		return cmp.Or(cmp.Compare(a.sortKey, b.sortKey), cmp.Compare(a.id, b.id))
	})
	rows := make([]Row, len(sorted))
	for i, each := range sorted {
		rows[i] = each.row
	}
	return rows
}

// Node returns the node that was connected last.
func (l *Live) Node() string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.node
}

func (l *Live) update(change func()) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	change()
}

// Events subscribes to the query and yields its events. It reconnects and fails over until the loop
// is left. It ends with an error if ctx ends, if no node is reachable at first, or if a node rejects
// the query.
func (l *Live) Events(ctx context.Context) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		s := &subscription{Live: l, yield: yield, backoff: backoffMin}
		if err := s.run(ctx); err != nil && !s.stopped {
			yield(Event{}, err)
		}
	}
}

// subscription is the state of one loop over [Live.Events].
type subscription struct {
	*Live
	yield     func(Event, error) bool
	stopped   bool
	subscribe call
	columns   []string
	// queryID is empty unless the node can resume the stream after changeID.
	queryID      string
	changeID     int64
	backoff      time.Duration
	streamErrors int
}

func (s *subscription) emit(event Event) bool {
	s.stopped = !s.yield(event, nil)
	return !s.stopped
}

func (s *subscription) run(ctx context.Context) error {
	body, err := marshal(s.statement)
	if err = cmp.Or(err, s.statement.requireValues()); err != nil {
		return err
	}
	heartbeat := s.client.config.Heartbeat
	silence := heartbeatsMissedMax * heartbeat
	s.subscribe = call{
		path:  "/v1/subscriptions",
		query: url.Values{"heartbeat": {seconds(heartbeat)}, "batches": {"true"}, "require_joined": {"true"}},
		// The wait for earlier writes must end before the node counts as silent.
		timeout:     silence - heartbeat,
		body:        body,
		afterWrites: true,
		silence:     silence,
	}
	stream, failure := s.client.read(ctx, s.client.subscriptions, s.subscribe)
	if failure != nil {
		return failure
	}
	// A reconnection does not wait for earlier writes, whose node may be the one that failed.
	s.subscribe.afterWrites = false
	for stream != nil {
		if failure = s.follow(stream); failure == nil {
			return nil
		}
		s.client.nodes.distrust(failure)
		if failure.Status == http.StatusOK {
			s.queryID = ""
			if s.streamErrors++; s.streamErrors >= streamErrorsMax {
				return failure
			}
		}
		stream, err = s.reconnect(ctx, failure)
	}
	return err
}

// follow emits the events of one connection. It returns nil if the loop was left.
func (s *subscription) follow(stream *response) *Error {
	defer stream.close()
	go s.client.leaveForBetter(stream)
	s.update(func() { s.node = stream.node })
	if s.queryID != "" && !s.emit(Event{Kind: Resumed}) {
		return nil
	}
	defer func(start time.Time) {
		if time.Since(start) > s.client.config.Heartbeat && s.queryID != "" {
			s.backoff = backoffMin // the connection was stable, even if it had no events
		}
	}(time.Now())
	// A node of version 0.2.0 marks no batches.
	hasBatches := stream.header.Get("verdigris-batches") != ""
	pending := batch{changeID: s.changeID}
	for !s.stopped {
		next, failure := stream.next()
		switch change := next.Change; {
		case failure != nil:
			return failure
		case next.Columns != nil:
			s.columns, s.queryID, pending = next.Columns, "", batch{rows: map[int64]liveRow{}}
		case next.Row != nil && pending.rows != nil:
			pending.rows[next.Row.id] = liveRow{next.Row.sortKey, next.Row.id, newRow(s.columns, next.Row.values)}
		case next.EOQ != nil:
			pending.changeID = next.EOQ.ChangeID
		case change != nil && (s.queryID == "" && pending.rows == nil || change.changeID != pending.changeID+1):
			s.queryID = ""
			return connectionFailed(stream.node, fmt.Errorf("change %d is out of sequence", change.changeID))
		case change != nil:
			pending.changes, pending.changeID = append(pending.changes, change), change.changeID
		}
		if next.EOB != nil || !hasBatches && (next.EOQ != nil || next.Change != nil) {
			if pending.rows != nil {
				s.queryID = stream.header.Get("corro-query-id")
			}
			s.publish(pending)
			pending = batch{changeID: s.changeID}
		}
	}
	return nil
}

// batch holds what a node has sent since the result was last consistent.
type batch struct {
	// rows is nil unless the batch replaces the result.
	rows     map[int64]liveRow
	changes  []*wireChange
	changeID int64
}

func (s *subscription) publish(done batch) {
	var events []Event
	s.update(func() {
		if done.rows != nil {
			s.rows = done.rows
		}
		for _, change := range done.changes {
			row := newRow(s.columns, change.values)
			events = append(events, Event{Kind: change.kind, ID: change.id, Row: row})
			if change.kind == Delete {
				delete(s.rows, change.id)
			} else {
				s.rows[change.id] = liveRow{change.sortKey, change.id, row}
			}
		}
	})
	if done.rows != nil {
		events = []Event{{Kind: Reset}}
	}
	s.changeID, s.backoff, s.streamErrors = done.changeID, backoffMin, 0
	for _, event := range events {
		if !s.emit(event) {
			return
		}
	}
}

// reconnect prefers the same node once, because only it can resume the stream, and then all in turn.
func (s *subscription) reconnect(ctx context.Context, failure *Error) (*response, error) {
	candidates := s.client.nodes.preferring(failure.Node)
	for ctx.Err() == nil && s.emit(Event{Kind: Disconnected, Cause: failure}) && sleep(ctx, rand.N(s.backoff)) {
		s.backoff = min(2*s.backoff, backoffMax)
		next := candidates
		if move := (moved{}); errors.As(failure, &move) {
			next = []string{move.to}
		}
		var stream *response
		if stream, failure = s.open(ctx, next); failure == nil {
			return stream, nil
		}
		if !isTransient(failure) {
			return nil, failure
		}
		candidates = append(without(candidates, failure.Node), failure.Node)
	}
	return nil, ctx.Err()
}

func (s *subscription) open(ctx context.Context, candidates []string) (*response, *Error) {
	node, failure := s.client.choose(ctx, candidates, s.subscribe)
	if failure != nil {
		return nil, failure
	}
	if s.queryID != "" && node == s.Node() {
		query := maps.Clone(s.subscribe.query)
		query.Set("from", strconv.FormatInt(s.changeID, 10))
		stream, failure := s.client.send(ctx, node, call{
			path:    s.subscribe.path + "/" + url.PathEscape(s.queryID),
			query:   query,
			silence: s.subscribe.silence,
		})
		if failure == nil || isTransient(failure) {
			return stream, failure
		}
	}
	stream, failure := s.client.send(ctx, node, s.subscribe)
	if failure == nil {
		s.queryID = ""
	}
	return stream, failure
}

func isTransient(failure *Error) bool {
	return failure.responseLost() || failure.Status == http.StatusTooManyRequests ||
		failure.Status >= http.StatusInternalServerError
}
