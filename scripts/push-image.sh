#!/usr/bin/env bash
# Pushes a multi-arch image: scripts/push-image.sh ghcr.io/OWNER/etcdoc:1.2.3 [buildah build FLAGS]
# Uses the executables in dist/ (npm run package) instead of rebuilding them. Log in first: buildah login REGISTRY
set -euo pipefail
cd "$(dirname "$0")/.."

name=${1:?the name of the image is missing, such as ghcr.io/OWNER/etcdoc:1.2.3}
shift
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
# Take the newest, because dist/ can also hold the notices of earlier versions.
notices=$(ls -t dist/etcdoc-*-THIRD-PARTY-NOTICES.txt | head -n 1)

pushed=()
for architecture in amd64/x64 arm64/arm64; do
  platform=${architecture%/*}
  # Replaces the Dockerfile's first stage, which would rebuild the executables.
  files=$built/$platform
  install -D -m 755 "dist/etcdoc-linux-${architecture#*/}" "$files/image/usr/local/bin/etcdoc"
  install -D -m 644 LICENSE "$files/image/usr/share/doc/etcdoc/LICENSE"
  install -D -m 644 "$notices" "$files/image/usr/share/doc/etcdoc/THIRD-PARTY-NOTICES"
  buildah build --platform "linux/$platform" --build-context "build=$files" --tag "$name-$platform" "$@" .
  # zstd is a fifth smaller than gzip. Pulling it needs containerd 1.5 or Docker 23.
  buildah push --format oci --compression-format zstd --compression-level 19 "$name-$platform" "docker://$name-$platform"
  pushed+=("docker://$name-$platform")
done
buildah manifest create "$name" "${pushed[@]}"
buildah manifest push --all "$name" "docker://$name"
