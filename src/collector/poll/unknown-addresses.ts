import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { timings } from '../../model/basics/timings.ts';
import { advertisesLoopback } from '../../model/checks/advertised.ts';
import { answered } from '../../model/sample/access.ts';
import type { ErrorKind, MemberSample, SampleError } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import { type Clients, listMisleads, type PageSources, readAnyPage, worksWithSilent } from './address-proofs.ts';
import { type Link, linkTo, pagesOf } from './peer-links.ts';

type Context = Clients & {
  readonly wasShared: (id: string) => boolean;
  /** Given where the polls read no metrics: one page is then read when a member is silent. */
  readonly readPages: PageSources | undefined;
};

/** What is remembered of a member since its last answer. */
type Silence = {
  /** Where and when (monotonic ms) it gave that answer; undefined when it has never answered. */
  readonly last?: { readonly endpoint: string; readonly mono: number };
  /** The first error after it. */
  endedBy?: SampleError | undefined;
  /** Whether it was shown that its addresses are the reason. */
  isShown?: boolean;
  triedMono?: number;
  /** When its peers last had no connection to it. */
  lostMono?: number;
};

/** What could not be shown is tried again after so long. */
const againMs = 10_000;
/** A read that works does so at once. One that takes longer counts for the next sample. */
const readMs = 200;

/**
 * Tells members to which no known address leads from those that are down, and gives them the error `address`. One that its peers have lost is
 * down, wherever it is. While all members answer, nothing is asked.
 */
export function createUnknownAddresses(context: Context) {
  const silences = new Map<string, Silence>();

  /** Shows once that the addresses are the reason; that holds until the member answers. */
  const tryToShow = async (member: MemberSample, members: readonly MemberSample[], works: () => Promise<boolean>) => {
    const silence = getOrCreate(silences, member.id, (): Silence => ({}));
    silence.endedBy ??= member.statusError;
    const now = performance.now();
    if (silence.isShown || isRecent(silence) || now - (silence.triedMono ?? -againMs) < againMs) return;
    silence.triedMono = now;
    const show = async (proof: Promise<boolean>) => {
      if (await proof) silence.isShown = true;
    };
    await Promise.all([
      endsWithin(show(works()), readMs),
      silence.last ?? show(listMisleads(member, members, context)),
    ]);
  };

  const errorOf = (member: MemberSample, error: SampleError, link: Link, members: readonly MemberSample[]) => {
    const silence = silences.get(member.id) ?? {};
    const { last, endedBy = error, isShown } = silence;
    const hasMoved =
      context.wasShared(member.id) || members.some((one) => one.status && one.endpoint === last?.endpoint);
    if (link === 'lost') silence.lostMono = performance.now();
    if (link === 'lost') return isShown || hasMoved ? lostByPeers : error;
    // The connection that led to it fell silent: that says more than what its other addresses do.
    if (hasMoved && (endedBy.kind === 'timeout' || link === 'unknown')) return isShown ? unknown(error) : endedBy;
    // Peers can still report a connection to a frozen or powered-off member, but not to one whose port is closed.
    const isClosed = error.code === 'port-closed' && !isRecent(silence);
    return isShown || (link === 'connected' && (hasMoved || isClosed)) ? unknown(error) : error;
  };

  return async (members: readonly MemberSample[]): Promise<readonly MemberSample[]> => {
    for (const id of silences.keys()) if (!members.some((one) => one.id === id)) silences.delete(id);
    const mono = performance.now();
    for (const { id, endpoint } of members.filter(answered)) silences.set(id, { last: { endpoint, mono } });
    const silent = members.filter(mayLackAddress);
    if (silent.length === 0) return members;
    let works: Promise<boolean> | undefined;
    const worksOnce = () => {
      works ??= worksWithSilent(members, context);
      return works;
    };
    const [pages] = await Promise.all([
      context.readPages ? readAnyPage(members, context.readPages) : pagesOf(members),
      ...silent.map((member) => tryToShow(member, members, worksOnce)),
    ]);
    return members.map((member) =>
      member.statusError && silent.includes(member)
        ? { ...member, statusError: errorOf(member, member.statusError, linkTo(member.id, pages), members) }
        : member,
    );
  };
}

const ofTheWay: ReadonlySet<ErrorKind | undefined> = new Set(['refused', 'dns', 'timeout', 'reset', 'other'] as const);

/** A certificate need not be valid for an address that was a guess. */
const mayLackAddress = (member: MemberSample): boolean =>
  !answered(member) &&
  (ofTheWay.has(member.statusError?.kind) || (member.statusError?.kind === 'tls' && advertisesLoopback(member)));

/** A member that is stopping or starting is connected to its peers while its client port is closed. */
const isRecent = ({ last, lostMono = 0 }: Silence): boolean =>
  last !== undefined && performance.now() - Math.max(last.mono, lostMono) < timings.failoverSeconds * 1000;

const unknown = ({ text }: SampleError): SampleError => ({ kind: 'address', text });

const lostByPeers: SampleError = { kind: 'other', text: 'the reachable members have no connection to it' };
