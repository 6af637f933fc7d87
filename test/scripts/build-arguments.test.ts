import { expect, test } from 'vitest';
import { parseBuildArguments } from '../../scripts/build/arguments.ts';
import { getHostArchitecture } from '../../scripts/build/executable.ts';

test.each([
  [[], { architectures: ['x64', 'arm64'], allowAot: true, directory: 'dist' }],
  [['amd64', 'x64'], { architectures: ['x64'], allowAot: true, directory: 'dist' }],
  [['host', '--no-aot'], { architectures: [getHostArchitecture()], allowAot: false, directory: 'dist/no-aot' }],
  [['--no-aot'], { architectures: ['x64', 'arm64'], allowAot: false, directory: 'dist/no-aot' }],
])('the arguments %j select the builds and their directory', (args, request) => {
  expect(parseBuildArguments(args, {})).toEqual(request);
});

test.each(['--noaot', 'riscv'])('the unknown argument %s is an error that lists the valid ones', (arg) => {
  expect(() => parseBuildArguments(['host', arg], {})).toThrow(
    `unknown argument "${arg}": use an architecture (host, x64, arm64, amd64) or --no-aot`,
  );
});

test('a flag that npm consumed does not silently give the default build', () => {
  expect(() => parseBuildArguments(['host'], { npm_config_aot: '' })).toThrow('"-- --no-aot"');
});
