# Runs what pull requests do not: the other etcd release and runtimes, new inputs for the property tests and the
# oracles, and an audit that finds advisories published since the last change.
name: nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of the property tests (leave empty for a new one)
        type: string
permissions:
  contents: read
concurrency:
  group: nightly-${{ github.ref }}
jobs:
  variants:
    uses: ./.github/workflows/run.yml
    with:
      command: npm run test:variants
      tools: true
      timeout-minutes: 60
  new-seed:
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm test
          - npm run test:slow
          - npm run test:live
          - npm run oracle
          - npm run oracle -- --members 5
          - npm run oracle -- --wide
          - npm run oracle -- --failpoints
          - npm run oracle -- --past
          - npm run oracle -- --steady
          - npm run oracle:mistakes
    uses: ./.github/workflows/run.yml
    with:
      command: ${{ matrix.command }}
      tools: true
      # A re-run keeps its seed. Runs are 1000 apart, because one test also uses the seeds that follow.
      seed: ${{ inputs.seed || format('{0}000', github.run_number) }}
      timeout-minutes: 90
  audit:
    uses: ./.github/workflows/run.yml
    with:
      command: npm audit --omit=dev
