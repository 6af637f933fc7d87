#!/bin/sh
# Builds etcd 3.6 with the failpoints that its source marks in comments: failpoints.sh FILE
set -eu
servers=$(cd "$(dirname "$0")" && pwd)
module=go.etcd.io/etcd/server/v3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$servers/3.6"
go mod download "$module"
# gofail rewrites the source, and the module cache is read-only.
cp -R "$(go list -m -f '{{.Dir}}' "$module")" "$work/server"
chmod -R u+w "$work/server"
grep -rl --include='*.go' '// gofail: var' "$work/server" | xargs go tool gofail enable
cp go.mod go.sum "$work"
go mod edit -replace "$module=$work/server" "$work/go.mod"
sh "$servers/go.sh" 3.6 build -modfile "$work/go.mod" -o "$1" "$module"
