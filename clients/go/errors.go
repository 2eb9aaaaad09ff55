package verdigris

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
)

// Code is a stable name for the cause of an [Error]. It can be the target of [errors.Is]:
//
//	if errors.Is(err, verdigris.ErrUniqueViolation) { ... }
type Code string

func (c Code) Error() string { return string(c) }

// The codes that the client itself reports.
const (
	// ErrConnectionFailed means that no node was reachable, or that a response was cut off.
	// Nothing was written.
	ErrConnectionFailed Code = "connection_failed"
	// ErrOutcomeUnknown means that the transaction may or may not have committed. To find out
	// without applying it twice, repeat it with the error's Node and IdempotencyKey.
	ErrOutcomeUnknown Code = "outcome_unknown"
	// ErrQueueFull means that too many requests of this client were waiting. Nothing was sent.
	ErrQueueFull Code = "queue_full"
	// ErrUnexpectedResponse means that something other than a node, such as a proxy, responded.
	ErrUnexpectedResponse Code = "unexpected_response"
)

// The codes that nodes report. Newer nodes may add others.
const (
	// ErrConstraintViolation matches every kind of violation in [errors.Is].
	ErrConstraintViolation Code = "constraint_violation"
	// ErrPositionTimeout means that the node has not applied the client's earlier writes in time.
	// The request had no effect.
	ErrPositionTimeout Code = "position_timeout"
	// ErrReplicationTimeout means that the transaction is committed on its node, but that too few
	// other nodes confirmed it in time. To wait again, repeat it with the error's Node and
	// IdempotencyKey.
	ErrReplicationTimeout Code = "replication_timeout"

	ErrCancelled            Code = "cancelled"
	ErrChangesExpired       Code = "changes_expired"
	ErrCheckViolation       Code = "check_violation"
	ErrDiskFull             Code = "disk_full"
	ErrForbidden            Code = "forbidden"
	ErrForeignKeyViolation  Code = "foreign_key_violation"
	ErrIdempotencyKeyReused Code = "idempotency_key_reused"
	ErrInternal             Code = "internal"
	ErrInvalidPosition      Code = "invalid_position"
	ErrInvalidRequest       Code = "invalid_request"
	ErrInvalidSQL           Code = "invalid_sql"
	ErrNotCaughtUp          Code = "not_caught_up"
	ErrNotFound             Code = "not_found"
	ErrNotNullViolation     Code = "not_null_violation"
	ErrNotReplicated        Code = "not_replicated"
	ErrRateLimited          Code = "rate_limited"
	ErrTimeout              Code = "timeout"
	ErrTooLarge             Code = "too_large"
	ErrUnauthenticated      Code = "unauthenticated"
	ErrUnavailable          Code = "unavailable"
	ErrUniqueViolation      Code = "unique_violation"
)

// Error describes a failed request. Invalid arguments cause other errors.
type Error struct {
	Code    Code
	Message string
	// Node is the address of the node that was tried last.
	Node string
	// Status is the HTTP status: 200 for an error inside a stream, and 0 without a response.
	Status int
	// Statement is the index of the statement that failed, or nil.
	Statement *int
	// Committed reports whether the transaction is known to have committed despite the error.
	Committed bool
	// IdempotencyKey is set for [ErrOutcomeUnknown] and [ErrReplicationTimeout].
	IdempotencyKey string

	cause error
	// unsent reports that no connection was established, so the request has certainly not run.
	unsent bool
}

func (e *Error) Error() string { return fmt.Sprintf("verdigris: %s: %s", e.Code, e.Message) }

// Unwrap returns the underlying network or context error, if any.
func (e *Error) Unwrap() error { return e.cause }

// Is reports whether target is the error's [Code].
func (e *Error) Is(target error) bool {
	return target == e.Code ||
		target == ErrConstraintViolation && strings.HasSuffix(string(e.Code), "_violation")
}

// responseLost reports whether the node's own response never arrived.
func (e *Error) responseLost() bool {
	return e.Code == ErrConnectionFailed ||
		e.Code == ErrUnexpectedResponse && e.Status >= http.StatusInternalServerError
}

func connectionFailed(node string, cause error) *Error {
	message := fmt.Sprintf("cannot communicate with %s: %v", node, cause)
	return &Error{Code: ErrConnectionFailed, Message: message, Node: node, cause: cause}
}

// responseError converts the body of an error response, which may come from a proxy.
func responseError(node string, status int, body []byte) *Error {
	var response struct{ Error *Error }
	if json.Unmarshal(body, &response) != nil || response.Error == nil || response.Error.Code == "" {
		message := fmt.Sprintf("status %d from %s: %.200s", status, node, body)
		response.Error = &Error{Code: ErrUnexpectedResponse, Message: strings.TrimSpace(message)}
	}
	response.Error.Node, response.Error.Status = node, status
	return response.Error
}
