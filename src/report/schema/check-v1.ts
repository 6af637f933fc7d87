import * as z from 'zod';
import { checkIds } from '../../model/basics/check-id.ts';
import { unknownReasons } from '../../model/basics/reading.ts';
import { rulesOptions } from '../../model/basics/rules-option.ts';
import { registry } from '../../model/metrics/registry.ts';
import { componentKinds } from '../../model/sample/control-plane-sample.ts';
import { badgeWords } from '../../model/summary/badge-row.ts';
import { causeNames, formerCauseNames } from '../../model/view/cause.ts';

const id = z.string().regex(/^[0-9a-f]{1,16}$/);
const count = z.int().nonnegative();
const decimal = z.string().regex(/^\d+$/);
const moment = z.iso.datetime();
const number = z.number().nullable();
const severity = z.enum(['info', 'warning', 'critical']);
const texts = z.array(z.string());
/** Names that grow from release to release: a reader must take one it does not know. */
const name = (known: readonly string[]) =>
  z
    .string()
    .min(1)
    .meta({ examples: [...known] });

const provenance = z.strictObject({
  etcdoc: z.string().min(1).describe('version of the program'),
  host: z.string().describe('where it ran'),
  asked: texts.describe('endpoints and metrics URLs, or the recording'),
  recorded: z.boolean(),
  origin: z.string().optional().describe('where the endpoints come from when no person gave them'),
  samples: count.describe('behind this report; 1 has no rates'),
  rules: name(rulesOptions).describe('the rule set that judged'),
});

const controlPlane = z.strictObject({
  readAt: moment,
  components: z.array(
    z.strictObject({
      kind: name(componentKinds),
      host: z.string().nullable().describe('who holds the lease; null when it was given up'),
      lives: z.boolean(),
      leadsSince: moment.nullable(),
      renewedAt: moment,
    }),
  ),
  problem: z.string().nullable().describe('why leases are missing that may be there'),
  roleNodes: z.strictObject({ role: z.string(), names: texts }).nullable().describe('where members are expected'),
});

const cluster = z.strictObject({
  id: id.nullable().describe('hex'),
  version: z.string().nullable().describe('of the lowest reachable member'),
  leader: id.nullable(),
  term: decimal.nullable(),
  revision: decimal.nullable(),
  members: count,
  voters: count.nullable().describe('null, as quorum and canLose, where nobody gave the member list'),
  reachable: count.describe('members that answered anything'),
  quorum: count.nullable().describe('voters needed'),
  canLose: count.nullable().describe('voters that may still fail; null also where nothing of any may be read'),
  alarms: z
    .array(z.strictObject({ type: z.enum(['NOSPACE', 'CORRUPT', 'UNKNOWN']), member: id, name: z.string() }))
    .describe('member 0, without a name, where etcd names none'),
});

const reading = z.strictObject({
  value: number.describe('null when unknown, which is never 0'),
  unit: name([...new Set(Object.values(registry).map(({ unit }) => unit))]),
  level: z.enum(['ok', 'warning', 'critical', 'unknown']),
  unknown: z
    .enum(['down', 'no-metrics', 'not-exposed', 'collecting', 'no-observations', 'not-asked'])
    .optional()
    .describe('why there is no value'),
  reason: name(Object.keys(unknownReasons))
    .optional()
    .describe('the exact reason, where `unknown` has the nearest one that earlier releases knew'),
});

const member = z.strictObject({
  id,
  name: z.string().describe('or the first digits of the id, before it has one'),
  endpoint: z.string(),
  peerUrls: texts.optional().describe('where the other members reach it; none where nobody gave the member list'),
  clientUrls: texts.optional().describe('where it tells clients to reach it'),
  role: z.enum(['leader', 'follower', 'learner', 'unstarted', 'unknown']),
  source: z.enum(['full', 'api-only', 'metrics-only', 'down']).describe('what of it answered'),
  metricsFrom: z
    .string()
    .nullable()
    .describe('its metrics page, or that of the daemon beside it; null without metrics'),
  metricsAgeSeconds: number.describe('since the daemon read them; null where nobody stands between'),
  health: z.string(),
  error: z.string().nullable(),
  version: z.string().nullable(),
  node: z
    .strictObject({ name: z.string(), cordoned: z.boolean(), ready: z.boolean().nullable(), podsLeft: number })
    .optional()
    .describe('its node of Kubernetes; null is not known'),
  nodeProblem: z.string().optional().describe('why its node is not known'),
  readings: z.record(z.string(), reading).describe('by metric id'),
});

const finding = z.strictObject({
  check: name(checkIds),
  severity,
  subject: z.string().describe('member name, or cluster'),
  value: number,
  threshold: number,
  text: z.string().min(1),
  remedy: z.string(),
  source: z.string(),
});

