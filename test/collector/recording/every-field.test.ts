import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as z from 'zod';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { openRecorder } from '../../../src/collector/recording/recorder.ts';
import { createShape } from '../../../src/model/sample/metric-set.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { clusterSampleSchema } from '../../../src/model/sample/schema/cluster-sample.ts';
import { zBigInt } from '../../../src/model/sample/schema/fields.ts';
import { startFaultSchema } from '../../../src/model/sample/schema/local-node.ts';
import { recordedMetricsSchema } from '../../../src/model/sample/schema/member-sample.ts';

test('a sample with every field is replayed as it was recorded', async () => {
  const sample = buildValue(clusterSampleSchema, 'sample') as ClusterSample;
  expect(sample.members[0]?.host?.nextStart?.forced?.file).toBe('sample.members.host.nextStart.forced.file');

  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-every-field-'));
  try {
    const path = join(directory, 'recording.ndjson');
    const recorder = await openRecorder(path);
    recorder.write(sample);
    await recorder.close();
    expect(await Array.fromAsync(readSamples(path))).toStrictEqual([sample]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

const set = {
  shape: createShape(['etcd_server_has_leader', 'etcd_server_id{server_id="8e9e05c52164694d"}']),
  values: Float64Array.from([1, Number.NaN]),
};

/** Builds the model's value for a schema, with every optional field. Texts and numbers vary with the path. */
function buildValue(schema: z.core.$ZodType, path: string): unknown {
  if (schema === zBigInt) return 2n ** 64n - BigInt(path.length);
  if (schema === startFaultSchema.shape.fact) return { kind: 'no-manifest', manifest: path };
  if (schema === recordedMetricsSchema)
    return { ...buildFields(recordedMetricsSchema.omit({ shape: true, values: true }), path), set };
  if (schema instanceof z.ZodObject) return buildFields(schema, path);
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodCatch) return buildValue(schema.unwrap(), path);
  if (schema instanceof z.ZodPipe) return buildValue(schema.in, path);
  if (schema instanceof z.ZodArray) return [buildValue(schema.element, path)];
  if (schema instanceof z.ZodTuple) return schema.def.items.map((item) => buildValue(item, path));
  if (schema instanceof z.ZodRecord) return { key: buildValue(schema.valueType, path) };
  if (schema instanceof z.ZodUnion) return buildValue(pickOption(schema.options, path), path);
  if (schema instanceof z.ZodEnum) return pickOption(schema.options, path);
  if (schema instanceof z.ZodLiteral) return schema.value;
  if (schema instanceof z.ZodNumber) return schema.isInt ? path.length : path.length + 0.5;
  if (schema instanceof z.ZodString) return path;
  if (schema instanceof z.ZodBoolean) return true;
  throw new Error(`${path}: add a value for this kind of schema`);
}

const buildFields = ({ shape }: z.ZodObject, path: string): object =>
  Object.fromEntries(Object.entries(shape).map(([name, field]) => [name, buildValue(field, `${path}.${name}`)]));

const pickOption = <Option>(options: readonly Option[], path: string): Option =>
  options[path.length % options.length] ?? expect.fail(`${path} has no options`);
