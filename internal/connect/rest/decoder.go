package rest

import (
	"encoding/json"
	"io"
)

// decoder reads JSON token by token, within a budget.
type decoder struct {
	json   *json.Decoder
	in     *boundedReader
	budget budget
	tokens int
	kept   int
}

func newDecoder(body io.Reader, b budget) *decoder {
	in := &boundedReader{Reader: body, err: exceeds("has a text of more than %d KiB", b.longestText>>10)}
	return &decoder{json: json.NewDecoder(in), in: in, budget: b}
}

func (d *decoder) token() (json.Token, error) {
	d.tokens++
	if d.tokens > maxTokens {
		return nil, exceeds("has more than %d values", maxTokens)
	}
	d.in.left = d.budget.longestText
	return d.json.Token()
}

// keep counts a text that outlives the decoding, with an estimate for the map entry or slice element that holds it.
func (d *decoder) keep(text string) error {
	const overhead = 48
	d.kept += len(text) + overhead
	if d.kept > d.budget.kept {
		return exceeds("has more than %d KiB of properties and messages", d.budget.kept>>10)
	}
	return nil
}

// peekText reads a string that is not kept. null is the empty string.
func (d *decoder) peekText() (string, error) {
	token, err := d.token()
	text, isText := token.(string)
	if err == nil && token != nil && !isText {
		return "", errUnreadable
	}
	return text, err
}

func (d *decoder) text(into *string) (err error) {
	*into, err = d.peekText()
	if err != nil {
		return err
	}
	return d.keep(*into)
}

func (d *decoder) number(into *int) error {
	token, err := d.token()
	value, isNumber := token.(float64)
	if err == nil && !isNumber {
		return errUnreadable
	}
	*into = int(value)
	return err
}

// fields has the reader of each field of an object that is wanted.
type fields map[string]func() error

// object skips the fields that are not wanted.
func (d *decoder) object(wanted fields) error {
	return d.entries(func(key string) error {
		if read, isWanted := wanted[key]; isWanted {
			return read()
		}
		return d.skip()
	})
}

func (d *decoder) entries(read func(key string) error) error {
	return d.within('{', func() error {
		key, err := d.peekText()
		if err != nil {
			return err
		}
		return read(key)
	})
}

func (d *decoder) array(read func() error) error { return d.within('[', read) }

// within reads each element of an object or array. null has none.
func (d *decoder) within(opening json.Delim, read func() error) error {
	token, err := d.token()
	if err != nil || token == nil {
		return err
	}
	if token != opening {
		return errUnreadable
	}
	for d.json.More() {
		if err := read(); err != nil {
			return err
		}
	}
	if d.in.left < 0 { // More hides its error
		return d.in.err
	}
	_, err = d.token()
	return err
}

func (d *decoder) skip() error {
	for depth := 0; depth <= maxDepth; {
		token, err := d.token()
		switch token {
		case json.Delim('{'), json.Delim('['):
			depth++
		case json.Delim('}'), json.Delim(']'):
			depth--
		}
		if err != nil || depth <= 0 {
			return err
		}
	}
	return exceeds("is nested more than %d levels deep", maxDepth)
}
