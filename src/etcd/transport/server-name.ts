import { isIP } from 'node:net';

/** etcd logs the TLS server name of a rejected connection, so this name identifies etcdoc's own in its log. */
export const ownServerName = 'etcdoc.invalid';

/** An IP address is not a valid server name, which leaves the field free. */
export const pickServerName = (host: string): string => (isIP(host) === 0 ? host : ownServerName);
