#!/usr/bin/env bash
# Publishes the files in dist/ (npm run package) as a GitHub release: scripts/release/publish.sh v1.2.3 [--dry-run]
# The tag must match the version in package.json and a section of CHANGELOG.md, and `npm run release` must have
# recorded that version in test/released.
# --dry-run runs all checks without publishing. --notes prints the changelog section and checks nothing else.
set -euo pipefail
cd "$(dirname "$0")/../.."

fail() {
  echo "release: $*" >&2
  exit 2
}
tag=${1:?the tag is missing, such as v1.2.3}
version=$(node -p 'require("./package.json").version')
[ "$tag" = "v$version" ] || fail "the tag is $tag, but package.json has version $version"

# The heading is ## 1.2.3 or ## [1.2.3], optionally followed by a date.
notes=$(awk -v version="$version" '$1 == "##" { gsub(/[][]/, "", $2); inside = $2 == version; next } inside' CHANGELOG.md)
[ -n "$notes" ] || fail "CHANGELOG.md has no section $version"
if [ "${2:-}" = --notes ]; then
  echo "$notes"
  exit
fi

[ -f "test/released/$version/contract.json" ] || fail "test/released has no record of $version: npm run release makes it"

cd dist
[ -f SHA256SUMS ] || fail "dist/SHA256SUMS is missing: npm run package makes it"
sha256sum --check --strict --quiet SHA256SUMS >&2 || fail "the files in dist/ are not those of SHA256SUMS"
mapfile -t files < <(cut -c 67- SHA256SUMS)
if [ "${2:-}" = --dry-run ]; then
  printf '%s\n' "etcdoc $version" "$notes" "${files[@]}" SHA256SUMS
else
  gh release create "$tag" --verify-tag --title "etcdoc $version" --notes "$notes" "${files[@]}" SHA256SUMS
fi
