# Runs one command in a fresh checkout. Every job of ci.yml and nightly.yml calls this workflow.
# It uses the runner itself, because a job's container has no cgroup controllers and no visible disk.
name: run
on:
  workflow_call:
    inputs:
      command:
        description: The shell command, which runs after `npm ci`
        type: string
        required: true
      tools:
        description: Whether the command needs root, Go and the packages of .ci/install
        type: boolean
        default: false
      micromamba:
        description: Whether the command takes programs from conda-forge
        type: boolean
        default: false
      seed:
        description: The seed of the property tests
        type: string
        default: ""
      timeout-minutes:
        description: A limit that only a hung command reaches
        type: number
        default: 15
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.timeout-minutes }}
    defaults:
      run:
        shell: bash
    env:
      ETCDOC_LAB_CACHE: /var/tmp/etcdoc-lab
      ETCDOC_TEST_SEED: ${{ inputs.seed }}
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
      - name: Install Go, which builds etcd 3.6 and 3.7
        if: inputs.tools
        uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: lab/servers/3.7/go.mod
          cache: false
      - name: Cache the etcd servers
        if: inputs.tools
        uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ${{ env.ETCDOC_LAB_CACHE }}/3.*
          key: lab-${{ hashFiles('lab/servers/**/go.sum', 'lab/servers/go.sh') }}
      - name: Install the packages
        if: inputs.tools
        run: sudo .ci/install
      - name: Install micromamba
        if: inputs.micromamba
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - run: npm ci
      - name: Print the seed
        if: inputs.seed
        run: echo "To repeat this run, set ETCDOC_TEST_SEED=$ETCDOC_TEST_SEED" | tee -a "$GITHUB_STEP_SUMMARY"
      - run: ${{ inputs.tools && '.ci/as-root' || '' }} ${{ inputs.command }}
