import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Service } from 'kubernetes-types/core/v1.d.ts';
import { describe, expect, test } from 'vitest';
import { makeLatestView } from '../../lab/samples/views.ts';
import { chooseCommand, createProgram } from '../../src/cli/command-line.ts';
import { readDefragSettings } from '../../src/cli/options/defrag-settings.ts';
import type { DefragCommandFlags } from '../../src/cli/run/maintenance/defrag.ts';
import { parseDefragRule } from '../../src/model/actions/defrag-rule.ts';
import { shouldDefragment } from '../../src/model/actions/space.ts';
import { planDefrag } from '../../src/model/maintenance/defrag-plan.ts';
import { getOnlyObject, parseObjects, readText } from './objects.ts';
import { getCronJobPod, getDaemonSetPod } from './pods.ts';

const objects = parseObjects(readText('manifests/defrag-cronjob/base/cronjob.yaml'));
const daemon = parseObjects(readText('manifests/etcdoc.yaml'));
const { spec } = getOnlyObject<CronJob>(objects, 'CronJob');
const { pod, container } = getCronJobPod(objects);
const args = container.args ?? [];

/** Parses the arguments into flags without running the command. */
async function parseDefragFlags(words: readonly string[]): Promise<DefragCommandFlags> {
  const program = createProgram(words[0]);
  const given: DefragCommandFlags[] = [];
  program.commands[0]?.action((flags) => void given.push(flags));
  await program.parseAsync(chooseCommand(words, false), { from: 'user' });
  const [flags] = given;
  if (flags === undefined) throw new Error(`${words[0]} is not queried for`);
  return flags;
}

describe('its arguments', () => {
  test('are valid flags that select all members, disarm the alarm and do not compact', async () => {
    expect(args[0]).toBe('defrag');
    const flags = await parseDefragFlags(args);
    expect(flags).toMatchObject({ endpoints: 'https://127.0.0.1:2379' });
    expect(readDefragSettings(flags, {})).toMatchObject({ cluster: true, autoDisalarm: true, compaction: false });
    await expect(parseDefragFlags([...args, '--whole-cluster'])).rejects.toThrow('--whole-cluster');
  });

  test('point to the mounted certificate', async () => {
    const { cacert, cert, key } = await parseDefragFlags(args);
    const mounted = container.volumeMounts?.map(({ name, mountPath }) => [name, mountPath]);
    expect(mounted).toEqual([
      ['etcd-ca', cacert],
      ['etcd-client-cert', cert],
      ['etcd-client-key', key],
    ]);
  });
});

test('the rule matches when defrag-plan advises a defragmentation that reclaims space', async () => {
  const rule = parseDefragRule(readDefragSettings(await parseDefragFlags(args), {}).defragRule);
  if (!('matches' in rule)) throw new Error(rule.message);
  const mebi = 2 ** 20;
  const judged = [90, 190, 300, 900, 1600, 1700, 2000].flatMap((size) =>
    [0.02, 0.3, 0.49, 0.51, 0.8, 0.94, 0.96, 1].map((share) => {
      const status = { dbSizeBytes: size * mebi, dbInUseBytes: Math.floor(size * share * mebi) };
      const view = makeLatestView(() => ({ a: { status, page: { etcd_server_quota_backend_bytes: 2048 * mebi } } }));
      const { steps, warnings } = planDefrag(view);
      const [member] = view.members;
      const advised = steps.length > 0 && !warnings.some((text) => text.includes('almost nothing'));
      return { size, share, advised, due: member && shouldDefragment(member, { rule, quotaBytes: undefined }, view) };
    }),
  );
  expect(judged.filter(({ advised, due }) => advised !== due)).toEqual([]);
  expect(new Set(judged.map(({ due }) => due))).toEqual(new Set([true, false]));
});

test('jobs are never retried or run concurrently', () => {
  expect(spec).toMatchObject({ concurrencyPolicy: 'Forbid', jobTemplate: { spec: { backoffLimit: 0 } } });
  expect(pod.restartPolicy).toBe('Never');
});

test("the pod schedules on the DaemonSet's nodes, except cordoned or NotReady ones", () => {
  const listTerms = ({ affinity }: typeof pod) =>
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  // The API server warns about the deprecated label, which only releases without batch/v1 CronJobs need.
  const current = listTerms(getDaemonSetPod(daemon).pod)?.filter((term) => !JSON.stringify(term).includes('/master'));
  expect(listTerms(pod)).toEqual(current);
  const tolerated = pod.tolerations?.map(({ key, operator, effect }) => ({ key, operator, effect }));
  const taints = ['control-plane', 'master', 'etcd'].map((role) => `node-role.kubernetes.io/${role}`);
  expect(tolerated).toEqual([...taints, 'CriticalAddonsOnly'].map((key) => ({ key, operator: 'Exists' })));
});

test("the DaemonSet's Service does not select the pod", () => {
  const { selector = {} } = getOnlyObject<Service>(daemon, 'Service').spec ?? {};
  const labels = spec?.jobTemplate.spec?.template.metadata?.labels;
  expect(Object.entries(selector).every(([name, value]) => labels?.[name] === value)).toBe(false);
});

test('references the current etcdoc version', () => {
  const { version } = JSON.parse(readText('package.json')) as { version: string };
  expect(container.image).toBe(`etcdoc:${version}`);
  const labels = [getOnlyObject(objects, 'CronJob').metadata.labels, spec?.jobTemplate.spec?.template.metadata?.labels];
  expect(labels.map((one) => one?.['app.kubernetes.io/version'])).toEqual([version, version]);
});
