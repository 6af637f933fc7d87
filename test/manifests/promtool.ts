import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Runs `promtool check rules`. Returns its output if it fails, and '' otherwise. */
export function checkRules(spec: object): Promise<string> {
  return withFiles({ 'rules.yaml': spec }, (directory) =>
    runPromtool(['check', 'rules', join(directory, 'rules.yaml')]),
  );
}

/** Runs `promtool test rules`. Returns its output if a test fails, and '' otherwise. */
export function testRules(spec: object, tests: readonly object[]): Promise<string> {
  const file = { rule_files: ['rules.yaml'], evaluation_interval: '30s', tests };
  return withFiles({ 'rules.yaml': spec, 'test.yaml': file }, (directory) =>
    runPromtool(['test', 'rules', join(directory, 'test.yaml')]),
  );
}

async function withFiles<T>(files: Record<string, object>, use: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-promtool-'));
  try {
    // JSON is valid YAML and avoids quoting problems.
    for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), JSON.stringify(content));
    return await use(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function runPromtool(args: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('promtool', args, { maxBuffer: 1e8 }, (error, stdout, stderr) => {
      if (!error) resolve('');
      else if (typeof error.code === 'number') resolve(`${stdout}${stderr}`);
      else reject(error);
    });
  });
}
