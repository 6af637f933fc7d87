import { describe, expect, test } from 'vitest';
import { optionalColumns } from '../../src/ui/members/columns.ts';
import { makeScreen, slowDiskView } from './make-screen.ts';

describe('overlays and prompts', () => {
  test('Esc undoes one thing at a time', () => {
    const { press } = makeScreen();
    press('/', ...'cp-3', 'enter', '7', 'e', '?');
    expect(press().overlay.kind).toBe('help');
    expect(press('esc')).toMatchObject({ overlay: { kind: 'none' }, zoomed: true, filter: 'cp-3' });
    expect(press('esc')).toMatchObject({ zoomed: false, filter: 'cp-3' });
    expect(press('esc').filter).toBe('');
  });

  test('keys type into a prompt instead of acting', () => {
    const { press, tools, asked } = makeScreen();
    press('m', ...'qq', 'backspace', 'space', ...'x?');
    expect(press().prompt).toMatchObject({ purpose: 'mark', text: 'q x?' });
    press('enter');
    expect(asked).toEqual(['mark q x?']);
    expect(press('m', 'a', 'ctrl-c').prompt).toBeUndefined();
    expect(tools).toEqual([]);
  });

  test('columns cycle through off, on and automatic', () => {
    const { press } = makeScreen();
    const key = optionalColumns[1]?.key ?? '';
    expect(press('f', 'j', 'space').columns).toEqual({ [key]: false });
    expect(press('space').columns).toEqual({ [key]: true });
    expect(press('space').columns).toEqual({});
  });

  test.each([
    ['the current problem while no member is selected', [], 'advice'],
    ['the selected member', ['j'], 'detail'],
    ['what to do', ['1'], 'advice'],
    ['the whole log', ['7'], 'log'],
  ])('Enter opens %s, and Esc goes back to it', (_, keys, kind) => {
    const { press } = makeScreen();
    const { focus, selectedId } = press(...keys);
    expect(press('enter').overlay.kind).toBe(kind);
    expect(press('j')).toMatchObject(kind === 'log' ? { list: { selectedKey: '1' } } : { overlayScroll: 1 });
    expect(press('esc')).toMatchObject({ overlay: { kind: 'none' }, focus, ...(selectedId && { selectedId }) });
  });

  test('Enter toggles zoom on a chart', () => {
    const { press } = makeScreen();
    expect(press('3', 'enter')).toMatchObject({ focus: 'chart', zoomed: true });
    expect(press('enter').zoomed).toBe(false);
  });

  test('Esc returns to live after closing all overlays', () => {
    const { press } = makeScreen();
    expect(press('[', '[', '?').paused).toBe(27);
    expect(press('esc').paused).toBe(27);
    expect(press('esc').paused).toBeUndefined();
  });

  test('the filter applies while typing, and Esc clears it', () => {
    const { press } = makeScreen();
    const shown = (...keys: string[]) => press(...keys).prompt;
    expect(shown('/', ...'cp-3')).toMatchObject({ purpose: 'filter' });
    expect(press().filter).toBe('cp-3');
    expect(press('backspace').filter).toBe('cp-');
    expect(press('esc')).toMatchObject({ filter: '', prompt: undefined });
  });

  test('m and Enter add a mark without text', () => {
    const { press, asked } = makeScreen();
    press('m', 'enter');
    expect(asked).toHaveLength(1);
    expect(asked[0]).toMatch(/^mark/);
  });

  test('x toggles resolved entries, and the event log keeps all', () => {
    const { press, screen } = makeScreen();
    const before = screen.frame().view?.events;
    expect(press('x').ongoingOnly).toBe(true);
    expect(screen.frame().view?.events).toEqual(before);
    expect(press('x').ongoingOnly).toBe(false);
  });

  test('alerts are acknowledged once', () => {
    const { press } = makeScreen();
    expect(press('a').acknowledged).toEqual(slowDiskView.alerts.map(({ key }) => key));
    expect(press('a').message?.text).toBe('a: no alert needs acknowledging');
  });
});

describe('diagnostics', () => {
  const entry = { id: 'health', title: 'health', effect: 'read', needs: 'members', help: 'asks' } as const;

  test('run from their list; leaving one cancels it', async () => {
    let cancelled = false;
    const { press } = makeScreen({
      diagnostics: [entry],
      async *runDiagnostic(_, signal) {
        signal.addEventListener('abort', () => {
          cancelled = true;
        });
        yield { kind: 'progress', done: 1, total: 2, text: 'cp-1' };
        await new Promise(() => {});
      },
    });
    press('D', 'enter');
    await new Promise((resolve) => setTimeout(resolve));
    expect(press().overlay).toMatchObject({ kind: 'diagnostic', id: 'health', running: true, events: [{ done: 1 }] });
    expect(press('esc').overlay).toEqual({ kind: 'diagnostics', cursor: 0 });
    expect(cancelled).toBe(true);
  });

  test('that need confirmation run on Enter and cancel on Esc', async () => {
    const answers: boolean[] = [];
    const { press } = makeScreen({
      diagnostics: [entry],
      async *runDiagnostic(_, __, ask) {
        const agrees = await ask({ text: 'It writes 10M. ' });
        answers.push(agrees);
        if (agrees) yield { kind: 'progress', done: 1, total: 2, text: 'writing' };
        await new Promise(() => {});
      },
    });
    const flushTimers = () => new Promise((resolve) => setTimeout(resolve));
    press('D', 'enter');
    await flushTimers();
    expect(press().overlay).toMatchObject({ question: 'It writes 10M. ', events: [] });
    press('esc');
    await flushTimers();
    press('enter');
    await flushTimers();
    expect(answers).toEqual([false]);
    press('enter');
    await flushTimers();
    expect(answers).toEqual([false, true]);
    expect(press().overlay).not.toHaveProperty('question', expect.any(String));
    // Pressing Enter again does not cancel the diagnostic.
    expect(press('enter').overlay).toMatchObject({ running: true, events: [{ text: 'writing' }] });
  });

  test('report a failure', async () => {
    const { press } = makeScreen({
      diagnostics: [entry],
      // biome-ignore lint/correctness/useYield: it fails before it has anything to say
      async *runDiagnostic() {
        throw new Error('no member is known yet');
      },
    });
    press('D', 'enter');
    await new Promise((resolve) => setTimeout(resolve));
    expect(press().overlay).toMatchObject({ running: false });
  });
});

describe('exports', () => {
  test('y, o and R report their result in the status line', async () => {
    const { press, screen } = makeScreen();
    const pressForMessage = async (key: string) => {
      press(key);
      await new Promise((resolve) => setTimeout(resolve));
      return screen.frame().state.message?.text;
    };
    expect(await pressForMessage('y')).toBe('copied 2 lines');
    expect(await pressForMessage('o')).toBe('wrote sample 29');
    expect(await pressForMessage('O')).toBe('wrote the report');
    expect(await pressForMessage('R')).toBe('recording');
  });

  test('a failure is reported, not thrown', async () => {
    const { press, screen } = makeScreen({ copy: async () => Promise.reject(new Error('disk full')) });
    press('y');
    await new Promise((resolve) => setTimeout(resolve));
    expect(screen.frame().state.message).toEqual({ text: 'disk full', tone: 'warning' });
  });
});
