package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"reflect"
	"strings"
	"time"
)

const longQuery = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000000)
	SELECT count(*) FROM n`

// cases are those of ../README.md.
var cases = []struct {
	name string
	run  func(opener)
}{
	{"login", logIn},
	{"int8", keeps("int8_value", "bigint", same, math.MinInt64, math.MaxInt64, int64(0))},
	{"float8", keeps("float8_value", "double precision", same,
		0.1, -math.MaxFloat64, math.SmallestNonzeroFloat64)},
	{"bool", keeps("bool_value", "boolean", same, true, false)},
	{"text", keeps("text_value", "text", same,
		"😀 naïve", `it's "quoted" \ \n $1 ? %s :x`, "a tab\tand\na line", "")},
	{"bytea", keeps("bytea_value", "bytea", bytes.Equal, allBytes(), []byte{})},
	{"numeric", keeps("numeric_value", "numeric", same, "1234.5", "-0.25")},
	{"timestamp", keeps("timestamp_value", "timestamp", time.Time.Equal,
		instant("2024-02-29T23:59:59.123456Z"), instant("1969-07-20T20:17:40Z"))},
	{"timestamptz", keeps("timestamptz_value", "timestamptz", time.Time.Equal,
		instant("2024-02-29T23:59:59.123456+02:00"))},
	{"date", keeps("date_value", "date", time.Time.Equal,
		instant("2024-02-29T00:00:00Z"), instant("1969-07-20T00:00:00Z"))},
	{"uuid", keeps("uuid_value", "uuid", same, "00112233-4455-6677-8899-aabbccddeeff")},
	{"json", keepsJSON},
	{"null", nulls},
	{"counts", counts},
	{"returning", returning},
	{"upsert", upsert},
	{"commit", commit},
	{"failed", failed},
	{"savepoint", savepoint},
	{"errors", errorStates},
	{"thousand", thousand},
	{"batch", batch},
	{"portions", portions},
	{"cancel", cancel},
	{"empty", empty},
	{"several", several},
	{"wrong-password", wrongPassword},
	{"wrong-database", wrongDatabase},
	{"large", large},
	{"copy-text", copyAs("text")},
	{"copy-csv", copyAs("csv")},
	{"copy-binary", copyAs("binary")},
	{"catalog", catalog},
}

func logIn(open opener) {
	version := column[string](must(open(login{})), "SHOW server_version")[0]
	if version == "" || version[0] < '0' || version[0] > '9' {
		check(fmt.Errorf("version %q", version))
	}
}

// keeps is a case that writes, reads and finds each value.
func keeps[T any](name, sqlType string, equal func(T, T) bool, values ...T) func(opener) {
	return func(open opener) {
		s := must(open(login{}))
		for _, value := range values {
			comesBack(s, name, sqlType, equal, value)
			find := fmt.Sprintf("SELECT id FROM sample WHERE %s = $2 AND id = $1", name)
			checkEqual(column[int64](s, find, 1, value), []int64{1})
		}
	}
}

func comesBack[T any](s session, name, sqlType string, equal func(T, T) bool, value T) {
	must(s.exec("DELETE FROM sample"))
	must(s.exec(fmt.Sprintf("INSERT INTO sample (id, %s) VALUES ($1, $2)", name), 1, value))
	read := column[T](s, fmt.Sprintf("SELECT %s FROM sample WHERE id = $1", name), 1)
	read = append(read, column[T](s, fmt.Sprintf("SELECT CAST($1 AS %s)", sqlType), value)...)
	if len(read) != 2 || !equal(read[0], value) || !equal(read[1], value) {
		check(fmt.Errorf("%v came back for %v", read, value))
	}
}

func same[T comparable](a, b T) bool { return a == b }

func allBytes() []byte {
	all := make([]byte, 256)
	for i := range all {
		all[i] = byte(i)
	}
	return all
}

func instant(text string) time.Time { return must(time.Parse(time.RFC3339, text)) }

