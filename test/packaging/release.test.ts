import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';

type Step = { readonly run?: string; readonly uses?: string };

describe('the release workflow', () => {
  const workflow = load(readFileSync('.github/workflows/release.yml', 'utf8')) as {
    jobs: Record<string, { steps: Step[] }>;
  };
  const steps = Object.values(workflow.jobs).flatMap((job) => job.steps);

  test('checks the tag and installs Go and micromamba before the tests, and publishes the release last', () => {
    const script = steps.map((step) => step.run ?? step.uses).join('\n');
    expect(script).toMatch(/--notes.*setup-go.*setup-micromamba.*\.ci\/run.*--dry-run.*push-image/s);
    expect(steps.filter(({ run }) => run === 'scripts/release/publish.sh "$GITHUB_REF_NAME"')).toEqual([steps.at(-1)]);
  });
});

describe('scripts/release/publish.sh', () => {
  let directory: string;
  const release = (...args: readonly string[]) => {
    const { status, stdout, stderr } = spawnSync(join(directory, 'scripts/release/publish.sh'), args, {
      encoding: 'utf8',
    });
    return { status, stdout, stderr };
  };
  const refusal = (line: string) => ({ status: 2, stdout: '', stderr: `release: ${line}\n` });

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'etcdoc-release-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync('scripts/release/publish.sh', join(directory, 'scripts/release/publish.sh'));
    mkdirSync(join(directory, 'dist'));
    mkdirSync(join(directory, 'test/released/1.2.0'), { recursive: true });
    writeFileSync(join(directory, 'test/released/1.2.0/contract.json'), '{}');
    writeFileSync(join(directory, 'package.json'), '{ "version": "1.2.0" }');
    writeFileSync(
      join(directory, 'CHANGELOG.md'),
      '# Changelog\n\n## [1.2.0] - today\n\n- New.\n\n## [1.1.0]\n\n- Old.\n',
    );
    writeFileSync(join(directory, 'dist/a file'), 'text');
    const sums = execFileSync('sha256sum', ['a file'], { cwd: join(directory, 'dist') });
    writeFileSync(join(directory, 'dist/SHA256SUMS'), sums);
  });

  test('publishes the files of SHA256SUMS with the notes of that version', () => {
    const stdout = 'etcdoc 1.2.0\n\n- New.\na file\nSHA256SUMS\n';
    expect(release('v1.2.0', '--dry-run')).toEqual({ status: 0, stdout, stderr: '' });
  });

  test("prints only this version's notes for any heading format, without prefix matches", () => {
    expect(release('v1.2.0', '--notes')).toEqual({ status: 0, stdout: '\n- New.\n', stderr: '' });
    writeFileSync(join(directory, 'CHANGELOG.md'), '## 1.2.01\n\n- Other.\n\n## 1.2.0\n\n### Added\n\n- New.\n');
    expect(release('v1.2.0', '--notes').stdout).toBe('\n### Added\n\n- New.\n');
  });

  test('rejects a mismatched tag and a version missing from the changelog', () => {
    expect(release('v1.3.0')).toEqual(refusal('the tag is v1.3.0, but package.json has version 1.2.0'));
    writeFileSync(join(directory, 'CHANGELOG.md'), '# Changelog\n\n## [Unreleased]\n\n- New.\n');
    expect(release('v1.2.0')).toEqual(refusal('CHANGELOG.md has no section 1.2.0'));
  });

  test('refuses a version that test/released does not record', () => {
    rmSync(join(directory, 'test/released/1.2.0'), { recursive: true });
    expect(release('v1.2.0', '--dry-run')).toEqual(
      refusal('test/released has no record of 1.2.0: npm run release makes it'),
    );
  });

  test('refuses files that are missing or changed', () => {
    writeFileSync(join(directory, 'dist/a file'), 'other text');
    const changed = release('v1.2.0', '--dry-run');
    expect(changed).toMatchObject({ status: 2, stdout: '' });
    expect(changed.stderr).toContain('release: the files in dist/ are not those of SHA256SUMS');
    rmSync(join(directory, 'dist/SHA256SUMS'));
    expect(release('v1.2.0')).toEqual(refusal('dist/SHA256SUMS is missing: npm run package makes it'));
  });
});
