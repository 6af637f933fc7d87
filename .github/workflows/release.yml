# Tests, builds and publishes a release and an image for a tag such as v1.2.3. Each step also runs on plain Debian 12.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
  packages: write
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: node:24-bookworm
      # The tests start containers, freeze processes and slow disks down.
      options: --privileged
    defaults:
      run:
        shell: bash
    env:
      GH_TOKEN: ${{ github.token }}
      BUILDAH_ISOLATION: chroot
      STORAGE_DRIVER: vfs
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - name: Trust the checkout, which belongs to another user than this container's
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install the tools of a release
        run: apt-get update && apt-get install -y --no-install-recommends buildah gh rpm
      - run: .ci/run
      - run: npm run package
      - run: scripts/release.sh "$GITHUB_REF_NAME"
      - run: buildah login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$GH_TOKEN"
      - name: Push the image
        run: scripts/push-image.sh "ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
