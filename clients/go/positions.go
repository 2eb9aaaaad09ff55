package verdigris

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// originsMax is the number of tokens that a node accepts in one request.
const originsMax = 64

var tokenPattern = regexp.MustCompile(`^([\w~-]+)\.(\d{1,19})$`)

type position struct {
	origin string
	count  uint64
}

// Positions holds the position tokens of the writes that a client's requests wait for. It keeps the
// latest token of each origin, and drops the origin that was written to least recently when there
// are more than 64. It is safe for concurrent use.
type Positions struct {
	mutex  sync.Mutex
	latest []position
}

// Add adds the tokens that [Positions.String] returned, in this or another process.
func (p *Positions) Add(tokens string) error {
	parsed, err := parsePositions(tokens)
	if err != nil {
		return err
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, next := range parsed {
		known := slices.IndexFunc(p.latest, func(old position) bool { return old.origin == next.origin })
		if known >= 0 {
			next.count = max(next.count, p.latest[known].count)
			p.latest = slices.Delete(p.latest, known, known+1)
		} else if len(p.latest) == originsMax {
			p.latest = slices.Delete(p.latest, 0, 1)
		}
		p.latest = append(p.latest, next)
	}
	return nil
}

// Clear stops waiting for earlier writes, for example because their node is gone.
func (p *Positions) Clear() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.latest = nil
}

// String returns the tokens, separated by commas.
func (p *Positions) String() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	tokens := make([]string, len(p.latest))
	for i, each := range p.latest {
		tokens[i] = each.origin + "." + strconv.FormatUint(each.count, 10)
	}
	return strings.Join(tokens, ",")
}

// includes reports whether adding the tokens would wait for no further write.
func (p *Positions) includes(tokens string) bool {
	parsed, _ := parsePositions(tokens)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, next := range parsed {
		if !slices.ContainsFunc(p.latest, func(old position) bool { return old.origin == next.origin && old.count >= next.count }) {
			return false
		}
	}
	return true
}

func parsePositions(tokens string) (parsed []position, err error) {
	if strings.TrimSpace(tokens) == "" {
		return nil, nil
	}
	for _, token := range strings.Split(tokens, ",") {
		match := tokenPattern.FindStringSubmatch(strings.TrimSpace(token))
		if match == nil {
			return nil, fmt.Errorf("verdigris: %q is not a position token of the form ORIGIN.N", token)
		}
		count, _ := strconv.ParseUint(match[2], 10, 64) // 19 digits always fit
		parsed = append(parsed, position{match[1], count})
	}
	return parsed, nil
}
