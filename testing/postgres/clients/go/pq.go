package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"strings"
	"time"

	"github.com/lib/pq"
)

type pqSession struct {
	pqStatements
	db *sql.DB
}

func connectPq(changed login) (session, error) {
	config, err := pq.NewConfig("")
	if err != nil {
		return nil, err
	}
	if changed.password != "" {
		config.Password = changed.password
	}
	if changed.database != "" {
		config.Database = changed.database
	}
	connector, err := pq.NewConnectorConfig(config)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(connector)
	db.SetMaxOpenConns(1)
	return pqSession{pqStatements{db}, db}, db.Ping()
}

func (s pqSession) script(text string) ([]string, error) {
	found, err := s.db.Query(text)
	if err != nil {
		return nil, err
	}
	defer found.Close()
	var values []string
	for more := true; more; more = found.NextResultSet() {
		for found.Next() {
			var value string
			if err := found.Scan(&value); err != nil {
				return nil, err
			}
			values = append(values, value)
		}
	}
	return values, found.Err()
}

func (s pqSession) batch(string, [][]any) error {
	return unsupported("sends one statement after the other")
}

func (s pqSession) cancelled(text string) error {
	soon, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err := s.db.ExecContext(soon, text)
	return err
}

func (s pqSession) copyIn(format string, places []place) error {
	switch format {
	case "text":
		return s.copyRows(places)
	case "csv":
		// It ends each line itself.
		lines := strings.TrimSuffix(string(formats[format](places)), "\n")
		return s.copyLines(copyFromStdin(format), lines)
	default:
		return unsupported("copies in text only")
	}
}

func (s pqSession) copyRows(places []place) error {
	tx, err := s.db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	statement, err := tx.Prepare(copyFromStdin("text"))
	if err != nil {
		return err
	}
	for _, each := range places {
		if _, err := statement.Exec(each.shelf, each.level, each.item); err != nil {
			return err
		}
	}
	if _, err := statement.Exec(); err != nil {
		return err
	}
	return tx.Commit()
}

func (s pqSession) copyLines(text, lines string) error {
	conn, err := s.db.Conn(context.Background())
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := conn.ExecContext(context.Background(), "BEGIN"); err != nil {
		return err
	}
	err = conn.Raw(func(raw any) error {
		statement, err := raw.(driver.Conn).Prepare(text)
		if err != nil {
			return err
		}
		copying := statement.(interface {
			CopyData(context.Context, string) (driver.Result, error)
		})
		if _, err := copying.CopyData(context.Background(), lines); err != nil {
			return err
		}
		return statement.Close()
	})
	if err != nil {
		return err
	}
	_, err = conn.ExecContext(context.Background(), "COMMIT")
	return err
}

func (s pqSession) copyOut(string) ([]byte, error) {
	return nil, unsupported("copies into tables only")
}

func (s pqSession) close() { s.db.Close() }

// pqStatements is a connection or a transaction.
type pqStatements struct {
	of interface {
		Exec(string, ...any) (sql.Result, error)
		Query(string, ...any) (*sql.Rows, error)
	}
}

func (s pqStatements) exec(text string, args ...any) (int64, error) {
	result, err := s.of.Exec(text, args...)
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func (s pqStatements) query(text string, args ...any) (rows, error) {
	return s.of.Query(text, args...)
}

func (s pqStatements) begin() (transaction, error) {
	if db, outside := s.of.(*sql.DB); outside {
		tx, err := db.Begin()
		return pqTransaction{pqStatements{tx}, tx.Commit, tx.Rollback}, err
	}
	_, err := s.exec("SAVEPOINT inner_one")
	return pqTransaction{
		s,
		func() error { _, err := s.exec("RELEASE SAVEPOINT inner_one"); return err },
		func() error { _, err := s.exec("ROLLBACK TO SAVEPOINT inner_one"); return err },
	}, err
}

type pqTransaction struct {
	pqStatements
	end, undo func() error
}

func (t pqTransaction) commit() error   { return t.end() }
func (t pqTransaction) rollback() error { return t.undo() }
