package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The official image has Kafka's tools outside its PATH, and every listener of the manual's cluster requires a client's configuration.
func TestKafkaToolsRunInTheOfficialImage(t *testing.T) {
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("found no page: %v", err)
	}
	block, call := regexp.MustCompile("(?s)```.*?```"), regexp.MustCompile(`[\w/]*kafka-[a-z-]+\.sh .*`)
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, commands := range block.FindAllString(strings.ReplaceAll(string(text), "\\\n", ""), -1) {
			isOnWorkstation := strings.Contains(commands, "kubectl port-forward")
			for _, command := range call.FindAllString(commands, -1) {
				if !isOnWorkstation && !strings.HasPrefix(command, "/opt/kafka/bin/") {
					t.Errorf("%s: use the full path: %s", page, command)
				}
				if !strings.Contains(command, "--command-config") {
					t.Errorf("%s: add --command-config: %s", page, command)
				}
			}
		}
	}
}
