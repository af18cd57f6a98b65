package scripts

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestSlowCommandReportsProgress(t *testing.T) {
	m := newMachine(t)
	m.mock("slow", `for i in 1 2 3 4 5 6 7 8 9; do [ -s ~/log ] || sleep 1; done`)
	m.write("bash-3.2", `read() { builtin read "$@" || return 1; }`)
	m.expect("BASH_ENV=~/bash-3.2 PROGRESS_SECONDS=1 test/progress.sh waiting slow 2> ~/log; cat ~/log", "waiting: 0:")
}

func TestMakeTestNamesWhatItLeavesOut(t *testing.T) {
	m := newMachine(t)
	m.expect("make test MAKE=echo CI=true", "verify-api", "test-race", "directory test-demo", "directory test-smoke", "exit 0")
	m.expect("make test MAKE=false", "exit 2")
	m.remove("sudo")
	m.expect("make test MAKE=echo", "test-unit", "NOT TESTED: test-demo test-smoke.", "needs sudo or root. exit 0")
	m.expect("make test MAKE=echo CI=true", "no test may be left out", "exit 2")
}

func TestLongTestsContinueAndResume(t *testing.T) {
	m := newMachine(t)
	const full = "make test-full BIN=$HOME MAKE=part PART='unit race kafka'"
	m.mock("part", `[ $2 != full-race ]`)
	m.expect(full, "unit passed", "race FAILED", "kafka passed", "RESUME=1", "exit 2")
	m.mock("part", `[ $2 = full-race ]`)
	m.expect(full+" RESUME=1", "unit passed", "race passed", "kafka passed", "exit 0")
	m.expect(full, "unit FAILED", "exit 2")
	m.mock("part", `kill $PPID`)
	m.expect(full, "unit interrupted race not run", "exit 2")
	m.expect(full+" PART=typo", "no part typo", "exit 2")
}

func TestTiersHaveTheirParts(t *testing.T) {
	m := newMachine(t)
	m.mock("part", `echo "    --- PASS: TestA/Cluster/Story (61.50s)"`)
	m.expect("make test-release BIN=$HOME MAKE=part; cat $HOME/test-full/nodes.times", "CPU", "nodes passed", "installation passed", "PASS 61s TestA/Cluster/Story")
	m.expect("make test-nightly PART=list", "unit Stories run", "chaos Ten kinds", "exit 0")
	m.expect("make test-full PART=list", "nodes Evictions", "unit Stories run", "exit 0")
	m.expect("make full-fleet MAKE=echo STORY=TestFleet/RollsInFewSteps", `-test.run "^TestFleet$$/^Cluster$$/^RollsInFewSteps$$"`)
}

func TestReleasedPartsStillExist(t *testing.T) {
	const released = "unit race security kafka cert-manager kubernetes platforms local-cluster e2e busy relief rebalancing pace tiered-storage " +
		"orders topics outside node-ports gateway rotation cruise-control reboots outages monitoring alerts lifecycle full-volumes brake model " +
		"fleet hardening connect migration adoption first-format quorum-loss mishaps chaos recovery quick-start helm olm upgrade addresses"
	m, rules := newMachine(t), read(t, repository+"/test/long.mk")
	m.mock("part", "")
	m.expect("make test-full BIN=$HOME MAKE=part PART='"+released+"'", "exit 0")
	for part := range strings.FieldsSeq(released) {
		if !regexp.MustCompile(`(?m)^(full-\S+ )?full-` + part + `[: ]`).MatchString(rules) {
			t.Errorf("part %s has no rule", part)
		}
	}
}

func TestLongTestsShareACluster(t *testing.T) {
	m := newMachine(t)
	m.mock("part", `echo $2 $3 >> $HOME/calls; [ $2 != full-pace ]`)
	run := func(arguments, want string) {
		m.expect("make test-full BIN=$HOME/bin MAKE=part "+arguments+"; echo calls:; cat $HOME/calls; rm $HOME/calls", "calls: "+want+" exit")
	}
	m.mock("cluster", `[ $3 = down ] && echo down >> $HOME/calls`)
	run("PART='busy pace relief unit brake'",
		"full-busy KEEP=1 full-pace KEEP=1 down full-relief KEEP=1 down full-unit KEEP= full-brake KEEP=1 down")
	run("PART=pace KEEP=1", "full-pace KEEP=1")
	m.mock("cluster", `[ $3 = status ] || echo down >> $HOME/calls`) // it was already running
	run("PART=pace", "full-pace KEEP=1")
}

// A test behind a build tag runs only if a target names it.
func TestEveryTaggedTestHasATarget(t *testing.T) {
	makefiles := read(t, repository+"/Makefile") + read(t, repository+"/test/long.mk")
	patterns := []string{"TestMain$"}
	for _, match := range regexp.MustCompile(`(-run )?(Test[A-Z][\w.*]*)(\(?)`).FindAllStringSubmatch(makefiles, -1) {
		if isPrefix := match[1]+match[3] != ""; !isPrefix {
			match[2] += "$"
		}
		patterns = append(patterns, match[2])
	}
	named := regexp.MustCompile("^(" + strings.Join(patterns, "|") + ")")
	tagged, test := regexp.MustCompile(`^//go:build (e2e|full)`), regexp.MustCompile(`(?m)^func (Test\w+)`)
	err := filepath.WalkDir(repository, func(file string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && (entry.Name() == "bin" || entry.Name() == ".git") {
			return fs.SkipDir
		}
		if !strings.HasSuffix(file, "_test.go") || !tagged.MatchString(read(t, file)) {
			return err
		}
		for _, match := range test.FindAllStringSubmatch(read(t, file), -1) {
			if !named.MatchString(match[1]) {
				t.Errorf("no target runs %s of %s: add it to a part in test/long.mk", match[1], file)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
