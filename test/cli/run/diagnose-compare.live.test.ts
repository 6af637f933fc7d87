import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runProgram } from '../../../lab/program/program.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-compare-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const advice = 'pass the output of etcdoc diagnose keyspace -o json or etcdoc record';
const buildReport = (results: unknown) => JSON.stringify({ schema: 'etcdoc.diagnose/v1', results }, null, 2);
const header = '{"etcdoc":"etcdoc/recording/v1","startedAt":1795234404898}\n';

test.each([
  ['notes.txt', 'buy milk\n', 'FILE is neither a keyspace result nor a recording'],
  ['empty', '', 'FILE is neither a keyspace result nor a recording'],
  ['other.json', '{"name":"etcdoc"}', 'FILE is neither a keyspace result nor a recording'],
  ['health.json', buildReport([{ id: 'health', data: [] }]), 'FILE has no keyspace result'],
  ['failed.json', buildReport([{ id: 'keyspace', data: null }]), 'FILE has no keyspace result'],
  ['begun.ndjson', header, 'FILE has no sample'],
  ['broken.ndjson', `${header}{"sample":7}\n`, 'FILE line 2: '],
])('%s is a usage error', async (name, content, problem) => {
  const file = join(directory, name);
  writeFileSync(file, content);
  const args = ['diagnose', 'keyspace', '--compare', file, '--endpoints', 'http://127.0.0.1:1'];
  const { code, stdout, stderr } = await runProgram(args);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toMatch(/^etcdoc: --compare: [^\n]+\n$/);
  expect(stderr).toContain(problem.replace('FILE', file));
  expect(stderr).toContain(advice);
});
