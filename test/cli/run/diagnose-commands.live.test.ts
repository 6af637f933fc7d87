import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runProgram } from '../../../lab/program/program.ts';

const cwd = mkdtempSync(join(tmpdir(), 'etcdoc-commands-'));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const file = 'backups/the-snapshot-of-last-night-with-a-long-name.db.age';
mkdirSync(join(cwd, 'backups'));
writeFileSync(join(cwd, file), 'age-encryption.org/v1\n');
const command = `age --decrypt -i KEY -o PLAIN ${file}`;

test.each([
  ['logs', '--log-file', file],
  ['backup', '--backups', 'backups'],
  ['object', '/registry/a', '--file', file],
])('the file-opening command of diagnose %s can be pasted and appears once in the JSON', async (...words) => {
  const args = ['diagnose', ...words, '--endpoints', 'http://127.0.0.1:1'];
  const [text, json] = await Promise.all([runProgram(args, { cwd }), runProgram([...args, '-o', 'json'], { cwd })]);
  expect(text.code).toBe(3);
  expect(text.stdout.replace(/\\\n +/g, '')).toContain(command);
  const [result] = JSON.parse(json.stdout).results;
  expect(result.notes).toContainEqual(expect.stringContaining(`decrypt it first: ${command}`));
  expect(result).not.toHaveProperty('commands');
});
