import { expect, test } from 'vitest';
import { runProgram } from '../../../lab/program/program.ts';

test('reports the operations performed during an hour on a real Kubernetes cluster', async () => {
  const recording = 'test/fixtures/recordings/maintenance/maintenance-hour.ndjson.gz';
  const { stdout } = await runProgram(['report', recording, '--to', '2026-12-17T07:27:15Z', '-o', 'md']);
  for (const line of [
    /06:35:.*clients gone/,
    /06:43:.*drained/,
    /06:4[56]:.*etcd restarted on cp-2: down 52s/,
    /06:48:.*runaway writer/,
    /06:51:.*read burst/,
    /07:13:.*NO WRITES.*no quorum/,
    /07:15:.*NO WRITES.*no quorum/,
    /07:25:.*cp-3 down, then restarted/,
    /longest outage lasted 52s from 07:15:46: no quorum while cp-2 and cp-3 were down/,
    /never decreased/,
  ])
    expect(stdout).toMatch(line);
  expect(stdout).not.toMatch(/^\| 06:5[7-9]:.*\| (DEGRADED|UNHEALTHY|AT RISK|WARN|CRIT) \|/m);
});
