import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

// A module defines each message twice. generated.proto has the field numbers and types. The Go struct has the JSON
// names and the omitempty tags.

export type GoField = {
  readonly number: number;
  /** The JSON name. It is '' for an inlined struct, and undefined without a JSON tag. */
  readonly name: string | undefined;
  /** A protobuf scalar type or a message name. */
  readonly type: string;
  readonly shape: '' | '*' | '[]' | '{}';
  readonly omits: 'nothing' | 'empty' | 'zero';
};

export type GoMessage = {
  readonly fields: readonly GoField[];
  /** Whether it is a top-level object, with a kind and metadata. */
  readonly isKind: boolean;
  /** Whether it is a list in Go and JSON that only protobuf wraps in a message. */
  readonly isList: boolean;
};

/** Returns the messages of the modules in these directories, keyed by names such as `apps/v1.Deployment`. */
export function readGoMessages(directories: ReadonlyMap<string, string>): ReadonlyMap<string, GoMessage> {
  const packages = [...directories].flatMap(([module, root]) =>
    globSync('**/generated.proto', { cwd: root, exclude: ['**/testapigroup', '**/examples'] })
      .sort()
      .map((file) => ({ directory: join(root, dirname(file)), id: toProtoPackage(`${module}/${dirname(file)}`) })),
  );
  const prefixes = new Map(packages.map(({ id, directory }) => [id, readPackagePrefix(directory)]));
  return new Map(
    packages.flatMap(({ id, directory }) => {
      const qualifyName = (type: string): string => {
        if (/^[a-z0-9]+$/.test(type)) return type;
        const [, packageId = id, name] = /^(?:\.?(.*)\.)?(\w+)$/.exec(type) ?? [];
        return `${prefixes.get(packageId)}.${name}`;
      };
      return [...readPackageMessages(directory, qualifyName)];
    }),
  );
}

const toProtoPackage = (path: string) => path.replaceAll('/', '.').replaceAll('-', '_');
const readWithoutComments = (path: string) => readFileSync(path, 'utf8').replace(/^\s*\/\/.*$/gm, '');

/** Returns the apiVersion of an API package, or the name of any other package. */
function readPackagePrefix(directory: string): string {
  const version = directory.split('/').at(-1) ?? '';
  const register = join(directory, 'register.go');
  const group = existsSync(register) ? /GroupName\s*=\s*"(.*)"/.exec(readWithoutComments(register))?.[1] : undefined;
  if (group === 'meta.k8s.io' && version === 'v1') return 'meta';
  return group ? `${group}/${version}` : version;
}

function* readPackageMessages(
  directory: string,
  qualifyName: (type: string) => string,
): Generator<[string, GoMessage]> {
  const go = readGoSource(directory);
  const proto = readWithoutComments(join(directory, 'generated.proto'));
  for (const [, name = '', body = ''] of proto.matchAll(/^message (\w+) \{(.*?)^\}/gms)) {
    const struct = findStructBody(go, name, directory);
    const lines = body.matchAll(/^\s*(?:(optional|repeated) (\S+)|map<string, (\S+)>) \w+ = (\d+)/gm);
    const fields = [...lines].map(([, label, type, typeInMap, number]): GoField => {
      const { isPointer, ...json } = parseStructField(struct, Number(number));
      const shape = formatShape(label, isPointer);
      return { number: Number(number), type: qualifyName(type ?? typeInMap ?? ''), shape, ...json };
    });
    const isKind = /\bTypeMeta\s+`/.test(struct) && fields.some(({ type }) => type === 'meta.ObjectMeta');
    yield [qualifyName(name), { fields, isKind, isList: go.includes(`\ntype ${name} []`) }];
  }
}

function readGoSource(directory: string): string {
  const files = readdirSync(directory).filter((file) => /(?<!_test|\.pb)\.go$/.test(file));
  return files.map((file) => readWithoutComments(join(directory, file))).join('\n');
}

/** Follows declarations that refer to another version of the group: `type MatchCondition v1.MatchCondition`. */
function findStructBody(go: string, name: string, directory: string): string {
  const [, version, targetName = ''] = new RegExp(`^type ${name} (v\\d\\w*)\\.(\\w+)$`, 'm').exec(go) ?? [];
  if (version !== undefined) return findStructBody(readGoSource(join(directory, '..', version)), targetName, directory);
  return new RegExp(`^type ${name} struct ?\\{\n(.*?)^\\}`, 'ms').exec(go)?.[1] ?? '';
}

function parseStructField(
  struct: string,
  number: number,
): Pick<GoField, 'name' | 'omits'> & { readonly isPointer: boolean } {
  const line = new RegExp(`^(.*)\`(.*protobuf:"\\w+,${number},.*)\``, 'm');
  const [, declaration = '', tags = ''] = line.exec(struct) ?? [];
  const [name, ...options] = /\bjson:"(.*?)"/.exec(tags)?.[1]?.split(',') ?? [];
  const omits = (['zero', 'empty'] as const).find((kind) => options.includes(`omit${kind}`)) ?? 'nothing';
  return { name, omits, isPointer: /\s\*/.test(declaration) };
}

function formatShape(label: string | undefined, isPointer: boolean | undefined) {
  if (label === undefined) return '{}';
  if (label === 'repeated') return '[]';
  return isPointer ? '*' : '';
}
