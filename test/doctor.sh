#!/usr/bin/env bash
# Checks this machine before anything compiles. It must work with the Bash 3.2 of macOS.
#
#   doctor.sh                 report on everything
#   doctor.sh check WHAT      fail, with the reason, if WHAT cannot run here: tests, site, cluster or kind
#   doctor.sh install WHAT    check, and install the missing packages
#   doctor.sh demo            print where the demo should run: local or kind
#   doctor.sh engine          print the container engine that is running
#   doctor.sh engine-of NAME  print the container engine that has the nodes of a kind cluster
#   doctor.sh silent-engines  name the installed engines that cannot be asked for such nodes
set -u

# Tests describe other machines with a root directory of their own.
root=${DOCTOR_ROOT:-}
PATH=$PATH:$root/usr/sbin:$root/sbin
engine_timeout=${DOCTOR_ENGINE_SECONDS:-15}
# What `check kind` has found.
engine= engine_mib=
# The demo fails below the first. Machines with 8 GiB report a little more than the second.
least_mib=3072 enough_mib=6800

has() { command -v "$1" > /dev/null; }
has_module() { python3 -c "import $1" 2> /dev/null; }
has_jdk() { has javac && [[ $(java -version 2>&1) =~ version\ \"([0-9]+) ]] && ((BASH_REMATCH[1] >= 25)); }
has_maven() { [[ $(mvn --version 2>&1) =~ Maven\ ([0-9]+)\.([0-9]+) ]] && ((BASH_REMATCH[1] * 100 + BASH_REMATCH[2] >= 310)); }
# From 1.21, Go downloads the toolchain that the project names.
has_go() { [[ $(cd / && GOTOOLCHAIN=local go version 2>&1) =~ go1\.([0-9]+) ]] && ((BASH_REMATCH[1] >= 21)); }
has_site_python() { [[ $(python3 -V 2>&1) =~ Python\ 3\.([0-9]+) ]] && ((BASH_REMATCH[1] >= 15)); }
has_envoy() { [ -n "${ENVOY_BIN:-}" ] || [[ $(uname -sm) =~ ^(Linux\ (x86_64|aarch64)|Darwin\ arm64)$ ]]; }
is_root() { [ "$(id -u)" = 0 ]; }
can_be_root() { is_root || { has sudo && { id -Gn | grep -qwE 'sudo|wheel|admin' || sudo -n true 2> /dev/null; }; }; }
uses_apt() { grep -qsE '^ID(_LIKE)?=.*(debian|ubuntu)' "$root/etc/os-release"; }

# A container lacks CAP_SYS_ADMIN, bit 21, unless it is privileged.
can_mount() {
  [[ $(grep -s CapBnd "$root/proc/self/status") =~ ([0-9a-f]{16}) ]] && ((0x${BASH_REMATCH[1]} >> 21 & 1))
}

# Prints a command's first line. An engine that is still starting does not answer, and macOS has no timeout command.
ask() {
  local answer
  read -r -t "$engine_timeout" answer < <(exec 2> /dev/null; "$@") && echo "$answer"
}

status_of() { "$@" > /dev/null; echo $?; }
output_of() { "$@" 2>&1; }

# Podman can be installed as docker, but kind must know which of them it drives.
installed_engines() {
  if has docker && [[ $(docker -v 2> /dev/null) = Docker* ]]; then echo docker; fi
  if has podman; then echo podman; fi
}

answers() { [ "$(ask status_of "$1" version)" = 0 ]; }
has_nodes() { [ -n "$(ask "$1" ps --all --quiet --filter "label=io.x-k8s.kind.cluster=$2")" ]; }

# engine_that CHECK [ARGUMENT] prints the first engine that passes the check.
engine_that() {
  local name
  for name in $(installed_engines); do
    if "$1" $name "${2:-}"; then echo $name; return; fi
  done
  return 1
}

engine() { engine_that answers; }

silent_engines() {
  local name
  for name in $(installed_engines); do
    answers $name || echo "Note: $name does not answer. If the demo has run on kind, repeat this command once it does."
  done
}

why_no_engine() {
  if has docker && [[ $(ask output_of docker ps) = *'permission denied'* ]]; then
    echo "you may not use Docker's socket; run \`sudo usermod -aG docker $(id -un)\`, and log in again"
  else
    echo 'neither Docker nor Podman answers; install or start one'
  fi
}

has_cgroup_v1() {
  local field=.CgroupVersion
  [ "$engine" = docker ] || field=.Host.CgroupsVersion
  [[ $(ask "$engine" info --format "{{$field}}") =~ ^v?1$ ]]
}

# On macOS, and with Docker Desktop, containers run in a virtual machine that has less memory than the host.
engine_mib() {
  local field=.MemTotal
  [ "$engine" = docker ] || field=.Host.MemTotal
  [[ $(ask "$engine" info --format "{{$field}}") =~ ^[1-9][0-9]*$ ]] && echo $((BASH_REMATCH[0] >> 20))
}

engine_is_below() { [ -n "$engine_mib" ] && ((engine_mib < $1)); }

too_little_memory() {
  local fix="raise the memory limit of its virtual machine, in Docker Desktop under Settings, Resources"
  [ "$engine" = docker ] || fix='run `podman machine stop; podman machine set --memory 8192; podman machine start`'
  echo "$engine has $engine_mib MiB of memory, and the demo needs about 8 GiB; $fix"
}

check_kind() {
  engine=$(engine) || { reason=$(why_no_engine); return; }
  if [ "${KUBERNETES_VERSION:-}" = newest ] && has_cgroup_v1; then
    reason="$engine uses cgroup v1, which the newest Kubernetes refuses; leave KUBERNETES_VERSION unset"
    return
  fi
  engine_mib=$(engine_mib)
  ! engine_is_below $least_mib || reason=$(too_little_memory)
}

# Prints the Debian names of the missing packages.
missing() {
  local pair commands=
  case $1 in
    tests)
      commands='git:git cc:build-essential'
      # With apt, the tests download it.
      if [ "$(uname)" = Linux ] && ! uses_apt; then commands+=' busybox:busybox'; fi
      has_module ensurepip || printf ' python3-venv'
      ;;
    site) has_module ensurepip || printf ' python3-venv' ;;
    cluster)
      commands='apt-get:apt dpkg-deb:dpkg runc:runc nft:nftables iptables:iptables ipset:ipset losetup:mount findmnt:util-linux
        mkfs.xfs:xfsprogs kcat:kcat'
      has "$root/usr/lib/cni/ptp" || has "$root/opt/cni/bin/ptp" || has "$root/usr/libexec/cni/ptp" || printf ' containernetworking-plugins'
      ;;
  esac
  has_module pip || printf ' python3-pip'
  # Go turns cgo on wherever it finds a C compiler, and then needs the headers too.
  if has cc && ! cc -E -x c - <<< '#include <stdlib.h>' > /dev/null 2>&1; then printf ' libc6-dev'; fi
  for pair in $commands; do has "${pair%:*}" || printf ' %s' "${pair#*:}"; done
}

