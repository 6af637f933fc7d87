import { execFileSync } from 'node:child_process';
import { faults } from '../../lab/faults/catalogue.ts';
import { injectFault } from '../../lab/faults/fault.ts';
import { type BenchLab, buildEndpointFlags } from './bench-lab.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { executable, timeCommand, timeInterleaved } from './program.ts';

/** Compares `--quick` with `etcdctl endpoint status` on three members with mutual TLS, then with one frozen. */
export async function* benchQuick(lab: BenchLab): AsyncGenerator<Measurement> {
  const cluster = await lab.cluster(3);
  const flags = buildEndpointFlags(cluster);
  const etcdctl = 'etcdctl endpoint status --cluster';
  const status = ['endpoint', 'status', '--cluster', ...flags];
  const env = { ETCDCTL_API: '3' };
  // Fail early if etcdctl rejects the arguments, which would make the comparison meaningless.
  execFileSync('etcdctl', status, { env: { PATH: process.env.PATH, ...env } });
  const commands = {
    etcdctl: () => timeCommand('etcdctl', status, env),
    check: () => timeCommand(executable, ['check', '--quick', ...flags]),
    line: () => timeCommand(executable, ['top', '--quick', ...flags]),
  };
  const healthy = await timeInterleaved(15, commands);
  yield { label: etcdctl, unit: 'ms', values: healthy.etcdctl };
  yield toRatio('etcdoc check --quick', healthy.check, etcdctl, healthy.etcdctl);
  yield toRatio('etcdoc top --quick', healthy.line, etcdctl, healthy.etcdctl);

  const frozen = await injectFault(faults.hang, cluster, cluster.members.at(-1));
  try {
    const degraded = await timeInterleaved(3, commands);
    yield { label: `${etcdctl}, one member frozen`, unit: 'ms', values: degraded.etcdctl };
    yield toRatio('etcdoc check --quick, one member frozen', degraded.check, etcdctl, degraded.etcdctl);
  } finally {
    await frozen.recover();
  }
}