const cause = z.strictObject({
  cause: name(causeNames),
  formerNameOf: name(Object.keys(formerCauseNames))
    .optional()
    .describe('this is the cause of that name once more, under the one it had in earlier releases'),
  subject: z.string().describe('member name, or cluster'),
  confidence: z.enum(['high', 'medium', 'low']),
  severity,
  text: z.string().min(1),
  headline: z.string().min(1).describe('the same as a sentence that names the member'),
  effect: z.string().nullable().describe('what still works and what is at risk'),
  because: z.array(name(checkIds)).describe('checks whose findings support it'),
  evidence: texts,
  against: z.string().nullable().describe('what was ruled out, and by what'),
  next: texts.describe('what to do, in order'),
  dont: z.string().nullable().describe('what not to do meanwhile'),
  since: moment.nullable(),
});

const diagnosis = z.strictObject({
  badge: name(badgeWords).describe('what the cluster is for its clients'),
  headline: z.string().min(1).describe('what is wrong, in one sentence'),
  effect: z.string().nullable().describe('what still works, and since when the rest does not'),
  subject: z.string().describe('member name, or cluster'),
  why: texts,
  do: texts.describe('the next steps; etcdctl in them needs the exports of etcdoc env'),
  dont: z.string().nullable().describe('the mistake that suggests itself'),
  others: texts.describe('what else is wrong, worst first'),
  notes: texts.describe('what happens and is no trouble'),
  goOn: z
    .strictObject({ word: name(['GO', 'WAIT', 'STOP']), text: z.string().min(1) })
    .optional()
    .describe('while nodes are in maintenance: whether to go on with it'),
  unjudged: z
    .array(
      z.strictObject({
        check: name(checkIds),
        text: z.string().min(1),
        windowSeconds: z.number().positive().describe('a --window that judges it'),
      }),
    )
    .describe('what looks bad and was not judged in so short a time'),
});

const perSecond = z.number().nonnegative();
const writeRates = { writesPerSecond: perSecond, deletesPerSecond: perSecond, bytesPerSecond: perSecond };
const writes = z.strictObject({
  member: id.nullable().describe('whose log on the disk tells it'),
  seconds: z.number().nonnegative().describe('that it covers; 0 when nothing is known yet'),
  ...writeRates,
  problem: z.string().nullable(),
  writers: z
    .array(
      z.strictObject({
        resource: z.string().describe('of Kubernetes, or what the keys of another program begin with'),
        writer: z.string().nullable().describe('field manager, or user of etcd; null when unknown, as for deletes'),
        namespaces: texts.describe('the heaviest first'),
        share: z.number().min(0).max(1).describe('of all writes'),
        ...writeRates,
      }),
    )
    .describe('the heaviest first, 20 at most'),
});

const drain = z.strictObject({
  member: id,
  name: z.string(),
  answer: z.enum(['yes', 'after', 'wait', 'no', 'unknown']).describe('can it be taken down now?'),
  reasons: texts,
  first: texts.describe('what must be done before'),
});

const unmeasured = z.strictObject({
  check: name(checkIds),
  subject: z.string().describe('member name, or cluster'),
  text: z.string().min(1),
});

/** What the object of `check -o json` holds, whole: what is not here is not printed. */
export const checkV1 = z.strictObject({
  schema: z.literal('etcdoc.check/v1'),
  from: provenance.optional().describe('not in the blocks of top'),
  at: moment,
  windowSeconds: z.number().nonnegative().describe('0 for one look without a window: no rates, no latencies'),
  verdict: z.enum(['healthy', 'degraded', 'unhealthy', 'unknown']),
  exitCode: z.union([z.literal(0), z.literal(1), z.literal(3)]),
  diagnosis: diagnosis.describe('what a person has to know first, as the screen says it'),
  cluster,
  members: z.array(member),
  endpoints: z
    .array(z.strictObject({ endpoint: z.string(), error: z.string() }))
    .describe('endpoints that belong to no member'),
  findings: z.array(finding).describe('worst first'),
  causes: z.array(cause).describe('worst first'),
  unmeasured: z.array(unmeasured).describe('what checks could not look at, and why: never a pass'),
  notices: texts.describe('what the program has to say of itself, such as a file that it cannot read'),
  maintenance: z.array(drain),
  writes: writes.nullable().describe('who writes; null where no log of a member can be read'),
  controlPlane: controlPlane.nullable().optional().describe('null where etcd holds no Kubernetes, or it was not read'),
});

/** An object of `check -o json`. */
export type CheckV1 = Whole<z.infer<typeof checkV1>>;

type Whole<T> = T extends readonly (infer E)[]
  ? readonly Whole<E>[]
  : T extends object
    ? { readonly [K in keyof T]: Whole<T[K]> }
    : T;

/** The JSON Schema of it. Open where the program's own schema is strict, as a later release may add keys. */
export function checkV1JsonSchema(): Record<string, unknown> {
  const { $schema, ...rest } = z.toJSONSchema(checkV1, {
    override: ({ jsonSchema }) => {
      if (jsonSchema.additionalProperties === false) delete jsonSchema.additionalProperties;
    },
  });
  return { $schema, title: 'etcdoc check -o json', ...rest };
}
