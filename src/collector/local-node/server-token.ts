import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { type RancherProduct, readRancherSettings } from '../../etcd/discovery/distributions/rancher.ts';
import type { Launch } from '../../etcd/discovery/next-start.ts';
import { canSeeUnits } from '../../etcd/discovery/systemd/read-unit.ts';
import { canSeePath } from '../../etcd/discovery/visibility.ts';
import type { Connection } from '../../etcd/transport/connection.ts';
import { createEtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import { toPrefixRange } from '../../etcd/transport/grpc/key-ranges.ts';
import { createClientContext } from '../../etcd/transport/member-clients.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { toDisposable } from '../../system/disposable.ts';
import { runUnlessHung } from '../../system/guarded-fs/deferred-fs.ts';
import { findServerDirectory } from './rancher-start.ts';
import { canJudgePath, isExpandedLater, type StartContext } from './start-context.ts';

// RKE2 and K3s store their bootstrap data under a key that is derived from the server token. A server exits at its next
// start if its token has no such key, as after a rotation. Neither the token nor a key leaves this file.

type Place = Pick<StartContext, 'host' | 'visibility'>;

const prefix = '/bootstrap/';
/** A cluster has one key, and two during a rotation. */
const maxKeys = 100;

const unread: StartFault = { effect: 'exit', answer: 'note', fact: { kind: 'token-unread' } };

/** Returns a fault unless the token of the server's next start is known to open the bootstrap data. */
export async function checkServerToken(
  place: Place,
  launch: Launch | undefined,
  listKeys: () => Promise<readonly string[]>,
): Promise<StartFault | undefined> {
  const directory = launch && findServerDirectory(launch);
  if (directory === undefined) return undefined;
  const token = await runUnlessHung(() => readServerToken(place, launch?.id === 'k3s' ? 'k3s' : 'rke2', directory));
  if ('fact' in token) return token;
  const keys = await listKeys().catch(() => undefined);
  if (keys === undefined) return unread;
  if (keys.length === 0) return { effect: 'exit', answer: 'note', fact: { kind: 'no-bootstrap-data' } };
  if (opensData(token.value, keys)) return undefined;
  // The server saves the token that it uses, so it contradicts an uncertain reading.
  if (!token.isExact && opensData(token.saved, keys)) return unread;
  return {
    effect: 'exit',
    answer: token.isExact ? 'no' : 'unknown',
    fact: { kind: 'token-rejected', file: token.file },
  };
}

/** Reads no values. It lists the keys instead of asking for one, which etcd could log. */
export async function listBootstrapKeys(connection: Connection, endpoint: string, signal: AbortSignal) {
  // A login would be a write to raft.
  const context = await runUnlessHung(() => createClientContext({ ...connection, user: undefined }));
  using client = toDisposable(createEtcdClient(endpoint, context));
  const request = { ...toPrefixRange(prefix), limit: maxKeys, want: 'keys' } as const;
  const { keys } = await client.keys(request, connection.commandTimeoutMs, signal);
  return keys.map(({ key }) => Buffer.from(key).toString());
}

type ServerToken = {
  readonly value: string;
  readonly file: string;
  /** The content of `server/token`. */
  readonly saved: string;
  /** False if a script or a shell can give the server another value. */
  readonly isExact: boolean;
};

/** `token-file` overrides `token`. If the result is empty, the server uses the token that it has saved. */
function readServerToken(place: Place, product: RancherProduct, directory: string): ServerToken | StartFault {
  const { host, visibility } = place;
  const { settings, findOrigin, config, failure, unit } = readRancherSettings(host, product);
  const isVisible = canSeeUnits(host, visibility) && canSeePath(visibility, host.path(config));
  if (!isVisible || failure !== undefined || unit?.deniedFile !== undefined) return unread;
  const savedFile = `${directory}/token`;
  const saved = host.text(savedFile)?.trim() ?? '';
  const isDirect = unit?.args.includes('server') === true && !unit.hasUnknownSpecifier;
  let value = settings.token?.trim();
  let file = findOrigin('token')?.file ?? '';
  if (settings['token-file']) {
    file = resolve(unit?.workingDir ?? '/', settings['token-file']);
    if (!canJudgePath(place, file)) return unread;
    const read = host.read(file);
    const config = findOrigin('token-file')?.file ?? 'its environment';
    if (read.state === 'absent')
      return { effect: 'exit', answer: 'unknown', fact: { kind: 'file-missing', file, config } };
    if (read.state !== 'text') return unread;
    value = read.text.trim();
  }
  if (!value) return saved === '' ? unread : { value: saved, file: savedFile, saved, isExact: isDirect };
  // YAML rounds a long number.
  const isLiteral = !isExpandedLater(value) && !(Number(value) > Number.MAX_SAFE_INTEGER);
  return { value, file, saved, isExact: isDirect && isLiteral && file !== '' };
}

/** A full token is `K10HASH::USER:PASSWORD`. The server migrates the older keys of the whole and of the empty token. */
function opensData(token: string, keys: readonly string[]): boolean {
  const password = /^K10(?:.*?::)?[^:]*:(.+)$/s.exec(token)?.[1] ?? token;
  const toKey = (text: string) => prefix + createHash('sha256').update(text).digest('hex').slice(0, 12);
  return [password, token, ''].some((text) => keys.includes(toKey(text)));
}
