package main

import (
	"bytes"
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

type pgxSession struct {
	pgxStatements
	conn *pgx.Conn
}

func connectPgx(mode string, changed login) (session, error) {
	config, err := pgx.ParseConfig("default_query_exec_mode=" + mode)
	if err != nil {
		return nil, err
	}
	if changed.password != "" {
		config.Password = changed.password
	}
	if changed.database != "" {
		config.Database = changed.database
	}
	conn, err := pgx.ConnectConfig(context.Background(), config)
	if err != nil {
		return nil, err
	}
	return pgxSession{pgxStatements{conn}, conn}, nil
}

func (s pgxSession) script(text string) ([]string, error) {
	results, err := s.conn.PgConn().Exec(context.Background(), text).ReadAll()
	var values []string
	for _, result := range results {
		for _, row := range result.Rows {
			values = append(values, string(row[0]))
		}
	}
	return values, err
}

func (s pgxSession) batch(text string, lists [][]any) error {
	batch := &pgx.Batch{}
	for _, values := range lists {
		batch.Queue(text, values...)
	}
	return s.conn.SendBatch(context.Background(), batch).Close()
}

func (s pgxSession) cancelled(text string) error {
	ended := make(chan error, 1)
	go func() {
		_, err := s.exec(text)
		ended <- err
	}()
	for {
		select {
		case err := <-ended:
			return err
		case <-time.After(100 * time.Millisecond):
			if err := s.conn.PgConn().CancelRequest(context.Background()); err != nil {
				return err
			}
		}
	}
}

func (s pgxSession) copyIn(format string, places []place) error {
	if format == "binary" {
		next := func(i int) ([]any, error) {
			return []any{places[i].shelf, places[i].level, places[i].item}, nil
		}
		source := pgx.CopyFromSlice(len(places), next)
		columns := []string{"shelf", "level", "item"}
		_, err := s.conn.CopyFrom(context.Background(), pgx.Identifier{"place"}, columns, source)
		return err
	}
	in := bytes.NewReader(formats[format](places))
	_, err := s.conn.PgConn().CopyFrom(context.Background(), in, copyFromStdin(format))
	return err
}

func (s pgxSession) copyOut(text string) ([]byte, error) {
	var out bytes.Buffer
	_, err := s.conn.PgConn().CopyTo(context.Background(), &out, text)
	return out.Bytes(), err
}

func (s pgxSession) close() { s.conn.Close(context.Background()) }

// pgxStatements is a connection or a transaction.
type pgxStatements struct {
	of interface {
		Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
		Query(context.Context, string, ...any) (pgx.Rows, error)
		Begin(context.Context) (pgx.Tx, error)
	}
}

func (s pgxStatements) exec(text string, args ...any) (int64, error) {
	tag, err := s.of.Exec(context.Background(), text, args...)
	return tag.RowsAffected(), err
}

func (s pgxStatements) query(text string, args ...any) (rows, error) {
	return s.of.Query(context.Background(), text, args...)
}

func (s pgxStatements) begin() (transaction, error) {
	tx, err := s.of.Begin(context.Background())
	return pgxTransaction{pgxStatements{tx}, tx}, err
}

type pgxTransaction struct {
	pgxStatements
	tx pgx.Tx
}

func (t pgxTransaction) commit() error   { return t.tx.Commit(context.Background()) }
func (t pgxTransaction) rollback() error { return t.tx.Rollback(context.Background()) }
