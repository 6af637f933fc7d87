import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findPodError, readPodError } from '../../../src/collector/local-node/kubelet-errors.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const log = (text: string, clock = '12:00:00') => `E0105 ${clock}.000000     812 pod_workers.go:1301] ${text}`;
const pod = 'pod="kube-system/etcd-cp-3"';
const sandbox = String.raw`"Failed to create sandbox for pod" err="rpc error: code = Unknown desc = no image \"pause\": no such host" ${pod}`;
const sync = (error: string) =>
  String.raw`"Error syncing pod, skipping" err="failed to \"StartContainer\" for \"etcd\" with ${error}: \"no image\"" ${pod}`;

test.each<[string, string[], string | undefined]>([
  ['a sandbox', [log(sandbox)], 'no image "pause": no such host'],
  ['an image', [`1799.0 cp-3 kubelet[812]: ${log(sync('ErrImagePull'))}`], 'no image'],
  [
    'a manifest',
    [log('"Could not process manifest file" err="yaml: line 3" path="/etc/kubernetes/manifests/etcd.yaml"')],
    'yaml: line 3',
  ],
  ['a crash loop, which etcd explains', [log(sync('CrashLoopBackOff'))], undefined],
  ['the mirror pod', [log(`"Failed creating a mirror pod" err="refused" ${pod}`)], undefined],
  ['another pod', [log(sandbox.replace('etcd-cp-3', 'coredns-1'))], undefined],
  ['an earlier start', [log(sandbox), log('"other"', '12:06:00')], undefined],
])('an error about %s', (_, lines, expected) => {
  expect(findPodError(lines, Date.now())?.text).toBe(expected);
});

test('a log that has stopped growing has no current error', () => {
  expect(findPodError([log(sandbox)], Date.now() - 600_000)).toBeUndefined();
});

test('reads the end of a file', async () => {
  const host = openHost(makeTempDirectory({ 'kubelet.log': `${'x\n'.repeat(200_000)}${log(sandbox)}\n` }));
  expect(await readPodError(host, '/kubelet.log')).toMatchObject({
    text: 'no image "pause": no such host',
    logFile: '/kubelet.log',
  });
});

test('any message about the pod gives a short text', async () => {
  await fc.assert(
    fc.property(fc.string({ maxLength: 600, size: 'max' }), (text) => {
      expect((findPodError([log(`${text} ${pod}`)], Date.now())?.text ?? '').length).toBeLessThan(250);
    }),
  );
});
