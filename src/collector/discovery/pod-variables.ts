import { getOwn } from '../../util/json.ts';
import { listTrustedServers } from './distributions/process.ts';
import { type EtcdSettings, readEtcdVariables } from './evaluate-settings.ts';
import type { HostFiles } from './host-files.ts';

const reference = /\$\(([A-Za-z_][\w.-]*)\)/g;

/**
 * Expands `$(NAME)` as the kubelet does. Only the kubelet knows a variable such as the pod's IP address, so its value
 * is read from the running etcd. A reference stays as it is if there is none.
 */
export function expandPodVariables(host: HostFiles, flags: EtcdSettings, environment: EtcdSettings) {
  const expand = (values: EtcdSettings, variables: EtcdSettings): EtcdSettings =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        name,
        value.replace(reference, (whole, variable: string) => getOwn(variables, variable) ?? whole),
      ]),
    );
  const ownEnvironment = expand(environment, environment);
  const ownFlags = expand(flags, ownEnvironment);
  const templates = Object.entries({ ...readEtcdVariables(ownEnvironment), ...ownFlags }).filter(
    ([, value]) => value.search(reference) >= 0,
  );
  const candidates = (templates.length === 0 ? [] : listTrustedServers(host)).map(({ sources }) => {
    const running = { ...sources?.environment, ...sources?.flags };
    return templates.flatMap(([name, template]) => matchTemplate(template, running[name] ?? ''));
  });
  // A host can run several etcd processes.
  const variables = Object.fromEntries(candidates.toSorted((a, b) => b.length - a.length)[0] ?? []);
  return { flags: expand(ownFlags, variables), environment: expand(ownEnvironment, variables) };
}

/** Returns the variables that turn the template into the value, or none if it does not fit. */
function matchTemplate(template: string, value: string): [string, string][] {
  // The parts alternate between literal text and a variable's name.
  const [prefix = '', ...parts] = template.split(reference);
  if (!value.startsWith(prefix)) return [];
  const variables: [string, string][] = [];
  let rest = value.slice(prefix.length);
  for (let index = 0; index < parts.length; index += 2) {
    const [name = '', literal = ''] = parts.slice(index);
    const isLast = index + 2 >= parts.length;
    const end = isLast ? rest.length - literal.length : rest.indexOf(literal, 1);
    if (end < 1 || !rest.startsWith(literal, end)) return [];
    variables.push([name, rest.slice(0, end)]);
    rest = rest.slice(end + literal.length);
  }
  return variables;
}