func keepsJSON(open opener) {
	s := must(open(login{}))
	equal := func(a, b string) bool {
		var first, second any
		check(json.Unmarshal([]byte(a), &first))
		check(json.Unmarshal([]byte(b), &second))
		return reflect.DeepEqual(first, second)
	}
	comesBack(s, "json_value", "json", equal, `{"a": "it's 😀", "b": [1, 2.5, null, true]}`)
	find := "SELECT id FROM sample WHERE json_value ->> 'a' = $2 AND id = $1"
	checkEqual(column[int64](s, find, 1, "it's 😀"), []int64{1})
}

func nulls(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM sample"))
	must(s.exec(`INSERT INTO sample (id, int8_value, float8_value, bool_value, text_value, bytea_value,
			numeric_value, timestamp_value, timestamptz_value, date_value, uuid_value, json_value)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)`,
		1, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil, nil))
	found := must(s.query("SELECT * FROM sample WHERE text_value IS NULL"))
	read := 0
	for ; found.Next(); read++ {
		var id int64
		values := make([]any, 11)
		targets := []any{&id}
		for i := range values {
			targets = append(targets, &values[i])
		}
		check(found.Scan(targets...))
		checkEqual(values, make([]any, 11))
	}
	check(found.Err())
	checkEqual(read, 1)
}

func counts(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM place"))
	checkEqual([]int64{
		must(s.exec("INSERT INTO place (shelf, level) VALUES ('a', 1), ('a', 2), ('b', 1)")),
		must(s.exec("UPDATE place SET item = 5 WHERE shelf = 'a'")),
		must(s.exec("DELETE FROM place WHERE shelf = 'b'")),
		must(s.exec("DELETE FROM place WHERE shelf = 'b'")),
	}, []int64{3, 2, 1, 0})
}

func returning(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM item"))
	var ids [2]int64
	for i := range ids {
		var name string
		var stock int64
		row := must(s.query("INSERT INTO item (price) VALUES ($1) RETURNING id, name, stock", 1.5))
		for row.Next() {
			check(row.Scan(&ids[i], &name, &stock))
		}
		check(row.Err())
		checkEqual([]any{name, stock}, []any{"new", int64(7)})
	}
	if ids[0] <= 0 || ids[0] == ids[1] {
		check(fmt.Errorf("ids %v", ids))
	}
}

func upsert(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM place"))
	insert := "INSERT INTO place (shelf, level, item) VALUES ($1, $2, $3) ON CONFLICT "
	update := insert + "(shelf, level) DO UPDATE SET item = excluded.item"
	must(s.exec(update, "a", 1, 10))
	must(s.exec(update, "a", 1, 20))
	checkEqual(must(s.exec(insert+"DO NOTHING", "a", 1, 30)), 0)
	checkEqual(column[int64](s, "SELECT item FROM place"), []int64{20})
}

func commit(open opener) {
	writer, reader := must(open(login{})), must(open(login{}))
	levels := func() []int64 { return column[int64](reader, "SELECT level FROM place") }
	must(writer.exec("DELETE FROM place"))

	kept := must(writer.begin())
	defer kept.rollback()
	must(kept.exec("INSERT INTO place (shelf, level) VALUES ($1, $2)", "a", 1))
	checkEqual(levels(), []int64{})
	check(kept.commit())
	checkEqual(levels(), []int64{1})

	undone := must(writer.begin())
	defer undone.rollback()
	must(undone.exec("INSERT INTO place (shelf, level) VALUES ($1, $2)", "a", 2))
	check(undone.rollback())
	checkEqual(levels(), []int64{1})
}

func failed(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM place"))
	t := must(s.begin())
	defer t.rollback()
	must(t.exec("INSERT INTO place (shelf, level) VALUES ('a', 1)"))
	checkState(refused(t, "SELECT * FROM missing"), "42P01", "missing")
	checkState(refused(t, "SELECT 1"), "25P02", "")
	check(t.rollback())
	checkEqual(column[string](s, "SELECT shelf FROM place"), []string{})
}

