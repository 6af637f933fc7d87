import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseTrace } from '../../src/logs/api-server.ts';

const head = 'I1222 07:19:19.631000       1 trace.go:236] Trace[482913]: ';
const started = '(started: 2026-12-22 08:19:17.131 +0100 CET m=+80.8)';
const collector =
  'kube-controller-manager/v1.31.2 (linux/amd64) kubernetes/5864a46/system:serviceaccount:kube-system:generic-garbage-collector';
const newest = `${head}"List" accept:application/json, */*,audit-id:7f,client:10.0.0.7,protocol:HTTP/2.0,resource:pods,scope:cluster,url:/api/v1/pods,user-agent:${collector},verb:LIST (22-Dec-2026 07:19:17.131) (total time: 2500ms):`;
const collectorRequest = {
  verb: 'List',
  resource: 'pods',
  client: 'kube-controller-manager (generic-garbage-collector)',
};

test.each([
  [
    'with the path in its name',
    `${head}"Get /api/v1/namespaces/shop/secrets/bank" ${started} (total time: 2.5s):`,
    { verb: 'Get', resource: 'secrets', client: undefined, at: Date.parse('2026-12-22T07:19:17.131Z') },
  ],
  [
    'with fields',
    `${head}"Update" url:/apis/apps/v1/namespaces/shop/deployments/web/status,user-agent:kubectl/v1.17.0 (linux/amd64) kubernetes/70132b0,client:10.0.0.7 ${started} (total time: 2.5s):`,
    { verb: 'Update', resource: 'deployments', client: 'kubectl' },
  ],
  ['of today', newest, { ...collectorRequest, at: new Date(2026, 11, 22, 7, 19, 17, 131).getTime() }],
  ['in the log of a pod', `2026-12-22T07:19:19.7Z stderr F ${newest}`, { at: Date.parse('2026-12-22T07:19:19.7Z') }],
  ['in JSON', JSON.stringify({ ts: 1797923959631.5, msg: newest.slice(newest.indexOf('Trace[')) }), collectorRequest],
  [
    'about a namespace',
    `${head}"Update /api/v1/namespaces/shop/finalize" ${started} (total time: 2.5s):`,
    { resource: 'namespaces' },
  ],
])('the trace of a request %s', (_, line, expected) => {
  expect(parseTrace(line)).toMatchObject({ kind: 'request', seconds: 2.5, ...expected });
  expect(JSON.stringify(parseTrace(line))).not.toMatch(/shop|bank|web/);
});

test.each([
  ['"GuaranteedUpdate etcd3: *core.Endpoints" ', 'GuaranteedUpdate', 'Endpoints'],
  ['"GuaranteedUpdate etcd3" type:*coordination.Lease ', 'GuaranteedUpdate', 'Lease'],
  ['"List(recursive=true) etcd3" audit-id:7f,key:/minions,resourceVersion:,limit:0,continue: ', 'List', 'nodes'],
])('%s is a call to etcd', (name, verb, resource) => {
  expect(parseTrace(`${head}${name}${started} (total time: 2.5s):`)).toMatchObject({ kind: 'storage', verb, resource });
});

test.each([
  'Trace[482913]: ---"Writing http response done" count:4346 2400ms (07:19:19.631)',
  `${head}"SerializeObject" audit-id:7f,method:GET,url:/api/v1/pods (22-Dec-2026 07:19:17.131) (total time: 900ms):`,
  `${head}"Reflector ListAndWatch" name:a.go:1 (22-Dec-2026 07:19:17.131) (total time: 10001ms):`,
])('%s is not a request', (line) => expect(parseTrace(line)).toBeUndefined());

test('any trace yields a short result with valid numbers', async () => {
  const damaged = fc
    .tuple(fc.nat(newest.length), fc.nat(20), fc.string({ unit: 'binary', maxLength: 200 }))
    .map(([at, gone, put]) => newest.slice(0, at) + put + newest.slice(at + gone));
  const hasValidFields = (line: string) => {
    const { at = 0, seconds = 0, ...names } = parseTrace(line) ?? {};
    return Number.isFinite(at + seconds) && Object.values(names).every((name) => String(name).length <= 80);
  };
  await fc.assert(fc.property(damaged, hasValidFields), { numRuns: 2000 });
});

test('handles a maximum-length line of repeated trace prefixes', () => {
  const beginning = 'Trace[1]: "List" (';
  expect(parseTrace(`${beginning.repeat(65_536 / beginning.length)} (total time: `)).toBeUndefined();
});
