import { getOrCreate } from '../../../util/collections.ts';

const english = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
/** If a name has several meanings, the first language wins. */
const languages = 'en de fr es pt it nl ru pl tr uk sv nb fi cs sk hu ro el id ca de-AT th he ar'.split(' ');
const namesByLanguage = new Map<string, readonly (readonly string[])[]>();
let previous = { name: '', month: 0 };

/** Returns 1 to 12, or 0 for an unknown name. */
export function parseMonth(name: string): number {
  if (name !== previous.name)
    previous = {
      name,
      month: english.indexOf(name) + 1 || Number(/\d+/.exec(name)?.[0] ?? findMonth(normalize(name))),
    };
  return previous.month;
}

/** The C library and ICU abbreviate differently, so any prefix of a name matches. */
function findMonth(prefix: string): number {
  for (const language of languages) {
    const months = getOrCreate(namesByLanguage, language, () => listNames(language));
    const index = months.findIndex((names) => names.some((name) => name.startsWith(prefix)));
    if (index >= 0) return index + 1;
  }
  return 0;
}

function listNames(language: string): readonly (readonly string[])[] {
  // Some languages inflect the month if a day comes with it.
  const formats = ([{ month: 'short' }, { month: 'long' }, { month: 'long', day: 'numeric' }] as const).map(
    (options) => new Intl.DateTimeFormat(language, { ...options, calendar: 'gregory' }),
  );
  return english.map((_, month) => formats.map((format) => normalize(format.format(Date.UTC(2000, month, 15)))));
}

const normalize = (name: string): string => name.toLowerCase().replace(/\bde |[\d\s.]/g, '');
