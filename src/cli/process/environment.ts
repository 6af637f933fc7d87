import { homedir } from 'node:os';
import { basename } from 'node:path';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Falls back to `/` without HOME and a passwd entry, as with systemd's DynamicUser= or in a container. */
export function getHomeDirectory(env: Environment): string {
  if (env.HOME) return env.HOME;
  try {
    return homedir();
  } catch {
    return '/';
  }
}

/** Whether etcdoc was started under the name of its kubectl plugin. Node.js has the script's name in `argv[1]`. */
export const isKubectlPlugin = (): boolean =>
  [process.argv0, process.argv[1]].some((path) => basename(path ?? '') === 'kubectl-etcdoc');
