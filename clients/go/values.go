package verdigris

import (
	"database/sql"
	"database/sql/driver"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Statement is an SQL statement with its parameters.
type Statement struct {
	SQL string
	// Args holds a value for each "?", or only [sql.NamedArg] values. A name without a prefix
	// refers to ":name". A value is nil, a boolean, number, string or []byte, a pointer to one of
	// these, or a [driver.Valuer].
	Args []any
}

// SQL returns a [Statement].
func SQL(text string, args ...any) Statement { return Statement{SQL: text, Args: args} }

func (s Statement) encode() (any, error) {
	positional, named := []any{}, map[string]any{}
	for i, arg := range s.Args {
		parameter, isNamed := arg.(sql.NamedArg)
		if isNamed {
			arg = parameter.Value
		}
		value, err := encodeValue(arg)
		switch {
		case err != nil:
			return nil, fmt.Errorf("verdigris: parameter %d: %w", i+1, err)
		case !isNamed:
			positional = append(positional, value)
		case strings.IndexAny(parameter.Name, ":@$") == 0:
			named[parameter.Name] = value
		default:
			named[":"+parameter.Name] = value
		}
	}
	switch {
	case !utf8.ValidString(s.SQL):
		return nil, fmt.Errorf("verdigris: the SQL %.60q is not valid UTF-8", s.SQL)
	case len(named) == 0:
		return []any{s.SQL, positional}, nil
	case len(positional) == 0:
		return []any{s.SQL, named}, nil
	}
	return nil, errors.New("verdigris: a statement cannot mix named and positional parameters")
}

func encodeValue(arg any) (any, error) {
	converted, err := driver.DefaultParameterConverter.ConvertValue(arg)
	if err != nil {
		return nil, err
	}
	switch value := converted.(type) {
	case nil, bool, int64:
		return value, nil
	case string:
		if !utf8.ValidString(value) {
			return nil, errors.New("the string is not valid UTF-8; pass it as []byte")
		}
		return value, nil
	case []byte:
		if value == nil {
			return nil, nil
		}
		return map[string][]byte{"$blob": value}, nil
	case float64:
		if math.IsNaN(value) {
			return nil, errors.New("SQLite cannot store NaN; pass nil instead")
		}
		// The tag keeps a whole number from becoming an INTEGER.
		text := strconv.FormatFloat(value, 'g', -1, 64)
		text = strings.Replace(strings.TrimPrefix(text, "+"), "Inf", "Infinity", 1)
		return map[string]string{"$real": text}, nil
	}
	return nil, fmt.Errorf("unsupported type %T; convert it to a number or string", arg)
}

// wireValue decodes the lossless JSON form of a value.
type wireValue struct{ value any }

func (w *wireValue) UnmarshalJSON(data []byte) (err error) {
	switch text := string(data); {
	case text == "null":
		w.value = nil
	case text[0] == '"':
		err = json.Unmarshal(data, &w.value)
	case text[0] == '{':
		var tagged map[string]string
		if err = json.Unmarshal(data, &tagged); err != nil {
			return err
		}
		if digits, ok := tagged["$int"]; ok {
			w.value, err = strconv.ParseInt(digits, 10, 64)
		} else if digits, ok := tagged["$real"]; ok {
			w.value, err = strconv.ParseFloat(digits, 64)
		} else {
			w.value, err = base64.StdEncoding.DecodeString(tagged["$blob"])
		}
	case strings.ContainsAny(text, ".eE"):
		w.value, err = strconv.ParseFloat(text, 64)
	default:
		w.value, err = strconv.ParseInt(text, 10, 64)
	}
	return err
}

// Row is one row of a result. Do not modify its slices, which other rows and events may share.
type Row struct {
	Columns []string
	// Values holds nil, int64, float64, string or []byte for each column.
	Values []any
}

func newRow(columns []string, wire []wireValue) Row {
	values := make([]any, len(wire))
	for i, each := range wire {
		values[i] = each.value
	}
	return Row{Columns: columns, Values: values}
}

// Scan copies the values to dest, converting them as [sql.Rows.Scan] does. Each destination is an
// [sql.Scanner] or a pointer to a bool, int, int32, int64, uint16, uint32, uint64, float64, string,
// []byte or any. Use [sql.Null] for a column that can be NULL.
func (r Row) Scan(dest ...any) error {
	if len(dest) != len(r.Values) {
		return fmt.Errorf("verdigris: expected %d destinations, but got %d", len(r.Values), len(dest))
	}
	for i, value := range r.Values {
		if err := scan(dest[i], value); err != nil {
			return fmt.Errorf("verdigris: column %d: %w", i+1, err)
		}
	}
	return nil
}

func scan(dest, value any) error {
	switch dest := dest.(type) {
	case sql.Scanner:
		return dest.Scan(value)
	case *any:
		return convert(dest, value)
	case *[]byte:
		return convert(dest, value)
	case *string:
		return convert(dest, value)
	case *bool:
		return convert(dest, value)
	case *float64:
		return convert(dest, value)
	case *int:
		return convert(dest, value)
	case *int32:
		return convert(dest, value)
	case *int64:
		return convert(dest, value)
	case *uint16:
		return convert(dest, value)
	case *uint32:
		return convert(dest, value)
	case *uint64:
		return convert(dest, value)
	}
	return fmt.Errorf("unsupported destination %T", dest)
}

// convert applies the rules of database/sql, which exposes them only through [sql.Null].
func convert[T any](dest *T, value any) error {
	var converted sql.Null[T]
	if err := converted.Scan(value); err != nil {
		return err
	}
	kind := reflect.TypeFor[T]().Kind()
	if !converted.Valid && kind != reflect.Interface && kind != reflect.Slice {
		return fmt.Errorf("cannot store NULL in %T; use sql.Null", dest)
	}
	*dest = converted.V
	return nil
}
