import {
  CORE_SCHEMA,
  DEFAULT_SCALAR_STYLE_RULES,
  DUMP_SCHEMA,
  dump,
  SCALAR_STYLE,
  type ScalarStyleRule,
  type ScalarTagDefinition,
  type Schema,
  YAMLException,
} from 'js-yaml';
import { loadYamlDocuments } from '../../../system/input/yaml.ts';
import { clean } from '../../../text/clean.ts';
import { narrowBigInt } from './values.ts';

/** Writes kubectl-style YAML that is safe for a terminal and parses back to the same value. */
export function formatObjectYaml(value: unknown): string {
  const text = dump(value, {
    schema: dumpSchema,
    lineWidth: -1,
    noRefs: true,
    skipInvalid: true,
    seqNoIndent: true,
    quoteStyle: 'double',
    scalarStyleRules: [quoteForEscapes, ...Object.values(DEFAULT_SCALAR_STYLE_RULES), singleQuoteJson],
  });
  return escapeUnsafe(text);
}

/** Returns the non-empty documents; also accepts JSON. Errors give the line number, never its content. */
export function parseObjectYaml(text: string): readonly unknown[] {
  try {
    return loadYamlDocuments(text, { schema: loadSchema, maxDepth: 200 }).filter((document) => document !== null);
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    throw new Error(`invalid YAML on line ${(error.mark?.line ?? 0) + 1}: ${error.reason}`);
  }
}

/** Escapes the characters that sanitizing would replace, so that nothing is lost. */
const escapeUnsafe = (text: string): string =>
  text.replace(/[^ -~\n]/gu, (character) => {
    if (clean(character) === character) return character;
    const code = (character.codePointAt(0) ?? 0).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
  });

/** Only double-quoted scalars support escapes. */
const quoteForEscapes: ScalarStyleRule = (layout) => {
  if (escapeUnsafe(layout.node.value) !== layout.node.value) layout.style = SCALAR_STYLE.DOUBLE_QUOTED;
};

/** JSON in double quotes is hard to read. */
const singleQuoteJson: ScalarStyleRule = (layout) => {
  const { value } = layout.node;
  if (layout.style === SCALAR_STYLE.DOUBLE_QUOTED && value.includes('"') && /^[ -~]*$/.test(value))
    layout.style = SCALAR_STYLE.SINGLE_QUOTED;
};

/** Adds integers of any size. A leading zero, as in `0644`, means octal, as it does for kubectl. */
function addBigInts(schema: Schema): Schema {
  const int = schema.lookupScalarTag('tag:yaml.org,2002:int') as ScalarTagDefinition;
  return schema.withTags({
    ...int,
    resolve: (source, ...rest) => {
      if (/^0[0-7]+$/.test(source)) return Number.parseInt(source, 8);
      return /^-?[1-9]\d*$/.test(source) ? narrowBigInt(BigInt(source)) : int.resolve(source, ...rest);
    },
    identify: (value) => typeof value === 'bigint' || int.identify(value),
  });
}

const dumpSchema = addBigInts(DUMP_SCHEMA);
const loadSchema = addBigInts(CORE_SCHEMA);
