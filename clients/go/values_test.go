package verdigris

import (
	"database/sql"
	"math/big"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestScanConvertsValues(t *testing.T) {
	var (
		port   uint16
		up     bool
		load   float64
		name   sql.Null[string]
		digest = []byte{1}
	)
	row := Row{Values: []any{int64(80), int64(1), int64(2), nil, nil}}
	if err := row.Scan(&port, &up, &load, &name, &digest); err != nil {
		t.Fatal(err)
	}
	got := []any{port, up, load, name.Valid, digest}
	if want := []any{uint16(80), true, 2.0, false, []byte(nil)}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestScanRejectsLossyConversions(t *testing.T) {
	for want, err := range map[string]error{
		"out of range":            Row{Values: []any{int64(70000)}}.Scan(new(uint16)),
		"use sql.Null":            Row{Values: []any{nil}}.Scan(new(string)),
		"expected 2 destinations": Row{Values: []any{nil, nil}}.Scan(new(any)),
		"unsupported destination": Row{Values: []any{"a"}}.Scan("a"),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestEncodeRejectsParametersThatWouldChange(t *testing.T) {
	for want, args := range map[string][]any{
		"not valid UTF-8":   {"\xff"},
		"high bit":          {uint64(1 << 63)},
		"unsupported type":  {struct{}{}},
		"no finite decimal": {big.NewRat(1, 3)},
		"outside SQLite":    {time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC)},
		"cannot mix":        {1, sql.Named("a", 2)},
	} {
		if _, err := SQL("SELECT ?", args...).encode(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