# Sets packages, and fails with a reason if installing them is impossible or not enough.
check() {
  packages= reason=
  if ! has_go; then
    reason='install Go 1.21 or later from https://go.dev/dl'
  elif [ "$1" = kind ]; then
    check_kind
  elif [ "$1" = tests ] && ! has_envoy; then
    reason='there is no download of Envoy for this platform; set ENVOY_BIN to your own'
  elif [ "$1" = site ] && ! has_site_python; then
    reason='put Python 3.15 or later on the PATH as python3'
  elif [ "$1" = cluster ] && ! [[ $(uname -sm) =~ ^Linux\ (x86_64|aarch64)$ ]]; then
    reason='it needs Linux on amd64 or arm64'
  elif [ "$1" = cluster ] && ! can_be_root; then
    reason='it needs sudo or root'
  elif [ "$1" = cluster ] && ! can_mount; then
    reason='it needs CAP_SYS_ADMIN; use a virtual machine or a privileged container'
  elif [ "$1" = cluster ] && ! has_jdk; then
    reason='put JDK 25 or later on the PATH, for example from https://adoptium.net'
  elif [ "$1" = cluster ] && ! has_maven; then
    reason='put Maven 3.10 or later on the PATH, from https://maven.apache.org/download.cgi'
  elif packages=$(missing "$1"); [ -z "$packages" ]; then
    return
  elif ! uses_apt; then
    reason="install the equivalents of these Debian packages:$packages"
  elif ! can_be_root; then
    reason="ask an administrator to run: apt-get install$packages"
  fi
  [ -z "$reason" ]
}

