import {
  CORE_SCHEMA,
  DEFAULT_SCALAR_STYLE_RULES,
  DUMP_SCHEMA,
  dump,
  loadAll,
  SCALAR_STYLE,
  type ScalarStyleRule,
  type ScalarTagDefinition,
  type Schema,
  YAMLException,
} from 'js-yaml';
import { clean } from '../../text/clean.ts';
import { wholeNumber } from './json.ts';

/** YAML in the style of kubectl. It is fit for a terminal as it is, and reads back as the same value. */
export function writeYaml(value: unknown): string {
  const text = dump(value, {
    schema: schemaToWrite,
    lineWidth: -1,
    noRefs: true,
    skipInvalid: true,
    seqNoIndent: true,
    quoteStyle: 'double',
    scalarStyleRules: [quoteForEscapes, ...Object.values(DEFAULT_SCALAR_STYLE_RULES), quoteJsonSingly],
  });
  return withEscapes(text);
}

/** The documents of a text that hold something; JSON is YAML too. Throws with the line of a mistake, and without the text there. */
export function readYaml(text: string): readonly unknown[] {
  try {
    // An alias can make a small text stand for gigabytes.
    return loadAll(text, { schema: schemaToRead, maxAliases: 0, maxDepth: 200 }).filter((one) => one !== null);
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    throw new Error(`invalid YAML on line ${(error.mark?.line ?? 0) + 1}: ${error.reason}`);
  }
}

/** What `clean` would change is written as an escape of YAML, which loses nothing. */
const withEscapes = (text: string): string =>
  text.replace(/[^ -~\n]/gu, (character) => {
    if (clean(character) === character) return character;
    const code = (character.codePointAt(0) ?? 0).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
  });

/** Only double quotes know escapes. */
const quoteForEscapes: ScalarStyleRule = (layout) => {
  if (withEscapes(layout.node.value) !== layout.node.value) layout.style = SCALAR_STYLE.DOUBLE_QUOTED;
};

/** JSON in double quotes is hard to read. */
const quoteJsonSingly: ScalarStyleRule = (layout) => {
  const { value } = layout.node;
  if (layout.style === SCALAR_STYLE.DOUBLE_QUOTED && value.includes('"') && /^[ -~]*$/.test(value))
    layout.style = SCALAR_STYLE.SINGLE_QUOTED;
};

/** The same schema with whole numbers of any size. In `0644` the 0 means octal, as it does for kubectl. */
function withLargeNumbers(schema: Schema): Schema {
  const int = schema.lookupScalarTag('tag:yaml.org,2002:int') as ScalarTagDefinition;
  return schema.withTags({
    ...int,
    resolve: (source, ...rest) => {
      if (/^0[0-7]+$/.test(source)) return Number.parseInt(source, 8);
      return /^-?[1-9]\d*$/.test(source) ? wholeNumber(BigInt(source)) : int.resolve(source, ...rest);
    },
    identify: (value) => typeof value === 'bigint' || int.identify(value),
  });
}

const schemaToWrite = withLargeNumbers(DUMP_SCHEMA);
const schemaToRead = withLargeNumbers(CORE_SCHEMA);
