package records

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Show returns data as it is if a terminal can show it on one line, and otherwise quoted with escapes.
func Show(data []byte) string {
	if data == nil {
		return "<null>"
	}
	text := string(data)
	isPlain := text != "" && utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsGraphic(r) })
	if isPlain {
		return text
	}
	return strconv.QuoteToGraphic(text)
}

// Line is a record for a person to read.
func Line(r *kgo.Record) string {
	line := fmt.Sprintf("%s  partition=%d offset=%d", r.Timestamp.Format("2006-01-02T15:04:05.000Z07:00"), r.Partition, r.Offset)
	if r.Key != nil {
		line += " key=" + Show(r.Key)
	}
	for _, header := range r.Headers {
		line += fmt.Sprintf(" [%s=%s]", Show([]byte(header.Key)), Show(header.Value))
	}
	return line + "  " + Show(r.Value)
}

// document is a record in JSON. Bytes that are not UTF-8 go into the fields for Base64.
type document struct {
	Topic       string          `json:"topic"`
	Partition   int32           `json:"partition"`
	Offset      int64           `json:"offset"`
	Timestamp   time.Time       `json:"timestamp"`
	Key         json.RawMessage `json:"key,omitempty"`
	KeyBase64   []byte          `json:"keyBase64,omitempty"`
	Headers     []header        `json:"headers,omitempty"`
	Value       json.RawMessage `json:"value,omitempty"`
	ValueBase64 []byte          `json:"valueBase64,omitempty"`
}

type header struct {
	Key         string          `json:"key"`
	Value       json.RawMessage `json:"value,omitempty"`
	ValueBase64 []byte          `json:"valueBase64,omitempty"`
}

// JSON is a record as one line, which ParseJSON reads back.
func JSON(r *kgo.Record) (string, error) {
	d := document{Topic: r.Topic, Partition: r.Partition, Offset: r.Offset, Timestamp: r.Timestamp.UTC()}
	d.Key, d.KeyBase64 = encode(r.Key)
	d.Value, d.ValueBase64 = encode(r.Value)
	for _, h := range r.Headers {
		value, binary := encode(h.Value)
		d.Headers = append(d.Headers, header{h.Key, value, binary})
	}
	text, err := json.Marshal(d)
	return EscapeControls(text), err
}

func encode(data []byte) (text json.RawMessage, binary []byte) {
	if data == nil {
		return json.RawMessage("null"), nil
	}
	if !utf8.Valid(data) {
		return nil, data
	}
	text, _ = json.Marshal(string(data)) // a string cannot fail
	return text, nil
}

// EscapeControls escapes the characters that JSON allows in a string, but that a terminal acts on.
func EscapeControls(text []byte) string {
	var escaped strings.Builder
	escaped.Grow(len(text))
	for _, r := range string(text) {
		if r >= unicode.MaxASCII && unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			fmt.Fprintf(&escaped, `\u%04x`, r)
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}

// ParseJSON takes the key, headers and value of a record. A value that is not a string stands for its own JSON text.
func ParseJSON(line []byte) (*kgo.Record, error) {
	if !utf8.Valid(line) {
		return nil, errors.New("it is not UTF-8")
	}
	var d document
	decoder := json.NewDecoder(bytes.NewReader(line))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&d); err != nil {
		return nil, err
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("it has more than one JSON object")
	}
	if d.Value == nil && d.ValueBase64 == nil {
		return nil, errors.New(`it has no value. A tombstone has "value": null`)
	}
	record := &kgo.Record{Key: decode(d.Key, d.KeyBase64), Value: decode(d.Value, d.ValueBase64)}
	for _, h := range d.Headers {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: h.Key, Value: decode(h.Value, h.ValueBase64)})
	}
	return record, nil
}

func decode(text json.RawMessage, binary []byte) []byte {
	if text == nil || string(text) == "null" {
		return binary
	}
	var unquoted string
	if json.Unmarshal(text, &unquoted) != nil {
		return text
	}
	return []byte(unquoted)
}
