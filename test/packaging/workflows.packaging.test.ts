import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { skipUnless } from '../skips.ts';
import { type CondaProgram, canFetchCondaProgram, fetchCondaProgram } from './tools/conda-forge.ts';

const actionlint: CondaProgram = { name: 'actionlint', version: '1.7' };
/** actionlint passes each `run` step to shellcheck, and silently omits that check if it cannot find the program. */
const shellcheck: CondaProgram = { name: 'shellcheck', version: '0.11' };
const hasLinters = (await canFetchCondaProgram(actionlint)) && (await canFetchCondaProgram(shellcheck));

describe('actionlint', skipUnless(hasLinters, 'it needs micromamba'), () => {
  let actionlintPath: string;
  let shellcheckPath: string;

  beforeAll(async () => {
    actionlintPath = await fetchCondaProgram(actionlint);
    shellcheckPath = await fetchCondaProgram(shellcheck);
  });

  function lint(args: readonly string[], input = '') {
    const flags = ['-no-color', '-oneline', '-shellcheck', shellcheckPath];
    const { status, stdout, stderr } = spawnSync(actionlintPath, [...flags, ...args], { input, encoding: 'utf8' });
    return { status, output: stdout + stderr };
  }

  test('accepts every workflow', () => {
    const files = globSync('.github/workflows/*');
    expect(files).toContain('.github/workflows/ci.yml');
    expect(lint(files)).toEqual({ status: 0, output: '' });
  });

  test.each([
    { fault: 'an unknown matrix key', file: 'ci.yml', from: 'matrix.shard', to: 'matrix.part', error: '"part"' },
    { fault: 'an unknown input of run.yml', file: 'ci.yml', from: 'tools: true', to: 'tool: true', error: '"tool"' },
    {
      fault: 'an unquoted shell variable',
      file: 'run.yml',
      from: '"$GITHUB_STEP_SUMMARY"',
      to: '$DIR',
      error: 'SC2086',
    },
  ])('rejects $fault', ({ file, from, to, error }) => {
    const path = `.github/workflows/${file}`;
    const broken = readFileSync(path, 'utf8').replace(from, to);
    expect(lint(['-stdin-filename', path, '-'], broken)).toEqual({ status: 1, output: expect.stringContaining(error) });
  });
});
