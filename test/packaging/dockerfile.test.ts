import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readDockerfile, splitStages } from './tools/dockerfile.ts';

const instructions = readDockerfile();
const [build, final] = splitStages(instructions);
const ignored = readFileSync('.dockerignore', 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'));

test('both base images are fully qualified build args, to allow a digest or mirror', () => {
  const given = instructions.filter(({ name }) => name === 'ARG').slice(0, 2);
  expect(given.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^NODE_IMAGE=docker\.io\/library\/node:26-\S+$/),
    expect.stringMatching(/^RUNTIME_IMAGE=gcr\.io\/distroless\/base-nossl-\S+:nonroot$/),
  ]);
  expect(build?.from.words).toEqual(['--platform=$BUILDPLATFORM', '$NODE_IMAGE', 'AS', 'build']);
  expect(final?.from.words).toEqual(['$RUNTIME_IMAGE']);
});

test('the final stage has no RUN step and uses a non-root user', () => {
  const names = final?.body.map(({ name }) => name);
  expect(names).not.toContain('RUN');
  const of = (name: string) => final?.body.filter((one) => one.name === name).map(({ text }) => text);
  expect(of('USER')).toEqual(['65532:65532']);
  expect(of('ENTRYPOINT')).toEqual(['["/usr/local/bin/etcdoc"]']);
  expect(of('COPY')).toEqual(['--from=build /image/ /']);
});

test('the image has a UTF-8 locale', () => {
  expect(final?.body).toContainEqual(expect.objectContaining({ name: 'ENV', text: 'LANG=C.UTF-8' }));
});

test('the build context contains only the files that the build copies', () => {
  const [all, ...kept] = ignored;
  expect(all).toBe('*');
  expect(kept.every((line) => /^![\w.-]+$/.test(line))).toBe(true);
  const copied = build?.body.filter(({ name }) => name === 'COPY').flatMap(({ words }) => words.slice(0, -1));
  // Part of a folder can be copied before the rest.
  const folders = new Set(copied?.map((path) => path.split('/')[0]));
  expect(kept.map((line) => line.slice(1)).toSorted()).toEqual([...folders].toSorted());
  for (const path of copied ?? []) expect(existsSync(path), path).toBe(true);
});
