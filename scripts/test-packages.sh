#!/usr/bin/env bash
# Installs the missing Debian packages for `npm test`, or with the argument "all" for `npm run test:all`.
# Without root, it only lists them. It never fails, because each test reports its own missing program.
set -uo pipefail

missing=()
need() { command -v "$1" >/dev/null 2>&1 || missing+=("$2"); }
need etcd etcd-server
need etcdctl etcd-client
need strace strace
need xz xz-utils
need bzip2 bzip2
need zstd zstd
need lz4 lz4
need zip zip
need jq jq
if [ "${1:-}" = all ]; then
  need tmux tmux
  need curl curl
  need openssl openssl
  need ip iproute2
  need pgrep procps
  need promtool prometheus
  need buildah buildah
  need podman podman
  need runc runc
  need systemd-analyze systemd
  need systemd-nspawn systemd-container
  need prometheus-alertmanager prometheus-alertmanager
  need rpmbuild rpm
  need man man-db
  need mandoc mandoc
  need zsh zsh
  need fish fish
  [ -e /usr/share/bash-completion/bash_completion ] || missing+=(bash-completion)
fi
if [ ${#missing[@]} -gt 0 ]; then
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
    export DEBIAN_FRONTEND=noninteractive
    # The tests start their own servers, so the packaged services must not start on install.
    start_policy=/usr/sbin/policy-rc.d
    if [ ! -e "$start_policy" ]; then
      printf '#!/bin/sh\nexit 101\n' >"$start_policy" && chmod +x "$start_policy"
      trap 'rm -f "$start_policy"' EXIT
    fi
    apt-get update && apt-get install -y --no-install-recommends "${missing[@]}" || echo "could not install: ${missing[*]}" >&2
  else
    echo "missing, and not root: ${missing[*]}" >&2
  fi
fi
