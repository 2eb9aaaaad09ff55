package main

// login is what is not as the environment says.
type login struct{ password, database string }

type (
	connector func(login) (session, error)
	opener    func(login) (session, error)
)

// session is a connection, as a client makes it.
type session interface {
	statements
	// script runs statements of one string, and returns the first value of each.
	script(text string) ([]string, error)
	// batch runs a statement with many lists of values, sent in one go.
	batch(text string, lists [][]any) error
	// cancelled runs a statement, and cancels it.
	cancelled(text string) error
	copyIn(format string, places []place) error
	copyOut(text string) ([]byte, error)
	close()
}

// statements is what a connection and a transaction have in common.
type statements interface {
	// exec returns how many rows it touched.
	exec(text string, args ...any) (int64, error)
	query(text string, args ...any) (rows, error)
	// begin makes a savepoint within a transaction.
	begin() (transaction, error)
}

type transaction interface {
	statements
	commit() error
	rollback() error
}

type rows interface {
	Next() bool
	Scan(...any) error
	Err() error
}

// unsupported is what a client cannot do with any server.
type unsupported string

func (u unsupported) Error() string { return string(u) }
