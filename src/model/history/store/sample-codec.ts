import type { MetricSet } from '../../sample/metric-set.ts';

/**
 * Values encoded as their differences from `base`. The encoding is lossless and follows the structure of the values,
 * so a new sample field needs no change here.
 */
export type PackedBlock<T> = {
  readonly base: T;
  readonly bytes: Uint8Array;
  /** Where each value starts in `bytes`. */
  readonly offsets: Uint32Array;
  /** Non-numeric values that differ from the base: strings, key lists and shapes. Each is stored once. */
  readonly table: readonly unknown[];
};

/** The type tag in front of each encoded value. */
const [same, integer, float, bigInteger, tableEntry, array, object, metricSet] = [0, 1, 2, 3, 4, 5, 6, 7];

/** Differences between integers of this size are exact, also after zigzag encoding. */
const maxInteger = 2 ** 50;

const isSmallInteger = (value: number): boolean =>
  Number.isInteger(value) && Math.abs(value) < maxInteger && !Object.is(value, -0);

type Fields = Record<string, unknown>;

const floatValue = new Float64Array(1);
const floatBytes = new Uint8Array(floatValue.buffer);

export function packBlock<T>(base: T, values: readonly T[]): PackedBlock<T> {
  const encoder = new Encoder();
  const offsets = Uint32Array.from(values, (value) => {
    const offset = encoder.length;
    encoder.write(value, base);
    return offset;
  });
  return { base, offsets, bytes: encoder.bytes.slice(0, encoder.length), table: encoder.table };
}

/** Returns a copy of the value at `index`. Parts that equal the base are shared with it. */
export const unpackValue = <T>(block: PackedBlock<T>, index: number): T =>
  new Decoder(block, block.offsets[index] ?? 0).read(block.base) as T;

class Encoder {
  bytes = new Uint8Array(64 * 1024);
  length = 0;
  readonly table: unknown[] = [];
  readonly #positions = new Map<unknown, number>();

  /** Returns whether the value differs from the base. */
  write(value: unknown, base: unknown): boolean {
    const start = this.length;
    if (!Object.is(value, base) && this.#writeDifference(value, base)) return true;
    this.length = start;
    this.#writeUnsigned(same);
    return false;
  }

  #writeDifference(value: unknown, base: unknown): boolean {
    if (Array.isArray(value)) return this.#writeArray(value, Array.isArray(base) ? base : undefined);
    if (isPlainObject(value)) {
      if (isMetricSet(value)) this.#writeMetricSet(value, getBaseValues(base, value.shape));
      else return this.#writeObject(value, isPlainObject(base) ? base : undefined);
    } else if (typeof value === 'number') this.#writeNumber(value, typeof base === 'number' ? base : 0);
    else if (typeof value === 'bigint' && isSmallInteger(Number(value - getBaseBigInt(base)))) {
      this.#writeUnsigned(bigInteger);
      this.#writeSigned(Number(value - getBaseBigInt(base)));
    } else {
      this.#writeUnsigned(tableEntry);
      this.#writeReference(value, value);
    }
    return true;
  }

