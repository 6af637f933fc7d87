import { homedir, hostname, tmpdir, userInfo } from 'node:os';

/** Returns strings that a published recording must not contain: host name, local paths, secrets and load keys. */
export function listPrivateStrings(paths: readonly string[] = []): string[] {
  const secrets = ['PRIVATE KEY', 'BEGIN CERTIFICATE', 'password', 'etcdoc-lab/load', 'etcdoc-lab/fill'];
  const hostDetails = [process.cwd(), homedir(), `${tmpdir()}/`, hostname(), `/${userInfo().username}/`, ...paths];
  return [...secrets, ...hostDetails.filter((text) => text.length > 3)];
}