func savepoint(open opener) {
	s := must(open(login{}))
	insert := "INSERT INTO place (shelf, level) VALUES ($1, $2)"
	must(s.exec("DELETE FROM place"))
	outer := must(s.begin())
	defer outer.rollback()
	must(outer.exec(insert, "a", 1))
	inner := must(outer.begin())
	must(inner.exec(insert, "lost", 1))
	checkState(refused(inner, insert, "a", 1), "23505", "")
	check(inner.rollback())
	must(outer.exec(insert, "b", 1))
	check(outer.commit())
	checkEqual(column[string](s, "SELECT shelf FROM place ORDER BY shelf"), []string{"a", "b"})
}

func errorStates(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM place"))
	must(s.exec("INSERT INTO place (shelf, level) VALUES ('a', 1)"))
	for _, each := range []struct{ state, statement string }{
		{"23505", "INSERT INTO place (shelf, level) VALUES ('a', 1)"},
		{"23502", "INSERT INTO item (name) VALUES (NULL)"},
		{"42P01", "SELECT * FROM missing"},
		{"42601", "SELEC 1"},
	} {
		checkState(refused(s, each.statement), each.state, "")
		checkWorks(s)
	}
}

func thousand(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM item"))
	for i := range 10 {
		must(s.exec("INSERT INTO item (id, name) VALUES ($1, $2)", i, fmt.Sprint("name ", i)))
	}
	for i := range 1000 {
		found := column[string](s, "SELECT name FROM item WHERE id = $1", i%10)
		checkEqual(found, []string{fmt.Sprint("name ", i%10)})
	}
}

func batch(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM place"))
	var lists [][]any
	var items []int64
	for i := range int64(500) {
		lists = append(lists, []any{"a", i, 2 * i})
		items = append(items, 2*i)
	}
	check(s.batch("INSERT INTO place (shelf, level, item) VALUES ($1, $2, $3)", lists))
	checkEqual(column[int64](s, "SELECT item FROM place ORDER BY level"), items)
}

func portions(open opener) {
	s := must(open(login{}))
	must(s.exec("DELETE FROM item"))
	var values []string
	for i := range 10_000 {
		values = append(values, fmt.Sprintf("(%d, 'name')", i))
	}
	must(s.exec("INSERT INTO item (id, name) VALUES " + strings.Join(values, ", ")))

	// Neither client suspends a portal, so the cursor is one of SQL.
	t := must(s.begin())
	defer t.rollback()
	must(t.exec("DECLARE ids CURSOR FOR SELECT id FROM item ORDER BY id"))
	for i := range int64(100) {
		var expected []int64
		for id := 100 * i; id < 100*(i+1); id++ {
			expected = append(expected, id)
		}
		checkEqual(column[int64](t, "FETCH 100 FROM ids"), expected)
	}
	checkEqual(column[int64](t, "FETCH 100 FROM ids"), []int64{})
	must(t.exec("CLOSE ids"))
	check(t.commit())
}

func cancel(open opener) {
	s := must(open(login{}))
	checkState(s.cancelled(longQuery), "57014", "")
	checkWorks(s)
}

func empty(open opener) {
	s := must(open(login{}))
	checkEqual(column[string](s, ""), []string{})
	must(s.script(""))
	checkWorks(s)
}

func several(open opener) {
	s := must(open(login{}))
	checkEqual(must(s.script("SELECT 1; SELECT 2")), []string{"1", "2"})
	must(s.exec("DELETE FROM place"))
	insert := "INSERT INTO place (shelf, level) VALUES ('a', 1)"
	_, err := s.script(insert + "; " + insert)
	checkState(err, "23505", "")
	checkEqual(column[string](s, "SELECT shelf FROM place"), []string{})
}

func wrongPassword(open opener) {
	_, err := open(login{password: "wrong"})
	checkState(err, "28P01", os.Getenv("PGUSER"))
}