title() {
  case $1 in
    tests) echo 'Unit and API server tests' ;;
    site) echo 'Documentation site' ;;
    cluster) echo 'Local Kubernetes (demo, end-to-end tests)' ;;
    kind) echo 'kind (demo)' ;;
  esac
}

require() { check "$1" || { echo "$(title "$1"): cannot run here: $reason." >&2; return 1; }; }

install() {
  require "$1" || return
  [ -n "$packages" ] || return 0
  local sudo=
  is_root || sudo=sudo
  echo "$(title "$1"): installing with ${sudo:+sudo }apt-get:$packages"
  # One unreachable source fails the update, but need not fail the installation.
  $sudo apt-get -qq update
  $sudo env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 --yes --no-install-recommends install $packages > /dev/null || return
  packages=$(missing "$1")
  [ -z "$packages" ] || { echo "Installed, but hidden on the PATH:$packages." >&2; return 1; }
}

demo() {
  # Root gains nothing from kind, which shows less.
  if is_root && check cluster; then echo local
  elif check kind; then echo kind
  elif require cluster; then echo local
  else require kind && echo kind
  fi
}

describe() {
  if ! check "$1"; then echo "$(title "$1"): no: $reason"
  else echo "$(title "$1"): yes${packages:+, after make has installed$packages}"
  fi
}

advise_on_kind() {
  [ -n "$engine" ] || return 0
  if engine_is_below $enough_mib && ! engine_is_below $least_mib; then echo "Note: $(too_little_memory)."; fi
  # The four nodes share this limit, and a kubelet that gets no instance exits.
  if [[ $(cat "$root/proc/sys/fs/inotify/max_user_instances" 2> /dev/null) =~ ^[0-9]+$ ]] && ((BASH_REMATCH[0] < 512)); then
    echo "Note: kind's nodes can fail with \"too many open files\". Run: sudo sysctl fs.inotify.max_user_instances=512"
  fi
}

advise() {
  if [[ $(grep -s MemTotal "$root/proc/meminfo") =~ ([0-9]+) ]] && ((BASH_REMATCH[1] >> 10 < enough_mib)); then
    echo 'Note: the demo and the tests need about 8 GiB of memory.'
  fi
  if [ "$(uname -sm)" = 'Linux x86_64' ] && ! has micromamba; then
    echo 'Note: with micromamba (https://mamba.readthedocs.io), the local Kubernetes is downloaded instead of built, which saves up to 25 minutes.'
  fi
}

case ${1:-report} in
  report)
    for what in ${2:-tests site cluster kind}; do describe "$what"; done
    advise
    advise_on_kind
    ;;
  check) require "$2" && advise_on_kind >&2 ;;
  install | demo | engine) "$@" ;;
  engine-of) engine_that has_nodes "$2" ;;
  silent-engines) silent_engines ;;
  *) echo "doctor.sh: unknown command $1" >&2; exit 2 ;;
esac
