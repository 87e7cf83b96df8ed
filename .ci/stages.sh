# shellcheck shell=bash
# What .ci/run and .ci/nightly share. Each defines its stages as functions named `stage_NAME`, lists them in `stages`,
# and calls `main "$@"`.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit

# A test that cannot run for lack of a server or a program fails instead of being skipped.
export CI=true
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT
export VAULT_LIFECYCLE_TOTALS="$scratch/totals"
failed_steps=()

export newest_servers=openbao-2.7.2,vault-2.0.1
export previous_servers=openbao-2.6.2,vault-1.21.4

# Runs a command and records whether it failed. Later steps run either way.
step() {
  local start=$SECONDS
  echo "== $*"
  "$@" || { failed_steps+=("$*"); echo "== FAILED: $*"; }
  echo "== $((SECONDS - start)) s: $*"
}

# `on SERVERS COMMAND...` runs a command against these real servers.
on() {
  VAULT_LIFECYCLE_SERVERS=$1 "${@:2}"
}

# For programs that start real servers outside vitest: an election can time out on a busy machine.
retry_once() {
  "$@" && return
  echo "== retrying: $*"
  "$@"
}

# Installs the programs that tests use: databases, proxies, a browser, and tools that read what the package writes.
install_programs() {
  local packages=(age chromium fonts-liberation gnupg haproxy jq libwrap0 logrotate nginx-light openssh-client openssl
    mariadb-client-core mariadb-server-core pgbouncer poppler-utils postgresql tinyproxy-bin zbar-tools)
  install_packages "${packages[@]}" && unpack prometheus promtool && unpack openssh-server sshd
}

install_packages() {
  dpkg -s "$@" >/dev/null 2>&1 && return
  apt-get update -qq && apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# `unpack PACKAGE PROGRAM` puts a program on the PATH without installing its package, which would start a server.
unpack() {
  command -v "$2" >/dev/null && return
  apt-get update -qq && (cd "$scratch" && apt-get download -qq "$1" && dpkg-deb --extract "$1"_*.deb "$1") || return
  PATH="$PATH:$scratch/$1/usr/bin:$scratch/$1/usr/sbin"
  command -v "$2"
}

# Runs the stages that are named, or else all of them. The last line is `N passed, N failed`.
main() {
  local stage start times=()
  for stage; do
    declare -F "stage_$stage" >/dev/null && continue
    # shellcheck disable=SC2154 # The calling script sets it.
    echo "unknown stage '$stage'; the stages are: ${stages[*]}" >&2
    exit 2
  done
  (($#)) || set -- "${stages[@]}"

  # The stages that need the build run it themselves.
  step npm ci --ignore-scripts
  step install_programs
  times+=("setup: $SECONDS s")
  for stage; do
    start=$SECONDS
    echo "==== stage $stage"
    "stage_$stage"
    times+=("$stage: $((SECONDS - start)) s")
  done
  printf '%s\n' "${times[@]}" "total: $SECONDS s"
  touch "$VAULT_LIFECYCLE_TOTALS"
  node .ci/summary.mjs "$VAULT_LIFECYCLE_TOTALS" ${failed_steps[@]+"${failed_steps[@]}"}
}
