#!/bin/sh
# Runs a Go command for one etcd release with the lab's compiler flags: go.sh RELEASE COMMAND [ARGUMENTS]
set -eu
cd "$(dirname "$0")/$1"
command=$2
shift 2
# Debug information, inlining (-l) and the compiler's garbage collection are a large part of the build time. The
# standard library keeps inlining, so that the runtime and TLS stay fast. Each package gets one thread (-c).
export GOGC=800 CGO_ENABLED=0
exec go "$command" -gcflags='all=-dwarf=false -c=1 -l' -gcflags='std=-dwarf=false -c=1' -ldflags='-s -w' "$@"
