import { dirname, resolve } from 'node:path';
// The package's entry point would also load the generated clients of every API group.
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { Cluster, User } from '@kubernetes/client-node/dist/config_types.js';
import { YAMLException } from 'js-yaml';
import { describeFileError } from '../../system/input/input-error.ts';
import { readSmallText } from '../../system/input/text.ts';
import { loadYamlDocuments } from '../../system/input/yaml.ts';
import { pathExists } from '../../system/regular-file.ts';
import { findSecrets, noteSecrets, redactSecrets } from '../../text/secrets.ts';
import { getNested, isRecord } from '../../util/json.ts';
import { joinFirstFew } from '../../util/strings.ts';
import { aliasLimitReason } from '../../util/yaml-limit.ts';
import { toYamlList } from '../discovery/yaml-values.ts';
import type { KubernetesAccess } from '../transport/connection.ts';
import { EtcdError } from '../transport/etcd-error.ts';

/** One context of a kubeconfig. All paths are absolute. */
export type KubeContext = {
  readonly name: string;
  readonly cluster: Cluster;
  readonly user: User;
  /** The official client does not read this key of kubectl. */
  readonly tokenFile?: string | undefined;
  /** The directory of the file that defines the user. */
  readonly directory: string;
};

/** Reads the selected context. Throws an EtcdError whose message never quotes the file's content. */
export function readKubeContext(access: KubernetesAccess): KubeContext {
  const files = listFiles(access).map(readKubeconfig);
  const where = files.map(({ path }) => path).join(', ');
  // As in kubectl, the first file that defines a name wins. The official client's merge rejects duplicates.
  const findFirst = <T>(select: (config: KubeConfig) => T | null | undefined) =>
    files.map(({ config }) => select(config)).find(Boolean) ?? undefined;
  const name = access.context ?? findFirst((config) => config.getCurrentContext());
  const context = findFirst((config) => config.getContextObject(name ?? ''));
  if (name === undefined || context === undefined) {
    const names = files.flatMap(({ config }) => config.getContexts().map((other) => other.name));
    const hint = names.length === 0 ? 'pass a kubeconfig' : `pass --context with one of ${joinFirstFew(names, 8)}`;
    throw createError(`${where} has no ${name === undefined ? 'current context' : `context ${name}`}: ${hint}`);
  }
  const cluster = findFirst((config) => config.getCluster(context.cluster));
  if (!/^https?:$/.test(URL.parse(cluster?.server ?? '')?.protocol ?? '') || cluster === undefined)
    throw createError(`${where} has no server URL for context ${name}`);
  const userFile = files.find(({ config }) => config.getUser(context.user));
  const user = userFile?.config.getUser(context.user) ?? { name: 'anonymous' };
  const directory = dirname(resolve(userFile?.path ?? ''));
  const entry = toYamlList(userFile?.content.users).find((other) => getNested(other, 'name') === user.name);
  const tokenFile = getNested(entry, 'user', 'tokenFile');
  const tokenPath = typeof tokenFile === 'string' && tokenFile !== '' ? resolve(directory, tokenFile) : undefined;
  return { name: String(name), cluster, user, directory, tokenFile: tokenPath };
}

/** Like kubectl, skips the missing files of a list. Distributions' files are alternatives, so only one is read. */
function listFiles({ files, isChosen }: KubernetesAccess): readonly string[] {
  const existing = files.filter((path) => pathExists(path));
  if (existing.length === 0) return files.slice(0, 1);
  return isChosen ? existing : existing.slice(0, 1);
}

function readKubeconfig(path: string) {
  const content = parseYaml(path);
  if (!isRecord(content)) throw createError(`${path} is not a kubeconfig`);
  const config = new KubeConfig();
  try {
    config.loadFromString(JSON.stringify(content, noteMisplacedSecret), { onInvalidEntry: 'filter' });
    config.makePathsAbsolute(dirname(resolve(path)));
  } catch {
    throw createError(`${path} is not a valid kubeconfig: check it with kubectl config view`);
  }
  return { path, content, config };
}

/** The keys whose values errors quote. */
const quotedKeys = /^(?:client-key|client-certificate|certificate-authority|token-?file|command|current-context)$/i;

function noteMisplacedSecret(key: string, value: unknown): unknown {
  if (typeof value === 'string' && quotedKeys.test(key)) noteSecrets(findSecrets(value));
  return value;
}

function parseYaml(path: string): unknown {
  try {
    // kubectl accepts empty files and duplicate keys, and reads only the first document.
    const [config] = loadYamlDocuments(readSmallText(path), { json: true });
    if (JSON.stringify(config)?.includes('\ufffd')) throw new Error('a value is not UTF-8: save the file as UTF-8');
    return config ?? {};
  } catch (error) {
    if (!(error instanceof YAMLException)) throw createError(`cannot read ${path}: ${describeFileError(error)}`);
    // The parser's message quotes the lines around the error, which can hold a key.
    const reason = error.reason === aliasLimitReason ? `: ${aliasLimitReason}` : '';
    throw createError(`${path} has a YAML error${error.mark ? ` on line ${error.mark.line + 1}` : ''}${reason}`);
  }
}

const createError = (text: string): EtcdError => new EtcdError('other', redactSecrets(text));
