import { execFileSync } from 'node:child_process';
import { faults } from '../faults/catalogue.ts';
import { injectFault } from '../faults/fault.ts';
import { type BenchLab, connectionFlags } from './bench-lab.ts';
import { type Figure, ratio } from './figure.ts';
import { executable, inTurns, timeOf } from './program.ts';

/** Compares `--quick` with `etcdctl endpoint status` on three members with mutual TLS, then with one frozen. */
export async function* quick(lab: BenchLab): AsyncGenerator<Figure> {
  const cluster = await lab.cluster(3);
  const flags = connectionFlags(cluster);
  const etcdctl = 'etcdctl endpoint status --cluster';
  const status = ['endpoint', 'status', '--cluster', ...flags];
  const env = { ETCDCTL_API: '3' };
  // Fail early if etcdctl rejects the arguments, which would make the comparison meaningless.
  execFileSync('etcdctl', status, { env: { PATH: process.env.PATH, ...env } });
  const commands = {
    etcdctl: () => timeOf('etcdctl', status, env),
    check: () => timeOf(executable, ['check', '--quick', ...flags]),
    line: () => timeOf(executable, ['top', '--quick', ...flags]),
  };
  const healthy = await inTurns(15, commands);
  yield { what: etcdctl, unit: 'ms', values: healthy.etcdctl };
  yield ratio('etcdoc check --quick', healthy.check, etcdctl, healthy.etcdctl, { budget: 3 });
  yield ratio('etcdoc top --quick', healthy.line, etcdctl, healthy.etcdctl, { budget: 3 });

  const frozen = await injectFault(faults.hang, cluster, cluster.members.at(-1));
  try {
    const degraded = await inTurns(3, commands);
    yield { what: `${etcdctl}, one member frozen`, unit: 'ms', values: degraded.etcdctl };
    yield ratio('etcdoc check --quick, one member frozen', degraded.check, etcdctl, degraded.etcdctl, { budget: 0.5 });
  } finally {
    await frozen.recover();
  }
}
