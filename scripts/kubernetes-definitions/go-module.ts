import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

// A message stands twice in a module. generated.proto has the numbers and types of its fields; the struct in Go has their names in JSON,
// and says which of them are left out when they are empty.

export type GoField = {
  readonly number: number;
  /** In JSON; '' for a struct whose fields stand among those of the outer one. Undefined when Go does not say. */
  readonly name: string | undefined;
  /** A type of protobuf, or the name of a message. */
  readonly type: string;
  readonly shape: '' | '*' | '[]' | '{}';
  readonly omits: 'nothing' | 'empty' | 'zero';
};

export type GoMessage = {
  readonly fields: readonly GoField[];
  /** Whether it is a whole object, with a kind and metadata. */
  readonly isKind: boolean;
  /** Whether it is a list in Go and JSON, and a message in protobuf alone. */
  readonly isList: boolean;
};

/** The messages of modules that lie in these directories, by names such as `apps/v1.Deployment`. */
export function messagesIn(directories: ReadonlyMap<string, string>): ReadonlyMap<string, GoMessage> {
  const packages = [...directories].flatMap(([module, root]) =>
    globSync('**/generated.proto', { cwd: root, exclude: ['**/testapigroup', '**/examples'] })
      .sort()
      .map((file) => ({ directory: join(root, dirname(file)), id: dotted(`${module}/${dirname(file)}`) })),
  );
  const prefixes = new Map(packages.map(({ id, directory }) => [id, prefixOf(directory)]));
  return new Map(
    packages.flatMap(({ id, directory }) => {
      const fullName = (type: string): string => {
        if (/^[a-z0-9]+$/.test(type)) return type;
        const [, other = id, name] = /^(?:\.?(.*)\.)?(\w+)$/.exec(type) ?? [];
        return `${prefixes.get(other)}.${name}`;
      };
      return [...messagesOfPackage(directory, fullName)];
    }),
  );
}

const dotted = (path: string) => path.replaceAll('/', '.').replaceAll('-', '_');
const read = (path: string) => readFileSync(path, 'utf8').replace(/^\s*\/\/.*$/gm, '');

/** The apiVersion of a package; of one that is no API its own name. */
function prefixOf(directory: string): string {
  const version = directory.split('/').at(-1) ?? '';
  const register = join(directory, 'register.go');
  const group = existsSync(register) ? /GroupName\s*=\s*"(.*)"/.exec(read(register))?.[1] : undefined;
  if (group === 'meta.k8s.io' && version === 'v1') return 'meta';
  return group ? `${group}/${version}` : version;
}

function* messagesOfPackage(directory: string, fullName: (type: string) => string): Generator<[string, GoMessage]> {
  const go = sourceOf(directory);
  const proto = read(join(directory, 'generated.proto'));
  for (const [, name = '', body = ''] of proto.matchAll(/^message (\w+) \{(.*?)^\}/gms)) {
    const struct = structOf(go, name, directory);
    const lines = body.matchAll(/^\s*(?:(optional|repeated) (\S+)|map<string, (\S+)>) \w+ = (\d+)/gm);
    const fields = [...lines].map(([, label, type, typeInMap, number]): GoField => {
      const { isPointer, ...json } = inStruct(struct, Number(number));
      const shape = label === undefined ? '{}' : label === 'repeated' ? '[]' : isPointer ? '*' : '';
      return { number: Number(number), type: fullName(type ?? typeInMap ?? ''), shape, ...json };
    });
    const isKind = /\bTypeMeta\s+`/.test(struct) && fields.some(({ type }) => type === 'meta.ObjectMeta');
    yield [fullName(name), { fields, isKind, isList: go.includes(`\ntype ${name} []`) }];
  }
}

function sourceOf(directory: string): string {
  const files = readdirSync(directory).filter((file) => /(?<!_test|\.pb)\.go$/.test(file));
  return files.map((file) => read(join(directory, file))).join('\n');
}

/** The body of a struct. Some are declared as that of another version of their group: `type MatchCondition v1.MatchCondition`. */
function structOf(go: string, name: string, directory: string): string {
  const [, version, other = ''] = new RegExp(`^type ${name} (v\\d\\w*)\\.(\\w+)$`, 'm').exec(go) ?? [];
  if (version !== undefined) return structOf(sourceOf(join(directory, '..', version)), other, directory);
  return new RegExp(`^type ${name} struct ?\\{\n(.*?)^\\}`, 'ms').exec(go)?.[1] ?? '';
}

/** What the struct says of the field with this number. */
function inStruct(struct: string, number: number): Pick<GoField, 'name' | 'omits'> & { readonly isPointer: boolean } {
  const line = new RegExp(`^(.*)\`(.*protobuf:"\\w+,${number},.*)\``, 'm');
  const [, declaration = '', tags = ''] = line.exec(struct) ?? [];
  const [name, ...options] = /\bjson:"(.*?)"/.exec(tags)?.[1]?.split(',') ?? [];
  const omits = options.includes('omitzero') ? 'zero' : options.includes('omitempty') ? 'empty' : 'nothing';
  return { name, omits, isPointer: /\s\*/.test(declaration) };
}
