import type { Key } from 'ink';
import { describe, expect, test } from 'vitest';
import { formatKeyName, listKeyHelp } from '../../../src/ui/keys/keymap.ts';
import { parseKeyNames, toTypedCharacter } from '../../../src/ui/keys/terminal-input.ts';
import { keymap, overlays, paneList } from '../../../src/ui/registry.ts';

const noKey: Key = {
  upArrow: false,
  downArrow: false,
  leftArrow: false,
  rightArrow: false,
  pageDown: false,
  pageUp: false,
  home: false,
  end: false,
  return: false,
  escape: false,
  ctrl: false,
  shift: false,
  tab: false,
  backspace: false,
  delete: false,
  meta: false,
  super: false,
  hyper: false,
  capsLock: false,
  numLock: false,
};

describe('input becomes key names', () => {
  test.each<[string, Partial<Key>, string[]]>([
    ['j', {}, ['j']],
    ['jjk', {}, ['j', 'j', 'k']],
    [' ', {}, ['space']],
    ['', { upArrow: true }, ['up']],
    ['\r', { return: true }, ['enter']],
    ['\t', { tab: true }, ['tab']],
    ['', { tab: true, shift: true }, ['shift-tab']],
    ['c', { ctrl: true }, ['ctrl-c']],
    ['G', { shift: true }, ['G']],
    ['x', { meta: true }, ['unknown']],
    ['', { escape: true }, ['esc']],
    ['ab\r', {}, ['a', 'b', 'enter']],
    ['a\u0007\u202eb', {}, ['a', 'b']],
    ['q', { eventType: 'release' }, []],
    ['', {}, ['unknown']],
  ])('%j %j', (input, key, names) => {
    expect(parseKeyNames(input, { ...noKey, ...key })).toEqual(names);
  });

  test('only printable characters are typed as text', () => {
    expect([
      toTypedCharacter('a'),
      toTypedCharacter('space'),
      toTypedCharacter('é'),
      toTypedCharacter('up'),
      toTypedCharacter('ctrl-c'),
    ]).toEqual(['a', ' ', 'é', undefined, undefined]);
  });
});

describe('the keymap', () => {
  test('has no conflicting bindings', () => {
    const keys = keymap.flatMap((row) => row.keys);
    expect(keys.length).toBe(new Set(keys).size);
  });

  test('has the opener of every pane and overlay, in its group', () => {
    const openers = [...paneList, ...Object.values(overlays)].flatMap(({ opener }) => opener ?? []);
    expect(openers.length).toBeGreaterThan(5);
    for (const { keys, group } of openers) expect(keymap).toContainEqual(expect.objectContaining({ keys, group }));
  });

  test('has every key of the design', () => {
    const designed =
      '? h q ctrl-c esc space p Z z [ ] T t { } b end L + - d r ctrl-l up down j k pageup pagedown home g G tab shift-tab 1 2 3 4 5 6 7 8 9 e enter s < > I f / n N w c A m a x l y o R H v ctrl-z D';
    expect(designed.split(' ').filter((key) => !keymap.some(({ keys }) => keys.includes(key)))).toEqual([]);
  });

  test('describes each key for help and README', () => {
    for (const { key, help, group } of listKeyHelp(keymap)) {
      expect(key).not.toBe('');
      expect(help.length).toBeGreaterThan(3);
      expect(group).not.toBe('');
    }
    expect(listKeyHelp(keymap).find(({ help }) => help === 'sample now')).toMatchObject({
      key: 'r',
      help: 'sample now',
      group: 'time',
    });
  });

  test('formats keys for display', () => {
    expect(['ctrl-l', 'space', 'shift-tab', 'q'].map(formatKeyName)).toEqual(['Ctrl-L', 'Space', 'Shift-Tab', 'q']);
  });
});
