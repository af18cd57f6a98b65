package scripts

import "testing"

func TestDoctorNamesCauseAndFix(t *testing.T) {
	for want, change := range map[string]func(machine){
		"end-to-end tests): yes kind":                   func(machine) {},
		"yes, after make has installed nftables":        func(m machine) { m.remove("nft") },
		"no: put JDK 25":                                func(m machine) { m.mock("java", `echo 'version "21.0.1"'`) },
		"no: put Maven 3.10":                            func(m machine) { m.mock("mvn", "echo Apache Maven 3.9.16") },
		"yes, after make has installed libc6-dev":       func(m machine) { m.mock("cc", "exit 1") },
		"no: install Go 1.21":                           func(m machine) { m.mock("go", "echo go version go1.19.8") },
		"no: it needs Linux":                            func(m machine) { m.mock("uname", "echo Darwin arm64") },
		"no: it needs sudo":                             func(m machine) { m.mock("sudo", "exit 1") },
		"no: it needs CAP_SYS_ADMIN":                    func(m machine) { m.write("proc/self/status", "CapBnd:\t00000000a80425fb") },
		"these Debian packages: kcat":                   func(m machine) { m.remove("kcat"); m.write("etc/os-release", "ID=fedora") },
		"run: apt-get install python3-venv python3-pip": func(m machine) { m.remove("sudo"); m.remove("python3") },
		"no: neither Docker nor Podman answers":         func(machine) {},
		"these Debian packages: busybox":                func(m machine) { m.write("etc/os-release", "ID=arch") },
		"no: there is no download of Envoy":             func(m machine) { m.mock("uname", "echo Darwin x86_64") },
		"site: no: put Python 3.15":                     func(m machine) { m.mock("python3", "echo Python 3.14.2") },
	} {
		t.Run(want, func(t *testing.T) {
			m := newMachine(t)
			change(m)
			m.expect("make doctor", want, "exit 0")
		})
	}
}

func TestDoctorChecksTheSitesPython(t *testing.T) {
	m := newMachine(t)
	m.mock("python3", "echo Python 3.9.6")
	m.expect("test/doctor.sh check site", "Python 3.15 or later", "exit 1")
	m.expect("test/doctor.sh check tests", "exit 0")
	m.mock("python3", "echo Python 3.15.0")
	m.expect("test/doctor.sh check site", "exit 0")
}

func TestDoctorWaitsForASlowEngine(t *testing.T) {
	m := newMachine(t)
	m.mock("podman", `[ $1 != version ] || sleep 1.2`)
	m.expect("make doctor", "kind (demo): yes")
	m.expect("DOCTOR_ENGINE_SECONDS=1 make doctor", "neither Docker nor Podman answers")
}

func TestDoctorAsksTheEngineForItsMemory(t *testing.T) {
	for engine, e := range map[string]struct{ format, fix string }{
		"docker": {"{{.MemTotal}}", "Docker Desktop"},
		"podman": {"{{.Host.MemTotal}}", "podman machine set --memory 8192"},
	} {
		m := newMachine(t)
		m.write("proc/meminfo", "MemTotal: 33000000 kB")
		m.mock(engine, `case "$*" in -v) echo Docker ;; 'info --format `+e.format+`') echo $((GIB << 30)) ;; esac`)
		m.expect("GIB=2 test/doctor.sh check kind", engine+" has 2048 MiB", e.fix, "exit 1")
		m.expect("GIB=2 test/doctor.sh engine", engine+" exit 0") // for make demo-down
		m.expect("GIB=4 test/doctor.sh check kind", "Note: "+engine+" has 4096 MiB", e.fix, "exit 0")
		m.expect("echo said; GIB=8 test/doctor.sh check kind", "said exit 0")
	}
}

func TestDoctorChecksInotifyForKind(t *testing.T) {
	const limit, fix = "proc/sys/fs/inotify/max_user_instances", "sudo sysctl fs.inotify.max_user_instances=512"
	m := newMachine(t)
	m.mock("podman", "")
	m.write(limit, "128")
	m.expect("make doctor", fix)
	m.expect("test/doctor.sh check kind", fix, "exit 0")
	m.write(limit, "512")
	m.expect("echo said; test/doctor.sh check kind", "said exit 0")
}

func TestDoctorInstallsOnlyWhatIsMissing(t *testing.T) {
	m := newMachine(t)
	m.remove("nft")
	m.expect("test/doctor.sh install cluster", "hidden on the PATH: nftables", "exit 1")
	m.mock("apt-get", `echo "$@" >&2; cp ~/bin/git ~/bin/nft`)
	m.expect("test/doctor.sh install cluster", "installing with sudo apt-get: nftables", "install nftables exit 0")
}

func TestDoctorRecognizesPodmanNamedDocker(t *testing.T) {
	m := newMachine(t)
	m.mock("docker podman", "echo podman version 5.4.2")
	m.expect("test/doctor.sh engine", "podman exit 0")
	m.mock("docker", "echo Docker version 28.2.2")
	m.expect("test/doctor.sh engine", "docker exit 0")
}

func TestDoctorNamesAForbiddenDockerSocket(t *testing.T) {
	m := newMachine(t)
	m.mock("docker", `[ $1 != -v ] || { echo Docker; exit; }; echo permission denied while trying to connect to the Docker daemon socket >&2; exit 1`)
	m.expect("test/doctor.sh check kind", "sudo usermod -aG docker", "exit 1")
}

func TestDoctorRefusesTheNewestKindOnCgroupV1(t *testing.T) {
	m := newMachine(t)
	m.mock("podman", `[ "$3" != '{{.Host.CgroupsVersion}}' ] || echo $CGROUP`)
	m.expect("CGROUP=v1 KUBERNETES_VERSION=newest test/doctor.sh check kind", "cgroup v1", "exit 1")
	m.expect("CGROUP=v2 KUBERNETES_VERSION=newest test/doctor.sh check kind", "exit 0")
	m.expect("CGROUP=v1 test/doctor.sh check kind", "exit 0")
}
