package verdigris

import (
	"database/sql"
	"database/sql/driver"
	"encoding"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	// timeLayout is that of SQLite's date functions, so that the values compare correctly.
	timeLayout = "2006-01-02 15:04:05.999999999"
	// realDigits is the number of decimal digits that a REAL preserves.
	realDigits = 15
)

// sqlToken matches the tokens that can look like a parameter, and captures those that are one.
var sqlToken = regexp.MustCompile(`(?s)'[^']*'?|"[^"]*"?|\x60[^\x60]*\x60?|\[[^\]]*\]?|--[^\n]*|/\*.*?(?:\*/|$)|::` +
	`|(\?\d*|[:@$](?:[\w$[:^ascii:]]|::)+)|[\w$[:^ascii:]]+`)

// Statement is an SQL statement with its parameters.
type Statement struct {
	SQL string
	// Args holds a value for each "?", or only [sql.NamedArg] values. A name without a prefix
	// refers to ":name". A value is nil, a boolean, number, string or []byte, a [time.Time], a
	// number from [math/big], a pointer to one of these, a [driver.Valuer], or an
	// [encoding.TextMarshaler] such as a UUID.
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
		default:
			named[prefixed(parameter.Name)] = value
		}
	}
	switch {
	case !utf8.ValidString(s.SQL):
		return nil, fmt.Errorf("verdigris: the SQL %.60q is not valid UTF-8", s.SQL)
	case len(named) == 0:
		return []any{s.SQL, positional}, nil
	case len(positional) == 0:
		return []any{s.SQL, named}, s.requireValues()
	}
	return nil, errors.New("verdigris: a statement cannot mix named and positional parameters")
}

// requireValues rejects a parameter without a value, which a node would take as NULL.
func (s Statement) requireValues() error {
	names, seen, count := map[string]bool{}, map[string]bool{}, 0
	for _, arg := range s.Args {
		if parameter, isNamed := arg.(sql.NamedArg); isNamed {
			names[prefixed(parameter.Name)] = true
		}
	}
	for _, token := range sqlToken.FindAllStringSubmatch(s.SQL, -1) {
		parameter := token[1]
		if parameter == "" {
			continue
		}
		if number, err := strconv.Atoi(parameter[1:]); err == nil && parameter[0] == '?' {
			count = max(count, number)
		} else if parameter == "?" || !seen[parameter] {
			count++
		}
		seen[parameter] = true
		if len(names) > 0 && !names[parameter] || len(names) == 0 && count > len(s.Args) {
			return fmt.Errorf("verdigris: the parameter %s has no value; pass nil for NULL", parameter)
		}
	}
	return nil
}

func prefixed(name string) string {
	if strings.IndexAny(name, ":@$") == 0 {
		return name
	}
	return ":" + name
}

// toDriverValue extends the conversions of database/sql.
func toDriverValue(arg any) (any, error) {
	if value := reflect.ValueOf(arg); value.Kind() == reflect.Pointer && value.IsNil() {
		return driver.DefaultParameterConverter.ConvertValue(arg)
	}
	switch value := arg.(type) {
	case *big.Int:
		return numberOrText(new(big.Rat).SetInt(value))
	case *big.Rat:
		return numberOrText(value)
	case *big.Float:
		if exact, ok := new(big.Rat).SetString(value.Text('g', -1)); ok {
			return numberOrText(exact)
		}
		return math.Inf(value.Sign()), nil
	case driver.Valuer:
		// The default converter would return a decimal type unchanged.
		converted, err := value.Value()
		if err != nil {
			return nil, err
		}
		arg = converted
	}
	converted, err := driver.DefaultParameterConverter.ConvertValue(arg)
	if marshaler, ok := arg.(encoding.TextMarshaler); ok && err != nil {
		text, err := marshaler.MarshalText()
		return string(text), err
	}
	return converted, err
}

// numberOrText prefers a number, because SQLite orders any text after all numbers.
func numberOrText(value *big.Rat) (any, error) {
	if value.IsInt() && value.Num().IsInt64() {
		return value.Num().Int64(), nil
	}
	decimals, isFinite := value.FloatPrec()
	if !isFinite {
		return nil, fmt.Errorf("%v has no finite decimal form; round it", value)
	}
	nearest, _ := value.Float64()
	if stored, ok := new(big.Rat).SetString(strconv.FormatFloat(nearest, 'g', realDigits, 64)); ok && stored.Cmp(value) == 0 {
		return nearest, nil
	}
	return value.FloatString(decimals), nil
}

func encodeValue(arg any) (any, error) {
	converted, err := toDriverValue(arg)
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
	case time.Time:
		if year := value.UTC().Year(); year < 0 || year > 9999 {
			return nil, fmt.Errorf("the year %d is outside SQLite's range of 0 to 9999", year)
		}
		return value.UTC().Format(timeLayout), nil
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
