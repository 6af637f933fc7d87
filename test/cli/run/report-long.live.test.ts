import { expect, test } from 'vitest';
import { runProgram } from '../program.ts';

test('reports the operations performed during an hour on a real Kubernetes cluster', async () => {
  const recording = 'test/fixtures/kubernetes/maintenance-hour.ndjson.gz';
  const { stdout } = await runProgram(['report', recording, '--to', '2026-12-17T07:27:15Z', '-o', 'md']);
  for (const line of [
    /06:35:.*clients gone/,
    /06:43:.*drained/,
    /06:4[56]:.*etcd restarted on cp-2: down 52s/,
    /06:48:.*runaway writer/,
    /06:51:.*read burst/,
    /07:13:.*critical.*quorum lost for /,
    /07:15:.*critical.*quorum lost for /,
    /07:25:.*all 3 members restarted/,
    // In the samples before and after the outage, only a minority reports a leader, which does not prove writes.
    /without writes: at least 50s from 07:15:46/,
    /never decreased/,
  ])
    expect(stdout).toMatch(line);
  expect(stdout).not.toMatch(/^\| 06:5[7-9]:.*\| (warning|critical) \|/m);
});
