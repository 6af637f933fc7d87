import { mkdtempSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Event } from 'kubernetes-types/events/v1.js';
import { removeAtExit, removeDirectory } from '../../../lab/children.ts';
import { createAuthority, issueServerCert, writeAuthority } from '../../../lab/cluster/certificates.ts';
import { listen } from '../../../lab/fakes/listen.ts';

export type KubernetesServer = {
  /** The variables in which the kubelet passes the API server's address to a pod. */
  readonly environment: Readonly<Record<string, string>>;
  /** The directory with the token and the CA certificate. */
  readonly serviceAccount: string;
  readonly events: () => readonly Event[];
  /** The status code and message of each rejected request. */
  readonly refusals: readonly string[];
  /** Writes a new token to the service account directory. The server then accepts only this token. */
  readonly renewToken: (token: string) => void;
  /** Makes the next `requests` valid requests store their Event and then fail with status 500. */
  readonly failAfterStoring: (requests: number) => void;
  readonly close: () => Promise<void>;
};

/**
 * Starts a fake Kubernetes API server that accepts only Events, over TLS. Debian has no kube-apiserver, so this server
 * applies the real validation rules for events.k8s.io/v1 and rejects unknown fields.
 */
export async function startKubernetes(): Promise<KubernetesServer> {
  const serviceAccount = mkdtempSync(join(tmpdir(), 'etcdoc-account-'));
  removeAtExit(serviceAccount);
  const authority = await createAuthority();
  writeAuthority(serviceAccount, authority);
  let validToken = 'first-token';
  const renewToken = (token: string) => {
    validToken = token;
    writeFileSync(join(serviceAccount, 'token'), token);
  };
  renewToken(validToken);
  writeFileSync(join(serviceAccount, 'ca.crt'), authority.pem);
  const stored = new Map<string, Event>();
  const refusals: string[] = [];
  let failures = 0;

  const server = createServer(await issueServerCert(authority), async (request, response) => {
    const respond = (code: number, body: object) =>
      void response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    const refuse = (code: number, message: string) => {
      refusals.push(`${code} ${message}`);
      respond(code, { kind: 'Status', apiVersion: 'v1', status: 'Failure', message, code });
    };
    const text = await readBody(request);
    if (request.headers.authorization !== `Bearer ${validToken}`) return refuse(401, 'Unauthorized');
    const namespace = /^\/apis\/events\.k8s\.io\/v1\/namespaces\/([^/?]+)\/events$/.exec(request.url ?? '')?.[1];
    if (request.method !== 'POST' || namespace === undefined)
      return refuse(404, 'the server could not find the requested resource');
    if (request.headers['content-type'] !== 'application/json') return refuse(415, 'unsupported media type');
    const event = JSON.parse(text) as Event;
    const violations = validateEvent(event, namespace);
    if (violations.length > 0) return refuse(422, `Event is invalid: ${violations.join(', ')}`);
    const name = `${namespace}/${event.metadata?.name}`;
    if (stored.has(name)) return refuse(409, `events.events.k8s.io "${name}" already exists`);
    stored.set(name, event);
    if (failures > 0) {
      failures -= 1;
      return refuse(500, 'etcdserver: request timed out');
    }
    respond(201, event);
  });
  const listening = await listen(server, 'https');
  return {
    environment: { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(listening.port) },
    ...{ serviceAccount, refusals, renewToken },
    events: () => [...stored.values()],
    failAfterStoring: (requests) => {
      failures = requests;
    },
    async close() {
      await listening.close();
      removeDirectory(serviceAccount);
    },
  };
}

async function readBody(request: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) text += chunk;
  return text;
}

const fields: Readonly<Record<keyof Event, true>> = {
  ...{
    action: true,
    apiVersion: true,
    deprecatedCount: true,
    deprecatedFirstTimestamp: true,
    deprecatedLastTimestamp: true,
  },
  ...{ deprecatedSource: true, eventTime: true, kind: true, metadata: true, note: true, reason: true, regarding: true },
  ...{ related: true, reportingController: true, reportingInstance: true, series: true, type: true },
};
const referenceFields = ['apiVersion', 'fieldPath', 'kind', 'name', 'namespace', 'resourceVersion', 'uid'];
const subdomain = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

/** Returns the names of the API server's validation rules that a new Event violates. */
function validateEvent(event: Event, namespace: string): string[] {
  const { metadata, regarding, note = '', type = '', deprecatedSource } = event;
  const isValidText = (value: string | undefined, maxLength: number) =>
    value !== undefined && value !== '' && value.length <= maxLength;
  const rules: readonly (readonly [string, boolean])[] = [
    ['unknown field', Object.keys(event).every((key) => Object.hasOwn(fields, key))],
    ['unknown field of regarding', Object.keys(regarding ?? {}).every((key) => referenceFields.includes(key))],
    ['apiVersion and kind', event.apiVersion === 'events.k8s.io/v1' && event.kind === 'Event'],
    ['metadata.name', (metadata?.name ?? '').length <= 253 && subdomain.test(metadata?.name ?? '')],
    ['metadata.namespace', metadata?.namespace === namespace && subdomain.test(namespace)],
    ['eventTime', /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/.test(event.eventTime)],
    [
      'reportingController',
      /^([a-z0-9.-]+\/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$/.test(event.reportingController ?? ''),
    ],
    ['reportingInstance', isValidText(event.reportingInstance, 128)],
    ['action', isValidText(event.action, 128)],
    ['reason', isValidText(event.reason, 128)],
    ['note', Buffer.byteLength(note) <= 1024],
    ['type', type === 'Normal' || type === 'Warning'],
    [
      'involvedObject.namespace',
      regarding?.namespace === undefined ? ['default', 'kube-system'].includes(namespace) : true,
    ],
    ['series.count', event.series === undefined || event.series.count >= 2],
    ['deprecated fields', deprecatedSource === undefined && event.deprecatedCount === undefined],
    ['deprecated times', (event.deprecatedFirstTimestamp ?? event.deprecatedLastTimestamp) === undefined],
  ];
  return rules.filter(([, isValid]) => !isValid).map(([name]) => name);
}