  #writeArray(items: readonly unknown[], base: readonly unknown[] | undefined): boolean {
    this.#writeUnsigned(array);
    this.#writeUnsigned(items.length);
    let differs = items.length !== base?.length;
    for (let i = 0; i < items.length; i += 1) differs = this.write(items[i], base?.[i]) || differs;
    return differs;
  }

  #writeObject(fields: Fields, base: Fields | undefined): boolean {
    const keys = Object.keys(fields);
    const baseKeys = base && Object.keys(base);
    let differs = keys.length !== baseKeys?.length || keys.some((key, i) => key !== baseKeys[i]);
    this.#writeUnsigned(object);
    if (differs) this.#writeReference(`\0${JSON.stringify(keys)}`, keys);
    else this.#writeReference(undefined, undefined);
    for (const key of keys) differs = this.write(fields[key], base?.[key]) || differs;
    return differs;
  }

  /** Most series do not change, so each changed one is stored with the number of unchanged ones before it. */
  #writeMetricSet({ shape, values }: MetricSet, base: Float64Array | undefined): void {
    this.#writeUnsigned(metricSet);
    this.#writeReference(shape, shape);
    this.#writeUnsigned(values.length);
    let next = 0;
    for (let i = 0; i < values.length; i += 1) {
      const value = values[i] ?? 0;
      const before = base?.[i] ?? 0;
      if (Object.is(value, before)) continue;
      const isInteger = isSmallInteger(value) && isSmallInteger(before);
      this.#writeUnsigned(2 * (i - next) + Number(isInteger));
      if (isInteger) this.#writeSigned(value - before);
      else this.#writeFloat(value);
      next = i + 1;
    }
    this.#writeUnsigned(2 * (values.length - next));
  }

  #writeNumber(value: number, base: number): void {
    const isInteger = isSmallInteger(value) && isSmallInteger(base);
    this.#writeUnsigned(isInteger ? integer : float);
    if (isInteger) this.#writeSigned(value - base);
    else this.#writeFloat(value);
  }

  #writeReference(key: unknown, entry: unknown): void {
    let position = this.#positions.get(key);
    if (position === undefined || typeof this.table[position] !== typeof entry) {
      position = this.table.push(entry) - 1;
      this.#positions.set(key, position);
    }
    this.#writeUnsigned(position);
  }

  #writeFloat(value: number): void {
    this.#reserve();
    floatValue[0] = value;
    for (let i = 0; i < 8; i += 1) this.bytes[this.length++] = floatBytes[i] ?? 0;
  }

  #writeSigned(value: number): void {
    this.#writeUnsigned(value < 0 ? -2 * value - 1 : 2 * value);
  }

  #writeUnsigned(value: number): void {
    this.#reserve();
    let rest = value;
    for (; rest > 127; rest = Math.floor(rest / 128)) this.bytes[this.length++] = 128 + (rest % 128);
    this.bytes[this.length++] = rest;
  }

  #reserve(): void {
    if (this.length + 8 <= this.bytes.length) return;
    const larger = new Uint8Array(2 * this.bytes.length);
    larger.set(this.bytes);
    this.bytes = larger;
  }
}

class Decoder {
  readonly #bytes: Uint8Array;
  readonly #table: readonly unknown[];
  #offset: number;

  constructor({ bytes, table }: PackedBlock<unknown>, offset: number) {
    this.#bytes = bytes;
    this.#table = table;
    this.#offset = offset;
  }

  read(base: unknown): unknown {
    const tag = this.#readUnsigned();
    if (tag === same) return base;
    if (tag === integer) return (typeof base === 'number' ? base : 0) + this.#readSigned();
    if (tag === float) return this.#readFloat();
    if (tag === bigInteger) return getBaseBigInt(base) + BigInt(this.#readSigned());
    if (tag === tableEntry) return this.#readReference();
    if (tag === array) return this.#readArray(Array.isArray(base) ? base : undefined);
    return tag === object ? this.#readObject(isPlainObject(base) ? base : undefined) : this.#readMetricSet(base);
  }

  #readArray(base: readonly unknown[] | undefined): unknown[] {
    const items: unknown[] = [];
    for (let i = 0, length = this.#readUnsigned(); i < length; i += 1) items.push(this.read(base?.[i]));
    return items;
  }

  #readObject(base: Fields | undefined): Fields {
    const keys = (this.#readReference() as readonly string[] | undefined) ?? Object.keys(base ?? {});
    const fields: Fields = {};
    for (const key of keys) fields[key] = this.read(base?.[key]);
    return fields;
  }

  #readMetricSet(base: unknown): MetricSet {
    const shape = this.#readReference() as MetricSet['shape'];
    const values = new Float64Array(this.#readUnsigned());
    values.set(getBaseValues(base, shape)?.subarray(0, values.length) ?? []);
    for (let i = 0; ; i += 1) {
      const header = this.#readUnsigned();
      i += header >>> 1;
      if (i >= values.length) return { shape, values };
      values[i] = header & 1 ? (values[i] ?? 0) + this.#readSigned() : this.#readFloat();
    }
  }

  #readReference(): unknown {
    return this.#table[this.#readUnsigned()];
  }

  #readFloat(): number {
    for (let i = 0; i < 8; i += 1) floatBytes[i] = this.#bytes[this.#offset++] ?? 0;
    return floatValue[0] ?? 0;
  }

  #readSigned(): number {
    const value = this.#readUnsigned();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  #readUnsigned(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes[this.#offset++] ?? 0;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }
}

const isPlainObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

const isMetricSet = (value: Fields): value is MetricSet => value.values instanceof Float64Array;

const getBaseValues = (base: unknown, shape: MetricSet['shape']): Float64Array | undefined =>
  isPlainObject(base) && isMetricSet(base) && base.shape === shape ? base.values : undefined;

const getBaseBigInt = (base: unknown): bigint => (typeof base === 'bigint' ? base : 0n);
