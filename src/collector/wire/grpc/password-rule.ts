import { isLoopback } from '../../../model/basics/loopback.ts';
import type { LocalAddress } from '../../discovery/tcp-table.ts';
import type { Connection } from '../connection.ts';
import { parseEndpoint } from '../endpoint.ts';

/** Why neither password nor token is sent to an endpoint; undefined when they may be. */
type Refusal = string | undefined;

/** The refusal for an endpoint; a promise only with `local`, the server's address when it is on this machine: who listens there is looked up. */
export type PasswordRule = (endpoint: URL, local?: LocalAddress) => Refusal | Promise<Refusal>;

/**
 * The rule for this connection. The addresses of members come from the members themselves, so they are not trusted like those that a person
 * gave. Without TLS a password goes to the given endpoints. It goes to other addresses only when no given endpoint uses TLS, and beyond
 * this machine only when a given endpoint is beyond it too.
 */
export function passwordRuleFor(connection: Pick<Connection, 'endpoints'> & Partial<Connection>): PasswordRule {
  const { endpoints, origin: foundBy, untrustedUser, hostRoot, tls } = connection;
  const unlessGiven = 'if you trust it, pass it with --endpoints';
  if (untrustedUser !== undefined)
    return () => `the password is not sent to an address taken from a process of ${untrustedUser}: ${unlessGiven}`;
  const given = endpoints.map(parseEndpoint);
  const origins = new Set(given.map(({ origin }) => origin));
  const everyPlain = given.every(({ protocol }) => protocol === 'http:');
  const beyondLoopback = given.some(({ hostname }) => !isLoopback(hostname));
  const byAddress = ({ protocol, hostname, origin }: URL): Refusal => {
    if (protocol === 'https:' || origins.has(origin)) return undefined;
    if (everyPlain && (beyondLoopback || isLoopback(hostname))) return undefined;
    return `the password is not sent to ${origin} without TLS: make the member advertise https, or pass that URL with --endpoints`;
  };
  if (foundBy === undefined) return byAddress;
  // It reads the settings of a running etcd, as discovery has done before.
  const loaded = import('../../discovery/port-owner.ts');
  const byListener = async (endpoint: URL, local: LocalAddress): Promise<Refusal> => {
    const listener = (await loaded).untrustedUserAt(local, hostRoot);
    if (listener === undefined) return byAddress(endpoint);
    return `the password is not sent to ${endpoint.origin}, where a process of ${listener} is listening: ${unlessGiven}`;
  };
  return (endpoint, local) => {
    // While etcd is down any user can listen on its port. Only a certificate proves that etcd answers.
    const isVerified = endpoint.protocol === 'https:' && tls?.insecureSkipVerify !== true;
    return isVerified || local === undefined ? byAddress(endpoint) : byListener(endpoint, local);
  };
}
