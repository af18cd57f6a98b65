package scripts

import "testing"

func TestDoctorNamesCauseAndFix(t *testing.T) {
	for want, change := range map[string]func(machine){
		"end-to-end tests): yes kind":                        func(machine) {},
		"yes, after make has installed nftables":             func(m machine) { m.remove("nft") },
		"yes, after make has installed default-jdk-headless": func(m machine) { m.mock("java", `echo 'version "11.0.2"'`) },
		"no: install Go 1.21":                                func(m machine) { m.mock("go", "echo go version go1.19.8") },
		"no: it needs Linux":                                 func(m machine) { m.mock("uname", "echo Darwin arm64") },
		"no: it needs sudo":                                  func(m machine) { m.mock("sudo", "exit 1") },
		"no: it needs CAP_SYS_ADMIN":                         func(m machine) { m.write("proc/self/status", "CapBnd:\t00000000a80425fb") },
		"these Debian packages: maven":                       func(m machine) { m.remove("mvn"); m.write("etc/os-release", "ID=fedora") },
		"run: apt-get install python3-venv python3-pip":      func(m machine) { m.remove("sudo"); m.remove("python3") },
		"no: neither Docker nor Podman answers":              func(m machine) { m.mock("docker", "sleep 5") },
	} {
		t.Run(want, func(t *testing.T) {
			m := newMachine(t)
			change(m)
			m.expect("make doctor", want, "exit 0")
		})
	}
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
