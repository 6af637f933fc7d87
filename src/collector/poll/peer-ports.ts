import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { PeerPortSample } from '../../model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { endsWithin, timeLeft } from '../../system/deadline.ts';
import { describeClosed } from '../wire/error-text.ts';
import type { ConnectionHere } from '../write-log/connection-here.ts';
import { comparedQuestions, type PeerQuestion, peerQuestions } from './peer-questions.ts';

/** A question for as long as its reason lasts. Times are monotonic ms. */
type Open = { readonly since: number; dueAt: number; isAsked?: boolean; port?: PeerPortSample | undefined };

/** What a restart or an election brings is over before a port is asked for it. */
const firstAfterMs = { silent: 0, apart: 1500, compared: 3000 } as const;
/** etcd logs each handshake without a certificate: the pause grows with the time that the trouble has lasted. */
const pauseMs = { least: 4000, most: 30_000 };
const silenceMs = { first: 100, later: 1000 };
/** A sample that is late already waits only for a port that answers at once, unless no other sample follows. */
const waitMs = { most: 1200, late: 200 };

/**
 * Adds to a sample what the peer ports of its members show. They are asked beside the polls, and an answer stands in the samples that follow.
 * Only the first sample waits for it, as it may be the only one.
 */
export function createPeerPorts({ dialTimeoutMs, tls }: ConnectionHere, closing: AbortSignal, isOneLook = false) {
  const open = new Map<string, Open>();
  let isFirst = true;

  const askIfDue = async (question: PeerQuestion): Promise<void> => {
    const now = performance.now();
    const dueAt = isFirst ? now : now + firstAfterMs[question.reason];
    const one = getOrCreate(open, keyOf(question), (): Open => ({ since: now, dueAt }));
    if (one.isAsked || now < one.dueAt) return;
    one.isAsked = true;
    const silence = isFirst ? silenceMs.first : silenceMs.later;
    const options = { timeoutMs: dialTimeoutMs, silenceMs: silence, caFile: tls.ca, signal: closing };
    one.port = await question.ask(options).catch(() => undefined);
    one.isAsked = false;
    one.dueAt = performance.now() + Math.min(pauseMs.most, Math.max(pauseMs.least, now - one.since));
  };

  const portOf = (question: PeerQuestion | undefined) => question && open.get(keyOf(question))?.port;

  return async (polled: ClusterSample): Promise<ClusterSample> => {
    const sample = withoutWrongHints(polled);
    const waitsUntil = isFirst ? endOfWait(sample, isOneLook) : undefined;
    const askAll = async (questions: readonly PeerQuestion[]) => {
      const asked = Promise.all(questions.map(askIfDue));
      if (waitsUntil !== undefined && questions.length > 0) await endsWithin(asked, timeLeft(waitsUntil));
      return questions;
    };
    const troubled = await askAll(peerQuestions(sample));
    const others = troubled.some((one) => portOf(one)?.certificate) ? comparedQuestions(sample) : [];
    const compared = await askAll(others.filter(({ about }) => !troubled.some((one) => one.about === about)));
    const questions = [...troubled, ...compared];
    isFirst = false;
    for (const key of open.keys()) if (!questions.some((one) => keyOf(one) === key)) open.delete(key);
    if (questions.length === 0) return sample;
    const withPort = <T>(one: T, about: string): T => {
      const peerPort = portOf(questions.find((question) => question.about === about));
      return peerPort === undefined ? one : { ...one, peerPort };
    };
    return {
      ...sample,
      members: sample.members.map((member) => withPort(member, member.id)),
      endpoints: sample.endpoints.map((endpoint) => withPort(endpoint, endpoint.endpoint)),
    };
  };
}

const keyOf = ({ about, reason, url }: PeerQuestion): string => `${about} ${reason} ${url}`;

/** Shortly before the next sample is due, unless that time has passed anyway. */
function endOfWait({ mono, intervalSeconds }: ClusterSample, isOneLook: boolean): number {
  const [now, next] = [performance.now(), mono + intervalSeconds * 1000];
  if (now < next) return Math.min(now + waitMs.most, next - 40);
  return now + (isOneLook ? waitMs.most : waitMs.late);
}

/** A member that starts or ends closes connections, too. Where it advertises http and another one answers so, TLS is not the reason. */
function withoutWrongHints(sample: ClusterSample): ClusterSample {
  const { members } = sample;
  const isPlain = (url: string) => url.startsWith('http:');
  const isMisled = ({ statusError, clientUrls }: MemberSample) =>
    statusError !== undefined && clientUrls.every(isPlain);
  if (!members.some(isMisled) || !members.some(({ status, endpoint }) => status && isPlain(endpoint))) return sample;
  const mended = (member: MemberSample): MemberSample => {
    const { statusError, metricsError } = member;
    if (statusError?.code !== 'maybe-tls' && !metricsError?.attempts?.some(({ code }) => code === 'maybe-tls'))
      return member;
    const closed = { kind: 'reset', text: describeClosed(new URL(member.endpoint)) } as const;
    return {
      ...member,
      statusError: statusError?.code === 'maybe-tls' ? closed : statusError,
      metricsError: metricsError && { ...closed, attempts: metricsError.attempts },
    };
  };
  return { ...sample, members: members.map((member) => (isMisled(member) ? mended(member) : member)) };
}
