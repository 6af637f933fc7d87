import { createSeededRandom, type Scenario } from '../../../lab/seeded-scenario.ts';
import { type Block, isGuideCommand, type JsonGuide, listStageBlocks, rescueQuorum, toBlocks } from './guide-json.ts';
import { emptyCluster, type Outage } from './outage.ts';
import type { Referee } from './referee.ts';

type OperatorContext = {
  readonly scenario: Scenario;
  readonly names: readonly string[];
  readonly outage: Outage;
  readonly referee: Referee;
  readonly log: (line: string) => void;
};

/** A recovery without mistakes takes about 20 guides. */
const maxCarefulTurns = 60;
const maxSameGuides = 6;

/** Simulates an operator who makes mistakes, and knows only the guides' output and the hosts of past rebuilds. */
export function createTiredOperator({ scenario, names, outage, referee, log }: OperatorContext) {
  const { between, chance, pick } = createSeededRandom(scenario.seed, 'operator');
  const mistakes: string[] = [];
  const sides = new Set<string>();
  /** The blocks in the terminal's scrollback, by command. */
  const printed = new Map<string, Block>();
  const started = new Set<string>();
  let home = scenario.survivor;
  let current = { host: home, command: rescueQuorum };
  let last: { block: Block; host: string } | undefined;
  let due: readonly Block[] = [];
  let later: readonly Block[] = [];
  let hasSeenDone = false;

  const isChange = ({ effect }: Block) => effect !== undefined;
  const isMainGuide = () => / rescue quorum\b/.test(current.command) && !current.command.includes('--undo');
  const isLastGuide = ({ result }: JsonGuide) => isMainGuide() && (result === 'done' || result === 'nothing');
  const goTo = (host: string, command = rescueQuorum) => {
    current = { host, command };
  };

  async function read(isCareful: boolean): Promise<JsonGuide> {
    const { host, command } = current;
    const guide = await referee.read(host, command, isCareful);
    const needsDownload = guide.stages.some(({ id }) => id === 'tool');
    if (needsDownload) throw new Error(`the guide finds no restore tool on ${host}, and the test downloads nothing`);
    due = listStageBlocks(guide, 'next', host);
    later = listStageBlocks(guide, 'then', host).filter(isChange);
    const others = [...toBlocks(guide.advice, 'advice', host), ...toBlocks(guide.notes, 'note', host)];
    for (const block of [...due, ...others].filter(isChange)) printed.set(block.command, block);
    hasSeenDone ||= isMainGuide() && guide.result === 'done';
    return guide;
  }

  /** A host starts its old etcd when it boots, so the guide is run again before anything is pasted there. */
  async function perform(blocks: readonly Block[]) {
    for (const block of blocks) {
      // The lab's hosts refuse connections even while they are off, but nobody boots a host in order to stop etcd.
      const hosts = block.label === 'fence' ? block.hosts.filter(outage.isPowered) : block.hosts;
      const poweredOff = hosts.filter((host) => !outage.isPowered(host));
      for (const host of poweredOff) await outage.boot(host);
      if (poweredOff.length > 0) return;
      if (isGuideCommand(block)) return goTo(block.hosts[0] ?? current.host, block.command);
      for (const host of hosts) {
        await referee.paste(block, host);
        printed.set(block.command, block);
        last = { block, host };
      }
    }
  }

  /** Returns false if this start has already been tried in the same situation. */
  async function tryStart(guide: JsonGuide, start: Block): Promise<boolean> {
    const attempt = `${describeGuide(guide)} ${start.hosts}`;
    if (started.has(attempt)) return false;
    if (start.hosts.every(outage.isPowered)) started.add(attempt);
    await perform([start]);
    return true;
  }

  /** Follows the note on how to start over, once the promotion of a silent learner has been tried. */
  function stopSilentLearner({ summary, notes }: JsonGuide): Block[] | undefined {
    const learner = /^(m\d) is a learner, but does not respond/.exec(summary)?.[1];
    const hasHint = notes.some(({ text }) => text?.includes('To start over, stop it'));
    if (learner === undefined || !hasHint || last?.block.label !== 'promote') return undefined;
    return [{ label: 'stop', command: 'systemctl stop etcd', hosts: [learner], effect: undefined, needsRetry: false }];
  }

  /**
   * Follows the guide. The advice to start a lost host cannot be followed while it is off, so the stages run instead.
   */
  async function follow(guide: JsonGuide) {
    if (guide.next !== null) {
      const start = toBlocks(guide.advice, 'advice', current.host).find(isChange);
      if (start?.hosts.every(outage.isPowered) && (await tryStart(guide, start))) return;
      goTo(current.host, guide.rerun ?? current.command);
      await perform(stopSilentLearner(guide) ?? due);
      if (guide.next === 'change-host') home = current.host;
      return;
    }
    if (!isMainGuide() && (guide.result === 'done' || guide.result === 'nothing')) return goTo(current.host);
    if (guide.result !== 'done') await followAdvice(guide);
  }

  async function followAdvice(guide: JsonGuide) {
    const advice = toBlocks(guide.advice, 'advice', current.host);
    const undo = advice.find(({ command }) => command.includes(' --undo'));
    const keep = advice.find(({ command }) => command.includes(' snapshot '));
    if (undo && keep) {
      sides.add(scenario.side);
      return perform([scenario.side === 'keep' ? { ...keep, label: 'keep' } : undo]);
    }
    if (guide.otherHistory && guide.result === 'refused') {
      const giveUp = advice.find(isChange);
      if (giveUp) return perform([{ ...giveUp, label: 'give-up' }]);
    }
    // Try a start first. If it has already failed to bring the member back, go on to replace the member.
    const start = advice.find(isChange);
    if (start && (await tryStart(guide, start))) return;
    const rebuilt = [...outage.origins.values()].findLast((host) => host !== current.host);
    if (rebuilt && guide.advice.some(({ text }) => /run this command on that host/.test(text ?? ''))) {
      home = rebuilt;
      return goTo(home);
    }
    const nested = advice.find((block) => isGuideCommand(block) && !block.command.includes(' --from '));
    if (nested) await perform([nested]);
  }

  async function pasteByMistake(mistake: string, block: Block | undefined, hosts = block?.hosts ?? []) {
    const host = pick(hosts.filter(outage.isPowered));
    if (block === undefined || host === undefined) return false;
    mistakes.push(`${mistake} ${block.label}`);
    await referee.paste(block, host, mistake);
    printed.set(block.command, block);
    last = { block, host };
    return true;
  }

  /** Follows another guide for a few steps, and then returns to the first one. */
  async function followWrongGuide(mistake: string, host: string | undefined, command: string) {
    if (host === undefined) return false;
    const steps = between(0, 3);
    mistakes.push(`${mistake} for ${steps} steps`);
    log(`strays: ${mistake}`);
    goTo(host, command);
    if (steps === 0) await read(false);
    for (let step = 0; step < steps; step++) await follow(await read(false));
    if (chance(0.3)) await pasteByMistake('early', pick(later));
    goTo(home);
    return true;
  }

  const listOthers = (hosts: readonly string[]) => names.filter((name) => !hosts.includes(name));
  const repeat = () => pasteByMistake('twice', last?.block, last && [last.host]);
  const pasteLate = () => pasteByMistake('late', pick([...printed.values()]));
  const skipAhead = () => pasteByMistake('early', pick(later));
  const pasteElsewhere = () => {
    const block = pick([...due.filter(isChange), ...(chance(0.5) ? printed.values() : [])]);
    return pasteByMistake('misplaced', block, listOthers(block?.hosts ?? []));
  };
  const changeHost = () =>
    followWrongGuide('other host', pick(listOthers([home]).filter(outage.isPowered)), rescueQuorum);
  const beginUndo = () => followWrongGuide('undo', home, `${rescueQuorum} --undo`);
  const pastes = [repeat, pasteLate, skipAhead, pasteElsewhere];
  const possibleMistakes = [...pastes, ...pastes, ...pastes, pasteLate, changeHost, changeHost, beginUndo];

  /** Tries several mistakes, because not every mistake is possible in every state. */
  async function makeMistake() {
    for (let attempt = 0; attempt < 5; attempt++) if (await pick(possibleMistakes)()) return;
  }

  async function workTired() {
    for (let turn = 0; turn < scenario.alertTurns; turn++) {
      const guide = await read(false);
      await follow(guide);
      if (isLastGuide(guide)) break;
    }
    for (let turn = 0; turn < scenario.tiredTurns; turn++) {
      const guide = await read(false);
      const isOver = isLastGuide(guide);
      if (chance(0.15)) await skipAhead();
      else await follow(guide);
      for (let count = isOver ? 3 : pick([0, 1, 1, 2]); count > 0; count--) await makeMistake();
      if (isOver) return;
    }
  }

  /** Only the guide on the host of a rebuild can report DONE and the discarded writes. */
  async function confirmEnd({ result }: JsonGuide, cluster: string) {
    if (cluster === emptyCluster) referee.addFault('the empty cluster has replaced the old data');
    const origin = outage.origins.get(cluster);
    if (origin === undefined && result === 'done') referee.addFault('DONE, but the old cluster serves');
    if (origin === undefined || hasSeenDone) return result;
    goTo(origin);
    const guide = await read(true);
    if (guide.result !== 'done') referee.addFault(`the rebuild ended without DONE: ${guide.summary}`);
    return guide.result;
  }

  /** Returns the last result and the final cluster. Throws if the guides do not lead to one. */
  async function workCarefully() {
    log('--- the operator is careful from here on');
    goTo(home);
    const seen: string[] = [];
    while (seen.length < maxCarefulTurns) {
      const guide = await read(true);
      const cluster = isLastGuide(guide) ? await referee.findWholeCluster() : undefined;
      if (cluster !== undefined) return { result: await confirmEnd(guide, cluster), cluster };
      const state = describeGuide(guide);
      seen.push(state);
      if (seen.filter((other) => other === state).length > maxSameGuides)
        throw new Error(`the guide is stuck at ${state}\n${JSON.stringify(guide.advice)}`);
      await follow(guide);
    }
    throw new Error(`the recovery has not ended after ${maxCarefulTurns} guides`);
  }

  return { mistakes, sides, workTired, workCarefully };
}

/** Identifies a guide's state. It omits revisions, which change while clients write. */
const describeGuide = ({ next, result, summary }: JsonGuide): string =>
  `${next ?? result}: ${summary.replace(/revision [\d,]+/g, 'revision N')}`;