func wrongDatabase(open opener) {
	_, err := open(login{database: "nowhere"})
	checkState(err, "3D000", "nowhere")
}

func large(open opener) {
	s := must(open(login{}))
	text := strings.Repeat("0123456789", 500_000)
	must(s.exec("DELETE FROM sample"))
	must(s.exec("INSERT INTO sample (id, text_value) VALUES ($1, $2)", 1, text))
	checkEqual(column[string](s, "SELECT text_value FROM sample"), []string{text})
}

func copyAs(format string) func(opener) {
	return func(open opener) {
		s := must(open(login{}))
		special := []string{"tab\tline\n\"quoted\" it's \\ \\n", "", "null"}
		var places []place
		var shelves []string
		var items []*int64
		for level := range int64(1000) {
			each := place{shelf: fmt.Sprint("shelf ", level), level: level}
			if level < int64(len(special)) {
				each.shelf = special[level]
			}
			if level%3 != 0 {
				each.item = &level
			}
			places = append(places, each)
			shelves = append(shelves, each.shelf)
			items = append(items, each.item)
		}
		must(s.exec("DELETE FROM place"))
		check(s.copyIn(format, places))
		checkEqual(column[string](s, "SELECT shelf FROM place ORDER BY level"), shelves)
		checkEqual(column[*int64](s, "SELECT item FROM place ORDER BY level"), items)

		ordered := "SELECT shelf, level, item FROM place ORDER BY level"
		copied, err := s.copyOut(fmt.Sprintf("COPY (%s) TO STDOUT (FORMAT %s)", ordered, format))
		if _, isUnsupported := err.(unsupported); !isUnsupported { // half of the case is one, too
			check(err)
			checkEqual(string(copied), string(formats[format](places)))
		}
	}
}

func catalog(open opener) {
	s := must(open(login{}))
	checkEqual(column[string](s, `SELECT table_name FROM information_schema.tables
		WHERE table_schema = current_schema() AND table_type = 'BASE TABLE' ORDER BY table_name`),
		[]string{"item", "place", "sample"})

	checkEqual(column[string](s, `SELECT column_name || ' ' || data_type || ' ' || is_nullable
		FROM information_schema.columns WHERE table_schema = current_schema() AND table_name = $1
		ORDER BY ordinal_position`, "item"),
		[]string{"id bigint NO", "name text NO", "price double precision YES", "stock bigint NO",
			"image bytea YES"})

	checkEqual(column[string](s, `SELECT c.constraint_name || ' ' || k.column_name
		FROM information_schema.table_constraints c JOIN information_schema.key_column_usage k
			ON k.constraint_schema = c.constraint_schema AND k.constraint_name = c.constraint_name
		WHERE c.constraint_type = 'PRIMARY KEY' AND c.table_name = $1 ORDER BY k.ordinal_position`,
		"place"),
		[]string{"place_pkey shelf", "place_pkey level"})

	checkEqual(column[string](s, `SELECT a.attname FROM pg_index x
		JOIN pg_class i ON i.oid = x.indexrelid
		JOIN pg_attribute a ON a.attrelid = x.indrelid AND a.attnum = ANY (x.indkey)
		WHERE x.indrelid = 'item'::regclass AND i.relname = $1 AND NOT x.indisunique`, "item_name"),
		[]string{"name"})
}

// column is all of a query's only column.
func column[T any](s statements, text string, args ...any) []T {
	found := must(s.query(text, args...))
	values := []T{}
	for found.Next() {
		var value T
		check(found.Scan(&value))
		values = append(values, value)
	}
	check(found.Err())
	return values
}

// refused is why a statement failed.
func refused(s statements, text string, args ...any) error {
	_, err := s.exec(text, args...)
	return err
}

func checkWorks(s session) {
	checkEqual(column[string](s, "SELECT CAST($1 AS text)", "still here"), []string{"still here"})
}
