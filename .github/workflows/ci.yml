# Checks every pull request and every push to main. The jobs run in parallel, and run.yml sets each of them up.
name: ci
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
# A new push cancels the previous run of its pull request. Each push to main keeps its own run.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true
jobs:
  checks:
    uses: ./.github/workflows/run.yml
    with:
      command: npm run types && npm run lint
  unit:
    uses: ./.github/workflows/run.yml
    with:
      # These tests must pass for a normal user on a machine without the tools of the other tiers.
      # The keyring lets them unpack Debian's etcd.
      command: sudo apt-get update && sudo apt-get install -y debian-archive-keyring && npm test
      timeout-minutes: 30
  slow:
    uses: ./.github/workflows/run.yml
    with:
      command: npm run test:slow
      timeout-minutes: 30
  live:
    strategy:
      fail-fast: false
      matrix:
        shard: [1/3, 2/3, 3/3]
    uses: ./.github/workflows/run.yml
    with:
      command: npm run test:live -- --shard=${{ matrix.shard }}
      tools: true
      timeout-minutes: 45
  packaging:
    uses: ./.github/workflows/run.yml
    with:
      command: npm run test:packaging
      tools: true
      micromamba: true
      timeout-minutes: 45
  audit:
    uses: ./.github/workflows/run.yml
    with:
      command: npm audit --omit=dev
  actionlint:
    uses: ./.github/workflows/run.yml
    with:
      # The packaging job includes this test, but takes much longer to report.
      command: npm exec -- vitest run test/packaging/workflows.packaging.test.ts
      micromamba: true
