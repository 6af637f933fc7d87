# There is no entry for Docker. The Dockerfile names its base images in build arguments, which Dependabot does not read,
# and their tags move to the newest patch release by themselves.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # Compromised releases are usually withdrawn within days. Security updates do not wait.
    cooldown:
      default-days: 7
    groups:
      # An update of these needs `npm run generate`.
      protobuf:
        patterns: ["@bufbuild/*"]
      minor-and-patch:
        update-types: [minor, patch]
        exclude-patterns:
          - "@bufbuild/*"
          # scripts/build/dependency-patches.ts fails the build on another version of these until its patch is reviewed.
          # Each gets its own pull request, so that it does not block the group.
          - "@kubernetes/client-node"
          - ink
          - ink-table
          - react
          - undici
          - ws
    ignore:
      # The types follow the major version of Node.js in `engines`.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]

  # These packages are locked in the root's package-lock.json, which Dependabot does not update from this directory.
  # `npm ci` fails until you run `npm install` on the branch of the pull request and commit the lock file.
  - package-ecosystem: npm
    directory: /scripts/runtimes
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      bun:
        patterns: ["@oven/bun-*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]

  # These modules pin the etcd releases that the tests run, including an old one, and the servers are not shipped.
  # Without this entry, Dependabot would still propose security updates for them.
  - package-ecosystem: gomod
    directories: [/lab/servers/*]
    schedule:
      interval: monthly
    open-pull-requests-limit: 0
    ignore:
      - dependency-name: "*"
        versions: [">= 0"]
