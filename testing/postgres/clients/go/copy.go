package main

import (
	"encoding/binary"
	"fmt"
	"strings"
)

type place struct {
	shelf string
	level int64
	item  *int64
}

func copyFromStdin(format string) string {
	return fmt.Sprintf("COPY place (shelf, level, item) FROM STDIN (FORMAT %s)", format)
}

// formats are the formats of COPY, byte for byte as PostgreSQL writes them.
var formats = map[string]func([]place) []byte{
	"text": func(places []place) []byte {
		escape := strings.NewReplacer("\\", "\\\\", "\t", "\\t", "\n", "\\n")
		return lines(places, "\t", "\\N", escape.Replace)
	},
	"csv": func(places []place) []byte {
		return lines(places, ",", "", func(text string) string {
			if text != "" && !strings.ContainsAny(text, "\",\n\r") {
				return text
			}
			return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
		})
	},
	"binary": func(places []place) []byte {
		out := []byte("PGCOPY\n\xff\r\n\x00\x00\x00\x00\x00\x00\x00\x00\x00")
		for _, each := range places {
			out = binary.BigEndian.AppendUint16(out, 3)
			out = binary.BigEndian.AppendUint32(out, uint32(len(each.shelf)))
			out = append(out, each.shelf...)
			for _, number := range []*int64{&each.level, each.item} {
				if number == nil {
					out = binary.BigEndian.AppendUint32(out, 0xffffffff)
					continue
				}
				out = binary.BigEndian.AppendUint32(out, 8)
				out = binary.BigEndian.AppendUint64(out, uint64(*number))
			}
		}
		return binary.BigEndian.AppendUint16(out, 0xffff)
	},
}

// lines writes a place a line, with null for what is absent.
func lines(places []place, between, null string, write func(string) string) []byte {
	var out []byte
	for _, each := range places {
		item := null
		if each.item != nil {
			item = fmt.Sprint(*each.item)
		}
		fields := []string{write(each.shelf), fmt.Sprint(each.level), item}
		out = append(out, strings.Join(fields, between)+"\n"...)
	}
	return out
}
