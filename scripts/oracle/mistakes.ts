import { parseArgs } from 'node:util';
import type { Layout } from '../../lab/oracle/tls-nodes.ts';
import { openMistakeLab } from '../../lab/oracle/try-mistakes.ts';
import { createSeededRandom } from '../../lab/seeded-scenario.ts';
import { buildExecutableIfStale } from '../build/fresh-build.ts';

const usage = `usage: npm run oracle:mistakes -- [--count N] [kubeadm|systemd|rke2...]
Makes N seeded mistakes per layout while etcd runs, and compares the drain gate with the restart that follows. Each
takes about half a minute. It needs root, and takes its seed from ETCDOC_TEST_SEED.`;

const allLayouts: readonly string[] = ['kubeadm', 'systemd', 'rke2'];
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { count: { type: 'string', default: '30' } },
});
const count = Number(values.count);
if (!(count > 0) || positionals.some((name) => !allLayouts.includes(name))) {
  console.error(usage);
  process.exit(2);
}
const seed = Number(process.env.ETCDOC_TEST_SEED || 1);
process.env.ETCDOC_TESTED_PROGRAM ??= await buildExecutableIfStale();

const summarize = (text = '') => text.split('\n\n')[0]?.replace(/\s+/g, ' ').slice(0, 260);

async function scoreLayout(layout: Layout): Promise<string> {
  const { pick } = createSeededRandom(seed, layout);
  const version = pick(['3.5', '3.6', '3.7'] as const);
  await using lab = await openMistakeLab(layout, version);
  const untried = new Set(lab.mistakes);
  const totals = { failed: 0, refused: 0, succeeded: 0, passed: 0, calm: 0 };
  for (let index = 0; index < count && untried.size > 0; index += 1) {
    const kind = pick([...Map.groupBy(untried, (one) => one.kind).values()]);
    const mistake = pick(kind);
    untried.delete(mistake);
    const { isRefused, gate, hasExited, cameBack, check } = await lab.tryMistake(mistake);
    const what = mistake.command ?? JSON.stringify(mistake.edit, (_, value) => value ?? null);
    // etcd can notice that its files are gone. Rebooting a member that is already down loses nothing.
    if (hasExited) {
      console.log(`skipped ${layout}: ${what}\n  etcd exited before the gate had answered`);
      continue;
    }
    const isCalm = /^HEALTHY/.test(check ?? '');
    const isRight = isRefused !== cameBack;
    totals[cameBack ? 'succeeded' : 'failed'] += 1;
    totals[cameBack ? 'passed' : 'refused'] += Number(isRight);
    totals.calm += Number(isCalm);
    console.log(
      `${isRight && !isCalm ? 'right' : 'WRONG'} ${layout}: ${what}\n  gate:  ${summarize(gate)}\n  after: ${summarize(check ?? 'it came back')}`,
    );
  }
  const { failed, refused, succeeded, passed, calm } = totals;
  if (failed + succeeded === 0) throw new Error(`all trials on ${layout} were skipped`);
  // A busy machine can make the gate wait for other reasons, so only a false yes is never tolerated.
  if (refused < failed || calm > 0 || passed < 0.8 * succeeded) process.exitCode = 1;
  return `${layout}, etcd ${version}: refused ${refused} of ${failed} restarts that failed, passed ${passed} of ${succeeded} that succeeded; check was calm after ${calm}`;
}

const layouts = (positionals.length > 0 ? positionals : allLayouts) as readonly Layout[];
console.log((await Promise.all(layouts.map(scoreLayout))).join('\n'));
