package main

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"unicode/utf16"
)

func TestMigrateWritesNothingUntilRisksAreAccepted(t *testing.T) {
	const strimzi, values = "internal/migrate/testdata/strimzi/input.yaml", "networkPolicy: {allowExternal: false}"
	for _, test := range []struct{ args, manifests, report string }{
		{strimzi + " -n new", "name: shop\n  namespace: new", "spec.cruiseControl"},
		{strimzi + " -n New", "", "--namespace must"},
		{"- --bitnami-release events --values-key bus", "", "bus is missing"},
		{"- --bitnami-release kafka.prod --accept-risks --full-report", "name: kafka-prod", "is called kafka-prod"},
		{strimzi + " --keep-usernames", "principal: checkout", "keeps its name"},
		{"-", "", "add --bitnami-release"},
		{"- --bitnami-release events", "", "add --accept-risks"},
		{"- --bitnami-release events --accept-risks", "name: events", "networkPolicy"},
	} {
		var manifests, report strings.Builder
		command := newCommand()
		command.SetArgs(strings.Fields("migrate " + test.args))
		command.SetIn(strings.NewReader(values))
		command.SetOut(&manifests)
		command.SetErr(&report)
		err := command.ExecuteContext(t.Context())
		if fails := test.manifests == ""; (err != nil) != fails || (manifests.Len() == 0) != fails ||
			!strings.Contains(manifests.String(), test.manifests) || !strings.Contains(report.String(), test.report) {
			t.Errorf("%s: got %v, and:\n%s%s", test.args, err, &manifests, &report)
		}
	}
}

func TestInterruptEndsMigrateWhileItReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, keyboard := io.Pipe()
		defer keyboard.Close()
		ctx, interrupt := context.WithCancel(t.Context())
		go func() {
			synctest.Wait()
			interrupt()
		}()
		command := newCommand()
		command.SetArgs([]string{"migrate", "-"})
		command.SetIn(in)
		command.SetErr(io.Discard)
		if err := command.ExecuteContext(ctx); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v", err)
		}
	})
}

func TestDiffReadsUTF16(t *testing.T) {
	const text = "\ufeffkind: ConfigMap\r\n---\r\napiVersion: kafka.koperator.dev/v1beta1\r\nkind: KafkaCluster\r\nspec: {paused: yes}\r\n"
	encoded, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(text)))
	got, err := readManifests("-", strings.NewReader(string(encoded)))
	if err != nil || len(got) != 2 || !got[1].isCluster() || string(got[1].Spec) != `{"paused":true}` {
		t.Errorf("got %v, %v", got, err)
	}
}
