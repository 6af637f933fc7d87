import { homedir } from 'node:os';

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
