package statuspage

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// LoadTable is each broker's load before and after an operation.
type LoadTable struct {
	Operation *v1beta1.CruiseControlOperation
	Columns   []string
	Rows      []loadRow
}

type loadRow struct {
	Broker int32
	Cells  []loadCell
}

// loadCell has the largest value of its column, to which bars are scaled.
type loadCell struct {
	Before, After, Largest int64
	Text                   string
}

var loadColumns = []struct {
	name   string
	value  func(v1beta1.BrokerLoad) int64
	format func(int64) string
}{
	{"Data", func(l v1beta1.BrokerLoad) int64 { return l.Bytes }, ByteSize},
	{"Replicas", func(l v1beta1.BrokerLoad) int64 { return int64(l.Replicas) }, decimal},
	{"Leaders", func(l v1beta1.BrokerLoad) int64 { return int64(l.Leaders) }, decimal},
	{"Traffic in", func(l v1beta1.BrokerLoad) int64 { return l.BytesInPerSecond }, byteRate},
	{"Traffic out", func(l v1beta1.BrokerLoad) int64 { return l.BytesOutPerSecond }, byteRate},
}

func decimal(n int64) string      { return strconv.FormatInt(n, 10) }
func byteRate(bytes int64) string { return ByteSize(bytes) + "/s" }

// LoadsOf leaves out columns of zeros, such as traffic that has not been measured yet.
func LoadsOf(op *v1beta1.CruiseControlOperation) LoadTable {
	if op.Status.Proposal == nil {
		return LoadTable{}
	}
	brokers := op.Status.Proposal.Brokers
	table := LoadTable{Operation: op, Rows: make([]loadRow, len(brokers))}
	for _, column := range loadColumns {
		var largest int64
		for _, b := range brokers {
			largest = max(largest, column.value(b.Before), column.value(b.After))
		}
		if largest == 0 {
			continue
		}
		table.Columns = append(table.Columns, column.name)
		for i, b := range brokers {
			before, after := column.value(b.Before), column.value(b.After)
			text := strings.Join(slices.Compact([]string{column.format(before), column.format(after)}), " → ")
			table.Rows[i] = loadRow{b.ID, append(table.Rows[i].Cells, loadCell{before, after, largest, text})}
		}
	}
	return table
}

// String formats the table for a terminal. It is empty if there are no columns.
func (t LoadTable) String() string {
	if len(t.Columns) == 0 {
		return ""
	}
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "BROKER\t"+strings.ToUpper(strings.Join(t.Columns, "\t")))
	for _, row := range t.Rows {
		fmt.Fprint(w, row.Broker)
		for _, cell := range row.Cells {
			fmt.Fprint(w, "\t", cell.Text)
		}
		fmt.Fprintln(w)
	}
	_ = w.Flush() // a strings.Builder does not fail
	return text.String()
}

// Loads are those of the first listed operation that has any, and has not been given up.
func (v *clusterView) Loads() *LoadTable {
	for _, op := range v.Operations.Items {
		isGivenUp := op.Status.Phase == v1beta1.OperationFailed || op.Status.Phase == v1beta1.OperationCancelled
		if table := LoadsOf(op); len(table.Columns) > 0 && !isGivenUp {
			return &table
		}
	}
	return nil
}
