import { quoteShellArg } from '../../util/strings.ts';
import { listVotersLeaderLast } from '../view/members/members.ts';
import type { MemberView } from '../view/view.ts';
import { getApiEndpoint } from './endpoint.ts';
import { appendEtcdocFlags, type ConnectionSettings } from './etcdctl.ts';

/**
 * The member that a command contacts unless it is about a particular one: a voter whose API responds, preferably the
 * leader. If only metrics are read, it is a voter that serves them.
 */
export function pickContactMember(members: readonly MemberView[]): MemberView | undefined {
  const voters = listVotersLeaderLast(members);
  return voters.findLast(hasRespondingApi) ?? voters.findLast((member) => getApiEndpoint(member) === undefined);
}

/**
 * Points the connection at a responding member if no initial endpoint is one. etcdoc keeps working through the members
 * that it found, but a pasted command starts from nothing. Returns the same object if it needs no change.
 */
export function toLiveConnection(
  connection: ConnectionSettings,
  members: readonly MemberView[],
  isDiscovered: boolean,
): ConnectionSettings {
  const { endpoints = [], srv } = connection;
  // SRV records also name the other members.
  if (srv || endpoints.length === 0) return connection;
  const responding = listVotersLeaderLast(members).filter(hasRespondingApi);
  if (responding.some(({ sample }) => endpoints.includes(sample.endpoint))) return connection;
  const contact = pickContactMember(members);
  const endpoint = contact && getApiEndpoint(contact);
  if (endpoint === undefined) return connection;
  // An explicit endpoint turns discovery off, so the discovered files must be passed too.
  const otherFlags = isDiscovered ? undefined : connection.otherFlags;
  return withEndpoint({ ...connection, otherFlags }, endpoint);
}

/** The same connection through one other endpoint. */
export function withEndpoint(connection: ConnectionSettings, endpoint: string): ConnectionSettings {
  const { otherFlags = appendEtcdocFlags('', connection, []).trim() } = connection;
  const envFlags = `--endpoints ${quoteShellArg(endpoint)} ${otherFlags}`.trimEnd();
  return { ...connection, endpoints: [endpoint], envFlags, otherFlags, exportedEndpoints: 0 };
}

/** `member` is not down. If it refuses calls, for lack of a leader or of a login, it still responds. */
const hasRespondingApi = ({ access }: MemberView): boolean => access !== 'metrics-only';
