#!/usr/bin/env bash
# Checks this machine before anything compiles. It must work with the Bash 3.2 of macOS.
#
#   doctor.sh               report on everything
#   doctor.sh check WHAT    fail, with the reason, if WHAT cannot run here: tests, cluster or kind
#   doctor.sh install WHAT  check, and install the missing packages
#   doctor.sh demo          print where the demo should run: local or kind
#   doctor.sh engine        print the container engine that is running
set -u

# Tests describe other machines with a root directory of their own.
root=${DOCTOR_ROOT:-}
PATH=$PATH:$root/usr/sbin:$root/sbin
engine_timeout=15

has() { command -v "$1" > /dev/null; }
has_module() { python3 -c "import $1" 2> /dev/null; }
has_jdk() { has javac && [[ $(java -version 2>&1) =~ version\ \"([0-9]+) ]] && ((BASH_REMATCH[1] >= 17)); }
# From 1.21, Go downloads the toolchain that the project names.
has_go() { [[ $(cd / && GOTOOLCHAIN=local go version 2>&1) =~ go1\.([0-9]+) ]] && ((BASH_REMATCH[1] >= 21)); }
is_root() { [ "$(id -u)" = 0 ]; }
can_be_root() { is_root || { has sudo && { id -Gn | grep -qwE 'sudo|wheel|admin' || sudo -n true 2> /dev/null; }; }; }
uses_apt() { grep -qsE '^ID(_LIKE)?=.*(debian|ubuntu)' "$root/etc/os-release"; }

# A container lacks CAP_SYS_ADMIN, bit 21, unless it is privileged.
can_mount() {
  [[ $(grep -s CapBnd "$root/proc/self/status") =~ ([0-9a-f]{16}) ]] && ((0x${BASH_REMATCH[1]} >> 21 & 1))
}

engine() {
  local name status
  for name in docker podman; do
    has $name || continue
    # An engine that is still starting does not answer, and macOS has no timeout command.
    read -r -t $engine_timeout status < <(exec 2> /dev/null; $name version > /dev/null; echo $?) || continue
    [ "$status" = 0 ] || continue
    # Podman can be installed as docker, but kind must know which of them it drives.
    if [ $name = podman ] || [[ $(docker -v 2> /dev/null) = Docker* ]]; then echo $name; return; fi
  done
  return 1
}

# Prints the Debian names of the missing packages.
missing() {
  local pair commands=
  case $1 in
    kind) return ;;
    tests)
      commands='git:git cc:build-essential'
      has_module ensurepip || printf ' python3-venv'
      ;;
    cluster)
      commands='apt-get:apt dpkg-deb:dpkg runc:runc nft:nftables iptables:iptables ipset:ipset losetup:mount findmnt:util-linux
        mkfs.xfs:xfsprogs kcat:kcat mvn:maven'
      has_jdk || printf ' default-jdk-headless'
      has "$root/usr/lib/cni/ptp" || has "$root/opt/cni/bin/ptp" || has "$root/usr/libexec/cni/ptp" || printf ' containernetworking-plugins'
      ;;
  esac
  has_module pip || printf ' python3-pip'
  for pair in $commands; do has "${pair%:*}" || printf ' %s' "${pair#*:}"; done
}

# Sets packages, and fails with a reason if installing them is impossible or not enough.
check() {
  packages= reason=
  if ! has_go; then
    reason='install Go 1.21 or later from https://go.dev/dl'
  elif [ "$1" = kind ]; then
    engine > /dev/null || reason='neither Docker nor Podman answers; install or start one'
  elif [ "$1" = cluster ] && ! [[ $(uname -sm) =~ ^Linux\ (x86_64|aarch64)$ ]]; then
    reason='it needs Linux on amd64 or arm64'
  elif [ "$1" = cluster ] && ! can_be_root; then
    reason='it needs sudo or root'
  elif [ "$1" = cluster ] && ! can_mount; then
    reason='it needs CAP_SYS_ADMIN; use a virtual machine or a privileged container'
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
  $sudo env DEBIAN_FRONTEND=noninteractive apt-get -qq --yes --no-install-recommends install $packages > /dev/null || return
  packages=$(missing "$1")
  [ -z "$packages" ] || { echo "Installed, but too old or hidden on the PATH:$packages. Java must be 17 or later." >&2; return 1; }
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

advise() {
  if [[ $(grep -s MemTotal "$root/proc/meminfo") =~ ([0-9]+) ]] && ((BASH_REMATCH[1] < 7000000)); then
    echo 'Note: the demo and the tests need about 8 GiB of memory.'
  fi
  if [ "$(uname -sm)" = 'Linux x86_64' ] && ! has micromamba; then
    echo 'Note: with micromamba (https://mamba.readthedocs.io), the local Kubernetes is downloaded instead of built, which saves ten minutes.'
  fi
}

case ${1:-report} in
  report)
    engine_timeout=1
    for what in ${2:-tests cluster kind}; do describe "$what"; done
    advise
    ;;
  check) require "$2" ;;
  install | demo | engine) "$@" ;;
  *) echo "doctor.sh: unknown command $1" >&2; exit 2 ;;
esac
