# Tests, builds and publishes a release and an image for a tag such as v1.2.3. Each command also runs on plain
# Debian 12. Unlike run.yml, it restores no cache, so nothing from another run can reach the release.
name: release
on:
  push:
    tags: ["v*"]
permissions: {}
concurrency:
  group: release-${{ github.ref }}
jobs:
  release:
    permissions:
      contents: write
      packages: write
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          # A test runs an earlier release from its commit.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@2028fbc5c25fe9cf00d9f06a71cc4710d4507903 # v6.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Check the tag against the version and the changelog
        run: scripts/release/publish.sh "$GITHUB_REF_NAME" --notes
      - name: Install Go, which builds etcd 3.6 and 3.7 for the tests
        uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: lab/servers/3.7/go.mod
          cache: false
      - name: Install micromamba, which provides kube-apiserver and actionlint for the tests
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - run: .ci/as-root .ci/run
      - run: .ci/as-root npm run package
      - run: scripts/release/publish.sh "$GITHUB_REF_NAME" --dry-run
      - run: .ci/as-root buildah login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$GH_TOKEN"
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Push the image
        run: >-
          .ci/as-root scripts/push-image.sh "ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      # This is the only step that cannot be repeated, so it comes last.
      - name: Publish the release
        run: scripts/release/publish.sh "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
