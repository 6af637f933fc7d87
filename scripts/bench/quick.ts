import { execFileSync } from 'node:child_process';
import { faults } from '../faults/catalogue.ts';
import { injectFault } from '../faults/fault.ts';
import { type BenchLab, connectionFlags } from './bench-lab.ts';
import { type Figure, ratio } from './figure.ts';
import { executable, inTurns, timeOf } from './program.ts';

/** One look at a cluster of three over mutual TLS, beside what etcdctl takes for the state of its members; then with one of them frozen. */
export async function* quick(lab: BenchLab): AsyncGenerator<Figure> {
  const cluster = await lab.cluster(3);
  const flags = connectionFlags(cluster);
  const etcdctl = 'etcdctl endpoint status --cluster';
  const status = ['endpoint', 'status', '--cluster', ...flags];
  const env = { ETCDCTL_API: '3' };
  // Throws when etcdctl refuses them: how fast it does that is nothing to compare with.
  execFileSync('etcdctl', status, { env: { PATH: process.env.PATH, ...env } });
  const looks = {
    etcdctl: () => timeOf('etcdctl', status, env),
    check: () => timeOf(executable, ['check', '--quick', ...flags]),
    line: () => timeOf(executable, ['top', '--quick', ...flags]),
  };
  const healthy = await inTurns(15, looks);
  yield { what: etcdctl, unit: 'ms', values: healthy.etcdctl };
  yield ratio('etcdoc check --quick', healthy.check, etcdctl, healthy.etcdctl, { budget: 3 });
  yield ratio('etcdoc top --quick', healthy.line, etcdctl, healthy.etcdctl, { budget: 3 });

  const frozen = await injectFault(faults.hang, cluster, cluster.members.at(-1));
  try {
    const sick = await inTurns(3, looks);
    yield { what: `${etcdctl}, one member frozen`, unit: 'ms', values: sick.etcdctl };
    yield ratio('etcdoc check --quick, one member frozen', sick.check, etcdctl, sick.etcdctl, { budget: 0.5 });
  } finally {
    await frozen.recover();
  }
}
